import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { missingServiceSecrets } from "./autoscaler-service";
import { missingBackupSecrets } from "./backup";
import { shrunkDiskFaults } from "./data-disk";
import { missingDnsSecrets } from "./dns";
import { movedIpv6Faults } from "./dual-stack";
import { SettingsError, type Fault } from "./errors";
import { parseAs } from "./json";
import { readWantedKeys, wantedKeysVariable, type KeyGenerations } from "./key-generations";
import { hasSwarm, immutableFaults, madeWith, type MadeWith } from "./made-with";
import { misspeltNamespaces } from "./namespaces";
import type { WorkerSets } from "./ordinals";
import { overlayFaults, overlayWarnings, planSharedSubnets, type ExistingOverlays } from "./overlays";
import { parseSecrets, parseSettings, unsetKeys } from "./parse";
import { managerGroupFaults } from "./place-rules";
import { allowFaults } from "./plan-guard";
import { readCluster, type ExistingParts, type Previous } from "./previous";
import { rawSettings } from "./raw";
import { refusal } from "./refusal";
import { missingPasswords } from "./registries";
import { leaveReport } from "./report";
import { poolFaults, reservedWarnings } from "./network-overlaps";
import { clearTextWarnings, type SecretKey } from "./secrets";
import type { Settings, SettingsKey } from "./schema";
import { unreadableLogsFaults } from "./user-namespaces";
import {
  expectedVariable,
  readStopped,
  readWanted,
  stoppedVariable,
  WantedError,
  wantedVariable,
} from "./wanted-workers";
import { missingTlsSecrets } from "./tls";
import { fileFaults } from "./traefik";
import { missingVaultSecrets, sealFaults } from "./vault";
import { leavingStoreWarnings, warningsOf } from "./warnings";

export interface Loaded {
  readonly settings: Settings;
  /** The secrets that the configuration sets. */
  readonly secrets: Partial<Readonly<Record<SecretKey, pulumi.Output<string>>>>;
  readonly previous: Previous;
  /** The settings that cannot change while the cluster exists. */
  readonly made: MadeWith;
  /** Generations of the SSH keys that this update puts in force. */
  readonly keyGenerations: KeyGenerations;
  /** The worker sets that this update creates. */
  readonly wanted?: WorkerSets;
  /** Workers whose servers this update stops or leaves stopped, as far as the limits allow it. */
  readonly stopped: WorkerSets;
}

/**
 * Reads the stack's configuration, the outputs of the last update, and the wanted worker sets from the environment
 * variable SWARM_WANTED_WORKERS. Prints warnings for risky settings.
 *
 * @param readExisting returns what exists of the cluster, also if no update has completed.
 * @throws RunError with all faults, before any resource is registered. Pulumi prints it without a stack trace.
 */
export async function loadSettings(readExisting: () => Promise<ExistingParts>): Promise<Loaded> {
  try {
    const config = pulumi.runtime.allConfig();
    const project = pulumi.getProject();
    const raw = rawSettings(config, project);
    const settings = parseSettings(raw, misspeltNamespaces(Object.keys(config), project));
    const secrets = Object.fromEntries(
      Object.entries(parseSecrets(raw)).map(([key, value]) => [key, pulumi.secret(value)]),
    );
    const { previous, before } = await readCluster(readExisting, (process.env[wantedVariable] ?? "") !== "");
    const existingOverlays = hasSwarm(before)
      ? { sharedSubnets: before.sharedSubnets ?? {}, maxNodes: previous.maxNodes }
      : undefined;
    const faults = [
      ...secretFaults(settings, secrets, raw),
      ...immutableFaults(settings, before, existingOverlays === undefined ? [] : previous.existingManagers),
      ...allowFaults(settings, new Date()),
      ...fileFaults(settings.traefik),
      ...clusterFaults(settings, previous),
      ...overlayFaults(settings, existingOverlays),
      ...(existingOverlays === undefined ? poolFaults(settings, unsetKeys(raw)) : []),
    ];
    if (faults.length > 0) throw new SettingsError(faults);
    const asked = requestedWorkers(settings, previous);
    const keyGenerations = readWantedKeys(process.env[wantedKeysVariable], previous.keyGenerations);
    const warnings = [
      ...clearTextWarnings(raw, (key) => protectedKeys().includes(`${project}:${key}`)),
      ...allWarnings(settings, unsetKeys(raw), existingOverlays),
      ...leavingStoreWarnings(settings, previous.managers, previous.logStore),
    ];
    for (const warning of warnings) await pulumi.log.warn(warning);
    const made = madeWith(
      settings,
      existingOverlays === undefined ? planSharedSubnets(settings) : before.sharedSubnets,
    );
    return { settings, secrets, previous, made, keyGenerations, ...asked };
  } catch (error) {
    if (error instanceof WantedError) {
      leaveReport(process.env, { kind: error.isOvertaken ? "overtaken" : "unfit" });
      throw refusal(error.message);
    }
    if (!(error instanceof SettingsError)) throw error;
    // Pulumi passes the values without their places in the file
    throw refusal(`${error.message}\n\`swarmctl config validate --stack=${pulumi.getStack()}\` names the lines.`);
  }
}

/** Faults if a part of the platform lacks its secrets. */
function secretFaults(settings: Settings, secrets: Loaded["secrets"], raw: Readonly<Record<string, unknown>>): Fault[] {
  return [
    ...missingServiceSecrets(settings.autoscalerService, secrets),
    ...missingVaultSecrets(settings.vault, secrets),
    ...missingBackupSecrets(settings.backup, secrets),
    ...missingPasswords(raw),
    ...missingTlsSecrets(settings.tls, secrets),
    ...missingDnsSecrets(settings.dns, secrets),
  ];
}

/** Faults if the settings do not fit the cluster as the last update left it. */
function clusterFaults(
  settings: Settings,
  { vault, workerSets, workerGroups, workersWithUserNamespaces, ipv6Cidr }: Previous,
): Fault[] {
  return [
    ...sealFaults(settings.vault, vault?.seal),
    ...managerGroupFaults(settings, workerSets),
    ...shrunkDiskFaults(settings, workerGroups),
    ...unreadableLogsFaults(settings, workersWithUserNamespaces),
    ...movedIpv6Faults(settings, ipv6Cidr),
  ];
}

/** Full keys whose values Pulumi encrypts. Its language host passes them in the environment. */
function protectedKeys(): readonly string[] {
  return parseAs(z.array(z.string()), process.env["PULUMI_CONFIG_SECRET_KEYS"] ?? "") ?? [];
}

/** The workers that the environment asks for. @throws WantedError. */
function requestedWorkers(
  settings: Settings,
  { workerSets, ...previous }: Previous,
): Pick<Loaded, "wanted" | "stopped"> {
  const { [wantedVariable]: wanted, [expectedVariable]: expected, [stoppedVariable]: stopped } = process.env;
  // nobody can give new SSH keys to a server that is off
  const rotatesKeys = (process.env[wantedKeysVariable] ?? "") !== "";
  return {
    ...(wanted === undefined || wanted === ""
      ? {}
      : { wanted: readWanted({ wanted, expected }, settings, workerSets) }),
    stopped: rotatesKeys ? {} : stopped === undefined || stopped === "" ? previous.stopped : readStopped(stopped),
  };
}

/** @param existingOverlays the overlay networks of the existing swarm; absent for a new one. */
function allWarnings(
  settings: Settings,
  unset: ReadonlySet<SettingsKey>,
  existingOverlays: ExistingOverlays | undefined,
): string[] {
  return [
    ...warningsOf(settings),
    ...reservedWarnings(settings, unset),
    ...(existingOverlays === undefined
      ? []
      : [
          ...overlayWarnings(settings, existingOverlays),
          ...poolFaults(settings, new Set()).map(({ path, problem }) => `${path}: ${problem}`),
        ]),
  ];
}

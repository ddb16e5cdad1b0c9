import { text } from "node:stream/consumers";
import { z } from "zod";
import { registriesVariable, registryLogins } from "../settings/registries";
import { leaveReport } from "../settings/report";
import {
  autolockResult,
  autolockSpec,
  certificatesVariable,
  cloudAccess,
  dnsKeyVariable,
  dnsRecordSpec,
  ingressSpec,
  initSpec,
  nodeSpec,
  parkingSpec,
  retirementSpec,
  sealingVariable,
  snapshotsSpec,
  stackSpec,
  storedSecret,
  storedTextSpec,
  storedTextVariable,
  swarmSpec,
  vaultKeysVariable,
  vaultSpec,
  zoneSpec,
  type DnsRecordSpec,
} from "../settings/specs";
import { withManager } from "./connection/managers";
import { removeAddress, setAddress } from "./dns/records";
import type { DnsServer } from "./dns/server";
import { BusyError, LockedError, messageOf, OperationError } from "./errors";
import { OpenStack } from "./openstack/client";
import { listSnapshots, removeCopies, removeSnapshots } from "./openstack/disk-snapshots";
import { removeSecret, storeSecret } from "./openstack/stored-secret";
import { grantZone, revokeZone } from "./openstack/zone-access";
import { runMain } from "./run-main";
import { unlockForUpdate } from "./stack-state/locks";
import { deployStack, removeStack } from "./swarm/deploy-stack";
import { givenLogins, logInServices } from "./swarm/registry-logins";
import { changeCertificates } from "./tls/certificate-store";
import { giveCertificates } from "./tls/give-certificates";
import { judgePreview, previewTable } from "./update/preview";
import { imageTag } from "./update/program";
import { configureVault } from "./vault/configure";
import { initializeVault, type VaultSetup } from "./vault/initialize";
import { withVaultServers } from "./vault/server";
import { configureSwarm } from "./verbs/configure-swarm";
import { clusterNameIn, confirmDestroy, requireStack } from "./verbs/confirm-destroy";
import { createContext } from "./verbs/docker-context";
import { holdIngress } from "./verbs/hold-ingress";
import { initSwarm } from "./verbs/init-swarm";
import { lockManagers, unlockManagers } from "./verbs/lock-managers";
import { parkNode } from "./verbs/park-node";
import { removeNode } from "./verbs/remove-node";
import { retireManagers } from "./verbs/retire-managers";
import { setUpNode } from "./verbs/set-up-node";
import { lastOutput, readAccess, readJson, readText } from "./verbs/verb-input";

type Verb = () => Promise<string | undefined> | Promise<void>;

/**
 * The verbs that the Pulumi program and the Makefile run. People use Pulumi and `swarmctl` instead. The input is passed
 * as ops/verbs/verb-input.ts describes; the result, if there is one, is printed on standard output.
 */
const verbs: Readonly<Record<string, Verb>> = {
  init: async () => JSON.stringify(await initSwarm(readAccess(process.env), readSpec(initSpec))),
  configure: async () => configureSwarm(readAccess(process.env), readSpec(swarmSpec)),
  "admit-node": async () => JSON.stringify(await setUpNode(process.env)),
  "park-node": async () => parkNode(readAccess(process.env), readSpec(parkingSpec)),
  "remove-node": async () => removeNode(readAccess(process.env), readSpec(nodeSpec)),
  "retire-managers": async () => {
    const vaultKeys = process.env[vaultKeysVariable] === undefined ? undefined : readVaultKeys();
    await retireManagers(readAccess(process.env), readSpec(retirementSpec), vaultKeys);
  },
  "hold-ingress": async () => holdIngress(readAccess(process.env), readSpec(ingressSpec)),
  "lock-managers": async () =>
    JSON.stringify(
      await lockManagers(readAccess(process.env), readSpec(autolockSpec), lastOutput(process.env, autolockResult)),
    ),
  "unlock-managers": async () => unlockManagers(readAccess(process.env), readSpec(autolockSpec)),
  "deploy-stack": async () =>
    deployStack(
      readAccess(process.env),
      readSpec(stackSpec),
      await text(process.stdin),
      process.env,
      process.env[registriesVariable] === undefined ? {} : readJson(process.env, registriesVariable, registryLogins),
    ),
  "remove-stack": async () => removeStack(readAccess(process.env), readSpec(stackSpec)),
  "log-in-services": async () => {
    const logins = readJson(process.env, registriesVariable, registryLogins);
    return JSON.stringify(await logInServices(readAccess(process.env), logins, lastOutput(process.env, givenLogins)));
  },
  "give-certificates": async () => {
    const certificates = readText(process.env, certificatesVariable);
    const secret = readText(process.env, sealingVariable);
    await withManager(readAccess(process.env), (manager) => giveCertificates(manager, certificates, secret));
  },
  "take-certificates": async () => withManager(readAccess(process.env), (manager) => giveCertificates(manager, "", "")),
  "remove-issued-certificates": async () => {
    await withManager(readAccess(process.env), (manager) =>
      changeCertificates(manager, ({ given }) => ({ given, issued: {} })),
    );
  },
  "set-dns-record": async () => {
    const spec = readSpec(dnsRecordSpec);
    const place = `${spec.name} at ${spec.server.address}`;
    // The last run has printed where it created the record; older versions printed only the name.
    const isOurs = [place, spec.name].includes(process.env["PULUMI_COMMAND_STDOUT"]?.trim() ?? "");
    await setAddress(dnsServerOf(spec), spec, isOurs);
    return place;
  },
  "remove-dns-record": async () => {
    const spec = readSpec(dnsRecordSpec);
    await removeAddress(dnsServerOf(spec), spec);
  },
  "remove-snapshots": async () => {
    const { volume } = readSpec(snapshotsSpec);
    const cloud = await OpenStack.open(process.env);
    // some storage deletes no snapshot that has a copy
    await removeCopies(cloud, volume);
    const snapshots = await listSnapshots(cloud, volume);
    await removeSnapshots(
      cloud,
      snapshots.filter(({ isOwn }) => isOwn),
    );
  },
  "store-secret": async () => {
    const { name } = readSpec(storedTextSpec);
    return JSON.stringify(await storeSecret(process.env, name, readText(process.env, storedTextVariable)));
  },
  "remove-secret": async () => {
    const stored = lastOutput(process.env, storedSecret);
    if (stored !== undefined) await removeSecret(process.env, stored, say);
  },
  "grant-zone": async () => {
    const { name, zone } = readSpec(zoneSpec);
    return JSON.stringify(await grantZone(process.env, name, zone));
  },
  "revoke-zone": async () => {
    const access = lastOutput(process.env, cloudAccess);
    if (access !== undefined) await revokeZone(process.env, access, say);
  },
  "init-vault": async () => JSON.stringify(await onVault(initializeVault)),
  "configure-vault": async () => onVault(configureVault),
  unlock: async () =>
    unlockForUpdate(
      readText(process.env, "SWARM_STACK"),
      Number(readText(process.env, "SWARM_HOLDER_PID")),
      process.env["PULUMI_BACKEND_URL"],
      say,
    ),
  "confirm-destroy": async () => {
    const stack = process.env["SWARM_STACK"] ?? "";
    requireStack(stack);
    const cluster = clusterNameIn(process.cwd(), stack, stack === "lab" ? process.env["SWARM_LAB_CONFIG"] : undefined);
    await confirmDestroy({
      stack,
      cluster,
      isConfirmed: process.env["SWARM_YES"] === "1",
      input: process.stdin,
      output: process.stderr,
    });
  },
  "image-tag": async () => Promise.resolve(imageTag(process.cwd())),
  "preview-table": async () => previewTable(JSON.parse(await text(process.stdin)), new Date()),
  "judge-plan": async () => judgePreview(JSON.parse(await text(process.stdin)), new Date()),
  context: async () => createContext(JSON.parse(await text(process.stdin))),
};

function say(line: string): void {
  process.stderr.write(`${line}\n`);
}

/** Reads what the verb is to do. */
function readSpec<T extends z.ZodType>(schema: T): z.output<T> {
  return readJson(process.env, "SWARM_SPEC", schema);
}

function readVaultKeys(): readonly string[] {
  return readJson(process.env, vaultKeysVariable, z.array(z.string()));
}

function dnsServerOf({ server: { address, keyName: name, algorithm } }: DnsRecordSpec): DnsServer {
  return { address, key: { name, algorithm, secret: readText(process.env, dnsKeyVariable) } };
}

/** Runs an action with the Vault servers of the cluster. */
async function onVault<T>(action: (setup: VaultSetup) => Promise<T>): Promise<T> {
  const { servers: names, ...spec } = readSpec(vaultSpec);
  const keys = readVaultKeys();
  return withVaultServers(readAccess(process.env), (servers) => action({ ...spec, servers, names, keys }));
}

async function main(): Promise<number> {
  const name = process.argv[2] ?? "";
  const verb = verbs[name];
  if (verb === undefined || process.argv.length > 3) {
    process.stderr.write(
      `ops: unknown verb ${JSON.stringify(name)}. Use one of these, without arguments: ${Object.keys(verbs).join(", ")}.\n`,
    );
    return 2;
  }
  try {
    const output = await verb();
    if (output !== undefined) process.stdout.write(`${output}\n`);
    return 0;
  } catch (error) {
    if (error instanceof LockedError) leaveReport(process.env, { kind: "locked", holder: error.holder });
    process.stderr.write(
      `${error instanceof OperationError ? messageOf(error) : `${error instanceof Error ? error.stack : String(error)}\nThis is a bug.`}\n`,
    );
    return error instanceof BusyError ? 75 : 1;
  }
}

runMain(`ops: ${process.argv[2] ?? ""}`, main);

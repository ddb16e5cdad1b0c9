import type { StackPlace } from "../../ops/pulumi/run";
import type { SwarmKeys } from "../../ops/swarm/swarm-keys";
import { firstKeys, type Generations } from "../../settings/key-generations";
import type { ClusterOutputs } from "../../settings/outputs";
import { projectName } from "../../settings/schema";
import { secretKeys, type SecretKey } from "../../settings/secrets";
import { pulumiCommand, upCommand } from "../terminal";

/** The keys for which `swarmctl keys rotate` makes a new value itself. */
export const ownKeys = ["login", "hosts", "join-tokens", "ca", "unlock-key"] as const;
/** All keys of a cluster. The others are settings, and the passphrase of its state. */
export const allKeys = [...ownKeys, "passphrase", ...secretKeys] as const;
export type KeyName = (typeof allKeys)[number];

/** The settings whose new value `swarmctl keys rotate` can check, and so takes. */
const rotatedSettings = ["slackWebhook", "deadMansSwitchUrl", "autoscalerCloud"] as const;
export type RotatedSetting = (typeof rotatedSettings)[number];

export function isRotatedSetting(key: KeyName): key is RotatedSetting {
  return rotatedSettings.some((setting) => setting === key);
}

/** One key of a cluster. */
export interface ListedKey {
  readonly key: KeyName;
  /** What is in force. */
  readonly state: string;
  /** The commands that change it, in order. */
  readonly change: readonly string[];
}

/**
 * Lists the keys of a cluster. Pure.
 *
 * @param config the configuration of its stack, by full key.
 */
export function listKeys(
  place: StackPlace,
  outputs: Pick<ClusterOutputs, "clusterName" | "keyGenerations" | "joinTokens" | "unlockKeys">,
  swarm: SwarmKeys,
  config: Readonly<Record<string, unknown>>,
): ListedKey[] {
  const { login, hosts } = outputs.keyGenerations ?? firstKeys;
  const states = {
    login: generationText(login),
    hosts: generationText(hosts),
    "join-tokens": tokenText(outputs.joinTokens, swarm.joinTokens),
    ca: authorityText(swarm),
    "unlock-key": swarm.isLocked ? "autolock is on" : "none: autolock is off",
  } satisfies Record<(typeof ownKeys)[number], string>;
  const rotate = (key: KeyName): string[] => [`swarmctl keys rotate ${key} ${outputs.clusterName}`];
  const changeOf = (key: SecretKey): string[] => {
    if (key === "autoscalerPassphrase") return rotate("passphrase");
    return isRotatedSetting(key) ? rotate(key) : commandsFor(key, place);
  };
  return [
    ...ownKeys.map((key) => ({
      key,
      state: states[key],
      change: key === "unlock-key" && outputs.unlockKeys === undefined ? [] : rotate(key),
    })),
    { key: "passphrase", state: "encrypts the stack's secrets", change: rotate("passphrase") },
    ...secretKeys
      .filter((key) => (config[`${projectName}:${key}`] ?? "") !== "")
      .map((key) => ({ key, state: "a setting", change: changeOf(key) })),
  ];
}

/** The commands that change a secret setting by hand. The first asks for the new value, or reads it from a pipe. */
export function commandsFor(key: SecretKey, place: StackPlace): string[] {
  return [pulumiCommand(place, `config set --secret ${pathOf(key)}`), upCommand(place)];
}

/** Each registry has its own password. */
function pathOf(key: SecretKey): string {
  return key === "registries" ? `--path '${projectName}:registries["REGISTRY"].password'` : `${projectName}:${key}`;
}

function generationText([inUse, other]: Generations): string {
  return other === undefined ? `generation ${inUse}` : `generation ${inUse}, and ${other}: the rotation is unfinished`;
}

/** The outputs have the tokens that the swarm was created with. */
function tokenText(first: ClusterOutputs["joinTokens"], now: ClusterOutputs["joinTokens"]): string {
  const old = (["manager", "worker"] as const).filter((role) => first[role] === now[role]);
  return old.length === 0 ? "rotated" : `never rotated (${old.join(", ")})`;
}

function authorityText({ authorityEnd, isAuthorityRotating }: SwarmKeys): string {
  if (isAuthorityRotating) return "the rotation is unfinished";
  return authorityEnd === undefined ? "in force" : `valid until ${new Date(authorityEnd).toISOString().slice(0, 10)}`;
}

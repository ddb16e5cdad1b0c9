import { OperationError } from "../../ops/errors";
import { isOnLab } from "../../ops/pulumi/run";
import { readDeployedSettings } from "../../ops/update/deployed-settings";
import { withSecret } from "../../ops/update/stack-secrets";
import { runUpdate, updateSeconds } from "../../ops/update/update";
import type { Settings } from "../../settings/schema";
import { UsageError } from "../errors";
import type { Cluster } from "../project";
import { replaceConfig } from "../replace-file";
import { retryWhileBusy } from "../retry-busy";
import { fullKey, parseStackFile, readConfig } from "../stack-file";
import { upCommand, type Terminal } from "../terminal";
import type { RotatedSetting } from "./list-keys";
import { checkSetting, readNewValue } from "./new-value";

/** The rotation of a secret that a person provides. */
export interface Rotation {
  readonly cluster: Cluster;
  readonly deadlines: Settings["deadlines"];
  readonly terminal: Terminal;
  /** Seconds to wait for other updates. Default: the longest time of an update. */
  readonly lockSeconds: number | undefined;
}

/** Name of the last update's settings in messages. */
export const deployedName = "the settings of the last update";

/** Replaces a secret setting: reads and checks the new value, stores it, and gives it to the services. */
export async function rotateSetting(rotation: Rotation, setting: RotatedSetting): Promise<void> {
  const { cluster, terminal } = rotation;
  const { environment } = terminal;
  refuseLab(rotation);
  const key = fullKey(setting);
  const value = await readNewValue(setting, terminal);
  const deployed = await readDeployedSettings(cluster, environment);
  if (readConfig(deployed, deployedName)[key] === undefined)
    throw new UsageError(`${setting}: the cluster has none; set it with \`pulumi config set --secret ${key}\`.`);
  refuseOtherEncryption(cluster, deployed);
  await checkSetting(setting, value, cluster.name, environment);
  const text = await withSecret(cluster, environment, cluster.text, { key, value });
  await storeAndDeploy(rotation, text, [key], environment);
}

export function refuseLab({ cluster, terminal }: Rotation): void {
  if (isOnLab(cluster, terminal.environment))
    throw new UsageError("stack lab: lab/pulumi keeps its passphrase and credentials; edit a hook in Pulumi.lab.yaml.");
}

/** A value of the stack's file works in the settings of the last update only if both use the same key. */
export function refuseOtherEncryption(cluster: Cluster, deployed: string): void {
  const [own, last] = [parseStackFile(cluster.text, cluster.file), parseStackFile(deployed, deployedName)];
  if (["encryptionsalt", "encryptedkey"].some((name) => own.get(name) !== last.get(name)))
    throw new UsageError(
      `${cluster.file}: the last update encrypted its secrets with another key; ` +
        `get the current file, or run \`${upCommand(cluster)}\` first.`,
    );
}

/**
 * Replaces the stack's file, and runs an update with the settings of the last one. So other edits of the file are not
 * deployed. The file comes first: after an interruption, a plain `pulumi up` finishes the rotation too.
 *
 * @param keys full keys whose values the update takes from the new text.
 */
export async function storeAndDeploy(
  rotation: Rotation,
  text: string,
  keys: readonly string[],
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const { cluster, terminal } = rotation;
  if (!replaceConfig(cluster, text))
    throw new OperationError(`${cluster.file}: somebody has changed the file meanwhile; run the command again.`);
  terminal.say(`${cluster.file}: stored. Running an update; if it fails, run the same command again.`);
  const config = readConfig(text, cluster.file);
  await whenUnlocked(rotation, async () => {
    const settings = parseStackFile(await readDeployedSettings(cluster, environment), deployedName);
    for (const key of keys) settings.setIn(["config", key], config[key]);
    await runUpdate({
      place: cluster,
      asDeployed: true,
      deployedSettings: settings.toString(),
      environment,
      timeoutSeconds: updateSeconds(rotation),
      onOutput: (part) => {
        terminal.err(part);
      },
    });
  });
}

/** Repeats an action while another update holds the stack's lock. */
export async function whenUnlocked<T>(
  { deadlines, terminal, lockSeconds }: Rotation,
  action: () => Promise<T>,
): Promise<T> {
  const say = (line: string): void => {
    terminal.say(line);
  };
  return retryWhileBusy({ lockSeconds: lockSeconds ?? updateSeconds({ deadlines }), say }, action);
}

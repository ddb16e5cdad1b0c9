import { Argument, type Command } from "@commander-js/extra-typings";
import { clusterOutputs } from "../cluster-outputs";
import { loadSwarmKeys } from "../deferred-imports";
import { loadRotatePassphrase, loadRotateSetting } from "../deferred-parts";
import { UsageError } from "../errors";
import { allKeys, commandsFor, isRotatedSetting, type KeyName } from "../keys/list-keys";
import { rotateByUpdate } from "../keys/rotate-by-update";
import type { Rotation } from "../keys/rotate-setting";
import { examples, lockTimeoutOption, projectOption, stackOption } from "../options";
import { settingsOf, type Cluster } from "../project";
import type { Terminal } from "../terminal";

/** `swarmctl keys rotate`: replaces a key of a cluster with a new one. */
export function addKeysRotate(parent: Command, terminal: Terminal): void {
  parent
    .command("rotate")
    .summary("replace a key of a cluster with a new one")
    .description(
      "Replaces a key of a running cluster with a new one. No node is replaced. " +
        "If it is interrupted, run the same command again: it continues where it stopped. " +
        "`login` (the program's SSH key) and `hosts` (the nodes' SSH host keys) take three updates, " +
        "during which both the old and the new key are valid. " +
        "`unlock-key` (with `swarm:autolock`) takes one update. " +
        "`join-tokens` and `ca` (the swarm's certificate authority) are changed in the swarm immediately. " +
        "`passphrase`, `autoscalerCloud`, `slackWebhook` and `deadMansSwitchUrl` read the new value from standard input, " +
        "or ask for it. They check it, store it in the stack's file, and run one update, " +
        "which restarts the service that uses it. A hook gets a test message. " +
        "For the other keys, the command prints what to run instead.",
    )
    .addArgument(new Argument("<what>", "the key").choices(allKeys))
    .argument("[cluster]", "name of the cluster; optional if there is only one")
    .addOption(lockTimeoutOption())
    .addOption(stackOption())
    .addOption(projectOption())
    .addHelpText(
      "after",
      examples(
        ["somebody with a copy of the program's SSH key has left", "swarmctl keys rotate login prod-swarm-alpha"],
        ["a join token was seen in a log", "swarmctl keys rotate join-tokens"],
        ["the autoscaler gets a new application credential", "swarmctl keys rotate autoscalerCloud < clouds.yaml"],
      ),
    )
    .action(async (key, name, { lockTimeout, stack, project }) => {
      const cluster = terminal.cluster({ name, stack, project });
      await rotate(key, cluster, terminal, lockTimeout);
      terminal.say(`${cluster.name}: ${key}: rotated.${noteOf[key] ?? ""}`);
    });
}

const noteOf: Partial<Readonly<Record<KeyName, string>>> = {
  login: " `make context` gives this machine the new key.",
  hosts: " `make context` tells this machine the new keys.",
  passphrase:
    " Commit the stack's file, and set the new passphrase in PULUMI_CONFIG_PASSPHRASE, on every machine and in CI. " +
    "The old one still opens older copies of the file and of the state; " +
    'if it has leaked, see "A key has leaked" in docs/runbook.md.',
  autoscalerCloud:
    " Commit the stack's file, and delete the old credential with `openstack application credential delete`.",
  slackWebhook: " Commit the stack's file, and remove the old webhook in Slack.",
  deadMansSwitchUrl: " Commit the stack's file, and remove the old URL at the service that watches it.",
};

async function rotate(key: KeyName, cluster: Cluster, terminal: Terminal, lockSeconds?: number): Promise<void> {
  const rotation = (): Rotation => ({
    cluster,
    deadlines: settingsOf(cluster, cluster.text).deadlines,
    terminal,
    lockSeconds,
  });
  if (isRotatedSetting(key)) {
    await loadRotateSetting().rotateSetting(rotation(), key);
    return;
  }
  switch (key) {
    case "passphrase":
      await loadRotatePassphrase().rotatePassphrase(rotation());
      return;
    case "autoscalerPassphrase":
      throw new UsageError(`${key}: is a copy of the stack's passphrase; run \`swarmctl keys rotate passphrase\`.`);
    case "login":
    case "hosts":
    case "unlock-key":
      await rotateByUpdate(cluster, key, terminal, lockSeconds);
      return;
    case "join-tokens":
    case "ca": {
      const { access, deadlines } = await clusterOutputs(cluster, terminal.environment);
      const { rotateAuthority, rotateJoinTokens } = loadSwarmKeys();
      if (key === "join-tokens") await rotateJoinTokens(access);
      else await rotateAuthority(access, deadlines.nodeReadyMinutes * 60);
      return;
    }
    default:
      throw new UsageError(
        `${key}: swarmctl cannot create this key. Create a new one where you got it, run ${commandsFor(key, cluster)
          .map((command) => `\`${command}\``)
          .join(", then ")}, and delete the old one.`,
      );
  }
}

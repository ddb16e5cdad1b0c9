import type { Command } from "@commander-js/extra-typings";
import type { NodeVolumes } from "../../ops/application/remove";
import { OperationError } from "../../ops/errors";
import { clusterOutputs } from "../cluster-outputs";
import { checkStackName, refuseOwnStack } from "../docker-stack";
import { loadRemoveApplication } from "../deferred-imports";
import { examples, projectOption, stackOption } from "../options";
import type { Terminal } from "../terminal";

const description =
  "Removes a Docker stack, and waits until its services, networks, configs and secrets are gone. " +
  "Lists its volumes, which stay on their nodes with their data, unless you add --volumes. " +
  "Asks for the stack's name first.";

/** `swarmctl stack rm`: removes an application. */
export function addStackRm(parent: Command, terminal: Terminal): void {
  parent
    .command("rm")
    .summary("remove an application")
    .description(description)
    .argument("<docker-stack>", "name of the Docker stack")
    .option("--volumes", "remove its volumes with all their data, too")
    .option("--yes", "do not ask")
    .addOption(stackOption())
    .addOption(projectOption())
    .addHelpText(
      "after",
      examples(["and keep its data", "swarmctl stack rm shop"], ["with its data", "swarmctl stack rm shop --volumes"]),
    )
    .action(async (name, { volumes: withVolumes, yes, ...selection }) => {
      const outputs = await clusterOutputs(terminal.cluster(selection), terminal.environment);
      refuseOwnStack(outputs, checkStackName(name));
      const remove = loadRemoveApplication();
      const [services, volumes] = await Promise.all([
        remove.listServiceNames(outputs.access, name),
        remove.listStackVolumes(outputs, name),
      ]);
      terminal.say(`${name}: this removes ${services.join(", ") || "what is left of the stack"}.`);
      for (const { node, volumes: found, fault } of volumes)
        terminal.say(
          fault === undefined
            ? `${node}: ${withVolumes === true ? "this also removes the data in" : "keeps"} the volumes ${found.join(", ")}.`
            : `${node}: cannot list its volumes, so they stay: ${fault}`,
        );
      if (yes !== true) await terminal.confirm(name);
      await remove.removeApplication(outputs.access, name, outputs.deadlines.stackReadyMinutes * 60);
      const left = withVolumes === true ? await remove.removeVolumes(outputs, volumes) : [];
      if (left.length > 0) throw new OperationError(`${name}: removed, but not all of its volumes. ${leftText(left)}`);
      terminal.say(`${name}: removed.`);
    });
}

function leftText(left: readonly NodeVolumes[]): string {
  return left.map(({ node, volumes, fault = "" }) => `${node} still has ${volumes.join(", ")}: ${fault}`).join("; ");
}

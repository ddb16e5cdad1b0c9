import { setTimeout as sleep } from "node:timers/promises";
import { killPulumi, whileStalled } from "../support/faults";
import { setControllerService } from "../support/lab";
import { CommandFailed, say } from "../support/run";
import { labConfiguration } from "../support/stack";
import { unnoticed, type Fault, type Scene } from "./fault";

// Faults of updates. The cluster has to serve meanwhile, and the next update has to finish what the disturbed one
// began.

/** Times that an update is killed in a row. */
const kills = 20;
/** Lines that an update prints at least between the start of its program and its summary. */
const maxLines = 8;

/**
 * Edits the firewall, which is on the cloud, and the swarm's heartbeat. Each number makes another edit, so the next
 * update has something to do, however far the last one came. 0 takes the edit back.
 */
function edit({ cluster }: Scene, number: number): void {
  const { "swarm:ingressCidrs": clients, "swarm:dispatcherHeartbeatSeconds": heartbeat } = labConfiguration();
  cluster.editConfig((config) => {
    config["swarm:ingressCidrs"] = number === 0 ? clients : [...(clients as string[]), `198.51.100.${number}/32`];
    config["swarm:dispatcherHeartbeatSeconds"] = Number(heartbeat) + number;
  });
}

/** An update would change a standing cluster that has another configuration than this checkout. */
export async function expectOwnConfiguration({ cluster }: Scene): Promise<void> {
  await cluster.pulumi("preview", "--expect-no-changes");
}

function faultOfUpdate(name: string, what: string, disturb: (scene: Scene) => Promise<void>): Fault {
  return {
    name,
    what,
    bound: unnoticed,
    hit: () => [],
    check: expectOwnConfiguration,
    inject: async (scene) => {
      edit(scene, 1);
      await disturb(scene);
    },
    reset: async (scene) => {
      await scene.cluster.up();
      edit(scene, 0);
      await scene.cluster.up();
      await scene.cluster.pulumi("preview", "--expect-no-changes");
    },
  };
}

export const faultsOfUpdates: readonly Fault[] = [
  faultOfUpdate("update-killed", `an update is killed at ${kills} random points`, async (scene) => {
    for (let kill = 1; kill <= kills; kill += 1) {
      const lines = 1 + Math.floor(Math.random() * maxLines);
      say(`kill ${kill}: after line ${lines} of its program`);
      // the program first reads the outputs of the last update
      await killPulumi(scene.cluster, "up", new RegExp(`running read (?:[^\\n]*\\n){${lines}}`));
      edit(scene, kill + 1);
    }
  }),
  faultOfUpdate("api-slow", "OpenStack's network API is silent for 20 s during an update", async ({ cluster }) => {
    await whileStalled("neutron-server", 20, async () => {
      await cluster.up();
    });
  }),
  faultOfUpdate("api-errors", "OpenStack's APIs answer 500 for 20 s during an update", async ({ cluster }) => {
    await setControllerService("mariadb", "down");
    const update = cluster.up().then(
      () => "went through",
      (error: unknown) => {
        if (!(error instanceof CommandFailed)) throw error;
        return "failed";
      },
    );
    await sleep(20_000);
    await setControllerService("mariadb", "up");
    say(`the update ${await update}; the next one has to leave the cluster as it should be`);
  }),
  faultOfUpdate("bucket-slow", "the bucket of the state is silent for 20 s during an update", async ({ cluster }) => {
    await whileStalled("swift-server proxy", 20, async () => {
      await cluster.up();
    });
  }),
];

import { expect } from "chai";
import { onManager } from "../support/on-manager";
import type { LabStack } from "../support/stack";
import { losses } from "./course";
import { endure, untilWhole } from "./endure";
import { faults } from "./faults";
import { demo } from "./means";

/**
 * Registers the faults that `make test` makes. The cluster has to heal from each and lose nothing; `make chaos` also
 * judges how long that takes.
 */
export function shortFaults(cluster: LabStack): void {
  const scaleDemo = async (replicas: number): Promise<void> => {
    const outputs = await cluster.outputs();
    await onManager(outputs.access, `docker service scale --detach ${demo}=${replicas}`);
    await untilWhole(outputs);
  };

  it("runs no more tasks of the demo than one worker can take", () => scaleDemo(2));

  for (const fault of faults.filter(({ isShort }) => isShort === true)) {
    it(`heals when ${fault.what}`, async () => {
      expect(losses(await endure(cluster, fault))).to.deep.equal([]);
    });
  }

  it("runs all tasks of the demo again", () => scaleDemo(3));
}

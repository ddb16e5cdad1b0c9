import { expect } from "chai";
import { listNodes, whyNotReady } from "../../ops/swarm/nodes";
import {
  giveAddressTo,
  listNotReady,
  nameOf,
  secondsUntilHeld,
  secondsUntilSwarm,
  stopDockerForced,
  waitForLeader,
  withoutManager,
  writeToSwarm,
} from "./support/faults";
import { cloud, servers } from "./support/lab";
import { traefikContainer } from "./support/network-probes";
import { onManager } from "./support/on-manager";
import { say } from "./support/run";
import type { LabStack } from "./support/stack";
import { sendRequests, underTraffic } from "./support/traffic";

/**
 * Steps that break one of three managers under traffic. The cluster is whole again after each.
 *
 * @param vip the ingress address in the cluster's network.
 */
export function managerFaults(cluster: LabStack, vip: string): void {
  it("continues when the leader's machine dies, and takes it back", async () => {
    const { access, demoUrl: url = "" } = await cluster.outputs();
    const leader = await waitForLeader(access);
    const { id } = (await servers()).find(({ name }) => name === leader) ?? expect.fail(`no server ${leader}`);
    const others = withoutManager(access, leader);
    await giveAddressTo(access, leader, vip);
    const tally = await underTraffic(url, `the death of ${leader}`, async () => {
      // Nova pulls the plug and starts it again
      await (await cloud()).act(id, { reboot: { type: "HARD" } });
      const dead = Date.now();
      const since = (): string => `${((Date.now() - dead) / 1000).toFixed(1)} s after its death`;
      const moved = secondsUntilHeld(
        others,
        vip,
        "the ingress address to be another manager's",
        10,
        (holders) => holders.length === 1,
      ).then(() => {
        say(`the ingress address has moved: ${since()}`);
      });
      await secondsUntilSwarm(others, "a write to the swarm", 10, async (manager) => {
        await writeToSwarm(manager);
        return true;
      });
      say(`the swarm takes writes again: ${since()}`);
      await moved;
      await secondsUntilSwarm(others, `${leader} to be seen as down`, 10, async (manager) =>
        (await listNotReady(manager)).includes(leader),
      );
      say(`${leader} is seen as down: ${since()}`);
      await secondsUntilSwarm(
        others,
        `${leader} to be back`,
        30,
        async (manager) =>
          whyNotReady(
            "manager",
            (await listNodes(manager)).filter((node) => nameOf(node) === leader),
          ) === undefined,
      );
      say(`${leader} is back: ${since()}`);
    });
    expect(tally.longestGap, "seconds without an answer").to.be.below(180);
  });

  for (const [what, stop, start] of [
    ["Traefik hangs", `docker pause ${traefikContainer}`, `docker unpause ${traefikContainer} || true`],
    [
      "Docker dies and leaves its networks' devices behind",
      stopDockerForced,
      "systemctl start docker.socket docker.service",
    ],
  ] as const) {
    it(`moves the ingress address when ${what} on its holder, and back`, async () => {
      const { access, demoUrl: url = "" } = await cluster.outputs();
      const first = access.managers[0]?.name ?? "";
      await secondsUntilHeld(
        access,
        vip,
        `the address to be with ${first}, whose priority is the highest`,
        20,
        (holders) => holders.join() === first,
      );
      await underTraffic(url, what, async () => {
        await onManager(access, stop, { name: first });
        const moved = await secondsUntilHeld(
          access,
          vip,
          "another manager to hold it",
          10,
          (holders) => holders.length === 1 && holders[0] !== first,
        );
        const tally = await sendRequests(url, 50);
        expect(tally.answered, JSON.stringify(tally.failures)).to.equal(50);
        await onManager(access, start, { name: first });
        const back = await secondsUntilHeld(
          access,
          vip,
          `${first} to hold it again`,
          15,
          (holders) => holders.join() === first,
        );
        say(`the address has moved: ${moved.toFixed(1)} s; it is back: ${back.toFixed(1)} s after the end of it`);
      });
      await onManager(access, "! ip -o link show type vxlan | grep vx-", { name: first });
      await secondsUntilSwarm(
        access,
        `${first} to be Ready`,
        15,
        async (manager) => (await listNotReady(manager)).length === 0,
      );
    });
  }
}

import { expect } from "chai";
import { servers } from "./support/lab";
import { onManager } from "./support/on-manager";
import { refusal, say, type RunResult } from "./support/run";
import type { LabStack } from "./support/stack";
import { swarmctl } from "./support/swarmctl";
import { failures, underTraffic } from "./support/traffic";

/** Minutes until a canary has failed. An emulated worker that works passes its probe in a third of that. */
const probeMinutes = 5;

/** Registers the steps of `cluster rollout --canary`, for a cluster of one manager and a worker in each of two zones. */
export function canaries(cluster: LabStack): void {
  const workerIds = async (): Promise<string[]> =>
    (await servers()).filter(({ name }) => name.includes("-worker-")).map(({ id }) => id);
  const run = async (script: string): Promise<string> => onManager((await cluster.outputs()).access, script);

  /** Runs a rollout, during which no request may fail, and of whose probes nothing may stay. */
  async function rollOut(what: string, judge: (running: Promise<RunResult>) => Promise<void>): Promise<void> {
    const tally = await underTraffic((await cluster.outputs()).demoUrl ?? "", what, async () => {
      const begun = Date.now();
      await judge(swarmctl(cluster, "cluster", "rollout", `--stack=${cluster.name}`, "--canary"));
      say(`${what}: ${Math.round((Date.now() - begun) / 1000)} s`);
    });
    expect(failures(tally), tally.report).to.equal(0);
    expect(await run("docker service ls --format '{{.Name}}'")).not.to.include("probe-");
  }

  it("backs out of a canary that large packets of the overlay do not reach", async () => {
    const [old, { nodes }] = await Promise.all([workerIds(), cluster.outputs()]);
    cluster.editConfig((config) => {
      config["swarm:workerFlavor"] = "m1.medium";
    });
    const restore = cluster.editConfig((config) => {
      config["swarm:deadlines"] = { ...(config["swarm:deadlines"] as object), nodeReadyMinutes: probeMinutes };
    });
    const rules = [
      `OUTPUT -d ${nodes.map(({ address }) => address).join()} -p udp --dport 4789 -j ACCEPT`,
      "OUTPUT -p udp --dport 4789 -m length --length 1200: -j DROP",
    ];
    await run(rules.map((rule) => `iptables -w 60 -t raw -A ${rule}`).join(" && "));
    try {
      await rollOut("a canary that fails", async (running) => {
        expect(await refusal(running))
          .to.include("only small packets pass")
          .and.include("undoing the step");
      });
    } finally {
      await run(rules.map((rule) => `iptables -w 60 -t raw -D ${rule}`).join(" && "));
      restore();
    }
    expect(await workerIds()).to.have.members(old);
    expect(await cluster.nodes()).to.have.length(nodes.length);
  });

  it("replaces stale workers by ones that have passed the probe", async () => {
    const old = await workerIds();
    await rollOut("two canaries", async (running) => {
      expect((await running).output).to.include("all stale nodes were replaced, in 2 steps");
    });
    expect((await workerIds()).filter((id) => old.includes(id))).to.deep.equal([]);
  });
}

import { expect } from "chai";
import { z } from "zod";
import { deriveSshKeyPair } from "../../cloudinit/ssh-keys";
import { SshConnection } from "../../ops/connection/ssh";
import { withManager } from "../../ops/connection/managers";
import { ConnectionLostError } from "../../ops/errors";
import { inspectSwarm } from "../../ops/swarm/swarm-object";
import { wantedKeysVariable } from "../../settings/key-generations";
import type { ClusterOutputs } from "../../settings/outputs";
import { killPulumi } from "./support/faults";
import { cloud, holdings, servers } from "./support/lab";
import { onNamed, onWorker } from "./support/on-manager";
import { run, say } from "./support/run";
import { labConfiguration, LabStack } from "./support/stack";
import { endWithCluster, startOnNewCloud, reportFailures } from "./support/suite";
import { swarmctl } from "./support/swarmctl";
import { failures, underTraffic } from "./support/traffic";

/** As `make up` builds it, so that a standing cluster does as well (docs/lab.md). */
const cluster = new LabStack("lab", labConfiguration());

describe("the keys of a running cluster", () => {
  reportFailures(cluster);
  const person = deriveSshKeyPair("a1".repeat(32), "person");
  let before: readonly string[] = [];
  let outputs: ClusterOutputs;

  const serverIds = async (): Promise<string[]> => (await servers()).map(({ id }) => id).sort();
  /** Runs a command on the first manager, or through it on the first worker, by this login. */
  const runAs = async (
    user: string,
    privateKey: string,
    role: "manager" | "worker",
    command: string,
  ): Promise<string> => {
    const [manager = expect.fail("no manager")] = outputs.access.managers;
    const first = await SshConnection.open({ ...manager, user, privateKey });
    try {
      if (role === "manager") return (await first.run(["sh", "-c", command], { timeoutSeconds: 180 })).trim();
      const worker = outputs.nodes.find((node) => node.role === "worker") ?? expect.fail("no worker");
      const { name, address: host, hostKey = "" } = worker;
      const second = await SshConnection.open({ name, host, hostKey, user, privateKey }, first);
      try {
        return (await second.run(["sh", "-c", command], { timeoutSeconds: 180 })).trim();
      } finally {
        second.close();
      }
    } finally {
      first.close();
    }
  };
  const rotate = async (key: string): Promise<void> => {
    const { demoUrl = "" } = outputs;
    const tally = await underTraffic(demoUrl, `the rotation of ${key}`, async () => {
      const { seconds } = await swarmctl(cluster, "keys", "rotate", key, "--stack=lab");
      say(`${key} is rotated after ${Math.round(seconds)} s`);
    });
    expect(failures(tally), tally.report).to.equal(0);
    outputs = await cluster.outputs();
  };
  /** Every node answers a login with the keys in the outputs. */
  const reachAll = async (): Promise<void> => {
    for (const { name } of outputs.nodes) expect(await onNamed(outputs, name, "hostname")).to.equal(`${name}\n`);
  };

  startOnNewCloud();

  it("adds and removes accounts on running nodes, and changes the lifetime of certificates", async () => {
    await cluster.up();
    before = await serverIds();
    const off = cluster.editConfig((config) => {
      Object.assign(config, {
        "swarm:admins": [{ name: "alice", keys: [`${person.publicKey} alice@laptop`] }],
        "swarm:certificateDays": 365,
      });
    });
    const { seconds } = await cluster.up();
    say(`accounts on all nodes: up: ${Math.round(seconds)} s`);
    outputs = await cluster.outputs();
    const look = "id -un; sudo id -un; docker info --format '{{.Swarm.LocalNodeState}}'";
    for (const role of ["manager", "worker"] as const)
      expect(await runAs("alice", person.privateKey, role, look)).to.equal("alice\nroot\nactive");
    const { Spec } = await withManager(outputs.access, inspectSwarm);
    expect(Spec.CAConfig?.NodeCertExpiry).to.equal(365 * 86_400e9);
    off();
    await cluster.up();
    const refused = await runAs("alice", person.privateKey, "manager", "true").catch((error: unknown) => error);
    expect(refused).to.be.instanceOf(ConnectionLostError);
    expect(await onWorker(outputs, "lab-worker-az1-0", "id alice || echo gone")).to.equal("gone\n");
    expect(await serverIds(), "the same servers").to.deep.equal(before);
  });

  it("completes a rotation of the login key that was killed while nodes changed", async () => {
    const old = outputs.access;
    const [now] = outputs.keyGenerations?.login ?? [1];
    try {
      process.env[wantedKeysVariable] = JSON.stringify({ login: [now, now + 1] });
      await cluster.up();
      process.env[wantedKeysVariable] = JSON.stringify({ login: [now + 1, now] });
      await killPulumi(cluster, "up", /-membership-\S+ updated/);
    } finally {
      // an empty one is none; the linter forbids to delete it
      process.env[wantedKeysVariable] = "";
    }
    await reachAll();
    await rotate("login");
    expect(outputs.keyGenerations?.login).to.deep.equal([now + 1]);
    await reachAll();
    const refused = await runAs("swarm", old.privateKey, "manager", "true").catch((error: unknown) => error);
    expect(refused, "the old key").to.be.instanceOf(ConnectionLostError);
  });

  it("rotates the host keys, the join tokens and the authority: no request fails, no node is replaced", async () => {
    const [old = expect.fail("no manager")] = outputs.access.managers;
    for (const key of ["hosts", "join-tokens", "ca"]) await rotate(key);
    expect(outputs.access.managers[0]?.hostKey).not.to.equal(old.hostKey);
    await reachAll();
    expect(await serverIds(), "the same servers").to.deep.equal(before);
    expect((await swarmctl(cluster, "keys", "ls", "--stack=lab")).stdout).to.match(/^join-tokens +rotated/m);
    await cluster.pulumi("preview", "--expect-no-changes");
  });

  it("lets a new worker join with the new token, by itself", async () => {
    const fewer = cluster.editConfig((config) => {
      Object.assign(config["swarm:workerGroups"] as object, { az1: { min: 2, max: 2 } });
    });
    const { seconds } = await cluster.up();
    say(`a worker joins after the rotations: up: ${Math.round(seconds)} s`);
    outputs = await cluster.outputs();
    const given = await onWorker(
      outputs,
      "lab-worker-az1-1",
      "grep -A 2 'path: /etc/swarm/join-token' /var/lib/cloud/instance/user-data.txt | sed -n 's/ *content: //p'",
    );
    const { JoinTokens } = await withManager(outputs.access, inspectSwarm);
    expect(given.trim()).to.equal(JoinTokens.Worker);
    fewer();
    await cluster.up();
  });

  it("rotates the workers' join token after a join, and leaves nothing to change", async () => {
    await cluster.up();
    outputs = await cluster.outputs();
    const token = async (): Promise<string> => (await withManager(outputs.access, inspectSwarm)).JoinTokens.Worker;
    const used = await token();
    const back = cluster.editConfig((config) => {
      config["swarm:rotateWorkerToken"] = true;
      Object.assign(config["swarm:workerGroups"] as object, { az1: { min: 2, max: 2 } });
    });
    await cluster.up();
    const rotated = await token();
    expect(rotated === used, "the token that the worker joined with is valid").to.equal(false);
    expect((await cluster.outputs()).nodes.filter(({ stale }) => stale)).to.deep.equal([]);
    await cluster.pulumi("preview", "--expect-no-changes");
    await cluster.up();
    expect((await token()) === rotated, "an update without a join keeps the token").to.equal(true);
    back();
    await cluster.up();
  });

  it("works without floating IPs of the managers, from a machine that has a route to their network", async () => {
    const { routers } = await (
      await cloud()
    ).request(
      "network",
      "/v2.0/routers",
      z.object({
        routers: z.array(
          z.object({
            external_gateway_info: z.object({ external_fixed_ips: z.array(z.object({ ip_address: z.string() })) }),
          }),
        ),
      }),
    );
    const gateway = routers[0]?.external_gateway_info.external_fixed_ips[0]?.ip_address ?? expect.fail("no router");
    const route = [outputs.madeWith.networkCidr, "via", gateway];
    await run(["ip", "route", "add", ...route], { deadlineMinutes: 1 });
    try {
      const back = cluster.editConfig((config) => {
        config["swarm:managerFloatingIps"] = false;
      });
      await cluster.up();
      outputs = await cluster.outputs();
      expect((await holdings())["floatingips"]).to.deep.equal([outputs.ingressAddress]);
      await reachAll();
      back();
      await cluster.up();
    } finally {
      await run(["ip", "route", "del", ...route], { deadlineMinutes: 1 });
    }
  });

  endWithCluster(cluster);
});

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect } from "chai";
import { deliveryScript } from "../../../ops/verbs/repair-membership";
import type { SwarmNodeState } from "../../../ops/swarm/nodes";
import type { NodeSpec } from "../../../settings/specs";
import { swarmNode } from "../../support/swarm";
import { first, second, specOf, useVerbs, type VerbResult } from "../../support/verbs";

/** Runs the script on a fake node with the given state of systemd and Docker, and returns the token file afterwards. */
function deliver(unit: "active" | "activating", swarm: string, before?: string): string | undefined {
  const folder = mkdtempSync(join(tmpdir(), "swarm-test-token-"));
  try {
    const file = join(folder, "etc", "join-token");
    writeFileSync(
      join(folder, "systemctl"),
      `#!/bin/sh\n[ "$*" = "is-active -q swarm-join.service" ] && [ ${unit} = active ]\n`,
      { mode: 0o755 },
    );
    writeFileSync(join(folder, "docker"), `#!/bin/sh\n${swarm}\n`, { mode: 0o755 });
    if (before !== undefined) {
      mkdirSync(dirname(file));
      writeFileSync(file, before, { mode: 0o600 });
    }
    // a pipe, as with sshd; Node.js would pass a socket, which cannot be opened as /dev/stdin
    execFileSync("sh", ["-c", `cat | { ${deliveryScript(file)}; }`], {
      input: "SWMTKN-1-now",
      env: { PATH: `${folder}:${process.env["PATH"] ?? ""}` },
    });
    if (!existsSync(file)) return undefined;
    expect(statSync(file).mode & 0o777).to.equal(0o600);
    return readFileSync(file, "utf8");
  } finally {
    rmSync(folder, { recursive: true });
  }
}

describe("the delivery of a join token", () => {
  it("writes it on a node that has not joined, and replaces an older one", () => {
    expect(deliver("activating", "echo inactive")).to.equal("SWMTKN-1-now");
    expect(deliver("activating", "echo pending", "SWMTKN-1-before")).to.equal("SWMTKN-1-now");
  });

  it("writes it even if Docker does not answer", () => {
    expect(deliver("activating", "exit 1")).to.equal("SWMTKN-1-now");
  });

  it("leaves no token on a node that has just joined and whose unit is about to end", () => {
    expect(deliver("activating", "echo active")).to.equal(undefined);
  });

  it("leaves no token on a node that has joined, not even from an earlier delivery", () => {
    expect(deliver("active", "echo active")).to.equal(undefined);
    expect(deliver("active", "echo active", "SWMTKN-1-before")).to.equal(undefined);
  });
});

describe("a repair by admit-node", () => {
  const { fake, run, changes, hasGivenToken } = useVerbs();
  const worker = "test-worker-az1-0";
  const dead = (name: string, ID: string): SwarmNodeState => swarmNode(name, { ID, Status: { State: "down" } });
  const labelled = (role: string, Labels: object = { az: "az1" }): string =>
    JSON.stringify({ Role: role, Availability: "active", Labels });
  const instead = (name: string, ...entries: readonly SwarmNodeState[]): SwarmNodeState[] => [
    ...fake.nodes.filter(({ ID }) => ID !== `id-${name}`),
    ...entries,
  ];

  /** Repairs a node whose Docker reports this state. The node joins when it gets its token, or has joined before. */
  async function repair(
    name: string,
    says: string,
    entries: readonly SwarmNodeState[],
    changes: Partial<NodeSpec> = {},
  ): Promise<VerbResult> {
    fake.nodes = instead(name, ...entries);
    fake.commandOutput = (command) => (command.startsWith("docker info") ? says : "");
    const joins = setInterval(() => {
      if (!hasGivenToken()) return;
      clearInterval(joins);
      fake.nodes = [...fake.nodes, swarmNode(name, { ID: "new" })];
      fake.commandOutput = () => "active new\n";
    }, 50);
    try {
      return await run(
        "admit-node",
        { ...specOf(name), ...changes },
        { before: `{"labels":["az"]}`, repair: "why when" },
      );
    } finally {
      clearInterval(joins);
      fake.commandOutput = () => "";
    }
  }

  it("sends the token immediately to a worker that has left, and removes its old entry", async () => {
    const { code, stdout } = await repair(worker, "inactive \n", [dead(worker, "old")], { holdsToken: true });
    expect([code, stdout]).to.deep.equal([0, `{"labels":["az"],"repair":"why when"}\n`]);
    const [forgotten, given, ...rest] = changes().filter((change) => !change.startsWith("command: docker info"));
    expect(forgotten).to.equal("DELETE /nodes/old ");
    expect(given).to.match(
      /systemctl stop swarm-join.*docker swarm leave --force.*systemctl start --no-block swarm-join.* <SWMTKN-1-now-worker>/,
    );
    expect(rest).to.deep.equal([`POST /nodes/new/update ${labelled("worker")}`]);
  });

  it("removes a manager's old vote before the manager joins again", async () => {
    const { code } = await repair(second, "inactive \n", [dead(second, "old")]);
    expect(code).to.equal(0);
    const order = ["POST /nodes/old/update", "DELETE /nodes/old", "command: sudo sh", `POST /nodes/new/update`].map(
      (start) => changes().findIndex((change) => change.startsWith(start)),
    );
    expect(order, changes().join("\n"))
      .to.deep.equal([...order].sort((a, b) => a - b))
      .and.to.not.include(-1);
  });

  it("refuses to remove a vote that the quorum needs", async () => {
    const lost = swarmNode(first, { Status: { State: "down" }, ManagerStatus: { Reachability: "unreachable" } });
    fake.nodes = instead(
      first,
      lost,
      swarmNode("test-manager-az4-0", {
        ID: "four",
        Status: { State: "down" },
        ManagerStatus: { Reachability: "unreachable" },
      }),
    );
    const { code, stderr } = await repair(second, "inactive \n", [dead(second, "old")]);
    expect(code).to.equal(1);
    expect(stderr).to.include(
      `${second}: its old entry old must be removed from the swarm, but the quorum needs it: 1 of the 3 other managers are reachable and 2 are needed`,
    );
    expect(changes().filter((change) => !change.startsWith("command: docker info"))).to.deep.equal([]);
  });

  it("restores the labels of a rebuilt node, and removes its old entry", async () => {
    expect(
      (await repair(worker, "active new\n", [dead(worker, "old"), swarmNode(worker, { ID: "new" })])).code,
    ).to.equal(0);
    expect(changes().filter((change) => !change.startsWith("command: docker info"))).to.deep.equal([
      "DELETE /nodes/old ",
      `POST /nodes/new/update ${labelled("worker")}`,
    ]);
  });

  it("restores role, ingress address and tasks of a manager whose removal was not finished", async () => {
    const Labels = { own: "kept", "swarm.drained-by": "remove-node 2026-01-01T00:00:00.000Z" };
    const drained = {
      ...swarmNode(second, { ManagerStatus: { Reachability: "reachable" } }),
      Spec: { Role: "worker", Availability: "drain", Labels },
    } as const;
    expect((await repair(second, `active id-${second}\n`, [drained])).code).to.equal(0);
    const [role, address, ...rest] = changes().filter((change) => !change.startsWith("command: docker info"));
    expect(role).to.equal(
      `POST /nodes/id-${second}/update ${JSON.stringify({ Role: "manager", Availability: "drain", Labels: { ...Labels, "swarm.drained-by": "remove-node TIME" } })}`,
    );
    expect(address).to.match(/^command: sudo sh -c .*systemctl start keepalived/);
    expect(rest).to.deep.equal([
      `POST /nodes/id-${second}/update ${labelled("manager", { own: "kept", az: "az1" })}`,
      'POST /swarm/update {"Name":"default","Labels":{"swarm.manager-token-rotated":"TIME"}}',
    ]);
  });

  it("ignores a repair that was done before", async () => {
    fake.commandOutput = (command) => (command.startsWith("docker info") ? `active id-${worker}\n` : "");
    const { code, stdout } = await run(
      "admit-node",
      { ...specOf(worker), holdsToken: true },
      { before: `{"labels":["az"],"repair":"why when"}`, repair: "why when" },
    );
    fake.commandOutput = () => "";
    expect([code, stdout]).to.deep.equal([0, `{"labels":["az"],"repair":"why when"}\n`]);
    expect(
      fake.changes.filter((change) => change.startsWith("command: docker info")),
      "asked once, whose its entry is",
    ).to.have.length(1);
  });
});

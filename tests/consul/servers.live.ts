import { readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect } from "chai";
import { leaveConsulScript } from "../../ops/verbs/retire-managers";
import { readyScripts } from "../../ops/swarm/spare-servers";
import { ConsulServers, type Answer } from "../support/consul-servers";
import { guardSeconds, until } from "../support/until";

/**
 * Repeats a write that is refused: Consul takes none while it changes its leader, and does not itself repeat one whose
 * leader has ended, as it does with reads. @returns the last answer.
 */
async function repeated(write: () => Promise<Answer>): Promise<Answer> {
  const end = Date.now() + guardSeconds * 1000;
  for (;;) {
    const answer = await write();
    if (answer.status === 200 || Date.now() >= end) return answer;
  }
}

describe("three servers of Consul", () => {
  const servers = new ConsulServers();
  const withOutput = { details: (): string => `\n${servers.output()}` };
  const put = { method: "PUT" };
  const write = async (name: string, key = "written"): Promise<boolean> =>
    (await servers.ask(name, `/v1/kv/${key}`, { ...put, body: name })).text === "true";

  before(() => servers.startAll());
  after(() => servers.remove());

  it("find their own address among those of the managers", async () => {
    // Linux has 127.0.0.1 with a prefix length, like the address of a manager
    const { status, output } = await servers.validate(["192.0.2.1", "127.0.0.1", "192.0.2.2"]);
    expect(status, output).to.equal(0);
  });

  it("let clients without a valid token read only the catalogue, and refuse servers without a certificate", async () => {
    const body = JSON.stringify({ Node: "swarm", Address: "127.0.0.1", Service: { Service: "stolen" } });
    for (const secret of ["", "5e5e5e5e-5e5e-85e5-85e5-5e5e5e5e5e5e"]) {
      for (const [path, question] of [
        ["/v1/kv/x", {}],
        ["/v1/kv/x", { ...put, body: "1" }],
        ["/v1/operator/raft/configuration", {}],
        ["/v1/catalog/register", { ...put, body }],
      ] as const)
        expect((await servers.ask("m1", path, { ...question, secret })).text, path).to.match(
          /Permission denied|ACL not found/,
        );
      // 500 where the server that is asked does not lead
      expect((await servers.ask("m1", "/v1/snapshot", { secret })).status).to.be.oneOf([403, 500]);
    }
    const answer = await new Promise<string>((resolve) => {
      // the first byte asks for raft, as a server's does, but without TLS
      const socket = connect(8300, servers.address("m1"), () => socket.write(Buffer.from([1, 0, 0])));
      let text = "";
      socket
        .on("data", (data) => (text += data.toString("hex")))
        .on("error", () => undefined)
        .on("close", () => {
          resolve(text);
        });
    });
    expect(answer).to.equal("");
  });

  it("accept writes again after the leader died", async () => {
    const leader = await servers.leader();
    const other = servers.names.find((name) => name !== leader) ?? "";
    await servers.stop(leader);
    const died = Date.now();
    await until("a write", () => write(other), withOutput);
    const seconds = (Date.now() - died) / 1000;
    process.stderr.write(`      ${seconds.toFixed(1)} s from the leader's death to the next write\n`);
    // 11 s when it was measured on an idle machine
    expect(seconds).to.be.lessThan(35);
    servers.start(leader);
    await servers.waitForVoters(servers.names);
  });

  it("are restarted one by one, as by an update: the others answer every read, and take each write that is repeated", async () => {
    const failures: string[] = [];
    await until("a key to read", () => write("m1"), withOutput);
    for (const [index, name] of servers.names.entries()) {
      const other = servers.names[(index + 1) % servers.names.length] ?? name;
      const state = { isRestarting: true, longest: 0 };
      const repeat = async (ask: () => Promise<Answer>): Promise<void> => {
        while (state.isRestarting) {
          const begun = Date.now();
          const { status, text } = await ask();
          if (status !== 200) failures.push(`${name} restarts: ${text}`);
          state.longest = Math.max(state.longest, Date.now() - begun);
        }
      };
      const clients = [
        repeat(() => servers.ask(other, "/v1/kv/written?raw")),
        repeat(() => repeated(() => servers.ask(other, "/v1/kv/written", { ...put, body: other }))),
      ];
      const wasLeader = (await servers.leader()) === name;
      await servers.stop(name, "SIGTERM");
      servers.start(name);
      await until(`${name} to be healthy`, () => servers.isHealthy(name), withOutput);
      state.isRestarting = false;
      await Promise.all(clients);
      const seconds = (state.longest / 1000).toFixed(1);
      process.stderr.write(
        `      ${name}${wasLeader ? ", which leads," : ""} restarts: requests take up to ${seconds} s\n`,
      );
    }
    expect(failures).to.deep.equal([]);
  });

  it("leave out one with a foreign certificate, which never gets healthy, and take it back with its own", async () => {
    await servers.stop("m2", "SIGTERM");
    servers.start("m2", "foreign.pem");
    // Consul's own view of its servers is no measure: it keeps the last health of one that no longer answers
    // (raft-autopilot, state.go)
    await until(
      "an answer of m2, be it a refusal",
      async () => (await servers.ask("m2", "/v1/agent/self")).status,
      withOutput,
    );
    await until("a write without it", () => write("m1"), withOutput);
    // three times as long as a server with its own certificate needs
    const end = Date.now() + 20_000;
    while (Date.now() < end) {
      expect(await servers.isHealthy("m2")).to.equal(false);
      await setTimeout(500);
    }
    await servers.stop("m2", "SIGTERM");
    servers.start("m2");
    await until("m2 to be healthy", () => servers.isHealthy("m2"), withOutput);
  });

  it("take a replaced manager's empty server back, instead of the old one", async () => {
    const hasVote = async (): Promise<boolean> =>
      (await servers.onManager("m3", readyScripts["consul_server"] ?? "")) === "ready\n";
    await until("the vote of the old one", hasVote, withOutput);
    const before = await servers.waitForVoters(servers.names);
    await servers.stopAndWipe("m3");
    // a manager is away for minutes; until its loss is noticed, the catalogue keeps the number of the old server
    const noticed = async (): Promise<boolean> =>
      (await servers.ask("m1", "/v1/health/node/m3")).text.includes('"critical"');
    await until("the loss to be noticed", noticed, withOutput);
    expect(await hasVote().catch(() => false), "a vote without a server").to.equal(false);
    servers.start("m3");
    await until("the vote of the new one", hasVote, withOutput);
    expect((await servers.peers("m1")).find(({ Node }) => Node === "m3")?.Voter).to.equal(true);
    const after = await until(
      "the new server to vote",
      async () => {
        const peers = await servers.peers("m1");
        const one = peers.find(({ Node }) => Node === "m3");
        return one?.Voter === true && before.every(({ ID }) => ID !== one.ID) && peers;
      },
      withOutput,
    );
    expect(after.map(({ Node }) => Node).sort()).to.deep.equal([...servers.names]);
    const id = after.find(({ Node }) => Node === "m3")?.ID ?? "";
    const listed = async (): Promise<boolean> => (await servers.ask("m1", "/v1/catalog/nodes")).text.includes(id);
    await until("its number in the catalogue", listed, withOutput);
    const copied = async (): Promise<boolean> => (await servers.ask("m3", "/v1/kv/written?stale&raw")).status === 200;
    await until("its copy of the data", copied, withOutput);
  });

  it("keep their data when two of three lost theirs, after the steps of the runbook", async () => {
    expect(await write("m1", "rescued")).to.equal(true);
    const copied = async (): Promise<boolean> => (await servers.ask("m3", "/v1/kv/rescued?stale&raw")).text === "m1";
    await until("the copy of the server that is left", copied, withOutput);
    const data = join(servers.folder, "m3");
    const id = readFileSync(join(data, "node-id"), "utf8").trim();
    for (const name of ["m1", "m2"]) await servers.stopAndWipe(name);
    for (const name of ["m1", "m2"]) servers.start(name);
    writeFileSync(join(data, "raft", "peers.json"), JSON.stringify([{ id, address: `${servers.address("m3")}:8300` }]));
    await servers.stop("m3");
    servers.start("m3");
    await servers.waitForVoters(servers.names);
    expect((await servers.ask("m1", "/v1/kv/rescued?raw")).text).to.equal("m1");
  });

  it("are restored from a snapshot after all data was lost, also from one that does not know their token", async () => {
    const policies = { Policies: [{ Name: "global-management" }] };
    const made = await servers.ask("m1", "/v1/acl/token", { ...put, body: JSON.stringify(policies) });
    const { SecretID: secret } = JSON.parse(made.text) as { SecretID: string };
    const { text } = await servers.ask("m1", "/v1/acl/token/self");
    const { AccessorID: own } = JSON.parse(text) as { AccessorID: string };
    expect(await write("m1", "kept")).to.equal(true);
    await servers.ask("m1", `/v1/acl/token/${own}`, { method: "DELETE", secret });
    const { bytes } = await servers.ask("m1", "/v1/snapshot", { secret });
    for (const name of servers.names) await servers.stopAndWipe(name);
    await servers.startAll();
    expect((await servers.ask("m1", "/v1/snapshot", { ...put, body: bytes })).status).to.equal(200);
    const kept = async (): Promise<boolean> => (await servers.ask("m2", "/v1/kv/kept?raw")).text === "m1";
    await until("the key, by the program's own token", kept, withOutput);
  });

  it("leave as their managers do, after one of them was lost, and the last one continues alone", async () => {
    const leader = await servers.leader();
    const [lost = "", last = ""] = servers.names.filter((name) => name !== leader);
    await servers.stop(lost);
    await servers.onManager(leader, leaveConsulScript([servers.address(lost)]));
    await servers.stop(leader, "SIGTERM");
    await servers.waitForVoters([last]);
    await until("a write to the last server", () => write(last, "alone"), withOutput);
  });
});

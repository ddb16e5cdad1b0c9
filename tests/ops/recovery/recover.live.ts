import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { logPositionOf } from "../../../ops/recovery/raft-manager";
import { recoverQuorum, type Recovered } from "../../../ops/recovery/recover-quorum";
import { Engines } from "../../support/engines";
import { guardSeconds, until } from "../../support/until";

const names = ["m1", "m2", "m3"];

/** Settings of an authority that can issue certificates of the past (man openssl-ca). */
const authority = `[ca]
default_ca = own
[own]
database = index
new_certs_dir = .
policy = names
copy_extensions = copyall
unique_subject = no
default_md = sha256
rand_serial = yes
[names]
organizationName = optional
organizationalUnitName = optional
commonName = supplied
[root]
basicConstraints = critical, CA:TRUE
keyUsage = critical, keyCertSign, cRLSign
subjectKeyIdentifier = hash
`;
const issue = "openssl ca -batch -notext -config ca.cnf -keyfile ca.key";

const createAuthority = `touch index
openssl ecparam -name prime256v1 -genkey -noout -out ca.key
openssl req -new -key ca.key -subj /CN=test -out ca.req
${issue} -selfsign -in ca.req -out ca.pem -extensions root -startdate 250101000000Z -enddate 350101000000Z`;

/**
 * Replaces a manager's certificate with one that has expired. OpenSSL does not read Docker's headers in the key's file.
 */
const expire = (certificates: string): string => `sed '/^[a-z-]*: /d; /^$/d' ${certificates}/swarm-node.key >plain.key
openssl x509 -in ${certificates}/swarm-node.crt -x509toreq -signkey plain.key -copy_extensions copy -out node.req
${issue} -cert ca.pem -in node.req -out ${certificates}/swarm-node.crt -startdate 260101000000Z -enddate 260201000000Z`;

describe("the recovery of a swarm, with real engines", () => {
  const engines = new Engines();
  const said: string[] = [];
  const recover = (alive: readonly string[], electionSeconds = 5): Promise<Recovered> =>
    recoverQuorum({
      managers: alive.map((name) => engines.manager(name)),
      pools: { overlayPools: ["10.200.0.0/16"], overlayPrefix: 24 },
      electionSeconds,
      say: (line) => said.push(line),
      confirm: () => Promise.resolve(),
    });

  before(async () => {
    await engines.startAll(names);
    await engines.formSwarm(names);
    await engines.run("m1", "echo kept | docker secret create kept - && docker network create -d overlay kept");
    await engines.run("m1", "docker service create --detach --name kept --publish 8080:80 --label a=b none:1");
    // a write needs only two of them, and one that has just joined may still have no log
    const { committed } = await logPositionOf(engines.manager("m1"));
    for (const name of names)
      await until(
        `${name} to have the log`,
        async () => (await logPositionOf(engines.manager(name))).committed >= committed,
      );
  });
  after(() => engines.remove());

  it("changes nothing while there is a quorum", async () => {
    await engines.stop("m1");
    // it returns as soon as there is a leader; on a busy machine, that can take several elections
    const { wasLost, voters } = await recover(["m2", "m3"], guardSeconds);
    expect({ wasLost, voters: [...voters].sort() }).to.deep.equal({ wasLost: false, voters: names });
  });

  it("continues with the survivor, which has everything", async () => {
    await engines.stop("m2");
    expect(await recover(["m3"])).to.deep.equal({ survivor: "m3", wasLost: true, voters: ["m3"] });
    const listed = await engines.run("m3", "docker secret ls; docker network ls; docker service ls");
    expect(listed.match(/\bkept\b/g)).to.have.length(3);
    expect(listed).to.include("*:8080->80/tcp");
    expect((await logPositionOf(engines.manager("m3"))).committed).to.be.greaterThan(10);
  });

  it("refuses to choose if the lost managers come back together and have a quorum of their own", async () => {
    const lost = ["m1", "m2"];
    const states = (): Promise<string[]> =>
      Promise.all(names.map((name) => engines.run(name, "docker info --format '{{.Swarm.LocalNodeState}}'")));
    try {
      await Promise.all(lost.map((name) => engines.start(name)));
      // a manager answers for the swarm before its own agent has registered, and is "pending" until then
      await until("all managers to be active", async () => (await states()).every((state) => state === "active"));
      await until("the old swarm", () => engines.run("m1", "docker node ls >/dev/null"));
      expect(await recover(names).catch(String)).to.match(
        /^OperationError: m[12] and m3 have a quorum in different swarms\. Nothing was changed\./,
      );
      expect(await states()).to.deep.equal(["active", "active", "active"]);
    } finally {
      for (const name of lost) await engines.stop(name);
    }
  });

  it("lets one that comes back with the old raft group leave it, so that it can join again", async () => {
    await engines.start("m2");
    expect(await recover(["m2", "m3"])).to.deep.equal({ survivor: "m3", wasLost: false, voters: ["m3"] });
    expect(said.at(-1)).to.equal("m2: has left the old raft group.");
    await engines.join("m2", "m3", "manager");
    await until(
      "both to vote",
      async () =>
        (await engines.run("m2", "docker node ls --format '{{.ManagerStatus}}'")).split("\n").filter(Boolean).length ===
        2,
    );
  });

  it("comes back after it was off until all certificates had expired", async () => {
    const inFolder = (name: string, script: string): Promise<string> =>
      engines.run(name, `set -e; cd ${engines.folder}; ${script}`);
    writeFileSync(join(engines.folder, "ca.cnf"), authority);
    await inFolder("m3", createAuthority);
    await inFolder("m3", "docker swarm ca --rotate --quiet --ca-cert ca.pem --ca-key ca.key >/dev/null");
    for (const name of ["m2", "m3"]) {
      await engines.stop(name);
      await inFolder(name, expire(`${name}/data/swarm/certificates`));
    }
    await Promise.all(["m2", "m3"].map((name) => engines.start(name)));
    // without an id, so the next update lets them join again (ops/swarm/node-drift.ts)
    const format = "{{.Swarm.LocalNodeState}} {{.Swarm.NodeID}}";
    for (const name of ["m2", "m3"])
      await until(
        `${name} to fail`,
        async () => (await engines.run(name, `docker info --format '${format}'`)) === "error",
      );
    const { wasLost, survivor, voters } = await recover(["m2", "m3"]);
    expect({ wasLost, voters }).to.deep.equal({ wasLost: true, voters: [survivor] });
    const certificate = `${engines.folder}/${survivor}/data/swarm/certificates/swarm-node.crt`;
    await until(
      "a valid certificate",
      async () =>
        (await engines.run(survivor, `openssl x509 -in ${certificate} -noout -checkend 3600 && echo yes`)) !== "",
    );
    expect(await engines.run(survivor, "docker secret ls --format '{{.Name}}'")).to.equal("kept");
    // otherwise the join tokens would change while the other managers boot with them
    const rotation = "docker info --format '{{.Swarm.Cluster.RootRotationInProgress}}'";
    expect(await engines.run(survivor, rotation)).to.equal("false");
  });
});

import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { quote } from "../../ops/connection/quote";
import { findDisk } from "../../ops/openstack/disk-snapshots";
import { listDiskSnapshots } from "../../ops/recovery/data-disks";
import { configureBackup } from "./support/backup";
import { listNotReady, secondsUntil, secondsUntilSwarm } from "./support/faults";
import { cloud, lab, machineAddress } from "./support/lab";
import { withNfsShare } from "./support/nfs";
import { onManager, onWorker } from "./support/on-manager";
import { powerOn, signalServers } from "./support/power";
import { logFolder, refusal, root, run, say } from "./support/run";
import { labConfiguration, LabStack, labState } from "./support/stack";
import { buildStockImages, endWithCluster, startOnNewCloud, reportFailures } from "./support/suite";
import { swarmctl } from "./support/swarmctl";

const db = { zone: "az3", min: 1, max: 1 };
const cluster = new LabStack("lab", {
  ...labConfiguration(),
  "swarm:managers": 1,
  "swarm:workerGroups": { db, az2: { min: 1, max: 1 } },
});
const worker = "lab-worker-db-0";
/** The lab's volume type with LUKS. The root disk in the last step has the default type. */
const type = "encrypted";

/** The file that stores a volume (lab/host/volumes/shared_files.py). */
const volumeFile = (id: string): string => join(labState, "shared/nova/cinder:/volumes", `volume-${id}`);

/** A service like a database: it appends to its file, and continues after what it finds there. */
const writer =
  "docker service create --quiet --detach --name writer --constraint node.labels.data-disk==db-0 --mount type=bind,source=/srv/data,target=/data" +
  " --entrypoint sh swarm/node:20 -c 'trap exit TERM; while :; do echo row >>/data/rows; sync; sleep 1; done'";

describe("data disks on the lab", () => {
  reportFailures(cluster);
  before(() => {
    process.env["LAB_VOLUMES"] = "yes";
  });
  buildStockImages();
  startOnNewCloud();

  const onDisk = async (script: string): Promise<string> => onWorker(await cluster.outputs(), worker, script);
  const rows = async (): Promise<number> => Number(await onDisk("grep -c row /srv/data/rows"));
  const gigabytes = async (): Promise<number> =>
    Number(await onDisk("df --output=size -BM /srv/data | tail -n 1 | tr -dc 0-9")) / 1024;
  /** Runs SQL in the database of examples/postgres, as its README does. */
  const sql = async (statement: string): Promise<string> => {
    const psql = "docker exec $(docker ps -q -f name=postgres_db) psql -U postgres --tuples-only --no-align";
    return (await onDisk(`${psql} --command ${quote(statement)}`)).trim();
  };
  const expectOrders = async (): Promise<void> => {
    await secondsUntil("PostgreSQL to answer", 15, async () => (await sql("select 1")) === "1");
    expect(await sql("select count(*), sum(id) from orders")).to.equal("1000|500500");
  };
  /** Waits until the swarm has lost the worker, and has found no other node for the database. */
  const untilDatabaseWaits = async (): Promise<void> => {
    const { access } = await cluster.outputs();
    const state =
      "docker service ps --filter desired-state=running --format '{{.CurrentState}} {{.Error}}' postgres_db";
    await secondsUntilSwarm(access, "the worker to be down", 10, async (manager) =>
      (await listNotReady(manager)).includes(worker),
    );
    await secondsUntil("the database to wait for a node", 5, async () =>
      /^Pending .*no suitable node.*\n$/.test(await onManager(access, state)),
    );
  };
  const configure = (group: object): void => {
    cluster.editConfig((config) => {
      config["swarm:workerGroups"] = { db: group, az2: { min: 1, max: 1 } };
    });
  };

  it("come to a worker that runs", async () => {
    await cluster.up();
    configure({ ...db, dataDisk: { gigabytes: 1, type } });
    const { seconds } = await cluster.up();
    say(`a data disk for a worker that runs: up: ${Math.round(seconds)} s`);
    expect((await cluster.outputs()).staleNodes).to.equal(0);
    await onManager((await cluster.outputs()).access, writer);
    await secondsUntil("rows", 10, async () => (await rows()) > 0);
    await cluster.pulumi("preview", "--expect-no-changes");
  });

  it("are encrypted in the cloud's storage", async () => {
    const text = "a text that only the worker can read";
    await onDisk(`echo ${quote(text)} >/srv/data/text; sync`);
    const file = volumeFile((await findDisk(await cloud(), worker)).volume);
    await run(["cryptsetup", "isLuks", file], { deadlineMinutes: 1 });
    const count = ["sh", "-c", 'grep --count --text --fixed-strings "$0" "$1" || true', text, file];
    expect((await run(count, { deadlineMinutes: 5 })).stdout).to.equal("0\n");
  });

  it("hold the database of examples/postgres", async () => {
    const folder = join(logFolder, "postgres");
    cpSync(join(root, "examples", "postgres"), folder, { recursive: true });
    writeFileSync(join(folder, "password.txt"), "a password\n");
    const { seconds } = await swarmctl(cluster, "stack", "deploy", join(folder, "postgres.yml"), "--stack=lab");
    say(`examples/postgres is deployed: ${Math.round(seconds)} s`);
    await secondsUntil("PostgreSQL to answer", 15, async () => (await sql("select 1")) === "1");
    await sql("create table orders as select generate_series(1, 1000) as id");
    await expectOrders();
  });

  it("are not needed for files on NFS, which follow their service to another node", async () => {
    const file = join(logFolder, "files.yml");
    const compose = (node: string): string => `services:
  web:
    image: swarm/node:20
    entrypoint: [sh, -c, "trap exit TERM; echo ${node} >>/files/nodes; while sleep 1; do :; done"]
    volumes: ["files:/files"]
    deploy: {placement: {constraints: [node.hostname == ${node}]}}
volumes:
  files: {driver_opts: {type: nfs, o: "addr=${machineAddress},nfsvers=4.2", device: ":/share"}}`;
    const nodes = [worker, "lab-worker-az2-0"];
    await withNfsShare(async (folder) => {
      for (const node of nodes) {
        writeFileSync(file, compose(node));
        await swarmctl(cluster, "stack", "deploy", file, "--stack=lab");
      }
      await swarmctl(cluster, "stack", "rm", "files", "--yes", "--volumes", "--stack=lab");
      expect(readFileSync(join(folder, "nodes"), "utf8")).to.equal(`${nodes.join("\n")}\n`);
    });
  });

  it("grow while they are in use", async () => {
    const before = await gigabytes();
    configure({ ...db, dataDisk: { gigabytes: 2, type } });
    // for the servers that the next steps create
    cluster.editConfig((config) => {
      config["swarm:dockerDisk"] = { gigabytes: 5, type };
    });
    await cluster.up();
    expect(await gigabytes()).to.be.greaterThan(before * 1.8);
  });

  it("keep their data when the worker is replaced by one with a disk for Docker", async () => {
    const before = await rows();
    const machine = await onDisk("cat /etc/machine-id");
    const { seconds } = await swarmctl(cluster, "node", "replace", worker);
    say(`a worker with a data disk is replaced: ${Math.round(seconds)} s`);
    expect(await onDisk("cat /etc/machine-id"), "another server").not.to.equal(machine);
    expect(await onDisk("df --output=size -BG /var/lib/docker | tail -n 1")).to.match(/^ *5G$/m);
    const after = await rows();
    expect(after).to.be.at.least(before);
    await secondsUntil("more rows", 10, async () => (await rows()) > after);
    await expectOrders();
  });

  it("are there after a reboot, before the services", async () => {
    const before = await rows();
    const boot = await onDisk("cat /proc/sys/kernel/random/boot_id");
    await powerOn([worker]);
    const isBack = async (): Promise<boolean> =>
      (await onDisk("cat /proc/sys/kernel/random/boot_id")) !== boot && (await rows()) > before;
    await secondsUntil("more rows", 20, isBack);
    await expectOrders();
  });

  it("get no second writer while their zone is lost, and have their data when it is back", async () => {
    await lab("zone", "down", db.zone);
    await untilDatabaseWaits();
    await lab("zone", "up", db.zone);
    await expectOrders();
  });

  it("keep their data when a worker that has lost its power is replaced", async () => {
    await sql("create table last_words as select 'committed' as text");
    await signalServers([worker], "SIGKILL");
    await untilDatabaseWaits();
    const { seconds } = await swarmctl(cluster, "node", "replace", worker);
    say(`a dead worker with a data disk is replaced: ${Math.round(seconds)} s`);
    await expectOrders();
    expect(await sql("select text from last_words")).to.equal("committed");
  });

  it("are restored from a snapshot, and the services continue", async () => {
    await configureBackup(cluster);
    configure({ ...db, dataDisk: { gigabytes: 2, type, snapshotDays: 7 } });
    await cluster.up();
    const outputs = await cluster.outputs();
    await swarmctl(cluster, "backup", "run", "--stack=lab");
    await onDisk("touch /srv/data/mistake");
    await sql("delete from orders");
    const [snapshot] = (await listDiskSnapshots(outputs, await cloud())).get(worker) ?? [];
    const { seconds } = await swarmctl(cluster, "disk", "restore", worker, snapshot?.name ?? "");
    say(`a data disk of 2 GiB is restored: ${Math.round(seconds)} s`);
    expect(await onDisk("ls /srv/data"))
      .to.include("rows")
      .and.not.to.include("mistake");
    const after = await rows();
    await secondsUntil("more rows", 20, async () => (await rows()) > after);
    await expectOrders();
  });

  it("are not destroyed by an edit", async () => {
    configure(db);
    expect(await refusal(cluster.up())).to.include("destroy-volumes");
    expect(await rows()).to.be.greaterThan(0);
  });

  it("hold the system and Docker's files of a new server, if the settings say so", async () => {
    configure({ ...db, dataDisk: { gigabytes: 2, type } });
    cluster.editConfig((config) => {
      config["swarm:rootDisk"] = { gigabytes: 4 };
    });
    await cluster.up();
    const { seconds } = await swarmctl(cluster, "node", "replace", "lab-worker-az2-0");
    say(`a worker is replaced by one with volumes: ${Math.round(seconds)} s`);
    const outputs = await cluster.outputs();
    const name = outputs.nodes.find(({ group }) => group === "az2")?.name ?? "";
    const sizes = async (): Promise<string> =>
      onWorker(outputs, name, "df --output=target,size -BG / /var/lib/docker /var/lib/containerd | tail -n 3");
    const expected = /^\/ +4G\n\/var\/lib\/docker +5G\n\/var\/lib\/containerd +5G\n$/;
    expect(await sizes()).to.match(expected);
    const bootId = "cat /proc/sys/kernel/random/boot_id";
    const boot = await onWorker(outputs, name, bootId);
    await powerOn([name]);
    const isBack = async (): Promise<boolean> =>
      (await onWorker(outputs, name, bootId)) !== boot &&
      (await onWorker(outputs, name, "docker info --format '{{.Swarm.LocalNodeState}}'")) === "active\n";
    await secondsUntil("the worker to be back in the swarm", 10, isBack);
    expect(await sizes()).to.match(expected);
  });

  endWithCluster(cluster);
});

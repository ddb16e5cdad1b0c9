import { readFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { json, text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf, OperationError } from "../errors";
import { encryptArchive, packArchive } from "./archive";
import { inventoryOf, type SwarmObjects } from "./inventory";
import { copyLive } from "./live-copy";
import { bucketStore, folderStore, type BackupStore, type Bucket } from "./backup-store";
import {
  backupName,
  backupsIn,
  backupTime,
  completeBackupsIn,
  expired,
  inventoryName,
  isMyTurn,
  periodMinutes,
  platformName,
  type ManagerNode,
} from "./turn";

/**
 * The backup service on every manager. components/backup.ts bundles it into one file. Without an argument it makes a
 * backup when it is this manager's turn. With one it does what `verbs` says. Settings by environment: see below.
 */
const {
  SETTINGS_FILE = "/backup.json",
  SWARM_FOLDER = "/swarm",
  BACKUP_FOLDER = "/backups",
  KEY_FILE = "/run/secrets/key",
  DOCKER_SOCKET = "/run/docker/docker.sock",
  PORT = "9103",
} = process.env;

/** Content of the settings file. */
export interface AgentSettings {
  readonly clusterName: string;
  readonly recipients: readonly string[];
  readonly keepDays: number;
  /** Absent if the backups go to a folder. */
  readonly bucket?: Bucket;
}

const settings = JSON.parse(readFileSync(SETTINGS_FILE, "utf8")) as AgentSettings;
const { clusterName, recipients, keepDays, bucket } = settings;

/** Seconds between two checks whether it is this manager's turn. */
const intervalSeconds = 60;

/** Asks Docker. Without a version in the path, the engine answers by its own. */
async function docker(path: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const sent = request({ socketPath: DOCKER_SOCKET, path, signal: AbortSignal.timeout(30_000) }, (response) => {
      if (response.statusCode === 200) json(response).then(resolve, reject);
      else reject(new OperationError(`Docker: GET ${path}: ${response.statusCode ?? 0}`));
    });
    sent.on("error", reject).end();
  });
}

/** Makes a backup, and deletes those that are too old. @returns its name. */
async function backUp(store: BackupStore): Promise<string> {
  const [nodes, services, networks] = await Promise.all(["/nodes", "/services", "/networks"].map(docker));
  const name = backupName(clusterName, Date.now());
  const inventory = inventoryOf({ nodes, services, networks } as SwarmObjects);
  await store.write(inventoryName(name), JSON.stringify(inventory, undefined, 2));
  await store.write(name, await encryptArchive(await packArchive(await copyLive(SWARM_FOLDER)), recipients));
  for (const old of expired(await store.list(folder), keepDays, Date.now()))
    for (const part of [old, inventoryName(old), platformName(old)]) await store.remove(part);
  return name;
}

/** Folder of the cluster's backups. */
const folder = `${clusterName}/`;
/** File with the time of the last drill. */
const drillName = `${folder}drill.txt`;
/** File with the time at which the backups began. The alerts count from there until the first drill and state. */
const startName = `${folder}start.txt`;

async function noteTime(store: BackupStore, name: string): Promise<string> {
  const now = new Date().toISOString();
  await store.write(name, now);
  return now;
}

/** Values of the metrics. Times are in milliseconds since 1970, and 0 if unknown. */
const times = { newest: 0, state: 0, drill: 0, start: 0, failures: 0 };

/** Reads the times for the metrics. */
async function readTimes(store: BackupStore): Promise<void> {
  const names = await store.list(folder);
  const start = names.includes(startName) ? await store.read(startName) : await noteTime(store, startName);
  const drill = names.includes(drillName) ? await store.read(drillName) : undefined;
  times.newest = backupTime(backupsIn(names).at(-1) ?? "") ?? 0;
  times.state = backupTime(completeBackupsIn(names).at(-1) ?? "") ?? 0;
  times.drill = Date.parse(drill ?? "") || 0;
  times.start = Date.parse(start ?? "") || 0;
}

/** Makes a backup whenever it is this manager's turn. */
async function serve(store: BackupStore): Promise<void> {
  createServer((_, response) => {
    response.writeHead(200, { "Content-Type": "text/plain; version=0.0.4" }).end(metrics());
  }).listen(Number(PORT));
  // a cluster's first backup has none before it
  const beginning = Date.now() - periodMinutes * 60_000;
  for (;;) {
    const next = sleep(intervalSeconds * 1000);
    try {
      await readTimes(store);
      const [nodes, info] = (await Promise.all(["/nodes", "/info"].map(docker))) as [
        readonly ManagerNode[],
        { readonly Swarm: { readonly NodeID: string } },
      ];
      if (isMyTurn(nodes, info.Swarm.NodeID, Math.max(times.newest, beginning), Date.now())) {
        say(`${await backUp(store)}: written`);
        await readTimes(store);
      }
    } catch (error) {
      times.failures += 1;
      say(messageOf(error));
    }
    await next;
  }
}

/** https://prometheus.io/docs/instrumenting/exposition_formats/ */
function metrics(): string {
  return [
    ...timestamp("swarm_backup_timestamp_seconds", "When the newest backup was made.", times.newest),
    ...timestamp("swarm_backup_state_timestamp_seconds", "The same for backups with Pulumi's state.", times.state),
    ...timestamp("swarm_backup_drill_timestamp_seconds", "When a backup was last verified.", times.drill),
    ...timestamp("swarm_backup_start_timestamp_seconds", "When the backups began.", times.start),
    "# HELP swarm_backup_failures_total Attempts that failed.",
    "# TYPE swarm_backup_failures_total counter",
    `swarm_backup_failures_total ${times.failures}`,
    "",
  ].join("\n");
}

function timestamp(name: string, help: string, time: number): string[] {
  return [`# HELP ${name} ${help}`, `# TYPE ${name} gauge`, `${name} ${time / 1000}`];
}

function lines(names: readonly string[]): string {
  return names.map((name) => `${name}\n`).join("");
}

function say(line: string): void {
  process.stderr.write(`backup: ${line}\n`);
}

/** What the service does on request, by `docker exec`. Each returns what it prints. */
const verbs: Readonly<Record<string, (store: BackupStore, name: string) => Promise<string>>> = {
  /** Makes a backup now. */
  run: async (store) => `${await backUp(store)}\n`,
  list: async (store) => lines(backupsIn(await store.list(folder))),
  "list-complete": async (store) => lines(completeBackupsIn(await store.list(folder))),
  /** Prints nothing if there is no such name. */
  read: async (store, name) => ((await store.list(folder)).includes(name) ? ((await store.read(name)) ?? "") : ""),
  /** Encrypts an archive, which is on standard input in base64, and stores it beside a backup. */
  attach: async (store, backup) => {
    // in the directory of another manager, the archive would never expire
    if (bucket === undefined && !(await store.list(folder)).includes(backup))
      throw new OperationError(`${backup}: not on this manager.`);
    const archive = Buffer.from(await text(process.stdin), "base64");
    await store.write(platformName(backup), await encryptArchive(archive, recipients));
    return `${platformName(backup)}\n`;
  },
  "note-drill": async (store) => `${await noteTime(store, drillName)}\n`,
};

async function main(verb?: string, name = ""): Promise<void> {
  const store = bucket === undefined ? folderStore(BACKUP_FOLDER) : bucketStore(bucket, readFileSync(KEY_FILE, "utf8"));
  if (verb === undefined) return serve(store);
  const run = verbs[verb];
  if (run === undefined) throw new OperationError(`${verb}: unknown; use ${Object.keys(verbs).join(", ")}.`);
  process.stdout.write(await run(store, name));
}

for (const signal of ["SIGTERM", "SIGINT"] as const)
  process.on(signal, () => {
    process.exit(0);
  });
main(...process.argv.slice(2)).catch((error: unknown) => {
  say(messageOf(error));
  process.exitCode = 1;
});

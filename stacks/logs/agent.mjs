// Brings what the containers and the journal of a node say to the store. Its place in each log is on the disk, together
// with the lines that the store does not have yet. Settings in the environment: NODE, STORE, STORE_NODE, PASSWORD_FILE,
// DOCKER_SOCKET, JOURNALCTL, FOLDER, BUFFER_MEGABYTES, PORT.
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { rename, writeFile } from "node:fs/promises";
import { createServer, request } from "node:http";
import { join } from "node:path";
import { json, text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { ContainerLog, sinceOf, startAt } from "./container-log.mjs";
import { journalEntry, journalWords, linesOf } from "./journal.mjs";
import { metricsPage } from "./metrics.mjs";
import { Outbox, Refused } from "./outbox.mjs";

const {
  NODE: node = "", STORE: store = "", STORE_NODE: storeNode = "", PASSWORD_FILE: passwordFile = "/run/secrets/password", DOCKER_SOCKET: dockerSocket = "/run/docker/docker.sock",
  JOURNALCTL: journalctl = "chroot /host journalctl", FOLDER: folder = "/var/lib/logs", BUFFER_MEGABYTES: bufferMegabytes = "256", PORT: port = "9104",
} = process.env;
const authorization = `Basic ${Buffer.from(`swarm:${readFileSync(passwordFile, "utf8").trim()}`).toString("base64")}`;

/** What is older than this when the agent comes to a node is left out. */
const firstHistoryMinutes = 60;
/** Lines wait in memory for this long, or until there are this many characters. */
const batchMilliseconds = 1000;
const batchCharacters = 1024 * 1024;
const storeMilliseconds = 30_000;
/** Pause before the journal is read again, and before what could not be read is tried again. */
const retryMilliseconds = 5000;
/** On a node that is drained, other containers stop together with the agent. It reads their last lines. */
const lastLinesMilliseconds = 5000;
const lastDeliveryMilliseconds = 10_000;

async function askStore(path, options = {}) {
  const answer = await fetch(new URL(path, store), { ...options, headers: { ...options.headers, Authorization: authorization }, signal: AbortSignal.timeout(storeMilliseconds) });
  const content = await answer.text();
  if (answer.ok) return content;
  const reason = `the store answers ${answer.status}: ${content.slice(0, 300).trim()}`;
  throw answer.status === 400 ? new Refused(reason) : new Error(reason);
}

const outbox = new Outbox({
  folder: join(folder, "outbox"),
  maxBytes: Number(bufferMegabytes) * 1e6,
  // the fields that tell one log from another: https://docs.victoriametrics.com/victorialogs/keyconcepts/#stream-fields
  send: (body) => askStore("/insert/jsonline?_stream_fields=node,service,container,unit", { method: "POST", headers: { "Content-Encoding": "gzip" }, body }),
});

const stateFile = join(folder, "state.json");

/**
 * `begin`: time from which unknown logs are read; `containers`: position in the log of each, by id; `cursor`: position
 * in the journal.
 */
function readState() {
  try {
    return JSON.parse(readFileSync(stateFile, "utf8"));
  } catch {
    // the first start on this node, or the file is broken after a power failure
    const begin = new Date(Date.now() - firstHistoryMinutes * 60_000).toISOString().replace("Z", "000000Z");
    return { begin, containers: {} };
  }
}
const state = readState();

const seen = { lines: 0, unreadable: 0 };
let [taken, characters, writing] = [[], 0, Promise.resolve()];

function take(entry) {
  const line = JSON.stringify({ ...entry, node });
  taken.push(line);
  characters += line.length;
  seen.lines += 1;
}

/**
 * Writes the lines to the disk, then the positions behind them. After a crash in between, these lines are delivered
 * twice.
 */
function flush() {
  writing = writing.then(async () => {
    if (taken.length === 0) return;
    const [lines, positions] = [taken, JSON.stringify(state)];
    [taken, characters] = [[], 0];
    await outbox.add(lines);
    // on a full disk, the old positions stay
    await writeFile(`${stateFile}.new`, positions).then(() => rename(`${stateFile}.new`, stateFile), () => undefined);
  });
  return writing;
}

/** Readers wait here, so that no log fills the memory. */
const makeRoom = async () => { if (characters > batchCharacters) await flush(); };

async function docker(path) {
  const answer = await new Promise((resolve, reject) => { request({ socketPath: dockerSocket, path }, resolve).on("error", reject).end(); });
  if (answer.statusCode < 300) return answer;
  throw Object.assign(new Error(`${path}: ${answer.statusCode} ${(await text(answer)).trim()}`), { status: answer.statusCode });
}

/** Reads the log of a container until the container has ended. */
async function readContainer(id) {
  for (;;) {
    const { Name, Config, HostConfig, State } = await json(await docker(`/containers/${id}/json`));
    if (HostConfig.LogConfig.Type === "none") return;
    const log = new ContainerLog(state.containers[id] ?? startAt(state.begin), Config.Tty);
    const labels = { container: Name.slice(1), service: Config.Labels["com.docker.swarm.service.name"] };
    for await (const bytes of await docker(`/containers/${id}/logs?follow=1&stdout=1&stderr=1&timestamps=1&since=${sinceOf(log.position)}`)) {
      // the store does not take a line without text
      for (const { time, source, text: message } of log.read(bytes)) if (message.trim() !== "") take({ _time: time, _msg: message, ...labels, source });
      state.containers[id] = log.position;
      await makeRoom();
    }
    if (!State.Running) return;
  }
}

/** A lost connection has a code. Nothing is lost by it, because the next one starts at the same position. */
function noteUnread(what, error) {
  if (error.code === undefined) seen.unreadable += 1;
  console.error(`logs: ${what}: ${error.message}`);
}

async function keepReading(id) {
  for (;;) {
    try {
      return await readContainer(id);
    } catch (error) {
      // removed, or about to be
      if (error.status === 404 || error.status === 409) return;
      noteUnread(`container ${id.slice(0, 12)}`, error);
      await sleep(retryMilliseconds);
    }
  }
}

/** By container, what is done with its log, one after the other. */
const work = new Map();
const enqueue = (id, action) => work.set(id, (work.get(id) ?? Promise.resolve()).then(() => action(id)));
const forget = (id) => { Reflect.deleteProperty(state.containers, id); work.delete(id); };

async function readContainers() {
  const filters = encodeURIComponent('{"type":["container"],"event":["start","destroy"]}');
  const events = await docker(`/events?filters=${filters}`);
  try {
    const present = (await json(await docker("/containers/json?all=1"))).map(({ Id }) => Id);
    for (const id of Object.keys(state.containers)) if (!present.includes(id)) forget(id);
    for (const id of present) enqueue(id, keepReading);
    for await (const line of linesOf(events)) {
      const { Action, Actor } = JSON.parse(line);
      enqueue(Actor.ID, Action === "start" ? keepReading : forget);
    }
  } finally {
    // each attempt opens another connection
    events.destroy();
  }
}

/** The connection ends when Docker's proxy is updated. */
async function keepReadingContainers() {
  for (;;) {
    await readContainers().catch((error) => { console.error(`logs: Docker: ${error.message}`); });
    await sleep(retryMilliseconds);
  }
}

async function readJournal() {
  const [program, ...words] = [...journalctl.split(" "), ...journalWords(state)];
  const child = spawn(program, words, { stdio: ["ignore", "pipe", "inherit"] });
  const ended = new Promise((resolve, reject) => { child.on("error", reject).on("close", resolve); });
  for await (const line of linesOf(child.stdout)) {
    const { cursor, entry } = journalEntry(line);
    if (entry !== undefined) take(entry);
    state.cursor = cursor;
    await makeRoom();
  }
  const code = await ended;
  if (code !== 0) throw new Error(`journalctl ended with ${code}`);
}

async function keepReadingJournal() {
  for (;;) {
    await readJournal().catch((error) => { noteUnread("journal", error); });
    await sleep(retryMilliseconds);
  }
}

async function keepWriting() {
  for (;;) {
    await sleep(batchMilliseconds);
    await flush();
  }
}

/** The store takes no other questions without the password, so the agent beside it passes its metrics on. */
const storeMetrics = async () => (node === storeNode ? askStore("/metrics").catch(() => "") : "");

const server = createServer(async (incoming, response) => {
  if (incoming.url !== "/metrics") response.writeHead(404).end();
  else response.writeHead(200, { "Content-Type": "text/plain; version=0.0.4" }).end(metricsPage({ ...seen, outbox, store: await storeMetrics() }));
});
server.listen(Number(port), () => { console.log(`logs: on port ${server.address().port}`); });

async function leave() {
  await sleep(lastLinesMilliseconds);
  await flush();
  const deadline = Date.now() + lastDeliveryMilliseconds;
  while (outbox.delaySeconds > 0 && Date.now() < deadline) await sleep(100);
  process.exit(0);
}
for (const signal of ["SIGTERM", "SIGINT"]) process.once(signal, leave);

void outbox.keepDelivering();
void keepWriting();
void keepReadingJournal();
void keepReadingContainers();

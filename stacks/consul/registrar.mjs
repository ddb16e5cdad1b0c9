// Keeps Consul's catalogue in step with the tasks of the swarm and the configured services outside it. Compares them
// every two seconds and depends on no events, so it cannot miss any. Settings in the environment: DOCKER_SOCKET,
// CONSUL_SOCKET, TOKEN_FILE, SERVICES_FILE, PORT, LOOK_SECONDS, PROBE_SECONDS.
import { readFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { elementsOf } from "../monitoring/docker-lists.mjs";
import { difference, externalEntries, externalNode, partOf, presentEntries, swarmEntries, swarmNode, transactions } from "./catalogue.mjs";
import { metricsPage } from "./metrics.mjs";

const {
  DOCKER_SOCKET: dockerSocket = "/run/docker/docker.sock", CONSUL_SOCKET: consulSocket = "/run/consul/http.sock",
  TOKEN_FILE: tokenFile = "/run/secrets/token", SERVICES_FILE: servicesFile = "/services.json",
  PORT: port = "9102", LOOK_SECONDS: lookSeconds = "2", PROBE_SECONDS: probeSeconds = "10",
} = process.env;
const token = readFileSync(tokenFile, "utf8").trim();
const external = JSON.parse(readFileSync(servicesFile, "utf8"));

/** An overloaded manager takes seconds for a list. */
const answerMilliseconds = 15_000;
const connectMilliseconds = 3000;
/**
 * If Docker or Consul on this manager does not answer for this many seconds, the process ends, and the swarm starts it
 * again. After five failures within five minutes, the swarm chooses another manager (maxFailures in SwarmKit's
 * scheduler). The value is above the `monitor` time of 30 seconds in compose.yml, so that this does not stop a rollout.
 */
const silentSeconds = 40;

const readJson = async (answer) => {
  const content = await text(answer);
  return /^[{[]/.test(content) ? JSON.parse(content) : undefined;
};

/**
 * Sends the body only when the server asks for it. Consul refuses a large body by its length and closes the connection.
 * A client that is still writing gets EPIPE instead of that refusal.
 */
function send(sent, body) {
  if (body === undefined) {
    sent.end();
    return;
  }
  const content = Buffer.from(JSON.stringify(body));
  sent.setHeader("Content-Length", content.length).setHeader("Expect", "100-continue");
  sent.on("continue", () => sent.end(content)).flushHeaders();
}

/**
 * A request by a UNIX socket. `accepted`: statuses beside 2xx whose answer is worth reading. An error has the status,
 * if there was an answer.
 */
async function ask(socketPath, path, { method = "GET", headers = {}, body, accepted = [], read = readJson } = {}) {
  try {
    const answer = await new Promise((resolve, reject) => {
      // `agent: false`: a connection from before a restart of the other side fails
      const sent = request({ socketPath, path, method, headers, agent: false, signal: AbortSignal.timeout(answerMilliseconds) }, resolve).on("error", reject);
      send(sent, body);
    });
    const { statusCode: status } = answer;
    if (status < 300 || accepted.includes(status)) return { status, value: await read(answer) };
    throw Object.assign(new Error(`${status} ${(await text(answer)).trim().slice(0, 500)}`), { status });
  } catch (error) {
    throw Object.assign(new Error(`${method} ${path}: ${error.message}`), { status: error.status });
  }
}

/** A list of Docker's API, https://docs.docker.com/reference/api/engine/. Without a version in the path, the engine uses its own. */
async function docker(list, query = "") {
  const read = async (answer) => {
    const parts = [];
    for await (const element of elementsOf(answer.setEncoding("utf8"))) parts.push(partOf[list](element));
    return parts;
  };
  return (await ask(dockerSocket, `/${list}${query}`, { read })).value;
}

const consul = (path, more) => ask(consulSocket, path, { headers: { "X-Consul-Token": token }, ...more });

/**
 * Lets requests without a token, DNS among them, read services and nodes. What administrators let them do stays. Asks
 * each time, because a restored snapshot may not have that policy.
 */
async function allowReading() {
  const name = "read-catalogue";
  const rules = 'node_prefix "" { policy = "read" }\nservice_prefix "" { policy = "read" }\n';
  const { status, value: policy } = await consul(`/v1/acl/policy/name/${name}`, { accepted: [404] });
  const path = status === 404 ? "/v1/acl/policy" : `/v1/acl/policy/${policy.ID}`;
  if (status === 404 || policy.Rules !== rules) await consul(path, { method: "PUT", body: { Name: name, Rules: rules } });
  // the anonymous token has this id in every cluster
  const ofAnonymous = "/v1/acl/token/00000000-0000-0000-0000-000000000002";
  const anonymous = (await consul(ofAnonymous)).value;
  const policies = anonymous.Policies ?? [];
  if (policies.some(({ Name }) => Name === name)) return;
  await consul(ofAnonymous, { method: "PUT", body: { ...anonymous, Policies: [...policies, { Name: name }] } });
}

/** Whether something listens, by "address:port". */
const answering = new Map();

async function probe(address, number) {
  const answers = await new Promise((resolve) => {
    const socket = connect({ host: address, port: number, timeout: connectMilliseconds }, () => end(true));
    const end = (result) => { socket.destroy(); resolve(result); };
    socket.on("error", () => end(false)).on("timeout", () => end(false));
  });
  answering.set(`${address}:${number}`, answers);
}

const probeAll = () => Promise.all(Object.values(external).flatMap((service) => service.addresses.map((address) => probe(address, service.port))));

async function keepProbing() {
  for (;;) {
    await sleep(Number(probeSeconds) * 1000);
    await probeAll();
  }
}

const presentOf = async (node) => {
  // the leader's answer: with that of a server that lags behind, this would write changes twice
  const [services, checks] = await Promise.all([consul(`/v1/catalog/node-services/${node}?consistent`), consul(`/v1/health/node/${node}?consistent`)]);
  return presentEntries(node, services.value, checks.value ?? []);
};

const isRefusal = ({ status }) => status >= 400 && status < 500;

/**
 * Writes and removes entries. Consul refuses a whole transaction for one entry that it does not take, e.g. with tags
 * that are too long. Then each goes alone, so that no service keeps the others out of the catalogue.
 *
 * @returns the number of entries that Consul refuses.
 */
async function make({ write, remove }) {
  try {
    for (const body of transactions({ write, remove })) await consul("/v1/txn", { method: "PUT", body });
    return 0;
  } catch (error) {
    if (!isRefusal(error)) throw error;
    const parts = [...remove.map((one) => ({ write: [], remove: [one] })), ...write.map((one) => ({ write: [one], remove: [] }))];
    if (parts.length === 1) {
      console.error(`registrar: ${[...remove, ...write][0].service}: ${error.message}`);
      return 1;
    }
    let refused = 0;
    for (const part of parts) refused += await make(part);
    return refused;
  }
}

/** `syncedAt`: when the catalogue was last equal to the swarm. */
const seen = { syncedAt: 0, changes: 0, entries: [] };

async function reconcile() {
  const [services, tasks, nodes] = await Promise.all([
    docker("services"), docker("tasks", `?filters=${encodeURIComponent('{"desired-state":["running"]}')}`), docker("nodes"),
  ]);
  const wanted = [...swarmEntries({ services, tasks, nodes }), ...externalEntries(external, (address, number) => answering.get(`${address}:${number}`))];
  const present = (await Promise.all([swarmNode, externalNode].map(presentOf))).flat();
  const change = difference(wanted, present);
  const refused = await make(change);
  const changes = change.write.length + change.remove.length - refused;
  if (changes > 0) console.log(`registrar: ${changes} entries written or removed`);
  Object.assign(seen, { ...(refused === 0 ? { syncedAt: Date.now() / 1000 } : {}), changes: seen.changes + changes, entries: wanted });
}

async function keepReconciling() {
  let answeredAt = Date.now();
  for (;;) {
    const next = sleep(Number(lookSeconds) * 1000);
    try {
      await allowReading();
      await reconcile();
      answeredAt = Date.now();
    } catch (error) {
      console.error(`registrar: ${error.message}`);
      // a refusal, e.g. because there is no leader, is an answer: it would be the same on other managers
      if (error.status !== undefined) answeredAt = Date.now();
      else if (Date.now() - answeredAt > silentSeconds * 1000) process.exit(1);
    }
    await next;
  }
}

/** 429: a server is not healthy. */
const healthOfServers = async () => (await consul("/v1/operator/autopilot/health", { accepted: [429] }).catch(() => undefined))?.value;

const server = createServer(async (incoming, response) => {
  if (incoming.url === "/healthz") response.writeHead(200).end();
  else if (incoming.url === "/metrics") response.writeHead(200, { "Content-Type": "text/plain; version=0.0.4" }).end(metricsPage({ ...seen, health: await healthOfServers() }));
  else response.writeHead(404).end();
});
server.listen(Number(port), () => { console.log(`registrar: on port ${server.address().port}`); });
// before the first comparison, so that a service that answers is not registered as critical
await probeAll();
void keepProbing();
void keepReconciling();
for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => { process.exit(0); });

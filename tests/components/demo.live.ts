import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { expect } from "chai";
import { parse } from "yaml";
import { readCompose } from "../../components/compose";
import { demoCompose, demoPath } from "../../components/demo";
import { ownAddress } from "../support/tools";
import { TraefikServer } from "../support/traefik-server";
import { until } from "../support/until";

const traefik = ownAddress(70);
const addresses = [71, 72, 73].map(ownAddress);
const taskPort = 8000;

function demoLabels(): Record<string, string> {
  const compose = parse(demoCompose(readCompose("demo"), { image: "whoami:1", workers: 3, https: false })) as {
    services: { whoami: { deploy: { labels: Record<string, string> } } };
  };
  const port = { "traefik.http.services.whoami.loadbalancer.server.port": String(taskPort) };
  return { ...compose.services.whoami.deploy.labels, ...port };
}

describe("the demo behind Traefik", () => {
  /** Addresses of the tasks that accept connections but do not answer. */
  const hanging = new Set<string>();
  const tasks = addresses.map((address) =>
    createServer(({ url }, response) => {
      if (hanging.has(address)) return;
      response.statusCode = url === `${demoPath}/error` ? 500 : 200;
      response.end(address);
    }),
  );
  let server: TraefikServer;

  beforeEach(async () => {
    hanging.clear();
    await Promise.all(tasks.map((task, index) => once(task.listen(taskPort, addresses[index]), "listening")));
    server = new TraefikServer({ address: traefik, services: { demo_whoami: { labels: demoLabels(), addresses } } });
    await server.start();
  });

  afterEach(async () => {
    await server.stop();
    for (const task of tasks) task.close().closeAllConnections();
  });

  /** Sends two requests for each task, one after the other. @returns the tasks that answered, or what went wrong. */
  async function answers(path = demoPath, seconds = 60): Promise<string[]> {
    const found = new Set<string>();
    for (let sent = 0; sent < 2 * tasks.length; sent += 1) {
      const answer = await fetch(server.url(80, path), { signal: AbortSignal.timeout(seconds * 1000) }).then(
        async (response) => (response.ok ? response.text() : `status ${response.status}`),
        () => "no answer",
      );
      found.add(answer);
    }
    return [...found].sort();
  }

  it("stays available after clients have hung up before their answer", async () => {
    const hangUp = (): Promise<unknown> =>
      once(connect(server.port(80), traefik).end(`GET ${demoPath} HTTP/1.1\r\nHost: demo\r\n\r\n`).resume(), "close");
    await Promise.all(Array.from({ length: 50 }, hangUp));
    expect(await answers()).to.deep.equal(addresses);
  });

  it("stays available after requests that each task has answered with an error", async () => {
    await answers(`${demoPath}/error`);
    expect(await answers()).to.deep.equal(addresses);
  });

  it("loses no request when a task has ended", async () => {
    tasks[0]?.close().closeAllConnections();
    expect(await answers()).to.deep.equal(addresses.slice(1));
  });

  it("sends no requests to a task that hangs, until it answers again", async () => {
    const served = (by: readonly string[]) => async (): Promise<boolean> =>
      (await answers(demoPath, 2)).join() === by.join();
    hanging.add(addresses[0] ?? "");
    await until("only the other tasks to get requests", served(addresses.slice(1)));
    hanging.clear();
    await until("all tasks to get requests", served(addresses));
  });
});

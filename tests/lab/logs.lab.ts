import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { secondsUntil } from "./support/faults";
import { onManager } from "./support/on-manager";
import { say } from "./support/run";
import { labConfiguration, LabStack } from "./support/stack";
import { buildStockImages, endWithCluster, startOnNewCloud, reportFailures } from "./support/suite";
import { swarmctl } from "./support/swarmctl";

/** Three nodes: two processors cannot emulate six that start monitoring and logs, and tasks stay "starting" for minutes. */
const cluster = new LabStack("lab", {
  ...labConfiguration(),
  "swarm:monitoring": {},
  "swarm:managers": 1,
  "swarm:managerFlavor": "c1.medium",
  "swarm:workerGroups": { az1: { min: 1, max: 1 }, az2: { min: 1, max: 1 } },
});
const worker = "lab-worker-az2-0";
const awaySeconds = 300;

/** Starts a service on a worker that prints a number each second, and ends after the last one. */
const counter = (name: string, last: number): string =>
  `docker service create --quiet --detach --name ${name} --restart-condition none --constraint node.hostname==${worker} --entrypoint sh swarm/node:20 -c 'for i in $(seq ${last}); do echo $i; sleep 1; done'`;

describe("the logs on the lab", () => {
  reportFailures(cluster);
  buildStockImages();
  startOnNewCloud();

  /** The texts that `swarmctl logs` prints, without time and place. */
  const search = async (...words: string[]): Promise<string[]> =>
    (await swarmctl(cluster, "logs", ...words, `--stack=${cluster.name}`, "--tail=100000")).stdout
      .split("\n")
      .filter(Boolean)
      .map((line) => line.replace(/^.*? \| /, ""));
  const numbers = (last: number): string[] => Array.from({ length: last }, (_, index) => String(index + 1));

  it("is turned on without a change of the nodes", async () => {
    await cluster.up();
    cluster.editConfig((config) => {
      config["swarm:logs"] = {};
    });
    const { seconds } = await cluster.up();
    say(`logs are turned on: up: ${Math.round(seconds)} s`);
    expect((await cluster.outputs()).staleNodes).to.equal(0);
    await cluster.pulumi("preview", "--expect-no-changes");
  });

  it("has what services and nodes say, by service, node and unit", async () => {
    const { access, nodes } = await cluster.outputs();
    await onManager(access, counter("short", 5));
    const all = async (): Promise<boolean> => (await search("short", `--node=${worker}`)).join() === numbers(5).join();
    const seconds = await secondsUntil("five lines", 5, all);
    say(`logs: all five lines found after ${Math.round(seconds)} s`);
    // each agent begins with an hour of its node's journal
    for (const { name } of nodes)
      await secondsUntil(`lines of ${name}`, 10, async () => (await search(name, "--unit=docker")).length > 0);
    await onManager(access, "logger --tag probe a new line");
    await secondsUntil("a new line of the journal", 10, async () =>
      (await search("lab-manager-az1-0", "--since=15m")).includes("a new line"),
    );
    // as ever
    expect(await onManager(access, "docker service logs --raw short")).to.equal(`${numbers(5).join("\n")}\n`);
  });

  it(`loses no line while the store is away for ${awaySeconds} seconds, not even of a service that is gone`, async () => {
    const { access, logs } = await cluster.outputs();
    const name = logs?.node ?? "";
    const store = "$(docker ps --quiet --filter name=logs_store)";
    await onManager(access, counter("long", awaySeconds + 60));
    await onManager(access, `docker pause ${store}`, { name });
    await onManager(access, counter("gone", 5));
    await sleep(60_000);
    await onManager(access, "docker service rm gone");
    await sleep((awaySeconds - 60) * 1000);
    await onManager(access, `docker unpause ${store}`, { name });
    const isWhole = async (service: string, last: number): Promise<boolean> =>
      (await search(service)).join() === numbers(last).join();
    await secondsUntil("the lines of the service that is gone", 10, async () => isWhole("gone", 5));
    await secondsUntil("all numbers", 10, async () => isWhole("long", awaySeconds + 60));
  });

  it("is turned off, and nothing of it runs any more", async () => {
    cluster.editConfig((config) => {
      delete config["swarm:logs"];
    });
    await cluster.up();
    const { access } = await cluster.outputs();
    expect(await onManager(access, "docker service ls --quiet --filter name=logs_")).to.equal("");
  });

  endWithCluster(cluster);
});

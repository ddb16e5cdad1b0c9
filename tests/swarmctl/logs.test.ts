import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect } from "chai";
import { logsQuery } from "../../ops/swarm/logs";
import { FakeManager, outputsOf, swarmNode } from "../support/swarm";
import { TestProject, type Result } from "../support/swarmctl";
import { until } from "../support/until";

const cluster = "prod-swarm-alpha";
const manager = `${cluster}-manager-az1-0`;
const worker = `${cluster}-worker-az1-0`;
/** Lets the command reach the fake manager at the address of the first one. */
const redirect = `--require ${join(__dirname, "..", "support", "with-fake-manager.cjs")}`;

describe("a search in the logs", () => {
  const newest = "| sort by (_time desc) limit 5 | sort by (_time) | fields _time, _msg, node, container, unit";
  const searches = [
    [{ service: "shop_web" }, '{service="shop_web"}'],
    [{ service: "shop_web", node: worker, since: "1h30m" }, `{service="shop_web",node="${worker}"} _time:1h30m`],
    [{ node: worker, since: "2026-01-31T00:00:00Z" }, `{node="${worker}"} unit:* _time:>=2026-01-31T00:00:00Z`],
    [
      { node: worker, unit: "docker", since: "2026-01-31T12:00:00Z" },
      `{node="${worker}"} unit:in("docker","docker.service") _time:>=2026-01-31T12:00:00Z`,
    ],
    [{ service: 'a"}' }, '{service="a\\"}"}'],
  ] as const;
  for (const [search, query] of searches)
    it(`for ${JSON.stringify(search)}`, () => {
      expect(logsQuery({ ...search, lines: 5 })).to.equal(`${query} ${newest}`);
    });
});

describe("swarmctl logs, with a store", () => {
  const fake = new FakeManager([swarmNode(manager)]);
  const line = { _time: "2026-01-31T12:00:00Z", _msg: "hello", node: worker, container: "shop_web.1.x" };
  const asked: string[] = [];
  const store = createServer((request, response) => {
    const password = Buffer.from(request.headers.authorization?.split(" ")[1] ?? "", "base64").toString();
    asked.push(`${password} ${new URL(request.url ?? "", "http://store").searchParams.get("query") ?? ""}`);
    response.end(`${JSON.stringify(line)}\n${JSON.stringify({ ...line, _msg: "again" })}\n`);
  });
  const outputs = { ...outputsOf(cluster, { az1: [0] }), logs: { node: manager, password: "a-password" } };
  let environment: Readonly<Record<string, string>> = {};
  before(async () => {
    store.listen(0, "127.0.0.1");
    await until("the store", () => store.listening);
    fake.loopback.set(9428, (store.address() as AddressInfo).port);
    const port = await fake.start();
    environment = {
      NODE_OPTIONS: redirect,
      SWARM_TEST_SSH: JSON.stringify({ "192.0.2.1": port }),
      SWARM_TEST_HOSTS: outputs.access.managers
        .map(({ name }) => `Host ${name}\nHostName 127.0.0.1\nPort ${port}\n`)
        .join(""),
    };
    fake.commandOutput = (command) => `did ${command}\n`;
  });
  after(() => {
    store.close();
    fake.stop();
  });

  const run = async (words: readonly string[], known: unknown = outputs): Promise<Result> => {
    const project = new TestProject();
    project.setOutputs(known as typeof outputs);
    return project.swarmctl(["logs", ...words, "--cluster", cluster], environment);
  };

  it("prints what the store has, of one node if asked", async () => {
    const { code, stdout, stderr } = await run(["shop_web", `--node=${worker}`, "--since=1h"]);
    expect([code, stdout], stderr).to.deep.equal([
      0,
      `2026-01-31T12:00:00Z ${worker} shop_web.1.x | hello\n2026-01-31T12:00:00Z ${worker} shop_web.1.x | again\n`,
    ]);
    expect(asked.at(-1)).to.include(`swarm:a-password {service="shop_web",node="${worker}"} _time:1h | `);
  });

  it("does not ask the store for no lines", async () => {
    const before = asked.length;
    expect([(await run(["shop_web", "--tail=0"])).stdout, asked.length]).to.deep.equal(["", before]);
  });

  it("asks the nodes if the store does not answer, and says so", async () => {
    fake.loopback.delete(9428);
    const { code, stdout, stderr } = await run(["shop_web"]);
    expect([code, stdout], stderr).to.deep.equal([0, "did docker service logs --timestamps --tail=100 shop_web\n"]);
    expect(stderr).to.match(/^The log store does not answer, so the log is read from the nodes: /);
  });

  it("refuses a node where it has no meaning", async () => {
    const without = { ...outputs };
    Reflect.deleteProperty(without, "logs");
    const refusals = [
      await run([worker, `--node=${worker}`]),
      await run(["shop_web", `--node=${worker}`, "--follow"]),
      await run(["shop_web", `--node=${worker}`], without),
      await run(["shop_web", "--unit=docker"]),
    ];
    expect(refusals.map(({ code, stderr }) => [code, stderr])).to.deep.equal([
      [2, `--node: "${worker}" is a node itself; omit --node.\n`],
      [2, "--node: does not work with --follow; omit one of them.\n"],
      [2, `--node: ${cluster} does not store its logs; omit --node, or set swarm:logs and run \`pulumi up\`.\n`],
      [2, '--unit: "shop_web" is not a node; omit --unit.\n'],
    ]);
  });
});

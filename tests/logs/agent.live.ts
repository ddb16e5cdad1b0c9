import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Engines } from "../support/engines";
import { LogStore, shellRoot, type Line } from "../support/log-store";
import { Background, freePort } from "../support/tools";
import { until } from "../support/until";

/** Runs its own journal in FOLDER/run, and writes what comes on the pipe FOLDER/say to it. */
const journald = (folder: string): string[] => [
  ..."--mount --pid --fork --kill-child --mount-proc sh -c".split(" "),
  `mkdir -p ${folder}/run && mount --bind ${folder}/run /run && mkdir -p /run/systemd/journal /run/log/journal && mkfifo ${folder}/say &&
   { /usr/lib/systemd/systemd-journald & } && until [ -S /run/systemd/journal/stdout ]; do sleep 0.1; done &&
   while :; do systemd-cat -t probe < ${folder}/say; done`,
];

describe("the agent of the logs, with a real store, engine and journal", () => {
  const engines = new Engines();
  const { folder } = engines;
  const store = new LogStore(folder);
  let journal: Background | undefined;
  let agent: Background | undefined;
  let proxy: Background | undefined;
  let socket = "";
  let port = 0;
  const withOutput = { details: (): string => `\n${agent?.output.slice(-2000) ?? ""}` };

  const startAgent = (): void => {
    agent = store.agent("w1", {
      DOCKER_SOCKET: socket,
      JOURNALCTL: `unshare --mount sh ${folder}/journalctl`,
      PORT: String(port),
    });
  };
  const docker = (words: string): Promise<string> => engines.run("w1", `docker ${words}`);
  /** A container as a service of the swarm has it. `--log-driver local` is what the nodes' daemon.json says. */
  const start = (name: string, script: string, more = ""): Promise<string> =>
    docker(
      `run --detach --network none --log-driver local --label com.docker.swarm.service.name=shop_${name} --name shop_${name}.1 ${more} shell:1 /bin/sh -c '${script}'`,
    );
  const texts = (lines: readonly Line[]): string[] => lines.map(({ _msg }) => _msg);

  before(async () => {
    // without /proc, as in the agent's chroot
    const journalctl = `mount -t tmpfs tmpfs /proc && exec journalctl --directory=${folder}/run/log/journal "$@"`;
    writeFileSync(join(folder, "journalctl"), journalctl);
    journal = new Background("unshare", journald(folder));
    await Promise.all([engines.startAll(["w1"]), store.start()]);
    shellRoot(join(folder, "root"));
    await engines.run("w1", `tar -C ${folder}/root -c . | docker import - shell:1`);
    [proxy, socket] = await store.proxy(join(folder, "w1", "docker.sock"));
    port = await freePort();
    startAgent();
  });
  after(async () => {
    await Promise.all([agent?.stop("SIGKILL"), proxy?.stop(), journal?.stop("SIGKILL"), store.stop()]);
    await engines.remove();
  });

  it("brings lines of containers and of the journal, with service and node", async () => {
    const long = "x".repeat(40_000);
    await start("web", `echo hello; echo wrong >&2; echo ${long}`);
    let found: readonly Line[] = [];
    const lines = await until(
      "three lines",
      async () => {
        found = await store.find('{service="shop_web",node="w1"}');
        return found.length === 3 && found;
      },
      { ...withOutput, details: () => `${withOutput.details()}\nfound: ${JSON.stringify(found).slice(0, 2000)}` },
    );
    expect(texts(lines)).to.have.members(["hello", "wrong", long]);
    expect(lines.find(({ _msg }) => _msg === "wrong")).to.include({
      node: "w1",
      container: "shop_web.1",
      source: "stderr",
    });
    writeFileSync(join(folder, "say"), "from a unit\n");
    await until(
      "the journal",
      async () => (await store.find('{node="w1"} unit:* "from a unit"')).length === 1,
      withOutput,
    );
    // `docker logs` reads what it always read
    expect(await docker("logs shop_web.1 2>/dev/null")).to.equal(`hello\n${long}`);
  });

  it("loses no line while the store is away, not even of a container that is gone or while the agent is killed", async () => {
    // on both outputs at once, so that Docker writes lines of one of them late
    await start(
      "count",
      "i=0; while [ $i -lt 3000 ]; do i=$((i+2)); echo $((i-1)); echo $i >&2; [ $((i % 100)) -gt 0 ] || sleep 0.3; done",
    );
    await store.stop();
    // returns when the container is removed
    await start("short", "echo last words; sleep 3", "--rm --detach=false");
    const metrics = async (): Promise<string> => (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    await until(
      "a delay",
      async () => Number(/^swarm_logs_delay_seconds (\S+)/m.exec(await metrics())?.[1]) > 3,
      withOutput,
    );
    await agent?.stop("SIGKILL");
    startAgent();
    await store.start();
    await until("the last words", async () => (await store.find('{service="shop_short"}')).length === 1, withOutput);
    const numbers = await until(
      "all numbers",
      async () => {
        const found = new Set(texts(await store.find('{service="shop_count"}')));
        return found.size >= 3000 && found;
      },
      withOutput,
    );
    expect([...numbers].map(Number).sort((one, other) => one - other)).to.deep.equal(
      Array.from({ length: 3000 }, (_, index) => index + 1),
    );
    expect(await metrics()).to.include('swarm_logs_dropped_lines_total{reason="buffer"} 0');
    await until("no delay", async () => (await metrics()).includes("swarm_logs_delay_seconds 0\n"), withOutput);
  });

  it("does not bring a line twice after it was stopped", async () => {
    await agent?.stop();
    const before = (await store.find("{service=~shop_.+}")).length;
    startAgent();
    await start("again", "echo again");
    await until("a new line", async () => (await store.find('{service="shop_again"}')).length === 1, withOutput);
    expect((await store.find("{service=~shop_.+}")).length).to.equal(before + 1);
  });

  it("gives nothing without the password", async () => {
    expect((await store.ask("/select/logsql/query?query=*", undefined, "wrong")).status).to.equal(401);
    expect((await store.ask("/insert/jsonline", "{}", "wrong")).status).to.equal(401);
  });

  it("keeps lines only for the configured time and size", async () => {
    const day = 24 * 3600 * 1000;
    const old = (days: number, text: string): string =>
      `${JSON.stringify({ _time: new Date(Date.now() - days * day).toISOString(), _msg: text, node: "old" })}\n`;
    await store.ask("/insert/jsonline?_stream_fields=node", old(5, "five") + old(3, "three") + old(2, "two"));
    const stored = async (): Promise<string> => texts(await store.find('{node="old"}')).join();
    await until("the old lines", async () => (await stored()) === "five,three,two", withOutput);
    await store.stop();
    await store.start(["-retentionPeriod=4d"]);
    await until("the limit of the time", async () => (await stored()) === "three,two", withOutput);
    await store.stop();
    await store.start(["-retention.maxDiskSpaceUsageBytes=1KB"]);
    // the store always keeps the two newest days that have lines
    await until("the limit of the size", async () => !(await stored()).includes("three"), withOutput);
    expect(await store.find('{service="shop_again"}')).to.have.length(1);
  });
});

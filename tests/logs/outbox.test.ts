import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect } from "chai";
import { loadLogFiles, type LogFiles, type Outbox } from "../support/logs";
import { until } from "../support/until";

describe("the outbox of the logs", () => {
  let files: LogFiles;
  const folder = mkdtempSync(join(tmpdir(), "swarm-outbox-"));
  before(async () => {
    files = await loadLogFiles();
  });
  beforeEach(() => {
    rmSync(folder, { recursive: true, force: true });
  });
  after(() => {
    rmSync(folder, { recursive: true, force: true });
  });

  const make = (send: (text: string) => void, maxBytes = 1e6): Outbox =>
    new files.Outbox({
      folder,
      maxBytes,
      send: (body) =>
        new Promise((resolve) => {
          send(gunzipSync(body).toString());
          resolve(undefined);
        }),
    });
  const away = (): void => {
    throw new Error("away");
  };

  it("delivers what an agent before left, in order, and nothing twice", async () => {
    const first = make(away);
    await first.add(["1", "2"]);
    await first.add(["3"]);
    // written halfway when the node lost power
    writeFileSync(join(folder, "draft"), "half");
    const sent: string[] = [];
    const second = make((text) => sent.push(text));
    expect(second.delaySeconds).to.be.greaterThan(0);
    void second.keepDelivering();
    await until("the delivery", () => sent.length === 2 && second.bytes === 0);
    expect([sent, second.delaySeconds]).to.deep.equal([["1\n2\n", "3\n"], 0]);
    expect(make(away).bytes).to.equal(0);
  });

  it("drops the oldest lines beyond its size, and counts them", async () => {
    const random = (): string[] => Array.from({ length: 100 }, () => String(Math.random()));
    const outbox = make(away, 5000);
    for (let index = 0; index < 10; index += 1) await outbox.add(random());
    expect(outbox.bytes).to.be.greaterThan(3000).and.at.most(5000);
    expect(outbox.dropped["buffer"]).to.be.at.least(500).and.at.most(900);
  });

  it("keeps few files while the store is away, and delivers all lines in order", async () => {
    const outbox = make(away);
    const lines = Array.from({ length: 50 }, (_, index) => String(index));
    for (const line of lines) await outbox.add([line]);
    expect(readdirSync(folder)).to.have.length(2);
    let sent = "";
    const next = make((text) => (sent += text));
    void next.keepDelivering();
    await until("the delivery", () => next.bytes === 0);
    expect(sent).to.equal(`${lines.join("\n")}\n`);
  });

  it("sends lines in order if it cannot write them, and blocks the reader until they are sent", async () => {
    let sent = "";
    const outbox = make((text) => (sent += text));
    for (const line of ["1", "2"]) await outbox.add([line]);
    mkdirSync(join(folder, "draft"));
    const adding = outbox.add(["3"]).then(() => sent);
    void outbox.keepDelivering();
    expect(await adding).to.equal("1\n2\n3\n");
  });

  it("drops what the store refuses, and continues", async () => {
    const sent: string[] = [];
    const outbox = make((text) => {
      if (text === "bad\n") throw new files.Refused("400");
      sent.push(text);
    });
    await outbox.add(["bad"]);
    await outbox.add(["good"]);
    void outbox.keepDelivering();
    await until("the good one", () => sent.length === 1);
    expect(outbox.dropped).to.deep.equal({ buffer: 0, refused: 1 });
  });
});

import { Readable } from "node:stream";
import { expect } from "chai";
import { loadLogFiles, type LogFiles } from "../support/logs";

describe("the journal of a node", () => {
  let files: LogFiles;
  before(async () => {
    files = await loadLogFiles();
  });
  const line = (fields: Record<string, unknown>): string =>
    JSON.stringify({ __CURSOR: "s=1", __REALTIME_TIMESTAMP: "1796119200123456", PRIORITY: "3", ...fields });
  const entry = { _time: "2026-12-01T10:00:00.123456Z", priority: "3" };

  it("has the unit of a line, or the name that the kernel and others give themselves", () => {
    const ofUnit = line({ MESSAGE: "no space left", _SYSTEMD_UNIT: "docker.service", SYSLOG_IDENTIFIER: "dockerd" });
    expect(files.journalEntry(ofUnit)).to.deep.equal({
      cursor: "s=1",
      entry: { ...entry, _msg: "no space left", unit: "docker.service" },
    });
    expect(files.journalEntry(line({ MESSAGE: "oom-kill", SYSLOG_IDENTIFIER: "kernel" }))).to.deep.equal({
      cursor: "s=1",
      entry: { ...entry, _msg: "oom-kill", unit: "kernel" },
    });
  });

  it("has lines that are no UTF-8", () => {
    const { entry: found } = files.journalEntry(line({ MESSAGE: [104, 105, 255], _SYSTEMD_UNIT: "a.service" }));
    expect(found).to.include({ _msg: "hi\ufffd" });
  });

  it("leaves out containers, which Docker is asked for, and empty lines", () => {
    expect(files.journalEntry(line({ MESSAGE: "hello", CONTAINER_ID: "c0ffee" }))).to.deep.equal({ cursor: "s=1" });
    expect(files.journalEntry(line({ MESSAGE: null }))).to.deep.equal({ cursor: "s=1" });
  });

  it("has lines with any character, however their bytes arrive", async () => {
    const text = `${JSON.stringify({ MESSAGE: "zürich\u2028\u2029\r\u0085" })}\n\nlast\n`;
    const bytes = [...Buffer.from(text)].map((byte) => Buffer.of(byte));
    const lines: string[] = [];
    for await (const one of files.linesOf(Readable.from(bytes, { objectMode: false }))) lines.push(one);
    expect(lines).to.deep.equal(text.split("\n").slice(0, -1));
  });

  it("is read on from the last position, at first from a time", () => {
    const begin = "2026-12-01T10:00:00.123000000Z";
    expect(files.journalWords({ begin })).to.include("--since=@1796119200").and.not.to.include("--follow");
    expect(files.journalWords({ begin, cursor: "s=1;i=2" }).at(-1)).to.equal("--after-cursor=s=1;i=2");
  });
});

import { expect } from "chai";
import { listBackups, readBackup, readPlatform } from "../../../ops/recovery/backups";
import { FakeManager, outputsOf } from "../../support/swarm";

const { withFakeManager } = require("../../support/with-fake-manager.cjs") as {
  withFakeManager: <T>(ports: Readonly<Record<string, number>>, action: () => Promise<T>) => Promise<T>;
};

describe("backups in directories that the managers do not share", () => {
  const { access } = outputsOf("test", {});
  const [first, second] = [new FakeManager([]), new FakeManager([])];
  let ports = {};
  before(async () => {
    first.commandOutput = (command) => (command.includes("agent.cjs list") ? "b.age\nc.age\n" : "");
    second.commandOutput = (command) => (command.includes("agent.cjs list") ? "a.age\nb.age\n" : "content");
    // the third manager does not answer
    ports = { "192.0.2.1": await first.start(), "192.0.2.2": await second.start() };
  });
  after(() => {
    first.stop();
    second.stop();
  });

  it("are listed from all managers that answer, each once", async () => {
    expect(await withFakeManager(ports, () => listBackups(access))).to.deep.equal(["a.age", "b.age", "c.age"]);
  });

  it("are read from the manager that has them", async () => {
    for (const read of [readBackup, readPlatform])
      expect(await withFakeManager(ports, () => read(access, "a.age"))).to.equal("content");
  });

  it("are not reported as absent if no manager answers", async () => {
    expect(await withFakeManager({}, () => listBackups(access)).catch(String)).to.include("failed on every manager");
  });
});

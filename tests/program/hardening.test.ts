import { expect } from "chai";
import { parse } from "yaml";
import { autolockSpec } from "../../settings/specs";
import { previousOutputs, runProgram, writtenFile, type Run, type Secret } from "../support/program";
import { goodConfiguration } from "../support/settings";

/** What a run registered, by type and name. */
const byName = ({ recorder }: Run): Map<string, string> =>
  new Map(recorder.registrations.map(({ type, name, inputs }) => [`${type} ${name}`, JSON.stringify(inputs)]));

describe("the program with autolock", () => {
  let plain: Run;
  let locked: Run;
  const configuration = { ...goodConfiguration, monitoring: {} };
  before(async () => {
    plain = await runProgram(configuration, previousOutputs);
    locked = await runProgram({ ...configuration, autolock: true }, previousOutputs);
  });

  it("adds one command and one firewall rule, and changes nothing else, not even user data", () => {
    const before = byName(plain);
    const after = byName(locked);
    expect([...after.keys()].filter((key) => !before.has(key))).to.have.members([
      "command:local:Command test-managers-autolock",
      "openstack:networking/secGroupRule:SecGroupRule test-managers-tcp-9093-managers",
    ]);
    for (const [key, inputs] of before) expect(after.get(key), key).to.equal(inputs);
    expect(plain.cluster).not.to.have.property("unlockKeys");
  });

  it("gives every manager the script and its own alert, and keeps the key as a secret", () => {
    const { environment } = locked.recorder.named("test-managers-autolock").inputs;
    const { SWARM_SPEC = "" } = (environment as Secret).value;
    const { managers, generation } = autolockSpec.parse(JSON.parse(SWARM_SPEC));
    expect(generation).to.equal(1);
    expect(managers.map(({ name }) => name)).to.deep.equal(locked.cluster.access.managers.map(({ name }) => name));
    for (const { name, files } of managers) {
      const alert = files.find(({ path }) => path === "/etc/swarm/unlock-alert.json")?.content ?? "";
      expect(parse(alert)).to.have.nested.property("[0].labels.node", name);
    }
    expect(locked.cluster.unlockKeys).to.deep.equal(["SWMKEY-1-key"]);
  });

  it("asks for a new key when an update has raised its generation", async () => {
    const keyGenerations = { login: [1] as const, hosts: [1] as const, unlock: 2 };
    const run = await runProgram({ ...configuration, autolock: true }, { ...previousOutputs, keyGenerations });
    const { environment } = run.recorder.named("test-managers-autolock").inputs;
    expect(JSON.parse((environment as Secret).value["SWARM_SPEC"] ?? "")).to.include({ generation: 2 });
    expect(run.cluster.keyGenerations).to.deep.equal(keyGenerations);
  });
});

describe("the program with hardening", () => {
  it("changes the user data and the services that had more rights than they need", async () => {
    const configuration = { ...goodConfiguration, registryCertificates: {}, demo: true };
    const plain = await runProgram(configuration);
    const hardened = await runProgram({ ...configuration, hardening: true });
    const changed = [...byName(plain)]
      .filter(([key, inputs]) => byName(hardened).get(key) !== inputs)
      .map(([key]) => key);
    expect(changed.filter((key) => !key.includes("-server"))).to.have.members([
      "command:local:Command test-traefik-deploy",
      "command:local:Command test-demo-deploy",
    ]);
    for (const [role, weight] of [
      ["manager", 100],
      ["worker", 20],
    ] as const) {
      const server = hardened.recorder
        .ofType("openstack:compute/instance:Instance")
        .find(({ name }) => name.includes(role));
      expect(
        writtenFile(server?.inputs ?? expect.fail(`no ${role}`), "/etc/systemd/system/containers.slice")?.content,
      ).to.equal(`[Slice]\nCPUWeight=${weight}\nTasksMax=16384\n`);
    }
  });
});

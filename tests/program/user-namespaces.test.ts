import { expect } from "chai";
import { parse } from "yaml";
import { admissions, runProgram, writtenFile, type Run } from "../support/program";
import { goodConfiguration } from "../support/settings";

const group = { min: 1, max: 1 };
const plainConfiguration = {
  ...goodConfiguration,
  hardening: true,
  monitoring: {},
  workerGroups: { az1: group, az2: group },
};
const configuration = { ...plainConfiguration, workerGroups: { az1: group, az2: { ...group, userNamespaces: true } } };
const worker = "test-worker-az2-0";
const server = "test-workers-az2-0-server";

/** Names of the nodes with the label: as the update sets it, and as the outputs list it. */
const labelled = (run: Run): string[][] =>
  [admissions(run), run.cluster.nodes].map((nodes) =>
    nodes.filter(({ labels }) => labels?.["user-namespaces"] === "true").map(({ name }) => name),
  );
const staleNodes = ({ cluster }: Run): string[] => cluster.nodes.filter(({ stale }) => stale).map(({ name }) => name);
const monitoringOf = ({ recorder }: Run): unknown =>
  parse(String(recorder.named("test-monitoring-deploy").inputs["stdin"]));
const constraint = { "services.cadvisor.deploy.placement.constraints[0]": "node.labels.user-namespaces != true" };

/** Runs the program after an edit. The servers keep the metadata that the run before gave them. */
const runAfter = (before: Run, edited: Record<string, unknown>): Promise<Run> =>
  runProgram(edited, before.cluster, {
    "openstack:compute/instance:Instance": (_, name) => ({ metadata: before.recorder.named(name).inputs["metadata"] }),
  });

describe("the program with userNamespaces for a group", () => {
  let plain: Run;
  let remapped: Run;
  before(async () => {
    plain = await runProgram(plainConfiguration);
    remapped = await runProgram(configuration);
  });

  it("changes only the group's workers and the monitoring", () => {
    const changed = remapped.recorder.registrations.filter(({ type, name, inputs }) => {
      const before = plain.recorder.ofType(type).find((other) => other.name === name);
      return JSON.stringify(before?.inputs) !== JSON.stringify(inputs);
    });
    expect(changed.map(({ name }) => name)).to.have.members([
      server,
      "test-workers-az2-membership-0",
      "test-monitoring-deploy",
    ]);
    expect(monitoringOf(plain)).not.to.have.nested.property("services.cadvisor.deploy.placement");
  });

  it("gives Docker subordinate ids, and the reserve and the audit the folder that Docker names after them", () => {
    const content = (path: string): string => writtenFile(remapped.recorder.named(server).inputs, path)?.content ?? "";
    expect(JSON.parse(content("/etc/docker/daemon.json"))).to.include({ "userns-remap": "default" });
    for (const path of ["/etc/subuid", "/etc/subgid"]) expect(content(path)).to.equal("dockremap:1000000000:65536\n");
    const folder = "/var/lib/docker/1000000000.1000000000";
    expect(content("/etc/systemd/system/swarm-reserve.service")).to.include(`/swarm-reserve ${folder}\n`);
    expect(content("/etc/audit/rules.d/docker.rules")).to.include(`\n-w ${folder}/swarm/certificates `);
  });

  it("labels the workers, also for the autoscaler, and keeps cAdvisor away, but not the source of CPU metrics", () => {
    expect(labelled(remapped)).to.deep.equal([[worker], [worker]]);
    expect(remapped.cluster.workerGroups["az2"]?.labels).to.deep.equal({ "user-namespaces": "true" });
    expect(monitoringOf(remapped))
      .to.nested.include(constraint)
      .and.not.to.have.nested.property("services.node-exporter.deploy.placement");
  });

  it("makes a worker from before stale, and does not label it", async () => {
    const run = await runAfter(plain, configuration);
    expect([staleNodes(run), labelled(run)]).to.deep.equal([[worker], [[], []]]);
  });

  it("keeps label and constraint, and refuses logs, while a worker outlives the setting", async () => {
    const run = await runAfter(remapped, plainConfiguration);
    expect([staleNodes(run), labelled(run)]).to.deep.equal([[worker], [[worker], [worker]]]);
    expect(monitoringOf(run)).to.nested.include(constraint);
    expect(await runAfter(run, { ...plainConfiguration, logs: {} }).catch(String)).to.include(
      `settings.logs: its agent cannot run on workers with user namespaces (${worker}); ` +
        "run `pulumi up` and `swarmctl cluster rollout` without this key first.",
    );
  });
});

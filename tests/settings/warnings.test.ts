import { expect } from "chai";
import { monitoring, monitoringWarnings, type MonitoringSettings } from "../../settings/monitoring";
import { clearTextWarnings } from "../../settings/secrets";
import { leavingStoreWarnings, warningsOf } from "../../settings/warnings";
import { goodSettings } from "../support/settings";

describe("warningsOf", () => {
  const zone = (name: string, held: number, managers: number, least: number): string =>
    `settings.zones: "${name}" has ${held} of ${managers} managers, so the swarm loses its quorum if this zone fails; use at least ${least} zones.`;
  const rows: readonly (readonly [number, readonly string[], readonly string[]])[] = [
    [3, ["az1", "az2", "az3"], []],
    [5, ["az1", "az2", "az3"], []],
    [3, ["az1", "az2"], [zone("az1", 2, 3, 3)]],
    [3, ["az1"], [zone("az1", 3, 3, 3)]],
    [7, ["az1", "az2"], [zone("az1", 4, 7, 3)]],
    [5, ["az1"], [zone("az1", 5, 5, 3)]],
    [
      1,
      ["az1"],
      [
        "settings.managers: 1 is not highly available: while this manager is down, the swarm accepts no changes, and if its disk is lost, so is the swarm; use 3 to survive the loss of one.",
      ],
    ],
  ];
  for (const [managers, zones, expected] of rows) {
    it(`of ${managers} managers in ${zones.length} zones: ${expected.length}`, () => {
      expect(warningsOf({ clusterName: "test", managers: managers as 1 | 3 | 5 | 7, zones: [...zones] })).to.deep.equal(
        expected,
      );
    });
  }

  it("names an autoscaler that has no figures", () => {
    const warned = (changes: Record<string, unknown>): string[] => warningsOf(goodSettings(changes));
    expect(warned({ autoscale: {} })).to.deep.equal([
      "settings.autoscale: the autoscaler has no CPU metrics without settings.monitoring, so it adds workers only for pending tasks, minimums and repairs, and removes only dead ones; set monitoring ({} takes the defaults).",
    ]);
    expect(warned({ autoscale: {}, monitoring: {} })).to.deep.equal([]);
  });

  it("names what Prometheus lacks for the nodes that the groups may grow to", () => {
    const workerGroups = { az1: { min: 1, max: 100 }, az2: { min: 1, max: 100 }, az3: { min: 1, max: 100 } };
    const changes = { workerGroups, networkCidr: "10.20.0.0/22", monitoring: {} };
    expect(warningsOf(goodSettings(changes)).map((line) => line.split(":")[0])).to.deep.equal([
      "settings.monitoring.memoryGigabytes",
      "settings.monitoring.retentionGigabytes",
    ]);
  });

  it("names an ingress that is closed, unless it is somebody else's", () => {
    const closed = { ingressCidrs: [] };
    expect(warningsOf(goodSettings(closed))).to.deep.equal([
      "settings.ingressCidrs: [] blocks all clients outside the cluster; list the networks that may reach the services, or remove the key to allow everyone.",
    ]);
    expect(warningsOf(goodSettings({ ...closed, ingressMode: "none" }))).to.deep.equal([]);
  });
});

describe("monitoringWarnings", () => {
  const warned = (nodes: number, changes: Partial<MonitoringSettings> = {}): string[] =>
    monitoringWarnings({ ...monitoring.parse({}), ...changes }, nodes);

  it("finds the defaults enough for 140 nodes", () => {
    expect(warned(140)).to.deep.equal([]);
  });

  it("names what a large cluster needs, and is content with it", () => {
    expect(warned(1003)).to.deep.equal([
      "settings.monitoring.memoryGigabytes: 1 is too little for the metrics of 1003 nodes, to which the groups and managers may grow; use 5.",
      "settings.monitoring.retentionGigabytes: 5 holds the metrics of 1003 nodes for less than 7 days; use 36.",
    ]);
    expect(warned(1003, { memoryGigabytes: 5, retentionGigabytes: 36 })).to.deep.equal([]);
  });

  it("asks for no more days than are kept", () => {
    expect(warned(250, { retentionDays: 3 })).to.deep.equal([]);
  });
});

describe("clearTextWarnings", () => {
  const raw = {
    slackWebhook: "https://hooks.slack.com/services/T/B/hunter2",
    deadMansSwitchUrl: { secure: "v1:abc" },
    autoscalerPassphrase: "",
    registries: {
      "r.example": { user: "a", password: "hunter2" },
      "s.example": { user: "a", password: { secure: "v1:abc" } },
    },
    proxy: { http: "http://user:hunter2@proxy:3128", https: "http://proxy:3128" },
  };

  it("names each secret in clear text without showing it", () => {
    const warnings = clearTextWarnings(raw, () => false);
    expect(warnings.map((warning) => warning.split(":")[0])).to.deep.equal([
      "settings.slackWebhook",
      "settings.registries.r.example.password",
      "settings.proxy.http",
    ]);
    expect(warnings.join()).not.to.include("hunter2");
  });

  it("is silent about what Pulumi encrypts", () => {
    expect(clearTextWarnings(raw, (key) => ["slackWebhook", "registries"].includes(key))).to.have.length(1);
  });
});

describe("leavingStoreWarnings", () => {
  const standing = ["az1", "az2", "az3"].map((zone, index) => ({
    name: `test-manager-${zone}-0`,
    address: `10.20.0.${10 + index}`,
    labels: { monitoring: String(zone === "az3") },
  }));
  const warned = (zones: readonly string[]): string[] =>
    leavingStoreWarnings(goodSettings({ zones, workerGroups: {} }), standing, "test-manager-az3-0");

  it("names managers that leave with data", () => {
    expect(warned(["az1", "az2"])).to.deep.equal([
      "test-manager-az3-0: the update removes this manager and the metrics and logs that it stores; save what you need first.",
    ]);
    expect(warned(["az1", "az3"])).to.deep.equal([]);
  });
});

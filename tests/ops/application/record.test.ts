import { expect } from "chai";
import { isChangedByHand, servicesComment } from "../../../ops/application/record";
import type { SwarmService } from "../../../ops/swarm/services";

describe("isChangedByHand", () => {
  const service = (Replicas: number, ForceUpdate = 0, Labels = {}): SwarmService => ({
    ID: "web",
    Version: { Index: 1 },
    Spec: { Name: "shop_web", Labels, Mode: { Replicated: { Replicas } }, TaskTemplate: { ForceUpdate } },
  });
  const isChanged = (deployed: SwarmService, now: SwarmService): boolean =>
    isChangedByHand(`services: {}\n${servicesComment([deployed])}`, [now]);

  it("notices other replicas", () => {
    expect(isChanged(service(1), service(0))).to.equal(true);
  });

  it("ignores what the autoscaler changes", () => {
    const scaled = { "autoscaler.replicas": "1-5" };
    expect(isChanged(service(1, 0, scaled), service(4, 1, scaled))).to.equal(false);
  });

  it("is false for an application that an older version has deployed", () => {
    expect(isChangedByHand("services: {}\n", [service(1)])).to.equal(false);
  });
});

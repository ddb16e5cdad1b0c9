import { expect } from "chai";
import { firewallRuleType } from "../../../ops/resource-types";
import type { StateResource } from "../../../ops/stack-state/state";
import { refuseClosedSsh } from "../../../ops/update/closed-ssh";

const rule = (inputs: Record<string, unknown>): StateResource => ({ urn: "urn", type: firewallRuleType, inputs });
const fromOutside = rule({ portRangeMin: 22, remoteIpPrefix: "198.51.100.0/24" });
const others = [
  rule({ portRangeMin: 22, remoteGroupId: "managers" }),
  rule({ portRangeMin: 443, remoteIpPrefix: "0.0.0.0/0" }),
];

describe("refuseClosedSsh", () => {
  for (const [what, closesSsh, state, environment, isRefused] of [
    ["a new cluster without SSH", true, [], {}, true],
    ["an update while SSH stays closed", true, others, {}, true],
    ["the update that closes SSH", true, [...others, fromOutside], {}, false],
    ["the update that opens SSH", false, others, {}, false],
    ["the autoscaler's service", true, others, { SWARM_INSIDE: "true" }, false],
  ] as const) {
    it(`${isRefused ? "refuses" : "allows"} ${what}`, async () => {
      const result = await refuseClosedSsh({ closesSsh, state, environment }).then(() => "allowed", String);
      expect(result).to.include(isRefused ? "settings.adminCidrs: [] closes SSH, but an update needs it." : "allowed");
    });
  }
});

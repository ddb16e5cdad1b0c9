import { expect } from "chai";
import { parse } from "yaml";
import { renderUserData } from "../../../cloudinit/render";
import { deriveSshKeyPair } from "../../../cloudinit/ssh-keys";
import { planRebuild } from "../../../ops/recovery/rebuild-managers";
import { commandType, serverType } from "../../../ops/resource-types";
import { parseStateWithSecrets, type StateResource } from "../../../ops/stack-state/state";
import { hostKeyVariable } from "../../../settings/specs";

const keyOf = (purpose: string) => deriveSshKeyPair("ab".repeat(32), purpose);
const access = { user: "swarm", privateKey: keyOf("new login").privateKey, managers: [] };
const userData = (login: string, host: string): string =>
  renderUserData({
    name: "m1",
    role: "manager",
    address: "10.20.0.10",
    managers: ["10.20.0.10"],
    mtu: 1450,
    bridges: { base: "172.17.0.0/16", size: 24 },
    registryMirrors: [],
    insecureRegistries: [],
    registryCertificates: {},
    ntpServers: [],
    adminKey: keyOf(login).publicKey,
    hostKey: keyOf(host),
  });

/** As `pulumi stack export --show-secrets` prints it. */
const secret = (value: unknown): object => ({
  "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
  plaintext: JSON.stringify(value),
});

/** @param rotated nodes whose host key was rotated. */
function stateOf(rotated: readonly string[], inputs: object = {}): StateResource[] {
  const server = { name: "m1", userData: secret(userData("old login", "old host")), ...inputs };
  const memberships = rotated.map((name) => ({
    urn: name,
    type: commandType,
    inputs: {
      environment: secret({ SWARM_SPEC: JSON.stringify({ name }), [hostKeyVariable]: secret(keyOf(name).privateKey) }),
    },
  }));
  const resources = [
    { urn: "server", type: serverType, id: "id", inputs: server, outputs: { imageId: "image" } },
    ...memberships,
  ];
  return parseStateWithSecrets(JSON.stringify({ deployment: { resources } }));
}

describe("planRebuild", () => {
  for (const [rotated, host] of [
    [["m2", "m1"], "m1"],
    [[], "old host"],
  ] as const)
    it(`gives a manager the user data of a new one, with the current login key and the host key "${host}"`, () => {
      const { userData: text, ...request } = planRebuild("m1", access, stateOf(rotated));
      expect(request).to.deep.equal({ name: "m1", id: "id", microversion: "2.57", imageRef: "image" });
      expect(text).to.match(/^#cloud-config\n/);
      expect(parse(text)).to.deep.equal(parse(userData("new login", host)));
    });

  it("replaces the content of a root volume", () => {
    const state = stateOf([], { blockDevices: [{ uuid: "root", destinationType: "volume" }] });
    expect(planRebuild("m1", access, state)).to.include({ microversion: "2.93", imageRef: "root" });
  });

  it("refuses a manager that the state does not have", () => {
    expect(() => planRebuild("m2", access, stateOf([]))).to.throw("m2: the stack's state lacks its image or user data");
  });
});

import { randomBytes } from "node:crypto";
import { expect } from "chai";
import { removeAddress, setAddress } from "../../../ops/dns/records";
import { setText } from "../../../ops/dns/text";
import type { DnsServer } from "../../../ops/dns/server";
import { dnsKeyVariable, type DnsRecordSpec } from "../../../settings/specs";
import { NameServer } from "../../support/name-server";
import { ownAddress } from "../../support/tools";
import { runVerb, type VerbResult } from "../../support/verbs";

describe("DNS records on a real server", () => {
  const address = ownAddress(53);
  const zone = "shop.example";
  const key = { name: "swarm.example", algorithm: "hmac-sha256", secret: randomBytes(32).toString("base64") } as const;
  const names = new NameServer(address, zone, key, ["old A 192.0.2.9", "alias CNAME old", "*.old A 192.0.2.8"]);
  const server: DnsServer = { address, key };

  const spec = (name: string, ip: string): DnsRecordSpec => ({
    zone,
    name: `${name}.${zone}`,
    address: ip,
    ttlSeconds: 60,
    server: { address, keyName: key.name, algorithm: key.algorithm },
  });
  const addresses = async (name: string): Promise<string[]> => names.addresses(`${name}.${zone}`);
  const refusal = async (result: Promise<unknown>): Promise<string> => result.then(() => "", String);

  before(() => names.start());
  after(() => names.stop());

  it("follow the address of the cluster, as the program runs the verbs", async () => {
    const run = async (verb: string, ip: string, last = ""): Promise<VerbResult> =>
      runVerb(verb, "", {
        SWARM_SPEC: JSON.stringify(spec("www", ip)),
        [dnsKeyVariable]: key.secret,
        PULUMI_COMMAND_STDOUT: last,
      });
    const first = await run("set-dns-record", "192.0.2.1");
    expect(first).to.deep.equal({ code: 0, stdout: `www.${zone} at ${server.address}\n`, stderr: "" });
    expect(await addresses("www")).to.deep.equal(["192.0.2.1"]);
    const moved = await run("set-dns-record", "192.0.2.2", `www.${zone} at 192.0.2.53`);
    expect(moved.stderr, "on a new server, the name belongs to somebody else").to.include("did not create");
    expect((await run("set-dns-record", "192.0.2.2", first.stdout)).code).to.equal(0);
    expect(await addresses("www")).to.deep.equal(["192.0.2.2"]);
    expect((await run("remove-dns-record", "192.0.2.2")).code).to.equal(0);
    expect(await addresses("www")).to.deep.equal([]);
  });

  it("have an address of each IP version, which change and go on their own", async () => {
    const ipv6 = async (): Promise<string[]> => names.ipv6Addresses(`both.${zone}`);
    await setAddress(server, spec("both", "192.0.2.1"), false);
    await setAddress(server, spec("both", "2001:db8:1::a14:5"), false);
    expect([await addresses("both"), await ipv6()]).to.deep.equal([["192.0.2.1"], ["2001:db8:1::a14:5"]]);
    await removeAddress(server, spec("both", "2001:db8:1::a14:5"));
    expect([await addresses("both"), await ipv6()]).to.deep.equal([["192.0.2.1"], []]);
  });

  it("can be wildcards, beside the names below them", async () => {
    await setAddress(server, spec("*.apps", "192.0.2.1"), false);
    await setAddress(server, spec("one.apps", "192.0.2.2"), false);
    expect([await addresses("any.apps"), await addresses("one.apps")]).to.deep.equal([["192.0.2.1"], ["192.0.2.2"]]);
  });

  it("are created again after an update was killed, but never instead of somebody else's", async () => {
    await setAddress(server, spec("again", "192.0.2.1"), false);
    await setAddress(server, spec("again", "192.0.2.1"), false);
    const foreign = "has an address or an alias (CNAME) that this cluster did not create";
    for (const name of ["old", "alias"])
      expect(await refusal(setAddress(server, spec(name, "192.0.2.1"), false))).to.include(foreign);
    await removeAddress(server, spec("old", "192.0.2.1"));
    expect(await addresses("old")).to.deep.equal(["192.0.2.9"]);
  });

  it("name the reason of a refusal", async () => {
    const set = async (other: DnsServer, inZone = zone): Promise<string> =>
      refusal(setText(other, inZone, `_acme-challenge.${inZone}`, "value"));
    const withKey = (more: object): DnsServer => ({ address, key: { ...key, ...more } });
    expect(await set(withKey({ secret: "AAAA" }))).to.include("another secret for the key");
    expect(await set(withKey({ name: "nobody" }))).to.include('it does not have the key "nobody"');
    expect(await set(server, "other.example")).to.match(/is not the primary server|does not allow the key/);
    expect(await set({ ...server, address: `${address}:54` })).to.match(/no answer by TCP: .*ECONNREFUSED/);
  });
});

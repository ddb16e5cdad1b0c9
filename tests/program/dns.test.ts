import { expect } from "chai";
import { parse } from "yaml";
import { dnsRecordSpec } from "../../settings/specs";
import { runProgram, secretMark, type Run, type Secret } from "../support/program";
import { goodConfiguration } from "../support/settings";

describe("the program with DNS names", () => {
  const run = async (more: Record<string, unknown>): Promise<Run> => runProgram({ ...goodConfiguration, ...more });
  const dns = { zone: "shop.example", names: ["www.shop.example", "*.apps.shop.example"] };
  const managers = ["az1", "az2", "az3"].map((zone) => `test-manager-${zone}-0.shop.example`);
  const server = { address: "ns1.example", keyName: "swarm" };
  const dnsKey = "c2VjcmV0";

  it("creates records in Designate, and changes nothing else", async () => {
    const byName = ({ recorder }: Run): Map<string, string> =>
      new Map(recorder.registrations.map(({ type, name, inputs }) => [`${type} ${name}`, JSON.stringify(inputs)]));
    const off = await run({});
    const on = await run({ dns });
    const before = byName(off);
    const after = byName(on);
    expect([...before].filter(([name, inputs]) => after.get(name) !== inputs)).to.deep.equal([]);
    const records = on.recorder.ofType("openstack:dns/recordSet:RecordSet");
    expect(after.size - before.size).to.equal(records.length + 1);
    expect(records.map(({ inputs }) => inputs["name"])).to.have.members(
      [...dns.names, ...managers].map((name) => `${name}.`),
    );
    const { inputs } = on.recorder.named("test-dns-www.shop.example");
    expect(inputs).to.deep.include({ zoneId: "zone-shop.example.", type: "A", ttl: 300 });
    expect(inputs["records"]).to.deep.equal([on.outputs["ingressAddress"]]);
  });

  it("creates records on a server, whose key is a secret", async () => {
    const { recorder, outputs } = await run({ dns: { ...dns, managers: false, server }, dnsKey });
    const records = recorder.registrations.filter(({ name }) => name.startsWith("test-dns-"));
    expect(records.map(({ name }) => name)).to.deep.equal(dns.names.map((name) => `test-dns-${name}`));
    const environment = records[0]?.inputs["environment"] as Secret;
    expect(environment).to.have.property(secretMark);
    expect(environment.value).to.have.property("SWARM_SECRET_DNS_KEY", dnsKey);
    expect(environment.value).not.to.have.property("SWARM_ACCESS");
    expect(dnsRecordSpec.parse(JSON.parse(environment.value["SWARM_SPEC"] ?? ""))).to.deep.equal({
      zone: dns.zone,
      name: "www.shop.example",
      address: outputs["ingressAddress"],
      ttlSeconds: 300,
      server: { ...server, algorithm: "hmac-sha256" },
    });
    const others = recorder.registrations.filter((one) => !records.includes(one));
    expect(JSON.stringify(others)).not.to.include(dnsKey);
  });

  it("proves the names of certificates on that server, if asked to", async () => {
    const acme = { names: ["*.shop.example"], dnsChallenge: true };
    const { recorder } = await run({ dns: { ...dns, server }, dnsKey, tls: { acme } });
    const { stdin, environment } = recorder.named("test-tls-acme-deploy").inputs;
    expect(stdin).to.include('"dns":{"zone":"shop.example","server":{"address":"ns1.example"');
    const issuer = (environment as Secret).value["SWARM_SECRET_TLS_ISSUER"] ?? "";
    expect(JSON.parse(issuer)).to.have.property("dnsKey", dnsKey);
    const { configs } = parse(String(recorder.named("test-tls-deploy").inputs["stdin"])) as {
      configs: { settings: { content: string } };
    };
    expect(JSON.parse(configs.settings.content)).not.to.have.property("challengeUrl");
  });

  it("uses Designate for the DNS challenge, and starts the issuer after the DNS records exist", async () => {
    const { recorder } = await run({ dns, tls: { acme: { names: ["*.shop.example"], dnsChallenge: true } } });
    const { inputs } = recorder.named("test-tls-acme-deploy");
    const issuer = (inputs["environment"] as Secret).value["SWARM_SECRET_TLS_ISSUER"] ?? "";
    expect(JSON.parse(issuer)).to.have.nested.property("designate.credential.id", "credential");
    expect(recorder.named("test-tls-acme-designate").inputs["environment"]).to.deep.equal({
      SWARM_SPEC: JSON.stringify({ name: "test-tls-acme", zone: dns.zone }),
    });
    const order = recorder.registrations.map(({ name }) => name);
    expect(order.indexOf("test-tls-acme")).to.be.above(order.indexOf("test-dns-www.shop.example"));
  });

  it("refuses what cannot work", async () => {
    const refusal = async (more: Record<string, unknown>): Promise<string> => run(more).then(() => "", String);
    const withServer = { dns: { ...dns, server }, dnsKey };
    const proven = (names: readonly string[]): object => ({ tls: { acme: { names, dnsChallenge: true } } });
    for (const [more, fault] of [
      [{ dns: { ...dns, server } }, "settings.dnsKey: missing, and settings.dns.server needs it"],
      [{ dns, dnsKey }, "settings.dnsKey: has no effect without settings.dns.server"],
      [{ dns: { ...dns, zone: "other.example" } }, '"www.shop.example" is not in the zone "other.example"'],
      [{ dns, ingressMode: "none" }, "settings.dns.names: need an ingress address"],
      [{ ...proven(["shop.example"]) }, "settings.tls.acme.dnsChallenge: needs settings.dns;"],
      [{ ...withServer, ...proven(["www.example"]) }, 'dnsChallenge: cannot prove that you own "www.example"'],
      [{ ...withServer, ...proven(["shop.example"]), acmeDnsHook: "https://hook.example/" }, "remove one of them"],
    ] as const)
      expect(await refusal(more)).to.include(fault);
  });
});

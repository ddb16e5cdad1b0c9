import { Resolver } from "node:dns/promises";
import { expect } from "chai";
import { messageOf } from "../../ops/errors";
import type { DnsRecordsArgs } from "../../components/dns-records";
import { TestDesignate } from "../support/designate";
import { ownAddress } from "../support/tools";
import { SmallProgram } from "./small-program";

describe("DNS records, with the real provider and Designate", () => {
  const zone = "shop.example";
  const address = ownAddress(56);
  const cloud = new TestDesignate(address);
  const project = new SmallProgram();
  const resolver = new Resolver({ timeout: 10_000 });

  async function up(ingress: DnsRecordsArgs["ingress"], inZone = zone): Promise<string> {
    const args: DnsRecordsArgs = {
      dns: { zone: inZone, names: [inZone, `www.${inZone}`, `*.apps.${inZone}`], managers: true, ttlSeconds: 60 },
      dnsKey: undefined,
      ingress,
      managers: { "test-manager-az1-0": { ipv4: "192.0.2.1", ipv6: undefined } },
      mark: "a mark",
    };
    return project.up(`new (require("./components/dns-records").DnsRecords)("test-dns", ${JSON.stringify(args)});`);
  }

  before(async () => {
    await cloud.start();
    await cloud.addZone(zone);
    resolver.setServers([address]);
    await project.begin(await cloud.addUser("operator"));
  });
  after(async () => Promise.all([project.stop(), cloud.remove()]));

  it("are refused for a zone that does not exist", async () => {
    const said = await up({ ipv4: "192.0.2.10", ipv6: undefined }, "other.example").catch(messageOf);
    expect(said, said).to.include('settings.dns.zone: Designate has no zone "other.example"');
  });

  it("are created, and the next preview has no change", async () => {
    await up({ ipv4: "192.0.2.10", ipv6: "2001:db8::10" });
    // Designate's own server only hands out its zones, and does not expand wildcards
    for (const name of [zone, `www.${zone}`, `*.apps.${zone}`]) {
      expect(await resolver.resolve4(name), name).to.deep.equal(["192.0.2.10"]);
      expect(await resolver.resolve6(name), name).to.deep.equal(["2001:db8::10"]);
    }
    expect(await resolver.resolve4(`test-manager-az1-0.${zone}`)).to.deep.equal(["192.0.2.1"]);
    await project.pulumi("preview", "--refresh", "--diff", "--expect-no-changes");
  });

  it("follow a new address", async () => {
    await up({ ipv4: "192.0.2.11", ipv6: undefined });
    expect(await resolver.resolve4(`www.${zone}`)).to.deep.equal(["192.0.2.11"]);
    expect(await resolver.resolve6(`www.${zone}`).catch(messageOf)).to.include("EREFUSED");
  });

  it("are deleted with the cluster, and the zone stays", async () => {
    await project.pulumi("destroy", "--yes", "--skip-preview");
    expect(await resolver.resolve4(`www.${zone}`).catch(messageOf)).to.include("EREFUSED");
    expect(await resolver.resolveNs(zone)).to.deep.equal(["ns.example"]);
  });
});

import { Resolver } from "node:dns/promises";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { stringify } from "yaml";
import { messageOf } from "../../ops/errors";
import type { DnsRecordsArgs } from "../../components/dns-records";
import { TestDesignate } from "../support/designate";
import { ownAddress } from "../support/tools";
import { Workspace } from "./workspace";

describe("DNS records, with the real provider and Designate", () => {
  const zone = "shop.example";
  const address = ownAddress(56);
  const cloud = new TestDesignate(address);
  const variables: NodeJS.ProcessEnv = {};
  const project = new Workspace(variables);
  const resolver = new Resolver({ timeout: 10_000 });

  /** Writes a program that has only the records. */
  function program(ingress: DnsRecordsArgs["ingress"], inZone = zone): void {
    const args: DnsRecordsArgs = {
      dns: { zone: inZone, names: [inZone, `www.${inZone}`, `*.apps.${inZone}`], managers: true, ttlSeconds: 60 },
      dnsKey: undefined,
      ingress,
      managers: { "test-manager-az1-0": { ipv4: "192.0.2.1", ipv6: undefined } },
      mark: "a mark",
    };
    const code = `new (require("./components/dns-records").DnsRecords)("test-dns", ${JSON.stringify(args)});`;
    writeFileSync(join(project.folder, "index.js"), `require("tsx/cjs");\n${code}\n`);
  }
  const up = async (): Promise<string> => project.pulumi("up", "--yes", "--skip-preview");

  before(async () => {
    await cloud.start();
    await cloud.addZone(zone);
    resolver.setServers([address]);
    Object.assign(variables, await cloud.addUser("operator"));
    await project.start({ externalNetwork: "external", flavors: [], image: "node" });
    project.link("package.json", "node_modules", "toolchain", "components");
    writeFileSync(
      join(project.folder, "Pulumi.yaml"),
      stringify({
        name: "records",
        runtime: { name: "nodejs", options: { typescript: false } },
        main: "index.js",
        plugins: { providers: [{ name: "openstack", path: "toolchain/openstack" }] },
      }),
    );
    await project.pulumi("stack", "init", "test");
  });
  after(async () => Promise.all([project.stop(), cloud.remove()]));

  it("are refused for a zone that does not exist", async () => {
    program({ ipv4: "192.0.2.10", ipv6: undefined }, "other.example");
    const said = await up().catch(messageOf);
    expect(said, said).to.include('settings.dns.zone: Designate has no zone "other.example"');
  });

  it("are created, and the next preview has no change", async () => {
    program({ ipv4: "192.0.2.10", ipv6: "2001:db8::10" });
    await up();
    for (const name of [zone, `www.${zone}`, `*.apps.${zone}`]) {
      expect(await resolver.resolve4(name), name).to.deep.equal(["192.0.2.10"]);
      expect(await resolver.resolve6(name), name).to.deep.equal(["2001:db8::10"]);
    }
    expect(await resolver.resolve4(`test-manager-az1-0.${zone}`)).to.deep.equal(["192.0.2.1"]);
    await project.pulumi("preview", "--refresh", "--diff", "--expect-no-changes");
  });

  it("follow a new address", async () => {
    program({ ipv4: "192.0.2.11", ipv6: undefined });
    await up();
    expect(await resolver.resolve4(`www.${zone}`)).to.deep.equal(["192.0.2.11"]);
    expect(await resolver.resolve6(`www.${zone}`).catch(messageOf)).to.include("EREFUSED");
  });

  it("are deleted with the cluster, and the zone stays", async () => {
    await project.pulumi("destroy", "--yes", "--skip-preview");
    expect(await resolver.resolve4(`www.${zone}`).catch(messageOf)).to.include("EREFUSED");
    expect(await resolver.resolveNs(zone)).to.deep.equal(["ns.example"]);
  });
});

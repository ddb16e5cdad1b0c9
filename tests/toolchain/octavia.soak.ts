import { expect } from "chai";
import { z } from "zod";
import { OpenStack } from "../../ops/openstack/client";
import { subnets, TestOctavia } from "../support/octavia";
import { goodSettings } from "../support/settings";
import { SmallProgram } from "./small-program";

const postgres = { port: 5432, cidrs: ["198.51.100.0/24", "2001:db8:1::/48"] };
const syslog = { port: 514, protocol: "udp", cidrs: ["203.0.113.0/24"] };

const listener = z.object({ protocol: z.string(), protocol_port: z.int(), allowed_cidrs: z.array(z.string()) });
const member = z.object({ address: z.string(), protocol_port: z.int(), monitor_port: z.int() });
const withStatus = z.object({ provisioning_status: z.string() });

describe("the load balancers, with the real provider and Octavia", () => {
  const cloud = new TestOctavia();
  const project = new SmallProgram();

  async function up(publish: object): Promise<void> {
    const settings = goodSettings({
      ingressMode: "octavia",
      ipv6: { cidr: "2001:db8:10::/64" },
      ingressCidrs: ["0.0.0.0/0", "::/0"],
      publish,
    });
    const managers = ["az1", "az2"].map((zone, index) => ({
      place: { name: `manager-${zone}-0`, zone, ordinal: 0 },
      address: `10.0.0.${11 + index}`,
    }));
    const args = JSON.stringify({ settings, plan: { managers }, network: { subnetId: subnets.ipv4 }, mark: "a mark" });
    await project.up(`const { createLoadBalancer, createIpv6LoadBalancer } = require("./components/load-balancer");
createLoadBalancer("ingress", ${args});
createIpv6LoadBalancer("ingress", "${subnets.ipv6}", ${args});`);
  }

  const list = async <T extends z.ZodType>(kind: string, item: T): Promise<z.output<T>[]> =>
    (await OpenStack.open(cloud.environment)).list("load-balancer", `/v2/lbaas/${kind}`, kind, item);
  const openings = async (): Promise<string[]> =>
    (await list("listeners", listener)).map(
      (one) => `${one.protocol} ${one.protocol_port} ${one.allowed_cidrs.join()}`,
    );
  const web = ["TCP 80 0.0.0.0/0", "TCP 443 0.0.0.0/0", "TCP 80 ::/0", "TCP 443 ::/0"];

  before(async () => {
    await cloud.start();
    await project.begin(cloud.environment);
  });
  afterEach(function printLog() {
    if (this.currentTest?.state === "failed") process.stderr.write(cloud.output.slice(-6000));
  });
  after(async () => Promise.all([project.stop(), cloud.remove()]));

  it("open each port to its own networks, and the next preview has no change", async () => {
    await up({ postgres, syslog });
    expect(await openings()).to.have.members([
      ...web,
      "TCP 5432 198.51.100.0/24",
      "TCP 5432 2001:db8:1::/48",
      "UDP 514 203.0.113.0/24",
    ]);
    for (const kind of ["listeners", "pools", "healthmonitors"])
      expect(await list(kind, withStatus), kind).to.deep.equal(Array(7).fill({ provisioning_status: "ACTIVE" }));
    await project.pulumi("preview", "--refresh", "--diff", "--expect-no-changes");
  });

  it("follow an edit of the ports and their networks", async () => {
    await up({ postgres: { ...postgres, cidrs: ["203.0.113.7/32"] } });
    expect(await openings()).to.have.members([...web, "TCP 5432 203.0.113.7/32"]);
  });

  it("forward to each manager", async () => {
    const session = await OpenStack.open(cloud.environment);
    const pools = await list("pools", z.object({ id: z.string(), name: z.string() }));
    const path = `/v2/lbaas/pools/${pools.find(({ name }) => name === "test-tcp-5432")?.id ?? ""}/members`;
    expect(await session.list("load-balancer", path, "members", member)).to.have.deep.members(
      ["10.0.0.11", "10.0.0.12"].map((address) => ({ address, protocol_port: 5432, monitor_port: 80 })),
    );
  });

  it("are deleted with the cluster", async () => {
    await project.pulumi("destroy", "--yes", "--skip-preview");
    expect(await list("loadbalancers", withStatus)).to.deep.equal([]);
  });
});

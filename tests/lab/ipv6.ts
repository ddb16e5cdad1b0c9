import { expect } from "chai";
import { z } from "zod";
import { planAddresses } from "../../settings/addresses";
import { administrator } from "./support/cloud-admin";
import { statusOf } from "./support/doctor";
import { secondsUntil, secondsUntilHeld, withoutManager } from "./support/faults";
import { cloud } from "./support/lab";
import { powerOn, signalServers } from "./support/power";
import { run, say } from "./support/run";
import type { LabStack } from "./support/stack";
import { sendRequests, failures, underTraffic } from "./support/traffic";

/** The external network by IPv6. */
const outside = "fd42:4::/64";
/** The client's address there, which is also the way out. */
const client = "fd42:4::2";
const ipv6 = { cidr: "fd42:20::/64" };

/** What `ipv6OnCluster` needs in the configuration of the cluster. */
export const ipv6Settings = { "swarm:ipv6": ipv6, "swarm:ingressCidrs": ["172.24.4.0/24", outside] };

/** Runs `ip -6` in the client's namespace. */
async function onClient(words: string): Promise<void> {
  await run(["ip", "-6", "-n", "lab-client", ...words.split(" ")], { deadlineMinutes: 1 });
}

/** A step before the cluster is built. */
export function ipv6OnCloud(): void {
  it("has an external network with IPv6", async () => {
    const admin = await administrator();
    const named = z.object({ id: z.string() });
    const subnets = await admin.list("network", "/v2.0/subnets?name=external-ipv6", "subnets", named);
    const [network] = await admin.list("network", "/v2.0/networks?name=external", "networks", named);
    if (subnets.length === 0)
      await admin.request("network", "/v2.0/subnets", z.object({ subnet: named }), {
        subnet: {
          name: "external-ipv6",
          network_id: network?.id,
          ip_version: 6,
          cidr: outside,
          gateway_ip: client,
          enable_dhcp: false,
        },
      });
    await onClient(`address replace ${client}/64 dev eth0 nodad`);
  });
}

/** IPv6 on a running cluster with three managers. */
export function ipv6OnCluster(cluster: LabStack): void {
  const url = async (): Promise<string> => `http://[${(await cluster.outputs()).ingressIpv6Address ?? ""}]/whoami`;

  it("answers clients with IPv6, and services see their addresses", async () => {
    const router = z.object({
      external_gateway_info: z.object({ external_fixed_ips: z.array(z.object({ ip_address: z.string() })) }),
    });
    const [own] = await (await cloud()).list("network", "/v2.0/routers?name=lab", "routers", router);
    const gateway = own?.external_gateway_info.external_fixed_ips.find(({ ip_address: ip }) => ip.includes(":"));
    await onClient(`route replace ${ipv6.cidr} via ${gateway?.ip_address ?? expect.fail("no gateway")} dev eth0`);
    const tally = await sendRequests(await url(), 50);
    expect(tally.answered, JSON.stringify(tally.failures)).to.equal(50);
    expect(Object.keys(tally.clients)).to.deep.equal([client]);
    for (const check of ["ipv6", "ingress-holder"]) expect(await statusOf(cluster, check), check).to.equal("ok");
  });

  it("moves both ingress addresses when their holder dies", async () => {
    const { access } = await cluster.outputs();
    const { vip } = planAddresses("10.20.0.0/24", 0);
    const first = access.managers[0]?.name ?? "";
    await secondsUntilHeld(access, vip, `${first} to hold it`, 20, (holders) => holders.join() === first);
    const tally = await underTraffic(await url(), `the death of ${first}`, async () => {
      await signalServers([first], "SIGKILL");
      const moved = await secondsUntilHeld(
        withoutManager(access, first),
        vip,
        "another",
        10,
        ({ length }) => length === 1,
      );
      say(`another manager holds the addresses after ${moved.toFixed(1)} s`);
      await secondsUntil("an answer by IPv6", 5, async () => (await sendRequests(await url(), 1)).answered === 1);
    });
    expect(tally.longestGap, "seconds without an answer").to.be.below(60);
    await powerOn([first]);
    await secondsUntilHeld(access, vip, `${first} to hold it again`, 20, (holders) => holders.join() === first);
  });

  it("turns IPv6 off and on again while clients with IPv4 are served", async () => {
    const { demoUrl = "" } = await cluster.outputs();
    const tally = await underTraffic(demoUrl, "IPv6 off and on", async () => {
      const undo = cluster.editConfig((config) => {
        delete config["swarm:ipv6"];
        config["swarm:ingressCidrs"] = ["172.24.4.0/24"];
      });
      await cluster.up();
      expect(await cluster.outputs()).not.to.have.any.keys("ingressIpv6Address", "ipv6Cidr");
      undo();
      await cluster.up();
    });
    expect(failures(tally), tally.report).to.be.at.most(4);
    expect((await cluster.outputs()).staleNodes).to.equal(0);
    // the router announces itself to running nodes within a minute or two
    await secondsUntil("an answer by IPv6", 5, async () => (await sendRequests(await url(), 1)).answered === 1);
    const again = await sendRequests(await url(), 50);
    expect(again.answered, JSON.stringify(again.failures)).to.equal(50);
  });
}

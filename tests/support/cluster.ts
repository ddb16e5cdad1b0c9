import type { Answers, MockOptions } from "./pulumi";

/** A fake cloud. Each port gets its fixed address or the next free one, each floating IP a number. */
export function cloudAnswers(): Answers {
  let [worker, floating, card] = [20, 100, 0];
  return {
    "openstack:networking/network:Network": () => ({ mtu: 1450 }),
    "openstack:networking/port:Port": (inputs) => {
      const [first] = inputs["fixedIps"] as { ipAddress?: string }[];
      const macAddress = `fa:16:3e:00:00:${(card++).toString(16).padStart(2, "0")}`;
      return { allFixedIps: [first?.ipAddress ?? `10.20.0.${worker++}`], macAddress };
    },
    "openstack:networking/floatingIp:FloatingIp": () => ({ address: `203.0.113.${floating++}` }),
    "openstack:loadbalancer/loadBalancer:LoadBalancer": (_, name) => ({
      vipPortId: "balancer-port",
      vipAddress: `address-of-${name}`,
    }),
    "command:local:Command": (_, name) => ({ stdout: commandOutput(name) }),
    "pulumi:pulumi:StackReference": () => ({ outputs: {}, secretOutputNames: [] }),
  };
}

export const tokens = { managerToken: "SWMTKN-1-manager", workerToken: "SWMTKN-1-worker" };

function commandOutput(name: string): string {
  if (name.endsWith("-seed")) return "5e".repeat(32);
  if (name.endsWith("-designate"))
    return JSON.stringify({ url: "url", authUrl: "url", credential: { id: "credential", secret: "secret" } });
  // the seed of a later generation of an SSH key
  const generation = /-seed-[a-z]+-(\d+)$/.exec(name)?.[1];
  if (generation !== undefined) return generation.padStart(2, "0").repeat(32);
  if (name.endsWith("-vault-initialization")) return JSON.stringify({ recoveryKeys: ["recovery-key"] });
  if (name.endsWith("-autolock")) return JSON.stringify({ keys: ["SWMKEY-1-key"], generation: 1 });
  return name.endsWith("-init") ? JSON.stringify({ clusterId: "cluster-id", ...tokens }) : "";
}

export const cloudCalls: NonNullable<MockOptions["calls"]> = {
  "openstack:images/getImageIds:getImageIds": () => ({ ids: ["image-id"] }),
  "openstack:dns/getDnsZone:getDnsZone": ({ name }) => ({ id: `zone-${String(name)}` }),
  "openstack:networking/getNetwork:getNetwork": ({ name, external }) =>
    external === true ? { id: "external-id" } : { id: `network-${String(name)}`, mtu: 8950 },
  "openstack:networking/getSubnetPool:getSubnetPool": ({ name }) => ({ id: `pool-${String(name)}` }),
  "openstack:networking/getSubnet:getSubnet": ({ cidr }) => ({
    id: `subnet-${String(cidr)}`,
    ipv6AddressMode: "slaac",
    allocationPools: [{ start: "10.20.0.100", end: "10.20.0.200" }],
  }),
};

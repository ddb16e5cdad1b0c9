import { isWide } from "../../settings/admin-networks";
import { ingressPorts } from "../../settings/ports";
import { firewallRuleType } from "../resource-types";
import type { ResourceState } from "./plan";

/**
 * Returns what a resource opens to everyone, except for the ingress ports. Two equal strings mean the same opening. The
 * settings refuse networks that count as "everyone" for administrators.
 */
export function openings(type: string, { inputs }: ResourceState): string[] {
  const {
    direction,
    protocol,
    portRangeMin,
    portRangeMax,
    remoteIpPrefix,
    remoteGroupId,
    remoteAddressGroupId,
    portSecurityEnabled,
    protocolPort,
    allowedCidrs,
  } = inputs;
  switch (type) {
    case firewallRuleType: {
      const fromAll =
        remoteIpPrefix === undefined || remoteIpPrefix === ""
          ? remoteGroupId === undefined && remoteAddressGroupId === undefined
          : isWideNetwork(remoteIpPrefix);
      const isIngress = protocol === "tcp" && portRangeMin === portRangeMax && isIngressPort(portRangeMin);
      // it has no ports, and IPv6 does not work without it
      const isIcmp = protocol === "ipv6-icmp";
      return direction === "ingress" && fromAll && !isIngress && !isIcmp
        ? [[protocol, portRangeMin, portRangeMax].join()]
        : [];
    }
    case "openstack:loadbalancer/listener:Listener": {
      const fromAll = !Array.isArray(allowedCidrs) || allowedCidrs.length === 0 || allowedCidrs.some(isWideNetwork);
      const isIngress = protocol !== "UDP" && isIngressPort(protocolPort);
      return fromAll && !isIngress ? [String(protocolPort)] : [];
    }
    case "openstack:networking/port:Port":
    case "openstack:networking/network:Network":
      return portSecurityEnabled === false ? ["no port security"] : [];
    default:
      return [];
  }
}

function isWideNetwork(network: unknown): boolean {
  return typeof network === "string" && network.includes("/") && isWide(network);
}

function isIngressPort(port: unknown): boolean {
  return ingressPorts.some((one) => one === port);
}

// Pulumi's types and names of the resources that several folders look for in the state or in a plan.

/** An OpenStack server. */
export const serverType = "openstack:compute/instance:Instance";

/** A rule of a security group. */
export const firewallRuleType = "openstack:networking/secGroupRule:SecGroupRule";

/** A command that runs a verb of ops/main.ts. */
export const commandType = "command:local:Command";

/** An overlay network of the swarm. */
export const overlayNetworkType = "docker:index/network:Network";

/** Suffix of the logical name of the resource that initializes the swarm. The cluster's name comes before it. */
export const initSuffix = "-managers-init";

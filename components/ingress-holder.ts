import type * as command from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { ingressFiles } from "../cloudinit/ingress";
import type { Settings } from "../settings/schema";
import type { IngressSpec, Repairs } from "../settings/specs";
import { virtualAddressOf } from "./manager-node";
import type { ClusterPlan } from "./plan";
import { createSwarmCommand } from "./swarm-command";

export interface IngressHolderArgs {
  readonly settings: Settings;
  readonly plan: ClusterPlan;
  /** The parts of the swarm that this update repairs. A rebuilt manager has the files of its first boot. */
  readonly repairs: Repairs;
  /** Access to the cluster; secret. */
  readonly access: pulumi.Input<string>;
}

/**
 * Makes a manager hold the virtual ingress address. The resource counts as created when exactly one manager holds the
 * address and Traefik answers there. Managers that already run get the files that new ones get in their user data, so
 * that keepalived starts after an edit of `ingressMode` and knows the managers that were added.
 *
 * @returns undefined if the ingress mode has no virtual address.
 */
export function createIngressHolder(
  name: string,
  { settings, plan, repairs, access }: IngressHolderArgs,
  opts: pulumi.CustomResourceOptions,
): command.local.Command | undefined {
  if (settings.ingressMode !== "vip") return undefined;
  const { managers, vip, ipv6 } = plan.addresses;
  const spec: IngressSpec = {
    vip,
    ...(ipv6 === undefined ? {} : { ipv6: ipv6.vip }),
    managers: plan.managers.map((planned) => ({
      name: planned.place.name,
      files: ingressFiles(
        { name: planned.place.name, address: planned.address, managers },
        virtualAddressOf(plan, planned),
      ),
    })),
    deadlineSeconds: settings.deadlines.stackReadyMinutes * 60,
  };
  const [repair] = plan.managers.flatMap(({ place }) => repairs.nodes.get(place.name) ?? []);
  return createSwarmCommand(name, { create: "hold-ingress", access, spec: { ...spec }, repair }, opts);
}

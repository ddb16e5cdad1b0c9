import { isInside } from "../connection/managers";
import { OperationError } from "../errors";
import { isJudged, ownInvocation } from "../guard/invocation";
import { firewallRuleType } from "../resource-types";
import type { StateResource } from "../stack-state/state";
import type { Preparation } from "./preparation";

/**
 * Refuses an update while SSH stays closed. It would change the cloud, and then time out waiting for the managers.
 *
 * The update that closes SSH is allowed, because Pulumi deletes the firewall's rules last. The autoscaler's service is
 * allowed, because it runs inside the firewall. `pulumi destroy` is allowed, because it needs no login.
 *
 * @throws OperationError that says how to open SSH.
 */
export async function refuseClosedSsh({
  closesSsh = false,
  state,
  environment,
}: Pick<Preparation, "closesSsh" | "state" | "environment">): Promise<void> {
  if (!closesSsh || state.some(opensSsh) || isInside(environment)) return;
  if (!isJudged(await ownInvocation())) return;
  throw new OperationError(
    "settings.adminCidrs: [] closes SSH, but an update needs it. Nothing was changed. Add this machine's network and " +
      "run the update. Then empty the list and run another update to close SSH again.",
  );
}

function opensSsh({ type, inputs = {} }: StateResource): boolean {
  return type === firewallRuleType && inputs["portRangeMin"] === 22 && inputs["remoteIpPrefix"] !== undefined;
}

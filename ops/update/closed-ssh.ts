import { isInside } from "../connection/managers";
import { OperationError } from "../errors";
import { isJudged, readInvocation } from "../guard/invocation";
import { findPulumi } from "../pulumi/find-pulumi";
import { firewallRuleType } from "../resource-types";
import type { StateResource } from "../stack-state/state";
import type { Preparation } from "./preparation";

/**
 * Refuses an update that cannot log in, because SSH is closed and stays closed. It would change the cloud, and then wait
 * for the managers until it fails. The update that closes SSH runs, because Pulumi deletes the firewall's rules last. So
 * do the autoscaler's service, which is inside the firewall, and a destruction, which needs no login.
 *
 * @throws OperationError that says how to open SSH.
 */
export async function refuseClosedSsh({
  closesSsh = false,
  state,
  environment,
}: Pick<Preparation, "closesSsh" | "state" | "environment">): Promise<void> {
  if (!closesSsh || state.some(opensSsh) || isInside(environment)) return;
  if (!isJudged(readInvocation((await findPulumi(process.ppid))?.args ?? []))) return;
  throw new OperationError(
    "settings.adminCidrs: [] closes SSH, but an update needs it. Nothing was changed. Add this machine's network and " +
      "run the update. Then empty the list and run another update to close SSH again.",
  );
}

function opensSsh({ type, inputs = {} }: StateResource): boolean {
  return type === firewallRuleType && inputs["portRangeMin"] === 22 && inputs["remoteIpPrefix"] !== undefined;
}

import { isDeepStrictEqual } from "node:util";
import type { ServiceSpec } from "dockerode";
import type { ClusterAccess } from "../../settings/outputs";
import type { RegistryLogins } from "../../settings/registries";
import type { DockerNode } from "../connection/docker";
import { withManagers, type Managers } from "../connection/managers";
import { messageOf, OperationError } from "../errors";
import { deployStack, waitForStack } from "../swarm/deploy-stack";
import { loginFor } from "../swarm/registry-logins";
import { changeService, listServices, listStackServices, listStackTasks, type SwarmService } from "../swarm/services";
import { removeUnusedFiles, stackFiles } from "../swarm/stack-files";
import { deployedText, stackText } from "../swarm/stack-images";
import { descriptionOf, type Application } from "./application";
import { parseCompose } from "./compose";
import { changedModes } from "./modes";
import { silentNfsServers } from "./nfs";
import { isChangedByHand, readDescription, recordDescription, servicesComment } from "./record";
import { removeApplication } from "./remove";
import { settleSeconds, watchNewTasks } from "./settle";
import { takenNames } from "./traefik-names";

export interface DeployOptions {
  /** Deadline in seconds for all services to run. */
  readonly deadlineSeconds: number;
  readonly logins: RegistryLogins;
}

/**
 * Deploys an application and waits until all of its services run.
 *
 * @returns the names of its services.
 * @throws OperationError when another stack has the same names in Traefik, a service would get another mode, or an NFS
 *   server does not answer; then nothing was deployed.
 * @throws OperationError when a service does not run in time, with the errors of its tasks and the end of its log. Then
 *   the swarm runs again what it ran before.
 */
export async function deployApplication(
  access: ClusterAccess,
  application: Application,
  { deadlineSeconds, logins }: DeployOptions,
): Promise<readonly string[]> {
  const { name, compose, values } = application;
  const parsed = parseCompose(compose);
  const spec = { name, deadlineSeconds };
  const secretKey = access.privateKey;
  const { hash } = stackText(name, stackFiles(name, compose, values, secretKey).compose);
  return withManagers(access, async (managers) => {
    const taken = takenNames(name, parsed, await managers.use(listServices));
    if (taken.length > 0)
      throw new OperationError(
        `stack ${name}: ${taken.join("; ")}. Nothing was deployed; change this name or rule in the labels, see docs/services.md.`,
      );
    const before = await managers.use((manager) => listStackServices(manager, name));
    const changed = changedModes(name, parsed, before);
    if (changed.length > 0) throw new OperationError(`stack ${name}: ${changed.join("; ")}. Nothing was deployed.`);
    const silent = await managers.use((manager) => silentNfsServers(manager, parsed));
    if (silent.length > 0)
      throw new OperationError(`stack ${name}: ${silent.join("; ")}. Nothing was deployed; see docs/storage.md.`);
    const former = await managers.use((manager) => readDescription(manager, name));
    const listUnready = await managers.use((manager) => watchNewTasks(manager, name));
    const isForced = isChangedByHand(former, before);
    try {
      const deployed = { name, deadlineSeconds: deadlineSeconds + settleSeconds, isForced, secretKey, listUnready };
      await deployStack(access, deployed, compose, values, logins);
    } catch (error) {
      const logs = await managers.use((manager) => readFailedLogs(manager, name)).catch(messageOf);
      const end = await rollBack(access, managers, { spec, hash, before, description: former, logins }).catch(
        (failure: unknown) => `the deploy could not be undone: ${messageOf(failure)}`,
      );
      throw new OperationError([messageOf(error), logs, `stack ${name}: ${end}`].filter(Boolean).join("\n"));
    }
    const after = await managers.use((manager) => listStackServices(manager, name));
    const description = descriptionOf(application, secretKey) + servicesComment(after);
    await managers.use((manager) => recordDescription(manager, name, description));
    return after.map(({ Spec }) => Spec.Name).sort();
  });
}

/** What an application was before a deploy. */
interface PreviousVersion {
  readonly spec: { readonly name: string; readonly deadlineSeconds: number };
  /** Hash of the text whose deploy has failed. */
  readonly hash: string;
  readonly before: readonly SwarmService[];
  readonly description: string;
  readonly logins: RegistryLogins;
}

/** Lets the swarm run what it ran before a deploy that failed. @returns a sentence about it for the error message. */
async function rollBack(
  access: ClusterAccess,
  managers: Managers,
  { spec, hash, before, description, logins }: PreviousVersion,
): Promise<string> {
  const { name, deadlineSeconds } = spec;
  const now = await managers.use((manager) => listStackServices(manager, name));
  const known = new Set([hash, ...before.map(deployedText)]);
  if (now.some((service) => !known.has(deployedText(service))))
    return "nothing was undone, because somebody else has deployed the stack in the meantime.";
  if (before.length === 0) {
    await removeApplication(access, name, deadlineSeconds);
    return now.length === 0 ? "nothing was deployed." : "the new stack was removed. Its volumes remain.";
  }
  const isChanged = now.length !== before.length || changedServices(before, now).length > 0;
  if (isChanged) {
    await managers.use((manager) => restoreServices(manager, name, before, logins));
    await waitForStack(managers, spec, "run its previous version");
  }
  await managers.use(async (manager) => {
    await removeUnusedFiles(manager, name);
    await recordDescription(manager, name, description);
  });
  return isChanged ? "the previous version runs again." : "nothing was changed.";
}

/**
 * Gives all services of a stack the specification that they had, removes new services and creates removed ones.
 * Networks that the deploy has created stay, as with Docker's own client.
 */
async function restoreServices(
  manager: DockerNode,
  stack: string,
  before: readonly SwarmService[],
  logins: RegistryLogins,
): Promise<void> {
  const now = await listStackServices(manager, stack);
  const added = now.filter(({ Spec }) => !before.some((old) => old.Spec.Name === Spec.Name));
  for (const { ID } of added) await manager.api.getService(ID).remove();
  for (const { Spec } of changedServices(before, now)) {
    const login = loginFor(Spec.TaskTemplate.ContainerSpec?.Image ?? "", logins);
    const current = now.find((one) => one.Spec.Name === Spec.Name);
    if (current !== undefined) await changeService(manager, current.ID, () => Spec, login);
    else await manager.api.createService(login ?? {}, Spec as unknown as ServiceSpec);
  }
}

/**
 * The services whose specification is another one now, and those that Docker itself has taken back. Until their next
 * update, the latter count as failed.
 */
function changedServices(before: readonly SwarmService[], now: readonly SwarmService[]): readonly SwarmService[] {
  return before.filter(({ Spec, Version }) => {
    const current = now.find((one) => one.Spec.Name === Spec.Name);
    const isTakenBack =
      current?.Version.Index !== Version.Index && current?.UpdateStatus?.State?.startsWith("rollback") === true;
    return isTakenBack || !isDeepStrictEqual(current?.Spec, Spec);
  });
}

/** Deadline in seconds for the log of a service. Its nodes may not answer. */
const logSeconds = 20;

/** The last lines that each service of a stack with a failed task has written. */
async function readFailedLogs(manager: DockerNode, stack: string): Promise<string> {
  const failed = new Set(
    (await listStackTasks(manager, stack)).flatMap(({ ServiceID, Status }) =>
      Status.State === "failed" ? [ServiceID] : [],
    ),
  );
  const services = (await listStackServices(manager, stack)).filter(({ ID }) => failed.has(ID));
  const logs = services.map(async ({ Spec: { Name } }) => {
    const { stdout, stderr } = await manager.ssh.exec(["docker", "service", "logs", "--raw", "--tail=5", Name], {
      timeoutSeconds: logSeconds,
    });
    return `Log of ${Name}:\n${`${stdout}${stderr}`.trimEnd()}`;
  });
  return (await Promise.all(logs)).join("\n");
}

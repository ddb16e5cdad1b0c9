import type { ClusterAccess } from "../../settings/outputs";
import type { RegistryLogins } from "../../settings/registries";
import type { StackSpec } from "../../settings/specs";
import { compareApiVersions } from "../connection/api-version";
import { retryOnConflict, type DockerNode } from "../connection/docker";
import { answerText, onEveryManager } from "../connection/every-manager";
import { withManagers, type Managers } from "../connection/managers";
import { ExitError, messageOf, OperationError } from "../errors";
import { Pending, waitFor } from "../wait";
import { composeForEngine } from "./compose-for-engine";
import { refuseImages } from "./refuse-engines";
import { isReachable, listNodes, removeUnusedEntries } from "./nodes";
import { usersOfStackNetworks, waitForRemovedNetworks } from "./overlay-networks";
import { runStackDeploy } from "./registry-logins";
import { listStackServices, type SwarmService } from "./services";
import { removeUnusedFiles, createFiles, stackFiles, type FileValues, type SwarmFile } from "./stack-files";
import { isDeployed, resolvedCompose, resolveImages, stackText, type StackText } from "./stack-images";
import { failedRollout, unreadyReason, RolloutError, waitForServices } from "./stack-rollout";

/**
 * The API version of Docker 27. Its client knows `--detach`, and says that it will wait by default one day. Docker
 * 20.10 refuses the flag, and never waits.
 */
const detachApi = "1.46";
/** Deadline in seconds for `docker stack deploy` and `docker stack rm`. They do not wait for tasks. */
const commandSeconds = 300;
/** Seconds for which `docker stack rm` is repeated. */
const removalSeconds = 60;

/** A stack to deploy. */
export interface DeploySpec extends StackSpec {
  /** True to deploy the same text again, which undoes manual changes. Default: false. */
  readonly isForced?: boolean;
  /** Key for the names of its secrets, see `stackFiles`. Default: none. */
  readonly secretKey?: string;
  /** Returns more reasons why services are not ready. Default: none. */
  readonly listUnready?: (manager: DockerNode, services: readonly SwarmService[]) => Promise<readonly string[]>;
}

/**
 * Deploys a Docker stack with its configs and secrets, and waits until all of its tasks run. Does nothing if all
 * services were already deployed from the same text. An image is resolved to a digest only when its reference is new.
 *
 * @param environment contains the values of the secrets.
 * @param logins logins to registries, which the services get for their images.
 * @throws OperationError when Docker gives up the rollout of a service, or when the deadline passes. The message
 *   contains the last error of each task.
 */
export async function deployStack(
  access: ClusterAccess,
  spec: DeploySpec,
  text: string,
  environment: FileValues,
  logins: RegistryLogins = {},
): Promise<void> {
  const { compose, files } = stackFiles(spec.name, text, environment, spec.secretKey);
  const routing = await withManagers(access, async (managers) => {
    await managers.use((manager) =>
      deployIfNew(manager, stackText(spec.name, compose), { files, logins, isForced: spec.isForced }),
    );
    await waitForStack(managers, spec, "run");
    await managers.use((manager) => removeUnusedFiles(manager, spec.name));
    return managers.use(reachableManagers);
  });
  if (spec.route !== undefined)
    await waitForRoute(
      { ...access, managers: access.managers.filter(({ name }) => routing.has(name)) },
      spec,
      spec.route,
    );
}

/**
 * Waits until all services of a stack run that was just deployed.
 *
 * @param goal what the stack should do, as in "stack traefik to run".
 * @throws OperationError as `waitForServices` does.
 */
export async function waitForStack(managers: Managers, spec: DeploySpec, goal: string): Promise<void> {
  const deployed = performance.now();
  await waitForServices(managers, spec, goal, async (manager) => {
    await removeUnusedEntries(manager);
    const services = await listStackServices(manager, spec.name);
    const failures = services.map(failedRollout).filter((why) => why !== undefined);
    if (failures.length > 0) throw new RolloutError(failures.join("; "));
    const reasons = services.map((service) => unreadyReason(service, (performance.now() - deployed) / 1000));
    return [...reasons, ...((await spec.listUnready?.(manager, services)) ?? [])];
  });
}

interface Deployment {
  readonly files: readonly SwarmFile[];
  readonly logins: RegistryLogins;
  readonly isForced: boolean | undefined;
}

/** Deploys the stack, unless its services come from the same text and their last rollout succeeded. */
async function deployIfNew(
  manager: DockerNode,
  text: StackText,
  { files, logins, isForced = false }: Deployment,
): Promise<void> {
  const services = await listStackServices(manager, text.stack);
  if (!isForced && isDeployed(text, services) && !services.some((service) => failedRollout(service) !== undefined))
    return;
  await refuseImages(manager, text.stack, [...text.images.values()]);
  const images = await resolveImages(manager, text, services, logins);
  if (services.length === 0) await waitForRemovedNetworks(manager, text.stack);
  await createFiles(manager, text.stack, files);
  // the images are resolved already; Docker would ask the registry again, and drop the digest if it got no answer
  // (docker/cli#787)
  const flags = ["--prune", "--resolve-image=never", "--compose-file", "-"];
  if (compareApiVersions(manager.apiVersion, detachApi) >= 0) flags.unshift("--detach=true");
  await retryOnConflict(async () =>
    runStackDeploy(manager, [...flags, text.stack], {
      stdin: composeForEngine(resolvedCompose(text, images), manager.apiVersion),
      logins,
      timeoutSeconds: commandSeconds,
    }),
  );
}

/**
 * Returns the names of the managers that are in the swarm. In the first update others may join later. Their Traefik
 * starts after the service, so it knows the route from the beginning.
 */
async function reachableManagers(manager: DockerNode): Promise<ReadonlySet<string>> {
  return new Set((await listNodes(manager)).filter(isReachable).map(({ Description }) => Description?.Hostname ?? ""));
}

/**
 * Waits until Traefik answers on a route on every manager that can be reached. Traefik polls Docker every few seconds,
 * so it does not know a new task immediately.
 */
async function waitForRoute(access: ClusterAccess, spec: StackSpec, route: string): Promise<void> {
  await waitFor(
    { what: `${route} to answer on every manager`, deadlineSeconds: spec.deadlineSeconds, intervalSeconds: 5 },
    () => answersEverywhere(access, route),
  ).catch(async (error: unknown) => {
    throw new OperationError(
      `stack ${spec.name}: ${route} does not answer through Traefik\n${await ingressLogs(access).catch(messageOf)}`,
      { cause: error },
    );
  });
}

async function answersEverywhere(access: ClusterAccess, route: string): Promise<true | Pending> {
  const statusOnly = ["-s", "-o", "/dev/null", "-m", "20", "-w", "%{http_code}"];
  const answers = await onEveryManager(access, ["curl", ...statusOnly, `http://127.0.0.1${route}`]);
  const reached = answers.filter(({ output }) => output !== undefined);
  const good = reached.length > 0 && reached.every(({ output }) => output === "200");
  return good ? true : new Pending(answers.map((answer) => answerText(answer)).join(", "));
}

/** Returns the last log lines of Traefik and its socket proxy from every manager. */
async function ingressLogs(access: ClusterAccess): Promise<string> {
  const script =
    "for id in $(docker ps --quiet --filter label=com.docker.stack.namespace=traefik); do docker logs --timestamps --tail 10 $id 2>&1; done";
  return (await onEveryManager(access, ["sudo", "sh", "-c", script]))
    .map(({ name, output = "not reachable" }) => `Traefik and its proxy on ${name}:\n${output}`)
    .join("\n");
}

/**
 * Removes a Docker stack from the swarm. Its tasks may end later. Until the swarm has told them to, it refuses to remove
 * their network, so a busy one needs another attempt.
 *
 * @throws OperationError when services of other stacks use its networks. Nothing was removed then.
 * @throws DeadlineError when the swarm still refuses after a minute, with its reason.
 */
export async function removeStack(access: ClusterAccess, { name }: Pick<StackSpec, "name">): Promise<void> {
  await withManagers(access, async (managers) => {
    const users = await managers.use((manager) => usersOfStackNetworks(manager, name));
    if (users.length > 0)
      throw new OperationError(`stack ${name}: ${users.join("; ")}; remove or change these services first.`);
    await waitFor(
      {
        what: `Docker to remove the stack ${name}`,
        deadlineSeconds: removalSeconds,
        isFinal: (error) => !(error instanceof ExitError),
      },
      () => managers.use(({ ssh }) => ssh.run(["docker", "stack", "rm", name], { timeoutSeconds: commandSeconds })),
    );
  });
}

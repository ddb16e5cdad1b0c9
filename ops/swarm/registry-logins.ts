import { createHmac } from "node:crypto";
import type { AuthConfigObject } from "dockerode";
import { z } from "zod";
import type { ClusterAccess } from "../../settings/outputs";
import { namedRegistry, type RegistryLogins } from "../../settings/registries";
import type { DockerNode } from "../connection/docker";
import { withManager } from "../connection/managers";
import { isMissing } from "../connection/third-party-errors";
import { ExitError } from "../errors";
import { Pending, waitFor } from "../wait";
import { isJob, listServices, changeService, type SwarmService } from "./services";

const dockerHub = "docker.io";
/** The name of Docker Hub in logins (github.com/docker/cli, cli/config/configfile). */
const dockerHubLogin = "https://index.docker.io/v1/";

/** Returns the registry of an image reference. */
export function registryOf(image: string): string {
  return namedRegistry(image) ?? dockerHub;
}

/** Returns the login for an image, as Docker's API takes it; undefined if there is none. */
export function loginFor(image: string, logins: RegistryLogins): AuthConfigObject | undefined {
  const registry = registryOf(image);
  const { user: username, password } = logins[registry] ?? {};
  return username === undefined || password === undefined
    ? undefined
    : { username, password, serveraddress: registry === dockerHub ? dockerHubLogin : registry };
}

/** Asks the registry of an image for its digest, through the engine of a manager. */
export async function askDistribution(
  { api }: DockerNode,
  image: string,
  logins: RegistryLogins,
): Promise<{ readonly Descriptor: { readonly digest: string } }> {
  const authconfig = loginFor(image, logins);
  return api.getImage(image).distribution(authconfig === undefined ? undefined : { authconfig });
}

/** The configuration with which Docker's client sends the logins. One line. */
export function clientConfig(logins: RegistryLogins): string {
  const auths = Object.entries(logins).map(([registry, { user, password }]) => [
    registry === dockerHub ? dockerHubLogin : registry,
    { auth: Buffer.from(`${user}:${password}`).toString("base64") },
  ]);
  return JSON.stringify({ auths: Object.fromEntries(auths) as unknown });
}

/**
 * Reads the client's configuration from the first line of standard input, and runs the given command with the rest. The
 * client takes a configuration only from a file. This one is in memory, readable by its owner, and exists while the
 * command runs.
 */
const withConfig = `set -eu
umask 077
DOCKER_CONFIG=$(mktemp -d /dev/shm/docker.XXXXXX)
export DOCKER_CONFIG
trap 'rm -r "$DOCKER_CONFIG"' EXIT
trap 'exit 1' HUP INT TERM
IFS= read -r config
printf '%s' "$config" >"$DOCKER_CONFIG/config.json"
"$@"`;

/**
 * Runs `docker stack deploy` on a manager.
 *
 * @param flags arguments of the command.
 * @param logins logins to registries, which the services get.
 * @throws ExitError with the client's message.
 */
export async function runStackDeploy(
  { ssh }: DockerNode,
  flags: readonly string[],
  { stdin, logins, timeoutSeconds }: { stdin: string; logins: RegistryLogins; timeoutSeconds: number },
): Promise<void> {
  const command = ["docker", "stack", "deploy"];
  if (Object.keys(logins).length === 0) {
    await ssh.run([...command, ...flags], { stdin, timeoutSeconds });
    return;
  }
  const { code, stderr } = await ssh.exec(
    ["sh", "-c", withConfig, "sh", ...command, "--with-registry-auth", ...flags],
    { stdin: `${clientConfig(logins)}\n${stdin}`, timeoutSeconds },
  );
  if (code !== 0) throw new ExitError(`${ssh.target.name}: ${command.join(" ")}`, code, stderr);
}

/** By registry, a keyed hash of the login that the services have. It reveals nothing without the key. */
export const givenLogins = z.record(z.string(), z.string());
export type GivenLogins = Readonly<z.output<typeof givenLogins>>;

/** Deadline in seconds for the rollout of a service to end. */
const rolloutSeconds = 600;

/**
 * Gives the services of the swarm the logins that have changed, and takes away those that were removed. No running task
 * restarts: a node needs the login only to pull an image (swarmkit, manager/orchestrator/task.go, IsTaskDirty). Left out
 * are jobs, which an update would run again, and services whose rollout Docker has paused, because it would continue and
 * replace the tasks that still run.
 *
 * @param before the result of the last call.
 * @throws DeadlineError when the rollout of such a service does not end.
 */
export async function logInServices(
  access: ClusterAccess,
  logins: RegistryLogins,
  before: GivenLogins = {},
): Promise<GivenLogins> {
  const given = Object.fromEntries(
    Object.entries(logins).map(([registry, login]) => [
      registry,
      createHmac("sha256", access.privateKey).update(JSON.stringify(login)).digest("hex"),
    ]),
  );
  const isOutdated = (service: SwarmService): boolean => {
    const registry = registryOf(imageOf(service));
    return given[registry] !== before[registry] && !isJob(service);
  };
  await withManager(access, async (manager) => {
    // each update overwrites the version that Docker rolls back to, so running rollouts must end first
    const services = await waitFor(
      { what: "rollouts to end", deadlineSeconds: rolloutSeconds, isFinal: () => true },
      async () => {
        const outdated = (await listServices(manager)).filter(isOutdated);
        const rolling = outdated.filter(({ UpdateStatus }) =>
          /^(updating|rollback_started)$/.test(UpdateStatus?.State ?? ""),
        );
        return rolling.length === 0
          ? outdated
          : new Pending(`Docker updates ${rolling.map(({ Spec }) => Spec.Name).join(", ")}`);
      },
    );
    for (const service of services.filter(({ UpdateStatus }) => UpdateStatus?.State?.endsWith("paused") !== true))
      await changeService(manager, service.ID, (spec) => spec, loginFor(imageOf(service), logins) ?? {}).catch(
        (error: unknown) => {
          // somebody removed it in the meantime
          if (!isMissing(error)) throw error;
        },
      );
  });
  return given;
}

function imageOf({ Spec }: SwarmService): string {
  return Spec.TaskTemplate.ContainerSpec?.Image ?? "";
}

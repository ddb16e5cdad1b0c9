import type { ClusterAccess, ClusterOutputs } from "../../settings/outputs";
import { DockerNode } from "../connection/docker";
import { sendRequest } from "../connection/http";
import { logIn } from "../connection/managers";
import type { SshConnection } from "../connection/ssh";
import { messageOf, OperationError } from "../errors";
import { inTime } from "../wait";
import type { Facts, Missing, PartName, Parts } from "./facts";
import { readCloud } from "./readings/cloud";
import { readManager, type ManagerFacts } from "./readings/managers";
import { readMonitoring, sendTestAlert } from "./readings/monitoring";
import { askRegistries } from "./readings/registries";
import { readSwarm, type SwarmFacts } from "./readings/swarm";
import { planProbes } from "./plan-probes";

/** Deadline in seconds for a connection. */
const connectSeconds = 20;
/** Deadline in seconds for an answer of the ingress address. */
const ingressSeconds = 10;
/** Deadline in seconds for each part as a whole. */
const partSeconds = 60;

export interface GatherOptions {
  /** Selects the cloud. */
  readonly environment: NodeJS.ProcessEnv;
  /** True to send a test alert to Slack. */
  readonly testAlert: boolean;
  /** True to ask the registries, which count such requests and limit them. */
  readonly registries: boolean;
}

/** The cluster does not have this part, or nobody has asked for it. */
class NoSuchPart extends Error {}

/**
 * Reads everything that the checks look at: each manager by one SSH connection, Prometheus by the same, OpenStack's
 * API, and the ingress address. Never throws: a part that does not answer is noted as missing, and the others are read.
 */
export async function gather(outputs: ClusterOutputs, options: GatherOptions): Promise<Facts> {
  const found: { -readonly [P in PartName]?: Parts[P] } = {};
  const missing: { [P in PartName]?: Missing } = {};
  const read = async <P extends PartName>(part: P, reading: () => Promise<Parts[P]>): Promise<Parts[P] | undefined> => {
    try {
      return (found[part] = await inTime(part, partSeconds, reading()));
    } catch (error) {
      missing[part] = { reason: messageOf(error), isFault: !(error instanceof NoSuchPart) };
      return undefined;
    }
  };
  const throughManagers = async (): Promise<void> => {
    const sessions = await Promise.all(outputs.access.managers.map(async (manager) => open(outputs.access, manager)));
    try {
      const manager = anyWithQuorum(sessions);
      const swarm = await read("swarm", async () => readSwarm(await manager));
      const [reports] = await Promise.all([
        Promise.all(sessions.map(async (session) => report(session, outputs, swarm))),
        read("monitoring", async () => readMonitoring(monitoredAmong(sessions, outputs))),
        read("registries", async () => {
          if (!options.registries) throw new NoSuchPart("with --watch, this runs only the first time");
          return askRegistries(await manager, swarm?.services ?? [], outputs.registries);
        }),
        read("testAlert", async () => {
          if (!options.testAlert) throw new NoSuchPart("this runs only with --test-alert");
          return sendTestAlert(monitoredAmong(sessions, outputs), outputs.clusterName);
        }),
      ]);
      found.logins = reports.map(({ name, fault }) => (fault === undefined ? { name } : { name, fault }));
      found.managers = reports.flatMap(({ facts }) => facts ?? []);
    } finally {
      for (const { ssh } of sessions) ssh?.close();
    }
  };
  await Promise.all([
    throughManagers(),
    read("ingress", async () => askIngress(outputs.ingressAddress)),
    read("cloud", async () => readCloud(outputs.clusterName, options.environment)),
  ]);
  return { ...found, outputs, missing, now: Date.now() };
}

/** A manager, as far as it answers. */
interface Session {
  readonly name: string;
  readonly ssh?: SshConnection;
  readonly docker?: DockerNode;
  /** Why SSH or Docker does not answer. */
  readonly fault?: string;
}

async function open(access: ClusterAccess, manager: ClusterAccess["managers"][number]): Promise<Session> {
  const { name } = manager;
  try {
    const ssh = await logIn(access, manager, connectSeconds);
    return await inTime("Docker", connectSeconds, DockerNode.open(ssh)).then(
      (docker) => ({ name, ssh, docker }),
      (error: unknown) => ({ name, ssh, fault: messageOf(error) }),
    );
  } catch (error) {
    return { name, fault: messageOf(error) };
  }
}

/** The first manager that can answer questions about the swarm. */
async function anyWithQuorum(sessions: readonly Session[]): Promise<DockerNode> {
  const managers = sessions.flatMap(({ docker }) => docker ?? []);
  if (managers.length === 0) throw new OperationError("no manager answers.");
  return Promise.any(managers.map(async (docker) => docker.api.swarmInspect().then(() => docker)));
}

interface Report {
  readonly name: string;
  readonly facts?: ManagerFacts;
  readonly fault?: string | undefined;
}

/** Asks a manager about itself, whether Docker runs there or not. */
async function report(
  { name, ssh, fault }: Session,
  outputs: ClusterOutputs,
  swarm: SwarmFacts | undefined,
): Promise<Report> {
  if (ssh === undefined) return { name, fault };
  return readManager(ssh, planProbes(outputs, swarm, name)).then(
    (facts) => ({ name, facts, fault }),
    (error: unknown) => ({ name, fault: fault ?? messageOf(error) }),
  );
}

/** The managers that run Prometheus. @throws Error if the cluster has none, or none answers. */
function monitoredAmong(sessions: readonly Session[], { nodes, stacks }: ClusterOutputs): readonly SshConnection[] {
  if (stacks?.["monitoring"] === undefined) throw new NoSuchPart("the cluster has no `monitoring`");
  const names = new Set(nodes.filter(({ labels }) => labels?.["monitoring"] === "true").map(({ name }) => name));
  const found = sessions.flatMap(({ name, ssh }) => (names.has(name) && ssh !== undefined ? [ssh] : []));
  if (found.length === 0) throw new OperationError("no manager that runs Prometheus answers.");
  return found;
}

async function askIngress(address: string | undefined): Promise<Parts["ingress"]> {
  if (address === undefined) throw new NoSuchPart("the cluster has no ingress address");
  const url = new URL(`http://${address}/.well-known/swarm-ingress`);
  return sendRequest(url, { method: "GET", timeoutSeconds: ingressSeconds }).then(({ status }) => status, messageOf);
}

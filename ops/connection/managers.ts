import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterAccess } from "../../settings/outputs";
import { comesOf, ConnectionLostError, messageOf, NoManagersError, OperationError, UnreachableError } from "../errors";
import { Pending, waitFor } from "../wait";
import { DockerNode } from "./docker";
import { SshConnection } from "./ssh";
import { isRefusal, isTransient } from "./third-party-errors";

type Manager = ClusterAccess["managers"][number];

/** True if the program runs in the cluster's network, as the autoscaler's service does. */
export function isInside(environment: NodeJS.ProcessEnv): boolean {
  return environment["SWARM_INSIDE"] === "true";
}

/**
 * Logs in on a manager, whether Docker runs there or not. It connects to the floating IP, or inside the cluster's
 * network, where floating IPs may not be reachable, to the fixed address.
 */
export async function logIn(access: ClusterAccess, manager: Manager, connectSeconds?: number): Promise<SshConnection> {
  const host = isInside(process.env) ? (manager.address ?? manager.host) : manager.host;
  return SshConnection.open({
    ...manager,
    host,
    user: access.user,
    privateKey: access.privateKey,
    ...(connectSeconds === undefined ? {} : { connectSeconds }),
  });
}

/** Logs in on a manager and connects to its Docker Engine. */
export async function openManager(
  access: ClusterAccess,
  manager: Manager,
  connectSeconds?: number,
): Promise<DockerNode> {
  const ssh = await logIn(access, manager, connectSeconds);
  try {
    return await DockerNode.open(ssh);
  } catch (error) {
    ssh.close();
    throw error;
  }
}

/** How long to wait for a manager. */
export interface ManagerDeadlines {
  /** Seconds until one of the managers must answer. 0: each manager is tried once. */
  readonly managerSeconds: number;
  /** Timeout in seconds for each connection. */
  readonly connectSeconds?: number;
  /** What is waited for, in messages. Default: "a manager that answers". */
  readonly what?: string;
}

/** Long enough for an election. It takes up to 20 seconds, and more if the host is busy booting other servers. */
const defaultDeadlines: ManagerDeadlines = { managerSeconds: 180 };
/**
 * For queries such as `swarmctl cluster status`: each manager is tried once. A handshake under emulation took 5
 * seconds.
 */
export const tryOnce: ManagerDeadlines = { managerSeconds: 0, connectSeconds: 20 };

/** Seconds to wait after a transient error. */
const pauseSeconds = 2;

/**
 * A connection to one of the managers: the first one that answers and has a quorum. After an error it connects again,
 * possibly to another manager.
 */
export class Managers {
  private current: DockerNode | undefined;

  constructor(
    private readonly access: ClusterAccess,
    private readonly find = firstThatAnswers,
    private readonly deadlines: ManagerDeadlines = defaultDeadlines,
  ) {}

  /**
   * Runs an action on a manager. After a transient error it runs the action again, on any manager that answers, so the
   * action must be idempotent.
   *
   * @throws OperationError when there are no managers, or when none answers in time, with the reason of each; and any
   *   other error of the action. An UnreachableError keeps the connection open: callers that wait for a booting node
   *   try again every few seconds, and new SSH handshakes would keep the managers busy.
   */
  async use<T>(action: (manager: DockerNode) => Promise<T>): Promise<T> {
    let deadline: number | undefined;
    for (;;) {
      this.current ??= await this.connect();
      try {
        return await action(this.current);
      } catch (error) {
        if (comesOf(error, UnreachableError)) throw error;
        this.close();
        deadline ??= performance.now() + this.deadlines.managerSeconds * 1000;
        if (!isTransient(error) || performance.now() >= deadline)
          throw isRefusal(error) ? new OperationError("Docker refused the request", { cause: error }) : error;
        await sleep(pauseSeconds * 1000);
      }
    }
  }

  close(): void {
    this.current?.close();
    this.current = undefined;
  }

  private async connect(): Promise<DockerNode> {
    const { managerSeconds, connectSeconds, what = "a manager that answers" } = this.deadlines;
    const tryEach = (): Promise<DockerNode | Pending> => this.find(this.access, connectSeconds);
    if (managerSeconds > 0)
      return waitFor(
        {
          what,
          deadlineSeconds: managerSeconds,
          // a manager usually answers immediately, so report the reason for a delay at once
          firstProgressSeconds: 0,
          isFinal: (error) => comesOf(error, NoManagersError),
        },
        tryEach,
      );
    const node = await tryEach();
    if (node instanceof Pending) throw new OperationError(`no manager answers: ${node.reason}`);
    return node;
  }
}

/** Runs an action with a connection to the managers, and closes the connection afterwards. */
export async function withManagers<T>(
  access: ClusterAccess,
  action: (managers: Managers) => Promise<T>,
  deadlines?: ManagerDeadlines,
): Promise<T> {
  const managers = new Managers(access, firstThatAnswers, deadlines);
  try {
    return await action(managers);
  } finally {
    managers.close();
  }
}

/** Runs one action on a manager, and closes the connection afterwards. */
export async function withManager<T>(
  access: ClusterAccess,
  action: (manager: DockerNode) => Promise<T>,
  deadlines?: ManagerDeadlines,
): Promise<T> {
  return withManagers(access, (managers) => managers.use(action), deadlines);
}

/**
 * Seconds after which the next manager is tried as well. A dead server does not refuse a connection, it just never
 * answers.
 */
const headStartSeconds = 5;

/**
 * Tries the managers in order, the next one as soon as one fails or is slow, and returns the first that answers.
 *
 * @throws NoManagersError when the list of managers is empty.
 */
async function firstThatAnswers(access: ClusterAccess, connectSeconds?: number): Promise<DockerNode | Pending> {
  if (access.managers.length === 0)
    throw new NoManagersError(
      "managers: the list is empty; run `pulumi up`, which writes it to the stack's output `cluster`.",
    );
  const reasons: string[] = [];
  return new Promise((resolve) => {
    let [begun, taken] = [0, false];
    const tryNext = (): void => {
      const candidate = access.managers[begun];
      if (candidate === undefined || taken) return;
      begun += 1;
      const slow = setTimeout(tryNext, headStartSeconds * 1000);
      openWithQuorum(access, candidate, connectSeconds).then(
        (node) => {
          clearTimeout(slow);
          if (taken) {
            node.close();
            return;
          }
          taken = true;
          resolve(node);
        },
        (error: unknown) => {
          clearTimeout(slow);
          const reason = messageOf(error);
          // errors of the connection name the manager, those of Docker do not
          reasons.push(error instanceof ConnectionLostError ? reason : `${candidate.name}: ${reason}`);
          if (reasons.length === access.managers.length) resolve(new Pending(reasons.join("; ")));
          else tryNext();
        },
      );
    };
    tryNext();
  });
}

async function openWithQuorum(
  access: ClusterAccess,
  candidate: Manager,
  connectSeconds: number | undefined,
): Promise<DockerNode> {
  const node = await openManager(access, candidate, connectSeconds);
  try {
    // a manager without a quorum answers GET /info, but not this request
    await node.api.swarmInspect();
    return node;
  } catch (error) {
    node.close();
    throw error;
  }
}

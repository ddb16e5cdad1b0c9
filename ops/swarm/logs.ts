import { z } from "zod";
import type { ClusterOutputs } from "../../settings/outputs";
import { ForwardAgent } from "../connection/forward-agent";
import { sendRequest } from "../connection/http";
import { logIn } from "../connection/managers";
import { OperationError } from "../errors";

/** Port of the store on its manager. */
const storePort = 9428;
const connectSeconds = 20;
/** A search through all that is stored reads the whole disk. */
const answerSeconds = 120;

/** The lines to search for. */
export interface LogSearch {
  /** Full name of a service. Without it, the journal of `node`. */
  readonly service?: string;
  readonly node?: string | undefined;
  /** Name of a systemd unit, e.g. "docker" or "docker.service". */
  readonly unit?: string | undefined;
  /** A duration such as "1h30m", or a time such as "2026-01-31T12:00:00Z". */
  readonly since?: string | undefined;
  /** Maximum number of lines; the newest are returned. */
  readonly lines: number;
}

const storedLine = z.object({
  _time: z.string(),
  _msg: z.string(),
  node: z.string(),
  container: z.string().optional(),
  unit: z.string().optional(),
});
export type StoredLine = z.output<typeof storedLine>;

/** The parts of a cluster's outputs that give access to its store. */
export type LogAccess = Pick<ClusterOutputs, "access"> & { readonly logs: NonNullable<ClusterOutputs["logs"]> };

/**
 * Searches the store, also for lines of containers and nodes that no longer exist.
 *
 * @returns the lines, oldest first.
 * @throws OperationError when the manager with the store, or the store itself, does not answer.
 */
export async function searchLogs({ access, logs }: LogAccess, search: LogSearch): Promise<StoredLine[]> {
  // the store treats a limit of 0 as unlimited
  if (search.lines === 0) return [];
  const manager = access.managers.find(({ name }) => name === logs.node);
  if (manager === undefined)
    throw new OperationError(`${logs.node}: stores the logs, but is no longer a manager; run \`pulumi up\``);
  const ssh = await logIn(access, manager, connectSeconds);
  try {
    const url = new URL(`http://127.0.0.1:${storePort}/select/logsql/query`);
    url.searchParams.set("query", logsQuery(search));
    const Authorization = `Basic ${Buffer.from(`swarm:${logs.password}`).toString("base64")}`;
    const agent = new ForwardAgent(ssh, storePort);
    const { status, text } = await sendRequest(url, {
      method: "GET",
      headers: { Authorization },
      agent,
      timeoutSeconds: answerSeconds,
    });
    if (status !== 200) throw new OperationError(`the store on ${logs.node} answers ${status}: ${text.slice(0, 300)}`);
    // an agent that gets no answer sends its lines again
    return [...new Set(text.split("\n"))].filter(Boolean).map((line) => storedLine.parse(JSON.parse(line)));
  } finally {
    ssh.close();
  }
}

/** Writes a search in the store's language, https://docs.victoriametrics.com/victorialogs/logsql/. */
export function logsQuery({ service, node, unit, since, lines }: LogSearch): string {
  const fields = {
    ...(service === undefined ? {} : { service }),
    ...(node === undefined ? {} : { node }),
  };
  const filters = [
    `{${Object.entries(fields)
      .map(([field, value]) => `${field}=${JSON.stringify(value)}`)
      .join(",")}}`,
    ...(service === undefined && unit === undefined ? ["unit:*"] : []),
    // lines that belong to no unit have the name of their program instead, e.g. "kernel"
    ...(unit === undefined ? [] : [`unit:in(${JSON.stringify(unit)},${JSON.stringify(`${unit}.service`)})`]),
    ...(since === undefined ? [] : [`_time:${since.includes("T") ? ">=" : ""}${since}`]),
  ];
  const newest = `sort by (_time desc) limit ${lines}`;
  return `${filters.join(" ")} | ${newest} | sort by (_time) | fields _time, _msg, node, container, unit`;
}

import type { ClusterAccess } from "../../settings/outputs";
import { quote } from "../connection/quote";
import { logIn, withManager } from "../connection/managers";
import { messageOf, OperationError } from "../errors";
import { listNodes } from "../swarm/nodes";
import { backupCandidates, platformName } from "./turn";

/** Deadline in seconds for a verb of the service: a backup of some megabytes, on an emulated manager. */
const verbSeconds = 600;

/**
 * Lets the service make a backup now, on a manager that may do it.
 *
 * @returns its name.
 * @throws OperationError while the quorum has no margin.
 */
export async function makeBackup(access: ClusterAccess): Promise<string> {
  const names = await withManager(access, async (manager) => {
    const nodes = await listNodes(manager);
    return backupCandidates(nodes).map((id) => nodes.find(({ ID }) => ID === id)?.Description?.Hostname);
  });
  if (names.length === 0)
    throw new OperationError('the quorum has no margin; see "A manager dies" in docs/runbook.md, then try again.');
  const managers = access.managers.filter(({ name }) => names.includes(name));
  return (await askService({ ...access, managers }, ["run"])).trim();
}

/**
 * Names of the backups, oldest first. Each manager may have its own directory, so it asks all of them.
 *
 * @param verb "list-complete" for only those with Pulumi's state beside them.
 */
export async function listBackups(access: ClusterAccess, verb: "list" | "list-complete" = "list"): Promise<string[]> {
  const answers = await Promise.allSettled(access.managers.map((manager) => askManager(access, manager, [verb])));
  const lists = answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
  if (lists.length === 0)
    throw failedEverywhere(
      answers.flatMap((answer) => (answer.status === "rejected" ? [answer.reason as unknown] : [])),
    );
  return [...new Set(lists.flatMap((list) => list.split("\n")))].filter((name) => name !== "").sort();
}

/** Content of a backup, encrypted. @throws OperationError if there is none of this name. */
export async function readBackup(access: ClusterAccess, name: string): Promise<string> {
  const content = await askService(access, ["read", name]);
  if (content === "") throw new OperationError(`${name}: no such backup; \`swarmctl backup ls\` lists them.`);
  return content;
}

/**
 * Stores an archive beside a backup. The service encrypts it, because it knows the public keys.
 *
 * @param archive the result of `packArchive`.
 */
export async function attachPlatform(access: ClusterAccess, backup: string, archive: Buffer): Promise<void> {
  await askService(access, ["attach", backup], archive.toString("base64"));
}

/** Content of the archive beside a backup, encrypted; undefined if there is none. */
export async function readPlatform(access: ClusterAccess, backup: string): Promise<string | undefined> {
  const content = await askService(access, ["read", platformName(backup)]);
  return content === "" ? undefined : content;
}

/** Notes that a backup and the archive with the state were verified now. An alert fires if that was too long ago. */
export async function noteDrill(access: ClusterAccess): Promise<void> {
  await askService(access, ["note-drill"]);
}

/**
 * Runs a verb of the service on one manager after the other, until it prints something.
 *
 * @returns an empty text if it printed nothing on all managers where it succeeded.
 */
async function askService(access: ClusterAccess, words: readonly string[], stdin = ""): Promise<string> {
  const errors: unknown[] = [];
  for (const manager of access.managers) {
    try {
      const answer = await askManager(access, manager, words, stdin);
      if (answer !== "") return answer;
    } catch (error) {
      errors.push(error);
    }
  }
  if (errors.length === access.managers.length) throw failedEverywhere(errors);
  return "";
}

function failedEverywhere(errors: readonly unknown[]): OperationError {
  return new OperationError(`backups: the command failed on every manager: ${errors.map(messageOf).join("; ")}`);
}

/** Runs a verb of the service (agent.ts) on a manager. It also works without a quorum. */
async function askManager(
  access: ClusterAccess,
  manager: ClusterAccess["managers"][number],
  words: readonly string[],
  stdin = "",
): Promise<string> {
  const script =
    "id=$(docker ps --quiet --filter label=com.docker.swarm.service.name=backup_agent | head -n 1)\n" +
    '[ "$id" ] || { echo "the service backup_agent does not run here; check settings.backup, and run: docker service ps backup_agent" >&2; exit 1; }\n' +
    `exec docker exec --interactive "$id" node /agent.cjs ${words.map(quote).join(" ")}`;
  const ssh = await logIn(access, manager);
  try {
    return await ssh.run(["sudo", "sh", "-c", script], { timeoutSeconds: verbSeconds, stdin });
  } finally {
    ssh.close();
  }
}

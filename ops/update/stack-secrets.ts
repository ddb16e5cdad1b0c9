import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { projectName } from "../../settings/schema";
import { LockedError, OperationError } from "../errors";
import { errorLine, runPulumi, type StackPlace } from "../pulumi/run";
import { cleanUpKilledUpdates, lockHolderIn } from "../stack-state/locks";

// Pulumi writes a stack's file in several steps, so it works on temporary files here.

/** Deadline in seconds for a command. The backend can be slow. */
const timeoutSeconds = 300;

/**
 * Returns the text of a stack's file with a new encrypted value. Changes nothing.
 *
 * @param key the full key, e.g. "swarm:slackWebhook".
 */
export async function withSecret(
  place: StackPlace,
  environment: NodeJS.ProcessEnv,
  text: string,
  { key, value }: { readonly key: string; readonly value: string },
): Promise<string> {
  return inTemporaryFolder(async (folder) => {
    const path = join(folder, "config.yaml");
    await writeFile(path, text);
    const args = ["config", "set", "--secret", key, "--config-file", path];
    const { code, stderr } = await runPulumi(place, args, { environment, timeoutSeconds, input: value });
    if (code !== 0) throw new OperationError(`${key}: Pulumi cannot encrypt the value: ${errorLine(stderr)}`);
    return readFile(path, "utf8");
  });
}

/**
 * Encrypts the state of a stack with a new passphrase, in one write. The stack's file stays as it is.
 *
 * @param environment has the old passphrase.
 * @throws LockedError when an update is running. Nothing was changed then.
 */
export async function changeStatePassphrase(
  place: StackPlace,
  environment: NodeJS.ProcessEnv,
  passphrase: string,
  say: (line: string) => void,
): Promise<void> {
  // Pulumi reads the state without the lock, and would overwrite the last steps of an update that ends meanwhile
  await cleanUpKilledUpdates(place.stack, environment["PULUMI_BACKEND_URL"], say);
  await inTemporaryFolder(async (folder) => {
    await writeFile(join(folder, "Pulumi.yaml"), `name: ${projectName}\nruntime: nodejs\n`);
    const args = ["stack", "change-secrets-provider", "passphrase", "--non-interactive", "--cwd", folder];
    const { code, stderr } = await runPulumi(place, args, { environment, timeoutSeconds, input: `${passphrase}\n` });
    if (code === 0) return;
    const holder = lockHolderIn(stderr);
    if (holder !== undefined) throw new LockedError(place.stack, holder);
    throw new OperationError(`stack ${place.stack}: Pulumi cannot change the passphrase: ${errorLine(stderr)}`);
  });
}

async function inTemporaryFolder<T>(action: (folder: string) => Promise<T>): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), "swarm-secrets-"));
  try {
    return await action(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

import { isDeepStrictEqual } from "node:util";
import { OperationError } from "../../ops/errors";
import { readDeployedSettings } from "../../ops/update/deployed-settings";
import { changeStatePassphrase, withSecret } from "../../ops/update/stack-secrets";
import { ciphertextsIn, holdsEncrypted } from "../../settings/encrypted";
import { UsageError } from "../errors";
import type { Cluster } from "../project";
import { readTextInput } from "../read-input";
import { fullKey, parseStackFile, readConfig } from "../stack-file";
import { upCommand } from "../terminal";
import { readNewValue } from "./new-value";
import {
  deployedName,
  refuseLab,
  refuseOtherEncryption,
  storeAndDeploy,
  whenUnlocked,
  type Rotation,
} from "./rotate-setting";
import { decrypt, encrypt, keyOf } from "./stack-cipher";

const serviceKey = fullKey("autoscalerPassphrase");

/**
 * Replaces the passphrase of a stack: in the state, in the stack's file, and by an update in the autoscaler's service
 * and in the settings that Pulumi keeps of the last update. State and file each show by their salt which passphrase
 * they have, so an interrupted rotation continues where it stopped.
 */
export async function rotatePassphrase(rotation: Rotation): Promise<void> {
  const { cluster, terminal } = rotation;
  refuseLab(rotation);
  const fileSalt = saltIn(cluster.text, cluster.file);
  const old = currentPassphrase(terminal.environment);
  const wanted = await readNewValue("passphrase", terminal);
  if (wanted === old)
    throw new UsageError("passphrase: the new one is the one in the environment; keep the old one there for now.");
  const secrets = secretsIn(cluster, keyOf(old, fileSalt) ?? keyOf(wanted, fileSalt));

  const deployed = await whenUnlocked(rotation, () => rotateState(rotation, old, wanted));
  const salt = saltIn(deployed, deployedName);
  const key = keyOf(wanted, salt);
  if (key === undefined)
    throw new OperationError(`stack ${cluster.stack}: somebody else has changed the passphrase at the same time.`);
  const environment = { ...terminal.environment, PULUMI_CONFIG_PASSPHRASE: wanted };
  let text = cluster.text.replace(fileSalt, salt);
  for (const [ciphertext, plain] of secrets) text = text.replaceAll(ciphertext, encrypt(key, plain));
  if (readConfig(text, cluster.file)[serviceKey] !== undefined)
    text = await withSecret(cluster, environment, text, { key: serviceKey, value: wanted });
  await storeAndDeploy(rotation, text, secretKeysIn(deployed), environment);
}

/** Gives the state the new passphrase, unless it has it. @returns the settings of the last update, with its salt. */
async function rotateState({ cluster, terminal }: Rotation, old: string, wanted: string): Promise<string> {
  const environment = { ...terminal.environment, PULUMI_CONFIG_PASSPHRASE: old };
  const deployed = await readDeployedSettings(cluster, environment);
  if (keyOf(wanted, saltIn(deployed, deployedName)) !== undefined) return deployed;
  refuseOtherEncryption(cluster, deployed);
  // Pulumi does not encrypt the settings of the last update again, so the update takes all secrets from the file
  const [own, last] = [readConfig(cluster.text, cluster.file), readConfig(deployed, deployedName)];
  const edited = secretKeysIn(deployed).filter(
    (key) => own[key] === undefined || !isDeepStrictEqual(ciphertextsIn(own[key]), ciphertextsIn(last[key])),
  );
  if (edited.length > 0)
    throw new UsageError(
      `${cluster.file}: the last update had another value of ${edited.join(", ")}; ` +
        `get the current file, or run \`${upCommand(cluster)}\` first.`,
    );
  await changeStatePassphrase(cluster, environment, wanted, (line) => {
    terminal.say(line);
  });
  terminal.say("The state has the new passphrase. If this command fails, run it again with the same two passphrases.");
  return readDeployedSettings(cluster, environment);
}

/** The full keys of the last update's settings whose values depend on the passphrase. */
function secretKeysIn(deployed: string): string[] {
  const config = readConfig(deployed, deployedName);
  return Object.keys(config).filter((key) => key === serviceKey || holdsEncrypted(config[key]));
}

/** Decrypts all secrets in the stack's file. @returns them by their ciphertexts. */
function secretsIn({ text, file }: Cluster, key: Buffer | undefined): ReadonlyMap<string, Buffer> {
  if (key === undefined)
    throw new UsageError(`${file}: the passphrase in the environment is wrong; set the current one.`);
  const entries = Object.entries(readConfig(text, file)).flatMap(([name, value]) =>
    ciphertextsIn(value).map((ciphertext) => {
      const plain = decrypt(key, ciphertext);
      if (plain === undefined || !text.includes(ciphertext))
        throw new UsageError(`${file}: cannot decrypt ${name}; set it again with \`pulumi config set --secret\`.`);
      return [ciphertext, plain] as const;
    }),
  );
  return new Map(entries);
}

function saltIn(text: string, name: string): string {
  const salt = parseStackFile(text, name).get("encryptionsalt");
  if (typeof salt === "string") return salt;
  throw new UsageError(`${name}: no encryptionsalt, so the stack has no passphrase; rotate its key at its provider.`);
}

/** As Pulumi reads it (`readPassphrase` in pkg/secrets/passphrase/manager.go). */
function currentPassphrase(environment: NodeJS.ProcessEnv): string {
  const { PULUMI_CONFIG_PASSPHRASE: given, PULUMI_CONFIG_PASSPHRASE_FILE: file = "" } = environment;
  if (given !== undefined) return given;
  if (file !== "") return readTextInput(file).trim();
  throw new UsageError("PULUMI_CONFIG_PASSPHRASE: not set; set it to the current passphrase.");
}

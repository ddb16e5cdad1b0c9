import { text as readAll } from "node:stream/consumers";
import { z } from "zod";
import { sendRequest } from "../../ops/connection/http";
import { OperationError } from "../../ops/errors";
import { OpenStack } from "../../ops/openstack/client";
import { promptLine } from "../../ops/prompt";
import { serviceClouds, serviceCredential, servicePassphrase } from "../../settings/autoscaler-service";
import { hookUrl } from "../../settings/monitoring";
import { UsageError } from "../errors";
import type { Terminal } from "../terminal";
import type { RotatedSetting } from "./list-keys";

const shapes = {
  passphrase: { schema: servicePassphrase, words: "one line" },
  slackWebhook: { schema: hookUrl, words: "the URL of a hook" },
  deadMansSwitchUrl: { schema: hookUrl, words: "the URL of a hook" },
  autoscalerCloud: { schema: serviceClouds, words: "a clouds.yaml as in docs/autoscaler.md" },
} as const;

/** Reads the new value of a key from standard input. On a terminal it asks, and does not show the answer. */
export async function readNewValue(key: "passphrase" | RotatedSetting, terminal: Terminal): Promise<string> {
  const value = process.stdin.isTTY ? await askFor(key, terminal) : (await readAll(process.stdin)).trim();
  const { schema, words } = shapes[key];
  if (!schema.safeParse(value).success)
    throw new UsageError(`${key}: the new value is ${value === "" ? "empty" : "not allowed"}; use ${words}.`);
  return value;
}

async function askFor(key: keyof typeof shapes, terminal: Terminal): Promise<string> {
  if (key === "autoscalerCloud")
    throw new UsageError("standard input: is a terminal; add `< clouds.yaml` to the command.");
  const ask = async (question: string): Promise<string> =>
    promptLine(question, process.stdin, process.stderr, { isSecret: true }).finally(() => {
      terminal.err("\n");
    });
  const value = await ask(`New ${key}: `);
  // nothing else would find a typing error
  if (key === "passphrase" && value !== "" && value !== (await ask("Repeat it: ")))
    throw new UsageError("passphrase: the two answers differ. Nothing was changed.");
  return value;
}

/** Tries the new value of a setting from this machine. @throws OperationError if it does not work. */
export async function checkSetting(
  setting: RotatedSetting,
  value: string,
  cluster: string,
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const check = setting === "autoscalerCloud" ? checkCredential(value, environment) : checkHook(value, cluster);
  await check.catch((cause: unknown) => {
    throw new OperationError(`${setting}: the check of the new value failed, and nothing was changed`, { cause });
  });
}

async function checkCredential(clouds: string, environment: NodeJS.ProcessEnv): Promise<void> {
  const own = await OpenStack.open(environment);
  const service = await OpenStack.open(environment, serviceCredential(clouds));
  if (service.projectId !== own.projectId)
    throw new OperationError(`the credential is for project ${service.projectId}, not for ${own.projectId}`);
  // Keystone ignores access rules at the login
  await service.request("compute", "/servers/detail?limit=1", z.unknown());
}

const hookSeconds = 30;

async function checkHook(hook: string, cluster: string): Promise<void> {
  // the path is the secret, and the errors of a request and of `new URL` contain it
  if (!URL.canParse(hook)) throw new OperationError("it is not a URL");
  const url = new URL(hook);
  const body = { text: `${cluster}: swarmctl keys rotate tests this hook.` };
  const { status } = await sendRequest(url, { method: "POST", body, timeoutSeconds: hookSeconds }).catch(
    (error: unknown) => {
      throw new OperationError(`${url.origin}: no response`, error instanceof Error ? { cause: error.cause } : {});
    },
  );
  if (status < 200 || status >= 300) throw new OperationError(`${url.origin} answers with status ${status}`);
}

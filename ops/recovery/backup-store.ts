import { AwsClient } from "aws4fetch";
import { OperationError } from "../errors";
import type { Backend } from "../stack-state/backend";
import { openBackend } from "../stack-state/open-backend";

/** Where backups are: texts by name. */
export type BackupStore = Pick<Backend, "list" | "read" | "write" | "remove">;

/** A bucket with an S3 API. */
export interface Bucket {
  /** URL of the bucket, with its name in the path. */
  readonly url: string;
  readonly region: string;
}

/** A folder on this machine. */
export function folderStore(path: string): BackupStore {
  const backend = openBackend(`file://${path}`);
  if (backend === undefined) throw new Error(`${path}: no folder; this is a bug.`);
  return backend;
}

/** Deadline in seconds for a request. */
const answerSeconds = 120;

/**
 * Opens a bucket. AWS's own client, which the program uses elsewhere, is larger than a config of the swarm may be.
 *
 * @param credentials the key, in the format of AWS's shared credentials file.
 */
export function bucketStore({ url, region }: Bucket, credentials: string): BackupStore {
  const ask = requestsTo({ url, region }, credentials);
  return {
    list: async (prefix) => {
      const names: string[] = [];
      for (;;) {
        const last = names.at(-1);
        const query = { "list-type": "2", prefix, ...(last === undefined ? {} : { "start-after": last }) };
        const page = await ask("GET", `?${new URLSearchParams(query).toString()}`);
        // the program chose the names, and none has a character that XML escapes
        names.push(...[...page.matchAll(/<Key>([^<]+)<\/Key>/g)].map(([, name = ""]) => name));
        if (!page.includes("<IsTruncated>true</IsTruncated>")) return names;
      }
    },
    read: (name) => ask("GET", `/${name}`),
    write: async (name, text) => {
      await ask("PUT", `/${name}`, text);
    },
    remove: async (name) => {
      await ask("DELETE", `/${name}`, undefined, [404]);
    },
  };
}

/** Sends a request to a bucket. @returns the text of the answer. */
type Ask = (method: string, path: string, body?: string, accepted?: readonly number[]) => Promise<string>;

function requestsTo({ url, region }: Bucket, credentials: string): Ask {
  const value = (name: string): string => new RegExp(`^${name}\\s*=\\s*(\\S+)`, "m").exec(credentials)?.[1] ?? "";
  const client = new AwsClient({
    accessKeyId: value("aws_access_key_id"),
    secretAccessKey: value("aws_secret_access_key"),
    service: "s3",
    region,
    retries: 3,
  });
  return async (method, path, body, accepted = []) => {
    const response = await client.fetch(`${url}${path}`, {
      method,
      signal: AbortSignal.timeout(answerSeconds * 1000),
      ...(body === undefined ? {} : { body }),
    });
    const text = await response.text();
    if (response.ok || accepted.includes(response.status)) return text;
    throw new OperationError(`${url}${path}: ${method}: ${response.status} ${text.slice(0, 500)}`);
  };
}

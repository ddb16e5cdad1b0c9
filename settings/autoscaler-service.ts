import { parse } from "yaml";
import { z } from "zod";
import type { Fault } from "./errors";
import type { Rule } from "./rule";
import { allowed, fields, pem, text } from "./values";

const bucketWords = `the URL of a bucket as Pulumi takes it, e.g. "s3://states?region=eu-central-1"`;
const repositoryWords = `an image without tag or digest, e.g. "registry.example/swarm-autoscaler": the tag is the program's own`;

/** The autoscaler as a service on the managers. */
export const autoscalerService = fields({
  backendUrl: text(/^s3:\/\/[^\s/?"\\]+(\/[^\s?"\\]*)?(\?[^\s"\\]*)?$/, bucketWords).describe(
    "s3:// URL at which the managers reach the bucket with the stack's state.",
  ),
  image: text(/^[a-z0-9.-]+(:[0-9]+)?(\/[a-z0-9._-]+)*$/, repositoryWords)
    .default("swarm/autoscaler")
    .describe(
      "Name of the image that autoscaler/image/build builds and pushes, without a tag. The program adds the tag.",
    ),
  caCertificates: pem
    .optional()
    .describe("CA certificates (PEM) for OpenStack and the bucket, if their certificates are not from a public CA."),
});
export type AutoscalerServiceSettings = Readonly<z.output<typeof autoscalerService>>;

/** Name of the cloud in the service's clouds.yaml. */
export const serviceCloud = "autoscaler";

/** The part of clouds.yaml that is checked (openstacksdk's configuration format). */
const cloudsSchema = z.strictObject({
  clouds: z.strictObject({
    [serviceCloud]: z.looseObject({
      auth_type: z.literal("v3applicationcredential"),
      // would name a file that the service does not have
      cacert: z.undefined().optional(),
      auth: z.strictObject({
        auth_url: z.string(),
        application_credential_id: z.string(),
        application_credential_secret: z.string(),
      }),
    }),
  }),
});

function isServiceClouds(content: string): boolean {
  try {
    return cloudsSchema.safeParse(parse(content)).success;
  } catch {
    return false;
  }
}

/** The application credential in a clouds.yaml that `serviceClouds` allows. */
export function serviceCredential(content: string): Readonly<Record<"id" | "secret" | "authUrl", string>> {
  const { auth } = cloudsSchema.parse(parse(content)).clouds[serviceCloud];
  return { id: auth.application_credential_id, secret: auth.application_credential_secret, authUrl: auth.auth_url };
}

const cloudsWords =
  `the text of a clouds.yaml with one cloud, "${serviceCloud}", ` +
  "of auth_type v3applicationcredential with auth_url, " +
  "application_credential_id and application_credential_secret, without cacert, " +
  "whose certificates belong in autoscalerService.caCertificates";
export const serviceClouds = z.string(allowed(cloudsWords)).refine(isServiceClouds, allowed(cloudsWords));
export const serviceStateKey = text(
  /^\[default\]\s*\n(?=[\s\S]*^aws_access_key_id\s*=\s*\S+)(?=[\s\S]*^aws_secret_access_key\s*=\s*\S+)/m,
  "the text of AWS's shared credentials file: [default], aws_access_key_id and aws_secret_access_key, a line each",
);
export const servicePassphrase = text(/^\S(.*\S)?$/, "a passphrase, one line");

/** The keys of the configuration that this file is about. */
export const autoscalerServiceShape = {
  autoscalerService: autoscalerService
    .optional()
    .describe(
      "Run the autoscaler as a service on the managers (docs/autoscaler.md). " +
        "Needs autoscale, monitoring, and the secrets autoscalerCloud, autoscalerStateKey and autoscalerPassphrase.",
    ),
  autoscalerCloud: serviceClouds
    .optional()
    .describe("The clouds.yaml of the autoscaler's service, with its application credential. A secret."),
  autoscalerStateKey: serviceStateKey
    .optional()
    .describe(
      "Key with which the autoscaler's service reads and writes the bucket with the state, " +
        "in the format of an AWS credentials file. A secret.",
    ),
  autoscalerPassphrase: servicePassphrase
    .optional()
    .describe("Passphrase of the stack's secrets, for the autoscaler's service. A secret."),
};

/** Keys of the service's secrets. */
export const serviceSecretKeys = ["autoscalerCloud", "autoscalerStateKey", "autoscalerPassphrase"] as const;

type ServiceKey = "autoscalerService" | "autoscale" | "monitoring" | (typeof serviceSecretKeys)[number];

/** Checks the keys that the service depends on, except its secrets: not every reader of the configuration sees them. */
export const serviceHasItsParts: Rule<Record<ServiceKey, unknown>> = (settings, unset) => {
  if (unset.has("autoscalerService")) {
    return serviceSecretKeys
      .filter((key) => settings[key] !== undefined)
      .map((key) => ({
        path: `settings.${key}`,
        problem: "has no effect without settings.autoscalerService; set that too, or remove this key.",
      }));
  }
  if (settings.autoscalerService === undefined) return [];
  return (["autoscale", "monitoring"] as const)
    .filter((key) => unset.has(key))
    .map((key) => ({
      path: "settings.autoscalerService",
      problem:
        `needs settings.${key}, which is not set; ` +
        "set it ({} takes the defaults), or remove settings.autoscalerService.",
    }));
};

/** Faults for each missing secret of the service. */
export function missingServiceSecrets(
  service: AutoscalerServiceSettings | undefined,
  secrets: Partial<Record<(typeof serviceSecretKeys)[number], unknown>>,
): Fault[] {
  if (service === undefined) return [];
  return serviceSecretKeys
    .filter((key) => secrets[key] === undefined)
    .map((key) => ({
      path: `settings.${key}`,
      problem:
        "missing, and settings.autoscalerService needs it; " +
        `run \`pulumi config set --secret swarm:${key}\`, see docs/autoscaler.md.`,
    }));
}

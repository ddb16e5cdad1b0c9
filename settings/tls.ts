import { z } from "zod";
import { certificatePairs } from "./certificate-pairs";
import { isInZone, type DnsSettings } from "./dns";
import type { Fault } from "./errors";
import { dnsName } from "./hosts";
import { hookUrl } from "./monitoring";
import type { Rule } from "./rule";
import { allowed, fields, integer, list, nonEmpty, onOff, pem, text } from "./values";

/** Maximum number of names. All certificates together are one record of the swarm, which raft limits to 1.5 MB. */
const maxNames = 100;

const acme = fields({
  names: list(dnsName, "DNS names")
    .min(1, allowed("at least one DNS name"))
    .max(maxNames, allowed(`${maxNames} DNS names at most; a wildcard certificate is for many`))
    .describe("DNS names of your services. Each name gets its own certificate."),
  email: text(/^[^\s@]+@[^\s@]+$/, "an e-mail address")
    .optional()
    .describe("E-mail address for messages from the certificate authority."),
  directory: text(/^https:\/\/[^\s/]+\/\S*$/, "the https:// URL of an ACME directory")
    .default("https://acme-v02.api.letsencrypt.org/directory")
    .describe("URL of the certificate authority's ACME directory."),
  caCertificates: pem
    .optional()
    .describe("CA certificates (PEM) for the server of this directory, if its certificate is not from a public CA."),
  accountId: nonEmpty
    .optional()
    .describe("Key ID of your account, if the authority requires external account binding."),
  dnsChallenge: onOff
    .default(false)
    .describe(
      "Prove with DNS records that you own the names. The cluster creates the records in dns.zone. Wildcard names need this setting or the secret acmeDnsHook.",
    ),
});
export type AcmeSettings = Readonly<z.output<typeof acme>>;

const vaultCertificates = fields({
  names: list(dnsName, "DNS names")
    .min(1, allowed("at least one DNS name"))
    .max(maxNames, allowed(`${maxNames} DNS names at most; a wildcard certificate is for many`))
    .describe("DNS names of your services, including wildcard names. Each name gets its own certificate."),
});

/** HTTPS for the services. */
const tls = fields({
  acme: acme.optional().describe("Get and renew certificates from a certificate authority."),
  vault: vaultCertificates
    .optional()
    .describe(
      "Get and renew certificates from the cluster's own Vault, for clients that trust its certificate authority (docs/https.md). Needs vault.",
    ),
  redirect: onOff
    .default(true)
    .describe("Redirect HTTP to HTTPS for names that have a certificate. Traefik serves other names over HTTP."),
  hstsDays: integer(0, 730, "days")
    .default(0)
    .describe(
      "Days for which browsers use only HTTPS after a visit (HSTS). 0 turns this off. Browsers remember the value even if you remove it, so set it only when HTTPS has worked for some time.",
    ),
});
export type TlsSettings = Readonly<z.output<typeof tls>>;

const pairWords = "certificates in PEM format, each with its private key, which has no passphrase";
const tlsCertificates = z
  .string(allowed(pairWords))
  .refine((value) => certificatePairs(value) !== undefined, allowed(pairWords));
const acmeAccountKey = text(/^[\w+/=-]+$/, "the HMAC key of the account in base64");

/** The keys of the configuration that this file is about. */
export const tlsShape = {
  tls: tls
    .optional()
    .describe(
      "Serve HTTPS with certificates that clients accept (docs/https.md). Needs tls.acme, tls.vault or the secret tlsCertificates. Without this key, Traefik has only a self-signed certificate.",
    ),
  tlsCertificates: tlsCertificates
    .optional()
    .describe("Your own certificates with their chains and private keys, as one PEM text. A secret."),
  acmeAccountKey: acmeAccountKey
    .optional()
    .describe("HMAC key for tls.acme.accountId, from the certificate authority. A secret."),
  acmeDnsHook: hookUrl
    .optional()
    .describe(
      "URL of a web service that creates DNS records to prove that you own the names (docs/https.md). Wildcard names need it, or tls.acme.dnsChallenge. A secret.",
    ),
};

/** Keys of the secrets. */
export const tlsSecretKeys = ["tlsCertificates", "acmeAccountKey", "acmeDnsHook"] as const;
type TlsSecretKey = (typeof tlsSecretKeys)[number];
type TlsSecrets = Readonly<Record<TlsSecretKey, unknown>>;

interface TlsValues extends TlsSecrets {
  readonly tls: TlsSettings | undefined;
  readonly dns: DnsSettings | undefined;
  readonly vault: unknown;
}

/** Secrets need the settings that they belong to. */
export const tlsSecretsHaveUse: Rule<TlsValues> = (settings, unset) => {
  const isUnused = (key: TlsSecretKey): boolean => settings[key] !== undefined;
  const faults = (keys: readonly TlsSecretKey[], needed: string): Fault[] =>
    keys.filter(isUnused).map((key) => ({
      path: `settings.${key}`,
      problem: `has no effect without settings.${needed}; set that too, or remove this key.`,
    }));
  if (unset.has("tls")) return faults(tlsSecretKeys, "tls");
  if (settings.tls === undefined) return [];
  if (settings.tls.acme === undefined) return faults(["acmeAccountKey", "acmeDnsHook"], "tls.acme");
  return settings.tls.acme.accountId === undefined ? faults(["acmeAccountKey"], "tls.acme.accountId") : [];
};

/** Records that prove names need their zone, and no hook. */
export const dnsChallengeHasServer: Rule<TlsValues> = ({ tls: settings, dns, acmeDnsHook: hook }, unset) => {
  if (settings?.acme?.dnsChallenge !== true) return [];
  const path = "settings.tls.acme.dnsChallenge";
  if (unset.has("dns")) return [{ path, problem: "needs settings.dns; set that too, or remove this key." }];
  const outside = settings.acme.names.filter((name) => dns !== undefined && !isInZone(name, dns.zone));
  return [
    ...(hook === undefined ? [] : [{ path, problem: "has no effect with settings.acmeDnsHook; remove one of them." }]),
    ...outside.map((name) => ({
      path,
      problem: `cannot prove that you own "${name}", which is not in the zone of settings.dns; use settings.acmeDnsHook instead.`,
    })),
  ];
};

/** All names whose certificates the cluster gets and renews by itself. */
export function issuedNames({ acme: issuing, vault: own }: Pick<TlsSettings, "acme" | "vault">): readonly string[] {
  return [...(issuing?.names ?? []), ...(own?.names ?? [])];
}

/** Vault can certify names only if it runs, and only those that no other authority certifies. */
export const vaultCertifiesItsNames: Rule<Pick<TlsValues, "tls" | "vault">> = ({ tls: settings }, unset) => {
  if (settings?.vault === undefined) return [];
  const path = "settings.tls.vault";
  if (unset.has("vault"))
    return [{ path, problem: "needs settings.vault; set that too ({} takes the defaults), or remove this key." }];
  return settings.vault.names
    .filter((name) => settings.acme?.names.includes(name))
    .map((name) => ({
      path: `${path}.names`,
      problem: `${JSON.stringify(name)} is in settings.tls.acme.names too; keep one of them.`,
    }));
};

/** Faults for secrets that are missing. */
export function missingTlsSecrets(settings: TlsSettings | undefined, secrets: Partial<TlsSecrets>): Fault[] {
  if (settings === undefined) return [];
  const { acme: issuing, vault } = settings;
  const missing = (key: TlsSecretKey, by: string): Fault => ({
    path: `settings.${key}`,
    problem: `missing, and ${by} needs it; run \`pulumi config set --secret swarm:${key}\`, see docs/https.md.`,
  });
  if (issuing === undefined)
    return secrets.tlsCertificates === undefined && vault === undefined
      ? [missing("tlsCertificates", "settings.tls without acme and vault")]
      : [];
  const wildcard = issuing.names.find((name) => name.startsWith("*."));
  return [
    ...(issuing.accountId !== undefined && secrets.acmeAccountKey === undefined
      ? [missing("acmeAccountKey", "settings.tls.acme.accountId")]
      : []),
    ...(wildcard !== undefined && secrets.acmeDnsHook === undefined && !issuing.dnsChallenge
      ? [missing("acmeDnsHook", `${JSON.stringify(wildcard)} in settings.tls.acme.names`)]
      : []),
  ];
}

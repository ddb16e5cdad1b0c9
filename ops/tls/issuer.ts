import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { DnsServerSettings } from "../../settings/dns";
import type { CloudAccess } from "../../settings/specs";
import { messageOf } from "../errors";
import {
  afterAttempt,
  factsOf,
  nextName,
  withAuthority,
  afterRefusal,
  afterRenewal,
  type Certificates,
  type Issued,
} from "./certificates";
import { designateProof } from "./designate-proof";
import { hookProof, serverProof, type DnsProof } from "./dns-proof";
import { localConfigs } from "./local-configs";
import { orderCertificate, RateLimitError, type Account } from "./order-certificate";
import { accountKey, seal, unseal } from "./sealing";
import { changeCertificates, readCertificates, storeCertificates } from "./certificate-store";
import { signCertificate, type VaultAuthority } from "./vault-order";

/**
 * The service that gets certificates by ACME or from the cluster's Vault, and renews them. It runs once in the swarm,
 * and keeps all that it knows in a record there, so another manager can continue at any time. components/issuer.ts
 * bundles it into one file.
 */
const {
  SETTINGS_FILE = "/settings.json",
  SECRET_FILE = "/run/secrets/issuer",
  DOCKER_SOCKET = "/var/run/docker.sock",
  LOOK_SECONDS = "5",
} = process.env;

/** Content of the settings file. */
export interface IssuerSettings extends Partial<Pick<Account, "directory" | "email">> {
  /** Names that the ACME directory certifies. */
  readonly names: readonly string[];
  /** Names that Vault certifies. */
  readonly vaultNames?: readonly string[];
  /** Key id of the external account binding. */
  readonly accountId?: string;
  /** The zone of the names, and its server, if names are proven by records there. */
  readonly dns?: { readonly zone: string; readonly server: DnsServerSettings };
}

/** Content of the secret. */
export interface IssuerSecrets {
  /** The cluster's secret for certificates, 32 bytes in hexadecimal. */
  readonly secret: string;
  /** HMAC key of the external account binding. */
  readonly hmacKey?: string;
  readonly dnsHook?: string;
  /** Secret of the DNS server's key. */
  readonly dnsKey?: string;
  /** Access to the zone, if names are proven by records in Designate. */
  readonly designate?: CloudAccess;
  readonly vault?: VaultAuthority;
  /** Variables such as HTTPS_PROXY. A proxy's URL may have a password. */
  readonly proxy?: Readonly<Record<string, string>>;
}

const settings = JSON.parse(readFileSync(SETTINGS_FILE, "utf8")) as IssuerSettings;
const { vaultNames = [], accountId, directory = "", email, dns } = settings;
const names = [...settings.names, ...vaultNames];
const secrets = JSON.parse(readFileSync(SECRET_FILE, "utf8")) as IssuerSecrets;
const { secret, hmacKey, dnsHook, dnsKey, designate, proxy, vault } = secrets;
Object.assign(process.env, proxy);
const dnsProof = proofByDns();
const account: Account = {
  directory,
  privateKey: accountKey(secret).privateKey,
  ...(email === undefined ? {} : { email }),
  ...(accountId === undefined || hmacKey === undefined ? {} : { binding: { kid: accountId, hmacKey } }),
  ...(dnsProof === undefined ? {} : { dnsProof }),
};
const manager = { api: localConfigs(DOCKER_SOCKET) };

/** The way to create DNS records; undefined if names are proven by HTTP. */
function proofByDns(): DnsProof | undefined {
  if (dnsHook !== undefined) return hookProof(dnsHook);
  if (designate !== undefined) return designateProof(designate);
  if (dns === undefined || dnsKey === undefined) return undefined;
  const { address, keyName, algorithm } = dns.server;
  return serverProof({ address, key: { name: keyName, algorithm, secret: dnsKey } }, dns.zone);
}

const authorityOf = (name: string): string => (vaultNames.includes(name) ? "vault" : directory);

/** Without names that are no longer in the settings, and without those whose key another cluster has sealed. */
function ownCertificates({ given, issued }: Certificates): Certificates {
  const own = Object.entries(issued).filter(
    ([name, { pair }]) =>
      names.includes(name) && (pair === undefined || unseal(secret, pair.certificate, pair.key) !== undefined),
  );
  return { given, issued: Object.fromEntries(own.map(([name, one]) => [name, withAuthority(one, authorityOf(name))])) };
}

/** Changes what the record says about a name. */
function changeEntry(
  name: string,
  change: (before: Issued | undefined) => Issued,
): (before: Certificates) => Certificates {
  return (before) => {
    const { given, issued } = ownCertificates(before);
    return { given, issued: { ...issued, [name]: withAuthority(change(issued[name]), authorityOf(name)) } };
  };
}

/** Gets one certificate, if a name needs one. @returns true if another name may need one too. */
async function renewNext(): Promise<boolean> {
  const stored = await readCertificates(manager);
  const own = ownCertificates(stored);
  if (Object.keys(own.issued).length < Object.keys(stored.issued).length)
    await changeCertificates(manager, ownCertificates);
  const name = nextName(own, names, Date.now());
  if (name === undefined) return false;
  await changeCertificates(
    manager,
    changeEntry(name, (issued) => afterAttempt(issued, Date.now())),
  );
  await storeCertificates(manager, changeEntry(name, await order(name)));
  return true;
}

/** Orders a certificate. @returns how that changes what the record says about the name. */
async function order(name: string): Promise<(before: Issued | undefined) => Issued> {
  try {
    const { certificate, privateKey } = await (vault !== undefined && vaultNames.includes(name)
      ? signCertificate(vault, name)
      : orderCertificate(account, name));
    const pair = { certificate, key: seal(secret, certificate, privateKey) };
    say(`${name}: new certificate ${factsOf(certificate).serial}`);
    return () => afterRenewal(pair, Date.now());
  } catch (error) {
    const reason = messageOf(error);
    const until = error instanceof RateLimitError ? error.until : 0;
    say(`${name}: no certificate: ${reason}`);
    return (issued) => afterRefusal(issued ?? afterAttempt(undefined, Date.now()), reason, until);
  }
}

function say(line: string): void {
  process.stderr.write(`issuer: ${line}\n`);
}

async function keepRenewing(): Promise<void> {
  for (;;) {
    const isBusy = await renewNext().catch((error: unknown) => {
      say(messageOf(error));
      return false;
    });
    if (!isBusy) await sleep(Number(LOOK_SECONDS) * 1000);
  }
}

for (const signal of ["SIGTERM", "SIGINT"] as const)
  process.on(signal, () => {
    process.exit(0);
  });
void keepRenewing();

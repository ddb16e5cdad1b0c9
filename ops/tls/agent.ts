import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { CertificatePair } from "../../settings/certificate-pairs";
import { messageOf } from "../errors";
import { factsOf, servedPairs, type Certificates } from "./certificates";
import { localConfigs } from "./local-configs";
import { accountKey, unseal } from "./sealing";
import { readCertificates } from "./certificate-store";
import { challengePath, traefikFile, type HttpsOptions } from "./traefik-file";

/**
 * The service on every manager that gives Traefik its certificates, and answers the certificate authority.
 * components/https.ts bundles it into one file. Settings by environment: see below.
 */
const {
  SETTINGS_FILE = "/settings.json",
  SECRET_FILE = "/run/secrets/secret",
  DOCKER_SOCKET = "/run/docker/docker.sock",
  FOLDER = "/certificates",
  PORT = "9104",
  LOOK_SECONDS = "5",
} = process.env;

const settings = JSON.parse(readFileSync(SETTINGS_FILE, "utf8")) as HttpsOptions;
const secret = readFileSync(SECRET_FILE, "utf8").trim();
const { thumbprint } = accountKey(secret);
const manager = { api: localConfigs(DOCKER_SOCKET) };

/** What Traefik has now. Undefined until the certificates were read once. */
let written: { readonly text: string; readonly certificates: Certificates } | undefined;

/**
 * The certificates that are in the settings, with their private keys. One that was sealed by another cluster is left
 * out.
 */
function pairsOf(certificates: Certificates): CertificatePair[] {
  return servedPairs(certificates, settings.names).flatMap(({ certificate, key }) => {
    const privateKey = unseal(secret, certificate, key);
    return privateKey === undefined ? [] : [{ certificate, privateKey }];
  });
}

/** Writes Traefik's file if it has changed. Traefik sees the old or the new file, never a part of one. */
async function checkCertificates(): Promise<void> {
  const certificates = await readCertificates(manager);
  const pairs = pairsOf(certificates);
  const text = traefikFile(pairs, settings);
  if (text !== written?.text) {
    const unfinished = join(FOLDER, ".unfinished");
    writeFileSync(unfinished, text, { mode: 0o600 });
    renameSync(unfinished, join(FOLDER, "https.yml"));
    say(`Traefik has ${pairs.length} certificates`);
  }
  written = { text, certificates };
}

async function keepLooking(): Promise<void> {
  let last = "";
  for (;;) {
    const next = sleep(Number(LOOK_SECONDS) * 1000);
    const error = await checkCertificates().then(() => "", messageOf);
    if (error !== last) say(error === "" ? "the swarm answers again" : error);
    last = error;
    await next;
  }
}

/** https://prometheus.io/docs/instrumenting/exposition_formats/ */
function metrics(certificates: Certificates): string {
  const of = settings.names.map((name) => ({ name, ...certificates.issued[name] }));
  const facts = servedPairs(certificates, settings.names)
    .map(({ certificate }) => factsOf(certificate))
    .filter(({ names }, index, all) => all.findIndex((other) => other.names[0] === names[0]) === index);
  const metric = (name: string, help: string, rows: (readonly [domain: string | undefined, value: number])[]): string =>
    [
      `# HELP swarm_certificate_${name} ${help}`,
      `# TYPE swarm_certificate_${name} gauge`,
      ...rows.map(([domain = "", value]) => `swarm_certificate_${name}{domain="${domain}"} ${value}`),
      "",
    ].join("\n");
  return [
    metric(
      "start_timestamp_seconds",
      "From when a certificate is valid.",
      facts.map(({ names, start }) => [names[0], start / 1000]),
    ),
    metric(
      "expiry_timestamp_seconds",
      "Until when a certificate is valid.",
      facts.map(({ names, end }) => [names[0], end / 1000]),
    ),
    metric(
      "failures",
      "Attempts to get a certificate that failed since the last success.",
      of.map(({ name, failures = 0 }) => [name, failures]),
    ),
  ].join("");
}

function say(line: string): void {
  process.stderr.write(`certificates: ${line}\n`);
}

createServer(({ url = "" }, response) => {
  const token = url.startsWith(challengePath) ? url.slice(challengePath.length) : "";
  // RFC 8555, section 8.3: only the owner of the account key can use this answer
  if (/^[\w-]+$/.test(token)) response.writeHead(200, { "Content-Type": "text/plain" }).end(`${token}.${thumbprint}`);
  else if (url === "/healthz") response.writeHead(written === undefined ? 503 : 200).end();
  else if (url === "/metrics" && written !== undefined)
    response.writeHead(200, { "Content-Type": "text/plain; version=0.0.4" }).end(metrics(written.certificates));
  else response.writeHead(404).end();
}).listen(Number(PORT));
void keepLooking();
for (const signal of ["SIGTERM", "SIGINT"] as const)
  process.on(signal, () => {
    process.exit(0);
  });

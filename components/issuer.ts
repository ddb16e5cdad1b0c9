import * as pulumi from "@pulumi/pulumi";
import { parseDocument } from "yaml";
import { proxyVariables } from "../cloudinit/proxy";
import type { DnsSettings } from "../settings/dns";
import { cloudAccess } from "../settings/specs";
import type { TlsSettings } from "../settings/tls";
import { deriveFromVaultKey } from "../settings/vault";
import { readCompose, renderCompose } from "./compose";
import { serviceProgram } from "./service-program";
import { Stack } from "./stack";
import type { StackContext } from "./stack-context";
import { createSwarmCommand } from "./swarm-command";
import { vaultName } from "./vault";
import type { Vault } from "./vault-servers";

/**
 * The service that gets certificates by ACME and from the cluster's Vault. Deploy it after Traefik, the ingress address
 * and its DNS names: each failed challenge counts against the authority's rate limits.
 *
 * @param vault the cluster's Vault. Required with `tls.vault`.
 */
export function createIssuerStack(
  name: string,
  { tls, vault }: { readonly tls: TlsSettings; readonly vault: Vault | undefined },
  { spec, identity, shared, image }: StackContext,
  opts: pulumi.ComponentResourceOptions,
): Stack {
  const { acmeAccountKey: hmacKey, acmeDnsHook: dnsHook } = spec.secrets;
  const dns = tls.acme?.dnsChallenge === true ? spec.settings.dns : undefined;
  const secrets = {
    secret: identity.secret("certificates"),
    hmacKey,
    dnsHook,
    dnsKey: dns === undefined ? undefined : spec.secrets.dnsKey,
    ...(dns === undefined || dns.server !== undefined ? {} : { designate: grantZone(name, dns.zone, opts) }),
    proxy: spec.settings.proxy && proxyVariables(spec.settings.proxy),
    ...(tls.vault === undefined || vault === undefined ? {} : { vault: accessTo(vault) }),
  };
  const compose = issuerCompose(readCompose("tls-acme"), tls, dns, image("node"));
  const issuer = pulumi.jsonStringify(secrets);
  // The issuer removes the certificates of names that it no longer has. This removes the rest, after the issuer itself.
  const certificates = createSwarmCommand(
    `${name}-certificates`,
    { delete: "remove-issued-certificates", access: shared.access, spec: {} },
    pulumi.mergeOptions(opts, { deletedWith: shared.cluster }),
  );
  return new Stack(
    name,
    { ...shared, stack: "tls-acme", compose, secrets: { SWARM_SECRET_TLS_ISSUER: issuer } },
    pulumi.mergeOptions(opts, { dependsOn: [certificates] }),
  );
}

/** The issuer's access to a zone in Designate; secret. It is a command for the same reason as `storeKeys` of Vault. */
function grantZone(name: string, zone: string, opts: pulumi.CustomResourceOptions): pulumi.Output<object> {
  return createSwarmCommand(
    `${name}-designate`,
    { create: "grant-zone", delete: "revoke-zone", spec: { name, zone }, secretOutput: true },
    // Keystone cannot change a credential. The issuer uses the old one until it is updated.
    pulumi.mergeOptions(opts, { replaceOnChanges: ["*"] }),
  ).stdout.apply((text) => cloudAccess.parse(JSON.parse(text)));
}

/** The issuer's access to Vault (ops/tls/vault-order.ts). It cannot do more there than get these certificates. */
function accessTo({ facts }: Vault): pulumi.Output<object> {
  return facts.apply(({ keys: [key = ""], authority }) => ({
    url: `https://${vaultName}:8200`,
    authority,
    password: deriveFromVaultKey(key, "issuer"),
  }));
}

/**
 * Renders the compose file.
 *
 * @param text content of stacks/tls-acme/compose.yml.
 * @param dns the zone in which the issuer proves names; undefined if it does not.
 * @param image image with Node.js.
 */
function issuerCompose(
  text: string,
  { acme, vault }: TlsSettings,
  dns: DnsSettings | undefined,
  image: string,
): string {
  const compose = parseDocument(renderCompose(text, { IMAGE: image }));
  const { names = [], email, directory, accountId, caCertificates } = acme ?? {};
  compose.setIn(["configs", "issuer", "content"], issuerProgram());
  const zone = dns?.server && { zone: dns.zone, server: dns.server };
  const settings = { names, email, directory, accountId, dns: zone, vaultNames: vault?.names };
  compose.setIn(["configs", "account", "content"], JSON.stringify(settings));
  if (caCertificates !== undefined) {
    const target = "/authorities.pem";
    compose.setIn(["configs", "authorities", "content"], caCertificates);
    compose.addIn(["services", "issuer", "configs"], { source: "authorities", target });
    compose.setIn(["services", "issuer", "environment"], { NODE_EXTRA_CA_CERTS: target });
  }
  if (vault !== undefined) {
    compose.setIn(["services", "issuer", "networks"], [vaultName]);
    compose.setIn(["networks"], { [vaultName]: { name: vaultName, external: true } });
  }
  return compose.toString({ lineWidth: 0 });
}

/**
 * The program of the issuer. It leaves out a library for uploads of files, and uses the ES modules of the others, whose
 * unused parts can be left out too. Each saves a quarter of the space.
 */
export function issuerProgram(): string {
  return serviceProgram("tls/issuer.ts", { alias: { "form-data": "node:stream" }, mainFields: ["module", "main"] });
}

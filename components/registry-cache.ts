import * as pulumi from "@pulumi/pulumi";
import { parseDocument } from "yaml";
import { proxyVariables } from "../cloudinit/proxy";
import { parseAs } from "../settings/json";
import { registryLogins } from "../settings/registries";
import { upstreamAddress, type RegistryCacheSettings } from "../settings/registry-cache";
import { readCompose, renderCompose } from "./compose";
import { imageReference } from "./plan";
import { Stack } from "./stack";
import type { StackContext } from "./stack-context";

/** The registry that keeps the images of another one. */
export function createRegistryCache(
  name: string,
  cache: RegistryCacheSettings,
  { spec: { settings, secrets }, identity, shared }: StackContext,
  opts: pulumi.ComponentResourceOptions,
): Stack {
  const { proxy, registryPrefix } = settings;
  const variables = pulumi.output(cache.login ? secrets.registries : undefined).apply((text) =>
    shellVariables({
      ...(text === undefined ? {} : loginVariables(text, upstreamAddress(cache))),
      ...(proxy === undefined ? {} : proxyVariables(proxy)),
    }),
  );
  // the name of a swarm secret contains a hash of its content, against which somebody could check a guessed password
  const environment = pulumi.interpolate`${variables}# ${identity.secret("registry cache")}\n`;
  const rendered = renderCompose(readCompose("registry-cache"), {
    IMAGE: imageReference(cache.image, registryPrefix),
    UPSTREAM: cache.upstream,
    KEEP_HOURS: String(cache.keepDays * 24),
  });
  const authority = settings.registryCertificates[upstreamAddress(cache)];
  const compose = authority === undefined ? rendered : withAuthority(rendered, authority);
  return new Stack(
    name,
    { ...shared, stack: "registry-cache", compose, secrets: { SWARM_SECRET_REGISTRY_CACHE: environment } },
    opts,
  );
}

/** Lets the cache trust a CA certificate (PEM). Go reads all files in /etc/ssl/certs (crypto/x509, root_linux.go). */
function withAuthority(compose: string, certificate: string): string {
  const document = parseDocument(compose);
  document.setIn(["configs", "authority"], { content: certificate });
  document.addIn(["services", "registry", "configs"], { source: "authority", target: "/etc/ssl/certs/upstream.pem" });
  return document.toString({ lineWidth: 0 });
}

/** Settings of the registry, which it also reads from the environment (https://distribution.github.io/distribution). */
function loginVariables(logins: string, address: string): Record<string, string> {
  const login = parseAs(registryLogins, logins)?.[address];
  if (login === undefined) throw new Error(`registries: no login for ${address}, but settings.registryCache needs it.`);
  return { REGISTRY_PROXY_USERNAME: login.user, REGISTRY_PROXY_PASSWORD: login.password };
}

/** A script that sets variables. */
export function shellVariables(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => `export ${name}='${value.replaceAll("'", `'\\''`)}'\n`)
    .join("");
}

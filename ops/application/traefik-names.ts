import { isDeepStrictEqual } from "node:util";
import { stackLabel } from "../../settings/names";
import type { SwarmService } from "../swarm/services";
import type { ComposeFile, Labels } from "./compose";

/** A router, service or middleware that the labels of a service define in Traefik. */
interface Definition {
  /** E.g. `http router "shop"`. */
  readonly title: string;
  readonly protocol: string;
  readonly kind: string;
  readonly options: Readonly<Record<string, string>>;
}

function definitionsIn(labels: Labels): readonly Definition[] {
  const own = Object.entries(labels).map(([key, value]) => [key.toLowerCase(), String(value)] as const);
  if (!own.some(([key, value]) => key === "traefik.enable" && value === "true")) return [];
  const found = new Map<string, Definition>();
  for (const [key, value] of own) {
    const [, protocol = "", kind = "", name, option = ""] =
      /^traefik\.(http|tcp|udp)\.(router|service|middleware)s\.([^.]+)\.(.+)/.exec(key) ?? [];
    if (name === undefined) continue;
    const title = `${protocol} ${kind} "${name}"`;
    found.set(title, { title, protocol, kind, options: { ...found.get(title)?.options, [option]: value } });
  }
  return [...found.values()];
}

/** Which requests a router gets. */
function matchOf({ protocol, options: { rule, entrypoints, priority, tls } }: Definition): unknown {
  return [protocol, rule, entrypoints, priority, tls];
}

/** Why Traefik cannot have both definitions, if so. It accepts a middleware twice if the options are the same. */
function conflictOf(own: Definition, other: Definition, service: string): readonly string[] {
  if (own.title === other.title)
    return own.kind === "middleware" && isDeepStrictEqual(own.options, other.options)
      ? []
      : [`Traefik's ${own.title} belongs to the service ${service}`];
  return own.options["rule"] !== undefined && isDeepStrictEqual(matchOf(own), matchOf(other))
    ? [`Traefik's ${own.title} has the same rule as the ${other.title} of the service ${service}`]
    : [];
}

/**
 * Finds the names and rules in Traefik's labels that services of other stacks already use. Returns a sentence for each.
 * Traefik has only one router, service or middleware of each name: it sends the requests for one application to both, or
 * drops the routes of both. This happens when one compose file is deployed twice. Pure.
 *
 * @param services all services of the swarm.
 */
export function takenNames(stack: string, compose: ComposeFile, services: readonly SwarmService[]): readonly string[] {
  const wanted = Object.values(compose.services).flatMap(({ deploy }) => definitionsIn(deploy?.labels ?? {}));
  const conflicts = services
    .filter(({ Spec }) => Spec.Labels?.[stackLabel] !== stack)
    .flatMap(({ Spec }) =>
      definitionsIn(Spec.Labels ?? {}).flatMap((other) => wanted.flatMap((own) => conflictOf(own, other, Spec.Name))),
    );
  return [...new Set(conflicts)];
}

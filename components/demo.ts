import { parseDocument } from "yaml";
import { renderCompose } from "./compose";

/** What the demo's stack depends on. */
export interface DemoOptions {
  /** Reference of the service's image. */
  readonly image: string;
  /** Number of workers in the cluster's plan. */
  readonly workers: number;
  /** True if Traefik serves HTTPS. */
  readonly https: boolean;
}

/** Path that Traefik routes to the demo. */
export const demoPath = "/whoami";

/**
 * Renders the compose file of the demo.
 *
 * @param text content of stacks/demo/compose.yml.
 */
export function demoCompose(text: string, { image, workers, https }: DemoOptions): string {
  // three replicas, but not more than two per worker: the compose file sets this limit
  const replicas = Math.min(3, 2 * workers);
  const compose = parseDocument(
    renderCompose(text, { WHOAMI_IMAGE: image, DEMO_PATH: demoPath, DEMO_REPLICAS: String(replicas) }),
  );
  // Traefik redirects clients to HTTPS, where the demo has to answer as well
  if (https)
    compose.setIn(
      ["services", "whoami", "deploy", "labels", "traefik.http.routers.whoami.entrypoints"],
      "web,websecure",
    );
  return compose.toString({ lineWidth: 0 });
}

import { join } from "node:path";
import { buildSync, type BuildOptions } from "esbuild";

/**
 * Bundles the program of a service and its packages into one file, because the image contains only Node.js. The result
 * depends on the sources and the packages alone, so that an update without changes does not restart the service.
 *
 * @param path the program in ops/, e.g. "recovery/agent.ts".
 * @param options parts to leave out: a config of the swarm may have 500 kB with older engines.
 */
export function serviceProgram(
  path: string,
  options: Pick<BuildOptions, "external" | "alias" | "mainFields"> = {},
): string {
  const { outputFiles } = buildSync({
    entryPoints: [join(__dirname, "..", "ops", path)],
    bundle: true,
    minify: true,
    platform: "node",
    target: "node20",
    ...options,
    write: false,
  });
  return outputFiles[0]?.text ?? "";
}

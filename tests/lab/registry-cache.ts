import { expect } from "chai";
import { onManager, onWorker } from "./support/on-manager";
import { say } from "./support/run";
import type { LabStack } from "./support/stack";

const upstream = "http://172.24.4.3:5000";
/** An image of the lab's registry. */
const image = "127.0.0.1:5050/library/registry:2.8";

/** Turns on the cache for container images, and pulls an image through it. */
export function registryCacheOnCluster(cluster: LabStack): void {
  it("keeps an image that a node pulls through the registry cache", async () => {
    const undo = cluster.editConfig((config) => {
      config["swarm:registryCache"] = { upstream, image: "registry:2.8" };
    });
    const { seconds } = await cluster.up();
    say(`the registry cache is turned on: up: ${Math.round(seconds)} s`);
    const outputs = await cluster.outputs();
    const workers = outputs.nodes.filter(({ role }) => role === "worker").map(({ name }) => name);
    const cached = async (): Promise<string> => {
      const path = "/var/lib/docker/volumes/registry-cache_images/_data/docker/registry/v2/repositories/library";
      return (await Promise.all(workers.map(async (name) => onWorker(outputs, name, `ls ${path} || true`)))).join("");
    };
    expect(await cached()).to.equal("");
    await onManager(outputs.access, `docker pull --quiet ${image}`);
    expect((await cached()).trim()).to.equal("registry");
    undo();
    await cluster.up();
  });
}

import type { ClusterAccess } from "../../settings/outputs";
import { tryOnce, withManager } from "../connection/managers";
import { listStackServices } from "../swarm/services";
import { stackFiles } from "../swarm/stack-files";
import { isDeployed, stackText } from "../swarm/stack-images";
import { descriptionOf, maskValues, type Application } from "./application";
import { isChangedByHand, readDescription } from "./record";

/** What a deploy would change. */
export interface Comparison {
  /** Descriptions of the application, without values that may be secret. */
  readonly before: string;
  readonly after: string;
  /** Names of services that somebody has removed. */
  readonly missing: readonly string[];
  /** True if a deploy would do nothing. */
  readonly isDeployed: boolean;
}

/** Compares an application with what the swarm runs of it. Changes nothing. */
export async function compareApplication(access: ClusterAccess, application: Application): Promise<Comparison> {
  const { name, compose, values } = application;
  const text = stackText(name, stackFiles(name, compose, values, access.privateKey).compose);
  return withManager(
    access,
    async (manager) => {
      const services = await listStackServices(manager, name);
      // without services, the description is what is left of a stack that somebody has removed
      const before = services.length === 0 ? "" : await readDescription(manager, name);
      const running = new Set(services.map(({ Spec }) => Spec.Name));
      return {
        ...maskValues(before, descriptionOf(application, access.privateKey)),
        missing: services.length === 0 ? [] : [...text.images.keys()].filter((service) => !running.has(service)),
        isDeployed: isDeployed(text, services) && !isChangedByHand(before, services),
      };
    },
    tryOnce,
  );
}

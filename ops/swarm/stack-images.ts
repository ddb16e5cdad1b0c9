import { createHash } from "node:crypto";
import { parseDocument } from "yaml";
import type { RegistryLogins } from "../../settings/registries";
import type { DockerNode } from "../connection/docker";
import { messageOf, OperationError } from "../errors";
import { askDistribution } from "./registry-logins";
import type { SwarmService } from "./services";
import { isConnectionLost, isFinalRefusal } from "../connection/third-party-errors";
import { Pending, waitFor } from "../wait";

/**
 * Service label: hash of the compose file that the service was deployed from. It is not a label of the tasks, so a new
 * value restarts none of them.
 */
const textLabel = "swarm.stack-text";
/** Service label: the image reference from the compose file, before it was resolved to a digest. */
const referenceLabel = "swarm.image";
/** The same label from `docker stack deploy`, for services that an older version of this program deployed. */
const dockerReferenceLabel = "com.docker.stack.image";

/** A stack to deploy. */
export interface StackText {
  readonly stack: string;
  readonly compose: string;
  /** SHA-256 of the compose file. It covers configs and secrets too, because their names contain a hash. */
  readonly hash: string;
  /** Image references by the service's name in the swarm. */
  readonly images: ReadonlyMap<string, string>;
}

/** @param compose the compose file from `stackFiles`. */
export function stackText(stack: string, compose: string): StackText {
  const { services } = parseDocument(compose).toJS() as { services?: Record<string, { image: string }> };
  return {
    stack,
    compose,
    hash: createHash("sha256").update(compose).digest("hex"),
    images: new Map(Object.entries(services ?? {}).map(([name, { image }]) => [`${stack}_${name}`, image])),
  };
}

/** Returns the hash of the compose file that a service was deployed from; undefined if it was not by this program. */
export function deployedText({ Spec }: SwarmService): string | undefined {
  return Spec.Labels?.[textLabel];
}

/** Returns true if the swarm has exactly the services of this stack, all deployed from the same text. */
export function isDeployed({ hash, images }: StackText, services: readonly SwarmService[]): boolean {
  return (
    services.length === images.size &&
    services.every((service) => images.has(service.Spec.Name) && deployedText(service) === hash)
  );
}

/**
 * Returns the images whose digest is known without asking a registry, by reference: the reference contains the digest,
 * or a service already runs the resolved image. So an image changes only when its reference changes, not when somebody
 * moves its tag.
 */
export function knownImages({ images }: StackText, services: readonly SwarmService[]): ReadonlyMap<string, string> {
  const known = new Map<string, string>();
  for (const reference of images.values()) if (reference.includes("@")) known.set(reference, reference);
  for (const { Spec } of services) {
    const reference = images.get(Spec.Name);
    const { [referenceLabel]: own, [dockerReferenceLabel]: docker } = Spec.Labels ?? {};
    if (reference === undefined || (own ?? docker) !== reference) continue;
    const image = Spec.TaskTemplate.ContainerSpec?.Image ?? "";
    // not an image that somebody has set by hand: all services with this reference would get it
    if (image.includes("@") && isImageOf(reference, image)) known.set(reference, image);
  }
  return known;
}

/**
 * Returns the reference that a service was deployed with if it runs another image, because somebody has set that image
 * by hand.
 */
export function replacedImage({ Spec }: SwarmService): string | undefined {
  const reference = Spec.Labels?.[referenceLabel];
  const image = Spec.TaskTemplate.ContainerSpec?.Image ?? "";
  return reference === undefined || isImageOf(reference, image) ? undefined : reference;
}

/** Whether the image of a service is this reference, or a digest of it. Docker's client shortens the names of Docker Hub. */
function isImageOf(reference: string, image: string): boolean {
  const short = (name: string): string => name.replace(/^((index\.)?docker\.io\/)?(library\/)?/, "");
  return `${short(image)}@`.startsWith(`${short(reference)}@`);
}

/** Returns the compose file with resolved images, and with the labels of this file on each service. */
export function resolvedCompose(
  { stack, compose, hash, images }: StackText,
  resolved: ReadonlyMap<string, string>,
): string {
  const document = parseDocument(compose);
  for (const [name, reference] of images) {
    const service = ["services", name.slice(stack.length + 1)];
    document.setIn([...service, "image"], resolved.get(reference) ?? reference);
    document.setIn([...service, "deploy", "labels", textLabel], hash);
    document.setIn([...service, "deploy", "labels", referenceLabel], reference);
  }
  return document.toString({ lineWidth: 0 });
}

/**
 * Deadline in seconds for resolving an image. It is shorter than the timeout for Docker's answers
 * (ops/connection/docker.ts), so that a registry that does not answer is not mistaken for a dead manager.
 */
const registrySeconds = 100;

/**
 * Resolves all images of a stack to digests. For images that are not known yet, it asks the engine of a manager, which
 * asks the registry or its mirror.
 *
 * @throws OperationError when an image cannot be resolved. Without a digest, nodes could run different versions of the
 *   same tag.
 */
export async function resolveImages(
  manager: DockerNode,
  text: StackText,
  services: readonly SwarmService[],
  logins: RegistryLogins,
): Promise<ReadonlyMap<string, string>> {
  const known = knownImages(text, services);
  const unknown = [...new Set(text.images.values())].filter((reference) => !known.has(reference));
  return new Map([
    ...known,
    ...(await Promise.all(
      unknown.map(async (reference) => [reference, await resolve(manager, text.stack, reference, logins)] as const),
    )),
  ]);
}

async function resolve(manager: DockerNode, stack: string, reference: string, logins: RegistryLogins): Promise<string> {
  const what = `the digest of ${reference}`;
  return waitFor(
    { what, deadlineSeconds: registrySeconds, isFinal: (error) => isConnectionLost(error) || isFinalRefusal(error) },
    async () => {
      const answer = await Promise.race([askDistribution(manager, reference, logins), pendingAfter(registrySeconds)]);
      return answer instanceof Pending ? answer : `${reference}@${answer.Descriptor.digest}`;
    },
  ).catch((error: unknown) => {
    if (isConnectionLost(error)) throw error;
    // without `cause`: an error of the registry must not make the caller try another manager
    throw new OperationError(
      `stack ${stack}: cannot resolve the image ${JSON.stringify(reference)}: ` +
        `${messageOf(error)} Nothing was deployed; ` +
        "correct the reference or its login in swarm:registries, " +
        "or try again when the managers can reach the registry.",
    );
  });
}

async function pendingAfter(seconds: number): Promise<Pending> {
  return new Promise((resolve) => {
    setTimeout(() => {
      resolve(new Pending("the registry does not answer"));
    }, seconds * 1000).unref();
  });
}

import { z } from "zod";
import type { HttpResponse } from "../connection/http";
import { OperationError } from "../errors";
import { readCloud } from "./clouds-yaml";
import { login } from "./login";
import { send, type Trust } from "./request";

/** A session with the OpenStack APIs. It uses the credentials of the cloud that `OS_CLOUD` names in clouds.yaml. */
export class OpenStack {
  private constructor(
    private readonly token: string,
    private readonly endpoints: ReadonlyMap<string, string>,
    private readonly trust: Trust,
    /** Id of the OpenStack project that the session belongs to. */
    readonly projectId: string,
    /** Id of the user who logged in. */
    readonly userId: string,
  ) {}

  /** @param credential application credential to log in with. Default: the login in clouds.yaml. */
  static async open(
    environment: NodeJS.ProcessEnv,
    credential?: { readonly id: string; readonly secret: string; readonly authUrl?: string },
  ): Promise<OpenStack> {
    const { auth, ...cloud } = await readCloud(environment);
    const { token, endpoints, projectId, userId } = await login({
      ...cloud,
      auth: {
        ...auth,
        ...(credential && {
          auth_url: credential.authUrl ?? auth.auth_url,
          application_credential_id: credential.id,
          application_credential_secret: credential.secret,
        }),
      },
    });
    return new OpenStack(token, endpoints, cloud, projectId, userId);
  }

  /**
   * Sends a request and returns the parsed response.
   *
   * @param service service type in Keystone's catalogue, e.g. "compute".
   * @param path path below the service's endpoint, e.g. "/servers/detail".
   */
  async request<T extends z.ZodType>(service: string, path: string, schema: T, body?: unknown): Promise<z.output<T>> {
    const answer = await this.send(body === undefined ? "GET" : "POST", service, path, body);
    return schema.parse(JSON.parse(answer.text));
  }

  /**
   * Reads a list, page by page.
   *
   * @param key field of the response that contains the list, e.g. "servers". `<key>_links` refers to the next page.
   */
  async list<T extends z.ZodType>(service: string, path: string, key: string, item: T): Promise<z.output<T>[]> {
    const found: z.output<T>[] = [];
    const link = z.object({ rel: z.string(), href: z.string() });
    for (let next: string | undefined = path; next !== undefined;) {
      const body: Record<string, unknown> = await this.request(service, next, z.record(z.string(), z.unknown()));
      found.push(...z.array(item).parse(body[key]));
      const { href } =
        z
          .array(link)
          .parse(body[`${key}_links`] ?? [])
          .find(({ rel }) => rel === "next") ?? {};
      const marker: string | null = href === undefined ? null : new URL(href).searchParams.get("marker");
      next = marker === null ? undefined : `${path}${path.includes("?") ? "&" : "?"}marker=${marker}`;
    }
    return found;
  }

  /**
   * Runs an action of Nova on a server, e.g. `{ reboot: { type: "HARD" } }`.
   *
   * @param microversion of the Compute API. Default: the oldest.
   */
  async act(serverId: string, action: unknown, microversion?: string): Promise<void> {
    const headers = microversion === undefined ? {} : { "OpenStack-API-Version": `compute ${microversion}` };
    await this.send("POST", "compute", `/servers/${serverId}/action`, action, [], headers);
  }

  /** Returns the text at a path. */
  async text(service: string, path: string): Promise<string> {
    return (await this.send("GET", service, path, undefined, [], { Accept: "text/plain" })).text;
  }

  /** Returns false if there is nothing at a path. */
  async exists(service: string, path: string): Promise<boolean> {
    return (await this.send("GET", service, path, undefined, [404])).status !== 404;
  }

  /** Deletes a resource. Does nothing if it does not exist. */
  async delete(service: string, path: string): Promise<void> {
    await this.send("DELETE", service, path, undefined, [404]);
  }

  /** Sends a PUT request and ignores the response. */
  async put(service: string, path: string, body: unknown): Promise<void> {
    await this.send("PUT", service, path, body);
  }

  /** Returns true if the cloud has a service of this type. */
  has(service: string): boolean {
    return this.endpoints.has(service);
  }

  /** Returns the URL of a service. @throws OperationError when the cloud does not have it. */
  endpointOf(service: string): string {
    const endpoint = this.endpoints.get(service);
    if (endpoint === undefined)
      throw new OperationError(`keystone: the catalogue has no public endpoint for the service "${service}".`);
    return endpoint;
  }

  private async send(
    method: string,
    service: string,
    path: string,
    body?: unknown,
    acceptedStatuses: readonly number[] = [],
    headers: Readonly<Record<string, string>> = {},
  ): Promise<HttpResponse> {
    return send(
      `${this.endpointOf(service)}${path}`,
      { method, headers: { ...headers, "X-Auth-Token": this.token }, body, ...this.trust },
      acceptedStatuses,
    );
  }

  /** Returns Nova's error message for a server in ERROR, or undefined if there is none. */
  async serverFault(serverId: string): Promise<string | undefined> {
    const { server } = await this.request(
      "compute",
      `/servers/${serverId}`,
      z.object({ server: z.object({ fault: z.object({ message: z.string() }).optional() }) }),
    );
    return server.fault?.message;
  }

  /** Returns the names of the availability zones in which Nova currently accepts no servers. */
  async unavailableZones(): Promise<string[]> {
    const zone = z.object({ zoneName: z.string(), zoneState: z.object({ available: z.boolean() }) });
    const { availabilityZoneInfo: zones } = await this.request(
      "compute",
      "/os-availability-zone",
      z.object({ availabilityZoneInfo: z.array(zone) }),
    );
    return zones.filter(({ zoneState }) => !zoneState.available).map(({ zoneName }) => zoneName);
  }

  /** Returns the last lines of a server's console log. */
  async consoleTail(serverId: string, lines = 40): Promise<string> {
    const { output } = await this.request("compute", `/servers/${serverId}/action`, z.object({ output: z.string() }), {
      "os-getConsoleOutput": { length: lines },
    });
    return output;
  }
}

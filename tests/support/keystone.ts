import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect } from "chai";
import { stringify } from "yaml";
import { z } from "zod";
import { OpenStack } from "../../ops/openstack/client";
import type { CloudAccess } from "../../settings/specs";
import { certificatePath, keyPath } from "./certificate";
import { Background, freePort, isListening, runTool } from "./tools";
import { until } from "./until";

const password = "admin-password";
const inAdminProject = { project_name: "admin", user_domain_id: "default", project_domain_id: "default" };

/** Debian's Keystone, with its database in a file, and TLS. Subclasses add a service. */
export class TestKeystone {
  protected readonly folder = mkdtempSync(join(tmpdir(), "keystone-"));
  protected readonly running = new Map<string, Background>();
  private url = "";

  /** Selects this cloud with the login of its administrator, as `OpenStack.open` expects it. */
  environment: NodeJS.ProcessEnv = {};

  async start(): Promise<void> {
    const port = await freePort();
    this.url = `https://127.0.0.1:${port}`;
    this.environment = this.withLogin("admin", { username: "admin", password, ...inAdminProject });
    mkdirSync(join(this.folder, "fernet"));
    const configuration = this.write(
      "keystone.conf",
      `[DEFAULT]
public_endpoint = ${this.url}
[database]
connection = sqlite:///${this.folder}/keystone.sqlite
[fernet_tokens]
key_repository = ${this.folder}/fernet
[fernet_receipts]
key_repository = ${this.folder}/fernet
`,
    );
    const manage = `keystone-manage --config-file ${configuration}`;
    // Keystone leaves some queries open; without a write-ahead log, they block its own writes
    const script = `/usr/bin/python3 -c 'import sqlite3; sqlite3.connect("${this.folder}/keystone.sqlite").execute("pragma journal_mode=wal")'
      ${manage} db_sync
      ${manage} fernet_setup --keystone-user $(id -un) --keystone-group $(id -gn)
      ${manage} bootstrap --bootstrap-password ${password} --bootstrap-region-id r --bootstrap-public-url ${this.url}`;
    const { status, output } = await runTool("sh", ["-ec", script]);
    expect(status, `${output}\nThe phase "checkers" of tests/run installs Keystone.`).to.equal(0);
    await this.serve("/usr/bin/keystone-wsgi-public", port, { OS_KEYSTONE_CONFIG_FILES: configuration });
  }

  /** Selects this cloud with an application credential. */
  environmentOf({ id, secret }: CloudAccess["credential"]): NodeJS.ProcessEnv {
    return this.withLogin(id, { application_credential_id: id, application_credential_secret: secret });
  }

  /** Adds a person with the usual roles, and selects this cloud with the person's login. */
  async addUser(name: string): Promise<NodeJS.ProcessEnv> {
    const cloud = await OpenStack.open(this.environment);
    const item = z.object({ id: z.string() });
    const { user } = await cloud.request("identity", "/users", z.object({ user: item }), { user: { name, password } });
    await cloud.request("identity", "/roles", z.unknown(), { role: { name: "creator" } });
    for (const role of ["member", "creator"])
      for (const { id } of await cloud.list("identity", `/roles?name=${role}`, "roles", item))
        await cloud.put("identity", `/projects/${cloud.projectId}/users/${user.id}/roles/${id}`, undefined);
    return this.withLogin(name, { username: name, password, ...inAdminProject });
  }

  async remove(): Promise<void> {
    await Promise.all([...this.running.values()].map((service) => service.stop("SIGKILL")));
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Adds a service to the catalogue. */
  protected async addService(type: string, url: string): Promise<void> {
    const cloud = await OpenStack.open(this.environment);
    const created = z.object({ service: z.object({ id: z.string() }) });
    const { service } = await cloud.request("identity", "/services", created, { service: { type } });
    const endpoint = { service_id: service.id, interface: "public", region_id: "r", url };
    await cloud.request("identity", "/endpoints", z.unknown(), { endpoint });
  }

  /** The part of a service's configuration with which it checks tokens. */
  protected tokenSection(type: string): string {
    return `[keystone_authtoken]
service_type = ${type}
interface = public
auth_type = password
auth_url = ${this.url}
cafile = ${certificatePath}
username = admin
password = ${password}
project_name = admin
user_domain_id = default
project_domain_id = default
`;
  }

  /** Writes a file into the folder. @returns its path. */
  protected write(name: string, text: string): string {
    const path = join(this.folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return path;
  }

  /** Starts the API that a script of Debian's packages defines. It is in `running` under the script's path. */
  protected async serve(script: string, port: number, environment: NodeJS.ProcessEnv): Promise<void> {
    if (!existsSync(script)) throw new Error(`${script}: missing; the phase "checkers" of tests/run installs it.`);
    const words = [join(__dirname, "wsgi-server.py"), script, String(port), certificatePath, keyPath];
    // not the first in PATH, which may lack Debian's libraries
    const server = new Background("/usr/bin/python3", words, environment);
    this.running.set(script, server);
    await until(script, () => isListening(port), { details: () => `\n${server.output.slice(-3000)}` });
  }

  private withLogin(name: string, login: Readonly<Record<string, string>>): NodeJS.ProcessEnv {
    const clouds = { test: { cacert: certificatePath, auth: { auth_url: this.url, ...login } } };
    return { OS_CLOUD: "test", OS_CLIENT_CONFIG_FILE: this.write(`${name}.yaml`, stringify({ clouds })) };
  }
}

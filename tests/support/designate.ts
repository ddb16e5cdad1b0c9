import { join } from "node:path";
import { z } from "zod";
import { OpenStack } from "../../ops/openstack/client";
import { TestKeystone } from "./keystone";
import { Background, freePort, isListening } from "./tools";
import { until } from "./until";

/** Which filters a request passes. Debian's own file is in a package that would configure the machine. */
const pipeline = `[composite:osapi_dns]
use = egg:Paste#urlmap
/v2: v2
[pipeline:v2]
pipeline = faults validation token context api
[filter:faults]
paste.filter_factory = designate.api.middleware:FaultWrapperMiddleware.factory
[filter:validation]
paste.filter_factory = designate.api.middleware:APIv2ValidationErrorMiddleware.factory
[filter:token]
paste.filter_factory = keystonemiddleware.auth_token:filter_factory
[filter:context]
paste.filter_factory = designate.api.middleware:KeystoneContextMiddleware.factory
[app:api]
paste.app_factory = designate.api.v2:factory
`;

/** Debian's Keystone and Designate. */
export class TestDesignate extends TestKeystone {
  /** @param address loopback address on which Designate answers DNS queries. */
  constructor(private readonly address: string) {
    super();
  }

  override async start(): Promise<void> {
    await super.start();
    const port = await freePort();
    await this.addService("dns", `http://127.0.0.1:${port}`);
    const configuration = this.write(
      "designate.conf",
      `[DEFAULT]
transport_url = fake:/
state_path = ${this.folder}
[oslo_concurrency]
lock_path = ${this.folder}
[storage:sqlalchemy]
connection = sqlite:///${this.folder}/designate.sqlite
[service:api]
listen = 127.0.0.1:${port}
api_paste_config = ${this.write("designate-paste.ini", pipeline)}
[service:mdns]
listen = ${this.address}:53
[service:worker]
poll_delay = 1
${this.tokenSection("dns")}`,
    );
    const script = join(__dirname, "designate-services.py");
    const server = new Background("/usr/bin/python3", [script, configuration, this.address]);
    this.running.set("designate", server);
    await until("Designate", () => isListening(port), { details: () => `\n${server.output.slice(-3000)}` });
  }

  /** Creates a zone. @returns the path of its record sets. */
  async addZone(name: string): Promise<string> {
    const cloud = await OpenStack.open(this.environment);
    const zone = { name: `${name}.`, email: `admin@${name}` };
    return `/v2/zones/${(await cloud.request("dns", "/v2/zones", z.object({ id: z.string() }), zone)).id}/recordsets`;
  }
}

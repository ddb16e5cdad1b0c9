import { join } from "node:path";
import { certificatePath, keyPath } from "./certificate";
import { TestKeystone } from "./keystone";
import { Background, freePort, isListening } from "./tools";
import { until } from "./until";

/** Subnets for a load balancer's address, as octavia-services.py knows them. */
export const subnets = { ipv4: "44444444-0000-4000-8000-000000000000", ipv6: "66666666-0000-4000-8000-000000000000" };

/** Debian's Keystone and Octavia. Its load balancers forward no traffic. */
export class TestOctavia extends TestKeystone {
  override async start(): Promise<void> {
    await super.start();
    const port = await freePort();
    await this.addService("load-balancer", `http://127.0.0.1:${port}`);
    await this.addService("network", `http://127.0.0.1:${port}/network`);
    const configuration = this.write(
      "octavia.conf",
      `[DEFAULT]
transport_url = fake:/
[database]
connection = sqlite:///${this.folder}/octavia.sqlite
[api_settings]
enabled_provider_drivers = amphora:Amphora
[certificates]
cert_manager = local_cert_manager
cert_generator = local_cert_generator
ca_certificate = ${certificatePath}
ca_private_key = ${keyPath}
[controller_worker]
amphora_driver = amphora_noop_driver
compute_driver = compute_noop_driver
network_driver = network_noop_driver
image_driver = image_noop_driver
client_ca = ${certificatePath}
amp_active_wait_sec = 0
${this.tokenSection("load-balancer")}`,
    );
    const server = new Background("/usr/bin/python3", [
      join(__dirname, "octavia-services.py"),
      configuration,
      String(port),
    ]);
    this.running.set("octavia", server);
    await until("Octavia", () => isListening(port), { details: () => `\n${server.output.slice(-3000)}` });
  }

  /** What Octavia has logged. */
  get output(): string {
    return this.running.get("octavia")?.output ?? "";
  }
}

import { TestKeystone } from "./keystone";
import { freePort } from "./tools";

const script = "/usr/bin/barbican-wsgi-api";

/** Debian's Keystone and Barbican. */
export class TestBarbican extends TestKeystone {
  private port = 0;

  override async start(): Promise<void> {
    await super.start();
    this.port = await freePort();
    await this.addService("key-manager", `https://127.0.0.1:${this.port}`);
    this.write(
      ".barbican/barbican.conf",
      `[DEFAULT]
sql_connection = sqlite:///${this.folder}/barbican.sqlite
db_auto_create = true
${this.tokenSection("key-manager")}`,
    );
    await this.startBarbican();
  }

  async startBarbican(): Promise<void> {
    // Barbican looks for its configuration there
    await this.serve(script, this.port, { HOME: this.folder });
  }

  async stopBarbican(): Promise<void> {
    await this.running.get(script)?.stop();
  }
}

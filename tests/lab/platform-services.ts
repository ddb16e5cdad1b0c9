import { expect } from "chai";
import { consulVoters, resolveService } from "./support/consul";
import { secondsUntil } from "./support/faults";
import { say } from "./support/run";
import { commandLinesDuring, exposures } from "./support/secrets";
import type { LabStack } from "./support/stack";
import { failures, underTraffic } from "./support/traffic";
import { areUnsealed, readPassword, withVault, writePassword } from "./support/vault";

/** Consul and Vault on a running cluster. consul.lab.ts and vault.lab.ts have the loss of their servers. */
export function platformServices(cluster: LabStack): void {
  it("turns Consul and Vault on in one update: no request fails, names resolve, secrets are kept and not exposed", async () => {
    const vaultKey = "a1".repeat(32);
    cluster.editConfig((config) => {
      Object.assign(config, { "swarm:consul": {}, "swarm:vault": {}, "swarm:vaultKey": vaultKey });
    });
    const { demoUrl = "" } = await cluster.outputs();
    let commandLines: ReadonlySet<string> = new Set();
    const tally = await underTraffic(demoUrl, "the start of Consul and Vault", async () => {
      commandLines = await commandLinesDuring(async () => {
        const { seconds } = await cluster.up();
        say(`Consul and Vault are turned on: up: ${Math.round(seconds)} s`);
      });
    });
    expect(failures(tally), tally.report).to.equal(0);

    const outputs = await cluster.outputs();
    expect(await consulVoters(outputs)).to.deep.equal(outputs.access.managers.map(({ name }) => name).sort());
    await secondsUntil(
      "Consul to know the demo's tasks",
      5,
      async () => (await resolveService(outputs.access, "demo-whoami")).length === 3,
    );
    expect(await areUnsealed(outputs)).to.equal(true);
    await withVault(outputs, (server, token) => writePassword(server, token, "kept"));
    expect(await readPassword(outputs)).to.equal("kept");
    expect(await exposures(outputs, commandLines)).to.deep.equal([]);
  });
}

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:tls";
import { expect } from "chai";
import { Authority, ownCertificate } from "../support/https";
import { secondsUntil } from "./support/faults";
import { machineAddress } from "./support/lab";
import { onManager } from "./support/on-manager";
import { refusal, say } from "./support/run";
import type { LabStack } from "./support/stack";
import { swarmctl } from "./support/swarmctl";
import { failures, underTraffic } from "./support/traffic";

/** HTTPS on a running cluster. */
export function httpsOnCluster(cluster: LabStack): void {
  it("turns HTTPS on, and renews the certificate on every manager without a failed request or a new Traefik", async () => {
    const host = "shop.example";
    const { access, demoUrl = "" } = await cluster.outputs();
    /** The containers of Traefik, after each has shown a certificate of this authority. */
    const shown = async (authority: string): Promise<readonly string[]> =>
      Promise.all(
        access.managers.map(({ name }) => {
          const ask = `curl --silent --fail --max-time 20 --cacert /dev/stdin --resolve ${host}:443:127.0.0.1 https://${host}/whoami`;
          const script = `${ask} >/dev/null && docker ps --quiet --no-trunc --filter label=com.docker.swarm.service.name=traefik_traefik`;
          return onManager(access, script, { name, stdin: authority });
        }),
      );
    const use = async (seed: string): Promise<readonly string[]> => {
      const { text, authority } = ownCertificate({ hosts: [host], addresses: [] }, seed);
      cluster.editConfig((config) => {
        Object.assign(config, { "swarm:tls": {}, "swarm:tlsCertificates": text });
      });
      const tally = await underTraffic(demoUrl, "a new certificate", async () => {
        const { seconds } = await cluster.up();
        say(`a certificate is set: up: ${Math.round(seconds)} s`);
      });
      expect(failures(tally), tally.report).to.equal(0);
      let containers: readonly string[] = [];
      await secondsUntil("the certificate on every manager", 5, async () => {
        containers = await shown(authority).catch(() => []);
        return containers.length > 0;
      });
      return containers;
    };
    expect(await use("7c")).to.deep.equal(await use("7d"));
  });
}

/** Certificates from an authority on this machine, which asks the cluster for its answers as one on the internet does. */
export function issuedOnCluster(cluster: LabStack): void {
  it("gets a certificate by ACME, one for all managers, renews it after the issuer was killed, and names a refusal", async () => {
    // the authority has another address for the second one
    const name = "issued.example";
    const elsewhere = "refused.example";
    const { access, demoUrl = "", ingressAddress } = await cluster.outputs();
    /** Waits until all managers show the same certificate, and another one than before. */
    const newSerial = async (before: string): Promise<string> => {
      let serials: readonly string[] = [];
      await secondsUntil("one new certificate on every manager", 10, async () => {
        serials = [...new Set(await Promise.all(access.managers.map(async ({ host }) => serialAt(host, name))))];
        return serials.length === 1 && !serials.includes(before);
      });
      return serials[0] ?? "";
    };
    const authority = new Authority(machineAddress);
    await authority.start(80);
    try {
      await authority.setName("add-a", { host: name, addresses: [ingressAddress] });
      const given = await serialAt(access.managers[0]?.host ?? "", name);
      const caCertificates = readFileSync(authority.certificates, "utf8");
      cluster.editConfig((config) => {
        const acme = { names: [name, elsewhere], directory: authority.directory, caCertificates };
        config["swarm:tls"] = { acme };
      });
      const { seconds } = await cluster.up();
      const first = await newSerial(given);
      say(`a certificate comes by ACME: up: ${Math.round(seconds)} s`);
      const kill =
        "docker ps --quiet --filter label=com.docker.swarm.service.name=tls-acme_issuer | xargs -r docker kill";
      for (const manager of access.managers) await onManager(access, kill, { name: manager.name });
      const tally = await underTraffic(demoUrl, "a renewal", async () => {
        await swarmctl(cluster, "certs", "renew", name, "--stack=lab");
        await newSerial(first);
      });
      expect(failures(tally), tally.report).to.equal(0);
      expect(await refusal(swarmctl(cluster, "certs", "renew", elsewhere, "--stack=lab"))).to.include(`${elsewhere}: `);
      const { orders } = authority;
      const { stdout } = await swarmctl(cluster, "certs", "ls", "--stack=lab");
      expect(stdout).to.match(new RegExp(`^${name} +issued +Pebble .* ok$`, "m"));
      expect(authority.orders, "attempts after a refusal").to.equal(orders);
    } finally {
      await authority.stop();
    }
  });

  it("removes the issued certificates with the last of their names, and keeps the operator's", async () => {
    cluster.editConfig((config) => {
      config["swarm:tls"] = {};
    });
    await cluster.up();
    const { stdout } = await swarmctl(cluster, "certs", "ls", "--stack=lab");
    expect(stdout).to.include("given").and.not.to.include("issued");
  });
}

/** The serial number of the certificate that a manager shows for a name. */
async function serialAt(host: string, servername: string): Promise<string> {
  const socket = connect({ host, port: 443, servername, rejectUnauthorized: false, timeout: 20_000 });
  socket.once("timeout", () => socket.destroy(new Error(`${host}: does not answer`)));
  try {
    await once(socket, "secureConnect");
    return socket.getPeerCertificate().serialNumber;
  } finally {
    socket.destroy();
  }
}

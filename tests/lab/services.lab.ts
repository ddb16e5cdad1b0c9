import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { secondsUntil } from "./support/faults";
import { onManager } from "./support/on-manager";
import { refusal, run, say, type RunResult } from "./support/run";
import { labConfiguration, LabStack } from "./support/stack";
import { buildStockImages, endWithCluster, startOnNewCloud, reportFailures } from "./support/suite";
import { swarmctl } from "./support/swarmctl";
import { failures, underTraffic } from "./support/traffic";
import { namesOnCluster } from "./dns";
import { httpsOnCluster, issuedOnCluster } from "./https";
import { ipv6OnCloud, ipv6OnCluster, ipv6Settings } from "./ipv6";
import { privateRegistryOnCluster } from "./private-registry";
import { registryCacheOnCluster } from "./registry-cache";
import { traefikOnCluster, traefikSettings } from "./traefik";

/** One worker is enough here, and two slow cores lose requests with six nodes. */
const cluster = new LabStack("lab", {
  ...labConfiguration(),
  ...ipv6Settings,
  ...traefikSettings,
  "swarm:workerGroups": { az1: { min: 1, max: 1 } },
});
const port = 7000;

/** Answers each UDP packet with its content. */
const echo = "const s = dgram.createSocket('udp4', (m, from) => s.send(m, from.port, from.address)).bind(7)";

/** Sends a UDP packet, and prints the answer. It accepts one only from the address that it has sent to. */
const askEcho = (address: string): string => `const s = dgram.createSocket("udp4", (m) => console.log(String(m)));
s.connect(${port}, "${address}", () => s.send("an echo"));
setTimeout(() => s.close(), 5000);`;

/** A web server behind a TCP port, which answers with its name, and an echo behind a UDP port. */
const compose = (name: string): string => `
services:
  web:
    image: traefik/whoami:v1.10
    command: ["--name=${name}"]
    networks: [proxy]
    deploy:
      labels:
        traefik.enable: "true"
        traefik.tcp.routers.raw.entrypoints: raw
        traefik.tcp.routers.raw.rule: HostSNI(\`*\`)
        traefik.tcp.services.raw.loadbalancer.server.port: "80"
  echo:
    image: swarm/node:20
    command: ["--eval", "${echo}"]
    init: true
    networks: [proxy]
    deploy:
      labels:
        traefik.enable: "true"
        traefik.udp.routers.echo.entrypoints: echo
        traefik.udp.services.echo.loadbalancer.server.port: "7"
networks:
  proxy: {name: proxy, external: true}
`;

describe("what services need, on the lab", () => {
  reportFailures(cluster);
  buildStockImages();
  startOnNewCloud();
  ipv6OnCloud();

  it("has a cluster", async () => {
    await cluster.up();
  });

  traefikOnCluster(cluster);
  privateRegistryOnCluster(cluster);
  ipv6OnCluster(cluster);
  httpsOnCluster(cluster);
  namesOnCluster(cluster);

  it("publishes a TCP and a UDP port without a failed request, and only to the networks that the setting names", async () => {
    const { demoUrl = "", ingressAddress = "" } = await cluster.outputs();
    const file = join(mkdtempSync(join(tmpdir(), "swarm-services-")), "raw.yml");
    const url = `http://${ingressAddress}:${port}/`;
    const request = async (): Promise<RunResult> =>
      run(["lab/lab", "client", ..."curl --silent --show-error --max-time 10".split(" "), url], { deadlineMinutes: 1 });
    const hasEcho = async (): Promise<boolean> => {
      const client = ["lab/lab", "client", process.execPath, "--eval", askEcho(ingressAddress)];
      return (await run(client, { deadlineMinutes: 1 })).stdout === "an echo\n";
    };
    const deploy = async (name: string): Promise<void> => {
      writeFileSync(file, compose(name));
      const { seconds } = await swarmctl(cluster, "stack", "deploy", file, "--stack=lab");
      say(`an application is deployed after ${Math.round(seconds)} s`);
      await secondsUntil("the port to answer", 5, async () => {
        const { stdout } = await request().catch(() => ({ stdout: "" }));
        return stdout.includes(`Name: ${name}`);
      });
    };
    const publish = async (cidr: string): Promise<void> => {
      cluster.editConfig((config) => {
        config["swarm:publish"] = { raw: { port, cidrs: [cidr] }, echo: { port, protocol: "udp", cidrs: [cidr] } };
      });
      const { seconds } = await cluster.up();
      say(`port ${port} is open to ${cidr}: up: ${Math.round(seconds)} s`);
    };
    const tally = await underTraffic(demoUrl, "a new port", () => publish("172.24.4.0/24"));
    expect(failures(tally), tally.report).to.equal(0);
    await deploy("first");
    await swarmctl(cluster, "stack", "diff", file, "--stack=lab");
    await deploy("second");
    await secondsUntil("an answer over UDP", 5, hasEcho);
    await publish("172.24.4.1/32");
    // Neutron tells its agents about the new rules after it has answered
    await secondsUntil("the firewall to close the port", 2, async () => /timed out/i.test(await refusal(request())));
    await secondsUntil("the firewall to close the UDP port", 2, async () => !(await hasEcho()));
    expect((await swarmctl(cluster, "stack", "ls", "--stack=lab")).stdout).to.match(/^raw /m);
    await swarmctl(cluster, "stack", "rm", "raw", "--yes", "--stack=lab");
    const { access } = await cluster.outputs();
    expect(await onManager(access, "docker service ls --quiet --filter name=raw_")).to.equal("");
  });

  registryCacheOnCluster(cluster);
  issuedOnCluster(cluster);
  endWithCluster(cluster);
});

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { htpasswd } from "../support/htpasswd";
import { secondsUntil } from "./support/faults";
import { logFolder, root, run } from "./support/run";
import type { LabStack } from "./support/stack";
import { swarmctl } from "./support/swarmctl";

const file = "lab-test.yml";

/** A middleware, and a router that uses it. */
const fileContent = `http:
  middlewares:
    headers: {headers: {frameDeny: true}}
  routers:
    framed: {rule: "Path(\`/framed\`)", middlewares: [headers], service: ping@internal}
`;

/** Turns the dashboard on. */
export const dashboardSettings = { "swarm:dashboard": true, "swarm:dashboardUsers": htpasswd("alice", "open sesame") };

/** What `traefikOnCluster` needs in the configuration of the cluster. */
export const traefikSettings = {
  "swarm:traefik": { accessLog: true, maxRequestMegabytes: 1, files: [file], flags: ["--accesslog.format=json"] },
  ...dashboardSettings,
};

/** Sends a request from this machine, which is in `adminCidrs`, and returns the headers of the answer. */
async function headersOf(url: string, ...options: string[]): Promise<string> {
  const curl = "curl --silent --show-error --noproxy * --max-time 30 --output /dev/null --dump-header -".split(" ");
  return (await run([...curl, ...options, url], { deadlineMinutes: 1 })).stdout;
}

/** The status of the last answer; curl prints that of "100 Continue" too. */
const statusOf = async (url: string, ...options: string[]): Promise<number> =>
  Number([...(await headersOf(url, ...options)).matchAll(/^HTTP\S+ (\d+)/gm)].at(-1)?.[1]);

/** Traefik's settings on a running cluster. Its file is in the checkout while the suite runs. */
export function traefikOnCluster(cluster: LabStack): void {
  const path = join(root, "stacks", "traefik", file);
  before(() => {
    writeFileSync(path, fileContent);
  });
  after(() => {
    rmSync(path);
  });

  it("applies Traefik's limits, flags and files", async () => {
    const { demoUrl = "", ingressAddress = "" } = await cluster.outputs();
    const upload = async (bytes: number): Promise<number> => {
      const body = join(logFolder, "body");
      writeFileSync(body, "x".repeat(bytes));
      return statusOf(demoUrl, "--data-binary", `@${body}`);
    };
    expect([await upload(900_000), await upload(1_100_000)]).to.deep.equal([200, 413]);
    expect(await headersOf(`http://${ingressAddress}/framed`)).to.match(/^x-frame-options: DENY/im);
    await secondsUntil("the request in the access log", 2, async () =>
      (await swarmctl(cluster, "logs", "traefik_traefik", "--stack=lab")).stdout.includes('"DownstreamStatus":413'),
    );
  });

  it("shows Traefik's dashboard on every manager only with a password", async () => {
    for (const { host } of (await cluster.outputs()).access.managers) {
      const status = async (...options: string[]): Promise<number> =>
        statusOf(`https://${host}:8080/api/overview`, "--insecure", ...options);
      const statuses = [
        await status(),
        await status("--user", "alice:no"),
        await status("--user", "alice:open sesame"),
      ];
      expect(statuses, host).to.deep.equal([401, 401, 200]);
    }
  });
}

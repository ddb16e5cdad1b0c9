import { expect } from "chai";
import { parse } from "yaml";
import { runProgram, type Run } from "../support/program";
import { goodConfiguration } from "../support/settings";

const publish = {
  postgres: { port: 5432, cidrs: ["198.51.100.0/24", "203.0.113.7/32"] },
  syslog: { port: 514, protocol: "udp", cidrs: ["203.0.113.0/24"] },
};

/** The inputs of each resource by name, without those whose values differ from run to run. */
function resources({ recorder }: Run): Map<string, string> {
  return new Map(recorder.registrations.map(({ name, inputs }) => [name, JSON.stringify(inputs)]));
}

/** The rules that admit traffic from networks: "protocol port from network". */
function openings({ recorder }: Run): string[] {
  return recorder
    .ofType("openstack:networking/secGroupRule:SecGroupRule")
    .filter(({ inputs }) => inputs["direction"] === "ingress" && inputs["remoteIpPrefix"] !== undefined)
    .map(
      ({ inputs }) =>
        `${String(inputs["protocol"])} ${String(inputs["portRangeMin"])} ${String(inputs["remoteIpPrefix"])}`,
    );
}

describe("the program with published ports", () => {
  let without: Run;
  let run: Run;
  before(async () => {
    without = await runProgram(goodConfiguration);
    run = await runProgram({ ...goodConfiguration, publish });
  });

  it("opens each port to its own networks, and nothing else", () => {
    const before = openings(without);
    expect(openings(run).filter((one) => !before.includes(one))).to.have.members([
      "tcp 5432 198.51.100.0/24",
      "tcp 5432 203.0.113.7/32",
      "udp 514 203.0.113.0/24",
    ]);
  });

  it("changes no other resource than Traefik's stack", () => {
    const before = resources(without);
    const changed = [...resources(run)].filter(([name, inputs]) => before.get(name) !== inputs).map(([name]) => name);
    expect(changed.filter((name) => !name.includes("-publish-"))).to.deep.equal(["test-traefik-deploy"]);
  });

  it("lets Traefik listen there, each port with an entrypoint of its name", () => {
    const { services } = parse(String(run.recorder.named("test-traefik-deploy").inputs["stdin"])) as {
      services: { traefik: { command: string[]; ports: { published: number; protocol: string; mode: string }[] } };
    };
    expect(
      services.traefik.ports.map(({ published, protocol, mode }) => `${published}/${protocol} ${mode}`),
    ).to.deep.equal(["80/tcp host", "443/tcp host", "5432/tcp host", "514/udp host"]);
    expect(services.traefik.command)
      .to.include("--entrypoints.postgres.address=:5432/tcp")
      .and.include("--entrypoints.syslog.address=:514/udp")
      .and.include("--entrypoints.syslog.udp.timeout=30s");
  });

  it("forwards each port by the load balancer, which admits its networks", async () => {
    const octavia = await runProgram({ ...goodConfiguration, publish, ingressMode: "octavia" });
    const published = (type: string): Run["recorder"]["registrations"] =>
      octavia.recorder.ofType(`openstack:loadbalancer/${type}`).filter(({ name }) => /-(tcp|udp)-/.test(name));
    const listeners = published("listener:Listener");
    expect(
      listeners.map(({ inputs }) => [inputs["protocol"], inputs["protocolPort"], inputs["allowedCidrs"]]),
    ).to.have.deep.members([
      ["TCP", 5432, publish.postgres.cidrs],
      ["UDP", 514, publish.syslog.cidrs],
    ]);
    expect(published("pool:Pool").map(({ inputs }) => inputs["protocol"])).to.have.members(["PROXYV2", "UDP"]);
    expect(openings(octavia)).to.include.members(["tcp 5432 10.20.0.0/24", "udp 514 10.20.0.0/24"]);
    expect(openings(octavia).filter((one) => /^tcp 5432|^udp 514/.test(one))).to.have.length(2);
  });
});

describe("the program with users of the dashboard", () => {
  it("passes them to Traefik as a secret, and never in the compose file", async () => {
    const dashboardUsers = "alice:$2y$05$abcdefghijklmnopqrstuupx2xBUC4954936wVIjyyPHmUBFu0wCW";
    const { recorder } = await runProgram({ ...goodConfiguration, dashboard: true, dashboardUsers });
    const { stdin, environment } = recorder.named("test-traefik-deploy").inputs;
    expect(String(stdin)).to.include("environment: SWARM_SECRET_DASHBOARD_USERS").and.not.include("$2y$");
    expect(String(stdin)).not.to.include("--api.insecure=true");
    expect((environment as { value: Record<string, string> }).value["SWARM_SECRET_DASHBOARD_USERS"]).to.equal(
      dashboardUsers,
    );
  });
});

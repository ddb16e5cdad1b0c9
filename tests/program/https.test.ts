import { expect } from "chai";
import { parse } from "yaml";
import { issuerProgram } from "../../components/issuer";
import { plannedParts } from "../../components/plan";
import { ownCertificate } from "../support/https";
import { runProgram, secretMark, type Run, type Secret } from "../support/program";
import { goodConfiguration, goodSettings } from "../support/settings";

interface Compose {
  readonly services: Record<
    string,
    {
      command: string[];
      volumes: string[];
      networks: string[];
      configs?: { target: string }[];
      deploy: { labels: Record<string, string> };
    }
  >;
  readonly volumes: Record<string, unknown>;
  readonly configs: Record<string, { content: string }>;
}
const composeOf = ({ recorder }: Run, stack: string): Compose =>
  parse(String(recorder.named(`test-${stack}-deploy`).inputs["stdin"])) as Compose;

describe("the program with HTTPS", () => {
  const run = async (more: Record<string, unknown>): Promise<Run> => runProgram({ ...goodConfiguration, ...more });
  const { text } = ownCertificate({ hosts: ["shop.example"], addresses: [] });
  const acme = { names: ["shop.example"], email: "admin@shop.example" };

  it("changes Traefik and adds two stacks, and leaves no trace where it is off", async () => {
    const byName = ({ recorder }: Run): Map<string, string> =>
      new Map(recorder.registrations.map(({ type, name, inputs }) => [`${type} ${name}`, JSON.stringify(inputs)]));
    const off = await run({});
    const on = await run({ tls: { acme } });
    const before = byName(off);
    const after = byName(on);
    expect([...before].filter(([name, inputs]) => after.get(name) !== inputs).map(([name]) => name)).to.deep.equal([
      "command:local:Command test-traefik-deploy",
    ]);
    expect([...after.keys()].filter((name) => !before.has(name))).to.have.members([
      "swarm:platform:Stack test-tls",
      "command:local:Command test-tls-deploy",
      "command:local:Command test-tls-acme-certificates",
      "swarm:platform:Stack test-tls-acme",
      "command:local:Command test-tls-acme-deploy",
    ]);
    expect(JSON.stringify(off.recorder.registrations)).not.to.match(/test-tls|swarm-https|providers\.file/);
  });

  it("is repaired after somebody has removed a part, like every other stack", async () => {
    const { recorder } = await run({ tls: { acme } });
    const stacks = recorder.ofType("swarm:platform:Stack").map(({ name }) => name.replace("test-", ""));
    expect(plannedParts(goodSettings({ tls: { acme } }), {}).stacks).to.have.members(stacks);
  });

  it("lets Traefik read the certificates from a volume in memory, which both stacks describe alike", async () => {
    const made = await run({ tls: { acme }, monitoring: {} });
    const traefik = composeOf(made, "traefik");
    const tls = composeOf(made, "tls");
    expect(traefik.volumes["tls_certificates"]).to.deep.equal(tls.volumes["tls_certificates"]);
    expect(traefik.volumes["tls_certificates"]).to.have.nested.property("driver_opts.type", "tmpfs");
    expect(traefik.services["traefik"]?.volumes).to.include("tls_certificates:/etc/traefik/files:ro");
    expect(tls.services["agent"]?.networks).to.deep.equal(["proxy", "monitoring"]);
    expect(String(made.recorder.named("test-monitoring-deploy").inputs["stdin"])).to.include("CertificateExpires");
  });

  it("is not ready without certificates, and keeps managers ready whose Traefik does not read them yet", async () => {
    const off = composeOf(await run({}), "traefik");
    const on = composeOf(await run({ tls: { acme } }), "traefik");
    for (const entrypoint of ["web", "websecure"])
      expect(on.services["traefik"]?.command).to.include(
        `--entrypoints.${entrypoint}.http.middlewares=swarm-https@file`,
      );
    // Traefik reads labels from Docker: new ones count immediately on every manager, flags only after its own update
    expect(on.services["traefik"]?.deploy.labels).to.deep.equal(off.services["traefik"]?.deploy.labels);
  });

  it("shares the folder of Traefik's files, and all requests pass the middlewares of both", async () => {
    const users = "alice:$2y$05$abcdefghijklmnopqrstuupx2xBUC4954936wVIjyyPHmUBFu0wCW";
    const more = { traefik: { maxRequestsPerClient: 9 }, dashboard: true, dashboardUsers: users };
    const { command, volumes, configs } =
      composeOf(await run({ tls: { acme }, ...more }), "traefik").services["traefik"] ?? {};
    expect(volumes).to.include("tls_certificates:/etc/traefik/files");
    expect(configs?.map(({ target }) => target)).to.deep.equal(["/etc/traefik/files/swarm-settings.yml"]);
    expect(command?.filter((flag) => /file/.test(flag))).to.deep.equal([
      "--providers.file.directory=/etc/traefik/files",
      "--entrypoints.web.http.middlewares=swarm-https@file,open-requests@file",
      "--entrypoints.websecure.http.middlewares=swarm-https@file,open-requests@file",
    ]);
  });

  it("asks for certificates only when Traefik can pass on the authority's questions", async () => {
    const made = await run({ tls: { acme } });
    const order = made.recorder.registrations.map(({ name }) => name);
    const place = (stack: string): number => order.indexOf(`test-${stack}-deploy`);
    expect(place("traefik")).to.be.within(place("tls") + 1, place("tls-acme") - 1);
    expect(Object.keys(composeOf(made, "tls").services)).to.have.members(["agent", "socket-proxy"]);
    expect(Object.keys(composeOf(made, "tls-acme").services)).to.deep.equal(["issuer"]);
  });

  it("runs no issuer without ACME, and keeps certificates and keys out of all but the environment of commands", async () => {
    const made = await run({ tls: {}, tlsCertificates: text });
    expect(made.recorder.registrations.map(({ name }) => name)).not.to.include("test-tls-acme");
    const { environment } = made.recorder.named("test-tls-certificates").inputs;
    expect(environment).to.have.property(secretMark);
    expect((environment as Secret).value["SWARM_SECRET_CERTIFICATES"]).to.equal(text);
    const others = made.recorder.registrations.filter(({ name }) => name !== "test-tls-certificates");
    expect(JSON.stringify(others)).not.to.include(text.split("\n")[1]);
  });

  it("lets the cluster's Vault certify names, with a login for nothing else, as soon as Vault can", async () => {
    const vaultKey = "a1".repeat(32);
    const made = await run({ tls: { vault: { names: ["shop.internal"] } }, vault: {}, vaultKey });
    const { services, configs } = composeOf(made, "tls-acme");
    expect(services["issuer"]?.networks).to.deep.equal(["vault"]);
    expect(JSON.parse(configs["account"]?.content ?? "")).to.deep.equal({ names: [], vaultNames: ["shop.internal"] });
    expect(JSON.parse(composeOf(made, "tls").configs["settings"]?.content ?? "")).to.deep.include({
      names: ["shop.internal"],
    });
    const secretsOf = (name: string): Record<string, string> =>
      (made.recorder.named(name).inputs["environment"] as Secret).value;
    expect(JSON.parse(secretsOf("test-vault-configuration")["SWARM_SPEC"] ?? "")).to.deep.include({
      certified: { authority: "test services", names: ["shop.internal"] },
    });
    const { vault } = JSON.parse(secretsOf("test-tls-acme-deploy")["SWARM_SECRET_TLS_ISSUER"] ?? "") as {
      vault: Record<string, string>;
    };
    expect(vault["url"]).to.equal("https://vault:8200");
    expect(vault["authority"]).to.include("BEGIN CERTIFICATE");
    expect(vault["password"])
      .to.match(/^[0-9a-f]{64}$/)
      .and.not.to.equal(vaultKey);
    const order = made.recorder.registrations.map(({ name }) => name);
    expect(order.indexOf("test-tls-acme-deploy")).to.be.above(order.indexOf("test-vault-configuration"));
  });

  it("keeps the issuer smaller than the configs of older engines may be", () => {
    expect(Buffer.byteLength(issuerProgram()))
      .to.be.greaterThan(100_000)
      .and.lessThan(500 * 1024);
  });

  it("refuses what is missing, and what has no use", async () => {
    const refusal = async (more: Record<string, unknown>): Promise<string> => run(more).then(() => "", String);
    expect(await refusal({ tls: {} })).to.include("settings.tlsCertificates: missing, and settings.tls without acme");
    expect(await refusal({ tls: { acme: { names: ["*.shop.example"] } } })).to.include("settings.acmeDnsHook: missing");
    expect(await refusal({ tls: { acme: { ...acme, accountId: "k" } } })).to.include(
      "settings.acmeAccountKey: missing",
    );
    expect(await refusal({ tlsCertificates: text })).to.include(
      "settings.tlsCertificates: has no effect without settings.tls;",
    );
    expect(await refusal({ tls: {}, tlsCertificates: text, acmeDnsHook: "https://hook.example/x" })).to.include(
      "settings.acmeDnsHook: has no effect without settings.tls.acme;",
    );
  });
});

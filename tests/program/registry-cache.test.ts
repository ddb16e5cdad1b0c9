import { expect } from "chai";
import { parse } from "yaml";
import { runProgram, type Run, type Secret } from "../support/program";
import { goodConfiguration } from "../support/settings";

describe("the program with a registry cache", () => {
  const run = async (more: Record<string, unknown>): Promise<Run> => runProgram({ ...goodConfiguration, ...more });
  const registries = { "docker.io": { user: "hub", password: "it's hidden" } };
  const secretOf = ({ recorder }: Run): string | undefined =>
    (recorder.named("test-registry-cache-deploy").inputs["environment"] as Secret).value["SWARM_SECRET_REGISTRY_CACHE"];

  it("adds one stack and changes nothing else", async () => {
    const byName = ({ recorder }: Run): Map<string, string> =>
      new Map(recorder.registrations.map(({ type, name, inputs }) => [`${type} ${name}`, JSON.stringify(inputs)]));
    const made = await run({ registryCache: { keepDays: 2 } });
    const before = byName(await run({}));
    const after = byName(made);
    expect([...before].filter(([name, inputs]) => after.get(name) !== inputs)).to.deep.equal([]);
    expect([...after.keys()].filter((name) => !before.has(name))).to.have.members([
      "swarm:platform:Stack test-registry-cache",
      "command:local:Command test-registry-cache-deploy",
    ]);
    const { configs } = parse(String(made.recorder.named("test-registry-cache-deploy").inputs["stdin"])) as {
      configs: { settings: { content: string } };
    };
    expect(parse(configs.settings.content)).to.have.deep.property("proxy", {
      remoteurl: "https://registry-1.docker.io",
      ttl: "48h",
    });
  });

  it("uses a login only if configured, because all containers can then pull its images", async () => {
    const salt = /# [0-9a-f]{64}\n$/;
    expect(secretOf(await run({ registryCache: {}, registries }))).to.match(new RegExp(`^${salt.source}`));
    const proxy = { https: "http://proxy.example:3128" };
    expect(secretOf(await run({ registryCache: { login: true }, registries, proxy }))?.replace(salt, "")).to.equal(
      `export REGISTRY_PROXY_USERNAME='hub'
export REGISTRY_PROXY_PASSWORD='it'\\''s hidden'
export HTTPS_PROXY='http://proxy.example:3128'
`,
    );
  });

  it("trusts the certificate authority of its upstream", async () => {
    const certificate = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
    const { recorder } = await run({
      registryCache: { upstream: "https://registry.example:5000" },
      registryCertificates: { "registry.example:5000": certificate },
    });
    expect(parse(String(recorder.named("test-registry-cache-deploy").inputs["stdin"]))).to.deep.nested.include({
      "configs.authority": { content: certificate },
      "services.registry.configs[1]": { source: "authority", target: "/etc/ssl/certs/upstream.pem" },
    });
  });

  it("refuses a login that is missing, and a cluster without workers", async () => {
    const refusal = async (more: Record<string, unknown>): Promise<string> => run(more).then(() => "", String);
    const login = 'settings.registryCache.login: needs a login for "docker.io"';
    expect(await refusal({ registryCache: { login: true } })).to.include(login);
    const other = { "registry.example": { user: "a", password: "b" } };
    expect(await refusal({ registryCache: { login: true }, registries: other })).to.include(login);
    expect(await refusal({ registryCache: {}, workerGroups: { az1: { min: 0, max: 1 } } })).to.include(
      "settings.registryCache: runs on a worker",
    );
  });
});

import { execFile } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect } from "chai";
import { parseDocument } from "yaml";
import { readDeployedSettings } from "../../ops/update/deployed-settings";
import { changeStatePassphrase } from "../../ops/update/stack-secrets";
import { swarmctlPath, type Result } from "../support/swarmctl";
import { Workspace } from "./workspace";

const root = join(__dirname, "..", "..");

/** Exports what the services would get. It fails while the file "broken" exists. */
const program = `
const pulumi = require("@pulumi/pulumi");
if (require("node:fs").existsSync("broken")) throw new pulumi.RunError("the cloud does not answer");
const config = new pulumi.Config();
exports.hook = config.requireSecret("slackWebhook");
exports.passphrase = config.requireSecret("autoscalerPassphrase");
exports.flavor = config.require("workerFlavor");
`;

describe("swarmctl keys rotate, with Pulumi", function () {
  this.timeout(300_000);
  const variables = { PULUMI_CONFIG_PASSPHRASE: "first" };
  const site = new Workspace(variables);
  const place = { project: site.folder, stack: "prod" };
  const file = join(site.folder, "Pulumi.prod.yaml");
  const slack = createServer((_, response) => response.end("ok"));
  const hook = (path: string): string => `http://127.0.0.1:${(slack.address() as AddressInfo).port}/${path}`;

  const rotate = async (key: string, value: string): Promise<Result> =>
    new Promise((resolve) => {
      const options = { cwd: site.folder, env: site.pulumiEnvironment };
      execFile(process.execPath, [swarmctlPath, "keys", "rotate", key], options, (error, stdout, stderr) => {
        resolve({ code: Number(error?.code ?? 0), stdout, stderr });
      }).stdin?.end(`${value}\n`);
    });
  const outputs = async (): Promise<unknown> =>
    JSON.parse(await site.pulumi("stack", "output", "--json", "--show-secrets"));
  const setSecret = async (key: string, value: string): Promise<string> =>
    site.pulumiWith(value, "config", "set", "--secret", key);

  /** State, file and the settings of the last update all have this passphrase. */
  async function expectRotated(passphrase: string): Promise<void> {
    const { code, stderr } = await rotate("passphrase", passphrase);
    expect(code, stderr).to.equal(0);
    variables.PULUMI_CONFIG_PASSPHRASE = passphrase;
    expect(await outputs()).to.deep.equal({ hook: hook("new"), passphrase, flavor: "deployed" });
    const deployed = join(site.folder, "deployed.yaml");
    writeFileSync(deployed, await readDeployedSettings(place, site.pulumiEnvironment));
    for (const path of [file, deployed])
      expect(await site.pulumi("config", "get", "slackWebhook", "--config-file", path)).to.equal(`${hook("new")}\n`);
  }

  before(async () => {
    await once(slack.listen(0, "127.0.0.1"), "listening");
    await site.start({ externalNetwork: "public", flavors: [], image: "swarm-node" });
    site.link("node_modules", "toolchain");
    writeFileSync(join(site.folder, "Pulumi.yaml"), "name: swarm\nruntime: nodejs\n");
    writeFileSync(join(site.folder, "package.json"), '{"main": "index.js"}');
    writeFileSync(join(site.folder, "index.js"), program);
    const settings = parseDocument(readFileSync(join(root, "Pulumi.prod.yaml"), "utf8"));
    settings.setIn(["config", "swarm:workerFlavor"], "deployed");
    writeFileSync(file, settings.toString());
    await site.pulumi("stack", "init", "prod");
    await setSecret("slackWebhook", hook("old"));
    await setSecret("autoscalerPassphrase", "first");
    await site.pulumi("up", "--yes", "--skip-preview");
    await site.pulumi("config", "set", "workerFlavor", "edited");
  });
  after(async () => {
    slack.close();
    await site.stop();
  });

  it("stores and deploys a webhook, and no other edit of the stack's file", async () => {
    const { code, stderr } = await rotate("slackWebhook", hook("new"));
    expect(code, stderr).to.equal(0);
    expect(await outputs()).to.deep.equal({ hook: hook("new"), passphrase: "first", flavor: "deployed" });
    expect(readFileSync(file, "utf8") + stderr).not.to.include(hook("new"));
  });

  it("refuses a new passphrase while the file has a secret that is not deployed", async () => {
    copyFileSync(file, `${file}.kept`);
    await setSecret("slackWebhook", hook("other"));
    const { code, stderr } = await rotate("passphrase", "second");
    copyFileSync(`${file}.kept`, file);
    expect(code, stderr).to.equal(2);
    expect(stderr).to.include("the last update had another value of swarm:slackWebhook");
    expect(await outputs()).to.include({ passphrase: "first" });
  });

  it("changes the passphrase", async () => {
    await expectRotated("second");
  });

  it("continues after an interruption between the state and the file", async () => {
    await changeStatePassphrase(place, site.pulumiEnvironment, "third", () => undefined);
    await expectRotated("third");
  });

  it("continues after an update that failed", async () => {
    writeFileSync(join(site.folder, "broken"), "");
    const { code, stderr } = await rotate("passphrase", "fourth");
    rmSync(join(site.folder, "broken"));
    expect(code, stderr).to.equal(1);
    await expectRotated("fourth");
  });
});

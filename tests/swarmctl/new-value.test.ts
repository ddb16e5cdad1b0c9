import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { expect } from "chai";
import { messageOf } from "../../ops/errors";
import type { RotatedSetting } from "../../swarmctl/keys/list-keys";
import { checkSetting } from "../../swarmctl/keys/new-value";
import { TestProject } from "../support/swarmctl";

describe("the new value of a key", () => {
  /** Keystone, Nova and Slack. The id of a credential is its project, and its secret is its token. */
  const server = createServer((request, response) => {
    if (request.url !== "/v3/auth/tokens") {
      response.statusCode = request.url === "/good" || request.headers["x-auth-token"] === "allowed" ? 200 : 403;
      response.end("{}");
      return;
    }
    void json(request).then((body) => {
      const { id, secret } = (
        body as { auth: { identity: { application_credential: { id: string; secret: string } } } }
      ).auth.identity.application_credential;
      const catalog = [{ type: "compute", endpoints: [{ interface: "public", region: null, url }] }];
      response.setHeader("X-Subject-Token", secret);
      response.end(JSON.stringify({ token: { project: { id }, user: { id: "u" }, catalog } }));
    });
  });
  let url = "";
  const environment = {
    OS_CLOUD: "autoscaler",
    OS_CLIENT_CONFIG_FILE: join(mkdtempSync(join(tmpdir(), "swarm-test-")), "clouds.yaml"),
  };
  const clouds = (id: string, secret: string, at = url): string =>
    JSON.stringify({
      clouds: {
        autoscaler: {
          auth_type: "v3applicationcredential",
          auth: { auth_url: at, application_credential_id: id, application_credential_secret: secret },
        },
      },
    });
  const check = async (setting: RotatedSetting, value: string): Promise<string> =>
    checkSetting(setting, value, "c", environment).then(() => "works", messageOf);

  before(async () => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    writeFileSync(environment.OS_CLIENT_CONFIG_FILE, clouds("ours", "admin"));
  });
  after(() => {
    server.close();
  });

  it("is a credential of the same project that may list servers", async () => {
    expect(await check("autoscalerCloud", clouds("ours", "allowed"))).to.equal("works");
    expect(await check("autoscalerCloud", clouds("theirs", "allowed"))).to.include("for project theirs, not for ours");
    expect(await check("autoscalerCloud", clouds("ours", "restricted"))).to.include("403");
  });

  it("is a hook that accepts a message; no error shows its path", async () => {
    expect(await check("slackWebhook", `${url}/good`)).to.equal("works");
    expect(await check("slackWebhook", `${url}/revoked`)).to.equal(
      `slackWebhook: the check of the new value failed, and nothing was changed (${url} answers with status 403)`,
    );
    expect(await check("slackWebhook", "http://127.0.0.1:1/hidden"))
      .to.include("ECONNREFUSED")
      .and.not.include("hidden");
  });

  it("is refused before Pulumi runs if it has the wrong shape", async () => {
    const project = new TestProject();
    expect(await project.swarmctl(["keys", "rotate", "slackWebhook", "--stack=prod"], {}, "hunter2\n")).to.include({
      code: 2,
      stderr: "slackWebhook: the new value is not allowed; use the URL of a hook.\n",
    });
    expect(project.calls()).to.deep.equal([]);
  });
});

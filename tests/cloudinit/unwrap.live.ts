import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { expect } from "chai";
import { files } from "../../cloudinit/files";
import { configureVault } from "../../ops/vault/configure";
import { initializeVault } from "../../ops/vault/initialize";
import { wrapJoinTokens } from "../../ops/vault/join-tokens";
import { askVault, VaultRefusal } from "../../ops/vault/ask";
import { activeServer } from "../../ops/vault/server";
import { Background, ownAddress, runTool, type ToolResult } from "../support/tools";
import { guardSeconds, until } from "../support/until";
import { testVault } from "../support/unsealer";
import type { TestVault } from "../support/vault";

const name = ownAddress(1);
const joinToken = "SWMTKN-1-worker";

describe("swarm-unwrap with a real Vault", () => {
  let vault: TestVault;

  before(async () => {
    vault = await testVault([name], ["a1".repeat(32)]);
    vault.start(name);
    await initializeVault(vault.setup);
    await configureVault(vault.setup);
  });
  after(async () => vault.remove());

  const wrap = async (seconds: number): Promise<string> => {
    const server = await activeServer(vault.servers, guardSeconds);
    const tokens = await wrapJoinTokens(server, vault.setup.keys, joinToken, ["node"], seconds);
    return tokens.get("node") ?? expect.fail("no token");
  };
  /** Writes what user data writes to a node. Returns the paths of the script and of the token. */
  const node = (host: string, token: string, first = ownAddress(2)): { script: string; file: string } => {
    const folder = join(vault.folder, host);
    mkdirSync(folder);
    const script = join(folder, "swarm-unwrap");
    const file = join(folder, "join-token");
    for (const path of [file, join(folder, "vault-token")]) writeFileSync(path, token);
    writeFileSync(join(folder, "vault.pem"), vault.authority);
    // the first manager is down
    writeFileSync(join(folder, "node.env"), `MANAGERS="${first} ${name}"\n`);
    writeFileSync(script, files.unwrap.replaceAll("/etc/swarm", folder));
    return { script, file };
  };
  const boot = async (host: string, token: string): Promise<ToolResult & { token: string | undefined }> => {
    const { script, file } = node(host, token);
    const ended = await runTool("sh", [script]);
    return { ...ended, token: existsSync(file) ? readFileSync(file, "utf8").trim() : undefined };
  };

  it("gets the swarm's token once; a second node with the same token is refused", async () => {
    const token = await wrap(60);
    expect(await boot("node", token)).to.include({ status: 0, token: joinToken });
    const second = await boot("second", token);
    expect(second).to.include({ status: 1, token: undefined });
    expect(second.output).to.include("it was used already, or has expired");
  });

  it("uses up its token even if the join token came over SSH first", async () => {
    const token = await wrap(60);
    const { script, file } = node("slow", token);
    writeFileSync(file, joinToken);
    expect(await runTool("sh", [script])).to.include({ status: 0 });
    expect(await boot("thief", token)).to.include({ status: 1, token: undefined });
  });

  it("is refused with an old token", async () => {
    const token = await wrap(1);
    const server = await activeServer(vault.servers, guardSeconds);
    const lookUp = askVault.bind(undefined, server, "sys/wrapping/lookup", { method: "POST", body: { token } });
    await until("the token to expire", async () =>
      lookUp().then(
        () => false,
        (error: unknown) => error instanceof VaultRefusal,
      ),
    );
    expect(await boot("late", token)).to.include({ status: 1, token: undefined });
  });

  it("keeps the token that the program sends while Vault is about to refuse the other one", async () => {
    const token = await wrap(60);
    await boot("before", token);
    const slow = createServer().listen(8200, ownAddress(3));
    await once(slow, "listening");
    const { script, file } = node("overtaken", token, ownAddress(3));
    const asked = once(slow, "connection") as Promise<[Socket]>;
    const running = new Background("sh", [script]);
    const [connection] = await asked;
    writeFileSync(file, joinToken);
    connection.destroy();
    slow.close();
    await until("its end", () => running.exitCode !== null);
    expect([running.exitCode, readFileSync(file, "utf8")], running.output).to.deep.equal([0, joinToken]);
  });

  it("continues with the token that the program sends if Vault does not answer", async () => {
    const { script, file } = node("alone", await wrap(60));
    await vault.kill(name);
    const running = new Background("sh", [script]);
    await until("it to ask", () => running.output.includes("curl: (7)"));
    writeFileSync(file, joinToken);
    await until("its end", () => running.exitCode === 0);
    expect(readFileSync(file, "utf8")).to.equal(joinToken);
  });
});

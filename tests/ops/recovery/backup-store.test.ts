import { mkdtempSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect } from "chai";
import { bucketStore, folderStore, type BackupStore } from "../../../ops/recovery/backup-store";
import { until } from "../../support/until";

const folder = mkdtempSync(join(tmpdir(), "swarm-store-"));

/** The part of the S3 API that the store uses, with two names on a page. */
const objects = new Map<string, string>();
const signatures = new Set<string | undefined>();
const server = createServer((request, response) => {
  void text(request).then((body) => {
    const { pathname, searchParams } = new URL(request.url ?? "", "http://bucket");
    signatures.add(request.headers.authorization?.split("/20")[0]);
    const name = pathname.replace(/^\/backups\/?/, "");
    const prefix = searchParams.get("prefix") ?? "";
    const after = searchParams.get("start-after") ?? "";
    if (request.method === "PUT") objects.set(name, body);
    else if (request.method === "DELETE") objects.delete(name);
    else if (name === "") {
      const names = [...objects.keys()].sort().filter((one) => one.startsWith(prefix) && one > after);
      const keys = names.slice(0, 2).map((one) => `<Contents><Key>${one}</Key></Contents>`);
      response.write(`<ListBucketResult><IsTruncated>${names.length > 2}</IsTruncated>${keys.join("")}`);
    } else if (!objects.has(name)) response.statusCode = 404;
    response.end(name === "" ? "</ListBucketResult>" : objects.get(name));
  });
});

describe("the stores of backups", () => {
  const stores: Record<string, () => BackupStore> = {
    "a folder": () => folderStore(folder),
    "a bucket": () => {
      const key = "[default]\naws_access_key_id = an-id\naws_secret_access_key = a-key\n";
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/backups`;
      return bucketStore({ url, region: "here" }, key);
    },
  };
  before(async () => {
    server.listen(0, "127.0.0.1");
    await until("the bucket", () => server.listening);
  });
  after(() => {
    server.close();
  });

  for (const [what, open] of Object.entries(stores)) {
    it(`keep, list and delete texts in ${what}`, async () => {
      const store = open();
      const names = ["a", "b", "c", "d", "e"].map((name) => `test/${name}.age`);
      for (const name of [...names, "other/a.age"]) await store.write(name, `text of ${name}`);
      expect([...(await store.list("test/"))].sort()).to.deep.equal(names);
      expect(await store.read("test/c.age")).to.equal("text of test/c.age");
      await store.remove("test/c.age");
      await store.remove("test/c.age");
      expect(await store.list("test/")).to.have.length(4);
    });
  }

  it("sign requests to a bucket with its key, and say why one fails", async () => {
    expect([...signatures]).to.deep.equal(["AWS4-HMAC-SHA256 Credential=an-id"]);
    const store = stores["a bucket"]?.();
    expect(await store?.read("test/none.age").catch(String)).to.match(/\/backups\/test\/none\.age: GET: 404/);
  });
});

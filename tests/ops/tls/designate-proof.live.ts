import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { Agent } from "node:https";
import type { AxiosInstance, AxiosStatic } from "axios";
import { expect } from "chai";
import { z } from "zod";
import { messageOf } from "../../../ops/errors";
import { OpenStack } from "../../../ops/openstack/client";
import { grantZone, revokeZone } from "../../../ops/openstack/zone-access";
import { designateProof } from "../../../ops/tls/designate-proof";
import { orderCertificate } from "../../../ops/tls/order-certificate";
import { accountKey } from "../../../ops/tls/sealing";
import type { CloudAccess } from "../../../settings/specs";
import { certificatePath } from "../../support/certificate";
import { TestDesignate } from "../../support/designate";
import { Authority } from "../../support/https";
import { freePort, ownAddress } from "../../support/tools";

const client = require("acme-client/src/axios") as AxiosInstance;
const axios = require("axios") as AxiosStatic;

describe("a certificate by DNS, with a real authority and Designate", () => {
  const zone = "shop.example";
  const record = `_acme-challenge.${zone}`;
  const address = ownAddress(55);
  const cloud = new TestDesignate(address);
  const authority = new Authority();
  let records = "";
  let operator: NodeJS.ProcessEnv;
  let access: CloudAccess;

  before(async () => {
    await Promise.all([cloud.start(), authority.start(await freePort(), `${address}:53`)]);
    client.defaults.httpsAgent = new Agent({ ca: readFileSync(authority.certificates) });
    axios.defaults.httpsAgent = new Agent({ ca: readFileSync(certificatePath) });
    records = await cloud.addZone(zone);
    operator = await cloud.addUser("operator");
    access = await grantZone(operator, "test-dns", zone);
  });
  after(async () => {
    for (const { defaults } of [client, axios]) delete defaults.httpsAgent;
    await Promise.all([cloud.remove(), authority.stop()]);
  });

  it("is issued for a wildcard name, and leaves no TXT record, not even a stale one", async () => {
    const dnsProof = designateProof(access);
    await dnsProof.create(record, "left behind");
    const account = { directory: authority.directory, privateKey: accountKey("5e".repeat(32)).privateKey, dnsProof };
    const { certificate } = await orderCertificate(account, `*.${zone}`);
    expect(new X509Certificate(certificate).checkHost(`any.${zone}`)).to.equal(`*.${zone}`);
    const session = await OpenStack.open(operator);
    const left = await session.list("dns", `${records}?type=TXT`, "recordsets", z.object({ action: z.string() }));
    expect(left.filter(({ action }) => action !== "DELETE")).to.deep.equal([]);
  });

  it("has a credential that reaches only the records of its zone", async () => {
    const other = await cloud.addZone("other.example");
    const session = await OpenStack.open(operator, access.credential);
    for (const path of [other, "/v2/zones"])
      expect(await session.request("dns", path, z.unknown()).catch(messageOf), path).to.include("401");
    expect(await session.delete("dns", records.replace("/recordsets", "")).catch(messageOf)).to.include("401");
  });

  it("reports a missing zone, and a login that cannot create the credential", async () => {
    expect(await grantZone(operator, "test-dns", "none.example").catch(messageOf)).to.include(
      'settings.dns.zone: Designate has no zone "none.example"',
    );
    const session = await OpenStack.open(operator);
    const { application_credential: own } = await session.request(
      "identity",
      `/users/${session.userId}/application_credentials`,
      z.object({ application_credential: z.object({ id: z.string(), secret: z.string() }) }),
      { application_credential: { name: "own" } },
    );
    expect(await grantZone(cloud.environmentOf(own), "test-dns", zone).catch(messageOf)).to.include(
      `designate: cannot create a credential for the zone ${zone}`,
    );
  });

  it("says why it fails after its credential was deleted", async () => {
    await revokeZone(operator, access, (message) => expect.fail(message));
    const failure = await designateProof(access).create(record, "a value").catch(messageOf);
    expect(failure)
      .to.match(/^Keystone answers 40[14]: /)
      .and.not.to.include(access.credential.secret);
  });
});

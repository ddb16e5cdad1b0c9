import { execFileSync } from "node:child_process";
import { createPrivateKey, createPublicKey, sign, verify } from "node:crypto";
import { expect } from "chai";
import { deriveCertificates } from "../../../components/certificates";
import {
  markRequested,
  afterAttempt,
  nextName,
  noCertificates,
  pauseMinutes,
  afterRefusal,
  afterRenewal,
  servedPairs,
  withAuthority,
  type Certificates,
  type Issued,
} from "../../../ops/tls/certificates";
import { listed } from "../../../ops/tls/renew-certificates";
import { accountKey, seal, unseal } from "../../../ops/tls/sealing";
import { traefikFile } from "../../../ops/tls/traefik-file";

const secret = "5e".repeat(32);
const minute = 60_000;
const { server } = deriveCertificates(secret, "test", { hosts: ["a.example", "*.b.example"], addresses: [] });
const pair = { certificate: server.certificate, key: seal(secret, server.certificate, server.privateKey) };

describe("the plan of the issuer", () => {
  const good: Issued = { pair, failures: 0, retryAt: 0 };
  const now = Date.parse("2026-06-01");

  it("takes the first name without a certificate, and none that has a good one", () => {
    const record: Certificates = { given: [], issued: { "a.example": good } };
    expect(nextName(noCertificates, ["a.example"], now)).to.equal("a.example");
    expect(nextName(record, ["a.example", "c.example"], now)).to.equal("c.example");
    expect(nextName(record, ["a.example"], now)).to.equal(undefined);
  });

  it("renews when two thirds of the time have passed", () => {
    // from 2020 to the end of 9999
    const start = Date.parse("2020-01-01");
    const end = Date.parse("9999-12-31T23:59:59Z");
    const due = start + ((end - start) * 2) / 3;
    const record: Certificates = { given: [], issued: { "a.example": good } };
    expect([due - 1, due].map((time) => nextName(record, ["a.example"], time))).to.deep.equal([undefined, "a.example"]);
  });

  it("makes four attempts in the first hour at most, and then fewer, also if each one is killed", () => {
    let entry: Issued | undefined;
    const times: number[] = [];
    for (let time = 0; time < 24 * 60; time += 1) {
      const record: Certificates = { given: [], issued: entry === undefined ? {} : { "a.example": entry } };
      if (nextName(record, ["a.example"], time * minute) === undefined) continue;
      times.push(time);
      entry = afterAttempt(entry, time * minute);
    }
    expect(times).to.deep.equal([0, 5, 15, 35, 75, 155, 315, 635, 1275]);
    expect(pauseMinutes(40)).to.equal(720);
  });

  it("waits as long as the authority wants, and no longer when a person asks", () => {
    const entry = afterRefusal(afterAttempt(good, now), "too many certificates", now + 600 * minute);
    expect(entry).to.deep.equal({
      pair,
      failures: 1,
      retryAt: now + 600 * minute,
      isAsked: false,
      error: "too many certificates",
    });
    const record = markRequested({ given: [], issued: { "a.example": entry } }, ["a.example"]);
    expect(nextName(record, ["a.example"], now)).to.equal("a.example");
    expect(afterRefusal(afterAttempt(record.issued["a.example"], now), "no").isAsked).to.equal(false);
  });

  it("orders one certificate a week at most if a wrong clock makes each look old", () => {
    const year8000 = Date.parse("8000-01-01");
    const record: Certificates = { given: [], issued: { "a.example": afterRenewal(pair, year8000) } };
    const week = 7 * 24 * 60 * minute;
    const due = [0, week - 1, week].map((later) => nextName(record, ["a.example"], year8000 + later));
    expect(due).to.deep.equal([undefined, undefined, "a.example"]);
  });

  it("waits no longer than a week for an authority, and not for a time that a wrong clock has set", () => {
    const { retryAt } = afterAttempt(undefined, now);
    const entry = afterRefusal(afterAttempt(undefined, now), "no", now + 1e12);
    expect(entry.retryAt - retryAt).to.equal(7 * 24 * 60 * minute);
    const record: Certificates = {
      given: [],
      issued: { "a.example": afterAttempt(undefined, Date.parse("2031-01-01")) },
    };
    expect(nextName(record, ["a.example"], now)).to.equal("a.example");
  });

  it("replaces the certificate of a name that has a new authority, and tries again after a refusal", () => {
    const next = (issued: Issued, time = now): unknown =>
      nextName({ given: [], issued: { "a.example": withAuthority(issued, "new") } }, ["a.example"], time);
    const renewed = afterRenewal(pair, now);
    expect([next(renewed), next({ ...renewed, authority: "new" })]).to.deep.equal([undefined, undefined]);
    const old = { ...renewed, authority: "old" };
    expect(next(old)).to.equal("a.example");
    const refused = afterRefusal(afterAttempt(withAuthority(old, "new"), now), "no");
    expect([next(refused), next(refused, now + 5 * minute)]).to.deep.equal([undefined, "a.example"]);
  });

  it("gives Traefik a newer issued certificate before the operator's old one", () => {
    const words = "req -x509 -newkey ed25519 -nodes -keyout /dev/null -days 1 -subj /CN=a.example".split(" ");
    const old = { certificate: execFileSync("openssl", words, { stdio: "pipe" }).toString(), key: "" };
    const record = { given: [old], issued: { "a.example": good, "gone.example": good } };
    expect(servedPairs(record, ["a.example", "c.example"])).to.deep.equal([pair, old]);
  });

  it("is listed with the reason of a failure", () => {
    const issued = { "a.example": good, "c.example": afterRefusal(afterAttempt(undefined, now), "no address") };
    const rows = listed({ given: [pair], issued });
    expect(rows.map(({ names, source, failure }) => [names.join(), source, failure?.error])).to.deep.equal([
      ["a.example,*.b.example", "given", undefined],
      ["a.example,*.b.example", "issued", undefined],
      ["c.example", "issued", "no address"],
    ]);
  });
});

describe("the keys of certificates", () => {
  it("are opened with the same secret and certificate, and with no other", () => {
    expect(pair.key).not.to.include(server.privateKey.split("\n")[1]);
    expect(unseal(secret, pair.certificate, pair.key)).to.equal(server.privateKey);
    expect(unseal("5f".repeat(32), pair.certificate, pair.key)).to.equal(undefined);
    expect(unseal(secret, `${pair.certificate}\n`, pair.key)).to.equal(undefined);
    expect(unseal(secret, pair.certificate, "")).to.equal(undefined);
  });

  it("of the account are the same on every manager, and can sign", () => {
    const { privateKey, thumbprint } = accountKey(secret);
    expect(accountKey(secret)).to.deep.equal({ privateKey, thumbprint });
    expect(thumbprint).to.match(/^[\w-]{43}$/);
    const key = createPrivateKey(privateKey);
    expect(verify("sha256", Buffer.from("x"), createPublicKey(key), sign("sha256", Buffer.from("x"), key))).to.equal(
      true,
    );
  });
});

describe("Traefik's file", () => {
  interface File {
    readonly http: {
      readonly routers?: Record<string, { rule: string; priority: number }>;
      readonly middlewares: object;
    };
    readonly tls: object;
  }
  const render = (
    pairs: Parameters<typeof traefikFile>[0],
    more: Partial<Parameters<typeof traefikFile>[1]> = {},
  ): File =>
    JSON.parse(
      traefikFile(pairs, { names: ["a.example", "c.example"], redirect: true, hstsDays: 0, traefikMajor: 3, ...more }),
    ) as File;

  it("redirects only names that have a certificate, and never the path of the health checks", () => {
    expect(render([]).http.routers).to.equal(undefined);
    expect(render([server], { redirect: false }).http.routers).to.equal(undefined);
    expect(render([server]).http.routers?.["swarm-redirect"]?.rule).to.equal(
      "(Host(`a.example`) || HostRegexp(`^[^.]+[.]b[.]example$`)) && !Path(`/.well-known/swarm-ingress`)",
    );
    expect(render([server], { traefikMajor: 2 }).http.routers?.["swarm-redirect"]?.rule).to.include(
      "HostRegexp(`{label:[^.]+}.b.example`)",
    );
  });

  it("takes no name from a certificate that is more than a name for Traefik", () => {
    const hosts = ["a.example", "{{env `HOME`}}", "b`)||PathPrefix(`/"];
    const strange = deriveCertificates(secret, "test", { hosts, addresses: [] }).server;
    expect(render([strange]).http.routers?.["swarm-redirect"]?.rule).to.equal(
      "(Host(`a.example`)) && !Path(`/.well-known/swarm-ingress`)",
    );
  });

  it("lets the certificate authority's questions about its names pass before the redirect", () => {
    const { "swarm-challenge": challenge, "swarm-redirect": redirect } =
      render([server], { challengeUrl: "http://tls_agent:9104" }).http.routers ?? {};
    expect(challenge?.priority).to.be.greaterThan(redirect?.priority ?? Infinity);
    // a mail server, for example, proves its own name
    expect(challenge?.rule).to.equal(
      "(Host(`a.example`) || Host(`c.example`)) && PathPrefix(`/.well-known/acme-challenge/`)",
    );
  });

  it("always has the middleware that the routers of HTTPS name, and wants TLS 1.2", () => {
    for (const hstsDays of [0, 1]) expect(render([], { hstsDays }).http.middlewares).to.have.property("swarm-https");
    expect(render([]).tls).to.deep.equal({ options: { default: { minVersion: "VersionTLS12" } } });
  });
});

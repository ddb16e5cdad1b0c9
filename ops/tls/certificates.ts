import { X509Certificate } from "node:crypto";

/** A certificate with its chain (PEM), and its private key, sealed (sealing.ts). */
export interface SealedPair {
  readonly certificate: string;
  readonly key: string;
}

/** What is known of a name that gets its certificate by ACME. Times are in milliseconds since 1970. */
export interface Issued {
  readonly pair?: SealedPair;
  /** Attempts that failed since the last success. */
  readonly failures: number;
  /** No attempt is made before this time. */
  readonly retryAt: number;
  /** Why the last attempt failed. */
  readonly error?: string;
  /** True if a person wants a new certificate now. */
  readonly isAsked?: boolean;
  /** The certificate authority of the last attempt: the URL of its directory, or "vault". */
  readonly authority?: string;
  /** True if `pair` is from an authority that the settings no longer name. */
  readonly isOutdated?: boolean;
}

/** All certificates of the cluster: the record that the swarm keeps. */
export interface Certificates {
  /** Those that the operator has set. */
  readonly given: readonly SealedPair[];
  /** Those from the certificate authority, by name. */
  readonly issued: Readonly<Record<string, Issued>>;
}

export const noCertificates: Certificates = { given: [], issued: {} };

/** What a certificate says. Times are in milliseconds since 1970. */
export interface CertificateFacts {
  readonly names: readonly string[];
  readonly issuer: string;
  readonly serial: string;
  readonly start: number;
  readonly end: number;
}

/** @param pem the certificate, first in its chain. */
export function factsOf(pem: string): CertificateFacts {
  const { subjectAltName = "", issuer, serialNumber, validFrom, validTo } = new X509Certificate(pem);
  return {
    // Traefik's rules and templates have other characters for themselves
    names: [...subjectAltName.matchAll(/DNS:([\w*.-]+)(?=,|$)/g)].map(([, name = ""]) => name),
    issuer: /^(?:CN|O)=(.+)$/m.exec(issuer)?.[1] ?? issuer,
    serial: serialNumber,
    start: Date.parse(validFrom),
    end: Date.parse(validTo),
  };
}

const minute = 60_000;

/**
 * Longest pause for a name in milliseconds. Let's Encrypt counts certificates by the week. A record with a much longer
 * one comes from a manager whose clock was wrong.
 */
const longestPause = 7 * 24 * 60 * minute;

/**
 * Minutes until the next attempt. Let's Encrypt allows five refused challenges an hour for each name; this makes four
 * at most.
 */
export function pauseMinutes(failures: number): number {
  return Math.min(5 * 2 ** (failures - 1), 12 * 60);
}

/**
 * The first name that needs a certificate now: it has none or an outdated one, two thirds of its time have passed, or
 * somebody asked.
 */
export function nextName({ issued }: Certificates, names: readonly string[], now: number): string | undefined {
  return names.find((name) => {
    const { pair, retryAt = 0, isAsked = false, isOutdated = false } = issued[name] ?? {};
    if (now < retryAt && retryAt - now < 2 * longestPause) return false;
    if (pair === undefined || isAsked || isOutdated) return true;
    const { start, end } = factsOf(pair.certificate);
    return now >= start + ((end - start) * 2) / 3;
  });
}

/**
 * The record before an attempt. It counts as failed until it has succeeded, so an issuer that is killed over and over
 * does not run into the authority's limits.
 */
export function afterAttempt(issued: Issued | undefined, now: number): Issued {
  const failures = (issued?.failures ?? 0) + 1;
  const retryAt = now + pauseMinutes(failures) * minute;
  return { ...issued, failures, retryAt, error: "the last attempt did not finish" };
}

/** The record after a failed attempt. @param until time before which the authority wants no other one. */
export function afterRefusal(issued: Issued, error: string, until = 0): Issued {
  const { retryAt } = issued;
  return { ...issued, isAsked: false, error, retryAt: Math.max(retryAt, Math.min(until, retryAt + longestPause)) };
}

/**
 * The record after a success. It has a pause too, which ends before the certificate is due. If the clock is wrong, a
 * new certificate may look old already, and the issuer would order one after the other.
 */
export function afterRenewal(pair: SealedPair, now: number): Issued {
  const { start, end } = factsOf(pair.certificate);
  return { pair, failures: 0, retryAt: now + Math.min((end - start) / 3, longestPause) };
}

/** The record under the settings' authority. If that is a new one, the pauses of the old one no longer count. */
export function withAuthority(issued: Issued, authority: string): Issued {
  const isSame = (issued.authority ?? authority) === authority;
  return { ...issued, authority, ...(isSame ? {} : { failures: 0, retryAt: 0, isOutdated: true }) };
}

/**
 * The certificates that Traefik gets. Of two with the same names, it uses the first. So those that last longest come
 * first.
 *
 * @param names the names in the settings whose certificates are issued.
 */
export function servedPairs({ given, issued }: Certificates, names: readonly string[]): SealedPair[] {
  return [...given, ...names.map((name) => issued[name]?.pair)]
    .filter((pair) => pair !== undefined)
    .map((pair) => ({ pair, end: factsOf(pair.certificate).end }))
    .sort((one, other) => other.end - one.end)
    .map(({ pair }) => pair);
}

/** Asks for new certificates now, whatever failed before. */
export function markRequested({ given, issued }: Certificates, names: readonly string[]): Certificates {
  const renewed = names.map((name) => [name, { ...issued[name], failures: 0, retryAt: 0, isAsked: true }] as const);
  return { given, issued: { ...issued, ...Object.fromEntries(renewed) } };
}

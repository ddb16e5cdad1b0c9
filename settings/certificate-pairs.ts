import { createPrivateKey, X509Certificate } from "node:crypto";

/** A certificate with its chain, and its private key, which is secret. Both in PEM format. */
export interface CertificatePair {
  readonly certificate: string;
  readonly privateKey: string;
}

/**
 * Finds the certificates and private keys in a text, in any order, and puts each key together with its certificate and
 * the intermediate ones. Undefined if a part is missing, left over or cannot be read.
 */
export function certificatePairs(text: string): readonly CertificatePair[] | undefined {
  const blocks = [...text.matchAll(/-----BEGIN ([A-Z ]+)-----[^-]+-----END \1-----/g)];
  const partsOf = (kind: RegExp): string[] => blocks.filter(([, name = ""]) => kind.test(name)).map(([block]) => block);
  try {
    // the chains of several certificates may have the same intermediate one
    const distinct = new Set(partsOf(/^CERTIFICATE$/).map((block) => String(new X509Certificate(block))));
    const certificates = [...distinct].map((block) => new X509Certificate(block));
    const chains = partsOf(/PRIVATE KEY$/).map((block) => {
      const key = createPrivateKey(block);
      const own = certificates.find((certificate) => certificate.checkPrivateKey(key));
      return { key, chain: own === undefined ? [] : chainOf(own, certificates) };
    });
    const used = new Set(chains.flatMap(({ chain }) => chain));
    if (chains.length === 0 || chains.some(({ chain }) => chain.length === 0) || used.size < certificates.length)
      return undefined;
    return chains.map(({ key, chain }) => ({
      certificate: chain.map(String).join(""),
      privateKey: key.export({ format: "pem", type: "pkcs8" }).toString(),
    }));
  } catch {
    return undefined;
  }
}

/** The certificate and those above it. */
function chainOf(own: X509Certificate, all: readonly X509Certificate[]): readonly X509Certificate[] {
  const chain = [own];
  for (let last: X509Certificate | undefined = own; last !== undefined;) {
    const below: X509Certificate = last;
    last = all.find((one) => !chain.includes(one) && below.checkIssued(one));
    if (last !== undefined) chain.push(last);
  }
  return chain;
}

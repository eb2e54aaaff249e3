/** How long the certificate of one side is good for. */
import { X509Certificate } from 'node:crypto';
import { distinguishedName } from './distinguished-name.js';
import { pemCertificates } from './pem.js';
import type { Tls } from './read-tls.js';

export interface Validity {
  readonly subject: string;
  /** The SHA-256 hash of the certificate. */
  readonly fingerprint: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The own certificate first, and then its issuers. Empty without a key store. */
export function chainValidity({ cert, ca = [] }: Pick<Tls, 'cert' | 'ca'>): Validity[] {
  const trusted = ca.map((text) => new X509Certificate(text));
  const chain: Validity[] = [];
  for (const certificate of cert === undefined ? [] : pemCertificates(cert)) {
    chain.push(validityOf(certificate));
    // Verification ends at the first trusted issuer, so later certificates of the key store do not matter. A renewed CA can be listed twice.
    const issuers = trusted.filter((issuer) => certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey)).map(validityOf);
    const [latest] = issuers.toSorted((left, right) => right.untilMs - left.untilMs);
    if (latest !== undefined) return [...chain, latest];
  }
  return chain;
}

function validityOf({ raw, fingerprint256, validFrom, validTo }: X509Certificate): Validity {
  return { subject: distinguishedName(raw), fingerprint: fingerprint256, fromMs: Date.parse(validFrom), untilMs: Date.parse(validTo) };
}

/** Creates certificates for development and tests. For production, use the authority of your organization. */
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { DAY_MS } from '@millrace/text/time-units';
import forge from 'node-forge';

/** A private key and its certificate, in PEM. */
export interface KeyPair {
  readonly key: string;
  readonly cert: string;
}

export interface NewCertificate {
  readonly commonName: string;
  /** Null creates an authority, which signs itself. */
  readonly issuer: KeyPair | null;
  /** Host names and addresses, for a server. */
  readonly hosts?: readonly string[];
  readonly validFromMs: number;
  readonly validForDays: number;
}

export function createCertificate({ commonName, issuer, hosts = [], validFromMs, validForDays }: NewCertificate): KeyPair {
  // node-forge signs with RSA only.
  const { publicKey, privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const certificate = forge.pki.createCertificate();
  certificate.publicKey = forge.pki.publicKeyFromPem(publicKey);
  // The first digit is fixed, because a leading 1 bit would make the number negative, and DER forbids leading zero bytes.
  certificate.serialNumber = `4${randomBytes(16).toString('hex').slice(1)}`;
  certificate.validity.notBefore = new Date(validFromMs);
  certificate.validity.notAfter = new Date(validFromMs + validForDays * DAY_MS);
  const subject = [{ shortName: 'CN', value: commonName }];
  certificate.setSubject(subject);
  certificate.setIssuer(issuer === null ? subject : forge.pki.certificateFromPem(issuer.cert).subject.attributes);
  certificate.setExtensions(issuer === null ? ofAuthority : ofMember(hosts));
  certificate.sign(forge.pki.privateKeyFromPem(issuer?.key ?? privateKey), forge.md.sha256.create());
  return { key: privateKey, cert: forge.pki.certificateToPem(certificate).replaceAll('\r', '') };
}

const ofAuthority = [
  { name: 'basicConstraints', cA: true, critical: true },
  { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
  { name: 'subjectKeyIdentifier' },
];

/** Brokers also connect to one another, so a server is a client, too. */
function ofMember(hosts: readonly string[]): object[] {
  const DNS = 2;
  const ADDRESS = 7;
  return [
    { name: 'basicConstraints', cA: false },
    { name: 'keyUsage', digitalSignature: true, keyEncipherment: true, critical: true },
    { name: 'extKeyUsage', clientAuth: true, serverAuth: hosts.length > 0 },
    ...(hosts.length === 0
      ? []
      : [
          {
            name: 'subjectAltName',
            altNames: hosts.map((host) => (isIP(host) ? { type: ADDRESS, ip: host } : { type: DNS, value: host })),
          },
        ]),
  ];
}

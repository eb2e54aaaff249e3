/** Turns Kafka's `ssl.*` settings into what a TLS connection needs. Checks the stores, so that mistakes do not first appear in a handshake. */
import type { KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { decodeText } from '@millrace/text/decode-text';
import { distinguishedName } from './distinguished-name.js';
import { isJks, readJks } from './jks.js';
import { keyEntry, type KeyEntry, type KeyStore, KeyStoreError, type Password, type Passwords } from './key-store.js';
import { isPem, pemCertificates, pemPrivateKey } from './pem.js';
import { readPkcs12 } from './pkcs12.js';
import { tlsVersions, type TlsVersions } from './tls-versions.js';

export type ClientCertificates = 'required' | 'requested' | 'none';

/** Keys and certificates are PEM. */
export interface Tls extends TlsVersions {
  /** The private key of this side and its certificates, if it has them. */
  readonly key?: string;
  readonly cert?: string;
  /** The trusted certificates. Without them, the authorities that Node.js knows are trusted. */
  readonly ca?: readonly string[];
  /** When this side accepts a connection: whether the client must show a certificate. */
  readonly clientCertificates: ClientCertificates;
  /** When this side connects: whether the certificate must have the name of the host. */
  readonly verifiesHostName: boolean;
}

/** The settings that `readTls` asks for. */
export const tlsSettings = [
  'ssl.keystore.location',
  'ssl.keystore.type',
  'ssl.keystore.password',
  'ssl.keystore.key',
  'ssl.keystore.certificate.chain',
  'ssl.key.password',
  'ssl.truststore.location',
  'ssl.truststore.type',
  'ssl.truststore.password',
  'ssl.truststore.certificates',
  'ssl.enabled.protocols',
  'ssl.cipher.suites',
  'ssl.client.auth',
  'ssl.endpoint.identification.algorithm',
] as const;
export type TlsSetting = (typeof tlsSettings)[number];
/** Returns the value of a setting, or null if it was not given. */
export type SettingText = (name: TlsSetting) => string | null;
export type ReadFile = (path: string) => Uint8Array;

type StoreKind = 'keystore' | 'truststore';
const storeTypes = ['JKS', 'PKCS12', 'PEM'];

/** @throws KeyStoreError in one line that names the setting, the file and the cause */
export function readTls(setting: SettingText, readFile: ReadFile, nowMs: number): Tls {
  const given: SettingText = (name) => setting(name) || null;
  const list = (name: TlsSetting): string[] => (given(name) ?? '').split(',').flatMap((entry) => entry.trim() || []);
  const identity = readIdentity(given, readFile, nowMs);
  const trusted = readTrusted(given, readFile);
  const protocols = list('ssl.enabled.protocols');
  const tls: Tls = {
    ...(identity !== null && { key: identity.key.export({ type: 'pkcs8', format: 'pem' }) as string, cert: identity.chain.join('') }),
    ...(trusted !== null && { ca: trusted.map(String) }),
    ...tlsVersions(protocols.length === 0 ? ['TLSv1.2', 'TLSv1.3'] : protocols, list('ssl.cipher.suites')),
    clientCertificates: clientCertificates(given('ssl.client.auth') ?? 'none'),
    verifiesHostName: hostNameIsVerified(setting('ssl.endpoint.identification.algorithm') ?? 'https'),
  };
  const location = given('ssl.keystore.location');
  const { key, cert, ca, minVersion, maxVersion, ciphers } = tls;
  if (ciphers !== undefined) named('ssl.cipher.suites', () => tryContext({ minVersion, maxVersion, ciphers }));
  if (key !== undefined)
    named(location === null ? 'ssl.keystore.certificate.chain' : `ssl.keystore.location=${location}`, () =>
      tryContext({ key, cert, ca: [...(ca ?? [])], minVersion, maxVersion, ciphers }),
    );
  return tls;
}

const refusals: Readonly<Partial<Record<string, string>>> = {
  ERR_SSL_CA_MD_TOO_WEAK: 'a certificate is signed with SHA-1 or MD5. Have it signed with SHA-256',
  ERR_SSL_EE_KEY_TOO_SMALL: 'the key is too short. Use RSA with 2048 bits or more, or an EC key',
  ERR_SSL_CA_KEY_TOO_SMALL: 'the key of a CA in the chain is too short. Use RSA with 2048 bits or more, or an EC key',
};

/** OpenSSL refuses some stores that are well formed. Without this trial, that would first show when a connection needs them. */
function tryContext(options: SecureContextOptions): void {
  try {
    // An empty list saves loading the authorities that Node.js knows.
    createSecureContext({ ca: [], ...options });
  } catch (error) {
    const { code, reason, message } = error as Error & { code?: string; reason?: string };
    throw new KeyStoreError(`OpenSSL refuses it: ${refusals[code ?? ''] ?? reason ?? message}`, { cause: error });
  }
}

function clientCertificates(text: string): ClientCertificates {
  const value = text.toLowerCase();
  if (value === 'required' || value === 'requested' || value === 'none') return value;
  throw new KeyStoreError(`ssl.client.auth=${text}: expected required, requested or none`);
}

function hostNameIsVerified(algorithm: string): boolean {
  if (algorithm !== '' && algorithm.toLowerCase() !== 'https')
    throw new KeyStoreError(`ssl.endpoint.identification.algorithm=${algorithm}: expected https, or nothing to accept any host name`);
  return algorithm !== '';
}

function readIdentity(given: SettingText, readFile: ReadFile, nowMs: number): KeyEntry | null {
  const location = given('ssl.keystore.location');
  const key = given('ssl.keystore.key');
  const chain = given('ssl.keystore.certificate.chain');
  if (key === null && chain === null) {
    if (location === null) return null;
    return named(`ssl.keystore.location=${location}`, () => {
      const [entry] = openFile(location, 'keystore', given, readFile).keys;
      if (entry === undefined) throw new KeyStoreError('it contains no private key');
      return checkDates(entry, nowMs);
    });
  }
  if (location !== null) throw new KeyStoreError('Set either ssl.keystore.location or ssl.keystore.key, not both');
  if (key === null) throw new KeyStoreError('ssl.keystore.certificate.chain needs ssl.keystore.key');
  if (chain === null) throw new KeyStoreError('ssl.keystore.key needs ssl.keystore.certificate.chain');
  requirePem('keystore', 'ssl.keystore.key', given);
  const privateKey = named('ssl.keystore.key', () => pemPrivateKey(key, keyPassword(given)));
  return named('ssl.keystore.certificate.chain', () => checkDates(pemEntry(privateKey, chain), nowMs));
}

function readTrusted(given: SettingText, readFile: ReadFile): readonly X509Certificate[] | null {
  const location = given('ssl.truststore.location');
  const certificates = given('ssl.truststore.certificates');
  if (location !== null && certificates !== null)
    throw new KeyStoreError('Set either ssl.truststore.location or ssl.truststore.certificates, not both');
  if (certificates !== null) {
    requirePem('truststore', 'ssl.truststore.certificates', given);
    return named('ssl.truststore.certificates', () => someOf(pemCertificates(certificates)));
  }
  if (location === null) return null;
  return named(`ssl.truststore.location=${location}`, () => {
    const { keys, trusted } = openFile(location, 'truststore', given, readFile);
    // Java also trusts the certificates of the keys in a trust store.
    return someOf([...trusted, ...keys.flatMap(({ chain }) => chain.slice(0, 1))]);
  });
}

function openFile(path: string, kind: StoreKind, given: SettingText, readFile: ReadFile): KeyStore {
  const type = storeType(kind, given);
  const content = Buffer.from(readFile(path));
  const text = pemText(content, path);
  if (type === 'PEM' && text === null) throw new KeyStoreError(`it is not a PEM file, but ssl.${kind}.type is PEM`);
  if (text !== null) {
    if (type !== null && type !== 'PEM') throw new KeyStoreError(`it is a PEM file, but ssl.${kind}.type is ${type}`);
    if (kind === 'truststore') return { keys: [], trusted: pemCertificates(text) };
    return { keys: [pemEntry(pemPrivateKey(text, keyPassword(given)), text)], trusted: [] };
  }
  const passwords: Passwords = {
    store: { setting: `ssl.${kind}.password`, text: given(`ssl.${kind}.password`) },
    key: kind === 'keystore' ? keyPassword(given) : null,
  };
  // Java reads both formats under both names.
  return isJks(content) ? readJks(content, passwords) : readPkcs12(content, passwords);
}

/** Returns null for a binary store. */
function pemText(content: Buffer, path: string): string | null {
  const raw = content.toString('latin1');
  if (!isPem(raw.replaceAll('\0', ''))) return null;
  // Programs in C may end the file with zeros, which OpenSSL ignores. In UTF-16 the last zero is half of a character.
  const end = isPem(raw) ? content.findLastIndex((byte) => byte !== 0) + 1 : content.length;
  return decodeText(content.subarray(0, end), path, 'properties');
}

function pemEntry(key: KeyObject, text: string): KeyEntry {
  return keyEntry(key, pemCertificates(text));
}

function someOf(certificates: readonly X509Certificate[]): readonly X509Certificate[] {
  if (certificates.length === 0) throw new KeyStoreError('it contains no trusted certificate');
  return certificates;
}

function storeType(kind: StoreKind, given: SettingText): string | null {
  const type = given(`ssl.${kind}.type`)?.toUpperCase() ?? null;
  if (type === null || storeTypes.includes(type)) return type;
  throw new KeyStoreError(`ssl.${kind}.type is ${type}, expected JKS, PKCS12 or PEM`);
}

function requirePem(kind: StoreKind, setting: string, given: SettingText): void {
  const type = storeType(kind, given);
  if (type !== null && type !== 'PEM') throw new KeyStoreError(`${setting} needs ssl.${kind}.type=PEM, not ${type}`);
}

function keyPassword(given: SettingText): Password {
  return { setting: 'ssl.key.password', text: given('ssl.key.password') };
}

function checkDates(entry: KeyEntry, nowMs: number): KeyEntry {
  const [certificate] = entry.chain;
  if (certificate === undefined) throw new KeyStoreError('it contains no certificate that belongs to the private key');
  const { validFrom, validTo } = certificate;
  const day = (text: string): string => new Date(text).toISOString();
  const subject = (): string => distinguishedName(certificate.raw);
  if (nowMs > Date.parse(validTo)) throw new KeyStoreError(`the certificate of ${subject()} expired on ${day(validTo)}`);
  if (nowMs < Date.parse(validFrom)) throw new KeyStoreError(`the certificate of ${subject()} is not valid before ${day(validFrom)}`);
  return entry;
}

/** Begins the errors of `read` with the setting. */
function named<T>(setting: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new KeyStoreError(`${setting}: ${(error as Error).message}`, { cause: error });
  }
}

import { SecureVersion } from 'node:tls';
type ClientCertificates = 'required' | 'requested' | 'none';
interface KeyPair {
  readonly key: string;
  readonly cert: string;
}
declare class KeyStoreError extends Error {
  readonly name = "KeyStoreError";
}
interface NewCertificate {
  readonly commonName: string;
  readonly issuer: KeyPair | null;
  readonly hosts?: readonly string[];
  readonly validFromMs: number;
  readonly validForDays: number;
}
type PrincipalMapper = (distinguishedName: string) => string | null;
type ReadFile = (path: string) => Uint8Array;
type SettingText = (name: TlsSetting) => string | null;
interface Tls extends TlsVersions {
  readonly key?: string;
  readonly cert?: string;
  readonly ca?: readonly string[];
  readonly clientCertificates: ClientCertificates;
  readonly verifiesHostName: boolean;
}
type TlsSetting = (typeof tlsSettings)[number];
interface TlsVersions {
  readonly minVersion?: SecureVersion;
  readonly maxVersion?: SecureVersion;
  readonly ciphers?: string;
}
interface Validity {
  readonly subject: string;
  readonly fingerprint: string;
  readonly fromMs: number;
  readonly untilMs: number;
}
declare function chainValidity({ cert, ca }: Pick<Tls, 'cert' | 'ca'>): Validity[];
declare function checkSuccessor(old: Tls, next: Tls, allowed: {
  readonly dnChanges: boolean;
  readonly sanChanges: boolean;
}): void;
declare function createCertificate({ commonName, issuer, hosts, validFromMs, validForDays }: NewCertificate): KeyPair;
declare function distinguishedName(certificate: Uint8Array): string;
declare function principalMapper(rules: string): PrincipalMapper;
declare function readTls(setting: SettingText, readFile: ReadFile, nowMs: number): Tls;
declare const tlsSettings: readonly [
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
  'ssl.endpoint.identification.algorithm'
];
declare function tlsVersions(protocols: readonly string[], suites: readonly string[]): TlsVersions;
export type { ClientCertificates };
export type { KeyPair };
export { KeyStoreError };
export type { NewCertificate };
export type { PrincipalMapper };
export type { ReadFile };
export type { SettingText };
export type { Tls };
export type { TlsSetting };
export type { TlsVersions };
export type { Validity };
export { chainValidity };
export { checkSuccessor };
export { createCertificate };
export { distinguishedName };
export { principalMapper };
export { readTls };
export { tlsSettings };
export { tlsVersions };

/** Reads what Kafka's `ssl.*` settings name: key stores and trust stores, TLS versions, cipher suites and principals. */
export { createCertificate, type KeyPair, type NewCertificate } from './create-certificate.js';
export { distinguishedName } from './distinguished-name.js';
export { KeyStoreError } from './key-store.js';
export { principalMapper, type PrincipalMapper } from './principal-mapper.js';
export { readTls, tlsSettings, type ClientCertificates, type ReadFile, type SettingText, type Tls, type TlsSetting } from './read-tls.js';
export { checkSuccessor } from './successor.js';
export { tlsVersions, type TlsVersions } from './tls-versions.js';
export { chainValidity, type Validity } from './validity.js';

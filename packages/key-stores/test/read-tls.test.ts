import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { caseCount } from '@millrace/tests/settings/seeds.js';
import { describe, expect, test } from 'vitest';
import { distinguishedName, readTls, type Tls } from '@millrace/key-stores';

// Created by scripts/make-stores.sh.
const stores = new URL('stores/', import.meta.url);
const content = (name: string): Buffer => readFileSync(new URL(name, stores));
const text = (name: string): string => content(name).toString('utf8');
const now = Date.parse('2030-01-01');

const read = (settings: Readonly<Record<string, string>>): Tls => readTls((name) => settings[name] ?? null, content, now);
const keystore = (location: string, more: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> => ({
  'ssl.keystore.location': location,
  'ssl.keystore.password': 'storepass',
  ...more,
});
const truststore = (location: string, more: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> => ({
  'ssl.truststore.location': location,
  'ssl.truststore.password': 'storepass',
  ...more,
});
const keyPassword = { 'ssl.key.password': 'keypass' };
const inline = (key: string): Readonly<Record<string, string>> => ({
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': text(key),
  'ssl.keystore.certificate.chain': text('server.crt') + text('ca.pem'),
});

/** The subjects of certificates in PEM. */
function subjects(pem: string): string[] {
  return pem
    .split(/(?=-----BEGIN)/)
    .filter((block) => block !== '')
    .map((block) => distinguishedName(new X509Certificate(block).raw));
}

const SERVER = 'CN=localhost,OU=Kafka,O=Millrace';

describe('the private key and its certificates', () => {
  test.each([
    ['JKS', keystore('server.jks', keyPassword)],
    ['PKCS12', keystore('server.p12')],
    ['PKCS12 under the name of JKS', keystore('server.p12', { 'ssl.keystore.type': 'JKS', 'ssl.key.password': 'storepass' })],
    ['PEM', { 'ssl.keystore.location': 'server.pem', 'ssl.keystore.type': 'PEM' }],
    ['PEM in the settings', inline('server.key')],
    ['PEM with an encrypted key', { ...inline('encrypted.key'), ...keyPassword }],
    [
      'PEM in one line',
      Object.fromEntries(Object.entries(inline('server.key')).map(([name, value]) => [name, value.replaceAll('\n', ' ')])),
    ],
  ])('come from %s', (_, settings) => {
    const tls = read(settings);
    expect(subjects(tls.cert!)).toEqual([SERVER, 'CN=ca']);
    expect(new X509Certificate(tls.cert!).raw).toEqual(new X509Certificate(text('server.crt')).raw);
    expect(new X509Certificate(tls.cert!).checkPrivateKey(createPrivateKey(tls.key!))).toBe(true);
  });

  test('come from a PKCS12 file of Java 8, which OpenSSL 3 cannot open', () => {
    const { key, cert } = read(keystore('rsa-legacy.p12'));
    expect(subjects(cert!)).toEqual(['CN=rsa']);
    expect(() => createSecureContext({ key, cert })).not.toThrow();
  });
});

describe('the trusted certificates', () => {
  test.each([
    ['JKS', truststore('trust.jks'), ['CN=ca']],
    ['JKS without a password', { 'ssl.truststore.location': 'trust.jks' }, ['CN=ca']],
    ['PKCS12', truststore('trust.p12'), ['CN=ca']],
    ['PKCS12 of openssl', truststore('openssl-trust.p12'), ['CN=ca']],
    ['PEM', { 'ssl.truststore.location': 'ca.pem' }, ['CN=ca']],
    ['PEM in the settings', { 'ssl.truststore.certificates': text('ca.pem') + text('server.crt') }, ['CN=ca', SERVER]],
    // Java trusts the certificate of a key, but not that of its issuer.
    ['a key store', truststore('expired.p12'), ['CN=old']],
    ['a key store with a trusted certificate', truststore('server.p12'), ['CN=ca', SERVER]],
    ['a key store whose key has another password', truststore('server.jks'), [SERVER, 'CN=ca']],
  ])('come from %s', (_, settings, expected) => {
    expect(subjects(read(settings).ca!.join(''))).toEqual(expected);
  });

  test('are those of Node.js without a setting', () => expect(read({})).not.toHaveProperty('ca'));
});

test('translates TLS versions and cipher suites', () => {
  const suites = 'TLS_AES_256_GCM_SHA384,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256';
  expect(read({ 'ssl.enabled.protocols': 'TLSv1.3', 'ssl.cipher.suites': suites })).toMatchObject({
    minVersion: 'TLSv1.3',
    maxVersion: 'TLSv1.3',
    ciphers: 'TLS_AES_256_GCM_SHA384:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-CHACHA20-POLY1305',
  });
  expect(read({})).toEqual({ minVersion: 'TLSv1.2', maxVersion: 'TLSv1.3', clientCertificates: 'none', verifiesHostName: true });
  expect(read({ 'ssl.client.auth': 'required', 'ssl.endpoint.identification.algorithm': '' })).toMatchObject({
    clientCertificates: 'required',
    verifiesHostName: false,
  });
});

describe('says what is wrong', () => {
  const wrong = 'guess';
  test.each([
    [
      keystore('server.jks', { 'ssl.keystore.password': wrong }),
      'ssl.keystore.location=server.jks: ssl.keystore.password is not the password of this store',
    ],
    [
      keystore('server.p12', { 'ssl.keystore.password': wrong }),
      'ssl.keystore.location=server.p12: ssl.keystore.password is not the password of this store',
    ],
    [
      truststore('trust.p12', { 'ssl.truststore.password': wrong }),
      'ssl.truststore.location=trust.p12: ssl.truststore.password is not the password of this store',
    ],
    [{ 'ssl.keystore.location': 'server.jks' }, 'ssl.keystore.location=server.jks: it needs a password: set ssl.keystore.password'],
    [{ 'ssl.truststore.location': 'trust.p12' }, 'ssl.truststore.location=trust.p12: it needs a password: set ssl.truststore.password'],
    [keystore('server.jks'), 'ssl.keystore.location=server.jks: ssl.keystore.password is not the password of the private key'],
    [
      keystore('server.jks', { 'ssl.key.password': wrong }),
      'ssl.keystore.location=server.jks: ssl.key.password is not the password of the private key',
    ],
    [
      keystore('server.p12', { 'ssl.key.password': wrong }),
      'ssl.keystore.location=server.p12: ssl.key.password is not the password of the private key: in PKCS12 it is the same as ssl.keystore.password',
    ],
    [inline('encrypted.key'), 'ssl.keystore.key: its private key is encrypted: set ssl.key.password'],
    [
      { ...inline('encrypted.key'), 'ssl.key.password': wrong },
      'ssl.keystore.key: ssl.key.password is not the password of the private key',
    ],
    [keystore('trust.jks'), 'ssl.keystore.location=trust.jks: it contains no private key'],
    [keystore('trust.p12'), 'ssl.keystore.location=trust.p12: it contains no private key'],
    [{ 'ssl.keystore.location': 'ca.pem' }, 'ssl.keystore.location=ca.pem: it contains no private key'],
    [
      { 'ssl.keystore.location': 'server.key' },
      'ssl.keystore.location=server.key: it contains no certificate that belongs to the private key',
    ],
    [
      { ...inline('server.key'), 'ssl.keystore.certificate.chain': text('ca.pem') },
      'ssl.keystore.certificate.chain: it contains no certificate that belongs to the private key',
    ],
    [keystore('expired.p12'), 'ssl.keystore.location=expired.p12: the certificate of CN=old expired on 2020-01-0'],
    [
      keystore('server.jks', { 'ssl.keystore.type': 'BCFKS' }),
      'ssl.keystore.location=server.jks: ssl.keystore.type is BCFKS, expected JKS, PKCS12 or PEM',
    ],
    [
      keystore('server.jks', { 'ssl.keystore.type': 'PEM' }),
      'ssl.keystore.location=server.jks: it is not a PEM file, but ssl.keystore.type is PEM',
    ],
    [
      keystore('server.pem', { 'ssl.keystore.type': 'JKS' }),
      'ssl.keystore.location=server.pem: it is a PEM file, but ssl.keystore.type is JKS',
    ],
    [keystore('names.txt'), 'ssl.keystore.location=names.txt: it is not a JKS, PKCS12 or PEM file, or it is damaged'],
    [{ 'ssl.truststore.location': 'server.key' }, 'ssl.truststore.location=server.key: it contains no trusted certificate'],
    [{ 'ssl.keystore.key': text('server.key') }, 'ssl.keystore.key needs ssl.keystore.certificate.chain'],
    [{ ...inline('server.key'), 'ssl.keystore.location': 'server.jks' }, 'Set either ssl.keystore.location or ssl.keystore.key, not both'],
    [
      { 'ssl.truststore.certificates': text('ca.pem'), 'ssl.truststore.type': 'JKS' },
      'ssl.truststore.certificates needs ssl.truststore.type=PEM, not JKS',
    ],
    [{ 'ssl.enabled.protocols': 'SSLv3' }, 'ssl.enabled.protocols: SSLv3 is not one of TLSv1, TLSv1.1, TLSv1.2, TLSv1.3'],
    [{ 'ssl.cipher.suites': 'TLS_X_WITH_Y' }, 'ssl.cipher.suites: TLS_X_WITH_Y is not a known cipher suite'],
    [{ 'ssl.client.auth': 'maybe' }, 'ssl.client.auth=maybe: expected required, requested or none'],
  ])('%#', (settings: Readonly<Record<string, string>>, message) => {
    expect(() => read(settings)).toThrow(
      expect.objectContaining({ name: 'KeyStoreError', message: expect.stringContaining(message) as string }),
    );
  });

  test('names the password also if a wrong one leaves a valid padding', () => {
    // One of 256 wrong passwords does that. This form of a key is decrypted quickly, and its salt is new each time.
    const key = createPrivateKey(text('server.key')).export({ type: 'sec1', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'keypass' });
    const settings = { ...inline('server.key'), 'ssl.keystore.key': key.toString() };
    for (let guess = 0; guess < caseCount({ short: 600, full: 5_000 }); guess++)
      expect(() => read({ ...settings, 'ssl.key.password': `guess${guess}` })).toThrow('ssl.key.password is not the password');
  });

  test('names the missing file', () => {
    expect(() => read(keystore('none.jks'))).toThrow(/^ssl\.keystore\.location=none\.jks: .*no such file/i);
  });

  test('refuses damaged stores of every length, without another error', () => {
    for (const name of ['server.jks', 'server.p12', 'trust.jks']) {
      const whole = content(name);
      for (let length = 0; length < whole.length; length += 97) {
        const settings: Record<string, string> = { 'ssl.keystore.location': name, 'ssl.key.password': 'keypass' };
        const cut = (): Tls =>
          readTls(
            (setting) => settings[setting] ?? null,
            () => whole.subarray(0, length),
            now,
          );
        expect(cut).toThrow(expect.objectContaining({ name: 'KeyStoreError' }));
      }
    }
  });
});

test.each([
  ['sha1.pem', 'a certificate is signed with SHA-1 or MD5. Have it signed with SHA-256'],
  ['short-key.pem', 'the key is too short. Use RSA with 2048 bits or more, or an EC key'],
])('refuses %s, which OpenSSL would refuse at the first connection', (name, reason) => {
  expect(() => read({ 'ssl.keystore.location': name })).toThrow(`ssl.keystore.location=${name}: OpenSSL refuses it: ${reason}`);
});

const trustedIn = (bytes: Uint8Array) =>
  readTls(
    (name) => (name === 'ssl.truststore.location' ? 'ca.pem' : null),
    () => bytes,
    0,
  ).ca;

test('reads a PEM file in UTF-16, with a byte order mark, or with a zero at its end', () => {
  const marked = `\uFEFF${text('ca.pem')}`;
  for (const bytes of [
    Buffer.from(marked, 'utf16le'),
    Buffer.from(marked, 'utf16le').swap16(),
    Buffer.from(marked),
    Buffer.from(`${text('ca.pem')}\0`),
  ])
    expect(trustedIn(bytes)).toEqual([text('ca.pem').replaceAll('\r', '')]);
});

test('refuses a PEM file that continues in another encoding, instead of dropping its later certificates', () => {
  const joined = Buffer.concat([Buffer.from(text('ca.pem')), Buffer.from(text('ca.pem'), 'utf16le')]);
  expect(() => trustedIn(joined)).toThrow(/ca.pem, line \d+: .*Save the file as UTF-8/);
});

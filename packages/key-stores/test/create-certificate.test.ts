import crypto, { X509Certificate } from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { caseCount } from '@millrace/tests/settings/seeds.js';
import { createCertificate } from '../src/index.js';

beforeAll(() => {
  // One small key keeps hundreds of certificates cheap.
  const pair = crypto.generateKeyPairSync('rsa', {
    modulusLength: 512,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  vi.spyOn(crypto, 'generateKeyPairSync').mockReturnValue(pair);
});

afterAll(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

function created(random, validFromMs = 0, validForDays = 1) {
  vi.spyOn(crypto, 'randomBytes').mockImplementationOnce(() => Buffer.from(random));
  syncBuiltinESMExports();
  return new X509Certificate(createCertificate({ commonName: 'root', issuer: null, validFromMs, validForDays }).cert);
}

test('OpenSSL reads a certificate with any random bytes and dates', () => {
  const byte = fc.oneof(fc.constantFrom(0x00, 0x7f, 0x80, 0xff), fc.nat(0xff));
  const bytes = fc.array(byte, { minLength: 16, maxLength: 16 });
  const property = fc.property(bytes, fc.nat(2 ** 32), fc.integer({ min: 1, max: 36_500 }), (random, seconds, days) => {
    const certificate = created(random, seconds * 1000, days);
    expect(certificate.verify(certificate.publicKey)).toBe(true);
    expect(BigInt(`0x${certificate.serialNumber}`)).toBeGreaterThan(0n);
    expect(Date.parse(certificate.validFrom) / 1000).toBe(seconds);
    expect(Date.parse(certificate.validTo) / 1000).toBe(seconds + days * 86_400);
  });
  fc.assert(property, { numRuns: caseCount({ short: 60, full: 5_000 }) });
});

test('a serial number does not start with zeros', () => {
  expect(created(new Uint8Array(16)).serialNumber).toBe('40000000000000000000000000000000');
});

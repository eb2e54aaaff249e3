import fc from 'fast-check';
import { expect, test } from 'vitest';
import { addressOf, addressText, httpListenerOf, remoteAddressOf } from '../src/address.js';

test('every address is read as it was written', () => {
  const hosts = fc.oneof(fc.ipV4(), fc.ipV6(), fc.domain(), fc.constantFrom('', 'fe80::1%eth0'));
  fc.assert(
    fc.property(hosts, fc.nat(65_535), (host, port) => void expect(addressOf(addressText({ host, port }))).toEqual({ host, port })),
  );
});

test('refuses what is ambiguous or incomplete', () => {
  expect(['::1:9092', 'a', 'a:65536', '[::1]', 'a b:1', 'x://a:1'].map(addressOf)).toEqual(Array(6).fill(null));
  expect([':9092', 'a:0'].map(remoteAddressOf)).toEqual([null, null]);
  expect(['HTTPS://[::1]:1/', 'http://:2', 'ftp://a:3'].map(httpListenerOf)).toEqual([
    { scheme: 'https', host: '::1', port: 1 },
    { scheme: 'http', host: '0.0.0.0', port: 2 },
    null,
  ]);
});

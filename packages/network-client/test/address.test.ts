import { expect, test } from 'vitest';
import { addressText, clientSettings, parseBootstrapServers } from '../src/index.js';

test('parses bootstrap servers in all notations and drops duplicates', () => {
  expect(parseBootstrapServers('a:1, b.example:65535,[::1]:9092,PLAINTEXT://c:2,a:1')).toEqual([
    { host: 'a', port: 1 },
    { host: 'b.example', port: 65535 },
    { host: '::1', port: 9092 },
    { host: 'c', port: 2 },
  ]);
  expect(addressText({ host: '::1', port: 9092 })).toBe('[::1]:9092');
});

test.each(['nohost', 'a:0', 'a:65536', ':9092', 'a:b'])('refuses the bootstrap server %s', (text) => {
  expect(() => parseBootstrapServers(text)).toThrow(`bootstrap server '${text}': expected host:port`);
});

test.each(['::1:9092', '[::1]', 'SSL://fd00:0:0:0:0:0:0:2:9092'])('shows how to write the IPv6 address %s', (text) => {
  expect(() => parseBootstrapServers(text)).toThrow("with an IPv6 address in brackets, such as '[::1]:9092'");
});

test.each(['me:secret@a:1', 'kafka://me:secret@a:1', 'a:1,me:secret,x@b:2'])('does not repeat the password of %s', (text) => {
  expect(() => parseBootstrapServers(text)).toThrow(/^(?!.*secret).*belong in the option sasl/);
});

test('names a missing or wrong option', () => {
  expect(() => clientSettings({}, 'x')).toThrow('bootstrapServers');
  expect(() => clientSettings({ brokers: 'a:1', requestTimeoutMs: -1 }, 'x')).toThrow('requestTimeoutMs=-1');
});

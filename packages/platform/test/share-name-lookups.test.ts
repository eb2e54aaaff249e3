import dns from 'node:dns';
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';

// Sharing cannot be undone, so this file gets a copy of the module that the other files of its process do not use.
const { fetchAfterLookup, shareNameLookups } = await import('../src/node/name-lookups.ts?shared');

const original = dns.lookup;
const resolver = vi.fn();
dns.lookup = resolver as never;
shareNameLookups();
shareNameLookups();
beforeEach(() => void resolver.mockReset());
afterAll(() => void (dns.lookup = original));

test('fetch and node:http wait for one lookup of a silent name', async () => {
  resolver.mockImplementationOnce(original);
  const server = createServer((_request, response) => response.setHeader('connection', 'close').end()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  resolver.mockClear();
  let attempts = 0;
  dns.lookup = new Proxy(dns.lookup, { apply: (...call) => (attempts++, Reflect.apply(...call)) });
  const url = `http://localhost:${(server.address() as AddressInfo).port}`;
  const statuses = Array.from({ length: 20 }, async () => (await fetch(url)).status);
  statuses.push(new Promise((resolve) => get(url, (response) => resolve(response.resume().statusCode!))));
  await expect.poll(() => attempts, { timeout: 30_000 }).toBe(21);
  expect(resolver).toHaveBeenCalledTimes(1);
  resolver.mock.calls[0]![2](null, [{ address: '127.0.0.1', family: 4 }]);
  expect(await Promise.all(statuses)).toEqual(Array(21).fill(200));
});

test('passes on calls with other options unchanged', () => {
  const done = (): void => {};
  dns.lookup('localhost', { verbatim: false }, done);
  dns.lookup('localhost', 6, done);
  expect(resolver.mock.calls).toEqual([
    ['localhost', { verbatim: false }, done],
    ['localhost', 6, done],
  ]);
});

test('looks nothing up for a fetch that needs no address, as with a proxy or a mock', async () => {
  const fetched = vi.spyOn(globalThis, 'fetch').mockResolvedValue(new Response('found'));
  onTestFinished(() => fetched.mockRestore());
  expect(await (await fetchAfterLookup('http://localhost/')).text()).toBe('found');
  expect(resolver).not.toHaveBeenCalled();
});

/** Requests and responses that are valid in HTTP, but that `fetch` or `Response` refuses. */
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { httpClient } from '@millrace/platform';
import { knownBug } from '@millrace/tests/settings/known-bug.js';

const server = http.createServer((request, response) => {
  const status = Number(request.url!.slice(1) || 200);
  if (status === 202) response.writeContinue();
  response.writeHead(status, status === 201 ? 'Créé' : 'Fine', { location: '/' });
  void text(request).then((body) => response.end(Buffer.from(`${request.method} ${body}`)));
});
let url: string;
beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => void server.close());

test.each([
  ['/', {}, 'GET ü'],
  ['/302', {}, 'GET ü'],
  ['/303', {}, 'GET '],
  ['/307', { method: 'get' }, 'GET ü'],
  ['/', { method: 'HEAD' }, ''],
  ['/', { method: 'patch' }, 'PATCH ü'],
  ['/', { method: 'PUT', headers: { 'Keep-Alive': 'timeout=5' } }, 'PUT ü'],
  ['/', { method: 'POST', headers: { Expect: '100-continue' } }, 'POST ü'],
])('sends a body to %s with %j', async (path, request, expected) => {
  const response = await httpClient({ readTimeoutMs: 30_000 }).fetch(url + path, { ...request, body: 'ü' });
  expect([response.statusText, await response.text()]).toEqual(['Fine', expected]);
});

test.each([{}, { readTimeoutMs: 30_000 }])('accepts a status text outside of ASCII, with %j', async (options) => {
  const response = await httpClient(options).fetch(`${url}/201`, { method: 'POST', body: 'a' });
  expect([response.status, await response.text()]).toEqual([201, 'POST a']);
});

knownBug('ignores a 100 Continue that it did not ask for', 'bad response', async () => {
  const response = await httpClient({ readTimeoutMs: 30_000 }).fetch(`${url}/202`, { method: 'POST', body: 'a' });
  expect([response.status, await response.text()]).toEqual([202, 'POST a']);
});

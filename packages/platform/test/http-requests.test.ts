/** Requests and responses that are valid in HTTP, but that `fetch` or `Response` refuses. */
import { once } from 'node:events';
import http from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { brotliCompressSync, deflateSync } from 'node:zlib';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { httpClient } from '@millrace/platform';

const server = http.createServer((request, response) => {
  const status = Number(request.url!.slice(1) || 200);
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

test('ends a request whose body ignores the signal', async () => {
  const abort = new AbortController();
  const body = new ReadableStream({ pull: () => abort.abort(new Error('given up')) }, { highWaterMark: 0 });
  await expect(httpClient({ fetch: async () => new Response(body) }).fetch(url, { signal: abort.signal })).rejects.toThrow('given up');
});

/** Answers each request with these bytes, in parts of the given size. */
async function rawServer(answer: string, partSize: number, closes: boolean): Promise<{ address: string; sockets: net.Socket[] }> {
  const sockets: net.Socket[] = [];
  const respond = async (socket: net.Socket): Promise<void> => {
    for (let start = 0; start < answer.length; start += partSize) {
      await setImmediate();
      socket.write(answer.slice(start, start + partSize), 'latin1');
    }
    if (closes) socket.end();
  };
  const raw = net.createServer({ noDelay: true }, (socket) => {
    sockets.push(socket);
    socket.on('error', () => {});
    socket.on('data', () => void respond(socket));
  });
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    raw.close();
  });
  await once(raw.listen(0, '127.0.0.1'), 'listening');
  return { address: `http://127.0.0.1:${(raw.address() as AddressInfo).port}`, sockets };
}

test.each([1, 7, 25, 1000])('skips interim responses in parts of %i bytes, but no body that looks like one', async (partSize) => {
  const hints = 'HTTP/1.1 103 Early Hints\r\nlink: </a>\r\n\r\n';
  const { address, sockets } = await rawServer(
    `${hints}HTTP/1.1 200 OK\r\ncontent-length: ${hints.length}\r\n\r\n${hints}`,
    partSize,
    false,
  );
  const client = httpClient({ readTimeoutMs: 30_000 });
  for (let count = 0; count < 3; count++) {
    expect(await (await client.fetch(address, {})).text()).toBe(hints);
    await setImmediate();
  }
  expect(sockets).toHaveLength(1);
});

test.each([
  ['ends with the connection', 'HTTP/1.0 200 OK\r\n\r\nall', 'all'],
  ['is empty, with an encoding', 'HTTP/1.1 200 OK\r\ncontent-encoding: gzip\r\ncontent-length: 0\r\n\r\n', ''],
  ['has Brotli', `HTTP/1.0 200 OK\r\ncontent-encoding: br\r\n\r\n${brotliCompressSync('all').toString('latin1')}`, 'all'],
  ['has deflate', `HTTP/1.0 200 OK\r\ncontent-encoding: deflate\r\n\r\n${deflateSync('all').toString('latin1')}`, 'all'],
  ['follows a header outside of ASCII', 'HTTP/1.0 200 OK\r\nx: \xE2\x82\xAC\r\n\r\nall', 'all'],
])('reads a body that %s', async (_name, answer, expected) => {
  const { address } = await rawServer(answer, 1000, true);
  for (const options of [{}, { readTimeoutMs: 30_000 }]) expect(await (await httpClient(options).fetch(address)).text()).toBe(expected);
});

test.each([
  ['a 100 Continue that it did not ask for', 'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.0 200 OK\r\n\r\nall', 'sent a 100 Continue'],
  ['a head without an end', `HTTP/1.1 200 OK\r\nx: ${'x'.repeat(100_000)}`, 'Headers Overflow'],
  ['a body that is cut short', 'HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\npart', 'other side closed'],
  ['a damaged encoding', 'HTTP/1.0 200 OK\r\ncontent-encoding: gzip\r\n\r\nplain text', 'incorrect header check'],
])('fails at %s', async (_name, answer, message) => {
  const { address } = await rawServer(answer, 10_000, true);
  await expect(httpClient({ readTimeoutMs: 30_000 }).fetch(address)).rejects.toThrow(message);
});

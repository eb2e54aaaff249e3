import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { httpClient } from '../src/index.js';

async function listen(server) {
  const sockets = [];
  await once(server.on('connection', (socket) => sockets.push(socket)).listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return `127.0.0.1:${server.address().port}`;
}

test.each([{ connectTimeoutMs: 1 }, { readTimeoutMs: 1 }])('gives up a handshake that does not end, with %j', async (options) => {
  const address = await listen(net.createServer());
  await expect(httpClient({ ...options, timeoutMs: Infinity }).fetch(`https://${address}`)).rejects.toMatchObject({
    code: 'ETIMEDOUT',
    message: 'no connection within 1 ms',
  });
});

test.each(['does not begin', 'stalls'])('gives up a response that %s, and closes its connection', async (how) => {
  const server = http.createServer((_request, response) => how === 'stalls' && response.write('a'));
  const address = await listen(server);
  const closed = once(server, 'request').then(([, response]) => once(response, 'close'));
  await expect(
    httpClient({ timeoutMs: Infinity, connectTimeoutMs: 60_000, readTimeoutMs: 2 }).fetch(`http://${address}`),
  ).rejects.toMatchObject({
    code: 'ETIMEDOUT',
    message: 'no response within 2 ms',
  });
  await closed;
});

test('gives up a proxy that does not open its tunnel, and names it', async () => {
  const proxy = await listen(net.createServer());
  const client = httpClient({ proxy, timeoutMs: Infinity, connectTimeoutMs: 60_000, readTimeoutMs: 2 });
  await expect(client.fetch(`https://${proxy}`)).rejects.toThrow(`through the proxy ${proxy}: no response within 2 ms`);
});

test('ends only the request that is aborted, and sends a raw path unchanged', async () => {
  const server = http.createServer();
  const url = `http://${await listen(server)}`;
  const client = httpClient({ proxy: false });
  const kept = client.fetch(url, { rawPath: '/a/%2e%2e' });
  const [request, response] = await once(server, 'request');
  response.write(request.url);
  const ending = new AbortController();
  const aborted = client.fetch(url, { signal: ending.signal });
  await once(server, 'request');
  ending.abort(new Error('given up'));
  await expect(aborted).rejects.toThrow('given up');
  response.end('!');
  expect(await (await kept).text()).toBe('/a/%2e%2e!');
});

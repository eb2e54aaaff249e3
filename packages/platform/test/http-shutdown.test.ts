import { once } from 'node:events';
import { createServer as createHttpsServer } from 'node:https';
import { connect } from 'node:net';
import { expect, test } from 'vitest';
import { serveHttp } from '../src/node/http-server.js';
import { HttpShutdown } from '../src/node/http-shutdown.js';

const address = { host: '127.0.0.1', port: 0 };

async function open(port) {
  const socket = connect(port, address.host).setEncoding('utf8');
  let text = '';
  socket.on('data', (chunk) => (text += chunk));
  const received = new Promise((resolve) => socket.on('error', () => {}).on('close', () => resolve(text)));
  await once(socket, 'connect');
  return { socket, received, get: (path) => socket.write(`GET ${path} HTTP/1.1\r\nhost: test\r\n\r\n`) };
}

test('finishes a request in progress, refuses a new one, and closes idle and silent connections', async () => {
  let slowResponse;
  const server = await serveHttp(address, ({ url }, response) => {
    if (url === '/slow') slowResponse = response;
    else response.end('fast');
  });
  const silent = await open(server.port);
  const idle = await open(server.port);
  const late = await open(server.port);
  const slow = await open(server.port);
  idle.get('/fast');
  await once(idle.socket, 'data');
  slow.get('/slow');
  await expect.poll(() => slowResponse !== undefined).toBe(true);

  const closed = Promise.all([server.close(), server.close()]);
  late.get('/fast');
  expect(await late.received).toMatch(/^HTTP\/1.1 503 /);
  slowResponse.end('slow');
  await closed;
  expect(await slow.received).toMatch(/^HTTP\/1.1 200 .*connection: close.*slow$/s);
  expect(await idle.received).toMatch(/fast$/);
  expect(await silent.received).toBe('');
  await expect(open(server.port)).rejects.toThrow('ECONNREFUSED');
});

test('closes a connection that never begins its TLS handshake', async () => {
  const server = createHttpsServer({ handshakeTimeout: 3_600_000 });
  const shutdown = new HttpShutdown(server);
  await once(server.listen(address), 'listening');
  const accepted = once(server, 'connection');
  const silent = await open(server.address().port);
  await accepted;
  await shutdown.closeConnections();
  await once(server.close(), 'close');
  expect(await silent.received).toBe('');
});

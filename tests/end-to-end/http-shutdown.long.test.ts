/** Each HTTP server stops although its clients keep their connections, and first finishes the requests that can be finished. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { startConsole } from '@millrace/console';
import { serveHttp } from '@millrace/platform';
import { startRegistry } from '@millrace/schema-registry';
import { expect, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';

async function open(url) {
  const { hostname, port } = new URL(url);
  const socket = connect(Number(port), hostname).setEncoding('utf8');
  let text = '';
  socket.on('data', (chunk) => (text += chunk));
  const received = new Promise((resolve) => socket.on('error', () => {}).on('close', () => resolve(text)));
  await once(socket, 'connect');
  return { socket, received };
}

const CONTINUE = 'HTTP/1.1 100 Continue\r\n\r\n';

/** Resolves when the server has the request, and waits for its body. */
async function beginPost(url, path, body) {
  const connection = await open(url);
  const headers = [
    `host: ${new URL(url).host}`,
    'content-type: application/json',
    `content-length: ${body.length}`,
    'expect: 100-continue',
  ];
  connection.socket.write(`POST ${path} HTTP/1.1\r\n${headers.join('\r\n')}\r\n\r\n`);
  await once(connection.socket, 'data');
  return connection;
}

async function startPlainServer() {
  const server = await serveHttp({ host: '127.0.0.1', port: 0 }, (request, response) => request.resume().on('end', () => response.end()));
  return { url: `http://127.0.0.1:${server.port}`, stop: () => server.close() };
}

test.each([
  ['a registry', (bootstrapServers) => startRegistry({ bootstrapServers }), '/subjects/s/versions', { schema: '"int"' }, 200],
  [
    'a worker',
    (bootstrapServers) => startWorker({ properties: workerProperties(bootstrapServers) }),
    '/connectors',
    { name: 'c', config: { 'connector.class': 'Unknown' } },
    400,
  ],
  ['a console', (bootstrapServers) => startConsole({ bootstrapServers, port: 0 }), '/api/topics', { name: 'orders' }, 200],
  ['the server of metrics, health checks, queries and webhooks', startPlainServer, '/', {}, 200],
])('%s stops with a silent, a stalled and a busy connection', async (_, start, path, content, status) => {
  await using broker = await startBroker();
  const server = await start(broker.bootstrapServers);
  const body = JSON.stringify(content);
  const silent = await open(server.url);
  const stalled = await beginPost(server.url, path, body);
  const busy = await beginPost(server.url, path, body);

  const stopped = server.stop();
  await expect.poll(async () => (await fetch(server.url)).status).toBe(503);
  busy.socket.write(body);
  expect(await busy.received).toMatch(new RegExp(`^${CONTINUE}HTTP/1.1 ${status} .*connection: close`, 'is'));
  await stopped;
  expect(await silent.received).toBe('');
  expect(await stalled.received).toBe(CONTINUE);
});

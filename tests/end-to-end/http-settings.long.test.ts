/** Each part that calls a service over HTTP takes the same settings for TLS and a proxy, and its addresses may be those of IPv6. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { httpSink } from '@millrace/connect-http';
import { startConsole } from '@millrace/console';
import { createCertificate } from '@millrace/key-stores';
import { readHttpSettings } from '@millrace/key-stores/internal/http-settings';
import { Producer } from '@millrace/producer';
import { startRegistry } from '@millrace/schema-registry';
import { addressOf, addressText, bracketed } from '@millrace/text/internal/address';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { request } from '../connect/requests.js';
import { workerProperties } from '../connect/worker-properties.js';

// Containers often have no IPv6.
const hasIpv6 = Object.values(networkInterfaces()).some((addresses) => addresses.some(({ address }) => address === '::1'));
const host = hasIpv6 ? '::1' : '127.0.0.1';
const directory = mkdtempSync(join(tmpdir(), 'millrace-http-'));
const calls = [];
const tunnels = [];
let broker, service, proxy, serviceUrl, settings;

beforeAll(async () => {
  const validity = { validFromMs: Date.now() - 60_000, validForDays: 1 };
  const authority = createCertificate({ commonName: 'authority', issuer: null, ...validity });
  const server = createCertificate({ commonName: 'service', issuer: authority, hosts: [host], ...validity });
  const client = createCertificate({ commonName: 'client', issuer: authority, ...validity });
  service = https.createServer({ ...server, ca: authority.cert, requestCert: true }, (incoming, response) => {
    calls.push(`${incoming.socket.getPeerCertificate().subject.CN} ${incoming.url.split('?')[0]}`);
    response.end('[]');
  });
  proxy = http.createServer().on('connect', (incoming, socket) => {
    tunnels.push(incoming.url);
    const onward = connect(addressOf(incoming.url).port, host).on('error', () => socket.destroy());
    socket.on('error', () => onward.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
    socket.pipe(onward).pipe(socket);
  });
  await Promise.all([service, proxy].map((one) => once(one.listen(0, host), 'listening')));
  serviceUrl = `https://${addressText({ host, port: service.address().port })}`;
  writeFileSync(join(directory, 'ca.pem'), authority.cert);
  settings = {
    'ssl.truststore.location': join(directory, 'ca.pem'),
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': client.key,
    'ssl.keystore.certificate.chain': client.cert,
    'proxy.host': host,
    'proxy.port': String(proxy.address().port),
  };
  broker = await startBroker({ host, properties: { 'group.initial.rebalance.delay.ms': 0 } });
});
beforeEach(() => {
  calls.length = 0;
  tunnels.length = 0;
});
afterAll(async () => {
  await broker.stop();
  for (const one of [service, proxy]) one.close().closeAllConnections();
  rmSync(directory, { recursive: true });
});

const prefixed = (prefix) => Object.fromEntries(Object.entries(settings).map(([name, value]) => [prefix + name, value]));
const listeners = `http://${bracketed(host)}:0`;

async function expectCall(path) {
  await expect.poll(() => calls).toContain(`client ${path}`);
  expect(tunnels).toContain(new URL(serviceUrl).host);
}

test('the HTTP sink', async () => {
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await producer.send({ topic: 'in', value: 'a' });
  await using worker = await startWorker({
    connectors: [httpSink],
    properties: { ...workerProperties(broker.bootstrapServers), listeners },
  });
  const config = { 'connector.class': httpSink.name, topics: 'in', 'http.url': `${serviceUrl}/hook`, ...prefixed('http.') };
  await request(worker, 'PUT', '/connectors/a/config', config);
  await expectCall('/hook');
  const status = async () => JSON.parse(await request(worker, 'GET', '/connectors/a/status'));
  await expect.poll(status).toMatchObject({ connector: { worker_id: new URL(worker.url).host } });
});

test("the registry's exporters, which may not use key files of its machine", async () => {
  const properties = { listeners, 'host.name': host, 'password.encoder.secret': 'secret' };
  await using registry = await startRegistry({ bootstrapServers: broker.bootstrapServers, properties });
  await request(registry, 'POST', '/subjects/a/versions', { schema: '"int"' });
  const config = { 'schema.registry.url': serviceUrl, ...prefixed('schema.registry.') };
  const withFile = { ...config, 'schema.registry.ssl.keystore.location': 'server.pem' };
  expect(await request(registry, 'POST', '/exporters', { name: 'a', config: withFile })).toContain('keystore.location is not supported');
  expect(await request(registry, 'POST', '/exporters', { name: 'a', config })).toBe('{"name":"a"}');
  await expectCall('/schemas');
  expect(await request(registry, 'GET', '/exporters/a/config')).not.toContain('PRIVATE KEY');
});

test('the console', async () => {
  await using running = await startConsole({
    bootstrapServers: broker.bootstrapServers,
    host,
    port: 0,
    connectUrl: serviceUrl,
    http: readHttpSettings((name) => settings[name] ?? null, readFileSync, Date.now()),
  });
  await request(running, 'GET', '/api/connectors');
  await expectCall('/connectors');
});

test.each([
  [{ 'proxy.host': 'proxy' }, 'a proxy needs both proxy.host and proxy.port'],
  [{ 'proxy.host': 'http://proxy', 'proxy.port': '1' }, 'proxy.host: expected a host name or an IP address'],
  [{ 'http.read.timeout.ms': '0' }, 'http.read.timeout.ms=0: expected a whole number from 1'],
])('refuses %j', (given, message) => {
  expect(() => readHttpSettings((name) => given[name] ?? null, readFileSync, 0)).toThrow(message);
});

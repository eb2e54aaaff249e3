/** Workers and their connectors on brokers that want TLS and a login. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { startWorker } from '@millrace/connect';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Certificates, hasOpenssl } from '../end-to-end/certificates.js';
import { workerProperties } from './worker-properties.js';

const LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="connect" password="secret";';
let certificates: Certificates;
let broker: RunningBroker;
let trusted: string;
let directory: string;

beforeAll(async () => {
  if (!hasOpenssl) return;
  certificates = new Certificates();
  const server = certificates.make('server', { names: ['IP:127.0.0.1', 'DNS:localhost'] });
  trusted = server.certificate;
  directory = mkdtempSync(join(tmpdir(), 'millrace-connect-'));
  broker = await startBroker({
    directory: join(directory, 'data'),
    properties: {
      listeners: 'SASL_SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'listener.security.protocol.map': 'SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'SASL_SSL',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.sasl_ssl.plain.sasl.jaas.config': `${LOGIN.slice(0, -1)} user_connect="secret";`,
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': server.pem,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': trusted,
    },
  });
});
afterAll(async () => {
  await broker?.stop();
  certificates?.remove();
  if (directory !== undefined) rmSync(directory, { recursive: true });
});

const secured = (): Record<string, string> => ({
  ...workerProperties(broker.bootstrapServers),
  'security.protocol': 'SASL_SSL',
  'sasl.mechanism': 'PLAIN',
  'sasl.jaas.config': LOGIN,
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': trusted,
});

test.skipIf(!hasOpenssl)('a worker and its connectors log in over TLS', async () => {
  const [file, copy] = [join(directory, 'lines'), join(directory, 'copy')];
  writeFileSync(file, 'one\ntwo\n');
  const worker = await startWorker({ properties: secured() });
  const create = async (name: string, config: Record<string, string>): Promise<void> => {
    const response = await fetch(`${worker.url}/connectors/${name}/config`, { method: 'PUT', body: JSON.stringify(config) });
    expect(response.status).toBe(201);
  };
  await create('source', {
    'connector.class': 'FileStreamSource',
    file,
    topic: 'lines',
    'topic.creation.default.partitions': '1',
    'topic.creation.default.replication.factor': '1',
  });
  await create('sink', { 'connector.class': 'FileStreamSink', file: copy, topics: 'lines' });
  const content = (): string => {
    try {
      return readFileSync(copy, 'utf8');
    } catch {
      return '';
    }
  };
  await expect.poll(content).toBe('one\ntwo\n');
  await worker.stop();
});

test.skipIf(!hasOpenssl)('a worker with a wrong password fails with the reason of the broker, and does not try again', async () => {
  const error = await startWorker({ properties: { ...secured(), 'sasl.jaas.config': LOGIN.replace('secret', 'wrong') } }).catch(String);
  expect(error).toMatch(/authentication to 127\.0\.0\.1:\d+: /);
  // The message of a timeout.
  expect(error).not.toContain('not done within');
});

test.each([
  [{ 'security.protocol': 'TLS' }, 'security.protocol'],
  [{ 'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'PLAIN' }, 'sasl.jaas.config'],
  [{ 'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'GSSAPI', 'sasl.jaas.config': LOGIN }, 'sasl.mechanism'],
])('a worker refuses wrong settings by name: %j', async (settings, name) => {
  const error = await startWorker({ properties: { ...workerProperties('127.0.0.1:1'), ...settings } }).catch(String);
  expect(error).toContain(name);
  expect(error).not.toContain('secret');
});

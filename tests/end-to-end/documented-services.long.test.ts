/** Starts workers, MirrorMaker and registries with the files in their docs, and sends them the curl commands of these pages. */
import { execFile } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get, type RequestOptions } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { propertiesRecord } from '@millrace/config';
import { startWorker } from '@millrace/connect';
import { webhookSource } from '@millrace/connect-http';
import { startMirrorMaker } from '@millrace/connect-mirror/internal';
import { avroConverter } from '@millrace/connect-schema-registry';
import { nodePlatform } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { startRegistry, type RunningRegistry } from '@millrace/schema-registry';
import { request, valuesUntil } from '../connect/requests.js';
import { freePort } from '../processes/free-port.js';
import { Certificates, hasOpenssl } from './certificates.js';
import { blockWith, edited } from './samples/page-samples.js';

const platform = nodePlatform({ log: { level: 'silent' } });
const scratch = mkdtempSync(join(tmpdir(), 'documented-services-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));
const syslog = join(scratch, 'syslog');
writeFileSync(syslog, 'first\nlast\n');

const codeWith = (page: string, text: string): string => blockWith(page, text).code;

/** The text that `cat > name <<END` writes. */
const fileOf = (page: string, name: string): string =>
  codeWith(page, `cat > ${name}`).split(`cat > ${name} <<END\n`)[1]!.split('END\n')[0]!;

/** Runs a block from its first curl command on, and returns the bodies of the responses. */
async function curl(code: string, edits: Record<string, string>): Promise<string> {
  // A worker returns 409 until its group has a leader.
  const flags = "--noproxy '*' -fsS --retry 60 --retry-delay 1 --retry-all-errors";
  const script = `curl() { command curl ${flags} "$@"; }\n${edited(code.slice(code.indexOf('curl ')), edits)}`;
  return (await promisify(execFile)('bash', ['-ec', script])).stdout;
}

/** What started last stops first. */
async function untilEnd<T extends { stop(): Promise<void> }>(starting: Promise<T>): Promise<T> {
  const running = await starting;
  onTestFinished(() => running.stop());
  return running;
}

/** A task that restarts may write a record twice. */
const distinctValues = async (...given: Parameters<typeof valuesUntil>): Promise<string[]> => [...new Set(await valuesUntil(...given))];

const newBroker = (): Promise<RunningBroker> => untilEnd(startBroker({ logLevel: 'silent' }));

function newRegistry({ bootstrapServers }: RunningBroker): Promise<RunningRegistry> {
  const file = fileOf('docs/guides/schema-registry.md', 'schema-registry.properties');
  const given = propertiesRecord(edited(file, { 'localhost:9092': bootstrapServers, ':8081': ':0' }));
  return untilEnd(startRegistry({ properties: { ...given, 'kafkastore.timeout.ms': 30_000, 'millrace.log.level': 'silent' } }));
}

const CONNECT = 'docs/guides/connect.md';
const workerFile = ({ bootstrapServers }: RunningBroker): string =>
  edited(fileOf(CONNECT, 'worker.properties'), { 'localhost:9092': bootstrapServers });
/** No fixed port, and no rebalance when the machine is busy. */
const ofTest = { listeners: 'http://127.0.0.1:0', 'session.timeout.ms': 120_000 };

test('a distributed worker copies a file and changes its log level', async () => {
  const broker = await newBroker();
  const { url } = await untilEnd(startWorker({ text: workerFile(broker), properties: ofTest, platform }));
  await curl(codeWith(CONNECT, '"FileStreamSource"'), { 'localhost:8083': url, '/var/log/syslog': syslog });
  expect(await distinctValues(broker, 'lines', 'last')).toEqual(['first', 'last']);
  await curl(codeWith('docs/reference/connectors.md', '/admin/loggers'), { 'localhost:8083': url });
  await expect.poll(() => request({ url }, 'GET', '/admin/loggers/root')).toContain('DEBUG');
});

test('a standalone worker copies a file', async () => {
  const page = 'apps/millrace-connect/README.md';
  const broker = await newBroker();
  const edits = { 'localhost:9092': broker.bootstrapServers, 'lines.offsets': join(scratch, 'lines.offsets') };
  const text = edited(fileOf(page, 'worker.properties'), edits);
  const connector = propertiesRecord(edited(fileOf(page, 'lines.properties'), { 'lines.txt': syslog }));
  await untilEnd(startWorker({ text, properties: { listeners: ofTest.listeners }, start: [connector], platform }));
  expect(await distinctValues(broker, 'lines', 'last')).toEqual(['first', 'last']);
});

test.skipIf(!hasOpenssl)('a worker with HTTPS accepts only clients with a certificate', async () => {
  const certificates = new Certificates();
  onTestFinished(() => certificates.remove());
  const authority = certificates.make('authority');
  const own = certificates.make('worker', { issuer: authority, names: ['IP:127.0.0.1'] });
  const https = edited(codeWith(CONNECT, 'listeners=https'), {
    ':8443': '127.0.0.1:0',
    'worker.p12': certificates.pkcs12('worker.p12', own, 'secret'),
    'ca.pem': authority.certificate,
  });
  const { listeners: _listeners, ...properties } = ofTest;
  const { url } = await untilEnd(startWorker({ text: workerFile(await newBroker()) + https, properties, platform }));
  const call = (options: RequestOptions): Promise<string> =>
    new Promise((resolve, reject) => {
      const all = { ...options, ca: readFileSync(authority.certificate), agent: false };
      get(url, all, (response) => resolve(textOf(response))).on('error', reject);
    });
  expect(await call({ key: readFileSync(own.pem), cert: readFileSync(own.pem) })).toContain('kafka_cluster_id');
  await expect(call({})).rejects.toThrow();
});

test('a webhook with a secret from the environment writes Avro', async () => {
  const broker = await newBroker();
  const registry = await newRegistry(broker);
  const converter = codeWith('connectors/connect-schema-registry/README.md', 'AvroConverter');
  const text = workerFile(broker) + codeWith(CONNECT, 'config.providers') + edited(converter, { 'http://localhost:8081': registry.url });
  const port = await freePort();
  const webhook = propertiesRecord(edited(codeWith('connectors/connect-http/README.md', 'WebhookSource'), { '8090': `${port}` }));
  const plugins = { connectors: [webhookSource], converters: [avroConverter] };
  const environment = { HOOK_SECRET: 'secret' };
  // Avro needs a schema, which JSON bodies do not have.
  const start = [{ name: 'pushes', ...webhook, 'webhook.format': 'string' }];
  await untilEnd(startWorker({ text, properties: ofTest, ...plugins, start, environment, platform }));
  const post = async (secret: string): Promise<number> => {
    const body = '{"ref":"main"}';
    const headers = { 'X-Hub-Signature-256': `sha256=${createHmac('sha256', secret).update(body).digest('hex')}` };
    return (await fetch(`http://127.0.0.1:${port}`, { method: 'POST', headers, body })).status;
  };
  await expect.poll(() => post('secret')).toBe(200);
  await expect.poll(() => post('guess')).toBe(401);
  await expect.poll(() => request(registry, 'GET', '/subjects')).toBe('["pushes-value"]');
});

test('a registry stores a schema and exports it to another one', async () => {
  const page = 'docs/guides/schema-registry.md';
  const [first, second] = [await newRegistry(await newBroker()), await newRegistry(await newBroker())];
  expect(await curl(codeWith(page, 'greetings-value'), { 'http://127.0.0.1:8081': first.url })).toContain('"version":1');
  await curl(codeWith(page, '/exporters'), { 'http://127.0.0.1:8081': first.url, 'http://127.0.0.1:8082': second.url });
  await expect.poll(() => request(second, 'GET', '/subjects/:.copies:greetings-value/versions')).toBe('[1]');
});

const MIRROR = 'connectors/connect-mirror/README.md';

test.each([
  {
    file: fileOf(MIRROR, 'mm2.properties') + codeWith(MIRROR, 'exactly.once'),
    hosts: ['primary', 'backup'],
    copy: 'primary.orders',
    isExactlyOnce: true,
  },
  {
    file: codeWith('docs/migrating-from-apache-kafka.md', 'clusters = old, new'),
    hosts: ['kafka', 'millrace'],
    copy: 'orders',
    isExactlyOnce: false,
  },
])('MirrorMaker copies only committed records to $copy', async ({ file, hosts, copy, isExactlyOnce }) => {
  const [source, target] = [await newBroker(), await newBroker()];
  await using producer = new Producer({ bootstrapServers: source.bootstrapServers, transactionalId: 'shop' });
  const aborted = await producer.beginTransaction();
  await aborted.send({ topic: 'orders', value: 'a mistake' });
  await aborted.abort();
  await producer.transaction(async (txn) => void (await txn.send({ topic: 'orders', value: 'a lamp' })));

  const text = edited(file, {
    [`${hosts[0]}.example.com:9092`]: source.bootstrapServers,
    [`${hosts[1]}.example.com:9092`]: target.bootstrapServers,
  });
  await untilEnd(startMirrorMaker({ text, platform }));
  expect(await distinctValues(target, copy, 'a lamp')).toEqual(['a lamp']);
  await using admin = new Admin({ bootstrapServers: target.bootstrapServers });
  expect(JSON.stringify(await admin.listTransactions()).includes('MirrorSourceConnector')).toBe(isExactlyOnce);
});

/** Opens what earlier releases have written (see write-data.ts), and compares all of it with what those releases read themselves. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import * as admin from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import * as connect from '@millrace/connect';
import * as consumer from '@millrace/consumer';
import * as producer from '@millrace/producer';
import * as registry from '@millrace/schema-registry';
import * as streams from '@millrace/streams';
import { bundleProgram, type Program } from '../processes/program.js';
import { clusterContents, connectContents, registryContents, topicContents } from './contents.js';
import { addressesOf, startConnect, startNodes, startRegistry, startStreams } from './installation.js';

const packages = { admin, consumer, producer, registry, streams, connect };
const archives = readdirSync(join(import.meta.dirname, 'data'));
let broker: Program;
let millrace: Program;
beforeAll(() => {
  [broker, millrace] = [bundleProgram('millrace-broker'), bundleProgram('millrace')];
});
afterAll(() => [broker, millrace].forEach((program) => program.remove()));

const read = (archive: string) => JSON.parse(gunzipSync(readFileSync(join(import.meta.dirname, 'data', archive))).toString());

test('the data has several segments, marks, tiered segments, a backup and the state of Streams', () => {
  const paths = archives.flatMap((archive) => Object.keys(read(archive).files).map((path) => `${archive}/${path}`)).join('\n');
  for (const pattern of [
    /^fc8ad32.*killed.*\/orders-0\/0+20\.log$/m,
    /^56be7bc8-cluster-killed.*\.unsynced\.deleted$/m,
    /^56be7bc8-cluster-stopped.*\/remote\/tiered\/.*\.log$/m,
    /^56be7bc8-node-killed.*\/backup\/.*orders/m,
    /^56be7bc8-node-killed.*\/state\/.*data\.mdb$/m,
  ])
    expect(paths).toMatch(pattern);
});

test.each(archives)('%s opens whole, and takes new records', async (archive) => {
  const stored = read(archive);
  const directory = mkdtempSync(join(tmpdir(), 'millrace-release-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  for (const [path, bytes] of Object.entries<string | null>(stored.files)) {
    mkdirSync(bytes === null ? join(directory, path) : dirname(join(directory, path)), { recursive: true });
    if (bytes !== null) writeFileSync(join(directory, path), bytes, 'base64');
  }
  const nodes = await startNodes(broker, directory, stored.shape);
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.kill()))));
  const servers = addressesOf(nodes);
  expect(await clusterContents(packages, servers, stored.shape.isComplete)).toEqual(stored.cluster);

  if ('backup' in stored.files) await checkBackup(stored, join(directory, 'backup'), archive.includes('killed') ? servers : null);
  await Promise.all([
    'registry' in stored && checkRegistry(stored, servers),
    'streams' in stored && checkStreams(stored, servers, directory),
    'connect' in stored && checkConnect(stored, servers),
  ]);
  await using writer = new producer.Producer({ bootstrapServers: servers, logLevel: 'silent' });
  expect(await writer.send({ topic: 'orders', partition: 0, value: 'new' })).toMatchObject({ offset: 25 });
  expect(nodes.flatMap(({ errors }) => errors)).toEqual([]);
});

/** A backup that was killed is first continued from `source`. */
async function checkBackup(stored, directory: string, source: string | null): Promise<void> {
  const run = (tool: string, servers: string, ...flags: string[]) =>
    promisify(execFile)(process.execPath, [millrace.path, tool, '--bootstrap-server', servers, '--directory', directory, ...flags]);
  if (source !== null) await run('backup', source, '--include', 'orders|payments');
  const target = await startBroker({ logLevel: 'silent', properties: { 'log.retention.ms': -1 } });
  onTestFinished(() => target.stop());
  await run('restore', target.bootstrapServers);
  // A restored topic has another ID, and its records can have other offsets.
  const comparable = ({ configs, partitions }) => ({
    configs,
    records: partitions.map(({ records }) => records.map((record) => record.slice(1))),
  });
  const restored = await clusterContents(packages, target.bootstrapServers, false);
  for (const topic of ['orders', 'payments']) expect(comparable(restored.topics[topic])).toEqual(comparable(stored.cluster.topics[topic]));
  const nextRecords = ({ groups, topics }) =>
    groups.billing.map(({ partition, offset, metadata }) => [
      metadata,
      topics.orders.partitions[partition].records.find(([at]) => at === offset).slice(1),
    ]);
  expect(nextRecords(restored)).toEqual(nextRecords(stored.cluster));
}

async function checkRegistry(stored, servers: string): Promise<void> {
  const running = await startRegistry(packages, servers);
  try {
    expect(await registryContents(running.url)).toEqual(stored.registry);
  } finally {
    await running.stop();
  }
}

async function checkStreams(stored, servers: string, directory: string): Promise<void> {
  const restoredFrom: number[] = [];
  const { app, contents } = await startStreams(packages, servers, directory, restoredFrom);
  try {
    await expect.poll(contents).toEqual(stored.streams);
    // A store that did not open would be read again from the start of its changelog.
    expect(restoredFrom).not.toContain(0);
  } finally {
    await app.close();
  }
}

async function checkConnect(stored, servers: string): Promise<void> {
  const worker = await startConnect(packages, servers, 7);
  try {
    const values = async () => (await topicContents(packages, servers, 'ticks')).partitions[0]!.records.map((record) => record[3]);
    await expect.poll(values).toEqual(['1', '2', '3', '4', '5', '6', '7']);
    await expect
      .poll(() => connectContents(worker.url))
      .toEqual(JSON.parse(JSON.stringify(stored.connect).replace('"tick":5', '"tick":7')));
  } finally {
    await worker.stop();
  }
}

/** Opens what earlier releases have written (see write-data.ts), and compares all of it with what those releases read themselves. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { Producer } from '@millrace/producer';
import { clusterContents, connectContents, registryContents, topicContents } from './contents.js';
import { startConnect, startRegistry, startStreams } from './installation.js';
import { currentProgram, openArchive, packages } from './opened-archive.js';

export async function expectToOpenWhole(archive: string): Promise<void> {
  const { stored, directory, nodes, servers } = await openArchive(archive);
  expect(await clusterContents(packages, servers, stored.shape.isComplete)).toEqual(stored.cluster);

  if ('backup' in stored.files) await checkBackup(stored, join(directory, 'backup'), archive.includes('killed') ? servers : null);
  await Promise.all([
    'shareOffsets' in stored && checkShareGroup(stored, servers),
    'registry' in stored && checkRegistry(stored, servers),
    'schemas.jsonl' in stored.files && checkExport(stored, join(directory, 'schemas.jsonl')),
    'streams' in stored && checkStreams(stored, servers, directory),
    'connect' in stored && checkConnect(stored, servers),
  ]);
  await using writer = new Producer({ bootstrapServers: servers, logLevel: 'silent' });
  expect(await writer.send({ topic: 'orders', partition: 0, value: 'new' })).toMatchObject({ offset: 25 });
  expect(nodes.flatMap(({ errors }) => errors)).toEqual([]);
}

async function checkShareGroup(stored, servers: string): Promise<void> {
  await using admin = new Admin({ bootstrapServers: servers });
  expect(await admin.listShareGroupOffsets('mailer')).toEqual(stored.shareOffsets);
}

/** A backup that was killed is first continued from `source`. */
async function checkBackup(stored, directory: string, source: string | null): Promise<void> {
  const run = (tool: string, servers: string, ...flags: string[]) =>
    promisify(execFile)(process.execPath, [
      currentProgram('millrace').path,
      tool,
      '--bootstrap-server',
      servers,
      '--directory',
      directory,
      ...flags,
    ]);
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

export async function checkRegistry(stored, servers: string): Promise<void> {
  const running = await startRegistry(packages, servers);
  try {
    expect(await registryContents(running.url)).toEqual(stored.registry);
  } finally {
    await running.stop();
  }
}

async function checkExport(stored, file: string): Promise<void> {
  const target = await startBroker({ logLevel: 'silent', properties: { 'group.min.session.timeout.ms': 1_000 } });
  const running = await startRegistry(packages, target.bootstrapServers);
  try {
    await promisify(execFile)(process.execPath, [currentProgram('millrace').path, 'schema', 'import', '--url', running.url, file]);
    // A registry gives each version the time of its import.
    const untimed = (contents) => JSON.parse(JSON.stringify(contents, (name, value) => (name === 'ts' ? undefined : value)));
    expect(untimed(await registryContents(running.url))).toEqual(untimed(stored.registry));
  } finally {
    await running.stop();
    await target.stop();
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

export async function checkConnect(stored, servers: string): Promise<void> {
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

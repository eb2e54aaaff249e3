/**
 * Lets a release, such as 0.10, write the files of data/. Build its commit in a directory of its own, then:
 *
 *     node --import tsx tests/releases/write-data.ts <directory> <release> <node|cluster|processes|streams|stores|damage|queue> <stopped|killed>
 *     node --import tsx tests/releases/write-data.ts <directory> <release> <mysql|mariadb|mongodb|sink|profiles> stopped
 *     node --import tsx tests/releases/write-data.ts <directory> <release> notes-<standalone|distributed|exactly-once> stopped
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { PostgresServer } from '../connect/postgres-server.js';
import { readFiles, writeArchive } from './archive.js';
import { CAPTURED_TOPIC, startDatabase } from './captured-databases.js';
import { clusterContents, connectContents, registryContents, topicContents } from './contents.js';
import { copiedRows, copiedStatements, copiedTables, dumpOfCopy, query, sinkConfig, sourceConfig } from './copied-database.js';
import { DAMAGED_OFFSET, damagedTopics, damageLog, lastStableOffset, logDamage, writeIntactRecords } from './damaged-logs.js';
import {
  addressesOf,
  call,
  type Packages,
  type Shape,
  startConnect,
  startNodes,
  startRegistry,
  startStreams,
  startWorker,
} from './installation.js';
import { notesAndOffsets, startNotingWorker, workerModes } from './noting-worker.js';
import { startStores, STORE_EVENTS, storeEvent } from './processor-stores.js';
import { events, EVENTS_IN_HALF, startOperators } from './stateful-operators.js';
import { createProfiles, listProfiles } from './tool-profiles.js';

const [clone = '', release = '', kind, end] = process.argv.slice(2);
const entryOf = (name: string): string => join(clone, name.startsWith('connect-') ? 'connectors' : 'packages', name, 'dist/index.js');
const load = async (name: string) => (existsSync(entryOf(name)) ? import(pathToFileURL(entryOf(name)).href) : undefined);
const [admin, consumer, platform, producer, registry, streams, connect] = await Promise.all(
  ['admin', 'consumer', 'platform', 'producer', 'schema-registry', 'streams', 'connect'].map(load),
);
const packages: Packages = { admin, consumer, platform, producer, registry, streams, connect };
const shape: Shape = { nodes: kind === 'cluster' ? 3 : 1, isComplete: streams !== undefined, isSupervised: kind === 'processes' };
const isKilled = end === 'killed';
const START_MS = Date.UTC(2026, 11, 1);

const directory = mkdtempSync(join(tmpdir(), 'millrace-release-'));
const program = { path: join(clone, 'apps/millrace-broker/dist/millrace-broker.js'), remove: () => {} };
const nodes = await startNodes(program, directory, shape);
process.on('exit', () => nodes.forEach((node) => void node.kill()));
const bootstrapServers = addressesOf(nodes);
const client = new packages.admin.Admin({ bootstrapServers });
const filesNow = (): string[] => readdirSync(directory, { recursive: true, encoding: 'utf8' });

/** A running broker renames its temporary files while they are being copied. */
const isLasting = (path: string): boolean => !path.endsWith('.tmp');
const stopNodes = () => Promise.all(nodes.map((node) => (isKilled ? node.kill() : node.stop())));

const written = await write();
writeArchive(`${release}-${kind}-${end}.json.gz`, { shape, ...written });
await Promise.all(nodes.map((node) => node.kill()));
rmSync(directory, { recursive: true });
process.exit(0);

function write(): Promise<object> {
  if (kind === 'mysql' || kind === 'mariadb' || kind === 'mongodb') return writeCapture(kind);
  if (kind === 'sink') return writeSink();
  if (kind === 'streams') return writeOperators();
  if (kind === 'stores') return writeStores();
  if (kind === 'damage') return writeDamage();
  if (kind === 'queue') return writeQueue();
  if (kind === 'profiles') return writeProfiles();
  const mode = workerModes.find((one) => kind === `notes-${one}`);
  return mode === undefined ? writeCluster() : writeNotes(mode);
}

async function writeCluster(): Promise<object> {
  await writeTopics();
  if (shape.isComplete) await Promise.all([writeAccess(), writeTransactions()]);
  if (shape.nodes > 1) await writeTieredAndMarked();
  const shareOffsets = shape.isComplete ? await writeShareGroup() : undefined;
  const services = kind === 'node' ? await writeServices() : {};
  const cluster = await clusterContents(packages, bootstrapServers, shape.isComplete);
  if (kind === 'node' && shape.isComplete) await writeBackup();
  await stopNodes();
  // Services that were not stopped have not closed their files, so this copy is what a kill leaves of them.
  return { cluster, shareOffsets, ...services, files: readFiles(directory) };
}

/** Copies the files after the first half of the events, and then records what this release makes of the second half. */
async function writeOperators(): Promise<object> {
  await create('events', 1);
  const startMs = Math.floor(Date.now() / 60_000 - 2) * 60_000;
  const writer = new packages.producer.Producer({ bootstrapServers });
  const feed = async (records: ReturnType<typeof events>, endOffset: number, pauseMs: number): Promise<void> => {
    await writer.sendBatch('events', records);
    await until(async () =>
      (await client.listConsumerGroupOffsets('operators')).some(({ topic, offset }) => topic === 'events' && offset === endOffset),
    );
    // The foreign-key join still has records in its internal topics.
    await setTimeout(pauseMs);
  };
  const first = await startOperators(packages, bootstrapServers, directory);
  // A store writes to its disk at a commit some seconds after its last write, so a kill leaves the last events only in the changelogs.
  await feed(events(0, startMs).slice(0, 20), 20, 4_000);
  await feed(events(0, startMs).slice(20, 25), 25, 0);
  await feed(events(0, startMs).slice(25), EVENTS_IN_HALF, 0);
  const killedState = readFiles(directory, (path) => isKilled && path.startsWith('state'));
  await setTimeout(4_000);
  const halfway = first.stores();
  await first.app.close();
  const files = { ...readFiles(directory, isLasting), ...killedState };
  const second = await startOperators(packages, bootstrapServers, directory);
  await feed(events(1, startMs), 2 * EVENTS_IN_HALF, 4_000);
  return { startMs, halfway, atEnd: { stores: second.stores(), results: second.results() }, files };
}

/** Copies the files, and then records what this release makes of one more event. */
async function writeStores(): Promise<object> {
  await create('events', 1);
  // A timestamp in the future expires nothing, so the event after `endMs` must be in the past here, as it is when a test sends it.
  const endMs = Date.now() - 60_000;
  const writer = new packages.producer.Producer({ bootstrapServers });
  const feed = async (from: number, to: number): Promise<void> => {
    for (let number = from; number < to; number++) await writer.send({ topic: 'events', ...storeEvent(number, endMs) });
    await until(async () => (await client.listConsumerGroupOffsets('stores'))[0]?.offset === to);
  };
  const first = await startStores(packages, bootstrapServers, directory);
  // A store writes to its disk at a commit some seconds after its last write. Only then does a kill leave all of a store without a changelog.
  await feed(0, STORE_EVENTS - 1);
  await setTimeout(4_000);
  await feed(STORE_EVENTS - 1, STORE_EVENTS);
  await setTimeout(4_000);
  const contents = first.contents();
  const killedState = readFiles(directory, (path) => isKilled && path.startsWith('state'));
  await first.app.close();
  const files = { ...readFiles(directory, isLasting), ...killedState };
  const second = await startStores(packages, bootstrapServers, directory);
  await feed(STORE_EVENTS, STORE_EVENTS + 1);
  return { endMs, contents, atEnd: second.contents(), files };
}

async function writeDamage(): Promise<object> {
  for (const topic of damagedTopics) await create(topic, 1);
  await writeIntactRecords(packages, bootstrapServers);
  await until(async () => (await lastStableOffset(packages, bootstrapServers, 'undecided')) === 5);
  await nodes[0]!.stop();
  for (const topic of damagedTopics) damageLog(join(directory, 'node-1', `${topic}-0`));
  nodes.splice(0, 1, ...(await startNodes(program, directory, shape)));
  const servers = addressesOf(nodes);
  const tool = join(clone, 'apps/millrace/dist/millrace.js');
  await until(async () => (await logDamage(tool, servers)).filter((range) => range.isUnrepairable).length === damagedTopics.length);
  await logDamage(tool, servers, '--skip', `skipped-0:${DAMAGED_OFFSET}-${DAMAGED_OFFSET}`);
  const changes = [{ name: 'millrace.log.scrubber.bytes.per.second', value: '0' }];
  const [altered] = await new packages.admin.Admin({ bootstrapServers: servers }).alterConfigs([{ type: 'broker', name: '', changes }]);
  if (altered!.error !== null) throw altered!.error;
  const contents = {
    damage: await logDamage(tool, servers),
    skipped: await topicContents(packages, servers, 'skipped'),
    lastStableOffset: await lastStableOffset(packages, servers, 'undecided'),
  };
  await stopNodes();
  return { ...contents, files: readFiles(directory) };
}

async function writeCapture(server: Parameters<typeof startDatabase>[0]): Promise<object> {
  const [mysql, mongodb] = await Promise.all(['connect-mysql', 'connect-mongodb'].map(load));
  const database = await startDatabase(server);
  try {
    await create(CAPTURED_TOPIC, 1);
    const worker = await startWorker(packages, bootstrapServers, [
      mysql.debeziumMysqlSource,
      mysql.debeziumMariadbSource,
      mongodb.mongoSource,
    ]);
    const url = `${worker.url}/connectors/items`;
    const untilCaptured = (count: number) =>
      until(async () => (await topicContents(packages, bootstrapServers, CAPTURED_TOPIC)).partitions[0]!.end === count);
    await database.write(1);
    await call(`${url}/config`, 'PUT', database.config(bootstrapServers));
    await untilCaptured(1);
    await database.write(2);
    await untilCaptured(2);
    await stopConnector(url);
    const offsets = await call(`${url}/offsets`, 'GET');
    await worker.stop();
    await stopNodes();
    await database.write(3);
    await database.write(4);
    return { offsets, database: await database.save(), files: readFiles(directory) };
  } finally {
    await database.remove();
  }
}

/** Copies the files while the sinks are stopped, and then records what this release makes of the records that wait for them. */
async function writeSink(): Promise<object> {
  const { postgresCdcSource, postgresSink } = await load('connect-postgres');
  const server = await PostgresServer.start();
  const untilCopied = (pattern: RegExp) => until(async () => pattern.test(JSON.stringify(await copiedRows(server).catch(() => null))));
  try {
    await create('shop.public.items', 2);
    await create('shop.public.tags', 1);
    await query(server, 'postgres', 'CREATE DATABASE copy');
    await query(server, 'postgres', copiedStatements.beforeStart);
    const worker = await startWorker(packages, bootstrapServers, [postgresCdcSource, postgresSink]);
    const sinks = copiedTables.map((table) => ({ table, url: `${worker.url}/connectors/${table}` }));
    for (const { table, url } of sinks) await call(`${url}-source/config`, 'PUT', sourceConfig(server, table));
    for (const { table, url } of sinks) await call(`${url}/config`, 'PUT', sinkConfig(server, table, release));
    await untilCopied(/eins.*klein/);
    await query(server, 'postgres', copiedStatements.whileSinkRuns);
    await untilCopied(/zwei/);
    for (const { url } of sinks) await stopConnector(url);
    await query(server, 'postgres', copiedStatements.whileSinkIsStopped);
    const logs = () =>
      filesNow()
        .filter((path) => /shop.*\.log$/.test(path))
        .map((path) => readFileSync(join(directory, path), 'utf8'));
    for (const last of ['drei', 'groß']) await until(() => logs().some((log) => log.includes(last)));
    for (const { url } of sinks) await stopConnector(`${url}-source`);
    const halfway = { dump: dumpOfCopy(server), files: readFiles(directory) };
    for (const { url } of sinks) await call(`${url}/resume`, 'PUT');
    await untilCopied(/drei.*groß/);
    return { ...halfway, atEnd: await copiedRows(server) };
  } finally {
    await server.remove();
  }
}

async function writeNotes(mode: (typeof workerModes)[number]): Promise<object> {
  const worker = await startNotingWorker(packages, mode, { servers: bootstrapServers, directory }, 'größer als erlaubt');
  await until(async () => (await notesAndOffsets(worker.url)).every(({ notes, offsets }) => notes.length === 1 && offsets.length === 1));
  const connectors = await notesAndOffsets(worker.url);
  await worker.stop();
  await stopNodes();
  return { mode, connectors, files: readFiles(directory) };
}

/** Leaves unfinished jobs between finished ones, dead letters of which some are replayed, and scheduled records. */
async function writeQueue(): Promise<object> {
  const kafka = new (await load('client')).Kafka({ bootstrapServers });
  await create('jobs', 1);
  const writer = kafka.producer();
  const jobs = Array.from({ length: 20 }, (_, index) => ({ value: `job ${index}` }));
  await writer.sendBatch('jobs', jobs);
  const worker = kafka.shareConsumer({ groupId: 'mailer', shareAcknowledgementMode: 'explicit' });
  worker.subscribe('jobs');
  const polled = [];
  await until(async () => polled.push(...(await worker.poll())) === jobs.length);
  const acknowledge = async (type: string, offsets: readonly number[]): Promise<void> => {
    for (const offset of offsets) worker.acknowledge(polled[offset], type);
    await worker.commit();
  };
  const untilDeadLetters = (count: number) =>
    until(async () => {
      const topics = await client.listTopics();
      if (!topics.some(({ topic }) => topic === 'dlq.mailer')) return false;
      return (await topicContents(packages, bootstrapServers, 'dlq.mailer')).partitions[0]!.end === count;
    });
  await acknowledge('accept', [0, 1, 2, 4, 6, 8, 9, 10, 12, 13, 14, 16, 17, 18, 19]);
  await acknowledge('reject', [5, 11]);
  await untilDeadLetters(2);
  await kafka.replayDeadLetters('dlq.mailer');
  await acknowledge('reject', [15]);
  await untilDeadLetters(3);
  await acknowledge('release', [3, 7]);
  await worker.close();

  for (const id of ['later', 'cancelled']) await writer.schedule({ topic: 'jobs', value: id }, { id, delayMs: 3_600_000 });
  await writer.cancelScheduled('jobs', 'cancelled');
  await writer.schedule({ topic: 'jobs', value: 'delivered' }, { delayMs: 1 });
  const scheduler = new streams.Scheduler({ topic: 'jobs', bootstrapServers });
  await scheduler.start();
  await until(async () => JSON.stringify(await topicContents(packages, bootstrapServers, 'jobs')).includes('delivered'));
  await scheduler.close();
  await writer.schedule({ topic: 'jobs', value: 'not yet read' }, { delayMs: 3_600_000 });
  await writer.close();
  await stopNodes();
  return {
    unfinished: ['job 3', 'job 7', 'job 5', 'job 11', 'delivered'],
    scheduled: ['later', 'not yet read'],
    deadLetters: ['job 15'],
    files: readFiles(directory),
  };
}

async function writeProfiles(): Promise<object> {
  const tool = join(clone, 'apps/millrace/dist/millrace.js');
  await createProfiles(tool, directory);
  return { profiles: await listProfiles(tool, directory), files: readFiles(directory, (path) => path.startsWith('config')) };
}

/** Otherwise the connector would start in a test with the ports of this run. */
async function stopConnector(url: string): Promise<void> {
  await call(`${url}/stop`, 'PUT');
  await until(async () => (await call(`${url}/status`, 'GET')).tasks.length === 0);
}

async function writeShareGroup(): Promise<object> {
  await client.alterShareGroupOffsets('mailer', [{ topic: 'orders', partition: 0, offset: 13 }]);
  return client.listShareGroupOffsets('mailer');
}

async function until(isDone: () => boolean | Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + 60_000;
  while (!(await isDone())) {
    if (performance.now() > deadlineMs) throw new Error(`still false after a minute: ${isDone.toString()}`);
    await setTimeout(50);
  }
}

async function create(
  topic: string,
  partitions: number,
  configs: Record<string, string> = {},
  replicationFactor: number = shape.nodes,
): Promise<void> {
  const [created] = await client.createTopics([{ topic, partitions, replicationFactor, configs }]);
  if (created!.error !== null) throw created!.error;
}

/** Every codec, binary and missing keys, headers and tombstones, in several segments of which the first is deleted in part. */
async function writeTopics(): Promise<void> {
  await create('orders', 2, { 'segment.ms': '60000', 'max.message.bytes': '2000000' });
  await create('empty', 1, { 'cleanup.policy': 'compact' });
  await create('deleted', 1);
  await client.deleteTopics(['deleted']);
  for (const [round, compression] of (['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const).entries()) {
    const writer = new packages.producer.Producer({ bootstrapServers, compression });
    const record = (index: number) => ({
      partition: index % 2,
      timestamp: START_MS + round * 100_000 + index,
      key: index % 3 === 0 ? null : Uint8Array.of(0, 255, index),
      value: index === 7 ? null : `${compression} größe ${index} `.repeat(index),
      headers:
        index % 4 === 0
          ? [
              ['binary', Uint8Array.of(0, 200)],
              ['none', null],
            ]
          : [],
    });
    await writer.sendBatch(
      'orders',
      Array.from({ length: 10 }, (_, index) => record(index)),
    );
    await writer.close();
  }
  await client.deleteRecords([{ topic: 'orders', partition: 1, beforeOffset: 7 }]);
  await client.alterConsumerGroupOffsets(
    'billing',
    [0, 1].map((partition) => ({ topic: 'orders', partition, offset: 11 + partition, metadata: 'für später' })),
  );
  // As in Kafka, a kill forgets a deletion until the next checkpoint.
  const hasDeletion = (path: string): boolean =>
    path.endsWith('log-start-offset-checkpoint') && readFileSync(join(directory, path), 'utf8').includes('orders 1 7');
  await until(() => filesNow().filter(hasDeletion).length === shape.nodes);
}

async function writeAccess(): Promise<void> {
  await client.alterClientQuotas([{ entity: { user: 'alice' }, quotas: { producer_byte_rate: 1_000_000 } }]);
  await client.alterUserScramCredentials([{ user: 'alice', mechanism: 'SCRAM-SHA-512', password: 'secret', iterations: 5000 }]);
  const acl = { resourceType: 'topic', resourceName: 'ord', patternType: 'prefixed', principal: 'User:alice', host: '*' } as const;
  await client.createAcls([{ ...acl, operation: 'read', permission: 'allow' }]);
}

async function writeTransactions(): Promise<void> {
  await create('payments', 2);
  const writer = new packages.producer.Producer({ bootstrapServers, transactionalId: 'payments' });
  for (const value of ['committed', 'aborted', 'committed again']) {
    const transaction = await writer.beginTransaction();
    for (const partition of [0, 1]) await transaction.send({ topic: 'payments', partition, value });
    await (value === 'aborted' ? transaction.abort() : transaction.commit());
  }
  await writer.close();
}

async function writeTieredAndMarked(): Promise<void> {
  await create('tiered', 1, { 'remote.storage.enable': 'true', 'segment.ms': '60000', 'local.retention.bytes': '1' });
  await create('marked', 1, {}, 1);
  const writer = new packages.producer.Producer({ bootstrapServers });
  for (let index = 0; index < 5; index++)
    await writer.send({ topic: 'tiered', value: `old ${index}`, timestamp: START_MS + index * 100_000 });
  // A segment gets its mark at 32 MiB.
  for (let index = 0; index < 35; index++) await writer.send({ topic: 'marked', value: new Uint8Array(1_000_000).fill(index) });
  await writer.close();
  await until(
    () =>
      !filesNow().some((path) => /^node.*tiered-0\/0{19}[012]\.log$/.test(path)) && filesNow().some((path) => path.includes('.unsynced')),
  );
}

async function writeServices(): Promise<object> {
  const running = await startRegistry(packages, bootstrapServers);
  const register = (subject: string, body: object) => call(`${running.url}/subjects/${subject}/versions`, 'POST', body);
  const order = (fields: object[]) => ({
    schema: JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }, ...fields] }),
  });
  await register('orders-value', order([]));
  await register('orders-value', order([{ name: 'note', type: 'string', default: 'ü' }]));
  await register('settings-value', { schemaType: 'JSON', schema: '{"type":"object","properties":{"on":{"type":"boolean"}}}' });
  await register('money', { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message Money { int64 cents = 1; }' });
  await register('bills-value', {
    schemaType: 'PROTOBUF',
    schema: 'syntax = "proto3"; import "money.proto"; message Bill { Money total = 1; }',
    references: [{ name: 'money.proto', subject: 'money', version: 1 }],
  });
  await call(`${running.url}/config/orders-value`, 'PUT', { compatibility: 'FULL' });
  await call(`${running.url}/subjects/orders-value/versions/1`, 'DELETE');
  const contents = { registry: await registryContents(running.url) };
  if (shape.isComplete) await writeExport(running.url);
  if (!isKilled) await running.stop();
  if (!shape.isComplete) return contents;

  await create('amounts', 1);
  const writer = new packages.producer.Producer({ bootstrapServers });
  const sums = await startStreams(packages, bootstrapServers, directory);
  for (let index = 1; index <= 12; index++) {
    // A store writes to its disk at a commit that comes some seconds after its first change.
    if (index === 12) await setTimeout(10_000);
    await writer.send({
      topic: 'amounts',
      key: `customer ${index % 3}`,
      value: `${index}`,
      timestamp: Date.now() - 250_000 + index * 20_000,
    });
  }
  await writer.close();
  const worker = await startConnect(packages, bootstrapServers, 5);
  await call(`${worker.url}/connectors`, 'POST', { name: 'ticks', config: { 'connector.class': 'example.Ticks' } });
  await until(async () => JSON.stringify(await connectContents(worker.url)).includes('"tick":5'));
  await until(async () => (await client.listConsumerGroupOffsets('sums'))[0]?.offset === 12);
  const all = { ...contents, streams: sums.contents(), connect: await connectContents(worker.url) };
  if (!isKilled) await Promise.all([sums.app.close(), worker.stop()]);
  return all;
}

async function writeExport(url: string): Promise<void> {
  const tool = join(clone, 'apps/millrace/dist/millrace.js');
  await promisify(execFile)(process.execPath, [tool, 'schema', 'export', '--url', url, '--out', join(directory, 'schemas.jsonl')]);
}

/** A backup that is killed has written some records, but not all. */
async function writeBackup(): Promise<void> {
  const tool = [join(clone, 'apps/millrace/dist/millrace.js'), 'backup', '--bootstrap-server', bootstrapServers];
  const backup = spawn(process.execPath, [...tool, '--directory', join(directory, 'backup'), '--include', 'orders|payments'], {
    stdio: 'inherit',
  });
  const ended = once(backup, 'exit');
  while (
    isKilled &&
    !filesNow().some(
      (path) => /^backup.*orders.*\d/.test(path) && (statSync(join(directory, path), { throwIfNoEntry: false })?.size ?? 0) > 0,
    )
  );
  if (isKilled) backup.kill('SIGKILL');
  const [code] = await ended;
  if (code !== (isKilled ? null : 0)) throw new Error(`the backup ended with ${code}`);
}

/**
 * Compares the MongoDB source on our worker with MongoDB's own on Apache's. Each reads the same transaction from the oplog into the same
 * broker. Ours also reads one with a tenth of the changes. It needs Linux, a build, Java, and what `.ci/run` fetches.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { Admin } from '@millrace/admin';
import { javaMongoConnector } from '@millrace/tests/compatibility/foreign-programs.js';
import { missingMongodb, MongodbServer } from '@millrace/tests/connect/mongodb-server.js';
import { brokerCommand, startMillrace } from '../macro/millrace-process.js';

interface Transaction {
  readonly changes: number;
  /** The options of a source that reads it. */
  readonly source: Readonly<Record<string, string>>;
}

const RUN_LIMIT_MS = 600_000;
const INSERTED_TOGETHER = 10_000;

const count = Number(process.argv[2] ?? 1_000_000);
if (!Number.isInteger(count) || count < 100_000) throw new RangeError(`${process.argv[2]} changes: expected a whole number ≥ 100000`);
const { classPath, missing } = javaMongoConnector();
if ((missing ?? missingMongodb) !== null) throw new Error(missing ?? missingMongodb!);
const commands = {
  Millrace: [process.execPath, join(import.meta.dirname, '../../../apps/millrace-connect/bin/millrace-connect.js')],
  // The heap is that of Apache's start script.
  Java: ['java', '-Xms256M', '-Xmx2G', '-XX:+UseG1GC', '-cp', classPath, 'org.apache.kafka.connect.cli.ConnectStandalone'],
};

const directory = mkdtempSync(join(tmpdir(), 'millrace-bench-'));
const broker = await startMillrace(brokerCommand(false), join(directory, 'broker'), []);
const bootstrapServers = `${broker.address.host}:${broker.address.port}`;
const admin = new Admin({ bootstrapServers });
// An open transaction must fit into a small part of the cache.
const server = await MongodbServer.start(['--wiredTigerCacheSizeGB=8', '--setParameter=transactionLifetimeLimitSeconds=600']);
try {
  console.log(
    '| worker | changes in the transaction | changes a second | µs of processor time each | peak memory, MiB |\n| --- | --- | --- | --- | --- |',
  );
  await measure('Millrace', await write(Math.round(count / 10)));
  const large = await write(count);
  await measure('Millrace', large);
  await measure('Java', large);
} finally {
  await admin.close();
  await Promise.all([broker.stop(), server.remove()]);
  rmSync(directory, { recursive: true, force: true });
}

async function write(changes: number): Promise<Transaction> {
  const orders = await server.client.db('shop').createCollection(`orders${changes}`);
  const source = { ...(await server.fromNow()), 'connection.uri': server.uri, database: 'shop', collection: orders.collectionName };
  await server.client.withSession(async (session) => {
    session.startTransaction();
    for (let first = 0; first < changes; first += INSERTED_TOGETHER) {
      const numbers = Array.from({ length: Math.min(INSERTED_TOGETHER, changes - first) }, (_, index) => first + index);
      await orders.insertMany(
        numbers.map((n) => ({ n, customer: `customer ${n % 997}`, total: n + 0.25, at: new Date(n * 1000) })),
        { session },
      );
    }
    await session.commitTransaction();
  });
  return { changes, source };
}

/** The rate leaves out the start of the worker and the first fifth of the changes. */
async function measure(subject: keyof typeof commands, { changes, source }: Transaction): Promise<void> {
  const topic = `${subject}.shop.${source['collection']}`;
  await admin.createTopics([{ topic, partitions: 1 }]);
  const files = [
    propertiesFile('worker', {
      'bootstrap.servers': bootstrapServers,
      listeners: 'http://127.0.0.1:0',
      'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'offset.storage.file.filename': join(directory, `${topic}.offsets`),
      // This is the default of our worker.
      'producer.batch.size': '262144',
    }),
    propertiesFile('source', {
      ...source,
      name: 'source',
      'connector.class': 'com.mongodb.kafka.connect.MongoSourceConnector',
      'topic.prefix': subject,
    }),
  ];
  const [program, ...flags] = commands[subject];
  const worker = spawn(program!, [...flags, ...files]);
  let log = '';
  for (const stream of [worker.stdout, worker.stderr]) stream.on('data', (text: Buffer) => (log = (log + text.toString()).slice(-4_000)));
  const reach = async (target: number): Promise<{ offset: number; ms: number; processorUs: number }> => {
    for (const endMs = performance.now() + RUN_LIMIT_MS; worker.exitCode === null && performance.now() < endMs;) {
      await wait(50);
      const { offset } = (await admin.listOffsets([{ topic, partition: 0, at: 'latest' }]))[0]!;
      if (offset < target) continue;
      const [user, system] = readFileSync(`/proc/${worker.pid}/stat`, 'utf8').split(' ').slice(13, 15);
      return { offset, ms: performance.now(), processorUs: (Number(user) + Number(system)) * 10_000 };
    }
    throw new Error(`${subject} did not write ${target} records: ${log}`);
  };
  try {
    const [warm, end] = [await reach(changes / 5), await reach(changes)];
    const peakKib = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${worker.pid}/status`, 'utf8'))![1]);
    const measured = end.offset - warm.offset;
    const figures = [changes, (measured * 1000) / (end.ms - warm.ms), (end.processorUs - warm.processorUs) / measured, peakKib / 1024];
    console.log(`| ${subject} | ${figures.map((figure) => Math.round(figure).toLocaleString('en')).join(' | ')} |`);
  } finally {
    if (worker.kill('SIGKILL')) await once(worker, 'exit');
  }
}

function propertiesFile(name: string, properties: Readonly<Record<string, string>>): string {
  const path = join(directory, `${name}.properties`);
  writeFileSync(
    path,
    Object.entries(properties)
      .map((entry) => entry.join('='))
      .join('\n'),
  );
  return path;
}

/**
 * Compares a source on our worker with the Java connector on Apache's. Each reads the same transaction from the log of its database into
 * the same broker. Ours also reads one with a tenth of the changes. It needs Linux, a build, Java, and what `.ci/install` fetches.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { Admin } from '@millrace/admin';
import { addressText } from '@millrace/text/address';
import { brokerCommand, startMillrace } from '../macro/millrace-process.js';
import { workDirectory } from '../work-directory.js';

export interface Transaction {
  readonly changes: number;
  /** Its table in the database `shop`. */
  readonly table: string;
  /** The options of a source that reads it. */
  readonly source: Readonly<Record<string, string>>;
  /** For a source that must run before the transaction is made. It is called when the topic has its first record. */
  readonly commit?: () => Promise<unknown>;
}

interface Bench {
  readonly admin: Admin;
  readonly bootstrapServers: string;
  readonly directory: string;
  readonly classPath: string;
}

const RUN_LIMIT_MS = 600_000;

export function countOf(argument: string | undefined): number {
  const count = Number(argument ?? 1_000_000);
  if (!Number.isInteger(count) || count < 100_000) throw new RangeError(`${argument} changes: expected a whole number ≥ 100000`);
  return count;
}

/** Prints a row for each run. `prepare` is called before each of them. */
export async function compareSources(
  count: number,
  classPath: string,
  prepare: (changes: number, bootstrapServers: string) => Promise<Transaction>,
): Promise<void> {
  const directory = workDirectory(null);
  const broker = await startMillrace(brokerCommand(false), join(directory, 'broker'), []);
  const bootstrapServers = addressText(broker.address);
  const bench = { admin: new Admin({ bootstrapServers }), bootstrapServers, directory, classPath };
  try {
    console.log(
      '| worker | changes in the transaction | changes per second | µs of CPU time each | peak memory, MiB |\n| --- | --- | --- | --- | --- |',
    );
    await measure('Millrace', await prepare(Math.round(count / 10), bootstrapServers), bench);
    for (const subject of ['Millrace', 'Java'] as const) await measure(subject, await prepare(count, bootstrapServers), bench);
  } finally {
    await bench.admin.close();
    await broker.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The rate leaves out the start of the worker and the first fifth of the changes. */
async function measure(subject: 'Millrace' | 'Java', { changes, table, source, commit }: Transaction, bench: Bench): Promise<void> {
  const { admin, bootstrapServers, directory, classPath } = bench;
  const topic = `${subject}.shop.${table}`;
  await admin.createTopics([{ topic, partitions: 1 }]);
  const files = [
    propertiesFile(directory, 'worker', {
      'bootstrap.servers': bootstrapServers,
      listeners: 'http://127.0.0.1:0',
      'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'offset.storage.file.filename': join(directory, `${topic}.offsets`),
      // This is the default of our worker.
      'producer.batch.size': '262144',
    }),
    propertiesFile(directory, 'source', { ...source, name: 'source', 'topic.prefix': subject }),
  ];
  const commands = {
    Millrace: [process.execPath, join(import.meta.dirname, '../../../apps/millrace-connect/bin/millrace-connect.js')],
    // The heap is that of Apache's start script.
    Java: ['java', '-Xms256M', '-Xmx2G', '-XX:+UseG1GC', '-cp', classPath, 'org.apache.kafka.connect.cli.ConnectStandalone'],
  };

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
    if (commit !== undefined) await reach(1).then(commit);
    const [warm, end] = [await reach(changes / 5), await reach(changes)];
    const peakKib = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${worker.pid}/status`, 'utf8'))![1]);
    const measured = end.offset - warm.offset;
    const figures = [changes, (measured * 1000) / (end.ms - warm.ms), (end.processorUs - warm.processorUs) / measured, peakKib / 1024];
    console.log(`| ${subject} | ${figures.map((figure) => Math.round(figure).toLocaleString('en')).join(' | ')} |`);
  } finally {
    if (worker.kill('SIGKILL')) await once(worker, 'exit');
  }
}

function propertiesFile(directory: string, name: string, properties: Readonly<Record<string, string>>): string {
  const path = join(directory, `${name}.properties`);
  writeFileSync(
    path,
    Object.entries(properties)
      .map((entry) => entry.join('='))
      .join('\n'),
  );
  return path;
}

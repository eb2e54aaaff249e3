/**
 * Restores a state store from a changelog, in memory and on disk, with Millrace and with Apache Kafka Streams. The arguments are the numbers of
 * records, keys and rounds. `--only` selects rows. `--baseline <checkout>` adds another built version, which is stopped when it has used
 * `--baseline-limit` times the CPU time of the row `disk`.
 */
import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { Admin } from '@millrace/admin';
import { Producer } from '@millrace/producer';
import { addressText } from '@millrace/text/address';
import { brokerCommand, startMillrace } from '../macro/millrace-process.js';
import { keyOf } from './input.js';
import type { RestoreResult } from './restore-subject.js';
import { directoryBytes, javaCommand, median, nodeCommand, run, shown, wholeNumber } from './runs.js';
import { workDirectory } from '../work-directory.js';

const CHANGELOG = 'restore-state-changelog';
const allRows = ['memory', 'disk', 'java-memory', 'java-disk'];

const text = { type: 'string' } as const;
const { values, positionals } = parseArgs({ allowPositionals: true, options: { only: text, baseline: text, 'baseline-limit': text } });
const count = wholeNumber('records', positionals[0] ?? 10_000_000, 1);
const keys = wholeNumber('keys', positionals[1] ?? Math.ceil(count / 10), 1);
const rounds = wholeNumber('rounds', positionals[2] ?? 1, 1);
const limit = Number(values['baseline-limit'] ?? Infinity);
if (!(limit > 0)) throw new RangeError(`--baseline-limit ${values['baseline-limit']}: expected a number above 0`);
const rows = values.only?.split(',') ?? allRows;
if (rows.some((row) => !allRows.includes(row))) throw new RangeError(`--only ${values.only}: expected some of ${allRows.join()}`);
if (limit !== Infinity && !rows.includes('disk')) throw new RangeError(`--baseline-limit ${limit}: needs the row disk`);

const directory = workDirectory(null);
const broker = await startMillrace(brokerCommand(false), join(directory, 'broker'), [
  'group.initial.rebalance.delay.ms=0',
  'transaction.state.log.replication.factor=1',
  'transaction.state.log.min.isr=1',
]);
const bootstrapServers = addressText(broker.address);
try {
  const java = rows.some((row) => row.startsWith('java')) ? await javaCommand('RestoreSubject', directory) : [];
  const node = nodeCommand('restore-subject.ts');
  await fill();
  console.log(`${shown(count)} records, ${shown(keys)} keys, rounds: ${rounds}\n`);
  console.log('| store | CPU seconds | MB on disk | written, over that | peak heap, MB | peak buffers, MB | longest pause, ms of CPU |');
  console.log(`|${' --- |'.repeat(7)}`);
  const seconds = new Map<string, number>();
  for (const row of rows) seconds.set(row, await measure(row, row.startsWith('java') ? java : node, rounds, '@millrace/streams', Infinity));
  if (values.baseline !== undefined) {
    const module = pathToFileURL(resolve(values.baseline, 'packages/streams/dist/index.js')).href;
    await measure('baseline-disk', node, 1, module, limit * (seconds.get('disk') ?? 1));
  }
} finally {
  await broker.stop();
  rmSync(directory, { recursive: true, force: true });
}

async function fill(): Promise<void> {
  const admin = new Admin({ bootstrapServers });
  // The lag keeps the changelog from being compacted, so that each run reads all records.
  const configs = { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '86400000' };
  await admin.createTopics(['input', CHANGELOG].map((topic) => ({ topic, partitions: 1, configs })));
  await admin.close();
  const producer = new Producer({ bootstrapServers, lingerMs: 10, batchSize: 262_144 });
  for (let index = 0; index < count; index++) {
    void producer.send({ topic: CHANGELOG, key: keyOf(index, keys), value: String(index) });
    if (index % 10_000 === 0) await producer.flush();
  }
  await producer.close();
}

/** Prints the round with the median CPU time, and returns that time. */
async function measure(row: string, command: readonly string[], times: number, module: string, maxSeconds: number): Promise<number> {
  const lines = new Map<number, string>();
  for (let round = 0; round < times; round++) {
    const stateDir = row.endsWith('disk') ? join(directory, 'state') : '';
    const result = await run<RestoreResult>(command, bootstrapServers, stateDir, keyOf(count - 1, keys), module, maxSeconds);
    const { cpuSeconds, value, offset = 0, writtenBytes, heapBytes = NaN, bufferBytes = NaN, pauseMs = NaN } = result;
    const isStopped = value === null && cpuSeconds > maxSeconds;
    if (!isStopped && value !== count - 1) throw new Error(`${row}: the last key has the value ${value}, expected ${count - 1}`);
    const bytes = stateDir === '' ? NaN : directoryBytes(stateDir);
    if (stateDir !== '') rmSync(stateDir, { recursive: true });
    const figures = [cpuSeconds, bytes / 1e6, (writtenBytes ?? NaN) / bytes, heapBytes / 1e6, bufferBytes / 1e6, pauseMs];
    const cells = figures.map((figure) => (Number.isNaN(figure) ? '' : Number(figure.toPrecision(3))));
    lines.set(cpuSeconds, `| ${isStopped ? `${row}, stopped after ${shown(offset)} records` : row} | ${cells.join(' | ')} |`);
  }
  const cpuSeconds = median([...lines.keys()]);
  console.log(lines.get(cpuSeconds));
  return cpuSeconds;
}

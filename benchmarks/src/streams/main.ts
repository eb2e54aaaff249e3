/**
 * Compares Kafka Streams with Apache's: the same programs on the same broker in turns, exactly-once and with state in memory. The rates are records in a
 * second of processor time, garbage collection and compilers included. It needs Java and the jars that `.ci/install` fetches.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { addressText } from '@millrace/text/address';
import { brokerCommand, startMillrace } from '../macro/millrace-process.js';
import { ratioWithRange } from '../percentiles.js';
import { writeInput } from './input.js';
import { isBuilt, javaCommand, median, nodeCommand, run, shown, wholeNumber } from './runs.js';
import { workDirectory } from '../work-directory.js';

const programs = ['stateless', 'aggregate', 'windowed', 'joined'];
const allRows = ['lookup', 'cache', 'skipping', 'disk', ...programs];
const LOOKUP_RECORDS = 60_000;

const { values, positionals } = parseArgs({ allowPositionals: true, options: { keys: { type: 'string' }, only: { type: 'string' } } });
const count = wholeNumber('records', positionals[0] ?? 5_000_000, 1_000);
const rounds = wholeNumber('rounds', positionals[1] ?? 1, 1);
const keys = wholeNumber('--keys', values.keys ?? Math.ceil(count / 5), 1);
const rows = values.only?.split(',') ?? allRows;
if (rows.some((row) => !allRows.includes(row))) throw new RangeError(`--only ${values.only}: expected some of ${allRows.join()}`);
const compared = programs.filter((program) => rows.includes(program));

const directory = workDirectory(null);
const oneNode = ['transaction.state.log.replication.factor=1', 'transaction.state.log.min.isr=1'];
const broker = await startMillrace(brokerCommand(false), join(directory, 'broker'), oneNode);
const bootstrapServers = addressText(broker.address);
try {
  console.log(`${shown(count)} records, ${shown(keys)} keys, ${isBuilt ? 'the last build' : 'the sources'}`);
  const java = compared.length > 0 ? await javaCommand('StreamsSubject', directory) : null;
  const events = compared.length > 0 ? count : Math.min(count, LOOKUP_RECORDS);
  await writeInput(bootstrapServers, { events, keys, hasUsers: rows.includes('joined') });
  if (rows.includes('lookup')) await measureLookups();
  if (rows.includes('cache')) await measureCache();
  if (rows.includes('skipping')) await measureSkipping();
  if (rows.includes('disk')) await measureDisk();
  if (java !== null) await compareWithJava(java);
} finally {
  await broker.stop();
  rmSync(directory, { recursive: true, force: true });
}

async function measureLookups(): Promise<void> {
  console.log('\n| a lookup of 10 ms, 100 concurrently | records per second |\n| --- | --- |');
  for (const guarantee of ['at_least_once', 'exactly_once_v2'])
    console.log(`| ${guarantee} | ${shown(await runNode('lookup.ts', bootstrapServers, guarantee, Math.min(count, LOOKUP_RECORDS)))} |`);
}

async function measureCache(): Promise<void> {
  console.log('\n| keys of a count | µs for each record: no cache | a full cache | ratio |\n| --- | --- | --- | --- |');
  for (const cached of [1_000, keys]) {
    // About a seventh of the keys fit, so each record evicts one. With a million keys this is the default size.
    const [without, full] = [await runNode('cache.ts', cached, 0), await runNode('cache.ts', cached, Math.round(cached * 10.48576))];
    console.log(`| ${shown(cached)} | ${without.toFixed(1)} | ${full.toFixed(1)} | ${(full / without).toFixed(2)} |`);
  }
}

async function measureSkipping(): Promise<void> {
  console.log('\n| a processor and a count, with | µs for each record | ratio |\n| --- | --- | --- |');
  const times = new Map<string, number[]>(['none', 'onFailedRecord', 'deadLetterTopic'].map((option) => [option, []]));
  for (let round = 0; round < rounds; round++) for (const [option, own] of times) own.push(await runNode('skipping.ts', option));
  for (const [option, own] of times) console.log(`| ${option} | ${median(own).toFixed(1)} | ${ratioWithRange(own, times.get('none')!)} |`);
}

async function measureDisk(): Promise<void> {
  const sizes = await run<number[]>(nodeCommand('steady-disk.ts'), bootstrapServers, join(directory, 'steady'));
  console.log('\n| windows of a steady load | MB on disk |\n| --- | --- |');
  for (let windows = 5; windows <= sizes.length; windows += 5) console.log(`| ${windows} | ${(sizes[windows - 1]! / 1e6).toFixed(1)} |`);
}

async function compareWithJava(java: readonly string[]): Promise<void> {
  console.log('\n| program | Millrace, default | Apache Kafka, exactly-once | ratio |\n| --- | --- | --- | --- |');
  for (const program of compared) {
    const [ours, apache]: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round++) {
      ours.push(await runNode('subject.ts', bootstrapServers, program, count));
      apache.push(await run(java, bootstrapServers, program, count, join(directory, 'state')));
    }
    console.log(`| ${program} | ${shown(median(ours))} | ${shown(median(apache))} | ${ratioWithRange(ours, apache)} |`);
  }
}

function runNode(file: string, ...given: (string | number)[]): Promise<number> {
  return run(nodeCommand(file), ...given);
}

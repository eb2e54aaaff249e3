/** Mistakes of programs without types. */
import { expect, test } from 'vitest';
import { json, keyValueStore, StreamsBuilder, Suppressed, text, TopologyTestDriver, windowStore } from '../src/index.js';
import { runTask } from './run-task.js';

// oxlint-disable-next-line no-explicit-any -- the compiler would refuse these programs
type Loose = any;
type Program = (stream: Loose, builder: Loose) => unknown;

const one = () => 1;
const serdes: Loose = { key: text(), value: json() };
const forwarding = (record: unknown) => (context: Loose) => ({ process: () => context.forward(record) });

function driverOf(program: Program, options: object = {}) {
  const builder = new StreamsBuilder();
  program(builder.stream('in'), builder);
  return new TopologyTestDriver(builder.build(), options);
}

test.each<[string, Program]>([
  ['groupBy(): partitions has no effect here: pass it to repartition()', (s) => s.groupBy(one, { partitions: 3 })],
  ['groupByKey(): store has no effect', (s) => s.groupByKey({ store: 'counts' }).count()],
  ['retention has no effect', (s) => s.toTable({ retention: '1m' })],
  ['to(): timestampExtractor has no effect', (s) => s.to('out', { timestampExtractor: one })],
  ['selectKey(): key has no effect', (s) => s.selectKey(one, { key: json() })],
  ['global table: gracePeriod has no effect', (s, b) => s.join(b.globalTable('g'), one, one, { gracePeriod: '1m' })],
  ["unknown option 'concurrency'", (s) => s.selectKey(one, { concurrency: 3 })],
  ["unknown option 'tombstone'", (s) => s.toTable().toStream({ tombstone: 'drop' })],
  ["unknown option 'nam'", (s) => s.split().branch(one, { nam: 'x' })],
  ["unknown option 'optimization'", (_s, b) => b.build({ optimization: 'all' })],
  ["topologyOptimization=true: expected 'none' or 'all'", (_s, b) => b.build({ topologyOptimization: true })],
  ["unknown option 'maxRecord'", () => Suppressed.untilTimeLimit('1m', { maxRecord: 1 } as Loose)],
  ["maxBytes='1MB'", () => Suppressed.untilWindowCloses({ maxBytes: '1MB' } as Loose)],
  ["unknown option 'loging'", () => keyValueStore({ ...serdes, name: 's', loging: false })],
  ["store s: caching='false'", (s) => s.toTable({ store: 's', caching: 'false' })],
  ["store s: retentionMs='1h'", () => windowStore({ ...serdes, name: 's', retentionMs: '1h', windowSizeMs: 1 })],
  ['filter(): expected a function', (s) => s.filter('paid')],
  ['mapValues() of a table: the mapper: expected a function', (s) => s.toTable().mapValues()],
  ['the initializer: expected a function, got 0', (s) => s.groupByKey().aggregate(0, one)],
  ['timestampExtractor: expected a function', (_s, b) => b.stream('other', { timestampExtractor: 'at' })],
  ['stream(): expected a topic, a list of topics or { pattern }', (_s, b) => b.stream(/other/)],
  ['expected a topic, or a function', (s) => s.to(undefined)],
  ['windowedBy(): expected windows', (s) => s.groupByKey().windowedBy('5m').count()],
  ['a join of two streams: expected windows', (s) => s.join(s, one)],
  ['join(): expected a stream, a table or a global table', (s) => s.join('users', one)],
  ['process() of what the supplier', (s) => s.process(() => one)],
  ["type='STREAM_TIME'", (s) => s.process((context: Loose) => context.schedule(1, 'STREAM_TIME', one))],
])('refuses before the first record: %s', (message, program) => {
  expect(() => driverOf(program)).toThrow(message);
});

test.each<[string, Program]>([
  ['map(): expected [key, value]', (s) => s.map(() => 'hello')],
  ['flatMap(): expected [key, value]', (s) => s.flatMap(() => ['key', 'value'])],
  ['groupBy() of a table: expected [key, value]', (s) => s.toTable().groupBy(() => 'Oslo')],
  ['flatMapValues(): expected a list', (s) => s.flatMapValues(() => undefined)],
  ['expected the name of a topic', (s) => s.to(() => undefined)],
  ['expected a record such as', (s) => s.process(forwarding('key'))],
  ['expected a timestamp', (s) => s.process(forwarding({ value: 1, timestamp: 'today' }))],
  ['expected headers as a list', (s) => s.process(forwarding({ value: 1, headers: { a: 'b' } }))],
])('refuses a result: %s', (message, program) => {
  const input = driverOf(program).createInputTopic('in');
  expect(() => input.pipeInput('a', 1)).toThrow(message);
});

test('operators can share one object of options', async () => {
  const shared = { ...serdes, timestampExtractor: one, store: 'latest' };
  const driver = driverOf((_s, b) => b.stream('other', shared).toTable(shared).toStream().to('out', shared));
  await driver.createInputTopic('other').pipeInput('a', 5);
  expect(driver.createOutputTopic('out').readRecord()).toMatchObject({ value: 5, timestamp: 1 });
});

test.each([
  [undefined, 7],
  [new Date(5), 5],
  [1.5, 1],
])('forward() completes a record with the timestamp %s', async (given, timestamp) => {
  const driver = driverOf((s) => s.process(forwarding({ value: 2, timestamp: given })).to('out'));
  const headers = [{ key: 'trace', value: null }];
  await driver.createInputTopic('in').pipeInput('a', 1, 7, headers);
  expect(driver.createOutputTopic('out').readRecord()).toEqual({ key: null, value: 2, timestamp, headers });
});

test('the driver obeys deadLetterTopic and onFailedRecord, and refuses an unknown option', async () => {
  const options = { deadLetterTopic: 'dead', onFailedRecord: ({ offset }: Loose) => (offset === 0 ? 'continue' : 'fail') };
  const driver = driverOf((s) => s.foreach(() => Promise.reject(new Error('not found'))), options);
  await driver.createInputTopic('in').pipeInput('a', 1);
  await expect(driver.createInputTopic('in').pipeInput('b', 2)).rejects.toThrow('offset 1: not found');
  expect(driver.createOutputTopic('dead').readKeyValues()).toEqual([['a', 1]]);
  expect(() => driverOf(one, { cacheMaxByte: 0 })).toThrow("unknown option 'cacheMaxByte'");
});

test('a close() that rejects is reported', async () => {
  const builder = new StreamsBuilder();
  builder.stream('in').process((): Loose => ({
    process() {},
    close: () => Promise.reject(new Error('no connection')),
  }));
  const messages: string[] = [];
  const running = runTask(builder.build(), { onMistake: (message) => messages.push(message) });
  running.task.close();
  await new Promise(setImmediate);
  expect(messages).toEqual(['close() of a processor has failed']);
});

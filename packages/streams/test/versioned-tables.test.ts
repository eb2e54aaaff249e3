/**
 * Versioned tables (KIP-889, 914 and 923). The expected results of joins, aggregations and filters are those of Apache Kafka's own tests:
 * StreamTableJoinIntegrationTest, StreamTableJoinWithGraceIntegrationTest, TableTableJoinIntegrationTest, KTableAggregateTest and
 * KTableFilterTest.
 */
import { describe, expect, test } from 'vitest';
import {
  json,
  StreamsBuilder,
  Suppressed,
  text,
  TopologyTestDriver,
  versionedKeyValueStore,
  type FailedRecord,
  type KTable,
  type VersionedKeyValueStore,
} from '../src/index.js';
import { planInternalTopics } from '../src/runtime/internal-topics.js';
import { restore, runTask, skipping } from './run-task.js';

const versions = { historyRetention: '5m' } as const;

function pricesStore(historyRetentionMs: number): { driver: TopologyTestDriver; prices: VersionedKeyValueStore<string, number> } {
  const builder = new StreamsBuilder();
  builder.addStateStore(versionedKeyValueStore({ name: 'prices', key: text(), value: json<number>(), historyRetentionMs }));
  builder.stream('in').process(() => ({ process: () => {} }), { stores: ['prices'] });
  const driver = new TopologyTestDriver(builder.build());
  return { driver, prices: driver.getVersionedKeyValueStore('prices') };
}

/** All that was put, in the simplest form. */
class Model {
  readonly #historyMs: number;
  readonly #versions = new Map<string, Map<number, number | null>>();
  #latestMs = -1;

  constructor(historyMs: number) {
    this.#historyMs = historyMs;
  }

  put(key: string, value: number | null, time: number): number | null {
    if (time < this.#latestMs - this.#historyMs) return null;
    this.#latestMs = Math.max(this.#latestMs, time);
    const versions = this.#versions.get(key) ?? new Map<number, number | null>();
    this.#versions.set(key, versions.set(time, value));
    return Math.min(...[...versions.keys()].filter((other) => other > time), Infinity);
  }

  latest(key: string): number {
    return Math.max(-1, ...(this.#versions.get(key)?.keys() ?? []));
  }

  get(key: string, asOf: number): number | null {
    const versions = this.#versions.get(key) ?? new Map<number, number | null>();
    const time = Math.max(-1, ...[...versions.keys()].filter((other) => other <= asOf));
    return asOf >= this.#latestMs - this.#historyMs || time === this.latest(key) ? (versions.get(time) ?? null) : null;
  }
}

test('a store returns the value of any time in its history, in whatever order the values come', () => {
  // Segments have a minute, so the times are in many of them.
  const historyMs = 200_000;
  const { driver, prices } = pricesStore(historyMs);
  const model = new Model(historyMs);
  // The keys begin with each other.
  const keys = ['a', 'a\0', 'ab'];
  let state = 7;
  const below = (limit: number): number => (state = (state * 48_271) % 0x7fff_ffff) % limit;
  for (let round = 0; round < 600; round++) {
    const key = keys[below(3)]!;
    const time = Math.max(0, round * 1_000 - below(30) * 10_000);
    const value = below(4) === 0 && time !== model.latest(key) ? null : round;
    expect(prices.put(key, value, time), `${round}: put ${key} at ${time}`).toBe(model.put(key, value, time));
    const asOf = Math.max(0, round * 1_000 - below(25) * 10_000);
    for (const one of keys) expect(prices.get(one, asOf)?.value ?? null, `${round}: ${one} at ${asOf}`).toBe(model.get(one, asOf));
  }

  driver.commit();
  const other = pricesStore(historyMs);
  restore(other.prices, driver);
  for (const key of keys) expect(other.prices.history(key)).toEqual(prices.history(key));
  expect(prices.history('a').length).toBeGreaterThan(10);
});

test('a version says until when it was valid, and can be deleted', () => {
  const { prices } = pricesStore(1_000);
  for (const [value, time] of [
    [10, 100],
    [11, 200],
    [null, 300],
    [12, 400],
  ] as const)
    prices.put('lamp', value, time);
  const first = { value: 10, timestamp: 100, validTo: 200 };
  const second = { value: 11, timestamp: 200, validTo: 300 };
  const last = { value: 12, timestamp: 400, validTo: Infinity };
  expect(prices.get('lamp')).toEqual(last);
  expect(prices.get('lamp', 199)).toEqual(first);
  expect(prices.get('lamp', 350)).toBeNull();
  expect(prices.history('lamp')).toEqual([first, second, last]);
  expect(prices.history('lamp', 200, 350)).toEqual([second]);
  expect(prices.delete('lamp', 150)).toEqual(first);
  expect(prices.get('lamp', 160)).toBeNull();
  expect(prices.delete('lamp', 500)).toEqual(last);
  expect(prices.get('lamp')).toBeNull();
});

/** The common input of Apache's tests of joins: topic, value and time. Some records are late. */
const input = [
  ['left', null, 1],
  ['right', null, 2],
  ['left', 'A', 3],
  ['right', 'a', 4],
  ['left', 'B', 5],
  ['right', 'b', 6],
  ['left', null, 7],
  ['right', null, 8],
  ['left', 'C', 9],
  ['right', 'c', 10],
  ['right', null, 11],
  ['left', null, 12],
  ['right', null, 13],
  ['right', 'd', 7],
  ['left', 'D', 6],
  ['left', null, 2],
  ['right', null, 3],
  ['right', 'e', 14],
  ['left', 'E', 15],
  ['left', null, 10],
  ['right', null, 9],
  ['left', 'F', 4],
  ['right', 'f', 3],
] as const;

type Table = KTable<string, string>;
const table = (builder: StreamsBuilder, topic: string): Table => builder.table(topic, { store: topic, ...versions });
const pair = (left: string | null, right: string | null): string => `${left}-${right}`;
const GRACE_PERIOD = 2;

describe('joins with versioned tables give the results of Apache Kafka', () => {
  test.each<[string, (builder: StreamsBuilder) => void, Record<number, string>]>([
    [
      'a stream',
      (builder) => builder.stream<string, string>('left').join(table(builder, 'right'), pair).to('out'),
      { 4: 'B-a@5', 14: 'D-b@6', 18: 'E-e@15', 21: 'F-a@4' },
    ],
    [
      'a stream, left',
      (builder) => builder.stream<string, string>('left').leftJoin(table(builder, 'right'), pair).to('out'),
      { 2: 'A-null@3', 4: 'B-a@5', 8: 'C-null@9', 14: 'D-b@6', 18: 'E-e@15', 21: 'F-a@4' },
    ],
    [
      'a stream with a grace period',
      (builder) => builder.stream<string, string>('left').join(table(builder, 'right'), pair, { gracePeriod: GRACE_PERIOD }).to('out'),
      { 8: 'B-a@5', 14: 'D-b@6', 21: 'F-a@4' },
    ],
    [
      'a stream with a grace period, left',
      (builder) => builder.stream<string, string>('left').leftJoin(table(builder, 'right'), pair, { gracePeriod: GRACE_PERIOD }).to('out'),
      { 4: 'A-null@3', 8: 'B-a@5', 14: 'D-b@6', 18: 'C-null@9', 21: 'F-a@4' },
    ],
    [
      'a table',
      (builder) => table(builder, 'left').join(table(builder, 'right'), pair, { store: 'joined' }).toStream().to('out'),
      { 3: 'A-a@4', 4: 'B-a@5', 5: 'B-b@6', 6: 'null@7', 9: 'C-c@10', 10: 'null@11', 18: 'E-e@15' },
    ],
    [
      'a table, left',
      (builder) => table(builder, 'left').leftJoin(table(builder, 'right'), pair, { store: 'joined' }).toStream().to('out'),
      {
        2: 'A-null@3',
        3: 'A-a@4',
        4: 'B-a@5',
        5: 'B-b@6',
        6: 'null@7',
        8: 'C-null@9',
        9: 'C-c@10',
        10: 'C-null@11',
        11: 'null@12',
        18: 'E-e@15',
      },
    ],
  ])('%s', (_name, build, expected) => {
    const builder = new StreamsBuilder();
    build(builder);
    const driver = new TopologyTestDriver(builder.build());
    const results: Record<number, string> = {};
    for (const [index, [topic, value, time]] of input.entries()) {
      driver.createInputTopic<string, string>(topic).pipeInput('key', value, time);
      const records = driver.createOutputTopic('out').readRecords();
      if (records.length > 0) results[index] = records.map((record) => `${String(record.value)}@${record.timestamp}`).join();
    }
    expect(results).toEqual(expected);
  });
});

test('a stream with a grace period is joined in the order of time, and a late record at once', () => {
  // As KStreamKTableJoinTest does it.
  const builder = new StreamsBuilder();
  builder.stream<string, string>('left').join(table(builder, 'right'), pair, { gracePeriod: GRACE_PERIOD, name: 'Grace' }).to('out');
  const topology = builder.build();
  expect([...topology.stores.keys()]).toEqual(['right', 'Grace-Buffer']);
  const driver = new TopologyTestDriver(topology);
  const pipe = (topic: string, prefix: string): void => {
    for (const key of [0, 1, 2, 3]) driver.createInputTopic(topic).pipeInput(String(key), `${prefix}${key}`, key);
  };
  const values = (of = driver): unknown[] =>
    of
      .createOutputTopic('out')
      .readKeyValues()
      .map(([, value]) => value);
  pipe('right', 'y');
  pipe('left', 'x');
  expect(values()).toEqual(['x0-y0', 'x1-y1']);
  pipe('right', 'z');
  pipe('left', 'x');
  expect(values()).toEqual(['x0-z0', 'x1-z1']);

  // Another instance has the waiting records too.
  const other = new TopologyTestDriver(topology);
  for (const store of topology.stores.keys()) restore(other.getKeyValueStore(store), driver);
  for (const one of [driver, other]) {
    one.createInputTopic('left').pipeInput('5', 'later', 7);
    expect(values(one)).toEqual(['x2-z2', 'x2-z2', 'x3-z3', 'x3-z3']);
  }
});

test('a restored buffer keeps records of the same key and time apart', () => {
  const builder = new StreamsBuilder();
  builder.stream<string, string>('left').join(table(builder, 'right'), pair, { gracePeriod: GRACE_PERIOD }).to('out');
  const topology = builder.build();
  const [driver, other] = [new TopologyTestDriver(topology), new TopologyTestDriver(topology)];
  driver.createInputTopic('right').pipeInput('key', 'y', 0);
  for (const time of [10, 12]) driver.createInputTopic('left').pipeInput('key', `at ${time}`, time);
  for (const store of topology.stores.keys()) restore(other.getKeyValueStore(store), driver);
  for (const [value, time] of [
    ['also at 12', 12],
    ['last', 20],
  ] as const)
    other.createInputTopic('left').pipeInput('key', value, time);
  expect(other.createOutputTopic('out').readKeyValues()).toEqual([
    ['key', 'at 12-y'],
    ['key', 'also at 12-y'],
  ]);
});

test('a record that cannot be joined after its grace period is skipped once, and no other one with it', () => {
  const builder = new StreamsBuilder();
  const joiner = (left: string, right: string): string => {
    if (left === 'bad') throw new Error('a bad record');
    return pair(left, right);
  };
  builder.stream<string, string>('left').join(table(builder, 'right'), joiner, { gracePeriod: GRACE_PERIOD }).to('out');
  const failed: FailedRecord[] = [];
  const task = runTask(builder.build(), { failures: skipping((one) => failed.push(one)) });
  task.pipe('right', 'key', 'y', 0);
  for (const [time, value] of ['bad', 'good', 'later', 'last'].entries()) task.pipe('left', 'key', value, time * 4);
  expect(task.written('out')).toEqual([
    ['good-y', 4],
    ['later-y', 8],
  ]);
  expect(failed).toMatchObject([{ topic: 'left', offset: 1, timestamp: 0, key: Buffer.from('key') }]);
  expect(String(Buffer.from(failed[0]!.value!))).toBe('"bad"');
});

test('an aggregation ignores changes of a versioned table that come late', () => {
  const builder = new StreamsBuilder();
  table(builder, 'in')
    .groupBy((_key, value) => [value, value])
    .aggregate(
      () => '0',
      (_key, value, aggregate) => `${aggregate}+${value}`,
      (_key, value, aggregate) => `${aggregate}-${value}`,
    )
    .toStream()
    .to('out');
  const driver = new TopologyTestDriver(builder.build());
  const topic = driver.createInputTopic<string, string>('in');
  for (const [key, value, time] of [
    ['A', '1', 10],
    ['A', null, 15],
    ['A', '1', 12],
    ['B', '2', 20],
    ['B', '4', 23],
    ['B', '7', 22],
  ] as const)
    topic.pipeInput(key, value, time);
  expect(driver.createOutputTopic('out').readKeyValues()).toEqual([
    ['1', '0+1'],
    ['1', '0+1-1'],
    ['2', '0+2'],
    ['2', '0+2-2'],
    ['4', '0+4'],
  ]);
});

test.each([
  ['a versioned table', { store: 'in', ...versions }, 3],
  ['a table', { store: 'in' }, 0],
])('a filter of %s passes on %s deletions of values that it has never passed on', (_name, options, count) => {
  const builder = new StreamsBuilder();
  builder
    .table<string, string>('in', options)
    .filter((_key, value) => value === 'accept', { name: 'accepted' })
    .groupBy((key, value) => [key, value])
    .count();
  const topology = builder.build();
  const changes: unknown[] = [];
  topology.addProcessor('probe', () => ({ process: ({ value }) => void changes.push(value) }), 'accepted');
  const driver = new TopologyTestDriver(topology);
  for (const key of ['A', 'B', 'C']) driver.createInputTopic('in').pipeInput(key, 'reject', 5);
  expect(changes).toEqual(Array.from({ length: count }, () => ({ newValue: null, oldValue: null, isLatest: true })));
});

test('the changelog of a versioned table keeps replaced values one day longer than the table', () => {
  const builder = new StreamsBuilder();
  table(builder, 'prices');
  const [changelog] = planInternalTopics(builder.build(), 'app', new Map([['prices', 2]]));
  const configs = { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '86700000', 'message.timestamp.type': 'CreateTime' };
  expect(changelog).toEqual({ topic: 'app-prices-changelog', partitions: 2, configs });
});

test('names what a versioned table cannot do', () => {
  const builder = new StreamsBuilder();
  const prices = table(builder, 'prices');
  expect(() => builder.table('nameless', versions)).toThrow('a versioned table needs the name of its store');
  expect(() => builder.globalTable('global', { store: 'global', ...versions })).toThrow('GlobalTables cannot be versioned.');
  expect(() => prices.filter(() => true).suppress(Suppressed.untilTimeLimit(5))).toThrow('only supported for non-versioned KTables');
  const orders = builder.stream<string, string>('orders');
  expect(() => orders.join(prices, pair, { gracePeriod: '6m' })).toThrow(
    'History retention must be at least grace period. It is 300000 ms.',
  );
  expect(() => orders.join(builder.table<string, string>('plain'), pair, { gracePeriod: GRACE_PERIOD })).toThrow(
    'KTable must be versioned',
  );
});

/** A join of tables ends with the rows that its tables have, also if both change between two commits. */
import { seededRandom } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { bytes, StreamsBuilder, TimeWindows, TopologyTestDriver, type KTable } from '../src/index.js';
import { SubscribedRows } from '../src/operators/subscribed-rows.js';
import { keys, pick, randomTables } from './random-tables.js';

type Numbers = KTable<string, number>;

/** Two joins in a row have read a row that is then deleted in its cache. */
const NESTED_JOIN_SEED = 313;

const combine = (left: number | null, right: number | null) => 10 * (left ?? 0) + (right ?? 0);

function writeSum<K>(table: KTable<K, number>, topic = 'sum'): void {
  table
    .groupBy((_key, value) => ['all', value])
    .sum((value) => value)
    .toStream()
    .to(topic);
}

function lastValues(driver: TopologyTestDriver, topic: string, earlier = {}) {
  const rows = new Map([...Object.entries(earlier), ...driver.createOutputTopic(topic).readKeyValuesToMap()]);
  return Object.fromEntries([...rows].filter(([, value]) => value !== null));
}

test('joined rows and their sums do not depend on caches and commits', () => {
  for (const seed of [...seeds({ short: 50, full: 20_000 }), NESTED_JOIN_SEED]) {
    const random = seededRandom(seed);
    const { builder, tables, topics, steps } = randomTables(random);
    const outputs = tables.filter((_table, at) => at === tables.length - 1 || random.below(4) === 0);
    const summed = outputs.filter(() => random.below(2) === 0);
    for (const { table, name } of outputs) table.toStream().to(`rows-${name}`);
    for (const { table, name } of summed) writeSum(table, `sum-${name}`);
    const cacheMaxBytes = pick(random, [0, 200, 500, 1_000_000, 1_000_000]);
    const skipping = pick(random, [{}, {}, { deadLetterTopic: 'dead' }]);
    using driver = new TopologyTestDriver(builder.build(), { cacheMaxBytes, commitsEachRecord: false, ...skipping });
    const context = `seed ${seed}, ${JSON.stringify({ cacheMaxBytes, ...skipping })}: ${steps.join('; ')}`;
    const input = new Map<string, number | null>();
    const written: Record<string, object> = {};
    for (let round = 0; round < 6; round++) {
      for (let left = 1 + random.below(16); left > 0; left--) {
        const topic = pick(random, topics);
        const key = pick(random, keys);
        const value = pick(random, [null, 1, 2, 3]);
        input.set(topic + key, value);
        driver.createInputTopic(topic).pipeInput(key, value);
        if (random.below(10) === 0) driver.commit();
        // A query can fill a cache, which then passes on changes.
        const { queryableStoreName } = pick(random, tables).table;
        if (queryableStoreName !== null) driver.getKeyValueStore(queryableStoreName).get(pick(random, keys));
      }
      // A commit can end with a write to an internal topic, whose reader has a cache too.
      for (let commits = 0; commits < 2 * tables.length; commits++) driver.commit();
      for (const output of outputs) {
        const rows = keys.map((key) => [key, output.rowOf(key, input)] as const).filter(([, row]) => row !== null);
        const rowsTopic = `rows-${output.name}`;
        written[rowsTopic] = lastValues(driver, rowsTopic, written[rowsTopic]);
        expect(written[rowsTopic], `${rowsTopic}, ${context}`).toEqual(Object.fromEntries(rows));
        if (!summed.includes(output)) continue;
        const sumTopic = `sum-${output.name}`;
        written[sumTopic] = lastValues(driver, sumTopic, written[sumTopic] ?? { all: 0 });
        expect(written[sumTopic], `${sumTopic}, ${context}`).toEqual({ all: rows.reduce((all, [, row]) => all + row!, 0) });
      }
    }
  }
}, 600_000);

test('a row that is deleted from both tables before a commit leaves their join', () => {
  const builder = new StreamsBuilder();
  const tableOf = (topic: string) => builder.table<string, number>(topic, { store: topic });
  tableOf('a').join(tableOf('b'), combine).toStream().to('rows');
  using driver = new TopologyTestDriver(builder.build(), { commitsEachRecord: false });
  for (const value of [1, null]) {
    for (const topic of ['a', 'b']) driver.createInputTopic(topic).pipeInput('x', value);
    driver.commit();
  }
  expect(lastValues(driver, 'rows')).toEqual({});
});

test('a join of two windowed aggregates of one stream counts each window once', () => {
  const builder = new StreamsBuilder();
  const windows = builder.stream<string, number>('a').groupByKey().windowedBy(TimeWindows.ofSize('1m').withGrace('1m'));
  const sums = windows.sum((value) => value);
  writeSum(windows.count().join(sums, combine));
  using driver = new TopologyTestDriver(builder.build());
  for (const value of [1, 2]) driver.createInputTopic('a').pipeInput('x', value, 0);
  expect(lastValues(driver, 'sum')).toEqual({ all: 23 });
});

test('the dead letter of a join by foreign key is not replayable, because its foreign row can change', () => {
  const builder = new StreamsBuilder();
  const fail = (): number => {
    throw new Error('a bad row');
  };
  builder.table<string, string>('a').join(builder.table('b'), (foreignKey) => foreignKey, fail);
  using driver = new TopologyTestDriver(builder.build(), { deadLetterTopic: 'dead' });
  driver.createInputTopic('b').pipeInput('y', 1);
  driver.createInputTopic('a').pipeInput('x', 'y');
  const headers = driver
    .createOutputTopic('dead', { value: bytes() })
    .readRecords()
    .flatMap((record) => record.headers.filter(({ key }) => key === '__streams.errors.replayable'));
  expect(headers.map(({ value }) => String(Buffer.from(value!)))).toEqual(['false']);
});

test('a join forgets a row that is created and deleted between two commits', () => {
  const builder = new StreamsBuilder();
  const uncached = builder.table<string, number>('a', { store: 'a', caching: false });
  uncached.join(builder.table<string, number>('b'), combine).toStream().to('rows');
  using driver = new TopologyTestDriver(builder.build(), { commitsEachRecord: false });
  driver.createInputTopic('b').pipeInput('x', 1);
  driver.createInputTopic('a').pipeInput('x', 1);
  driver.createInputTopic('b').pipeInput('x', null);
  driver.commit();
  expect(lastValues(driver, 'rows')).toEqual({});
});

function filteredRows(options: { store?: string }) {
  const builder = new StreamsBuilder();
  const tableOf = (topic: string) => builder.table<string, number>(topic, { store: topic });
  const joined = tableOf('a').join(tableOf('b'), combine);
  const filtered = joined.filter((_key, value) => value === 11, options);
  filtered.toStream().to('rows');
  using driver = new TopologyTestDriver(builder.build(), { commitsEachRecord: false });
  for (const value of [1, 2]) {
    for (const topic of ['a', 'b']) driver.createInputTopic(topic).pipeInput('x', value);
    driver.commit();
  }
  return lastValues(driver, 'rows');
}

test('a filter deletes a joined row that both tables have changed before a commit', () => {
  expect(filteredRows({})).toEqual({});
});

test('a filter with a store deletes such a row', () => {
  expect(filteredRows({ store: 'filtered' })).toEqual({});
});

function leftJoinedRows(joinOnlyOnes: (a: Numbers, b: Numbers) => KTable<string, number | null>) {
  const builder = new StreamsBuilder();
  const joined = joinOnlyOnes(builder.table('a'), builder.table('b'));
  joined.leftJoin(builder.table<string, number>('c'), combine).toStream().to('rows');
  using driver = new TopologyTestDriver(builder.build(), { commitsEachRecord: false });
  for (const value of [1, 2]) {
    for (const topic of ['a', 'b']) driver.createInputTopic(topic).pipeInput('x', value);
    driver.commit();
  }
  return lastValues(driver, 'rows');
}

test('a left join deletes a joined row for which a mapper returns null', () => {
  expect(leftJoinedRows((a, b) => a.join(b, combine).mapValues((value) => (value === 11 ? value : null)))).toEqual({});
});

test('a left join deletes a row for which an earlier joiner returns null', () => {
  expect(leftJoinedRows((a, b) => a.join(b, (left, right) => (combine(left, right) === 11 ? 11 : null)))).toEqual({});
});

test('such a join with a store deletes the row', () => {
  expect(leftJoinedRows((a, b) => a.join(b, (left, right) => (combine(left, right) === 11 ? 11 : null), { store: 'joined' }))).toEqual({});
});

function filteredSelfJoin(options: { store?: string }) {
  const builder = new StreamsBuilder();
  const table = builder.table<string, number>('a');
  const doubled = table.mapValues((value) => 2 * value);
  const filtered = table.join(doubled, combine, options).filter((_key, value) => value === 12);
  filtered.toStream().to('rows');
  using driver = new TopologyTestDriver(builder.build());
  for (const value of [1, 2]) driver.createInputTopic('a').pipeInput('x', value);
  return lastValues(driver, 'rows');
}

test('a filter deletes a row of a join of a table with itself', () => {
  expect(filteredSelfJoin({})).toEqual({});
});

test('a filter deletes that row if the join has a store', () => {
  expect(filteredSelfJoin({ store: 'joined' })).toEqual({});
});

function sumOfSelfJoin(options: { store?: string }) {
  const builder = new StreamsBuilder();
  const table = builder.table<string, number>('a');
  const doubled = table.mapValues((value) => 2 * value);
  writeSum(table.join(doubled, combine, options));
  using driver = new TopologyTestDriver(builder.build());
  driver.createInputTopic('a').pipeInput('x', 1);
  return lastValues(driver, 'sum');
}

test('a regrouped join of a table with itself counts each row once', () => {
  expect(sumOfSelfJoin({})).toEqual({ all: 12 });
});

test('such a join with a store counts each row once', () => {
  expect(sumOfSelfJoin({ store: 'joined' })).toEqual({ all: 12 });
});

test('a join by foreign key ends although the bytes of a row are never the same twice', () => {
  const builder = new StreamsBuilder();
  let calls = 0;
  const changing = builder.table<string, string>('a').mapValues((to) => {
    expect(++calls).toBeLessThan(20);
    return { to, calls };
  });
  changing.join(
    builder.table('b'),
    ({ to }) => to,
    () => 1,
  );
  using driver = new TopologyTestDriver(builder.build());
  driver.createInputTopic('b').pipeInput('y', 1);
  driver.createInputTopic('a').pipeInput('x', 'y');
  expect(calls).toBeGreaterThan(1);
});

test('a join by foreign key forgets its subscribed rows at 4 MiB, but not those that await a response', () => {
  const rows = new SubscribedRows();
  rows.add('old');
  expect([rows.beginRenewal('old'), rows.beginRenewal('awaited')]).toEqual([false, true]);
  for (const letter of 'abcde') rows.add(letter.repeat(1024 * 1024));
  rows.onResponse('awaited');
  expect([rows.beginRenewal('old'), rows.beginRenewal('awaited')]).toEqual([true, false]);
});

/** A join of tables ends with the rows that its tables have, also if both change between two commits. */
import { seededRandom } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { bytes, StreamsBuilder, TimeWindows, TopologyTestDriver, type KTable } from '../src/index.js';

type Numbers = KTable<string, number>;
type Kind = 'join' | 'leftJoin' | 'outerJoin';

const combine = (left: number | null, right: number | null) => 10 * (left ?? 0) + (right ?? 0);

function expected(kind: Kind, left: number | null, right: number | null): number | null {
  const isPresent = { join: left !== null && right !== null, leftJoin: left !== null, outerJoin: left !== null || right !== null };
  return isPresent[kind] ? combine(left, right) : null;
}

function writeSum<K>(table: KTable<K, number>): void {
  table
    .groupBy((_key, value) => ['all', value])
    .sum((value) => value)
    .toStream()
    .to('sum');
}

function lastValues(driver: TopologyTestDriver, topic: string) {
  const rows = [...driver.createOutputTopic(topic).readKeyValuesToMap()];
  return Object.fromEntries(rows.filter(([, value]) => value !== null));
}

test('joined rows and their sum do not depend on the cache', () => {
  for (const seed of seeds({ short: 150, full: 5_000 })) {
    const random = seededRandom(seed);
    const pick = <T>(choices: T[]) => choices[random.below(choices.length)]!;
    const builder = new StreamsBuilder();
    const mapped = (table: Numbers) => pick([table, table, table.mapValues((value) => value)]);
    const cachings = pick([[true], [true, false]]);
    const tableOf = (topic: string) => mapped(builder.table<string, number>(topic, { store: topic, caching: pick(cachings) }));
    const topics = pick([
      ['a', 'b'],
      ['a', 'b', 'c'],
    ]);
    const kinds = topics.slice(1).map(() => pick<Kind>(['join', 'join', 'leftJoin', 'outerJoin']));
    let joined = tableOf('a');
    for (const [at, kind] of kinds.entries()) {
      const options = pick([{}, {}, { store: `joined${at}`, caching: pick(cachings) }]);
      joined = mapped(joined[kind as 'outerJoin'](tableOf(topics[at + 1]!), combine, options));
    }
    joined.toStream().to('rows');
    const hasSum = pick([true, false]);
    if (hasSum) writeSum(joined);
    const cacheMaxBytes = pick([0, 200, 500, 1_000_000]);
    using driver = new TopologyTestDriver(builder.build(), { cacheMaxBytes, commitsEachRecord: false });
    const flushesEarly = cacheMaxBytes > 0 && (cacheMaxBytes < 1_000_000 || cachings.includes(false));
    const keys = ['x', 'y', 'z'];
    const values = new Map<string, number | null>();
    for (let step = 0; step < 60; step++) {
      const topic = pick(topics);
      const key = pick(keys);
      const value = pick([null, 1, 2, 3]);
      // A row that is deleted before its cache has passed it on is a known bug, which has a test below.
      if (flushesEarly && value === null) driver.commit();
      values.set(topic + key, value);
      driver.createInputTopic(topic).pipeInput(key, value);
      if (random.below(10) === 0) driver.commit();
    }
    driver.commit();
    // The first commit has only written to the repartition topic of the sum.
    driver.commit();
    const rows: Record<string, number> = {};
    for (const key of keys) {
      let row = values.get(`a${key}`) ?? null;
      for (const [at, kind] of kinds.entries()) row = expected(kind, row, values.get(topics[at + 1] + key) ?? null);
      if (row !== null) rows[key] = row;
    }
    expect(lastValues(driver, 'rows'), `seed ${seed}`).toEqual(rows);
    const sum = Object.values(rows).reduce((all, row) => all + row, 0);
    if (hasSum) expect(lastValues(driver, 'sum').all ?? 0, `seed ${seed}`).toBe(sum);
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

test.fails('a join forgets a row that is created and deleted between two commits', () => {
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

test.fails('a filter deletes a joined row that both tables have changed before a commit', () => {
  expect(filteredRows({})).toEqual({});
});

test('a filter with a store deletes such a row', () => {
  expect(filteredRows({ store: 'filtered' })).toEqual({});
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

test.fails('a regrouped join of a table with itself counts each row once', () => {
  expect(sumOfSelfJoin({})).toEqual({ all: 12 });
});

test('such a join with a store counts each row once', () => {
  expect(sumOfSelfJoin({ store: 'joined' })).toEqual({ all: 12 });
});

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

function withoutRemainder(value: number | null, remainder: number | null): number | null {
  return value !== null && value % 3 === remainder ? null : value;
}

function writeSum<K>(table: KTable<K, number>): void {
  table
    .groupBy((_key, value) => ['all', value])
    .sum((value) => value)
    .toStream()
    .to('sum');
}

function lastValues(driver: TopologyTestDriver, topic: string, earlier = {}) {
  const rows = new Map([...Object.entries(earlier), ...driver.createOutputTopic(topic).readKeyValuesToMap()]);
  return Object.fromEntries([...rows].filter(([, value]) => value !== null));
}

test('joined rows and their sum do not depend on the cache', () => {
  for (const seed of seeds({ short: 300, full: 5_000 })) {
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
    const remainders = kinds.map(() => pick([null, 0, 1, 2]));
    let joined = tableOf('a');
    for (const [at, kind] of kinds.entries()) {
      const options = pick([{}, {}, { store: `joined${at}`, caching: pick(cachings) }]);
      joined = mapped(joined[kind as 'outerJoin'](tableOf(topics[at + 1]!), combine, options));
      const remainder = remainders[at]!;
      if (remainder === null) continue;
      const kept = (value: number | null) => withoutRemainder(value, remainder);
      const store = pick([{}, {}, { store: `kept${at}`, caching: pick(cachings) }]);
      const isFilter = pick([true, true, false]);
      joined = isFilter ? joined.filter((_key, value) => kept(value) !== null, store) : joined.mapValues(kept, store);
    }
    const hasForeignKey = pick([false, false, true]);
    if (hasForeignKey)
      joined = joined.join(
        builder.table('foreign'),
        (value) => `${value % 2}`,
        (value) => value,
      );
    joined.toStream().to('rows');
    const hasSum = pick([true, false]);
    if (hasSum) writeSum(joined);
    const cacheMaxBytes = pick([0, 200, 500, 1_000_000]);
    using driver = new TopologyTestDriver(builder.build(), { cacheMaxBytes, commitsEachRecord: false });
    const flushesEarly = cacheMaxBytes > 0 && (cacheMaxBytes < 1_000_000 || cachings.includes(false));
    if (hasForeignKey) for (const key of ['0', '1']) driver.createInputTopic('foreign').pipeInput(key, 0);
    const keys = ['x', 'y', 'z'];
    const values = new Map<string, number | null>();
    /** The row of a key after each join and each filter. */
    const stagesOf = (key: string) => {
      const stages = [values.get(`a${key}`) ?? null];
      for (const [at, kind] of kinds.entries()) {
        const row = expected(kind, stages.at(-1)!, values.get(topics[at + 1] + key) ?? null);
        stages.push(row, withoutRemainder(row, remainders[at]!));
      }
      return stages;
    };
    const written = { rows: {}, sum: { all: 0 } };
    for (let round = 0; round < 6; round++) {
      for (let left = 1 + random.below(16); left > 0; left--) {
        const topic = pick(topics);
        const key = pick(keys);
        const value = pick([null, 1, 2, 3]);
        const before = stagesOf(key);
        values.set(topic + key, value);
        const deletes = value === null || stagesOf(key).some((row, at) => row === null && before[at] !== null);
        // A row that is deleted before its cache has passed it on is a known bug, which has a test below.
        if (flushesEarly && deletes) driver.commit();
        driver.createInputTopic(topic).pipeInput(key, value);
      }
      // A commit can end with a write to an internal topic, whose reader has a cache too.
      for (let commits = 0; commits < 3; commits++) driver.commit();
      const rows: Record<string, number> = {};
      for (const key of keys) {
        const row = stagesOf(key).at(-1)!;
        if (row !== null) rows[key] = row;
      }
      written.rows = lastValues(driver, 'rows', written.rows);
      expect(written.rows, `seed ${seed}`).toEqual(rows);
      if (!hasSum) continue;
      written.sum = lastValues(driver, 'sum', written.sum);
      const sum = Object.values(rows).reduce((all, row) => all + row, 0);
      expect(written.sum, `seed ${seed}`).toEqual({ all: sum });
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

test.fails('a left join deletes a row for which an earlier joiner returns null', () => {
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

test.fails('a filter deletes a row of a join of a table with itself', () => {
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

test.fails('a regrouped join of a table with itself counts each row once', () => {
  expect(sumOfSelfJoin({})).toEqual({ all: 12 });
});

test('such a join with a store counts each row once', () => {
  expect(sumOfSelfJoin({ store: 'joined' })).toEqual({ all: 12 });
});

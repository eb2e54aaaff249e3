/** A record that is given up is failed or late, and reaches that handler. */
import { expect, test, vi } from 'vitest';
import { JoinWindows, json, SessionWindows, SlidingWindows, StreamsBuilder, TimeWindows, TopologyTestDriver } from '../src/index.js';
import { runTask } from './run-task.js';

function build(describe) {
  const builder = new StreamsBuilder();
  describe(builder);
  return builder.build();
}

const timed = (time) => build((b) => b.stream('in', { timestampExtractor: () => time }).to('out'));

test.each([
  [NaN, ['a']],
  [undefined, ['a']],
  [new Date('31.12.2026'), ['a']],
  [-1, []],
])('the time %s gives the dead letters %j', (time, keys) => {
  using driver = new TopologyTestDriver(timed(time), { deadLetterTopic: 'dead' });
  driver.createInputTopic('in').pipeInput('a', 1);
  expect(
    driver
      .createOutputTopic('dead')
      .readKeyValues()
      .map(([key]) => key),
  ).toEqual(keys);
});

test.each([null, undefined, NaN, -2])('the time %s stops the application', (time) => {
  expect(() => new TopologyTestDriver(timed(time)).createInputTopic('in').pipeInput('a', 1)).toThrow(
    /offset 0: .* needs a time.*return -1/,
  );
});

const keyless = (use) => build((b) => use(b.stream('in'), b));
const regrouped = keyless((stream) => stream.groupBy((_key, value) => value.city ?? null).count());
const windowed = (windows) => keyless((stream) => stream.groupByKey().windowedBy(windows).count());

test.each([
  ['needs a time', timed(null)],
  ['needs a time', timed(-1)],
  ['needs a key', regrouped],
  ['needs a key', keyless((stream) => stream.groupByKey().count())],
  ['needs a key', windowed(TimeWindows.ofSize(10).withGrace(0))],
  ['needs a key', windowed(SessionWindows.ofInactivityGap(10).withGrace(0))],
  ['needs a key', windowed(SlidingWindows.ofTimeDifference(10).withGrace(0))],
  ['needs a key', keyless((stream) => stream.toTable())],
  ['needs a key', keyless((stream, b) => stream.join(b.table('other'), () => 1))],
  ['needs a key', keyless((stream, b) => stream.join(b.stream('other'), () => 1, JoinWindows.ofTimeDifference(5).withGrace(0)))],
])('with requireCompleteRecords, a record fails that %s (%#)', (message, topology) => {
  const start = (options) => new TopologyTestDriver(topology, { requireCompleteRecords: true, ...options });
  for (const options of [{}, { onFailedRecord: () => 'fail' }])
    expect(() => start(options).createInputTopic('in').pipeInput(null, 1)).toThrow(message);
  using driver = start({ deadLetterTopic: 'dead' });
  driver.createInputTopic('in').pipeInput(null, 1);
  expect(driver.createOutputTopic('dead').readKeyValues()).toEqual([[null, 1]]);
});

const joinWindows = JoinWindows.ofTimeDifference(5).withGrace(0);
const grouping = (select) => (stream) => stream.toTable().groupBy(select).count();

const keyUsers = [
  (stream) => stream.groupByKey().count(),
  (stream) => stream.groupByKey().windowedBy(TimeWindows.ofSize(10).withGrace(0)).count(),
  (stream) => stream.groupByKey().windowedBy(SessionWindows.ofInactivityGap(10).withGrace(0)).count(),
  (stream) => stream.groupByKey().windowedBy(SlidingWindows.ofTimeDifference(10).withGrace(0)).count(),
  (stream) => stream.toTable(),
  (stream) => stream.repartition(),
  (stream, b) => stream.join(b.table('other'), () => 1),
  (stream, b) => stream.join(b.stream('other'), () => 1, joinWindows),
];
const selectors = [
  (stream, key) => stream.selectKey(() => key),
  (stream, key) => stream.map((_key, value) => [key, value]).mapValues((value) => value),
  (stream, key) => stream.flatMap(async (_key, value) => [[key, value]]).filter(async () => true),
  (stream, key) => stream.selectKey(() => (key === null ? undefined : null)).selectKey(() => key),
];

/** What happens to one record by default, and with a dead-letter topic. Another branch gets it in any case. */
async function outcomeOf(use, key, value) {
  const topology = keyless((stream, b) => {
    use(stream, b);
    stream.to('out');
  });
  const pipe = async (driver) => await driver.createInputTopic('in').pipeInput(key, value);
  const error = await pipe(new TopologyTestDriver(topology)).catch(({ cause }) => cause.name);
  using driver = new TopologyTestDriver(topology, { deadLetterTopic: 'dead', cacheMaxBytes: 0 });
  await pipe(driver);
  expect(driver.createOutputTopic('out').readKeyValues()).toEqual([[key, value]]);
  return { error, deadLetters: driver.createOutputTopic('dead').readKeyValues().length };
}

const [skipped, failed] = [
  { error: undefined, deadLetters: 0 },
  { error: 'IncompleteRecordError', deadLetters: 1 },
];

test.each(keyUsers)('a record without a key fails, unless a selector has returned null (%#)', async (use) => {
  expect(await outcomeOf(use, null, 1)).toEqual(failed);
  expect(
    await outcomeOf(
      (stream, b) =>
        use(
          stream.filter((key) => key !== null),
          b,
        ),
      null,
      1,
    ),
  ).toEqual(skipped);
  for (const select of selectors) {
    expect(await outcomeOf((stream, b) => use(select(stream, undefined), b), 'a', 1)).toEqual(failed);
    for (const key of ['a', null]) expect(await outcomeOf((stream, b) => use(select(stream, null), b), key, 1)).toEqual(skipped);
  }
});

test.each([
  (key) => (stream) => stream.groupBy(() => key).count(),
  (key) => grouping(() => [key, 1]),
  (key) => (stream, b) =>
    stream.join(
      b.globalTable('other'),
      () => key,
      () => 1,
    ),
])('null from a selector skips the record, and undefined fails (%#)', async (use) => {
  expect([await outcomeOf(use(null), 'a', 1), await outcomeOf(use(undefined), 'a', 1)]).toEqual([skipped, failed]);
});

test.each([
  (stream) => stream.groupByKey().count(),
  (stream) => stream.groupByKey().windowedBy(SlidingWindows.ofTimeDifference(10).withGrace(0)).count(),
  (stream, b) => stream.leftJoin(b.table('other'), () => 1),
  (stream, b) => stream.leftJoin(b.stream('other'), () => 1, joinWindows),
])('a tombstone is skipped (%#)', async (use) => {
  expect(await outcomeOf(use, 'a', null)).toEqual(skipped);
});

test('a record needs no key for a sink or a left join', async () => {
  const use = (stream, b) =>
    stream
      .selectKey(() => undefined)
      .leftJoin(b.table('other'), () => 1)
      .to('joined');
  expect(await outcomeOf(use, null, 1)).toEqual(skipped);
});

test('a row without a group leaves its previous one once', () => {
  const topology = keyless((stream) =>
    grouping((_key, row) => [row.city, 1])(stream)
      .toStream()
      .to('out', { value: json() }),
  );
  const onFailedRecord = vi.fn(() => 'continue');
  using driver = new TopologyTestDriver(topology, { onFailedRecord, deadLetterTopic: 'dead' });
  for (const row of [{ city: 'Oslo' }, {}, { city: 'Oslo' }, null]) driver.createInputTopic('in').pipeInput('a', row);
  expect(driver.createOutputTopic('out').readKeyValues()).toEqual([1, 0, 1, 0].map((count) => ['Oslo', count]));
  expect(onFailedRecord).toHaveBeenCalledOnce();
  expect(driver.createOutputTopic('dead').readKeyValues()).toEqual([['a', {}]]);
});

test('an older version and a tombstone are processed by a join of tables, and not given up', () => {
  const onDropped = vi.fn();
  const topology = build((b) => b.table('in', { store: 'rows', historyRetention: 100 }).join(b.table('other'), () => 1));
  const { pipe } = runTask(topology, { onDropped, requireCompleteRecords: true });
  pipe('in', 'a', 1, 10);
  pipe('in', 'a', 2, 5);
  pipe('in', 'a', null, 20);
  expect(onDropped).not.toHaveBeenCalled();
});

test('a record without a time that is read from the dead-letter topic is not written there again', () => {
  const timestampExtractor = vi.fn(() => 5).mockReturnValueOnce(NaN);
  const topology = build((b) => b.stream('dead', { timestampExtractor }).to('out'));
  using driver = new TopologyTestDriver(topology, { deadLetterTopic: 'dead' });
  driver.createInputTopic('dead').pipeInput('a', 1);
  expect(timestampExtractor).toHaveBeenCalledOnce();
});

test('records for which groupBy returns no key are counted, and not logged', () => {
  const logged = [];
  const onDropped = vi.fn();
  const { pipe } = runTask(regrouped, { warn: (message) => logged.push(message), onDropped });
  for (let time = 0; time < 120; time++) pipe('in', 'a', { town: 'Oslo' }, time);
  expect(logged).toEqual([]);
  expect(onDropped).toHaveBeenCalledTimes(120);
});

const counted = (windows) => (b, grace) => b.stream('in').groupByKey().windowedBy(windows.withGrace(grace)).count();

test.each([
  ['tumbling windows', counted(TimeWindows.ofSize(10).withGrace(0)), 891],
  ['sessions', counted(SessionWindows.ofInactivityGap(10).withGrace(0)), 890],
  ['sliding windows', counted(SlidingWindows.ofTimeDifference(10).withGrace(0)), 900],
  ['a join', (b, grace) => b.stream('in').join(b.stream('other'), () => 1, JoinWindows.ofTimeDifference(10).withGrace(grace)), 891],
  ['a versioned table', (b, historyRetention) => b.table('in', { store: 'rows', historyRetention }), 900],
])('a record that is late for %s is reported with a grace period that suffices', (_name, describe, sufficientGraceMs) => {
  const reports = [];
  const run = (grace, options = {}) => {
    const { pipe } = runTask(
      build((b) => describe(b, grace)),
      { warn: (_message, fields) => reports.push(fields), ...options },
    );
    for (const time of [1_000, 100]) pipe('in', 'a', time, time);
    return reports.splice(0);
  };
  expect(run(5)).toMatchObject([{ offset: 1, sufficientGraceMs }]);
  expect(run(5, { onLate: ({ value }) => reports.push(value), onDropped: () => reports.push('metric') })).toEqual(['metric', 100]);
  expect(run(sufficientGraceMs)).toEqual([]);
});

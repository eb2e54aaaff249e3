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

test('without a failure policy, an invalid time causes only a warning', () => {
  const warnings = [];
  runTask(timed(NaN), { warn: (_message, fields) => warnings.push(fields) }).pipe('in', 'a', 1, 0);
  expect(warnings).toMatchObject([{ missing: 'time', topic: 'in', offset: 0 }]);
});

test.each([
  ['an aggregation', (stream) => stream.groupByKey().count()],
  ['a table', (stream) => stream.toTable()],
  ['a join with a table', (stream, b) => stream.join(b.table('other'), () => 1)],
  ['a join of streams', (stream, b) => stream.join(b.stream('other'), () => 1, JoinWindows.ofTimeDifference(5))],
])('%s ignores a record without a key, which other branches can use', (_name, use) => {
  const topology = build((b) => {
    const stream = b.stream('in');
    use(stream, b);
    stream.to('out');
  });
  using driver = new TopologyTestDriver(topology, { deadLetterTopic: 'dead', onFailedRecord: () => 'fail' });
  driver.createInputTopic('in').pipeInput(null, 1);
  driver.createInputTopic('in').pipeInput('deleted', null);
  expect(driver.createOutputTopic('dead').readKeyValues()).toEqual([]);
  expect(driver.createOutputTopic('out').readKeyValues()).toEqual([
    [null, 1],
    ['deleted', null],
  ]);
});

const rethrow = ({ error }) => {
  throw error;
};

test.each([() => 'fail', () => 'retry', rethrow])(
  'a handler learns of a missing time, and cannot stop or block the task (%#)',
  (respond) => {
    for (const missing of [null, undefined, NaN, -1]) {
      const onFailedRecord = vi.fn(respond);
      const topology = build((b) => b.stream('in', { timestampExtractor: ({ value }) => value ?? missing }).to('out'));
      using driver = new TopologyTestDriver(topology, { onFailedRecord });
      for (const value of [null, 5]) driver.createInputTopic('in').pipeInput('a', value);
      expect(driver.createOutputTopic('out').readKeyValues()).toEqual([['a', 5]]);
      expect(onFailedRecord.mock.calls).toMatchObject([[{ offset: 0, canRetry: false }]]);
    }
  },
);

const keyless = (use) => build((b) => use(b.stream('in'), b));
const regrouped = keyless((stream) => stream.groupBy((_key, value) => value.city).count());
const windowed = (windows) => keyless((stream) => stream.groupByKey().windowedBy(windows).count());

test.each([
  ['needs a time', timed(null)],
  ['needs a time', timed(-1)],
  ['needs a key', regrouped],
  ['needs a key', keyless((stream) => stream.groupByKey().count())],
  ['needs a key', windowed(TimeWindows.ofSize(10))],
  ['needs a key', windowed(SessionWindows.ofInactivityGap(10))],
  ['needs a key', windowed(SlidingWindows.ofTimeDifference(10))],
  ['needs a key', keyless((stream) => stream.toTable())],
  ['needs a key', keyless((stream, b) => stream.join(b.table('other'), () => 1))],
  ['needs a key', keyless((stream, b) => stream.join(b.stream('other'), () => 1, JoinWindows.ofTimeDifference(5)))],
])('with requireCompleteRecords, a record fails that %s (%#)', (message, topology) => {
  const start = (options) => new TopologyTestDriver(topology, { requireCompleteRecords: true, ...options });
  for (const options of [{}, { onFailedRecord: () => 'fail' }])
    expect(() => start(options).createInputTopic('in').pipeInput(null, 1)).toThrow(message);
  using driver = start({ deadLetterTopic: 'dead' });
  driver.createInputTopic('in').pipeInput(null, 1);
  expect(driver.createOutputTopic('dead').readKeyValues()).toEqual([[null, 1]]);
});

const joinWindows = JoinWindows.ofTimeDifference(5);
const grouping = (select) => (stream) => stream.toTable().groupBy(select).count();

test.each([
  ['key', null, 1, (stream) => stream.groupByKey().count()],
  ['key', 'a', 1, (stream) => stream.groupBy(() => undefined).count()],
  ['key', null, 1, (stream) => stream.groupByKey().windowedBy(TimeWindows.ofSize(10)).count()],
  ['key', null, 1, (stream) => stream.groupByKey().windowedBy(SessionWindows.ofInactivityGap(10)).count()],
  ['key', null, 1, (stream) => stream.groupByKey().windowedBy(SlidingWindows.ofTimeDifference(10)).count()],
  ['key', null, 1, (stream) => stream.toTable()],
  ['key', null, 1, (stream, b) => stream.join(b.table('other'), () => 1)],
  ['key', null, 1, (stream, b) => stream.join(b.stream('other'), () => 1, joinWindows)],
  ['key', 'a', 1, grouping(() => [null, 1])],
  ['value', 'a', 1, grouping(() => ['group', null])],
  ['value', 'a', null, (stream) => stream.groupByKey().count()],
  ['value', 'a', null, (stream) => stream.groupByKey().windowedBy(SlidingWindows.ofTimeDifference(10)).count()],
  ['value', 'a', null, (stream, b) => stream.leftJoin(b.table('other'), () => 1)],
  ['value', 'a', null, (stream, b) => stream.leftJoin(b.stream('other'), () => 1, joinWindows)],
])('a handler learns of a missing %s, and its answer changes no topic (%#)', (missing, key, value, use) => {
  const topology = keyless((stream, b) => {
    use(stream, b);
    stream.to('out');
  });
  for (const respond of [() => 'continue', () => 'fail', () => 'retry', rethrow]) {
    const onFailedRecord = vi.fn(respond);
    using driver = new TopologyTestDriver(topology, { onFailedRecord, deadLetterTopic: 'dead', cacheMaxBytes: 0 });
    driver.createInputTopic('in').pipeInput(key, value);
    expect(onFailedRecord.mock.calls).toMatchObject([[{ topic: 'in', offset: 0, canRetry: false }]]);
    expect(String(onFailedRecord.mock.calls[0][0].error)).toMatch(new RegExp(`^IncompleteRecordError: .* needs a ${missing}`));
    expect(driver.createOutputTopic('out').readKeyValues()).toEqual([[key, value]]);
    expect(driver.createOutputTopic('dead').readKeyValues()).toEqual([]);
  }
});

test.each([false, true])('a row without a group leaves its previous one once, with requireCompleteRecords=%s', (requireCompleteRecords) => {
  const topology = keyless((stream) =>
    grouping((_key, row) => [row.city, 1])(stream)
      .toStream()
      .to('out', { value: json() }),
  );
  const onFailedRecord = vi.fn(() => 'continue');
  using driver = new TopologyTestDriver(topology, { requireCompleteRecords, onFailedRecord, deadLetterTopic: 'dead' });
  for (const row of [{ city: 'Oslo' }, {}, { city: 'Oslo' }, null]) driver.createInputTopic('in').pipeInput('a', row);
  expect(driver.createOutputTopic('out').readKeyValues()).toEqual([1, 0, 1, 0].map((count) => ['Oslo', count]));
  expect(onFailedRecord).toHaveBeenCalledOnce();
  expect(driver.createOutputTopic('dead').readKeyValues()).toEqual(requireCompleteRecords ? [['a', {}]] : []);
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

test('records for which groupBy returns no key are all counted, and a few are logged', () => {
  const logged = [];
  const onDropped = vi.fn();
  const { pipe } = runTask(regrouped, { warn: (_message, { count }) => logged.push(count), onDropped });
  for (let time = 0; time < 120; time++) pipe('in', 'a', { town: 'Oslo' }, time);
  expect(logged).toEqual([1, 10, 100]);
  expect(onDropped).toHaveBeenCalledTimes(120);
});

const counted = (windows) => (b, grace) => b.stream('in').groupByKey().windowedBy(windows.withGrace(grace)).count();

test.each([
  ['tumbling windows', counted(TimeWindows.ofSize(10)), 891],
  ['sessions', counted(SessionWindows.ofInactivityGap(10)), 890],
  ['sliding windows', counted(SlidingWindows.ofTimeDifference(10)), 900],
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

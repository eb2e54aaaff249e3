/** A record that is given up is failed or late, and reaches that handler. */
import { expect, test, vi } from 'vitest';
import { JoinWindows, SessionWindows, SlidingWindows, StreamsBuilder, TimeWindows, TopologyTestDriver } from '../src/index.js';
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
  runTask(timed(NaN), { warn: (message) => warnings.push(message) }).pipe('in', 'a', 1, 0);
  expect(warnings).toEqual([expect.stringContaining('returned no valid time')]);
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
    for (const missing of [null, undefined, NaN]) {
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
  ['has the time NaN', timed(null)],
  ['has the time -1', timed(-1)],
  ['needs a key', regrouped],
  ['needs a key', keyless((stream) => stream.groupByKey().count())],
  ['needs a key', windowed(TimeWindows.ofSize(10))],
  ['needs a key', windowed(SessionWindows.ofInactivityGap(10))],
  ['needs a key', windowed(SlidingWindows.ofTimeDifference(10))],
  ['needs a key', keyless((stream) => stream.toTable())],
  ['needs a key', keyless((stream, b) => stream.join(b.table('other'), () => 1))],
  ['needs a key', keyless((stream, b) => stream.join(b.stream('other'), () => 1, JoinWindows.ofTimeDifference(5)))],
])('with requireKeyAndTime, a record fails that %s (%#)', (message, topology) => {
  const start = (options) => new TopologyTestDriver(topology, { requireKeyAndTime: true, ...options });
  for (const options of [{}, { onFailedRecord: () => 'fail' }])
    expect(() => start(options).createInputTopic('in').pipeInput(null, 1)).toThrow(message);
  using driver = start({ deadLetterTopic: 'dead' });
  driver.createInputTopic('in').pipeInput(null, 1);
  expect(driver.createOutputTopic('dead').readKeyValues()).toEqual([[null, 1]]);
});

test('records for which groupBy returns no key are all counted, and a few are logged', () => {
  const logged = [];
  const onDropped = vi.fn();
  const { pipe } = runTask(regrouped, { warn: (_message, { count }) => logged.push(count), onDropped });
  for (let time = 0; time < 120; time++) pipe('in', 'a', { town: 'Oslo' }, time);
  expect(logged).toEqual([1, 10, 100]);
  expect(onDropped).toHaveBeenCalledTimes(117);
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

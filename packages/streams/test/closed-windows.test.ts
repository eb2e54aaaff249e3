/** A closed window gives its result, however the time jumps and whatever the cache holds. */
import { seededRandom } from '@millrace/platform/simulated';
import { describe, expect, test } from 'vitest';
import {
  JoinWindows,
  SessionWindows,
  SlidingWindows,
  StreamsBuilder,
  Suppressed,
  TimeWindows,
  TopologyTestDriver,
  type EmitStrategy,
  type KTable,
  type Windowed,
} from '../src/index.js';
import { MemoryEntries } from '../src/state/entries.js';
import { textLong } from '../src/state/time-segments.js';
import { runTask } from './run-task.js';

// oxlint-disable-next-line no-explicit-any -- these programs are written as in JavaScript
type Loose = any;

const MINUTE = 60_000;
const write = (table: KTable<Windowed<string>, number>) =>
  table
    .toStream()
    .map(({ key, window }, value) => [`${key} ${window.start}-${window.end}`, value])
    .to('out');

function run(describeProgram: (builder: StreamsBuilder) => unknown, input: Loose[], options = {}) {
  const builder = new StreamsBuilder();
  describeProgram(builder);
  const driver = new TopologyTestDriver(builder.build(), options);
  for (const [topic, key, time] of input) driver.createInputTopic(topic).pipeInput(key, 1, time);
  driver.commit();
  return driver.createOutputTopic('out').readKeyValues();
}

describe.each([0, 10_000_000])('with a cache of %i bytes', (cacheMaxBytes) => {
  test.each([
    ['tumbling window', TimeWindows.ofSize('1m').withGrace(0)],
    ['hopping window', TimeWindows.ofSize('1m').advanceBy('20s').withGrace('30s')],
    ['sliding window', SlidingWindows.ofTimeDifference('1m').withGrace('10s')],
    ['session', SessionWindows.ofInactivityGap('30s').withGrace('10s')],
  ])('the final result of each %s is its last update', (_name, windows) => {
    for (let seed = 1; seed <= 20; seed++) {
      const random = seededRandom(seed);
      let time = 10 * MINUTE;
      const input = Array.from({ length: 40 }, () => {
        time += random.below(4) === 0 ? random.below(10 * MINUTE) : random.below(20_000);
        return ['in', `k${random.below(3)}`, time - random.below(5_000)];
      });
      input.push(['in', 'end', time + 100 * MINUTE]);
      const results = (strategy: EmitStrategy) =>
        run(
          (builder) =>
            write(
              builder
                .stream('in')
                .groupByKey()
                .windowedBy(windows as TimeWindows)
                .emitStrategy(strategy)
                .count(),
            ),
          input,
          {
            cacheMaxBytes,
          },
        );
      const last = [...new Map(results('onWindowUpdate'))].filter(([key, count]) => count !== null && !key!.startsWith('end'));
      expect(results('onWindowClose').map(String).sort()).toEqual(last.map(String).sort());
    }
  });

  test.each([1, 7])('a join of suppressed tables finds windows that are %i minutes apart', (step) => {
    const closed = (builder: StreamsBuilder, topic: string) =>
      builder.stream(topic).groupByKey().windowedBy(TimeWindows.ofSize('1m').withGrace(0)).count().suppress(Suppressed.untilWindowCloses());
    const input = [0, 1, 2, 3].flatMap((n) => ['views', 'clicks'].map((topic) => [topic, 'a', n * step * MINUTE]));
    const results = run((b) => write(closed(b, 'views').join(closed(b, 'clicks'), (left, right) => left + right)), input, {
      cacheMaxBytes,
    });
    expect([...new Map(results)]).toEqual([0, 1, 2].map((n) => [`a ${n * step * MINUTE}-${(n * step + 1) * MINUTE}`, 2]));
  });

  test('records that are exactly one gap apart are one session', () => {
    const input = [
      ['in', 'a', 10_000],
      ['in', 'b', 14_000],
      ['in', 'a', 14_000],
    ];
    const sessions = (builder: StreamsBuilder) =>
      write(builder.stream('in').groupByKey().windowedBy(SessionWindows.ofInactivityGap('4s').withGrace(0)).count());
    expect(run(sessions, input, { cacheMaxBytes }).at(-1)).toEqual(['a 10000-14000', 2]);
  });
});

test('a join of windowed tables finds the windows that the cache has held back', () => {
  const counts = (builder: StreamsBuilder, topic: string) =>
    builder.stream(topic).groupByKey().windowedBy(TimeWindows.ofSize('1m').withGrace(0)).count();
  const input = [0, 5].flatMap((n) => ['views', 'clicks'].map((topic) => [topic, 'a', n * MINUTE]));
  const results = run((b) => write(counts(b, 'views').join(counts(b, 'clicks'), (left, right) => left + right)), input, {
    commitsEachRecord: false,
  });
  expect([...new Map(results)]).toEqual([
    ['a 0-60000', 2],
    ['a 300000-360000', 2],
  ]);
});

test.each<[string, (builder: StreamsBuilder) => unknown]>([
  [
    'windows',
    (b) => write(b.stream('in').groupByKey().windowedBy(TimeWindows.ofSize(10).withGrace(0)).emitStrategy('onWindowClose').count()),
  ],
  [
    'left joins',
    (b) =>
      b
        .stream('in')
        .leftJoin(b.stream('other'), (left) => left, JoinWindows.ofTimeDifference(5).withGrace(0))
        .to('out'),
  ],
])('%s give their results also if no more records come', (_name, describeProgram) => {
  const builder = new StreamsBuilder();
  describeProgram(builder);
  let now = 0;
  const task = runTask(builder.build(), { systemTimeMs: () => now });
  for (const time of [0, 10, 20]) task.pipe('in', 'a', 1, time);
  now = 1_000;
  task.task.punctuateSystemTime();
  expect(task.written('out')).toEqual([
    [1, 0],
    [1, 10],
  ]);
});

test('a store of sessions has the segments that its retention gives, because they are in the keys on disk', () => {
  const builder = new StreamsBuilder();
  builder.stream('in').groupByKey().windowedBy(SessionWindows.ofInactivityGap(200_001).withGrace(0)).count();
  const entries = new MemoryEntries();
  runTask(builder.build(), { openEntries: () => entries }).pipe('in', 'a', 1, 700_000);
  expect([...entries.scan(undefined, undefined)].map(([key]) => textLong(key, 0))).toEqual([7]);
});

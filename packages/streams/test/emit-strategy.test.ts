/**
 * Windows with one final result (KIP-825). The expected results are those of Apache Kafka's own tests: TimeWindowedKStreamIntegrationTest,
 * KStreamSlidingWindowAggregateTest, SessionWindowedKStreamImplTest and KStreamSessionWindowAggregateProcessorTest.
 */
import { expect, test } from 'vitest';
import {
  SessionWindows,
  SlidingWindows,
  StreamsBuilder,
  TimeWindows,
  TopologyTestDriver,
  type EmitStrategy,
  type KGroupedStream,
  type KTable,
  type Topology,
  type Windowed,
} from '../src/index.js';
import { encodeOffsetMetadata, readOffsetMetadata } from '../src/runtime/offset-metadata.js';
import { runTask } from './run-task.js';

type Groups = KGroupedStream<string, string>;
type Results = KTable<Windowed<string>, string>;
type Input = readonly (readonly [key: string, value: string, time: number])[];

const hopping = TimeWindows.ofSize(10).withGrace(0).advanceBy(5);
const add = (_key: string, value: string, aggregate: string): string => `${aggregate}+${value}`;
const inWindows = (groups: Groups, windows: TimeWindows | SlidingWindows): Results =>
  groups
    .windowedBy(windows)
    .emitStrategy('onWindowClose')
    .aggregate(() => '0', add);
const inSessions = (groups: Groups, gap: number): Results =>
  groups
    .windowedBy(SessionWindows.ofInactivityGap(gap).withGrace(0))
    .emitStrategy('onWindowClose')
    .reduce((left, right) => `${left}+${right}`);

function build(aggregate: (groups: Groups) => Results): Topology {
  const builder = new StreamsBuilder();
  aggregate(builder.stream<string, string>('in').groupByKey())
    .toStream()
    .map(({ key, window }, value) => [key, `${key} ${window.start}-${window.end} ${value}`])
    .to('out');
  return builder.build();
}

/** Some records are late, and the last one is far ahead. */
const twoKeys: Input = [
  ['A', '1', 0],
  ['A', '2', 5],
  ['A', '3', 10],
  ['B', '4', 6],
  ['B', '5', 11],
  ['B', '6', 15],
  ['C', '7', 25],
];
const GAP = 300_000;

test.each<[string, (groups: Groups) => Results, Input, string[]]>([
  // Without its cache, Java loses the windows from 10 to 20 here, and those from 5 to 15 in the next case.
  [
    'hopping windows',
    (groups) => inWindows(groups, hopping),
    twoKeys,
    ['A 0-10 0+1+2 @5', 'A 5-15 0+2+3 @10', 'B 5-15 0+4+5 @11', 'A 10-20 0+3 @10', 'B 10-20 0+5+6 @15', 'B 15-25 0+6 @15'],
  ],
  [
    'hopping windows with grace',
    (groups) => inWindows(groups, hopping.withGrace(5)),
    twoKeys,
    ['A 0-10 0+1+2 @5', 'B 0-10 0+4 @6', 'A 5-15 0+2+3 @10', 'B 5-15 0+4+5 @11', 'A 10-20 0+3 @10', 'B 10-20 0+5+6 @15'],
  ],
  [
    'sliding windows',
    (groups) => inWindows(groups, SlidingWindows.ofTimeDifference(10).withGrace(5)),
    [10, 10, 14, 15, 20, 22, 30].map((time, index) => ['A', String(index + 1), time] as const),
    [
      'A 0-10 0+1+2 @10',
      'A 4-14 0+1+2+3 @14',
      'A 5-15 0+1+2+3+4 @15',
      'A 10-20 0+1+2+3+4+5 @20',
      'A 11-21 0+3+4+5 @20',
      'A 12-22 0+3+4+5+6 @22',
    ],
  ],
  [
    'sessions',
    (groups) => inSessions(groups, 500),
    [
      ['1', '1', 10],
      ['1', '2', 15],
      ['1', '3', 600],
      ['2', '1', 600],
      ['2', '2', 599],
    ],
    ['1 10-15 1+2 @15'],
  ],
  [
    'sessions of several keys',
    (groups) => inSessions(groups, GAP),
    [
      ['a', '1', 0],
      ['b', '1', 0],
      ['c', '1', 0],
      ['d', '1', 0],
      ['d', '2', GAP / 2],
      ['a', '2', GAP + 1],
      ['b', '2', GAP + 1],
      ['a', '3', GAP + 1 + GAP / 2],
      ['c', '3', GAP + 1 + GAP / 2],
    ],
    ['a 0-0 1 @0', 'b 0-0 1 @0', 'c 0-0 1 @0', `d 0-${GAP / 2} 1+2 @${GAP / 2}`],
  ],
])('%s have the final results of Apache Kafka', (_name, aggregate, input, expected) => {
  const driver = new TopologyTestDriver(build(aggregate));
  for (const [key, value, time] of input) driver.createInputTopic('in').pipeInput(key, value, time);
  const results = driver.createOutputTopic('out').readRecords();
  expect(results.map(({ value, timestamp }) => `${String(value)} @${timestamp}`)).toEqual(expected);
});

test.each<[string, (groups: Groups) => Results, number]>([
  ['tumbling windows', (groups) => inWindows(groups, TimeWindows.ofSize('1m').withGrace(0)), 20_000],
  ['sliding windows', (groups) => inWindows(groups, SlidingWindows.ofTimeDifference('10s').withGrace(0)), 4_000],
  ['sessions', (groups) => inSessions(groups, 10_000), 15_000],
])('%s have all final results if old records come faster than the clock goes', (_name, aggregate, intervalMs) => {
  const driver = new TopologyTestDriver(build(aggregate));
  let now = 0;
  const task = runTask(build(aggregate), { systemTimeMs: () => now });
  for (let count = 1; count <= 200; count++) {
    // With the last record, it is time to look for closed windows again.
    if (count === 200) now = 1_000;
    driver.createInputTopic('in').pipeInput('a', String(count), count * intervalMs);
    task.pipe('in', 'a', String(count), count * intervalMs);
  }
  const results = driver.createOutputTopic('out').readRecords();
  expect(results.length).toBeGreaterThan(50);
  expect(task.written('out')).toEqual(results.map(({ value, timestamp }) => [value, timestamp]));
});

test('names an unknown strategy', () => {
  const groups: Groups = new StreamsBuilder().stream<string, string>('in').groupByKey();
  for (const windowed of [groups.windowedBy(hopping), groups.windowedBy(SessionWindows.ofInactivityGap(5).withGrace(0))])
    expect(() => windowed.emitStrategy('onClose' as EmitStrategy)).toThrow("expected 'onWindowUpdate' or 'onWindowClose', got 'onClose'");
});

test("commits how far the final results are in Java's format, and reads the latest time of all partitions", () => {
  const metadata = encodeOffsetMetadata(-1, new Map([['counts', 100]]));
  // The version, the unknown time of the partition, one entry: the length of the name, the name and the time.
  const expected = ['02', 'ffffffffffffffff', '00000001', '00000006', Buffer.from('counts').toString('hex'), '0000000000000064'];
  expect(Buffer.from(metadata, 'base64').toString('hex')).toBe(expected.join(''));

  const times = new Map<string, number>();
  for (const time of [70, 100, 90]) readOffsetMetadata(encodeOffsetMetadata(-1, new Map([['counts', time]])), times);
  // The last one begins with the same byte.
  for (const other of ['', 'reset by hand', 'Again from the beginning']) readOffsetMetadata(other, times);
  expect([...times]).toEqual([['counts', 100]]);
});

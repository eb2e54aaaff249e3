/** The values of JavaScript and Java in serdes, keys, timestamps and ready-made aggregates. */
import { expect, test } from 'vitest';
import {
  bigLong,
  double,
  integer,
  json,
  JoinWindows,
  long,
  SessionWindows,
  StreamsBuilder,
  text,
  TimeWindows,
  TopologyTestDriver,
  type LateRecord,
  type Serde,
} from '../src/index.js';

test.each<[Serde<unknown>, unknown, string]>([
  [integer(), -2, 'fffffffe'],
  [long(), -(2 ** 53) + 1, 'ffe0000000000001'],
  [long(), 2 ** 32 + 5, '0000000100000005'],
  [bigLong(), -(2n ** 63n), '8000000000000000'],
  [double(), 1.5, '3ff8000000000000'],
  [double(), -Infinity, 'fff0000000000000'],
])("numbers have Java's bytes: %#", ({ serializer, deserializer }, value, hex) => {
  expect(Buffer.from(serializer.serialize('t', value) as Uint8Array).toString('hex')).toBe(hex);
  expect(deserializer.deserialize('t', Buffer.from(hex, 'hex'))).toBe(value);
});

test('numbers that do not fit are refused', () => {
  expect(() => long().deserializer.deserialize('t', Buffer.from('0020000000000001', 'hex'))).toThrow(
    '9007199254740993 exactly: use bigLong()',
  );
  expect(() => integer().serializer.serialize('t', 2 ** 31)).toThrow('32 bits');
  expect(() => bigLong().serializer.serialize('t', 2n ** 63n)).toThrow('64 bits');
});

test('the default serdes of a builder are used in topics, stores and the driver', () => {
  const builder = new StreamsBuilder({ defaultKeySerde: integer(), defaultValueSerde: double() });
  builder
    .stream<number, number>('in')
    .groupBy((key) => key % 2, {})
    .aggregate(
      () => -Infinity,
      (_key, value, max) => Math.max(value, max),
    )
    .toStream()
    .to('out');
  const driver = new TopologyTestDriver(builder.build());
  driver.createInputTopic<number>('in').pipeInput(3, Infinity);
  expect(driver.createOutputTopic('out', { key: integer(), value: double() }).readKeyValues()).toEqual([[1, Infinity]]);
});

test('sum, min, max and mean work by key, in windows and in sessions that merge', () => {
  const builder = new StreamsBuilder();
  const groups = builder.stream<string, { n: number }>('in').groupByKey();
  const all = [
    groups,
    groups.windowedBy(TimeWindows.ofSize(100).withGrace(0)),
    groups.windowedBy(SessionWindows.ofInactivityGap(10).withGrace(50)),
  ];
  const names = ['sum', 'min', 'max', 'mean'] as const;
  for (const [index, grouped] of all.entries())
    for (const name of names)
      grouped[name](({ n }) => n)
        .toStream()
        .to(`${name}-${index}`);
  const driver = new TopologyTestDriver(builder.build());
  const input = driver.createInputTopic('in');
  for (const [n, time] of [
    [-4, 0],
    [-1, 20],
    [-7, 10],
  ] as const)
    input.pipeInput('a', { n }, time);
  const lastOf = (topic: string) => driver.createOutputTopic(topic).readRecords().at(-1)!.value;
  for (const index of all.keys()) expect(names.map((name) => lastOf(`${name}-${index}`))).toEqual([-12, -7, -1, -4]);
  expect(() => input.pipeInput('a', {})).toThrow('sum(): expected a finite number, got undefined');
});

test('a null group key is dropped, and a key with a bigint is compared by its content', () => {
  const id: Serde<{ id: bigint }> = {
    serializer: { serialize: (topic: string, key: { id: bigint } | null) => bigLong().serializer.serialize(topic, key!.id) },
    deserializer: {
      deserialize: (topic: string, bytes: Uint8Array | null | undefined) => ({
        id: bigLong().deserializer.deserialize(topic, bytes) as bigint,
      }),
    },
  };
  const builder = new StreamsBuilder();
  builder
    .stream<string, { city?: string }>('users')
    .groupBy((_key, { city }) => city ?? null)
    .count({ store: 'cities' });
  builder
    .table<string, number>('in')
    .groupBy((_key, n) => [{ id: 7n }, n], { key: id })
    .sum((n) => n)
    .toStream()
    .to('out');
  const driver = new TopologyTestDriver(builder.build());
  for (const user of [{}, { city: 'Oslo' }]) driver.createInputTopic('users').pipeInput('u', user);
  for (const n of [1, 5]) driver.createInputTopic('in').pipeInput('a', n);
  expect([...driver.getKeyValueStore('cities').all()]).toEqual([['Oslo', 1]]);
  expect(
    driver
      .createOutputTopic('out', { key: id })
      .readRecords()
      .map(({ value }) => value),
  ).toEqual([1, 5]);
});

test('an extractor may return a fraction or a Date, and its failure names the record', () => {
  const builder = new StreamsBuilder();
  builder
    .stream('in', {
      value: json<{ at: number | string }>(),
      timestampExtractor: ({ value: { at } }) => (typeof at === 'string' ? new Date(at) : at),
    })
    .to('out');
  const driver = new TopologyTestDriver(builder.build());
  const input = driver.createInputTopic('in');
  for (const at of [1.9, '1970-01-01T00:00:02Z']) input.pipeInput('a', { at });
  expect(
    driver
      .createOutputTopic('out')
      .readRecords()
      .map(({ timestamp }) => timestamp),
  ).toEqual([1, 2_000]);
  expect(() => input.pipeInput('a', null)).toThrow('topic in, partition 0, offset 2');
});

test('a join window with a negative bound has only later records', () => {
  const builder = new StreamsBuilder();
  builder
    .stream('left')
    .join(builder.stream('right'), (_left, right) => right, JoinWindows.ofTimeDifference(100).withGrace(0).before(-1))
    .to('out');
  const driver = new TopologyTestDriver(builder.build());
  driver.createInputTopic('right').pipeInput('a', 'earlier', 10);
  driver.createInputTopic('left').pipeInput('a', 1, 10);
  for (const time of [10, 11]) driver.createInputTopic('right').pipeInput('a', time, time);
  expect(driver.createOutputTopic('out').readKeyValues()).toEqual([['a', 11]]);
});

test('late records go to their handler, which is awaited', async () => {
  const builder = new StreamsBuilder();
  builder.stream('in', { value: text() }).groupByKey().windowedBy(TimeWindows.ofSize(10).withGrace(0)).count({ name: 'counting' });
  const late: LateRecord[] = [];
  const onLateRecord = (record: LateRecord) => new Promise(setImmediate).then(() => late.push(record));
  const input = new TopologyTestDriver(builder.build(), { onLateRecord }).createInputTopic('in', { value: text() });
  for (const time of [25, 3]) await input.pipeInput('a', `at ${time}`, time);
  expect(late).toMatchObject([
    { value: 'at 3', window: { start: 0, end: 10 }, processor: 'counting', metadata: { offset: 1 }, streamTimeMs: 25 },
  ]);
});

test('toStream can leave out deletions', () => {
  const builder = new StreamsBuilder();
  builder.table('in').toStream({ tombstones: 'drop' }).to('out');
  const driver = new TopologyTestDriver(builder.build());
  for (const value of [1, null]) driver.createInputTopic('in').pipeInput('a', value);
  expect(driver.createOutputTopic('out').readKeyValues()).toEqual([['a', 1]]);
});

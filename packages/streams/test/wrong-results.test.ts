/** Programs that would give a wrong result, or leak a field, get an error instead. */
import { describe, expect, test } from 'vitest';
import * as streams from '../src/index.js';

const { json, JoinWindows, SessionWindows, SlidingWindows, TimeWindows, TopologyTestDriver } = streams;

function build(program) {
  const builder = new streams.StreamsBuilder();
  program(builder);
  return builder.build();
}

describe('a grace period', () => {
  const groups = (b) => b.stream('in').groupByKey();
  const cogrouped = (b) => groups(b).cogroup(() => 1);

  test.each([
    [TimeWindows.ofSize(10).advanceBy(5), (b, windows) => groups(b).windowedBy(windows).count()],
    [SlidingWindows.ofTimeDifference(10), (b, windows) => groups(b).windowedBy(windows).sum(Number)],
    [SessionWindows.ofInactivityGap(10), (b, windows) => groups(b).windowedBy(windows).count()],
    [TimeWindows.ofSize(10), (b, windows) => cogrouped(b).windowedBy(windows).aggregate(Number)],
    [JoinWindows.ofTimeDifference(10).before(0), (b, windows) => b.stream('in').join(b.stream('other'), () => 1, windows)],
  ])('is required (%#)', (windows, program) => {
    expect(() => build((b) => program(b, windows))).toThrow(/have no grace period.*withGrace\(0\)/);
    expect(() => build((b) => program(b, windows.withGrace(0)))).not.toThrow();
  });

  test('stays when the windows are changed, and unlimited windows need none', () => {
    for (const windows of [TimeWindows.ofSize(10).withGrace(0).advanceBy(5), streams.UnlimitedWindows.of()])
      expect(() => build((b) => groups(b).windowedBy(windows).count())).not.toThrow();
  });
});

describe('a Date that JSON would return as a string', () => {
  const due = (b, toTime) => b.stream('in').mapValues((at) => ({ due: toTime(new Date(at)) }));
  const rows = (b, toTime) => b.table('in').mapValues((at) => ({ due: toTime(new Date(at)) }));
  const dated = (b, toTime) => b.stream('in').selectKey((_key, at) => ({ day: toTime(new Date(at)) }));
  const windows = JoinWindows.ofTimeDifference(10).withGrace(0);
  const storing = (b, toTime, entryOf) =>
    b
      .addStateStore(streams.keyValueStore({ name: 'own', key: json(), value: json() }))
      .stream('in')
      .process(
        (context) => ({
          process(record) {
            context.getStateStore('own').put(...entryOf(toTime(new Date(record.value))));
            context.forward(record);
          },
        }),
        { stores: ['own'], buffers: false },
      );

  function run(program) {
    const topology = build((b) =>
      program(b)
        .selectKey(() => 'k')
        .to('out', { key: streams.text(), value: json() }),
    );
    using driver = new TopologyTestDriver(topology, { deadLetterTopic: 'dead' });
    for (const topic of topology.sources().flatMap(({ topics }) => topics.filter((name) => name === 'other')))
      driver.createInputTopic(topic).pipeInput('k', '2026-01-01', 0);
    driver.createInputTopic('in').pipeInput('k', '2026-01-01', 0);
    return driver.createOutputTopic('out').readKeyValues().length;
  }

  test.each([
    ['a repartition', (b, toTime) => due(b, toTime).repartition()],
    ['the key of a repartition', (b, toTime) => dated(b, toTime).repartition({ key: json() })],
    ['a table', (b, toTime) => due(b, toTime).toTable({ store: 'rows' }).toStream()],
    ['a versioned table', (b, toTime) => due(b, toTime).toTable({ store: 'rows', historyRetention: 10 }).toStream()],
    [
      'a regrouped table',
      (b, toTime) =>
        rows(b, toTime)
          .groupBy((key, row) => [key, row])
          .count()
          .toStream(),
    ],
    ['a join of streams', (b, toTime) => due(b, toTime).join(b.stream('other'), () => 1, windows)],
    ['a suppressed table', (b, toTime) => rows(b, toTime).suppress(streams.Suppressed.untilTimeLimit(0)).toStream()],
    [
      'the right side of a join by foreign key',
      (b, toTime) =>
        b
          .table('other')
          .join(
            rows(b, toTime),
            () => 'k',
            () => 1,
          )
          .toStream(),
    ],
    ['the value of a store', (b, toTime) => storing(b, toTime, (time) => ['k', [time]])],
    ['the key of a store', (b, toTime) => storing(b, toTime, (time) => [time, 1])],
  ])('is refused in %s, and its text is accepted', (_title, program) => {
    expect(() => run((b) => program(b, (date) => date))).toThrow(/has a Date.*toISOString/);
    expect(run((b) => program(b, (date) => date.toISOString()))).toBe(1);
  });

  test.each([
    ['an output topic', (b) => due(b, (date) => date)],
    [
      'the left side of a join by foreign key',
      (b) =>
        rows(b, (date) => date)
          .join(
            b.table('other'),
            () => 'k',
            (row) => row,
          )
          .toStream(),
    ],
  ])('is accepted in %s, which does not return it', (_title, program) => {
    expect(run(program)).toBe(1);
  });
});

describe('a Date in an aggregate', () => {
  const later = (last, next) => (next.at > last.at ? next : last);

  function run(toTime, aggregate) {
    const program = (b) =>
      aggregate(b.stream('in').mapValues((at) => ({ at: toTime(new Date(at)) })))
        .toStream()
        .selectKey(() => 'all')
        .to('out');
    using driver = new TopologyTestDriver(build(program), { deadLetterTopic: 'dead' });
    for (const at of ['2026-01-01', '2026-06-01']) driver.createInputTopic('in').pipeInput('k', at, 0);
    return driver.createOutputTopic('out').readKeyValues().at(-1)[1];
  }

  test.each([
    (stream) => stream.groupByKey().reduce(later),
    (stream) => stream.groupByKey({ value: json() }).windowedBy(TimeWindows.ofSize(10).withGrace(0)).reduce(later),
    (stream) =>
      stream
        .groupByKey()
        .cogroup((_key, next, last) => later(last, next))
        .aggregate(() => ({ at: '' })),
  ])('stops the application, and its text gives the right result (%#)', (aggregate) => {
    expect(run((date) => date.toISOString(), aggregate)).toEqual({ at: '2026-06-01T00:00:00.000Z' });
    expect(() =>
      run(
        (date) => date,
        (stream) => aggregate(stream.mapValues(({ at }) => ({ at: at.toISOString(), more: [at] }))),
      ),
    ).toThrow(/has a Date.*toISOString/);
  });

  test('is accepted by a serde that returns it', () => {
    const deserialize = (topic, bytes) => bytes && { at: new Date(json().deserializer.deserialize(topic, bytes).at) };
    const value = { serializer: json().serializer, deserializer: { deserialize } };
    expect(
      run(
        (date) => date,
        (stream) => stream.groupByKey().reduce(later, { value }),
      ),
    ).toEqual({ at: '2026-06-01T00:00:00.000Z' });
  });
});

test.each([
  ['no windows', (groups) => groups, 202],
  ['tumbling windows', (groups) => groups.windowedBy(TimeWindows.ofSize(10).withGrace(0)), 202],
  ['sliding windows', (groups) => groups.windowedBy(SlidingWindows.ofTimeDifference(10).withGrace(0)), 202],
])('the initial value of an aggregate with %s is not subtracted from its group', (_name, windowed, total) => {
  const program = (b) =>
    windowed(b.stream('in').groupByKey())
      .aggregate(
        () => 100,
        (_key, value, sum) => sum + value,
      )
      .groupBy((_key, sum) => ['all', sum])
      .sum((sum) => sum)
      .toStream()
      .to('out');
  using driver = new TopologyTestDriver(build(program), { cacheMaxBytes: 0 });
  for (const key of ['a', 'b']) driver.createInputTopic('in').pipeInput(key, 1, 50);
  expect(driver.createOutputTopic('out').readKeyValues().at(-1)).toEqual(['all', total]);
});

describe('decrypted values', () => {
  const secret = { value: { serializer: json().serializer, deserializer: { ...json().deserializer, decrypts: true } } };
  const payments = (b) => b.stream('payments', secret).mapValues((payment) => payment);
  const first = (value) => value;
  const windows = JoinWindows.ofTimeDifference(5).withGrace(0);

  test.each([
    [
      'topic shops-repartition',
      (b, serdes) =>
        payments(b)
          .groupBy(String, { name: 'shops', ...serdes })
          .count(),
    ],
    [
      'store largest',
      (b, serdes) =>
        payments(b)
          .groupByKey()
          .reduce(first, { store: 'largest', ...serdes }),
    ],
    [
      'store pairs-this-join-store',
      (b, serdes) => payments(b).join(b.stream('other'), first, windows, { store: 'pairs', otherValue: json(), ...serdes }),
    ],
    ['topic out', (b, serdes) => b.stream('other').merge(payments(b)).to('out', serdes)],
    [
      'topic out',
      (b, serdes) =>
        b
          .stream('other')
          .join(payments(b).toTable({ value: json() }), first)
          .to('out', serdes),
    ],
  ])('need a serde for %s', (place, program) => {
    expect(() => build((b) => program(b, {}))).toThrow(`${place} has no value serde, so it would hold the encrypted fields of payments`);
    expect(() => build((b) => program(b, { value: json() }))).not.toThrow();
  });

  test('need none where they keep their serde, and other streams need none', () => {
    const program = (b) => {
      b.stream('payments', secret).repartition().to('copy');
      b.stream('other').groupBy(String).reduce(first);
    };
    expect(() => build(program)).not.toThrow();
  });

  test('need a serde for a store without a changelog if its rows can become dead letters', () => {
    const topology = build((b) => payments(b).groupByKey().reduce(first, { store: 'largest', logging: false }));
    expect(() => new TopologyTestDriver(topology)).not.toThrow();
    expect(() => new TopologyTestDriver(topology, { deadLetterTopic: 'dead' })).toThrow('store largest has no value serde');
  });

  test('are left out of the dead letter of a buffer', () => {
    const passOn = (context) => ({ process: (record) => context.forward(record) });
    const topology = build((b) =>
      payments(b)
        .process(passOn, { buffers: true })
        .foreach(() => JSON.parse('')),
    );
    using driver = new TopologyTestDriver(topology, { deadLetterTopic: 'dead' });
    driver.createInputTopic('payments').pipeInput('k', { card: '4111' });
    expect(driver.createOutputTopic('dead').readKeyValues()).toEqual([[null, null]]);
  });
});

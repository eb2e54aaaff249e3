/** Operators that are not among the programs of programs.ts. */
import { describe, expect, test } from 'vitest';
import {
  json,
  JoinWindows,
  keyValueStore,
  StreamsBuilder,
  text,
  TopologyTestDriver,
  UnlimitedWindows,
  type KeyValueStore,
  type Topology,
} from '../src/index.js';
import { runTask } from './run-task.js';

type Input = readonly (readonly [topic: string, key: string, value: unknown, time?: number])[];

function run(topology: Topology, input: Input): unknown[] {
  const driver = new TopologyTestDriver(topology);
  for (const [topic, key, value, time] of input) driver.createInputTopic(topic).pipeInput(key, value, time);
  return driver.createOutputTopic('out').readKeyValues();
}

describe('transformValues', () => {
  const input: Input = [
    ['in', 'A', 'a'],
    ['in', 'B', 'b'],
    ['in', 'A', null],
  ];

  // As in Apache's KTableTransformValuesTest.
  test.each([{}, { store: 'results' }])('gets each value, its key, and the null of a deleted key, with %o', (options) => {
    const builder = new StreamsBuilder();
    builder
      .table<string, string>('in')
      .transformValues(() => (value, key) => `${key}->${value}!`, options)
      .toStream()
      .to('out');
    const topology = builder.build();
    expect(topology.describe().toString()).toContain(`KTABLE-TRANSFORMVALUES-0000000003 (stores: [${options.store ?? ''}])`);
    expect(run(topology, input)).toEqual([
      ['A', 'A->a!'],
      ['B', 'B->b!'],
      ['A', 'A->null!'],
    ]);
  });

  test('takes the old value from its store, because the function can return another one later', () => {
    const builder = new StreamsBuilder();
    builder
      .table<string, string>('in')
      .transformValues(
        () => {
          let count = 0;
          return () => ++count;
        },
        { store: 'counts' },
      )
      .groupBy((key, value) => [key, value])
      .reduce(
        (left, right) => left + right,
        (left, right) => left - right,
      )
      .toStream()
      .to('out');
    const changes = ['ignored', 'ignored1', 'ignored2'].map((value) => ['in', 'A', value] as const);
    expect(run(builder.build(), changes)).toEqual([
      ['A', 1],
      ['A', 2],
      ['A', 3],
    ]);
  });

  test('can use a state store, also when a stream is joined with the table', () => {
    const builder = new StreamsBuilder();
    builder.addStateStore(keyValueStore({ name: 'rates', key: text(), value: json<number>() }));
    builder.stream<string, number>('rates').process(
      (context) => {
        const rates = context.getStateStore<KeyValueStore<string, number>>('rates');
        return { process: ({ key, value }) => rates.put(key, value) };
      },
      { stores: ['rates'] },
    );
    const prices = builder.table<string, number>('prices').transformValues(
      (context) => {
        const rates = context.getStateStore<KeyValueStore<string, number>>('rates');
        return (price) => (price === null ? null : price * rates.get('EUR')!);
      },
      { stores: ['rates'] },
    );
    builder
      .stream<string, number>('orders')
      .join(prices, (count, price) => count * price)
      .to('out');
    const orders: Input = [
      ['prices', 'lamp', 20],
      ['rates', 'EUR', 2],
      ['orders', 'lamp', 3],
      ['rates', 'EUR', 3],
      ['orders', 'lamp', 3],
      ['orders', 'desk', 3],
    ];
    expect(run(builder.build(), [orders[1]!, ...orders])).toEqual([
      ['lamp', 120],
      ['lamp', 180],
    ]);
  });
});

test('an unlimited window has all records from its start on', () => {
  const builder = new StreamsBuilder();
  const groups = builder.stream('in').groupByKey();
  groups
    .windowedBy(UnlimitedWindows.of().startOn(50))
    .count()
    .toStream()
    .map(({ key, window }, count) => [key, [window.start, window.end, count]])
    .to('out');
  const all = [8.64e15, 49, 50, 1e12, 51].map((time) => ['in', 'a', 1, time] as const);
  const counts = [1, 2, 3, 4].map((count) => ['a', [50, Number.MAX_SAFE_INTEGER, count]]);
  expect(run(builder.build(), all)).toEqual(counts);
  expect(() => groups.windowedBy(UnlimitedWindows.of()).emitStrategy('onWindowClose')).toThrow('cannot be used for UnlimitedWindows');
});

test('a record without a partner is passed on after a restart too', () => {
  const build = (): Topology => {
    const builder = new StreamsBuilder();
    builder
      .stream<string, string>('left')
      .leftJoin(builder.stream<string, string>('right'), (left, right) => `${left}-${right}`, JoinWindows.ofTimeDifference(10).withGrace(0))
      .to('out');
    return builder.build();
  };
  const driver = new TopologyTestDriver(build());
  driver.createInputTopic('left').pipeInput('a', 'alone', 5);
  const task = runTask(build(), {}, driver);
  task.pipe('right', 'b', 'later', 100);
  expect(task.written('out')).toEqual([['alone-null', 5]]);
});

test('a join with a global table also gets the key that it has looked up', () => {
  const builder = new StreamsBuilder();
  const customers = builder.globalTable<string, string>('customers');
  builder
    .stream<string, string>('orders')
    .leftJoin(
      customers,
      (_order, customer) => customer,
      (_value, name, order, customer) => `${order} by ${customer}: ${name}`,
    )
    .to('out');
  const input: Input = [
    ['customers', 'c1', 'Ann'],
    ['orders', 'o1', 'c1'],
    ['orders', 'o2', 'c2'],
  ];
  expect(run(builder.build(), input)).toEqual([
    ['o1', 'o1 by c1: Ann'],
    ['o2', 'o2 by c2: null'],
  ]);
});

test('a join by foreign key finds rows that are not where Kafka puts them', () => {
  const builder = new StreamsBuilder();
  const asked: unknown[] = [];
  const partitioner =
    (table: string) =>
    (_topic: string, key: string, value: null): number => {
      asked.push([table, key, value]);
      return 0;
    };
  builder
    .table<string, string>('orders')
    .join(
      builder.table<string, string>('customers'),
      (customer) => customer,
      (_order, name) => name,
      { partitioner: partitioner('orders'), otherPartitioner: partitioner('customers') },
    )
    .toStream()
    .to('out');
  const input: Input = [
    ['customers', 'c1', 'Ann'],
    ['orders', 'o1', 'c1'],
  ];
  expect(run(builder.build(), input)).toEqual([['o1', 'Ann']]);
  expect(asked).toEqual([
    ['customers', 'c1', null],
    ['orders', 'o1', null],
  ]);
});

test.each([null, undefined])('a left join with a global table keeps a record whose selector returns %s', (coupon) => {
  const builder = new StreamsBuilder();
  const coupons = builder.globalTable('coupons');
  builder
    .stream('orders')
    .leftJoin(
      coupons,
      () => coupon,
      (order, found) => [order, found],
    )
    .to('out');
  expect(run(builder.build(), [['orders', 'o1', 5]])).toEqual([['o1', [5, null]]]);
});

test('an inner join by foreign key writes nothing for rows that never had a partner', () => {
  const builder = new StreamsBuilder();
  builder
    .table<string, { customer?: string }>('orders')
    .join(
      builder.table('customers'),
      (order) => order.customer,
      (order) => order,
    )
    .toStream()
    .to('out');
  const orders = [{}, { customer: 'nobody' }, { customer: 'nobody', n: 2 }].map((order) => ['orders', 'o1', order] as const);
  expect(run(builder.build(), orders)).toEqual([]);
});

test('filters take truthy and falsy results', () => {
  const builder = new StreamsBuilder();
  builder
    .stream<string, Record<string, boolean>>('in')
    .filter((_key, { email }) => email!)
    .filterNot((_key, { deleted }) => deleted!)
    .to('out');
  const input = [{ email: 'a' }, { email: '' }, { email: 'b', deleted: 1 }].map((user) => ['in', 'u', user] as const);
  expect(run(builder.build(), input)).toEqual([['u', { email: 'a' }]]);
});

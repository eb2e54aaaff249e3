/** What the compiler accepts and refuses. `npm run typecheck` fails if a line with an expected error compiles. */
import { expect, expectTypeOf, test } from 'vitest';
import {
  integer,
  json,
  JoinWindows,
  StreamsBuilder,
  Suppressed,
  TimeWindows,
  TopologyTestDriver,
  type KStream,
  type KTable,
} from '../src/index.js';

interface Order {
  customer: string;
  coupon?: string;
  total: number;
  at: number;
}

function program() {
  const builder = new StreamsBuilder();
  const orders = builder.stream('orders', { value: json<Order>(), timestampExtractor: (record) => record.value.at });
  return { builder, orders, names: builder.table('names', { value: json<string>() }) };
}

test('async functions give the types of their results', () => {
  const { orders, names } = program();
  expectTypeOf(orders.mapValues(async ({ total }) => total)).toEqualTypeOf<KStream<string, number>>();
  expectTypeOf(orders.map(async (_key, { total, customer }) => [total, customer])).toEqualTypeOf<KStream<number, string>>();
  expectTypeOf(orders.flatMapValues(async ({ total }) => [total])).toEqualTypeOf<KStream<string, number>>();
  expectTypeOf(orders.groupBy((_key, { coupon }) => coupon).count()).toEqualTypeOf<KTable<string, number>>();
  expectTypeOf(orders.groupBy((_key, { total }) => total, { key: integer() }).count()).toEqualTypeOf<KTable<number, number>>();
  expectTypeOf(names.toStream({ tombstones: 'keep' })).toEqualTypeOf<KStream<string, string | null>>();
  expectTypeOf(names.toStream({ tombstones: 'drop' })).toEqualTypeOf<KStream<string, string>>();
});

test('promises are refused where they cannot be awaited', () => {
  const { builder, orders, names } = program();
  const later = async () => 1;
  // @ts-expect-error a joiner with a table
  orders.join(names, later);
  // @ts-expect-error a joiner with a stream
  orders.leftJoin(orders, later, JoinWindows.ofTimeDifference(1).withGrace(0));
  // @ts-expect-error a joiner of tables
  names.outerJoin(names, later);
  // @ts-expect-error a foreign key
  names.join(names, async (name) => name, String);
  // @ts-expect-error an initializer
  orders.groupByKey().aggregate(later, later);
  // @ts-expect-error an aggregator
  orders.groupByKey().aggregate(() => 0, later);
  // @ts-expect-error a key
  orders.selectKey(later);
  // @ts-expect-error a mapper of a table
  names.mapValues(later);
  // @ts-expect-error an extractor
  builder.stream('other', { timestampExtractor: later });
  // @ts-expect-error a number is not text
  orders.groupBy((_key, { total }) => total);
  // @ts-expect-error the table has no windows
  expect(() => names.suppress(Suppressed.untilWindowCloses())).toThrow('only defined for windowed computations');
});

test('generic code and callers of the synchronous driver compile', () => {
  const { builder, orders, names } = program();
  const joined = <T>(make: (order: Order) => T): KStream<string, T> => orders.join(names, make);
  const aggregated = <K, T>(keyOf: () => K, first: () => T): KTable<K, T> =>
    orders.groupBy(keyOf).aggregate(first, (_key, _order, all) => all);
  joined(({ total }) => total).to('out');
  aggregated(String, Number);
  orders.groupByKey().windowedBy(TimeWindows.ofSize('5 minutes').withGrace(0)).count().suppress(Suppressed.untilWindowCloses());
  using driver = new TopologyTestDriver(builder.build());
  const pipe = (topic: string, value: unknown): void => driver.createInputTopic(topic).pipeInput('a', value);
  pipe('names', 'Ann');
  pipe('orders', { total: 3, at: 1 });
  expect(driver.createOutputTopic('out').readKeyValues()).toEqual([['a', 3]]);
});

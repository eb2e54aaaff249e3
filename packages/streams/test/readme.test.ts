import { expect, test } from 'vitest';
import { json, StreamsBuilder, text, timeWindowed, TimeWindows, TopologyTestDriver } from '../src/index.js';

test('the sample with the test driver returns what the README says', () => {
  const builder = new StreamsBuilder();
  builder
    .stream('orders', { value: json<{ total: number }>() })
    .groupByKey()
    .windowedBy(TimeWindows.ofSize('5m').withGrace('1m'))
    .aggregate(
      () => 0,
      (_customer, order, sum) => sum + order.total,
    )
    .toStream()
    .to('revenue-by-customer');
  const driver = new TopologyTestDriver(builder.build());
  const orders = driver.createInputTopic('orders');
  orders.pipeInput('ann', { total: 5 }, 1_000);
  orders.pipeInput('ann', { total: 7 }, 2_000);
  const revenue = driver.createOutputTopic('revenue-by-customer', { key: timeWindowed(text(), 300_000) });
  const key = { key: 'ann', window: { start: 0, end: 300_000 } };
  expect(revenue.readKeyValues()).toEqual([
    [key, 5],
    [key, 12],
  ]);
});

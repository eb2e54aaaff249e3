/** The waits behind a repartition end: that of a join for its rows, and that of a window in a partition without further records. */
import { Admin } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { KafkaStreams, StreamsBuilder, TimeWindows, type StreamsOptions } from '@millrace/streams';
import { expect, test } from 'vitest';
import { bootstrapServers, simulatedBroker } from './connect-broker.js';

const MINUTE_MS = 60_000;
const PARTITIONS = 4;

async function running(describe: (builder: StreamsBuilder) => void, options: Partial<StreamsOptions> = {}) {
  const simulation = await simulatedBroker(1);
  const { platform } = simulation.node('app');
  const client = { bootstrapServers, platform };
  const topics = ['orders', 'customers', 'results'].map((topic) => ({ topic, partitions: PARTITIONS }));
  await simulation.complete(new Admin(client).createTopics(topics));
  const builder = new StreamsBuilder();
  describe(builder);
  const app = new KafkaStreams(builder.build(), { ...client, applicationId: 'report', ...options });
  await simulation.complete(app.start());
  const producer = new Producer(client);
  const reader = new Consumer({ ...client, autoOffsetReset: 'earliest', isolationLevel: 'read_committed' });
  reader.assign(Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'results', partition })));
  return {
    app,
    nowMs: platform.clock.now(),
    send: (topic: string, key: string, value: unknown, timestamp: number) =>
      simulation.complete(producer.send({ topic, key, value: JSON.stringify(value), timestamp })),
    /** The results of the next seconds of simulated time, each with the names of its headers. */
    async results(seconds: number, meanwhile: () => Promise<unknown> = async () => {}): Promise<string[]> {
      const results: string[] = [];
      for (const endMs = platform.clock.monotonic() + 1_000 * seconds; platform.clock.monotonic() < endMs;) {
        await meanwhile();
        for (const { keyText, valueText, headers } of await simulation.complete(reader.poll({ timeoutMs: 30 })))
          results.push([keyText, JSON.parse(valueText!), ...headers.map(({ key }) => key)].join(' '));
      }
      return results;
    },
  };
}

function joinCustomers(builder: StreamsBuilder): void {
  const customers = builder.stream('customers').repartition().toTable();
  builder
    .stream('orders')
    .repartition()
    .leftJoin(customers, (_order, city) => String(city))
    .to('results');
}

test.each(['exactly_once_v2', 'at_least_once'] as const)(
  'a record of any timestamp is joined within seconds, although old rows keep coming: %s',
  async (processingGuarantee) => {
    const { send, results, nowMs } = await running(joinCustomers, { processingGuarantee });
    const times = { usual: [nowMs - 1, nowMs], equal: [nowMs, nowMs], old: [5, 6], future: [nowMs, nowMs + 50 * MINUTE_MS] } as const;
    for (const [key, [rowMs, recordMs]] of Object.entries(times)) {
      await send('customers', key, 'Oslo', rowMs);
      await send('orders', key, 1, recordMs);
      expect(await results(3, () => send('customers', 'other', 'Rome', 1))).toEqual([`${key} Oslo`]);
    }
  },
);

test('a table keeps the order of a key whose timestamps go back', async () => {
  const { send, results, nowMs } = await running(joinCustomers);
  await send('customers', 'ann', 'Oslo', nowMs - 10);
  await send('customers', 'ann', 'Rome', nowMs - 20);
  await send('orders', 'ann', 1, nowMs);
  expect(await results(3)).toEqual(['ann Rome']);
});

test('a join does not wait for a topic that depends on its own stage', async () => {
  const { send, results, nowMs } = await running((builder) => {
    const orders = builder.stream<string, number>('orders');
    orders.leftJoin(orders.groupBy((key) => key).count(), (_order, count) => count ?? 0).to('results');
  });
  for (const expected of ['ann 0', 'ann 1']) {
    await send('orders', 'ann', 1, nowMs);
    expect(await results(2)).toEqual([expected]);
  }
});

test('a partition without further records emits its final results, and the next windows get them', async () => {
  const late: unknown[] = [];
  const program = (builder: StreamsBuilder): void => {
    const minutes = builder
      .stream<string, string>('orders')
      .groupBy((_key, town) => town)
      .windowedBy(TimeWindows.ofSize('1m').withGrace(0))
      .emitStrategy('onWindowClose')
      .count()
      .toStream();
    minutes
      .map(({ key }, count) => [key === 'capital' ? key : 'towns', count])
      .groupByKey()
      .windowedBy(TimeWindows.ofSize('30m').withGrace('1m'))
      .emitStrategy('onWindowClose')
      .sum((count) => count)
      .toStream()
      .map(({ key }, sum) => [key, String(sum)])
      .to('results');
  };
  const { send, results, nowMs } = await running(program, { onLateRecord: (record) => late.push(record) });
  const startMs = nowMs - (nowMs % (30 * MINUTE_MS)) - 120 * MINUTE_MS;
  for (let town = 0; town < 12; town++) await send('orders', `order-${town}`, `town-${town}`, startMs + town);
  for (let minute = 0; minute < 50; minute++) await send('orders', 'order', 'capital', startMs + minute * MINUTE_MS + 20);
  expect([(await results(6)).toSorted(), late]).toEqual([['capital 30', 'towns 12'], []]);
});

test.each([
  [{ waitForRepartitions: false }, 'c1 city-199'],
  [{ maxTaskIdleMs: -1 }, expect.not.stringContaining('city-199')],
])('with %j, only maxTaskIdleMs decides whether a record overtakes the backlog of its table', async (options, expected) => {
  const join = (builder: StreamsBuilder) =>
    builder
      .stream('orders')
      .repartition()
      .leftJoin(builder.table('customers'), (_order, city) => String(city))
      .to('results');
  // Each fetch has one row, so the order comes through the repartition while the table is still behind.
  const smallReads = { bufferedRecordsPerPartition: 1, consumer: { maxPartitionFetchBytes: 1 }, commitIntervalMs: 1 };
  const { app, nowMs, send, results } = await running(join, { ...options, ...smallReads });
  app.pause();
  for (let row = 0; row < 200; row++) await send('customers', 'c1', `city-${row}`, nowMs - 1_000 + row);
  await send('orders', 'c1', 1, nowMs);
  app.resume();
  expect(await results(30)).toEqual([expected]);
});

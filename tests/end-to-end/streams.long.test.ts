/** Kafka Streams on an embedded broker: tasks, repartition topics, restored state and exactly-once processing. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Consumer, type ConsumerRecord } from '@millrace/consumer';
import { nodePlatform } from '@millrace/platform';
import { memoryLogger } from '@millrace/platform/memory';
import { Producer } from '@millrace/producer';
import { SerdeError } from '@millrace/serde';
import {
  json,
  KafkaStreams,
  Materialized,
  serveQueries,
  StreamsBuilder,
  TimeWindows,
  type QueryServer,
  type RestoreProgress,
  type StreamsOptions,
  type Topology,
  type TopicPattern,
} from '@millrace/streams';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePort } from '../processes/free-port.js';

interface Order {
  customer: string;
  total: number;
}

let broker: RunningBroker;
let admin: Admin;
let producer: Producer<string, Order>;

beforeAll(async () => {
  broker = await startBroker();
  admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  producer = new Producer({ bootstrapServers: broker.bootstrapServers, valueSerializer: json<Order>() });
});

afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await broker.stop();
});

/** Adds up the totals of each customer. Their orders are in all partitions. */
function revenue(input: string | TopicPattern, output: string): Topology {
  const builder = new StreamsBuilder();
  builder
    .stream(input, { value: json<Order>() })
    .groupBy((_key, order) => order.customer)
    .aggregate(
      () => 0,
      (_customer, order, sum) => sum + order.total,
      Materialized.as('revenue'),
    )
    .toStream()
    .to(output);
  return builder.build();
}

async function createTopics(...topics: string[]): Promise<void> {
  for (const { error } of await admin.createTopics(topics.map((topic) => ({ topic, partitions: 3 })))) expect(error).toBeNull();
}

/** Orders from 1 to `count` in total, from seven customers. */
async function order(topic: string, count: number): Promise<void> {
  const orders = Array.from({ length: count }, (_, index) => ({
    key: `order-${index}`,
    value: { customer: `c${index % 7}`, total: index + 1 },
  }));
  await producer.sendBatch(topic, orders);
}

/** Reads until the last values of all customers add up to `sum`. */
async function readSum(topic: string, sum: number): Promise<void> {
  const { bootstrapServers } = broker;
  const consumer = new Consumer({ bootstrapServers, isolationLevel: 'read_committed', autoOffsetReset: 'earliest', fetchMaxWaitMs: 20 });
  consumer.assign(await consumer.partitionsFor(topic));
  const latest = new Map<string, number>();
  const total = (): number => [...latest.values()].reduce((one, other) => one + other, 0);
  while (total() !== sum)
    for (const record of await consumer.poll({ timeoutMs: 100 })) latest.set(record.keyText!, Number(record.valueText));
  await consumer.close();
}

/** Reads the first records of a topic. */
async function read(topic: string, count: number): Promise<ConsumerRecord[]> {
  const { bootstrapServers } = broker;
  const consumer = new Consumer({ bootstrapServers, isolationLevel: 'read_committed', autoOffsetReset: 'earliest', fetchMaxWaitMs: 20 });
  consumer.assign(await consumer.partitionsFor(topic));
  const records: ConsumerRecord[] = [];
  while (records.length < count) records.push(...(await consumer.poll({ timeoutMs: 100 })));
  await consumer.close();
  return records;
}

function application(topology: Topology, options: Partial<StreamsOptions> & { applicationId: string }): KafkaStreams {
  const consumer = { heartbeatIntervalMs: 100, fetchMaxWaitMs: 20 };
  return new KafkaStreams(topology, { bootstrapServers: broker.bootstrapServers, commitIntervalMs: 50, consumer, ...options });
}

test.each(['at_least_once', 'exactly_once_v2'] as const)(
  'continues with the state of the previous instance, %s',
  async (processingGuarantee) => {
    const [input, output, applicationId] = [
      `orders-${processingGuarantee}`,
      `revenue-${processingGuarantee}`,
      `app-${processingGuarantee}`,
    ];
    await createTopics(input, output);
    await order(input, 100);
    const first = application(revenue(input, output), { applicationId, processingGuarantee });
    await first.start();
    await readSum(output, 5_050);
    await first.close();
    expect(first.state).toBe('NOT_RUNNING');

    await order(input, 50);
    const second = application(revenue(input, output), { applicationId, processingGuarantee });
    await second.start();
    await readSum(output, 5_050 + 1_275);
    await second.close();

    const internal = (await admin.listTopics()).map(({ topic }) => topic).filter((topic) => topic.startsWith(`${applicationId}-`));
    expect(internal).toEqual([`${applicationId}-revenue-changelog`, `${applicationId}-revenue-repartition`]);
    const offsets = await admin.listConsumerGroupOffsets(applicationId);
    const ends = await admin.listOffsets(offsets.map(({ topic, partition }) => ({ topic, partition, at: 'latest' })));
    expect(offsets.filter(({ topic }) => topic === input)).toHaveLength(3);
    for (const { topic, partition, offset } of offsets)
      expect(offset, `${topic}-${partition}`).toBe(ends.find((end) => end.topic === topic && end.partition === partition)!.offset);
  },
);

test('instances share the tasks, and the others take over those of one that leaves', async () => {
  await createTopics('shared-orders', 'shared-revenue');
  const start = async (): Promise<KafkaStreams> => {
    const instance = application(revenue('shared-orders', 'shared-revenue'), {
      applicationId: 'shared',
      processingGuarantee: 'exactly_once_v2',
    });
    await instance.start();
    return instance;
  };
  const first = await start();
  await order('shared-orders', 100);
  const second = await start();
  const counts = (): number[] =>
    second.metadataForAllStreamsClients().map(({ active }) => active.filter((task) => task.startsWith('1_')).length);
  await expect.poll(() => counts().toSorted((left, right) => left - right)).toEqual([1, 2]);
  await order('shared-orders', 100);
  await readSum('shared-revenue', 10_100);
  await first.close();
  await order('shared-orders', 100);
  await readSum('shared-revenue', 15_150);
  expect(counts()).toEqual([3]);
  await second.close();
});

test('with state on disk, a restart only reads the rest of the changelogs', async () => {
  const stateDir = mkdtempSync(join(tmpdir(), 'millrace-streams-'));
  await createTopics('kept-orders', 'kept-revenue');
  /** Starts an instance and returns how many offsets it restores until the revenue is `sum`. */
  const run = async (sum: number, options: Partial<StreamsOptions> = {}): Promise<number> => {
    const restored = new Map<string, number>();
    const onRestore = ({ store, partition, offset, startOffset }: RestoreProgress): unknown =>
      restored.set(`${store}-${partition}`, offset - startOffset);
    const app = application(revenue('kept-orders', 'kept-revenue'), { applicationId: 'kept', stateDir, onRestore, ...options });
    await app.start();
    await readSum('kept-revenue', sum);
    const another = application(revenue('kept-orders', 'kept-revenue'), { applicationId: 'kept', stateDir, ...options });
    await expect(another.start()).rejects.toThrow('another instance uses');
    await app.close();
    return [...restored.values()].reduce((one, other) => one + other, 0);
  };
  await order('kept-orders', 100);
  expect(await run(5_050)).toBe(0);
  await order('kept-orders', 100);
  // Each partition of the changelog ends with the marker of a transaction.
  const markers = 3;
  expect(await run(10_100)).toBe(markers);
  // An instance without this directory writes more, and so does one on another machine.
  await order('kept-orders', 10);
  const restoredAll = await run(10_155, { stateDir: join(stateDir, 'other') });
  const restoredRest = await run(10_155);
  expect(restoredRest).toBeGreaterThan(markers);
  expect(restoredRest).toBeLessThan(restoredAll);

  await application(revenue('kept-orders', 'kept-revenue'), { applicationId: 'kept', stateDir }).cleanUp();
  expect(await run(10_155)).toBeGreaterThan(restoredAll);
  rmSync(stateDir, { recursive: true });
});

test('every instance answers queries, and a standby task takes over without a restoration', async () => {
  await createTopics('asked-orders', 'asked-revenue');
  const restored: RestoreProgress[] = [];
  const start = async (): Promise<{ app: KafkaStreams; server: QueryServer; port: number }> => {
    const port = await freePort();
    const app = application(revenue('asked-orders', 'asked-revenue'), {
      applicationId: 'asked',
      applicationServer: `127.0.0.1:${port}`,
      numStandbyReplicas: 1,
      onRestore: (progress) => restored.push(progress),
    });
    await app.start();
    return { app, server: await serveQueries(app, { port, token: 'secret' }), port };
  };
  const first = await start();
  const second = await start();
  await order('asked-orders', 100);
  await readSum('asked-revenue', 5_050);

  const headers = { authorization: 'Bearer secret' };
  const ask = (port: number, customer: string): Promise<Response> =>
    fetch(`http://127.0.0.1:${port}/stores/revenue/${customer}`, { headers });
  const total = async (port: number): Promise<number> => {
    let sum = 0;
    for (let customer = 0; customer < 7; customer++) sum += Number(await (await ask(port, `c${customer}`)).text());
    return sum;
  };
  // While tasks move, some keys have no instance.
  await expect.poll(async () => [await total(first.port), await total(second.port)]).toEqual([5_050, 5_050]);
  await expect.poll(async () => (await ask(first.port, 'nobody')).status).toBe(404);

  const sumOn = ({ app }: typeof first, includesStandbys: boolean): number =>
    [...app.keyValueStore<string, number>('revenue', { includesStandbys }).all()].reduce((sum, [, value]) => sum + value, 0);
  await expect.poll(() => sumOn(first, false) + sumOn(second, false)).toBe(5_050);
  await expect.poll(() => sumOn(second, true)).toBe(5_050);
  restored.length = 0;
  await first.app.close();
  await expect.poll(() => sumOn(second, false)).toBe(5_050);
  expect(restored).toEqual([]);
  await second.app.close();
  await Promise.all([first.server.close(), second.server.close()]);
});

test('a paused application reads its topics, but processes nothing until it is resumed', async () => {
  await createTopics('paused-orders', 'paused-revenue');
  const platform = nodePlatform();
  const app = application(revenue('paused-orders', 'paused-revenue'), { applicationId: 'paused', clientId: 'paused', platform });
  const sum = (attribute: string): number =>
    platform.metrics
      .snapshot()
      .filter((sample) => sample.name.startsWith('kafka.streams:type=stream-task-metrics') && sample.attribute === attribute)
      .reduce((total, { value }) => total + Number(value), 0);
  app.pause();
  await app.start();
  await order('paused-orders', 100);
  await expect.poll(() => sum('active-buffer-count')).toBe(100);
  expect([app.isPaused, app.state, sum('process-total')]).toEqual([true, 'RUNNING', 0]);
  app.resume();
  await readSum('paused-revenue', 5_050);
  await app.close();
});

test('with maxTaskIdleMs, a task waits for the earlier record of a topic that is still empty', async () => {
  await admin.createTopics(['prompt', 'slow'].map((topic) => ({ topic, partitions: 1, configs: { 'retention.ms': '-1' } })));
  const seen: (string | null)[] = [];
  const builder = new StreamsBuilder();
  builder.stream(['prompt', 'slow']).foreach((key) => void seen.push(key));
  const platform = nodePlatform();
  const app = application(builder.build(), { applicationId: 'idle', maxTaskIdleMs: 3_600_000, platform });
  const send = (topic: string, timestamp: number) =>
    producer.send({ topic, key: `${topic} ${timestamp}`, value: { customer: 'c', total: 1 }, timestamp });
  await send('prompt', 2_000);
  await app.start();
  await expect.poll(() => platform.metrics.snapshot().find(({ attribute }) => attribute === 'active-buffer-count')?.value).toBe(1);
  await send('slow', 1_000);
  await send('slow', 3_000);
  await expect.poll(() => seen).toEqual(['slow 1000', 'prompt 2000']);
  await app.close();
});

test('all instances read a topic that matches the pattern later, and lose nothing', async () => {
  await createTopics('orders-de', 'revenue-of-all');
  await order('orders-de', 100);
  // They find the new topic one after the other.
  const instances = [200, 2_000].map((metadataMaxAgeMs) =>
    application(revenue({ pattern: /orders-[a-z]{2}/ }, 'revenue-of-all'), {
      applicationId: 'all',
      metadataMaxAgeMs,
      processingGuarantee: 'exactly_once_v2',
    }),
  );
  await Promise.all(instances.map((instance) => instance.start()));
  await readSum('revenue-of-all', 5_050);
  await createTopics('orders-fr');
  await order('orders-fr', 100);
  await readSum('revenue-of-all', 10_100);
  await order('orders-de', 100);
  await readSum('revenue-of-all', 15_150);
  await Promise.all(instances.map((instance) => instance.close()));
  const offsets = (await admin.listConsumerGroupOffsets('all')).filter(({ topic }) => topic.startsWith('orders-'));
  expect(offsets.reduce((sum, { offset }) => sum + offset, 0)).toBe(300);
});

test('a source begins where its offsetReset says', async () => {
  await createTopics('aged', 'recent');
  for (const [customer, ageMs] of [
    ['old', 7_200_000],
    ['new', 60_000],
  ] as const)
    await producer.send({ topic: 'aged', partition: 0, key: 'k', value: { customer, total: 1 }, timestamp: Date.now() - ageMs });
  const builder = new StreamsBuilder();
  builder.stream('aged', { offsetReset: { byDurationMs: 3_600_000 } }).to('recent');
  const app = application(builder.build(), { applicationId: 'recent' });
  await app.start();
  expect((await read('recent', 1)).map(({ valueText }) => valueText)).toEqual(['{"customer":"new","total":1}']);
  await app.close();

  const strict = new StreamsBuilder();
  strict.stream('aged', { offsetReset: 'none' }).to('recent');
  await expect(application(strict.build(), { applicationId: 'strict' }).start()).rejects.toThrow(
    "no offset is committed, and offsetReset is 'none'",
  );
});

test('a window has one final result, also after a restart', async () => {
  await createTopics('visits', 'visits-by-minute');
  const builder = new StreamsBuilder();
  builder
    .stream<string, Order>('visits')
    .groupByKey()
    .windowedBy(TimeWindows.ofSize('1m').withGrace(0))
    .emitStrategy('onWindowClose')
    .aggregate(
      () => -1,
      (_key, { total }) => total,
      { store: 'visits', retention: '1h' },
    )
    .toStream()
    .map(({ key }, minute) => [key, minute])
    .to('visits-by-minute');
  const topology = builder.build();
  const firstMs = Math.floor(Date.now() / 60_000) * 60_000 - 3_600_000;
  const { bootstrapServers } = broker;
  const consumer = new Consumer({ bootstrapServers, isolationLevel: 'read_committed', autoOffsetReset: 'earliest', fetchMaxWaitMs: 20 });
  consumer.assign(await consumer.partitionsFor('visits-by-minute'));
  const visit = (minute: number): Promise<unknown> =>
    producer.send({
      topic: 'visits',
      partition: 0,
      key: 'ann',
      value: { customer: 'ann', total: minute },
      timestamp: firstMs + minute * 60_000,
    });
  const results: number[] = [];
  await visit(0);
  for (const minute of [1, 2]) {
    const app = application(topology, { applicationId: 'visits', processingGuarantee: 'exactly_once_v2' });
    await app.start();
    // The application looks for closed windows once a second at most, so one visit may not suffice.
    while (results.length < minute) {
      await visit(minute);
      for (const record of await consumer.poll({ timeoutMs: 100 })) results.push(Number(record.valueText));
    }
    await app.close();
  }
  expect(results).toEqual([0, 1]);
  await consumer.close();
});

test('names what is wrong with the topics', async () => {
  const missing = application(revenue('nowhere', 'out'), { applicationId: 'missing' });
  await expect(missing.start()).rejects.toThrow("input topic 'nowhere' does not exist");
  const unmatched = application(revenue({ pattern: /nowhere-.*/ }, 'out'), { applicationId: 'unmatched' });
  await expect(unmatched.start()).rejects.toThrow('no topic matches the pattern /nowhere-.*/');

  await admin.createTopics([
    { topic: 'two', partitions: 2 },
    { topic: 'three', partitions: 3 },
  ]);
  const builder = new StreamsBuilder();
  builder
    .stream('two')
    .join(builder.table('three'), (left, right) => [left, right])
    .to('out');
  const uneven = application(builder.build(), { applicationId: 'uneven' });
  await expect(uneven.start()).rejects.toThrow('do not have the same number of partitions: [{three=3, two=2}]');
});

const refuses = (reason: 'VALUE' | 'REGISTRY', status: number) => () =>
  Promise.reject(new SerdeError(reason, 'refused', { topic: 'out' }, { status }));
test.each([
  ['large', () => new Uint8Array(2_000_000), 'exceeds maxRequestSize'],
  ['invalid', refuses('VALUE', 0), 'refused'],
  ['incompatible', refuses('REGISTRY', 409), 'refused'],
])('stops instead of repeating a transaction with a result that is %s', async (name, serialize, message) => {
  await createTopics(`${name}-in`, `${name}-out`);
  const builder = new StreamsBuilder();
  builder.stream(`${name}-in`).to(`${name}-out`, { value: { serializer: { serialize }, deserializer: json().deserializer } });
  const errors: Error[] = [];
  const app = application(builder.build(), {
    applicationId: name,
    processingGuarantee: 'exactly_once_v2',
    onError: (error) => errors.push(error),
  });
  await app.start();
  await order(`${name}-in`, 1);
  await expect.poll(() => errors[0]?.message).toContain(message);
  await app.close();
});

test('stops at a record that it cannot process, and says where it is', async () => {
  await createTopics('damaged');
  const errors: Error[] = [];
  const builder = new StreamsBuilder();
  builder
    .stream('damaged', { value: json<Order>() })
    .groupByKey()
    .windowedBy(TimeWindows.ofSize('1m').withGrace(0))
    .aggregate(
      () => '',
      (_key, { customer }) => {
        throw new Error(`no such customer: ${customer}`);
      },
    );
  const app = application(builder.build(), { applicationId: 'damaged', onError: (error) => errors.push(error) });
  await app.start();
  await producer.send({ topic: 'damaged', partition: 1, key: 'one', value: { customer: 'nobody', total: 1 } });
  await expect
    .poll(() => errors.map(({ message }) => message))
    .toEqual(['task 0_1, topic damaged, partition 1, offset 0: no such customer: nobody']);
  await app.close();
  expect(app.state).toBe('ERROR');
});

test.each(['at_least_once', 'exactly_once_v2'] as const)(
  'skips records that fail, and keeps them in a dead-letter topic, %s',
  async (processingGuarantee) => {
    const [input, output, deadLetterTopic] = ['in', 'out', 'dead'].map((name) => `${name}-${processingGuarantee}`) as [
      string,
      string,
      string,
    ];
    await createTopics(input, output, deadLetterTopic);
    const phases: string[] = [];
    const platform = nodePlatform();
    const builder = new StreamsBuilder();
    const orders = builder.stream(input, { value: json<Order>() });
    orders
      .mapValues(({ customer, total }) => {
        if (total < 0) throw new RangeError(`a total of ${total}`);
        return customer;
      })
      .to(output);
    // A record is only skipped where it fails.
    orders.mapValues(({ total }) => total).to(output);
    const app = application(builder.build(), {
      applicationId: `skipping-${processingGuarantee}`,
      processingGuarantee,
      deadLetterTopic,
      platform: { ...platform, logger: memoryLogger(platform.clock) },
      clientId: 'skipper',
      onFailedRecord: ({ phase }) => {
        phases.push(phase);
        return 'continue';
      },
    });
    await app.start();
    const send = (value: string): void => void raw.send({ topic: input, partition: 0, key: 'k', value });
    const raw = new Producer({ bootstrapServers: broker.bootstrapServers });
    for (const value of ['{"customer":"ann","total":1}', 'not JSON', '{"customer":"bob","total":-1}', '{"customer":"eve","total":2}'])
      send(value);
    await raw.close();
    expect((await read(output, 5)).map(({ valueText }) => valueText)).toEqual(['"ann"', '1', '-1', '"eve"', '2']);
    const dead = await read(deadLetterTopic, 2);
    const headerOf = ({ headers }: ConsumerRecord, name: string): string =>
      Buffer.from(headers.find(({ key }) => key === `__streams.errors.${name}`)!.value!).toString();
    expect(
      dead.map((record) => [record.valueText, headerOf(record, 'topic'), headerOf(record, 'partition'), headerOf(record, 'offset')]),
    ).toEqual([
      ['not JSON', input, '0', '1'],
      ['{"customer":"bob","total":-1}', input, '0', '2'],
    ]);
    expect(headerOf(dead[1]!, 'message')).toBe('a total of -1');
    expect(phases).toEqual(['deserialization', 'processing']);

    const metrics = (): Map<string, number | string> =>
      new Map(
        platform.metrics
          .snapshot()
          .filter(({ name }) => name.startsWith('kafka.streams:'))
          .map(({ name, attribute, value }) => [`${name.slice('kafka.streams:type='.length)} ${attribute}`, value]),
      );
    expect(metrics().get('stream-metrics,client-id=skipper state')).toBe('RUNNING');
    expect(metrics().get('stream-thread-metrics,thread-id=skipper-StreamThread-1 process-total')).toBe(3);
    expect(metrics().get('stream-thread-metrics,thread-id=skipper-StreamThread-1 task-created-total')).toBe(3);
    const dropped = [0, 1, 2].map((partition) =>
      metrics().get(`stream-task-metrics,thread-id=skipper-StreamThread-1,task-id=0_${partition} dropped-records-total`),
    );
    expect(dropped.toSorted((left, right) => Number(left) - Number(right))).toEqual([0, 0, 2]);
    await app.close();
    expect(metrics().size).toBe(0);
    expect(app.state).toBe('NOT_RUNNING');
  },
);

test('joins tables with different numbers of partitions by a foreign key', async () => {
  await createTopics('keyed-orders', 'named-orders');
  await admin.createTopics([{ topic: 'customers', partitions: 2 }]);
  await order('keyed-orders', 100);
  for (let index = 0; index < 7; index++)
    await producer.send({ topic: 'customers', key: `c${index}`, value: { customer: '', total: 1_000 } });
  const builder = new StreamsBuilder();
  builder
    .table<string, Order>('keyed-orders')
    .join(
      builder.table<string, Order>('customers'),
      ({ customer }) => customer,
      (left, right) => left.total + right.total,
    )
    .toStream()
    .to('named-orders');
  const app = application(builder.build(), { applicationId: 'foreign' });
  await app.start();
  await readSum('named-orders', 105_050);
  await app.close();
});

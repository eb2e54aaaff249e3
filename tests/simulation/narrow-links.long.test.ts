/** Clients with default options behind a narrow and distant link, against a real broker. */
import { Kafka } from '@millrace/client';
import { expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { BROKER_HOST } from './broker-host.js';
import { bootstrapServers, withBroker } from './recipes/deployment.js';
import { numbers } from './run-scene.js';

const padding = ' '.repeat(1_000);

function clientsOf(simulation, bytesPerSecond) {
  const { network, random } = simulation;
  network.setDistance('far', BROKER_HOST, [1, 15, 75][random.below(3)]);
  network.setBandwidth('far', bytesPerSecond);
  const [near, far] = ['near', 'far'].map((name) => new Kafka({ bootstrapServers, platform: simulation.node(name).platform }));
  const timeouts = [];
  const watched = (client) => {
    client.on('request', ({ api, error }) => void (error?.code === 'ETIMEDOUT' && timeouts.push(api)));
    return client;
  };
  const until = async (isSo, limitMs) => {
    for (const endMs = simulation.timeMs + limitMs; !isSo(); await new Promise((resolve) => simulation.after(500, resolve)))
      expect(simulation.timeMs, String(isSo)).toBeLessThan(endMs);
  };
  return { near, far, timeouts, watched, until };
}

test.each(seeds({ ci: 2, short: 6, full: 60 }))('a backlog arrives as fast as the link allows, without a timeout: seed %i', (seed) =>
  withBroker(seed, async (simulation) => {
    const bytesPerSecond = [20_000, 62_500][simulation.random.below(2)];
    const { near, far, timeouts, watched, until } = clientsOf(simulation, bytesPerSecond);
    const count = 3_000;
    const isShared = seed % 2 === 0;
    await near.admin().createTopics([{ topic: 't', partitions: 3 }]);
    const changes = Object.entries({ 'share.auto.offset.reset': 'earliest', 'share.record.lock.duration.ms': '60000' });
    await near.admin().alterConfigs([{ type: 'group', name: 'g', changes: changes.map(([name, value]) => ({ name, value })) }]);
    const records = numbers(0, count).map((number) => ({ partition: number % 3, value: `${number}${padding}` }));
    await near.producer({ batchSize: isShared ? 800_000 : 16_384 }).sendBatch('t', records);
    const reader = isShared
      ? far.shareConsumer({ groupId: 'g', shareAcquireMode: 'batch_optimized' })
      : far.consumer({ groupId: 'g', autoOffsetReset: 'earliest' });
    watched(reader).subscribe('t');
    const read = [];
    const running = reader.run({ eachMessage: ({ message }) => void read.push(Number.parseInt(message.valueText)) });
    await until(() => read.length >= count, (1_500 * count * padding.length) / bytesPerSecond);
    await Promise.all([reader.close(), running]);
    expect([read.toSorted((left, right) => left - right), timeouts]).toEqual([numbers(0, count), []]);
  }),
);

test.each(seeds({ ci: 4, short: 12, full: 200 }))('a backlog is written once and in order, without a timeout: seed %i', (seed) =>
  withBroker(seed, async (simulation, broker) => {
    const { random, network } = simulation;
    network.faults.windowBytes = 4 << 20;
    const { near, far, timeouts, watched } = clientsOf(simulation, [62_500, 500_000, Infinity, Infinity][seed % 4]);
    const partitions = [1, 3][random.below(2)];
    const limit = [20_000, 50_000, 1_000_000][random.below(3)];
    await near.admin().createTopics([{ topic: 't', partitions, configs: { 'max.message.bytes': String(limit) } }]);
    const isTransactional = seed % 3 !== 1;
    const producer = watched(far.producer(isTransactional ? { transactionalId: 'writer' } : {}));
    let sent = 0;
    const write = async (target) => {
      const until = sent + 1_500;
      const next = () => ({ partition: sent % partitions, value: `${sent++}${padding}` });
      const caller = async () => {
        while (sent < until) await target.sendBatch('t', Array.from({ length: 100 }, next));
      };
      await Promise.all(Array.from({ length: 5 }, caller));
    };
    const splits = [];
    for (let round = 0; round < 3; round++) {
      await (isTransactional ? producer.transaction(write) : write(producer));
      splits.push(
        simulation
          .node('far')
          .platform.metrics.snapshot()
          .find(({ attribute }) => attribute === 'batch-split-total').value,
      );
    }
    const written = await broker.readRecords({ topic: 't' });
    for (const partition of numbers(0, partitions)) {
      const values = written.filter((record) => record.partition === partition).map(({ valueText }) => Number.parseInt(valueText));
      expect(values).toEqual(numbers(0, sent).filter((number) => number % partitions === partition));
    }
    expect([timeouts, splits[2] - splits[1]]).toEqual([[], 0]);
  }),
);

test('a consumer whose fetches keep timing out warns once', () =>
  withBroker(1, async (simulation, broker) => {
    const { near, far, until } = clientsOf(simulation, Infinity);
    await near.producer().send({ topic: 't', value: 'a' });
    broker.faults.inject({ api: 'Fetch', delayMs: 100_000 });
    const consumer = far.consumer({ groupId: 'g' });
    consumer.subscribe('t');
    void consumer.run({ eachMessage() {} });
    await until(() => simulation.timeMs > 200_000, 300_000);
    expect(simulation.node('far').logger.lines.filter((line) => line.includes('MLR_FETCH_TIMEOUTS'))).toHaveLength(1);
  }));

test.each(seeds({ ci: 2, short: 6, full: 60 }))(
  'a record is written although its upload takes longer than requestTimeoutMs: seed %i',
  (seed) =>
    withBroker(seed, async (simulation, broker) => {
      const { far, timeouts, watched } = clientsOf(simulation, [20_000, 5_000][seed % 2]);
      const producer = watched(far.producer(seed % 3 === 0 ? { transactionalId: 'writer', transactionTimeoutMs: 300_000 } : {}));
      const write = (target) => target.send({ topic: 't', value: new Uint8Array(900_000) });
      await (seed % 3 === 0 ? producer.transaction(write) : write(producer));
      expect([(await broker.readRecords({ topic: 't' })).length, timeouts.filter((api) => api === 'Produce')]).toEqual([1, []]);
    }),
);

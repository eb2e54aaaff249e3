import { Simulation } from '@millrace/platform/simulated';
import { metadataApi } from '@millrace/protocol/messages/metadata';
import { expect, test } from 'vitest';
import { clientSettings, ErrorCode, listOffsets, NetworkClient, offsetTimestamps, type ClientOptions } from '../src/index.js';
import { FakeBroker } from '../src/fake-broker.js';

function world(options: ClientOptions = {}) {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const requested: (string | null)[][] = [];
  broker.handle(metadataApi, ({ topics }) => {
    const names = topics?.map(({ name }) => name) ?? [];
    requested.push(names);
    return broker.metadata(names as string[]);
  });
  broker.topics.set('t', { topicId: 'BBBBBBBBBBBBBBBBBBBBBB', leaderEpochs: [0, 0] });
  const { platform } = simulation.node('client');
  return {
    simulation,
    broker,
    requested,
    client: new NetworkClient(clientSettings({ brokers: 'broker:9092', platform, ...options }, 'test')),
  };
}

test('stops asking for a topic that was not watched again for metadataMaxAgeMs', async () => {
  const { simulation, broker, requested, client } = world({ metadataMaxAgeMs: 1_000 });
  await simulation.complete(
    broker.listen().then(async () => {
      for (const topic of ['t', 'u']) client.metadata.watch(topic);
      await client.metadata.refresh();
      await new Promise<void>((resolve) => simulation.after(600, resolve));
      client.metadata.watch('t');
      await new Promise<void>((resolve) => simulation.after(600, resolve));
      await client.metadata.refresh();
    }),
  );
  expect(requested).toEqual([['t', 'u'], ['t']]);
});

test.each([
  ['ordres', 0, "topic 'ordres' does not exist"],
  ['t', 7, "topic 't' has no partition 7, only 0 to 1"],
])('listOffsets of %s-%i fails within seconds and says why', async (topic, partition, message) => {
  const { simulation, broker, client } = world();
  const question = { topic, partition, timestamp: offsetTimestamps.latest };
  const failure = await simulation.complete(
    broker.listen().then(() => listOffsets(client, [question], { timeoutMs: 60_000 }).catch((error: Error) => error)),
  );
  expect(failure).toMatchObject({ name: 'UNKNOWN_TOPIC_OR_PARTITION', message });
  expect(simulation.timeMs).toBeLessThan(7_000);
});

test('reports a refused login at once, even if another broker is down', async () => {
  const { simulation, broker, client } = world({ brokers: 'dead:9092,broker:9092' });
  broker.handle(metadataApi, () => ({ ...broker.metadata([]), errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED }));
  const names = await simulation.complete(
    broker.listen().then(async () => {
      const failures: string[] = [];
      // The second time, the broker that is down comes last.
      for (let call = 0; call < 2; call++) await client.metadata.refresh().catch((error: Error) => void failures.push(error.name));
      return failures;
    }),
  );
  expect(names).toEqual(['SASL_AUTHENTICATION_FAILED', 'SASL_AUTHENTICATION_FAILED']);
});

test('asks a broker whose connection has just ended before one that has been down for a while', async () => {
  const { simulation, broker, client } = world({ reconnectBackoffMs: 100, reconnectBackoffMaxMs: 10_000 });
  const dead = { nodeId: 7, host: 'dead', port: 9092, rack: null };
  broker.handle(metadataApi, () => {
    const metadata = broker.metadata([]);
    return { ...metadata, brokers: [dead, ...metadata.brokers] };
  });
  await simulation.complete(
    broker.listen().then(async () => {
      await client.metadata.refresh();
      for (let attempt = 0; attempt < 6; attempt++) await client.connection(dead).catch(() => {});
      // The order of the brokers is random, so one refresh could succeed without reason.
      for (let round = 0; round < 5; round++) {
        const bootstrap = { nodeId: -1, host: 'broker', port: 9092, rack: null };
        for (const node of [bootstrap, ...client.metadata.view.brokers.values()]) client.pool.openedConnection(node)?.close();
        const startMs = simulation.timeMs;
        await client.metadata.refresh();
        expect(simulation.timeMs - startMs).toBeLessThan(500);
      }
    }),
  );
});

import { FakeBroker } from '@millrace/network-client/fake-broker';
import { NetworkError, TLS_FAILED, type Network } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { findCoordinatorApi } from '@millrace/protocol/messages/find-coordinator';
import { describe, expect, test } from 'vitest';
import { Kafka, type Consumer, type ShareConsumer } from '../src/index.js';

const at = { topic: 't', partition: 0 };
const REASON = 'the certificate of the peer has expired';

function subscribed(consumer: Consumer | ShareConsumer, topics: unknown): Consumer | ShareConsumer {
  consumer.subscribe(topics as string);
  return consumer;
}

const consumers: Record<string, (kafka: Kafka) => Consumer | ShareConsumer> = {
  'a classic group': (kafka) => subscribed(kafka.consumer({ groupId: 'g' }), 't'),
  'a consumer group': (kafka) => subscribed(kafka.consumer({ groupId: 'g', groupProtocol: 'consumer' }), 't'),
  'a share group': (kafka) => subscribed(kafka.shareConsumer({ groupId: 'g' }), 't'),
  'a pattern': (kafka) => subscribed(kafka.consumer({ groupId: 'g' }), { pattern: /t/ }),
  'a pattern for the broker': (kafka) => subscribed(kafka.consumer({ groupId: 'g', groupProtocol: 'consumer' }), { pattern: 't' }),
  'assign and seek': (kafka) => {
    const consumer = kafka.consumer();
    consumer.assign([at]);
    consumer.seek(at, 0);
    return consumer;
  },
};

/** All connections fail with this code, except the first `goodConnections`. */
function world(code: string, goodConnections: number = 0): { simulation: Simulation; kafka: Kafka } {
  const simulation = new Simulation(1);
  const { platform } = simulation.node('client');
  const network: Network = {
    ...platform.network,
    connect: (options) => (goodConnections-- > 0 ? platform.network.connect(options) : Promise.reject(new NetworkError(code, REASON))),
  };
  const options = { bootstrapServers: 'b:9092', connectionsMaxIdleMs: 100, metadataMaxAgeMs: 1_000 };
  return { simulation, kafka: new Kafka({ ...options, platform: { ...platform, network } }) };
}

describe.each(Object.entries(consumers))('poll with %s', (_, create) => {
  test('rejects if the TLS handshake fails at startup', async () => {
    const { simulation, kafka } = world(TLS_FAILED);
    const polled = simulation.complete<unknown>(create(kafka).poll({ timeoutMs: 5_000 }));
    await expect(polled).rejects.toMatchObject({ code: TLS_FAILED, message: expect.stringContaining(REASON) });
  });

  test('keeps retrying a refused connection', async () => {
    const { simulation, kafka } = world('ECONNREFUSED');
    await simulation.complete<unknown>(create(kafka).poll({ timeoutMs: 5_000 }));
    expect(simulation.timeMs).toBeGreaterThanOrEqual(5_000);
  });
});

test('a consumer that has reached the cluster keeps retrying a failed TLS handshake', async () => {
  const { simulation, kafka } = world(TLS_FAILED, 1);
  const broker = new FakeBroker(simulation.node('b').platform, 'b');
  const coordinator = { key: 'g', nodeId: 1, host: 'b', port: 9092, errorCode: 0, errorMessage: null };
  broker.handle(findCoordinatorApi, () => ({ coordinators: [coordinator] }));
  await simulation.complete(broker.listen());
  const consumer = kafka.consumer({ groupId: 'g' });
  let failures = 0;
  consumer.on('connectFailed', () => failures++);
  consumer.subscribe('t');
  await simulation.complete(consumer.poll({ timeoutMs: 20_000 }));
  expect(failures).toBeGreaterThan(3);
});

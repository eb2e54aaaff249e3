import { FakeBroker } from '@millrace/network-client/fake-broker';
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { clientParts, createProducer } from '../src/bundle.js';
import { Kafka } from '../src/index.js';

test('a tracer gets the cluster ID before the first message of a producer, with one request', async () => {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const { shared, cluster } = clientParts(new Kafka({ brokers: ['broker:9092'], logLevel: 0 }));
  const producer = createProducer({ ...shared, platform: simulation.node('app').platform }, {});
  const story = async () => {
    await producer.connect();
    expect(cluster.brokerPool.metadata).toBeNull();
    await Promise.all([cluster.refreshMetadataIfNecessary(), cluster.refreshMetadataIfNecessary()]);
  };
  await simulation.complete(broker.listen().then(story));
  expect([cluster.brokerPool.metadata, broker.seen.get('Metadata')]).toEqual([{ clusterId: 'fake' }, 1]);
});

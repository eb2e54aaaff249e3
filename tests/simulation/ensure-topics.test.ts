/** `ensureTopics` with topics that exist already. */
import { startBroker } from '@millrace/broker';
import { ChangeError, Kafka } from '@millrace/client';
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { warmUp } from './warm-up.js';

async function withCluster(story): Promise<void> {
  await warmUp();
  const simulation = new Simulation(1);
  const properties = {
    listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    'advertised.listeners': 'PLAINTEXT://broker:9092',
    'controller.quorum.bootstrap.servers': 'broker:9093',
    'log.dirs': '/data',
  };
  const { platform, logger } = simulation.node('client');
  const kafka = new Kafka({ bootstrapServers: 'broker:9092', platform });
  const started = startBroker({ platform: simulation.node('broker').platform, properties });
  await simulation.complete(started.then((broker) => story({ broker, admin: kafka.admin(), producer: kafka.producer(), logger })));
}

const events = { topic: 'events', partitions: 12, configs: { 'retention.ms': '-1' } };

test('rejects a topic that a producer has created, until the remedies of the error are applied', () =>
  withCluster(async ({ admin, producer }) => {
    await producer.send({ topic: 'events', value: 'lamp' });
    const error = await admin.ensureTopics([events, { topic: 'other' }]).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(ChangeError);
    expect(error.message).toContain("topic 'events' exists with 1 of 12 partitions and the default retention.ms=604800000 instead of -1");
    expect(error.results.map((result) => result.error?.name)).toEqual(['INVALID_PARTITIONS', undefined]);
    await expect(admin.ensureTopics([{ topic: 'events', assignments: [[1], [1]] }])).rejects.toThrow('1 of 2 partitions');
    await admin.ensureTopics([{ topic: 'events', partitions: 1, configs: { 'retention.ms': '604800000' } }]);

    await admin.createPartitions([{ topic: 'events', totalCount: 12 }]);
    await expect(admin.ensureTopics([events])).rejects.toMatchObject({ name: 'INVALID_CONFIG' });
    await admin.alterConfigs([{ type: 'topic', name: 'events', changes: [{ name: 'retention.ms', value: '-1' }] }]);
    await admin.ensureTopics([events]);
  }));

test('accepts more partitions, a value that was set on the topic, and another spelling of a default', () =>
  withCluster(async ({ admin }) => {
    await admin.createTopics([{ topic: 'events', partitions: 13, configs: { 'retention.ms': '5000' } }]);
    const configs = { ...events.configs, 'min.cleanable.dirty.ratio': '0.50', preallocate: 'FALSE', 'cleanup.policy': ' delete' };
    await expect(admin.ensureTopics([{ ...events, configs }])).resolves.toBeUndefined();
  }));

test('waits for a broker that does not know the topic yet', () =>
  withCluster(async ({ admin, broker }) => {
    await admin.createTopics([{ topic: 'events', partitions: 12 }]);
    broker.faults.inject({ api: 'DescribeConfigs', error: 'UNKNOWN_TOPIC_OR_PARTITION', times: 2 });
    await expect(admin.ensureTopics([events])).rejects.toMatchObject({ name: 'INVALID_CONFIG' });
  }));

test('warns if it may not read the settings', () =>
  withCluster(async ({ admin, broker, logger }) => {
    await admin.ensureTopics([events]);
    broker.faults.inject({ api: 'DescribeConfigs', error: 'TOPIC_AUTHORIZATION_FAILED' });
    await admin.ensureTopics([events]);
    expect(logger.lines).toContainEqual(expect.stringContaining('ensureTopics cannot check the settings of an existing topic'));
  }));

/** A new topic reaches the brokers one after the other. Whoever creates a topic and uses it at once may meet a broker that is late. */
import { Admin } from '@millrace/admin';
import { format, startNode } from '@millrace/broker';
import { memberProperties } from '@millrace/broker/internal';
import { loadBrokerConfig } from '@millrace/config';
import { startWorkerWithoutApi } from '@millrace/connect/internal';
import { Consumer } from '@millrace/consumer';
import type { Platform } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { describe, expect, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';
import { warmUp } from './warm-up.js';
import { pause } from './world.js';

const members = [
  ...[1, 2, 3].map((id) => ({ id, host: `broker-${id}`, brokerPort: 9092, controllerPort: null })),
  { id: 4, host: 'controller', brokerPort: null, controllerPort: 9093 },
];
const BOOTSTRAP_SERVERS = 'broker-1:9092,broker-2:9092,broker-3:9092';

interface Client {
  readonly bootstrapServers: string;
  readonly platform: Platform;
}

/** Broker 3 hears from the controller only for a moment in every two seconds. That is often enough to stay in the cluster. */
async function withLateBroker(seed: number, story: (client: Client) => Promise<void>): Promise<void> {
  await warmUp();
  const simulation = new Simulation(seed);
  const starts = members.map((member) => {
    const { platform } = simulation.node(member.host);
    const properties = { ...memberProperties(member, members), 'log.dirs': '/data', 'offsets.topic.num.partitions': '1' };
    const { config } = loadBrokerConfig({ properties, overrides: [] });
    format(platform, config, { clusterId: 'AAAAAAAAAAAAAAAAAAAAAA', initialVoters: 'none' });
    return startNode(platform, config, { preloadHandlers: true });
  });
  const nodes = await simulation.complete(Promise.all(starts));
  const { platform } = simulation.node('client');
  let isOver = false;
  const delay = async (): Promise<void> => {
    while (!isOver) {
      simulation.network.block('controller', 'broker-3');
      await pause(platform, 1_500);
      simulation.network.heal();
      await pause(platform, 500);
    }
  };
  await simulation.complete(
    Promise.all([delay(), story({ bootstrapServers: BOOTSTRAP_SERVERS, platform }).finally(() => (isOver = true))]),
  );
  for (const node of nodes) await simulation.complete(node.stop());
}

async function createTopic(client: Client, topic: string): Promise<void> {
  await using admin = new Admin(client);
  expect(await admin.createTopics([{ topic, partitions: 2, replicationFactor: 3 }])).toMatchObject([{ error: null }]);
}

describe.each([1, 2, 3, 4, 5, 6, 7, 8])('with a broker that is late, seed %i', (seed) => {
  test('a consumer finds the partitions of a new topic', () =>
    withLateBroker(seed, async (client) => {
      await using consumer = new Consumer({ ...client, allowAutoCreateTopics: false });
      for (const topic of ['a', 'b', 'c']) {
        await createTopic(client, topic);
        expect(await consumer.partitionsFor(topic)).toHaveLength(2);
      }
    }));

  test('a worker of Connect creates its topics and starts', () =>
    withLateBroker(seed, async ({ platform }) => {
      const properties = { ...workerProperties(BOOTSTRAP_SERVERS), 'exactly.once.source.support': 'enabled' };
      const worker = await startWorkerWithoutApi({ platform, properties });
      await worker.stop();
    }));
});

test('a consumer finds a topic that did not exist when it asked before', () =>
  withLateBroker(1, async (client) => {
    await using consumer = new Consumer({ ...client, allowAutoCreateTopics: false });
    await expect(consumer.partitionsFor('later')).rejects.toThrow("topic 'later' does not exist");
    await createTopic(client, 'later');
    await pause(client.platform, 3_000);
    expect(await consumer.partitionsFor('later')).toHaveLength(2);
  }));

/** Our clients on a cluster in memory, while one of its nodes dies and another one stops. */
import { startCluster } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';

const quiet = { logLevel: 'silent' } as const;

test('a producer with acks=all and a consumer group continue when the leader is killed, and when the next one stops', async () => {
  const cluster = await startCluster({ logLevel: 'silent' });
  const { bootstrapServers } = cluster;
  const producer = new Producer({ bootstrapServers, ...quiet });
  const consumer = new Consumer({ bootstrapServers, groupId: 'shipping', autoOffsetReset: 'earliest', ...quiet });
  const values = Array.from({ length: 60 }, (_, index) => `order ${index}`);
  const leader = () => {
    const { image } = cluster.nodes.find(({ running }) => running !== null)!.running!.node;
    return cluster.nodes[image.topicByName('orders')!.partitions[0]!.leader - 1]!;
  };
  try {
    consumer.subscribe('orders');
    const seen: (string | null)[] = [];
    const reading = (async () => {
      for await (const record of consumer) if (seen.push(record.valueText) === values.length) return;
    })();
    for (const [index, value] of values.entries()) {
      await producer.send({ topic: 'orders', value });
      if (index === 20) {
        const killed = leader();
        killed.kill();
        await producer.send({ topic: 'other', value });
        await killed.start();
      }
      if (index === 40) await leader().stop();
    }
    await reading;
    expect(seen).toEqual(values);
  } finally {
    await consumer.close();
    await producer.close();
    await cluster.stop();
  }
});

/** `consumer.run` with a real producer on an embedded broker: two members, a rebalance, and a dead-letter topic. */
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { Consumer, type ConsumerRecord } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { expect, test } from 'vitest';

test('two members process every record, and the one that fails reaches the dead-letter topic with its headers', async () => {
  const { bootstrapServers, stop } = await startBroker();
  const admin = new Admin({ bootstrapServers });
  await admin.createTopics([
    { topic: 'orders', partitions: 4 },
    { topic: 'orders.dead', partitions: 1 },
  ]);
  const producer = new Producer({ bootstrapServers });
  const ids = Array.from({ length: 200 }, (_, index) => `order-${index}`);
  await Promise.all(ids.map((id) => producer.send({ topic: 'orders', key: id, value: id, headers: { trace: `trace of ${id}` } })));

  const processed = new Set<string>();
  const start = (): { consumer: Consumer; ended: Promise<void> } => {
    const consumer = new Consumer({ bootstrapServers, groupId: 'billing', autoOffsetReset: 'earliest', heartbeatIntervalMs: 100 });
    consumer.subscribe('orders');
    const ended = consumer.run({
      partitionsConcurrentlyProcessed: 2,
      retries: 1,
      retryBackoffMs: 1,
      deadLetter: { topic: 'orders.dead', producer },
      eachMessage: ({ message }) => {
        if (message.valueText === 'order-77') throw new Error('no such customer');
        processed.add(message.valueText!);
      },
    });
    return { consumer, ended };
  };
  const members = [start(), start()];
  const letters = new Consumer({ bootstrapServers, autoOffsetReset: 'earliest' });
  letters.assign([{ topic: 'orders.dead', partition: 0 }]);
  let letter: ConsumerRecord | undefined;
  while (letter === undefined) letter = (await letters.poll({ timeoutMs: 100 })).records[0];
  await expect.poll(() => processed.size).toBe(199);
  for (const { consumer, ended } of members) {
    await consumer.close();
    await ended;
  }
  const headers = Object.fromEntries(letter.headers.map(({ key, value }) => [key, new TextDecoder().decode(value!)]));
  expect([letter.keyText, letter.valueText]).toEqual(['order-77', 'order-77']);
  expect(headers).toMatchObject({
    trace: 'trace of order-77',
    '__consumer.errors.topic': 'orders',
    '__consumer.errors.message': 'no such customer',
  });

  // Everything is committed: a member that comes later finds nothing to process.
  const offsets = await admin.listConsumerGroupOffsets('billing');
  expect(offsets.reduce((sum, { offset }) => sum + offset, 0)).toBe(200);
  await Promise.all([letters.close(), producer.close(), admin.close()]);
  await stop();
});

/** A file of its own, because the compressor stays loaded in a process. */
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { batchCodec } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';

test('compresses the first batch of the first topic with compression.type=zstd', async () => {
  const files = memoryFiles();
  const broker = await startBroker({ platform: { ...nodePlatform(), files }, directory: '/data', logLevel: 'silent' });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  await admin.createTopics([{ topic: 'orders' }]);
  await producer.send({ topic: 'orders', value: 'connects the producer' });
  await admin.alterConfigs([{ type: 'topic', name: 'orders', changes: [{ name: 'compression.type', value: 'zstd' }] }]);
  const size = files.readAll('/data/orders-0/00000000000000000000.log').length;
  await producer.send({ topic: 'orders', value: 'compressed' });
  expect(batchCodec(files.readAll('/data/orders-0/00000000000000000000.log'), size)).toBe(4);
  await Promise.all([admin.close(), producer.close()]);
  await broker.stop();
});

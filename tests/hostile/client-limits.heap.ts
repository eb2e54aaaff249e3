/** The consumer at its default limits. Only `small-heap.config.ts` runs this file. */
import { getHeapStatistics } from 'node:v8';
import { startBroker } from '@millrace/broker';
import { Admin, Consumer } from '@millrace/client';
import { ensureCodec, Reader, RecordBatchBuilder, ZSTD } from '@millrace/protocol/internal';
import { produceRequest, produceResponse } from '@millrace/protocol/messages/produce';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { MEBIBYTE } from './process-memory.js';
import { RawClient } from './raw-client.js';
import { requestFrame } from './requests.js';
import { times } from './small-heap.js';

let broker;
beforeAll(async () => {
  expect(getHeapStatistics().heap_size_limit).toBeLessThan(512 * MEBIBYTE);
  broker = await startBroker({ logLevel: 'silent' });
});
afterAll(() => broker.stop());

/** A consumer of a new topic that has the same batch in each partition. */
async function consumerOf(topic: string, partitions: number, batch: { codec: number; count: number; bytes: number }) {
  await using admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  await admin.createTopics([
    { topic, partitions, configs: { 'max.decompressed.message.bytes': '150000000', 'max.message.bytes': '50000000' } },
  ]);
  const [builder, value] = [new RecordBatchBuilder({ codec: batch.codec, maxBytes: 2e9 }), new Uint8Array(batch.bytes)];
  for (let index = 0; index < batch.count; index++) builder.append(Date.now(), null, value);
  const records = builder.build();
  const client = await RawClient.connect(broker.port);
  const topicData = [{ name: topic, partitionData: times(partitions, (index) => ({ index, records })) }];
  client.send(requestFrame(produceRequest, { acks: 1, timeoutMs: 60_000, topicData }, 9));
  const { responses } = produceResponse.decode(new Reader((await client.frame())!, 5), 9);
  expect(responses[0].partitionResponses.map(({ errorCode }) => errorCode)).toEqual(times(partitions, () => 0));
  client.destroy();
  const consumer = new Consumer({ bootstrapServers: broker.bootstrapServers, autoOffsetReset: 'earliest' });
  onTestFinished(() => consumer.close());
  consumer.assign(times(partitions, (partition) => ({ topic, partition })));
  return consumer;
}

async function countTo(consumer: Consumer, total: number): Promise<number> {
  let count = 0;
  while (count < total) count += [...(await consumer.poll({ timeoutMs: 1000 }))].length;
  return count;
}

test('a consumer reads a batch of up to 128 MiB after decompression', async () => {
  await ensureCodec(ZSTD);
  expect(await countTo(await consumerOf('below', 1, { codec: ZSTD, count: 134, bytes: 1e6 }), 134)).toBe(134);
  await expect(countTo(await consumerOf('above', 1, { codec: ZSTD, count: 135, bytes: 1e6 }), 1)).rejects.toThrow(String(128 * MEBIBYTE));
});

test('a consumer fetches 50 MiB of the smallest records ahead', async () => {
  expect(await countTo(await consumerOf('tiny', 60, { codec: 0, count: 100_000, bytes: 1 }), 6e6)).toBe(6e6);
});

test('a consumer reads a compressed batch of millions of records', async () => {
  await ensureCodec(ZSTD);
  expect(await countTo(await consumerOf('dense', 1, { codec: ZSTD, count: 3e6, bytes: 1 }), 3e6)).toBe(3e6);
});

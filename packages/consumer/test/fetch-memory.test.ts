import { RecordBatchBuilder } from '@millrace/protocol';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { expect, test } from 'vitest';
import { GroupWorld, TOPIC_ID } from './group-world.js';

const PARTITIONS = 60;
const VALUE_BYTES = 1_000;
const limits = { fetchMaxBytes: 20_000, maxPartitionFetchBytes: 2_500 };

/** Each partition has a backlog without end. The broker fills a response in the order of the request. */
function backlog(options = {}) {
  const world = new GroupWorld(1, PARTITIONS);
  const counts = { fetched: 0 };
  world.broker.handle(fetchApi, ({ topics, maxBytes }) => {
    let left = maxBytes!;
    const partitions = topics[0]!.partitions.map(({ partition, fetchOffset }) => {
      const builder = new RecordBatchBuilder({ baseOffset: fetchOffset });
      for (let count = 0; count < 2; count++) builder.append(1, null, new Uint8Array(VALUE_BYTES));
      const batch = builder.build().slice();
      const fits = left === maxBytes || batch.length <= left;
      if (fits) [left, counts.fetched] = [left - batch.length, counts.fetched + 2];
      return { partitionIndex: partition, errorCode: 0, highWatermark: 1e9, abortedTransactions: null, records: fits ? batch : null };
    });
    return { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [{ topicId: TOPIC_ID, partitions }] };
  });
  const consumer = world.consumer({ ...limits, ...options });
  consumer.subscribe('t');
  return { world, consumer, counts };
}

test.each(['run', 'poll'])('%s has at most fetchMaxBytes ahead, and every partition gets its turn', async (way) => {
  const { world, consumer, counts } = backlog();
  const seen: number[] = [];
  let mostAhead = 0;
  const handle = async ({ partition }: { partition: number }): Promise<void> => {
    await world.wait(50);
    seen.push(partition);
    mostAhead = Math.max(mostAhead, counts.fetched - seen.length);
    if (seen.length === 3 * PARTITIONS) void consumer.stop();
  };
  await world.run(async () => {
    if (way === 'run') await consumer.run({ eachMessage: handle });
    while (seen.length < 3 * PARTITIONS) for (const record of await pollProcessed(consumer, { maxRecords: 1 })) await handle(record);
  });
  expect(mostAhead * VALUE_BYTES).toBeLessThanOrEqual(limits.fetchMaxBytes);
  expect(mostAhead * VALUE_BYTES).toBeGreaterThan(limits.fetchMaxBytes / 2);
  expect(new Set(seen).size).toBe(PARTITIONS);
});

test('paused partitions do not keep the memory from the others, and lose no record', async () => {
  const { world, consumer } = backlog();
  await world.run(async () => {
    while (consumer.paused().length < PARTITIONS) consumer.pause((await pollProcessed(consumer, { maxRecords: 1 })).records);
    consumer.resume([{ topic: 't', partition: 0 }]);
    expect((await pollProcessed(consumer)).records[0]).toMatchObject({ partition: 0, offset: 1 });
  });
});

test('calls that hang do not keep the memory from the other partitions', async () => {
  const { world, consumer } = backlog();
  const seen = new Set<number>();
  await world.run(() =>
    consumer.run({
      partitionsConcurrentlyProcessed: 20,
      stopTimeoutMs: 0,
      eachMessage: ({ partition }) => {
        if (seen.add(partition).size === PARTITIONS) void consumer.stop();
        return partition % 4 === 0 ? new Promise(() => {}) : undefined;
      },
    }),
  );
  expect(seen.size).toBe(PARTITIONS);
});

test.each([
  { maxRecords: 1, fetchMaxBytes: 1_000_000 },
  { maxRecords: 3, fetchMaxBytes: 1_000_000 },
  { maxRecords: 500, fetchMaxBytes: 20_000 },
])('every partition gets its turn if all are paused while records are processed: %j', async ({ maxRecords, fetchMaxBytes }) => {
  const { world, consumer } = backlog({ fetchMaxBytes });
  const seen: number[] = [];
  await world.run(async () => {
    while (seen.length < 4 * PARTITIONS) {
      for (const { partition } of await pollProcessed(consumer, { maxRecords })) seen.push(partition);
      consumer.pause(consumer.assignment());
      await pollProcessed(consumer, { timeoutMs: 200 });
      consumer.resume(consumer.assignment());
    }
  });
  expect(new Set(seen).size).toBe(PARTITIONS);
});

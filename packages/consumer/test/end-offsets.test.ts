import { RecordBatchBuilder } from '@millrace/protocol';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { expect, test } from 'vitest';
import { GroupWorld, TOPIC_ID } from './group-world.js';

/** Each batch is the list of the offsets that compaction has left in it. */
function serve(world: GroupWorld, log: number[][]): void {
  world.broker.handle(fetchApi, async ({ topics }) => {
    await world.wait(10);
    const { fetchOffset } = topics[0]!.partitions[0]!;
    const batches = log
      .filter((offsets) => offsets.at(-1)! >= fetchOffset)
      .map((offsets) => {
        const builder = new RecordBatchBuilder({ baseOffset: offsets[0]! });
        for (const offset of offsets) builder.append(1, null, Buffer.from(String(offset)));
        return builder.build().slice();
      });
    const ends = { highWatermark: 100, lastStableOffset: 100, logStartOffset: 0 };
    const partitions = [{ partitionIndex: 0, errorCode: 0, ...ends, abortedTransactions: null, records: Buffer.concat(batches) }];
    return { throttleTimeMs: 0, errorCode: 0, sessionId: 0, responses: [{ topicId: TOPIC_ID, partitions }] };
  });
}

test.each([
  { end: 0, log: [[0, 1]], processed: [] },
  { end: 2, log: [[0, 1], [2]], processed: [0, 1] },
  { end: 50, log: [[3, 4], [49], [50]], processed: [3, 4, 49] },
  { end: 50, log: [[3, 4], [70]], processed: [3, 4] },
  { end: 50, log: [[70]], processed: [] },
])('stopAtEnd processes and commits exactly the offsets before the end: %j', async ({ end, log, processed }) => {
  const world = new GroupWorld(1, 1);
  world.end = end;
  serve(world, log);
  const consumer = world.consumer();
  consumer.subscribe('t');
  const offsets: number[] = [];
  await world.run(() => consumer.run({ stopAtEnd: true, eachMessage: ({ message }) => void offsets.push(message.offset) }));
  expect(offsets).toEqual(processed);
  expect(world.commits.at(-1)!.offset).toBe(end);
});

test('stopAtEnd is refused where the end cannot be known', async () => {
  const consumer = new GroupWorld(1, 1).consumer({ groupProtocol: 'consumer' });
  const options = { stopAtEnd: true, eachMessage() {} };
  const retries = { retryTopics: [{ topic: 'retry', delayMs: 1 }], deadLetter: { topic: 'dead', producer: async () => {} } };
  consumer.subscribe('t');
  await expect(consumer.run({ ...options, stopAtEnd: 'yes' })).rejects.toThrow('expected true or false');
  await expect(consumer.run({ ...options, ...retries })).rejects.toThrow('run: stopAtEnd cannot be used with retryTopics');
  await consumer.unsubscribe();
  consumer.subscribe({ pattern: 't.*' });
  await expect(consumer.run(options)).rejects.toThrow('run: stopAtEnd needs topics by name or a RegExp');
});

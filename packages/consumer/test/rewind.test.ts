/** `rewind` never skips a record, whatever its argument and the state of the partition. */
import { expect, test } from 'vitest';
import type { Consumer, ConsumerRecord } from '../src/index.js';
import { consumerStream } from '../src/node-streams.js';
import { GroupWorld } from './group-world.js';

const at = { topic: 't', partition: 0 };
const poll = (consumer: Consumer) => consumer.poll({ timeoutMs: 10_000 });

/** Each story gets the records 0 to 9 of an earlier poll, and starts at offset 0. */
test.each<[string, number, (consumer: Consumer, old: readonly ConsumerRecord[]) => Promise<unknown>]>([
  [
    'a list that is not in order',
    3,
    async (consumer) => {
      const { records } = await poll(consumer);
      consumer.rewind([records[7], records[3], records[5]]);
    },
  ],
  [
    'an earlier rewind',
    3,
    async (consumer) => {
      for (const record of await poll(consumer)) if (record.offset >= 3) consumer.rewind([record]);
    },
  ],
  [
    'a for await loop that has fetched ahead',
    3,
    async (consumer, old) => {
      for await (const { offset } of consumer) {
        if (offset === 2) consumer.rewind([old[7]]);
        if (offset <= 2) continue;
        consumer.rewind([old[offset]]);
        break;
      }
    },
  ],
  [
    'a loop over a poll that has ended early',
    3,
    async (consumer, old) => {
      for (const { offset } of await poll(consumer)) if (offset === 2) break;
      consumer.rewind([old[7]]);
    },
  ],
  ['seekToBeginning', 0, async (consumer, old) => [consumer.seekToBeginning([at]), consumer.rewind([old[7]])]],
  ['seekToEnd', 3, async (consumer, old) => [consumer.seekToEnd([at]), consumer.rewind([old[3]]), consumer.rewind([old[7]])]],
  ['a later seek', 9, async (consumer, old) => [consumer.seekToEnd([at]), consumer.rewind([old[3]]), consumer.seek(at, 9)]],
  [
    'a new assignment whose offset is not looked up yet',
    0,
    async (consumer, old) => [consumer.assign([]), consumer.assign([at]), consumer.rewind([old[7]])],
  ],
  [
    'a stream with unprocessed records',
    2,
    async (consumer, old) => {
      const stream = consumerStream(consumer);
      for await (const record of stream as AsyncIterable<ConsumerRecord>) {
        if (record.offset < 2) stream.processed(record);
        if (record.offset < 8) continue;
        consumer.rewind([old[7]]);
        break;
      }
    },
  ],
  [
    'a handler of an earlier record',
    3,
    (consumer, old) =>
      consumer.run({
        eachMessage({ message }) {
          if (message.offset !== 2) return;
          consumer.rewind([old[7]]);
          void consumer.stop();
        },
      }),
  ],
  [
    'a handler of that record',
    2,
    (consumer) =>
      consumer.run({
        eachMessage({ message }) {
          if (message.offset !== 2) return;
          consumer.rewind([message]);
          void consumer.stop();
        },
      }),
  ],
  [
    'a batch handler that fails afterwards',
    0,
    (consumer) =>
      consumer.run({
        eachBatch({ messages }) {
          consumer.rewind(messages.slice(7));
          void consumer.stop();
          throw new Error('down');
        },
      }),
  ],
  [
    'a batch handler that returns',
    7,
    (consumer) =>
      consumer.run({
        eachBatch({ messages }) {
          consumer.rewind(messages.slice(7));
          void consumer.stop();
        },
      }),
  ],
])('with %s, the next poll begins at offset %i', async (_, offset, story) => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer();
  consumer.assign([at]);
  await world.run(async () => {
    const old = (await poll(consumer)).records;
    consumer.rewind(old);
    await story(consumer, old);
    await consumer.commit();
    expect(world.commits.filter((commit) => commit.offset > offset)).toEqual([]);
    let next: ConsumerRecord | undefined;
    // The wakeup of a stop can end the first poll.
    while (next === undefined) [next] = await poll(consumer);
    expect(next.offset).toBe(offset);
  });
});

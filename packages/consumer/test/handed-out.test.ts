/** Only processed records are committed, in every way of reading. */
import { memoryLogger } from '@millrace/platform/memory';
import { expect, test } from 'vitest';
import type { Consumer } from '../src/index.js';
import { GroupWorld } from './group-world.js';

const at = { topic: 't', partition: 0 };
const down = new Error('down');

function failAt3({ offset }: { offset: number }): void {
  if (offset === 3) throw down;
}

async function committedAfter(read: (consumer: Consumer, world: GroupWorld) => Promise<unknown>, options = {}): Promise<number> {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer(options);
  consumer.subscribe('t');
  await world.run(async () => {
    await read(consumer, world).catch((error: unknown) => expect(error).toBe(down));
    await consumer.close();
  });
  return world.commits.at(-1)?.offset ?? 0;
}

const poll = (consumer: Consumer) => consumer.poll({ timeoutMs: 10_000 });

test.each<[string, number, (consumer: Consumer, world: GroupWorld) => Promise<unknown>]>([
  [
    'a for await loop that throws',
    3,
    async (consumer) => {
      for await (const record of consumer) failAt3(record);
    },
  ],
  [
    'a for await loop that throws, and unsubscribe',
    3,
    async (consumer) => {
      try {
        for await (const record of consumer) failAt3(record);
      } finally {
        await consumer.unsubscribe();
      }
    },
  ],
  [
    'break',
    3,
    async (consumer) => {
      for await (const { offset } of consumer) if (offset === 3) break;
    },
  ],
  [
    'break and commit',
    4,
    async (consumer) => {
      for await (const { offset } of consumer) if (offset === 3) break;
      await consumer.commit();
    },
  ],
  [
    'close while the body of a loop succeeds',
    4,
    async (consumer, world) => {
      for await (const { offset } of consumer) {
        if (offset === 3) void consumer.close();
        await world.wait(100);
      }
    },
  ],
  [
    'close while the body of a loop fails',
    3,
    async (consumer, world) => {
      for await (const record of consumer) {
        if (record.offset === 3) void consumer.close();
        await world.wait(100);
        failAt3(record);
      }
    },
  ],
  [
    'a loop over polled records that throws',
    3,
    async (consumer) => {
      for (const record of await poll(consumer)) failAt3(record);
    },
  ],
  ['a loop over polled records that ends', 10, async (consumer) => [...(await poll(consumer))]],
  ['a poll whose list was taken', 10, async (consumer) => (await poll(consumer)).records],
  ['a poll that nobody looked at', 10, async (consumer) => [await poll(consumer), await poll(consumer)]],
  ['a seek after a poll that nobody looked at', 50, async (consumer) => [await poll(consumer), consumer.seek(at, 50)]],
  [
    'a failed reader that buffers, while it waits for more',
    0,
    async (consumer, world) => {
      const loop = consumer[Symbol.asyncIterator]();
      for (let count = 0; count < world.end; count++) await loop.next();
      const waiting = loop.next();
      await world.wait(6_000);
      expect(world.commits.at(-1)?.offset).toBe(world.end);
      await Promise.all([loop.throw(down), waiting]);
    },
  ],
])('after %s, close commits offset %i', async (_, offset, read) => {
  expect(await committedAfter(read)).toBe(offset);
});

test('a listener that commits during close leaves out the record that failed', async () => {
  let own: Consumer;
  const rebalanceListener = { onRevoked: () => own.commit() };
  const read = async (consumer: Consumer): Promise<void> => {
    for await (const record of (own = consumer)) failAt3(record);
  };
  expect(await committedAfter(read, { enableAutoCommit: false, rebalanceListener })).toBe(3);
});

test('a second loop goes on after the last record with one warning, or repeats it after rewind', async () => {
  const world = new GroupWorld(2, 1);
  const logger = memoryLogger(world.simulation.node('client').platform.clock);
  const consumer = world.consumer({ logger });
  consumer.subscribe('t');
  const next = async () => {
    for await (const record of consumer) return record;
    throw new Error('closed');
  };
  await world.run(async () => {
    consumer.rewind([await next()]);
    expect((await next()).offset).toBe(0);
    expect(logger.lines).toEqual([]);
    expect([(await next()).offset, (await next()).offset]).toEqual([1, 2]);
    expect(logger.lines).toEqual([expect.stringContaining('t-0: a loop ended early at offset 0')]);
  });
});

test('a slow loop stays in its group, commits, and gets no more records of a partition that it lost', async () => {
  const world = new GroupWorld(3, 2);
  const consumer = world.consumer({ maxPollIntervalMs: 3_000, heartbeatIntervalMs: 200, autoCommitIntervalMs: 0 });
  consumer.subscribe('t');
  await world.run(async () => {
    const seen: string[] = [];
    for await (const { partition, offset } of consumer) {
      seen.push(`${partition}@${offset}`);
      if (partition === 1) break;
      await world.wait(1_000);
      if (offset !== 4) continue;
      expect(world.commits.findLast((commit) => commit.partition === 0)?.offset).toBe(4);
      world.assignment = [{ topic: 't', partition: 1 }];
      world.isRebalancing = true;
    }
    expect(seen).toEqual(['0@0', '0@1', '0@2', '0@3', '0@4', '0@5', '0@6', '1@0']);
    expect(world.commits.findLast((commit) => commit.partition === 0)?.offset).toBe(7);
    expect(world.broker.seen.get('LeaveGroup')).toBeUndefined();
  });
});

test('a slow loop commits as it goes, also with a long maxPollIntervalMs', async () => {
  const world = new GroupWorld(3, 1);
  const consumer = world.consumer({ maxPollIntervalMs: 300_000, autoCommitIntervalMs: 100 });
  consumer.subscribe('t');
  await world.run(async () => {
    for await (const { offset } of consumer) {
      await world.wait(1_500);
      if (offset < 4) continue;
      expect(world.commits.at(-1)?.offset).toBe(4);
      break;
    }
  });
});

test('pause in a loop holds back the records that were polled already', async () => {
  const world = new GroupWorld(4, 1);
  const consumer = world.consumer();
  consumer.subscribe('t');
  await world.run(async () => {
    const loop = consumer.records();
    await loop.next();
    consumer.pause([at]);
    const next = loop.next();
    expect(await Promise.race([next, world.wait(5_000)])).toBeUndefined();
    consumer.resume([at]);
    expect((await next).value?.offset).toBe(1);
  });
});

test('assign commits the partitions that it gives up', async () => {
  const world = new GroupWorld(5, 2);
  const consumer = world.consumer();
  consumer.assign([at]);
  await world.run(async () => {
    expect([...(await poll(consumer))]).toHaveLength(10);
    consumer.assign([{ topic: 't', partition: 1 }]);
    await consumer.close();
  });
  expect(world.commits).toEqual([{ partition: 0, offset: 10, generation: -1 }]);
});

/** Only processed records are committed, in every way of reading. */
import { memoryLogger } from '@millrace/platform/memory';
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { describe, expect, test } from 'vitest';
import type { Consumer, ConsumerRecord, ConsumerRecords } from '../src/index.js';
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
    0,
    async (consumer) => {
      for (const record of await poll(consumer)) failAt3(record);
    },
  ],
  ['a loop that collects polled records', 0, async (consumer) => [...(await poll(consumer))]],
  ['a poll and processed', 10, async (consumer) => consumer.processed(await poll(consumer))],
  ['a list and processed', 10, async (consumer) => consumer.processed((await poll(consumer)).records)],
  [
    'processed for all records but one',
    3,
    async (consumer) => consumer.processed((await poll(consumer)).records.filter(({ offset }) => offset !== 3).toReversed()),
  ],
  [
    'a break and processed',
    4,
    async (consumer) => {
      const polled = await poll(consumer);
      for (const { offset } of polled) if (offset === 3) break;
      consumer.processed(polled);
    },
  ],
  [
    'rewind and processed',
    3,
    async (consumer) => {
      const polled = await poll(consumer);
      consumer.rewind([polled.records[3]]);
      consumer.processed(polled);
    },
  ],
  [
    'processed for an earlier poll of the same records',
    0,
    async (consumer) => {
      const first = await poll(consumer);
      consumer.rewind(first);
      await poll(consumer);
      consumer.processed(first);
    },
  ],
  [
    'a break in for await, and processed',
    4,
    async (consumer) => {
      for await (const record of consumer) if (record.offset === 3) return consumer.processed([record]);
    },
  ],
  ['a poll whose list was taken', 0, async (consumer) => (await poll(consumer)).records],
  ['a poll whose list of one partition was taken', 0, async (consumer) => (await poll(consumer)).of('t', 0)],
  ['a list and commit', 10, async (consumer) => [(await poll(consumer)).records, await consumer.commit()]],
  ['a list and a commit of a part', 6, async (consumer) => [(await poll(consumer)).records, await consumer.commit([{ ...at, offset: 6 }])]],
  [
    'a second loop that ends early, a list, and commit',
    1,
    async (consumer) => {
      const polled = await poll(consumer);
      expect([...polled]).toHaveLength(10);
      const [first] = polled;
      expect([first.offset, polled.records.length]).toEqual([0, 10]);
      await consumer.commit();
    },
  ],
  [
    'a look at the first record, and processed for the list',
    10,
    async (consumer) => {
      const polled = await poll(consumer);
      const [first] = polled;
      expect(first.offset).toBe(0);
      consumer.processed(polled.records);
    },
  ],
  [
    'a loop over polled records that commits before its break',
    4,
    async (consumer) => {
      const polled = await poll(consumer);
      expect(polled.records).toHaveLength(10);
      for (const { offset } of polled) {
        await consumer.commit();
        if (offset === 3) break;
      }
    },
  ],
  [
    'a loop over polled records that commits and then throws',
    3,
    async (consumer) => {
      for (const record of await poll(consumer)) {
        failAt3(record);
        await consumer.commit();
      }
    },
  ],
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

/** Each ends at this offset of the first partition, and returns its last record. */
const loopsUntil = {
  async 'for await'(consumer: Consumer, offset: number) {
    for await (const record of consumer) if (record.offset === offset) return record;
    throw new Error('closed');
  },
  async poll(consumer: Consumer, offset: number) {
    for (const record of await poll(consumer)) if (record.offset === offset) return record;
    throw new Error('not polled');
  },
};

describe.each([
  ['for await', 3, true],
  ['for await', 3, false],
  ['poll', 0, true],
  ['poll', 3, true],
  ['poll', 3, false],
  ['poll', 9, true],
] as const)('after a loop over %s has ended at offset %i, with enableAutoCommit: %s,', (way, offset, enableAutoCommit) => {
  test.each<[string, number, (consumer: Consumer, record: ConsumerRecord) => unknown]>([
    ['commit', offset + 1, (consumer) => consumer.commit()],
    ['a commit of its offset', offset + 1, (consumer) => consumer.commit([{ ...at, offset: offset + 1 }])],
    ['rewind', offset, (consumer, record) => consumer.rewind([record])],
    ['seek', 1, (consumer) => consumer.seek(at, 1)],
  ])('reading on is refused until %s, and then goes on at offset %i', async (_, next, settle) => {
    const world = new GroupWorld(2, 2);
    const consumer = world.consumer({ enableAutoCommit });
    consumer.subscribe('t');
    await world.run(async () => {
      const record = await loopsUntil[way](consumer, offset);
      await consumer.commit([{ ...at, offset }]);
      const refusal = new RegExp(`(not finished|not settled, beginning at) offset ${offset} of t-0.*commit.*rewind\\(`, 's');
      for (const read of [() => poll(consumer), () => consumer.records().next(), () => consumer.run({ eachMessage() {} })])
        await expect(read()).rejects.toSatisfy((error: Error) => error instanceof TypeError && refusal.test(error.message));
      await settle(consumer, record);
      expect(await consumer.position(at)).toBe(next);
      const first = new Map<number, number>();
      while (first.size < 2)
        for (const one of await pollProcessed(consumer)) if (!first.has(one.partition)) first.set(one.partition, one.offset);
      expect([first.get(0), first.get(1)]).toEqual([next, 0]);
    });
  });
});

test.each<[string, number, (consumer: Consumer, polled: ConsumerRecords) => unknown]>([
  ['processed', 10, (consumer, polled) => consumer.processed(polled)],
  ['commit', 10, (consumer) => consumer.commit()],
  ['rewind', 0, (consumer, polled) => consumer.rewind(polled)],
])('a poll is refused, and the consumer is not healthy, until %s has settled the last one', async (_, next, settle) => {
  const world = new GroupWorld(2, 1);
  const consumer = world.consumer();
  consumer.subscribe('t');
  const problems = async () => (await consumer.health()).problemCodes;
  await world.run(async () => {
    const polled = await poll(consumer);
    expect([...polled]).toHaveLength(10);
    expect(await problems()).toEqual([]);
    await expect(poll(consumer)).rejects.toThrow(/offset 0 of t-0.*consumer\.processed\(records\).*rewind.*enableAutoCommit: false/s);
    expect(await problems()).toEqual(['RECORD_STUCK']);
    await settle(consumer, polled);
    expect(await problems()).toEqual([]);
    expect((await poll(consumer)).records[0].offset).toBe(next);
  });
});

test('with manual commits, a program collects several polls', async () => {
  const read = async (consumer: Consumer) => [[...(await poll(consumer))], [...(await poll(consumer))], await consumer.commit()];
  expect(await committedAfter(read, { enableAutoCommit: false })).toBe(20);
});

test('consumedOffsets leaves out what a loop has not reached, also after a poll in its body', async () => {
  const read = async (consumer: Consumer): Promise<void> => {
    const polled = await poll(consumer);
    consumer.pause([at]);
    for (const { offset } of polled) {
      await consumer.poll({ timeoutMs: 0 });
      expect(consumer.consumedOffsets()).toMatchObject([{ offset: offset + 1 }]);
    }
  };
  expect(await committedAfter(read, { enableAutoCommit: false })).toBe(0);
});

test('a listener that commits during unsubscribe leaves out a poll that is not settled', async () => {
  let own: Consumer;
  const read = async (consumer: Consumer) => [[...(await poll((own = consumer)))], await consumer.unsubscribe()];
  expect(await committedAfter(read, { rebalanceListener: { onRevoked: () => own.commit() } })).toBe(0);
});

test.each([undefined, 7, { offset: 3 }, ['text']])('processed rejects %j', (records) => {
  expect(() => new GroupWorld(1, 1).consumer().processed(records as never)).toThrow('processed: expected the result of poll');
});

test('a loop that catches the refusal lets time pass', async () => {
  const world = new GroupWorld(2, 1);
  const consumer = world.consumer();
  consumer.subscribe('t');
  await world.run(async () => {
    await loopsUntil.poll(consumer, 3);
    const beforeMs = world.simulation.timeMs;
    await expect(poll(consumer)).rejects.toThrow(TypeError);
    expect(world.simulation.timeMs - beforeMs).toBeGreaterThan(99);
  });
});

test('a consumer without a group goes on after the last record of its loop', async () => {
  const world = new GroupWorld(2, 1);
  const consumer = world.consumer({ groupId: undefined });
  consumer.assign([at]);
  consumer.seek(at, 0);
  await world.run(async () => {
    const [first] = await poll(consumer);
    const [second] = await poll(consumer);
    expect([first.offset, second.offset]).toEqual([0, 1]);
  });
});

test('a loop may poll in its body only with manual commits', async () => {
  const read = async (consumer: Consumer): Promise<void> => {
    const polled = await poll(consumer);
    consumer.pause([at]);
    for (const { offset } of polled) expect((await consumer.poll({ timeoutMs: 0 })).count, `at ${offset}`).toBe(0);
    await consumer.commit();
  };
  expect(await committedAfter(read, { enableAutoCommit: false })).toBe(10);
  expect(await committedAfter((consumer) => expect(read(consumer)).rejects.toThrow('not settled'))).toBe(0);
});

test('close warns of a poll that is not settled', async () => {
  const world = new GroupWorld(2, 1);
  const logger = memoryLogger(world.simulation.node('client').platform.clock);
  const consumer = world.consumer({ logger });
  consumer.subscribe('t');
  await world.run(async () => [(await poll(consumer)).records, await consumer.close()]);
  expect(logger.lines).toContainEqual(expect.stringContaining('t-0: the last poll is not settled'));
});

test('origin is a plain object with four members', async () => {
  await committedAfter(async (consumer) => {
    const seen = [];
    await consumer.run({ eachMessage: (given) => void (seen.push(given), consumer.stop()) });
    const [{ origin, message }] = seen;
    expect(origin).toStrictEqual({ topic: 't', partition: 0, offset: 0, timestamp: message.timestamp });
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
    expect([...(await pollProcessed(consumer, { timeoutMs: 10_000 }))]).toHaveLength(10);
    consumer.assign([{ topic: 't', partition: 1 }]);
    await consumer.close();
  });
  expect(world.commits).toEqual([{ partition: 0, offset: 10, generation: -1 }]);
});

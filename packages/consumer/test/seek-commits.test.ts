/** A seek to the start or the end has no offset until its lookup ends. Commits must wait for that. */
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import type { Consumer, ConsumerOptions } from '../src/index.js';
import { GroupWorld } from './group-world.js';

const manual = { enableAutoCommit: false };
const [first, second] = [0, 1].map((partition) => ({ topic: 't', partition }));

/** The group is at offset 50 of two partitions with 100 records each. Returns its offsets after the story. */
async function offsetsAfter(options: Partial<ConsumerOptions>, story: (consumer: Consumer, world: GroupWorld) => Promise<unknown>) {
  const world = new GroupWorld(1, 2);
  world.keepsCommits = true;
  world.commits.push(...[0, 1].map((partition) => ({ partition, offset: 50, generation: 0 })));
  const consumer = world.consumer(options);
  consumer.subscribe('t');
  await world.run(async () => {
    consumer.rewind(await consumer.poll({ timeoutMs: 10_000, maxRecords: 1 }));
    await story(consumer, world);
  });
  return [0, 1].map((partition) => world.commits.findLast((commit) => commit.partition === partition)!.offset);
}

test.each([
  ['seekToEnd', 'commit', 100],
  ['seekToEnd', 'close', 100],
  ['seekToEnd', 'unsubscribe', 100],
  ['seekToBeginning', 'commit', 0],
  ['seekToBeginning', 'close', 0],
] as const)('after %s, %s commits the new offsets', async (seek, end, offset) => {
  const offsets = await offsetsAfter({}, (consumer) => {
    consumer[seek]();
    return consumer[end]();
  });
  expect(offsets).toEqual([offset, offset]);
});

test('a rebalance commits the seek of a partition that it takes away', async () => {
  const offsets = await offsetsAfter({}, async (consumer, world) => {
    consumer.pause([first, second]);
    world.assignment = [first];
    world.isRebalancing = true;
    while (consumer.assignment().length > 1) {
      consumer.seek(second, 50);
      consumer.seekToEnd([second]);
      await consumer.poll({ timeoutMs: 0 });
      await world.wait(1_000);
    }
  });
  expect(offsets).toEqual([50, 100]);
});

test('assign commits the seek of a partition that it drops', async () => {
  const offsets = await offsetsAfter({}, async (consumer) => {
    await consumer.unsubscribe();
    consumer.assign([first, second]);
    consumer.seekToEnd([second]);
    consumer.assign([first]);
    await consumer.close();
  });
  expect(offsets).toEqual([50, 100]);
});

test.each([
  ['commit', manual],
  ['stop', {}],
] as const)('a handler can seek to the end and call %s', async (end, options) => {
  const offsets = await offsetsAfter(options, (consumer) =>
    consumer.run({
      async eachMessage() {
        consumer.seekToEnd();
        if (end === 'commit') await consumer.commit();
        void consumer.stop();
      },
    }),
  );
  expect(offsets).toEqual([100, 100]);
});

test('a commit that waits for a seek keeps its place among the commits', async () => {
  const offsets = await offsetsAfter(manual, (consumer) => {
    consumer.seekToEnd();
    void consumer.commit();
    void consumer.commit([{ ...first, offset: 70 }]);
    return consumer.close();
  });
  expect(offsets).toEqual([70, 100]);
});

test('a commit that waits for a seek leaves out the records that are polled meanwhile', async () => {
  const offsets = await offsetsAfter(manual, async (consumer, world) => {
    world.listErrors.set(1, ErrorCode.LEADER_NOT_AVAILABLE);
    consumer.seekToBeginning();
    const committed = consumer.commit();
    for (let count = 0; count < 30;) count += (await consumer.poll()).count;
    world.listErrors.clear();
    await committed;
  });
  expect(offsets).toEqual([0, 0]);
});

test('commit rejects if a seek finds no offset, and commits the other partitions', async () => {
  const offsets = await offsetsAfter({ ...manual, defaultApiTimeoutMs: 5_000 }, async (consumer, world) => {
    world.listErrors.set(1, ErrorCode.LEADER_NOT_AVAILABLE);
    consumer.seekToEnd();
    await expect(consumer.commit()).rejects.toThrow('t-1');
  });
  expect(offsets).toEqual([100, 50]);
});

test('close warns if a seek finds no offset, and commits the other partitions', async () => {
  const offsets = await offsetsAfter({}, async (consumer, world) => {
    world.listErrors.set(1, ErrorCode.LEADER_NOT_AVAILABLE);
    consumer.seekToEnd();
    await consumer.close();
    expect(world.members.size).toBe(0);
    expect(world.simulation.node('client').logger.lines).toContainEqual(expect.stringContaining('t-1: the seek is not committed'));
  });
  expect(offsets).toEqual([100, 50]);
});

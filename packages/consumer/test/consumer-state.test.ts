/** What a consumer reports of its own state, and the calls that change it. */
import { pollProcessed } from '@millrace/tests/settings/poll-processed.js';
import { expect, test } from 'vitest';
import { GroupWorld, partitionsOf, pollUntil } from './group-world.js';

const partition = { topic: 't', partition: 0 };

test('the lag is unknown before the first fetch, and then the distance to the end', async () => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer();
  consumer.assign([partition]);
  await world.run(async () => {
    expect(consumer.lag(partition)).toBeNull();
    await pollProcessed(consumer, { timeoutMs: 5_000, maxRecords: 3 });
    expect(consumer.lag(partition)).toBe(97);
    consumer.seek(partition, 200);
    expect(consumer.lag(partition) ?? 0).toBe(0);
  });
});

test('assign commits and forgets the partitions that it leaves out, and keeps the positions of the others', async () => {
  const world = new GroupWorld(1, 2);
  world.end = 4;
  const other = { ...partition, partition: 1 };
  const consumer = world.consumer({ autoCommitIntervalMs: 600_000 });
  consumer.assign([partition, other]);
  await world.run(async () => {
    for (let count = 0; count < 8;) count += (await pollProcessed(consumer, { timeoutMs: 100 })).records.length;
    await pollProcessed(consumer, { timeoutMs: 100 });
    consumer.assign([other]);
    await world.wait(1_000);
    expect(partitionsOf(consumer)).toEqual([1]);
    expect(await consumer.position(other)).toBe(4);
    expect(world.commits).toContainEqual({ partition: 0, offset: 4, generation: -1 });
    await consumer.unsubscribe();
    expect(consumer.assignment()).toEqual([]);
  });
});

test('enforceRebalance joins again, and unsubscribe leaves the group', async () => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer();
  consumer.subscribe('t');
  await world.run(async () => {
    await pollUntil(consumer, () => consumer.assignment().length > 0);
    consumer.enforceRebalance();
    await pollUntil(consumer, () => world.generation === 2);
    await consumer.unsubscribe();
    expect([consumer.assignment(), world.members.size]).toEqual([[], 0]);
  });
});

test('is healthy only as a member that reads', async () => {
  const world = new GroupWorld(1, 1);
  const consumer = world.consumer();
  consumer.subscribe('t');
  await world.run(async () => {
    expect((await consumer.health()).problems).toEqual(["the consumer is not a member of group 'g'"]);
    const run = consumer.run({ eachMessage: () => {} });
    await world.wait(1_000);
    expect((await consumer.health()).problems).toEqual([]);
    await Promise.all([consumer.stop(), run]);
    expect((await consumer.health()).problems).toEqual(['the run has ended']);
  });
});

test('position gives up after defaultApiTimeoutMs', async () => {
  const world = new GroupWorld(1, 1);
  world.listErrors.set(0, 5);
  const consumer = world.consumer({ defaultApiTimeoutMs: 500 });
  consumer.assign([partition]);
  await expect(world.run(() => consumer.position(partition))).rejects.toThrow('500 ms');
});

/** A stopped consumer whose process lives on hands its partitions to other members, unless it has a reason to stay. */
import type { Consumer } from '@millrace/client';
import { describe, expect, test } from 'vitest';
import { knownBug } from '../settings/known-bug.js';
import { expectLoggedErrors } from '../settings/logged-errors.js';
import { protocols } from './recipes/deployment.js';
import { first, inScene, type Scene } from './run-scene.js';

expectLoggedErrors(/^a record could not be processed.* \(topic=t .*error=no /);

async function stopEarlyTwice(consumer: Consumer): Promise<void> {
  for (let round = 0; round < 2; round++) await Promise.all([consumer.run({ eachMessage: () => {} }), consumer.stop()]);
}

/** The time until the group has no member. No other member joins, so the group does not wait. */
async function stayMs(scene: Scene): Promise<number> {
  const endedMs = scene.simulation.timeMs;
  const admin = scene.kafka.admin();
  while ((await admin.listGroups()).find(({ groupId }) => groupId === 'g')!.state !== 'Empty') await scene.wait(1_000);
  return scene.simulation.timeMs - endedMs;
}

knownBug('two early stops do not prolong the stay after a last run of two seconds', 'to be less than 7000', () =>
  inScene({}, async (scene) => {
    const consumer = scene.consumer();
    await stopEarlyTwice(consumer);
    void scene.wait(2_000).then(() => consumer.stop());
    await consumer.run({ eachMessage: () => {} });
    expect(await stayMs(scene)).toBeLessThan(7_000);
  }),
);

describe.each(Object.entries(protocols))('with the %s protocol', (_name, protocol) => {
  test.each([
    { runMs: 8_000, options: {}, mostMs: 3_000 },
    { runMs: 2_000, options: { commitWaitMs: 4_000 }, mostMs: 7_000 },
  ])('two early stops do not prolong the stay after a run of %j', ({ runMs, options, mostMs }) =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer();
      await stopEarlyTwice(consumer);
      void scene.wait(runMs).then(() => consumer.stop());
      await consumer.run({ ...options, eachMessage: () => {} });
      expect(await stayMs(scene)).toBeLessThan(mostMs);
    }),
  );

  test('a member that stays for short runs leaves when the group waits', () =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer();
      const next = scene.consumer();
      for (const member of [consumer, next]) member.subscribe(['t', 'out']);
      await stopEarlyTwice(consumer);
      await scene.runUntil(consumer, 9);
      const endedMs = scene.simulation.timeMs;
      expect(await scene.runUntil(next, 11)).toEqual([10, 11]);
      expect(scene.simulation.timeMs - endedMs).toBeLessThan(25_000);
    }));

  test.each([
    { atOnce: 1, committed: 18, stays: false },
    { atOnce: 5, committed: 18, stays: false },
    { atOnce: 1, committed: 17, stays: true },
    { atOnce: 5, committed: 17, stays: true },
  ])('only handled records wait for a commit, and not the dead letters 18 and 19: %j', ({ atOnce, committed, stays }) =>
    inScene({ ...protocol, enableAutoCommit: false }, async (scene) => {
      const consumer = scene.consumer();
      void consumer.run({
        recordsConcurrentlyProcessed: atOnce,
        deadLetter: { topic: 'dead', producer: scene.kafka.producer() },
        eachMessage: ({ message }) => {
          if (message.offset >= 18) throw Object.assign(new Error('no'), { retriable: false });
        },
      });
      await scene.broker.readRecords({ topic: 'dead', count: 2 });
      await consumer.commit([{ ...first, offset: committed }]);
      await consumer.stop();
      expect((await stayMs(scene)) > 8_000).toBe(stays);
    }),
  );
});

test('short runs get their records although their own join outlasts the delay, and their pauses stopTimeoutMs', () =>
  inScene({}, async (scene) => {
    scene.broker.faults.inject({ api: 'SyncGroup', delayMs: 6_000 });
    const consumer = scene.consumer();
    const counts = [0, 0, 0];
    for (const round of counts.keys()) {
      void scene.wait(2_000).then(() => consumer.stop());
      await consumer.run({ eachMessage: () => void counts[round]!++ });
      await scene.wait(30_000);
    }
    expect(counts).toEqual([0, 0, 20]);
  }));

test('closing both clients of a transactional run together gives no warning', () =>
  inScene({ isolationLevel: 'read_committed' }, async (scene) => {
    const consumer = scene.consumer();
    const producer = scene.kafka.producer({ transactionalId: 'p' });
    const running = consumer.run({ transaction: producer, eachBatch: () => {} });
    await scene.wait(6_000);
    // Its marker moves the position without a call of the handler.
    await scene.kafka.producer({ transactionalId: 'writer' }).transaction((transaction) => transaction.send({ topic: 't', value: 'more' }));
    await scene.wait(300);
    await Promise.all([consumer.close(), producer.close(), running]);
    expect(scene.log.filter((line) => line.includes('WARN'))).toEqual([]);
    expect(await scene.committed()).toBe(21);
    await expect(producer.beginTransaction()).rejects.toThrow(/^beginTransaction: the producer is closed$/);
  }));

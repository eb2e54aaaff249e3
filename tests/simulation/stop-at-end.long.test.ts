/** The option `stopAtEnd` on a broker in virtual time. The topic `t` has 20 records. */
import type { Consumer, RunOptions } from '@millrace/client';
import { describe, expect, test } from 'vitest';
import { protocols } from './recipes/deployment.js';
import { first, inScene, numbers, twenty, type Scene } from './run-scene.js';

const recordsOf = (count: number, partitions = 1) => numbers(0, count).map((index) => ({ partition: index % partitions, value: 'more' }));

/** Returns the processed offsets. Each call takes `callMs`. */
async function toEnd(scene: Scene, consumer: Consumer, options: RunOptions = {}, callMs = 10): Promise<number[]> {
  const offsets: number[] = [];
  const eachMessage = async ({ message }) => {
    await scene.wait(callMs);
    offsets.push(message.offset);
  };
  await consumer.run({ ...options, stopAtEnd: true, eachMessage });
  return offsets;
}

describe.each(Object.entries(protocols))('with the %s protocol', (_name, protocol) => {
  test('ends at the end, commits, and goes on from there in each later run', () =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer();
      expect(await toEnd(scene, consumer)).toEqual(numbers(0, 20));
      expect(await scene.committed()).toBe(20);
      expect(await toEnd(scene, consumer)).toEqual([]);
      await scene.kafka.producer().sendBatch('t', recordsOf(2));
      expect(await toEnd(scene, consumer)).toEqual([20, 21]);
      await scene.wait(10_000);
      await scene.kafka.producer().sendBatch('t', recordsOf(2));
      expect(await toEnd(scene, consumer)).toEqual([22, 23]);
      await scene.kafka.producer().sendBatch('t', recordsOf(2));
      expect(await scene.runUntil(consumer, 25)).toEqual([24, 25]);
      expect(scene.log.filter((line) => line.includes('WARN'))).toEqual([]);
    }));

  test('reads the topics of a subscription that has changed since the last run', () =>
    inScene(protocol, async (scene) => {
      const consumer = scene.consumer({}, 'out');
      expect(await toEnd(scene, consumer)).toEqual([]);
      consumer.subscribe({ pattern: /t|out/ });
      expect(await toEnd(scene, consumer)).toEqual(numbers(0, 20));
    }));

  test('a member that joins late gets its share, and a rebalance moves no end', () =>
    inScene(protocol, async (scene) => {
      await scene.kafka.admin().createPartitions([{ topic: 'out', totalCount: 2 }]);
      const producer = scene.kafka.producer();
      await producer.sendBatch('out', recordsOf(60, 2));
      const members = [scene.consumer({ maxPollRecords: 5 }, 'out'), scene.consumer({}, 'out')];
      const early = toEnd(scene, members[0]!, { partitionsConcurrentlyProcessed: 2 }, 3_000);
      await scene.wait(4_000);
      await producer.sendBatch('out', recordsOf(20, 2));
      const late = await toEnd(scene, members[1]!, {}, 4_000);
      expect(Math.max(...(await early))).toBe(29);
      // The late member has got the second partition too, when the early one had ended.
      expect([...(await early), ...late].toSorted((a, b) => a - b)).toEqual(numbers(0, 80).map((index) => index >> 1));
    }));

  test('a member for which the group has no partition ends', () =>
    inScene(protocol, async (scene) => {
      const owner = scene.consumer();
      await scene.runUntil(owner, 19);
      void owner.run({ eachMessage: () => {} });
      expect(await toEnd(scene, scene.consumer())).toEqual([]);
    }));

  test('ends if its pattern matches no topic, and rejects if a named topic does not exist', () =>
    inScene({ ...protocol, allowAutoCreateTopics: false }, async (scene) => {
      const consumer = scene.consumer({}, { pattern: /none/ });
      expect(await toEnd(scene, consumer)).toEqual([]);
      consumer.subscribe('ordres');
      await expect(toEnd(scene, consumer)).rejects.toThrow("topic 'ordres' does not exist");
    }));

  test('ends although the coordinator refuses to describe the group', () =>
    inScene(protocol, async (scene) => {
      for (const api of ['DescribeGroups', 'ConsumerGroupDescribe'])
        scene.broker.faults.inject({ api, error: 'GROUP_AUTHORIZATION_FAILED' });
      expect(await toEnd(scene, scene.consumer())).toEqual(numbers(0, 20));
    }));
});

test.each([1, 5])('a handler that writes to its own topic gets none of those records: %i at once', (atOnce) =>
  inScene({ maxPollRecords: 3 }, async (scene) => {
    const producer = scene.kafka.producer();
    let calls = 0;
    await scene.consumer().run({
      stopAtEnd: true,
      recordsConcurrentlyProcessed: atOnce,
      eachMessage: () => producer.send({ topic: 't', value: String(calls++) }),
    });
    expect(calls).toBe(20);
    expect(await scene.committed()).toBe(20);
  }),
);

test('needs no group, and leaves the consumer at the end for later polls', () =>
  inScene({}, async (scene) => {
    const consumer = scene.kafka.consumer({ autoOffsetReset: 'earliest' });
    consumer.assign([first, { topic: 'out', partition: 0 }]);
    await consumer.poll({ maxRecords: 5, timeoutMs: 5_000 });
    void scene.wait(100).then(() => scene.kafka.producer().sendBatch('t', recordsOf(1)));
    expect(await toEnd(scene, consumer, {}, 50)).toEqual(numbers(5, 20));
    expect((await consumer.poll()).records.map(({ offset }) => offset)).toEqual([20]);
    consumer.assign([{ topic: 't', partition: 7 }]);
    await expect(toEnd(scene, consumer)).rejects.toThrow("topic 't' has no partition 7");
  }));

test('leaves manual commits to the application', () =>
  inScene({ enableAutoCommit: false }, async (scene) => {
    const consumer = scene.consumer();
    await toEnd(scene, consumer);
    expect(await scene.committed()).toBeUndefined();
    await consumer.commit();
    expect(await scene.committed()).toBe(20);
  }));

test.each([
  ['read_uncommitted', [20, 21, 23, 25, 26]],
  ['read_committed', [20, 21]],
] as const)('passes markers and aborted records, and does not wait for an open transaction: %s', (isolationLevel, expected) =>
  inScene({ isolationLevel }, async (scene) => {
    const producer = scene.kafka.producer({ transactionalId: 'p' });
    await producer.transaction((transaction) => transaction.sendBatch('t', recordsOf(2)));
    const aborted = await producer.beginTransaction();
    await aborted.sendBatch('t', recordsOf(1));
    await aborted.abort();
    const open = await producer.beginTransaction();
    await open.sendBatch('t', recordsOf(2));
    const consumer = scene.consumer();
    expect(await toEnd(scene, consumer)).toEqual([...numbers(0, 20), ...expected]);
    await open.commit();
    await scene.wait(100);
    expect(await toEnd(scene, consumer)).toEqual(isolationLevel === 'read_committed' ? [25, 26] : []);
    expect(await scene.committed()).toBe(28);
  }),
);

test('works with a transaction for each batch', () =>
  inScene({ isolationLevel: 'read_committed' }, async (scene) => {
    await scene.consumer().run({
      stopAtEnd: true,
      transaction: scene.kafka.producer({ transactionalId: 'p' }),
      eachBatch: ({ messages, transaction }) => Promise.all(messages.map(({ value }) => transaction.send({ topic: 'out', value }))),
    });
    expect(await scene.values('out')).toEqual(twenty);
    expect(await scene.committed()).toBe(20);
  }));

test('resets a committed offset beyond the end, like any run', () =>
  inScene({}, async (scene) => {
    await scene.kafka.admin().alterConsumerGroupOffsets('g', [{ ...first, offset: 500 }]);
    expect(await toEnd(scene, scene.consumer())).toEqual(numbers(0, 20));
  }));

test('waits for a paused partition, and does not wait for the end of a topic that was created again', () =>
  inScene({}, async (scene) => {
    const consumer = scene.kafka.consumer({ autoOffsetReset: 'earliest' });
    consumer.assign([first]);
    consumer.pause([first]);
    const running = toEnd(scene, consumer);
    await scene.wait(1_000);
    await scene.kafka.admin().deleteTopics(['t']);
    await scene.kafka.admin().createTopics([{ topic: 't', partitions: 1 }]);
    await scene.kafka.producer().sendBatch('t', recordsOf(3));
    consumer.resume([first]);
    expect(await running).toEqual([0, 1, 2]);
  }));

test('outlasts a failure of the lookup that is longer than defaultApiTimeoutMs', () =>
  inScene({ defaultApiTimeoutMs: 1_000 }, async (scene) => {
    scene.broker.faults.inject({ api: 'ListOffsets', error: 'OFFSET_NOT_AVAILABLE', times: 20 });
    expect(await toEnd(scene, scene.consumer())).toEqual(numbers(0, 20));
  }));

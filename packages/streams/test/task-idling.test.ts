import { expect, test } from 'vitest';
import { Topology } from '../src/index.js';
import { TaskIdling } from '../src/runtime/task-idling.js';
import { RecordQueues } from '../src/task/record-queues.js';
import { TimeLimit } from '../src/task/time-limit.js';

/** A task that reads `orders`, of which a record waits, and `prices`. */
function task(maxIdleMs: number) {
  let nowMs = 0;
  const topics = ['orders', 'prices'];
  const [source] = new Topology().addSource('source', topics).sources();
  const queues = new RecordQueues(new Map(topics.map((topic) => [topic, source!])), {
    onDropped: null,
    timeLimit: new TimeLimit(null, false),
    retry: () => null,
    onProgress() {},
  });
  const idling = new TaskIdling(maxIdleMs, { now: () => nowMs, monotonic: () => nowMs });
  const add = (topic: string, timestamp: number): void =>
    queues.add({ topic, partition: 0, offset: 0, key: null, value: null, timestamp, headers: [] });
  add('orders', 9);
  const check = (atMs: number, lag: number | null) => {
    nowMs = atMs;
    return idling.check(
      queues,
      topics.map((topic) => ({ topic, partition: 0 })),
      { lag: () => lag },
    );
  };
  return { queues, add, check };
}

test.each([
  [-1, ['ready', 'ready', 'ready']],
  [0, ['waiting', 'waiting', 'enforced']],
  [100, ['waiting', 'waiting', 'waiting']],
])('with maxTaskIdleMs=%i and an empty partition whose lag is unknown, 5 and 0', (maxIdleMs, expected) => {
  const { check } = task(maxIdleMs);
  expect([check(0, null), check(1_000, 5), check(2_000, 0)]).toEqual(expected);
});

test('waits once for an empty partition, and again after it had a record', () => {
  const { queues, add, check } = task(100);
  expect([check(0, 0), check(99, 0), check(100, 0), check(500, 0)]).toEqual(['waiting', 'waiting', 'enforced', 'enforced']);
  add('prices', 1);
  expect(check(500, 0)).toBe('ready');
  queues.take();
  expect([check(500, 0), check(600, 0)]).toEqual(['waiting', 'enforced']);
  queues.take();
  expect(check(900, 0)).toBe('waiting');
});

/** Truncate events in Kafka Streams, with several partitions and instances. `MILLRACE_SEED=n` runs one seed, to repeat a failure. */
import { expect, test } from 'vitest';
import { seeds } from '../settings/seeds.js';
import { runTruncations, TruncationStory, type Plan } from './streams-truncations.js';

const [ORDERS, RATES] = ['shop.public.orders', 'shop.public.rates'];

test.each(seeds({ ci: 4, short: 16, full: 400 }))('tables follow the truncations of seed %i', async (seed) => {
  expect((await runTruncations(seed)).events).toBeGreaterThanOrEqual(3);
});

test.each(['table', 'restored from its topic', 'repartition'] as const)(
  'resumes a truncation that was committed in part: %s',
  async (shape) => {
    const plan = {
      shape,
      processingGuarantee: 'exactly_once_v2',
      partitions: 2,
      cacheMaxBytes: 0,
      crashes: true,
      hasBacklog: true,
    } as const;
    expect((await runTruncations(1, plan)).partialCommits).toBeGreaterThan(0);
  },
);

async function tell(plan: Partial<Plan>, story: (story: TruncationStory) => Promise<void>): Promise<void> {
  const created = await TruncationStory.create(1, { partitions: 2, crashes: false, hasDeadLetters: false, ...plan });
  await created.run(() => story(created));
}

test.each([
  ['went to only one of the 2 partitions', { hasHeader: false, reaches: (partition: number) => partition === 1 }],
  ['was copied from another topic', { topicId: 'other' }],
])('stops before it deletes a row if the event %s', (reason, options) =>
  tell({ shape: 'table' }, async (story) => {
    await story.write(ORDERS, 40);
    await story.start();
    await story.untilEqual();
    await story.closeAll();
    const rows = story.rowsIn('rows');
    await story.truncate(ORDERS, options);
    expect((await story.untilError()).message).toContain(reason);
    expect(story.rowsIn('rows')).toEqual(rows);
  }),
);

test('takes the rows of a partition that was added after a truncation', () =>
  tell({ shape: 'repartition' }, async (story) => {
    await story.start();
    for (const topic of [ORDERS, RATES]) await story.write(topic, 40);
    for (const topic of [ORDERS, RATES]) await story.truncate(topic);
    await story.untilEqual();
    await story.closeAll();
    for (const topic of [ORDERS, RATES]) await story.addPartition(topic);
    for (const topic of [ORDERS, RATES]) await story.write(topic, 40);
    await story.start();
    await story.untilEqual();
    expect(Object.keys(story.rowsIn('rows')).length).toBeGreaterThan(10);
  }));

test('refuses an event that a partition has lost before a repartition, with a remedy that works', () =>
  tell({ shape: 'repartition', processingGuarantee: 'exactly_once_v2' }, async (story) => {
    await story.write(ORDERS, 40);
    const offsets = await story.truncate(ORDERS);
    await story.write(ORDERS, 20);
    const deleteEvent = (partition: number) => story.expire(ORDERS, partition, offsets[partition]! + 1);
    await deleteEvent(1);
    expect((await story.untilError()).message).toMatch(/partition 1 .* has lost it.* Delete the records up to this event in the other/);
    await deleteEvent(0);
    await story.reset();
    await story.start();
    await story.untilEqual();
  }));

test.each([0, 1])('a global table keeps the rows of partition %i after retention has deleted its event', (partition) =>
  tell({ shape: 'table' }, async (story) => {
    await story.write(RATES, 400);
    const offsets = await story.truncate(RATES);
    await story.write(RATES, 20);
    await story.expire(RATES, partition, offsets[partition]! + 1);
    await story.start();
    await expect(story.untilEqual()).resolves.toBeUndefined();
  }),
);

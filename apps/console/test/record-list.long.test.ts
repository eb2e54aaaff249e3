/** Lists of random topics against a plain sort: uneven partitions, gaps of compaction, transaction markers, and timestamps in any order. */
import { Producer } from '@millrace/client';
import { caseCount, firstSeed } from '@millrace/tests/settings/seeds.js';
import fc from 'fast-check';
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Fixture, startFixture } from './record-fixture.js';

const SEED = firstSeed();
const TOPICS = caseCount({ short: 18, full: 90 });
const START_MS = 1_700_000_000_000;
const configs = { 'retention.ms': '-1' };
const compacted = { ...configs, 'cleanup.policy': 'compact', 'segment.ms': '1', 'min.cleanable.dirty.ratio': '0' };

let fixture: Fixture;
beforeAll(async () => {
  fixture = await startFixture();
});
afterAll(() => fixture.stop());

const partitionShape = fc.record({
  count: fc.constantFrom(0, 1, 30, 30, 250, 1_200),
  beginMs: fc.constantFrom(0, 0, 500, 100_000),
  stepMs: fc.constantFrom(0, 0.02, 1, 7, 300),
  matchEvery: fc.constantFrom(1, 2, 40, 10_000),
  gap: fc.constantFrom(0, 3, 2_500),
  noise: fc.array(fc.oneof(fc.constant(0), fc.integer({ min: -20, max: 20 }), fc.integer({ min: -200_000, max: 200_000 })), {
    minLength: 37,
    maxLength: 37,
  }),
});
const partitionShapes = fc.sample(fc.array(partitionShape, { minLength: 1, maxLength: 12, size: 'max' }), { seed: SEED, numRuns: TOPICS });

/** Returns the records that the topic has in the end. */
async function fill(topic: string, shapes: (typeof partitionShapes)[number], kind: string, isInOrder: boolean) {
  await fixture.admin.createTopics([{ topic, partitions: shapes.length, configs: kind === 'gaps' ? compacted : configs }]);
  const records = shapes.flatMap(({ count, beginMs, stepMs, matchEvery, gap, noise }, partition) => {
    const own = Array.from({ length: count }, (_, index) => ({
      partition,
      key: `key-${index}`,
      value: index % matchEvery === 0 ? 'ERROR' : 'fine',
      timestamp: START_MS + beginMs + Math.floor(index * stepMs) + (isInOrder ? 0 : noise[index % noise.length]!),
    }));
    if (kind !== 'gaps') return own;
    return own.flatMap((record, index) => [
      ...Array.from({ length: index % 400 === 20 ? gap : 0 }, () => ({ ...record, value: 'replaced' })),
      record,
    ]);
  });
  const { bootstrapServers } = fixture;
  const producer = new Producer({ bootstrapServers, logLevel: 'silent', ...(kind === 'markers' && { transactionalId: topic }) });
  const places = [];
  for (const part of [
    records.filter((_, index) => index < records.length / 2),
    records.filter((_, index) => index >= records.length / 2),
  ]) {
    const transaction = kind === 'markers' ? await producer.beginTransaction() : null;
    places.push(...(await (transaction ?? producer).sendBatch(topic, part)));
    await transaction?.commit();
  }
  // A later record starts a new segment, so that the cleaner takes all before it.
  for (const partition of kind === 'gaps' ? shapes.keys() : []) {
    const timestamp = records.reduce((max, one) => (one.partition === partition ? Math.max(max, one.timestamp) : max), START_MS) + 5;
    records.push({ partition, key: 'last', value: 'fine', timestamp });
    places.push(await producer.send({ topic, ...records.at(-1)! }));
  }
  await producer.close();
  // A commit returns before its markers are written.
  while ((await fixture.search(topic, { limit: '1' })).progress?.waiting) await setTimeout(100);
  while ((await fixture.search(topic, { text: 'replaced', limit: '1' })).rows.length > 0) await setTimeout(100);
  return records.map((record, index) => ({ ...record, offset: places[index]!.offset })).filter(({ value }) => value !== 'replaced');
}

const ascending = (a, b): number => a.timestamp - b.timestamp || a.partition - b.partition || a.offset - b.offset;
const names = (rows): string[] => rows.map(({ partition, offset }) => `${partition}-${offset}`).sort();

describe.each(partitionShapes.map((shapes, index) => [index, ['plain', 'gaps', 'markers'][index % 3]!, index % 2 === 0, shapes] as const))(
  `seed ${SEED}, topic %d with %s, timestamps in order: %s`,
  (index, kind, isInOrder, shapes) => {
    const topic = `random-${index}`;
    let stored: Awaited<ReturnType<typeof fill>>;
    beforeAll(async () => {
      stored = await fill(topic, shapes, kind, isInOrder);
    });

    test.each(['newest', 'oldest', 'time', 'offset'])('from=%s has the records that a sort puts first', async (from) => {
      const at = from === 'time' ? START_MS + 510 : 25;
      for (const [limit, text, partition] of [
        [200, '', ''],
        [7, '', ''],
        [200, 'ERROR', ''],
        [20, 'ERROR', ''],
        [50, '', '0'],
      ] as const) {
        const { rows, end, progress } = await fixture.search(topic, { from, at: String(at), limit: String(limit), text, partition });
        const all = stored
          .filter((one) => one.value.includes(text) && (partition === '' || one.partition === 0))
          .filter(({ timestamp, offset }) => (from === 'time' ? timestamp >= at : from !== 'offset' || offset >= at));
        const isByOffset = from !== 'newest' && (partition !== '' || shapes.length === 1);
        const sorted = isByOffset ? all : all.toSorted(from === 'newest' ? (a, b) => ascending(b, a) : ascending);
        const expected = sorted.slice(0, limit);
        expect([rows.length, progress?.matched ?? 0, end?.isAtLimit]).toEqual([expected.length, expected.length, all.length >= limit]);
        if (isInOrder || isByOffset || from === 'newest') expect(end?.isExact).toBe(true);
        if (end?.isExact === true) expect(names(rows)).toEqual(names(expected));
        else expect(names(all)).toEqual(expect.arrayContaining(names(rows)));
      }
    });
  },
);

describe('a long partition whose first record has a late timestamp', () => {
  beforeAll(async () => {
    await fixture.admin.createTopics([{ topic: 'late', partitions: 1, configs }]);
    const records = Array.from({ length: 40_000 }, (_, index) => ({ value: 'a', timestamp: START_MS + (index === 0 ? 1e6 : index) }));
    await fixture.producer.sendBatch('late', records);
  });

  test('is not read whole for a list, which says so', async () => {
    const { end, progress, offsets } = await fixture.search('late', { from: 'newest', limit: '2' });
    expect([end, offsets]).toEqual([{ isAtLimit: true, isExact: false }, [39_999, 39_998]]);
    expect(progress?.scanned).toBeLessThan(20_000);
  });

  test('is read whole for a search', async () => {
    const { end, offsets } = await fixture.search('late', { from: 'newest', limit: '2', text: 'a' });
    expect([end, offsets]).toEqual([{ isAtLimit: true, isExact: true }, [39_999, 0]]);
  });
});

test.each(['newest', 'oldest'])('from=%s reads only a few records of a large topic', async (from) => {
  const topic = `large-${from}`;
  await fixture.admin.createTopics([{ topic, partitions: 3, configs }]);
  const records = Array.from({ length: 30_000 }, (_, index) => ({ value: 'a', partition: index % 3, timestamp: START_MS + index }));
  await fixture.producer.sendBatch(topic, records);
  expect((await fixture.search(topic, { from })).progress?.scanned).toBeLessThanOrEqual(3_000);
});

/** Which stages keep the order for a join, which record such a task takes next, and how its lanes stay within their memory. */
import { seededRandom } from '@millrace/platform/simulated';
import { describe, expect, test } from 'vitest';
import { StreamsBuilder } from '../src/index.js';
import { CatchUp } from '../src/runtime/catch-up.js';
import { joinOrderOf, nextHead } from '../src/runtime/join-order.js';
import { inLane, Lanes } from '../src/runtime/lanes.js';
import { encodeLaneMarks, encodeOffsetMetadata, readLaneMarks, readOffsetMetadata } from '../src/runtime/offset-metadata.js';
import { partitionKey } from '@millrace/network-client';

describe('the stages that keep the order', () => {
  const moved = (b, topic) => b.stream(topic).repartition({ name: topic });
  const joining = (stream, table) => stream.join(table, String).to('out');
  const rejoining = (stream) => joining(stream, stream.groupBy(String, { name: 'own' }).count());

  test.each([
    ['none without a repartition', (b) => joining(b.stream('a'), b.table('b')), [], []],
    ['none without a join', (b) => moved(b, 'a').groupByKey().count(), [], []],
    ['none for a global table', (b) => moved(b, 'a').join(b.globalTable('b'), String, String), [], []],
    ['none for a topic that depends on its own stage', (b) => rejoining(b.stream('a')), [], []],
    ['that of a repartitioned stream', (b) => joining(moved(b, 'a'), b.table('b')), [['a']], []],
    ['that of a repartitioned table', (b) => joining(b.stream('a'), moved(b, 'b').toTable()), [['b']], []],
    ['those in between', (b) => joining(moved(b, 'a').repartition({ name: 'c' }), b.table('b')), [['c'], ['a']], []],
    [
      'that of a regrouped table, without the cache before it',
      (b) =>
        joining(
          b.stream('a'),
          b
            .table('b', { store: 'rows' })
            .groupBy((key, row) => [row, key], { name: 'b' })
            .count(),
        ),
      [['b']],
      ['rows'],
    ],
  ])('are %s', (_name, program, awaited, uncached) => {
    const builder = new StreamsBuilder();
    program(builder);
    const { stages, uncachedStores } = joinOrderOf(builder.build(), 'app');
    expect([...stages.values()]).toEqual(awaited.map((names) => names.map((name) => `app-${name}-repartition`)));
    expect([...uncachedStores]).toEqual(uncached);
  });
});

describe('the next record', () => {
  const head = (topic, offset, timeMs) => ({ topic, offset, timeMs, isRow: topic === 'rows' });
  const offsets = (records, rows) => new Map(Object.entries<number>({ records, rows }));
  const barriers = [
    { covered: offsets(1, 1), ends: offsets(2, 3) },
    { covered: offsets(2, 2), ends: offsets(5, 5) },
  ];

  test.each([
    ['is the earliest', [head('records', 0, 20), head('rows', 0, 10)], [], 1],
    ['is the earliest of all lanes', [head('rows', 0, 30), head('rows', 1, 10), head('records', 0, 20)], [], 1],
    ['is the row if the times are equal', [head('records', 0, 10), head('rows', 1, 10)], [], 1],
    ['can be in the future', [head('records', 0, 9e15)], [{ topic: 'rows', offset: 3 }], 0],
    ['waits for a barrier that began after it', [head('records', 2, 0)], [], undefined],
    ['waits until the other topics are read up to its barrier', [head('records', 0, 10)], [{ topic: 'rows', offset: 2 }], undefined],
    ['waits for an earlier row that waits itself', [head('records', 0, 20), head('rows', 2, 10)], [], undefined],
    ['is no row while an earlier record waits', [head('records', 2, 10), head('rows', 1, 20)], [], undefined],
    ['does not wait for an earlier row that came after its barrier', [head('records', 0, 20), head('rows', 3, 10)], [], 0],
  ])('%s', (_name, heads, unread, index) => {
    expect(nextHead(heads, unread, barriers)).toBe(index === undefined ? undefined : heads[index]);
  });
});

test('a catch-up waits for the ends that each round has read, although the lag never ends', () => {
  const catchUp = new CatchUp(['in'], 2);
  const advance = (offset, end) =>
    catchUp.advance(new Map([[partitionKey('in', 0), { offset }]]), [{ topic: 'in', partition: 0, offset: end }]);
  expect([advance(0, 5), advance(4, 8), advance(5, 9), advance(8, 12), advance(9, 15)]).toEqual([false, false, false, false, true]);
});

describe('lanes', () => {
  const recordOf = (offset, lane, timestamp, bytes = 1) => {
    const record = { topic: 't', partition: 0, key: null, value: new Uint8Array(bytes), timestamp, headers: [] };
    return { ...(lane === null ? record : inLane(lane)(record)), partition: 0, offset };
  };

  test('hold at most 4 MiB, and read the rest again', () => {
    const lanes = new Lanes(Infinity);
    for (let offset = 0; offset < 100; offset++) lanes.add(recordOf(offset, 0, offset, 100_000));
    const held = lanes.size;
    expect(held * 100_000).toBeLessThan(4 * 1024 * 1024);
    while (lanes.size > 0) lanes.take(lanes.ready()[0]!);
    expect([lanes.nextOffset, lanes.seek(0)]).toEqual([held, held]);
  });

  test('keep a record without a lane in its place', () => {
    const lanes = new Lanes(10);
    for (const [offset, lane] of [1, null, 2, null].entries()) lanes.add(recordOf(offset, lane, 9 - offset));
    const taken = Array.from({ length: 4 }, () => lanes.ready().map((lane) => lanes.take(lane).offset));
    expect(taken).toEqual([[0], [1], [2], [3]]);
  });

  test.each(Array.from({ length: 10 }, (_, seed) => seed))('give each record once and in order, with restarts: seed %i', (seed) => {
    const random = seededRandom(seed);
    const left = Array.from({ length: 200 }, (_, time) => ({ time, lane: random.below(4) }));
    const log: ReturnType<typeof recordOf>[] = [];
    while (left.length > 0) {
      const lane = random.below(4);
      for (const one of left.filter((other) => other.lane === lane).slice(0, 1 + random.below(30)))
        log.push(recordOf(log.length, lane, left.splice(left.indexOf(one), 1)[0]!.time));
    }
    let [lanes, position] = [new Lanes(8), 0];
    const taken: number[] = [];
    while (taken.length < log.length) {
      position = lanes.seek(log.length) ?? position;
      if (lanes.unreadFrom < log.length) {
        lanes.add(log[position++]!);
        expect(lanes.size).toBeLessThanOrEqual(8);
        continue;
      }
      const record = lanes.take(lanes.ready().toSorted((one, other) => one.records[0]!.timestamp - other.records[0]!.timestamp)[0]!);
      const pendingOffset = random.below(20) === 0 ? record.offset : null;
      if (pendingOffset === null) taken.push(record.timestamp);
      if (pendingOffset === null && random.below(20) > 0) continue;
      position = Math.min(lanes.nextOffset ?? position, pendingOffset ?? Infinity);
      const metadata = encodeOffsetMetadata(5, new Map([['a', 1]]), [], encodeLaneMarks(position, lanes.marks(position, pendingOffset)));
      lanes = new Lanes(8);
      lanes.restore(readLaneMarks(metadata, position));
      lanes.moveTo(position);
    }
    expect(taken).toEqual(log.map((_, time) => time));
  });

  test('have marks that fit into the metadata of an offset, and hold for that offset only', () => {
    const marks = Array.from({ length: 256 }, (_, lane) => [lane, 2 ** 40 + lane] as const);
    const times = new Map(Array.from({ length: 150 }, (_, index) => [`~${index}`.padEnd(8), index]));
    const metadata = encodeOffsetMetadata(5, times, [], encodeLaneMarks(7_000, marks));
    expect(metadata.length).toBeLessThanOrEqual(4_096);
    expect([readLaneMarks(metadata, 7_000), readLaneMarks(metadata, 6_000), readOffsetMetadata(metadata, new Map())]).toEqual([
      marks,
      [],
      5,
    ]);
    expect(inLane(256)(recordOf(0, null, 0)).headers).toEqual(inLane(1)(recordOf(0, null, 0)).headers);
  });
});

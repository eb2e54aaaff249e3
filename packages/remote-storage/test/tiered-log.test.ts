/** What the tests of the broker cannot arrange: records of other leaders at exact moments, and many readers at once. */
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { RecordBatchBuilder } from '@millrace/protocol';
import {
  fileSystemStore,
  ReadCache,
  type RemoteSegment,
  RemoteSegments,
  SegmentReader,
  SegmentState,
  StoreSettings,
  TieredLog,
  type TieringContext,
} from '@millrace/remote-storage';
import { defaultLogConfig, openLog } from '@millrace/storage';
import { expect, test } from 'vitest';

const partition = { topic: 't', partition: 0, topicId: 'xtzWWN4bTjitpL3kfd9s5g' };

/** A leader whose segments have the offsets 0–1, 2–3 and 4, all in epoch 0. */
async function leader() {
  const platform = { ...nodePlatform({ log: { level: 'silent' } }), files: memoryFiles() };
  const tiering = { localRetentionMs: -1, localRetentionBytes: 1, isCopyDisabled: false, copyLagMs: 0, copyLagBytes: 0 };
  const config = { ...defaultLogConfig, segmentBytes: 150, retentionMs: -1, tiering };
  const offsets = { recoveryPoint: 0, logStartOffset: 0, highWatermark: 0 };
  const log = await openLog(platform, { ...partition, directory: '/data/t-0', config, wasClosed: true, ...offsets });
  for (let count = 0; count < 5; count++) {
    const builder = new RecordBatchBuilder();
    builder.append(1, null, Uint8Array.of(count));
    log.append(builder.build().slice(), { leaderEpoch: 0, origin: 'client', now: 1 });
  }
  log.updateHighWatermark(5);
  const segments = new RemoteSegments();
  const context: TieringContext = {
    platform,
    store: fileSystemStore(platform.files, new StoreSettings(new Map([['storage.root', '/data']]), '')),
    currentSegments: () => Promise.resolve(segments),
    confirmLeader: () => Promise.resolve(),
    record: (event) => Promise.resolve(segments.replay(event)),
    run: (_work, _topic, job) => job(),
    copying: () => Promise.resolve(),
  };
  const work = (more: Partial<TieringContext> = {}) => new TieredLog(log, { ...context, ...more }, () => true).work();
  return { platform, log, segments, context, work };
}

function ofAnotherLeader(startOffset: number, endOffset: number, state: number, epoch = 0): RemoteSegment {
  const sizes = { maxTimestampMs: 1, sizeInBytes: 100, hasAbortedTransactions: false };
  return { ...partition, ...sizes, id: 'other', startOffset, endOffset, leaderEpochs: [{ epoch, startOffset }], state };
}

test.each([
  ['is not finished', ofAnotherLeader(0, 3, SegmentState.COPY_STARTED)],
  ['is being deleted', ofAnotherLeader(0, 3, SegmentState.DELETE_STARTED)],
  ['has the records of another epoch', ofAnotherLeader(0, 3, SegmentState.COPY_FINISHED, 1)],
  ['goes beyond the log', ofAnotherLeader(0, 9, SegmentState.COPY_FINISHED)],
  ['leaves out the first offset', ofAnotherLeader(1, 3, SegmentState.COPY_FINISHED)],
])('a follower keeps its segments if the copy %s', async (_, segment) => {
  const { log, segments, context } = await leader();
  segments.replay({ kind: 'added', segment });
  await new TieredLog(log, context, () => false).work();
  expect(log.applyRetention(2)).toBe(0);
});

test('keeps a segment whose copy is complete but not recorded', async () => {
  const { log, context, work } = await leader();
  const record: TieringContext['record'] = (event) =>
    event.kind === 'added' ? context.record(event) : Promise.reject(new Error('timeout'));
  await expect(work({ record })).rejects.toThrow('timeout');
  expect(log.applyRetention(2)).toBe(0);
  await work();
  expect(log.applyRetention(2)).toBe(2);
});

test('deletes the unfinished copy of another leader only when its records have a finished one', async () => {
  const { segments, work } = await leader();
  segments.replay({ kind: 'added', segment: ofAnotherLeader(0, 2, SegmentState.COPY_STARTED) });
  await work();
  expect(segments.get('other')).toBeDefined();
  await work();
  expect(segments.all().map(({ startOffset, state }) => `${startOffset}:${state}`)).toEqual(['0:1', '2:1']);
});

test('deletes the objects that a former leader has uploaded after its copy was given up', async () => {
  const { platform, log, segments, context } = await leader();
  let nowMs = 0;
  const clock = { now: () => 2, monotonic: () => nowMs };
  const tiered = new TieredLog(log, { ...context, platform: { ...platform, clock } }, () => true);
  segments.replay({ kind: 'added', segment: ofAnotherLeader(0, 2, SegmentState.COPY_STARTED) });
  await tiered.work();
  await tiered.work();
  const directory = `/data/t/${partition.topicId}/0`;
  const kept = platform.files.list(directory);
  platform.files.replace(`${directory}/00000000000000000000-other.log`, Uint8Array.of(1));
  nowMs = 3_600_000;
  await tiered.work();
  expect(platform.files.list(directory)).toEqual(kept);
});

test('does not rely on a copy that another broker has deleted meanwhile, and removes its objects', async () => {
  const { platform, segments, work } = await leader();
  let deleted = '';
  const copying = (): Promise<void> => {
    const [segment] = segments.all();
    if (deleted === '') segments.replay({ kind: 'updated', segment: segment!, state: SegmentState.DELETE_FINISHED });
    deleted ||= segment!.id;
    return Promise.resolve();
  };
  await work({ copying });
  const names = platform.files.list(`/data/t/${partition.topicId}/0`);
  expect([names.length, names.filter((name) => name.includes(deleted))]).toEqual([10, []]);
});

test.each([
  ['removes the objects of its cancelled copy, which the next leader may have missed', false, 0],
  ['keeps the objects of its cancelled copy if an earlier attempt may be recorded as finished', true, 5],
])('a former leader %s', async (_, wasComplete, objects) => {
  const { platform, log, context } = await leader();
  let isLeader = true;
  let attempts = 0;
  const record: TieringContext['record'] = (event) =>
    event.kind === 'added' ? context.record(event) : Promise.reject(new Error('timeout'));
  const put: TieringContext['store']['put'] = async (key, content) => {
    await context.store.put(key, content);
    if (key.endsWith('.log') && ++attempts === (wasComplete ? 2 : 1)) isLeader = false;
  };
  const tiered = new TieredLog(log, { ...context, record, store: { ...context.store, put } }, () => isLeader);
  if (wasComplete) await expect(tiered.work()).rejects.toThrow('timeout');
  await expect(tiered.work()).rejects.toThrow('the copy of the segment at offset 0 is cancelled');
  expect(platform.files.list(`/data/t/${partition.topicId}/0`)).toHaveLength(objects);
});

test('serves every reader if there are more than the cache has room for', async () => {
  const { platform, log, segments, context, work } = await leader();
  await work();
  log.applyRetention(2);
  const loads: (() => Promise<number>)[] = [];
  const cache = new ReadCache({
    clock: { now: () => 0, monotonic: () => 0 },
    reader: new SegmentReader(context.store, platform.compute, () => 1000),
    currentSegments: () => Promise.resolve(segments),
    knownSegments: () => segments,
    mayLoad: () => true,
    run: (_log, load) => void loads.push(load),
  });
  // The cache tells logs apart by their identity.
  let waiting = Array.from({ length: 200 }, () => new Proxy(log, { get: (target, name): unknown => Reflect.get(target, name) }));
  for (let round = 0; round < 20; round++) {
    waiting = waiting.filter((one) => cache.read(one, 2, 5, 1000, true).records === null);
    expect(loads.length).toBeLessThanOrEqual(64);
    for (const load of loads.splice(0)) await load();
  }
  expect(waiting).toEqual([]);
});

/** The topic is tiered, and the broker has read the metadata up to this offset. */
const tieredAt = (offset: number, settings: object = {}) => ({ tieringOf: () => ({ isOn: true, offset, settings }) });

test('a deletion that was decided while tiering was off does not take a copy that a replica counts on', async () => {
  const { log, segments, context, work } = await leader();
  await work(tieredAt(10));
  const [segment] = segments.all() as [RemoteSegment];
  await new TieredLog(log, { ...context, ...tieredAt(30) }, () => false).work();
  expect([log.copiedOffset, segments.tieredAt]).toEqual([4, 30]);
  segments.replay({ kind: 'updated', segment, state: SegmentState.DELETE_STARTED, decidedAt: 20 });
  expect(segments.get(segment.id)?.state).toBe(SegmentState.COPY_FINISHED);
  segments.replay({ kind: 'updated', segment, state: SegmentState.DELETE_STARTED, decidedAt: 40 });
  expect(segments.get(segment.id)?.state).toBe(SegmentState.DELETE_STARTED);
});

test('a replica records that tiering is on once for the same settings, and counts on no copy until that succeeds', async () => {
  const { log, segments, context, work } = await leader();
  await work(tieredAt(10));
  log.updateConfig({ ...log.config });
  const settings = {};
  let offset = 30;
  let isDown = true;
  const record: TieringContext['record'] = (event) => (isDown ? Promise.reject(new Error('timed out')) : context.record(event));
  const follower = new TieredLog(log, { ...context, record, tieringOf: () => ({ isOn: true, offset, settings }) }, () => false);
  await expect(follower.work()).rejects.toThrow('timed out');
  expect(log.copiedOffset).toBe(0);
  isDown = false;
  for (offset of [31, 32]) await follower.work();
  expect([log.copiedOffset, segments.tieredAt]).toEqual([4, 31]);
});

test('a leader that sees tiering off leaves the objects if its deletion is recorded too late', async () => {
  const { platform, log, segments, work } = await leader();
  await work(tieredAt(30));
  const paths = platform.files.list('/data/t/xtzWWN4bTjitpL3kfd9s5g/0');
  log.updateConfig({ ...log.config, tiering: null });
  await work({ tieringOf: () => ({ isOn: false, offset: 20, settings: {} }) });
  expect([segments.size, platform.files.list('/data/t/xtzWWN4bTjitpL3kfd9s5g/0')]).toEqual([2, paths]);
  await work({ tieringOf: () => ({ isOn: false, offset: 40, settings: {} }) });
  expect(segments.size).toBe(0);
});

test.each([
  ['skips a gap that a deletion has left', true, 0, 20],
  ['keeps the copies before a gap that no deletion explains', false, 0, 0],
  ['skips deleted records that never had a copy', false, 21, 20],
  ['keeps the copies before a gap that follows its first epoch', false, 5, 0],
])('the start of a log %s', (_, isDeleted, startOffset, start) => {
  const segments = new RemoteSegments();
  const copy = (from: number) => ({ ...ofAnotherLeader(from, from + 9, SegmentState.COPY_FINISHED), id: String(from) });
  for (const from of isDeleted ? [0, 10, 20] : [0, 20]) segments.replay({ kind: 'added', segment: copy(from) });
  segments.replay({ kind: 'updated', segment: copy(10), state: SegmentState.DELETE_STARTED });
  const lineage = { leaderEpochs: { entries: [{ epoch: 0, startOffset }] }, logEndOffset: 40 };
  expect([segments.startWithoutGaps(0, 30, lineage), segments.startWithoutGaps(0, 10, lineage)]).toEqual([start, 0]);
});

test('goes on copying while the store refuses deletions, and reports that', async () => {
  const { log, segments, context, work } = await leader();
  segments.replay({ kind: 'added', segment: ofAnotherLeader(0, 1, SegmentState.DELETE_STARTED) });
  const store = { put: context.store.put.bind(context.store), delete: () => Promise.reject(new Error('access denied')) };
  await expect(work({ store })).rejects.toThrow('access denied');
  expect(log.copiedOffset).toBe(4);
});

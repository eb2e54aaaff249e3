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

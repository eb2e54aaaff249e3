/** What the log cleaner keeps and removes, and what it leaves alone. */
import { memoryFiles, memoryLogger } from '@millrace/platform/memory';
import { FileError, nodeCompute, nodeRandom, nodeTimers } from '@millrace/platform';
import {
  batchCodec,
  batchMaxTimestamp,
  buildEndTransactionMarker,
  ensureCodec,
  hasDeleteHorizon,
  RecordBatchBuilder,
  RecordReader,
  type RecordBatchOptions,
} from '@millrace/protocol/internal';
import {
  defaultLogConfig,
  defaultLogCleanerSettings,
  formatDirectory,
  type Log,
  type LogCleanerSettings,
  type LogConfig,
  type LogEnvironment,
  LogManager,
} from '@millrace/storage';
import { beforeEach, describe, expect, test } from 'vitest';
import { bytesAt, START_MS } from './world.js';

const compacted: LogConfig = {
  ...defaultLogConfig,
  cleanupCompact: true,
  cleanupDelete: false,
  minCleanableDirtyRatio: 0,
  deleteRetentionMs: 1000,
  producerIdExpirationMs: 2 ** 63,
};
const text = new TextEncoder();
const decoder = new TextDecoder();

let nowMs: number;
let manager: LogManager;
let platform: LogEnvironment;

beforeEach(async () => {
  nowMs = START_MS;
  const clock = { now: () => nowMs, monotonic: () => performance.now() };
  platform = {
    clock,
    timers: nodeTimers(),
    random: nodeRandom(),
    files: memoryFiles(),
    compute: nodeCompute(),
    logger: memoryLogger(clock),
  };
  formatDirectory(platform.files, '/data', { version: 1, clusterId: 'cluster', nodeId: 1, directoryId: 'AAAAAAAAAAAAAAAAAAAAAg' });
  manager = await open();
});

function open(cleaner: Partial<LogCleanerSettings> = {}): Promise<LogManager> {
  const settings = { cleaner: { ...defaultLogCleanerSettings, isEnabled: false, ...cleaner } };
  return LogManager.open({ platform, directories: ['/data'], clusterId: 'cluster', nodeId: 1, settings, configOf: () => compacted });
}

function create(config: Partial<LogConfig> = {}, topic = 'orders'): Log {
  return manager.create({ topic, partition: 0, topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', config: { ...compacted, ...config } });
}

/** Appends one batch of `key=value` entries; `key` alone is a tombstone. Then starts a new segment, so that the batch can be cleaned. */
function append(log: Log, entries: string, options: RecordBatchOptions = {}): void {
  const builder = new RecordBatchBuilder(options);
  for (const entry of entries.split(' ')) {
    const [key, value] = entry.split('=');
    builder.append(nowMs, text.encode(key), value === undefined ? null : text.encode(value));
  }
  expect(log.append(builder.build().slice(), { leaderEpoch: 0, origin: 'client', now: nowMs }).errorMessage).toBeNull();
  log.roll();
}

function endTransaction(log: Log, type: 'ABORT' | 'COMMIT', producerId: number): void {
  const marker = buildEndTransactionMarker({ type, producerId, producerEpoch: 0, coordinatorEpoch: 0, timestamp: nowMs });
  log.append(marker.slice(), { leaderEpoch: 0, origin: 'coordinator', now: nowMs });
  log.roll();
}

async function clean(log: Log): Promise<void> {
  await log.flush();
  log.updateHighWatermark(log.logEndOffset);
  await manager.cleaner.cleanNow();
}

/** `offset:key=value` of each record, `offset:marker`, or `offset:empty` for a batch without records. */
async function contentOf(log: Log): Promise<string> {
  const content: string[] = [];
  for (let next = log.logStartOffset, before = -1; next !== before;) {
    before = next;
    const reader = new RecordReader(await bytesAt(log, next));
    while (reader.nextBatch()) {
      next = reader.lastOffset + 1;
      const first = reader.nextRecord();
      if (first === undefined) content.push(`${reader.baseOffset}:empty`);
      for (let record = first; record !== undefined; record = reader.nextRecord()) {
        const value = record.value === null ? '' : `=${decoder.decode(record.value)}`;
        content.push(`${record.offset}:${reader.isControl ? 'marker' : decoder.decode(record.key!) + value}`);
      }
    }
  }
  return content.join(' ');
}

describe('a cleaned log', () => {
  test('has the last value of each key at its old offset', async () => {
    const log = create();
    append(log, 'a=1 b=1 a=2');
    append(log, 'a=3 c=1');
    await clean(log);
    expect(await contentOf(log)).toBe('1:b=1 3:a=3 4:c=1');
    expect(log).toMatchObject({ logStartOffset: 0, logEndOffset: 5, cleanedOffset: 5 });
  });

  test.each([
    ['CreateTime', START_MS - 20],
    ['LogAppendTime', START_MS],
  ] as const)('with %s gives a batch that has lost its newest record the max timestamp %i', async (messageTimestampType, expected) => {
    const log = create({ messageTimestampType });
    const builder = new RecordBatchBuilder({});
    builder.append(START_MS - 20, text.encode('a'), text.encode('1'));
    builder.append(START_MS - 10, text.encode('b'), text.encode('1'));
    log.append(builder.build().slice(), { leaderEpoch: 0, origin: 'client', now: START_MS });
    append(log, 'b=2');
    await clean(log);
    expect(await contentOf(log)).toBe('0:a=1 2:b=2');
    expect(batchMaxTimestamp(await bytesAt(log, 0), 0)).toBe(expected);
  });

  test('stays online on a volume that does not let the broker set the time of a file', async () => {
    platform.files.setModified = (path) => {
      throw new FileError('EPERM', 'setModified', path);
    };
    const log = create();
    append(log, 'a=1 a=2');
    await clean(log);
    expect(log.failure).toBeNull();
    expect(await contentOf(log)).toBe('1:a=2');
  });

  test('applies a tombstone before the log start offset, which a crash can move back', async () => {
    const log = create();
    append(log, 'a=1 a b=1');
    log.updateHighWatermark(3);
    log.deleteRecordsBefore(2);
    await clean(log);
    expect(await contentOf(log)).toBe('1:a 2:b=1');
  });

  test('joins small segments', async () => {
    const log = create();
    for (let count = 0; count < 10; count++) append(log, `a=${count}`);
    expect(log.segments.all.length).toBe(11);
    await clean(log);
    expect(log.segments.all.length).toBe(2);
    expect(await contentOf(log)).toBe('9:a=9');
  });

  test('keeps a tombstone until delete.retention.ms after the first cleaning', async () => {
    const log = create();
    append(log, 'a=1 b=1');
    append(log, 'a');
    await clean(log);
    expect(await contentOf(log)).toBe('1:b=1 2:a');
    const bytes = await bytesAt(log, 2);
    expect(hasDeleteHorizon(bytes, 0)).toBe(true);
    nowMs += 999;
    append(log, 'c=1');
    await clean(log);
    expect(await contentOf(log)).toBe('1:b=1 2:a 3:c=1');
    nowMs += 1;
    append(log, 'd=1');
    await clean(log);
    expect(await contentOf(log)).toBe('1:b=1 3:c=1 4:d=1');
  });

  test('has no records of aborted transactions, and keeps their marker as long as a batch is left', async () => {
    const log = create();
    append(log, 'a=1');
    append(log, 'a=2', { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional: true });
    endTransaction(log, 'ABORT', 7);
    append(log, 'b=1');
    await clean(log);
    // The last batch of an active producer stays, without its records.
    expect(await contentOf(log)).toBe('0:a=1 1:empty 2:marker 3:b=1');
    expect(log.collectAborted(0, 4)).toEqual([{ producerId: 7, firstOffset: 1 }]);
  });

  test('still recognizes duplicates after recovery', async () => {
    const log = create();
    const batch = { producerId: 7, producerEpoch: 0, baseSequence: 0 };
    append(log, 'a=1 b=1', batch);
    append(log, 'a=2 b=2');
    await clean(log);
    expect(await contentOf(log)).toBe('0:empty 2:a=2 3:b=2');
    await manager.shutdown(-1, false);
    for (const name of platform.files.list('/data/orders-0'))
      if (name.endsWith('.snapshot')) platform.files.removeSync(`/data/orders-0/${name}`);
    manager = await open();
    const again = manager.get('orders', 0)!;
    expect(again.cleanedOffset).toBe(4);
    expect(again.activeProducers()).toMatchObject([{ producerId: 7, lastSequence: 1 }]);
  });

  test('can be read to the end by a consumer that began before the cleaning', async () => {
    const log = create();
    append(log, 'a=1 b=1');
    append(log, 'a=2 b=2');
    const { records } = log.read(0, 1_000_000, { upTo: 'logEnd', minOneBatch: true });
    await clean(log);
    const bytes = new Uint8Array(records!.byteLength);
    await records!.readInto(bytes, 0, 0, bytes.length);
    records!.release();
    const reader = new RecordReader(bytes);
    expect([reader.nextBatch(), reader.nextRecord()?.offset]).toEqual([true, 0]);
  });
});

describe('batches that are large after decompression', () => {
  const value = 'x'.repeat(2_000_000);

  test.each([1, 2, 3, 4] as const)('are cleaned as small ones are (codec %i)', async (codec) => {
    await ensureCodec(codec);
    const log = create();
    append(log, `a=1 b=${value} c=1`, { codec });
    append(log, `a=2 c`, { codec });
    await clean(log);
    expect(await contentOf(log)).toBe(`1:b=${value} 3:a=2 4:c`);
    const reader = new RecordReader(await bytesAt(log, 1));
    expect([reader.nextBatch(), batchCodec(reader.buffer, reader.position)]).toEqual([true, codec]);
  });

  test('do not delay appends and reads while another thread cleans them', async () => {
    const { compute } = platform;
    let release = (): void => {};
    const held = new Promise<void>((resolve) => (release = resolve));
    const called = new Promise<void>((resolve) => {
      platform.compute = {
        async run(task, input) {
          resolve();
          await held;
          return compute.run(task, input);
        },
      };
    });
    const log = create();
    append(log, `a=1 b=${value}`, { codec: 1 });
    const cleaning = clean(log);
    await called;
    append(log, 'a=2');
    expect(await contentOf(log)).toBe(`0:a=1 1:b=${value} 2:a=2`);
    release();
    await cleaning;
    await clean(log);
    expect(await contentOf(log)).toBe(`1:b=${value} 2:a=2`);
  });

  test('stay if the map of keys is full, until the next cleaning', async () => {
    await manager.shutdown(-1, false);
    manager = await open({ dedupeBufferBytes: 24 * 3 });
    const log = create();
    append(log, 'a=1', { codec: 1 });
    append(log, `a=2 b=${value} c=1`, { codec: 1 });
    await clean(log);
    expect(log.cleanedOffset).toBe(1);
    expect(await contentOf(log)).toBe(`1:a=2 2:b=${value} 3:c=1`);
  });
});

describe('the cleaner leaves alone', () => {
  test('everything from an open transaction on', async () => {
    const log = create();
    append(log, 'a=1 a=2');
    append(log, 'b=1', { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional: true });
    append(log, 'a=3');
    await clean(log);
    expect(await contentOf(log)).toBe('1:a=2 2:b=1 3:a=3');
  });

  test('records younger than min.compaction.lag.ms', async () => {
    const log = create({ minCompactionLagMs: 100 });
    append(log, 'a=1 a=2');
    nowMs += 60;
    append(log, 'a=3');
    nowMs += 60;
    await clean(log);
    expect(await contentOf(log)).toBe('1:a=2 2:a=3');
  });

  test('a log below min.cleanable.dirty.ratio, until max.compaction.lag.ms is over', async () => {
    const log = create({ minCleanableDirtyRatio: 1, maxCompactionLagMs: 500 });
    append(log, 'a=1 a=2');
    await clean(log);
    expect(await contentOf(log)).toBe('0:a=1 1:a=2');
    nowMs += 501;
    await clean(log);
    expect(await contentOf(log)).toBe('1:a=2');
  });

  test('a damaged log, and cleans the others', async () => {
    const damaged = create();
    const good = create({}, 'payments');
    for (const log of [damaged, good]) {
      append(log, 'a=1 a=2');
      await log.flush();
      log.updateHighWatermark(log.logEndOffset);
    }
    const file = platform.files.open('/data/orders-0/00000000000000000000.log', 'readWrite');
    file.writeSync(new Uint8Array([1, 2, 3]), 0, 3, 65);
    file.close();
    await manager.cleaner.cleanNow();
    expect(manager.cleaner.uncleanableLogs(manager.directories[0]!)).toEqual([damaged]);
    expect(damaged.failure).toBeNull();
    expect(await contentOf(good)).toBe('1:a=2');
    expect(platform.files.list('/data/orders-0').filter((name) => name.endsWith('.cleaned'))).toEqual([]);
  });
});

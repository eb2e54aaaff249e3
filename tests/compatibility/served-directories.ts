/** Opens a log directory that a test holds in memory, and reads its partition as a read_committed consumer does. */
import { type Files, nodeClock, nodeCompute, nodeTimers } from '@millrace/platform';
import { memoryLogger } from '@millrace/platform/memory';
import { seededRandom } from '@millrace/platform/simulated';
import { controlRecordType, RecordReader } from '@millrace/protocol/internal';
import { defaultLogConfig, type Log, type LogConfig, LogManager } from '@millrace/storage';

export const ROOT = '/data';
export const PARTITION = '/data/orders-0';
export const owner = { directories: [ROOT], clusterId: 'cluster', nodeId: 1 };
export const loadedConfig: LogConfig = { ...defaultLogConfig, indexIntervalBytes: 150, retentionMs: -1, producerIdExpirationMs: 2 ** 63 };
export const tieredConfig: LogConfig = {
  ...loadedConfig,
  tiering: { localRetentionMs: -1, localRetentionBytes: -1, isCopyDisabled: true, copyLagMs: 0, copyLagBytes: 0, isAssumed: true },
};

/** The content of each file, by path. */
export type Image = Map<string, Uint8Array>;

export interface Fetched {
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly aborted: readonly { producerId: number; firstOffset: number }[];
}

export interface Served {
  readonly startOffset: number;
  readonly stableOffset: number;
  readonly endOffset: number;
  readonly hasFailed: boolean;
  /** The last offset of each batch, including aborted ones and markers. */
  readonly batches: readonly number[];
  readonly records: readonly { offset: number; key: string; value: string | null }[];
}

export function imageOf(files: Files): Image {
  const paths = [ROOT, PARTITION].flatMap((directory) => files.list(directory).map((name) => `${directory}/${name}`));
  return new Map(paths.filter((path) => path !== PARTITION).map((path) => [path, files.readAll(path).slice()]));
}

export function writeImage<T extends Files>(files: T, image: Image): T {
  files.makeDirectory(PARTITION);
  for (const [path, bytes] of image) {
    const file = files.open(path, 'truncate');
    file.writeSync(bytes, 0, bytes.length, 0);
    file.syncSync();
    file.close();
  }
  for (const directory of ['/', ROOT, PARTITION]) files.syncDirectory(directory);
  return files;
}

/** Opens the directory, calls `use`, and shuts down. `lines` is what has been logged so far. */
export async function withLog<T>(
  files: Files,
  use: (log: Log, lines: readonly string[]) => Promise<T>,
  { Manager = LogManager, config = loadedConfig } = {},
): Promise<T> {
  const clock = nodeClock();
  const logger = memoryLogger(clock);
  const platform = { clock, timers: nodeTimers(), random: seededRandom(1), files, compute: nodeCompute(), logger };
  const manager = await Manager.open({ ...owner, platform, configOf: () => config });
  try {
    return await use(manager.get('orders', 0)!, logger.lines);
  } finally {
    await manager.shutdown(1);
  }
}

/** What the log serves as the only replica. */
export async function servedBy(log: Log): Promise<Served> {
  log.updateHighWatermark(log.logEndOffset);
  const committed = await fetchAll(log, 'lastStable');
  const all = await fetchAll(log, 'logEnd');
  const offsets = { startOffset: log.logStartOffset, stableOffset: log.lastStableOffset, endOffset: log.logEndOffset };
  return { ...offsets, hasFailed: committed === null || all === null, ...contentOf(committed ?? [], all ?? []) };
}

/** Null if a fetch fails. */
async function fetchAll(log: Log, upTo: 'lastStable' | 'logEnd'): Promise<Fetched[] | null> {
  const fetches: Fetched[] = [];
  for (let offset = log.logStartOffset; ;) {
    const { records, errorCode, upperBoundOffset } = log.read(offset, 1_048_576, { upTo, minOneBatch: true });
    if (records === null) return errorCode === 0 ? fetches : null;
    const bytes = new Uint8Array(records.byteLength);
    fetches.push({ offset, bytes, aborted: log.collectAborted(offset, upperBoundOffset)! });
    await records.readInto(bytes, 0, 0, bytes.length);
    records.release();
    offset = lastOffsetsIn(bytes).at(-1)! + 1;
  }
}

export function contentOf(committed: readonly Fetched[], all: readonly Fetched[]): Pick<Served, 'batches' | 'records'> {
  return { batches: all.flatMap(({ bytes }) => lastOffsetsIn(bytes)), records: committed.flatMap(committedIn) };
}

function lastOffsetsIn(bytes: Uint8Array): number[] {
  const offsets = [];
  const reader = new RecordReader(bytes);
  while (reader.nextBatch()) offsets.push(reader.lastOffset);
  return offsets;
}

function committedIn({ offset, bytes, aborted }: Fetched): Served['records'] {
  const decoder = new TextDecoder();
  const records = [];
  const waiting = aborted.toSorted((left, right) => left.firstOffset - right.firstOffset);
  const aborting = new Set<number>();
  const reader = new RecordReader(bytes);
  while (reader.nextBatch()) {
    while (waiting.length > 0 && waiting[0]!.firstOffset <= reader.lastOffset) aborting.add(waiting.shift()!.producerId);
    for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord()) {
      if (reader.isControl && controlRecordType(record.key) === 0) aborting.delete(reader.producerId);
      if (reader.isControl || aborting.has(reader.producerId) || record.offset < offset) continue;
      const value = record.value === null ? null : decoder.decode(record.value);
      records.push({ offset: record.offset, key: decoder.decode(record.key!), value });
    }
  }
  return records;
}

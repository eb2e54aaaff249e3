/** Reads a simulated disk directly: without file operations, virtual time or faults. */
import type { SimulatedDisk } from '@millrace/platform/simulated';
import { batchSizeInBytes, nextBatchSize, RecordReader } from '@millrace/protocol/internal';
import type { Log } from '@millrace/storage';

export interface DiskRecord {
  readonly offset: number;
  readonly value: string;
  readonly timestamp: number;
  /** Of the leader that wrote it. */
  readonly epoch: number;
}

/** Of the leader epoch in the header of a batch. */
const EPOCH_POSITION = 12;

type Inode = ReturnType<SimulatedDisk['tree']['find']>;

/** The names in a directory. Empty if it is missing. */
export function namesOn(disk: SimulatedDisk, directory: string): string[] {
  const inode = disk.tree.find('list', directory);
  return inode?.isDirectory === true ? [...inode.entries.keys()].toSorted() : [];
}

/** The records of a partition that were written to this disk. */
export function recordsOfLog(disk: SimulatedDisk, log: Log, to: number = log.writtenOffset): DiskRecord[] {
  return recordsOn(disk, log.directory, log.logStartOffset, Math.min(to, log.writtenOffset));
}

/** A record of a transaction, or of none. */
export interface TransactionalRecord extends DiskRecord {
  /** 'open': the log has no marker for it. */
  outcome: 'committed' | 'aborted' | 'open';
}

/** The records of a partition with the outcome of their transactions, as the control records on the disk say, and not the broker's indexes. */
export function transactionsOfLog(disk: SimulatedDisk, log: Log): TransactionalRecord[] {
  const records: TransactionalRecord[] = [];
  const open = new Map<number, TransactionalRecord[]>();
  for (const reader of batchesOn(disk, log.directory)) {
    const { producerId } = reader;
    if (reader.isControl) {
      // The key of a control record is an int16 version and an int16 type; type 1 is COMMIT.
      const outcome = reader.nextRecord()?.key?.[3] === 1 ? 'committed' : 'aborted';
      for (const record of open.get(producerId) ?? []) record.outcome = outcome;
      open.delete(producerId);
      continue;
    }
    for (const record of recordsOf(reader)) {
      const added: TransactionalRecord = { ...record, outcome: reader.isTransactional ? 'open' : 'committed' };
      records.push(added);
      if (reader.isTransactional) open.set(producerId, [...(open.get(producerId) ?? []), added]);
    }
  }
  return records;
}

/** The records of a partition in [from, to), in the order of the files. */
function recordsOn(disk: SimulatedDisk, directory: string, from: number, to: number): DiskRecord[] {
  const records: DiskRecord[] = [];
  for (const reader of batchesOn(disk, directory)) {
    if (reader.lastOffset < from || reader.isControl || reader.baseOffset >= to) continue;
    // The log can start, and a restored high watermark can be, within a batch.
    for (const record of recordsOf(reader)) if (record.offset >= from && record.offset < to) records.push(record);
  }
  return records;
}

/** Stands at each batch of a partition in turn. */
function* batchesOn(disk: SimulatedDisk, directory: string): Generator<RecordReader, void, void> {
  for (const name of namesOn(disk, directory)) {
    if (!name.endsWith('.log')) continue;
    const reader = new RecordReader(wholeBatches(contentOf(disk.tree.find('read', `${directory}/${name}`))));
    while (reader.nextBatch()) yield reader;
  }
}

/** By the bytes of the batch: replicas and restarts show the same ones many times, and unpacking them took a tenth of the time. */
const knownBatches = new Map<string, readonly DiskRecord[]>();
const MAX_KNOWN_BATCHES = 10_000;

function recordsOf(reader: RecordReader): readonly DiskRecord[] {
  const batch = Buffer.from(
    reader.buffer.buffer,
    reader.buffer.byteOffset + reader.position,
    batchSizeInBytes(reader.buffer, reader.position),
  );
  const key = batch.toString('latin1');
  const known = knownBatches.get(key);
  if (known !== undefined) return known;
  const text = new TextDecoder();
  const epoch = batch.readInt32BE(EPOCH_POSITION);
  const records: DiskRecord[] = [];
  for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord())
    records.push({
      offset: record.offset,
      value: record.value === null ? '' : text.decode(record.value),
      timestamp: record.timestamp,
      epoch,
    });
  if (knownBatches.size >= MAX_KNOWN_BATCHES) knownBatches.clear();
  knownBatches.set(key, records);
  return records;
}

export function contentOf(inode: Inode): Uint8Array {
  if (inode === undefined || inode.isDirectory) return new Uint8Array(0);
  const bytes = new Uint8Array(inode.content.size);
  inode.content.read(bytes, 0, bytes.length, 0);
  return bytes;
}

/** A pending write may have left the start of a batch. */
function wholeBatches(bytes: Uint8Array): Uint8Array {
  let end = 0;
  for (let size = nextBatchSize(bytes, end); size > 0; size = nextBatchSize(bytes, end)) end += size;
  return bytes.subarray(0, end);
}

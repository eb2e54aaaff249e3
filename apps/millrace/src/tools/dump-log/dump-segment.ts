/** The lines of a segment or of a snapshot of the metadata log: one for each batch, and one for each record. */
import { basename } from 'node:path';
import type { File } from '@millrace/platform';
import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchCodec,
  batchCrc,
  batchDamage,
  batchLastOffset,
  batchLastSequence,
  batchMagic,
  batchMaxTimestamp,
  batchPartitionLeaderEpoch,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  CODEC_MASK,
  codecById,
  controlRecordNames,
  controlRecordType,
  endTransactionCoordinatorEpoch,
  hasDeleteHorizon,
  isControlBatch,
  isTransactional,
  legacyMessageTimestamp,
  LOG_APPEND_TIME_BIT,
  nextBatchSize,
  Reader,
  readInt16,
  readInt32,
  RecordReader,
  timestampType,
  type ControlRecordName,
  type RecordView,
} from '@millrace/protocol/internal';
import { snapshotIdFromFileName } from '@millrace/raft';
import { oneLine } from '../../cli/one-line.js';
import { readMessage, storedJson } from '../stored-records.js';
import type { Dump } from './dump-files.js';

/** Offset, length, leader epoch and magic: the start of a batch in every format. */
const BYTES_TO_MAGIC = 17;

const controlMessages: Readonly<Partial<Record<ControlRecordName, readonly [label: string, message: string]>>> = {
  LEADER_CHANGE: ['LeaderChange:', 'LeaderChangeMessage'],
  SNAPSHOT_HEADER: ['SnapshotHeader', 'SnapshotHeaderRecord'],
  SNAPSHOT_FOOTER: ['SnapshotFooter', 'SnapshotFooterRecord'],
  KRAFT_VERSION: ['KRaftVersion', 'KRaftVersionRecord'],
  KRAFT_VOTERS: ['KRaftVoters', 'VotersRecord'],
};

export function* segmentLines(dump: Dump): Generator<string> {
  const { path, files, flags, decode } = dump;
  yield titleOf(path);
  const file = files.open(path, 'read');
  try {
    const end = Math.min(file.size(), flags.maxBytes ?? Infinity);
    let position = 0;
    let previous = -1;
    for (const batch of batchesOf(file, 0, end)) {
      const header = headerOf(batch);
      yield batchLine(batch, header, position);
      for (const record of flags.deepIteration || decode ? recordsOf(batch, position) : []) {
        if (previous >= 0 && record.offset !== previous + 1)
          dump.report('Non-consecutive offsets in ', `  ${previous} is followed by ${record.offset}`);
        previous = record.offset;
        yield recordLine(dump, batch, header, record);
      }
      position += batch.length;
    }
    if (position < end && flags.maxBytes === undefined) yield `Found ${end - position} invalid bytes at the end of ${basename(path)}`;
  } finally {
    file.close();
  }
}

/** The offset in the name of a file of a segment. */
export function baseOffsetOf(path: string): number {
  const [digits = ''] = basename(path).split('.');
  if (!/^\d+$/.test(digits)) throw new Error('expected a name that is an offset, such as 00000000000000000000.log');
  return Number(digits);
}

/** Yields the complete batches between two positions. @throws Error at an impossible length or magic */
export function* batchesOf(file: File, start: number, end: number): Generator<Uint8Array, undefined> {
  const head = new Uint8Array(BYTES_TO_MAGIC);
  for (let position = start; position + BYTES_TO_MAGIC < end;) {
    file.readSync(head, 0, BYTES_TO_MAGIC, position);
    const size = at(position, () => nextBatchSize(head, 0, end - position));
    const batch = new Uint8Array(size);
    // A broker may truncate the file meanwhile.
    if (size === 0 || file.readSync(batch, 0, size, position) < size) return;
    if (batchMagic(batch, 0) === 2 && size < BATCH_HEADER_BYTES) throw new Error(`at position ${position}: ${batchDamage(batch, 0)}`);
    yield batch;
    position += size;
  }
}

/** Also reads a batch with a wrong checksum, to show what is left of it. */
export function* recordsOf(batch: Uint8Array, position: number): Generator<RecordView> {
  const reader = new RecordReader(batch, { checkCrcs: false });
  const next = (): RecordView | undefined => at(position, () => reader.nextRecord());
  at(position, () => reader.nextBatch());
  for (let record = next(); record !== undefined; record = next()) yield record;
}

/** A message of the old formats has its last offset where a batch has its first. */
export function lastOffsetOf(batch: Uint8Array): number {
  return batchMagic(batch, 0) < 2 ? batchBaseOffset(batch, 0) : batchLastOffset(batch, 0);
}

export function optionalLong(value: number | bigint | null): string {
  return value === null ? 'OptionalLong.empty' : `OptionalLong[${value}]`;
}

function at<T>(position: number, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new Error(`at position ${position}: ${oneLine(error)}`, { cause: error });
  }
}

function titleOf(path: string): string {
  const name = basename(path);
  if (name.endsWith('.log')) return `Log starting offset: ${baseOffsetOf(path)}`;
  if (name === 'bootstrap.checkpoint') return 'KRaft bootstrap snapshot';
  const id = snapshotIdFromFileName(name);
  if (id === undefined) throw new Error('expected a name with an offset and an epoch, such as 00000000000000000124-0000000001.checkpoint');
  return `Snapshot end offset: ${id.endOffset}, epoch: ${id.epoch}`;
}

/** The fields that the old formats (magic 0 and 1) have at other places. */
interface Header {
  readonly magic: number;
  readonly timeType: string;
  readonly timestamp: number;
  readonly codec: number;
  readonly crc: number;
  readonly isValid: boolean;
}

function headerOf(batch: Uint8Array): Header {
  const magic = batchMagic(batch, 0);
  const isValid = batchDamage(batch, 0) === '';
  if (magic === 2) {
    const timestamp = batchMaxTimestamp(batch, 0);
    return { magic, timeType: timestampType(batch, 0), timestamp, codec: batchCodec(batch, 0), crc: batchCrc(batch, 0), isValid };
  }
  const attributes = batch[BYTES_TO_MAGIC]!;
  const timeType = magic === 0 ? 'NoTimestampType' : attributes & LOG_APPEND_TIME_BIT ? 'LogAppendTime' : 'CreateTime';
  const timestamp = legacyMessageTimestamp(batch, 0);
  return { magic, timeType, timestamp, codec: attributes & CODEC_MASK, crc: readInt32(batch, 12) >>> 0, isValid };
}

function batchLine(batch: Uint8Array, { magic, timeType, timestamp, codec, crc, isValid }: Header, position: number): string {
  const codecName = at(position, () => codecById(codec).name);
  const common = `position: ${position} ${timeType}: ${timestamp} size: ${batch.length} magic: ${magic} compresscodec: ${codecName} crc: ${crc} isvalid: ${isValid}`;
  if (magic < 2) return `offset: ${lastOffsetOf(batch)} ${common}`;
  return [
    `baseOffset: ${batchBaseOffset(batch, 0)} lastOffset: ${batchLastOffset(batch, 0)} count: ${batchRecordCount(batch, 0)}`,
    `baseSequence: ${batchBaseSequence(batch, 0)} lastSequence: ${batchLastSequence(batch, 0)}`,
    `producerId: ${batchProducerId(batch, 0)} producerEpoch: ${batchProducerEpoch(batch, 0)}`,
    `partitionLeaderEpoch: ${batchPartitionLeaderEpoch(batch, 0)}`,
    `isTransactional: ${isTransactional(batch, 0)} isControl: ${isControlBatch(batch, 0)}`,
    `deleteHorizonMs: ${optionalLong(hasDeleteHorizon(batch, 0) ? batchBaseTimestamp(batch, 0) : null)}`,
    common,
  ].join(' ');
}

function recordLine({ flags, decode }: Dump, batch: Uint8Array, header: Header, record: RecordView): string {
  const isControl = header.magic === 2 && isControlBatch(batch, 0);
  const parts: string[] = [];
  if (!flags.skipRecordMetadata) {
    const { offset, timestamp, keyLength, valueLength, sequence, headers } = record;
    parts.push(`offset: ${offset} ${header.timeType}: ${timestamp} keySize: ${keyLength} valueSize: ${valueLength}`);
    if (header.magic === 2) parts.push(`sequence: ${sequence} headerKeys: [${headers.map(({ key }) => key).join(',')}]`);
    else if (header.codec === 0) parts.push(`isValid: ${header.isValid} crc: ${header.crc}`);
    if (isControl) parts.push(controlText(record));
  }
  if (decode !== null && !isControl) {
    const { key, payload } = decode(record);
    if (key !== null) parts.push(`key: ${key}`);
    if (payload !== null) parts.push(`payload: ${payload}`);
  }
  return parts.length === 0 ? '' : `| ${parts.join(' ')}`;
}

function controlText({ key, value }: RecordView): string {
  const type = controlRecordType(key);
  const name = controlRecordNames[type];
  if (name === 'ABORT' || name === 'COMMIT') return `endTxnMarker: ${name} coordinatorEpoch: ${endTransactionCoordinatorEpoch(value)}`;
  const known = name && controlMessages[name];
  if (known === undefined || value === null) return `controlType: ${name ?? 'UNKNOWN'}(${type})`;
  // The version is the first field of each of these messages.
  return `${known[0]} ${storedJson(readMessage(known[1], new Reader(value), readInt16(value, 0)).data)}`;
}

/** The lines of the files that accompany a segment. docs/internals/log-format.md describes their entries. */
import { crc32c, Reader, readInt16, readInt32, readInt64 } from '@millrace/protocol/internal';
import type { Dump } from './dump-files.js';
import { baseOffsetOf, batchesOf, lastOffsetOf, optionalLong, recordsOf } from './dump-segment.js';

const OFFSET_ENTRY_BYTES = 8;
const TIME_ENTRY_BYTES = 12;
const TRANSACTION_ENTRY_BYTES = 34;
const SNAPSHOT_HEADER_BYTES = 10;
const SNAPSHOT_ENTRY_BYTES = 46;

export function* offsetIndexLines(dump: Dump): Generator<string> {
  const { path, files, flags } = dump;
  const bytes = files.readAll(path);
  const segment = files.open(sibling(path, '.log'), 'read');
  try {
    if (bytes.length < OFFSET_ENTRY_BYTES) return yield `${path} is empty.`;
    if (flags.indexSanityCheck) return yield sanityLine(path, bytes, OFFSET_ENTRY_BYTES, 0);
    for (const { offset, position } of offsetEntries(bytes, baseOffsetOf(path))) {
      const [batch] = position < 0 ? [] : batchesOf(segment, position, Math.min(segment.size(), position + flags.maxMessageSize));
      if (batch === undefined)
        throw new Error(`offset ${offset} has position ${position}, where the segment has no batch of at most --max-message-size bytes`);
      if (lastOffsetOf(batch) !== offset) dump.report('Mismatches in :', `  Index offset: ${offset}, log offset: ${lastOffsetOf(batch)}`);
      if (!flags.verifyIndexOnly) yield `offset: ${offset} position: ${position}`;
    }
  } finally {
    segment.close();
  }
}

export function* timeIndexLines(dump: Dump): Generator<string> {
  const { path, files, flags } = dump;
  const bytes = files.readAll(path);
  const base = baseOffsetOf(path);
  const starts = offsetEntries(files.readAll(sibling(path, '.index')), base);
  const segment = files.open(sibling(path, '.log'), 'read');
  try {
    if (flags.indexSanityCheck) return yield sanityLine(path, bytes, TIME_ENTRY_BYTES, 8);
    let previous = -1;
    let next = 0;
    for (const at of entryPositions(bytes, TIME_ENTRY_BYTES, 8)) {
      const entry = { timestamp: readInt64(bytes, at), offset: base + readInt32(bytes, at + 8) };
      if (entry.offset < (starts[next - 1]?.offset ?? -1)) next = 0;
      while ((starts[next]?.offset ?? Infinity) <= entry.offset) next++;
      const start = Math.max(0, starts[next - 1]?.position ?? 0);
      checkTimeEntry(dump, entry, previous, start, batchesOf(segment, start, segment.size()));
      if (!flags.verifyIndexOnly) yield `timestamp: ${entry.timestamp} offset: ${entry.offset}`;
      previous = entry.timestamp;
    }
  } finally {
    segment.close();
  }
}

export function* transactionIndexLines({ path, files }: Dump): Generator<string> {
  const reader = new Reader(files.readAll(path));
  while (reader.remaining >= TRANSACTION_ENTRY_BYTES) {
    const version = reader.readInt16();
    if (version !== 0) throw new Error(`the entry at position ${reader.offset - 2} has version ${version}: expected 0`);
    const fields = ['producerId', 'firstOffset', 'lastOffset', 'lastStableOffset'].map((name) => `${name}: ${reader.readInt64Exact()}`);
    yield `version: ${version} ${fields.join(' ')}`;
  }
}

/** Millrace stores up to five batches of a producer, and each has a line. */
export function* producerSnapshotLines({ path, files, report }: Dump): Generator<string> {
  const bytes = files.readAll(path);
  const damage = snapshotDamage(bytes);
  if (damage !== null) return report('Snapshot is corrupt: ', `  ${damage}`);
  const reader = new Reader(bytes, SNAPSHOT_HEADER_BYTES);
  while (reader.remaining >= SNAPSHOT_ENTRY_BYTES) {
    const [producerId, epoch, lastSequence] = [reader.readInt64Exact(), reader.readInt16(), reader.readInt32()];
    const [lastOffset, offsetDelta, timestamp] = [reader.readInt64(), reader.readInt32(), reader.readInt64Exact()];
    const [coordinatorEpoch, firstOffset] = [reader.readInt32(), reader.readInt64()];
    const producer = `producerId: ${producerId} producerEpoch: ${epoch} coordinatorEpoch: ${coordinatorEpoch} currentTxnFirstOffset: ${optionalLong(firstOffset < 0 ? null : firstOffset)} lastTimestamp: ${timestamp}`;
    // Sequence numbers continue with 0 after 2^31-1.
    const batch = `firstSequence: ${(lastSequence - offsetDelta) & 0x7fff_ffff} lastSequence: ${lastSequence} lastOffset: ${lastOffset} offsetDelta: ${offsetDelta} timestamp: ${timestamp}`;
    yield lastOffset < 0 ? producer : `${producer} ${batch}`;
  }
}

function snapshotDamage(bytes: Uint8Array): string | null {
  if (bytes.length < SNAPSHOT_HEADER_BYTES) return `${bytes.length} bytes, expected at least ${SNAPSHOT_HEADER_BYTES}`;
  if (readInt16(bytes, 0) !== 1) return `version ${readInt16(bytes, 0)}, expected 1`;
  const [stored, computed] = [readInt32(bytes, 2) >>> 0, crc32c(bytes, 6)];
  return stored === computed ? null : `Stored crc: ${stored}. Computed crc: ${computed}`;
}

function checkTimeEntry(
  { report }: Dump,
  { timestamp, offset }: { timestamp: number; offset: number },
  previous: number,
  start: number,
  batches: Iterable<Uint8Array>,
): void {
  const notFound = (found: number): void =>
    report('The following indexed offsets are not found in :', `Indexed offset: ${offset}, found log offset: ${found}`);
  let position = start;
  for (const batch of batches) {
    if (lastOffsetOf(batch) > offset) return notFound(lastOffsetOf(batch));
    if (lastOffsetOf(batch) < offset) {
      position += batch.length;
      continue;
    }
    let latest = -1;
    for (const record of recordsOf(batch, position)) latest = Math.max(latest, record.timestamp);
    if (latest !== timestamp) report('Found timestamp mismatch in :', `  Index timestamp: ${timestamp}, log timestamp: ${latest}`);
    if (previous >= timestamp)
      report('Found out of order timestamp in :', `  Index timestamp: ${timestamp}, Previously indexed timestamp: ${previous}`);
    return;
  }
  notFound(-1);
}

function offsetEntries(bytes: Uint8Array, base: number): { offset: number; position: number }[] {
  return [...entryPositions(bytes, OFFSET_ENTRY_BYTES, 0)].map((at) => ({
    offset: base + readInt32(bytes, at),
    position: readInt32(bytes, at + 4),
  }));
}

/** `offsetAt` is the place of the relative offset in an entry. The index of an active segment ends with zeros, which are not entries. */
function* entryPositions(bytes: Uint8Array, entryBytes: number, offsetAt: number): Generator<number> {
  for (let at = 0; at + entryBytes <= bytes.length && (at === 0 || readInt32(bytes, at + offsetAt) !== 0); at += entryBytes) yield at;
}

/** @throws Error if a broker would build this index again */
function sanityLine(path: string, bytes: Uint8Array, entryBytes: number, offsetAt: number): string {
  if (bytes.length % entryBytes !== 0) throw new Error(`the index is corrupt: ${bytes.length} bytes are not a multiple of ${entryBytes}`);
  const last = bytes.length - entryBytes;
  if (last >= 0 && readInt32(bytes, last + offsetAt) < 0) throw new Error('the index is corrupt: its last offset is before the segment');
  if (last >= 0 && entryBytes === TIME_ENTRY_BYTES && readInt64(bytes, last) < readInt64(bytes, 0))
    throw new Error(`the index is corrupt or in use: its last timestamp is ${readInt64(bytes, last)}, its first ${readInt64(bytes, 0)}`);
  return `${path} passed sanity check.`;
}

function sibling(path: string, suffix: string): string {
  return path.replace(/\.\w+$/, suffix);
}

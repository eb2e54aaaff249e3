/** Reads remote segments: batches, aborted transactions, offsets by time, and the state after a segment. */
import type { Compute } from '@millrace/platform';
import {
  BATCH_HEADER_BYTES,
  batchCodec,
  batchMagic,
  batchSizeInBytes,
  nextBatchSize,
  ProtocolError,
  readInt32,
  readInt64,
} from '@millrace/protocol/internal';
import { type Log, StorageError, type TimestampOffset } from '@millrace/storage';
import {
  decodeLeaderEpochs,
  checkProducerSnapshot,
  decodeProducerSnapshot,
  decodeTransactionIndex,
  findRecordTask,
  lastOffsetOf,
  maxTimestampOf,
  numberOfRaw,
  OFFSET_ENTRY_BYTES,
  type ProducerEntry,
  type TieredState,
  TIME_ENTRY_BYTES,
} from '@millrace/storage/tiering';
import { objectKey, type ObjectSuffix, type RemoteSegment, type RemoteSegments, type UsableSegment } from './remote-segments.js';
import type { RemoteStore } from './remote-store.js';

/** A request to an object store takes tens of milliseconds whatever its size, so one serves several fetches. */
export const CHUNK_BYTES = 2_097_152;

export interface Aborted {
  readonly producerId: number;
  readonly firstOffset: number;
  /** The offset of the marker. Infinity if it is in the local log, which does not return it. */
  readonly lastOffset: number;
}

export class SegmentReader {
  readonly #store: RemoteStore;
  readonly #compute: Compute;
  readonly #maxIndexBytes: () => number;
  /** By key, the least recently used one first. */
  readonly #indexes = new Map<string, Uint8Array>();
  #indexBytes = 0;

  constructor(store: RemoteStore, compute: Compute, maxIndexBytes: () => number) {
    this.#store = store;
    this.#compute = compute;
    this.#maxIndexBytes = maxIndexBytes;
  }

  /** Whole batches from the one with this offset on: about CHUNK_BYTES, and at least one. Empty if the segment has no more. */
  async batches({ segment, usableEnd }: UsableSegment, offset: number): Promise<Uint8Array> {
    const index = await this.#index(segment, '.index');
    const entry = lastEntry(index, OFFSET_ENTRY_BYTES, (at) => segment.startOffset + readInt32(index, at) <= offset);
    let wanted = CHUNK_BYTES;
    for (let position = entry < 0 ? 0 : readInt32(index, entry + 4); position < segment.sizeInBytes;) {
      const bytes = await this.#range(segment, position, Math.min(wanted, segment.sizeInBytes - position));
      const start = skipBatches(bytes, 0, offset);
      if (nextBatchSize(bytes, start) > 0) return bytes.subarray(start, skipBatches(bytes, start, usableEnd));
      if (position + bytes.length === segment.sizeInBytes && start < bytes.length)
        throw new ProtocolError('malformed', `${objectKey(segment, '.log')} ends within the batch at position ${position + start}`);
      position += start;
      wanted = Math.max(CHUNK_BYTES, bytes.length - start < BATCH_HEADER_BYTES ? 0 : batchSizeInBytes(bytes, start));
    }
    return new Uint8Array(0);
  }

  /** The aborted transactions with records in [fromOffset, toOffset). Their markers can be in later segments, also in local ones. */
  async aborted(log: Log, segments: RemoteSegments, fromOffset: number, toOffset: number): Promise<Aborted[]> {
    const found: Aborted[] = [];
    let offset = fromOffset;
    // The local start can move during each wait.
    while (offset < log.localLogStartOffset) {
      const { segment, usableEnd } = mustFind(log, segments, offset);
      const index = segment.hasAbortedTransactions ? await this.#index(segment, '.txnindex') : new Uint8Array(0);
      for (const { producerId, firstOffset, lastOffset, lastStableOffset } of decodeTransactionIndex(
        index,
        objectKey(segment, '.txnindex'),
      )) {
        if (lastOffset < offset || lastOffset >= usableEnd) continue;
        if (firstOffset < toOffset) found.push({ producerId: numberOfRaw(producerId), firstOffset, lastOffset });
        if (lastStableOffset >= toOffset) return found;
      }
      offset = usableEnd;
    }
    const local = log.collectAborted(offset, toOffset);
    if (local === null) throw new Error(`cannot read the transaction indexes in ${log.directory}`);
    return [...found, ...local.map((transaction) => ({ ...transaction, lastOffset: Infinity }))];
  }

  /** The first record of the segment from `fromOffset` on that has at least this timestamp; null if there is none. */
  async offsetForTimestamp(usable: UsableSegment, timestamp: number, fromOffset: number): Promise<TimestampOffset | null> {
    const { segment, usableEnd } = usable;
    const index = await this.#index(segment, '.timeindex');
    const entry = lastEntry(index, TIME_ENTRY_BYTES, (at) => readInt64(index, at) <= timestamp);
    let offset = Math.max(fromOffset, segment.startOffset + (entry < 0 ? 0 : readInt32(index, entry + 8)));
    while (offset < usableEnd) {
      const bytes = await this.batches(usable, offset);
      if (bytes.length === 0) break;
      for (let at = 0; at < bytes.length; at += batchSizeInBytes(bytes, at)) {
        offset = lastOffsetOf(bytes, at) + 1;
        if (maxTimestampOf(bytes, at) < timestamp) continue;
        const found = await this.#findRecord(new Uint8Array(bytes.subarray(at, at + batchSizeInBytes(bytes, at))), timestamp, fromOffset);
        if (found !== null) return found;
      }
    }
    return null;
  }

  /** What a replica needs to continue after the segment. Rejects if it is damaged, so that the replica does not store it. */
  async stateAfter(segment: RemoteSegment): Promise<Omit<TieredState, 'logStartOffset'>> {
    const [epochsKey, snapshotKey] = [objectKey(segment, '.leader-epoch-checkpoint'), objectKey(segment, '.snapshot')];
    const [epochs, producerSnapshot] = await Promise.all([this.#store.get(epochsKey), this.#store.get(snapshotKey)]);
    checkProducerSnapshot(producerSnapshot, snapshotKey);
    return { offset: segment.endOffset + 1, leaderEpochs: decodeLeaderEpochs(epochs, epochsKey), producerSnapshot };
  }

  /** The producers after the segment; null if their snapshot is damaged. */
  async producersAfter(segment: RemoteSegment): Promise<ProducerEntry[] | null> {
    const snapshot = await this.snapshotAfter(segment);
    return snapshot === null ? null : decodeProducerSnapshot(snapshot, objectKey(segment, '.snapshot'));
  }

  /** @internal The same as the bytes of the snapshot, which need no room on the heap. */
  async snapshotAfter(segment: RemoteSegment): Promise<Uint8Array | null> {
    const key = objectKey(segment, '.snapshot');
    const snapshot = await this.#store.get(key);
    try {
      checkProducerSnapshot(snapshot, key);
      return snapshot;
    } catch (error) {
      if (error instanceof StorageError) return null;
      throw error;
    }
  }

  async #findRecord(batch: Uint8Array, timestamp: number, fromOffset: number): Promise<TimestampOffset | null> {
    const searched = { batch, timestamp, fromOffset };
    // A compressed batch can be very large inside.
    const isPlain = batchMagic(batch, 0) === 2 && batchCodec(batch, 0) === 0;
    const found = await (isPlain ? findRecordTask.run(searched) : this.#compute.run(findRecordTask, searched));
    if (found !== null && 'damage' in found) throw new ProtocolError('malformed', found.damage);
    return found;
  }

  async #range(segment: RemoteSegment, position: number, length: number): Promise<Uint8Array> {
    const key = objectKey(segment, '.log');
    const bytes = await this.#store.get(key, { position, length });
    if (bytes.length !== length) throw new Error(`${key}: read ${bytes.length} bytes at position ${position}, expected ${length}`);
    return bytes;
  }

  async #index(segment: RemoteSegment, suffix: ObjectSuffix): Promise<Uint8Array> {
    const key = objectKey(segment, suffix);
    const index = this.#indexes.get(key) ?? (await this.#store.get(key));
    if (!this.#indexes.delete(key)) this.#indexBytes += key.length + index.length;
    this.#indexes.set(key, index);
    for (const [oldest, { length }] of this.#indexes) {
      if (this.#indexBytes <= this.#maxIndexBytes()) break;
      this.#indexes.delete(oldest);
      this.#indexBytes -= oldest.length + length;
    }
    return index;
  }
}

/** @throws Error if no remote segment has the offset */
export function mustFind(log: Log, segments: RemoteSegments, offset: number): UsableSegment {
  const found = segments.find(offset, log);
  if (found === null) throw new Error(`no remote segment has offset ${offset}`);
  return found;
}

/** The position of the first batch from `position` on that is incomplete or has an offset of at least `offset`. */
export function skipBatches(bytes: Uint8Array, position: number, offset: number): number {
  let at = position;
  for (let size = nextBatchSize(bytes, at); size > 0 && lastOffsetOf(bytes, at) < offset; size = nextBatchSize(bytes, at)) at += size;
  return at;
}

/** The position of the last entry of a sorted index for which `isUpTo` is true; negative if there is none. */
function lastEntry(index: Uint8Array, entryBytes: number, isUpTo: (at: number) => boolean): number {
  let low = 0;
  for (let high = Math.floor(index.length / entryBytes); low < high;) {
    const middle = (low + high) >> 1;
    if (isUpTo(middle * entryBytes)) low = middle + 1;
    else high = middle;
  }
  return (low - 1) * entryBytes;
}

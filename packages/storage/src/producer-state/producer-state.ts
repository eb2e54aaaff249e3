/**
 * The state of the producers of a log up to an offset. It is rebuilt from the batches and stored in snapshots.
 * Producers are kept by ID: as a number, or as text if the ID is too large for an exact number.
 */
import {
  batchBaseOffset,
  batchBaseSequence,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLastSequence,
  batchProducerEpoch,
  isControlBatch,
  isTransactional,
  readInt32,
} from '@millrace/protocol';
import { type RawInt64, numberOfRaw, readRawInt64 } from '../raw-int64.js';
import { hasProducerId, MAX_TIMESTAMP_AT, PRODUCER_ID_AT } from '../segment/batch-fields.js';
import { StorageError } from '../storage-error.js';
import { readEndTransactionMarker } from './end-transaction-marker.js';
import { FirstSequences } from './first-sequences.js';
import { OpenTransactions } from './open-transactions.js';
import { checkFirstSequence, checkProducer, type ProducerRefusal } from './producer-checks.js';
import { addBatch, findDuplicate, moveToEpoch, newProducerEntry, type ProducerEntry, type RetainedBatch } from './producer-entry.js';
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot.js';
import type { SnapshotFiles } from './snapshot-files.js';

export interface CompletedTransaction {
  producerId: RawInt64;
  firstOffset: number;
  lastOffset: number;
  aborted: boolean;
  /** The last stable offset of the log after this transaction. */
  lastStableOffset: number;
}

export class ProducerState {
  readonly snapshots: SnapshotFiles;
  readonly transactions: OpenTransactions = new OpenTransactions();
  /** A producer without an open transaction is forgotten after this time. */
  expirationMs: number;
  /** The state includes all batches before this offset. */
  endOffset = 0;
  /** The offset of the last snapshot. Offset 0 needs none. */
  #snapshotOffset = 0;
  #producers: Map<number | string, ProducerEntry> = new Map();
  readonly #firstSequences = new FirstSequences();

  constructor(snapshots: SnapshotFiles, expirationMs: number) {
    this.snapshots = snapshots;
    this.expirationMs = expirationMs;
  }

  get size(): number {
    return this.#producers.size;
  }

  entries(): IterableIterator<ProducerEntry> {
    return this.#producers.values();
  }

  find(bytes: Uint8Array, at: number): ProducerEntry | undefined {
    return this.#producers.get(producerKeyAt(bytes, at));
  }

  findById(producerId: number): ProducerEntry | undefined {
    return this.#producers.get(producerId);
  }

  /** The batch that this one duplicates, if it is among the last five of its producer. */
  duplicateOf(bytes: Uint8Array, at: number): RetainedBatch | undefined {
    const entry = this.find(bytes, at);
    if (entry === undefined) return undefined;
    return findDuplicate(entry, batchProducerEpoch(bytes, at), batchBaseSequence(bytes, at), batchLastSequence(bytes, at));
  }

  check(bytes: Uint8Array, at: number, fromClient: boolean): ProducerRefusal | null {
    const key = producerKeyAt(bytes, at);
    const entry = this.#producers.get(key);
    if (entry !== undefined || !fromClient) return checkProducer(entry, bytes, at, fromClient);
    return checkFirstSequence(bytes, at, this.#firstSequences.highest(key, batchProducerEpoch(bytes, at)));
  }

  /**
   * Call this for a batch that cannot be appended yet and will come again. No later batch of its producer is accepted before it.
   * @param beginsAtZero whether the producer begins each transaction with a new epoch and sequence 0 (transaction.version 2)
   */
  expectFirst(bytes: Uint8Array, at: number, beginsAtZero: boolean, now: number): void {
    const key = producerKeyAt(bytes, at);
    if (!hasProducerId(bytes, at) || this.#producers.has(key)) return;
    this.#firstSequences.note(key, batchProducerEpoch(bytes, at), beginsAtZero ? 0 : Math.max(0, batchBaseSequence(bytes, at)), now);
  }

  /** Adds an appended batch to the state. Returns the transaction that it ended, if any. */
  apply(bytes: Uint8Array, at: number): CompletedTransaction | null {
    const key = producerKeyAt(bytes, at);
    let entry = this.#producers.get(key);
    const epoch = batchProducerEpoch(bytes, at);
    if (isControlBatch(bytes, at)) {
      const marker = readEndTransactionMarker(bytes, at);
      if (marker === null) return null;
      entry ??= this.#add(key, bytes, at);
      return this.#endTransaction(key, entry, marker.aborts, marker.coordinatorEpoch, bytes, at);
    }
    entry ??= this.#add(key, bytes, at);
    if (epoch >= entry.epoch) {
      addBatch(entry, epoch, {
        lastSequence: batchLastSequence(bytes, at),
        lastOffset: batchLastOffset(bytes, at),
        offsetDelta: batchLastOffsetDelta(bytes, at),
        timestamp: readRawInt64(bytes, at + MAX_TIMESTAMP_AT),
      });
    }
    if (isTransactional(bytes, at) && entry.currentTransactionFirstOffset < 0) {
      entry.currentTransactionFirstOffset = batchBaseOffset(bytes, at);
      this.transactions.begin(key, entry.currentTransactionFirstOffset);
    }
    return null;
  }

  #add(key: number | string, bytes: Uint8Array, at: number): ProducerEntry {
    const entry = newProducerEntry(readRawInt64(bytes, at + PRODUCER_ID_AT));
    this.#producers.set(key, entry);
    this.#firstSequences.forget(key);
    return entry;
  }

  #endTransaction(
    key: number | string,
    entry: ProducerEntry,
    aborted: boolean,
    coordinatorEpoch: number,
    bytes: Uint8Array,
    at: number,
  ): CompletedTransaction | null {
    const firstOffset = entry.currentTransactionFirstOffset;
    const lastOffset = batchLastOffset(bytes, at);
    moveToEpoch(entry, Math.max(entry.epoch, batchProducerEpoch(bytes, at)));
    entry.coordinatorEpoch = coordinatorEpoch;
    entry.lastTimestamp = readRawInt64(bytes, at + MAX_TIMESTAMP_AT);
    entry.currentTransactionFirstOffset = -1;
    // The transaction has no records in this partition.
    if (firstOffset < 0) return null;
    const lastStableOffset = this.transactions.stableOffsetAfter(key, lastOffset);
    this.transactions.end(key, lastOffset);
    return { producerId: entry.producerId, firstOffset, lastOffset, aborted, lastStableOffset };
  }

  /** Forgets producers whose last batch is older than `expirationMs`. */
  expire(now: number): void {
    for (const [key, entry] of this.#producers) if (this.#isExpired(entry, now)) this.#producers.delete(key);
    this.#firstSequences.forgetUpTo(now - this.expirationMs);
  }

  #isExpired(entry: ProducerEntry, now: number): boolean {
    return entry.currentTransactionFirstOffset < 0 && now - numberOfRaw(entry.lastTimestamp) >= this.expirationMs;
  }

  /** Writes a snapshot at `endOffset`, unless there is one. */
  takeSnapshot(): void {
    if (this.endOffset <= this.#snapshotOffset) return;
    this.snapshots.write(this.endOffset, encodeProducerSnapshot(this.#producers.values()));
    this.#snapshotOffset = this.endOffset;
  }

  /**
   * Loads the newest valid snapshot in (logStartOffset, offset]; without one the state is empty. The caller replays the batches from
   * `endOffset` on. Removes later and damaged snapshots.
   */
  reload(logStartOffset: number, offset: number, now: number, onDamaged: (error: StorageError) => void): void {
    this.clear(logStartOffset);
    this.snapshots.removeWhere((candidate) => candidate > offset);
    for (;;) {
      const candidate = this.snapshots.latestUpTo(offset);
      if (candidate <= logStartOffset) return;
      try {
        this.load(decodeProducerSnapshot(this.snapshots.read(candidate), this.snapshots.pathOf(candidate)), now);
        this.endOffset = candidate;
        this.#snapshotOffset = candidate;
        return;
      } catch (error) {
        if (!(error instanceof StorageError)) throw error;
        onDamaged(error);
        this.snapshots.remove(candidate);
      }
    }
  }

  /** Loads the snapshot at exactly this offset into an empty state, and changes no file. Returns false if it is missing or damaged. */
  tryToLoad(offset: number): boolean {
    if (!this.snapshots.offsets.includes(offset)) return false;
    try {
      this.load(decodeProducerSnapshot(this.snapshots.read(offset), this.snapshots.pathOf(offset)), -Infinity);
      return true;
    } catch (error) {
      if (error instanceof StorageError) return false;
      throw error;
    }
  }

  /** Takes the producers and transactions of a state that includes all batches before `endOffset`. */
  adopt(other: ProducerState, endOffset: number): void {
    this.#producers = other.#producers;
    this.transactions.adopt(other.transactions);
    this.endOffset = endOffset;
    this.#snapshotOffset = Math.max(0, this.snapshots.latestUpTo(endOffset));
  }

  /** Forgets all producers. The state then begins at `endOffset`. */
  clear(endOffset: number): void {
    this.#producers.clear();
    this.#firstSequences.forgetUpTo(Infinity);
    this.transactions.clear();
    this.endOffset = endOffset;
    this.#snapshotOffset = Math.max(0, this.snapshots.latestUpTo(endOffset));
  }

  /** Adds the producers of a snapshot that have not expired. */
  load(entries: ProducerEntry[], now: number): void {
    for (const entry of entries) {
      if (this.#isExpired(entry, now)) continue;
      const key = producerKey(entry.producerId.high, entry.producerId.low);
      this.#producers.set(key, entry);
      if (entry.currentTransactionFirstOffset >= 0) this.transactions.begin(key, entry.currentTransactionFirstOffset);
    }
  }
}

/** The key of the producer of the batch at this position. */
export function producerKeyAt(bytes: Uint8Array, at: number): number | string {
  return producerKey(readInt32(bytes, at + PRODUCER_ID_AT), readInt32(bytes, at + PRODUCER_ID_AT + 4) >>> 0);
}

export function producerKey(high: number, low: number): number | string {
  return high < 0x20_0000 ? high * 2 ** 32 + low : `${high}:${low}`;
}

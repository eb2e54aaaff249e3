/**
 * The state of the producers of a log up to an offset. It is rebuilt from the batches and stored in snapshots.
 * Every producer enters through `#rowFor`, so the limit holds for appends, replays and snapshots alike.
 */
import {
  batchBaseOffset,
  batchBaseSequence,
  batchLastOffset,
  batchLastSequence,
  batchProducerEpoch,
  isControlBatch,
  isTransactional,
  readInt32,
} from '@millrace/protocol/internal';
import { type RawInt64, numberOfRaw } from '../raw-int64.js';
import { hasProducerId, PRODUCER_ID_AT } from '../segment/batch-fields.js';
import { StorageError } from '../storage-error.js';
import type { AppendTimes } from './append-times.js';
import { type EndTransactionMarker, readEndTransactionMarker } from './end-transaction-marker.js';
import { FirstSequences } from './first-sequences.js';
import { OpenTransactions } from './open-transactions.js';
import { checkFirstSequence, checkProducer, type ProducerRefusal } from './producer-checks.js';
import type { ProducerEntry, RetainedBatch } from './producer-entry.js';
import { LimitedProducers, PRODUCER_BYTES, ProducerLimit } from './producer-limit.js';
import { PRODUCER_ID } from './producer-fields.js';
import { NO_ROW, OPEN_QUEUE } from './producer-rows.js';
import { checkProducerSnapshot, encodeProducerSnapshot, producersInLogOrder } from './producer-snapshot.js';
import { ProducerTable } from './producer-table.js';
import type { SnapshotFiles } from './snapshot-files.js';

export interface CompletedTransaction {
  producerId: RawInt64;
  firstOffset: number;
  lastOffset: number;
  aborted: boolean;
  /** The last stable offset of the log after this transaction. */
  lastStableOffset: number;
}

/** The limit of a state that is read only for its transactions. */
const TRANSACTIONS_ONLY_BYTES = 1000 * PRODUCER_BYTES;
const EXPIRY_ROWS_PER_STEP = 4096;

export class ProducerState {
  readonly snapshots: SnapshotFiles;
  /** Null in a state that is read only for its transactions. */
  readonly appendTimes: AppendTimes | null;
  readonly transactions: OpenTransactions = new OpenTransactions();
  /** A producer without an open transaction is forgotten after this time. */
  expirationMs: number;
  /** The state includes all batches before this offset. */
  endOffset = 0;
  /** The offset of the last snapshot. Offset 0 needs none. */
  #snapshotOffset = 0;
  readonly #producers: LimitedProducers;
  /** The same as `#producers.table`. It is a field because private getters are slow in Node.js 20. */
  #table: ProducerTable;
  #limit: ProducerLimit = new ProducerLimit(Infinity);
  readonly #firstSequences = new FirstSequences();

  /** @param topic for the warning about the limit */
  constructor(snapshots: SnapshotFiles, expirationMs: number, appendTimes: AppendTimes | null, topic = '') {
    this.snapshots = snapshots;
    this.expirationMs = expirationMs;
    this.appendTimes = appendTimes;
    this.#table = this.#newTable();
    this.#producers = new LimitedProducers(topic, this.#table);
  }

  /** @internal Counts the producers against this limit from now on. Without one, they count against none. */
  limitBy(limit: ProducerLimit = new ProducerLimit(Infinity)): this {
    this.#limit.remove(this.#producers);
    this.#limit = limit;
    limit.update(this.#producers);
    return this;
  }

  /** @internal An empty state for a replay. It has a limit of its own, because it must not evict producers that are in use. */
  scratch(): ProducerState {
    return new ProducerState(this.snapshots, this.expirationMs, this.appendTimes).limitBy(new ProducerLimit(this.#limit.maxBytes));
  }

  #newTable(): ProducerTable {
    return new ProducerTable(this.appendTimes?.clock.startedMs);
  }

  #replaceTable(table: ProducerTable): void {
    this.#table = this.#producers.table = table;
    this.#limit.update(this.#producers);
  }

  get size(): number {
    return this.#table.size;
  }

  /** Copies of all producers. An append to any log of the node invalidates the iterator. */
  *entries(): IterableIterator<ProducerEntry> {
    for (let row = 0; row < this.size; row++) yield this.#table.entryAt(row);
  }

  /** Copies of the producers that have an open transaction. */
  entriesInTransaction(): ProducerEntry[] {
    const table = this.#table;
    const entries: ProducerEntry[] = [];
    for (let row = table.oldestIn(OPEN_QUEUE); row !== NO_ROW; row = table.newerThan(row)) entries.push(table.entryAt(row));
    return entries;
  }

  find(bytes: Uint8Array, at: number): ProducerEntry | undefined {
    return this.#entryAt(this.#rowAt(bytes, at));
  }

  findById(producerId: number): ProducerEntry | undefined {
    return this.findByRawId({ high: Math.floor(producerId / 2 ** 32), low: producerId >>> 0 });
  }

  /** @internal */
  findByRawId({ high, low }: RawInt64): ProducerEntry | undefined {
    return this.#entryAt(this.#table.find(high, low | 0));
  }

  #entryAt(row: number): ProducerEntry | undefined {
    return row === NO_ROW ? undefined : this.#table.entryAt(row);
  }

  #rowAt(bytes: Uint8Array, at: number): number {
    return this.#table.find(readInt32(bytes, at + PRODUCER_ID_AT), readInt32(bytes, at + PRODUCER_ID_AT + 4));
  }

  /** Whether the producer of this batch has an open transaction in the epoch of the batch. */
  continuesTransaction(bytes: Uint8Array, at: number): boolean {
    const row = this.#rowAt(bytes, at);
    return row !== NO_ROW && this.#table.hasOpenTransaction(row) && this.#table.epochOf(row) === batchProducerEpoch(bytes, at);
  }

  /** The batch that this one duplicates, if it is among the last five of its producer. */
  duplicateOf(bytes: Uint8Array, at: number): RetainedBatch | undefined {
    const row = this.#rowAt(bytes, at);
    if (row === NO_ROW) return undefined;
    return this.#table.findDuplicate(row, batchProducerEpoch(bytes, at), batchBaseSequence(bytes, at), batchLastSequence(bytes, at));
  }

  check(bytes: Uint8Array, at: number, fromClient: boolean): ProducerRefusal | null {
    const row = this.#rowAt(bytes, at);
    if (row !== NO_ROW) return checkProducer(this.#table, row, bytes, at, fromClient);
    if (!fromClient) return null;
    return checkFirstSequence(bytes, at, this.#firstSequences.highest(producerKeyAt(bytes, at), batchProducerEpoch(bytes, at)));
  }

  /**
   * Call this for a batch that cannot be appended yet and will come again. No later batch of its producer is accepted before it.
   * @param beginsAtZero whether the producer begins each transaction with a new epoch and sequence 0 (transaction.version 2)
   */
  expectFirst(bytes: Uint8Array, at: number, beginsAtZero: boolean, now: number): void {
    const key = producerKeyAt(bytes, at);
    if (!hasProducerId(bytes, at) || this.#rowAt(bytes, at) !== NO_ROW) return;
    this.#firstSequences.note(key, batchProducerEpoch(bytes, at), beginsAtZero ? 0 : Math.max(0, batchBaseSequence(bytes, at)), now);
  }

  /** Like `apply`, for a batch that the log appends at this moment. */
  append(batch: Uint8Array): CompletedTransaction | null {
    this.appendTimes?.noteAppend(batchBaseOffset(batch, 0));
    return this.apply(batch, 0);
  }

  /** Adds a batch of the log to the state. Returns the transaction that it ended, if any. */
  apply(bytes: Uint8Array, at: number): CompletedTransaction | null {
    const marker = isControlBatch(bytes, at) ? readEndTransactionMarker(bytes, at) : undefined;
    if (marker === null) return null;
    const appendedMs = this.appendTimes?.of(batchBaseOffset(bytes, at)) ?? 0;
    const row = this.#rowFor(readInt32(bytes, at + PRODUCER_ID_AT), readInt32(bytes, at + PRODUCER_ID_AT + 4), appendedMs);
    let completed: CompletedTransaction | null = null;
    if (marker === undefined) this.#addBatch(row, bytes, at);
    else completed = this.#endTransaction(row, marker, bytes, at);
    this.#noteChanged(row, appendedMs);
    return completed;
  }

  /** Adds a row if the producer is new. Room is made first, so that a producer never evicts itself. A replay evicts no newer producer. */
  #rowFor(high: number, low: number, appendedMs: number): number {
    const row = this.#table.find(high, low);
    if (row !== NO_ROW) return row;
    this.#limit.makeRoom(1, appendedMs);
    this.#firstSequences.forget(producerKey(high, low >>> 0));
    return this.#table.addProducer(high, low);
  }

  #noteChanged(row: number, appendedMs: number): void {
    this.#table.markNewest(row, appendedMs);
    this.#limit.update(this.#producers);
  }

  #addBatch(row: number, bytes: Uint8Array, at: number): void {
    const table = this.#table;
    const epoch = batchProducerEpoch(bytes, at);
    if (epoch >= table.epochOf(row)) {
      table.moveToEpoch(row, epoch);
      table.addBatch(row, bytes, at);
    }
    if (!isTransactional(bytes, at) || table.hasOpenTransaction(row)) return;
    table.setTransactionOffset(row, batchBaseOffset(bytes, at));
    this.transactions.begin(producerKeyAt(bytes, at), batchBaseOffset(bytes, at));
  }

  #endTransaction(row: number, marker: EndTransactionMarker, bytes: Uint8Array, at: number): CompletedTransaction | null {
    const table = this.#table;
    const firstOffset = table.transactionOffsetOf(row);
    const lastOffset = batchLastOffset(bytes, at);
    table.moveToEpoch(row, Math.max(table.epochOf(row), batchProducerEpoch(bytes, at)));
    table.addMarker(row, marker.coordinatorEpoch, bytes, at);
    // The transaction has no records in this partition.
    if (firstOffset < 0) return null;
    const key = producerKeyAt(bytes, at);
    const lastStableOffset = this.transactions.stableOffsetAfter(key, lastOffset);
    this.transactions.end(key, lastOffset);
    return { producerId: table.getRaw(row, PRODUCER_ID), firstOffset, lastOffset, aborted: marker.aborts, lastStableOffset };
  }

  /** @internal Keeps the producers, as if their transactions had never begun. */
  forgetOpenTransactions(): void {
    const table = this.#table;
    while (table.openCount > 0) {
      const row = table.oldestIn(OPEN_QUEUE);
      table.setTransactionOffset(row, -1);
      this.#noteChanged(row, table.appendedMsOf(row));
    }
    this.transactions.clear();
  }

  /** Forgets producers whose last append was `expirationMs` ago. */
  expire(now: number): void {
    for (const _ of this.expirySteps(now)) void _;
  }

  /** @internal The same in steps. It goes backwards, because a removal moves the last row into the gap. */
  *expirySteps(now: number): Generator<void, void, void> {
    for (let row = this.size - 1; row >= 0; row = Math.min(row, this.size) - 1) {
      const table = this.#table;
      if (!table.hasOpenTransaction(row) && this.#isExpired(table.appendedMsOf(row), now)) {
        table.remove(row);
        this.#limit.update(this.#producers);
      }
      if (row > 0 && row % EXPIRY_ROWS_PER_STEP === 0) yield;
    }
    this.#firstSequences.forgetUpTo(now - this.expirationMs);
  }

  #isExpired(appendedMs: number, now: number): boolean {
    return (this.appendTimes?.clock.at(now) ?? now) - appendedMs >= this.expirationMs;
  }

  /** @internal The content of a snapshot file. */
  encode(): Uint8Array {
    return encodeProducerSnapshot(this.#table);
  }

  /** Writes a snapshot at `endOffset`, unless there is one. */
  takeSnapshot(): void {
    if (this.endOffset <= this.#snapshotOffset) return;
    this.snapshots.write(this.endOffset, this.encode());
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
        this.#loadFile(candidate, now);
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
      this.#loadFile(offset, -Infinity);
      return true;
    } catch (error) {
      if (error instanceof StorageError) return false;
      throw error;
    }
  }

  #loadFile(offset: number, now: number): void {
    const bytes = this.snapshots.read(offset);
    checkProducerSnapshot(bytes, this.snapshots.pathOf(offset));
    this.load(producersInLogOrder(bytes), now);
  }

  /** Takes the producers and transactions of a state that includes all batches before `endOffset`. */
  adopt(other: ProducerState, endOffset: number): void {
    this.#replaceTable(other.#table);
    this.#limit.makeRoom(0);
    this.transactions.adopt(other.transactions);
    this.endOffset = endOffset;
    this.#snapshotOffset = Math.max(0, this.snapshots.latestUpTo(endOffset));
  }

  /** Forgets all producers. The state then begins at `endOffset`. */
  clear(endOffset: number): void {
    this.#replaceTable(this.#newTable());
    this.#firstSequences.forgetUpTo(Infinity);
    this.transactions.clear();
    this.endOffset = endOffset;
    this.#snapshotOffset = Math.max(0, this.snapshots.latestUpTo(endOffset));
  }

  /** Adds the producers of a snapshot that have not expired. The limit evicts them in this order. */
  load(entries: Iterable<ProducerEntry>, now: number): void {
    for (const entry of entries) {
      const { producerId, currentTransactionFirstOffset: firstOffset } = entry;
      const appendedMs = this.#lastAppendOf(entry);
      if (firstOffset < 0 && this.#isExpired(appendedMs, now)) continue;
      const row = this.#rowFor(producerId.high, producerId.low | 0, appendedMs);
      this.#table.setEntry(row, entry);
      this.#noteChanged(row, appendedMs);
      if (firstOffset >= 0) this.transactions.begin(producerKey(producerId.high, producerId.low), firstOffset);
    }
  }

  /** A snapshot lacks the offset of a marker. But it has the marker's timestamp, which a broker has chosen. */
  #lastAppendOf({ batches, coordinatorEpoch, lastTimestamp }: ProducerEntry): number {
    const times = this.appendTimes;
    if (times === null) return 0;
    const markerMs = coordinatorEpoch < 0 && batches.length > 0 ? 0 : times.clock.ofStored(numberOfRaw(lastTimestamp));
    return Math.max(times.of(batches.at(-1)?.lastOffset ?? -1), markerMs);
  }
}

/** An empty state for a caller that needs only the transactions. It keeps all open ones, and few other producers. */
export function transactionsOnly(snapshots: SnapshotFiles): ProducerState {
  return new ProducerState(snapshots, Infinity, null).limitBy(new ProducerLimit(TRANSACTIONS_ONLY_BYTES));
}

/** The key of the producer of the batch at this position: its ID as a number, or as text if it is too large for an exact number. */
export function producerKeyAt(bytes: Uint8Array, at: number): number | string {
  return producerKey(readInt32(bytes, at + PRODUCER_ID_AT), readInt32(bytes, at + PRODUCER_ID_AT + 4) >>> 0);
}

export function producerKey(high: number, low: number): number | string {
  return high < 0x20_0000 ? high * 2 ** 32 + low : `${high}:${low}`;
}

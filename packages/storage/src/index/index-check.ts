/**
 * Compares the indexes of a segment with its batches, which have checksums. It checks what readers rely on and not the exact entries, because
 * those depend on who wrote the index, and on what compaction has removed since.
 */
import { isControlBatch, isTransactional, readInt32, readInt64 } from '@millrace/protocol/internal';
import type { Log } from '../log/log.js';
import { readEndTransactionMarker } from '../producer-state/end-transaction-marker.js';
import { producerKey, producerKeyAt, type ProducerState, transactionsOnly } from '../producer-state/producer-state.js';
import { numberOfRaw } from '../raw-int64.js';
import { firstOffsetOf, isLegacy, lastOffsetOf, maxTimestampOf, NO_TIMESTAMP } from '../segment/batch-fields.js';
import type { BatchScan } from '../segment/batch-scan.js';
import type { LogSegment } from '../segment/log-segment.js';
import { OFFSET_ENTRY_BYTES } from './offset-index.js';
import { TIME_ENTRY_BYTES } from './time-index.js';
import type { AbortedTransaction } from './transaction-index.js';

export interface IndexFault {
  readonly path: string;
  readonly reason: string;
  /** Whether `read_committed` consumers could get wrong records. */
  readonly isOfTransactions?: boolean;
}

type Producer = number | string;

export class IndexCheck {
  readonly #log: Log;
  readonly #segment: LogSegment;
  readonly #offsets: Uint8Array;
  readonly #times: Uint8Array;
  readonly #wasSealed: boolean;
  /** The entries that no marker has confirmed yet, by the offset of their marker. */
  readonly #aborted = new Map<number, AbortedTransaction>();
  /** The first offset in this segment of each open transaction. */
  readonly #open = new Map<Producer, number>();
  readonly #lastMarkers = new Map<Producer, number>();
  #stateAtBase: ProducerState | null = null;
  #offsetsAt = 0;
  #timesAt = 0;
  #endOffset: number;
  #endPosition = 0;
  #maxTimestamp = NO_TIMESTAMP;
  #fault: IndexFault | null = null;

  /** Reads the files of the indexes in the thread pool. */
  static async of(log: Log, segment: LogSegment): Promise<IndexCheck> {
    const wasSealed = segment.isSealed;
    const [offsets, times] = await Promise.all([segment.offsetIndex.entries.read(), segment.timeIndex.entries.read()]);
    return new IndexCheck(log, segment, offsets, times, wasSealed);
  }

  private constructor(log: Log, segment: LogSegment, offsets: Uint8Array, times: Uint8Array, wasSealed: boolean) {
    this.#log = log;
    this.#segment = segment;
    this.#offsets = offsets;
    this.#times = times;
    this.#wasSealed = wasSealed;
    this.#endOffset = segment.baseOffset;
    for (const entry of segment.transactionIndex.entries) this.#aborted.set(entry.lastOffset, entry);
  }

  /** Call it for each batch, from the first one on. */
  add(scan: BatchScan): void {
    const { buffer, at, position, size } = scan;
    const lastOffset = lastOffsetOf(buffer, at);
    this.#checkOffsets(position, size);
    this.#checkTimes(lastOffset);
    if (!isLegacy(buffer, at) && isTransactional(buffer, at)) this.#checkTransaction(buffer, at);
    this.#endOffset = lastOffset + 1;
    this.#endPosition = position + size;
    this.#maxTimestamp = Math.max(this.#maxTimestamp, maxTimestampOf(buffer, at));
  }

  /** Call it after the last batch. Returns null if the indexes are right. */
  finish(): IndexFault | null {
    const { offsetIndex, timeIndex, transactionIndex, maxTimestamp, size } = this.#segment;
    for (const { entries } of [offsetIndex, timeIndex]) if (entries.lostBecause !== null) this.#note(entries.path, entries.lostBecause);
    const isWhole = this.#endPosition === size;
    for (const offset of this.#aborted.keys())
      if (isWhole || offset < this.#endOffset) this.#noteTransactions(transactionIndex.path, `offset ${offset} is no abort marker`);
    if (!isWhole) return this.#fault;
    if (this.#offsetsAt < this.#offsets.length) this.#note(offsetIndex.path, 'an entry is beyond the last batch');
    if (this.#timesAt < this.#times.length) this.#note(timeIndex.path, 'an entry is beyond the last batch');
    const used = maxTimestamp === null ? NO_TIMESTAMP : numberOfRaw(maxTimestamp);
    const stored = this.#times.length === 0 ? NO_TIMESTAMP : readInt64(this.#times, this.#times.length - TIME_ENTRY_BYTES);
    if (used !== this.#maxTimestamp || (this.#wasSealed && stored !== this.#maxTimestamp))
      this.#note(timeIndex.path, `it does not end with the largest timestamp, ${this.#maxTimestamp}`);
    return this.#fault;
  }

  /** An entry must have the position of a batch, and an offset that no earlier batch has. */
  #checkOffsets(position: number, size: number): void {
    const entries = this.#offsets;
    for (; this.#offsetsAt < entries.length; this.#offsetsAt += OFFSET_ENTRY_BYTES) {
      const at = this.#offsetsAt;
      if (readInt32(entries, at + 4) >= position + size) return;
      const offset = this.#segment.baseOffset + readInt32(entries, at);
      const ascends = at === 0 || readInt32(entries, at) > readInt32(entries, at - OFFSET_ENTRY_BYTES);
      if (readInt32(entries, at + 4) !== position || offset < this.#endOffset || !ascends)
        this.#note(this.#segment.offsetIndex.path, `the entry at byte ${at} does not fit the batch at position ${position}`);
    }
  }

  /** No batch before the offset of an entry may have a later timestamp. */
  #checkTimes(lastOffset: number): void {
    const entries = this.#times;
    for (; this.#timesAt < entries.length; this.#timesAt += TIME_ENTRY_BYTES) {
      const at = this.#timesAt;
      if (this.#segment.baseOffset + readInt32(entries, at + 8) > lastOffset) return;
      const timestamp = readInt64(entries, at);
      const previous = at === 0 ? NO_TIMESTAMP : readInt64(entries, at - TIME_ENTRY_BYTES);
      if (timestamp < Math.max(previous, this.#maxTimestamp))
        this.#note(this.#segment.timeIndex.path, `the entry at byte ${at} does not fit the batches before offset ${lastOffset}`);
    }
  }

  #checkTransaction(buffer: Uint8Array, at: number): void {
    const producer = producerKeyAt(buffer, at);
    const offset = firstOffsetOf(buffer, at);
    if (!isControlBatch(buffer, at)) {
      if (!this.#open.has(producer)) this.#open.set(producer, offset);
      return;
    }
    const marker = readEndTransactionMarker(buffer, at);
    if (marker === null) return;
    if (marker.aborts && !this.#hasEntry(buffer, at))
      this.#noteTransactions(this.#segment.transactionIndex.path, `it does not agree with the abort marker at offset ${offset}`);
    if (marker.aborts) this.#aborted.delete(offset);
    this.#open.delete(producer);
    this.#lastMarkers.set(producer, offset);
  }

  /** The entry of an abort marker must include all batches of its transaction and none of the previous one. */
  #hasEntry(marker: Uint8Array, at: number): boolean {
    const producer = producerKeyAt(marker, at);
    const offset = firstOffsetOf(marker, at);
    const previousMarker = this.#lastMarkers.get(producer);
    const firstOffset = Math.min(
      this.#open.get(producer) ?? Infinity,
      previousMarker === undefined ? this.#begunBefore(marker, at) : Infinity,
    );
    const entry = this.#aborted.get(offset);
    if (entry === undefined) return firstOffset === Infinity;
    // A search ends at an entry which says that all earlier transactions have ended.
    let stableOffset = offset + 1;
    for (const [other, first] of this.#open) if (other !== producer) stableOffset = Math.min(stableOffset, first);
    const isOfProducer = producerKey(entry.producerId.high, entry.producerId.low) === producer;
    const begins = entry.firstOffset <= firstOffset && entry.firstOffset > (previousMarker ?? -1);
    return isOfProducer && begins && entry.lastStableOffset <= stableOffset;
  }

  /** Where the transaction of this marker began, if an earlier segment is known to have that batch; otherwise Infinity. */
  #begunBefore(marker: Uint8Array, at: number): number {
    const { producerState, config, cleanedOffset, localLogStartOffset } = this.#log;
    if (config.cleanupCompact || cleanedOffset > 0) return Infinity;
    if (this.#stateAtBase === null) {
      this.#stateAtBase = transactionsOnly(producerState.snapshots);
      this.#stateAtBase.tryToLoad(this.#segment.baseOffset);
    }
    const firstOffset = this.#stateAtBase.find(marker, at)?.currentTransactionFirstOffset ?? -1;
    return firstOffset < localLogStartOffset ? Infinity : firstOffset;
  }

  #note(path: string, reason: string): void {
    this.#fault ??= { path, reason };
  }

  #noteTransactions(path: string, reason: string): void {
    if (this.#fault?.isOfTransactions !== true) this.#fault = { path, reason, isOfTransactions: true };
  }
}

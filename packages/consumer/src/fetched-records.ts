/** The records fetched for a partition. A batch is checked when its first record is taken. */
import { batchPartitionLeaderEpoch, controlRecordType, RecordReader } from '@millrace/protocol/internal';
import { AbortedTransactions, type AbortedTransaction } from './aborted-transactions.js';
import { ConsumerRecord, type FetchedRun } from './consumer-record.js';

const ABORT_TYPE = 0;

/** The records of a response that a share group delivers to this consumer. */
export interface Deliveries {
  /** Returns how often the record was delivered, or 0 if this consumer does not get it. */
  deliver(offset: number): number;
}

export class FetchedRecords {
  /** The batches as they were fetched. */
  readonly bytes: Uint8Array;
  readonly abortedTransactions: readonly AbortedTransaction[] | null;
  readonly #topic: string;
  readonly #partition: number;
  readonly #reader: RecordReader;
  /** Null with read_uncommitted. */
  readonly #aborted: AbortedTransactions | null;
  readonly #deliveries: Deliveries | null;
  /** Where the next fetch begins if no further record is returned. */
  nextOffset: number;
  /** Leader epoch of the current batch. */
  leaderEpoch = -1;
  #isInBatch = false;
  /** The batch began before the fetch offset: its first records are left out. */
  #isBehind = false;

  /** Pass null as `abortedTransactions` for read_uncommitted. */
  constructor(
    topic: string,
    partition: number,
    records: Uint8Array,
    fetchOffset: number,
    checkCrcs: boolean,
    abortedTransactions: readonly AbortedTransaction[] | null,
    deliveries: Deliveries | null = null,
  ) {
    this.bytes = records;
    this.abortedTransactions = abortedTransactions;
    this.#topic = topic;
    this.#partition = partition;
    this.#reader = new RecordReader(records, { checkCrcs });
    this.#aborted = abortedTransactions === null ? null : new AbortedTransactions(abortedTransactions);
    this.#deliveries = deliveries;
    this.nextOffset = fetchOffset;
  }

  /** Where the header of the current batch is. */
  get batch(): { readonly buffer: Uint8Array; readonly position: number } {
    return this.#reader;
  }

  /** The next record, or undefined at the end. @throws ProtocolError for a damaged batch */
  next(): ConsumerRecord | undefined {
    for (let fetched = this.take(1); fetched !== undefined; fetched = this.take(1)) {
      const deliveryCount = this.#deliveries === null ? null : this.#deliveries.deliver(fetched.run.lastOffset);
      if (deliveryCount !== 0) return new ConsumerRecord(fetched, fetched.run.start, deliveryCount);
    }
    return undefined;
  }

  /**
   * Up to `most` of the next records, or undefined at the end. It begins no batch from `endOffset` on.
   * @throws ProtocolError for a damaged batch
   */
  take(most: number, endOffset: number = Infinity): FetchedRun | undefined {
    for (;;) {
      if (this.nextOffset >= endOffset || (!this.#isInBatch && !this.#nextBatch(endOffset))) return undefined;
      const run = this.#reader.nextRun(this.#isBehind ? 1 : most);
      if (run === undefined) {
        // Compaction may have removed the last records of the batch.
        this.nextOffset = Math.max(this.nextOffset, this.#reader.lastOffset + 1);
        this.#isInBatch = false;
      } else if (run.lastOffset >= this.nextOffset) {
        this.#isBehind = false;
        this.nextOffset = run.lastOffset + 1;
        return { topic: this.#topic, partition: this.#partition, leaderEpoch: this.leaderEpoch, run };
      }
    }
  }

  /** Moves to the next batch with records for the application. */
  #nextBatch(endOffset: number): boolean {
    const reader = this.#reader;
    while (this.nextOffset < endOffset && reader.nextBatch()) {
      this.leaderEpoch = batchPartitionLeaderEpoch(reader.buffer, reader.position);
      if (reader.baseOffset >= endOffset) {
        // Compaction has removed the last batches before the end.
        this.nextOffset = endOffset;
        return false;
      }
      this.#aborted?.advanceTo(reader.lastOffset);
      if (reader.isControl) this.#endTransaction();
      else if (!(reader.isTransactional && this.#aborted?.isAborted(reader.producerId) === true)) {
        this.#isInBatch = true;
        this.#isBehind = reader.baseOffset < this.nextOffset;
        return true;
      }
      this.nextOffset = Math.max(this.nextOffset, reader.lastOffset + 1);
    }
    return false;
  }

  #endTransaction(): void {
    const marker = this.#reader.nextRecord();
    if (marker !== undefined && controlRecordType(marker.key) === ABORT_TYPE) this.#aborted?.end(this.#reader.producerId);
  }
}

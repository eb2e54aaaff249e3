/** Where the records of one `sendBatch` went. It has no object for a record that is in a batch, until somebody asks for the result. */
import type { ProducerBatch } from './producer-batch.js';
import type { RecordMetadata } from './producer-record.js';
import { WaitingRecord } from './record-promise.js';

/** The batch that has a record as its last one, or the outcome of a record that is in no batch yet. */
export type Taken = ProducerBatch | WaitingRecord;

export class SentRecords {
  /** These three are by the position of the record in the call. */
  readonly #places: Taken[];
  readonly #indexes: number[];
  /** Has only the timestamps that differ from that of the call. */
  readonly #timestamps: number[] = [];
  readonly #callTimestamp: number;
  #count = 0;

  constructor(length: number, timestamp: number) {
    // oxlint-disable-next-line unicorn/no-new-array -- a list that grows takes three times the memory
    this.#places = new Array<Taken>(length);
    // oxlint-disable-next-line unicorn/no-new-array
    this.#indexes = new Array<number>(length);
    this.#callTimestamp = timestamp;
  }

  /** Call it before the next record is sent. */
  add(taken: Taken): void {
    const at = this.#count++;
    if (taken instanceof WaitingRecord) this.#places[at] = taken;
    else this.#place(at, taken, taken.recordCount - 1, taken.lastTimestamp);
  }

  /** As `Promise.all` for all records, but with one promise for each batch. */
  async outcome(): Promise<RecordMetadata[]> {
    if (this.#count > 0) await new Promise<void>((resolve, reject) => this.#awaitBatches(resolve, reject));
    // No record waits any more, so each place is a batch.
    return this.#places.map((place, at) => this.#metadataAt(at, place as ProducerBatch));
  }

  #awaitBatches(resolve: () => void, reject: (failure: unknown) => void): void {
    const batches = new Set<ProducerBatch>();
    let unplaced = this.#count;
    let done = 0;
    const awaitBatch = async (batch: ProducerBatch, index: number): Promise<void> => {
      batches.add(batch);
      await batch.done;
      const failure = batch.failureOf(index);
      if (failure !== null) reject(this.#namedFailure() ?? failure);
      else if (++done === batches.size && unplaced === 0) resolve();
    };
    const awaitRecord = (batch: ProducerBatch, index: number): void => {
      unplaced--;
      batch.markAwaited(index);
      if (!batches.has(batch)) void awaitBatch(batch, index);
      else if (done === batches.size && unplaced === 0) resolve();
    };
    const awaitPlace = (waiting: WaitingRecord, at: number): void => {
      waiting.claim().then(({ batch, index, timestamp }) => {
        this.#place(at, batch, index, timestamp);
        awaitRecord(batch, index);
      }, reject);
    };
    this.#places.forEach((place, at) => (place instanceof WaitingRecord ? awaitPlace(place, at) : awaitRecord(place, this.#indexes[at]!)));
  }

  /** The error of a record that the broker has named says more than those of the other records in its batch. */
  #namedFailure(): Error | null {
    const at = this.#places.findIndex((place, each) => !(place instanceof WaitingRecord) && place.isNamed(this.#indexes[each]!));
    return at < 0 ? null : (this.#places[at] as ProducerBatch).failureOf(this.#indexes[at]!);
  }

  #place(at: number, batch: ProducerBatch, index: number, timestamp: number): void {
    this.#places[at] = batch;
    this.#indexes[at] = index;
    if (timestamp !== this.#callTimestamp) this.#timestamps[at] = timestamp;
  }

  #metadataAt(at: number, batch: ProducerBatch): RecordMetadata {
    const index = this.#indexes[at]!;
    // One half of a batch that was split can fail alone.
    const failure = batch.failureOf(index);
    if (failure !== null) throw this.#namedFailure() ?? failure;
    return batch.metadataOf(index, this.#timestamps[at] ?? this.#callTimestamp);
  }
}

/** Where the records of one `sendBatch` went. It has no object for a record that is in a batch, until somebody asks for the result. */
import type { ProducerBatch } from './producer-batch.js';
import type { RecordMetadata } from './producer-record.js';
import { PendingRecord, WaitingRecord } from './record-promise.js';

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
    this.#places[at] = taken;
    if (taken instanceof WaitingRecord) return;
    this.#indexes[at] = taken.recordCount - 1;
    if (taken.lastTimestamp !== this.#callTimestamp) this.#timestamps[at] = taken.lastTimestamp;
  }

  /** As `Promise.all` for all records, but with one promise for each batch. */
  async outcome(): Promise<RecordMetadata[]> {
    const waits = new Map<Taken, Promise<RecordMetadata>>();
    for (let at = 0; at < this.#count; at++) {
      const place = this.#places[at]!;
      if (!(place instanceof WaitingRecord)) place.markAwaited(this.#indexes[at]!);
      if (!waits.has(place)) waits.set(place, this.#outcomeAt(at).outcome(false));
    }
    const results = await Promise.all(waits.values());
    const resultOf = new Map([...waits.keys()].map((place, at) => [place, results[at]!]));
    return this.#places.map((place, at) => (place instanceof WaitingRecord ? resultOf.get(place)! : this.#metadataAt(at, place)));
  }

  #outcomeAt(at: number): PendingRecord | WaitingRecord {
    const place = this.#places[at]!;
    return place instanceof WaitingRecord ? place : new PendingRecord(place, this.#indexes[at]!, this.#timestampAt(at));
  }

  #metadataAt(at: number, batch: ProducerBatch): RecordMetadata {
    const index = this.#indexes[at]!;
    // One half of a batch that was split can fail alone.
    const failure = batch.failureOf(index);
    if (failure !== null) throw failure;
    return batch.metadataOf(index, this.#timestampAt(at));
  }

  #timestampAt(at: number): number {
    return this.#timestamps[at] ?? this.#callTimestamp;
  }
}

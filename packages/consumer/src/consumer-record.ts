/** The records that `poll` returns. */
import type { RecordHeader, RecordRun, TimestampType } from '@millrace/protocol';

type Encoding = 'ascii' | 'base64' | 'base64url' | 'binary' | 'hex' | 'latin1' | 'utf-8' | 'utf8' | 'utf16le';

/** With the types of Node.js it has the `toString` of a Buffer. Any Uint8Array fits it, so that tests can make records of their own. */
export type RecordBytes = typeof globalThis extends { Buffer: unknown }
  ? Uint8Array & { toString(encoding?: Encoding, start?: number, end?: number): string }
  : Uint8Array;

/** A header of a record that a consumer has read. */
export interface ReceivedHeader extends RecordHeader {
  readonly value: RecordBytes | null;
}

/**
 * Key, value and headers are decoded on access, so `{ ...record }` does not have them. They are views of the fetched bytes: copy what you
 * keep for long. Outside of browsers, each view is a Buffer.
 */
export class ConsumerRecord {
  readonly topic: string;
  readonly partition: number;
  /** The epoch of the leader that appended the record, -1 if unknown. */
  readonly leaderEpoch: number;
  /** How often the record was delivered to its share group, this time included. Null outside of share groups. */
  readonly deliveryCount: number | null;
  readonly #run: RecordRun;
  readonly #at: number;

  /** `at` is the record's position in the run. */
  constructor(fetched: FetchedRun, at: number, deliveryCount: number | null = null) {
    this.topic = fetched.topic;
    this.partition = fetched.partition;
    this.leaderEpoch = fetched.leaderEpoch;
    this.deliveryCount = deliveryCount;
    this.#run = fetched.run;
    this.#at = at;
  }

  get offset(): number {
    return this.#run.offsetAt(this.#at);
  }

  /** Milliseconds since the epoch. It is rounded above 2^53: see `exactTimestamp`. */
  get timestamp(): number {
    return this.#run.timestampAt(this.#at);
  }

  /** The timestamp with all its 64 bits, for producers that write nanoseconds. */
  get exactTimestamp(): bigint {
    return this.#run.exactTimestampAt(this.#at);
  }

  get timestampType(): TimestampType {
    return this.#run.timestampType;
  }

  get key(): RecordBytes | null {
    return this.#run.keyAt(this.#at);
  }

  get value(): RecordBytes | null {
    return this.#run.valueAt(this.#at);
  }

  get headers(): ReceivedHeader[] {
    return this.#run.headersAt(this.#at);
  }

  /** The key as text. */
  get keyText(): string | null {
    return textOf(this.key);
  }

  /** The value as text. */
  get valueText(): string | null {
    return textOf(this.value);
  }

  /** The record as a plain object, which `console.log` and `JSON.stringify` use too. */
  toJSON(): Pick<ConsumerRecord, 'topic' | 'partition' | 'offset' | 'timestamp' | 'key' | 'value' | 'headers'> {
    const { topic, partition, offset, timestamp, key, value, headers } = this;
    return { topic, partition, offset, timestamp, key, value, headers };
  }
}

// Without this, `console.log` leaves out all getters. It is not in the class, because declarations cannot have a computed name.
Object.defineProperty(ConsumerRecord.prototype, Symbol.for('nodejs.util.inspect.custom'), {
  value(this: ConsumerRecord) {
    return this.toJSON();
  },
});

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });

function textOf(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : utf8.decode(bytes);
}

/** About what the objects of a record take. Without it, empty records would have no limit. */
const RECORD_OVERHEAD_BYTES = 128;

/** What a record counts towards a limit of memory. */
export function heldBytes({ key, value, headers }: ConsumerRecord): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0);
  return bytes;
}

/** A list for each partition. In a poll, the records of a partition follow each other. */
export function byPartition(records: Iterable<ConsumerRecord>): ConsumerRecord[][] {
  const lists: ConsumerRecord[][] = [];
  let last: ConsumerRecord | undefined;
  for (const record of records) {
    if (last?.partition === record.partition && last.topic === record.topic) lists.at(-1)!.push(record);
    else lists.push([record]);
    last = record;
  }
  return lists;
}

/** Consecutive records of one batch. */
export interface FetchedRun {
  readonly topic: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly run: RecordRun;
}

/** The records of one `poll`, without an object for each: iterating makes new ones each time. */
export class PolledRecords implements Iterable<ConsumerRecord> {
  readonly #runs: FetchedRun[] = [];
  length = 0;

  add(fetched: FetchedRun): void {
    this.#runs.push(fetched);
    this.length += fetched.run.count;
  }

  [Symbol.iterator](): Iterator<ConsumerRecord> {
    return this.iterator({ requested: 0, hasEnded: false });
  }

  /** Notes the position itself: a `ListIterator` around it would cost an object for each record. */
  iterator(loop: LoopPosition): Iterator<ConsumerRecord> {
    return new RecordIterator(this.#runs, loop);
  }

  byPartition(): PolledRecords[] {
    const parts: PolledRecords[] = [];
    let last: FetchedRun | undefined;
    for (const fetched of this.#runs) {
      if (last?.partition !== fetched.partition || last.topic !== fetched.topic) parts.push(new PolledRecords());
      parts.at(-1)!.add(fetched);
      last = fetched;
    }
    return parts;
  }

  toArray(): ConsumerRecord[] {
    const records: ConsumerRecord[] = [];
    for (const record of this) records.push(record);
    return records;
  }
}

/** Written out, because a generator takes twice as long for each record. */
class RecordIterator implements Iterator<ConsumerRecord> {
  readonly #runs: readonly FetchedRun[];
  /** The index of the next run. */
  #next = 0;
  #current: FetchedRun | undefined;
  #left = 0;
  /** The position of the next record. */
  #at = 0;
  readonly #loop: LoopPosition;
  #calls = 0;

  constructor(runs: readonly FetchedRun[], loop: LoopPosition) {
    this.#runs = runs;
    this.#loop = loop;
  }

  next(): IteratorResult<ConsumerRecord> {
    this.#loop.requested = ++this.#calls;
    if (this.#left === 0) {
      this.#current = this.#runs[this.#next++];
      if (this.#current === undefined) return { done: true, value: undefined };
      this.#left = this.#current.run.count;
      this.#at = this.#current.run.start;
    }
    const current = this.#current!;
    const record = new ConsumerRecord(current, this.#at);
    this.#at = current.run.after(this.#at);
    this.#left--;
    return { done: false, value: record };
  }

  return(): IteratorResult<ConsumerRecord> {
    return endLoop(this.#loop);
  }
}

export const NO_LOOP = -1;

/** Where the last loop over the records of one `poll` is. */
export interface LoopPosition {
  /** How often it has asked for a record, or `NO_LOOP`. A complete loop asks once more than there are records. */
  requested: number;
  /** It has ended early, by `break`, `return` or an error. */
  hasEnded: boolean;
}

function endLoop(loop: LoopPosition): IteratorResult<ConsumerRecord> {
  loop.hasEnded = true;
  return { done: true, value: undefined };
}

class ListIterator implements IterableIterator<ConsumerRecord> {
  readonly #records: Iterator<ConsumerRecord>;
  readonly #loop: LoopPosition;
  #calls = 0;

  constructor(records: Iterator<ConsumerRecord>, loop: LoopPosition) {
    this.#records = records;
    this.#loop = loop;
  }

  next(): IteratorResult<ConsumerRecord> {
    this.#loop.requested = ++this.#calls;
    return this.#records.next();
  }

  return(): IteratorResult<ConsumerRecord> {
    return endLoop(this.#loop);
  }

  [Symbol.iterator](): this {
    return this;
  }
}

export type RecordList = Iterable<ConsumerRecord> & { readonly length: number };

/** The records of one `poll`. Those of one partition are in order of their offsets. */
export class ConsumerRecords implements Iterable<ConsumerRecord> {
  readonly count: number;
  readonly #source: Iterable<ConsumerRecord>;
  readonly #loop: LoopPosition;
  #records: readonly ConsumerRecord[] | null = null;

  /** Takes a list, or another iterable that knows its length. */
  constructor(records: RecordList, loop: LoopPosition = { requested: NO_LOOP, hasEnded: false }) {
    this.#loop = loop;
    this.count = records.length;
    this.#source = records;
  }

  /** All records in a list. To read them once, iterate instead: that needs less memory. */
  get records(): readonly ConsumerRecord[] {
    this.#records ??= [...this.#source];
    return this.#records;
  }

  get isEmpty(): boolean {
    return this.count === 0;
  }

  /** The records of one partition. */
  of(topic: string, partition: number): ConsumerRecord[] {
    return this.records.filter((record) => record.topic === topic && record.partition === partition);
  }

  [Symbol.iterator](): Iterator<ConsumerRecord> {
    this.#loop.requested = 0;
    this.#loop.hasEnded = false;
    if (this.#records === null && this.#source instanceof PolledRecords) return this.#source.iterator(this.#loop);
    return new ListIterator((this.#records ?? this.#source)[Symbol.iterator](), this.#loop);
  }
}

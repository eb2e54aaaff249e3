/**
 * The records of a task's partitions that wait for processing. The one with the smallest timestamp comes first. A record is read with the
 * serdes of its source when it is the first of its partition, and one that cannot be read keeps its place, so that it fails in its turn.
 */
import { valueText } from '@millrace/config/options';
import { isDate, isPromise } from '@millrace/platform/value-kinds';
import type { RecordHeader } from '@millrace/protocol';
import { errorOf, IncompleteRecordError, serdeFailure, type Retry } from '../failures/failed-record.js';
import { immediate } from '../promises.js';
import type { SourceNode } from '../topology/topology.js';
import { JavaHeap } from './java-heap.js';
import type { TimeLimit } from './time-limit.js';

/** A record as it is in its topic. */
export interface RawRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
}

/** A record with its key and value read by the serdes of the source, and with its extracted timestamp. */
export interface InputRecord {
  readonly raw: RawRecord;
  readonly key: unknown;
  readonly value: unknown;
  timestamp: number;
  readonly headers: readonly RecordHeader[];
  failure: { readonly phase: 'deserialization' | 'processing'; readonly error: Error } | null;
}

export interface QueueOptions {
  /** Called for a record whose extractor has returned -1. Null if that fails in its turn, like any other invalid time. */
  readonly onDropped: (() => void) | null;
  readonly retry: Retry;
  readonly timeLimit: TimeLimit;
  /** Called when a record that had to wait is read. */
  readonly onProgress: () => void;
}

/** While a deserializer waits for one record, it gets this many. */
const READ_AHEAD_RECORDS = 128;
/** How many records after one in the future are searched for one that is not. */
export const FUTURE_SEARCH_RECORDS = 16;

interface Queue {
  readonly topic: string;
  readonly source: SourceNode;
  readonly records: RawRecord[];
  /** The index of the first record that was not taken yet. */
  next: number;
  head: InputRecord | null;
  /** The next records, if a deserializer has returned a promise. `input` is null until that has settled. */
  ahead: { input: InputRecord | null }[];
  /** How often the first record has failed for a passing reason. */
  attempts: number;
  /** The latest timestamp taken, -1 before the first. */
  time: number;
  /** The same without timestamps in the future. */
  pastMs: number;
  /** The timestamp of the last record taken, if it is in the future. Otherwise -1. */
  futureMs: number;
  /** The time by which `head` takes its turn. */
  turnMs: number;
}

export class RecordQueues {
  readonly #queues = new Map<string, Queue>();
  readonly #filled = new JavaHeap<Queue>((queue) => queue.turnMs);
  readonly #reading = new Set<Queue>();
  readonly #options: QueueOptions;
  #size = 0;
  /** -1 before the first record. `StreamTime` advances it. */
  streamTimeMs = -1;
  /** Whether `catchUp` can advance the time. */
  endsInFuture = false;

  /** `sources` are by topic. */
  constructor(sources: ReadonlyMap<string, SourceNode>, options: QueueOptions) {
    for (const [topic, source] of sources)
      this.#queues.set(topic, {
        topic,
        source,
        records: [],
        next: 0,
        head: null,
        ahead: [],
        attempts: 0,
        time: -1,
        pastMs: -1,
        futureMs: -1,
        turnMs: -1,
      });
    this.#options = options;
  }

  get size(): number {
    return this.#size;
  }

  /** Whether a deserializer waits. Nothing may be taken then, because its record can be the earliest. */
  get isReading(): boolean {
    return this.#reading.size > 0;
  }

  /** The offset of the next record of a topic; null if none waits. */
  nextOffset(topic: string): number | null {
    const { records, next } = this.#queues.get(topic)!;
    return records[next]?.offset ?? null;
  }

  /** The largest timestamp of the records taken from a topic, -1 before the first. Neither skipped records nor the future count. */
  timeOf(topic: string): number {
    return Math.min(this.#queues.get(topic)!.pastMs, this.streamTimeMs);
  }

  /** Call it when all records of the brokers are taken. A partition whose last one is in the future then advances to the wall clock. */
  catchUp(nowMs: number, counts: (topic: string) => boolean): void {
    this.endsInFuture = false;
    for (const queue of this.#queues.values()) {
      if (counts(queue.topic)) queue.pastMs = Math.max(queue.pastMs, Math.min(queue.futureMs, nowMs));
      queue.futureMs = -1;
      this.#options.timeLimit.see(queue.pastMs);
    }
  }

  /** Continues with the time that the previous owner of the task has committed. */
  restoreTime(topic: string, timeMs: number): void {
    const queue = this.#queues.get(topic)!;
    queue.time = timeMs;
    if (!this.#options.timeLimit.isFuture(timeMs)) queue.pastMs = timeMs;
    this.streamTimeMs = Math.max(this.streamTimeMs, timeMs);
  }

  sizeOf(topic: string): number {
    const queue = this.#queues.get(topic)!;
    return queue.records.length - queue.next;
  }

  add(record: RawRecord): void {
    const queue = this.#queues.get(record.topic)!;
    const wasEmpty = queue.next === queue.records.length;
    queue.records.push(record);
    this.#size++;
    if (wasEmpty) this.#findHead(queue);
    else if (queue.records.length - queue.next <= FUTURE_SEARCH_RECORDS) this.#reconsiderHead(queue);
  }

  /** The first record of a response becomes the head before the others are there. */
  #reconsiderHead(queue: Queue): void {
    if (queue.head?.timestamp !== queue.turnMs || !this.#blocksEarlierRecords(queue, queue.head)) return;
    this.#setTurn(queue, queue.pastMs);
  }

  #setTurn(queue: Queue, turnMs: number): void {
    const all = Array.from({ length: this.#filled.size }, () => this.#filled.poll()!);
    queue.turnMs = turnMs;
    for (const one of all) this.#filled.offer(one);
  }

  /** The time by which the first record of a topic takes its turn. */
  turnOf(topic: string): number {
    return this.#queues.get(topic)!.turnMs;
  }

  /** Makes the first record of this topic the next one, whatever its time. */
  prefer(topic: string): void {
    const queue = this.#queues.get(topic)!;
    if (queue.head !== null && this.#filled.peek() !== queue) this.#setTurn(queue, -Infinity);
  }

  /** The record that `take` returns next. */
  peek(): InputRecord | null {
    return this.#filled.peek()?.head ?? null;
  }

  /** Reads that record again after `wait`. */
  readAgain(wait: Promise<void>): void {
    const queue = this.#filled.poll()!;
    this.#readAfter(queue, queue.head!.raw, wait);
    queue.head = null;
    this.#reading.add(queue);
  }

  take(): InputRecord | null {
    const queue = this.#filled.poll();
    if (queue === undefined) return null;
    const input = queue.head!;
    queue.head = null;
    queue.next++;
    this.#size--;
    queue.time = Math.max(queue.time, input.timestamp);
    const { timeLimit } = this.#options;
    timeLimit.see(input.timestamp);
    queue.futureMs = timeLimit.isFuture(input.timestamp) ? input.timestamp : -1;
    if (queue.futureMs < 0) queue.pastMs = Math.max(queue.pastMs, input.timestamp);
    else this.endsInFuture = true;
    if (queue.next === queue.records.length || queue.next > 1_000) {
      queue.records.splice(0, queue.next);
      queue.next = 0;
    }
    this.#findHead(queue);
    return input;
  }

  /** Reads the first record that has a timestamp or a failure. */
  #findHead(queue: Queue): void {
    for (; queue.next < queue.records.length; queue.next++, this.#size--) {
      const input = this.#readFirst(queue);
      if (input === null) {
        this.#reading.add(queue);
        return;
      }
      if (input.failure === null) extractTime(queue, input);
      if (input.failure === null && !(input.timestamp >= 0)) {
        if (input.timestamp === -1 && queue.source.timestampExtractor !== undefined && this.#options.onDropped !== null) {
          this.#options.onDropped();
          continue;
        }
        input.failure = { phase: 'processing', error: new IncompleteRecordError(queue.source.name, 'time') };
        input.timestamp = -1;
      }
      queue.head = input;
      queue.turnMs = this.#blocksEarlierRecords(queue, input) ? queue.pastMs : input.timestamp;
      return this.#filled.offer(queue);
    }
  }

  /** If a record in the future waited for the backlogs of the other topics, the records behind it would be late. */
  #blocksEarlierRecords(queue: Queue, head: InputRecord): boolean {
    const { timeLimit } = this.#options;
    if (this.#queues.size === 1 || !timeLimit.isFuture(head.timestamp)) return false;
    return queue.records.slice(queue.next + 1, queue.next + 1 + FUTURE_SEARCH_RECORDS).some((raw, index) => {
      if (queue.source.timestampExtractor === undefined) return !timeLimit.isFuture(raw.timestamp);
      const input = queue.ahead.length > 0 ? queue.ahead[index]?.input : readInput(queue.source, raw);
      if (input === undefined || input === null || input instanceof Promise || input.failure !== null) return false;
      const timed = { ...input };
      extractTime(queue, timed);
      return timed.timestamp >= 0 && !timeLimit.isFuture(timed.timestamp);
    });
  }

  /** Returns null if the record must wait. */
  #readFirst(queue: Queue): InputRecord | null {
    const { source, records, next, ahead } = queue;
    if (ahead.length > 0 && ahead[0]!.input === null) return null;
    const input = ahead.length > 0 ? ahead.shift()!.input! : readInput(source, records[next]!);
    if (input instanceof Promise) {
      this.#readAhead(queue, input);
      for (const record of records.slice(next + 1, next + READ_AHEAD_RECORDS)) this.#readAhead(queue, readInput(source, record));
      return null;
    }
    const waited = input.failure === null ? null : this.#options.retry(input.failure.error, queue.attempts++);
    if (waited === null) {
      queue.attempts = 0;
      return input;
    }
    this.#readAfter(queue, input.raw, waited);
    return null;
  }

  #readAfter(queue: Queue, raw: RawRecord, wait: Promise<void>): void {
    const input = wait.then(() => readInput(queue.source, raw));
    queue.ahead = [];
    this.#readAhead(queue, input);
  }

  #readAhead(queue: Queue, input: InputRecord | Promise<InputRecord>): void {
    const reading = { input: input instanceof Promise ? null : input };
    queue.ahead.push(reading);
    if (!(input instanceof Promise)) return;
    void input.then((done) => {
      reading.input = done;
      if (queue.ahead[0] !== reading || !this.#reading.delete(queue)) return;
      this.#findHead(queue);
      this.#options.onProgress();
    });
  }
}

/** Returns a promise only if a serde does. It never fails. */
export function readInput(source: SourceNode, raw: RawRecord): InputRecord | Promise<InputRecord> {
  const { topic, timestamp, headers } = raw;
  let key: unknown;
  try {
    key = source.key.deserializer.deserialize(topic, raw.key, headers);
    const value = source.value.deserializer.deserialize(topic, raw.value, headers);
    if (!isPromise(key) && !isPromise(value)) return { raw, key, value, timestamp, headers, failure: null };
    return Promise.all([key, value]).then(
      (both) => ({ raw, key: both[0], value: both[1], timestamp, headers, failure: null }),
      (error: unknown) => unreadable(raw, error),
    );
  } catch (error) {
    if (isPromise(key)) key.then(undefined, () => {}); // one failure is enough
    return unreadable(raw, error);
  }
}

function unreadable(raw: RawRecord, error: unknown): InputRecord {
  return {
    raw,
    key: null,
    value: null,
    timestamp: -1,
    headers: raw.headers,
    failure: { phase: 'deserialization', error: serdeFailure(error, raw.topic) },
  };
}

function extractTime({ source, time }: Queue, input: InputRecord): void {
  if (source.timestampExtractor === undefined) return;
  const { raw, key, value, timestamp, headers } = input;
  const record = { topic: raw.topic, partition: raw.partition, offset: raw.offset, key, value, timestamp, headers };
  try {
    input.timestamp = wholeMs(source.name, source.timestampExtractor(record, time));
  } catch (error) {
    input.timestamp = -1;
    input.failure = { phase: 'processing', error: errorOf(error) };
  }
}

/** Returns NaN if there is no time. @throws TypeError */
function wholeMs(source: string, given: unknown): number {
  if (Number.isSafeInteger(given)) return given as number;
  immediate(`the timestampExtractor of ${source}`, given);
  if (given === null || given === undefined) return Number.NaN;
  const time = isDate(given) ? given.getTime() : typeof given === 'bigint' ? Number(given) : given;
  if (typeof time === 'number' && !(time > Number.MAX_SAFE_INTEGER)) return Math.floor(time);
  throw new TypeError(`the timestampExtractor of ${source} returned ${valueText(given)}: expected milliseconds since the epoch, or a Date`);
}

/**
 * Records that have moved the positions and are not known to be processed. Commits must not go beyond them.
 *
 * | way of reading | a record is processed when                    |
 * | -------------- | --------------------------------------------- |
 * | `for await`    | the loop asks for the next one                |
 * | `poll`         | the application calls `processed` or `commit` |
 * | a Node stream  | the end of the pipeline says so               |
 *
 * JavaScript ends an iterator in the same way after `break` and after an error, so the record at which a loop ended is in doubt. Automatic
 * commits leave it out, and the application must settle it before it reads on. The records after it are returned again.
 */
import { partitionKey, type OffsetToCommit } from '@millrace/network-client';
import { ConsumerRecords, type ConsumerRecord, type PolledRecords, type RecordList } from './consumer-record.js';
import { OpenPoll, type Unsettled } from './open-poll.js';
import type { PartitionState } from './partition-state.js';

/** Where a record is in its partition. */
export interface Place {
  readonly offset: number;
  readonly leaderEpoch: number;
}

/** More records than the buffers of a usual pipeline hold. */
const READ_AHEAD_RECORDS = 1_024;

export class HandedOut {
  /** The record that the body of a `for await` loop has, or had when the loop ended. */
  current: ConsumerRecord | null = null;
  isInLoopBody = false;
  isStreaming = false;
  /** Lets the last stream mark the record that it has held back. */
  settleStream: (() => void) | null = null;
  readonly #assigned: ReadonlyMap<string, PartitionState>;
  /** Polled for a loop or a stream and not handed out yet, in reverse order. */
  #ahead: ConsumerRecord[] = [];
  /** The partitions of those records. One that is assigned again has another object. */
  #aheadStates: PartitionState[] = [];
  #polled: OpenPoll | null = null;
  /** By partition key, the offset before which the application has committed the records of that poll. Infinity after a seek. */
  readonly #settled = new Map<string, number>();
  /** By partition key, the offset from which the application has rewound the records of that poll. */
  readonly #rewound = new Map<string, number>();
  /** The first record of each partition that is on its way through a pipeline, and the offset of the last. */
  readonly #streamed = new Map<PartitionState, { first: Place; last: number }>();
  /** The first places of the recent polls of a loop, in two windows of at least `READ_AHEAD_RECORDS`. */
  #older = new Map<PartitionState, Place>();
  #newer = new Map<PartitionState, Place>();
  #newerRecords = 0;

  constructor(assigned: ReadonlyMap<string, PartitionState>) {
    this.#assigned = assigned;
  }

  get hasAhead(): boolean {
    return this.#ahead.length > 0;
  }

  /** Takes the records that `poll` returns. With `isStrict`, the application must settle them all before it reads on. */
  polled(records: RecordList, isStrict: boolean): ConsumerRecords {
    this.#polled = new OpenPoll(records, { isStrict, held: (open) => open.filter((record) => this.#isHeld(record)) });
    if (this.#settled.size > 0) this.#settled.clear();
    if (this.#rewound.size > 0) this.#rewound.clear();
    return this.#polled.result;
  }

  /** Takes records that a loop or a stream will get one by one. */
  load(records: PolledRecords): void {
    if (this.#newerRecords >= READ_AHEAD_RECORDS) [this.#older, this.#newer, this.#newerRecords] = [this.#newer, new Map(), 0];
    this.#newerRecords += records.length;
    const list = [...records];
    this.#aheadStates = [];
    let state: PartitionState | undefined;
    for (const record of list) {
      if (state !== undefined && isOf(state, record)) continue;
      state = this.#stateOf(record)!;
      this.#aheadStates.push(state);
      if (!this.#newer.has(state)) this.#newer.set(state, placeOf(record));
    }
    this.#ahead = list.reverse();
  }

  next(): ConsumerRecord | undefined {
    return this.#ahead.pop();
  }

  /** The record has entered a pipeline. */
  streamed(record: ConsumerRecord): void {
    const state = this.#stateOf(record)!;
    const known = this.#streamed.get(state);
    // After a truncation of the log the offsets begin again further back.
    if (known === undefined || record.offset < known.first.offset)
      this.#streamed.set(state, { first: placeOf(record), last: record.offset });
    else known.last = record.offset;
  }

  /** The records up to this offset in the record's partition have left their pipeline. */
  processed(record: ConsumerRecord, offset: number = record.offset): void {
    const state = this.#stateOf(record);
    const known = state === undefined ? undefined : this.#streamed.get(state);
    const { leaderEpoch } = record;
    if (known === undefined || offset < known.first.offset || offset > known.last || leaderEpoch < known.first.leaderEpoch) return;
    if (offset === known.last) this.#streamed.delete(state!);
    else known.first = { offset: offset + 1, leaderEpoch };
  }

  /** The application reads on. What a loop has not reached, or an ended stream has left unprocessed, is read again. */
  readOn(isPoll: boolean): void {
    this.settleStream?.();
    this.settleStream = null;
    this.current = null;
    this.#endPoll(isPoll);
    if (!this.isStreaming && this.#streamed.size > 0) {
      for (const [state, { first }] of this.#streamed) moveBack(state, first);
      this.#streamed.clear();
    }
  }

  /** The record that the application must settle before it reads on. */
  unsettled(): Unsettled | undefined {
    if (this.current === null) return this.#polled?.unsettled();
    return this.isInLoopBody ? undefined : { record: this.current, of: 'loop' };
  }

  /** The offset of the next record that a poll returns for this partition. */
  nextOffset(state: PartitionState): number {
    const unreached = this.#polled?.hasEndedEarly === true ? this.#polled.unreached().find((record) => isOf(state, record)) : undefined;
    return Math.min(state.position, unreached?.offset ?? Infinity);
  }

  /** The application has processed these records of a poll or of `for await`. */
  finish(records: ConsumerRecords | readonly ConsumerRecord[]): void {
    this.#polled?.finish(records);
    const { current } = this;
    if (current === null || records instanceof ConsumerRecords) return;
    const { topic, partition, offset } = current;
    if (records.some((record) => record.offset === offset && record.partition === partition && record.topic === topic)) this.current = null;
  }

  /** The application commits all records that it has received. Those that a loop has not reached are not among them. */
  accept(): void {
    this.current = null;
    this.#polled?.finishReached();
  }

  /**
   * A listener commits while the consumer leaves, which may be because a record has failed. With manual commits the application has no other
   * way to commit its last poll there, so the records that its loop has left behind count.
   */
  acceptPassed(): void {
    if (this.#polled?.isStrict === false) this.#polled.finishPassed();
  }

  /** The application commits these offsets. An automatic commit must not go back behind them. */
  acceptUpTo(offsets: readonly OffsetToCommit[]): void {
    for (const { topic, partition, offset } of offsets) {
      const { current } = this;
      if (current?.topic === topic && current.partition === partition && current.offset < offset) this.current = null;
      const key = partitionKey(topic, partition);
      if (this.#polled !== null && this.#assigned.has(key)) this.#settled.set(key, Math.max(offset, this.#settled.get(key) ?? 0));
    }
  }

  /** The first place of each partition that must not be committed. */
  unprocessed(): Map<PartitionState, Place> {
    this.settleStream?.();
    const places = new Map<PartitionState, Place>();
    for (const record of [...this.#ahead, ...(this.#polled?.open().reverse() ?? []), ...(this.current === null ? [] : [this.current])]) {
      const state = this.#stateOf(record);
      if (state !== undefined) places.set(state, record);
    }
    for (const [state, { first }] of this.#streamed) places.set(state, first);
    return places;
  }

  /** The records from this offset on are read again. Those before it stay unprocessed if they are. */
  rewind(state: PartitionState, offset: number): void {
    this.putBackAhead(state);
    if (this.current !== null && isOf(state, this.current) && this.current.offset >= offset) this.current = null;
    if (this.#polled !== null) this.#rewound.set(state.key, Math.min(offset, this.#rewound.get(state.key) ?? Infinity));
    const known = this.#streamed.get(state);
    if (known === undefined) return;
    if (known.first.offset >= offset) this.#streamed.delete(state);
    else known.last = Math.min(known.last, offset - 1);
  }

  /** The application has chosen another position. */
  forget(state: PartitionState): void {
    this.#ahead = this.#ahead.filter((record) => !isOf(state, record));
    if (this.current !== null && isOf(state, this.current)) this.current = null;
    if (this.#polled !== null) this.#settled.set(state.key, Infinity);
    for (const places of [this.#streamed, this.#older, this.#newer]) places.delete(state);
  }

  /** Call after partitions may have gone: their records belong to another consumer. */
  dropUnassigned(): void {
    if (this.#assigned.size === 0) this.#polled = null;
    for (const state of [...this.#aheadStates, ...this.#streamed.keys()]) if (!state.isAssigned) this.forget(state);
  }

  /** Moves the position of one partition, or of all, back to the first record that was not handed out. */
  putBackAhead(only?: PartitionState): void {
    if (this.#ahead.length === 0) return;
    this.dropUnassigned();
    for (const record of this.#ahead) if (only === undefined || isOf(only, record)) moveBack(this.#stateOf(record)!, record);
    this.#ahead = only === undefined ? [] : this.#ahead.filter((record) => !isOf(only, record));
  }

  beginLoop(): void {
    [this.#older, this.#newer, this.#newerRecords] = [new Map(), new Map(), 0];
  }

  /** A reader that buffers has failed, such as a stream with manual commits. Nobody knows at which of the recent records. */
  takeBackRecent(): void {
    this.putBackAhead();
    for (const [state, place] of [...this.#newer, ...this.#older]) moveBack(state, place);
    this.current = null;
  }

  #endPoll(isPoll: boolean): void {
    const polled = this.#polled;
    if (polled === null) return;
    if (polled.isStrict || polled.hasEndedEarly) for (const record of polled.unreached()) moveBack(this.#stateOf(record)!, record);
    // With manual commits, a loop may poll in its body to stay in the group, and then goes on.
    else if (isPoll && polled.isInLoop) return;
    this.#polled = null;
  }

  #isHeld({ topic, partition, offset }: ConsumerRecord): boolean {
    const key = partitionKey(topic, partition);
    return this.#assigned.has(key) && offset >= (this.#settled.get(key) ?? 0) && offset < (this.#rewound.get(key) ?? Infinity);
  }

  #stateOf({ topic, partition }: ConsumerRecord): PartitionState | undefined {
    return this.#assigned.get(partitionKey(topic, partition));
  }
}

function isOf(state: PartitionState, record: ConsumerRecord): boolean {
  return record.partition === state.partition && record.topic === state.topic;
}

/** A record would keep its whole response in memory. */
function placeOf({ offset, leaderEpoch }: Place): Place {
  return { offset, leaderEpoch };
}

function moveBack(state: PartitionState, { offset, leaderEpoch }: Place): void {
  if (state.position > offset) state.seek(offset, leaderEpoch);
}

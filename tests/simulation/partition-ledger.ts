/**
 * What clients and the disk reveal about one partition: the value at each offset. All sources must agree, and acknowledged
 * records must stay unless the power failed before they were synced.
 */
import type { DiskRecord } from './disk-image.js';

/** The state of a partition's log after an event. */
export interface LogState {
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly durableOffset: number;
  readonly writtenOffset: number;
  readonly logEndOffset: number;
}

/** A response that was in flight during a power failure can arrive this much later. */
const LATE_RESPONSE_MS = 5_000;

/** The values of a producer have its name and an increasing number: `name.number.padding`. */
export function sentBy(value: string): { producer: string; number: number } {
  const [producer = '', number = ''] = value.split('.', 2);
  return { producer, number: Number(number) };
}

/** Shortens a value for messages. */
function shortly(value: string): string {
  const { producer, number } = sentBy(value);
  return `${producer}.${number}`;
}

export class PartitionLedger {
  readonly name: string;
  /** Whether records are synced before they are acknowledged. */
  readonly isDurable: boolean;
  /** Whether retention or a request may have deleted records. Otherwise the log starts at 0. */
  readonly mayLoseStart: boolean;
  /** Whether followers copy the log. One that has only deleted records begins anew, without their producers, as in Kafka. */
  readonly isReplicated: boolean;
  /** Records below this offset may be deleted. */
  deletedBelow = 0;
  /** Records below this offset may be deleted at any moment: the request was sent. */
  willBeDeletedBelow = 0;
  /** The highest offset that any client was told. */
  committedEnd = 0;
  acknowledged = 0;
  /** Number of power failures that undid something. */
  losses = 0;
  readonly #values: (string | undefined)[] = [];
  /** The leader epoch of each record on a disk. Values alone do not show that logs differ, because producers retry. */
  readonly #epochs: (number | undefined)[] = [];
  readonly #offsets: Map<string, number> = new Map();
  #acknowledgedEnd = 0;
  #flushed = 0;
  /** Since the last start, beginning with the checkpoint. */
  #observedHighWatermark = 0;
  #lost: { from: number; to: number; untilMs: number }[] = [];
  /** Offsets and values that a power failure may have undone. A consumer that has fetched them before may return them at any later time. */
  readonly #undone = new Set<string>();

  constructor(name: string, options: { isDurable: boolean; mayLoseStart: boolean; isReplicated?: boolean }) {
    this.name = name;
    this.isDurable = options.isDurable;
    this.mayLoseStart = options.mayLoseStart;
    this.isReplicated = options.isReplicated ?? false;
  }

  /** Call after each event. Checks the order of the offsets. */
  observe(log: LogState): void {
    const { logStartOffset, highWatermark, durableOffset, writtenOffset, logEndOffset } = log;
    if (
      !(
        logStartOffset <= highWatermark &&
        highWatermark <= writtenOffset &&
        writtenOffset <= logEndOffset &&
        durableOffset <= writtenOffset
      )
    ) {
      throw new Error(
        `${this.name}: offsets are not in order: ${JSON.stringify({ logStartOffset, highWatermark, durableOffset, writtenOffset, logEndOffset })}`,
      );
    }
    const isAdvanced = highWatermark > this.#observedHighWatermark;
    this.#observedHighWatermark = highWatermark;
    if (this.isDurable && isAdvanced && highWatermark > durableOffset)
      throw new Error(`${this.name}: high watermark ${highWatermark} is beyond what is synced, ${durableOffset}`);
    if (logStartOffset > 0 && !this.mayLoseStart)
      throw new Error(`${this.name}: the log begins at ${logStartOffset}, and nobody deleted records`);
    if (logStartOffset > this.deletedBelow) this.deletedBelow = logStartOffset;
    if (highWatermark > this.committedEnd) this.committedEnd = highWatermark;
    this.#flushed = durableOffset;
  }

  acknowledge(offset: number, value: string, nowMs: number): void {
    this.acknowledged++;
    if (this.#isLost(offset, nowMs) && this.#values[offset] !== value) {
      this.#undone.add(`${offset} ${value}`);
      return;
    }
    if (offset >= this.committedEnd)
      throw new Error(
        `${this.name}: ${shortly(value)} was acknowledged at offset ${offset}, and the high watermark was never beyond ${this.committedEnd}`,
      );
    this.note(offset, value, 'acknowledged');
    this.#acknowledgedEnd = Math.max(this.#acknowledgedEnd, offset + 1);
  }

  /** Call when a reader receives this value. */
  read(offset: number, value: string, nowMs: number): void {
    if (this.#values[offset] !== value && this.#undone.has(`${offset} ${value}`)) return;
    if (this.#isLost(offset, nowMs) && this.#values[offset] !== value) return;
    if (offset >= this.committedEnd)
      throw new Error(`${this.name}: offset ${offset} was read, and the high watermark was never beyond ${this.committedEnd}`);
    this.note(offset, value, 'read');
  }

  note(offset: number, value: string, source: string): void {
    const there = this.#values[offset];
    if (there !== undefined && there !== value)
      throw new Error(`${this.name}: at offset ${offset} ${shortly(value)} was ${source}, and ${shortly(there)} before`);
    const before = this.#offsets.get(value);
    // A retry can write a record again that was deleted before its acknowledgement.
    const mayBeWrittenAgain = this.isReplicated && before !== undefined && before < this.deletedBelow;
    if (before !== undefined && before !== offset && !mayBeWrittenAgain)
      throw new Error(`${this.name}: ${shortly(value)} was ${source} at offset ${offset}, and stands at ${before} already`);
    this.#values[offset] = value;
    this.#offsets.set(value, offset);
  }

  /** Call at each start and at the end. Compares with the disk, and records what a power failure undid. */
  verify(records: readonly DiskRecord[], log: LogState, powerLost: boolean, nowMs: number): void {
    const floor = Math.max(this.committedEnd, this.#acknowledgedEnd);
    const mustReach = powerLost && !this.isDurable ? Math.min(floor, this.#flushed) : floor;
    if (log.logEndOffset < mustReach)
      throw new Error(`${this.name}: the log ends at ${log.logEndOffset}, and ${mustReach} was ${powerLost ? 'synced' : 'acknowledged'}`);
    this.#cutTo(log.logEndOffset, nowMs);
    this.#observedHighWatermark = log.highWatermark;
    this.compare(records, log.logStartOffset, log.logEndOffset);
  }

  /** Compares the records that a replica has in [from, to) with what is known. */
  compare(records: readonly DiskRecord[], from: number, to: number): void {
    let expected = from;
    const last = new Map<string, number>();
    for (const { offset, value, epoch } of records) {
      if (offset !== expected) throw new Error(`${this.name}: the disk has offset ${offset} where ${expected} belongs`);
      expected++;
      this.note(offset, value, 'on the disk');
      const known = this.#epochs[offset] ?? epoch;
      if (known !== epoch) throw new Error(`${this.name}: offset ${offset} has epoch ${epoch} on the disk, and had ${known} before`);
      this.#epochs[offset] = epoch;
      const { producer, number } = sentBy(value);
      if (number <= (last.get(producer) ?? -1))
        throw new Error(`${this.name}: at offset ${offset} ${shortly(value)} comes after number ${last.get(producer)} of its producer`);
      last.set(producer, number);
    }
    if (expected !== to) throw new Error(`${this.name}: the disk ends at ${expected}, the log at ${to}`);
  }

  #isLost(offset: number, nowMs: number): boolean {
    return this.#lost.some(({ from, to, untilMs }) => offset >= from && offset < to && nowMs < untilMs);
  }

  #cutTo(end: number, nowMs: number): void {
    this.#lost = this.#lost.filter(({ untilMs }) => nowMs < untilMs);
    this.deletedBelow = Math.min(this.deletedBelow, end);
    if (end < this.committedEnd) {
      this.losses++;
      for (let offset = end; offset < this.committedEnd; offset++) this.#undone.add(`${offset} ${this.#values[offset]}`);
      this.#lost.push({ from: end, to: this.committedEnd, untilMs: nowMs + LATE_RESPONSE_MS });
    }
    for (let offset = end; offset < this.#values.length; offset++) {
      const value = this.#values[offset];
      if (value !== undefined) this.#offsets.delete(value);
    }
    this.#values.length = Math.min(this.#values.length, end);
    this.#epochs.length = Math.min(this.#epochs.length, end);
    this.committedEnd = Math.min(this.committedEnd, end);
    this.#acknowledgedEnd = Math.min(this.#acknowledgedEnd, end);
  }
}

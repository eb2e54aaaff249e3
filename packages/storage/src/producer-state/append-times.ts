/**
 * When the batches of a log were appended on this broker. A producer's age counts from then, because clients choose the timestamps of their
 * records. Neither batches nor snapshots have a field for that time, so producer state that is rebuilt from them takes it from here.
 * Every result is an upper bound: a producer may be kept for too long, but never expires early.
 */
import type { Clock } from '@millrace/platform';

/** Longer than the default delivery timeouts of Kafka's clients, so that no retry is expected for an earlier append. */
const RECENT_MS = 10 * 60_000;
const MIN_RANGE_MS = 1000;
const MAX_RANGES = 32;

/** The time of a node's appends. It never goes backwards, because the newest producers would then look like the oldest. */
export class AppendClock {
  readonly startedMs: number;
  readonly #clock: Clock;
  #latestMs: number;
  /** The sum of the steps by which the system's clock was set back. */
  #aheadMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.startedMs = this.#latestMs = clock.now();
  }

  now(): number {
    const systemMs = this.#clock.now();
    this.#aheadMs = Math.max(this.#aheadMs, this.#latestMs - systemMs);
    return (this.#latestMs = this.at(systemMs));
  }

  /** Converts a current time of the system's clock. */
  at(systemMs: number): number {
    return systemMs + this.#aheadMs;
  }

  /**
   * Converts a time from a file. The files do not show which of two recently written partitions has the older producers, so all of those
   * count as appended at the start.
   */
  ofStored(storedMs: number): number {
    if (storedMs < this.startedMs - RECENT_MS) return storedMs;
    return Math.min(Math.max(storedMs, this.startedMs), this.now());
  }
}

/** The batches from `firstOffset` up to the next range. */
interface AppendRange {
  readonly firstOffset: number;
  readonly earliestMs: number;
  latestMs: number;
}

export class AppendTimes {
  readonly clock: AppendClock;
  readonly #ranges: AppendRange[] = [];
  /** The last range, which is all that most appends need. */
  #last: AppendRange | undefined;

  constructor(clock: AppendClock) {
    this.clock = clock;
  }

  /** Call this for each segment of a log that is opened, in order. */
  noteSegment(baseOffset: number, modifiedMs: number): void {
    this.#add(baseOffset, this.clock.ofStored(modifiedMs));
  }

  noteAppend(offset: number): void {
    const now = this.clock.now();
    // The log was truncated.
    while (this.#last !== undefined && this.#last.firstOffset >= offset) {
      this.#ranges.pop();
      this.#last = this.#ranges.at(-1);
    }
    const last = this.#last;
    if (last !== undefined && last.earliestMs > this.clock.startedMs && now - last.earliestMs < MIN_RANGE_MS) last.latestMs = now;
    else if (last?.latestMs !== now) this.#add(offset, now);
  }

  /** Call this when the log continues with other records than those that were noted. */
  clear(): void {
    this.#ranges.length = 0;
    this.#last = undefined;
  }

  /** The latest time at which the batch with this offset can have been appended. */
  of(offset: number): number {
    if (this.#last !== undefined && this.#last.firstOffset <= offset) return this.#last.latestMs;
    const ranges = this.#ranges;
    let index = ranges.length - 1;
    while (index > 0 && ranges[index]!.firstOffset > offset) index--;
    return ranges[index]?.latestMs ?? this.clock.now();
  }

  #add(firstOffset: number, timeMs: number): void {
    const ranges = this.#ranges;
    const latestMs = Math.max(timeMs, ranges.at(-1)?.latestMs ?? timeMs);
    this.#last = { firstOffset, earliestMs: latestMs, latestMs };
    ranges.push(this.#last);
    if (ranges.length <= MAX_RANGES) return;
    // Joins the two neighbours that are shortest for their age, so that the error of a time stays a fraction of its age.
    const errorAt = (index: number): number =>
      (ranges[index + 1]!.latestMs - ranges[index]!.earliestMs) / (latestMs - ranges[index + 1]!.latestMs + 1);
    // The last range is never one of them.
    let best = 0;
    for (let index = 1; index < MAX_RANGES - 1; index++) if (errorAt(index) < errorAt(best)) best = index;
    ranges[best]!.latestMs = ranges.splice(best + 1, 1)[0]!.latestMs;
  }
}

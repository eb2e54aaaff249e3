/**
 * How far the time of a task's operators, stores and punctuators may advance. Each of them follows the highest timestamp that it has seen,
 * up to this limit. The limit follows the timestamps that are not in the future. After a repartition, whose records are out of order, it is
 * the watermark instead, which the runtime raises (see runtime/watermarks.ts).
 */

/** The entry of the limit in the metadata of offsets. No name of a store has this form. */
export const TIME_LIMIT_ENTRY = '=time';

/** An operator that holds results back until their time has come. */
export interface TimeFollower {
  /** The times at which its results become due, in ascending order. Those after `untilMs` may be left out. */
  readonly dueTimes: (untilMs: number) => Iterable<number>;
  /** Passes on what is due. */
  readonly emit: () => unknown;
}

/** The limit as one operator or store sees it. */
export interface LimitedTime {
  /** Call it for the timestamp of each record, before `limited`. */
  see(timestamp: number): void;
  /** The time of an operator or store with this highest timestamp. */
  limited(highestMs: number): number;
}

interface Following extends TimeFollower {
  limitMs: number;
}

export class TimeLimit implements LimitedTime {
  readonly isWatermark: boolean;
  /** The highest timestamp that was not in the future when the task saw it. */
  pastMs = -1;
  readonly #clock: (() => number) | null;
  /** Parents first. */
  readonly #followers: Following[] = [];
  #watermarkMs = -1;
  #highestMs = -1;
  #nowMs = -1;
  #advance: { readonly toMs: number; readonly waiting: Following[] } | null = null;

  /** Without a clock, no timestamp is in the future. */
  constructor(clock: (() => number) | null, isWatermark: boolean) {
    this.#clock = clock;
    this.isWatermark = isWatermark;
  }

  get ms(): number {
    return this.isWatermark ? this.#watermarkMs : this.#clock === null ? Infinity : this.pastMs;
  }

  /** Whether a higher watermark would advance the time of anything. */
  get holdsBack(): boolean {
    return this.isWatermark && this.#highestMs > this.#watermarkMs;
  }

  get isAdvancing(): boolean {
    return this.#advance !== null;
  }

  isFuture(timestamp: number): boolean {
    if (timestamp <= this.#nowMs || this.#clock === null) return false;
    this.#nowMs = this.#clock();
    return timestamp > this.#nowMs;
  }

  see(timestamp: number): void {
    if (timestamp > this.#highestMs) this.#highestMs = timestamp;
    if (timestamp > this.pastMs && !this.isFuture(timestamp)) this.pastMs = timestamp;
  }

  limited(highestMs: number): number {
    if (highestMs > this.#highestMs) this.#highestMs = highestMs;
    return Math.min(highestMs, this.ms);
  }

  /** Continues from a commit. Java and release 0.9 commit no limit, and their time is that of their partitions. */
  restore(committedMs: number | undefined, partitionTimeMs: number): void {
    const timeMs = this.isFuture(partitionTimeMs) ? this.#nowMs : partitionTimeMs;
    this.see(Math.max(timeMs, committedMs ?? -1));
    this.#watermarkMs = committedMs ?? timeMs;
  }

  follow(follower: TimeFollower): LimitedTime {
    const following = { ...follower, limitMs: -1 };
    this.#followers.push(following);
    return {
      see: (timestamp) => this.see(timestamp),
      limited: (highestMs) => Math.max(this.limited(highestMs), Math.min(highestMs, following.limitMs)),
    };
  }

  /** Begins to raise the watermark, but only so far that no operator passes on many more than `maxResults` results. `step` does the work. */
  advance(watermarkMs: number, maxResults: number): void {
    let toMs = watermarkMs;
    for (const follower of maxResults === Infinity ? [] : this.#followers) {
      let count = 0;
      for (const dueMs of follower.dueTimes(toMs)) {
        if (dueMs > toMs) break;
        if (++count >= maxResults && dueMs > this.#watermarkMs) toMs = dueMs;
        if (dueMs === toMs) break;
      }
    }
    if (toMs > this.#watermarkMs) this.#advance = { toMs, waiting: [...this.#followers] };
  }

  /**
   * Gives the next operator the new watermark. Call it when the task is idle and its caches are empty: the results of one operator must
   * reach the next before that one closes their windows. Stores come last, because they delete what has expired.
   */
  step(): void {
    const { toMs, waiting } = this.#advance!;
    const next = waiting.shift();
    if (next === undefined) {
      this.#watermarkMs = toMs;
      this.#advance = null;
      return;
    }
    next.limitMs = toMs;
    next.emit();
  }
}

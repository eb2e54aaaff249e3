/**
 * How far the time of a task's operators, stores and punctuators may advance. Each of them follows the highest timestamp that it has seen,
 * up to this limit. The limit follows the timestamps that are not in the future. After a repartition, whose records are out of order, it is
 * the watermark instead, which the runtime raises (see runtime/watermarks.ts). There, an operator also follows the highest timestamp that
 * it has seen in any other partition, so that a partition without further records emits its results too.
 */
import { entryName, SHARED_TIME_PREFIX, type OperatorTime } from './operator-times.js';

/** The entry of the limit in the metadata of offsets. No name of a store has this form. */
export const TIME_LIMIT_ENTRY = '=time';

/** An operator that holds results back until their time has come. */
export interface TimeFollower {
  readonly store: string;
  /** The highest timestamp that it has seen. The limit can raise it before `emit`. */
  readonly highest: OperatorTime;
  /** The times at which its results become due, in ascending order. Those after `untilMs` may be left out. */
  readonly dueTimes: (untilMs: number) => Iterable<number>;
  /** Passes on what is due. */
  readonly emit: () => unknown;
}

/** The limit as one operator or store sees it. */
export interface LimitedTime {
  /** Whether other partitions follow the operator's highest timestamp. */
  readonly isShared?: boolean;
  /** Call it for the timestamp of each record, before `limited`. */
  see(timestamp: number): void;
  /** The time of an operator or store with this highest timestamp. */
  limited(highestMs: number): number;
}

/** The highest timestamps of the operators of a subtopology, by the names of their entries in the metadata of offsets. */
export type SharedTimes = ReadonlyMap<string, number>;

interface Following extends TimeFollower {
  /** Its name in `SharedTimes`. Null if no repartition comes before it. */
  readonly name: string | null;
  limitMs: number;
}

export class TimeLimit implements LimitedTime {
  readonly hasWatermark: boolean;
  /** False if the watermark is only for later stages. */
  readonly #isWatermark: boolean;
  /** The highest timestamp that was not in the future when the task saw it. */
  pastMs = -1;
  readonly #clock: (() => number) | null;
  /** Parents first. */
  readonly #followers: Following[] = [];
  #watermarkMs = -1;
  #highestMs = -1;
  #nowMs = -1;
  #advance: { readonly toMs: number; readonly shared: SharedTimes; readonly waiting: Following[] } | null = null;

  /** Without a clock, no timestamp is in the future. */
  constructor(clock: (() => number) | null, isWatermark: boolean, hasWatermark: boolean = isWatermark) {
    this.#clock = clock;
    this.#isWatermark = isWatermark;
    this.hasWatermark = hasWatermark;
  }

  get watermarkMs(): number {
    return this.#watermarkMs;
  }

  get ms(): number {
    return this.#isWatermark ? this.#watermarkMs : this.#clock === null ? Infinity : this.pastMs;
  }

  /** Whether a higher watermark would advance the time of anything. */
  get holdsBack(): boolean {
    return this.hasWatermark && this.#highestMs > this.#watermarkMs;
  }

  get isAdvancing(): boolean {
    return this.#advance !== null;
  }

  get sharesTimes(): boolean {
    return this.#followers.some(({ name }) => name !== null);
  }

  /** What this task contributes. */
  get sharedTimes(): SharedTimes {
    return new Map(this.#followers.flatMap(({ name, highest }) => (name === null || highest.ms < 0 ? [] : [[name, highest.ms]])));
  }

  /** Whether these times would advance an operator, up to this watermark. */
  isBehind(shared: SharedTimes, watermarkMs: number): boolean {
    return this.#followers.some((follower) => follower.highest.ms < Math.min(sharedMsOf(follower, shared), watermarkMs));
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

  follow(follower: TimeFollower, isShared: boolean): LimitedTime {
    const index = this.#followers.filter(({ store }) => store === follower.store).length;
    const following = { ...follower, name: isShared ? entryName(SHARED_TIME_PREFIX, `${follower.store} ${index}`) : null, limitMs: -1 };
    if (this.#isWatermark) this.#followers.push(following);
    return {
      isShared,
      see: (timestamp) => this.see(timestamp),
      limited: (highestMs) => Math.max(this.limited(highestMs), Math.min(highestMs, following.limitMs)),
    };
  }

  /** Begins to raise the watermark, but only so far that no operator passes on many more than `maxResults` results. `step` does the work. */
  advance(watermarkMs: number, maxResults: number, shared: SharedTimes = new Map()): void {
    let toMs = Math.max(watermarkMs, this.#watermarkMs);
    for (const follower of maxResults === Infinity ? [] : this.#followers) {
      const fromMs = Math.min(this.#watermarkMs, follower.highest.ms);
      const untilMs = Math.min(toMs, Math.max(follower.highest.ms, sharedMsOf(follower, shared)));
      let count = 0;
      for (const dueMs of follower.dueTimes(untilMs)) {
        if (dueMs > untilMs) break;
        if (++count >= maxResults && dueMs > fromMs) toMs = dueMs;
        if (dueMs === toMs) break;
      }
    }
    if (toMs > this.#watermarkMs || this.isBehind(shared, toMs)) this.#advance = { toMs, shared, waiting: [...this.#followers] };
  }

  /**
   * Gives the next operator the new watermark. Call it when the task is idle and its caches are empty: the results of one operator must
   * reach the next before that one closes their windows. Stores come last, because they delete what has expired.
   */
  step(): void {
    const { toMs, shared, waiting } = this.#advance!;
    const next = waiting.shift();
    if (next === undefined) {
      this.#watermarkMs = Math.max(this.#watermarkMs, toMs);
      this.#advance = null;
      return;
    }
    next.limitMs = toMs;
    next.highest.ms = Math.max(next.highest.ms, Math.min(sharedMsOf(next, shared), toMs));
    next.emit();
  }
}

function sharedMsOf({ name }: Following, shared: SharedTimes): number {
  return name === null ? -1 : (shared.get(name) ?? -1);
}

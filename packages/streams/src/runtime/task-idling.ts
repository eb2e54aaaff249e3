/** Decides whether a task may take its earliest record, or waits because another partition could have an earlier one (KIP-695). */
import type { TopicPartition } from '@millrace/consumer';
import type { Clock } from '@millrace/platform';
import type { RecordQueues } from '../task/record-queues.js';

/** The value of `maxTaskIdleMs` with which a task never waits. */
export const NEVER_WAITS = -1;

/** 'enforced': the task goes on although a partition has no record. */
export type Readiness = 'waiting' | 'ready' | 'enforced';

export class TaskIdling {
  readonly #maxIdleMs: number;
  readonly #clock: Clock;
  /** By topic: when the wait for a partition ends that was read to its end. */
  readonly #deadlines = new Map<string, number>();

  constructor(maxIdleMs: number, clock: Clock) {
    this.#maxIdleMs = maxIdleMs;
    this.#clock = clock;
  }

  /**
   * Call it in every turn, also without records: the wait for a partition begins when it is first found empty.
   * @param consumer knows how many records the brokers have beyond those it returned; null before the first fetch
   */
  check(
    queues: Pick<RecordQueues, 'size' | 'sizeOf'>,
    partitions: readonly TopicPartition[],
    consumer: { lag(place: TopicPartition): number | null },
  ): Readiness {
    if (partitions.length === 1 || this.#maxIdleMs === NEVER_WAITS) return queues.size === 0 ? 'waiting' : 'ready';
    let [waits, isEnforced] = [queues.size === 0, false];
    for (const place of partitions) {
      const isEmpty = queues.sizeOf(place.topic) === 0;
      if (isEmpty && consumer.lag(place) === 0) {
        isEnforced = true;
        if (!this.#hasWaited(place.topic)) waits = true;
      } else {
        this.#deadlines.delete(place.topic);
        if (isEmpty) waits = true;
      }
    }
    return waits ? 'waiting' : isEnforced ? 'enforced' : 'ready';
  }

  #hasWaited(topic: string): boolean {
    if (this.#maxIdleMs === 0) return true;
    const nowMs = this.#clock.monotonic();
    if (!this.#deadlines.has(topic)) this.#deadlines.set(topic, nowMs + this.#maxIdleMs);
    return nowMs >= this.#deadlines.get(topic)!;
  }
}

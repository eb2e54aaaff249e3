/** The limit on the producers of all logs of a node. At the limit, a new producer evicts the one whose last append is the oldest. */
import type { AppendClock } from './append-times.js';
import type { ProducerTable } from './producer-table.js';

/** What one producer takes in one partition: its row, its share of the hash table, and unused rows. */
export const PRODUCER_BYTES = 200;

/** The producers of one log, as the limit counts them. */
export class LimitedProducers {
  readonly topic: string;
  table: ProducerTable;
  /** These three are the table's values at its last ranking. Its oldest append may be later by now, but never earlier. */
  size = 0;
  oldestAppendMs: number = Infinity;
  undatedCount = 0;
  /** The position in the limit's ranking; -1 while the table is empty. */
  rank = -1;

  constructor(topic: string, table: ProducerTable) {
    this.topic = topic;
    this.table = table;
  }

  /** Among producers of unknown age, the log with the most loses its first. So every log keeps its newest ones for longest. */
  losesBefore(other: LimitedProducers): boolean {
    return this.oldestAppendMs === other.oldestAppendMs
      ? this.undatedCount > other.undatedCount
      : this.oldestAppendMs < other.oldestAppendMs;
  }
}

export class ProducerLimit {
  readonly maxBytes: number;
  readonly maxProducers: number;
  /** All logs of a node share it, so that the ages of their producers can be compared. */
  readonly clock: AppendClock | null;
  readonly #onEviction: (() => void) | null;
  /** A binary heap with the log of the oldest producer first. A scan of thousands of partitions would be too slow for each new producer. */
  readonly #ranking: LimitedProducers[] = [];
  #size = 0;

  /** @param onEviction runs before each eviction */
  constructor(maxBytes: number, clock: AppendClock | null = null, onEviction: (() => void) | null = null) {
    this.maxBytes = maxBytes;
    this.maxProducers = Math.floor(maxBytes / PRODUCER_BYTES);
    this.clock = clock;
    this.#onEviction = onEviction;
  }

  /**
   * Evicts producers until `count` more fit, or until all have an open transaction. Row numbers are invalid afterwards.
   * @param upToMs producers with a later append stay
   */
  makeRoom(count: number, upToMs: number = Number.MAX_VALUE): void {
    while (this.#size + count > this.maxProducers) {
      const first = this.#ranking[0];
      if (first === undefined || first.oldestAppendMs > upToMs) return;
      if (first.table.oldestAppendMs() === first.oldestAppendMs) {
        this.#onEviction?.();
        first.table.evictOldest();
      }
      this.#rank(first);
    }
  }

  /** Call this after each change of the table. Most appends only make a producer younger, and `makeRoom` finds that out if it matters. */
  update(producers: LimitedProducers): void {
    const { table, size, undatedCount, oldestAppendMs } = producers;
    if (table.size !== size || table.undatedCount !== undatedCount || table.oldestAppendMs() < oldestAppendMs) this.#rank(producers);
  }

  #rank(producers: LimitedProducers): void {
    const { table } = producers;
    producers.oldestAppendMs = table.oldestAppendMs();
    producers.undatedCount = table.undatedCount;
    this.#count(producers, table.size);
  }

  /** Stops counting the producers of a log. */
  remove(producers: LimitedProducers): void {
    this.#count(producers, 0);
  }

  /** The topics with the most producers, and their numbers. */
  largestTopics(count: number): [topic: string, producers: number][] {
    const byTopic = new Map<string, number>();
    for (const { topic, size } of this.#ranking) byTopic.set(topic, (byTopic.get(topic) ?? 0) + size);
    return [...byTopic].sort(([, left], [, right]) => right - left).slice(0, count);
  }

  #count(producers: LimitedProducers, size: number): void {
    if (size === 0 && producers.size === 0) return;
    const ranking = this.#ranking;
    this.#size += size - producers.size;
    producers.size = size;
    if (size > 0) return this.#place(producers, producers.rank < 0 ? ranking.length : producers.rank);
    const last = ranking.pop()!;
    if (last !== producers) this.#place(last, producers.rank);
    producers.rank = -1;
  }

  /** Moves a log up or down from this rank until the heap is in order. */
  #place(producers: LimitedProducers, from: number): void {
    const ranking = this.#ranking;
    let rank = from;
    for (;;) {
      const parent = (rank - 1) >> 1;
      let child = 2 * rank + 1;
      if (child + 1 < ranking.length && ranking[child + 1]!.losesBefore(ranking[child]!)) child++;
      const goesUp = rank > 0 && producers.losesBefore(ranking[parent]!);
      const goesDown = child < ranking.length && ranking[child]!.losesBefore(producers);
      if (!goesUp && !goesDown) break;
      const next = goesUp ? parent : child;
      ranking[rank] = ranking[next]!;
      ranking[rank]!.rank = rank;
      rank = next;
    }
    ranking[rank] = producers;
    producers.rank = rank;
  }
}

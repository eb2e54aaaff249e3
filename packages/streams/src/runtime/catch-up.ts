/**
 * Follows the records that some topics had at one moment through the stages that read them. In each round, the group must commit the
 * end offsets of the round before, which moves those records through one more topic. No timestamp counts, so the wait always ends.
 */
import type { TopicPartition } from '@millrace/consumer';
import { partitionKey } from '@millrace/network-client';

export interface EndOffset extends TopicPartition {
  readonly offset: number;
}

/** By `partitionKey`. */
type Commits = ReadonlyMap<string, { readonly offset: number }>;

export function hasLag(commits: Commits, { topic, partition, offset }: EndOffset): boolean {
  return (commits.get(partitionKey(topic, partition))?.offset ?? 0) < offset;
}

export class CatchUp {
  readonly #topics: readonly string[];
  #rounds: number;
  /** The ends that the current round still waits for. Null before the first one. */
  awaited: EndOffset[] | null = null;

  constructor(topics: readonly string[], rounds: number) {
    this.#topics = topics;
    this.#rounds = rounds;
  }

  /** Returns true when all results of the records are below `ends`, which must be read after the commits. */
  advance(commits: Commits, ends: readonly EndOffset[]): boolean {
    for (; this.#rounds > 0; this.#rounds--) {
      this.awaited ??= ends.filter(({ topic }) => this.#topics.includes(topic));
      this.awaited = this.awaited.filter((end) => hasLag(commits, end));
      if (this.awaited.length > 0) return false;
      this.awaited = null;
    }
    return true;
  }
}

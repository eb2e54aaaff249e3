/** The assigned partitions by their key. It keeps them sorted by what they need, so that a poll looks only at those that have changed. */
import type { PartitionState } from './partition-state.js';

export class Assignment extends Map<string, PartitionState> {
  /** The fetcher has yet to decide where these are fetched. Some may be revoked. */
  readonly changed: Set<PartitionState> = new Set();
  readonly withoutPosition: Set<PartitionState> = new Set();
  /** They have records for a poll, and those that have waited longest come first. A paused one keeps its place, or the first to be resumed would always win. */
  readonly waiting: Set<PartitionState> = new Set();
  /** The waiting ones that are not paused. */
  readonly ready: Set<PartitionState> = new Set();
  /** They keep a response in memory. */
  readonly holding: Set<PartitionState> = new Set();

  override set(key: string, state: PartitionState): this {
    this.delete(key);
    super.set(key, state);
    state.onChange = this.#sort;
    this.#sort(state);
    return this;
  }

  override delete(key: string): boolean {
    const state = this.get(key);
    if (state === undefined) return false;
    state.onChange = null;
    for (const set of [this.withoutPosition, this.waiting, this.ready, this.holding]) set.delete(state);
    include(this.changed, state, state.fetchingFrom !== null);
    return super.delete(key);
  }

  override clear(): void {
    for (const key of this.keys()) this.delete(key);
  }

  readonly #sort = (state: PartitionState): void => {
    this.changed.add(state);
    include(this.withoutPosition, state, !state.hasPosition);
    include(this.waiting, state, state.fetched !== null && !state.isProcessing);
    include(this.ready, state, state.fetched !== null && !state.isPaused && !state.isProcessing);
    include(this.holding, state, state.fetched !== null || state.isProcessing);
  };
}

function include(set: Set<PartitionState>, state: PartitionState, isIncluded: boolean): void {
  if (isIncluded) set.add(state);
  else set.delete(state);
}

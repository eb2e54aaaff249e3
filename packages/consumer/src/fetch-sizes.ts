/** Keeps the size of each partition's next fetch. `fetch-growth.ts` has the rule. */
import type { Clock } from '@millrace/platform';
import type { Assignment } from './assignment.js';
import type { ConsumerSettings } from './consumer-options.js';
import { fetchSizeAfter, type UsedFetch } from './fetch-growth.js';
import type { PartitionState } from './partition-state.js';

export type ResponseTimes = Pick<UsedFetch, 'roundTripMs' | 'transferMs'> & { readonly arrivedMs: number };

/** Two of them fit into the default `fetchMaxBytes`. */
const MAX_BYTES = 16 * 1024 * 1024;
const MAX_ROUND_TRIPS = 16;
const MAX_BUSY_MS = 500;
/** About the time over which a broker measures a quota. */
const SMALL_FOR_MS = 10_000;

export class FetchSizes {
  readonly #settings: ConsumerSettings;
  readonly #assigned: Assignment;
  readonly #clock: Clock;
  /** The fetches whose records wait, if they are large enough to grow. */
  readonly #received = new WeakMap<object, Omit<UsedFetch, 'waitedMs'> & ResponseTimes>();
  /** A size holds only for its offset, so the first fetch after a seek is a small one. */
  readonly #grown = new WeakMap<PartitionState, { readonly bytes: number; readonly offset: number }>();
  #smallUntilMs = -Infinity;

  constructor(settings: ConsumerSettings, assigned: Assignment, clock: Clock) {
    this.#settings = settings;
    this.#assigned = assigned;
    this.#clock = clock;
  }

  of(state: PartitionState): number {
    const grown = this.#grown.get(state);
    const isGrown = grown?.offset === state.position && this.#clock.monotonic() >= this.#smallUntilMs;
    return isGrown ? grown.bytes : this.#settings.maxPartitionFetchBytes;
  }

  /** Call it when `state.fetched` is new. `wasAtEnd` means that the partition had no backlog before. */
  onReceived(state: PartitionState, requestedBytes: number, times: ResponseTimes, wasAtEnd: boolean): void {
    if (!this.#settings.growsFetches) return;
    const receivedBytes = state.fetched!.bytes.length;
    this.#grown.delete(state);
    if (2 * receivedBytes > this.#settings.maxPartitionFetchBytes)
      this.#received.set(state.fetched!, { ...times, requestedBytes, receivedBytes });
    // The next live records would wait behind the large fetches of other partitions.
    else if (wasAtEnd) this.keepSmall(times.arrivedMs);
  }

  /** Call it when the last record of `state.fetched` is taken. */
  onUsed(state: PartitionState): void {
    const fetch = this.#received.get(state.fetched!);
    if (fetch === undefined) return;
    const { fetchMaxBytes, maxPartitionFetchBytes: minBytes } = this.#settings;
    // The backlogs share the memory, or each of them would wait longer for its turn.
    let backlogs = 0;
    for (const { isPaused, position, highWatermark } of this.#assigned.values()) if (!isPaused && position < highWatermark) backlogs++;
    const maxBytes = Math.min(MAX_BYTES, fetchMaxBytes / Math.max(2, backlogs));
    const limits = { minBytes, maxBytes, maxRoundTrips: MAX_ROUND_TRIPS, maxBusyMs: MAX_BUSY_MS };
    const bytes = fetchSizeAfter({ ...fetch, waitedMs: this.#clock.monotonic() - fetch.arrivedMs }, limits);
    this.#grown.set(state, { bytes, offset: state.position });
  }

  /** All fetches have their first size until a while after this time. */
  keepSmall(afterMs: number): void {
    this.#smallUntilMs = Math.max(this.#smallUntilMs, afterMs + SMALL_FOR_MS);
  }
}

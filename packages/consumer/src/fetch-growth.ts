/**
 * Decides how much of a partition the next fetch requests, for a consumer without `maxPartitionFetchBytes`. A partition is fetched again
 * when its records are used up, so the application waits a round trip for each fetch. Large fetches help only if that wait is the limit.
 * Otherwise they take memory, and delay a seek and the other partitions.
 */
export interface GrowthLimits {
  readonly minBytes: number;
  readonly maxBytes: number;
  /** The most time for the transfer and the processing of a fetch, in round trips. Beyond it, a larger fetch would gain little. */
  readonly maxRoundTrips: number;
  /** The same limit for long round trips. */
  readonly maxBusyMs: number;
}

/** What a fetch has shown when the application has taken its last record of a partition. */
export interface UsedFetch {
  readonly requestedBytes: number;
  /** It is less without a backlog, and more if the first batch is larger. */
  readonly receivedBytes: number;
  readonly roundTripMs: number;
  /** How much longer than a bare round trip the response took. */
  readonly transferMs: number;
  /** How long the last record then waited for the application. */
  readonly waitedMs: number;
}

export function fetchSizeAfter(fetch: UsedFetch, limits: GrowthLimits): number {
  const { requestedBytes, receivedBytes, roundTripMs, transferMs, waitedMs } = fetch;
  const allowedMs = Math.min(limits.maxRoundTrips * roundTripMs, limits.maxBusyMs);
  // Clocks in browsers are too coarse for shorter times.
  const busyMs = Math.max(1, transferMs + waitedMs);
  const bytes = Math.min(2 * Math.min(requestedBytes, receivedBytes), (receivedBytes * allowedMs) / busyMs, limits.maxBytes);
  return Math.max(limits.minBytes, Math.floor(bytes));
}

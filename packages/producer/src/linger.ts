/**
 * Decides when a producer without `lingerMs` skips its linger. A caller that awaits its record cannot add another, so waiting gains
 * nothing. Only a wait can show that, so the producer lingers again from time to time, and less often after each useless wait.
 */
export interface LingerState {
  /** How many more requests skip the linger. */
  readonly skips: number;
  /** How many skip it after the next useless wait. */
  readonly nextSkips: number;
}

/** The times of a request that is being sent. */
export interface LingerOutcome {
  /** How long its oldest batch has waited. */
  readonly waitedMs: number;
  /** How long ago the producer got its last record, for any partition. */
  readonly idleMs: number;
  /** It has a single record, which arrived after the last response and in the same turn of the event loop. */
  readonly followsResponse: boolean;
}

/** A random gap in a steady load must cost only a few requests. */
const MIN_SKIPS = 2;
/** A steady load that begins is noticed within a second. */
const MAX_SKIPS = 1024;
/**
 * The part of a skip that a request uses up if it follows a response. On a fast network, a wait takes as long as 50 requests of a sequential
 * caller. It is not 0, because a steady load looks the same in a process whose turns take longer than a round trip.
 */
const SEQUENTIAL_SKIP = 1 / 16;

/** The first records of a program do not wait. */
export const firstLingerState: LingerState = { skips: 32, nextSkips: 64 };

const lingering: LingerState = { skips: 0, nextSkips: MIN_SKIPS };

/** A wait is useful if a record arrives in its second half. Callers that share a response all return in the first half. */
export function lingerAfterRequest(
  state: LingerState,
  { waitedMs, idleMs, followsResponse }: LingerOutcome,
  lingerMs: number,
): LingerState {
  const { skips, nextSkips } = state;
  const hasWaited = waitedMs >= lingerMs;
  if (hasWaited && idleMs < lingerMs / 2) return lingering;
  if (skips > 0) return { skips: Math.max(0, skips - (followsResponse ? SEQUENTIAL_SKIP : 1)), nextSkips };
  if (!hasWaited) return state;
  return { skips: nextSkips, nextSkips: Math.min(2 * nextSkips, MAX_SKIPS) };
}

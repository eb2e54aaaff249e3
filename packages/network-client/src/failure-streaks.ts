/**
 * Notices requests that keep failing, and says which brokers to avoid. A node that has lost its peers still responds, with errors that invite
 * a retry, and it keeps naming itself as the coordinator. Only another broker knows that the cluster has replaced it.
 */
import type { Clock } from '@millrace/platform';
import { ErrorCode, isRetriable } from '@millrace/protocol/internal';

/** A healthy coordinator finishes the previous transaction, and a failover reaches all brokers, in less time. */
export const DOUBT_AFTER_MS = 2_000;
/** Failures that are further apart are unrelated. After this long, a broker is not avoided either. */
const FORGET_AFTER_MS = 60_000;
export const MAX_STREAKS = 1_000;

interface Streak {
  readonly sinceMs: number;
  lastMs: number;
  /** By place, so that a new coordinator gets its own time to load. */
  readonly doubtAtMs: Map<string, number>;
}

export class FailureStreaks {
  /** The broker that got the last request that any broker can serve, such as FindCoordinator. */
  lastChosenId = -1;
  readonly #clock: Clock;
  /** By subject: an API, with the key if it goes to a coordinator. A success at any broker ends the streak. */
  readonly #streaks = new Map<string, Streak>();
  /** By node ID. The one that was added last is avoided most. */
  readonly #avoidedUntilMs = new Map<number, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  succeeded(subject: string): void {
    this.#streaks.delete(subject);
  }

  /**
   * Returns how long the subject has failed, and whether it is time to try another broker, which is true at most every two seconds.
   * @param place the address of the coordinator, if the request goes to one
   */
  failed(subject: string, sentMs: number, place = ''): { readonly failingMs: number; readonly isInDoubt: boolean } {
    const nowMs = this.#clock.monotonic();
    let streak = this.#streaks.get(subject);
    if (streak === undefined || sentMs - streak.lastMs > FORGET_AFTER_MS) {
      streak = { sinceMs: nowMs, lastMs: nowMs, doubtAtMs: new Map() };
      this.#streaks.set(subject, streak);
      if (this.#streaks.size > MAX_STREAKS) this.#streaks.delete(this.#streaks.keys().next().value!);
    }
    streak.lastMs = nowMs;
    const doubtAtMs = streak.doubtAtMs.get(place) ?? sentMs + DOUBT_AFTER_MS;
    const isInDoubt = nowMs >= doubtAtMs;
    streak.doubtAtMs.set(place, isInDoubt ? nowMs + DOUBT_AFTER_MS : doubtAtMs);
    return { failingMs: nowMs - streak.sinceMs, isInDoubt };
  }

  /** Moves a broker behind all others, so that each gets its turn while the failures last. */
  avoid(nodeId: number): void {
    this.#avoidedUntilMs.delete(nodeId);
    this.#avoidedUntilMs.set(nodeId, this.#clock.monotonic() + FORGET_AFTER_MS);
  }

  /** 0 for a broker that is not avoided, and higher the later it was passed to `avoid`. */
  rank(nodeId: number): number {
    if ((this.#avoidedUntilMs.get(nodeId) ?? -Infinity) <= this.#clock.monotonic()) return 0;
    return 1 + [...this.#avoidedUntilMs.keys()].indexOf(nodeId);
  }
}

/**
 * The first error in a response, or in its groups, topics and partitions, that another broker might not return; NONE if there is none.
 * A missing topic does not count: it is a usual result of a healthy cluster.
 */
export function retriableErrorIn(response: object): number {
  const { partitionErrorCode = ErrorCode.NONE, errorCode = partitionErrorCode } = response as Record<string, number | undefined>;
  const isMissingTopic = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || errorCode === ErrorCode.UNKNOWN_TOPIC_ID;
  if (isRetriable(errorCode) && !isMissingTopic) return errorCode;
  for (const field of Object.values(response)) {
    if (!Array.isArray(field) || typeof field[0] !== 'object') continue;
    for (const item of field as object[]) {
      const found = retriableErrorIn(item);
      if (found !== ErrorCode.NONE) return found;
    }
  }
  return ErrorCode.NONE;
}

/**
 * A fetch session with one broker (KIP-227): after a first full request only changes are sent, and the response has only
 * partitions with news.
 */
import { ErrorCode } from '@millrace/protocol/internal';

/** The fetch of one partition. */
export interface FetchTarget {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly fetchOffset: number;
  readonly leaderEpoch: number;
  readonly maxBytes: number;
  /** Of followers: the epoch of their last record, -1 for none, and where their log begins. */
  readonly lastFetchedEpoch?: number;
  readonly logStartOffset?: number;
}

export interface SessionRequest {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly targets: readonly FetchTarget[];
  readonly forgotten: readonly FetchTarget[];
}

const INITIAL_EPOCH = 0;
const FINAL_EPOCH = -1;
const NO_SESSION = 0;

export class FetchSession {
  #sessionId = NO_SESSION;
  #epoch = INITIAL_EPOCH;
  /** The partitions that the broker has in this session. */
  #kept = new Map<string, FetchTarget>();

  /** The request that makes the session fetch exactly these partitions. */
  request(wanted: ReadonlyMap<string, FetchTarget>): SessionRequest {
    if (this.#epoch === INITIAL_EPOCH) {
      this.#kept = new Map(wanted);
      return { sessionId: this.#sessionId, sessionEpoch: INITIAL_EPOCH, targets: [...wanted.values()], forgotten: [] };
    }
    return this.requestChanges(wanted, [...wanted.keys(), ...[...this.#kept.keys()].filter((key) => !wanted.has(key))]);
  }

  /**
   * The same as `request`, without a look at the other partitions.
   * @param changed the keys that were added to `wanted`, changed or removed since the last request
   */
  requestChanges(wanted: ReadonlyMap<string, FetchTarget>, changed: Iterable<string>): SessionRequest {
    if (this.#epoch === INITIAL_EPOCH) return this.request(wanted);
    const targets: FetchTarget[] = [];
    const forgotten: FetchTarget[] = [];
    for (const key of changed) {
      const target = wanted.get(key);
      const kept = this.#kept.get(key);
      if (kept !== undefined && kept.topicId !== target?.topicId) forgotten.push(kept);
      if (target === undefined) this.#kept.delete(key);
      else if (!isSame(kept, target)) {
        targets.push(target);
        this.#kept.set(key, target);
      }
    }
    return { sessionId: this.#sessionId, sessionEpoch: this.#epoch, targets, forgotten };
  }

  /** What the last request fetches of this partition. */
  requested(key: string): FetchTarget | undefined {
    return this.#kept.get(key);
  }

  /** The request that closes the session, or null if there is none. */
  closing(): SessionRequest | null {
    if (this.#sessionId === NO_SESSION) return null;
    return { sessionId: this.#sessionId, sessionEpoch: FINAL_EPOCH, targets: [], forgotten: [] };
  }

  /** Call after each response. Returns false if the session is over; the next request is then a full one. */
  onResponse(errorCode: number, sessionId: number): boolean {
    if (errorCode !== ErrorCode.NONE) {
      // Keep the ID after a wrong epoch, so that the next request replaces that session. An unknown session is gone.
      if (errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND) this.#sessionId = NO_SESSION;
      this.#epoch = INITIAL_EPOCH;
      return false;
    }
    this.#sessionId = sessionId;
    // After 2^31-1 the epoch continues with 1. Without a session every request is a full one.
    this.#epoch = sessionId === NO_SESSION ? INITIAL_EPOCH : this.#epoch === 0x7fff_ffff ? 1 : this.#epoch + 1;
    return true;
  }

  /** Call if no response came: the broker may or may not have seen the request. */
  onFailure(): void {
    this.#epoch = INITIAL_EPOCH;
  }
}

function isSame(kept: FetchTarget | undefined, target: FetchTarget): boolean {
  return (
    kept !== undefined &&
    kept.topicId === target.topicId &&
    kept.fetchOffset === target.fetchOffset &&
    kept.leaderEpoch === target.leaderEpoch &&
    kept.maxBytes === target.maxBytes &&
    kept.lastFetchedEpoch === target.lastFetchedEpoch &&
    kept.logStartOffset === target.logStartOffset
  );
}

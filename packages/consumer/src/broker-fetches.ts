/** What a consumer fetches from one broker. A partition stays here until something changes, so an idle one costs a request nothing. */
import { FetchSession, ZERO_TOPIC_ID, type BrokerNode, type FetchTarget, type SessionRequest } from '@millrace/network-client';
import { FetchTimeouts } from './fetch-timeouts.js';

interface Target extends FetchTarget {
  /** See `PartitionState`. */
  readonly turn: number;
  /** Whether the consumer has had a response with the high watermark since the partition was assigned. */
  readonly isEndKnown: boolean;
  /** Whether `maxBytes` is above the first size. */
  readonly isGrown: boolean;
}

export class BrokerFetches {
  node: BrokerNode;
  readonly session: FetchSession = new FetchSession();
  readonly timeouts: FetchTimeouts = new FetchTimeouts();
  /** Whether a request is in flight. */
  isBusy = false;
  /** If memory is short, the broker that has waited longest comes first. */
  sentAtMs: number = -Number.MAX_VALUE;
  /** It is finite after a response was given up. See `slow-downloads.ts`. */
  maxResponseBytes: number = Infinity;
  /** That of the connection, but not of one that replaces a given-up download: its handshake has waited behind those bytes. */
  roundTripMs: number = Infinity;
  /** By their IDs, at least for the topics of the last request. */
  readonly topicNames: Map<string, string> = new Map();
  readonly #targets = new Map<string, Target>();
  readonly #changed = new Set<string>();
  readonly #grown = new Set<string>();
  #hasNewTopic = false;

  constructor(node: BrokerNode) {
    this.node = node;
  }

  /** By the key of their partition. */
  get targets(): ReadonlyMap<string, FetchTarget> {
    return this.#targets;
  }

  get hasGrownTarget(): boolean {
    return this.#grown.size > 0;
  }

  set(key: string, target: Target): void {
    if (target.isGrown) this.#grown.add(key);
    else this.#grown.delete(key);
    this.#targets.set(key, target);
    this.#changed.add(key);
    this.#hasNewTopic ||= !this.topicNames.has(target.topicId);
  }

  delete(key: string): void {
    this.#grown.delete(key);
    if (this.#targets.delete(key)) this.#changed.add(key);
  }

  /** A response can be too small for all partitions, so those that have waited longest come first. */
  nextRequest(): SessionRequest {
    if (this.#hasNewTopic || this.topicNames.has(ZERO_TOPIC_ID)) {
      this.topicNames.clear();
      for (const { topicId, topic } of this.#targets.values()) this.topicNames.set(topicId, topic);
      this.#hasNewTopic = false;
    }
    // A session leaves out partitions without news. One that was assigned again would never get its lag, so the request must be a full one.
    for (const key of this.#changed)
      if (this.#targets.get(key)?.isEndKnown === false && this.session.requested(key) !== undefined) this.session.onFailure();
    const request = this.session.requestChanges(this.#targets, this.#changed);
    this.#changed.clear();
    return { ...request, targets: (request.targets as readonly Target[]).toSorted((one, other) => one.turn - other.turn) };
  }
}

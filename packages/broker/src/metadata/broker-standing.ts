/**
 * A broker that cannot carry out the metadata steps aside, whatever the cause. It asks the controller to fence it, so that its partitions get
 * other leaders. Connected clients do not notice a fence, so it also turns them away once another broker knows of a fence that it has missed.
 * As long as no other broker goes on without it, it keeps serving what it has.
 */
import { isActive } from '@millrace/controller';
import { NetworkError, type Platform, type Timer } from '@millrace/platform';
import { sleep, withTimeout } from '@millrace/platform/internal/waiting';
import { metadataApi } from '@millrace/protocol/messages/metadata';
import type { MetadataQuorum } from '../quorum/metadata-quorum.js';
import type { BrokerPeers } from './broker-peers.js';

/**
 * - `serving`: nothing shows that another broker knows better.
 * - `cutOff`: no other node responds, so the broker cannot tell whether they go on without it.
 * - `aside`: they do, and its listeners for clients refuse connections.
 */
export type Standing = 'serving' | 'cutOff' | 'aside';

export interface BrokerStandingOptions {
  readonly nodeId: number;
  readonly heartbeatIntervalMs: number;
  readonly sessionTimeoutMs: number;
  readonly quorum: MetadataQuorum;
  readonly peers: BrokerPeers;
}

/** The work of a large cluster without a controller must grow only with its size. */
const MAX_ASKED_BROKERS = 6;
/** Longer than the backoff between two attempts to connect, so that a broker that is down does not seem silent. */
const SILENCE_MS = 2000;
/** A connection of its own, so that the request waits behind no other. */
const CHANNEL = 'standing';
/** Every broker responds to it from its own image, and requires no permission. */
const brokersRequest = { topics: [], allowAutoTopicCreation: false };
const unreferenced = { keepAlive: false } as const;

export class BrokerStanding {
  onAside: ((isAside: boolean) => void) | null = null;
  readonly #platform: Platform;
  readonly #options: BrokerStandingOptions;
  #state: Standing = 'serving';
  /** Since when the broker has had a problem although the controller responds. */
  #unfitSinceMs: number | null = null;
  #wantsFence = false;
  #isWatching = false;
  #nextCheck: Timer | null = null;
  #isClosed = false;

  constructor(platform: Platform, options: BrokerStandingOptions) {
    this.#platform = platform;
    this.#options = options;
  }

  get state(): Standing {
    return this.#state;
  }

  get wantsFence(): boolean {
    return this.#wantsFence || this.#state === 'aside';
  }

  /**
   * Call this after each heartbeat.
   * @param missingReplica a partition that has this broker and others in sync, although its log could not be created here
   */
  review(hasController: boolean, missingReplica: string | null): void {
    const { clock, logger } = this.#platform;
    const problem = this.#problem(missingReplica);
    const canHandOver = hasController && this.#otherBrokers().some((id) => isActive(this.#options.quorum.image, id));
    // After an election, a heartbeat can reach the new controller before a fetch does. So a problem must last for another heartbeat.
    const now = clock.monotonic();
    this.#unfitSinceMs = canHandOver && problem !== null ? (this.#unfitSinceMs ?? now) : null;
    const wantsFence = now - (this.#unfitSinceMs ?? now) >= this.#options.heartbeatIntervalMs / 2;
    if (wantsFence && !this.#wantsFence) logger.warn(`asking the controller to fence this broker: ${problem}`);
    this.#wantsFence = wantsFence;
    this.#watchIfStalled();
  }

  close(): void {
    this.#isClosed = true;
    this.#nextCheck?.cancel();
  }

  /** It repeats by itself, because a heartbeat that waits for a connection can take longer than a session. */
  #watchIfStalled(): void {
    if (this.#isClosed) return;
    if (this.#isStalled() && !this.#isWatching) void this.#watchOthers();
    this.#nextCheck?.cancel();
    this.#nextCheck = this.#platform.timers.schedule(this.#options.heartbeatIntervalMs, () => this.#watchIfStalled(), unreferenced);
  }

  #problem(missingReplica: string | null): string | null {
    if (!this.#isStalled()) return missingReplica === null ? null : `it cannot create its replica of ${missingReplica}`;
    if (this.#options.quorum.isWaitingForRoom) return 'the disk of the metadata log is full';
    return 'it cannot follow the metadata log. Check its disk, and its connection to the controllers';
  }

  /** The rest of the session is for two heartbeats, and for the other brokers to learn of the fence. */
  #isStalled(): boolean {
    return this.#options.quorum.msWithoutLeader > this.#options.sessionTimeoutMs / 3;
  }

  /** Those that are fenced in the image may have returned since. */
  #otherBrokers(): number[] {
    const { nodeId, quorum } = this.#options;
    return [...quorum.image.brokers.keys()].filter((id) => id !== nodeId);
  }

  async #watchOthers(): Promise<void> {
    const { quorum, heartbeatIntervalMs } = this.#options;
    const { timers, logger } = this.#platform;
    this.#isWatching = true;
    while (!this.#isClosed && this.#isStalled()) {
      if (this.#state !== 'aside') await this.#askOthers();
      await sleep(timers, heartbeatIntervalMs / 2, unreferenced);
    }
    if (this.#state === 'aside') {
      // It fails only if the node stops.
      await quorum.caughtUp().catch(() => this.close());
      if (this.#isClosed) return;
      logger.info('this broker has caught up with the metadata, and serves clients again');
      this.onAside?.(false);
    }
    this.#state = 'serving';
    this.#isWatching = false;
  }

  async #askOthers(): Promise<void> {
    const { quorum, sessionTimeoutMs } = this.#options;
    const { timers, random } = this.#platform;
    const ids = this.#otherBrokers();
    while (ids.length > MAX_ASKED_BROKERS) ids.splice(random.below(ids.length), 1);
    const ask = async (id: number): Promise<Standing> => {
      const view = await withTimeout<Standing>(timers, SILENCE_MS, this.#viewOf(id), () => 'cutOff', unreferenced);
      if (view === 'aside') this.#stepAside();
      return view;
    };
    const views = await Promise.all(ids.map(ask));
    if (this.#state === 'aside') return;
    this.#state = quorum.msWithoutLeader > sessionTimeoutMs && !views.includes('serving') ? 'cutOff' : 'serving';
  }

  #stepAside(): void {
    if (this.#state === 'aside' || this.#isClosed || !this.#isStalled()) return;
    this.#state = 'aside';
    this.#platform.logger.warn(`turning clients away, because the cluster goes on without this broker: ${this.#problem(null)}`);
    this.onAside?.(true);
  }

  async #viewOf(id: number): Promise<Standing> {
    try {
      const { brokers } = await this.#options.peers.send(id, metadataApi, brokersRequest, CHANNEL);
      const unfenced = brokers.map(({ nodeId }) => nodeId);
      return unfenced.includes(id) && !unfenced.includes(this.#options.nodeId) ? 'aside' : 'serving';
    } catch (error) {
      // A broker that is down has taken nothing over.
      return error instanceof NetworkError && error.code === 'ECONNREFUSED' ? 'serving' : 'cutOff';
    }
  }
}

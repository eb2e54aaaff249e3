/**
 * A broker that cannot carry out the metadata steps aside, but only if another broker goes on without it. It acts promptly on what it knows.
 * Silence counts only after a whole session, because a slow disk looks the same until then.
 *
 * Stepping aside is a planned change of leaders: the broker stops acknowledging alone, and then asks the controller to fence it. Connected
 * clients do not notice a fence, so it turns them away if its metadata is outdated.
 */
import { isActive } from '@millrace/controller';
import { NetworkError, type Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { sleep, withTimeout } from '@millrace/platform/waiting';
import { ErrorCode } from '@millrace/protocol/internal';
import type { BrokerHeartbeatResponse } from '@millrace/protocol/messages/broker-heartbeat';
import { describeQuorumApi } from '@millrace/protocol/messages/describe-quorum';
import { metadataApi } from '@millrace/protocol/messages/metadata';
import { CLUSTER_METADATA_TOPIC } from '../internal-topics.js';
import type { Slowness } from '../metrics/slowness.js';
import type { MetadataQuorum } from '../quorum/metadata-quorum.js';
import type { BrokerPeers } from './broker-peers.js';
import type { ControllerChannel } from './controller-channel.js';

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
  readonly controller: ControllerChannel;
  readonly peers: BrokerPeers;
  readonly slowness: Slowness;
}

/** The parts of the broker that stepping aside needs. */
export interface StandingBroker {
  /** A partition that has this broker and others in sync, although its log could not be created here. */
  missingReplica(): string | null;
  /** Closes the handover gates, and waits a limited time until the followers have all acknowledged records. */
  prepareFence(): Promise<void>;
  /** Keeps the gates closed for some more seconds. */
  holdGates(): void;
  beatSoon(): void;
  refuseClients(isRefusing: boolean): void;
}

/** The work of a large cluster without a controller must grow only with its size. */
const MAX_ASKED_BROKERS = 6;
/** Longer than the backoff between two attempts to connect, so that a broker that is down does not seem silent. */
const SILENCE_MS = 2000;
/** A connection of its own, so that the request waits behind no other. */
const CHANNEL = 'standing';
/** Every broker responds to it from its own image, and requires no permission. */
const brokersRequest = { topics: [], allowAutoTopicCreation: false };
const quorumRequest = { topics: [{ topicName: CLUSTER_METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] };
const unreferenced = { keepAlive: false } as const;

export class BrokerStanding {
  readonly #platform: Platform;
  readonly #options: BrokerStandingOptions;
  #state: Standing = 'serving';
  #wantsFence = false;
  /** Why the metadata was outdated when the broker asked for its fence. One fetch that succeeds does not end that. */
  #outdatedBy: string | null = null;
  /** What the controller has said in response to the last heartbeat. */
  #isFenced = false;
  /** Since when the controller has responded to each heartbeat. */
  #controllerSinceMs: number | null = null;
  /** When this process last went on after a long pause. */
  #resumedMs = -Infinity;
  /** Since this broker has lost the quorum, another one has shown that the cluster does not go on without it. */
  #isConfirmed = false;
  #isClosed = false;

  constructor(platform: Platform, options: BrokerStandingOptions) {
    this.#platform = platform;
    this.#options = options;
  }

  get state(): Standing {
    return this.#state;
  }

  /** The controller may have fenced this broker without its knowing. Its last heartbeat can be older than its last metadata, so a session is too long. */
  get mayBeFenced(): boolean {
    const { quorum, sessionTimeoutMs } = this.#options;
    return !this.#isConfirmed && quorum.msWithoutLeader > (2 * sessionTimeoutMs) / 3;
  }

  get wantsFence(): boolean {
    return this.#wantsFence || this.#state === 'aside';
  }

  /** Call this after each heartbeat. @param response null if the heartbeat has failed */
  noteHeartbeat(response: BrokerHeartbeatResponse | null): void {
    this.#isFenced = response?.isFenced === true;
    if (response === null) this.#controllerSinceMs = null;
    else this.#controllerSinceMs ??= this.#platform.clock.monotonic();
  }

  /** Resolves when the image has all records that the active controller has committed by now. Returns false if it does not say which. */
  async catchUp(): Promise<boolean> {
    const { controller, quorum } = this.#options;
    const { errorCode, topics } = await controller.send(describeQuorumApi, quorumRequest, SILENCE_MS);
    // Apache Kafka requires a permission that nodes need for nothing else.
    if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return quorum.isCaughtUp;
    const partition = topics[0]?.partitions[0];
    if (partition?.errorCode !== ErrorCode.NONE || partition.highWatermark < 0) return false;
    await quorum.applied(partition.highWatermark - 1);
    return true;
  }

  /** Call this when the broker serves clients. Resolves after `close`. */
  async watch(broker: StandingBroker): Promise<void> {
    while (await this.#tick()) {
      await this.#checkFence(broker, this.#metadataProblem());
      const problem = this.#state === 'aside' ? null : await this.#reasonToStepAside(broker);
      if (problem !== null) await this.#requestFence(broker, problem);
      if (this.wantsFence) await this.#stayFenced(broker);
    }
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Waits for the next check. Returns false if the broker has stopped. */
  async #tick(): Promise<boolean> {
    const { clock, timers } = this.#platform;
    const { heartbeatIntervalMs, sessionTimeoutMs } = this.#options;
    const dueMs = clock.monotonic() + heartbeatIntervalMs / 2;
    await sleep(timers, heartbeatIntervalMs / 2, unreferenced);
    if (clock.monotonic() - dueMs > sessionTimeoutMs / 4) this.#resumedMs = clock.monotonic();
    return !this.#isClosed;
  }

  async #reasonToStepAside(broker: StandingBroker): Promise<string | null> {
    if (this.#controllerSinceMs === null) return null;
    if (this.#options.quorum.msWithoutLeader === 0) {
      const missing = broker.missingReplica();
      return missing !== null && this.#activeOthers().length > 0 ? `it cannot create its replica of ${missing}` : null;
    }
    return this.#metadataProblem() !== null && (await this.#isAnotherBrokerAhead()) ? this.#metadataProblem() : null;
  }

  #metadataProblem(): string | null {
    const { quorum, sessionTimeoutMs } = this.#options;
    if (quorum.msWithoutLeader === 0) return null;
    if (quorum.isWaitingForRoom) return 'the disk of the metadata log is full';
    if (this.#isFenced) return 'it is fenced, and cannot follow the metadata log';
    // A node cannot fetch while it is paused, stores an election or rolls its log, or from a controller that is not elected yet.
    const ableSinceMs = Math.max(this.#resumedMs, quorum.diskProgressMs, this.#controllerSinceMs ?? -Infinity);
    const silentMs = Math.min(quorum.msWithoutLeader, this.#platform.clock.monotonic() - ableSinceMs);
    if (silentMs <= sessionTimeoutMs) return null;
    const { causes } = this.#options.slowness;
    if (causes.length > 0) return `it cannot follow the metadata log, because ${causes.join(', and ')}`;
    return 'it cannot follow the metadata log. Check its connection to the controllers';
  }

  async #requestFence(broker: StandingBroker, problem: string): Promise<void> {
    if (this.#isClosed) return;
    this.#platform.logger.warn(`asking the controller to fence this broker: ${problem}`);
    this.#outdatedBy = this.#metadataProblem();
    await broker.prepareFence();
    this.#wantsFence = true;
    broker.beatSoon();
  }

  async #stayFenced(broker: StandingBroker): Promise<void> {
    do {
      broker.holdGates();
      if (!(await this.#tick())) return;
      await this.#checkFence(broker, this.#outdatedBy ?? this.#metadataProblem());
    } while (!(await this.#mayReturn(broker)));
    if (this.#isClosed) return;
    if (this.#state === 'aside') this.#platform.logger.info('this broker has caught up with the metadata, and serves clients again');
    this.#state = 'serving';
    this.#wantsFence = false;
    this.#outdatedBy = null;
    broker.refuseClients(false);
    broker.beatSoon();
  }

  /** Until the broker has applied its fence, it takes itself for the leader of its former partitions. */
  async #mayReturn(broker: StandingBroker): Promise<boolean> {
    const { quorum, nodeId, sessionTimeoutMs } = this.#options;
    if (!quorum.isCaughtUp || isActive(quorum.image, nodeId)) return false;
    if (this.#activeOthers().length === 0) return true;
    if (broker.missingReplica() !== null) return false;
    // The return is more metadata to sync, so a disk that is still slow would get the broker fenced again.
    return this.#state !== 'aside' || (await quorum.timeOneSync()) < sessionTimeoutMs / 3;
  }

  #activeOthers(): number[] {
    return this.#others().filter((id) => isActive(this.#options.quorum.image, id));
  }

  /** Those that are fenced in the image may have returned since. */
  #others(): number[] {
    const { nodeId, quorum } = this.#options;
    return [...quorum.image.brokers.keys()].filter((id) => id !== nodeId);
  }

  /** Brokers on shared storage stall together. If each stepped aside, no partition would have a leader. */
  async #isAnotherBrokerAhead(): Promise<boolean> {
    const { controller, quorum } = this.#options;
    try {
      const { errorCode, topics } = await controller.send(describeQuorumApi, quorumRequest, SILENCE_MS);
      // Apache Kafka requires a permission that nodes need for nothing else.
      if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return this.#activeOthers().length > 0;
      const { highWatermark = 0, currentVoters = [], observers = [] } = topics[0]?.partitions[0] ?? {};
      if (quorum.image.offset + 1 >= highWatermark) return false;
      const others = this.#activeOthers();
      return [...currentVoters, ...observers].some(
        ({ replicaId, logEndOffset }) => others.includes(replicaId) && logEndOffset >= highWatermark,
      );
    } catch (error) {
      logFailure(this.#platform.logger, 'debug', 'cannot describe the metadata quorum', error);
      return false;
    }
  }

  /**
   * Turns clients away if the broker is fenced. Without a controller, only the other brokers can say so.
   * @param problem null if the metadata is current, so that the broker itself sends clients to the new leaders
   */
  async #checkFence(broker: StandingBroker, problem: string | null): Promise<void> {
    if (this.#state === 'aside') return;
    const { quorum, sessionTimeoutMs } = this.#options;
    if (problem === null || this.#controllerSinceMs !== null) {
      this.#state = 'serving';
      if (quorum.msWithoutLeader === 0) this.#isConfirmed = false;
      else void this.#askOthers(() => {});
      if (problem !== null && this.#isFenced) this.#turnClientsAway(broker, problem);
      return;
    }
    const views = await this.#askOthers(() => {
      if (!quorum.isCaughtUp) this.#turnClientsAway(broker, problem);
    });
    if (views.includes('aside')) return;
    this.#state = quorum.msWithoutLeader > sessionTimeoutMs && !views.includes('serving') ? 'cutOff' : 'serving';
  }

  /** @param onAside is called as soon as one of them goes on without this broker */
  async #askOthers(onAside: () => void): Promise<Standing[]> {
    const { timers, random } = this.#platform;
    const ids = this.#others();
    while (ids.length > MAX_ASKED_BROKERS) ids.splice(random.below(ids.length), 1);
    const ask = async (id: number): Promise<Standing> => {
      const view = await withTimeout<Standing>(timers, SILENCE_MS, this.#viewOf(id), () => 'cutOff', unreferenced);
      if (view === 'aside') onAside();
      return view;
    };
    const views = await Promise.all(ids.map(ask));
    this.#isConfirmed = views.includes('serving') && !views.includes('aside');
    return views;
  }

  #turnClientsAway(broker: StandingBroker, problem: string): void {
    if (this.#state === 'aside' || this.#isClosed) return;
    this.#state = 'aside';
    this.#platform.logger.warn(`turning clients away, because the cluster goes on without this broker: ${problem}`);
    broker.refuseClients(true);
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

/**
 * Drives the raft state machine over `__cluster_metadata-0`: passes it events, and carries out its effects on the log, on `quorum-state`
 * and on the network. Voters and observers (brokers) run the same code. The active controller decides on requests, and appends its
 * records with `append` while this node leads.
 */
import type { FormerLeader } from '@millrace/controller';
import type { MetadataImage, MetadataRecord, MetadataUpdate } from '@millrace/metadata';
import { NetworkError, type Platform, type Timer } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { sleep } from '@millrace/platform/waiting';
import { type Decoded, ErrorCode, type Records } from '@millrace/protocol/internal';
import type { DescribeQuorumRequest, DescribeQuorumResponse } from '@millrace/protocol/messages/describe-quorum';
import {
  describeQuorum,
  type FetchSnapshotMessage,
  Raft,
  type RaftEffect,
  type RaftEvent,
  type RaftRequest,
  type RaftResponse,
  type RaftTimeouts,
  sameReplica,
  type SnapshotId,
  type VoterChangeMessage,
  type VoterChangeResponse,
  type VoterEndpoint,
  type VoterSet,
} from '@millrace/raft';
import { isDiskFull, type Log } from '@millrace/storage';
import { logEvents } from '../events/log-event.js';
import { QuorumMetrics } from '../metrics/quorum-metrics.js';
import { HistoryCheck } from './history-check.js';
import type { MetadataStore } from './metadata-store.js';
import { type LogAppended, QuorumLog, type QuorumLogOptions } from './quorum-log.js';
import type { QuorumPeers } from './quorum-peers.js';
import { type QuorumStatus, quorumStatus } from './quorum-status.js';
import { QuorumWarnings } from './quorum-warnings.js';
import { type QuorumEndpoint, unavailableResponse } from './raft-wire.js';
import { SecondQuorum } from './second-quorum.js';

export interface MetadataQuorumOptions extends QuorumLogOptions {
  readonly clusterId: string;
  /** Of the metadata log's directory. */
  readonly directoryId: string;
  /** The listener that every voter must have: the first of controller.listener.names. */
  readonly listenerName: string;
  /** The number of controller.quorum.bootstrap.servers, whose addresses `QuorumPeers` has. */
  readonly bootstrapServers: number;
  /** controller.quorum.auto.join.enable; false for a node that is only a broker */
  readonly autoJoin: boolean;
  /** millrace.fast.failover.enable */
  readonly hasFastFailover: boolean;
  readonly timeouts: RaftTimeouts;
  readonly fetchSnapshotMaxBytes: number;
}

/** How the rest of the node learns of changes in the quorum. All methods are called in the same turn of the event loop as the change. */
export interface QuorumListener {
  /** Applies a committed image to this node. Returns null if that is done already. */
  publish(update: MetadataUpdate): Promise<void> | null;
  /** This node leads, and has committed and loaded all records of earlier leaders. It may append now. */
  leading(epoch: number): void;
  /** This node no longer leads. Its uncommitted records may never be committed. */
  resigned(): void;
  /** All records before the offset are committed. `publishing` resolves when they are applied; null if they are already. */
  committed(highWatermark: number, publishing: Promise<void> | null): void;
  /** -1 while no leader is known. */
  leaderChanged(leaderId: number): void;
  /** The quorum failed for good, and the node must stop. */
  failed(what: string, error: unknown): void;
}

/** A response, and the records of the log that belong to it. The sender of the response reads them. */
export interface RaftReply {
  readonly response: RaftResponse;
  readonly records: Records | null;
}

interface CatchUpWaiter {
  readonly offset: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

const ROOM_CHECK_MS = 500;

export class MetadataQuorum {
  readonly #platform: Platform;
  readonly #options: MetadataQuorumOptions;
  readonly #log: Log;
  readonly #store: MetadataStore;
  readonly #peers: QuorumPeers;
  readonly #listener: QuorumListener;
  readonly #historyCheck: HistoryCheck;
  readonly #secondQuorum: SecondQuorum;
  readonly #warnings: QuorumWarnings;
  readonly #copy: QuorumLog;
  readonly metrics: QuorumMetrics;
  readonly #queue: RaftEvent[] = [];
  /** What the state machine has decided, and what is not carried out yet. */
  #effects: RaftEffect[] = [];
  /** Set while a vote or a fetched snapshot is synced. The quorum stands still meanwhile, and the rest of the node goes on. */
  #storing: Promise<void> | null = null;
  /** What has happened meanwhile, in order. The connections limit how many requests can wait here. */
  readonly #postponed: (() => void)[] = [];
  #raft: Raft | null = null;
  readonly #replies = new Map<number, (reply: RaftReply) => void>();
  #nextToken = 0;
  #highWatermark = -1;
  #isLeader = false;
  /** The last epoch that this node led since its start. */
  #ledEpoch = -1;
  #isReady = false;
  #stepping = false;
  #flushing = false;
  #lacksRoomForState = false;
  #closed = false;
  /** An effect failed, so memory may differ from the disk, for example in a vote. The node processes no further events. */
  #isBroken = false;
  #timer: Timer | null = null;
  #formerLeader: FormerLeader | null = null;
  /** When this node last fetched from a leader, or led. */
  #leaderSeenMs = -Infinity;
  #storedMs = -Infinity;
  #onLeft: (() => void) | null = null;
  readonly #caughtUp: CatchUpWaiter[] = [];

  constructor(
    platform: Platform,
    log: Log,
    store: MetadataStore,
    peers: QuorumPeers,
    options: MetadataQuorumOptions,
    listener: QuorumListener,
  ) {
    this.#platform = platform;
    this.#options = options;
    this.#log = log;
    this.#store = store;
    this.#peers = peers;
    this.#historyCheck = new HistoryCheck(platform, log, peers, this);
    this.#listener = listener;
    this.metrics = new QuorumMetrics(platform.clock, platform.metrics);
    const { clusterId, nodeId: id, directoryId } = options;
    this.#warnings = new QuorumWarnings(platform.logger, clusterId, { id, directoryId });
    this.#secondQuorum = new SecondQuorum(platform, log, store, {
      clusterId,
      replica: { id, directoryId },
      voters: () => this.voters,
      fail: (what, error) => this.#fail(what, error),
    });
    this.#copy = new QuorumLog(platform, log, store, options, this.metrics, (update) => void listener.publish(update));
  }

  /** The last published image. */
  get image(): MetadataImage {
    return this.#copy.replay.image;
  }

  /** Only this class may change the copy. */
  get copy(): Pick<QuorumLog, 'bootstrapRecords' | 'lagMs' | 'logEndEpoch' | 'replay' | 'snapshots'> {
    return this.#copy;
  }

  get status(): QuorumStatus {
    const { nodeId: id, directoryId } = this.#options;
    return quorumStatus(this.#raft, { id, directoryId }, this.#isLeader, this.#highWatermark);
  }

  /** -1 while no leader is known. */
  get leaderId(): number {
    return this.#raft?.leaderId ?? -1;
  }

  /** The latest leader that this node has followed since it last led itself; null without one. */
  get formerLeader(): FormerLeader | null {
    return this.#formerLeader;
  }

  /** 0 while this node leads or its fetches succeed. A leader that most voters do not fetch from resigns by itself. */
  get msWithoutLeader(): number {
    if (this.#isReady && !this.#isBroken) return 0;
    const silentMs = this.#platform.clock.monotonic() - this.#leaderSeenMs;
    const hasLeader = this.#raft?.role.name === 'follower' && silentMs <= this.#options.timeouts.fetchTimeoutMs;
    return hasLeader ? 0 : Math.max(1, silentMs);
  }

  get epoch(): number {
    return this.#raft?.epoch ?? -1;
  }

  get highWatermark(): number {
    return this.#highWatermark;
  }

  get logStartOffset(): number {
    return this.#log.logStartOffset;
  }

  get logEndOffset(): number {
    return this.#log.logEndOffset;
  }

  /** Whether the disk of the log is full. This node commits nothing meanwhile. */
  get isWaitingForRoom(): boolean {
    return this.#log.isWaitingForRoom || this.#lacksRoomForState;
  }

  /** Whether this node has no contact with a leader, and cannot look for one before its disk has finished a write. */
  get isWaitingForDisk(): boolean {
    return (this.#storing !== null || this.#flushing) && this.msWithoutLeader > 0;
  }

  /** When the disk last finished a step of an election or of a roll. Several such steps can lie between two fetches. */
  get diskProgressMs(): number {
    return Math.max(this.#storedMs, this.#log.durability.flushProgressMs);
  }

  /** How long the current or the last write has waited for a disk that has room. */
  get diskWait(): QuorumMetrics['diskWait'] {
    if (this.isWaitingForRoom) this.metrics.forgetDiskWaits();
    return this.metrics.diskWait;
  }

  /** Whether this node has a leader, and its image has all that the leader has reported as committed. */
  get isCaughtUp(): boolean {
    const role = this.#raft?.role;
    const committed = role?.name === 'follower' ? role.leaderHighWatermark : this.#highWatermark;
    return this.msWithoutLeader === 0 && committed >= 0 && this.image.offset + 1 >= committed;
  }

  /** Syncs a small file beside the log, and returns how many milliseconds that took. */
  async timeOneSync(): Promise<number> {
    const endWait = this.metrics.beginDiskWait();
    if (!this.#closed) await this.#options.committed.store();
    return endWait();
  }

  get kraftVersion(): number {
    return this.#raft?.kraftVersion ?? this.#copy.voterHistory.at(-1)!.kraftVersion;
  }

  get voters(): VoterSet {
    return this.#raft?.voters ?? this.#copy.voterHistory.at(-1)!.voters;
  }

  /** Whether controller.quorum.voters has no effect, because the log defines the voters. */
  get ignoresStaticVoters(): boolean {
    return this.#options.staticVoters.length > 0 && this.voters !== this.#options.staticVoters;
  }

  /** The address of a node of the quorum; null if it is unknown. */
  endpoint(nodeId: number): QuorumEndpoint | null {
    return this.#peers.endpoint(nodeId);
  }

  /** Remembers the listeners of a new leader. */
  learnLeader(endpoints: readonly VoterEndpoint[], leaderId: number): void {
    if (leaderId >= 0) this.#peers.learnListeners(leaderId, endpoints);
  }

  /** Reads the snapshot and the log, and joins the quorum. The image of the snapshot is published before this resolves. */
  async start(): Promise<void> {
    this.#secondQuorum.refuseStart();
    await this.#copy.load();
    // A crash can leave records that were not synced. The leader counts what this node has, so a loss of power must not take them back.
    if (this.#log.flushedOffset < this.#log.logEndOffset) await this.#log.flush();
    await this.#beforeAcknowledging();
    const { nodeId, directoryId, clusterId, timeouts, listenerName, bootstrapServers, autoJoin } = this.#options;
    this.#peers.learnVoters(this.voters);
    this.#raft = new Raft({
      node: { id: nodeId, directoryId },
      clusterId,
      endpoints: this.#peers.ownEndpoints,
      listenerName,
      voterHistory: this.#copy.voterHistory,
      bootstrapServers,
      autoJoin,
      quorumState: this.#store.readQuorumState(),
      log: {
        logStartOffset: this.#log.logStartOffset,
        logEndOffset: this.#log.logEndOffset,
        epochs: this.#log.leaderEpochs.entries,
        snapshots: this.#store.snapshots().filter((id) => id.endOffset > 0),
      },
      timeouts,
      random: this.#platform.random,
    });
    this.#step({ type: 'start' });
    while (this.#storing !== null) await this.#storing;
  }

  /**
   * Resolves when the image has every record that is committed now.
   * @throws Error if the quorum stops first. Topics that are missing in the image are then not deleted topics
   */
  async caughtUp(): Promise<void> {
    if (this.#highWatermark < 0 || this.image.offset < this.#highWatermark - 1) await this.#committedTo(Math.max(0, this.#highWatermark));
    // The own high watermark covers only what this node has fetched so far.
    const role = this.#raft?.role;
    if (role?.name === 'follower' && role.leaderHighWatermark > this.#highWatermark) await this.#committedTo(role.leaderHighWatermark);
  }

  /** Resolves when the image contains the record at `offset`. @throws as `caughtUp` does */
  async applied(offset: number): Promise<void> {
    if (this.#copy.replay.image.offset < offset) await this.#committedTo(offset + 1);
  }

  #committedTo(offset: number): Promise<void> {
    return new Promise((resolve, reject) => this.#caughtUp.push({ offset, resolve, reject }));
  }

  /**
   * Appends the records as one batch in this leader's epoch, at `logEndOffset`.
   * @throws Error if the log refuses the batch. Nothing was appended if `logEndOffset` has not changed
   */
  append(records: readonly MetadataRecord[]): void {
    if (this.#storing !== null) throw new Error('the metadata log takes no batch while the state of the quorum is being stored');
    this.#appendedAsLeader(this.#copy.append(records, this.epoch));
  }

  /** Handles a request of another node. */
  handle(request: RaftRequest): Promise<RaftReply> {
    if (this.#raft === null || this.#closed || this.#isBroken)
      return Promise.resolve({ response: unavailableResponse(request, this.#options.nodeId), records: null });
    if (request.type === 'fetch' && this.#isLeader) this.#warnings.checkReplica(request.replica, this.voters);
    this.#secondQuorum.check(request);
    const token = this.#nextToken++;
    return new Promise((resolve) => {
      this.#replies.set(token, resolve);
      this.#step({ type: 'request', token, request });
    });
  }

  /** Adds, removes or updates a voter (KIP-853). */
  async changeVoters(request: VoterChangeMessage): Promise<VoterChangeResponse> {
    const { response } = await this.handle(request);
    return response as VoterChangeResponse;
  }

  /** Why kraft.version cannot be set to this level; null if it can. */
  kraftVersionProblem(level: number): string | null {
    return this.#raft?.kraftVersionProblem(level) ?? null;
  }

  /** Call this only if `kraftVersionProblem` returns null. */
  upgradeKraftVersion(kraftVersion: number): void {
    this.#step({ type: 'upgradeKraftVersion', kraftVersion });
  }

  describe(request: Decoded<DescribeQuorumRequest>, version: number): DescribeQuorumResponse {
    const { clock } = this.#platform;
    const now = clock.monotonic();
    return describeQuorum(this.#raft!, request, version, now, clock.now() - Math.floor(now));
  }

  /** Resigns as leader. Another node is elected, or this one again, which then starts from the committed state. */
  resign(): void {
    if (this.#raft !== null && !this.#closed) this.#step({ type: 'resign' });
  }

  /** Resigns if this node leads, so that another node is elected at once. Then closes the log. */
  async stop(): Promise<void> {
    if (this.#raft !== null && !this.#closed && !this.#isBroken) await this.#leave(this.#raft);
    this.#closed = true;
    this.#timer?.cancel();
    for (const { reject } of this.#caughtUp.splice(0)) reject(new Error('the node stopped before it had all metadata'));
    this.#peers.close();
    await this.#storing;
    this.#options.committed.close();
    await this.#log.close();
  }

  // Without this the others would notice only after controller.quorum.fetch.timeout.ms that the leader is gone.
  async #leave(raft: Raft): Promise<void> {
    this.#step({ type: 'shutdown' });
    if (raft.hasLeft) return;
    await new Promise<void>((resolve) => {
      const limit = this.#platform.timers.schedule(this.#options.timeouts.requestTimeoutMs, resolve);
      this.#onLeft = () => {
        limit.cancel();
        resolve();
      };
    });
  }

  #appendedAsLeader(event: LogAppended): void {
    this.#appended(event);
    this.#flush();
  }

  #appendFetched(fetched: Uint8Array): void {
    const before = this.#log.logEndOffset;
    this.#copy.appendFetched(fetched, this.epoch, (event) => this.#appended(event));
    // The response had no complete batch, so the follower fetches again.
    if (this.#log.logEndOffset === before) this.#step({ type: 'logFlushed', offset: before });
    else this.#flush();
  }

  #appended(event: LogAppended): void {
    if (event.voters !== undefined) {
      this.#peers.learnVoters(event.voters);
      this.#warnings.votersChanged();
    }
    this.#step(event);
  }

  // One sync at a time. The next one covers what was appended meanwhile.
  #flush(): void {
    if (this.#flushing || this.#closed) return;
    this.#flushing = true;
    const end = this.#log.logEndOffset;
    const endWait = this.metrics.beginDiskWait();
    this.#log
      .flush()
      // A truncation may be waiting for the disk, and its records must not be acknowledged again.
      .then(() => new Promise<void>((resolve) => this.#whenStored(() => resolve(this.#beforeAcknowledging()))))
      .then(
        () =>
          this.#whenStored(() => {
            this.#flushing = false;
            endWait();
            if (this.#closed) return;
            this.#noteCommitted();
            this.#step({ type: 'logFlushed', offset: Math.min(end, this.#log.logEndOffset) });
            if (this.#log.logEndOffset > end) this.#flush();
          }),
        (error: unknown) => this.#fail('the metadata log cannot be synced', error),
      );
  }

  #step(event: RaftEvent): void {
    this.#whenStored(() => {
      if (this.#isBroken) return;
      this.#queue.push(event);
      this.#run();
    });
  }

  /** @param finishEffect the rest of the effect that had to wait for the disk */
  #run(finishEffect?: () => void): void {
    if (this.#stepping || this.#isBroken || this.#raft === null) return;
    this.#stepping = true;
    try {
      finishEffect?.();
      while (this.#effects.length + this.#queue.length > 0) {
        if (this.#effects.length > 0) this.#carryOut(this.#effects.shift()!);
        else this.#decide(this.#raft, this.#queue.shift()!);
        if (this.#storing !== null) return;
      }
    } catch (error) {
      return this.#break(error);
    } finally {
      this.#stepping = false;
    }
    if (this.#onLeft !== null && this.#raft.hasLeft) this.#onLeft();
    this.#readyIfCommitted();
  }

  #decide(raft: Raft, event: RaftEvent): void {
    const { effects, deadline, logEvents: events } = raft.step(event, this.#platform.clock.monotonic());
    if (events !== undefined) logEvents(this.#platform.logger, events);
    this.#setDeadline(deadline);
    this.#effects = [...effects];
  }

  #break(error: unknown): void {
    this.#isBroken = true;
    if (this.#isLeader) this.#listener.resigned();
    this.#fail('the metadata quorum cannot go on', error);
  }

  /** No later effect is carried out and no event is handled before `stored` resolves, because each of them may depend on it. */
  #standStill(stored: Promise<void>, finishEffect?: () => void): void {
    const endWait = this.metrics.beginDiskWait();
    this.#storing = stored
      .then(() => {
        endWait();
        this.#storing = null;
        this.#storedMs = this.#platform.clock.monotonic();
        if (this.#closed) return;
        this.#run(finishEffect);
        while (this.#storing === null && this.#postponed.length > 0) this.#postponed.shift()!();
      })
      .catch((error: unknown) => {
        this.#storing = null;
        this.#break(error);
      });
  }

  /** A full disk is not a failed one. The node takes no part in the quorum meanwhile, and serves reads. */
  async #untilRoom(write: () => Promise<void>): Promise<void> {
    for (let attempt = 0; !this.#closed; attempt++) {
      try {
        await write();
        break;
      } catch (error) {
        if (!isDiskFull(error)) throw error;
        this.#lacksRoomForState = true;
        if (attempt === 0) this.#platform.logger.error('no room for quorum-state; waiting for free space', { error: String(error) });
      }
      await sleep(this.#platform.timers, ROOM_CHECK_MS);
    }
    this.#lacksRoomForState = false;
  }

  #whenStored(run: () => void): void {
    if (this.#storing === null) run();
    else this.#postponed.push(run);
  }

  #setDeadline(deadline: number): void {
    this.#timer?.cancel();
    this.#timer = null;
    if (!Number.isFinite(deadline) || this.#closed) return;
    const delay = Math.max(0, deadline - this.#platform.clock.monotonic());
    this.#timer = this.#platform.timers.schedule(delay, () => this.#step({ type: 'tick' }), { keepAlive: false });
  }

  #carryOut(effect: RaftEffect): void {
    switch (effect.type) {
      case 'persistQuorumState': {
        const voterIds = this.voters.map((voter) => voter.id);
        return this.#standStill(this.#untilRoom(() => this.#store.writeQuorumState(effect.state, this.kraftVersion, voterIds)));
      }
      case 'send':
        return this.#send(effect.to, effect.request);
      case 'respond':
        return this.#respond(effect.token, effect.response);
      case 'describeVoter': {
        const { voter, endpoints } = effect;
        void this.#peers.kraftVersions(voter.id, endpoints).then((supported) => {
          if (!this.#closed) this.#step({ type: 'voterDescribed', voter, supported });
        });
        return;
      }
      case 'append':
        return this.#appendedAsLeader(this.#copy.appendControl(effect.records, this.epoch));
      case 'appendFetched':
        return this.#appendFetched(effect.records);
      case 'truncate':
        return this.#truncate(effect.offset);
      case 'writeSnapshot':
        return this.#writeSnapshot(effect);
      case 'highWatermark':
        return this.#commit(effect.offset);
      case 'becameLeader':
        this.#isLeader = true;
        this.#ledEpoch = effect.epoch;
        return;
      case 'resigned':
        this.#leaderSeenMs = this.#platform.clock.monotonic();
        this.#isLeader = false;
        this.#isReady = false;
        this.#formerLeader = null;
        return this.#listener.resigned();
      case 'leaderChanged':
        this.metrics.leaderChanged(effect.leaderId);
        return this.#listener.leaderChanged(effect.leaderId);
    }
  }

  #send(to: number, request: RaftRequest): void {
    this.#historyCheck.send(to, request).then(
      (response) => {
        if (this.#closed) return;
        this.#warnings.checkCluster(response, to, this.#peers.endpoint(to));
        this.#warnings.checkAccess(response, this.#peers.endpoint(to));
        this.#checkOwnVote(response);
        if (to === this.leaderId) this.#formerLeader = { nodeId: to, lastContactMs: this.#platform.clock.monotonic() };
        if (response.type === 'fetch' && response.errorCode === ErrorCode.NONE) this.#leaderSeenMs = this.#platform.clock.monotonic();
        this.#step({ type: 'response', from: to, request, response });
      },
      (error: unknown) => {
        logFailure(this.#platform.logger, 'debug', `${request.type} to node ${to} of the metadata quorum failed`, error);
        const isRefused = this.#options.hasFastFailover && error instanceof NetworkError && error.code === 'ECONNREFUSED';
        if (!this.#closed) this.#step({ type: 'noResponse', from: to, request, isRefused });
      },
    );
  }

  /** Another node may have the ID of this one. */
  #checkOwnVote(response: RaftResponse): void {
    const { nodeId: id, directoryId } = this.#options;
    const isVoter = this.voters.some((voter) => sameReplica(voter, { id, directoryId }));
    if (response.leaderId === id && response.leaderEpoch > this.#ledEpoch && !isVoter) return this.#warnings.leaderHasOwnId();
    // An older part of the log can have voters that were replaced since.
    const isCaughtUp = response.type === 'fetch' && response.highWatermark >= 0 && this.#log.logEndOffset >= response.highWatermark;
    if (isCaughtUp) this.#warnings.checkReplica({ id, directoryId }, this.voters);
  }

  #respond(token: number, response: RaftResponse): void {
    const reply = this.#replies.get(token);
    this.#replies.delete(token);
    reply?.({ response, records: response.type === 'fetch' ? this.#copy.recordsFor(response) : null });
  }

  #writeSnapshot({ id, position, bytes, last }: Extract<RaftEffect, { type: 'writeSnapshot' }>): void {
    this.#store.writeSnapshotPart(id, position, bytes);
    if (!last) return;
    this.#copy.checkFetchedSnapshot(id);
    const finished = this.#beforeCutting(id.endOffset).then(() => this.#store.finishSnapshot(id));
    this.#standStill(finished, () => this.#installSnapshot(id));
  }

  #truncate(offset: number): void {
    if (offset >= this.#options.committed.acknowledgedOffset) this.#copy.truncate(offset);
    else this.#standStill(this.#beforeCutting(offset), () => this.#copy.truncate(offset));
  }

  /** Otherwise the next start would miss the records that are removed, or take a torn write in their place for damage. */
  async #beforeCutting(offset: number): Promise<void> {
    const { committed } = this.#options;
    if (offset < committed.acknowledgedOffset) await committed.setAcknowledged(offset);
  }

  /** Only the records of voters count for a commit, so other nodes save this sync. */
  async #beforeAcknowledging(): Promise<void> {
    const { committed, nodeId } = this.#options;
    const { flushedOffset } = this.#log;
    if (this.#closed || flushedOffset <= committed.acknowledgedOffset || this.voters.every(({ id }) => id !== nodeId)) return;
    await committed.setAcknowledged(flushedOffset);
  }

  #installSnapshot(id: SnapshotId): void {
    const { voters, kraftVersion } = this.#copy.installSnapshot(id);
    this.#peers.learnVoters(voters);
    this.#step({ type: 'snapshotInstalled', id, voters, kraftVersion });
  }

  #commit(highWatermark: number): void {
    this.#highWatermark = highWatermark;
    this.#log.updateHighWatermark(highWatermark);
    this.#noteCommitted();
    const records = highWatermark - this.#copy.replay.image.offset - 1;
    this.metrics.commit(highWatermark, records, () => {
      const update = this.#copy.replay.commit(highWatermark);
      const publishing = update === undefined ? null : this.#listener.publish(update);
      this.#listener.committed(highWatermark, publishing);
    });
    const isDone = ({ offset }: { readonly offset: number }): boolean => highWatermark >= offset;
    for (const { resolve } of this.#caughtUp.filter(isDone)) resolve();
    this.#caughtUp.splice(0, this.#caughtUp.length, ...this.#caughtUp.filter((waiter) => !isDone(waiter)));
    this.#snapshotIfDue();
  }

  /** The followers can commit a record before their leader has synced it. */
  #noteCommitted(): void {
    this.#options.committed.advance(Math.min(this.#highWatermark, this.#log.flushedOffset));
  }

  // A new leader must not decide before all records of earlier leaders are committed, because its image lacks them.
  #readyIfCommitted(): void {
    if (!this.#isLeader || this.#isReady || this.#highWatermark < this.#log.logEndOffset) return;
    this.#isReady = true;
    this.#listener.leading(this.epoch);
  }

  #fail(what: string, error: unknown): void {
    if (this.#closed) return;
    this.#listener.failed(what, error);
  }

  #snapshotIfDue(): void {
    if (this.#copy.replay.inTransaction || this.#copy.replay.image.offset < 0) return;
    const { voters, kraftVersion } = this.#raft!.votersBefore(this.#copy.replay.image.offset + 1);
    this.#copy.snapshots.writeIfDue(
      {
        image: this.#copy.replay.image,
        kraftVersion,
        voters: kraftVersion >= 1 ? voters : null,
        lastRecordMs: this.#copy.replay.lastRecordMs,
      },
      (id, keepFrom) => this.#whenStored(() => this.#snapshotWritten(id, keepFrom)),
    );
  }

  #snapshotWritten(id: SnapshotId, keepFrom: number): void {
    if (this.#closed) return;
    this.#step({ type: 'snapshotCreated', id });
    const isMoved = this.#log.deleteRecordsBefore(keepFrom);
    // Before the files are deleted, because that can fail. A follower from before the start needs a snapshot.
    this.#step({ type: 'logStartMoved', offset: this.#log.logStartOffset });
    if (isMoved) this.#log.startRetention(this.#platform.clock.now());
  }

  /** Reads the bytes and the size of a snapshot for a FetchSnapshot response. */
  readSnapshot({ snapshotId, position }: FetchSnapshotMessage): Promise<{ bytes: Uint8Array; size: number }> {
    return this.#store.readSnapshotPart(snapshotId, position, this.#options.fetchSnapshotMaxBytes);
  }
}

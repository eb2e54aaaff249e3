/**
 * A replica of a partition on this node. The leader tracks the followers, and `LeaderWrites` acknowledges its writes. A follower appends the
 * records of its fetcher, and truncates its log where the leader's differs. The invariants:
 *
 * - Only the metadata change the role, the leader epoch never goes back, and an epoch has one leader.
 * - A leader never truncates its log, and changes the in-sync set only through the controller, with one request at a time.
 * - A follower joins the in-sync set only with all committed records, and its high watermark never passes its leader's.
 */
import assert from 'node:assert';
import type { PartitionRegistration } from '@millrace/metadata';
import type { Clock } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import { type AppendOptions, type AppendResult, type CheckedBatch, type Log, type LogCopy, OffsetWaiters } from '@millrace/storage';
import { type OffsetRange, refused } from '@millrace/storage';
import { isInternalTopic } from '../internal-topics.js';
import { storedOffset } from './acknowledgement-rule.js';
import { type CopyVerdict, FollowerCopies } from './follower-copies.js';
import { HANDOVER_HOLD_MS, HANDOVER_SEAL_MS, HandoverGate } from './handover-gate.js';
import { InSyncReplicas, type ReplicaAssignment } from './in-sync-replicas.js';
import type { IsrChange } from './isr-changes.js';
import { LeaderWrites } from './leader-writes.js';
import { healthOf, type ReplicaHealth } from './replica-health.js';
import { Resignation } from './resignation.js';
import { type NeedsSync, UnreplicatedSync } from './unreplicated-sync.js';

/** Records were written, which only followers may read, or the high watermark has risen. */
export type DataChange = 'written' | 'committed';

/** Is called when a reader may find more than before, or when the role of the partition has changed. It must read later, not in the call. */
export interface DataWaiter {
  /** @param change undefined if anything may have changed */
  moreData(change?: DataChange): void;
}

/** The parts of the node that a partition uses. */
export interface ReplicaNode {
  readonly nodeId: number;
  readonly clock: Clock;
  /** replica.lag.time.max.ms */
  readonly maxLagMs: number;
  /** Returns the epoch of a broker that can be in sync. Null if it is not registered, fenced or shutting down. */
  activeBrokerEpoch(brokerId: number): number | null;
  requestIsr(change: IsrChange): void;
  readonly needsSync?: NeedsSync | undefined;
  /** See `EarlyFence.isPossible`. */
  readonly mayBeFenced?: (() => boolean) | undefined;
  readonly repairs?: { add(partition: Partition): void; suspect(partition: Partition, offset: number, bytes: number): void } | undefined;
}

const failedLog = refused(ErrorCode.KAFKA_STORAGE_ERROR, 'The log directory is offline.');
const resigning = refused(ErrorCode.KAFKA_STORAGE_ERROR, 'The replica is damaged and hands over its leadership.');
const NO_LEADER = -1;
/** Partitions without a reassignment share this array, so that it stays in the processor's cache. */
const noReplicas: readonly number[] = [];
/** Tombstones stay for this long after another replica has read from this one to repair itself. */
const REPAIR_HOLD_MS = 30_000;
/** Twice the default of replica.fetch.wait.max.ms. */
const SILENT_FOLLOWER_MS = 1000;
const MAX_SUSPECTED_BYTES = 65_536;

export class Partition {
  readonly topic: string;
  readonly topicId: string;
  readonly index: number;
  readonly writes: LeaderWrites;
  /** Whether the settings of the topic limit the bandwidth of this replica (KIP-73). */
  throttled: { readonly asLeader: boolean; readonly asFollower: boolean } = { asLeader: false, asFollower: false };
  /** The damaged offsets that no reachable replica can supply. */
  lostOffsets: readonly OffsetRange[] = [];
  /** The intact records of the transactions for which a skip of damaged offsets needs the operator's decision. */
  undecidedTransactions: readonly OffsetRange[] = [];
  readonly #node: ReplicaNode;
  readonly #copies = new FollowerCopies((id) => this.#replicas?.follower(id) !== undefined && this.#node.activeBrokerEpoch(id) !== null);
  /** The offset of the last response with records to any consumer. */
  #sentOffset = -1;
  #repairHold: LogCopy | null = null;
  readonly #resignation: Resignation;
  readonly #sync: UnreplicatedSync;
  readonly #deletedWaiters = new OffsetWaiters<number>(ErrorCode.NONE);
  readonly #dataWaiters = new Set<DataWaiter>();
  #leaderId = NO_LEADER;
  #leaderEpoch = -1;
  /** Null while another node leads. */
  #replicas: InSyncReplicas | null = null;
  /** The first offset of this leader's epoch. A follower must have reached it to join the in-sync set. */
  #epochStartOffset = 0;
  #addingReplicas = noReplicas;
  /** The last partition epoch that is known to have no eligible leader replicas, whose records the high watermark must not pass. */
  #epochWithoutEligible = -1;
  /** Whether a reassignment removes this replica. */
  #isLeaving = false;
  #isClosed = false;
  #log: Log;

  constructor(log: Log, node: ReplicaNode) {
    this.topic = log.topic;
    this.topicId = log.topicId;
    this.index = log.partition;
    this.#log = log;
    this.#node = node;
    this.#resignation = new Resignation(node.maxLagMs);
    this.#sync = new UnreplicatedSync(node.needsSync);
    this.writes = new LeaderWrites(this, new HandoverGate(node.clock, node.mayBeFenced), this.#sync);
    this.#watchLog();
  }

  /** Read this property again after every pause: the replica can move to another log directory. */
  get log(): Log {
    return this.#log;
  }

  /** Continues with a log that has the same records. */
  moveTo(log: Log): void {
    this.#unwatchLog();
    log.updateConfig(this.#log.config);
    log.updateHighWatermark(this.#log.highWatermark);
    this.#log = log;
    log.durability.syncEveryWrite(this.#sync.isRequired);
    this.#watchLog();
    this.#written();
    this.notifyData();
  }

  #watchLog(): void {
    this.#log.onWritten = () => this.#written();
    this.#log.onTakenBack = () => this.#onLogFailed();
    this.#log.onDiskFull = () => this.#onDiskFull();
    this.#log.damage.onFound = () => this.#onDamageFound();
    this.#log.damage.onSuspect = (offset) => this.#node.repairs?.suspect(this, offset, 0);
    if (this.#log.damage.needsRepair) this.#node.repairs?.add(this);
  }

  #unwatchLog(): void {
    this.#log.onWritten = null;
    this.#log.onTakenBack = null;
    this.#log.onDiskFull = null;
    this.#log.damage.onFound = null;
    this.#log.damage.onSuspect = null;
    this.#copies.clear();
  }

  get name(): string {
    return `${this.topic}-${this.index}`;
  }

  /** Whether the log directory failed. Its records can still be read, but nothing more is appended or committed. */
  get isOffline(): boolean {
    return this.log.failure !== null;
  }

  get health(): ReplicaHealth {
    return healthOf(this.#log);
  }

  /** Whether the disk has no room for the records of this replica. */
  get isUnwritable(): boolean {
    return this.health === 'cannotAppend' && !this.isOffline;
  }

  get isLeader(): boolean {
    return this.#replicas !== null;
  }

  /** -1 if the partition has no leader. */
  get leaderId(): number {
    return this.#leaderId;
  }

  get leaderEpoch(): number {
    return this.#leaderEpoch;
  }

  /** The leader's view of the replicas; null on a follower. */
  get replicas(): InSyncReplicas | null {
    return this.#replicas;
  }

  /** Applies the metadata of this partition. Returns whether its leader or leader epoch has changed. */
  update(registration: PartitionRegistration): boolean {
    const { leader, leaderEpoch } = registration;
    const hasChanged = leaderEpoch !== this.#leaderEpoch || leader !== this.#leaderId;
    if (leaderEpoch < this.#leaderEpoch) return false;
    assert(leaderEpoch > this.#leaderEpoch || leader === this.#leaderId, `${this.name} has two leaders in epoch ${leaderEpoch}`);
    this.#addingReplicas = registration.addingReplicas.length === 0 ? noReplicas : registration.addingReplicas;
    if (registration.eligibleLeaderReplicas.length + registration.lastKnownElr.length === 0)
      this.#epochWithoutEligible = registration.partitionEpoch;
    this.#isLeaving = registration.removingReplicas.includes(this.#node.nodeId);
    if (leader === this.#node.nodeId) this.#lead(registration);
    else if (hasChanged) this.#follow(leader, leaderEpoch);
    if (!this.isLeader) this.#sync.update(this.log, registration);
    return hasChanged;
  }

  /** Returns NONE, or the error for a request that was made with this leader epoch; -1 is always accepted (KIP-320). */
  checkLeaderEpoch(known: number): ErrorCode {
    if (known === -1 || known === this.#leaderEpoch) return ErrorCode.NONE;
    return known < this.#leaderEpoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
  }

  /** Whether earlier leaders may have committed more than this one knows yet (KIP-207). */
  get isHighWatermarkBehind(): boolean {
    return this.isLeader && this.log.highWatermark < this.#epochStartOffset;
  }

  /** Whether an in-sync follower has stopped fetching. It may lead by now, without this broker knowing. */
  get mayBeDeposed(): boolean {
    const replicas = this.#replicas;
    const sinceMs = this.#node.clock.monotonic() - SILENT_FOLLOWER_MS;
    return replicas !== null && replicas.isr.some((id) => (replicas.follower(id)?.lastFetchMs ?? Infinity) < Math.max(0, sinceMs));
  }

  /** Whether fewer replicas are in sync than min.insync.replicas, or than there are replicas if that is less. */
  get isUnderMinIsr(): boolean {
    return this.#replicas !== null && this.#replicas.inSyncCount < this.#minIsr(this.#replicas);
  }

  get isAtMinIsr(): boolean {
    return this.#replicas !== null && this.#replicas.inSyncCount === this.#minIsr(this.#replicas);
  }

  /** Whether followers need each high watermark at once: one is about to lead, or could commit nothing if this leader failed. */
  get isHighWatermarkUrgent(): boolean {
    const replicas = this.#replicas;
    return replicas === null || replicas.inSyncCount <= this.#minIsr(replicas) || this.writes.isHandingOver;
  }

  /** See `WriteFacts`. */
  get followersOffset(): number {
    const replicas = this.#replicas;
    if (replicas === null) return Infinity;
    const inSync = replicas.highWatermark(Infinity);
    return replicas.inSyncCount < replicas.count ? Math.min(inSync, this.#lowestJoining(replicas)) : inSync;
  }

  /** Whether a reassignment adds a replica on this broker. */
  isAdding(brokerId: number): boolean {
    return this.#addingReplicas.includes(brokerId);
  }

  /** Whether this leader has a replica that is not in sync. */
  get isUnderReplicated(): boolean {
    return this.#replicas !== null && this.#replicas.inSyncCount < this.#replicas.count;
  }

  /** See `Log.checkAhead`. */
  checkAhead(batch: Uint8Array, now: number): CheckedBatch | Promise<CheckedBatch> | null {
    return this.log.checkAhead(batch, { leaderEpoch: this.#leaderEpoch, origin: 'client', now });
  }

  /** Appends as the leader; clients use `writes.append`. Returns KAFKA_STORAGE_ERROR if the log directory failed or is full. */
  append(
    batch: Uint8Array,
    origin: AppendOptions['origin'],
    now: number,
    more?: Pick<AppendOptions, 'checked' | 'onStored'>,
  ): AppendResult {
    if (this.isOffline) return failedLog;
    if (origin === 'client' && this.health === 'cannotRead' && this.#resignation.isUnderWay(this.#node.clock.monotonic())) return resigning;
    const result = this.log.append(batch, {
      leaderEpoch: this.#leaderEpoch,
      origin,
      now,
      isReplicated: this.#replicas !== null && this.#replicas.inSyncCount > 1,
      checked: more?.checked,
      onStored: more?.onStored,
    });
    if (result.errorCode === ErrorCode.KAFKA_STORAGE_ERROR) this.#removeUnfit();
    return result;
  }

  /** The first offset that this leader or a follower on an active broker still has. */
  get lowWatermark(): number {
    const followers = (this.#replicas?.all ?? []).filter((id) => id !== this.#node.nodeId && this.#node.activeBrokerEpoch(id) !== null);
    return Math.min(this.log.logStartOffset, ...followers.map((id) => this.#replicas?.follower(id)?.logStartOffset ?? -1));
  }

  /** Runs when no replica has records before `offset`; with an error code if this node stops leading. */
  whenDeleted(offset: number, run: (errorCode: number) => void): void {
    if (!this.isLeader) run(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    else if (this.lowWatermark >= offset) run(ErrorCode.NONE);
    else this.#deletedWaiters.add(offset, run);
  }

  watchData(waiter: DataWaiter): void {
    this.#dataWaiters.add(waiter);
  }

  unwatchData(waiter: DataWaiter): void {
    this.#dataWaiters.delete(waiter);
  }

  notifyData(change?: DataChange): void {
    for (const waiter of this.#dataWaiters) waiter.moreData(change);
  }

  /** Whether a fetch comes from before the restart of its broker. The records that it reports may have been lost since (KIP-903). */
  isFormerProcess(replicaId: number, brokerEpoch: number): boolean {
    return brokerEpoch !== -1 && brokerEpoch < (this.#node.activeBrokerEpoch(replicaId) ?? -1);
  }

  /** Whether a follower may continue at its offset, or has missed something that compaction has removed since. */
  admitCopy(
    { id, brokerEpoch }: { id: number; brokerEpoch: number },
    from: { fetchOffset: number; lastFetchedEpoch: number },
  ): CopyVerdict {
    const { log } = this;
    if (!log.config.cleanupCompact && log.removals.copies.purgedOffset === 0) return 'continue';
    if (this.#replicas?.follower(id) === undefined || this.isFormerProcess(id, brokerEpoch)) return 'continue';
    const { fetchOffset: offset, lastFetchedEpoch } = from;
    // Only committed records are purged, and a replica that may become the leader at any moment must keep its log.
    const isInSync = offset >= log.highWatermark && this.#replicas.isr.includes(id);
    return this.#copies.admit(log, { id, brokerEpoch, offset, isExempt: offset === 0 || lastFetchedEpoch < 0 || isInSync });
  }

  /** Call it for each response with records. @param followerId null for a consumer */
  noteSent(followerId: number | null, offset: number, bytes: number): void {
    const follower = followerId === null ? undefined : this.#replicas?.follower(followerId);
    // A follower refuses a whole response. A consumer stops at the damaged batch, and several consumers often read the same offset.
    const suspected = follower === undefined ? Math.min(bytes, MAX_SUSPECTED_BYTES) : bytes;
    if ((follower?.sentOffset ?? this.#sentOffset) === offset) this.#node.repairs?.suspect(this, offset, suspected);
    if (follower === undefined) this.#sentOffset = offset;
    else follower.sentOffset = offset;
  }

  /** See `LogDamage.checkAt`. A failed read takes the log offline. */
  checkForDamage(offset: number, bytes: number): void {
    const { log } = this;
    try {
      if (!log.isClosed && !this.isOffline && offset >= log.localLogStartOffset) log.damage.checkAt(offset, bytes);
    } catch (error) {
      log.fail(error);
    }
  }

  /** Whether a part of this damaged range has no intact copy. */
  hasLost({ firstOffset, endOffset }: OffsetRange): boolean {
    return this.lostOffsets.some((lost) => lost.firstOffset < endOffset && firstOffset < lost.endOffset);
  }

  /** Whether this offset is damaged, and a repair may still copy it from another replica or move the start of the log past it. */
  mayRepair(offset: number): boolean {
    const range = this.log.damage.ranges.find(({ endOffset }) => offset < endOffset);
    if (range === undefined || this.hasLost(range)) return false;
    return this.#replicas?.all.length !== 1 || range.isOnlyEpoch === true || offset < this.log.damage.firstPresentOffset;
  }

  /** A repair reads with several requests, and must get the tombstone of each value that it has got. */
  holdForRepair(): void {
    const { clock } = this.#node;
    const untilMs = clock.monotonic() + REPAIR_HOLD_MS;
    this.#repairHold?.close();
    this.#repairHold = this.log.removals.copies.open(() => clock.monotonic() < untilMs);
    this.#repairHold.advance(0, true);
  }

  /** Records the progress of a follower that fetches from `fetchOffset`. Returns an error code. */
  recordFetch(replicaId: number, brokerEpoch: number, fetchOffset: number, logStartOffset: number, health: ReplicaHealth = 'fit'): number {
    assert(fetchOffset <= this.log.logEndOffset, 'a follower counts as having records that its leader lacks');
    const replicas = this.#replicas;
    const now = this.#node.clock.monotonic();
    if (replicas === null || this.isFormerProcess(replicaId, brokerEpoch)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (!replicas.recordFetch(replicaId, brokerEpoch, fetchOffset, logStartOffset, this.log.logEndOffset, now)) {
      return ErrorCode.UNKNOWN_LEADER_EPOCH;
    }
    replicas.recordHealth(replicaId, health);
    this.writes.advance();
    if (!this.#deletedWaiters.isEmpty) this.#deletedWaiters.reached(this.lowWatermark);
    const isr = replicas.withJoining(replicaId, this.log.highWatermark, this.#epochStartOffset);
    if (isr !== null && this.#isEligible(replicaId, brokerEpoch) && this.#mayJoin(isr, fetchOffset)) this.#requestIsr(replicas, isr);
    const isFit = this.health === 'fit';
    if (isFit) this.#resignation.reset();
    // A report of another replica may have made an unfit one dispensable.
    if (replicas.hasUnfitFollower || !isFit) this.#removeUnfit();
    return ErrorCode.NONE;
  }

  /**
   * Removes followers that lag for too long from the in-sync set. Call this every half of replica.lag.time.max.ms. After a failure of this log
   * the followers stay: they may have more than it, and one of them must lead as soon as the controller knows.
   */
  dropLaggingReplicas(): void {
    if (this.isOffline) return;
    const isr = this.#replicas?.withoutLagging(this.log.logEndOffset, this.#node.maxLagMs, this.#node.clock.monotonic()) ?? null;
    if (isr !== null) this.#requestIsr(this.#replicas!, isr);
    this.stopWaitingForAbsent();
  }

  /** Completes what waits only for followers that were fenced or have stopped before they joined the in-sync set. */
  stopWaitingForAbsent(): void {
    if ((this.isUnderReplicated || this.writes.hasWaitingWrites) && !this.isOffline) this.writes.advance();
    if (this.isLeader && !this.#deletedWaiters.isEmpty) this.#deletedWaiters.reached(this.lowWatermark);
  }

  /** Whether this leader still waits for the result of the change. The metadata can be faster than the response. */
  isWaitingFor({ leaderEpoch, partitionEpoch }: IsrChange): boolean {
    const replicas = this.#replicas;
    return (
      replicas !== null && leaderEpoch === this.#leaderEpoch && replicas.hasPendingChange && replicas.partitionEpoch === partitionEpoch
    );
  }

  /**
   * The controller changed the in-sync set as requested. A replica that left it is waited for until the metadata say the same. They also have
   * the min.insync.replicas with which the controller decided whether that replica may still become the leader (KIP-966).
   */
  isrChanged(change: IsrChange, changed: Omit<ReplicaAssignment, 'replicas'>): void {
    if (!this.isWaitingFor(change)) return;
    const replicas = this.#replicas!;
    if (!replicas.isr.every((id) => changed.isr.includes(id))) return;
    replicas.abandonRequest();
    replicas.update({ ...changed, replicas: replicas.all }, this.#node.clock.monotonic());
    this.#sync.update(this.log, replicas);
    this.writes.advance();
  }

  /** The controller did not change the in-sync set, and will not do so later. */
  isrRefused(change: IsrChange): void {
    if (!this.isWaitingFor(change)) return;
    this.#replicas!.abandonRequest();
    this.#sync.update(this.log, this.#replicas!);
    this.#resignation.end();
    this.writes.advance();
  }

  /** Appends records as the leader has them. Returns an error code. @param onStored as in `Log.appendAsFollower` */
  appendAsFollower(records: Uint8Array, leaderHighWatermark: number, leaderLogStartOffset: number, onStored?: () => void): number {
    const { log } = this;
    if (this.isOffline) return ErrorCode.KAFKA_STORAGE_ERROR;
    if (this.isLeader) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const errorCode = records.length === 0 ? ErrorCode.NONE : log.appendAsFollower(records, this.#leaderEpoch, onStored).errorCode;
    // A follower with a full disk must still follow the start of the leader's log, because that frees room.
    if (errorCode !== ErrorCode.NONE && (errorCode !== ErrorCode.KAFKA_STORAGE_ERROR || this.isOffline)) return errorCode;
    if (log.updateHighWatermark(Math.min(leaderHighWatermark, log.logEndOffset))) this.notifyData();
    if (leaderLogStartOffset > log.logStartOffset) log.deleteRecordsBefore(Math.min(leaderLogStartOffset, log.highWatermark));
    return errorCode;
  }

  /** The end of the records that this replica would keep after a restart. */
  get storedOffset(): number {
    return storedOffset(this.#log, this.#sync.isRequired);
  }

  /** Resolves when this replica would keep its records after a restart. Only then may its leader count on them. */
  whenStored(): Promise<void> {
    const { log } = this;
    const end = log.logEndOffset;
    return this.#sync.isRequired || log.config.flushMessages === 1 ? log.durability.whenDurable(end) : log.whenWritten(end);
  }

  /** Truncates this log to its common part with the leader's, whose records of `epoch` end at `endOffset` (KIP-101, KIP-279). */
  truncateToEpoch(epoch: number, endOffset: number): void {
    const own = this.log.endOffsetForEpoch(epoch);
    this.truncateTo(own.endOffset < 0 ? endOffset : Math.min(own.endOffset, endOffset));
  }

  truncateTo(offset: number): void {
    if (!this.isLeader) this.log.truncateTo(offset);
  }

  /** This log ends before the first offset that the leader still has, so it continues there without its records. */
  restartAt(offset: number): void {
    if (!this.isLeader) this.log.truncateFullyAndStartAt(offset);
  }

  /** The replica leaves this node. Fails all waiting requests. */
  close(): void {
    this.#isClosed = true;
    this.#unwatchLog();
    this.#replicas = null;
    this.#failWaiters();
  }

  /** The controller replaces a leaving leader in the same step in which the last new replica joins the in-sync set. */
  #mayJoin(isr: readonly number[], fetchOffset: number): boolean {
    const endsLeadership = this.#isLeaving && this.#addingReplicas.every((id) => isr.includes(id));
    if (endsLeadership && !this.writes.prepareHandover(HANDOVER_HOLD_MS)) return false;
    if (this.writes.isBehindHandover(fetchOffset)) return false;
    return !endsLeadership || this.writes.sealHandover(HANDOVER_SEAL_MS);
  }

  #lowestJoining(replicas: InSyncReplicas): number {
    const { clock, maxLagMs } = this.#node;
    return replicas.lowestJoining(maxLagMs, clock.monotonic(), (id, brokerEpoch) => this.#isEligible(id, brokerEpoch));
  }

  /** Whether this follower is healthy enough for the in-sync set, and the controller would accept it there (KIP-841, KIP-903). */
  #isEligible(replicaId: number, brokerEpoch: number): boolean {
    const replicas = this.#replicas!;
    if (replicas.isDispensable(replicaId, this.health, this.#minIsr(replicas))) return false;
    const activeEpoch = this.#node.activeBrokerEpoch(replicaId);
    return activeEpoch !== null && (brokerEpoch === -1 || brokerEpoch === activeEpoch);
  }

  #lead(registration: PartitionRegistration): void {
    const now = this.#node.clock.monotonic();
    const isNewEpoch = registration.leaderEpoch !== this.#leaderEpoch;
    assert(registration.isr.includes(this.#node.nodeId), `the leader of ${this.name} is not in sync`);
    if (this.#replicas === null || isNewEpoch) {
      // Another broker may have led in between.
      if (registration.leaderEpoch > this.#leaderEpoch + 1) this.#copies.clear();
      this.#leaderId = registration.leader;
      this.#leaderEpoch = registration.leaderEpoch;
      this.#epochStartOffset = this.log.logEndOffset;
      this.log.assignEpochStart(registration.leaderEpoch, this.log.logEndOffset);
      this.#replicas = new InSyncReplicas(this.#node.nodeId, registration, now);
      // After a crash the last records may not be flushed, and no append may follow that would flush them.
      if (this.log.config.flushMessages === 1 && this.log.durableOffset < this.log.logEndOffset) this.log.flush().catch(() => {});
    } else this.#replicas.update(registration, now);
    this.#sync.update(this.log, this.#replicas);
    this.writes.advance();
  }

  #follow(leaderId: number, leaderEpoch: number): void {
    this.#replicas = null;
    this.#copies.clear();
    this.#resignation.reset();
    this.#leaderId = leaderId;
    this.#leaderEpoch = leaderEpoch;
    this.#failWaiters();
  }

  #failWaiters(): void {
    this.writes.reset();
    this.#deletedWaiters.fail(-1, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    this.notifyData();
  }

  #onDamageFound(): void {
    this.#node.repairs?.add(this);
    this.#removeUnfit();
  }

  /** Takes dispensable replicas out of the in-sync set. The followers go first, so that the controller cannot elect one of them. */
  #removeUnfit(): void {
    const replicas = this.#replicas;
    if (replicas === null || this.isOffline || replicas.hasPendingChange) return;
    const minIsr = this.#minIsr(replicas);
    const isr = replicas.withoutUnfit(this.health, minIsr);
    if (isr !== null) this.#requestIsr(replicas, isr);
    else if (replicas.isDispensable(this.#node.nodeId, this.health, minIsr)) this.#resign(replicas);
  }

  /** Leaves the in-sync set as soon as the others have all acknowledged records. The controller then elects one of them. */
  #resign(replicas: InSyncReplicas): void {
    const { clock, nodeId } = this.#node;
    const now = clock.monotonic();
    const resignation = this.#resignation;
    resignation.beginIfDue(now, this.health);
    if (!resignation.isUnderWay(now) || this.log.highWatermark < storedOffset(this.#log, false)) return;
    const others = replicas.isr.filter((id) => id !== nodeId);
    if (others.some((id) => (replicas.follower(id)?.lastFetchMs ?? -1) <= resignation.beganMs)) return;
    resignation.noteRequested(now);
    this.#requestIsr(replicas, others);
  }

  #requestIsr(replicas: InSyncReplicas, isr: readonly number[]): void {
    replicas.request(isr);
    const change: IsrChange = {
      partition: this,
      isr: isr.map((brokerId) => ({ brokerId, brokerEpoch: replicas.follower(brokerId)?.brokerEpoch ?? -1 })),
      leaderEpoch: this.#leaderEpoch,
      partitionEpoch: replicas.partitionEpoch,
    };
    this.#sync.update(this.log, replicas);
    // A leader that leaves the in-sync set may be unable to sync. Its successor syncs when it is elected.
    const synced = isr.includes(this.#node.nodeId) ? this.#sync.beforeChange(this.log, replicas.isr) : null;
    if (synced === null) return this.#node.requestIsr(change);
    synced.then(
      () => this.isWaitingFor(change) && this.#node.requestIsr(change),
      () => this.isrRefused(change),
    );
  }

  /**
   * The replicas that a reassignment adds do not raise the limit, or a partition with one replica would take no writes while it is copied.
   * The controller does count them, and so expects a replica that it has made eligible to have every committed record (KIP-966).
   */
  #minIsr(replicas: InSyncReplicas): number {
    const added = this.#epochWithoutEligible === replicas.partitionEpoch ? this.#addingReplicas.length : 0;
    return Math.min(this.log.config.minInSyncReplicas, replicas.count - added);
  }

  #written(): void {
    if (this.#isClosed || this.#replicas === null) return;
    this.writes.advance();
    // Followers read up to the end of the log, not only what is committed.
    if (this.#replicas.count > 1) this.notifyData('written');
  }

  /** Producers get the error at once. Coordinators wait for room: an error would close them, and their requests have a time-out. */
  #onDiskFull(): void {
    this.#removeUnfit();
    if (!isInternalTopic(this.topic)) this.writes.failAfter(storedOffset(this.#log, false));
  }

  /** The high watermark of a failed log does not move any more, also not over records that were written but never flushed. */
  #onLogFailed(): void {
    this.writes.advance();
    this.writes.failAfter(-1);
  }
}

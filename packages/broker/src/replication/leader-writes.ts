/**
 * The writes of a partition's leader, from their admission to their acknowledgement. Its invariants:
 *
 * - A write is acknowledged, and the high watermark rises, only up to the result of `acknowledgeableOffset`.
 * - Each waiter is called once: when its offset is reached, when the log cannot store it, or when the leadership ends.
 * - A handover is ready only when every possible successor has all writes that were acknowledged, or that wait only for this disk.
 */
import { ErrorCode } from '@millrace/protocol/internal';
import { type AppendOptions, type AppendResult, OffsetWaiters, refused } from '@millrace/storage';
import { acknowledgeableOffset, storedOffset, type WriteFacts } from './acknowledgement-rule.js';
import type { GateState, HandoverGate } from './handover-gate.js';
import type { Partition } from './partition.js';
import type { UnreplicatedSync } from './unreplicated-sync.js';

export const ACKS_ALL = -1;

type LedPartition = Pick<
  Partition,
  'name' | 'log' | 'replicas' | 'isOffline' | 'isUnderMinIsr' | 'isHighWatermarkUrgent' | 'followersOffset' | 'append' | 'notifyData'
>;
type Waiter = (errorCode: number) => void;

export class LeaderWrites {
  readonly #partition: LedPartition;
  readonly #gate: HandoverGate;
  readonly #sync: UnreplicatedSync;
  /** The waiters of each `WriteKind`. */
  readonly #all = new OffsetWaiters<number>(ErrorCode.NONE);
  readonly #passed = new OffsetWaiters<number>(ErrorCode.NONE);
  readonly #held = new OffsetWaiters<number>(ErrorCode.NONE);
  /** The end of the writes that were acknowledged with acks=1, or that have passed the gate. */
  #promisedOffset = 0;

  constructor(partition: LedPartition, gate: HandoverGate, sync: UnreplicatedSync) {
    this.#partition = partition;
    this.#gate = gate;
    this.#sync = sync;
  }

  /** Whether writes with acks=1 wait for the disk or for the followers. */
  get hasWaitingWrites(): boolean {
    return !this.#held.isEmpty || !this.#passed.isEmpty;
  }

  /** Whether the followers must keep up with every write, because one of them may be about to lead. */
  get isHandingOver(): boolean {
    return this.#gateState() !== 'open';
  }

  /** Appends the batch of a client, unless the leader could not acknowledge it as `acks` requires. */
  append(batch: Uint8Array, acks: number, now: number, more?: Pick<AppendOptions, 'checked' | 'onStored'>): AppendResult {
    const partition = this.#partition;
    if (acks === ACKS_ALL && partition.isUnderMinIsr)
      return refused(ErrorCode.NOT_ENOUGH_REPLICAS, `${partition.name} has fewer in-sync replicas than min.insync.replicas.`);
    // With acks=0 nobody would retry.
    if (acks !== 0 && this.#gate.isSealed())
      return refused(ErrorCode.NOT_LEADER_OR_FOLLOWER, `${partition.name} is moving to another leader.`);
    return partition.append(batch, 'client', now, more);
  }

  /** Calls `run` when the high watermark reaches `offset`, now if it already has; with an error code if it never will while this node leads. */
  whenCommitted(offset: number, run: Waiter): void {
    const partition = this.#partition;
    if (partition.replicas === null) run(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    else if (partition.log.highWatermark >= offset) run(ErrorCode.NONE);
    else if (partition.isOffline) run(ErrorCode.KAFKA_STORAGE_ERROR);
    else this.#all.add(offset, run);
  }

  cancelWhenCommitted(run: Waiter): void {
    this.#all.remove(run);
  }

  /** Like `whenCommitted`, for a write with acks=1. */
  whenWritten(offset: number, run: Waiter): void {
    const partition = this.#partition;
    if (partition.replicas === null) return run(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const facts = this.#facts(this.#gateState());
    if (facts.gate !== 'open' && !partition.isOffline) {
      this.#held.add(offset, run);
      return this.#acknowledgeWritten(facts);
    }
    this.#promisedOffset = Math.max(this.#promisedOffset, offset);
    if (acknowledgeableOffset('passed', facts)! >= offset) run(ErrorCode.NONE);
    else if (partition.isOffline) run(ErrorCode.KAFKA_STORAGE_ERROR);
    else this.#passed.add(offset, run);
  }

  /** Acknowledges what the rule allows, and raises the high watermark. Call it whenever one of the rule's facts may have changed. */
  advance(): void {
    const partition = this.#partition;
    if (partition.replicas === null) return;
    const { hasWaitingWrites } = this;
    // The gate applies only to acks=1, and its state can cost a read of the clock.
    const facts = this.#facts(hasWaitingWrites ? this.#gateState() : 'open');
    if (hasWaitingWrites) this.#acknowledgeWritten(facts);
    const committed = acknowledgeableOffset('all', facts);
    const { log } = partition;
    if (committed === null || !log.updateHighWatermark(committed)) return;
    this.#all.reached(log.highWatermark);
    partition.notifyData('committed');
  }

  /** Makes acks=1 wait for the followers for `holdMs`. Returns whether every in-sync replica has all acknowledged records. */
  prepareHandover(holdMs: number): boolean {
    const partition = this.#partition;
    const { replicas, log } = partition;
    // A follower may get to lead while its broker shuts down.
    const wasUrgent = partition.isHighWatermarkUrgent;
    this.#gate.close(holdMs);
    if (!wasUrgent) partition.notifyData();
    if (replicas === null || partition.isOffline) return true;
    return Math.max(log.highWatermark, replicas.highWatermark(Infinity)) >= this.#owedOffset();
  }

  /** Refuses new writes of clients for `sealMs`. Returns whether the earlier ones have their responses, or the seal has ended. */
  sealHandover(sealMs: number): boolean {
    const partition = this.#partition;
    const gate = this.#gate;
    gate.seal(sealMs, partition.log.logEndOffset);
    if (partition.replicas === null || partition.isOffline || !gate.isSealed()) return true;
    return !this.hasWaitingWrites && (partition.isUnderMinIsr || partition.log.highWatermark >= gate.sealedOffset);
  }

  /** Whether a follower at this offset must stay out of the in-sync set, because a handover could elect it without acknowledged records. */
  isBehindHandover(fetchOffset: number): boolean {
    return this.#gate.state(false) !== 'open' && fetchOffset < this.#owedOffset();
  }

  /** The log cannot store the records after `offset`; -1 fails all waiters. */
  failAfter(offset: number): void {
    this.#fail(offset, ErrorCode.KAFKA_STORAGE_ERROR);
  }

  /** This replica has stopped leading. */
  reset(): void {
    this.#promisedOffset = 0;
    this.#gate.reset();
    this.#fail(-1, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  #fail(beyond: number, errorCode: number): void {
    for (const waiters of [this.#all, this.#passed, this.#held]) waiters.fail(beyond, errorCode);
  }

  #acknowledgeWritten(facts: WriteFacts): void {
    this.#passed.reached(acknowledgeableOffset('passed', facts)!);
    if (this.#held.isEmpty) return;
    const offset = acknowledgeableOffset('held', facts)!;
    this.#promisedOffset = Math.max(this.#promisedOffset, offset);
    this.#held.reached(offset);
  }

  /** What a successor must have. Writes that a full disk has failed were never acknowledged, and no follower can read them. */
  #owedOffset(): number {
    return Math.min(this.#promisedOffset, this.#passed.isEmpty ? storedOffset(this.#partition.log, false) : Infinity);
  }

  #gateState(): GateState {
    return this.#gate.state(this.#partition.replicas?.hasPendingChange === true);
  }

  #facts(gate: GateState): WriteFacts {
    const { log, followersOffset, isUnderMinIsr } = this.#partition;
    return { log, isSyncRequired: this.#sync.isRequired, followersOffset, isUnderMinIsr, gate };
  }
}

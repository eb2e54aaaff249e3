/**
 * Offsets that a handler commits, directly or in a transaction, belong to the assignment under which its records were fetched. They wait
 * for a rebalance while the member keeps the partition, and are fenced once it is lost. The broker alone cannot do that: a member that has
 * joined again has a valid generation, whichever partitions it had before.
 */
import { partitionKey, partitionText, type Committer, type NetworkClient, type OffsetToCommit } from '@millrace/network-client';
import type { ChangeSignal } from '@millrace/network-client';
import { sleep } from '@millrace/platform/waiting';
import { warn } from '@millrace/platform/warnings';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { Assignment } from '../assignment.js';
import type { Commits } from '../commits.js';
import type { ConsumerSettings } from '../consumer-options.js';
import type { GroupMembership } from '../group/group-membership.js';
import type { PartitionState } from '../partition-state.js';
import { LONGEST_SLEEP_MS } from '../poller.js';
import { currentOffsets, isMissing, isRecreated, isUnknownTopic } from '../topic-ids.js';
import { HandlerCalls } from './handler-calls.js';

/** The records of one partition that a handler has got. A partition that is assigned again has another `state`. */
export interface HandlerCall {
  readonly state: PartitionState;
  /** The member when the records were polled. */
  readonly member: Committer;
  readonly isAbandoned: boolean;
  readonly hasTimedOut?: boolean;
}

/** Stands for an attempt that has timed out. No group knows its member, so the broker refuses offsets that bypass the consumer. */
export function timedOutCall({ state, member }: HandlerCall): HandlerCall {
  return { state, member: { ...member, memberId: 'timed-out', groupInstanceId: null }, isAbandoned: true, hasTimedOut: true };
}

/** Sends offsets as the current member, and again as its successor if a rebalance came in between. */
export type AsMember = (send: SendOffsets) => Promise<void>;
type SendOffsets = (member: Committer, withTopicIds?: readonly OffsetToCommit[]) => Promise<void>;

export interface HandlerOffsetsParts {
  readonly client: NetworkClient;
  readonly settings: ConsumerSettings;
  readonly assigned: Assignment;
  readonly changed: ChangeSignal;
  readonly commits: Commits;
  membership(): GroupMembership | null;
}

const generationCodes: ReadonlySet<number> = new Set([
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.STALE_MEMBER_EPOCH,
]);

export class HandlerOffsets {
  readonly calls: HandlerCalls<HandlerCall>;
  readonly #parts: HandlerOffsetsParts;
  /** A commit that has waited sends these in place of its own, or it would undo the commits that have overtaken it. */
  readonly #latest = new WeakMap<PartitionState, OffsetToCommit>();

  constructor(parts: HandlerOffsetsParts) {
    this.#parts = parts;
    this.calls = new HandlerCalls(parts.client.platform.timers);
  }

  /** Another call may be processing the same records, here or in another member. */
  isLost({ state, isAbandoned }: HandlerCall): boolean {
    return isAbandoned || !state.isAssigned || this.#parts.membership()?.isLost === true;
  }

  /** The offsets of a deleted topic can never be committed, so a retry would be in vain. */
  isTopicGone({ state }: HandlerCall, error: unknown): boolean {
    const { view } = this.#parts.client.metadata;
    return isUnknownTopic(error) && (isMissing(view, state.topic) || isRecreated(view, state.topic, state.topicId));
  }

  /** Without a call, this is an ordinary commit. */
  commit(call: HandlerCall | undefined, offsets: readonly OffsetToCommit[], signal?: AbortSignal): Promise<void> {
    const { assigned, commits } = this.#parts;
    if (call !== undefined && this.isLost(call)) return Promise.reject(fenced(call));
    const states = offsets.map(({ topic, partition }) => assigned.get(partitionKey(topic, partition)));
    for (const [index, state] of states.entries()) {
      if (state === undefined) continue;
      this.#latest.set(state, offsets[index]!);
      state.ownCommit = offsets[index]!.offset;
    }
    if (call === undefined) {
      this.#warnOfLostCalls(offsets);
      return commits.commit(offsets, signal);
    }
    const afterWait = (): OffsetToCommit[] =>
      states.flatMap((state, index) => {
        if (state === undefined) return offsets[index]!;
        return state.isAssigned ? this.#latest.get(state)! : [];
      });
    return this.#whileAssigned(call, signal, (hasWaited) => commits.commit(hasWaited ? afterWait() : offsets, signal));
  }

  /** Null if the offsets do not come from a handler. */
  asMember(offsets: readonly OffsetToCommit[], caller: HandlerCall | undefined = this.calls.current): AsMember | null {
    const isOf = ({ state }: HandlerCall): boolean =>
      offsets.some(({ topic, partition }) => topic === state.topic && partition === state.partition);
    // A queue in the application can lose the context. The offsets may then be those of a lost call, and a duplicate cannot be undone.
    const suspect = caller !== undefined && isOf(caller) ? undefined : this.calls.running.find((one) => isOf(one) && this.isLost(one));
    const call = suspect ?? caller;
    if (call === undefined) return null;
    const identified = this.#parts.commits.identify(offsets);
    return (send) => this.#whileAssigned(call, undefined, () => this.#sendAsMember(send, identified));
  }

  /** In a browser, or behind a queue, the caller is not known. It can as well be a rebalance listener, so its commit must not be rejected. */
  #warnOfLostCalls(offsets: readonly OffsetToCommit[]): void {
    for (const call of this.calls.running) {
      const { state } = call;
      if (!this.isLost(call)) continue;
      if (!offsets.some(({ topic, partition }) => topic === state.topic && partition === state.partition)) continue;
      warn(
        this.#parts.client.platform.logger,
        'MLR_UNFENCED_COMMIT',
        `a commit for ${partitionText(state)} is not fenced, although it may come from a handler that has lost this partition. Let run commit the offsets`,
        { oncePer: call },
      );
    }
  }

  async #sendAsMember(send: SendOffsets, offsets: readonly OffsetToCommit[]): Promise<void> {
    const { metadata } = this.#parts.client;
    const member = this.#parts.commits.committer;
    const current = currentOffsets(metadata.view, offsets);
    if (current.length < offsets.length || offsets.some(({ topic }) => isMissing(metadata.view, topic)))
      throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'the offsets are not committed: their topic was deleted');
    try {
      await send(member, current);
    } catch (error) {
      if (isUnknownTopic(error)) await metadata.refresh().catch(() => {}); // the caller gets the first error
      if (error instanceof KafkaError && generationCodes.has(error.code)) await this.#onRefused(error.code, member);
      throw error;
    }
  }

  /** The producer has sent the request, so the membership has not seen its error. */
  async #onRefused(errorCode: number, member: Committer): Promise<void> {
    const membership = this.#parts.membership();
    if (membership === null || membership.isJoining || membership.generation !== member.generation) return;
    // In a transaction, brokers report a stale member epoch as ILLEGAL_GENERATION.
    const isEpoch = errorCode === ErrorCode.ILLEGAL_GENERATION && this.#parts.settings.groupProtocol === 'consumer';
    await membership.onOffsetError(isEpoch ? ErrorCode.STALE_MEMBER_EPOCH : errorCode, member);
  }

  /** The first attempt begins in the same turn, so commits that nobody awaits keep their order. */
  async #whileAssigned(call: HandlerCall, signal: AbortSignal | undefined, attempt: (hasWaited: boolean) => Promise<void>): Promise<void> {
    const { client, settings, commits, changed } = this.#parts;
    const { clock, timers } = client.platform;
    let deadlineMs = Infinity;
    for (let hasWaited = false; ; hasWaited = true) {
      signal?.throwIfAborted();
      if (this.isLost(call)) throw fenced(call);
      if (commits.mustWait && !client.isClosed) {
        await changed.wait(LONGEST_SLEEP_MS, signal);
        continue;
      }
      try {
        return await attempt(hasWaited);
      } catch (error) {
        deadlineMs = Math.min(deadlineMs, clock.monotonic() + settings.defaultApiTimeoutMs);
        const isRebalance = error instanceof KafkaError && generationCodes.has(error.code) && this.#parts.membership() !== null;
        if (!isRebalance || this.isLost(call) || client.isClosed || clock.monotonic() >= deadlineMs) throw error;
        await sleep(timers, client.settings.retryBackoffMs);
      }
    }
  }
}

function fenced({ state, hasTimedOut }: HandlerCall): KafkaError {
  const reason =
    hasTimedOut === true
      ? `this call of the handler for ${partitionText(state)} has outlasted handlerTimeoutMs`
      : `this consumer gave up ${partitionText(state)} while the handler was running`;
  return new KafkaError(ErrorCode.ILLEGAL_GENERATION, `the offsets are not committed: ${reason}`);
}

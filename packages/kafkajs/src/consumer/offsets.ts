/** When and what kafkajs commits. The runner of our consumer knows how far the handlers have got, and its queue sends the commits. */
import type { ConsumerCore, PartitionState } from '@millrace/consumer/internal';
import { byTopic, type Committer, partitionKey } from '@millrace/network-client';
import type { Clock, Platform, Timer, Timers } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import { checkList, checkName, checkText, offsetNumber, wholeNumber } from '../arguments.js';
import type { Events } from '../events.js';
import { causesOf, protocolError, translateError } from '../translate-error.js';
import type { Offsets, TopicOffsets } from '../types/cluster.js';

export interface NumberedOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly metadata?: string | undefined;
}

interface LastCommit {
  /** The last commit, or where this member began. */
  offset: number;
  /** False while the group may have no offset, and would begin at the end again after a crash. */
  isStored: boolean;
  /** A partition is not committed until a handler, a seek or `commitStarts` has touched it. */
  isBegun: boolean;
  /** The position after the last batch, or at the last call of `takeMoves`. */
  seen: number;
}

export interface CommitRules {
  readonly isAutomatic: boolean;
  readonly intervalMs: number | null;
  readonly threshold: number | null;
}

const rebalanceCodes: ReadonlySet<unknown> = new Set([
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.FENCED_MEMBER_EPOCH,
]);

/** The longest time for which a finished batch waits for the handlers of the other batches of its response. */
const LONGEST_DEFERRAL_MS = 100;

export class CommitPolicy {
  /** Gets the failure of a deferred commit. The next automatic commit includes its offsets. */
  onDeferredFailure: (error: Error) => void = () => {};
  /** The partitions whose last seek is neither committed nor has reached a handler. */
  readonly sought: Set<PartitionState> = new Set();
  readonly #last = new WeakMap<PartitionState, LastCommit>();
  readonly #rules: CommitRules;
  readonly #groupId: string;
  readonly #core: ConsumerCore;
  readonly #events: Events;
  readonly #clock: Clock;
  readonly #timers: Timers;
  #lastCommitMs: number;
  /** The ends of the finished batches that wait for the commit of a later batch, by the keys of their partitions. */
  #deferred: { readonly ends: Map<string, number>; readonly timer: Timer } | null = null;

  constructor(groupId: string, rules: CommitRules, core: ConsumerCore, events: Events, { clock, timers }: Platform) {
    this.#groupId = groupId;
    this.#rules = rules;
    this.#core = core;
    this.#events = events;
    this.#clock = clock;
    this.#timers = timers;
    this.#lastCommitMs = clock.monotonic();
  }

  /** Whether the interval or the threshold is reached. */
  get isDue(): boolean {
    const { intervalMs, threshold } = this.#rules;
    if (intervalMs !== null && this.#clock.monotonic() - this.#lastCommitMs >= intervalMs) return true;
    if (threshold === null) return false;
    let count = 0;
    this.#eachResolved((_, offset, last) => (count += Math.abs(offset - last.offset)));
    return count >= threshold;
  }

  /** Commits include the partition from now on, once it has left this offset. */
  begin(state: PartitionState, offset: number = state.position): void {
    const last = this.#lastOf(state);
    if (last.offset < 0) last.offset = offset;
    last.isBegun = true;
  }

  /** A handler or a seek has moved the position, which `takeMoves` then ignores. */
  noteResolved(state: PartitionState, offset: number): void {
    this.#lastOf(state).seen = offset;
  }

  /**
   * Commits where the partitions without an offset begin, as far as that is known. Their next owner would otherwise begin at the end, and
   * skip what has arrived. It emits no event, because programs take COMMIT_OFFSETS as a sign of processed messages.
   * @returns null if there is nothing to commit
   */
  commitStarts(): Promise<void> | null {
    const { assigned, commits } = this.#core;
    if (!this.#rules.isAutomatic || commits.committer.generation < 0) return null;
    const starts: NumberedOffset[] = [];
    for (const state of assigned.values()) {
      const last = this.#lastOf(state);
      if (last.isBegun || last.isStored || state.beganAtCommitted || !state.hasPosition) continue;
      this.begin(state);
      this.noteResolved(state, state.position);
      starts.push({ topic: state.topic, partition: state.partition, offset: state.position });
    }
    if (starts.length === 0) return null;
    // The program may have committed an offset of its own in the meantime.
    const isMissing = ({ topic, partition }: NumberedOffset): boolean => {
      const state = assigned.get(partitionKey(topic, partition));
      return state !== undefined && !this.#lastOf(state).isStored;
    };
    return commits.enqueue({ offsets: () => starts.filter(isMissing), onCommitted: (done) => this.noteCommitted(done) });
  }

  /**
   * Whether a position has moved by a lookup since the last call: after a seek to an end, or after an offset was out of range. Without its commit,
   * a restart would go back to the old offset, which can be ahead of unprocessed messages.
   */
  takeMoves(): boolean {
    let hasMoved = false;
    this.#eachResolved((state, offset, last) => {
      if (offset === last.seen || (state.isProcessing && !this.sought.has(state))) return;
      last.seen = offset;
      hasMoved = true;
    });
    return hasMoved;
  }

  uncommitted(): Offsets {
    // The partitions are strings in kafkajs too, although its types say number.
    return { topics: topicOffsets(this.#uncommitted(false), String) };
  }

  /** Commits what is resolved when the commits before it have ended, so an older offset never follows a newer one. */
  commitResolved(): Promise<void> {
    return this.#commit(() => this.#uncommitted(true), String);
  }

  commit(offsets: readonly NumberedOffset[]): Promise<void> {
    for (const { topic, partition, offset } of offsets) {
      const state = this.#core.assigned.get(partitionKey(topic, partition));
      if (state !== undefined) state.ownCommit = offset;
    }
    return this.#commit(() => offsets, Number);
  }

  /** Commits if that is automatic. A rebalance is no failure: the next owner processes the messages again. */
  async autoCommit(): Promise<void> {
    if (!this.#rules.isAutomatic) return;
    this.#deferred?.timer.cancel();
    this.#deferred = null;
    await this.commitResolved().catch(ignoreRebalance);
  }

  /**
   * Leaves the commit of a finished batch to the next batch, if that came in the same response. So a response costs one request, and a crash
   * repeats no more than that response. Returns false if the caller must commit.
   */
  defer(state: PartitionState): boolean {
    const [next] = this.#core.assigned.ready;
    if (!this.#rules.isAutomatic || next?.fetchedIn !== state.polledFrom || this.isDue) return false;
    this.#deferred ??= { ends: new Map(), timer: this.#timers.schedule(LONGEST_DEFERRAL_MS, () => this.#commitDeferred()) };
    this.#deferred.ends.set(state.key, state.position);
    return true;
  }

  /** The next batch is slow, or was paused before it began. Its own offsets are left out: a handler may resolve them before it stores its results. */
  #commitDeferred(): void {
    const { ends } = this.#deferred!;
    this.#deferred = null;
    const isDeferred = ({ topic, partition, offset }: NumberedOffset): boolean => ends.get(partitionKey(topic, partition)) === offset;
    this.#commit(() => this.#uncommitted(true).filter(isDeferred), String)
      .catch(ignoreRebalance)
      .catch(this.onDeferredFailure);
  }

  noteCommitted(offsets: readonly NumberedOffset[]): void {
    for (const { topic, partition, offset } of offsets) {
      const state = this.#core.assigned.get(partitionKey(topic, partition));
      if (state === undefined) continue;
      Object.assign(this.#lastOf(state), { offset, isStored: true });
      if (this.#lastOf(state).seen === offset) this.sought.delete(state);
    }
  }

  rebalancing(): Error {
    return protocolError(ErrorCode.REBALANCE_IN_PROGRESS, `group '${this.#groupId}'`);
  }

  /** With `withStarts`, it includes where the member began, if that is not stored. */
  #uncommitted(withStarts: boolean): NumberedOffset[] {
    const offsets: NumberedOffset[] = [];
    this.#eachResolved(({ topic, partition }, offset, last) => {
      if (offset !== last.offset || (withStarts && !last.isStored)) offsets.push({ topic, partition, offset });
    });
    return offsets;
  }

  #eachResolved(visit: (state: PartitionState, offset: number, last: LastCommit) => void): void {
    for (const state of this.#core.assigned.values()) {
      const last = this.#lastOf(state);
      const offset = this.#core.runs.runner?.unprocessed(state)?.offset ?? state.position;
      if (last.isBegun && offset >= 0) visit(state, offset, last);
    }
  }

  #lastOf(state: PartitionState): LastCommit {
    let last = this.#last.get(state);
    if (last === undefined)
      this.#last.set(state, (last = { offset: -1, isStored: state.ownReset === 'earliest', isBegun: false, seen: -1 }));
    return last;
  }

  async #commit(offsets: () => readonly NumberedOffset[], shown: (partition: number) => unknown): Promise<void> {
    // An empty group would accept a commit without a generation, although others may have committed more since.
    if (this.#core.commits.committer.generation < 0) return offsets().length > 0 ? Promise.reject(this.rebalancing()) : undefined;
    const onCommitted = (done: readonly NumberedOffset[], { memberId, generation: groupGenerationId }: Committer): void => {
      this.#lastCommitMs = this.#clock.monotonic();
      this.noteCommitted(done);
      if (done.length > 0)
        this.#events.emit('COMMIT_OFFSETS', () => ({
          groupId: this.#groupId,
          memberId,
          groupGenerationId,
          topics: topicOffsets(done, shown),
        }));
    };
    await this.#core.commits.enqueue({ offsets, onCommitted }).catch((error: unknown) => Promise.reject(translateError(error)));
  }
}

export function isRebalanceError(error: unknown): boolean {
  return causesOf(error).some((cause) => cause.name === 'KafkaJSProtocolError' && rebalanceCodes.has((cause as { code?: unknown }).code));
}

function ignoreRebalance(error: Error): void {
  if (!isRebalanceError(error)) throw error;
}

/** With a `min` of -2, an offset may stand for the end or the start of its partition. */
export function checkedOffset(
  call: string,
  given: { topic: string; partition: number; offset: string; metadata?: string | null },
  min: number = 0,
): NumberedOffset {
  const { topic, metadata } = given;
  checkName(`${call}: topic`, topic);
  const partition = wholeNumber(`${call}: partition`, given.partition);
  const offset = offsetNumber(`${call}: offset`, given.offset, min);
  checkText(`${call}: metadata`, metadata ?? '');
  return { topic, partition, offset, metadata: metadata ?? undefined };
}

export function checkedOffsets(call: string, topics: readonly TopicOffsets[], min: number = 0): NumberedOffset[] {
  checkList(`${call}: topics`, topics);
  return topics.flatMap(({ topic, partitions }) => {
    checkList(`${call}: partitions`, partitions);
    return partitions.map((one) => checkedOffset(call, { ...one, topic }, min));
  });
}

function topicOffsets(offsets: readonly NumberedOffset[], shown: (partition: number) => unknown): TopicOffsets[] {
  return Array.from(byTopic(offsets), ([topic, list]) => ({
    topic,
    partitions: list.map(({ partition, offset }) => ({ partition: shown(partition) as number, offset: String(offset) })),
  }));
}

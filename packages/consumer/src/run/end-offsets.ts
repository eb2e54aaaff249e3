/**
 * The option `stopAtEnd` of `run`. Each partition is read up to the end offset that it had when it was first assigned in this run. The run
 * stops when all have reached theirs, and the group has no other partitions for this member.
 */
import { isRetriableFailure, listOffsets, offsetTimestamps, partitionKey, type NetworkClient } from '@millrace/network-client';
import type { ConsumerCore } from '../consumer-core.js';
import type { ConsumerSettings } from '../consumer-options.js';
import { hasPendingPartitions } from '../group/pending-partitions.js';
import { UNKNOWN_END, type PartitionState } from '../partition-state.js';
import { isUnknownTopic } from '../topic-ids.js';
import { partitionsOf } from '../topic-refresher.js';

/** An unclean election or a recreated topic can move an end back. The run would wait for the old one, so it looks again. */
const LOOKUP_INTERVAL_MS = 5_000;

interface End {
  offset: number;
  /** Infinity during a lookup. */
  nextLookupMs: number;
}

export class EndOffsets {
  readonly #core: ConsumerCore;
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #onFailure: (error: unknown) => void;
  readonly #abort = new AbortController();
  /** By `partitionKey`, so that a partition keeps its end through rebalances. */
  readonly #ends = new Map<string, End>();
  /** Whether the assignment is final. Null while the member has work to do, which also voids a check under way. */
  #check: { isFinal: boolean; repeatAtMs: number } | null = null;

  constructor(core: ConsumerCore, client: NetworkClient, settings: ConsumerSettings, onFailure: (error: unknown) => void) {
    this.#core = core;
    this.#client = client.withSignal(this.#abort.signal);
    this.#settings = settings;
    this.#onFailure = onFailure;
    // The first poll would return the records that were fetched before this run.
    for (const state of core.assigned.values()) state.endOffset = UNKNOWN_END;
  }

  /** Call in each round of a poll, before its fetch. */
  onRound(): void {
    const nowMs = this.#client.platform.clock.monotonic();
    const due: PartitionState[] = [];
    let isDone = true;
    for (const state of this.#core.assigned.values()) {
      const end = this.#endOf(state);
      state.endOffset = end.offset;
      if (state.isAtEnd && !state.hasLane) continue;
      isDone = false;
      if (nowMs >= end.nextLookupMs) due.push(state);
    }
    if (due.length > 0) void this.#lookUp(due);
    if (!isDone || !this.#hasAssignment) this.#check = null;
    else if (this.#check?.isFinal === true) void this.#core.runs.stop();
    else if (this.#check === null || nowMs >= this.#check.repeatAtMs) void this.#checkAssignment();
  }

  /** Lets the consumer read beyond the ends again. */
  close(): void {
    this.#abort.abort();
    for (const state of this.#core.assigned.values()) state.endOffset = Infinity;
  }

  get #hasAssignment(): boolean {
    const { membership } = this.#core;
    const topics = this.#core.groupTopics();
    if (topics === null) return true;
    // A consumer whose pattern matches no topic never joins.
    return membership!.hasAssignment || (topics.length === 0 && membership!.generation < 0);
  }

  #endOf({ key }: PartitionState): End {
    let end = this.#ends.get(key);
    if (end === undefined) {
      end = { offset: UNKNOWN_END, nextLookupMs: -Infinity };
      this.#ends.set(key, end);
    }
    return end;
  }

  async #lookUp(states: readonly PartitionState[]): Promise<void> {
    const { defaultApiTimeoutMs: timeoutMs, readCommitted } = this.#settings;
    const questions = states.map(({ topic, partition }) => ({ topic, partition, timestamp: offsetTimestamps.latest }));
    for (const state of states) this.#endOf(state).nextLookupMs = Infinity;
    await listOffsets(this.#client, questions, {
      timeoutMs,
      readCommitted,
      onResponse: ({ topic, partition, offset }) => {
        const end = this.#ends.get(partitionKey(topic, partition))!;
        if (end.offset === UNKNOWN_END || offset < end.offset) end.offset = offset;
        this.#core.changed.raise();
      },
    }).catch((error: unknown) => this.#onError(error));
    const nextLookupMs = this.#client.platform.clock.monotonic() + LOOKUP_INTERVAL_MS;
    for (const state of states) this.#endOf(state).nextLookupMs = nextLookupMs;
  }

  async #checkAssignment(): Promise<void> {
    const check = { isFinal: false, repeatAtMs: Infinity };
    this.#check = check;
    try {
      check.isFinal = await this.#isFinal();
    } catch (error) {
      this.#onError(error);
    }
    check.repeatAtMs = this.#client.platform.clock.monotonic() + this.#client.settings.retryBackoffMaxMs;
    this.#core.changed.raise();
  }

  async #isFinal(): Promise<boolean> {
    const { membership, assigned } = this.#core;
    const { groupId, groupProtocol, defaultApiTimeoutMs } = this.#settings;
    const topics = this.#core.groupTopics();
    if (topics === null) return true;
    if (topics.length === 0) {
      // The pattern may not have been matched against the metadata yet.
      await this.#client.metadata.refresh();
      return this.#core.groupTopics()?.length === 0;
    }
    // A misspelt topic has no partitions, and would look like one that is processed.
    for (const topic of topics) await partitionsOf(this.#client, topic, defaultApiTimeoutMs);
    const member = { groupId: groupId!, memberId: membership!.memberId, isClassic: groupProtocol === 'classic' };
    return !(await hasPendingPartitions(this.#client, { ...member, topics, assigned: new Set(assigned.keys()) }));
  }

  /** Like any run, this one outlasts an outage. */
  #onError(error: unknown): void {
    if (isUnknownTopic(error) || !isRetriableFailure(error)) this.#onFailure(error);
  }
}

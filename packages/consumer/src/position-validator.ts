/**
 * Finds out whether a new leader has the records before a position (KIP-320). After an unclean election it may have others at the same
 * offsets, and a consumer that went on would skip them. It also decides where a position that the leader does not have goes on.
 */
import {
  byTopic,
  listOffsets,
  offsetTimestamps,
  partitionKey,
  partitionText,
  type NetworkClient,
  type OffsetResponse,
} from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol/internal';
import { offsetForLeaderEpochApi } from '@millrace/protocol/messages/offset-for-leader-epoch';
import type { AutoOffsetReset } from './consumer-options.js';
import type { PartitionState } from './partition-state.js';
import { isRecreated } from './topic-ids.js';

/** Earlier versions are only for brokers. */
const FIRST_VERSION_FOR_CLIENTS = 3;

/** The offsets from `from` up to, but not including, `to` were deleted before the consumer could read them. */
export interface MissedOffsets {
  readonly topic: string;
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

export interface ValidatorOwner {
  /** Null if the application has not chosen. */
  resetOf(state: PartitionState): AutoOffsetReset | null;
  /** Called before the position moves behind them. */
  onMissed(missed: MissedOffsets): void;
  /** `poll` throws, until the application seeks. */
  fail(state: PartitionState, detail: string): void;
  onPartitionError(state: PartitionState, errorCode: number): void;
  onRequestFailure(error: Error, states: PartitionState[]): void;
  onChange(): void;
}

interface Question {
  readonly state: PartitionState;
  readonly topic: string;
  readonly partition: number;
  readonly position: number;
  readonly leaderEpoch: number;
  readonly currentLeaderEpoch: number;
}

export class PositionValidator {
  readonly #client: NetworkClient;
  readonly #owner: ValidatorOwner;

  constructor(client: NetworkClient, owner: ValidatorOwner) {
    this.#client = client;
    this.#owner = owner;
  }

  /** Whether the partition may be fetched. Each fetch names the epoch that this looks at, so a later leader refuses it. */
  isValid(state: PartitionState): boolean {
    const topic = this.#client.metadata.view.topics.get(state.topic);
    const current = topic?.partitions[state.partition]?.leaderEpoch ?? -1;
    if (state.outOfRange !== null || isRecreated(this.#client.metadata.view, state.topic, state.topicId)) return false;
    return state.positionEpoch < 0 || current < 0 || current === state.positionEpoch || current === state.validatedEpoch;
  }

  /** The leader of this epoch does not have the position. The next `validate` finds out on which side of the log it lies. */
  onOutOfRange(state: PartitionState, leaderEpoch: number, problem: string = `offset ${state.position} is out of range`): void {
    if (!this.#refuses(state, problem)) state.outOfRange = { problem, leaderEpoch };
  }

  validate(states: readonly PartitionState[]): void {
    const { view } = this.#client.metadata;
    const outOfRange: PartitionState[] = [];
    const byLeader = new Map<number, Question[]>();
    for (const state of states) {
      if (isRecreated(view, state.topic, state.topicId)) {
        // The offsets of the records in progress must not count for the new topic.
        if (state.hasLane) continue;
        this.#moveOn(state, `the topic was deleted and created again after offset ${state.position}`, () => state.resetTo('earliest'));
        continue;
      }
      if (state.outOfRange !== null) {
        outOfRange.push(state);
        continue;
      }
      const { topic, partition, position, positionEpoch: leaderEpoch } = state;
      const { leaderId, leaderEpoch: currentLeaderEpoch } = view.partition(topic, partition)!;
      if (!byLeader.has(leaderId)) byLeader.set(leaderId, []);
      byLeader.get(leaderId)!.push({ state, topic, partition, position, leaderEpoch, currentLeaderEpoch });
    }
    for (const [leaderId, questions] of byLeader) void this.#ask(leaderId, questions);
    if (outOfRange.length > 0) void this.#findStarts(outOfRange);
  }

  /** A fetch response with an error has no offsets, so the start of the log takes a request of its own. */
  async #findStarts(states: readonly PartitionState[]): Promise<void> {
    const open = new Map(states.map((state) => [state.key, state]));
    for (const state of states) state.isValidating = true;
    const questions = states.map(({ topic, partition }) => ({ topic, partition, timestamp: offsetTimestamps.earliest }));
    const onResponse = (start: OffsetResponse): void => {
      const state = open.get(partitionKey(start.topic, start.partition))!;
      open.delete(state.key);
      state.isValidating = false;
      if (state.isAssigned) this.#compareWithStart(state, start);
      this.#owner.onChange();
    };
    try {
      await listOffsets(this.#client, questions, { timeoutMs: this.#client.settings.requestTimeoutMs, onResponse });
    } catch (error) {
      for (const state of open.values()) state.isValidating = false;
      this.#owner.onRequestFailure(error as Error, [...open.values()]);
    }
  }

  #compareWithStart(state: PartitionState, start: OffsetResponse): void {
    const { outOfRange, position } = state;
    const { view } = this.#client.metadata;
    state.outOfRange = null;
    // A seek has replaced the position, or another leader or topic has a log that may contain it.
    if (outOfRange === null || outOfRange.leaderEpoch !== (view.partition(state.topic, state.partition)?.leaderEpoch ?? -1)) return;
    if (isRecreated(view, state.topic, state.topicId)) return;
    const reset = this.#owner.resetOf(state);
    if (position < start.offset) {
      const missed = start.offset - position;
      this.#owner.onMissed({ topic: state.topic, partition: state.partition, from: position, to: start.offset });
      this.#moveOn(state, `offsets ${position} to ${start.offset - 1} were deleted before they were read (${missed} missed)`, () => {
        state.resetTo('earliest'); // forgets what was known about the old position
        state.seek(start.offset, start.leaderEpoch);
        state.validatedEpoch = outOfRange.leaderEpoch;
      });
    } else if (reset !== null) this.#moveOn(state, outOfRange.problem, () => state.resetTo(reset));
    else {
      const remedy = "Call seek, reset the group's offsets, or set autoOffsetReset to 'earliest' or 'latest'";
      this.#owner.fail(state, `${outOfRange.problem}: the log has lost its last records, or the offset belongs to another log. ${remedy}`);
    }
  }

  async #ask(leaderId: number, questions: readonly Question[]): Promise<void> {
    for (const { state } of questions) state.isValidating = true;
    try {
      const connection = await this.#client.connection(leaderId);
      if ((connection.supported.range(offsetForLeaderEpochApi.key)?.max ?? -1) < FIRST_VERSION_FOR_CLIENTS) {
        for (const { state, currentLeaderEpoch } of questions) state.validatedEpoch = currentLeaderEpoch;
        return;
      }
      const topics = [...byTopic(questions)].map(([topic, partitions]) => ({ topic, partitions }));
      const response = await connection.send(offsetForLeaderEpochApi, { replicaId: -1, topics });
      const ends = new Map(
        response.topics.flatMap(({ topic, partitions }) => partitions.map((end) => [partitionKey(topic, end.partition), end])),
      );
      for (const { state, position, leaderEpoch, currentLeaderEpoch } of questions) {
        // After a seek the response is about another position.
        if (state.position !== position || state.positionEpoch !== leaderEpoch) continue;
        const end = ends.get(state.key);
        if (end?.errorCode === ErrorCode.NONE) this.#compare(state, end, currentLeaderEpoch);
        else this.#owner.onPartitionError(state, end?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
      }
    } catch (error) {
      this.#owner.onRequestFailure(
        error as Error,
        questions.map(({ state }) => state),
      );
    } finally {
      for (const { state } of questions) state.isValidating = false;
      this.#owner.onChange();
    }
  }

  /** `end` has the latest epoch of the leader's log that is not later than that of the position. */
  #compare(state: PartitionState, end: { readonly leaderEpoch: number; readonly endOffset: number }, currentLeaderEpoch: number): void {
    if (end.leaderEpoch < 0 || end.endOffset < 0) {
      const problem = `the leader does not know epoch ${state.positionEpoch} of offset ${state.position}`;
      return this.onOutOfRange(state, currentLeaderEpoch, problem);
    }
    // The leader lacks all records of later epochs, also if its own epoch goes on beyond them.
    const firstLost = state.epochStarts.find(({ epoch }) => epoch > end.leaderEpoch)?.offset ?? Infinity;
    const offset = Math.min(end.endOffset, firstLost);
    if (offset >= state.position) state.validatedEpoch = currentLeaderEpoch;
    else
      this.#moveOn(state, `the log was truncated to offset ${offset}, before the position ${state.position}`, () =>
        state.seek(offset, end.leaderEpoch),
      );
  }

  /** With 'none', only the application moves a position. */
  #refuses(state: PartitionState, problem: string): boolean {
    const isRefused = this.#owner.resetOf(state) === 'none';
    if (isRefused) this.#owner.fail(state, `${problem}, and autoOffsetReset is 'none'`);
    return isRefused;
  }

  #moveOn(state: PartitionState, problem: string, move: () => void): void {
    if (this.#refuses(state, problem)) return;
    move();
    this.#client.platform.logger.warn(`${partitionText(state)}: ${problem}`, { continuesAt: state.reset ?? state.position });
    // The poll that called `validate` does not wait yet.
    this.#client.platform.timers.soon(() => this.#owner.onChange());
  }
}

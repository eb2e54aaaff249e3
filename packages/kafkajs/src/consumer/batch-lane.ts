/** The lane of kafkajs: passes all that was fetched for a partition to `eachMessage` or `eachBatch`, and commits after the last batch of a response. */
import {
  batchInDoubt,
  batchOutcome,
  type BatchReturn,
  type ConsumerCore,
  FetchedRecords,
  type HandlerRetries,
  Lane,
  type PartitionState,
  type Runner,
  Scope,
  type SlowCalls,
  type Task,
} from '@millrace/consumer/internal';
import { offsetNumber } from '../arguments.js';
import type { ClusterLink } from '../cluster-link.js';
import { decompressBatches, hasReplacedCodec } from '../codecs.js';
import { KafkaJSError } from '../errors.js';
import type { Events } from '../events.js';
import { notRetried } from '../translate-error.js';
import type { Logger } from '../types/client.js';
import type { Batch, EachBatchHandler, EachBatchPayload, EachMessageHandler } from '../types/consumer.js';
import { FetchedBatch } from './batch.js';
import { checkedOffsets, type CommitPolicy, isRebalanceError } from './offsets.js';
import type { RunSettings } from './settings.js';

export interface LaneParts {
  readonly core: ConsumerCore;
  readonly runner: Runner;
  readonly run: RunSettings;
  readonly link: ClusterLink;
  readonly commits: CommitPolicy;
  readonly events: Events;
  readonly logger: Logger;
  readonly slowCalls: SlowCalls;
  /** They outlive a lane, because a failed message is fetched again. */
  readonly retries: WeakMap<PartitionState, HandlerRetries>;
  isRunning(): boolean;
  /** Returns the function that resumes the partition. */
  pause(state: PartitionState): () => void;
}

/** These errors show a bug in the program, so the message would fail again. */
const bugNames: ReadonlySet<unknown> = new Set(['TypeError', 'RangeError', 'ReferenceError', 'SyntaxError']);

/** Whether a consumer tries again after this error of a handler. */
export function isWorthRetry(error: unknown): boolean {
  const { name, retriable } = Object(error) as { name?: unknown; retriable?: unknown };
  return isRebalanceError(error) || (retriable !== false && !bugNames.has(name));
}

export class BatchLane extends Lane {
  /** The resolved offset. After the handler it is undefined, and the position of the partition has it. */
  firstUnprocessed: { offset: number; readonly leaderEpoch: number } | undefined;
  watchedOffset = -1;
  checks = 0;
  readonly #parts: LaneParts;
  /** The offset after the batch, with the markers at its end. */
  #end = -1;
  #hasBegun = false;
  /** The handler has learned that it should return early, so its return does not show that it has processed the batch. */
  #wasInterrupted = false;

  constructor(parts: LaneParts, state: PartitionState) {
    super(parts.runner, state);
    this.#parts = parts;
  }

  get isDone(): boolean {
    return this.delay === null;
  }

  nextTask(): Task | null {
    if (this.#hasBegun) return null;
    this.#hasBegun = true;
    this.firstUnprocessed = { offset: this.state.position, leaderEpoch: -1 };
    this.#parts.commits.begin(this.state);
    // The records are taken now, so that this round of the poll can fetch the next ones.
    const taken = this.#take();
    return () => this.#process(taken);
  }

  /** A seek only makes the batch stale. It is no rebalance for `heartbeat`, and does not shorten the wait after a failure. */
  override onSeek(): void {}

  /** Decodes the fetched records, and moves the position behind them. Returns null after a seek. */
  async #take(): Promise<FetchedBatch | null> {
    const { state } = this;
    let fetched = state.fetched!;
    state.polledFrom = state.fetchedIn;
    if (hasReplacedCodec()) {
      const bytes = await decompressBatches(fetched.bytes);
      if (state.fetched !== fetched) return null;
      fetched = new FetchedRecords(state.topic, state.partition, bytes, state.position, true, fetched.abortedTransactions);
    }
    const batch = new FetchedBatch(state, fetched);
    state.advance(fetched);
    state.fetched = null;
    this.#end = state.position;
    return batch;
  }

  async #process(taken: Promise<FetchedBatch | null>): Promise<void> {
    const { commits, link, retries } = this.#parts;
    const errors: Error[] = [];
    await taken.then((batch) => this.#handle(batch)).catch((error: Error) => errors.push(error));
    const isFinished = errors.length === 0 && this.#mayGoOn && this.firstUnprocessed!.offset === this.#end;
    // The messages after the resolved offset are fetched again.
    if (!this.isMoved) this.#settleAt(this.firstUnprocessed!.offset, this.#end);
    this.firstUnprocessed = undefined;
    if (isFinished && commits.defer(this.state)) return;
    await commits.autoCommit().catch((error: Error) => errors.push(error));
    const error = errors[0]!;
    if (errors.length === 0 || (isRebalanceError(error) && (this.isStopping || this.#isLost))) return;
    if (!isWorthRetry(error)) throw notRetried(error);
    const waitMs = retries.get(this.state)!.fail(this.state.position);
    if (waitMs === null) throw link.retry.exceeded(error);
    this.runner.postpone(this, waitMs);
  }

  async #handle(batch: FetchedBatch | null): Promise<void> {
    // No commit separates the batches of a response, so they could keep the heartbeats from being sent.
    if (!this.#parts.core.permit.mayGoOn) await this.#awaitTurn();
    if (batch === null || !this.#mayGoOn) return;
    const { events, run, link, commits } = this.#parts;
    const { clock } = link.platform;
    commits.sought.delete(this.state);
    const { topic, partition, highWatermark } = batch;
    const batchSize = batch.messages.length;
    const payload = (): object => ({
      topic,
      partition,
      highWatermark,
      offsetLag: batch.offsetLag(),
      offsetLagLow: batch.offsetLagLow(),
      batchSize,
      firstOffset: batch.firstOffset(),
      lastOffset: batch.lastOffset(),
    });
    const begunMs = clock.monotonic();
    events.emit('START_BATCH_PROCESS', payload);
    // A batch can have only markers and aborted records.
    if (batch.isEmpty()) this.#resolve(this.#end);
    else if (run.eachMessage !== null) await this.#eachMessage(batch, run.eachMessage);
    else await this.#eachBatch(batch, run.eachBatch!);
    events.emit('END_BATCH_PROCESS', () => ({ ...payload(), duration: Math.round(clock.monotonic() - begunMs) }));
  }

  async #eachMessage({ topic, partition, messages }: Batch, handler: EachMessageHandler): Promise<void> {
    const { commits, core, run, slowCalls } = this.#parts;
    for (let index = 0; index < messages.length && this.#mayGoOn; index++) {
      const message = messages[index]!;
      // It is read first, because the handler can change the message.
      const { offset } = message;
      const number = Number(offset);
      slowCalls.begin(this, number);
      try {
        await handler({ topic, partition, message, heartbeat: this.#heartbeat, pause: this.#pause });
      } catch (error) {
        this.#report('eachMessage', offset, error);
        throw error;
      } finally {
        slowCalls.end(this);
      }
      this.#resolve(index === messages.length - 1 ? this.#end : number + 1);
      if (run.rules.isAutomatic && commits.isDue) await commits.autoCommit();
      if (!core.permit.mayGoOn) await this.#awaitTurn();
    }
  }

  async #eachBatch(batch: Batch, handler: EachBatchHandler): Promise<void> {
    const { commits, run, slowCalls } = this.#parts;
    const { state } = this;
    const lastMessage = Number(batch.messages.at(-1)!.offset);
    let resolved: BatchReturn['resolved'] = 'nothing';
    let hasPaused = false;
    const payload: EachBatchPayload = {
      batch,
      heartbeat: this.#heartbeat,
      pause: () => {
        hasPaused = true;
        return this.#pause();
      },
      resolveOffset: (given) => {
        const offset = offsetNumber('resolveOffset: offset', given, -1);
        // Concurrent work resolves its offsets in any order, so the highest one counts.
        if (resolved !== 'all') resolved = offset >= lastMessage ? 'all' : 'part';
        this.#resolve(offset === lastMessage ? this.#end : offset + 1);
      },
      commitOffsetsIfNecessary: async (given) => {
        if (this.#isLost) throw this.#interruption();
        if (given?.topics !== undefined) await commits.commit(checkedOffsets('commitOffsetsIfNecessary', given.topics));
        else if (given || commits.isDue) await commits.commitResolved();
      },
      uncommittedOffsets: () => commits.uncommitted(),
      isRunning: () => !this.#interruptsIf(!this.#parts.isRunning()),
      isStale: () => this.#interruptsIf(this.#isStale),
    };
    const scope = new Scope();
    state.onPause = () => void (hasPaused ||= scope.isCurrent);
    state.ownCommit = -1;
    slowCalls.begin(this, Number(batch.firstOffset()));
    try {
      // The context shows whether `consumer.pause` comes from this call. It slows down promises, so it is used only where that matters.
      if (run.eachBatchAutoResolve === false) await handler(payload);
      else await scope.follow(() => handler(payload));
    } catch (error) {
      this.#report('eachBatch', batch.firstOffset(), error);
      throw error;
    } finally {
      slowCalls.end(this);
      state.onPause = null;
    }
    if (this.#wasInterrupted || this.#isStale) return;
    const returned: BatchReturn = {
      api: 'kafkajs',
      autoResolve: run.eachBatchAutoResolve,
      resolved,
      hasPaused,
      isCommitted: state.ownCommit > lastMessage,
    };
    const outcome = batchOutcome(returned);
    if (outcome === 'in doubt') throw batchInDoubt(state, lastMessage, returned);
    if (outcome === 'whole batch') this.#resolve(this.#end);
  }

  /** Lets the event loop turn, and waits for the permit to work, unless the lane has no further use for it. */
  async #awaitTurn(): Promise<void> {
    const { permit, slice } = this.#parts.core;
    const isEnding = (): boolean => this.isStopping || !this.#parts.isRunning() || this.#isStale;
    do {
      while (slice.isOver) await slice.next();
      if (!permit.isHeld) await this.awaitPermit(permit, isEnding);
    } while (!permit.mayGoOn && !isEnding());
  }

  get #mayGoOn(): boolean {
    return !this.isStopping && !this.state.isPaused && this.#parts.isRunning() && !this.#isStale;
  }

  /** The group has gone on without this member, or the partition is no longer assigned. */
  get #isLost(): boolean {
    return this.#parts.core.membership!.generation < 0 || !this.state.isAssigned;
  }

  get #isStale(): boolean {
    return this.isMoved || this.#isLost;
  }

  /** Programs also call `heartbeat` and `resolveOffset` after their handler has returned. A later batch may be in progress by then. */
  get #current(): BatchLane | undefined {
    return this.isOver ? (this.runner.lanes.get(this.state) as BatchLane | undefined) : this;
  }

  /** Heartbeats are sent by a timer, which needs a turn of the event loop. As in kafkajs, the call waits for a coordinator that is unavailable. */
  readonly #heartbeat = async (): Promise<void> => {
    if (!this.#parts.core.permit.mayGoOn) await this.#awaitTurn();
    if (this.#current?.isStopping === true || this.#isLost) throw this.#interruption();
  };

  readonly #pause = (): (() => void) => this.#parts.pause(this.state);

  #resolve(next: number): void {
    if (this.#isStale) return;
    const resolved = this.#current?.firstUnprocessed;
    if (resolved !== undefined) resolved.offset = next;
    else this.#settleAt(next, this.state.position);
  }

  #settleAt(resolved: number, position: number): void {
    this.#parts.commits.noteResolved(this.state, resolved);
    if (resolved === position) return;
    // The resolved offset still belongs to the topic of its batch.
    const { topicId } = this.state;
    this.state.seek(resolved);
    this.state.topicId = topicId;
    this.runner.onProgress();
  }

  #interruptsIf(condition: boolean): boolean {
    this.#wasInterrupted ||= condition;
    return condition;
  }

  #interruption(): Error {
    this.#wasInterrupted = true;
    return this.#parts.commits.rebalancing();
  }

  #report(handler: string, offset: string | null, error: unknown): void {
    if (error instanceof KafkaJSError) return;
    const { topic, partition } = this.state;
    const { message = String(error), stack } = Object(error) as Partial<Error>;
    this.#parts.logger.error(`${handler} failed: ${message}`, { topic, partition, offset, stack, error });
  }
}

/** Calls the application for records of one partition, and decides what follows a failure: a retry, another topic, or the end of the run. */
import type { Committer } from '@millrace/network-client';
import { serialized, type HealthProblem, type TimeSlice } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import type { Commits } from '../commits.js';
import type { ConsumerSettings } from '../consumer-options.js';
import type { ConsumerRecord } from '../consumer-record.js';
import type { WorkPermit } from '../group/work-permit.js';
import type { PartitionState } from '../partition-state.js';
import type { FailureMetrics } from '../consumer-metrics.js';
import type { ProcessSpans } from '../process-spans.js';
import { failureFields, historyOf, moveFailedRecord, originOf, sendLetter, type DeadLetterRecord } from './dead-letter.js';
import type { Departure } from './departure.js';
import { isWriteTimeout, verdictOn, type Interruption } from './failure-policy.js';
import { Scope } from './handler-calls.js';
import { timedOutCall, type HandlerOffsets } from './handler-offsets.js';
import { withHandlerTimeout } from './handler-timeout.js';
import { handlerRetries, Lane, stuckProblem, type HandlerRetries, type Task } from './lane.js';
import type { BatchProcessing, RunSettings } from './run-options.js';
import type { AddCall, HandlerTransaction, RunTransactions } from './run-transactions.js';
import type { Runner } from './runner.js';
import type { SharedTransactions } from './shared-transactions.js';
import type { SlowCalls, WatchedCall } from './slow-calls.js';
import type { TransactionCall } from './transaction-content.js';

const resolved = Promise.resolve();

/** What the lanes of one `consumer.run` share. */
export interface RunParts {
  readonly runner: Runner;
  readonly settings: RunSettings;
  readonly consumerSettings: ConsumerSettings;
  readonly consumer: Record<'pause' | 'resume', (partitions: readonly PartitionState[]) => void>;
  readonly platform: Platform;
  readonly slice: TimeSlice;
  readonly permit: WorkPermit;
  readonly spans: ProcessSpans;
  readonly failureMetrics: FailureMetrics;
  readonly commits: Commits;
  readonly departure: Departure;
  readonly offsets: HandlerOffsets;
  readonly transactions: RunTransactions | null;
  /** Null unless `callsPerTransaction` is above 1. */
  readonly shared: SharedTransactions | null;
  readonly slowCalls: SlowCalls;
}

/** The calls that one task makes, one after the other. */
export class LaneCall implements TransactionCall, WatchedCall {
  readonly state: PartitionState;
  readonly member: Committer;
  readonly signal: AbortSignal;
  readonly scope: Scope = new Scope();
  watchedOffset = -1;
  checks = 0;
  interruption: Interruption | null = null;
  /** Adds the call to an open transaction. Null if it gets one of its own. */
  around: AddCall | null = null;
  readonly #lane: Lane;

  constructor(lane: Lane, member: Committer, signal: AbortSignal) {
    this.#lane = lane;
    this.state = lane.state;
    this.member = member;
    this.signal = signal;
  }

  get isAbandoned(): boolean {
    return this.#lane.isAbandoned;
  }
}

export abstract class RecordLane extends Lane {
  protected readonly run: RunParts;
  /** The index of the topic in `retryTopics`; -1 for other topics. */
  readonly #stage: number;
  readonly #member: Committer;
  #stuck: { readonly offset: number; readonly problem: HealthProblem | null } | null = null;
  /** The failures of transactions for this offset that have not counted as attempts. */
  #interrupted = { offset: -1, count: 0, hasTimedOut: false };
  protected readonly pause: () => () => void;

  constructor(run: RunParts, state: PartitionState) {
    super(run.runner, state);
    this.run = run;
    this.#member = run.commits.committer;
    this.#stage = run.settings.retryTopics.findIndex(({ topic }) => topic === state.topic);
    // The application keeps the result while the partition is paused, so it must not refer to this lane and its records.
    this.pause = () => {
      run.consumer.pause([state]);
      // After a rebalance, a late call pauses a newer state of its partition.
      const paused = run.departure.kept.get(state.key)!;
      return () => run.consumer.resume(run.departure.isKept(paused) ? [paused] : []);
    };
  }

  abstract override get firstUnprocessed(): ConsumerRecord | undefined;

  /** A lane with processed records behind an unprocessed one keeps them all, or some would be processed twice. */
  override idleMs(): number | null {
    const first = this.delay !== null || this.state.isPaused ? this.firstUnprocessed : undefined;
    return first === undefined || first.offset < this.highestBegun ? null : Math.max(0, this.#dueInMs(first));
  }

  override problem(): HealthProblem | null {
    return this.#stuck !== null && this.#stuck.offset === this.firstUnprocessed?.offset ? this.#stuck.problem : null;
  }

  /** Returns true if a record of a retry topic has to wait. Such a topic has one delay, so the records after it are not due either. */
  protected postponeUntilDue(record: ConsumerRecord): boolean {
    const leftMs = this.#dueInMs(record);
    if (leftMs > 0) this.runner.postpone(this, leftMs);
    return leftMs > 0;
  }

  protected isDue(record: ConsumerRecord): boolean {
    return this.#dueInMs(record) <= 0;
  }

  /** For a call that must not go on yet. It has to ask the permit again afterwards. */
  protected awaitTurn(call: LaneCall, isEnding: () => boolean): Promise<void> {
    const { permit, slice, slowCalls, transactions } = this.run;
    if (permit.isHeld) return slice.next();
    slowCalls.end(call);
    const waiting = this.awaitPermit(permit, isEnding);
    return transactions?.commitWait.count(waiting) ?? waiting;
  }

  protected newCall(abort: AbortController): LaneCall {
    return new LaneCall(this, this.#member, abort.signal);
  }

  protected taskOf(abort: AbortController, process: (call: LaneCall) => Promise<void>): Task {
    const call = this.newCall(abort);
    return () => this.run.offsets.calls.run(call, () => process(call), call.scope);
  }

  /** Calls the application for a record or a batch, in a transaction if the run has them. */
  protected callHandler<Given extends Partial<BatchProcessing>>(
    call: LaneCall,
    records: ConsumerRecord | ConsumerRecord[],
    handler: (given: Given) => unknown,
    given: Given,
  ): unknown {
    const { transactions } = this.run;
    const first = Array.isArray(records) ? records[0]! : records;
    // To await `undefined` would make a promise for each record, and promises are slow in an asynchronous context.
    if (transactions === null) return this.#attempt(call, first, handler, given) ?? resolved;
    // The time limit leaves out the commit: a retry after a commit with an unknown outcome could write the results twice.
    const work = async (transaction: HandlerTransaction): Promise<void> => {
      // The begin of the transaction may have waited for the end of an outage.
      while (!this.run.permit.isHeld) {
        if (this.isStopping) throw new Error('the coordinator has not confirmed that this consumer is still a member of its group');
        await this.awaitPermit(this.run.permit, () => this.isStopping);
      }
      await transactions.commitWait.exclude(() => this.#attempt(call, first, handler, { ...given, transaction }));
      // A commit that waits for the end of an outage is not a slow handler.
      this.run.slowCalls.end(call);
    };
    if (call.around === null) return transactions.around(call, [records].flat(), work);
    // Only the running handler counts as a call. One that awaits `stop` would otherwise wait for the earlier ones, and they for it.
    return call.around(call, [records].flat(), (transaction) => this.run.offsets.calls.run(call, () => work(transaction), call.scope));
  }

  #attempt<Given extends Partial<BatchProcessing>>(
    call: LaneCall,
    first: ConsumerRecord,
    handler: (given: Given) => unknown,
    given: Given,
  ): unknown {
    const { settings, slowCalls } = this.run;
    slowCalls.begin(call, first.offset);
    return settings.handlerTimeoutMs === null ? call.scope.invoke(handler, given) : this.#timedAttempt(call, first, handler, given);
  }

  /** It is a method of its own, because its closures would cost the calls without a time limit an allocation. */
  #timedAttempt<Given extends Partial<BatchProcessing>>(
    call: LaneCall,
    record: ConsumerRecord,
    handler: (given: Given) => unknown,
    given: Given,
  ): Promise<unknown> {
    const { settings, platform, offsets } = this.run;
    let hasTimedOut = false;
    const resolveOffset = (offset: number): void => {
      if (!hasTimedOut) given.resolveOffset!(offset);
    };
    return withHandlerTimeout(platform.timers, settings.handlerTimeoutMs!, {
      record,
      abandoned: call.signal,
      invoke: (signal) => call.scope.invoke(handler, { ...given, signal, ...('resolveOffset' in given && { resolveOffset }) }),
      onTimeout: (abort, returned) => {
        hasTimedOut = true;
        offsets.calls.disown(call.scope, timedOutCall(call), abort, returned);
      },
    });
  }

  protected newRetries(): HandlerRetries {
    return handlerRetries(this.run.platform.random, this.run.settings);
  }

  protected eachMessage(message: ConsumerRecord, retries: HandlerRetries, call: LaneCall): unknown {
    const { signal } = call;
    const { spans } = this.run;
    const { eachMessage } = this.run.settings;
    const { topic, partition } = message;
    const history = this.#stage < 0 ? null : historyOf(message);
    const own = originOf(message);
    const attempt = (history?.attempts ?? 0) + retries.failuresAt(own.offset) + 1;
    const processing = { topic, partition, signal, pause: this.pause, message, attempt, origin: history?.origin ?? own };
    if (!spans.isOn) return this.callHandler(call, message, eachMessage!, processing);
    return spans.around([message], () => this.callHandler(call, message, eachMessage!, processing));
  }

  /**
   * Waits for the next attempt, or returns true if the record has gone to another topic. The task keeps its place among the running ones
   * meanwhile, so an outage does not use up the retries of all other records. @throws if the record has nowhere to go
   */
  protected async recover(record: ConsumerRecord, retries: HandlerRetries, error: unknown, call: LaneCall): Promise<boolean> {
    const { offset } = record;
    this.run.slowCalls.end(call);
    const isEnding = (): boolean => this.isStopping || this.#isLost(call, error);
    if (!isEnding() && !(await this.#waitIfInterrupted(record, retries, error, call))) {
      this.run.failureMetrics.failedCalls++;
      const waitMs = retries.fail(offset);
      const failures = retries.failuresAt(offset);
      if (waitMs === null || verdictOn(error, failures) !== 'retry') {
        try {
          await this.#giveUp(record, error, failures, call);
          return true;
        } catch (failure) {
          // The next owner of a lost partition gets the record again, and so does the next run after an interrupted write.
          const isLeft = this.#isLost(call, failure) || call.interruption !== null;
          this.runner.stop(this, offset);
          if (isLeft) return false;
          throw failure;
        }
      }
      if (offset === this.firstUnprocessed?.offset) this.#stuck = { offset, problem: stuckProblem(record, failures) };
      this.run.failureMetrics.retries++;
      this.run.platform.logger.warn('processing a record failed, trying again', failureFields(record, error, failures));
      await this.runner.stopped.until(() => this.isStopping, waitMs);
    }
    // The failed record stays unprocessed, so the commit ends there anyway.
    if (isEnding()) this.runner.stop(this, offset);
    return false;
  }

  #isLost(call: LaneCall, error: unknown): boolean {
    return this.run.offsets.isLost(call) || this.run.offsets.isTopicGone(call, error);
  }

  /** Returns true, after a backoff, if the failure of a transaction does not count against its record. */
  async #waitIfInterrupted(record: ConsumerRecord, retries: HandlerRetries, error: unknown, call: LaneCall): Promise<boolean> {
    const { offset } = record;
    const { interruption } = call;
    if (interruption === null) return false;
    call.interruption = null;
    if (this.#interrupted.offset !== offset) this.#interrupted = { offset, count: 0, hasTimedOut: false };
    // An outage causes one timeout, because the next transaction cannot begin before its end. More show that the call is too slow.
    if (interruption === 'timeout' && this.#interrupted.hasTimedOut) return false;
    this.#interrupted.hasTimedOut ||= interruption === 'timeout';
    await this.#backOff(record, error, retries.failuresAt(offset), ++this.#interrupted.count);
    return true;
  }

  async #backOff(record: ConsumerRecord, error: unknown, failures: number, interruptions: number): Promise<void> {
    const { commitWait, outageBackoffMs } = this.run.transactions!;
    this.#stuck = { offset: record.offset, problem: stuckProblem(record, failures + interruptions) };
    this.run.platform.logger.warn('a transaction was interrupted, trying again', failureFields(record, error, failures));
    await commitWait.count(this.runner.stopped.until(() => this.isStopping, outageBackoffMs));
  }

  #dueInMs(record: ConsumerRecord): number {
    if (this.#stage < 0) return 0;
    return record.timestamp + this.run.settings.retryTopics[this.#stage]!.delayMs - this.run.platform.clock.now();
  }

  /** Moves the record to the next retry topic, or to the dead-letter topic. It counts as processed only when it is written there. */
  async #giveUp(record: ConsumerRecord, error: unknown, failures: number, call: LaneCall): Promise<void> {
    const { platform, spans, failureMetrics, settings, consumerSettings } = this.run;
    const { deadLetter, retryTopics } = settings;
    const verdict = verdictOn(error, failures);
    const write = (copy: DeadLetterRecord): Promise<unknown> => this.#write(copy, record, failures, call);
    const retry = verdict === 'bad record' ? undefined : retryTopics[this.#stage + 1];
    await moveFailedRecord(
      {
        platform,
        spans,
        failureMetrics,
        groupId: consumerSettings.groupId,
        deadLetter: verdict === 'fatal' ? undefined : deadLetter,
        retry,
        write,
      },
      { record, error, failures, history: this.#stage < 0 ? undefined : historyOf(record) },
    );
  }

  /** With transactions, the offset of the original needs one too. It includes the copy if that has the same producer. */
  async #write(copy: DeadLetterRecord, original: ConsumerRecord, failures: number, call: LaneCall): Promise<unknown> {
    const { transactions, settings } = this.run;
    const { producer } = settings.deadLetter!;
    const send = (): Promise<unknown> => sendLetter(settings.deadLetter!, copy);
    if (transactions === null) return send();
    const sendIn = (transaction: HandlerTransaction): Promise<unknown> => transaction.send({ ...copy, [serialized]: true } as never);
    // A timeout says nothing about the record, and the record has nowhere else to go. So only the end of the lane limits the attempts.
    for (let interruptions = 1; ; interruptions++) {
      call.interruption = null;
      try {
        return await transactions.around(call, [original], Object.is(producer, settings.transaction) ? sendIn : send);
      } catch (error) {
        // The transaction does not know of the timeouts of another producer.
        if (isWriteTimeout(error)) call.interruption ??= 'timeout';
        if (call.interruption === null) throw error;
        if (!this.isStopping) await this.#backOff(original, error, failures, interruptions);
        if (this.isStopping || this.#isLost(call, error)) throw error;
      }
    }
  }
}

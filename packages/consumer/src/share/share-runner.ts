/** Processes the records of a share group for `ShareConsumer.run`: several at a time, and in no order. Only a call takes a slot. */
import type { ChangeSignal, HealthProblem } from '@millrace/network-client';
import { verdictOn } from '../run/failure-policy.js';
import type { HandlerCalls } from '../run/handler-calls.js';
import { withHandlerTimeout } from '../run/handler-timeout.js';
import { SlowCalls, type WatchedCall } from '../run/slow-calls.js';
import type { AcknowledgeType } from './acquired-records.js';
import { deadLetterRoute, type DeadLetterRoute, type JobFailure, type RouteParts } from './dead-letter-routes.js';
import { JobIntake } from './job-intake.js';
import { LoneWait } from './lone-wait.js';
import { RetryLog } from './retry-log.js';
import type { Job, ShareFetcher } from './share-fetcher.js';
import { stuckJobs } from './share-health.js';
import type { ShareRunSettings } from './share-run-options.js';
import { Turns, type TimedCall } from './turns.js';
import { WaitingJobs } from './waiting-jobs.js';

/** One attempt of a job, and the write of its dead letter. */
export interface ShareCall extends TimedCall, WatchedCall {
  /** It makes its signal at the first use, which costs more than the rest of a short call. */
  readonly abort: AbortController;
  isAbandoned: boolean;
}

/** What the runner needs from its consumer. */
export interface ShareRunParts extends RouteParts {
  readonly changed: ChangeSignal;
  readonly calls: HandlerCalls<ShareCall>;
  readonly fetcher: ShareFetcher;
  readonly maxPollIntervalMs: number;
  /** `stop` or `close` has been called. */
  isStopping(): boolean;
}

/** 'retry': the job waits for its next attempt. 'give back': a release that is not the job's fault. */
type Outcome = AcknowledgeType | 'retry' | 'give back';

/** How long a stop waits for dead letters after `stopTimeoutMs`. */
const LAST_LETTERS_WAIT_MS = 5_000;

export class ShareRunner {
  /** The error that has ended the run. */
  failure: { readonly error: unknown } | null = null;
  readonly settings: ShareRunSettings;
  readonly route: DeadLetterRoute;
  readonly intake: JobIntake;
  readonly #turns: Turns;
  readonly #loneWait: LoneWait;
  readonly #slowCalls: SlowCalls;
  readonly #retryLog: RetryLog;
  readonly #parts: ShareRunParts;
  readonly #running = new Set<ShareCall>();
  /** Those of the calls that write a dead letter. */
  readonly #givingUp = new Set<ShareCall>();
  #hasStopped = false;
  #isTakingUnbegun = false;

  constructor(settings: ShareRunSettings, parts: ShareRunParts) {
    const { platform, changed, fetcher } = parts;
    const { clock, timers, logger } = platform;
    this.settings = settings;
    this.route = deadLetterRoute(settings.deadLetter, parts);
    this.intake = new JobIntake(clock, fetcher, new WaitingJobs(platform, changed, settings));
    this.#parts = parts;
    this.#slowCalls = new SlowCalls({ timers, logger, limitMs: parts.maxPollIntervalMs, calls: () => this.#running });
    this.#turns = new Turns({ ...parts, clock });
    this.#loneWait = new LoneWait(platform, () => (this.freeSlots > 0 ? this.#turns.loneJob : undefined));
    fetcher.runState = () => this.#turns.runState;
    this.#retryLog = new RetryLog(platform);
  }

  get isIdle(): boolean {
    return this.#running.size === 0 && !this.#isTakingUnbegun;
  }

  /** While a job runs alone, a crash would use up a delivery of each record that is fetched meanwhile. */
  get mayFetch(): boolean {
    return this.#turns.isShared;
  }

  get freeSlots(): number {
    return this.settings.recordsConcurrentlyProcessed - this.#running.size;
  }

  get isEnding(): boolean {
    return this.#hasStopped || this.failure !== null || this.#parts.isStopping();
  }

  get problems(): HealthProblem[] {
    const running = Array.from(this.#running, ({ job }) => job);
    // A call with a time limit cannot hang.
    const slow = this.settings.handlerTimeoutMs === null ? this.#slowCalls.problems : [];
    return [this.#loneWait.problem, ...slow, ...stuckJobs(this.intake.waiting, running)].filter((problem) => problem !== null);
  }

  /** Fills the free slots. A handler can pause its worker, so `mustYield` is asked before each job. @throws as `ShareFetcher.next` does */
  startDue(mustYield: () => boolean): void {
    const turns = this.#turns;
    this.#takeRedelivered(turns.suspectFrom);
    while (this.freeSlots > 0 && !this.isEnding && !mustYield()) {
      const { isShared } = turns;
      const job = isShared ? this.intake.next(this.freeSlots) : turns.next(this.#running);
      if (job === undefined) break;
      if (isShared && turns.runsAlone(job)) turns.add([job]);
      else if (job.acquired.isLost) job.acquired.giveBack(job.record.offset);
      else if (!this.#passToRunningCall(job)) this.#start(job);
    }
    this.#loneWait.check();
  }

  /** Waits for the calls in progress, at most `stopTimeoutMs`, and gives all unfinished jobs back. */
  async stop(): Promise<void> {
    const { changed, platform } = this.#parts;
    this.#hasStopped = true;
    this.#turns.giveBack();
    this.intake.waiting.giveBack();
    void this.#takeUnbegun();
    changed.raise();
    await changed.until(() => this.isIdle, this.settings.stopTimeoutMs);
    for (const call of this.#running) {
      call.isAbandoned = true;
      call.abort.abort();
      if (!this.#givingUp.has(call)) this.#end(call, 'give back');
    }
    await changed.until(() => this.isIdle, LAST_LETTERS_WAIT_MS);
    this.#isTakingUnbegun = false;
    for (const call of this.#running) {
      const { topic, partition, offset, deliveryCount } = call.job.record;
      const fields = { topic, partition, offset, deliveryCount };
      platform.logger.error('the stop has ended before a dead letter was written, releasing its record', fields);
      this.#end(call, 'give back');
    }
    changed.raise();
  }

  /** Takes all records with this delivery count or a higher one, and those before them, whether they have a slot or not. */
  #takeRedelivered(deliveryCount: number): void {
    const { fetcher, rules } = this.#parts;
    const taken: Job[] = [];
    try {
      while (fetcher.unreadDeliveryCount >= deliveryCount) {
        const job = fetcher.next();
        if (job === undefined) break;
        if (rules.isLastDelivery(job.record)) this.#start(job);
        else taken.push(job);
      }
    } finally {
      if (taken.length > 0) this.#turns.add(taken);
      if (this.#hasStopped) this.#turns.giveBack();
    }
  }

  /** Other brokers may discard a record that is released at its last delivery. So it needs a dead letter, also if its fetch is in flight. */
  async #takeUnbegun(): Promise<void> {
    if (this.route.writer === 'broker') return;
    this.#isTakingUnbegun = true;
    this.#takeLastDeliveries();
    // The renewals are sent after the responses to all earlier requests.
    await this.#parts.fetcher.renewHeld();
    if (this.#isTakingUnbegun) this.#takeLastDeliveries();
    this.#isTakingUnbegun = false;
    this.#parts.changed.raise();
  }

  #takeLastDeliveries(): void {
    const { fetcher, rules } = this.#parts;
    while (fetcher.unreadDeliveryCount >= rules.deliveryLimit) {
      try {
        return this.#takeRedelivered(rules.deliveryLimit);
      } catch (error) {
        this.#fail(error);
      }
    }
  }

  /** After a lost session, the broker redelivers the records that still run here. A second call would do their work twice. */
  #passToRunningCall({ record, acquired }: Job): boolean {
    // A suspect needs a turn of its own.
    if (record.deliveryCount! >= this.#turns.suspectFrom) return false;
    for (const { job } of this.#running) {
      if (!job.acquired.isLost || job.acquired.key !== acquired.key || job.record.offset !== record.offset) continue;
      // A log that has lost its end can have another record at this offset.
      if (job.record.leaderEpoch !== record.leaderEpoch || job.record.exactTimestamp !== record.exactTimestamp) continue;
      job.acquired.giveBack(record.offset);
      job.acquired = acquired;
      return true;
    }
    return false;
  }

  #start(job: Job): void {
    const call: ShareCall = {
      job,
      state: job.acquired,
      abort: new AbortController(),
      beganMs: this.#parts.platform.clock.monotonic(),
      isAbandoned: false,
      watchedOffset: -1,
      checks: 0,
    };
    this.#running.add(call);
    this.#turns.onBegin(call);
    if (!this.#turns.runsAlone(job)) this.#loneWait.end();
    void this.#parts.calls.run(call, () => this.#process(call)).then((outcome) => this.#end(call, outcome));
  }

  /** Never rejects. */
  async #process(call: ShareCall): Promise<Outcome> {
    const { job } = call;
    const { record } = job;
    // The record may be the reason why the workers of its earlier deliveries have crashed.
    if (job.failures === 0 && this.#parts.rules.isLastDelivery(record)) {
      const error = new Error(`no worker finished the record in ${record.deliveryCount! - 1} deliveries`);
      return this.#giveUp(call, { error, isThrown: false });
    }
    let result: unknown;
    let failure: JobFailure | null = null;
    this.#slowCalls.begin(call, record.offset);
    try {
      result = await this.#parts.spans.around([record], () => this.#invoke(call));
      if (result === 'release' || result === 'reject') failure = { error: new Error(`the handler returned '${result}'`), isThrown: false };
    } catch (error) {
      failure = { error, isThrown: true };
    }
    this.#slowCalls.end(call);
    if (call.isAbandoned) return 'give back';
    this.intake.onEnded(job, call.beganMs);
    if (failure === null) return 'accept';
    job.failures++;
    this.#parts.failureMetrics.failedCalls++;
    return result === 'reject' ? this.#giveUp(call, failure) : this.#onFailure(call, failure);
  }

  #invoke({ job: { record: message, failures }, abort }: ShareCall): unknown {
    const { eachMessage, handlerTimeoutMs } = this.settings;
    const attempt = failures + 1;
    if (handlerTimeoutMs !== null) {
      const invoke = (signal: AbortSignal): unknown => eachMessage({ message, attempt, signal });
      return withHandlerTimeout(this.#parts.platform.timers, handlerTimeoutMs, { record: message, abandoned: abort.signal, invoke });
    }
    return eachMessage({
      message,
      attempt,
      get signal() {
        return abort.signal;
      },
    });
  }

  #onFailure(call: ShareCall, failure: JobFailure): Outcome | Promise<Outcome> {
    const { job } = call;
    // The error may come from the shutdown itself.
    if (this.isEnding) return 'give back';
    const verdict = verdictOn(failure.error, job.failures, 'share');
    if (verdict === 'fatal') return this.#fail(failure.error);
    if (verdict === 'bad record' || job.failures > this.settings.retries) return this.#giveUp(call, failure);
    this.#parts.failureMetrics.retries++;
    // A handler that returns 'release' knows of the failure.
    if (failure.isThrown) this.#retryLog.add(job, failure.error);
    return 'retry';
  }

  async #giveUp(call: ShareCall, failure: JobFailure): Promise<Outcome> {
    this.#givingUp.add(call);
    try {
      return await this.route.giveUp(call.job, failure);
    } catch (error) {
      return this.#fail(error);
    } finally {
      this.#givingUp.delete(call);
    }
  }

  /** Ends the run. The job that has caused this uses up a delivery, or it could end every run for ever. */
  #fail(error: unknown): Outcome {
    if (this.failure !== null) return 'give back';
    this.failure = { error };
    this.#parts.changed.raise();
    return 'release';
  }

  #end(call: ShareCall, outcome: Outcome): void {
    if (!this.#running.delete(call)) return;
    const { acquired, record } = call.job;
    if (outcome === 'retry' && !this.#hasStopped) this.intake.waiting.add(call.job);
    else if (outcome === 'retry' || outcome === 'give back') acquired.giveBack(record.offset);
    else acquired.acknowledge(record.offset, outcome);
    this.#turns.onEnd(call);
    this.#parts.changed.raise();
  }
}

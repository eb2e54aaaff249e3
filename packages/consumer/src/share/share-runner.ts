/** Processes the records of a share group for `ShareConsumer.run`: several at a time, and in no order. */
import type { ChangeSignal, HealthProblem } from '@millrace/network-client';
import type { LogFields, Platform } from '@millrace/platform';
import { Backoff } from '@millrace/platform/waiting';
import { warn } from '@millrace/platform/warnings';
import type { ConsumerRecord } from '../consumer-record.js';
import type { ProcessSpans } from '../process-spans.js';
import { errorText } from '../run/dead-letter.js';
import { verdictOn } from '../run/failure-policy.js';
import type { HandlerCalls } from '../run/handler-calls.js';
import { withHandlerTimeout } from '../run/handler-timeout.js';
import { stuckProblem } from '../run/lane.js';
import { SlowCalls, type WatchedCall } from '../run/slow-calls.js';
import type { AcknowledgeType } from './acquired-records.js';
import type { OpenRecord } from './blocked-partition.js';
import { Pace } from './pace.js';
import { longestWaitMs, PostponedRecords } from './postponed-records.js';
import { RetriesInPlace, type RetriedCall } from './retries-in-place.js';
import type { Delivery, ShareFetcher } from './share-fetcher.js';
import type { ShareRunSettings } from './share-run-options.js';

export interface ShareCall extends RetriedCall, WatchedCall {
  readonly beganMs: number;
  isAbandoned: boolean;
}

/** What the runner needs from its consumer. */
export interface ShareRunParts {
  readonly platform: Platform;
  readonly spans: ProcessSpans;
  readonly changed: ChangeSignal;
  readonly calls: HandlerCalls<ShareCall>;
  readonly fetcher: ShareFetcher;
  readonly groupId: string;
  readonly maxPollIntervalMs: number;
  /** Never rejects. */
  deliveryLimit(): Promise<number>;
  /** Never rejects. */
  blocksPartition(record: OpenRecord): Promise<boolean>;
  /** `stop` or `close` has been called. */
  isStopping(): boolean;
}

type Outcome = AcknowledgeType | 'postponed';

/** A limit that was read is used for this long. */
const LIMIT_MAX_AGE_MS = 60_000;
/** How long a stop waits for dead letters after `stopTimeoutMs`. */
const LAST_LETTERS_WAIT_MS = 5_000;

export class ShareRunner {
  /** The error that has ended the run. */
  failure: { readonly error: unknown } | null = null;
  readonly pace: Pace;
  readonly postponed: PostponedRecords;
  readonly settings: ShareRunSettings;
  /** Null without `deadLetter`. A failed record is then released, and its redeliveries serve as retries. */
  readonly #inPlace: RetriesInPlace<ShareCall> | null;
  readonly #slowCalls: SlowCalls;
  readonly #backoff: Backoff;
  readonly #parts: ShareRunParts;
  readonly #running = new Set<ShareCall>();
  #hasStopped = false;
  #isTakingUnbegun = false;
  #deliveryLimit: { readonly value: Promise<number>; readonly untilMs: number } | null = null;

  constructor(settings: ShareRunSettings, parts: ShareRunParts) {
    const { random, timers, logger } = parts.platform;
    const { deadLetter } = settings;
    this.settings = settings;
    this.#parts = parts;
    this.#backoff = new Backoff(random, settings.retryBackoffMs, settings.retryBackoffMaxMs);
    this.#slowCalls = new SlowCalls({ timers, logger, limitMs: parts.maxPollIntervalMs, calls: () => this.#running });
    this.#inPlace =
      deadLetter === undefined
        ? null
        : new RetriesInPlace({
            ...parts,
            settings,
            deadLetter,
            attempt: (call) => this.#attemptInPlace(call),
            deliveryLimit: () => this.deliveryLimit(),
            isEnding: () => this.isEnding,
            fail: (error) => this.#fail(error),
          });
    this.pace = new Pace(parts.platform.clock);
    this.postponed = new PostponedRecords(parts.platform.clock, (record) => parts.blocksPartition(record));
  }

  get isIdle(): boolean {
    return this.#running.size === 0 && !this.#isTakingUnbegun;
  }

  get isFull(): boolean {
    return this.freeSlots <= 0;
  }

  get freeSlots(): number {
    return this.settings.recordsConcurrentlyProcessed - this.#running.size;
  }

  get isEnding(): boolean {
    return this.#hasStopped || this.failure !== null || this.#parts.isStopping();
  }

  get problems(): HealthProblem[] {
    return [...this.#running].flatMap(({ record, failures }) => stuckProblem(record, failures) ?? []);
  }

  start({ record, acquired }: Delivery): void {
    const call: ShareCall = {
      record,
      acquired,
      state: acquired,
      abort: new AbortController(),
      beganMs: this.#parts.platform.clock.monotonic(),
      isAbandoned: false,
      failures: 0,
      watchedOffset: -1,
      checks: 0,
    };
    this.#running.add(call);
    void this.#parts.calls
      .run<Outcome>(call, () => this.#inPlace?.process(call) ?? this.#processOnce(call))
      .then((type) => this.#end(call, type));
  }

  /** Waits for the calls in progress, at most `stopTimeoutMs`, and releases the records of the others, or writes their dead letters. */
  async stop(): Promise<void> {
    const { changed, platform } = this.#parts;
    this.#hasStopped = true;
    this.postponed.releaseAll();
    if (this.#inPlace !== null) void this.#takeUnbegun();
    changed.raise();
    await changed.until(() => this.isIdle, this.settings.stopTimeoutMs);
    for (const call of this.#running) {
      call.isAbandoned = true;
      call.abort.abort();
    }
    if (this.#inPlace !== null) {
      await changed.until(() => this.isIdle, LAST_LETTERS_WAIT_MS);
      for (const { record } of this.#running)
        platform.logger.error('the stop has ended before a dead letter was written, releasing its record', fieldsOf(record, null));
      this.#isTakingUnbegun = false;
      changed.raise();
    }
    for (const call of this.#running) this.#end(call, 'release');
  }

  /** The fetched records that are at their last delivery need dead letters. So do those of a fetch that is still in flight. */
  async #takeUnbegun(): Promise<void> {
    this.#isTakingUnbegun = true;
    await this.#takeLastDeliveries();
    // The renewals are sent after the responses to all earlier requests.
    await this.#parts.fetcher.renewHeld();
    await this.#takeLastDeliveries();
    this.#isTakingUnbegun = false;
    this.#parts.changed.raise();
  }

  async #takeLastDeliveries(): Promise<void> {
    const { fetcher } = this.#parts;
    if (fetcher.unreadDeliveryCount <= 1) return;
    const limit = await this.deliveryLimit();
    while (this.#isTakingUnbegun && fetcher.unreadDeliveryCount >= limit) {
      try {
        const delivery = fetcher.nextDelivery();
        if (delivery === undefined) return;
        this.start(delivery);
      } catch (error) {
        this.#fail(error);
      }
    }
  }

  #attempt(call: ShareCall): unknown {
    const { record, abort } = call;
    const { platform, spans } = this.#parts;
    const { eachMessage, handlerTimeoutMs } = this.settings;
    this.#slowCalls.begin(call, record.offset);
    return spans.around([record], () => {
      if (handlerTimeoutMs === null) return eachMessage({ message: record, signal: abort.signal });
      const invoke = (signal: AbortSignal): unknown => eachMessage({ message: record, signal });
      return withHandlerTimeout(platform.timers, handlerTimeoutMs, { record, abandoned: abort.signal, invoke });
    });
  }

  async #attemptInPlace(call: ShareCall): Promise<unknown> {
    try {
      return await this.#attempt(call);
    } finally {
      this.#slowCalls.end(call);
    }
  }

  async #processOnce(call: ShareCall): Promise<Outcome> {
    let outcome: Outcome;
    try {
      const result = await this.#attempt(call);
      if (result === 'release') outcome = await this.#backOff(call, null);
      else outcome = result === 'reject' ? result : 'accept';
    } catch (error) {
      outcome = await this.#onError(call, error);
    }
    if (outcome === 'accept') this.postponed.onSuccess(call, call.beganMs);
    return outcome;
  }

  async #onError(call: ShareCall, error: unknown): Promise<Outcome> {
    const verdict = this.isEnding ? 'retry' : verdictOn(error, 1, 'share');
    if (verdict === 'bad record') {
      this.#parts.platform.logger.error('a record could not be processed, rejecting it', fieldsOf(call.record, errorText(error)));
      return 'reject';
    }
    if (verdict === 'fatal') this.failure = { error };
    return this.#backOff(call, errorText(error));
  }

  /** The call keeps its place among the running ones during the backoff, so an outage does not use up the deliveries of all other records. */
  async #backOff(call: ShareCall, error: string | null): Promise<Outcome> {
    const { platform, changed } = this.#parts;
    const failedMs = platform.clock.monotonic();
    const deliveryCount = call.record.deliveryCount!;
    const fields = fieldsOf(call.record, error);
    this.#slowCalls.end(call);
    this.postponed.onFailure(call);
    // Kafka allows no limit below two.
    const deliveriesLeft = deliveryCount === 1 ? Infinity : (await this.deliveryLimit()) - deliveryCount;
    if (deliveriesLeft <= 0) {
      platform.logger.error(
        'a record failed at its last delivery, so the broker discards it or writes it to the dead-letter queue',
        fields,
      );
      return 'release';
    }
    const waitMs = this.settings.hasOwnBackoff ? 0 : longestWaitMs(deliveriesLeft);
    const delay = waitMs === 0 ? '' : ` within ${waitMs / 1000} s; set retryBackoffMs to choose the wait`;
    if (error !== null) platform.logger.warn(`processing a record failed, releasing it${delay}`, fields);
    else if (waitMs > 0)
      warn(platform.logger, 'MLR_RELEASE_DELAYED', `the handler returned 'release', and the worker releases the record${delay}`, {
        fields,
        oncePer: this,
      });
    await changed.until(() => this.isEnding, this.#backoff.afterFailures(deliveryCount));
    if (waitMs === 0 || this.isEnding) return 'release';
    this.postponed.add(call, failedMs, deliveriesLeft);
    return 'postponed';
  }

  deliveryLimit(): Promise<number> {
    const nowMs = this.#parts.platform.clock.monotonic();
    if (this.#deliveryLimit === null || nowMs >= this.#deliveryLimit.untilMs)
      this.#deliveryLimit = { value: this.#parts.deliveryLimit(), untilMs: nowMs + LIMIT_MAX_AGE_MS };
    return this.#deliveryLimit.value;
  }

  #fail(error: unknown): void {
    this.failure ??= { error };
    this.#parts.changed.raise();
  }

  #end(call: ShareCall, type: Outcome): void {
    if (!this.#running.delete(call)) return;
    // Redelivered records are not passed on if they have to wait, so they are no reason to fetch ahead.
    if (call.record.deliveryCount === 1 && type !== 'release') this.pace.onEnded(call.beganMs);
    if (type !== 'postponed') call.acquired.acknowledge(call.record.offset, type);
    this.#parts.changed.raise();
  }
}

function fieldsOf({ topic, partition, offset, deliveryCount }: ConsumerRecord, error: string | null): LogFields {
  return { topic, partition, offset, deliveryCount, ...(error !== null && { error }) };
}

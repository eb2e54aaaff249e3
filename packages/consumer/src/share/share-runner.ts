/** Processes the records of a share group for `ShareConsumer.run`: several at a time, and in no order. */
import { checkOptions, numberOption, valueText, type OptionTable } from '@millrace/config/internal/options';
import type { ChangeSignal } from '@millrace/network-client/internal';
import type { LogFields, Platform } from '@millrace/platform';
import { Backoff } from '@millrace/platform/internal/waiting';
import type { ConsumerRecord } from '../consumer-record.js';
import type { ProcessSpans } from '../process-spans.js';
import { errorText } from '../run/dead-letter.js';
import { verdictOn } from '../run/failure-policy.js';
import type { HandlerCalls } from '../run/handler-calls.js';
import type { AcknowledgeType } from './acquired-records.js';
import type { OpenRecord } from './blocked-partition.js';
import { Pace } from './pace.js';
import { longestWaitMs, PostponedRecords } from './postponed-records.js';
import type { Delivery } from './share-fetcher.js';

export interface ShareProcessing {
  readonly message: ConsumerRecord;
  /** Aborted when `stop` no longer waits for this call: the record is delivered again. */
  readonly signal: AbortSignal;
}

export interface ShareRunOptions {
  /** Its result may name the acknowledgement. Default: 'accept'. */
  eachMessage: (processing: ShareProcessing) => unknown;
  /** Default 1. */
  recordsConcurrentlyProcessed?: number;
  /** Default 600. Without it and `retryBackoffMaxMs`, a record also waits up to five minutes before each of its last two deliveries. */
  retryBackoffMs?: number;
  /** Default 30000. */
  retryBackoffMaxMs?: number;
  /** Default 15000. */
  stopTimeoutMs?: number;
  /** Ends the run as `stop` does. */
  signal?: AbortSignal | undefined;
}

export const shareRunOptionTable: OptionTable<ShareRunOptions> = {
  eachMessage: {
    type: '(processing) => Promise<void>',
    about: "Called for each record. Returning 'release' is like throwing an error, and 'reject' like throwing one with `retriable: false`.",
  },
  recordsConcurrentlyProcessed: { type: 'number', default: 1, min: 1, about: 'The number of records processed concurrently.' },
  retryBackoffMs: {
    type: 'number',
    default: 600,
    about:
      'How long a failed record is held before its release. It doubles with each delivery. Setting it or its maximum turns off the long waits for outages.',
  },
  retryBackoffMaxMs: { type: 'number', default: 30_000, about: 'The maximum of this exponential backoff.' },
  stopTimeoutMs: {
    type: 'number',
    default: 15_000,
    about: 'How long a stop waits for calls in progress. After that their `signal` is aborted and their records are released.',
  },
  signal: { type: 'AbortSignal', about: 'Ends the run as `stop` does.' },
};

export interface ShareCall extends Delivery {
  readonly abort: AbortController;
  isAbandoned: boolean;
}

/** What the runner needs from its consumer. */
export interface ShareRunParts {
  readonly platform: Platform;
  readonly spans: ProcessSpans;
  readonly changed: ChangeSignal;
  readonly calls: HandlerCalls<ShareCall>;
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

export class ShareRunner {
  /** The error that has ended the run. */
  failure: { readonly error: unknown } | null = null;
  readonly pace: Pace;
  readonly postponed: PostponedRecords;
  readonly #hasOwnBackoff: boolean;
  readonly #eachMessage: ShareRunOptions['eachMessage'];
  readonly #limit: number;
  readonly #stopTimeoutMs: number;
  readonly #backoff: Backoff;
  readonly #parts: ShareRunParts;
  readonly #running = new Set<ShareCall>();
  #hasStopped = false;
  #deliveryLimit: { readonly value: Promise<number>; readonly untilMs: number } | null = null;

  /** @throws TypeError or RangeError naming the option */
  constructor(options: ShareRunOptions, parts: ShareRunParts) {
    checkOptions('run', options, shareRunOptionTable);
    if (typeof options.eachMessage !== 'function')
      throw new TypeError(`run: eachMessage: expected a function, got ${valueText(options.eachMessage)}`);
    const number = (name: keyof ShareRunOptions): number => numberOption(shareRunOptionTable, options, name);
    this.#eachMessage = options.eachMessage;
    this.#limit = number('recordsConcurrentlyProcessed');
    this.#stopTimeoutMs = number('stopTimeoutMs');
    this.#backoff = new Backoff(parts.platform.random, number('retryBackoffMs'), number('retryBackoffMaxMs'));
    this.#parts = parts;
    this.#hasOwnBackoff = options.retryBackoffMs !== undefined || options.retryBackoffMaxMs !== undefined;
    this.pace = new Pace(parts.platform.clock);
    this.postponed = new PostponedRecords(parts.platform.clock, (record) => parts.blocksPartition(record));
  }

  get isIdle(): boolean {
    return this.#running.size === 0;
  }

  get isFull(): boolean {
    return this.#running.size >= this.#limit;
  }

  get freeSlots(): number {
    return this.#limit - this.#running.size;
  }

  get isEnding(): boolean {
    return this.#hasStopped || this.failure !== null || this.#parts.isStopping();
  }

  start({ record, acquired }: Delivery): void {
    const call = { record, acquired, abort: new AbortController(), isAbandoned: false };
    this.#running.add(call);
    void this.#parts.calls.run(call, () => this.#process(call)).then((type) => this.#end(call, type));
  }

  /** Waits for the calls in progress, at most `stopTimeoutMs`, and releases the records of the others. */
  async stop(): Promise<void> {
    this.#hasStopped = true;
    this.postponed.releaseAll();
    this.#parts.changed.raise();
    await this.#parts.changed.until(() => this.isIdle, this.#stopTimeoutMs);
    for (const call of [...this.#running]) {
      call.isAbandoned = true;
      call.abort.abort();
      this.#end(call, 'release');
    }
  }

  async #process(call: ShareCall): Promise<Outcome> {
    const { record, abort } = call;
    const beganMs = this.#parts.platform.clock.monotonic();
    let outcome: Outcome;
    try {
      const result = await this.#parts.spans.around([record], () => this.#eachMessage({ message: record, signal: abort.signal }));
      if (result === 'release') outcome = await this.#backOff(call, null);
      else outcome = result === 'reject' ? result : 'accept';
    } catch (error) {
      outcome = await this.#onError(call, error);
    }
    if (outcome === 'accept') this.postponed.onSuccess(call, beganMs);
    // Redelivered records are not passed on if they have to wait, so they are no reason to fetch ahead.
    if (record.deliveryCount === 1 && outcome !== 'release') this.pace.onEnded(beganMs);
    return outcome;
  }

  async #onError(call: ShareCall, error: unknown): Promise<Outcome> {
    const verdict = this.isEnding ? 'retry' : verdictOn(error);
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
    const waitMs = this.#hasOwnBackoff ? 0 : longestWaitMs(deliveriesLeft);
    const delay = waitMs === 0 ? '' : ` within ${waitMs / 1000} s; set retryBackoffMs to choose the wait`;
    if (error !== null || waitMs > 0) platform.logger.warn(`processing a record failed, releasing it${delay}`, fields);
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

  #end(call: ShareCall, type: Outcome): void {
    if (!this.#running.delete(call)) return;
    if (type !== 'postponed') call.acquired.acknowledge(call.record.offset, type);
    this.#parts.changed.raise();
  }
}

function fieldsOf({ topic, partition, offset, deliveryCount }: ConsumerRecord, error: string | null): LogFields {
  return { topic, partition, offset, deliveryCount, ...(error !== null && { error }) };
}

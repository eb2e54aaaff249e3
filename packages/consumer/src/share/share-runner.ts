/** Processes the records of a share group for `ShareConsumer.run`: several at a time, and in no order. */
import type { ChangeSignal, HealthProblem } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import type { FailureMetrics } from '../consumer-metrics.js';
import type { ProcessSpans } from '../process-spans.js';
import type { HandlerCalls } from '../run/handler-calls.js';
import { withHandlerTimeout } from '../run/handler-timeout.js';
import { stuckProblem } from '../run/lane.js';
import { SlowCalls, type WatchedCall } from '../run/slow-calls.js';
import type { AcknowledgeType } from './acquired-records.js';
import type { GroupRules } from './group-rules.js';
import { Pace } from './pace.js';
import { RetriesInPlace, type RetriedCall } from './retries-in-place.js';
import type { Delivery, ShareFetcher } from './share-fetcher.js';
import type { ShareRunSettings } from './share-run-options.js';
import { Turns } from './turns.js';

export interface ShareCall extends RetriedCall, WatchedCall {
  readonly beganMs: number;
  isAbandoned: boolean;
}

/** What the runner needs from its consumer. */
export interface ShareRunParts {
  readonly platform: Platform;
  readonly spans: ProcessSpans;
  readonly failureMetrics: FailureMetrics;
  readonly changed: ChangeSignal;
  readonly calls: HandlerCalls<ShareCall>;
  readonly fetcher: ShareFetcher;
  readonly groupId: string;
  readonly maxPollIntervalMs: number;
  readonly rules: GroupRules;
  /** `stop` or `close` has been called. */
  isStopping(): boolean;
}

/** How long a stop waits for dead letters after `stopTimeoutMs`. */
const LAST_LETTERS_WAIT_MS = 5_000;

export class ShareRunner {
  /** The error that has ended the run. */
  failure: { readonly error: unknown } | null = null;
  readonly pace: Pace;
  readonly settings: ShareRunSettings;
  readonly #inPlace: RetriesInPlace<ShareCall>;
  readonly #turns: Turns;
  readonly #slowCalls: SlowCalls;
  readonly #parts: ShareRunParts;
  readonly #running = new Set<ShareCall>();
  #hasStopped = false;
  #isTakingUnbegun = false;

  constructor(settings: ShareRunSettings, parts: ShareRunParts) {
    const { clock, timers, logger } = parts.platform;
    this.settings = settings;
    this.#parts = parts;
    this.#slowCalls = new SlowCalls({ timers, logger, limitMs: parts.maxPollIntervalMs, calls: () => this.#running });
    this.#turns = new Turns({ ...parts, clock, slots: settings.recordsConcurrentlyProcessed });
    this.#inPlace = new RetriesInPlace({
      ...parts,
      settings,
      deadLetter: settings.deadLetter,
      turns: this.#turns,
      attempt: (call) => this.#attempt(call),
      isEnding: () => this.isEnding,
      fail: (error) => this.#fail(error),
    });
    this.pace = new Pace(clock);
  }

  get isIdle(): boolean {
    return this.#running.size === 0 && !this.#isTakingUnbegun;
  }

  /** A crash would use up a delivery of each record that is fetched meanwhile. */
  get mayFetch(): boolean {
    return this.freeSlots > 0 && this.#turns.isShared;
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

  /** Begins the fetched records that have a slot, and those that were delivered repeatedly. @throws as `ShareFetcher.next` does */
  startDue(mustYield: () => boolean): void {
    const { fetcher } = this.#parts;
    this.#startRedelivered(this.#turns.aloneFrom);
    while (this.freeSlots > 0 && !this.isEnding && !mustYield()) {
      const delivery = fetcher.nextDelivery();
      if (delivery === undefined) break;
      this.#start(delivery);
    }
    this.#turns.grant();
  }

  /** Takes all records with this delivery count or a higher one, and those before them, whether they have a slot or not. */
  #startRedelivered(deliveryCount: number): void {
    const { fetcher } = this.#parts;
    const taken: Delivery[] = [];
    try {
      while (fetcher.unreadDeliveryCount >= deliveryCount) {
        const delivery = fetcher.nextDelivery();
        if (delivery === undefined) break;
        taken.push(delivery);
      }
    } finally {
      for (const delivery of taken.toSorted((one, other) => other.record.deliveryCount! - one.record.deliveryCount!)) this.#start(delivery);
    }
  }

  #start({ record, acquired }: Delivery): void {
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
    void this.#parts.calls.run(call, () => this.#inPlace.process(call)).then((type) => this.#end(call, type));
  }

  /** Waits for the calls in progress, at most `stopTimeoutMs`, and releases the records of the others. */
  async stop(): Promise<void> {
    const { changed, platform } = this.#parts;
    this.#hasStopped = true;
    this.#turns.dismiss();
    void this.#takeUnbegun();
    changed.raise();
    await changed.until(() => this.isIdle, this.settings.stopTimeoutMs);
    for (const call of this.#running) {
      call.isAbandoned = true;
      call.abort.abort();
    }
    await changed.until(() => this.isIdle, LAST_LETTERS_WAIT_MS);
    for (const { record } of this.#running) {
      const { topic, partition, offset, deliveryCount } = record;
      const fields = { topic, partition, offset, deliveryCount };
      platform.logger.error('the stop has ended before a dead letter was written, releasing its record', fields);
    }
    this.#isTakingUnbegun = false;
    changed.raise();
    for (const call of this.#running) this.#end(call, 'release');
  }

  /**
   * The fetched records that are at their last delivery need dead letters, and so do those of a fetch that is still in flight. Without
   * `deadLetter`, the broker writes them when the records are released.
   */
  async #takeUnbegun(): Promise<void> {
    if (this.settings.deadLetter === undefined) return;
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
        return this.#startRedelivered(rules.deliveryLimit);
      } catch (error) {
        this.#fail(error);
      }
    }
  }

  async #attempt(call: ShareCall): Promise<unknown> {
    const { record, abort } = call;
    const { platform, spans } = this.#parts;
    const { eachMessage, handlerTimeoutMs } = this.settings;
    this.#slowCalls.begin(call, record.offset);
    try {
      return await spans.around([record], () => {
        if (handlerTimeoutMs === null) return eachMessage({ message: record, signal: abort.signal });
        const invoke = (signal: AbortSignal): unknown => eachMessage({ message: record, signal });
        return withHandlerTimeout(platform.timers, handlerTimeoutMs, { record, abandoned: abort.signal, invoke });
      });
    } finally {
      this.#slowCalls.end(call);
    }
  }

  #fail(error: unknown): void {
    this.failure ??= { error };
    this.#parts.changed.raise();
  }

  #end(call: ShareCall, type: AcknowledgeType): void {
    if (!this.#running.delete(call)) return;
    // Redelivered records are not passed on if they have to wait, so they are no reason to fetch ahead.
    if (call.record.deliveryCount === 1 && type !== 'release') this.pace.onEnded(call.beganMs);
    call.acquired.acknowledge(call.record.offset, type);
    this.#turns.end(call);
    this.#parts.changed.raise();
  }
}

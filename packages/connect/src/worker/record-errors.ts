/** What happens when one record cannot be converted, transformed or written: retry, skip and report, or fail. */
import { abortable } from '@millrace/network-client';
import type { Logger, Platform } from '@millrace/platform';
import { backoffMs, sleep } from '@millrace/platform/waiting';
import type { Runnable } from '../herder/status-state.js';
import { isRetriable, isTableError, type NotLoaded } from '../errors.js';
import { watchCall } from '../long-call.js';
import type { ErrorCounts } from '../metrics/task-metrics.js';
import type { Undelivered } from './undelivered.js';

/** Kafka's names of the steps, for reports. */
export type Stage = 'TRANSFORMATION' | 'KEY_CONVERTER' | 'VALUE_CONVERTER' | 'HEADER_CONVERTER' | 'KAFKA_PRODUCE' | 'TASK_PUT';

/** The step that is running, so that an error can be reported with it. */
export interface Progress {
  stage: Stage;
  className: string;
}

export interface RecordErrorSettings {
  /** `errors.retry.timeout`; -1 means no limit. */
  readonly retryTimeoutMs: number;
  readonly retryDelayMaxMs: number;
  /** `errors.tolerance=all` */
  readonly isTolerant: boolean;
  readonly logs: boolean;
  readonly logsPlace: boolean;
}

/** Where the record came from, if it is known. */
export interface Origin {
  readonly topic?: string;
  readonly partition?: number;
  readonly offset?: number;
}

const FIRST_DELAY_MS = 300;
const MAX_LOGGED_KINDS = 1_000;

export class RecordErrors<Original> {
  readonly progress: Progress = { stage: 'TRANSFORMATION', className: '' };
  readonly #settings: RecordErrorSettings;
  readonly #counts: ErrorCounts;
  readonly #platform: Platform;
  readonly #logger: Logger;
  readonly #signal: AbortSignal;
  readonly #undelivered: Undelivered;
  readonly #loggedKinds = new Set<string>();
  readonly #onSkipped: (original: Original, error: Error) => void;
  readonly #originOf: (original: Original) => Origin;
  readonly #deadLetter: ((original: Original, error: Error, progress: Progress) => Promise<void>) | null;

  constructor(options: {
    readonly settings: RecordErrorSettings;
    readonly counts: ErrorCounts;
    readonly platform: Platform;
    readonly task: Runnable;
    readonly signal: AbortSignal;
    readonly undelivered: Undelivered;
    onSkipped(original: Original, error: Error): void;
    originOf(original: Original): Origin;
    readonly deadLetter?: ((original: Original, error: Error, progress: Progress) => Promise<void>) | undefined;
  }) {
    this.#settings = options.settings;
    this.#counts = options.counts;
    this.#platform = options.platform;
    this.#logger = options.platform.logger.child({ connector: options.task.connector, task: options.task.task });
    this.#signal = options.signal;
    this.#undelivered = options.undelivered;
    this.#onSkipped = options.onSkipped;
    this.#originOf = options.originOf;
    this.#deadLetter = options.deadLetter ?? null;
  }

  /**
   * Runs an operation for one record. Returns null if the record is skipped. Only a failure makes it return a promise, because a promise
   * for each record would cost more than most operations.
   */
  run<Result>(original: Original, operation: () => Result): Result | null | Promise<Result | null> {
    try {
      return operation();
    } catch (error) {
      return this.#retry(original, operation, error as Error);
    }
  }

  /** Reports a record that is lost, or throws if that is not allowed. */
  async skip(original: Original, error: Error): Promise<void> {
    const { stage, className } = this.progress;
    const { topic = '' } = this.#originOf(original);
    const isTolerated = this.#settings.isTolerant && (this.#deadLetter !== null || !isTableError(error));
    this.#counts['total-record-failures']++;
    this.#counts['total-record-errors']++;
    this.#counts['last-error-timestamp'] = this.#platform.clock.now();
    if (this.#settings.logs || !isTolerated) {
      this.#counts['total-errors-logged']++;
      this.#logger.error('a record failed', {
        stage,
        class: className,
        error: error.message,
        ...(this.#settings.logsPlace && this.#originOf(original)),
      });
    } else this.#logFirst(topic, error);
    if (this.#deadLetter !== null) this.#counts['deadletterqueue-produce-requests']++;
    await this.#deadLetter?.(original, error, { stage, className }).catch((failure: unknown) => {
      this.#counts['deadletterqueue-produce-failures']++;
      throw failure;
    });
    if (!isTolerated) {
      // The state of the task is all that users of the REST API see.
      const place = Object.entries(this.#originOf(original)).flatMap(([name, value]) =>
        value === undefined ? [] : [`, ${name} ${value}`],
      );
      const step = `${stage.endsWith('_CONVERTER') ? `${stage.toLowerCase().replace('_', '.')}=` : ''}${className}`;
      const remedy = isRetriable(error)
        ? '. Remedy: set errors.retry.timeout=-1 to wait out such outages, or restart the task afterwards'
        : '';
      throw new Error(`Tolerance exceeded in error handler: ${error.message} (${step}${place.join('')})${remedy}`, { cause: error });
    }
    this.#counts['total-records-skipped']++;
    this.#onSkipped(original, error);
  }

  /** Messages quote values and offsets, so they cannot be part of a kind. */
  #logFirst(topic: string, error: Error): void {
    const { stage, className } = this.progress;
    const cause = error.cause as { readonly name?: string; readonly code?: string | number; readonly column?: string } | null | undefined;
    const kind = [topic, stage, className, error.name, cause?.name, cause?.code, cause?.column].join();
    if (this.#loggedKinds.has(kind)) return;
    if (this.#loggedKinds.size === MAX_LOGGED_KINDS) this.#loggedKinds.clear();
    this.#loggedKinds.add(kind);
    this.#logger.warn('skipped a record. Set errors.log.enable=true to log further records that fail in this way', {
      topic,
      stage,
      class: className,
      error: error.message,
    });
  }

  /** The attempts to reach a silent registry take minutes, and must not hold up a stop. */
  #load(loading: Promise<unknown>): Promise<unknown> {
    const show = (text: string | null): void => this.#undelivered.showWait('schema', text);
    const observer = { platform: this.#platform, logger: this.#logger, show };
    return watchCall("the converter's request for a schema", abortable(this.#signal, loading), observer);
  }

  async #retry<Result>(original: Original, operation: () => Result, firstError: Error): Promise<Result | null> {
    const { retryTimeoutMs, retryDelayMaxMs } = this.#settings;
    const { clock } = this.#platform;
    const isConverter = this.progress.stage.endsWith('_CONVERTER');
    // An outage of the schema registry hits every record, so skipping would lose them all.
    const waitsOutOutage = this.#settings.isTolerant && this.#deadLetter === null && isConverter;
    const deadlineMs = retryTimeoutMs < 0 || waitsOutOutage ? Infinity : clock.monotonic() + retryTimeoutMs;
    const place = `topic ${this.#originOf(original).topic}`;
    let isReported = false;
    let error = firstError;
    for (let failures = 0; !this.#signal.aborted;) {
      const { loading } = error as Partial<NotLoaded>;
      if (loading === undefined && !(isRetriable(error) && clock.monotonic() < deadlineMs)) break;
      try {
        if (loading === undefined) {
          this.#counts['total-record-failures']++;
          this.#counts['total-retries']++;
          if (isConverter && !isReported) this.#undelivered.report(place, `its converter is retrying: ${error.message}`);
          isReported = isConverter;
          const delayMs = backoffMs(++failures, FIRST_DELAY_MS, retryDelayMaxMs);
          await sleep(this.#platform.timers, Math.min(delayMs, deadlineMs - clock.monotonic()), { signal: this.#signal });
        } else await this.#load(loading);
        const result = operation();
        if (isReported) this.#undelivered.report(place, null);
        return result;
      } catch (next) {
        error = next as Error;
      }
    }
    // The record is not lost: the next task reads it again.
    if (this.#signal.aborted) throw error;
    if (isReported) this.#undelivered.report(place, null);
    await this.skip(original, error);
    return null;
  }
}

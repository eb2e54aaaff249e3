/** Options of `ShareConsumer.run`. */
import { checkOptions, numberOption, valueText, type OptionTable } from '@millrace/config/options';
import type { ConsumerRecord } from '../consumer-record.js';
import { checkDeadLetter, type DeadLetterOptions } from '../run/dead-letter.js';
import { runOptionTable } from '../run/run-options.js';
import type { WaitingSettings } from './waiting-jobs.js';

export interface ShareProcessing {
  readonly message: ConsumerRecord;
  /** 1 in the first call for a record. It counts the retries, and starts again if the record is redelivered after a stop or crash. */
  readonly attempt: number;
  /** Aborted after `handlerTimeoutMs`, and when `stop` no longer waits for this call: another call may process the record too. */
  readonly signal: AbortSignal;
}

export interface ShareRunOptions {
  /**
   * Called for each record. Returning `'release'` is like throwing an error, and `'reject'` like throwing one with `retriable: false`.
   * Required.
   */
  eachMessage: (processing: ShareProcessing) => unknown;
  /** The number of records that are processed concurrently. Default: 1. */
  recordsConcurrentlyProcessed?: number;
  /** After this many milliseconds, a handler call counts as failed, and its `signal` is aborted. Default: no limit. */
  handlerTimeoutMs?: number | undefined;
  /**
   * `{ topic, producer }` for the dead-letter topic (DLQ), which gets a record after its last retry. Default: the broker writes it to the
   * group's dead-letter topic.
   */
  deadLetter?: DeadLetterOptions | undefined;
  /** The maximum number of retries of a failed handler call in one delivery. Default: 18 (over five minutes). */
  retries?: number | undefined;
  /** The wait before the first retry, during which other records are processed. It doubles with each failure. Default: 600 ms. */
  retryBackoffMs?: number;
  /** The longest wait before a retry. Default: 30000 ms. */
  retryBackoffMaxMs?: number;
  /** The worker begins no new record while this many wait for a retry, and `health()` reports that. Default: 10000. */
  maxWaitingRecords?: number | undefined;
  /** Like `maxWaitingRecords`, for the size of their keys, values and headers. Default: 67108864 bytes (64 MiB). */
  maxWaitingBytes?: number | undefined;
  /** How long a stop waits for calls in progress, before it aborts their `signal` and releases their records. Default: 15000 ms. */
  stopTimeoutMs?: number;
  /** An `AbortSignal` that ends the run as `stop` does. Default: none. */
  signal?: AbortSignal | undefined;
}

/** They also apply to the records that a loop rewinds. With their jitter, these retries take at least five minutes. */
export const defaultWaiting: WaitingSettings = {
  retries: 18,
  retryBackoffMs: 600,
  retryBackoffMaxMs: 30_000,
  maxWaitingRecords: 10_000,
  maxWaitingBytes: 64 * 1024 * 1024,
};

export const shareRunOptionTable: OptionTable<ShareRunOptions> = {
  eachMessage: { type: '(processing) => Promise<void>' },
  recordsConcurrentlyProcessed: { type: 'number', default: 1, min: 1 },
  handlerTimeoutMs: runOptionTable.handlerTimeoutMs,
  deadLetter: { type: '{ topic, producer }' },
  retries: { type: 'number', default: defaultWaiting.retries },
  retryBackoffMs: { type: 'number', default: defaultWaiting.retryBackoffMs },
  retryBackoffMaxMs: { ...runOptionTable.retryBackoffMaxMs, default: defaultWaiting.retryBackoffMaxMs },
  maxWaitingRecords: { type: 'number', default: defaultWaiting.maxWaitingRecords, min: 1 },
  maxWaitingBytes: { type: 'number', default: defaultWaiting.maxWaitingBytes, min: 1 },
  stopTimeoutMs: { type: 'number', default: 15_000 },
  signal: { type: 'AbortSignal' },
};

export interface ShareRunSettings extends WaitingSettings {
  readonly eachMessage: ShareRunOptions['eachMessage'];
  readonly recordsConcurrentlyProcessed: number;
  readonly handlerTimeoutMs: number | null;
  readonly deadLetter: DeadLetterOptions | undefined;
  readonly stopTimeoutMs: number;
}

/** @throws TypeError or RangeError naming the option */
export function shareRunSettings(options: ShareRunOptions): ShareRunSettings {
  checkOptions('run', options, shareRunOptionTable);
  const { eachMessage, deadLetter } = options;
  if (typeof eachMessage !== 'function') throw new TypeError(`run: eachMessage: expected a function, got ${valueText(eachMessage)}`);
  if (deadLetter !== undefined) checkDeadLetter(deadLetter);
  const number = (name: keyof ShareRunOptions): number => numberOption(shareRunOptionTable, options, name);
  return {
    eachMessage,
    recordsConcurrentlyProcessed: number('recordsConcurrentlyProcessed'),
    handlerTimeoutMs: options.handlerTimeoutMs === undefined ? null : number('handlerTimeoutMs'),
    deadLetter,
    retries: number('retries'),
    retryBackoffMs: number('retryBackoffMs'),
    retryBackoffMaxMs: number('retryBackoffMaxMs'),
    maxWaitingRecords: number('maxWaitingRecords'),
    maxWaitingBytes: number('maxWaitingBytes'),
    stopTimeoutMs: number('stopTimeoutMs'),
  };
}

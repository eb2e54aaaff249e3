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
  /** Its result may name the acknowledgement. Default: 'accept'. */
  eachMessage: (processing: ShareProcessing) => unknown;
  /** Default 1. */
  recordsConcurrentlyProcessed?: number;
  /** Default: no limit. A call that takes longer has its `signal` aborted, and counts as failed. */
  handlerTimeoutMs?: number | undefined;
  /** Gets a record after its last retry. Default: the broker writes the record to the group's dead-letter topic. */
  deadLetter?: DeadLetterOptions | undefined;
  /** Default 18, which takes over five minutes. */
  retries?: number | undefined;
  /** Default 600. */
  retryBackoffMs?: number;
  /** Default 30000. */
  retryBackoffMaxMs?: number;
  /** The worker begins no new record while this many wait for a retry. Default 10000. */
  maxWaitingRecords?: number | undefined;
  /** The same for the bytes of their keys, values and headers. Default 67108864. */
  maxWaitingBytes?: number | undefined;
  /** Default 15000. */
  stopTimeoutMs?: number;
  /** Ends the run as `stop` does. */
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
  eachMessage: {
    type: '(processing) => Promise<void>',
    about: "Called for each record. Returning 'release' is like throwing an error, and 'reject' like throwing one with `retriable: false`.",
  },
  recordsConcurrentlyProcessed: { type: 'number', default: 1, min: 1, about: 'The number of records processed concurrently.' },
  handlerTimeoutMs: runOptionTable.handlerTimeoutMs,
  deadLetter: {
    type: '{ topic, producer }',
    about:
      'The dead-letter topic (DLQ), which receives a record after its last retry. Without it, the broker writes the record to the dead-letter topic of the group.',
  },
  retries: {
    type: 'number',
    default: defaultWaiting.retries,
    about: 'The maximum number of retries of a failed handler call in one delivery.',
  },
  retryBackoffMs: {
    type: 'number',
    default: defaultWaiting.retryBackoffMs,
    about: 'The backoff before the first retry. It doubles with each failure. Other records are processed meanwhile.',
  },
  retryBackoffMaxMs: { ...runOptionTable.retryBackoffMaxMs, default: defaultWaiting.retryBackoffMaxMs },
  maxWaitingRecords: {
    type: 'number',
    default: defaultWaiting.maxWaitingRecords,
    min: 1,
    about: 'The worker begins no new record while this many wait for a retry, and `health()` reports that.',
  },
  maxWaitingBytes: {
    type: 'number',
    default: defaultWaiting.maxWaitingBytes,
    min: 1,
    about: 'The same limit for the bytes of their keys, values and headers.',
  },
  stopTimeoutMs: {
    type: 'number',
    default: 15_000,
    about: 'How long a stop waits for calls in progress. After that their `signal` is aborted and their records are released.',
  },
  signal: { type: 'AbortSignal', about: 'Ends the run as `stop` does.' },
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

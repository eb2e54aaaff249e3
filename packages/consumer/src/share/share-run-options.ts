/** Options of `ShareConsumer.run`. */
import { checkOptions, numberOption, valueText, type OptionTable } from '@millrace/config/options';
import type { ConsumerRecord } from '../consumer-record.js';
import { checkDeadLetter, type DeadLetterOptions } from '../run/dead-letter.js';
import type { RetrySettings } from '../run/lane.js';
import { runOptionTable } from '../run/run-options.js';

export interface ShareProcessing {
  readonly message: ConsumerRecord;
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
  /** Default 18, which takes over five minutes, or 5 with `deadLetter`. */
  retries?: number | undefined;
  /** Default 600. */
  retryBackoffMs?: number;
  /** Default 30000. */
  retryBackoffMaxMs?: number;
  /** Default 15000. */
  stopTimeoutMs?: number;
  /** Ends the run as `stop` does. */
  signal?: AbortSignal | undefined;
}

const RETRIES_WITH_DEAD_LETTER = 5;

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
    default: 18,
    isAutomatic: true,
    about:
      'The maximum number of retries of a failed handler call in one delivery. If you leave the option out, it is 18, or 5 with `deadLetter`.',
  },
  retryBackoffMs: { type: 'number', default: 600, about: 'The backoff before the first retry. It doubles with each failure.' },
  retryBackoffMaxMs: runOptionTable.retryBackoffMaxMs,
  stopTimeoutMs: {
    type: 'number',
    default: 15_000,
    about: 'How long a stop waits for calls in progress. After that their `signal` is aborted and their records are released.',
  },
  signal: { type: 'AbortSignal', about: 'Ends the run as `stop` does.' },
};

export interface ShareRunSettings extends RetrySettings {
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
    retries: deadLetter !== undefined && options.retries === undefined ? RETRIES_WITH_DEAD_LETTER : number('retries'),
    retryBackoffMs: number('retryBackoffMs'),
    retryBackoffMaxMs: number('retryBackoffMaxMs'),
    stopTimeoutMs: number('stopTimeoutMs'),
  };
}

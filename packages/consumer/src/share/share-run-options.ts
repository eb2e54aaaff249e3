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
  /** With it, the worker retries a failed record itself, and then writes it to this topic. */
  deadLetter?: DeadLetterOptions | undefined;
  /** Default 5. Needs `deadLetter`. */
  retries?: number | undefined;
  /** Default 600. Without it, `retryBackoffMaxMs` and `deadLetter`, a record also waits up to five minutes before each of its last two deliveries. */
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
  handlerTimeoutMs: runOptionTable.handlerTimeoutMs,
  deadLetter: {
    type: '{ topic, producer }',
    about:
      'The dead-letter topic (DLQ), which receives a record after its last retry. Without it, a failed record is released for redelivery.',
  },
  retries: {
    type: 'number',
    default: 5,
    about: 'The maximum number of retries of a failed handler call in one delivery. Requires `deadLetter`.',
  },
  retryBackoffMs: {
    type: 'number',
    default: 600,
    isAutomatic: true,
    about:
      'The backoff before the first retry or release. It doubles with each failure. If you leave the option out, it begins at 600 ms. Without `deadLetter`, any value turns off the long waits for outages.',
  },
  retryBackoffMaxMs: {
    type: 'number',
    default: 30_000,
    isAutomatic: true,
    about:
      'The maximum of this exponential backoff. If you leave the option out, it is 30 seconds. Without `deadLetter`, any value turns off the long waits for outages.',
  },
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
  readonly hasOwnBackoff: boolean;
  readonly stopTimeoutMs: number;
}

/** @throws TypeError or RangeError naming the option */
export function shareRunSettings(options: ShareRunOptions): ShareRunSettings {
  checkOptions('run', options, shareRunOptionTable);
  const { eachMessage, deadLetter } = options;
  if (typeof eachMessage !== 'function') throw new TypeError(`run: eachMessage: expected a function, got ${valueText(eachMessage)}`);
  if (deadLetter !== undefined) checkDeadLetter(deadLetter);
  else if (options.retries !== undefined)
    throw new TypeError('run: retries needs deadLetter: { topic, producer } in a share group, for the records that fail their last retry');
  const number = (name: keyof ShareRunOptions): number => numberOption(shareRunOptionTable, options, name);
  return {
    eachMessage,
    recordsConcurrentlyProcessed: number('recordsConcurrentlyProcessed'),
    handlerTimeoutMs: options.handlerTimeoutMs === undefined ? null : number('handlerTimeoutMs'),
    deadLetter,
    retries: number('retries'),
    retryBackoffMs: number('retryBackoffMs'),
    retryBackoffMaxMs: number('retryBackoffMaxMs'),
    hasOwnBackoff: options.retryBackoffMs !== undefined || options.retryBackoffMaxMs !== undefined,
    stopTimeoutMs: number('stopTimeoutMs'),
  };
}

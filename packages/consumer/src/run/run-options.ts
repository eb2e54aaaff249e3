/** Options of `consumer.run`. */
import {
  booleanOption,
  checkedNumber,
  checkOptionNames,
  checkOptions,
  numberOption,
  refuseKafkajsOptions,
  valueText,
  type OptionTable,
} from '@millrace/config/options';
import { checkSignal } from '@millrace/network-client';
import type { ConsumerRecord } from '../consumer-record.js';
import { ensureTopic } from '../subscription.js';
import { checkDeadLetter, type DeadLetterOptions, type RecordOrigin, type RetryTopic } from './dead-letter.js';
import type { HandlerTransaction, RunTransaction, TransactionalProducer } from './run-transactions.js';

/** The part of the arguments that `eachMessage` and `eachBatch` share. */
export interface Processing {
  readonly topic: string;
  readonly partition: number;
  /** Aborted after `handlerTimeoutMs`, and when the partition is given up before the processing has ended: another call may process it too. */
  readonly signal: AbortSignal;
  /** Reads no further records of this partition until `consumer.resume`. Returns a function that resumes it. */
  pause(): () => void;
}

export interface MessageProcessing extends Processing {
  readonly message: ConsumerRecord;
  /** 1 in the first call for a record. Counts the calls of `retries` and `retryTopics`, but not those that a crash or rebalance repeats. */
  readonly attempt: number;
  /** Where the record was read first. It differs from `message` only for a record of a retry topic. */
  readonly origin: RecordOrigin;
}

export interface BatchProcessing extends Processing {
  /** Records of the partition in order, at most `maxPollRecords`. */
  readonly messages: readonly ConsumerRecord[];
  /** Marks the records up to this offset as processed. A call that uses it must resolve its last record or throw, unless `eachBatchAutoResolve` is set. */
  resolveOffset(offset: number): void;
}

/** What the option `transaction` adds to the argument of a handler. */
export type InTransaction<Transaction extends RunTransaction> = [Transaction] extends [never]
  ? unknown
  : { readonly transaction: HandlerTransaction<Transaction> };

/** The producer of `transaction` may have serializers. Dead letters and retries bypass them. */
type TransactionalDeadLetters<Transaction extends RunTransaction> = [Transaction] extends [never]
  ? never
  : { readonly topic: string; readonly producer: TransactionalProducer<Transaction> };

/** The options of `consumer.run`. */
export interface RunOptions<Transaction extends RunTransaction = never> {
  /** Called for each record, which counts as processed when the promise resolves. Required, unless you set `eachBatch`. */
  eachMessage?: (processing: MessageProcessing & InTransaction<Transaction>) => unknown;
  /** Called for each batch of records of one partition, in place of `eachMessage`. Default: none. */
  eachBatch?: (processing: BatchProcessing & InTransaction<Transaction>) => unknown;
  /**
   * With true, a return from `eachBatch` marks the whole batch as processed, and with false only the resolved records. Default: the whole
   * batch, but the run fails if that is unclear. See docs/reference/consumer.md#when-a-batch-counts-as-processed.
   */
  eachBatchAutoResolve?: boolean | undefined;
  /**
   * A producer with a `transactionalId`. Each handler call then runs in a transaction that also commits its offsets. Default: none. See
   * docs/guides/exactly-once.md.
   */
  transaction?: TransactionalProducer<Transaction>;
  /** The maximum number of handler calls that share a `transaction`. If it fails, they are repeated one by one. Default: 1. */
  callsPerTransaction?: number | undefined;
  /**
   * The number of partitions that are processed concurrently, each in order. It cannot be combined with `recordsConcurrentlyProcessed`
   * above 1. Default: 1.
   */
  partitionsConcurrentlyProcessed?: number;
  /**
   * The maximum number of concurrent `eachMessage` calls across all partitions. Only records with the same key and partition stay in order.
   * Default: 1.
   */
  recordsConcurrentlyProcessed?: number;
  /**
   * How far a partition is read beyond its first unprocessed record. Only with `recordsConcurrentlyProcessed`. Default: 8388608 bytes (8
   * MiB).
   */
  readAheadBytes?: number;
  /** After this many milliseconds, a handler call counts as failed, and its `signal` is aborted. Default: no limit. */
  handlerTimeoutMs?: number | undefined;
  /**
   * The maximum number of retries of a failed handler call. Errors with `retriable: false`, and a `SerdeError` for corrupt data, are not
   * retried. Default: automatic, 5, or 0 with `retryTopics`.
   */
  retries?: number;
  /** The wait before the first retry. It doubles with each failure. Default: 300 ms. */
  retryBackoffMs?: number;
  /** The longest wait before a retry. Default: 30000 ms. */
  retryBackoffMaxMs?: number;
  /** Ends the run when its partitions are processed up to the end that they had when they were assigned. Default: false. */
  stopAtEnd?: boolean | undefined;
  /** How long a stop or a rebalance waits for calls in progress, before it abandons them and aborts their `signal`. Default: 15000 ms. */
  stopTimeoutMs?: number;
  /**
   * How many milliseconds the consumer may keep its partitions after the run, such as for a manual commit. Default: automatic, up to
   * `maxPollIntervalMs`, but a program that stores its offsets elsewhere does not wait for a commit.
   */
  commitWaitMs?: number;
  /**
   * A list of `{ topic, delayMs }`. A failed record waits in each in turn, without blocking its partition. It needs `deadLetter`.
   * Default: none. See docs/guides/retries.md.
   */
  retryTopics?: readonly RetryTopic[];
  /**
   * `{ topic, producer }` for the dead-letter topic (DLQ), which gets a record after its last retry. Default: `run` rejects with the error,
   * and the record is not committed.
   */
  deadLetter?: DeadLetterOptions | TransactionalDeadLetters<Transaction>;
  /** An `AbortSignal` that ends the run as `stop` does. Default: none. */
  signal?: AbortSignal | undefined;
}

export const runOptionTable: OptionTable<RunOptions> = {
  eachMessage: { type: '(processing) => Promise<void>' },
  eachBatch: { type: '(processing) => Promise<void>' },
  eachBatchAutoResolve: { type: 'boolean' },
  transaction: { type: 'Producer' },
  callsPerTransaction: { type: 'number', default: 1, min: 1 },
  partitionsConcurrentlyProcessed: { type: 'number', default: 1, min: 1 },
  recordsConcurrentlyProcessed: { type: 'number', default: 1, min: 1 },
  readAheadBytes: { type: 'number', default: 8 * 1024 * 1024, min: 1 },
  handlerTimeoutMs: { type: 'number', min: 1 },
  retries: { type: 'number', default: 5 },
  retryBackoffMs: { type: 'number', default: 300 },
  retryBackoffMaxMs: { type: 'number', default: 30_000 },
  stopAtEnd: { type: 'boolean', default: false },
  stopTimeoutMs: { type: 'number', default: 15_000 },
  commitWaitMs: { type: 'number' },
  retryTopics: { type: '{ topic, delayMs }[]' },
  deadLetter: { type: '{ topic, producer }' },
  signal: { type: 'AbortSignal' },
};

const kafkajsOptions = {
  partitionsConsumedConcurrently: 'partitionsConcurrentlyProcessed',
  autoCommit: 'enableAutoCommit of the consumer',
  autoCommitInterval: 'autoCommitIntervalMs of the consumer',
  autoCommitThreshold: 'autoCommitIntervalMs of the consumer, or call commit',
};

export interface RunSettings {
  eachMessage: RunOptions['eachMessage'];
  eachBatch: RunOptions['eachBatch'];
  eachBatchAutoResolve: boolean | undefined;
  transaction: TransactionalProducer | undefined;
  callsPerTransaction: number;
  partitionsConcurrentlyProcessed: number;
  recordsConcurrentlyProcessed: number;
  readAheadBytes: number;
  handlerTimeoutMs: number | null;
  retries: number;
  retryBackoffMs: number;
  retryBackoffMaxMs: number;
  stopAtEnd: boolean;
  stopTimeoutMs: number;
  commitWaitMs: number | null;
  retryTopics: readonly RetryTopic[];
  deadLetter: DeadLetterOptions | undefined;
  signal: AbortSignal | undefined;
}

/** @throws TypeError or RangeError naming the option */
export function runSettings(options: RunOptions): RunSettings {
  if (typeof options !== 'object' || options === null)
    throw new TypeError(`run: expected { eachMessage } or { eachBatch }, got ${valueText(options)}`);
  refuseKafkajsOptions('run', options, kafkajsOptions);
  checkOptions('run', options, runOptionTable);
  const { eachMessage, eachBatch, deadLetter } = options;
  if ((eachMessage === undefined) === (eachBatch === undefined)) throw new TypeError('run: expected either eachMessage or eachBatch');
  for (const [name, value] of Object.entries({ eachMessage, eachBatch }))
    if (value !== undefined && typeof value !== 'function')
      throw new TypeError(`run: ${name}: expected a function, got ${valueText(value)}`);
  if (deadLetter !== undefined) {
    if (eachMessage === undefined)
      throw new TypeError('run: deadLetter needs eachMessage: after a failed eachBatch it is not known which record failed');
    checkDeadLetter(deadLetter as DeadLetterOptions); // a transactional producer has `send` too
  }
  const retryTopics = checkedRetryTopics(options);
  const stopAtEnd = booleanOption(runOptionTable, options, 'stopAtEnd');
  if (stopAtEnd && retryTopics.length > 0)
    throw new TypeError('run: stopAtEnd cannot be used with retryTopics, whose records come after the end; use retries and deadLetter');
  const number = (name: keyof RunOptions): number => numberOption(runOptionTable, options, name);
  const recordsConcurrentlyProcessed = number('recordsConcurrentlyProcessed');
  if (recordsConcurrentlyProcessed > 1 && eachBatch !== undefined)
    throw new TypeError('run: recordsConcurrentlyProcessed needs eachMessage; with eachBatch, use partitionsConcurrentlyProcessed');
  if (recordsConcurrentlyProcessed > 1 && options.partitionsConcurrentlyProcessed !== undefined)
    throw new TypeError('run: recordsConcurrentlyProcessed limits the calls of all partitions; leave out partitionsConcurrentlyProcessed');
  if (options.readAheadBytes !== undefined && options.recordsConcurrentlyProcessed === undefined)
    throw new TypeError('run: readAheadBytes needs recordsConcurrentlyProcessed');
  if (number('callsPerTransaction') > 1 && options.transaction === undefined)
    throw new TypeError('run: callsPerTransaction needs transaction');
  return {
    eachMessage,
    eachBatch,
    eachBatchAutoResolve: checkedAutoResolve(options),
    transaction: checkedTransaction(options),
    callsPerTransaction: number('callsPerTransaction'),
    partitionsConcurrentlyProcessed: number('partitionsConcurrentlyProcessed'),
    recordsConcurrentlyProcessed,
    readAheadBytes: number('readAheadBytes'),
    handlerTimeoutMs: options.handlerTimeoutMs === undefined ? null : number('handlerTimeoutMs'),
    retries: retryTopics.length > 0 && options.retries === undefined ? 0 : number('retries'),
    retryBackoffMs: number('retryBackoffMs'),
    retryBackoffMaxMs: number('retryBackoffMaxMs'),
    stopAtEnd,
    stopTimeoutMs: number('stopTimeoutMs'),
    commitWaitMs: options.commitWaitMs === undefined ? null : number('commitWaitMs'),
    retryTopics,
    deadLetter,
    signal: checkSignal('run', options.signal),
  };
}

function checkedAutoResolve(options: RunOptions): boolean | undefined {
  if (options.eachBatchAutoResolve === undefined) return undefined;
  const autoResolve = booleanOption(runOptionTable, options, 'eachBatchAutoResolve');
  if (options.eachBatch === undefined) throw new TypeError('run: eachBatchAutoResolve needs eachBatch');
  if (!autoResolve && options.transaction !== undefined)
    throw new TypeError('run: eachBatchAutoResolve: false cannot be used with transaction, which commits the whole batch or nothing');
  return autoResolve;
}

function checkedTransaction(options: RunOptions): TransactionalProducer | undefined {
  const { transaction, retryTopics = [], deadLetter } = options;
  if (transaction === undefined) return undefined;
  if (typeof transaction?.transaction !== 'function')
    throw new TypeError(`run: transaction: expected a Producer with a transactionalId, got ${valueText(transaction)}`);
  for (const name of ['partitionsConcurrentlyProcessed', 'recordsConcurrentlyProcessed'] as const)
    if ((options[name] ?? 1) > 1) throw new TypeError(`run: ${name} cannot be used with transaction: a producer has one at a time`);
  if (retryTopics.length > 0 && !Object.is(deadLetter?.producer, transaction))
    throw new TypeError('run: with transaction, retryTopics needs the same producer in deadLetter, or a retry could be written twice');
  return transaction;
}

function checkedRetryTopics({ retryTopics = [], deadLetter }: RunOptions): RetryTopic[] {
  const example = "{ topic: 'orders.retry-1', delayMs: 1000 }";
  if (!Array.isArray(retryTopics as unknown))
    throw new TypeError(`run: retryTopics: expected a list such as [${example}], got ${valueText(retryTopics)}`);
  if (retryTopics.length > 0 && deadLetter === undefined)
    throw new TypeError('run: retryTopics needs deadLetter: { topic, producer }, for the records that fail in the last retry topic');
  const used = new Set([deadLetter?.topic]);
  return retryTopics.map((retry, index) => {
    const place = `run: retryTopics[${index}]`;
    checkOptionNames<RetryTopic>(place, retry, { topic: {}, delayMs: {} }, example);
    const { topic, delayMs } = retry;
    ensureTopic(`${place}.topic`, topic);
    if (used.has(topic)) throw new TypeError(`${place}: topic '${topic}' is used twice; each delay and the dead letters need their own`);
    used.add(topic);
    return { topic, delayMs: checkedNumber(`${place}.delayMs`, delayMs, 0) };
  });
}

/** What the error of a handler says about its record, for `run` of consumers and of share consumers. */
import { isRetriableFailure } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { isUnknownTopic } from '../topic-ids.js';

/**
 * - `retry`: the record may be fine, and gets another attempt after a backoff.
 * - `bad record`: no attempt can succeed.
 * - `fatal`: the handler's producer has ended, so every record would fail. The run ends, and the record stays unprocessed.
 */
export type Verdict = 'retry' | 'bad record' | 'fatal';

/**
 * What the error codes of Kafka clients are about. All others are temporary, whatever `retriable` says about their request: a missing
 * permission or a closed producer fails good records too. The producer itself says which errors end it, and those end the run.
 * - `record`: the result of this record can never be written.
 * - `topic`: the same if the record has chosen the topic's name. If a setting has, every record fails.
 * - `batch`: the same for some record of the producer's batch, which fails as a whole. A good record gets through in a later batch,
 *   and its error has `isBadRecord: false` if the broker has named the bad ones.
 * - `timeout`: the transaction may have taken too long, and then only a smaller one can succeed.
 */
const causes: ReadonlyMap<unknown, 'record' | 'topic' | 'batch' | 'timeout'> = new Map([
  [ErrorCode.MESSAGE_TOO_LARGE, 'record'],
  [ErrorCode.RECORD_LIST_TOO_LARGE, 'record'],
  [ErrorCode.INVALID_TOPIC_EXCEPTION, 'topic'],
  [ErrorCode.INVALID_RECORD, 'batch'],
  [ErrorCode.INVALID_TIMESTAMP, 'batch'],
  [ErrorCode.INVALID_PRODUCER_EPOCH, 'timeout'],
  [ErrorCode.INVALID_TXN_STATE, 'timeout'],
  [ErrorCode.PRODUCER_FENCED, 'timeout'],
  [ErrorCode.TRANSACTION_ABORTABLE, 'timeout'],
] as const);
const ATTEMPTS_IN_REFUSED_BATCHES = 5;

interface DeclaredError {
  readonly code?: unknown;
  readonly name?: unknown;
  readonly retriable?: unknown;
  readonly isFatal?: unknown;
  readonly isBadRecord?: unknown;
}

/** Do not call it while the run stops or after the partition is lost: the error may then come from the shutdown itself. */
export function verdictOn(error: unknown, failures: number = 1, group: 'consumer' | 'share' = 'consumer'): Verdict {
  const { name, code, retriable, isFatal, isBadRecord } = Object(error) as DeclaredError;
  if (error instanceof KafkaError && isFatal === true) return 'fatal';
  // A transaction wraps the failure of a record that nobody has awaited.
  if (error instanceof KafkaError && isFatal === false && error.cause !== undefined) return verdictOn(error.cause, failures, group);
  if (error instanceof KafkaError || isOfKafkajs(name)) {
    const cause = causes.get(code);
    // A wrong setting must not empty a queue, which cannot be read again as a log can.
    if (cause === 'topic') return group === 'share' ? 'retry' : 'bad record';
    if (cause === 'batch') return failures >= ATTEMPTS_IN_REFUSED_BATCHES && isBadRecord !== false ? 'bad record' : 'retry';
    return cause === 'record' ? 'bad record' : 'retry';
  }
  // A SerdeError knows whether the record or the schema is at fault.
  return retriable === false && isBadRecord !== false ? 'bad record' : 'retry';
}

export function hasTimeoutCode(error: unknown): error is KafkaError {
  return error instanceof KafkaError && causes.get(error.code) === 'timeout';
}

/**
 * Why a transaction has failed, if that says nothing about its records.
 * - `outage`: a coordinator did not respond.
 * - `timeout`: a record was not written in time, or the transaction has expired. A call that is too slow fails in the same way each time.
 */
export type Interruption = 'outage' | 'timeout';

/** What the producer knows about a transaction. */
export interface TransactionStatus {
  readonly failure: KafkaError | null;
  readonly wasUnanswered: boolean;
}

export function interruptionOf({ failure, wasUnanswered }: TransactionStatus): Interruption | null {
  if (failure === null || verdictOn(failure) !== 'retry' || isUnknownTopic(failure as unknown)) return null;
  if (!isRetriableFailure(failure.cause) && !hasTimeoutCode(failure)) return null;
  return wasUnanswered ? 'outage' : 'timeout';
}

/** Whether the cluster did not respond in time, and the producer can try again. */
export function isOutage(error: unknown): boolean {
  return isRetriableFailure(error) && verdictOn(error) !== 'fatal';
}

/** Whether a producer has retried a record until its time was up. A missing topic is no outage, and needs an operator. */
export function isWriteTimeout(error: unknown): boolean {
  return isOutage(error) && !isUnknownTopic(error);
}

/** Of the fatal errors of a commit, only the lack of a response has a temporary cause. */
export function isOutcomeUnknown(error: unknown): boolean {
  return verdictOn(error) === 'fatal' && isRetriableFailure((error as Error).cause);
}

/** Applications throw `KafkaJSNonRetriableError` themselves, to mark a record. */
function isOfKafkajs(name: unknown): boolean {
  return typeof name === 'string' && name.startsWith('KafkaJS') && name !== 'KafkaJSNonRetriableError';
}

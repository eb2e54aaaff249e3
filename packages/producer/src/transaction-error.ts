/** Failures of transactions, sorted as Kafka's TransactionManager does: some end the transaction, others end the producer. */
import { ErrorCode, isRetriable, KafkaError } from '@millrace/protocol/internal';

/** Why a transaction failed. Its `code` and `name` are Kafka's. */
export class TransactionError extends KafkaError {
  /** True if this producer can only be closed. Otherwise abort the transaction; then the producer can begin another one. */
  readonly isFatal: boolean;
  /** The whole transaction can be tried again, as `consumer.run` does. */
  override readonly retriable: boolean;

  constructor(code: number, message: string, isFatal: boolean, cause?: unknown) {
    super(code, message, { cause });
    this.isFatal = isFatal;
    this.retriable = !isFatal;
  }
}

/** Errors of the coordinators that end the transaction only. Those not listed end the producer. */
const abortableCodes: ReadonlySet<number> = new Set([
  ErrorCode.TRANSACTION_ABORTABLE,
  ErrorCode.UNKNOWN_PRODUCER_ID,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.OPERATION_NOT_ATTEMPTED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.FENCED_INSTANCE_ID,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.STALE_MEMBER_EPOCH,
]);

/** Errors of a leader that end the producer. All others end the transaction only. */
const fatalProduceCodes: ReadonlySet<number> = new Set([
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.PRODUCER_FENCED,
  ErrorCode.UNSUPPORTED_VERSION,
  ErrorCode.INVALID_PRODUCER_ID_MAPPING,
]);

const groupCodes: ReadonlySet<number> = new Set([
  ErrorCode.FENCED_INSTANCE_ID,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.STALE_MEMBER_EPOCH,
]);

/** The failure of a request to a coordinator. `ifExpired` makes the errors that an expired transaction gets. */
export function coordinatorFailure(cause: Error, transactionalId: string, ifExpired: typeof fatal = fatal): TransactionError {
  if (cause instanceof TransactionError) return cause;
  const code = cause instanceof KafkaError ? cause.code : ErrorCode.REQUEST_TIMED_OUT;
  if (code === ErrorCode.PRODUCER_FENCED || code === ErrorCode.INVALID_PRODUCER_EPOCH) return fenced(transactionalId, cause, ifExpired);
  if (code === ErrorCode.INVALID_TXN_STATE)
    return ifExpired(code, `${withoutPeriod(cause.message)}, perhaps because it took longer than transactionTimeoutMs`, cause);
  if (groupCodes.has(code))
    return abortable(code, `${withoutPeriod(cause.message)}, so its partitions may belong to another consumer`, cause);
  return abortableCodes.has(code) || isRetriable(code) ? abortable(code, cause.message, cause) : fatal(code, cause.message, cause);
}

/** The failure of a record or of an argument, which takes the transaction with it. */
export function contentFailure(cause: Error, transactionalId: string): TransactionError {
  if (cause instanceof TransactionError) return cause;
  const code = cause instanceof KafkaError ? cause.code : ErrorCode.INVALID_RECORD;
  if (code === ErrorCode.PRODUCER_FENCED) return fenced(transactionalId, cause);
  return fatalProduceCodes.has(code) ? fatal(code, cause.message, cause) : abortable(code, cause.message, cause);
}

export function fatal(code: number, message: string, cause?: unknown): TransactionError {
  return new TransactionError(code, `${withoutPeriod(message)}; close this producer`, true, cause);
}

export function abortable(code: number, message: string, cause?: unknown): TransactionError {
  return new TransactionError(code, `${withoutPeriod(message)}; the transaction can only be aborted`, false, cause);
}

function withoutPeriod(message: string): string {
  return message.replace(/\.$/, '');
}

function fenced(transactionalId: string, cause: unknown, make: typeof fatal = fatal): TransactionError {
  const message = `another producer with transactionalId='${transactionalId}' has started, or the transaction took longer than transactionTimeoutMs`;
  return make(ErrorCode.PRODUCER_FENCED, message, cause);
}

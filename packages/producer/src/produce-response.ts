/** What the error code of a partition in a Produce response means for its batch. */
import { ErrorCode, isRetriable } from '@millrace/protocol/internal';
import type { ProducerIdentity } from './producer-identity.js';

export type BatchOutcome =
  /** The broker has the batch. */
  | 'acknowledged'
  /** Send it again unchanged. */
  | 'retry'
  /** The broker does not know the sequences before this batch. Send it again in a new producer epoch. */
  | 'new epoch'
  /** The broker refuses the producer ID. Send it again with another one, unless an earlier attempt may have written it. */
  | 'new producer ID'
  /** It is too large for the broker. Send it in two halves. */
  | 'split'
  /** It cannot succeed. */
  | 'fail';

/** `isFirst`: no earlier batch of this partition is still without an outcome. */
export function batchOutcome(errorCode: number, identity: ProducerIdentity | null, isFirst: boolean, recordCount: number): BatchOutcome {
  // A transaction cannot go on in a new epoch.
  const ifLost = identity === null || identity.isTransactional ? 'fail' : 'new epoch';
  switch (errorCode) {
    case ErrorCode.NONE:
    // An earlier attempt succeeded, but its response was lost.
    case ErrorCode.DUPLICATE_SEQUENCE_NUMBER:
      return 'acknowledged';
    case ErrorCode.MESSAGE_TOO_LARGE:
      return recordCount > 1 ? 'split' : 'fail';
    case ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER:
      // Expected while an earlier batch is being retried. For the first batch it means that the broker lost earlier ones.
      return identity === null || isFirst ? ifLost : 'retry';
    case ErrorCode.UNKNOWN_PRODUCER_ID:
    case ErrorCode.INVALID_PRODUCER_EPOCH:
      return ifLost;
    // Azure Event Hubs returns this after an outage, also without a transactional ID.
    case ErrorCode.INVALID_PRODUCER_ID_MAPPING:
      return ifLost === 'fail' ? 'fail' : 'new producer ID';
    default:
      return isRetriable(errorCode) ? 'retry' : 'fail';
  }
}

/** Whether the broker has refused the batch for its producer ID or sequence. After other failures, the batch may be in the log. */
export function isCertainlyRefused(errorCode: number): boolean {
  return errorCode === ErrorCode.INVALID_PRODUCER_ID_MAPPING || errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
}

/** Whether another broker may lead the partition by now, so that metadata must be refreshed before the retry. */
export function mayHaveMoved(errorCode: number): boolean {
  switch (errorCode) {
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.UNKNOWN_TOPIC_ID:
    case ErrorCode.LEADER_NOT_AVAILABLE:
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.UNKNOWN_LEADER_EPOCH:
    case ErrorCode.KAFKA_STORAGE_ERROR:
    case ErrorCode.REPLICA_NOT_AVAILABLE:
      return true;
    default:
      return false;
  }
}

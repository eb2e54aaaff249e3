/** The markers of prepared transactions: requested until every leader has confirmed its own, and then the transaction is complete. */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { WriteTxnMarkersResponse } from '@millrace/protocol/messages/write-txn-markers';
import { markersOf, noDecision, type TransactionDecision, type TransactionEnvironment, write } from './decision.js';
import { difference, topicPartitions, union } from './topic-partitions.js';
import { complete } from './transaction.js';
import type { Transactions } from './transactions.js';

export type MarkerResult = Decoded<WriteTxnMarkersResponse>['markers'][number];

const RETRY_MS = 100;

/** With these errors the partition has no open transaction of this producer, or cannot have one. */
const writtenCodes: ReadonlySet<number> = new Set([
  ErrorCode.NONE,
  ErrorCode.INVALID_PRODUCER_EPOCH,
  ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
  ErrorCode.UNSUPPORTED_VERSION,
]);

export function retryMarkersDeadline(transactionalId: string): string {
  return `retry-markers:${transactionalId}`;
}

export function markersWritten(
  environment: TransactionEnvironment,
  transactions: Transactions,
  transactionalId: string,
  result: MarkerResult,
  now: number,
): TransactionDecision {
  const prepared = transactions.get(transactionalId);
  const progress = transactions.markersOf(transactionalId);
  if (prepared === undefined || progress === undefined || prepared.producerId !== result.producerId) return noDecision();
  const partitionsWith = (isWritten: boolean) =>
    topicPartitions(
      result.topics.map(({ name, partitions }) => [
        name,
        partitions.filter(({ errorCode }) => writtenCodes.has(errorCode) === isWritten).map(({ partitionIndex }) => partitionIndex),
      ]),
    );
  const written = partitionsWith(true);
  const failed = partitionsWith(false);
  if (difference(progress.unwritten, written).size === 0) return write(environment, complete(prepared, now));
  const decision = noDecision();
  decision.events.push({ type: 'markers-answered', transactionalId, written, failed });
  if (union(progress.failed, failed).size > 0) decision.deadlines.push({ id: retryMarkersDeadline(transactionalId), atMs: now + RETRY_MS });
  return decision;
}

export function retryMarkers(transactions: Transactions, transactionalId: string): TransactionDecision {
  const decision = noDecision();
  const prepared = transactions.get(transactionalId);
  const progress = transactions.markersOf(transactionalId);
  if (prepared === undefined || progress === undefined || progress.failed.size === 0) return decision;
  decision.events.push({ type: 'markers-sent-again', transactionalId });
  decision.effects.push(markersOf(prepared, progress.failed));
  return decision;
}

import { ErrorCode } from '@millrace/protocol/internal';
import type { CoordinatorDecision, CoordinatorResponse, Deadline, RequestMeans } from '../coordinator-core.js';
import type { TopicPartitions } from './topic-partitions.js';
import { complete, isPrepared, type Transaction } from './transaction.js';
import { transactionRecord, type TransactionRecord } from './transaction-record.js';

/** The time and the version of one request. */
export interface TransactionContext extends RequestMeans {
  readonly apiVersion: number;
}

/** The settings of a transaction coordinator. */
export interface TransactionConfig {
  /** `transaction.max.timeout.ms` */
  readonly maxTimeoutMs: number;
  /** `transactional.id.expiration.ms` */
  readonly transactionalIdExpirationMs: number;
  /** `transaction.abort.timed.out.transaction.cleanup.interval.ms` */
  readonly abortTimedOutIntervalMs: number;
  /** `transaction.remove.expired.transaction.cleanup.interval.ms` */
  readonly removeExpiredIntervalMs: number;
}

/** Kafka's defaults. */
export const defaultTransactionConfig: TransactionConfig = {
  maxTimeoutMs: 900_000,
  transactionalIdExpirationMs: 604_800_000,
  abortTimedOutIntervalMs: 10_000,
  removeExpiredIntervalMs: 3_600_000,
};

/** The settings, and what the broker knows. */
export interface TransactionEnvironment extends TransactionConfig {
  /** Returns the finalized level of the feature `transaction.version`. */
  readonly transactionVersion: () => number;
  /** Returns an unused producer ID, or null until the controller has assigned the next block. */
  readonly takeProducerId: () => number | null;
}

/** A change of volatile state, made by {@link TransactionCoordinator.advance}. */
export type TransactionEvent =
  | { readonly type: 'last-epoch-known'; readonly transactionalId: string; readonly lastProducerEpoch: number }
  | {
      readonly type: 'markers-answered';
      readonly transactionalId: string;
      readonly written: TopicPartitions;
      readonly failed: TopicPartitions;
    }
  | { readonly type: 'markers-sent-again'; readonly transactionalId: string };

/**
 * The markers that end a transaction, for WriteTxnMarkers requests to the leaders of the partitions. The driver adds the epoch of the
 * coordinator, and passes the results to {@link TransactionCoordinator.markersWritten}.
 */
export interface TransactionMarkers {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly isCommit: boolean;
  readonly transactionVersion: number;
  readonly partitions: TopicPartitions;
}

/** The result of a request. Nothing has changed yet. */
export interface TransactionDecision extends CoordinatorDecision<TransactionRecord, TransactionEvent, TransactionMarkers> {
  readonly records: TransactionRecord[];
  readonly events: TransactionEvent[];
  readonly responses: CoordinatorResponse[];
  readonly deadlines: Deadline[];
  readonly effects: TransactionMarkers[];
}

export function noDecision(): TransactionDecision {
  return { records: [], events: [], responses: [], deadlines: [], effects: [] };
}

export function respondOnly(context: TransactionContext, body: unknown): TransactionDecision {
  return respondWith(noDecision(), context, body);
}

export function respondWith(decision: TransactionDecision, context: TransactionContext, body: unknown): TransactionDecision {
  decision.responses.push({ token: context.token, body });
  return decision;
}

/** Changes the state of a transactional ID. */
export function write(environment: TransactionEnvironment, next: Transaction): TransactionDecision {
  const { transactionalId, lastProducerEpoch } = next;
  const decision = noDecision();
  decision.records.push(transactionRecord(next, environment.transactionVersion()));
  decision.events.push({ type: 'last-epoch-known', transactionalId, lastProducerEpoch });
  return decision;
}

/** Ends a transaction: the decision is logged, and then its markers are written. Without partitions it is complete at once. */
export function end(environment: TransactionEnvironment, prepared: Transaction, now: number): TransactionDecision {
  if (prepared.partitions.size === 0) return write(environment, complete(prepared, now));
  const decision = write(environment, prepared);
  decision.effects.push(markersOf(prepared, prepared.partitions));
  return decision;
}

export function markersOf(prepared: Transaction, partitions: TopicPartitions): TransactionMarkers {
  const { transactionalId, producerId, producerEpoch, transactionVersion } = prepared;
  if (!isPrepared(prepared)) throw new Error(`transaction ${transactionalId} is ${prepared.state}: only a prepared one has markers`);
  return { transactionalId, producerId, producerEpoch, isCommit: prepared.state === 'PrepareCommit', transactionVersion, partitions };
}

/** Before level 1 the log cannot hold the version of a transaction, so only version 0 is possible. */
export function supportsVersion(environment: TransactionEnvironment, transactionVersion: number): boolean {
  return transactionVersion === 0 || environment.transactionVersion() >= 1;
}

/** Old clients know PRODUCER_FENCED only from some version of each API on (KIP-588). */
export function fencedErrorCode(errorCode: number, context: TransactionContext, firstVersion: number): number {
  return errorCode === ErrorCode.PRODUCER_FENCED && context.apiVersion < firstVersion ? ErrorCode.INVALID_PRODUCER_EPOCH : errorCode;
}

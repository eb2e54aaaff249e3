/**
 * Makes sure that partitions belong to a transaction before its data is appended. Otherwise a late batch could start a transaction that
 * nobody ends (KIP-890).
 */
import type { MetadataImage } from '@millrace/metadata';
import type { Histogram, Meter, Metrics, Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { addPartitionsToTxnApi, type AddPartitionsToTxnRequest } from '@millrace/protocol/messages/add-partitions-to-txn';
import { type Decoded, ErrorCode, KafkaError } from '@millrace/protocol/internal';
import type { NodeSettings } from '../dynamic-config/node-settings.js';
import { TRANSACTION_STATE_TOPIC } from '../internal-topics.js';
import type { BrokerPeers } from '../metadata/broker-peers.js';
import type { Partition } from '../replication/partition.js';
import type { TransactionCoordinators } from './transaction-coordinators.js';

type Transaction = Decoded<AddPartitionsToTxnRequest>['transactions'][number];

interface Result {
  readonly transactionalId: string;
  readonly topicResults: {
    readonly name: string;
    readonly resultsByPartition: { readonly partitionIndex: number; readonly partitionErrorCode: number }[];
  }[];
}

const BROKER_VERSION = 5;
const NO_LEADER = -1;

export interface TransactionalProducer {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

interface Verification {
  readonly partition: Partition;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Markers that another leader appends cancel nothing, so the response is valid only in the epoch of its request. */
  leaderEpoch: number;
  isCancelled: boolean;
}

/** Verifications whose response is awaited. A marker cancels them: the response may be from before the end of the transaction. */
export class Verifications {
  readonly #open = new Set<Verification>();
  readonly #durationMs: Histogram;
  readonly #failures: Meter;

  constructor(metrics: Metrics) {
    this.#durationMs = metrics.histogram('kafka.server:type=AddPartitionsToTxnManager,name=VerificationTimeMs');
    this.#failures = metrics.meter('kafka.server:type=AddPartitionsToTxnManager,name=VerificationFailureRate', 'failures');
  }

  /** The coordinator has responded. */
  measure(ms: number, hasFailed: boolean): void {
    this.#durationMs.record(ms);
    if (hasFailed) this.#failures.mark();
  }

  begin(partition: Partition, { producerId, producerEpoch }: TransactionalProducer): Verification {
    const verification = { partition, producerId, producerEpoch, leaderEpoch: partition.leaderEpoch, isCancelled: false };
    this.#open.add(verification);
    return verification;
  }

  end(verification: Verification): void {
    this.#open.delete(verification);
  }

  /** @param nextEpoch the epoch of the transaction after the marker, which the marker cannot end; null if it keeps its epoch */
  cancel(partition: Partition, producerId: number, nextEpoch: number | null): void {
    for (const open of this.#open) {
      if (open.partition === partition && open.producerId === producerId && open.producerEpoch !== nextEpoch) open.isCancelled = true;
    }
  }
}

/** What the client of an API understands. */
export interface ClientAbilities {
  /** Whether it leaves it to the broker to add partitions, and retries after CONCURRENT_TRANSACTIONS (KIP-890). */
  readonly supportsLevel2: boolean;
  /** Whether it knows TRANSACTION_ABORTABLE (KIP-1050). */
  readonly knowsAbortable: boolean;
  /** The error after which it repeats the request without looking for another broker. */
  readonly retriableErrorCode: ErrorCode;
}

/** Converts an error code of the transaction coordinator for the client of another API. */
export function clientErrorCode(errorCode: ErrorCode, client: ClientAbilities): ErrorCode {
  switch (errorCode) {
    case ErrorCode.NETWORK_EXCEPTION:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.NOT_COORDINATOR:
    // The coordinator does not know another partition of the request yet, whose topic is new.
    case ErrorCode.OPERATION_NOT_ATTEMPTED:
      return client.retriableErrorCode;
    case ErrorCode.CONCURRENT_TRANSACTIONS:
      return client.supportsLevel2 ? errorCode : client.retriableErrorCode;
    case ErrorCode.TRANSACTION_ABORTABLE:
      return client.knowsAbortable ? errorCode : ErrorCode.INVALID_TXN_STATE;
    case ErrorCode.PRODUCER_FENCED:
      return ErrorCode.INVALID_PRODUCER_EPOCH;
    default:
      return errorCode;
  }
}

/**
 * Whether the producer has an open transaction in the partition. Then the partition was verified before. With another epoch the batch
 * belongs to the next transaction, which must wait for the marker of this one.
 */
export function hasOpenTransaction({ log }: Partition, batch: Uint8Array): boolean {
  return log.producerState.continuesTransaction(batch, 0);
}

/** The same for a producer whose batches a coordinator writes. */
export function isInTransaction({ log }: Partition, { producerId, producerEpoch }: TransactionalProducer): boolean {
  const state = log.producerState.findById(producerId);
  return state !== undefined && state.currentTransactionFirstOffset >= 0 && state.epoch === producerEpoch;
}

interface TransactionParts {
  readonly platform: Platform;
  readonly nodeId: number;
  readonly image: MetadataImage;
  readonly settings: NodeSettings;
  readonly peers: BrokerPeers;
  readonly transactions: TransactionCoordinators;
  readonly verifications: Verifications;
}

/**
 * Adds the partitions to the transaction, or only verifies that they were added by the client. Then runs `append` with the error code of
 * each partition, at once, so that no marker can come in between.
 */
export async function joinTransaction<T>(
  node: TransactionParts,
  producer: TransactionalProducer,
  partitions: readonly Partition[],
  verifyOnly: boolean,
  append: (errorCodeOf: (partition: Partition) => ErrorCode) => T,
): Promise<T> {
  const verifications = partitions.map((partition) => node.verifications.begin(partition, producer));
  const topics = partitions.map(({ topic, index }) => ({ name: topic, partitions: [index], unknownTags: undefined }));
  const transaction = { ...producer, verifyOnly, topics: merged(topics), unknownTags: undefined };
  const { backoffMs, maxMs } = node.settings.addPartitionsRetry;
  const { clock } = node.platform;
  const begunMs = clock.monotonic();
  const ask = (): Promise<Result> => {
    // The coordinator knows of the markers that came before this request.
    for (const verification of verifications) {
      verification.isCancelled = false;
      verification.leaderEpoch = verification.partition.leaderEpoch;
    }
    return send(node, transaction);
  };
  let result = await ask();
  // The markers of the last transaction are still being written. That often takes only a millisecond, so the waits begin with that and double.
  for (let waitedMs = 0; !verifyOnly && waitedMs < maxMs && firstError(result) === ErrorCode.CONCURRENT_TRANSACTIONS;) {
    const waitMs = Math.min(waitedMs + 1, backoffMs, maxMs - waitedMs);
    await sleep(node.platform.timers, waitMs);
    waitedMs += waitMs;
    result = await ask();
  }
  for (const verification of verifications) node.verifications.end(verification);
  node.verifications.measure(clock.monotonic() - begunMs, firstError(result) !== ErrorCode.NONE);
  const errorCodes = new Map<Partition, ErrorCode>();
  for (const { partition, isCancelled, leaderEpoch } of verifications) {
    const found = result.topicResults
      .find(({ name }) => name === partition.topic)
      ?.resultsByPartition.find(({ partitionIndex }) => partitionIndex === partition.index);
    const errorCode = (found?.partitionErrorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR) as ErrorCode;
    const isOutdated = isCancelled || leaderEpoch !== partition.leaderEpoch;
    errorCodes.set(partition, isOutdated && errorCode === ErrorCode.NONE ? ErrorCode.CONCURRENT_TRANSACTIONS : errorCode);
  }
  return append((partition) => errorCodes.get(partition) ?? ErrorCode.NONE);
}

function merged(topics: Transaction['topics']): Transaction['topics'] {
  const byName = new Map<string, Transaction['topics'][number]>();
  for (const topic of topics) {
    const known = byName.get(topic.name);
    if (known === undefined) byName.set(topic.name, topic);
    else for (const partition of topic.partitions) known.partitions.push(partition);
  }
  return [...byName.values()];
}

function firstError({ topicResults }: Result): number | undefined {
  return topicResults[0]?.resultsByPartition[0]?.partitionErrorCode;
}

async function send(node: TransactionParts, transaction: Transaction): Promise<Result> {
  const index = node.transactions.partitionFor(transaction.transactionalId);
  const leader = node.image.topicByName(TRANSACTION_STATE_TOPIC)?.partitions[index]?.leader ?? NO_LEADER;
  if (leader === node.nodeId) return addPartitions(node, transaction, BROKER_VERSION);
  if (leader === NO_LEADER) return failed(transaction, () => ErrorCode.COORDINATOR_NOT_AVAILABLE);
  try {
    const response = await node.peers.send(leader, addPartitionsToTxnApi, { transactions: [transaction] });
    const [result] = response.resultsByTransaction;
    return response.errorCode === ErrorCode.NONE && result !== undefined ? result : failed(transaction, () => response.errorCode);
  } catch (error) {
    return failed(transaction, () => (error instanceof KafkaError ? error.code : ErrorCode.NETWORK_EXCEPTION));
  }
}

/** Handles one transaction of an AddPartitionsToTxn request. If one partition does not exist, none is added. */
export async function addPartitions(node: TransactionParts, transaction: Transaction, apiVersion: number): Promise<Result> {
  const exists = (topic: string, index: number): boolean => node.image.topicByName(topic)?.partitions[index] !== undefined;
  if (transaction.topics.some(({ name, partitions }) => partitions.some((index) => !exists(name, index)))) {
    return failed(transaction, (topic, index) =>
      exists(topic, index) ? ErrorCode.OPERATION_NOT_ATTEMPTED : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    );
  }
  if (transaction.transactionalId === '') return failed(transaction, () => ErrorCode.INVALID_REQUEST);
  return node.transactions.handle<Result>(
    transaction.transactionalId,
    (core, means) => core.addPartitionsToTxn(transaction, { ...means, apiVersion }),
    (errorCode) => failed(transaction, () => errorCode),
  );
}

function failed({ transactionalId, topics }: Transaction, errorCodeOf: (topic: string, index: number) => number): Result {
  return {
    transactionalId,
    topicResults: topics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode: errorCodeOf(name, partitionIndex) })),
    })),
  };
}

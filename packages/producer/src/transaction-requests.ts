/**
 * The requests of a transactional producer to the coordinators of its transactions and of the consumer's group. They are repeated until
 * `maxBlockMs` is over: the coordinator recognizes a request whose response was lost.
 *
 * In version 2 of transactions (KIP-890), a partition joins the transaction with its first batch, and the end of each transaction raises
 * the producer's epoch. The cluster's feature `transaction.version` decides.
 */
import {
  byTopic,
  partitionText,
  type Api,
  type CoordinatorKeyType,
  type NetworkClient,
  type OffsetToCommit,
  type TopicPartition,
  type Versioned,
} from '@millrace/network-client';
import { CommitTopics } from '@millrace/network-client';
import { loadOnDemand } from '@millrace/platform';
import { backoffMs, sleep } from '@millrace/platform/waiting';
import { ErrorCode, errorMessage, KafkaError, type Decoded } from '@millrace/protocol/internal';
import type { AddPartitionsToTxnRequest } from '@millrace/protocol/messages/add-partitions-to-txn';
import { initProducerIdApi, type InitProducerIdRequest } from '@millrace/protocol/messages/init-producer-id';
import type { TxnOffsetCommitRequest } from '@millrace/protocol/messages/txn-offset-commit';
import { INIT_PRODUCER_ID_MAX_VERSION, type ProducerIdentity } from './producer-identity.js';
import type * as TransactionMessages from './transaction-messages.js';

/** The last versions that belong to version 1 of transactions. */
const lastVersion1 = { endTxn: 4, txnOffsetCommit: 4 };
/** Later versions are for brokers. */
const ADD_PARTITIONS_MAX_VERSION = 3;
/** Later versions name topics by ID only. */
const LAST_COMMIT_VERSION_BY_NAME = 5;
/** From this version on, TxnOffsetCommit has the consumer's generation, and InitProducerId raises the epoch of a known producer. */
const KAFKA25 = 3;
/** The coordinator writes the end of the previous transaction. That takes milliseconds, so the waits double from 1 ms up to this. */
const CONCURRENT_TRANSACTIONS_DELAY_MS = 20;
/** After this long the coordinator is in trouble, and the usual retries take over. */
const CONCURRENT_TRANSACTIONS_MS = 5_000;

/** The consumer whose offsets a transaction commits. Its generation fences consumers that have lost their partitions (KIP-447). */
export interface ConsumerGroupMetadata {
  readonly groupId: string;
  /** Default: the offsets are committed without a member, which only an empty group allows. */
  readonly memberId?: string | undefined;
  readonly generation?: number | undefined;
  readonly groupInstanceId?: string | null | undefined;
}

export interface TransactionSettings {
  readonly transactionalId: string;
  readonly transactionTimeoutMs: number;
  readonly maxBlockMs: number;
}

export const transactionSteps = ['begin', 'init', 'send-offsets', 'commit', 'abort'] as const;
export type TransactionStep = (typeof transactionSteps)[number];

export class TransactionRequests {
  /** How long the steps of all transactions took. */
  readonly spentMs: Record<TransactionStep, number> = { begin: 0, init: 0, 'send-offsets': 0, commit: 0, abort: 0 };
  readonly settings: TransactionSettings;
  readonly #client: NetworkClient;
  readonly #identity: ProducerIdentity;
  /** Every request follows a `prepare`, which loads them. */
  #messages!: typeof TransactionMessages;
  #usesVersion2 = false;

  constructor(client: NetworkClient, settings: TransactionSettings, identity: ProducerIdentity) {
    this.#client = client;
    this.settings = settings;
    this.#identity = identity;
  }

  /** Whether the open transaction is of version 2. */
  get usesVersion2(): boolean {
    return this.#usesVersion2;
  }

  /** Gets a producer ID and epoch when the next transaction needs new ones. The first call fences earlier producers with this transactional ID. */
  prepare(): Promise<void> {
    return this.#timed('begin', () => this.#prepare());
  }

  /** A new epoch fences the requests that are still on their way, and aborts what the coordinator may have open. */
  needNewEpoch(): void {
    this.#identity.raiseEpoch();
  }

  async #prepare(): Promise<void> {
    this.#messages ??= await loadOnDemand(this.#client.platform, async () => await import('./transaction-messages.js'));
    const identity = this.#identity;
    const isUpgrade = identity.isKnown && !this.#usesVersion2 && this.#clusterHasVersion2();
    // Without a new epoch, a partition of the previous transaction would count as a member of this one.
    if (!identity.isKnown || identity.needsNewEpoch || isUpgrade) await this.#timed('init', () => this.#initProducerId());
    this.#usesVersion2 = this.#clusterHasVersion2();
  }

  async addPartitions(partitions: readonly TopicPartition[]): Promise<void> {
    const request: AddPartitionsToTxnRequest = {
      v3AndBelowTransactionalId: this.settings.transactionalId,
      v3AndBelowProducerId: this.#identity.producerId,
      v3AndBelowProducerEpoch: this.#identity.epoch,
      v3AndBelowTopics: [...byTopic(partitions)].map(([name, list]) => ({ name, partitions: list.map(({ partition }) => partition) })),
    };
    await this.#toTransactionCoordinator(this.#messages.addPartitionsToTxnApi, request, ADD_PARTITIONS_MAX_VERSION, (response) => {
      const results = response.resultsByTopicV3AndBelow.flatMap(({ name: topic, resultsByPartition }) =>
        resultsByPartition.map(({ partitionIndex: partition, partitionErrorCode: errorCode }) => ({ topic, partition, errorCode })),
      );
      // If one partition is refused, the others are not attempted.
      const failures = results.filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
      return failures.find(({ errorCode }) => errorCode !== ErrorCode.OPERATION_NOT_ATTEMPTED) ?? failures[0];
    });
  }

  /** Version 1 of transactions needs this before `commitOffsets`. */
  async addGroup(groupId: string): Promise<void> {
    await this.#toTransactionCoordinator(this.#messages.addOffsetsToTxnApi, { ...this.#producer(), groupId });
  }

  async commitOffsets(group: ConsumerGroupMetadata, offsets: readonly OffsetToCommit[]): Promise<void> {
    const { groupId, memberId = '', generation = -1, groupInstanceId = null } = group;
    const commit = new CommitTopics(offsets);
    const request = (version: number): TxnOffsetCommitRequest => {
      if (version < KAFKA25 && memberId !== '')
        throw new KafkaError(
          ErrorCode.UNSUPPORTED_VERSION,
          'TxnOffsetCommit: the broker cannot fence a consumer; Kafka 2.5 or later is required',
        );
      return {
        ...this.#producer(),
        groupId,
        ...(version < KAFKA25 ? {} : { memberId, generationIdOrMemberEpoch: generation, groupInstanceId }),
        topics: commit.topics,
      };
    };
    const newest = commit.hasIds ? this.#messages.txnOffsetCommitApi.request.maxVersion : LAST_COMMIT_VERSION_BY_NAME;
    const maxVersion = this.#usesVersion2 ? newest : lastVersion1.txnOffsetCommit;
    await this.#timed('send-offsets', () =>
      this.#send('group', groupId, this.#messages.txnOffsetCommitApi, request, maxVersion, (response) => commit.refusalIn(response)),
    );
  }

  /** Commits or aborts. */
  async end(committed: boolean): Promise<void> {
    const maxVersion = this.#usesVersion2 ? this.#messages.endTxnApi.request.maxVersion : lastVersion1.endTxn;
    const request = { ...this.#producer(), committed };
    const response = await this.#timed(committed ? 'commit' : 'abort', () =>
      this.#toTransactionCoordinator(this.#messages.endTxnApi, request, maxVersion),
    );
    if (response.producerId >= 0) this.#identity.assign(response.producerId, response.producerEpoch);
  }

  async #initProducerId(): Promise<void> {
    const { producerId, epoch } = this.#identity;
    const { transactionalId, transactionTimeoutMs } = this.settings;
    const request = (version: number): InitProducerIdRequest => {
      if (version < KAFKA25 && producerId >= 0)
        throw new KafkaError(
          ErrorCode.UNSUPPORTED_VERSION,
          'InitProducerId: the broker cannot continue after this failure; Kafka 2.5 or later is required',
        );
      return { transactionalId, transactionTimeoutMs, ...(version < KAFKA25 ? {} : { producerId, producerEpoch: epoch }) };
    };
    const response = await this.#toTransactionCoordinator(initProducerIdApi, request, INIT_PRODUCER_ID_MAX_VERSION);
    this.#identity.assign(response.producerId, response.producerEpoch);
  }

  async #timed<T>(step: TransactionStep, work: () => Promise<T>): Promise<T> {
    const { clock } = this.#client.platform;
    const begunMs = clock.monotonic();
    try {
      return await work();
    } finally {
      this.spentMs[step] += clock.monotonic() - begunMs;
    }
  }

  #clusterHasVersion2(): boolean {
    return this.#client.pool.finalizedLevel('transaction.version') >= 2;
  }

  #producer(): { transactionalId: string; producerId: number; producerEpoch: number } {
    return { transactionalId: this.settings.transactionalId, producerId: this.#identity.producerId, producerEpoch: this.#identity.epoch };
  }

  #toTransactionCoordinator<Request, Response>(
    request: Api<Request, Response>,
    message: Versioned<Request>,
    maxVersion?: number,
    refusal?: (response: Decoded<Response>) => Refusal | undefined,
  ): Promise<Decoded<Response>> {
    return this.#send('transaction', this.settings.transactionalId, request, message, maxVersion, refusal);
  }

  /** @throws KafkaError or NetworkError: the last failure when the time is over, or one that a retry would not change */
  async #send<Request, Response>(
    type: CoordinatorKeyType,
    key: string,
    request: Api<Request, Response>,
    message: Versioned<Request>,
    maxVersion: number = request.request.maxVersion,
    refusal: (response: Decoded<Response>) => Refusal | undefined = (response) => response as { errorCode: number },
  ): Promise<Decoded<Response>> {
    const { coordinators, platform } = this.#client;
    const what = `${request.name} for ${type === 'group' ? 'group' : 'transactionalId'} '${key}'`;
    const attempt = async (): Promise<Decoded<Response>> => {
      const response = await this.#client.sendToCoordinator(type, key, request, message, { maxVersion });
      const refused = refusal(response);
      if (refused === undefined || refused.errorCode === ErrorCode.NONE) return response;
      const { topic, partition, errorCode } = refused;
      const where = topic === undefined || partition === undefined ? '' : `, partition ${partitionText({ topic, partition })}`;
      throw new KafkaError(errorCode, `${what}${where}: ${errorMessage(errorCode)}`);
    };
    const attemptUntilFree = async (leftMs: number): Promise<Decoded<Response>> => {
      const deadlineMs = platform.clock.monotonic() + Math.min(leftMs, CONCURRENT_TRANSACTIONS_MS) - CONCURRENT_TRANSACTIONS_DELAY_MS;
      for (let attempts = 1; ; attempts++) {
        try {
          return await attempt();
        } catch (error) {
          const isBusy = error instanceof KafkaError && error.code === ErrorCode.CONCURRENT_TRANSACTIONS;
          if (!isBusy || platform.clock.monotonic() >= deadlineMs) throw error;
          await sleep(platform.timers, backoffMs(attempts, 1, CONCURRENT_TRANSACTIONS_DELAY_MS));
        }
      }
    };
    const forgetCoordinator = (error: Error): void => {
      if (error instanceof KafkaError && movedCodes.has(error.code)) coordinators.forget(type, key);
    };
    return this.#client.retry(what, this.settings.maxBlockMs, attemptUntilFree, forgetCoordinator);
  }
}

/** The error in a response, with the partition that it concerns. */
interface Refusal {
  readonly errorCode: number;
  readonly topic?: string;
  readonly partition?: number;
}

/** After these errors another broker may be the coordinator. */
const movedCodes: ReadonlySet<number> = new Set([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.REQUEST_TIMED_OUT,
]);

/**
 * A transactional producer that behaves like Java's: it sends several batches to a partition without waiting for the first response, also the
 * first ones, and repeats those that failed in their order. Our own producer is more careful, and so cannot show what a broker owes Java's.
 */
import { type Api, type BrokerConnection, isRetriableFailure, openConnection } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { type Decoded, ErrorCode, KafkaError, RecordBatchBuilder } from '@millrace/protocol';
import { addPartitionsToTxnApi } from '@millrace/protocol/messages/add-partitions-to-txn';
import { endTxnApi } from '@millrace/protocol/messages/end-txn';
import { findCoordinatorApi } from '@millrace/protocol/messages/find-coordinator';
import { initProducerIdApi } from '@millrace/protocol/messages/init-producer-id';
import { metadataApi } from '@millrace/protocol/messages/metadata';
import { produceApi } from '@millrace/protocol/messages/produce';
import { hostOf } from './cluster-shape.js';
import { pause } from './world.js';

const BACKOFF_MS = 100;
const limits = { requestTimeoutMs: 3_000, connectTimeoutMs: 2_000, maxInFlightRequests: 5, maxResponseBytes: 2 ** 20 };

export class PipeliningProducer {
  readonly #platform: Platform;
  readonly #brokers: readonly number[];
  /** Whether it uses the requests of transaction.version 2. */
  readonly #bumpsEpoch: boolean;
  readonly #connections = new Map<number, BrokerConnection>();
  #transactionalId = '';
  #producer = { producerId: -1, producerEpoch: -1 };
  #coordinator = -1;

  constructor(platform: Platform, brokers: readonly number[], bumpsEpoch: boolean) {
    this.#platform = platform;
    this.#brokers = brokers;
    this.#bumpsEpoch = bumpsEpoch;
  }

  /** Continues as a producer that no partition knows. */
  async begin(transactionalId: string): Promise<void> {
    this.#transactionalId = transactionalId;
    this.#coordinator = -1;
    const request = { transactionalId, transactionTimeoutMs: 120_000, producerId: -1, producerEpoch: -1 };
    const { producerId, producerEpoch } = await this.#coordinated(initProducerIdApi, request, 5, ({ errorCode }) => errorCode);
    this.#producer = { producerId, producerEpoch };
  }

  /** Returns the leader of a partition; -1 if it is not known now. */
  async leaderOf(topic: string, partition: number): Promise<number> {
    const response = await this.#send(this.#anyBroker(), metadataApi, { topics: [{ name: topic }], allowAutoTopicCreation: false }, 12);
    return response?.topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === partition)?.leaderId ?? -1;
  }

  /** Commits a batch for each value, in a partition that this producer has not written to yet. */
  async commit(topic: string, partition: number, knownLeader: number, values: readonly string[]): Promise<void> {
    const transactionalId = this.#transactionalId;
    if (!this.#bumpsEpoch) await this.#add(topic, partition);
    for (let written = 0, leader = knownLeader; ; leader = await this.leaderOf(topic, partition)) {
      const inFlight: Promise<number>[] = [];
      const connection = await this.#connection(leader);
      for (let sequence = written; sequence < values.length && connection !== null; sequence++)
        inFlight.push(this.#produce(connection, topic, partition, sequence, values[sequence]!));
      const errorCodes = await Promise.all(inFlight);
      while (errorCodes.shift() === ErrorCode.NONE) written++;
      if (written === values.length) break;
      await pause(this.#platform, BACKOFF_MS);
    }
    const request = { transactionalId, ...this.#producer, committed: true };
    const { producerId, producerEpoch } = await this.#coordinated(
      endTxnApi,
      request,
      this.#bumpsEpoch ? 5 : 4,
      ({ errorCode }) => errorCode,
    );
    if (this.#bumpsEpoch) this.#producer = { producerId, producerEpoch };
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  async #add(topic: string, partition: number): Promise<void> {
    const request = {
      v3AndBelowTransactionalId: this.#transactionalId,
      v3AndBelowProducerId: this.#producer.producerId,
      v3AndBelowProducerEpoch: this.#producer.producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
    };
    await this.#coordinated(
      addPartitionsToTxnApi,
      request,
      3,
      (response) => response.resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode,
    );
  }

  async #produce(connection: BrokerConnection, name: string, index: number, baseSequence: number, value: string): Promise<number> {
    const batch = new RecordBatchBuilder({ ...this.#producer, baseSequence, transactional: true });
    batch.append(Math.floor(this.#platform.clock.now()), null, new TextEncoder().encode(value));
    const topicData = [{ name, partitionData: [{ index, records: batch.build().slice() }] }];
    const request = { transactionalId: this.#transactionalId, acks: -1, timeoutMs: 2_000, topicData };
    const response = await connection.sendVersion(produceApi, request, this.#bumpsEpoch ? 12 : 11).catch(nullIfRetriable);
    const errorCode = response?.responses[0]!.partitionResponses[0]!.errorCode ?? ErrorCode.NETWORK_EXCEPTION;
    if (errorCode !== ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) mustBeRetriable(errorCode);
    return errorCode;
  }

  /** Repeats a request to the coordinator until it succeeds. */
  async #coordinated<Req, Res>(of: Api<Req, Res>, request: Req, version: number, errorOf: (response: Decoded<Res>) => number) {
    for (;;) {
      if (this.#coordinator < 0) {
        const found = await this.#send(this.#anyBroker(), findCoordinatorApi, { keyType: 1, coordinatorKeys: [this.#transactionalId] }, 4);
        this.#coordinator = found?.coordinators[0]?.nodeId ?? -1;
      }
      const response = await this.#send(this.#coordinator, of, request, version);
      const errorCode = response === null ? ErrorCode.NETWORK_EXCEPTION : errorOf(response);
      if (errorCode === ErrorCode.NONE) return response!;
      mustBeRetriable(errorCode);
      if (errorCode !== ErrorCode.CONCURRENT_TRANSACTIONS) this.#coordinator = -1;
      await pause(this.#platform, BACKOFF_MS);
    }
  }

  async #send<Req, Res>(id: number, of: Api<Req, Res>, request: Req, version: number): Promise<Decoded<Res> | null> {
    return (await this.#connection(id))?.sendVersion(of, request, version).catch(nullIfRetriable) ?? null;
  }

  async #connection(id: number): Promise<BrokerConnection | null> {
    const known = this.#connections.get(id);
    if (known?.isOpen === true) return known;
    if (id < 0) return null;
    const options = { platform: this.#platform, clientId: 'pipelining', ...limits };
    const connection = await openConnection({ host: hostOf(id), port: 9092 }, options).catch(nullIfRetriable);
    if (connection !== null) this.#connections.set(id, connection);
    return connection;
  }

  #anyBroker(): number {
    return this.#brokers[this.#platform.random.below(this.#brokers.length)]!;
  }
}

function nullIfRetriable(error: unknown): null {
  if (isRetriableFailure(error)) return null;
  throw error;
}

function mustBeRetriable(errorCode: number): void {
  if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.CONCURRENT_TRANSACTIONS) return;
  nullIfRetriable(new KafkaError(errorCode));
}

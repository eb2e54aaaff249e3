/** Sends the batches of one call to their leaders. A retry sends only those that have no acknowledgement. */
import type { BrokerNode, NetworkClient } from '@millrace/network-client';
import { batchOutcome, produce } from '@millrace/producer/internal';
import { ErrorCode } from '@millrace/protocol';
import type { ClusterLink, Session } from '../cluster-link.js';
import { KafkaJSProtocolError } from '../errors.js';
import { isMarkedRetriable } from '../retry.js';
import { protocolError, translateError } from '../translate-error.js';
import type { RecordMetadata } from '../types/producer.js';
import type { Sequence, Sequences } from './sequences.js';

export interface Outgoing {
  readonly topic: string;
  readonly partition: number;
  readonly count: number;
  readonly bytes: Uint8Array;
  /** Null unless the producer is idempotent. */
  readonly sequence: Sequence | null;
}

export interface DeliverySettings {
  readonly acks: number;
  readonly timeoutMs: number;
  readonly sequences: Sequences | null;
  readonly transaction: { readonly transactionalId: string; readonly usesVersion2: boolean; ensureNotDropped(): void } | null;
}

/** Later versions name topics by ID only. */
const LAST_VERSION_BY_NAME = 12;
/** With later versions a partition joins the transaction by itself (KIP-890). */
const LAST_VERSION_OF_TRANSACTIONS1 = 11;

export class Delivery {
  readonly #client: NetworkClient;
  readonly #session: Session;
  readonly #settings: DeliverySettings;
  readonly #batches: readonly Outgoing[];
  readonly #open: Set<Outgoing>;
  readonly #stamped = new Set<Outgoing>();
  readonly #results = new Map<Outgoing, RecordMetadata>();

  constructor(session: Session, batches: readonly Outgoing[], settings: DeliverySettings) {
    this.#client = session.client;
    this.#session = session;
    this.#settings = settings;
    this.#batches = batches;
    this.#open = new Set(batches);
  }

  async run(link: ClusterLink): Promise<RecordMetadata[]> {
    try {
      await link.retrying((retryCount) => this.#attempt(retryCount));
    } catch (error) {
      for (const batch of this.#open) this.#unstamp(batch);
      throw error;
    }
    return this.#batches.flatMap((batch) => this.#results.get(batch) ?? []);
  }

  async #attempt(retryCount: number): Promise<void> {
    const { sequences, transaction } = this.#settings;
    if (retryCount > 0)
      await this.#session.topics.load(
        [...this.#open].map(({ topic }) => topic),
        true,
      );
    while (sequences !== null && !sequences.identity.isKnown) await sequences.identity.obtain(this.#client.settings.requestTimeoutMs);
    transaction?.ensureNotDropped();
    const failures: Error[] = [];
    const byLeader = new Map<BrokerNode, Outgoing[]>();
    for (const batch of this.#open) {
      const leader = this.#client.metadata.view.leader(batch.topic, batch.partition);
      if (leader === undefined) {
        failures.push(protocolError(ErrorCode.LEADER_NOT_AVAILABLE, `send to ${batch.topic}-${batch.partition}`));
        continue;
      }
      if (batch.sequence !== null && !this.#stamped.has(batch)) {
        sequences!.stamp(batch.sequence, batch.bytes, batch.count);
        this.#stamped.add(batch);
      }
      if (byLeader.get(leader)?.push(batch) === undefined) byLeader.set(leader, [batch]);
    }
    await Promise.all(
      [...byLeader].map(([leader, batches]) =>
        this.#sendTo(leader, batches, failures).catch((error) => failures.push(translateError(error))),
      ),
    );
    if (failures.length > 0) throw failures.find((failure) => !isMarkedRetriable(failure)) ?? failures[0]!;
  }

  async #sendTo(leader: BrokerNode, batches: readonly Outgoing[], failures: Error[]): Promise<void> {
    const { acks, timeoutMs, transaction } = this.#settings;
    const topics = new Map<string, Map<number, Outgoing>>();
    for (const batch of batches)
      topics.set(batch.topic, (topics.get(batch.topic) ?? new Map<number, Outgoing>()).set(batch.partition, batch));
    const topicData = Array.from(topics, ([name, partitions]) => ({
      name,
      partitionData: Array.from(partitions, ([index, { bytes }]) => ({ index, records: bytes })),
    }));
    const request = { transactionalId: transaction?.transactionalId ?? null, acks, timeoutMs, topicData };
    const options = { maxVersion: transaction?.usesVersion2 === false ? LAST_VERSION_OF_TRANSACTIONS1 : LAST_VERSION_BY_NAME };
    const connection = await this.#client.connection(leader, 'produce');
    if (acks === 0) {
      await connection.sendOneWay(produce, request, options);
      for (const batch of batches) this.#open.delete(batch);
      return;
    }
    const { responses } = await connection.send(produce, request, options);
    for (const { name: topicName, partitionResponses } of responses) {
      for (const { index: partition, errorCode, errorMessage, baseOffset, logAppendTimeMs, logStartOffset } of partitionResponses) {
        const batch = topics.get(topicName)?.get(partition);
        if (batch === undefined) continue;
        topics.get(topicName)!.delete(partition);
        const outcome = batchOutcome(errorCode, this.#settings.sequences?.identity ?? null, true, 1);
        if (outcome === 'acknowledged') {
          this.#open.delete(batch);
          this.#results.set(batch, {
            topicName,
            partition,
            errorCode: 0,
            baseOffset: String(baseOffset),
            logAppendTime: String(logAppendTimeMs),
            logStartOffset: String(logStartOffset),
          });
          continue;
        }
        if (outcome === 'new epoch') this.#unstamp(batch);
        const retriable = outcome !== 'fail' || errorCode === ErrorCode.CONCURRENT_TRANSACTIONS;
        failures.push(new KafkaJSProtocolError(protocolError(errorCode, `send to ${topicName}-${partition}`, errorMessage), { retriable }));
      }
    }
    for (const [topic, partitions] of topics)
      for (const partition of partitions.keys())
        failures.push(protocolError(ErrorCode.UNKNOWN_SERVER_ERROR, `send to ${topic}-${partition}`, 'the response lacks this partition'));
  }

  #unstamp(batch: Outgoing): void {
    if (this.#stamped.delete(batch)) this.#settings.sequences!.abandon(batch.sequence!);
  }
}

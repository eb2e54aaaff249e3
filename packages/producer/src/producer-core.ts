/** The producer under our own API and that of kafkajs: the order of calls, the queues, the sender, and the life cycle of transactions. */
import type { ClusterView, NetworkClient } from '@millrace/network-client';
import { abortable, isError } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol/internal';
import { BlockedRecords } from './blocked-records.js';
import { loadCodecs } from './compressor.js';
import { OpenTransaction } from './open-transaction.js';
import type { ProducerBatch } from './producer-batch.js';
import { ProducerIdentity } from './producer-identity.js';
import type { ProducerMetrics } from './producer-metrics.js';
import type { ProducerSettings } from './producer-options.js';
import { RecordAccumulator, type TopicQueues } from './record-accumulator.js';
import { Sender, type SenderListener } from './sender.js';
import { coordinatorFailure, TransactionError } from './transaction-error.js';
import { TransactionRequests } from './transaction-requests.js';

/** What differs between the APIs. */
export interface ProducerApi extends Partial<Pick<SenderListener, 'onBatchFailed' | 'onBacklog'>> {
  readonly codec?: number;
  readonly metrics?: ProducerMetrics;
  readonly hasPartitioner?: boolean;
  /** After a fatal error or an unknown outcome, the next transaction tries a new epoch. Otherwise the producer refuses it. */
  readonly recovers?: boolean;
  /** Batches are sent without sequences while the broker refuses a producer ID. Otherwise they fail. */
  readonly isIdOptional?: boolean;
  flush?(): Promise<void>;
  /** No batch is left. */
  onIdle?(): void;
}

export class ProducerCore {
  readonly accumulator: RecordAccumulator;
  readonly sender: Sender;
  readonly blocked: BlockedRecords;
  readonly identity: ProducerIdentity | null;
  /** Null without `transactionalId`. */
  readonly requests: TransactionRequests | null;
  /** The last transaction, until the coordinator has confirmed its end. No other one begins in the same epoch. */
  transaction: OpenTransaction | null = null;
  /** What a call has left running after its signal: the next transaction waits for it. */
  leftOver: Promise<unknown> = Promise.resolve();
  isClosing = false;
  readonly #client: NetworkClient;
  readonly #settings: ProducerSettings;
  readonly #api: ProducerApi;
  #isBeginning = false;
  #flushes = 0;

  constructor(client: NetworkClient, settings: ProducerSettings, api: ProducerApi) {
    this.#client = client;
    this.#settings = settings;
    this.#api = api;
    const { transactionalId } = settings;
    const { codec = 0, metrics = null, hasPartitioner = false } = api;
    const identity = (this.identity = settings.isIdempotent
      ? new ProducerIdentity(client, transactionalId !== null, api.isIdOptional)
      : null);
    this.requests = transactionalId === null ? null : new TransactionRequests(client, { ...settings, transactionalId }, identity!);
    this.accumulator = new RecordAccumulator({ ...settings, codec }, identity, client.platform.random, client.platform.clock);
    const ready = codec === 0 ? Promise.resolve() : loadCodecs(client.platform).then(({ ensureCodec }) => ensureCodec(codec));
    ready.catch(() => {}); // the first `send` awaits it and fails
    const isKnown = (topic: string, partition = 0): boolean => (this.topicQueues(topic)?.partitionCount ?? 0) > partition;
    this.blocked = new BlockedRecords(client, settings.maxBlockMs, { metrics, hasPartitioner, ready, isKnown });
    this.sender = new Sender(client, settings, this.accumulator, identity, metrics, {
      transaction: () => this.transaction,
      onRoom: () => {
        this.blocked.onRoom();
        if (this.accumulator.active.size === 0) api.onIdle?.();
      },
      onBatchFailed: (batch, error) => (this.transaction === null ? api.onBatchFailed?.(batch, error) : this.transaction.fail(error)),
      onBacklog: api.onBacklog,
    });
    client.metadata.onUpdate((view) => this.#onMetadata(view));
  }

  /**
   * Queues the batches of one call, all or none, behind those of earlier calls for the same topics.
   * @param encode makes them at once, or returns null if it has to wait for something. Then `encodeLater` is called in the call's turn.
   */
  async addCall(
    topics: readonly string[],
    encode: () => ProducerBatch[] | null,
    encodeLater: () => Promise<ProducerBatch[]>,
  ): Promise<ProducerBatch[]> {
    const { transaction } = this;
    const isFree = (topic: string): boolean => !this.blocked.hasBefore({ topic }) && this.topicQueues(topic) !== undefined;
    try {
      if (topics.length === 0) return [];
      const batches = !this.#client.metadata.isStale && topics.every(isFree) ? encode() : null;
      if (batches !== null) return this.#add(batches);
      return await this.blocked.addCall(topics, async (ensureWanted) => {
        const later = await encodeLater();
        ensureWanted();
        return this.#add(later);
      });
    } catch (error) {
      // A partitioner can throw any value.
      transaction?.fail(isError(error) ? error : new Error(String(error)));
      throw error;
    }
  }

  #add(batches: ProducerBatch[]): ProducerBatch[] {
    for (const batch of batches) {
      const topic = this.accumulator.topic(batch.format.topic)!;
      topic.lastUsedMs = batch.createdMs;
      this.accumulator.add(topic.queues[batch.format.partition]!, batch);
    }
    this.sender.wake();
    return batches;
  }

  async begin(signal?: AbortSignal): Promise<OpenTransaction> {
    const { requests } = this;
    if (requests === null) throw new TypeError('beginTransaction: the option transactionalId is required');
    if (this.#isBeginning) throw new TypeError('beginTransaction: another call is beginning a transaction; await it first');
    const { transactionalId } = requests.settings;
    this.#isBeginning = true;
    try {
      const prepared = this.#prepare(requests, this.leftOver);
      this.leftOver = prepared.catch(() => {});
      await abortable(signal, prepared);
      if (this.isClosing) throw new TransactionError(ErrorCode.INVALID_REQUEST, 'beginTransaction: the producer is closed', true);
    } catch (error) {
      signal?.throwIfAborted();
      const failure = coordinatorFailure(error as Error, transactionalId);
      throw failure.isFatal && this.#api.recovers !== true ? failure : error;
    } finally {
      this.#isBeginning = false;
    }
    this.transaction = new OpenTransaction(requests, {
      flush: () => this.#api.flush?.() ?? this.flush(),
      drop: (reason) => {
        this.blocked.drop(reason);
        this.sender.drop(reason);
      },
      wake: () => this.sender.wake(),
      onEnd: () => void (this.transaction = null),
      onAbortFailed: ({ message: error }) =>
        this.#client.platform.logger.warn('the transaction could not be aborted, so the broker will do it after transactionTimeoutMs', {
          transactionalId,
          error,
        }),
    });
    return this.transaction;
  }

  async #prepare(requests: TransactionRequests, leftOver: Promise<unknown>): Promise<void> {
    await leftOver;
    const last = this.transaction;
    const { recovers = false } = this.#api;
    // An earlier abort or commit may have got no response.
    if (last !== null && (last.isAborting || (recovers && last.isInDoubt))) await last.forceAbort();
    if (recovers && last?.isFatal === true) {
      await this.flush();
      requests.needNewEpoch();
      this.transaction = null;
    }
    if (this.transaction !== null) throw this.transaction.obstacle;
    if (!this.isClosing) await requests.prepare();
  }

  async flush(): Promise<void> {
    this.#flushes++;
    this.sender.isFlushing = true;
    try {
      await this.blocked.served();
      const batches = [...this.accumulator.active].flatMap((queue) => [...queue.inFlight, ...queue.waiting]);
      for (const batch of batches) await batch.done;
    } finally {
      this.#flushes--;
      if (this.#flushes === 0) this.sender.isFlushing = false;
    }
  }

  #onMetadata(view: ClusterView): void {
    for (const topic of this.accumulator.topics) {
      const known = view.topics.get(topic.name);
      if (known !== undefined) {
        if (known.partitions.length > 0) this.accumulator.setPartitionCount(topic.name, known.partitions.length);
        // The next record creates the deleted topic again, perhaps with fewer partitions.
        else if (known.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && isIdle(topic)) topic.partitionCount = 0;
      } else if (isIdle(topic)) topic.partitionCount = 0;
      // A record was sent while a refresh without its topic was under way.
      else this.#client.metadata.watch(topic.name);
    }
    this.sender.wake();
  }

  /** Whether records of this topic have no outcome yet. Only then may the broker be asked to create it. */
  hasRecords(name: string): boolean {
    const queues = this.accumulator.topic(name)?.queues ?? [];
    return (
      this.blocked.hasTopic(name) || queues.some(({ waiting, inFlight }) => waiting.length > 0 || inFlight.some((one) => !one.isExpired))
    );
  }

  isUnused(name: string): boolean {
    if (this.blocked.hasTopic(name)) return false;
    const topic = this.accumulator.topic(name);
    if (topic === undefined) return true;
    const idleMs = this.#client.platform.clock.monotonic() - topic.lastUsedMs;
    return idleMs >= this.#settings.metadataMaxIdleMs && isIdle(topic);
  }

  /** Returns undefined while the topic's partitions are not known. */
  topicQueues(name: string): TopicQueues | undefined {
    const known = this.accumulator.topic(name);
    if (known !== undefined && known.partitionCount > 0) return known;
    const partitions = this.#client.metadata.view.topics.get(name)?.partitions.length ?? 0;
    return partitions === 0 ? undefined : this.accumulator.setPartitionCount(name, partitions);
  }
}

/** Whether no batch of this topic waits or is in flight. */
function isIdle(topic: TopicQueues): boolean {
  return topic.queues.every((queue) => queue.isIdle);
}

/** Finds out whether the target topic takes a record. One that it refuses would fail every transaction, and block all records behind it. */
import type { Admin } from '@millrace/admin';
import { ErrorCode, KafkaError, type ClientOptions, type NetworkClient } from '@millrace/network-client';
import { Producer } from '@millrace/producer';
import { BATCH_HEADER_BYTES, encodeRecordSize, errorMessage } from '@millrace/protocol/internal';
import type { PendingRecord } from './pending-records.js';

const REFRESH_MS = 300;
const TRIAL_TIMEOUT_MS = 5_000;
const refusalCodes: ReadonlySet<number> = new Set([ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE, ErrorCode.INVALID_RECORD]);

export class TargetTopic {
  readonly topic: string;
  readonly #network: NetworkClient;
  readonly #admin: Admin;
  readonly #client: ClientOptions;
  readonly #transactionalId: string;
  #refreshedMs = -Infinity;
  #settings = new Map<string, string | null>();
  /** 0 until the topic is found. */
  partitionCount = 0;

  constructor(topic: string, network: NetworkClient, admin: Admin, client: ClientOptions, transactionalId: string) {
    this.topic = topic;
    this.#network = network;
    this.#admin = admin;
    this.#client = client;
    this.#transactionalId = transactionalId;
  }

  /** Call it only while a record is due, because a broker may create the topic, as it does for `send`. @throws KafkaError, NetworkError */
  async refresh(): Promise<void> {
    const { topic } = this;
    const { metadata, platform } = this.#network;
    if (platform.clock.monotonic() - this.#refreshedMs < REFRESH_MS) return;
    this.#refreshedMs = platform.clock.monotonic();
    const { errorCode, partitions } = (await metadata.ask({ topics: [topic], allowAutoTopicCreation: true })).topics[0]!;
    if (partitions.length === 0) {
      this.partitionCount = 0;
      throw new KafkaError(errorCode, `topic '${topic}' is missing or unavailable (${errorMessage(errorCode)})`);
    }
    // Without the permission DescribeConfigs the list is empty, and a failed transaction reveals the refused records.
    const [described] = await this.#admin.describeConfigs([{ type: 'topic', name: topic, names: ['cleanup.policy', 'max.message.bytes'] }]);
    this.#settings = new Map(described!.configs.map(({ name, value }) => [name, value]));
    this.partitionCount = partitions.length;
  }

  /** Why the settings of the topic do not allow the record, or null. */
  objectionTo({ partition = 0, key, value, headers }: PendingRecord): string | null {
    if (partition >= this.partitionCount) return `the topic has no partition ${partition}`;
    if (key === null && this.#settings.get('cleanup.policy')?.includes('compact') === true) return 'a compacted topic needs a key';
    const bytes = BATCH_HEADER_BYTES + encodeRecordSize(key, value, headers);
    const maxBytes = Number(this.#settings.get('max.message.bytes') ?? Infinity);
    return bytes > maxBytes ? `its ${bytes} bytes exceed max.message.bytes=${maxBytes}` : null;
  }

  /** Writes the records in a transaction that is aborted. Returns why the broker has refused one, or null. @throws any other failure */
  async tryOut(records: readonly PendingRecord[]): Promise<string | null> {
    const { topic } = this;
    const limits = { transactionTimeoutMs: TRIAL_TIMEOUT_MS, maxBlockMs: TRIAL_TIMEOUT_MS };
    const producer = new Producer({ ...this.#client, ...limits, transactionalId: this.#transactionalId });
    try {
      const transaction = await producer.beginTransaction();
      await transaction.sendBatch(topic, records);
      return null;
    } catch (error) {
      const refusal = [error, (error as Error).cause].find((one) => one instanceof KafkaError && refusalCodes.has(one.code));
      if (refusal === undefined) throw error;
      return (refusal as Error).message;
    } finally {
      await producer.close({ timeoutMs: TRIAL_TIMEOUT_MS });
    }
  }
}

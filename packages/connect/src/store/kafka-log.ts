/** A log in a compacted topic: every worker reads all of it, and writes through it. */
import { Admin } from '@millrace/admin';
import { createCompactedTopic, existingTopic } from '@millrace/admin/internal';
import { Consumer } from '@millrace/consumer';
import { followTopic } from '@millrace/consumer/internal';
import type { ClientOptions, TopicPartition } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { Producer, type ProducerRecord } from '@millrace/producer';
import { jsonText, parseJson } from '@millrace/text';
import { ConfigError } from '../errors.js';
import type { LogRecord } from '../herder/config-state.js';
import type { StopDeadline } from '../stop-deadline.js';
import type { ConnectLog, OnRecord } from './connect-log.js';

export interface KafkaLogOptions {
  readonly client: ClientOptions & { readonly platform: Platform };
  readonly stopDeadline: StopDeadline;
  /** The setting that names the topic, for messages. */
  readonly setting: string;
  readonly topic: string;
  /** `internal.topics.automatic.creation.enable` */
  readonly mayCreate: boolean;
  /** For a new topic; -1 is the broker's default. */
  readonly partitions: number;
  /** Null if it is not set. */
  readonly replicationFactor: number | null;
  readonly topicConfigs: Readonly<Record<string, string>>;
  /** Records must stay in one order, as those of `connect-configs`. */
  readonly hasOnePartition: boolean;
  /** Sources may write to the topic in transactions. */
  readonly hasTransactions: boolean;
  /** Whether `start` ends at an open transaction, because this worker may have to start the task that aborts it. Readers call `readToEnd`. */
  readonly startsAtOpenTransaction?: boolean;
}

interface Waiter {
  readonly partition: TopicPartition;
  readonly offset: number;
  resolve(): void;
}

const CLOSE_TIMEOUT_MS = 5_000;

export class KafkaLog implements ConnectLog {
  readonly #options: KafkaLogOptions;
  readonly #consumer: Consumer;
  readonly #producer: Producer;
  readonly #waiters = new Set<Waiter>();
  #stopReading: (() => Promise<void>) | null = null;
  #admin: Admin | null = null;
  #isStopped = false;

  constructor(options: KafkaLogOptions) {
    this.#options = options;
    this.#consumer = new Consumer({
      ...options.client,
      autoOffsetReset: 'earliest',
      allowAutoCreateTopics: true,
      enableAutoCommit: false,
      isolationLevel: options.hasTransactions ? 'read_committed' : 'read_uncommitted',
    });
    this.#producer = new Producer({ batchSize: 16_384, ...options.client, lingerMs: 0 });
  }

  /** Can be called again after a failure. @throws ConfigError if the topic would lose records */
  async start(onRecord: OnRecord): Promise<void> {
    if (this.#stopReading !== null) return this.readToEnd();
    await this.#ensureTopic();
    const partitions = await this.#consumer.partitionsFor(this.#options.topic);
    if (this.#options.hasOnePartition && partitions.length > 1)
      throw new ConfigError(
        `${this.#options.setting}=${this.#options.topic}: the topic must have one partition to keep the order of records, but has ${partitions.length}`,
      );
    this.#stopReading = followTopic(this.#consumer, partitions, {
      platform: this.#options.client.platform,
      onPoll: (records) => {
        for (const { key, value, offset } of records) {
          const record = recordOf(key, value);
          if (record !== null) onRecord(record, offset);
        }
        return this.#release();
      },
    });
    if (this.#options.startsAtOpenTransaction === true) await this.#readTo(await this.#consumer.endOffsets(partitions));
    else await this.readToEnd();
  }

  async append(records: readonly LogRecord[]): Promise<void> {
    const { topic, stopDeadline } = this.#options;
    const sent = records.map((record) => this.#producer.send(producerRecordOf(topic, record)));
    const written = await stopDeadline.limit(Promise.all(sent));
    await this.#readTo(written.map(({ partition, offset }) => ({ topic, partition, offset: offset + 1 })));
  }

  async readToEnd(): Promise<void> {
    await this.#readTo(await this.#options.stopDeadline.limit(this.#endOffsets()));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    const { stopDeadline } = this.#options;
    await stopDeadline.close(async () => this.#stopReading?.());
    for (const { resolve } of this.#waiters) resolve();
    await this.#admin?.close();
    const clients = [this.#consumer, this.#producer];
    await stopDeadline.close((signal) => Promise.all(clients.map((client) => client.close({ timeoutMs: CLOSE_TIMEOUT_MS, signal }))));
  }

  /** Behind an open transaction there may be committed records, so the end is not the last stable offset, which the consumer would return. */
  async #endOffsets(): Promise<readonly (TopicPartition & { readonly offset: number })[]> {
    const partitions = this.#consumer.assignment();
    if (!this.#options.hasTransactions) return this.#consumer.endOffsets(partitions);
    // A sink with several tasks reads to the end for each batch, so the connections stay open.
    this.#admin ??= new Admin(this.#options.client);
    return this.#admin.listOffsets(partitions.map(({ topic, partition }) => ({ topic, partition, at: 'latest' })));
  }

  async #readTo(ends: readonly (TopicPartition & { readonly offset: number })[]): Promise<void> {
    await this.#options.stopDeadline.limit(
      Promise.all(ends.map(({ topic, partition, offset }) => this.#reached({ topic, partition }, offset))),
    );
  }

  #reached(partition: TopicPartition, offset: number): Promise<void> {
    if (offset === 0 || this.#isStopped) return Promise.resolve();
    return new Promise((resolve) => {
      this.#waiters.add({ partition, offset, resolve });
      this.#consumer.wakeup();
    });
  }

  /** Positions also pass transaction markers, which are not records. */
  async #release(): Promise<void> {
    for (const waiter of this.#waiters) {
      if ((await this.#consumer.position(waiter.partition)) < waiter.offset) continue;
      this.#waiters.delete(waiter);
      waiter.resolve();
    }
  }

  async #ensureTopic(): Promise<void> {
    const { client, topic, setting, partitions, replicationFactor, topicConfigs: configs } = this.#options;
    await using admin = new Admin(client);
    if ((await existingTopic(admin, topic)) !== null) {
      const [described] = await admin.describeConfigs([{ type: 'topic', name: topic, names: ['cleanup.policy'] }]);
      const policy = described?.configs.find(({ name }) => name === 'cleanup.policy')?.value ?? 'compact';
      if (policy !== 'compact')
        throw new ConfigError(`${setting}=${topic}: the topic has cleanup.policy=${policy}, which would lose records: set it to compact`);
      return;
    }
    if (!this.#options.mayCreate)
      throw new ConfigError(
        `${setting}=${topic}: the topic does not exist, and internal.topics.automatic.creation.enable is false. Create it with cleanup.policy=compact`,
      );
    const { error } = await createCompactedTopic(admin, { topic, partitions, replicationFactor, configs }, client.platform.logger);
    if (error !== null) throw error;
  }
}

export function producerRecordOf(topic: string, { key, value }: LogRecord): ProducerRecord {
  return { topic, key, value: value === null ? null : jsonText(value) };
}

const utf8 = new TextDecoder();

/** Null for a record that is not valid: other programs may have written it. */
function recordOf(key: Uint8Array | null, value: Uint8Array | null): LogRecord | null {
  if (key === null) return null;
  try {
    return { key: utf8.decode(key), value: value === null ? null : parseJson(utf8.decode(value)) };
  } catch {
    return null;
  }
}

/** The topic that keeps the history. Its clients open when they are needed, because schema changes are rare. */
import { Admin, ErrorCode, type AdminOptions } from '@millrace/admin';
import { adminOptionTable, existingTopic } from '@millrace/admin/internal';
import type { Config, OptionTable, TaskContext } from '@millrace/connect';
import { clientOptionsOf, configWithPrefix } from '@millrace/connect/internal';
import { Consumer, type ConsumerOptions } from '@millrace/consumer';
import { consumerOptionTable } from '@millrace/consumer/internal';
import { Producer, type ProducerOptions } from '@millrace/producer';
import { producerOptionTable } from '@millrace/producer/internal';
import { hasOlderHistory } from './options.js';

export interface HistoryClientOptions {
  readonly admin: Partial<AdminOptions>;
  readonly consumer: Partial<ConsumerOptions>;
  readonly producer: Partial<ProducerOptions>;
}

const POLL_MS = 1_000;
const MAX_EMPTY_POLLS = 60;

/** @throws ConfigError */
export function historyClientOptions(bootstrapServers: string, config: Config): HistoryClientOptions {
  const propertiesOf = (client: string): Config => ({
    'bootstrap.servers': bootstrapServers,
    ...(hasOlderHistory(config) && configWithPrefix(config, `database.history.${client}.`)),
    ...configWithPrefix(config, `schema.history.internal.${client}.`),
  });
  return {
    admin: clientOptionsOf<AdminOptions>(adminOptionTable, propertiesOf('producer')),
    consumer: {
      isolationLevel: 'read_uncommitted',
      allowAutoCreateTopics: true,
      ...clientOptionsOf<ConsumerOptions>(consumerOptionTable, propertiesOf('consumer')),
    },
    producer: clientOptionsOf<ProducerOptions>(producerOptionTable, propertiesOf('producer')),
  };
}

export class HistoryTopic {
  readonly name: string;
  readonly #clients: HistoryClientOptions;
  readonly #context: TaskContext<OptionTable>;
  #producer: Producer | null = null;
  #isEmpty = false;

  constructor(name: string, clients: HistoryClientOptions, context: TaskContext<OptionTable>) {
    this.name = name;
    this.#clients = clients;
    this.#context = context;
  }

  /** Creates the topic if it is missing, and warns if it can lose records. */
  async prepare(): Promise<void> {
    const [{ platform, logger, signal }, topic] = [this.#context, this.name];
    const admin = new Admin({ ...this.#clients.admin, platform });
    const close = (): void => void admin.close().catch(() => {});
    signal.addEventListener('abort', close);
    try {
      const configs = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' };
      if ((await existingTopic(admin, topic)) === null) {
        const { error } = (await admin.createTopics([{ topic, partitions: 1, configs }]))[0]!;
        if (error !== null && error.code !== ErrorCode.TOPIC_ALREADY_EXISTS) throw error;
        this.#isEmpty = error === null;
        return;
      }
      const [found] = await admin.describeConfigs([{ type: 'topic', name: topic }]);
      for (const { name, value } of found!.configs)
        if (name.startsWith('retention.') && value !== '-1' && Number(value) < 2 ** 37)
          logger.warn(`the topic of the history will lose its records: set ${name}=-1`, { topic });
    } finally {
      signal.removeEventListener('abort', close);
      close();
    }
  }

  /** Passes each record to the listener. Returns whether the topic still has its first record. */
  async read(listener: (text: string) => void): Promise<boolean> {
    if (this.#isEmpty) return true;
    const { platform, signal } = this.#context;
    const consumer = new Consumer({ ...this.#clients.consumer, platform, enableAutoCommit: false, autoOffsetReset: 'none' });
    try {
      const partition = { topic: this.name, partition: 0 };
      consumer.assign([partition]);
      consumer.seekToEnd();
      const end = await consumer.position(partition, { signal });
      consumer.seekToBeginning();
      const start = await consumer.position(partition, { signal });
      for (let emptyPolls = 0; (await consumer.position(partition, { signal })) < end;) {
        const { records } = await consumer.poll({ timeoutMs: POLL_MS, signal });
        for (const { value } of records) if (value !== null) listener(Buffer.from(value).toString());
        emptyPolls = records.length === 0 ? emptyPolls + 1 : 0;
        if (emptyPolls === MAX_EMPTY_POLLS) throw Object.assign(new Error(`cannot read the topic ${this.name}`), { code: 'ETIMEDOUT' });
      }
      return start === 0;
    } finally {
      await consumer.close({ timeoutMs: 0 });
    }
  }

  /** Resolves when Kafka has the records. */
  async append(texts: readonly string[]): Promise<void> {
    const { platform, signal } = this.#context;
    this.#isEmpty = false;
    this.#producer ??= new Producer({ batchSize: 16_384, lingerMs: 5, ...this.#clients.producer, platform, acks: 'all' });
    await this.#producer.sendBatch(
      this.name,
      texts.map((value) => ({ partition: 0, value })),
      { signal },
    );
  }

  close(): void {
    this.#producer?.close({ timeoutMs: 0 }).catch(() => {});
    this.#producer = null;
  }
}

/** Fetches what the producer and the consumer of a task do not show of a topic. */
import {
  clientOptionTable,
  clientSettings,
  ErrorCode,
  KafkaError,
  listOffsets,
  NetworkClient,
  offsetTimestamps,
  type ClientOptions,
} from '@millrace/network-client';
import { errorMessage } from '@millrace/protocol/internal';
import type { TopicLayout } from '../connector.js';
import type { Config } from '../options/option.js';
import { connectorClientOptions } from './client-options.js';
import type { TaskServices } from './task.js';

/** A task waits for Kafka until it is stopped. */
const FOREVER_MS = 2_147_483_647;

export class TopicLookup {
  readonly #client: NetworkClient;

  /** @param kind the client whose brokers and credentials it uses */
  constructor(kind: 'producer' | 'consumer', config: Config, services: TaskServices, signal: AbortSignal) {
    const options = connectorClientOptions<ClientOptions>(kind, clientOptionTable, config, services);
    this.#client = new NetworkClient(clientSettings(options, `connector-lookup-${config['name']}`));
    this.#client.metadata.allowAutoTopicCreation = kind === 'producer';
    if (signal.aborted) this.#client.close();
    else signal.addEventListener('abort', () => this.#client.close());
  }

  layoutOf(topic: string): Promise<TopicLayout> {
    const { metadata } = this.#client;
    return this.#client.retry(`describing topic ${topic}`, FOREVER_MS, async () => {
      metadata.watchOnly([topic]);
      const found = (await metadata.refresh()).topics.get(topic);
      if (found !== undefined && found.partitions.length > 0) return { topicId: found.topicId, partitionCount: found.partitions.length };
      const code = found?.errorCode || ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      throw new KafkaError(code, `topic ${topic}: ${errorMessage(code)}`);
    });
  }

  /** By partition. They include the records of open transactions. */
  async endOffsetsOf(topic: string, partitionCount: number): Promise<number[]> {
    const questions = Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition, timestamp: offsetTimestamps.latest }));
    const found = await listOffsets(this.#client, questions, { timeoutMs: FOREVER_MS, readCommitted: false });
    return found.map(({ offset }) => offset);
  }
}

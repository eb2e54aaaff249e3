/** Keeps the metadata of the subscribed topics fresh, and looks again and again for topics that do not exist yet. */
import type { NetworkClient, TopicPartition } from '@millrace/network-client';
import { type ChangeSignal, pacedRefresh } from '@millrace/network-client';
import { NetworkError, TLS_FAILED } from '@millrace/platform';
import { Backoff } from '@millrace/platform/waiting';
import { warn } from '@millrace/platform/warnings';
import { ErrorCode, errorMessage, KafkaError } from '@millrace/protocol/internal';
import { isMissing } from './topic-ids.js';

/** Apache Kafka reports a topic as unknown while it creates it automatically. */
const CREATION_MS = 3_000;

export interface TopicReader {
  topics(): readonly string[];
  /** The partitions that the caller of the consumer has chosen, instead of topics. */
  partitions?(): Iterable<TopicPartition>;
  /** Why the subscription cannot be read, if the metadata show that. */
  refusal?(): Error | null;
  /** A topic that was missing exists. */
  onCreated(topic: string): void;
}

export class TopicRefresher {
  readonly refresh: () => void;
  readonly #client: NetworkClient;
  readonly #reader: TopicReader;
  #fruitlessRefreshes = 0;
  #missingSinceMs = new Map<string, number>();
  #refusal: KafkaError | NetworkError | null = null;

  constructor(client: NetworkClient, changed: ChangeSignal, reader: TopicReader) {
    this.#client = client;
    this.#reader = reader;
    const backoff = new Backoff(client.platform.random, client.settings.retryBackoffMs, client.settings.retryBackoffMaxMs);
    const pauseMs = (): number => {
      this.#fruitlessRefreshes = this.#hasMissingTopics() ? this.#fruitlessRefreshes + 1 : 0;
      return backoff.afterFailures(this.#fruitlessRefreshes);
    };
    const onFailure = (error: Error): void => {
      const isRefusal = (error instanceof KafkaError && !error.retriable) || (error instanceof NetworkError && error.code === TLS_FAILED);
      this.#refusal = isRefusal ? error : null;
    };
    this.refresh = pacedRefresh(client, { onReady: () => changed.raise(), onFailure, pauseMs });
    client.metadata.onUpdate(() => this.#followMissing());
  }

  /**
   * Starts a refresh if the metadata is too old or lacks a subscribed topic.
   * @throws KafkaError if the broker refuses a subscribed topic. To wait for records of such a topic would be in vain.
   * @throws NetworkError if the TLS handshake fails before the consumer has ever reached the cluster
   */
  refreshIfNeeded(): void {
    const { metadata } = this.#client;
    if (metadata.isStale || this.#hasMissingTopics()) this.refresh();
    const refusal = this.#refusal;
    this.#refusal = null;
    // Joins and fetches retry every network error, so they would hide a wrong truststore. A running consumer outlasts a bad certificate.
    if (refusal instanceof NetworkError && metadata.ageMs === Infinity) throw refusal;
    // Until a pattern has matched a topic, no other request would show a wrong password.
    if (refusal instanceof KafkaError && metadata.view.brokers.size === 0 && this.#reader.topics().length === 0) throw refusal;
    for (const topic of this.#reader.topics()) throwIfRefused(this.#client, topic);
    const own = this.#reader.refusal?.() ?? null;
    if (own !== null) throw own;
  }

  /** A subscribed topic has no partitions yet. Only new metadata shows when it is created. */
  #hasMissingTopics(): boolean {
    const { topics } = this.#client.metadata.view;
    return this.#reader.topics().some((topic) => (topics.get(topic)?.partitions.length ?? 0) === 0);
  }

  /** A misspelt name would otherwise look like a topic without records. */
  #followMissing(): void {
    const { view, allowAutoTopicCreation } = this.#client.metadata;
    const { topics } = view;
    const nowMs = this.#client.platform.clock.monotonic();
    const partitions = [...(this.#reader.partitions?.() ?? [])];
    const wanted = new Set([...this.#reader.topics(), ...partitions.map(({ topic }) => topic)]);
    const hasPartitions = (topic: string): boolean => (topics.get(topic)?.partitions.length ?? 0) > 0;
    const created = [...this.#missingSinceMs.keys()].filter((topic) => wanted.has(topic) && hasPartitions(topic));
    const missing = [...wanted].filter((topic) => isMissing(view, topic) || (this.#missingSinceMs.has(topic) && !hasPartitions(topic)));
    this.#missingSinceMs = new Map(missing.map((topic) => [topic, this.#missingSinceMs.get(topic) ?? nowMs]));
    for (const [topic, sinceMs] of this.#missingSinceMs) {
      if (!allowAutoTopicCreation || nowMs - sinceMs >= CREATION_MS) this.#warnOnce(`topic '${topic}' does not exist`);
    }
    for (const { topic, partition } of partitions) {
      const count = topics.get(topic)?.partitions.length ?? 0;
      if (count > 0 && partition >= count) this.#warnOnce(`topic '${topic}' has no partition ${partition}`);
    }
    for (const topic of created) this.#reader.onCreated(topic);
  }

  #warnOnce(what: string): void {
    warn(this.#client.platform.logger, 'MLR_MISSING_TOPIC', `${what}, waiting until it is created`, { oncePer: this, name: what });
  }
}

/** Asks again if the topic is unknown, for as long as `NetworkClient.retry` does. @throws KafkaError, NetworkError */
export function partitionsOf(client: NetworkClient, topic: string, timeoutMs: number): Promise<TopicPartition[]> {
  const { metadata } = client;
  const count = (): number => metadata.view.topics.get(topic)?.partitions.length ?? 0;
  return client.retry('partitionsFor', timeoutMs, async () => {
    if (metadata.watch(topic) || metadata.isStale || count() === 0) await metadata.refresh();
    throwIfRefused(client, topic);
    if (count() === 0) throw new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `topic '${topic}' does not exist`);
    return Array.from({ length: count() }, (_, partition) => ({ topic, partition }));
  });
}

function throwIfRefused({ metadata }: NetworkClient, topic: string): void {
  const errorCode = metadata.view.topics.get(topic)?.errorCode;
  if (errorCode === ErrorCode.INVALID_TOPIC_EXCEPTION || errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    throw new KafkaError(errorCode, `topic '${topic}': ${errorMessage(errorCode)}`);
}

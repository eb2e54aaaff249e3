/** Loads the metadata of topics, and shows them in the form of kafkajs. Callers at the same time share a request and keep their order. */
import type { NetworkClient, TopicView } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol';
import { protocolError, throwIfRefused } from './translate-error.js';
import type { BrokerMetadata, PartitionMetadata } from './types/cluster.js';

/** A topic that is not used for this long is left out of further requests. */
const MAX_IDLE_MS = 300_000;

export class TopicLoader {
  readonly createsTopics: boolean;
  readonly #client: NetworkClient;
  readonly #partitions = new WeakMap<TopicView, PartitionMetadata[]>();
  /** A further request for them could create a topic that nobody uses any more. */
  readonly #refused = new Set<string>();
  #wanted = new Set<string>();
  #loading: Promise<ReadonlySet<string>> | null = null;

  constructor(client: NetworkClient, createsTopics: boolean, kept: ReadonlySet<string>) {
    this.#client = client;
    this.createsTopics = createsTopics;
    client.metadata.allowAutoTopicCreation = createsTopics;
    client.metadata.isUnused = (topic, idleMs) => (this.#refused.delete(topic) || idleMs >= MAX_IDLE_MS) && !kept.has(topic);
  }

  /** Sends a request if the metadata are old or lack a topic, and with `isDoubted`. @throws the error of the first topic that has one */
  async load(topics: readonly string[], isDoubted: boolean = false): Promise<void> {
    const { metadata } = this.#client;
    for (const topic of topics) metadata.watch(topic);
    const isKnown = (topic: string): boolean => (metadata.view.topics.get(topic)?.partitions.length ?? 0) > 0;
    if (!isDoubted && !metadata.isStale && topics.every(isKnown)) return;
    for (const topic of topics) this.#wanted.add(topic);
    for (;;) {
      const loaded = await (this.#loading ??= this.#refresh());
      if (topics.every((topic) => loaded.has(topic))) break;
    }
    const missing = topics.filter((topic) => !isKnown(topic));
    for (const topic of missing) this.#refused.add(topic);
    if (missing[0] !== undefined)
      throw protocolError(metadata.view.topics.get(missing[0])?.errorCode || ErrorCode.LEADER_NOT_AVAILABLE, `topic '${missing[0]}'`);
  }

  /** Empty for a topic that is not loaded. */
  partitionsOf(topic: string): PartitionMetadata[] {
    const view = this.#client.metadata.view.topics.get(topic);
    if (view === undefined) return [];
    let partitions = this.#partitions.get(view);
    if (partitions === undefined) {
      partitions = Object.values(view.partitions).map((one) => ({
        partitionErrorCode: one.errorCode,
        partitionId: one.partition,
        leader: one.leaderId,
        replicas: [...one.replicas],
        isr: [...one.inSyncReplicas],
        offlineReplicas: [...one.offlineReplicas],
      }));
      this.#partitions.set(view, partitions);
    }
    return partitions;
  }

  /** Requests these topics, or all if there are none, and creates none. */
  async describe(names: readonly string[]): Promise<BrokerMetadata> {
    const { brokers, topics } = await this.#client.metadata.ask({
      topics: names.length === 0 ? null : names,
      allowAutoTopicCreation: false,
    });
    if (names.length > 0) for (const { errorCode, name } of topics) throwIfRefused(errorCode, `topic '${name}'`);
    return {
      brokers: brokers.map(({ nodeId, host, port, rack }) => ({ nodeId, host, port, rack: rack! })),
      topicMetadata: topics.map(({ errorCode, name, partitions }) => ({
        topicErrorCode: errorCode,
        topic: name!,
        partitionMetadata: partitions.map((one) => ({
          partitionErrorCode: one.errorCode,
          partitionId: one.partitionIndex,
          leader: one.leaderId,
          replicas: [...one.replicaNodes],
          isr: [...one.isrNodes],
          offlineReplicas: [...one.offlineReplicas],
        })),
      })),
    };
  }

  async #refresh(): Promise<ReadonlySet<string>> {
    const topics = this.#wanted;
    this.#wanted = new Set();
    for (const topic of topics) {
      this.#refused.delete(topic);
      this.#client.metadata.watch(topic);
    }
    try {
      await this.#client.metadata.refresh();
      return topics;
    } finally {
      this.#loading = null;
    }
  }
}

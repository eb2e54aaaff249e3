/** The metadata of topics in the form of kafkajs. */
import { ClusterView, type NetworkClient, type TopicView } from '@millrace/network-client';
import { ErrorCode } from '@millrace/protocol/internal';
import { protocolError, throwIfRefused } from './translate-error.js';
import type { BrokerMetadata, PartitionMetadata } from './types/cluster.js';

const translated = new WeakMap<TopicView, PartitionMetadata[]>();

/** Refreshes the metadata once, with these topics. @throws the error of the first topic that has one */
export async function loadTopics({ metadata }: NetworkClient, names: readonly string[]): Promise<ClusterView> {
  for (const name of names) metadata.watch(name);
  const view = await metadata.refresh();
  const missing = names.find((name) => partitionsOf(view, name).length === 0);
  if (missing === undefined) return view;
  throw protocolError(view.topics.get(missing)?.errorCode || ErrorCode.LEADER_NOT_AVAILABLE, `topic '${missing}'`);
}

/** Empty for a topic that is not loaded. */
export function partitionsOf(view: ClusterView | undefined, name: string): PartitionMetadata[] {
  const topic = view?.topics.get(name);
  if (topic === undefined) return [];
  if (!translated.has(topic)) {
    const partitions = Object.values(topic.partitions).map((one) => ({
      partitionErrorCode: one.errorCode,
      partitionId: one.partition,
      leader: one.leaderId,
      replicas: [...one.replicas],
      isr: [...one.inSyncReplicas],
      offlineReplicas: [...one.offlineReplicas],
    }));
    translated.set(topic, partitions);
  }
  return translated.get(topic)!;
}

/** Requests these topics, or all if there are none, and creates none. */
export async function describeTopics({ metadata }: NetworkClient, names: readonly string[]): Promise<BrokerMetadata> {
  const response = await metadata.ask({ topics: names.length === 0 ? null : names, allowAutoTopicCreation: false });
  const view = ClusterView.empty.updatedBy(response, () => false);
  const topicMetadata = Array.from(view.topics, ([topic, { errorCode }]) => {
    if (names.length > 0) throwIfRefused(errorCode, `topic '${topic}'`);
    return { topicErrorCode: errorCode, topic, partitionMetadata: partitionsOf(view, topic) };
  });
  return { brokers: Array.from(view.brokers.values(), (broker) => ({ ...broker, rack: broker.rack! })), topicMetadata };
}

/** Groups partitions by the broker that leads them. */
import { ErrorCode, errorMessage, KafkaError } from '@millrace/protocol/internal';
import type { ClusterView } from './cluster-view.js';
import { partitionText, type TopicPartition } from './topic-partition.js';

export interface ByLeader<T> {
  /** By broker id. */
  readonly leaders: ReadonlyMap<number, T[]>;
  /** Partitions without a leader, each with the reason. */
  readonly without: ReadonlyMap<T, KafkaError>;
}

export function byLeader<T extends TopicPartition>(view: ClusterView, items: Iterable<T>): ByLeader<T> {
  const leaders = new Map<number, T[]>();
  const without = new Map<T, KafkaError>();
  for (const item of items) {
    const leader = view.leader(item.topic, item.partition);
    if (leader === undefined) {
      without.set(item, withoutLeader(view, item));
      continue;
    }
    const list = leaders.get(leader.nodeId);
    if (list === undefined) leaders.set(leader.nodeId, [item]);
    else list.push(item);
  }
  return { leaders, without };
}

function withoutLeader(view: ClusterView, item: TopicPartition): KafkaError {
  const topic = view.topics.get(item.topic);
  if (topic === undefined || topic.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    return new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `topic '${item.topic}' does not exist`);
  if (topic.errorCode !== ErrorCode.NONE)
    return new KafkaError(topic.errorCode, `${partitionText(item)} has no known leader: ${errorMessage(topic.errorCode)}`);
  const count = topic.partitions.length;
  if (item.partition >= count)
    return new KafkaError(
      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      `topic '${item.topic}' has no partition ${item.partition}, only 0 to ${count - 1}`,
    );
  return new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, `${partitionText(item)} has no leader at the moment`);
}

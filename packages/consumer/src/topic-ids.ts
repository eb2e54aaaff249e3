/** A position belongs to a topic ID. In a topic that was created again under the same name, it would skip records. */
import { ZERO_TOPIC_ID, type ClusterView } from '@millrace/network-client';
import type { IdentifiedOffset } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';

/** Null if the topic is unknown, or the broker is too old for IDs. */
export function topicIdIn(view: ClusterView, topic: string): string | null {
  const topicId = view.topics.get(topic)?.topicId ?? ZERO_TOPIC_ID;
  return topicId === ZERO_TOPIC_ID ? null : topicId;
}

export function isRecreated(view: ClusterView, topic: string, knownId: string | null = null): boolean {
  const topicId = topicIdIn(view, topic);
  return knownId !== null && knownId !== ZERO_TOPIC_ID && topicId !== null && topicId !== knownId;
}

export function isMissing(view: ClusterView, topic: string): boolean {
  return view.topics.get(topic)?.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

export function isUnknownTopic(error: unknown): error is KafkaError {
  return error instanceof KafkaError && error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

/** Leaves out the offsets of recreated topics. A request has IDs for all topics or for none, so offsets without one get the current one. */
export function currentOffsets(view: ClusterView, offsets: readonly IdentifiedOffset[]): IdentifiedOffset[] {
  const current = offsets.filter(({ topic, ofTopicId }) => !isRecreated(view, topic, ofTopicId));
  const hasId = ({ ofTopicId }: IdentifiedOffset): boolean => typeof ofTopicId === 'string';
  if (current.every(hasId) || !current.some(hasId)) return current;
  return current.map((offset) => ({ ...offset, ofTopicId: offset.ofTopicId ?? topicIdIn(view, offset.topic) }));
}

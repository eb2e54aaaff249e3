/** OffsetCommit (KIP-211, KIP-848, KIP-516): topics by name, from version 10 on by ID. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import {
  offsetCommitRequest,
  offsetCommitResponse,
  type OffsetCommitRequest,
  type OffsetCommitRequestOffsetCommitRequestTopic,
  type OffsetCommitResponse,
  type OffsetCommitResponseOffsetCommitResponseTopic,
} from '@millrace/protocol/messages/offset-commit';
import type { BrokerServices } from '../node/broker-services.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

type Topic = Decoded<OffsetCommitRequestOffsetCommitRequestTopic>;
type AnyTopic = Pick<Topic, 'name' | 'topicId'> & { partitions: { partitionIndex: number }[] };
type PartitionResponse = OffsetCommitResponseOffsetCommitResponseTopic['partitions'][number];

const FIRST_VERSION_WITH_TOPIC_IDS = 10;

export const offsetCommit: AnyHandler = handler({
  request: offsetCommitRequest,
  response: offsetCommitResponse,
  next: 'after-response',
  async handle(node: BrokerServices, request: Decoded<OffsetCommitRequest>, context: RequestContext): Promise<OffsetCommitResponse> {
    const checked = request.topics.map((requested) => splitTopic(node, requested, context.apiVersion >= FIRST_VERSION_WITH_TOPIC_IDS));
    const known = checked.flatMap(({ topic }) => (topic.partitions.length > 0 ? [topic] : []));
    const committed = known.length === 0 ? { topics: [] } : await commitKnown(node, { ...request, topics: known }, context);
    // The coordinator returns its topics in the given order. Add the partitions that were refused here.
    const inOrder = committed.topics[Symbol.iterator]();
    const topics = checked.flatMap(({ topic, refused }) => {
      const response = topic.partitions.length > 0 ? inOrder.next().value : undefined;
      const partitions = [...(response?.partitions ?? []), ...refused];
      return partitions.length === 0 ? [] : [{ name: topic.name, topicId: topic.topicId, partitions }];
    });
    return { throttleTimeMs: 0, topics };
  },
});

function commitKnown(node: BrokerServices, request: Decoded<OffsetCommitRequest>, context: RequestContext): Promise<OffsetCommitResponse> {
  return node.groups.handle<OffsetCommitResponse>(
    request.groupId,
    (core, given) => core.offsetCommit(request, groupContext(context, given)),
    (errorCode) => ({ topics: request.topics.map((topic) => allFailed(topic, errorCode)) }),
  );
}

/** Splits a topic into the partitions that exist, for the coordinator, and those that are refused. Adds the topic's name and ID. */
export function splitTopic<T extends AnyTopic>(
  node: BrokerServices,
  requested: T,
  byId: boolean,
): { topic: T; refused: PartitionResponse[] } {
  const found = byId ? node.image.topicById(requested.topicId) : node.image.topicByName(requested.name);
  if (found === undefined) {
    const errorCode = byId ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    return {
      topic: { ...requested, partitions: [] },
      refused: requested.partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    };
  }
  const isThere = (partitionIndex: number) => found.partitions[partitionIndex] !== undefined;
  const partitions = requested.partitions.filter(({ partitionIndex }) => isThere(partitionIndex));
  const refused = requested.partitions
    .filter(({ partitionIndex }) => !isThere(partitionIndex))
    .map(({ partitionIndex }) => ({ partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }));
  return { topic: { ...requested, name: found.name, topicId: found.id, partitions }, refused };
}

function allFailed(topic: Topic, errorCode: number): OffsetCommitResponseOffsetCommitResponseTopic {
  const partitions = topic.partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode }));
  return { name: topic.name, topicId: topic.topicId, partitions };
}

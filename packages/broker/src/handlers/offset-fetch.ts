/** OffsetFetch (KIP-447, KIP-709, KIP-848, KIP-516): for one group, from version 8 on for several, from version 10 on with topic IDs. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import {
  offsetFetchRequest,
  offsetFetchResponse,
  type OffsetFetchRequest,
  type OffsetFetchRequestOffsetFetchRequestGroup,
  type OffsetFetchResponse,
  type OffsetFetchResponseOffsetFetchResponseGroup,
} from '@millrace/protocol/messages/offset-fetch';
import type { BrokerServices } from '../node/broker-services.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

type Group = Decoded<OffsetFetchRequestOffsetFetchRequestGroup>;
type GroupResponse = OffsetFetchResponseOffsetFetchResponseGroup;

export const offsetFetch: AnyHandler = handler({
  request: offsetFetchRequest,
  response: offsetFetchResponse,
  next: 'after-response',
  async handle(node: BrokerServices, request: Decoded<OffsetFetchRequest>, context: RequestContext): Promise<OffsetFetchResponse> {
    if (context.apiVersion < 8) return fetchOne(node, request, context);
    const groups = await Promise.all(request.groups.map((group) => fetchGroup(node, request, group, context)));
    return { throttleTimeMs: 0, groups };
  },
});

function fetchOne(node: BrokerServices, request: Decoded<OffsetFetchRequest>, context: RequestContext): Promise<OffsetFetchResponse> {
  return node.groups.handle<OffsetFetchResponse>(
    request.groupId,
    (core, given) => core.offsetFetch(request, groupContext(context, given)),
    (errorCode) => ({ throttleTimeMs: 0, errorCode, topics: context.apiVersion >= 2 ? [] : failedTopics(request, errorCode) }),
  );
}

async function fetchGroup(
  node: BrokerServices,
  request: Decoded<OffsetFetchRequest>,
  requested: Group,
  context: RequestContext,
): Promise<GroupResponse> {
  const byId = context.apiVersion >= 10;
  const unknown: GroupResponse['topics'] = [];
  const topics = requested.topics?.flatMap((topic) => {
    const found = byId ? node.image.topicById(topic.topicId) : undefined;
    if (!byId) return [topic];
    if (found !== undefined) return [{ ...topic, name: found.name }];
    unknown.push({ ...topic, partitions: topic.partitionIndexes.map((index) => noOffset(index, ErrorCode.UNKNOWN_TOPIC_ID)) });
    return [];
  });
  const group = { ...requested, topics: topics ?? null };
  const response = await node.groups.handle<OffsetFetchResponse>(
    group.groupId,
    (core, given) => core.offsetFetch({ ...request, groups: [group] }, groupContext(context, given)),
    (errorCode) => ({ groups: [{ groupId: group.groupId, errorCode, topics: [] }] }),
  );
  const found = response.groups![0]!;
  if (!byId) return found;
  const withIds = (found.topics ?? []).flatMap((topic) => {
    const id = node.image.topicByName(topic.name ?? '')?.id;
    return id === undefined ? [] : [{ ...topic, topicId: id }];
  });
  return { ...found, topics: [...withIds, ...unknown] };
}

function failedTopics(request: Decoded<OffsetFetchRequest>, errorCode: number): OffsetFetchResponse['topics'] {
  return (request.topics ?? []).map((topic) => ({
    name: topic.name,
    partitions: topic.partitionIndexes.map((index) => noOffset(index, errorCode)),
  }));
}

function noOffset(partitionIndex: number, errorCode: number) {
  return { partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: '', errorCode };
}

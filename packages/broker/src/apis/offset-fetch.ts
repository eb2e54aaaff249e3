/** OffsetFetch (KIP-447, KIP-709, KIP-848, KIP-516): for one group, from version 8 on for several, from version 10 on with topic IDs. */
import { AclOperation, AclResourceType, ErrorCode, type Decoded } from '@millrace/protocol/internal';
import {
  offsetFetchApi,
  type OffsetFetchRequest,
  type OffsetFetchRequestOffsetFetchRequestGroup,
  type OffsetFetchResponse,
  type OffsetFetchResponseOffsetFetchResponseGroup,
} from '@millrace/protocol/messages/offset-fetch';
import { denied, split } from '../access/guard.js';
import type { BrokerServices } from './services.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';
import { inGroups, inTopics } from './shared/request-limits.js';

/** An offset has at most a few kilobytes of metadata, so a request for this many gets Kafka's response whatever it repeats. */
const FEW_OFFSETS = 200;

type Group = Decoded<OffsetFetchRequestOffsetFetchRequestGroup>;
type GroupResponse = OffsetFetchResponseOffsetFetchResponseGroup;

export const offsetFetch: AnyHandler = handler(offsetFetchApi, {
  /** One group before version 8, then several. Topics that the client may not describe are left out if it did not name them. */
  permission(access, request, context) {
    const mayDescribe = (topic: { name?: string | undefined; topicId?: string | undefined }): boolean => {
      const name = context.apiVersion >= 10 ? context.node.image.topicById(topic.topicId ?? '')?.name : topic.name;
      return name === undefined || access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, name);
    };
    const hide = <T extends { partitionIndexes: number[] }>(topic: T) => ({
      ...topic,
      partitions: topic.partitionIndexes.map((index) => noOffset(index, ErrorCode.TOPIC_AUTHORIZATION_FAILED)),
    });
    if (context.apiVersion < 8) {
      if (!access.allows(AclOperation.DESCRIBE, AclResourceType.GROUP, request.groupId)) {
        return denied(refuse(ErrorCode.GROUP_AUTHORIZATION_FAILED, request, context.apiVersion));
      }
      const { allowed, denied: refused } = split(request.topics ?? [], mayDescribe);
      const topics = request.topics === null ? null : allowed;
      return {
        request: { ...request, topics },
        complete: (response) => {
          if (response?.errorCode !== undefined && response.errorCode !== ErrorCode.NONE) return response;
          const found = (response?.topics ?? []).filter((topic) => request.topics !== null || mayDescribe(topic));
          return { ...response, topics: [...found, ...refused.map(hide)] };
        },
      };
    }
    const { allowed: groups, denied: hidden } = split(request.groups, ({ groupId }) =>
      access.allows(AclOperation.DESCRIBE, AclResourceType.GROUP, groupId),
    );
    const parts = groups.map((group) => ({ group, ...split(group.topics ?? [], mayDescribe) }));
    return {
      request: { ...request, groups: parts.map(({ group, allowed }) => ({ ...group, topics: group.topics === null ? null : allowed })) },
      complete: (response) => ({
        ...response,
        groups: [
          ...(response?.groups ?? []).map((found, index) => {
            const { group, denied: refused } = parts[index]!;
            if (found.errorCode !== undefined && found.errorCode !== ErrorCode.NONE) return found;
            const topics = (found.topics ?? []).filter((topic) => group.topics !== null || mayDescribe(topic));
            return { ...found, topics: [...topics, ...refused.map(hide)] };
          }),
          ...hidden.map(({ groupId }) => ({ groupId, topics: [], errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED })),
        ],
      }),
    };
  },
  async handle(node, request, context): Promise<OffsetFetchResponse> {
    if (context.apiVersion < 8) return fetchOne(node, request, context);
    const groups = await Promise.all(request.groups.map((group) => fetchGroup(node, request, group, context)));
    return { throttleTimeMs: 0, groups };
  },
  dropRepeats(request, isKept) {
    inGroups(request, isKept);
    const groups = [request, ...request.groups];
    const named = groups.flatMap(({ topics }) => topics ?? []).reduce((sum, topic) => sum + topic.partitionIndexes.length, 0);
    if (named > FEW_OFFSETS) for (const group of groups) inTopics(group, isKept);
  },
});

function refuse(errorCode: number, request: Decoded<OffsetFetchRequest>, apiVersion: number): OffsetFetchResponse {
  return { throttleTimeMs: 0, errorCode, topics: apiVersion >= 2 ? [] : failedTopics(request, errorCode) };
}

function fetchOne(node: BrokerServices, request: Decoded<OffsetFetchRequest>, context: RequestContext): Promise<OffsetFetchResponse> {
  return node.groups.handle<OffsetFetchResponse>(
    request.groupId,
    (core, given) => core.offsetFetch(request, groupContext(context, given)),
    (errorCode) => refuse(errorCode, request, context.apiVersion),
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

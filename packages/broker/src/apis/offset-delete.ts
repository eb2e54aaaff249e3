/** OffsetDelete (KIP-496): deletes offsets of topics that the group no longer reads. */
import { AclOperation, AclResourceType, ErrorCode, type Decoded } from '@millrace/protocol/internal';
import { offsetDeleteApi, type OffsetDeleteRequest, type OffsetDeleteResponse } from '@millrace/protocol/messages/offset-delete';
import { denied, split } from '../access/guard.js';
import { byError, unlessRefused } from '../events/requested-changes.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';

export const offsetDelete: AnyHandler = handler(offsetDeleteApi, {
  permission(access, request) {
    if (!access.allows(AclOperation.DELETE, AclResourceType.GROUP, request.groupId)) {
      return denied(refuse(ErrorCode.GROUP_AUTHORIZATION_FAILED));
    }
    const { allowed, denied: refused } = split(request.topics, ({ name }) => access.allows(AclOperation.READ, AclResourceType.TOPIC, name));
    if (refused.length === 0) return null;
    const errors = refused.map((topic) => refuseTopic(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
    return {
      // The handler also runs without topics, because it checks the group.
      request: { ...request, topics: allowed },
      complete: (response) =>
        response === null || response.errorCode !== ErrorCode.NONE
          ? response
          : { ...response, topics: [...(response.topics ?? []), ...errors] },
    };
  },
  async handle(node, request, context): Promise<OffsetDeleteResponse> {
    const isKnown = (name: string, partition: number) => node.image.topicByName(name)?.partitions[partition] !== undefined;
    const parts = request.topics.map((topic) => ({
      known: { ...topic, partitions: topic.partitions.filter(({ partitionIndex }) => isKnown(topic.name, partitionIndex)) },
      unknown: { ...topic, partitions: topic.partitions.filter(({ partitionIndex }) => !isKnown(topic.name, partitionIndex)) },
    }));
    const known = parts.flatMap((topic) => (topic.known.partitions.length > 0 ? [topic.known] : []));
    const response = await node.groups.handle<OffsetDeleteResponse>(
      request.groupId,
      (core, given) => core.offsetDelete({ ...request, topics: known }, groupContext(context, given)),
      refuse,
    );
    if (response.errorCode !== ErrorCode.NONE) return response;
    const refused = parts.map(({ unknown }) => refuseTopic(unknown, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    return { ...response, topics: together([...(response.topics ?? []), ...refused]) };
  },
  changes: ({ groupId }, response) =>
    unlessRefused('delete offsets', response, { groupId }, () =>
      response.topics.flatMap(({ name, partitions }) => byError('delete offsets', { groupId, topic: name }, partitions)),
    ),
});

function refuse(errorCode: number): OffsetDeleteResponse {
  return { throttleTimeMs: 0, errorCode, topics: [] };
}

function refuseTopic({ name, partitions }: Decoded<OffsetDeleteRequest>['topics'][number], errorCode: number) {
  return { name, partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })) };
}

/** Merges the entries of each topic, and drops empty ones. */
function together(entries: NonNullable<OffsetDeleteResponse['topics']>): NonNullable<OffsetDeleteResponse['topics']> {
  const topics = new Map<string, (typeof entries)[number]>();
  for (const { name, partitions } of entries) {
    if (partitions.length > 0 && !topics.has(name)) topics.set(name, { name, partitions: [] });
    for (const partition of partitions) topics.get(name)!.partitions.push(partition);
  }
  return [...topics.values()];
}

/** AlterShareGroupOffsets (KIP-932): an empty share group continues at other offsets. */
import type { ShareOffsetsRefusal, ShareStateInitialization } from '@millrace/coordinator';
import { AclOperation, AclResourceType, ErrorCode, errorMessage, ZERO_UUID } from '@millrace/protocol/internal';
import { alterShareGroupOffsetsApi, type AlterShareGroupOffsetsResponse } from '@millrace/protocol/messages/alter-share-group-offsets';
import { denied, split } from '../access/guard.js';
import { byError, byKey, indexOf, unlessRefused } from '../events/requested-changes.js';
import { beginShareStates, ownContext } from '../share-groups/share-group-states.js';
import { supportsShareGroups } from '../share-groups/share-groups.js';
import { type AnyHandler, handler } from './handler.js';
import { hiddenTopic, refusedShareOffsets, withErrors } from './shared/share-offsets.js';

export const alterShareGroupOffsets: AnyHandler = handler(alterShareGroupOffsetsApi, {
  permission(access, request) {
    if (!access.allows(AclOperation.READ, AclResourceType.GROUP, request.groupId))
      return denied(refusedShareOffsets(ErrorCode.GROUP_AUTHORIZATION_FAILED));
    const { allowed, denied: refused } = split(request.topics, ({ topicName }) =>
      access.allows(AclOperation.READ, AclResourceType.TOPIC, topicName),
    );
    if (refused.length === 0) return null;
    const errors = refused.map(({ topicName, partitions }) => ({
      topicName,
      topicId: ZERO_UUID,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...hiddenTopic })),
    }));
    return {
      // The handler also runs without topics, because it checks the group.
      request: { ...request, topics: allowed },
      complete: (response) => withErrors(response, errors),
    };
  },
  async handle(node, request): Promise<AlterShareGroupOffsetsResponse> {
    const { groupId, topics } = request;
    if (!supportsShareGroups(node)) return refusedShareOffsets(ErrorCode.UNSUPPORTED_VERSION);
    if (groupId === '') return refusedShareOffsets(ErrorCode.INVALID_GROUP_ID);
    const offsets = topics.flatMap(({ topicName, partitions }) => {
      const topic = node.image.topicByName(topicName);
      return partitions
        .filter(({ partitionIndex }) => topic?.partitions[partitionIndex] !== undefined)
        .map(({ partitionIndex, startOffset }) => ({ topicId: topic!.id, partition: partitionIndex, startOffset }));
    });
    const decided = await node.groups.handle<ShareStateInitialization[] | ShareOffsetsRefusal>(
      groupId,
      (core, given) => core.alterShareOffsets(groupId, offsets, ownContext(given)),
      (errorCode) => ({ errorCode, errorMessage: errorMessage(errorCode) }),
    );
    if ('errorCode' in decided) return refusedShareOffsets(decided.errorCode, decided.errorMessage);
    const results = new Map((await beginShareStates(node, groupId, decided)).map((one) => [`${one.topicId}:${one.partition}`, one]));
    const responses = topics.map(({ topicName, partitions }) => {
      const topicId = node.image.topicByName(topicName)?.id ?? ZERO_UUID;
      return {
        topicName,
        topicId,
        partitions: partitions.map(({ partitionIndex }) => {
          const { errorCode, errorMessage: text } = results.get(`${topicId}:${partitionIndex}`) ?? unknownPartition;
          return { partitionIndex, errorCode, errorMessage: text };
        }),
      };
    });
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, responses };
  },
  changes({ groupId, topics }, response) {
    const requested = byKey(topics, ({ topicName }) => topicName);
    return unlessRefused('set offsets', response, { groupId }, () =>
      response.responses.flatMap(({ topicName: topic, partitions }) => {
        const wanted = byKey(requested.get(topic)?.partitions ?? [], indexOf);
        return byError('set offsets', { groupId, topic }, partitions, 'offsets', (index) => wanted.get(index)?.startOffset);
      }),
    );
  },
});

const unknownPartition = {
  errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: errorMessage(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
};

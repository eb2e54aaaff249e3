/** DeleteShareGroupOffsets (KIP-932): an empty share group forgets topics. */
import { AclOperation, AclResourceType, ErrorCode, errorMessage, ZERO_UUID } from '@millrace/protocol/internal';
import { deleteShareGroupOffsetsApi, type DeleteShareGroupOffsetsResponse } from '@millrace/protocol/messages/delete-share-group-offsets';
import { denied, split } from '../access/guard.js';
import { change, unlessRefused } from '../events/requested-changes.js';
import { deleteShareGroupStates } from '../share-groups/share-group-states.js';
import { supportsShareGroups } from '../share-groups/share-groups.js';
import { type AnyHandler, handler } from './handler.js';
import { hiddenTopic, refusedShareOffsets, withErrors } from './shared/share-offsets.js';

export const deleteShareGroupOffsets: AnyHandler = handler(deleteShareGroupOffsetsApi, {
  permission(access, request) {
    if (!access.allows(AclOperation.DELETE, AclResourceType.GROUP, request.groupId))
      return denied(refusedShareOffsets(ErrorCode.GROUP_AUTHORIZATION_FAILED));
    const { allowed, denied: refused } = split(request.topics, ({ topicName }) =>
      access.allows(AclOperation.READ, AclResourceType.TOPIC, topicName),
    );
    if (refused.length === 0) return null;
    const errors = refused.map(({ topicName }) => ({ topicName, topicId: ZERO_UUID, ...hiddenTopic }));
    return {
      request: allowed.length === 0 ? null : { ...request, topics: allowed },
      complete: (response) => withErrors(response, errors),
    };
  },
  async handle(node, request): Promise<DeleteShareGroupOffsetsResponse> {
    const { groupId, topics } = request;
    if (!supportsShareGroups(node)) return refusedShareOffsets(ErrorCode.UNSUPPORTED_VERSION);
    if (groupId === '') return refusedShareOffsets(ErrorCode.INVALID_GROUP_ID);
    const names = [...new Set(topics.map(({ topicName }) => topicName))];
    const errors = await deleteShareGroupStates(node, groupId, new Set(names.flatMap((name) => node.image.topicByName(name)?.id ?? [])));
    if (!(errors instanceof Map)) return refusedShareOffsets(errors.errorCode, errors.errorMessage);
    const responses = names.map((topicName) => {
      const topicId = node.image.topicByName(topicName)?.id;
      const errorCode = topicId === undefined ? undefined : errors.get(topicId);
      if (topicId !== undefined && errorCode !== undefined)
        return { topicName, topicId, errorCode, errorMessage: errorCode === ErrorCode.NONE ? null : errorMessage(errorCode) };
      const unknown = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      const text = topicId === undefined ? errorMessage(unknown) : 'There is no offset information to delete.';
      return { topicName, topicId: ZERO_UUID, errorCode: unknown, errorMessage: text };
    });
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, responses };
  },
  changes: ({ groupId }, response) =>
    unlessRefused('delete offsets', response, { groupId }, () =>
      response.responses.map((result) => change('delete offsets', result, { groupId, topic: result.topicName })),
    ),
});

/** DeleteShareGroupOffsets (KIP-932): an empty share group forgets topics. */
import type { NamedPartitions, ShareOffsetsRefusal } from '@millrace/coordinator';
import { type Decoded, ErrorCode, errorMessage, ZERO_UUID } from '@millrace/protocol';
import {
  deleteShareGroupOffsetsRequest,
  type DeleteShareGroupOffsetsRequest,
  deleteShareGroupOffsetsResponse,
  type DeleteShareGroupOffsetsResponse,
} from '@millrace/protocol/messages/delete-share-group-offsets';
import type { BrokerServices } from '../node/broker-services.js';
import { deleteShareStates, ownContext } from '../share-groups/share-group-states.js';
import { supportsShareGroups } from '../share-groups/share-groups.js';
import { type AnyHandler, handler } from './handler.js';

export const deleteShareGroupOffsets: AnyHandler = handler({
  request: deleteShareGroupOffsetsRequest,
  response: deleteShareGroupOffsetsResponse,
  next: 'after-response',
  async handle(node: BrokerServices, request: Decoded<DeleteShareGroupOffsetsRequest>): Promise<DeleteShareGroupOffsetsResponse> {
    const { groupId, topics } = request;
    if (!supportsShareGroups(node)) return failure(ErrorCode.UNSUPPORTED_VERSION);
    if (groupId === '') return failure(ErrorCode.INVALID_GROUP_ID);
    const names = [...new Set(topics.map(({ topicName }) => topicName))];
    const errors = await deleteShareGroupStates(node, groupId, new Set(names.flatMap((name) => node.image.topicByName(name)?.id ?? [])));
    if (!(errors instanceof Map)) return failure(errors.errorCode, errors.errorMessage);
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
});

/**
 * Deletes what a group has processed of these topics, or of all. Returns an error code for each topic that the group knows, or the reason
 * why the group cannot be changed.
 */
export async function deleteShareGroupStates(
  node: BrokerServices,
  groupId: string,
  topicIds: ReadonlySet<string> | null,
): Promise<Map<string, number> | ShareOffsetsRefusal> {
  const found = await node.groups.handle<Map<string, NamedPartitions> | ShareOffsetsRefusal>(
    groupId,
    (core, given) => core.deleteShareOffsets(groupId, topicIds, ownContext(given)),
    (errorCode) => ({ errorCode, errorMessage: errorMessage(errorCode) }),
  );
  return found instanceof Map ? deleteShareStates(node, groupId, found) : found;
}

function failure(errorCode: number, text: string | null = errorMessage(errorCode)): DeleteShareGroupOffsetsResponse {
  return { throttleTimeMs: 0, errorCode, errorMessage: text, responses: [] };
}

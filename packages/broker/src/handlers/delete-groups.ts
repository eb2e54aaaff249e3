/** DeleteGroups (KIP-229): deletes groups without members, and their offsets. */
import { type Decoded, ErrorCode, errorMessage } from '@millrace/protocol';
import {
  deleteGroupsRequest,
  deleteGroupsResponse,
  type DeleteGroupsRequest,
  type DeleteGroupsResponse,
} from '@millrace/protocol/messages/delete-groups';
import type { BrokerServices } from '../node/broker-services.js';
import { deleteShareGroupStates } from './delete-share-group-offsets.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const deleteGroups: AnyHandler = handler({
  request: deleteGroupsRequest,
  response: deleteGroupsResponse,
  next: 'after-response',
  async handle(node: BrokerServices, request: Decoded<DeleteGroupsRequest>, context: RequestContext): Promise<DeleteGroupsResponse> {
    const responses = await Promise.all(
      [...new Set(request.groupsNames)].map(async (groupId) => {
        // A share group also has state in `__share_group_state`. Other groups have none, and are refused here.
        const errors = await deleteShareGroupStates(node, groupId, null);
        const failed = errors instanceof Map ? [...errors.values()].find((errorCode) => errorCode !== ErrorCode.NONE) : undefined;
        if (failed !== undefined)
          return {
            throttleTimeMs: 0,
            results: [{ groupId, errorCode: ErrorCode.GROUP_DELETION_FAILED, errorMessage: errorMessage(failed) }],
          };
        return node.groups.handle<DeleteGroupsResponse>(
          groupId,
          (core, given) => core.deleteGroups({ ...request, groupsNames: [groupId] }, groupContext(context, given)),
          (errorCode) => ({ throttleTimeMs: 0, results: [{ groupId, errorCode }] }),
        );
      }),
    );
    return { throttleTimeMs: 0, results: responses.flatMap((response) => response.results) };
  },
});

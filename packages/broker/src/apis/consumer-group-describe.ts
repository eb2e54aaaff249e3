/** ConsumerGroupDescribe (KIP-848, KIP-1099): consumer groups with their members and assignments. */
import { ErrorCode } from '@millrace/protocol/internal';
import { consumerGroupDescribeApi, type ConsumerGroupDescribeResponse } from '@millrace/protocol/messages/consumer-group-describe';
import { mayDescribeGroups, refusedGroup, supportsConsumerGroups } from './shared/consumer-groups.js';
import { ALL_GROUP_OPERATIONS, groupContext, OPERATIONS_NOT_REQUESTED } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';
import { inList } from './shared/request-limits.js';

type Description = ConsumerGroupDescribeResponse['groups'][number];

export const consumerGroupDescribe: AnyHandler = handler(consumerGroupDescribeApi, {
  permission: mayDescribeGroups,
  async handle(node, request, context): Promise<ConsumerGroupDescribeResponse> {
    const authorizedOperations = request.includeAuthorizedOperations ? ALL_GROUP_OPERATIONS : OPERATIONS_NOT_REQUESTED;
    const describe = async (groupId: string): Promise<Description[]> => {
      if (!supportsConsumerGroups(node)) return [refusedGroup(groupId, ErrorCode.UNSUPPORTED_VERSION)];
      const response = await node.groups.handle<ConsumerGroupDescribeResponse>(
        groupId,
        (core, given) => core.consumerGroupDescribe({ ...request, groupIds: [groupId] }, groupContext(context, given)),
        (errorCode) => ({ throttleTimeMs: 0, groups: [refusedGroup(groupId, errorCode)] }),
      );
      return response.groups;
    };
    const groups = (await Promise.all(request.groupIds.map(describe))).flat();
    return {
      throttleTimeMs: 0,
      groups: groups.map((group) => (group.errorCode === ErrorCode.NONE ? { ...group, authorizedOperations } : group)),
    };
  },
  dropRepeats: inList('groupIds'),
});

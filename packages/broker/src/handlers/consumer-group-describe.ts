/** ConsumerGroupDescribe (KIP-848, KIP-1099): consumer groups with their members and assignments. */
import { type Decoded, ErrorCode } from '@millrace/protocol';
import {
  consumerGroupDescribeRequest,
  consumerGroupDescribeResponse,
  type ConsumerGroupDescribeRequest,
  type ConsumerGroupDescribeResponse,
} from '@millrace/protocol/messages/consumer-group-describe';
import type { BrokerServices } from '../node/broker-services.js';
import { supportsConsumerGroups } from './consumer-group-heartbeat.js';
import { ALL_GROUP_OPERATIONS, OPERATIONS_NOT_REQUESTED } from './describe-groups.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

type Description = ConsumerGroupDescribeResponse['groups'][number];

export const consumerGroupDescribe: AnyHandler = handler({
  request: consumerGroupDescribeRequest,
  response: consumerGroupDescribeResponse,
  next: 'after-response',
  async handle(
    node: BrokerServices,
    request: Decoded<ConsumerGroupDescribeRequest>,
    context: RequestContext,
  ): Promise<ConsumerGroupDescribeResponse> {
    const authorizedOperations = request.includeAuthorizedOperations ? ALL_GROUP_OPERATIONS : OPERATIONS_NOT_REQUESTED;
    const describe = async (groupId: string): Promise<Description[]> => {
      if (!supportsConsumerGroups(node)) return [refused(groupId, ErrorCode.UNSUPPORTED_VERSION)];
      const response = await node.groups.handle<ConsumerGroupDescribeResponse>(
        groupId,
        (core, given) => core.consumerGroupDescribe({ ...request, groupIds: [groupId] }, groupContext(context, given)),
        (errorCode) => ({ throttleTimeMs: 0, groups: [refused(groupId, errorCode)] }),
      );
      return response.groups;
    };
    const groups = (await Promise.all(request.groupIds.map(describe))).flat();
    return {
      throttleTimeMs: 0,
      groups: groups.map((group) => (group.errorCode === ErrorCode.NONE ? { ...group, authorizedOperations } : group)),
    };
  },
});

function refused(groupId: string, errorCode: number): Description {
  return { errorCode, groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] };
}

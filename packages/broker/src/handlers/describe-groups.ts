/** DescribeGroups (KIP-430, KIP-1043): classic groups with their members. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import {
  describeGroupsRequest,
  describeGroupsResponse,
  type DescribeGroupsRequest,
  type DescribeGroupsResponse,
} from '@millrace/protocol/messages/describe-groups';
import type { BrokerServices } from '../node/broker-services.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const OPERATIONS_NOT_REQUESTED: number = -2147483648;
export const ALL_GROUP_OPERATIONS: number = 3400;

export const describeGroups: AnyHandler = handler({
  request: describeGroupsRequest,
  response: describeGroupsResponse,
  next: 'after-response',
  async handle(node: BrokerServices, request: Decoded<DescribeGroupsRequest>, context: RequestContext): Promise<DescribeGroupsResponse> {
    const authorizedOperations = request.includeAuthorizedOperations ? ALL_GROUP_OPERATIONS : OPERATIONS_NOT_REQUESTED;
    const responses = await Promise.all(
      request.groups.map((groupId) =>
        node.groups.handle<DescribeGroupsResponse>(
          groupId,
          (core, given) => core.describeGroups({ ...request, groups: [groupId] }, groupContext(context, given)),
          (errorCode) => ({
            groups: [{ errorCode, groupId, groupState: '', protocolType: '', protocolData: '', members: [] }],
          }),
        ),
      ),
    );
    const groups = responses
      .flatMap((response) => response.groups)
      .map((group) => (group.errorCode === ErrorCode.NONE ? { ...group, authorizedOperations } : group));
    return { throttleTimeMs: 0, groups };
  },
});

/** StreamsGroupDescribe (KIP-1071): streams groups with their topology, members and tasks. */
import { type Decoded, ErrorCode } from '@millrace/protocol';
import {
  streamsGroupDescribeRequest,
  type StreamsGroupDescribeRequest,
  streamsGroupDescribeResponse,
  type StreamsGroupDescribeResponse,
} from '@millrace/protocol/messages/streams-group-describe';
import { refusedDescription } from '../access/streams-guards.js';
import type { BrokerServices } from '../node/broker-services.js';
import { ALL_GROUP_OPERATIONS, OPERATIONS_NOT_REQUESTED } from './describe-groups.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';
import { supportsStreamsGroups } from './streams-group-heartbeat.js';

type Description = StreamsGroupDescribeResponse['groups'][number];

export const streamsGroupDescribe: AnyHandler = handler({
  request: streamsGroupDescribeRequest,
  response: streamsGroupDescribeResponse,
  next: 'after-response',
  async handle(
    node: BrokerServices,
    request: Decoded<StreamsGroupDescribeRequest>,
    context: RequestContext,
  ): Promise<StreamsGroupDescribeResponse> {
    const authorizedOperations = request.includeAuthorizedOperations ? ALL_GROUP_OPERATIONS : OPERATIONS_NOT_REQUESTED;
    const describe = async (groupId: string): Promise<Description[]> => {
      if (!supportsStreamsGroups(node)) return [refusedDescription(groupId, ErrorCode.UNSUPPORTED_VERSION)];
      if (groupId === '') return [refusedDescription(groupId, ErrorCode.INVALID_GROUP_ID)];
      const response = await node.groups.handle<StreamsGroupDescribeResponse>(
        groupId,
        (core, given) => core.streamsGroupDescribe({ ...request, groupIds: [groupId] }, groupContext(context, given)),
        (errorCode) => ({ throttleTimeMs: 0, groups: [refusedDescription(groupId, errorCode)] }),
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

/** JoinGroup (KIP-394, KIP-345, KIP-814): the response comes when all members have joined. */
import type { Decoded } from '@millrace/protocol';
import { joinGroupRequest, joinGroupResponse, type JoinGroupRequest, type JoinGroupResponse } from '@millrace/protocol/messages/join-group';
import type { BrokerServices } from '../node/broker-services.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const joinGroup: AnyHandler = handler({
  request: joinGroupRequest,
  response: joinGroupResponse,
  next: 'after-response',
  handle(node: BrokerServices, request: Decoded<JoinGroupRequest>, context: RequestContext): Promise<JoinGroupResponse> {
    return node.groups.handle<JoinGroupResponse>(
      request.groupId,
      (core, given) => core.joinGroup(request, groupContext(context, given)),
      (errorCode) => ({
        errorCode,
        protocolName: context.apiVersion >= 7 ? null : '',
        leader: '',
        memberId: request.memberId,
        members: [],
      }),
    );
  },
});

/** LeaveGroup (KIP-345): removes one member, or from version 3 on several. */
import type { Decoded } from '@millrace/protocol';
import {
  leaveGroupRequest,
  leaveGroupResponse,
  type LeaveGroupRequest,
  type LeaveGroupResponse,
} from '@millrace/protocol/messages/leave-group';
import type { BrokerServices } from '../node/broker-services.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const leaveGroup: AnyHandler = handler({
  request: leaveGroupRequest,
  response: leaveGroupResponse,
  next: 'after-response',
  handle(node: BrokerServices, request: Decoded<LeaveGroupRequest>, context: RequestContext): Promise<LeaveGroupResponse> {
    return node.groups.handle<LeaveGroupResponse>(
      request.groupId,
      (core, given) => core.leaveGroup(request, groupContext(context, given)),
      (errorCode) => ({ errorCode, members: [] }),
    );
  },
});

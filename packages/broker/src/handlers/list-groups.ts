/** ListGroups (KIP-518, KIP-848): the groups that this broker coordinates. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import {
  listGroupsRequest,
  listGroupsResponse,
  type ListGroupsRequest,
  type ListGroupsResponse,
} from '@millrace/protocol/messages/list-groups';
import type { BrokerServices } from '../node/broker-services.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const listGroups: AnyHandler = handler({
  request: listGroupsRequest,
  response: listGroupsResponse,
  next: 'after-response',
  async handle(node: BrokerServices, request: Decoded<ListGroupsRequest>, context: RequestContext): Promise<ListGroupsResponse> {
    const responses = await node.groups.handleInAll<ListGroupsResponse>(
      (core, given) => core.listGroups(request, groupContext(context, given)),
      (errorCode) => ({ errorCode, groups: [] }),
    );
    // A closed coordinator has no groups to list. The others are still listed, as in Kafka.
    const failed = responses.find(({ errorCode }) => errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.NOT_COORDINATOR);
    if (failed !== undefined) return { throttleTimeMs: 0, errorCode: failed.errorCode, groups: [] };
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, groups: responses.flatMap(({ groups }) => groups) };
  },
});

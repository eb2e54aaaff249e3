/** ConsumerGroupHeartbeat (KIP-848): joins, keeps and leaves a consumer group, and returns the assignment of the member. */
import { ErrorCode } from '@millrace/protocol/internal';
import { consumerGroupHeartbeatApi, type ConsumerGroupHeartbeatResponse } from '@millrace/protocol/messages/consumer-group-heartbeat';
import { maySubscribe, refusedGroupHeartbeat, supportsConsumerGroups } from './shared/consumer-groups.js';
import { groupContext } from './shared/groups.js';
import { type AnyHandler, handler } from './handler.js';

export const consumerGroupHeartbeat: AnyHandler = handler(consumerGroupHeartbeatApi, {
  permission: maySubscribe,
  async handle(node, request, context): Promise<ConsumerGroupHeartbeatResponse> {
    if (!supportsConsumerGroups(node)) return refusedGroupHeartbeat(ErrorCode.UNSUPPORTED_VERSION);
    const response = await node.groups.handleFromMember<ConsumerGroupHeartbeatResponse>(
      request,
      context.connection,
      (core, given) => core.consumerGroupHeartbeat(request, groupContext(context, given)),
      refusedGroupHeartbeat,
    );
    return node.groups.withNextHeartbeat('consumer', request, response);
  },
});

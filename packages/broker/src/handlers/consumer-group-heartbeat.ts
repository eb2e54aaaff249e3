/** ConsumerGroupHeartbeat (KIP-848): joins, keeps and leaves a consumer group, and returns the assignment of the member. */
import { type Decoded, ErrorCode } from '@millrace/protocol';
import {
  consumerGroupHeartbeatRequest,
  consumerGroupHeartbeatResponse,
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
} from '@millrace/protocol/messages/consumer-group-heartbeat';
import type { BrokerServices } from '../node/broker-services.js';
import { groupContext } from './group-context.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const consumerGroupHeartbeat: AnyHandler = handler({
  request: consumerGroupHeartbeatRequest,
  response: consumerGroupHeartbeatResponse,
  next: 'after-response',
  async handle(
    node: BrokerServices,
    request: Decoded<ConsumerGroupHeartbeatRequest>,
    context: RequestContext,
  ): Promise<ConsumerGroupHeartbeatResponse> {
    if (!supportsConsumerGroups(node)) return failure(ErrorCode.UNSUPPORTED_VERSION);
    return node.groups.handle<ConsumerGroupHeartbeatResponse>(
      request.groupId,
      (core, given) => core.consumerGroupHeartbeat(request, groupContext(context, given)),
      failure,
    );
  },
});

/** Older clusters have the feature only after `millrace features upgrade`. */
export function supportsConsumerGroups(node: BrokerServices): boolean {
  return node.settings.groupProtocols.has('consumer') && node.image.featureLevel('group.version') >= 1;
}

function failure(errorCode: number): ConsumerGroupHeartbeatResponse {
  return { throttleTimeMs: 0, errorCode, memberEpoch: 0, heartbeatIntervalMs: 0 };
}

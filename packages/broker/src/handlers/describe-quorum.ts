/** DescribeQuorum (KIP-595, KIP-836, KIP-853): the state of the metadata quorum. */
import type { Decoded } from '@millrace/protocol';
import {
  describeQuorumRequest,
  describeQuorumResponse,
  type DescribeQuorumRequest,
  type DescribeQuorumResponse,
} from '@millrace/protocol/messages/describe-quorum';
import { describeQuorum as toLeader } from '../metadata/controller-requests.js';
import type { BrokerServices } from '../node/broker-services.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

export const describeQuorum: AnyHandler = handler({
  request: describeQuorumRequest,
  response: describeQuorumResponse,
  next: 'after-response',
  handle(
    node: BrokerServices,
    request: Decoded<DescribeQuorumRequest>,
    context: RequestContext,
  ): DescribeQuorumResponse | Promise<DescribeQuorumResponse> {
    const own = (): DescribeQuorumResponse => node.quorum.describe(request, context.apiVersion);
    // Only the leader knows how far the others are. Clients of a broker cannot reach it themselves.
    if (node.quorum.leaderId === node.nodeId || node.settings.listenerKind(context.listenerName) === 'controller') return own();
    // In the client's version, because the response cannot be sent in an older one.
    return node.controller.send(toLeader, request, node.controller.clientTimeoutMs, context.apiVersion).catch(own);
  },
});

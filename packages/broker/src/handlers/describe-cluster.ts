/** DescribeCluster (KIP-700, KIP-919, KIP-1073): the brokers or the controllers of the cluster. */
import { ErrorCode, type Decoded } from '@millrace/protocol';
import {
  describeClusterRequest,
  describeClusterResponse,
  type DescribeClusterRequest,
  type DescribeClusterResponse,
  type DescribeClusterResponseDescribeClusterBroker,
} from '@millrace/protocol/messages/describe-cluster';
import type { BrokerServices } from '../node/broker-services.js';
import { allBrokers } from '../metadata/endpoints.js';
import { type AnyHandler, handler, type RequestContext } from './handler.js';

const BROKERS = 1;
const CONTROLLERS = 2;
const MAX_ELECTION_MS = 10_000;

export const describeCluster: AnyHandler = handler({
  request: describeClusterRequest,
  response: describeClusterResponse,
  next: 'after-response',
  handle(node: BrokerServices, request: Decoded<DescribeClusterRequest>, context: RequestContext): DescribeClusterResponse {
    const onController = node.settings.listenerKind(context.listenerName) === 'controller';
    const endpointType = context.apiVersion === 0 ? BROKERS : request.endpointType;
    if (endpointType !== (onController ? CONTROLLERS : BROKERS)) return wrongEndpoint(endpointType, onController);
    const brokers = onController ? controllers(node, context) : requestedBrokers(node, request, context);
    const controllerId = onController ? node.quorum.leaderId : anyBroker(node, brokers);
    return {
      throttleTimeMs: 0,
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      endpointType,
      clusterId: node.clusterId,
      // After a long time without a leader the node names none, which health checks can see without ACLs.
      controllerId: node.quorum.msWithoutLeader > MAX_ELECTION_MS ? -1 : controllerId,
      brokers,
      clusterAuthorizedOperations: context.access.operationsOnCluster(request.includeClusterAuthorizedOperations),
    };
  },
});

/** Every broker forwards requests to the controller. */
function anyBroker({ platform }: BrokerServices, brokers: readonly DescribeClusterResponseDescribeClusterBroker[]): number {
  return brokers[platform.random.below(brokers.length)]?.brokerId ?? -1;
}

function requestedBrokers(
  node: BrokerServices,
  request: Decoded<DescribeClusterRequest>,
  context: RequestContext,
): DescribeClusterResponseDescribeClusterBroker[] {
  const withFenced = context.apiVersion >= 2 && request.includeFencedBrokers;
  return allBrokers(node.image, context.listenerName)
    .filter((broker) => withFenced || !broker.isFenced)
    .map(({ nodeId, host, port, rack, isFenced }) => ({ brokerId: nodeId, host, port, rack, isFenced }));
}

function controllers(node: BrokerServices, context: RequestContext): DescribeClusterResponseDescribeClusterBroker[] {
  return [...node.image.controllers.values()].flatMap((controller) => {
    const listener = controller.listeners.find((candidate) => candidate.name === context.listenerName);
    return listener === undefined ? [] : [{ brokerId: controller.id, host: listener.host, port: listener.port, rack: null }];
  });
}

function wrongEndpoint(requested: number, onController: boolean): DescribeClusterResponse {
  const known = requested === BROKERS || requested === CONTROLLERS;
  return {
    throttleTimeMs: 0,
    errorCode: known ? ErrorCode.MISMATCHED_ENDPOINT_TYPE : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
    errorMessage: known
      ? `The request was sent to an endpoint of type ${onController ? 'CONTROLLER' : 'BROKER'}, but we wanted an endpoint of type ${onController ? 'BROKER' : 'CONTROLLER'}`
      : `Unsupported endpoint type ${requested}`,
    clusterId: '',
    brokers: [],
  };
}

/** DescribeCluster (KIP-700, KIP-919, KIP-1073): the brokers or the controllers of the cluster. */
import { AclOperation, ErrorCode, type Decoded } from '@millrace/protocol/internal';
import {
  describeClusterApi,
  type DescribeClusterRequest,
  type DescribeClusterResponse,
  type DescribeClusterResponseDescribeClusterBroker,
} from '@millrace/protocol/messages/describe-cluster';
import { denied } from '../access/guard.js';
import type { NodeServices } from './services.js';
import { allBrokers } from '../metadata/endpoints.js';
import { type NodeHandler, nodeHandler, type RequestContext } from './handler.js';

const BROKERS = 1;
const CONTROLLERS = 2;
const MAX_ELECTION_MS = 10_000;

export const describeCluster: NodeHandler = nodeHandler(describeClusterApi, {
  permission: (access, _, { listenerKind }) =>
    listenerKind === 'broker' || access.allowsOnCluster(AclOperation.ALTER)
      ? null
      : denied(refuse(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, null)),
  handle(node, request, context): DescribeClusterResponse {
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

function refuse(errorCode: number, errorMessage: string | null): DescribeClusterResponse {
  return { throttleTimeMs: 0, errorCode, errorMessage, clusterId: '', brokers: [] };
}

/** Every broker forwards requests to the controller. */
function anyBroker({ platform }: NodeServices, brokers: readonly DescribeClusterResponseDescribeClusterBroker[]): number {
  return brokers.length === 0 ? -1 : brokers[platform.random.below(brokers.length)]!.brokerId;
}

function requestedBrokers(
  node: NodeServices,
  request: Decoded<DescribeClusterRequest>,
  context: RequestContext,
): DescribeClusterResponseDescribeClusterBroker[] {
  const withFenced = context.apiVersion >= 2 && request.includeFencedBrokers;
  return allBrokers(node.image, context.listenerName)
    .filter((broker) => withFenced || !broker.isFenced)
    .map(({ nodeId, host, port, rack, isFenced }) => ({ brokerId: nodeId, host, port, rack, isFenced }));
}

function controllers(node: NodeServices, context: RequestContext): DescribeClusterResponseDescribeClusterBroker[] {
  return [...node.image.controllers.values()].flatMap((controller) => {
    const listener = controller.listeners.find((candidate) => candidate.name === context.listenerName);
    return listener === undefined ? [] : [{ brokerId: controller.id, host: listener.host, port: listener.port, rack: null }];
  });
}

function wrongEndpoint(requested: number, onController: boolean): DescribeClusterResponse {
  if (requested !== BROKERS && requested !== CONTROLLERS)
    return refuse(ErrorCode.UNSUPPORTED_ENDPOINT_TYPE, `Unsupported endpoint type ${requested}`);
  const message = `The request was sent to an endpoint of type ${onController ? 'CONTROLLER' : 'BROKER'}, but we wanted an endpoint of type ${onController ? 'BROKER' : 'CONTROLLER'}`;
  return refuse(ErrorCode.MISMATCHED_ENDPOINT_TYPE, message);
}

/** DescribeQuorum (KIP-595, KIP-836, KIP-853): the state of the metadata quorum. */
import { AclOperation, ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { describeQuorumApi, type DescribeQuorumResponse } from '@millrace/protocol/messages/describe-quorum';
import { denied } from '../access/guard.js';
import { type NodeHandler, nodeHandler } from './handler.js';

/** The response goes on to the client with its unknown tags, which must not stay in the read buffer. */
const toLeader = { ...describeQuorumApi, keepsBytes: true };

export const describeQuorum: NodeHandler = nodeHandler(describeQuorumApi, {
  permission(access, _request, { listenerKind }) {
    // Nodes ask for their own checks, and for their clients. With ClusterAction they can read the whole metadata log there anyway.
    const isNode = listenerKind === 'controller' && access.allowsOnCluster(AclOperation.CLUSTER_ACTION, false);
    if (isNode || access.allowsOnCluster(AclOperation.DESCRIBE)) return null;
    return denied({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage: null, topics: [], nodes: [] });
  },
  handle(node, request, context): DescribeQuorumResponse | Promise<DescribeQuorumResponse> {
    const own = (): DescribeQuorumResponse => node.quorum.describe(request, context.apiVersion);
    // Only the leader knows how far the others are. Clients of a broker cannot reach it themselves.
    if (node.quorum.leaderId === node.nodeId || node.settings.listenerKind(context.listenerName) === 'controller') return own();
    // In the client's version, because the response cannot be sent in an older one.
    return node.controller.send(toLeader, request, node.controller.clientTimeoutMs, context.apiVersion).catch(own);
  },
  // Brokers of Apache Kafka forward it. They look for the leader only if the Envelope itself fails with NOT_CONTROLLER.
  handleForwarded({ nodeId, quorum }, request, apiVersion): DescribeQuorumResponse {
    if (quorum.leaderId !== nodeId) throw new KafkaError(ErrorCode.NOT_CONTROLLER);
    return quorum.describe(request, apiVersion);
  },
});

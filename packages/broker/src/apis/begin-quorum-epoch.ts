/** BeginQuorumEpoch (KIP-595): a new leader of the quorum announces itself. */
import { AclOperation } from '@millrace/protocol/internal';
import { beginQuorumEpochApi } from '@millrace/protocol/messages/begin-quorum-epoch';
import { onCluster } from '../access/guard.js';
import { beginFromWire, votingToWire } from '../quorum/raft-wire.js';
import { type NodeHandler, nodeHandler } from './handler.js';
import { askQuorum, invalidInQuorum, leaderOfReply, type RaftResponseOf, refusedInQuorum } from './shared/quorum.js';

export const beginQuorumEpoch: NodeHandler = nodeHandler(beginQuorumEpochApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, refusedInQuorum),
  async handle(node, request, { apiVersion }) {
    const response = await askQuorum(
      node,
      () => {
        // A request of another cluster must not change where this one finds its leader.
        if (request.clusterId === null || request.clusterId === node.clusterId) {
          node.quorum.learnLeader(request.leaderEndpoints, request.topics[0]?.partitions[0]?.leaderId ?? -1);
        }
        return beginFromWire(request);
      },
      { type: 'beginQuorumEpoch', ...invalidInQuorum },
    );
    return votingToWire(response.response as RaftResponseOf<'beginQuorumEpoch'>, apiVersion, leaderOfReply(node, response));
  },
});

/** EndQuorumEpoch (KIP-595): the leader of the quorum resigns. */
import { AclOperation } from '@millrace/protocol/internal';
import { endQuorumEpochApi } from '@millrace/protocol/messages/end-quorum-epoch';
import { onCluster } from '../access/guard.js';
import { endFromWire, votingToWire } from '../quorum/raft-wire.js';
import { type NodeHandler, nodeHandler } from './handler.js';
import { askQuorum, invalidInQuorum, leaderOfReply, type RaftResponseOf, refusedInQuorum } from './shared/quorum.js';

export const endQuorumEpoch: NodeHandler = nodeHandler(endQuorumEpochApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, refusedInQuorum),
  async handle(node, request, { apiVersion }) {
    const response = await askQuorum(node, () => endFromWire(request), { type: 'endQuorumEpoch', ...invalidInQuorum });
    return votingToWire(response.response as RaftResponseOf<'endQuorumEpoch'>, apiVersion, leaderOfReply(node, response));
  },
});

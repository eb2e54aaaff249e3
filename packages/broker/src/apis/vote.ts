/** Vote (KIP-595, KIP-996): a candidate requests the vote of this node. */
import { AclOperation } from '@millrace/protocol/internal';
import { voteApi } from '@millrace/protocol/messages/vote';
import { onCluster } from '../access/guard.js';
import { voteFromWire, votingToWire } from '../quorum/raft-wire.js';
import { type NodeHandler, nodeHandler } from './handler.js';
import { askQuorum, invalidInQuorum, leaderOfReply, type RaftResponseOf, refusedInQuorum } from './shared/quorum.js';

export const vote: NodeHandler = nodeHandler(voteApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, refusedInQuorum),
  async handle(node, request, { apiVersion }) {
    const response = await askQuorum(node, () => voteFromWire(request), { type: 'vote', ...invalidInQuorum, voteGranted: false });
    return votingToWire(response.response as RaftResponseOf<'vote'>, apiVersion, leaderOfReply(node, response));
  },
});

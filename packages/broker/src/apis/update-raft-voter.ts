/** UpdateRaftVoter (KIP-853): a voter reports its listeners and versions. */
import { AclOperation } from '@millrace/protocol/internal';
import { updateRaftVoterApi } from '@millrace/protocol/messages/update-raft-voter';
import { onCluster } from '../access/guard.js';
import { updateVoterFromWire } from '../quorum/raft-wire.js';
import { type NodeHandler, nodeHandler } from './handler.js';

export const updateRaftVoter: NodeHandler = nodeHandler(updateRaftVoterApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, (errorCode) => ({ throttleTimeMs: 0, errorCode })),
  async handle(node, request) {
    const { errorCode, leaderId, leaderEpoch } = await node.quorum.changeVoters(updateVoterFromWire(request));
    const leader = node.quorum.endpoint(leaderId);
    return {
      throttleTimeMs: 0,
      errorCode,
      ...(leader !== null && { currentLeader: { leaderId, leaderEpoch, host: leader.host, port: leader.port } }),
    };
  },
});

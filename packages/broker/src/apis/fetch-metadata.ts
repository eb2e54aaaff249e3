/** Fetch on a controller listener (KIP-595): voters and observers fetch the metadata log. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { denied } from '../access/guard.js';
import { fetchFromWire, fetchResponseToWire } from '../quorum/raft-wire.js';
import { type NodeHandler, nodeHandler } from './handler.js';
import { askQuorum, invalidInQuorum, leaderOfReply, type RaftResponseOf, refusedInQuorum } from './shared/quorum.js';

export const fetchMetadata: NodeHandler = nodeHandler(fetchApi, {
  permission(access, request, { apiVersion }) {
    if (access.allowsOnCluster(AclOperation.CLUSTER_ACTION)) return null;
    const replicaId = apiVersion >= 15 ? request.replicaState.replicaId : request.replicaId;
    if (replicaId >= 0) access.noteDeniedNode(replicaId);
    return denied(refusedInQuorum(ErrorCode.CLUSTER_AUTHORIZATION_FAILED));
  },
  async handle(node, request, { apiVersion }) {
    const reply = await askQuorum(node, () => fetchFromWire(request, apiVersion), {
      type: 'fetch',
      ...invalidInQuorum,
      highWatermark: -1,
      divergingEpoch: null,
      snapshotId: null,
      readFrom: null,
      records: new Uint8Array(0),
    });
    return fetchResponseToWire(
      reply.response as RaftResponseOf<'fetch'>,
      apiVersion,
      node.quorum.logStartOffset,
      reply.records,
      leaderOfReply(node, reply),
    );
  },
});

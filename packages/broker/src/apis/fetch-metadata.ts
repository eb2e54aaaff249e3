/** Fetch on a controller listener (KIP-595): voters and observers fetch the metadata log. */
import { AclOperation } from '@millrace/protocol';
import { fetchApi } from '@millrace/protocol/messages/fetch';
import { onCluster } from '../access/guard.js';
import { fetchFromWire, fetchResponseToWire } from '../quorum/raft-wire.js';
import { type NodeHandler, nodeHandler } from './handler.js';
import { askQuorum, invalidInQuorum, leaderOfReply, type RaftResponseOf, refusedInQuorum } from './shared/quorum.js';

export const fetchMetadata: NodeHandler = nodeHandler(fetchApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, refusedInQuorum),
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

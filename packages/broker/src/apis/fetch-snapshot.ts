/** FetchSnapshot (KIP-630): a part of a snapshot, for a node that is behind the start of the metadata log. */
import { FileError } from '@millrace/platform';
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import { fetchSnapshotApi } from '@millrace/protocol/messages/fetch-snapshot';
import { onCluster } from '../access/guard.js';
import { fetchSnapshotFromWire, fetchSnapshotToWireResponse } from '../quorum/raft-wire.js';
import { type NodeHandler, nodeHandler } from './handler.js';
import { askQuorum, invalidInQuorum, leaderOfReply, type RaftResponseOf, refusedInQuorum } from './shared/quorum.js';

export const fetchSnapshot: NodeHandler = nodeHandler(fetchSnapshotApi, {
  permission: onCluster(AclOperation.CLUSTER_ACTION, refusedInQuorum),
  async handle(node, request, { apiVersion }) {
    const message = request.topics.length === 1 ? fetchSnapshotFromWire(request) : null;
    const reply = await askQuorum(node, () => fetchSnapshotFromWire(request), {
      type: 'fetchSnapshot',
      ...invalidInQuorum,
      snapshotId: { endOffset: -1, epoch: -1 },
      position: 0,
      size: 0,
      bytes: new Uint8Array(0),
    });
    let response = reply.response as RaftResponseOf<'fetchSnapshot'>;
    if (response.errorCode === ErrorCode.NONE && message !== null) {
      try {
        const part = await node.quorum.readSnapshot(message);
        const isBeyond = message.position >= part.size;
        response = { ...response, ...part, ...(isBeyond && { errorCode: ErrorCode.POSITION_OUT_OF_RANGE }) };
      } catch (error) {
        if (!(error instanceof FileError)) throw error;
        node.platform.logger.error('cannot read a metadata snapshot for a node that is behind', { error: error.message });
        // The other node asks again after a pause, and may then be given a newer one.
        response = { ...response, errorCode: ErrorCode.SNAPSHOT_NOT_FOUND };
      }
    }
    return fetchSnapshotToWireResponse(response, apiVersion, leaderOfReply(node, reply));
  },
});

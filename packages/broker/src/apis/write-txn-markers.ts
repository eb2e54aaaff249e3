/** WriteTxnMarkers (KIP-98, KIP-1228): a transaction coordinator ends transactions in the partitions of this node. */
import { AclOperation, ErrorCode } from '@millrace/protocol/internal';
import { writeTxnMarkersApi, type WriteTxnMarkersResponse } from '@millrace/protocol/messages/write-txn-markers';
import { denied } from '../access/guard.js';
import { writeMarker } from '../coordinators/transaction-markers.js';
import { byError, claimsToCoordinate } from '../events/requested-changes.js';
import { type AnyHandler, handler } from './handler.js';

/** The log must not show the ordinary aborts of applications as commands of an administrator. */
const requestsOfCoordinators = new WeakSet<object>();

export const writeTxnMarkers: AnyHandler = handler(writeTxnMarkersApi, {
  /** Coordinators end transactions, and administrators those that hang. */
  permission(access, { markers }) {
    if (access.allowsOnCluster(AclOperation.ALTER, false) || access.allowsOnCluster(AclOperation.CLUSTER_ACTION)) return null;
    const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    return denied({
      markers: markers.map(({ producerId, topics }) => ({
        producerId,
        topics: topics.map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
        })),
      })),
    });
  },
  async handle(node, request, { apiKey, clientId }): Promise<WriteTxnMarkersResponse> {
    const senderId = claimsToCoordinate(apiKey, clientId) ? Number(clientId.split('-')[1]) : -1;
    if (senderId !== node.nodeId && node.image.brokers.has(senderId)) requestsOfCoordinators.add(request);
    const markers = request.markers.filter(({ topics }) => topics.length > 0);
    return { markers: await Promise.all(markers.map((marker) => writeMarker(node, marker))) };
  },
  changes(request, { markers }) {
    const aborted = new Set(request.markers.filter((marker) => !marker.transactionResult).map(({ producerId }) => producerId));
    const suffix = requestsOfCoordinators.has(request) ? ' for its coordinator' : '';
    return markers.flatMap(({ producerId, topics }) => {
      const action = aborted.has(producerId) ? 'abort transaction' : 'commit transaction';
      return topics.flatMap(({ name, partitions }) => byError(action + suffix, { producerId, topic: name }, partitions));
    });
  },
});

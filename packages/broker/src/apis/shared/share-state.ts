/** The APIs of the share coordinator (KIP-932). Other brokers use them: the leaders of partitions and the group coordinators. */
import type { Decoded } from '@millrace/protocol';
import { onCluster } from '../../access/guard.js';
import {
  decideShareState,
  failedShareState,
  type ShareStateOperation,
  type ShareStateRequest,
  type ShareStateResponse,
} from '../../coordinators/share-state.js';
import { type AnyHandler, handler } from '../handler.js';

export function shareStateHandler<Data extends { partition: number }, Result extends { partition: number }>(
  operation: ShareStateOperation<Data, Result>,
  { permissionOnCluster }: { readonly permissionOnCluster: number },
): AnyHandler {
  return handler(operation.api, {
    permission: onCluster(permissionOnCluster, (errorCode, message) => ({
      results: (message as ShareStateRequest<Data>).topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partition }) => failedShareState(operation, partition, errorCode)),
      })),
    })),
    async handle(node, message): Promise<ShareStateResponse<Result>> {
      const { groupId, topics } = message as { groupId: string; topics: { topicId: string; partitions: Decoded<Data>[] }[] };
      // As in Kafka, an incomplete request gets an empty response.
      if (groupId === '' || topics.some(({ partitions }) => partitions.length === 0)) return { results: [] };
      const results = topics.map(async ({ topicId, partitions }) => {
        const keyOf = (data: Decoded<Data>) => ({ groupId, topicId, partition: (data as { partition: number }).partition });
        return { topicId, partitions: await Promise.all(partitions.map((data) => decideShareState(node, operation, keyOf(data), data))) };
      });
      return { results: await Promise.all(results) };
    },
  });
}

/** AlterPartitionReassignments (KIP-455): begins or cancels moves of replicas between brokers. */
import { AclOperation } from '@millrace/protocol/internal';
import {
  alterPartitionReassignmentsApi,
  type AlterPartitionReassignmentsRequest,
  type AlterPartitionReassignmentsResponse,
} from '@millrace/protocol/messages/alter-partition-reassignments';
import { onCluster } from '../access/guard.js';
import { byError, byKey, indexOf, unlessRefused } from '../events/requested-changes.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';

export const alterPartitionReassignments: ControllerHandler = controllerHandler(alterPartitionReassignmentsApi, {
  permission: onCluster(AclOperation.ALTER, refuse),
  decide: (controller, request) => controller.alterPartitionReassignments(request),
  movesLeaders: true,
  refuse,
  changes({ topics }, response) {
    const requested = byKey(topics, ({ name }) => name);
    return unlessRefused('reassign partitions', response, { topics: [...requested.keys()] }, () =>
      response.responses.flatMap(({ name, partitions }) => {
        const wanted = byKey(requested.get(name)?.partitions ?? [], indexOf);
        return byError('reassign partitions', { topic: name }, partitions, 'replicas', (index) => wanted.get(index)?.replicas ?? 'cancel');
      }),
    );
  },
});

function refuse(errorCode: number, { topics }: AlterPartitionReassignmentsRequest): AlterPartitionReassignmentsResponse {
  return {
    throttleTimeMs: 0,
    errorCode,
    errorMessage: null,
    responses: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, errorMessage: null })),
    })),
  };
}

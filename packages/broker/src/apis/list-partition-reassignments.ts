/** ListPartitionReassignments (KIP-455): the moves of replicas that are under way. */
import { AclOperation } from '@millrace/protocol/internal';
import {
  listPartitionReassignmentsApi,
  type ListPartitionReassignmentsResponse,
} from '@millrace/protocol/messages/list-partition-reassignments';
import { onCluster } from '../access/guard.js';
import { type ControllerHandler, controllerHandler } from './shared/controller.js';
import { inTopics } from './shared/request-limits.js';

export const listPartitionReassignments: ControllerHandler = controllerHandler(listPartitionReassignmentsApi, {
  permission: onCluster(AclOperation.DESCRIBE, refuse),
  isReadOnly: true,
  decide: (controller, request) => controller.listPartitionReassignments(request),
  refuse,
  dropRepeats: inTopics,
});

function refuse(errorCode: number): ListPartitionReassignmentsResponse {
  return { throttleTimeMs: 0, errorCode, errorMessage: null, topics: [] };
}

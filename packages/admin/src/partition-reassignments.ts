/** Moves the replicas of partitions to other brokers (KIP-455). */
import { byTopic, type TopicPartition } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import {
  alterPartitionReassignmentsApi,
  type AlterPartitionReassignmentsRequest,
} from '@millrace/protocol/messages/alter-partition-reassignments';
import {
  listPartitionReassignmentsApi,
  type ListPartitionReassignmentsRequest,
} from '@millrace/protocol/messages/list-partition-reassignments';
import { itemError, sendToController, throwIfError, type AdminContext, type ItemResult } from './admin-context.js';

export interface NewReassignment extends TopicPartition {
  /** The brokers that should have the partition, the preferred leader first. Null cancels the reassignment in progress. */
  readonly replicas: readonly number[] | null;
}

export interface PartitionReassignment extends TopicPartition {
  /** All current replicas, including those that are being added or removed. */
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
}

export async function alterPartitionReassignments(
  context: AdminContext,
  reassignments: readonly NewReassignment[],
  options: { allowReplicationFactorChange?: boolean } = {},
): Promise<(TopicPartition & ItemResult)[]> {
  const allowReplicationFactorChange = options.allowReplicationFactorChange !== false;
  const message = (version: number): AlterPartitionReassignmentsRequest => {
    if (version === 0 && !allowReplicationFactorChange)
      throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, 'this broker cannot refuse a change of the replication factor');
    return {
      timeoutMs: context.brokerTimeoutMs ?? context.client.settings.requestTimeoutMs,
      ...(version === 0 ? {} : { allowReplicationFactorChange }),
      topics: [...byTopic(reassignments)].map(([name, list]) => ({
        name,
        partitions: list.map(({ partition: partitionIndex, replicas }) => ({
          partitionIndex,
          replicas: replicas === null ? null : [...replicas],
        })),
      })),
    };
  };
  const response = await sendToController(context, alterPartitionReassignmentsApi, message, ({ errorCode }) => [errorCode]);
  throwIfError(response.errorCode, 'AlterPartitionReassignments', response.errorMessage);
  return response.responses.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, errorCode, errorMessage }) => ({
      topic,
      partition,
      error: itemError(errorCode, `reassignment of ${topic}-${partition}`, errorMessage),
    })),
  );
}

export async function listPartitionReassignments(
  context: AdminContext,
  partitions?: readonly TopicPartition[],
): Promise<PartitionReassignment[]> {
  const topics =
    partitions === undefined
      ? null
      : [...byTopic(partitions)].map(([name, list]) => ({ name, partitionIndexes: list.map(({ partition }) => partition) }));
  const request: ListPartitionReassignmentsRequest = {
    timeoutMs: context.brokerTimeoutMs ?? context.client.settings.requestTimeoutMs,
    topics,
  };
  const response = await sendToController(context, listPartitionReassignmentsApi, request, ({ errorCode }) => [errorCode]);
  throwIfError(response.errorCode, 'ListPartitionReassignments', response.errorMessage);
  return response.topics.flatMap(({ name: topic, partitions: ongoing }) =>
    ongoing.map(({ partitionIndex: partition, replicas, addingReplicas, removingReplicas }) => ({
      topic,
      partition,
      replicas,
      addingReplicas,
      removingReplicas,
    })),
  );
}

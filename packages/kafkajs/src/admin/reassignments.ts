/** The admin calls that move replicas. */
import { ErrorCode } from '@millrace/protocol';
import { alterPartitionReassignmentsApi } from '@millrace/protocol/messages/alter-partition-reassignments';
import { listPartitionReassignmentsApi } from '@millrace/protocol/messages/list-partition-reassignments';
import { amount, checkList, checkTopicList, wholeNumber } from '../arguments.js';
import type { ClusterLink } from '../cluster-link.js';
import { KafkaJSAggregateError, KafkaJSAlterPartitionReassignmentsError } from '../errors.js';
import { protocolError, throwIfRefused } from '../translate-error.js';
import type { Admin, ListPartitionReassignmentsResponse } from '../types/admin.js';
import { DEFAULT_TIMEOUT_MS, toController } from './requests.js';

export async function alterPartitionReassignments(
  link: ClusterLink,
  { topics, timeout }: Parameters<Admin['alterPartitionReassignments']>[0],
): Promise<void> {
  const call = 'alterPartitionReassignments';
  checkTopicList(`${call}: topics`, topics);
  const wanted = topics.map(({ topic, partitionAssignment }) => {
    checkList(`${call}: partitionAssignment of '${topic}'`, partitionAssignment);
    const partitions = partitionAssignment.map(({ partition, replicas }) => ({
      partitionIndex: wholeNumber(`${call}: partition of '${topic}'`, partition),
      replicas: numbers(`${call}: replicas of ${topic}-${partition}`, replicas),
    }));
    return { name: topic, partitions };
  });
  const request = { topics: wanted, timeoutMs: amount(`${call}: timeout`, timeout ?? DEFAULT_TIMEOUT_MS) };
  const response = await toController(link, alterPartitionReassignmentsApi, request, (one) => [one]);
  if (response.errorCode !== ErrorCode.NONE)
    throw new KafkaJSAlterPartitionReassignmentsError(protocolError(response.errorCode, call, response.errorMessage));
  const errors = response.responses.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
      .map(
        ({ partitionIndex, errorCode, errorMessage }) =>
          new KafkaJSAlterPartitionReassignmentsError(
            protocolError(errorCode, `${name}-${partitionIndex}`, errorMessage),
            name,
            partitionIndex,
          ),
      ),
  );
  if (errors.length > 0) throw new KafkaJSAggregateError(`${call}: ${errors.map(({ message }) => message).join('; ')}`, errors);
}

export async function listPartitionReassignments(
  link: ClusterLink,
  { topics, timeout }: Parameters<Admin['listPartitionReassignments']>[0] = {},
): Promise<ListPartitionReassignmentsResponse> {
  const call = 'listPartitionReassignments';
  if (topics) checkTopicList(`${call}: topics`, topics);
  const wanted = topics
    ? topics.map(({ topic, partitions }) => ({ name: topic, partitionIndexes: numbers(`${call}: partitions of '${topic}'`, partitions) }))
    : null;
  const request = { topics: wanted, timeoutMs: amount(`${call}: timeout`, timeout ?? DEFAULT_TIMEOUT_MS) };
  const response = await toController(link, listPartitionReassignmentsApi, request, (one) => [one]);
  throwIfRefused(response.errorCode, call, response.errorMessage);
  return {
    topics: response.topics.map(({ name, partitions }) => ({
      name,
      topic: name,
      partitions: partitions.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
        partition: partitionIndex,
        partitionIndex,
        replicas: [...replicas],
        addingReplicas: [...addingReplicas],
        removingReplicas: [...removingReplicas],
      })),
    })),
  };
}

function numbers(place: string, list: readonly number[]): number[] {
  checkList(place, list);
  return list.map((value, index) => wholeNumber(`${place}[${index}]`, value));
}

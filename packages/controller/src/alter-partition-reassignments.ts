/** AlterPartitionReassignments (KIP-455, KIP-860): moves partitions to other brokers, or cancels that. Each partition stands alone. */
import { type MetadataRecord, targetReplicationFactor, type TopicImage } from '@millrace/metadata';
import { ErrorCode, errorMessage } from '@millrace/protocol/internal';
import type {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsRequestReassignablePartition,
  AlterPartitionReassignmentsResponse,
} from '@millrace/protocol/messages/alter-partition-reassignments';
import { type ControllerState, uncleanElectionEnabled } from './controller-state.js';
import type { Decision } from './decision.js';
import { checkAssignment } from './new-partition.js';
import { partitionChange } from './partition-change.js';
import { isReassigning, reassignTo, revertedReassignment } from './reassignment.js';
import { isRefused, type Refused, refused } from './refused.js';

/** More records would not fit into one batch. */
const MAX_RECORDS = 10_000;

/** Null if the partition already is as requested. */
type Change = MetadataRecord | Refused | null;

export function alterPartitionReassignments(
  state: ControllerState,
  request: AlterPartitionReassignmentsRequest,
): Decision<AlterPartitionReassignmentsResponse> {
  const allowReplicationFactorChange = request.allowReplicationFactorChange !== false;
  const records: MetadataRecord[] = [];
  const seen = new Set<string>();
  const alter = (name: string, partition: AlterPartitionReassignmentsRequestReassignablePartition): Change => {
    const key = `${name}/${partition.partitionIndex}`;
    if (seen.has(key)) return refused(ErrorCode.INVALID_REQUEST, `The request names partition ${name}-${partition.partitionIndex} twice.`);
    seen.add(key);
    if (records.length >= MAX_RECORDS) return refused(ErrorCode.POLICY_VIOLATION, 'Unable to perform excessively large batch operation.');
    return alterOne(state, name, partition, allowReplicationFactorChange);
  };
  const responses = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((partition) => {
      const change = alter(name, partition);
      const problem = change !== null && isRefused(change) ? change : refused(ErrorCode.NONE, null);
      if (change !== null && !isRefused(change)) records.push(change);
      return { partitionIndex: partition.partitionIndex, ...problem };
    }),
  }));
  const response = { throttleTimeMs: 0, allowReplicationFactorChange, errorCode: ErrorCode.NONE, errorMessage: null, responses };
  return { records, events: [], response };
}

function alterOne(
  state: ControllerState,
  name: string,
  { partitionIndex, replicas = null }: AlterPartitionReassignmentsRequestReassignablePartition,
  allowReplicationFactorChange: boolean,
): Change {
  const topic = state.image.topicByName(name);
  if (topic === undefined) return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Unable to find a topic named ${name}.`);
  if (topic.partitions[partitionIndex] === undefined) {
    return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Unable to find partition ${name}:${partitionIndex}.`);
  }
  return replicas === null
    ? cancel(state, topic, partitionIndex)
    : reassign(state, topic, partitionIndex, replicas, allowReplicationFactorChange);
}

function cancel(state: ControllerState, topic: TopicImage, partitionIndex: number): Change {
  const partition = topic.partitions[partitionIndex]!;
  if (!isReassigning(partition)) {
    return refused(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, errorMessage(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS));
  }
  const mayBeUnclean = uncleanElectionEnabled(state, topic.name);
  const { assignment, isr, isUnclean } = revertedReassignment(partition);
  if (isUnclean && !mayBeUnclean) {
    const message = `Unable to revert partition assignment for ${topic.name}:${partitionIndex} because it would require an unclean leader election.`;
    return refused(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
  }
  return partitionChange(state, topic, partitionIndex, { election: mayBeUnclean ? 'unclean' : 'online', assignment, isr }) ?? null;
}

function reassign(
  state: ControllerState,
  topic: TopicImage,
  partitionIndex: number,
  replicas: readonly number[],
  allowReplicationFactorChange: boolean,
): Change {
  const partition = topic.partitions[partitionIndex]!;
  const problem = checkAssignment(state.image, replicas, null, partition.replicas);
  if (problem !== null) return refused(ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem);
  const size = targetReplicationFactor(partition);
  if (!allowReplicationFactorChange && replicas.length !== size) {
    return refused(ErrorCode.INVALID_REPLICATION_FACTOR, `The replication factor is changed from ${size} to ${replicas.length}`);
  }
  return partitionChange(state, topic, partitionIndex, { assignment: reassignTo(partition, replicas) }) ?? null;
}

/** ListPartitionReassignments (KIP-455): the partitions that are being moved. */
import type { TopicImage } from '@millrace/metadata';
import { ErrorCode } from '@millrace/protocol/internal';
import type {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
  ListPartitionReassignmentsResponseOngoingTopicReassignment,
} from '@millrace/protocol/messages/list-partition-reassignments';
import type { ControllerState } from './controller-state.js';
import { type Decision, refusal } from './decision.js';
import { isReassigning } from './reassignment.js';

/** Topics and partitions that do not exist are left out, as in Kafka. */
export function listPartitionReassignments(
  { image }: ControllerState,
  request: ListPartitionReassignmentsRequest,
): Decision<ListPartitionReassignmentsResponse> {
  const wanted = request.topics ?? null;
  const all = wanted === null ? Array.from(image.topics.byId.values(), (topic) => ongoing(topic, topic.partitions.keys())) : [];
  const named = (wanted ?? []).map(({ name, partitionIndexes }) => {
    const topic = image.topicByName(name);
    return topic === undefined ? null : ongoing(topic, partitionIndexes);
  });
  const topics = [...all, ...named].filter((topic) => topic !== null && topic.partitions.length > 0).map((topic) => topic!);
  return refusal({ throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null, topics });
}

function ongoing({ name, partitions }: TopicImage, indexes: Iterable<number>): ListPartitionReassignmentsResponseOngoingTopicReassignment {
  const found = [...indexes].flatMap((partitionIndex) => {
    const partition = partitions[partitionIndex];
    if (partition === undefined || !isReassigning(partition)) return [];
    const { replicas, addingReplicas, removingReplicas } = partition;
    return [{ partitionIndex, replicas: [...replicas], addingReplicas: [...addingReplicas], removingReplicas: [...removingReplicas] }];
  });
  return { name, partitions: found };
}

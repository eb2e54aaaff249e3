/** Reads and changes the committed offsets of a group without being a member. */
import {
  byTopic,
  commitOffsets,
  fetchCommitted,
  type CommittedOffset,
  type OffsetToCommit,
  type TopicPartition,
} from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { offsetDeleteApi } from '@millrace/protocol/messages/offset-delete';
import { retry, sendToCoordinator, itemError, throwIfError, type AdminContext, type ItemResult } from './admin-context.js';

export function listConsumerGroupOffsets(
  context: AdminContext,
  groupId: string,
  partitions: readonly TopicPartition[] | null = null,
): Promise<CommittedOffset[]> {
  return fetchCommitted(context.client, groupId, partitions, context.timeoutMs);
}

/** @throws KafkaError UNKNOWN_MEMBER_ID if the group has members, or the first error of a partition */
export async function alterConsumerGroupOffsets(context: AdminContext, groupId: string, offsets: readonly OffsetToCommit[]): Promise<void> {
  await retry(context, `OffsetCommit for group '${groupId}'`, () => {
    return commitOffsets(context.client, groupId, { memberId: '', generation: -1, groupInstanceId: null }, offsets);
  }).catch((error: unknown) => {
    if (!(error instanceof KafkaError) || error.code !== ErrorCode.UNKNOWN_MEMBER_ID) throw error;
    const advice = 'Close its consumers first: one that has only stopped or has crashed can stay a member for a while';
    throw new KafkaError(error.code, `cannot change the offsets of group '${groupId}', because it still has members. ${advice}`, {
      cause: error,
    });
  });
}

export async function deleteConsumerGroupOffsets(
  context: AdminContext,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<(TopicPartition & ItemResult)[]> {
  const topics = [...byTopic(partitions)].map(([name, list]) => ({
    name,
    partitions: list.map(({ partition }) => ({ partitionIndex: partition })),
  }));
  const response = await sendToCoordinator(context, groupId, offsetDeleteApi, { groupId, topics }, ({ errorCode }) => errorCode);
  throwIfError(response.errorCode, `OffsetDelete for group '${groupId}'`);
  return response.topics.flatMap(({ name: topic, partitions: results }) =>
    results.map(({ partitionIndex: partition, errorCode }) => ({
      topic,
      partition,
      error: itemError(errorCode, `deleting the offset of ${topic}-${partition} in group '${groupId}'`),
    })),
  );
}

/** Share groups (KIP-932). `listGroups` lists them, and DeleteGroups deletes them like others. */
import { type BrokerNode, byTopic, type TopicPartition } from '@millrace/network-client';
import { alterShareGroupOffsetsApi } from '@millrace/protocol/messages/alter-share-group-offsets';
import { deleteShareGroupOffsetsApi } from '@millrace/protocol/messages/delete-share-group-offsets';
import { describeShareGroupOffsetsApi } from '@millrace/protocol/messages/describe-share-group-offsets';
import { shareGroupDescribeApi } from '@millrace/protocol/messages/share-group-describe';
import { type AdminContext, itemError, type ItemResult, sendForGroup, sendToCoordinator, throwIfError } from './admin-context.js';
import { partitionsOf } from './describe-consumer-groups.js';

export interface ShareMemberDescription {
  readonly memberId: string;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly epoch: number;
  readonly assignment: readonly TopicPartition[];
}

export interface ShareGroupDescription extends ItemResult {
  readonly groupId: string;
  /** 'Stable' or 'Empty'. */
  readonly state: string;
  readonly coordinator: BrokerNode;
  readonly epoch: number;
  readonly assignmentEpoch: number;
  readonly members: readonly ShareMemberDescription[];
}

export interface ShareGroupOffset extends TopicPartition {
  /** The group is done with all records before it, and can be with later ones: `lag` is exact. Null if the group has not read the partition yet. */
  readonly startOffset: number | null;
  readonly leaderEpoch: number | null;
  /** The records that the group is not done with; null if unknown. */
  readonly lag: number | null;
}

export function describeShareGroups(context: AdminContext, groupIds: readonly string[]): Promise<ShareGroupDescription[]> {
  return Promise.all(groupIds.map((groupId) => describeGroup(context, groupId)));
}

async function describeGroup(context: AdminContext, groupId: string): Promise<ShareGroupDescription> {
  const message = { groupIds: [groupId], includeAuthorizedOperations: false };
  const group = await sendForGroup(context, groupId, shareGroupDescribeApi, message);
  return {
    groupId,
    error: itemError(group.errorCode, `share group '${groupId}'`, group.errorMessage),
    state: group.groupState,
    coordinator: await context.client.coordinators.find('group', groupId),
    epoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    members: group.members.map(({ memberId, rackId, clientId, clientHost, memberEpoch, assignment }) => ({
      memberId,
      rackId,
      clientId,
      clientHost,
      epoch: memberEpoch,
      assignment: partitionsOf(assignment),
    })),
  };
}

export async function listShareGroupOffsets(
  context: AdminContext,
  groupId: string,
  partitions: readonly TopicPartition[] | null = null,
): Promise<ShareGroupOffset[]> {
  const topics =
    partitions === null
      ? null
      : [...byTopic(partitions)].map(([topicName, list]) => ({ topicName, partitions: list.map(({ partition }) => partition) }));
  const message = { groups: [{ groupId, topics }] };
  const group = await sendForGroup(context, groupId, describeShareGroupOffsetsApi, message);
  throwIfError(group.errorCode, `offsets of share group '${groupId}'`, group.errorMessage);
  return group.topics.flatMap(({ topicName: topic, partitions: list }) =>
    list.map(({ partitionIndex: partition, errorCode, errorMessage, startOffset, leaderEpoch, lag }) => {
      throwIfError(errorCode, `offset of share group '${groupId}' in ${topic}-${partition}`, errorMessage);
      if (startOffset < 0) return { topic, partition, startOffset: null, leaderEpoch: null, lag: null };
      return { topic, partition, startOffset, leaderEpoch, lag: lag < 0 ? null : lag };
    }),
  );
}

export async function alterShareGroupOffsets(
  context: AdminContext,
  groupId: string,
  offsets: readonly (TopicPartition & { readonly offset: number })[],
): Promise<(TopicPartition & ItemResult)[]> {
  const topics = [...byTopic(offsets)].map(([topicName, list]) => ({
    topicName,
    partitions: list.map(({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset })),
  }));
  const response = await sendToCoordinator(context, groupId, alterShareGroupOffsetsApi, { groupId, topics }, ({ errorCode }) => errorCode);
  throwIfError(response.errorCode, `share group '${groupId}'`, response.errorMessage);
  return response.responses.flatMap(({ topicName: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, errorCode, errorMessage }) => ({
      topic,
      partition,
      error: itemError(errorCode, `offset of share group '${groupId}' in ${topic}-${partition}`, errorMessage),
    })),
  );
}

export async function deleteShareGroupOffsets(
  context: AdminContext,
  groupId: string,
  topics: readonly string[],
): Promise<(ItemResult & { readonly topic: string })[]> {
  const message = { groupId, topics: topics.map((topicName) => ({ topicName })) };
  const response = await sendToCoordinator(context, groupId, deleteShareGroupOffsetsApi, message, ({ errorCode }) => errorCode);
  throwIfError(response.errorCode, `share group '${groupId}'`, response.errorMessage);
  return response.responses.map(({ topicName: topic, errorCode, errorMessage }) => ({
    topic,
    error: itemError(errorCode, `offsets of share group '${groupId}' in topic '${topic}'`, errorMessage),
  }));
}

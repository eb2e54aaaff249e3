/**
 * Asks the coordinator whether partitions are on their way to this member. In an incremental rebalance, a new member first gets an assignment
 * without those that others have yet to give up, and nothing in that assignment says so.
 */
import { forgetIfMoved, isRetriableFailure, partitionKey, type NetworkClient } from '@millrace/network-client';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { consumerGroupDescribeApi } from '@millrace/protocol/messages/consumer-group-describe';
import { describeGroupsApi } from '@millrace/protocol/messages/describe-groups';
import { decodeAssignment, decodeMember } from './consumer-protocol.js';

export interface AssignedMember {
  readonly groupId: string;
  readonly memberId: string;
  readonly isClassic: boolean;
  readonly topics: readonly string[];
  /** The `partitionKey` of each partition that the member has. */
  readonly assigned: ReadonlySet<string>;
}

/** Never rejects. It is true after a failure that a retry can cure, and false if the coordinator does not describe the group. */
export async function hasPendingPartitions(client: NetworkClient, member: AssignedMember): Promise<boolean> {
  try {
    return await (member.isClassic ? inClassicGroup(client, member) : inConsumerGroup(client, member));
  } catch (error) {
    if (error instanceof KafkaError) forgetIfMoved(client, member.groupId, error.code);
    return isRetriableFailure(error);
  }
}

/** A partition that had an owner at the join, and has none now, is assigned in the next rebalance (KIP-429). */
async function inClassicGroup(client: NetworkClient, { groupId, topics }: AssignedMember): Promise<boolean> {
  const { groups } = await client.sendToCoordinator('group', groupId, describeGroupsApi, { groups: [groupId] });
  const { errorCode, groupState, members } = groups[0]!;
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
  if (groupState.endsWith('Rebalance')) return true;
  const assigned = members.flatMap(({ memberAssignment }) => decodeAssignment(memberAssignment));
  const keys = new Set(assigned.map(({ topic, partition }) => partitionKey(topic, partition)));
  return members
    .flatMap(({ memberId, memberMetadata }) => decodeMember(memberId, null, memberMetadata, {}).ownedPartitions)
    .some(({ topic, partition }) => topics.includes(topic) && !keys.has(partitionKey(topic, partition)));
}

async function inConsumerGroup(client: NetworkClient, { groupId, memberId, topics, assigned }: AssignedMember): Promise<boolean> {
  const request = { groupIds: [groupId], includeAuthorizedOperations: false };
  const { groups } = await client.sendToCoordinator('group', groupId, consumerGroupDescribeApi, request);
  const { errorCode, groupEpoch, assignmentEpoch, members } = groups[0]!;
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
  const own = members.find((member) => member.memberId === memberId);
  if (own === undefined || assignmentEpoch < groupEpoch) return true;
  if (topics.some((topic) => !own.subscribedTopicNames.includes(topic))) return true;
  return own.targetAssignment.topicPartitions.some(({ topicName, partitions }) =>
    partitions.some((partition) => !assigned.has(partitionKey(topicName, partition))),
  );
}

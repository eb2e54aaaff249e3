import type { BrokerNode, ChannelOptions, TopicPartition } from '@millrace/network-client';
import { ErrorCode, KafkaError, ProtocolError, Reader, type Decoded } from '@millrace/protocol/internal';
import {
  consumerGroupDescribeApi,
  type ConsumerGroupDescribeResponse,
  type ConsumerGroupDescribeResponseAssignment,
} from '@millrace/protocol/messages/consumer-group-describe';
import { consumerProtocolAssignment } from '@millrace/protocol/messages/consumer-protocol-assignment';
import { describeGroupsApi } from '@millrace/protocol/messages/describe-groups';
import { sendForGroup, itemError, type AdminContext, type ItemResult } from './admin-context.js';

export interface MemberDescription {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  /** Null if the member has none, and in a classic group. */
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Empty if the group's protocol type is not 'consumer'. */
  readonly assignment: readonly TopicPartition[];
  /** Null in a classic group. */
  readonly epoch: number | null;
  /** The partitions that the member will have after the rebalance; null in a classic group. */
  readonly targetAssignment: readonly TopicPartition[] | null;
  /** False for a member that still uses the classic protocol in a group of KIP-848. Null in a classic group, and on older brokers. */
  readonly upgraded: boolean | null;
}

export interface GroupDescription extends ItemResult {
  readonly groupId: string;
  readonly type: 'classic' | 'consumer';
  readonly state: string;
  readonly protocolType: string;
  /** The name of the assignor in use. */
  readonly assignor: string;
  readonly coordinator: BrokerNode;
  /** Null for a classic group. */
  readonly epoch: number | null;
  /** Null for a classic group. */
  readonly targetAssignmentEpoch: number | null;
  readonly members: readonly MemberDescription[];
}

/** Returns groups in the given order. A missing group has the error GROUP_ID_NOT_FOUND, or the state Dead on brokers before 4.0. */
export function describeConsumerGroups(context: AdminContext, groupIds: readonly string[]): Promise<GroupDescription[]> {
  return Promise.all(groupIds.map((groupId) => describeGroup(context, groupId)));
}

/** DescribeGroups does not know groups of the KIP-848 protocol, so look there when it finds none. */
async function describeGroup(context: AdminContext, groupId: string): Promise<GroupDescription> {
  const classic = await describeClassicGroup(context, groupId);
  const exists = classic.error === null ? classic.state !== 'Dead' : classic.error.code !== ErrorCode.GROUP_ID_NOT_FOUND;
  return exists ? classic : ((await describeKip848Group(context, groupId)) ?? classic);
}

/** Returns null if there is no such group, or if the broker does not support the KIP-848 protocol. */
export async function findKip848Group(
  context: AdminContext,
  groupId: string,
  options?: ChannelOptions,
): Promise<Decoded<ConsumerGroupDescribeResponse>['groups'][number] | null> {
  const message = { groupIds: [groupId], includeAuthorizedOperations: false };
  const group = await sendForGroup(context, groupId, consumerGroupDescribeApi, message, options).catch(noneIfUnsupported);
  return group?.errorCode === ErrorCode.GROUP_ID_NOT_FOUND ? null : group;
}

async function describeKip848Group(context: AdminContext, groupId: string): Promise<GroupDescription | null> {
  const group = await findKip848Group(context, groupId);
  if (group === null) return null;
  return {
    groupId,
    error: itemError(group.errorCode, `group '${groupId}'`, group.errorMessage),
    type: 'consumer',
    state: group.groupState,
    protocolType: 'consumer',
    assignor: group.assignorName,
    coordinator: await context.client.coordinators.find('group', groupId),
    epoch: group.groupEpoch,
    targetAssignmentEpoch: group.assignmentEpoch,
    members: group.members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.instanceId,
      rackId: member.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      assignment: partitionsOf(member.assignment),
      epoch: member.memberEpoch,
      targetAssignment: partitionsOf(member.targetAssignment),
      upgraded: member.memberType < 0 ? null : member.memberType === CONSUMER_MEMBER,
    })),
  };
}

const CONSUMER_MEMBER = 1;

function noneIfUnsupported(error: unknown): null {
  if (error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION) return null;
  throw error;
}

/** The partitions of an assignment of a consumer group or share group. */
export function partitionsOf({ topicPartitions }: Decoded<ConsumerGroupDescribeResponseAssignment>): TopicPartition[] {
  return topicPartitions.flatMap(({ topicName, partitions }) => Array.from(partitions, (partition) => ({ topic: topicName, partition })));
}

async function describeClassicGroup(context: AdminContext, groupId: string): Promise<GroupDescription> {
  const group = await sendForGroup(context, groupId, describeGroupsApi, { groups: [groupId] });
  return {
    groupId,
    error: itemError(group.errorCode, `group '${groupId}'`, group.errorMessage),
    type: 'classic',
    state: group.groupState,
    protocolType: group.protocolType,
    assignor: group.protocolData,
    coordinator: await context.client.coordinators.find('group', groupId),
    epoch: null,
    targetAssignmentEpoch: null,
    members: group.members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      rackId: null,
      clientId: member.clientId,
      clientHost: member.clientHost,
      assignment: group.protocolType === 'consumer' ? assignmentOf(member.memberAssignment) : [],
      epoch: null,
      targetAssignment: null,
      upgraded: null,
    })),
  };
}

function assignmentOf(bytes: Uint8Array): TopicPartition[] {
  if (bytes.length === 0) return [];
  const reader = new Reader(bytes);
  try {
    const version = Math.min(reader.readInt16(), consumerProtocolAssignment.maxVersion);
    const { assignedPartitions } = consumerProtocolAssignment.decode(reader, version);
    return assignedPartitions.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
  } catch (error) {
    // The assignment is opaque to brokers: members may use a format of their own.
    if (error instanceof ProtocolError) return [];
    throw error;
  }
}

/** The admin calls that list, describe and delete groups. */
import * as core from '@millrace/admin/internal';
import { ErrorCode } from '@millrace/protocol/internal';
import { describeGroupsApi } from '@millrace/protocol/messages/describe-groups';
import { checkList, checkText } from '../arguments.js';
import type { ClusterLink } from '../cluster-link.js';
import { AssignerProtocol } from '../consumer/assigners.js';
import { KafkaJSDeleteGroupsError } from '../errors.js';
import { protocolError, throwIfRefused } from '../translate-error.js';
import type { ConsumerGroupState, DeleteGroupsResult, GroupDescription, GroupDescriptions, GroupOverview } from '../types/admin.js';

/** Later versions report an unknown group as an error, and not with the state Dead. */
const LAST_VERSION_WITH_DEAD_GROUPS = 5;
/** A consumer's own channel to the coordinator is blocked while it joins. */
const CHANNEL = '';

/** Programs know only the states of classic groups. */
const classicStates: ReadonlyMap<string, ConsumerGroupState> = new Map([
  ['Assigning', 'PreparingRebalance'],
  ['Reconciling', 'CompletingRebalance'],
]);

export async function listGroups(link: ClusterLink): Promise<{ groups: GroupOverview[] }> {
  const groups = await link.admin((context) => core.listGroups(context));
  return { groups: groups.map(({ groupId, protocolType }) => ({ groupId, protocolType })) };
}

export async function describeGroups(link: ClusterLink, groupIds: readonly string[]): Promise<GroupDescriptions> {
  checkGroupIds('describeGroups', groupIds);
  const groups = groupIds.map(async (groupId) => {
    const options = { maxVersion: LAST_VERSION_WITH_DEAD_GROUPS, channel: CHANNEL };
    const group = await link.admin((context) => core.sendForGroup(context, groupId, describeGroupsApi, { groups: [groupId] }, options));
    const { errorCode, groupState, protocolType, protocolData, members } = group;
    throwIfRefused(errorCode, `describeGroups of '${groupId}'`);
    return {
      errorCode,
      groupId,
      state: groupState as ConsumerGroupState,
      protocolType,
      protocol: protocolData,
      members: members.map(({ memberId, clientId, clientHost, memberMetadata, memberAssignment }) => ({
        memberId,
        clientId,
        clientHost,
        memberMetadata: Buffer.from(memberMetadata),
        memberAssignment: Buffer.from(memberAssignment),
      })),
      ...(groupState === 'Dead' && groupId !== '' && (await describeConsumerGroup(link, groupId))),
    };
  });
  return { groups: await Promise.all(groups) };
}

/** DescribeGroups reports a group of KIP-848 as Dead. Returns null if the broker has no such group. */
async function describeConsumerGroup(link: ClusterLink, groupId: string): Promise<GroupDescription | null> {
  const group = await link.admin((context) => core.findKip848Group(context, groupId, { channel: CHANNEL }));
  if (group === null || group.errorCode === ErrorCode.UNSUPPORTED_VERSION) return null;
  const { errorCode, errorMessage, groupState, assignorName, members } = group;
  throwIfRefused(errorCode, `describeGroups of '${groupId}'`, errorMessage);
  const common = { version: 0, userData: Buffer.alloc(0) };
  return {
    groupId,
    state: classicStates.get(groupState) ?? (groupState as ConsumerGroupState),
    protocolType: 'consumer',
    protocol: assignorName,
    members: members.map(({ memberId, clientId, clientHost, subscribedTopicNames, assignment }) => ({
      memberId,
      clientId,
      clientHost,
      memberMetadata: AssignerProtocol.MemberMetadata.encode({ ...common, topics: [...subscribedTopicNames] }),
      memberAssignment: AssignerProtocol.MemberAssignment.encode({
        ...common,
        assignment: Object.fromEntries(assignment.topicPartitions.map(({ topicName, partitions }) => [topicName, [...partitions]])),
      }),
    })),
  };
}

export async function deleteGroups(link: ClusterLink, groupIds: readonly string[]): Promise<DeleteGroupsResult[]> {
  checkGroupIds('deleteGroups', groupIds);
  const deleted = await link.admin((context) => core.deleteConsumerGroups(context, [...new Set(groupIds)]));
  const results = deleted.map(({ groupId, error }) => ({ groupId, errorCode: error?.code ?? ErrorCode.NONE }));
  const failed = results
    .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    .map((one) => ({ ...one, error: protocolError(one.errorCode, `group '${one.groupId}'`) }));
  if (failed.length > 0) throw new KafkaJSDeleteGroupsError(`deleteGroups: ${failed.map(({ error }) => error.message).join('; ')}`, failed);
  return results;
}

function checkGroupIds(call: string, groupIds: readonly string[]): void {
  checkList(`${call}: groupIds`, groupIds);
  for (const groupId of groupIds) checkText(`${call}: groupId`, groupId);
}

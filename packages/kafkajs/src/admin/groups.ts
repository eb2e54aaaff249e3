/** The admin calls that list, describe and delete groups. */
import { ErrorCode } from '@millrace/protocol';
import { consumerGroupDescribeApi } from '@millrace/protocol/messages/consumer-group-describe';
import { deleteGroupsApi } from '@millrace/protocol/messages/delete-groups';
import { describeGroupsApi } from '@millrace/protocol/messages/describe-groups';
import { listGroupsApi } from '@millrace/protocol/messages/list-groups';
import { checkList, checkText } from '../arguments.js';
import type { ClusterLink } from '../cluster-link.js';
import { AssignerProtocol } from '../consumer/assigners.js';
import { KafkaJSDeleteGroupsError, KafkaJSProtocolError } from '../errors.js';
import { protocolError, throwIfRefused } from '../translate-error.js';
import type { ConsumerGroupState, DeleteGroupsResult, GroupDescription, GroupDescriptions, GroupOverview } from '../types/admin.js';
import { toCoordinator } from './requests.js';

/** Later versions report an unknown group as an error, and not with the state Dead. */
const LAST_VERSION_WITH_DEAD_GROUPS = 5;

/** Programs know only the states of classic groups. */
const classicStates: ReadonlyMap<string, ConsumerGroupState> = new Map([
  ['Assigning', 'PreparingRebalance'],
  ['Reconciling', 'CompletingRebalance'],
]);

export function listGroups(link: ClusterLink): Promise<{ groups: GroupOverview[] }> {
  return link.call(async ({ client }) => {
    const { brokers } = await client.metadata.refresh();
    const responses = await Promise.all([...brokers.values()].map((broker) => client.send(broker, listGroupsApi, {})));
    for (const { errorCode } of responses) throwIfRefused(errorCode, 'listGroups');
    return { groups: responses.flatMap(({ groups }) => groups.map(({ groupId, protocolType }) => ({ groupId, protocolType }))) };
  });
}

export async function describeGroups(link: ClusterLink, groupIds: readonly string[]): Promise<GroupDescriptions> {
  checkGroupIds('describeGroups', groupIds);
  const groups = groupIds.map(async (groupId) => {
    const response = await toCoordinator(
      link,
      groupId,
      describeGroupsApi,
      { groups: [groupId] },
      (one) => one.groups[0]!.errorCode,
      LAST_VERSION_WITH_DEAD_GROUPS,
    );
    const { errorCode, groupState, protocolType, protocolData, members } = response.groups[0]!;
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
  try {
    const { groups } = await toCoordinator(
      link,
      groupId,
      consumerGroupDescribeApi,
      { groupIds: [groupId], includeAuthorizedOperations: false },
      (one) => one.groups[0]!.errorCode,
    );
    const { errorCode, errorMessage, groupState, assignorName, members } = groups[0]!;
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
  } catch (error) {
    const code = error instanceof KafkaJSProtocolError ? error.code : null;
    if (code === ErrorCode.GROUP_ID_NOT_FOUND || code === ErrorCode.UNSUPPORTED_VERSION) return null;
    throw error;
  }
}

export async function deleteGroups(link: ClusterLink, groupIds: readonly string[]): Promise<DeleteGroupsResult[]> {
  checkGroupIds('deleteGroups', groupIds);
  const results = await Promise.all(
    [...new Set(groupIds)].map(async (groupId) => {
      const response = await toCoordinator(link, groupId, deleteGroupsApi, { groupsNames: [groupId] }, (one) => one.results[0]!.errorCode);
      return { groupId, errorCode: response.results[0]!.errorCode };
    }),
  );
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

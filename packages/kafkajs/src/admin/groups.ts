/** The admin calls that list, describe and delete groups. */
import { ErrorCode } from '@millrace/protocol';
import { deleteGroupsApi } from '@millrace/protocol/messages/delete-groups';
import { describeGroupsApi } from '@millrace/protocol/messages/describe-groups';
import { listGroupsApi } from '@millrace/protocol/messages/list-groups';
import { checkList, checkText } from '../arguments.js';
import type { ClusterLink } from '../cluster-link.js';
import { KafkaJSDeleteGroupsError } from '../errors.js';
import { protocolError, throwIfRefused } from '../translate-error.js';
import type { ConsumerGroupState, DeleteGroupsResult, GroupDescriptions, GroupOverview } from '../types/admin.js';
import { toCoordinator } from './requests.js';

/** Later versions report an unknown group as an error, and not with the state Dead. */
const LAST_VERSION_WITH_DEAD_GROUPS = 5;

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
    };
  });
  return { groups: await Promise.all(groups) };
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

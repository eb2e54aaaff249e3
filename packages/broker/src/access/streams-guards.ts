/** Guards of the APIs of streams groups. */
import { AclOperation, AclResourceType, ErrorCode, errorMessage } from '@millrace/protocol';
import type { StreamsGroupDescribeRequest, StreamsGroupDescribeResponse } from '@millrace/protocol/messages/streams-group-describe';
import type { StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse } from '@millrace/protocol/messages/streams-group-heartbeat';
import { withOperations } from './group-guards.js';
import { type AnyGuard, denied, guard, split } from './guard.js';

const { DESCRIBE, READ } = AclOperation;
const { GROUP, TOPIC } = AclResourceType;
const { GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED } = ErrorCode;

/** The handler checks who may create internal topics. */
export const streamsGroupHeartbeatGuard: AnyGuard = guard<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>(
  (access, { groupId, topology }) => {
    if (!access.allows(READ, GROUP, groupId)) return denied(refusedHeartbeat(GROUP_AUTHORIZATION_FAILED));
    const names = topology === null ? [] : topicsOfTopology(topology);
    return names.every((name) => access.allows(DESCRIBE, TOPIC, name)) ? null : denied(refusedHeartbeat(TOPIC_AUTHORIZATION_FAILED));
  },
);

export const streamsGroupDescribeGuard: AnyGuard = guard<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>((access, request) => {
  const { allowed, denied: refused } = split(request.groupIds, (groupId) => access.allows(DESCRIBE, GROUP, groupId));
  const hidden = 'The group uses topics that the client is not authorized to describe.';
  return {
    request: allowed.length === 0 ? null : { ...request, groupIds: allowed },
    complete: (response) => ({
      throttleTimeMs: 0,
      groups: [
        ...(response?.groups ?? []).map((group) => {
          const names = group.topology == null ? [] : topicsOfTopology({ subtopologies: group.topology.subtopologies ?? null });
          if (!names.every((name) => access.allows(DESCRIBE, TOPIC, name)))
            return refusedDescription(group.groupId, TOPIC_AUTHORIZATION_FAILED, hidden);
          return withOperations(access, group, request.includeAuthorizedOperations);
        }),
        ...refused.map((groupId) => refusedDescription(groupId, GROUP_AUTHORIZATION_FAILED)),
      ],
    }),
  };
});

export function refusedHeartbeat(errorCode: number, message: string | null = errorMessage(errorCode)): StreamsGroupHeartbeatResponse {
  return {
    throttleTimeMs: 0,
    errorCode,
    errorMessage: message,
    memberId: '',
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    acceptableRecoveryLagLegacy: 0,
    taskOffsetIntervalMs: 0,
    status: [],
    endpointInformationEpoch: 0,
  };
}

interface SubtopologyTopics {
  readonly sourceTopics: readonly string[];
  readonly repartitionSinkTopics: readonly string[];
  readonly repartitionSourceTopics: readonly { readonly name: string }[];
  readonly stateChangelogTopics: readonly { readonly name: string }[];
}

/** The names of all topics that a topology reads or writes. */
export function topicsOfTopology({ subtopologies }: { readonly subtopologies: readonly SubtopologyTopics[] | null }): string[] {
  const names = (subtopologies ?? []).flatMap((one) => [
    ...one.sourceTopics,
    ...one.repartitionSinkTopics,
    ...[...one.repartitionSourceTopics, ...one.stateChangelogTopics].map(({ name }) => name),
  ]);
  return [...new Set(names)];
}

export function refusedDescription(
  groupId: string,
  errorCode: number,
  message: string | null = errorMessage(errorCode),
): StreamsGroupDescribeResponse['groups'][number] {
  return { errorCode, errorMessage: message, groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, members: [] };
}

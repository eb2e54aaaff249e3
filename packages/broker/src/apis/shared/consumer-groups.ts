/** What the APIs of consumer groups share, also with those of share groups, which have the same form. */
import { AclOperation, AclResourceType, type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
  ConsumerGroupDescribeResponseAssignment,
} from '@millrace/protocol/messages/consumer-group-describe';
import type { ConsumerGroupHeartbeatResponse } from '@millrace/protocol/messages/consumer-group-heartbeat';
import type { ShareGroupHeartbeatResponse } from '@millrace/protocol/messages/share-group-heartbeat';
import { denied, type Screened, split } from '../../access/guard.js';
import type { Access } from '../../access/node-authorizer.js';
import type { BrokerServices } from '../services.js';
import { withOperations } from './groups.js';

/** Older clusters have the feature only after `millrace features upgrade`. */
export function supportsConsumerGroups(node: BrokerServices): boolean {
  return node.settings.groupProtocols.has('consumer') && node.image.featureLevel('group.version') >= 1;
}

type RefusedHeartbeat = ConsumerGroupHeartbeatResponse & ShareGroupHeartbeatResponse;

export function maySubscribe(
  access: Access,
  request: { groupId: string; subscribedTopicNames: string[] | null },
): Screened<never, RefusedHeartbeat> | null {
  if (!access.allows(AclOperation.READ, AclResourceType.GROUP, request.groupId))
    return denied(refusedGroupHeartbeat(ErrorCode.GROUP_AUTHORIZATION_FAILED));
  // The coordinator leaves out topics that match a regular expression but that the client may not describe.
  const isAllowed = (request.subscribedTopicNames ?? []).every((name) => access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, name));
  return isAllowed ? null : denied(refusedGroupHeartbeat(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
}

export function refusedGroupHeartbeat(errorCode: number): RefusedHeartbeat {
  return { throttleTimeMs: 0, errorCode, memberEpoch: 0, heartbeatIntervalMs: 0 };
}

/** The members of share groups have only one assignment. */
interface DescribedMember {
  readonly assignment: ConsumerGroupDescribeResponseAssignment;
  readonly targetAssignment?: ConsumerGroupDescribeResponseAssignment;
}

type DescribedGroups<Member> = { throttleTimeMs: number; groups: DescribedGroup<Member>[] };
type DescribedGroup<Member> = Omit<ConsumerGroupDescribeResponse['groups'][number], 'members'> & { members: Member[] };

export function mayDescribeGroups<Member extends DescribedMember>(
  access: Access,
  request: Decoded<ConsumerGroupDescribeRequest>,
): Screened<Decoded<ConsumerGroupDescribeRequest>, DescribedGroups<Member>> {
  const { allowed, denied: refused } = split(request.groupIds, (groupId) =>
    access.allows(AclOperation.DESCRIBE, AclResourceType.GROUP, groupId),
  );
  const isVisible = ({ members }: { readonly members: readonly DescribedMember[] }): boolean =>
    members.every(({ assignment, targetAssignment }) =>
      [...assignment.topicPartitions, ...(targetAssignment?.topicPartitions ?? [])].every((topic) =>
        access.allows(AclOperation.DESCRIBE, AclResourceType.TOPIC, topic.topicName),
      ),
    );
  const hidden = 'The group has described topic(s) that the client is not authorized to describe.';
  return {
    request: allowed.length === 0 ? null : { ...request, groupIds: allowed },
    complete: (response) => ({
      throttleTimeMs: 0,
      groups: [
        ...(response?.groups ?? []).map((group) =>
          isVisible(group)
            ? withOperations(access, group, request.includeAuthorizedOperations)
            : refusedGroup(group.groupId, ErrorCode.TOPIC_AUTHORIZATION_FAILED, hidden),
        ),
        ...refused.map((groupId) => refusedGroup(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED)),
      ],
    }),
  };
}

export function refusedGroup(groupId: string, errorCode: number, errorMessage: string | null = null): DescribedGroup<never> {
  return { errorCode, errorMessage, groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] };
}

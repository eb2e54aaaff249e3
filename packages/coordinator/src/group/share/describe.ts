/** ShareGroupDescribe (KIP-932). */
import { type Decoded, ErrorCode } from '@millrace/protocol/internal';
import type { ShareGroupDescribeRequest, ShareGroupDescribeResponse } from '@millrace/protocol/messages/share-group-describe';
import { type Decision, type GroupContext, respondOnly } from '../decision.js';
import type { GroupEnvironment } from '../group-environment.js';
import type { Groups } from '../groups.js';
import { topicPartitions } from './share-group.js';
import { SIMPLE_ASSIGNOR } from './simple-assignor.js';

type Described = ShareGroupDescribeResponse['groups'][number];

export function shareGroupDescribe(
  environment: GroupEnvironment,
  groups: Groups,
  request: Decoded<ShareGroupDescribeRequest>,
  context: GroupContext,
): Decision {
  const topics = environment.topics();
  const describe = (groupId: string): Described => {
    const group = groups.share(groupId);
    const empty = { groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] };
    if (group === null) return { ...empty, errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage: `Group ${groupId} not found.` };
    return {
      errorCode: ErrorCode.NONE,
      groupId,
      groupState: group.state,
      groupEpoch: group.epoch,
      assignmentEpoch: group.assignmentEpoch,
      assignorName: SIMPLE_ASSIGNOR,
      members: [...group.members.values()].map(({ memberId, rackId, epoch, clientId, clientHost, topicNames, assigned }) => ({
        memberId,
        rackId,
        memberEpoch: epoch,
        clientId,
        clientHost,
        subscribedTopicNames: [...topicNames],
        assignment: {
          topicPartitions: topicPartitions(assigned).flatMap(({ topicId, partitions }) => {
            const topic = topics.byId(topicId);
            return topic === undefined ? [] : [{ topicId, topicName: topic.name, partitions }];
          }),
        },
      })),
    };
  };
  const body: ShareGroupDescribeResponse = { throttleTimeMs: 0, groups: request.groupIds.map(describe) };
  return respondOnly(context, body);
}

/**
 * Makes a classic group a consumer group when the first member joins it with the new protocol. The other members stay in it with the
 * classic protocol.
 */
import { ErrorCode } from '@millrace/protocol/internal';
import { type ClassicGroup, type ClassicMember, type SettledGroup } from '../classic/classic-group.js';
import { groupTombstone } from '../classic/group-metadata.js';
import { GroupTurn } from '../classic/group-turn.js';
import { metadataOf, selectProtocol } from '../classic/protocol-selection.js';
import { usesConsumerProtocol } from '../classic/subscription.js';
import { joinDeadline, syncDeadline } from '../deadline-id.js';
import type { GroupEnvironment, GroupTopics } from '../group-environment.js';
import { GroupError } from '../group-error.js';
import { metadataHash } from '../modern/metadata-hash.js';
import { ConsumerGroup } from './consumer-group.js';
import { type ConsumerMember, newMember } from './consumer-member.js';
import { byTopicId, readAssignment, readSubscription } from './consumer-protocol.js';
import { currentAssignmentRecord, groupEpochRecord, memberMetadataRecord, targetEpochRecord, targetRecord } from './consumer-records.js';
import { ConsumerTurn } from './consumer-turn.js';

export function upgrade(environment: GroupEnvironment, classic: SettledGroup, now: number): ConsumerTurn {
  const { groupId } = classic;
  const turn = new ConsumerTurn(environment, new ConsumerGroup(groupId), now);
  if (classic.members.size === 0 && classic.state === 'Empty') {
    turn.include({ records: [groupTombstone(groupId)], events: [], responses: [], deadlines: [] });
  } else {
    check(environment, classic);
    turn.include({ ...dismissRequests(environment, classic, now), records: [groupTombstone(groupId)], events: [] });
    takeOver(turn, classic);
  }
  turn.raise({ type: 'classic-group-removed', groupId });
  return turn;
}

function check(environment: GroupEnvironment, classic: ClassicGroup): void {
  const { groupId, members } = classic;
  if (environment.migrationPolicy !== 'upgrade' && environment.migrationPolicy !== 'bidirectional')
    refuse(groupId, 'group.consumer.migration.policy does not allow it');
  if (!usesConsumerProtocol(classic)) refuse(groupId, `its protocol type is ${classic.protocolType}, not consumer`);
  if (members.size > environment.consumerMaxSize) refuse(groupId, 'it has more members than group.consumer.max.size allows');
}

function refuse(groupId: string, reason: string): never {
  throw new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, `Classic group ${groupId} cannot become a consumer group: ${reason}.`);
}

/** Waiting members have to join again, which they then do in the consumer group. */
function dismissRequests(environment: GroupEnvironment, classic: SettledGroup, now: number) {
  const turn = new GroupTurn(environment, classic, now);
  for (const member of turn.group.members.values()) {
    turn.completeJoin(member, { errorCode: ErrorCode.REBALANCE_IN_PROGRESS, memberId: member.memberId });
    turn.completeSync(member, { errorCode: ErrorCode.REBALANCE_IN_PROGRESS });
  }
  for (const memberId of turn.group.pendingJoin.keys()) turn.endSession(memberId);
  turn.cancelDeadline(joinDeadline(classic.groupId));
  turn.cancelDeadline(syncDeadline(classic.groupId));
  return turn.end();
}

/** The generation becomes the epoch of the group, of its target assignment and of all members. */
function takeOver(turn: ConsumerTurn, classic: ClassicGroup): void {
  const { groupId, generationId } = classic;
  const protocol = classic.protocolName ?? selectProtocol(classic);
  const members = [...classic.members.values()].map((member) =>
    fromClassic(classic, member, metadataOf(member.protocols, protocol), turn.topics),
  );
  for (const member of members) turn.write(memberMetadataRecord(groupId, member));
  turn.write(groupEpochRecord(groupId, generationId, metadataHash(turn.group.subscribedTopics(), turn.topics)));
  for (const member of members) {
    const target = new Map([...member.assigned].map(([topicId, partitions]) => [topicId, new Set(partitions.keys())]));
    turn.write(targetRecord(groupId, member.memberId, target));
  }
  turn.write(targetEpochRecord(groupId, generationId, 0));
  for (const member of members) {
    turn.write(currentAssignmentRecord(groupId, member));
    turn.renewSession(member);
  }
}

function fromClassic(
  { groupId, generationId }: ClassicGroup,
  member: ClassicMember,
  metadata: Uint8Array,
  topics: GroupTopics,
): ConsumerMember {
  const subscription = readSubscription(metadata) ?? refuse(groupId, `the subscription of member ${member.memberId} is malformed`);
  const epoch = member.earlierGeneration ?? generationId;
  const epochs = (partitions: Iterable<number>) => new Map([...partitions].map((partition) => [partition, epoch]));
  return {
    ...newMember(member.memberId),
    instanceId: member.groupInstanceId,
    rackId: subscription.rackId === '' ? null : subscription.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    topicNames: [...new Set(subscription.topics)].toSorted(),
    classic: { sessionTimeoutMs: member.sessionTimeoutMs, protocols: member.protocols },
    epoch,
    previousEpoch: epoch,
    assigned: new Map([...assignmentOf(groupId, member, topics)].map(([topicId, partitions]) => [topicId, epochs(partitions)])),
  };
}

/** Empty if the member has joined and has not got an assignment yet. */
function assignmentOf(groupId: string, { memberId, assignment }: ClassicMember, topics: GroupTopics): Map<string, Set<number>> {
  if (assignment.length === 0) return new Map();
  const { assignedPartitions, userData } =
    readAssignment(assignment) ?? refuse(groupId, `the assignment of member ${memberId} is malformed`);
  if (userData !== null && userData.length > 0) refuse(groupId, 'its assignor keeps its own data in the assignments, which would be lost');
  return byTopicId(assignedPartitions, topics);
}

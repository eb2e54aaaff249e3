/** Makes a consumer group a classic group when the last member leaves that uses the new protocol. */
import { addMember } from '../classic/members.js';
import { type ClassicMember, emptyGroup } from '../classic/classic-group.js';
import { groupRecord } from '../classic/group-metadata.js';
import { GroupTurn } from '../classic/group-turn.js';
import { countProtocols, metadataOf, selectProtocol } from '../classic/protocol-selection.js';
import { prepareRebalance } from '../classic/rebalance.js';
import { subscribedTopics } from '../classic/subscription.js';
import type { Assignment } from '../modern/assignor.js';
import type { ConsumerMember } from './consumer-member.js';
import { writeAssignment } from './consumer-protocol.js';
import type { ConsumerTurn } from './consumer-turn.js';
import { removeMembers } from './members.js';
import { MEMBER_REMOVED, memberFields, Reason } from '../group-log-events.js';

/** Removes members. If those that stay use the classic protocol, so does the group from now on. */
export function dismiss(turn: ConsumerTurn, memberIds: readonly string[], reason: string = Reason.LEFT): void {
  if (memberIds.length === 0) return;
  const leaving = new Set(memberIds);
  for (const memberId of leaving) turn.report(MEMBER_REMOVED, { reason, ...memberFields(turn.group.members.get(memberId)!) });
  const staying = [...turn.group.members.values()].filter(({ memberId }) => !leaving.has(memberId));
  if (canDowngrade(turn, staying)) downgrade(turn, staying, true);
  else {
    removeMembers(turn, memberIds);
    turn.reportRebalance(reason);
  }
}

export function canDowngrade({ environment }: ConsumerTurn, members: readonly ConsumerMember[]): boolean {
  const isAllowed = environment.migrationPolicy === 'downgrade' || environment.migrationPolicy === 'bidirectional';
  return isAllowed && members.length > 0 && members.length <= environment.maxSize && members.every(({ classic }) => classic !== null);
}

/** The epoch of the group becomes its generation. */
export function downgrade(turn: ConsumerTurn, members: readonly ConsumerMember[], needsRebalance: boolean): void {
  const { environment, group, now, topics } = turn;
  const classicTurn = new GroupTurn(environment, emptyGroup(group.groupId, now), now);
  const classic = classicTurn.group;
  classic.state = 'Stable';
  classic.generationId = group.epoch;
  for (const member of members) {
    const added = toClassic(member, needsRebalance ? member.epoch : null);
    addMember(classic, added, 'consumer');
    countProtocols(classic, added.protocols, 1);
    classicTurn.renewSession(added.memberId, added.sessionTimeoutMs);
  }
  classic.protocolName = selectProtocol(classic);
  classic.subscribedTopics = subscribedTopics(classic);
  for (const member of classic.members.values()) {
    // Apache Kafka always writes the target. If the group changes back before the rebalance is over, a partition would have two owners.
    const assigned = needsRebalance
      ? partitionsOf(group.members.get(member.memberId)!)
      : (group.targets.get(member.memberId) ?? new Map<string, ReadonlySet<number>>());
    member.assignment = writeAssignment(assigned, metadataOf(member.protocols, classic.protocolName), topics);
  }
  classicTurn.write(...group.tombstones(), groupRecord(classic));
  if (needsRebalance) prepareRebalance(classicTurn, 'the last member with the consumer protocol is gone');
  for (const memberId of group.members.keys()) turn.cancelDeadlines(memberId);
  turn.include(classicTurn.end());
}

/** What the member has, including what it still has to give up. */
function partitionsOf({ assigned, pendingRevocation }: ConsumerMember): Assignment {
  const partitions = new Map<string, Set<number>>();
  for (const [topicId, epochs] of [...assigned, ...pendingRevocation])
    partitions.set(topicId, new Set([...(partitions.get(topicId) ?? []), ...epochs.keys()]));
  return partitions;
}

function toClassic(member: ConsumerMember, earlierGeneration: number | null): ClassicMember {
  const { memberId, instanceId, clientId, clientHost, rebalanceTimeoutMs, classic } = member;
  return {
    memberId,
    groupInstanceId: instanceId,
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    sessionTimeoutMs: classic?.sessionTimeoutMs ?? 0,
    protocols: classic?.protocols ?? [],
    assignment: new Uint8Array(0),
    isNew: false,
    earlierGeneration,
    awaitingJoin: null,
    awaitingSync: null,
  };
}

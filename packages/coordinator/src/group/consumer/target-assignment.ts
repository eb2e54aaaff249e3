/** Computes the target assignment of a consumer group when its epoch is ahead of the last one. */
import type { Assignment, Assignor, AssignorMember } from '../modern/assignor.js';
import { rangeAssignor } from '../modern/range-assignor.js';
import { uniformAssignor } from '../modern/uniform-assignor.js';
import type { ConsumerMember } from './consumer-member.js';
import { targetEpochRecord, targetRecord } from './consumer-records.js';
import type { ConsumerTurn } from './consumer-turn.js';

const assignors: ReadonlyMap<string, Assignor> = new Map([uniformAssignor, rangeAssignor].map((assignor) => [assignor.name, assignor]));

/** `group.consumer.assignors` may also name classes of Java, which are ignored. */
export function supportedAssignors(configured: readonly string[]): string[] {
  return configured.map((name) => classNames.get(name) ?? name).filter((name) => assignors.has(name));
}

const classNames: ReadonlyMap<string, string> = new Map([
  ['org.apache.kafka.coordinator.group.assignor.UniformAssignor', 'uniform'],
  ['org.apache.kafka.coordinator.group.assignor.RangeAssignor', 'range'],
]);

const nothing: Assignment = new Map();

/** Writes a new target if the epoch requires one and `consumer.assignment.interval.ms` has passed. Otherwise the last target stays. */
export function updateTarget(turn: ConsumerTurn): void {
  const { group, now, monotonicMs, settings } = turn;
  if (group.assignmentEpoch >= group.epoch) return;
  const intervalMs = settings.int('consumer.assignment.interval.ms');
  if (monotonicMs < group.assignedMs + intervalMs) return;
  const assignor = assignors.get(assignorOf(turn)) ?? uniformAssignor;
  const targets = assignor.assign(assignorMembers(turn), turn.topics);
  for (const memberId of group.members.keys()) {
    const target = targets.get(memberId) ?? nothing;
    if (!sameTarget(group.targets.get(memberId), target)) turn.write(targetRecord(group.groupId, memberId, target));
  }
  turn.write(targetEpochRecord(group.groupId, group.epoch, now));
  turn.raise({ type: 'target-assigned', groupId: group.groupId, atMs: monotonicMs });
}

/** The name of the assignor that most members ask for, or the default one. */
export function assignorOf({ group, environment }: Pick<ConsumerTurn, 'group' | 'environment'>): string {
  const votes = new Map<string, number>();
  for (const { serverAssignor } of group.members.values()) {
    if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1);
  }
  let preferred: string | null = null;
  for (const [name, voters] of votes) if (preferred === null || voters > (votes.get(preferred) ?? 0)) preferred = name;
  return preferred ?? environment.consumerAssignors[0] ?? uniformAssignor.name;
}

function assignorMembers(turn: ConsumerTurn): Map<string, AssignorMember> {
  const members = new Map<string, AssignorMember>();
  // Most members have the same subscription. Assignors then compare sets by identity.
  const known = new Map<string, ReadonlySet<string>>();
  for (const member of turn.group.members.values()) {
    const key = `${member.topicRegex ?? ''}\n${member.topicNames.join()}`;
    let topicIds = known.get(key);
    if (topicIds === undefined) known.set(key, (topicIds = subscribedTopicIds(turn, member)));
    const { memberId, instanceId } = member;
    members.set(memberId, { instanceId, topicIds, assigned: turn.group.targets.get(memberId) ?? nothing });
  }
  return members;
}

/** The IDs of the existing topics that the member subscribes to, by name or by regular expression. */
export function subscribedTopicIds({ group, topics }: ConsumerTurn, { topicNames, topicRegex }: ConsumerMember): Set<string> {
  const matched = topicRegex === null ? [] : (group.regexes.get(topicRegex)?.topics ?? []);
  const ids = new Set<string>();
  for (const name of [...topicNames, ...matched]) {
    const topic = topics.byName(name);
    if (topic !== undefined) ids.add(topic.id);
  }
  return ids;
}

function sameTarget(a: Assignment | undefined, b: Assignment): boolean {
  if (a?.size !== b.size) return false;
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId);
    if (others?.size !== partitions.size) return false;
    for (const partition of partitions) if (!others.has(partition)) return false;
  }
  return true;
}

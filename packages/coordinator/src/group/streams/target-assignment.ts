/** Computes the target assignment of a streams group when its epoch is ahead of the last one. */
import type { KeyValue } from './streams-member.js';
import { targetEpochRecord, targetRecord } from './streams-records.js';
import type { StreamsTurn } from './streams-turn.js';
import { assignTasks } from './sticky-assignor.js';
import { noTasks, sameTasks } from './tasks.js';
import { type ConfiguredTopology, type Status, StatusCode } from './topology.js';

const STANDBY_REPLICAS = 'num.standby.replicas';
export const RACK_AWARE_TAGS = 'rack.aware.assignment.tags';

/** The settings that change the assignment, as the log has them. */
export function assignmentSettings({ settings }: StreamsTurn): KeyValue[] {
  const tags = settings.list('streams.rack.aware.assignment.tags').join();
  const standbyReplicas = { key: STANDBY_REPLICAS, value: String(settings.int('streams.num.standby.replicas')) };
  return tags === '' ? [standbyReplicas] : [standbyReplicas, { key: RACK_AWARE_TAGS, value: tags }];
}

/** Writes a new target if the epoch requires one. Returns why it must wait, or null. */
export function updateTarget(turn: StreamsTurn, { problem, subtopologies }: ConfiguredTopology): Status | null {
  const { group, now, monotonicMs, settings } = turn;
  if (group.live.isDelayed) return delayed('initial rebalance delay');
  if (group.assignmentEpoch >= group.epoch) return null;
  const intervalMs = settings.int('streams.assignment.interval.ms');
  if (monotonicMs < group.assignedMs + intervalMs) return delayed('assignment interval');
  const standbyReplicas = Number(group.assignmentSettings.find(({ key }) => key === STANDBY_REPLICAS)?.value ?? 0);
  const members = new Map(group.members);
  const targets =
    problem === null ? assignTasks(members, subtopologies, group.live.taskOffsets, standbyReplicas) : new Map<string, never>();
  for (const memberId of members.keys()) {
    const target = targets.get(memberId) ?? noTasks;
    if (!sameTasks(group.targets.get(memberId), target)) turn.write(targetRecord(group.groupId, memberId, target));
  }
  turn.write(targetEpochRecord(group.groupId, group.epoch, now));
  turn.raise({ type: 'target-assigned', groupId: group.groupId, atMs: monotonicMs });
  return null;
}

function delayed(setting: string): Status {
  return { statusCode: StatusCode.ASSIGNMENT_DELAYED, statusDetail: `Assignment delayed due to the configured ${setting}.` };
}

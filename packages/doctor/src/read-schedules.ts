/** Finds the schedule topics that no scheduler reads. The group of a scheduler has the name of its schedule topic. */
import type { Admin } from '@millrace/admin';
import { isScheduleTopic, targetOf } from '@millrace/config/schedule-topics';
import type { Timers } from '@millrace/platform';
import { type ClusterFacts, incomplete, isUp } from '@millrace/rules';
import { within } from './limited-calls.js';
import type { ClusterReading } from './read-cluster.js';

export type Schedules = Required<Pick<ClusterFacts, 'unreadSchedules' | 'gaps'>>;

const NO_SCHEDULES: Schedules = { unreadSchedules: [], gaps: [] };

export async function readSchedules(admin: Admin, reading: ClusterReading, timers: Timers, patienceMs: number): Promise<Schedules> {
  const { brokers, partitions, quorum, gaps } = reading;
  const running = new Set(brokers.filter(isUp).map(({ nodeId }) => nodeId));
  const hasLeader = ({ leader }: (typeof partitions)[number]): boolean => running.has(leader?.nodeId ?? -1);
  const schedules = partitions.filter((one) => isScheduleTopic(one.topic) && one.partition === 0 && hasLeader(one));
  // The list of groups would be late or silently incomplete. Each of these causes has a finding of its own.
  const mayMissGroups =
    quorum instanceof Error ||
    brokers.some(({ failure }) => failure !== null) ||
    partitions.some((one) => one.topic === '__consumer_offsets' && !hasLeader(one)) ||
    gaps.some(({ check }) => check === 'permissions');
  if (schedules.length === 0 || mayMissGroups) return NO_SCHEDULES;
  try {
    const specs = schedules.map(({ topic }) => ({ topic, partition: 0, at: 'latest' as const }));
    const [groups, ends] = await within(timers, patienceMs, (signal) =>
      Promise.all([admin.listGroups({ signal }), admin.listOffsets(specs, { signal })]),
    );
    const active = new Set(groups.filter(({ state }) => state !== 'Empty' && state !== 'Dead').map(({ groupId }) => groupId));
    // A scheduler that has stopped may have read all requests, and still have pending records in its changelog.
    const unread = ends.filter(({ topic, offset }) => offset > 0 && !active.has(topic));
    return { unreadSchedules: unread.map(({ topic }) => ({ topic, target: targetOf(topic) })), gaps: [] };
  } catch (error) {
    return { unreadSchedules: [], gaps: [incomplete('schedulers', error)] };
  }
}

/** Deletes expired offsets, and groups that have none left (KIP-211). */
import type { CoordinatorLogEvent } from '../../coordinator-core.js';
import type { CoordinatorRecord } from '../../records.js';
import type { ClassicGroup } from '../classic/classic-group.js';
import { groupTombstone } from '../classic/group-metadata.js';
import { isSubscribed, usesConsumerProtocol } from '../classic/subscription.js';
import type { Decision, GroupEvent } from '../decision.js';
import type { GroupConfig } from '../group-config.js';
import type { Groups } from '../groups.js';
import type { LoggedGroup } from '../logged-group.js';
import type { CommittedOffset, OffsetStore } from './offset-store.js';
import { offsetTombstone } from './offset-records.js';
import { withLogEvents } from '../group-log-events.js';

/** What an offset and a group without members take on the heap, besides their strings. */
const OFFSET_BYTES = 200;
const GROUP_BYTES = 500;

/** `retainedSince` returns when the retention of an offset starts; it is null if nothing may expire. */
interface Retention {
  readonly isInUse: (topic: string) => boolean;
  readonly retainedSince: ((offset: CommittedOffset) => number) | null;
  /** The group has members, so it has left the topics that are not in use. Their offsets would keep lag alerts firing. */
  readonly isLive: boolean;
}

/** `idle`: the offset stays, unless the broker needs its memory. */
type Fate = 'kept' | 'idle' | 'expired';

export function expireOffsets(config: GroupConfig, groups: Groups, now: number, evictUntilMs: number): Decision {
  const records: CoordinatorRecord[] = [];
  const events: GroupEvent[] = [];
  const logEvents: CoordinatorLogEvent[] = [];
  /** @param removeGroup runs if the group has no offsets left, pending ones included */
  const expire = (groupId: string, retention: Retention, removeGroup: () => void): void => {
    const first = records.length;
    let hasOffsets = groups.offsets.pendingOf(groupId).length > 0;
    let reason = retention.isLive ? 'the group no longer reads their topics' : 'offsets.retention.minutes';
    forEachOffset(config, groups.offsets, groupId, retention, now, (topic, partition, fate, sinceMs) => {
      const isEvicted = fate === 'idle' && sinceMs <= evictUntilMs;
      if (isEvicted) reason = 'millrace.idle.offsets.max.bytes';
      if (isEvicted || fate === 'expired') records.push(offsetTombstone(groupId, topic, partition));
      else hasOffsets = true;
    });
    const offsets = records.length - first;
    if (!hasOffsets) removeGroup();
    const fields = { groupId, offsets, isGroupDeleted: first + offsets < records.length, reason };
    if (records.length > first) logEvents.push({ message: 'offsets expired', fields });
  };
  for (const group of groups.classicGroups())
    expire(group.groupId, classicRetention(group), () => {
      if (group.state !== 'Empty') return;
      records.push(groupTombstone(group.groupId));
      events.push({ type: 'classic-group-removed', groupId: group.groupId });
    });
  for (const group of groups.loggedGroups())
    if (group.type !== 'share')
      expire(group.groupId, loggedRetention(group), () => {
        if (!group.hasMembers) records.push(...group.tombstones());
      });
  return { records, events, responses: [], deadlines: [], ...withLogEvents(logEvents) };
}

export function idleOffsets(config: GroupConfig, groups: Groups, now: number, report: (idleSinceMs: number, bytes: number) => void): void {
  const measure = (groupId: string, retention: Retention): void => {
    let latestMs = -Infinity;
    forEachOffset(config, groups.offsets, groupId, retention, now, (topic, _partition, fate, sinceMs, { metadata }) => {
      if (fate !== 'idle') return;
      report(sinceMs, OFFSET_BYTES + topic.length + metadata.length);
      latestMs = Math.max(latestMs, sinceMs);
    });
    // The group is freed with its last offset.
    if (latestMs > -Infinity) report(latestMs, GROUP_BYTES + groupId.length);
  };
  for (const group of groups.classicGroups()) measure(group.groupId, classicRetention(group));
  for (const group of groups.loggedGroups()) if (group.type !== 'share') measure(group.groupId, loggedRetention(group));
}

function forEachOffset(
  config: GroupConfig,
  offsets: OffsetStore,
  groupId: string,
  { isInUse, retainedSince, isLive }: Retention,
  now: number,
  visit: (topic: string, partition: number, fate: Fate, sinceMs: number, offset: CommittedOffset) => void,
): void {
  for (const [topic, partitions] of offsets.of(groupId) ?? []) {
    const since = isInUse(topic) ? null : retainedSince;
    for (const [partition, offset] of partitions) {
      const sinceMs = since?.(offset) ?? now;
      const fate = since === null ? 'kept' : fateOf(config, offset, now - sinceMs, isLive, now);
      visit(topic, partition, fate !== 'kept' && offsets.hasPending(groupId, topic, partition) ? 'kept' : fate, sinceMs, offset);
    }
  }
}

function fateOf(config: GroupConfig, { expireTimestampMs }: CommittedOffset, idleMs: number, isLive: boolean, now: number): Fate {
  if (expireTimestampMs !== -1) return now >= expireTimestampMs ? 'expired' : 'kept';
  if (idleMs >= config.offsetsRetentionMs) return 'expired';
  if (idleMs < config.offsetsMinRetentionMs) return 'kept';
  return isLive ? 'expired' : 'idle';
}

function classicRetention(group: ClassicGroup): Retention {
  return { isInUse: (topic) => isSubscribed(group, topic), retainedSince: retentionStart(group), isLive: group.state !== 'Empty' };
}

function loggedRetention(group: LoggedGroup): Retention {
  // A member that has just returned with a pattern has not left any topic.
  const retainedSince = group.hasUnresolvedPattern === true ? null : sinceCommit;
  return { isInUse: (topic) => group.isSubscribed(topic), retainedSince, isLive: group.hasMembers };
}

/**
 * Returns when the retention of an offset starts: when the group became empty, or at the commit for a simple group and for a topic
 * that a stable group no longer reads. Null if nothing may expire.
 */
function retentionStart(group: ClassicGroup): ((offset: CommittedOffset) => number) | null {
  if (group.protocolType === null) return sinceCommit;
  if (group.state === 'Empty') return group.stateTimestampMs === -1 ? sinceCommit : () => group.stateTimestampMs;
  return usesConsumerProtocol(group) && group.subscribedTopics !== null && group.state === 'Stable' ? sinceCommit : null;
}

function sinceCommit(offset: CommittedOffset): number {
  return offset.commitTimestampMs;
}

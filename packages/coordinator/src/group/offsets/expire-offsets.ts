/** Deletes expired offsets, and groups that have none left (KIP-211). */
import type { CoordinatorLogEvent } from '../../coordinator-core.js';
import type { CoordinatorRecord } from '../../records.js';
import type { ClassicGroup } from '../classic/classic-group.js';
import { groupTombstone } from '../classic/group-metadata.js';
import { isSubscribed, usesConsumerProtocol } from '../classic/subscription.js';
import type { Decision, GroupEvent } from '../decision.js';
import type { GroupConfig } from '../group-config.js';
import type { Groups } from '../groups.js';
import type { CommittedOffset, OffsetStore } from './offset-store.js';
import { offsetTombstone } from './offset-records.js';
import { withLogEvents } from '../group-log-events.js';

export function expireOffsets(config: GroupConfig, groups: Groups, now: number): Decision {
  const records: CoordinatorRecord[] = [];
  const events: GroupEvent[] = [];
  const logEvents: CoordinatorLogEvent[] = [];
  for (const group of groups.classicGroups()) {
    const first = records.length;
    const policy = { isInUse: (topic: string) => isSubscribed(group, topic), retainedSince: retentionStart(group) };
    const hasNoOffsets = expireOffsetsOf(config, groups.offsets, group.groupId, policy, now, records);
    if (hasNoOffsets && group.state === 'Empty') {
      records.push(groupTombstone(group.groupId));
      events.push({ type: 'classic-group-removed', groupId: group.groupId });
    }
    logEvents.push(...expiryEvents(group.groupId, records.slice(first)));
  }
  for (const group of groups.loggedGroups()) {
    if (group.type === 'share') continue;
    const [{ groupId }, first] = [group, records.length];
    const policy = { isInUse: (topic: string) => group.isSubscribed(topic), retainedSince: sinceCommit };
    const hasNoOffsets = expireOffsetsOf(config, groups.offsets, groupId, policy, now, records);
    if (hasNoOffsets && !group.hasMembers) records.push(...group.tombstones());
    logEvents.push(...expiryEvents(groupId, records.slice(first)));
  }
  return { records, events, responses: [], deadlines: [], ...withLogEvents(logEvents) };
}

/** @param records of one group */
function expiryEvents(groupId: string, records: readonly CoordinatorRecord[]): CoordinatorLogEvent[] {
  const offsets = records.filter(({ type }) => type === 'offset-commit').length;
  const fields = { groupId, offsets, isGroupDeleted: offsets < records.length, reason: 'offsets.retention.minutes' };
  return records.length === 0 ? [] : [{ message: 'offsets expired', fields }];
}

/** `retainedSince` returns when the retention of an offset starts; it is null if nothing may expire. */
interface Retention {
  readonly isInUse: (topic: string) => boolean;
  readonly retainedSince: ((offset: CommittedOffset) => number) | null;
}

/** Returns whether the group has no offsets left, pending ones included. */
function expireOffsetsOf(
  config: GroupConfig,
  offsets: OffsetStore,
  groupId: string,
  { isInUse, retainedSince }: Retention,
  now: number,
  records: CoordinatorRecord[],
): boolean {
  const committed = offsets.of(groupId);
  let hasNoOffsets = offsets.pendingOf(groupId).length === 0;
  if (committed === undefined) return hasNoOffsets;
  if (retainedSince === null) return false;
  for (const [topic, partitions] of committed) {
    for (const [partition, offset] of partitions) {
      if (!isInUse(topic) && isExpired(config, offset, retainedSince, now) && !offsets.hasPending(groupId, topic, partition)) {
        records.push(offsetTombstone(groupId, topic, partition));
      } else {
        hasNoOffsets = false;
      }
    }
  }
  return hasNoOffsets;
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

function isExpired(config: GroupConfig, offset: CommittedOffset, since: (offset: CommittedOffset) => number, now: number): boolean {
  if (offset.expireTimestampMs !== -1) return now >= offset.expireTimestampMs;
  return now - since(offset) >= config.offsetsRetentionMs;
}

/** Gives consumer groups and share groups their positions. A group that has read further since an earlier restore keeps its own. */
import { partitionKey, type TopicPartition } from '@millrace/network-client';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { named } from '@millrace/rules';
import { ToolError } from '../../cli/tool.js';
import { NOT_STARTED, type Position, type SavedShareGroup } from './manifest.js';
import { OffsetMap } from './offset-map.js';
import type { Target } from './restore-partition.js';
import { shareOffsetsOf } from './save-share-groups.js';
import type { Transfer } from './transfer.js';

type Offset = TopicPartition & { readonly offset: number };

/** Brokers before 2.6 list no state. They still refuse the positions of a group that has members. */
const statesWithoutMembers = /^(?:Empty|Dead|)$/i;

/**
 * Members would get the records as they are written, before their group has its positions.
 * @param unwritten the partitions to which this run writes
 * @throws ToolError
 */
export async function requireStoppedReaders(
  { admin }: Transfer,
  unwritten: readonly Target[],
  positions: readonly Omit<Position, 'metadata'>[],
): Promise<void> {
  const topics = new Set(unwritten.map(({ file }) => file.topic));
  const readers = new Set(positions.filter(({ topic }) => topics.has(topic)).map(({ group }) => group));
  if (readers.size === 0) return;
  const active = (await admin.listGroups()).filter(({ groupId, state }) => readers.has(groupId) && !statesWithoutMembers.test(state));
  if (active.length === 0) return;
  throw new ToolError(
    `These groups have members, which would repeat finished work: ${named(active.map(({ groupId }) => groupId))}. Stop the members, and run the command again. A group that does not read the restored topics can be left out with --groups.`,
  );
}

/** Returns the number of groups. */
export async function commitPositions({ admin }: Transfer, targets: readonly Target[], saved: readonly Position[]): Promise<number> {
  const positions = translated(targets, saved);
  const groups = new Set(positions.map(({ group }) => group));
  await mapConcurrently(groups, async (name) => {
    const own = positions.filter(({ group }) => group === name);
    const newer = aheadOf(own, await admin.listConsumerGroupOffsets(name));
    if (newer.length === 0) return;
    await admin.alterConsumerGroupOffsets(name, newer).catch((error: Error) => {
      throw positionsError(name, error);
    });
  });
  return groups.size;
}

/** Returns the groups that read a restored topic, with their new positions. */
export async function restoreShareGroups(
  transfer: Transfer,
  targets: readonly Target[],
  saved: readonly SavedShareGroup[],
): Promise<SavedShareGroup[]> {
  const ends = new Map(targets.map(({ topic, partition, end }) => [partitionKey(topic, partition), end]));
  const groups = saved.flatMap((group) => {
    const positions = translated(targets, group.positions).map((one) => {
      // The backup has counted offsets, and some of them had no job.
      const jobs = ends.get(partitionKey(one.topic, one.partition))! - Math.max(0, one.offset);
      return { ...one, finished: Math.min(one.finished, jobs) };
    });
    return positions.length === 0 ? [] : [{ ...group, positions }];
  });
  await mapConcurrently(groups, async (group) => {
    await startShareGroup(transfer, group);
    await applyGroupSettings(transfer, group);
  });
  return groups;
}

async function startShareGroup(transfer: Transfer, { group, positions }: SavedShareGroup): Promise<void> {
  const current = (await shareOffsetsOf(transfer, group)).map((one) => ({ ...one, offset: one.startOffset ?? NOT_STARTED }));
  const newer = aheadOf(positions, current).map(({ topic, partition, offset }) => ({ topic, partition, offset }));
  if (newer.length === 0) return;
  await transfer.admin.alterShareGroupOffsets(group, newer).catch((error: Error) => {
    throw positionsError(group, error);
  });
}

/** A group keeps the values that it has set in this cluster, as an existing topic does. */
async function applyGroupSettings({ admin }: Transfer, { group, configs }: SavedShareGroup): Promise<void> {
  const saved = Object.entries(configs ?? {});
  if (saved.length === 0) return;
  const resource = { type: 'group', name: group } as const;
  try {
    const { error, configs: current } = (await admin.describeConfigs([resource]))[0]!;
    if (error !== null) throw error;
    const own = new Set(current.filter(({ source }) => source === 'DYNAMIC_GROUP_CONFIG').map(({ name }) => name));
    const changes = saved.filter(([name]) => !own.has(name)).map(([name, value]) => ({ name, value }));
    if (changes.length > 0) await admin.alterConfigs([{ ...resource, changes }]);
  } catch (error) {
    const advice = isDenied(error as Error)
      ? 'Allow this user AlterConfigs for the group'
      : `Set a value that this cluster accepts with \`millrace configs --alter --group ${group} --add-config\``;
    const settings = saved.map(([name, value]) => `${name}=${value}`).join(', ');
    throw new ToolError(
      `The records are restored, but not the settings of share group ${group} (${settings}): ${(error as Error).message} ${advice}, and run the command again.`,
    );
  }
}

/** Leaves out the positions in topics that are not restored. */
function translated<Of extends Offset>(targets: readonly Target[], saved: readonly Of[]): Of[] {
  return targets.flatMap(({ file, base, topic, shifted }) => {
    const offsets = new OffsetMap(file, base);
    const own = saved.filter((one) => one.partition === file.partition && one.topic === file.topic);
    return own.map((one) => ({ ...one, topic, offset: one.offset === NOT_STARTED ? NOT_STARTED : shifted(offsets.from(one.offset)) }));
  });
}

function aheadOf<Of extends Offset>(positions: readonly Of[], current: readonly Offset[]): Of[] {
  const offsets = new Map(current.map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]));
  return positions.filter(({ topic, partition, offset }) => offset > (offsets.get(partitionKey(topic, partition)) ?? NOT_STARTED));
}

function positionsError(group: string, error: Error): ToolError {
  const advice = isDenied(error) ? 'Allow this user Read for the group and its topics' : 'Stop its members';
  return new ToolError(
    `The records are restored, but not the positions of group ${group}: ${error.message} ${advice} or leave it out with --groups, and run the command again.`,
  );
}

function isDenied({ name }: Error): boolean {
  return name.endsWith('_AUTHORIZATION_FAILED');
}

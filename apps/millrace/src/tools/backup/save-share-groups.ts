/**
 * Reads where share groups are. A backup has one offset for each partition, that of the oldest unfinished job, because only brokers may read
 * which later jobs are finished.
 */
import type { ShareGroupOffset } from '@millrace/admin';
import { partitionKey, type TopicPartition } from '@millrace/network-client';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { firstUnfinished } from '@millrace/rules/reset-plan';
import { ToolError } from '../../cli/tool.js';
import { NOT_STARTED, type SavedShareGroup, type SharePosition } from './manifest.js';
import { offsetsAt, type Transfer } from './transfer.js';

/** The offsets of each group in the saved partitions. */
export type ShareStarts = ReadonlyMap<string, readonly ShareGroupOffset[]>;

const TIMEOUT_MS = 60_000;

/** Call it before the end offsets are read, so that the backup has the results and the dead letters of all earlier jobs. */
export async function readShareStarts(
  transfer: Transfer,
  groups: readonly string[],
  partitions: readonly TopicPartition[],
): Promise<ShareStarts> {
  if (groups.length === 0) return new Map();
  // A job that arrives after the lag was read must not count as finished, so the ends come first.
  const ends = await highWatermarks(transfer, partitions);
  const startsOf = async (group: string): Promise<[string, ShareGroupOffset[]]> => {
    const saved = (await shareOffsetsOf(transfer, group)).filter((one) => ends.has(keyOf(one)));
    const startOf = ({ startOffset: offset, lag }: ShareGroupOffset, end: number): number | null =>
      offset === null ? null : firstUnfinished({ offset, lag }, end);
    return [group, saved.map((one) => ({ ...one, startOffset: startOf(one, ends.get(keyOf(one))!) }))];
  };
  return new Map((await mapConcurrently(groups, startsOf)).filter(([, offsets]) => offsets.length > 0));
}

/** Call it after the cut, so that it counts every job that was finished by then. @param ends those of the cut, in the order of the partitions */
export async function savedShareGroups(
  transfer: Transfer,
  starts: ShareStarts,
  partitions: readonly TopicPartition[],
  ends: readonly number[],
): Promise<SavedShareGroup[]> {
  if (starts.size === 0) return [];
  const cut = new Map(partitions.map((one, index) => [keyOf(one), ends[index]!]));
  const groups = await mapConcurrently(starts.keys(), async (group) => {
    const [offsets, settings] = await Promise.all([shareOffsetsOf(transfer, group), settingsOf(transfer, group)]);
    return { group, current: new Map(offsets.map((one) => [keyOf(one), one])), ...settings };
  });
  const latest = await highWatermarks(transfer, partitions);
  return groups.map(({ group, current, configs, startsAtFirst }) => {
    const positionOf = ({ topic, partition, startOffset }: ShareGroupOffset): SharePosition => {
      const key = partitionKey(topic, partition);
      const now = current.get(key);
      const from = startOffset ?? 0;
      const finished = now?.startOffset === null ? 0 : Math.min(cut.get(key)!, latest.get(key)! - (now?.lag ?? 0)) - from;
      // Another cluster could start the group at the end by default, and skip the jobs that wait.
      return { topic, partition, offset: startOffset ?? (startsAtFirst ? 0 : NOT_STARTED), finished: Math.max(0, finished) };
    };
    return { group, configs, positions: starts.get(group)!.map(positionOf) };
  });
}

/** A run replaces the positions in its own topics. Those in the topics of earlier runs stay, as their records do. */
export function mergeShareGroups(
  earlier: readonly SavedShareGroup[],
  current: readonly SavedShareGroup[],
  currentTopics: ReadonlySet<string>,
): SavedShareGroup[] {
  const merged = new Map(current.map((saved) => [saved.group, saved]));
  for (const saved of earlier) {
    const kept = saved.positions.filter(({ topic }) => !currentTopics.has(topic));
    const newer = merged.get(saved.group);
    if (kept.length > 0) merged.set(saved.group, { ...(newer ?? saved), positions: [...kept, ...(newer?.positions ?? [])] });
  }
  return [...merged.values()];
}

/** Empty if the group does not exist. @throws ToolError */
export async function shareOffsetsOf({ admin, client }: Transfer, group: string): Promise<ShareGroupOffset[]> {
  try {
    // The admin client does not retry the error of one partition, such as that of a share coordinator which is loading.
    return await client.retry(`Reading the offsets of share group ${group}`, TIMEOUT_MS, () => admin.listShareGroupOffsets(group));
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    if (error.code === ErrorCode.GROUP_ID_NOT_FOUND) return [];
    throw new ToolError(`Cannot read the offsets of share group ${group}: ${error.message} To leave the group out, use --groups.`);
  }
}

/** A user who may not read the settings still gets a backup of the records and the positions. */
async function settingsOf({ admin }: Transfer, group: string): Promise<Pick<SavedShareGroup, 'configs'> & { startsAtFirst: boolean }> {
  const { error, configs } = (await admin.describeConfigs([{ type: 'group', name: group }]))[0]!;
  if (error?.code === ErrorCode.GROUP_AUTHORIZATION_FAILED) return { configs: null, startsAtFirst: false };
  if (error !== null) throw new ToolError(`Cannot read the settings of share group ${group}: ${error.message}`);
  const own = configs.filter(({ source }) => source === 'DYNAMIC_GROUP_CONFIG');
  return {
    configs: Object.fromEntries(own.map(({ name, value }) => [name, value ?? ''])),
    startsAtFirst: configs.some(({ name, value }) => name === 'share.auto.offset.reset' && value === 'earliest'),
  };
}

async function highWatermarks(transfer: Transfer, partitions: readonly TopicPartition[]): Promise<Map<string, number>> {
  const ends = await offsetsAt(transfer, partitions, 'latest', false);
  return new Map(partitions.map((one, index) => [keyOf(one), ends[index]!]));
}

function keyOf({ topic, partition }: TopicPartition): string {
  return partitionKey(topic, partition);
}

/** Decides the settings of the new topics of a restore. Before it creates anything, it refuses records that the cluster would not keep. */
import type { TopicDescription } from '@millrace/admin';
import { ErrorCode } from '@millrace/protocol/internal';
import { ToolError } from '../../cli/tool.js';
import { describeEachConfig } from '../batches.js';
import type { Position, SavedTopic } from './manifest.js';
import { savedBatches, type PartitionFile } from './partition-file.js';
import type { Target } from './restore-partition.js';
import { lifetimeMs, retentionOverrides, settingsOf, topicDefaults, type Settings } from './retention.js';
import { requireAll, type Transfer } from './transfer.js';

export interface PlannedTopic extends SavedTopic {
  /** Null if the restore has to create the topic. */
  readonly existing: TopicDescription | null;
}

/**
 * @param topics with their new names, and with the settings of `--config`
 * @param given the settings of `--config`
 * @throws ToolError that names the flag with which the restore continues
 */
export async function planTopics(
  transfer: Transfer,
  topics: readonly SavedTopic[],
  targets: readonly Target[],
  positions: readonly Position[],
  given: Settings,
): Promise<PlannedTopic[]> {
  const { admin, client, io, platform } = transfer;
  const described = await admin.describeTopics(topics.map(({ topic }) => topic));
  const found = described.filter(({ error }) => error?.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  const existing = new Map(requireAll(found, ({ topic }) => `describe ${topic}`).map((one) => [one.topic, one]));
  const current = new Map<string, Settings>();
  await describeEachConfig(admin, 'topic', [...existing.keys()], ({ name, configs }) => current.set(name, settingsOf(configs)));
  const firstNew = topics.find(({ topic }) => !existing.has(topic));
  const defaults = firstNew === undefined ? {} : await topicDefaults(client, firstNew.topic);

  const refused: PlannedTopic[] = [];
  const planned = topics.map((saved) => {
    const configs = { ...retentionOverrides(saved.retention ?? {}, defaults), ...saved.configs };
    const topic = { ...saved, configs, existing: existing.get(saved.topic) ?? null };
    const settings = current.get(topic.topic) ?? { ...defaults, ...configs };
    const files = targets.flatMap((target) => (target.topic === topic.topic && target.file.saved.records > 0 ? target.file : []));
    if (topic.existing === null && files.length > 0 && settings['message.timestamp.type'] === 'LogAppendTime') requireOwnTimestamps(topic);
    const keptMs = lifetimeMs(settings);
    // An existing topic ignores `--config`, so a longer retention there does not accept the loss.
    if (keptMs === Infinity || ('retention.ms' in given && lifetimeMs({ ...settings, ...given }) <= keptMs)) return topic;
    const keepsAsMuch = saved.retention !== undefined && keptMs >= lifetimeMs(saved.retention);
    const expired = expiredRecords(files, keepsAsMuch ? positions : null, platform.clock.now() - keptMs);
    if (expired === null) return topic;
    io.err(`${topic.topic} has retention.ms=${keptMs}, which would delete ${expired}.`);
    refused.push(topic);
    return topic;
  });
  if (refused.length > 0) throw retentionError(refused);
  return planned;
}

/** A topic with its own `message.timestamp.type` gets that after its records. */
function requireOwnTimestamps({ topic, configs }: SavedTopic): void {
  if ('message.timestamp.type' in configs) return;
  throw new ToolError(
    `${topic} would replace the timestamps of the backup, because the brokers use LogAppendTime. Add --config message.timestamp.type=LogAppendTime, which the topic gets after its records.`,
  );
}

/**
 * Describes records from before `limitMs` that matter, or returns null.
 * @param positions null if all records matter. Otherwise the original would have deleted them too, as it does all the time in a busy topic.
 */
function expiredRecords(files: readonly PartitionFile[], positions: readonly Position[] | null, limitMs: number): string | null {
  const readers = positions?.filter(({ topic }) => topic === files[0]?.topic) ?? [];
  const groups = [...new Set(readers.map(({ group }) => group))];
  let keepsAny = false;
  for (const file of files) {
    const offsets = new Map(readers.filter(({ partition }) => partition === file.partition).map(({ group, offset }) => [group, offset]));
    const [slowest] = groups.map((group) => ({ group, offset: offsets.get(group) ?? 0 })).toSorted((a, b) => a.offset - b.offset);
    for (const batch of savedBatches(file))
      for (const { offset, timestamp } of batch) {
        // A record without a timestamp gets the time of the restore.
        if (timestamp < 0 || timestamp >= limitMs) keepsAny = true;
        else if (positions === null) return `records from ${new Date(timestamp).toISOString()}`;
        else if (slowest !== undefined && offset >= slowest.offset) return `records that group ${slowest.group} has not read`;
      }
  }
  return keepsAny || files.length === 0 ? null : 'all its records';
}

function retentionError(refused: readonly PlannedTopic[]): ToolError {
  const existing = refused.find((topic) => topic.existing !== null);
  const advice = [
    ...(refused.some((topic) => topic.existing === null) ? ['To keep the records of new topics, add --config retention.ms=-1.'] : []),
    ...(existing === undefined
      ? []
      : [`To keep those of an existing topic, first run \`millrace topics alter ${existing.topic} --config retention.ms=-1\`.`]),
    'To let records expire, restore their topic separately with --include, and repeat its retention.ms in --config.',
  ];
  return new ToolError(`Nothing was restored. ${advice.join(' ')}`);
}

/** Decides the settings of the new topics of a restore. Before it creates anything, it refuses records that the cluster would not keep. */
import type { TopicDescription } from '@millrace/admin';
import { ErrorCode, type RecordView } from '@millrace/protocol/internal';
import { ToolError } from '../../cli/tool.js';
import { describeEachConfig } from '../batches.js';
import type { Position, SavedTopic } from './manifest.js';
import { savedBatches } from './partition-file.js';
import { storedSizeOf } from './record-writer.js';
import type { Target } from './restore-partition.js';
import { capacityBytes, lifetimeMs, retentionOverrides, settingsOf, topicDefaults, type Settings } from './retention.js';
import { requireAll, type Transfer } from './transfer.js';

export interface PlannedTopic extends SavedTopic {
  /** Null if the restore has to create the topic. */
  readonly existing: TopicDescription | null;
}

type GroupOffset = Omit<Position, 'metadata'>;

interface Limit {
  readonly name: string;
  readonly verb: string;
  readonly of: (settings: Settings) => number;
  /** Returns a test of whether the limit deletes a record. It must get all records of the partition, in their order. */
  readonly deletes: (target: Target, limit: number, nowMs: number) => (record: RecordView) => boolean;
}

const limits: readonly Limit[] = [
  { name: 'retention.ms', verb: 'would', of: lifetimeMs, deletes: isTooOld },
  // The size in the cluster depends on compression, so the check takes the size without it.
  { name: 'retention.bytes', verb: 'could', of: capacityBytes, deletes: isDisplaced },
];

/**
 * @param topics with their new names, and with the settings of `--config`
 * @param given the settings of `--config`
 * @throws ToolError that names the flag with which the restore continues
 */
export async function planTopics(
  transfer: Transfer,
  topics: readonly SavedTopic[],
  targets: readonly Target[],
  positions: readonly GroupOffset[],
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

  const refused = new Map<PlannedTopic, string[]>();
  const planned = topics.map((saved) => {
    const configs = { ...retentionOverrides(saved.retention ?? {}, defaults), ...saved.configs };
    const topic = { ...saved, configs, existing: existing.get(saved.topic) ?? null };
    const settings = current.get(topic.topic) ?? { ...defaults, ...configs };
    const filled = targets.filter((target) => target.topic === topic.topic && target.file.saved.records > 0);
    if (topic.existing === null && filled.length > 0 && settings['message.timestamp.type'] === 'LogAppendTime') requireOwnTimestamps(topic);
    for (const { name, verb, of, deletes } of limits) {
      const kept = of(settings);
      // An existing topic ignores `--config`, so a higher limit there does not accept the loss.
      if (kept === Infinity || (name in given && of({ ...settings, ...given }) <= kept)) continue;
      const keepsAsMuch = saved.retention !== undefined && kept >= of(saved.retention);
      const lost = lostRecords(filled, keepsAsMuch ? positions : null, (target) => deletes(target, kept, platform.clock.now()));
      if (lost === null) continue;
      io.err(`${topic.topic} has ${name}=${kept}, which ${verb} delete ${lost}.`);
      refused.set(topic, [...(refused.get(topic) ?? []), name]);
    }
    return topic;
  });
  if (refused.size > 0) throw retentionError(refused);
  return planned;
}

/** A topic with its own `message.timestamp.type` gets that after its records. */
function requireOwnTimestamps({ topic, configs }: SavedTopic): void {
  if ('message.timestamp.type' in configs) return;
  throw new ToolError(
    `${topic} would replace the timestamps of the backup, because the brokers use LogAppendTime. Add --config message.timestamp.type=LogAppendTime, which the topic gets after its records.`,
  );
}

/** A record without a timestamp gets the time of the restore. */
function isTooOld(_target: Target, limitMs: number, nowMs: number): (record: RecordView) => boolean {
  return ({ timestamp }) => timestamp >= 0 && timestamp < nowMs - limitMs;
}

/** A broker deletes a record only if the later ones fill the limit. */
function isDisplaced({ file, offsetHeader }: Target, limitBytes: number): (record: RecordView) => boolean {
  const sizeOf = (record: RecordView): number => storedSizeOf(record) + (offsetHeader?.length ?? 0);
  let laterBytes = 0;
  for (const batch of savedBatches(file)) for (const record of batch) laterBytes += sizeOf(record);
  return (record) => (laterBytes -= sizeOf(record)) >= limitBytes;
}

/**
 * Describes the deleted records that matter, or returns null.
 * @param positions null if all records matter. Otherwise the original would have deleted them too, as it does all the time in a busy topic.
 */
function lostRecords(
  targets: readonly Target[],
  positions: readonly GroupOffset[] | null,
  testOf: (target: Target) => (record: RecordView) => boolean,
): string | null {
  const readers = positions?.filter(({ topic }) => topic === targets[0]?.file.topic) ?? [];
  const groups = [...new Set(readers.map(({ group }) => group))];
  let keepsAny = false;
  for (const target of targets) {
    const offsets = new Map(readers.filter(({ partition }) => partition === target.partition).map(({ group, offset }) => [group, offset]));
    const [slowest] = groups.map((group) => ({ group, offset: offsets.get(group) ?? 0 })).toSorted((a, b) => a.offset - b.offset);
    const isDeleted = testOf(target);
    for (const batch of savedBatches(target.file))
      for (const record of batch) {
        if (!isDeleted(record)) keepsAny = true;
        else if (positions === null) return `records from ${new Date(record.timestamp).toISOString()}`;
        else if (slowest !== undefined && record.offset >= slowest.offset) return `records that group ${slowest.group} has not read`;
      }
  }
  return keepsAny || targets.length === 0 ? null : 'all its records';
}

/** @param refused the names of the limits that each topic exceeds */
function retentionError(refused: ReadonlyMap<PlannedTopic, readonly string[]>): ToolError {
  const flags = (names: Iterable<string>): string => Array.from(names, (name) => `--config ${name}=-1`).join(' ');
  const ofNew = new Set([...refused].flatMap(([{ existing }, names]) => (existing === null ? names : [])));
  const old = [...refused].find(([{ existing }]) => existing !== null);
  const advice = [
    ...(ofNew.size === 0 ? [] : [`To keep the records of new topics, add ${flags(ofNew)}.`]),
    ...(old === undefined
      ? []
      : [`To keep those of an existing topic, first run \`millrace topics alter ${old[0].topic} ${flags(old[1])}\`.`]),
    'To let records expire, restore their topic separately with --include, and repeat its limit in --config.',
  ];
  return new ToolError(`Nothing was restored. ${advice.join(' ')}`);
}

/** Writes a backup to a cluster. It checks the files and the existing records before it writes the first record. */
import { join } from 'node:path';
import { resultsOf } from '@millrace/admin/internal/results-of';
import { nodeFiles, type Platform } from '@millrace/platform';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { keyValues } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { oneLine } from '../../cli/one-line.js';
import { ToolError } from '../../cli/tool.js';
import { topicPattern } from '../../cli/topic-filter.js';
import type { RestoreFlags } from './backup-tools.js';
import { ACLS_FILE, readCompleteManifest, repeatsText, warningsOf, type SavedTopic } from './manifest.js';
import { checkFiles, partitionFiles, type PartitionFile } from './partition-file.js';
import { PARTITIONS_AT_ONCE, readRanges } from './read-ranges.js';
import { RecordWriter } from './record-writer.js';
import { DeadLetterLinks, withReplayProgress } from './restore-dead-letters.js';
import { commitPositions, requireStoppedReaders, restoreShareGroups } from './restore-groups.js';
import { Contents, foreignRecord, type Target } from './restore-partition.js';
import { planTopics } from './restore-plan.js';
import { compareSchemas, isSchemaLog, planSchemas, type FoundSchemas, type SchemaPlan } from './restore-schemas.js';
import { applyLateSettings, checkTimestampTypes, createTopics } from './restore-topics.js';
import { offsetsAt, PATTERN_ADVICE, progressOf, requireAll, sum, withTransfer, type Transfer } from './transfer.js';

const REMOTE_METADATA_TOPIC = '__remote_log_metadata';

/** @param platform by default that of this machine */
export async function restore(flags: RestoreFlags, io: ToolIo, platform?: Platform): Promise<void> {
  const { directory, include = '.*', prefix = '' } = flags;
  const files = platform?.files ?? nodeFiles();
  const manifest = readCompleteManifest(files, directory);
  const [isTopic, isGroup] = [topicPattern(include), topicPattern(flags.groups)];
  const filesOf = (saved: SavedTopic): PartitionFile[] => partitionFiles(files, directory, [saved]);
  const chosen = withoutRemoteMetadata(withReplayProgress(manifest.topics, isTopic, filesOf, io), prefix, io);
  if (chosen.length === 0) throw new ToolError(`No topic of the backup matches ${include}: ${PATTERN_ADVICE}`);
  const given = keyValues(flags.config);
  const positions = manifest.positions.filter(({ group }) => isGroup(group));
  const shareGroups = manifest.shareGroups?.filter(({ group }) => isGroup(group)) ?? [];
  const renamed = (saved: SavedTopic): SavedTopic => ({ ...saved, topic: prefix + saved.topic, configs: { ...saved.configs, ...given } });
  const targetsOf = (saved: SavedTopic, isChosen: boolean): Target[] =>
    filesOf(saved).map((file) => targetOf(file, renamed(saved), flags, isChosen));
  const topics = chosen.map(renamed);
  const planned = chosen.flatMap((saved) => targetsOf(saved, true));
  const others = manifest.topics.filter((saved) => !chosen.includes(saved)).flatMap((saved) => targetsOf(saved, false));
  try {
    checkFiles(
      planned.map(({ file }) => file),
      io,
    );
  } catch (error) {
    throw error instanceof ToolError ? new ToolError(`${error.message} To restore the other topics, name them with --include.`) : error;
  }
  for (const warning of warningsOf(files, directory, manifest)) io.err(warning);
  let isUnfinished = false;
  const write = async (transfer: Transfer): Promise<void> => {
    const readers = [...positions, ...shareGroups.flatMap(({ group, positions: own }) => own.map((one) => ({ ...one, group })))];
    await createTopics(transfer, await planTopics(transfer, topics, planned, readers, given), flags.replicationFactor);
    const links = await DeadLetterLinks.read(transfer, manifest.topics, planned, others);
    const ordinary = planned
      .filter((target) => !isSchemaLog(target))
      .map((target): Target => ({ ...target, rewrite: (record) => links.rewrite(target, record) }));
    const starts = (await compare(transfer, ordinary)).map(resumeOffset);
    const log = planned.find(isSchemaLog);
    const schemaPlan = log === undefined ? null : await planSchemas(transfer, log, flags.keepOffsets === true);
    const unwritten = ordinary.filter(({ end }, index) => starts[index]! < end);
    if (schemaPlan !== null && schemaPlan.next < schemaPlan.target.end) unwritten.push(schemaPlan.target);
    await requireStoppedReaders(transfer, unwritten, readers);
    isUnfinished = true;
    const schemas = schemaPlan === null ? [] : [await restoreSchemas(transfer, schemaPlan)];
    await writeRecords(transfer, ordinary, starts);
    await deleteFillers(transfer, ordinary);
    const compared = await compare(transfer, ordinary);
    const removed = sum([
      ...schemas.map((found) => found.removed),
      ...compared.map(({ target, equal }) => target.file.saved.records - equal),
    ]);
    const targets = [...schemas, ...compared].map(({ target }) => target);
    await applyLateSettings(transfer, topics);
    // A member that has joined meanwhile can be past its saved position, and setting the positions would then not notice it.
    await requireStoppedReaders(transfer, unwritten, readers);
    const consumerGroups = await commitPositions(transfer, targets, positions);
    const queues = await restoreShareGroups(transfer, targets, shareGroups);
    isUnfinished = false;
    const records = sum(targets.map(({ file }) => file.saved.records));
    const moved = targets.filter(({ file: { saved }, end }) => saved.records > 0 && saved.lastOffset !== end - 1);
    if (removed > 0) io.err(`Retention or compaction has already removed ${removed} of the records.`);
    io.out(`Restored and compared. Topics: ${topics.length}, records: ${records}, groups: ${consumerGroups + queues.length}.`);
    io.out(
      moved.length === 0
        ? 'All records have their former offsets.'
        : `Records of these topics have new offsets, and the positions of groups follow them: ${[...new Set(moved.map(({ topic }) => topic))].join(', ')}`,
    );
    if (links.changedTopics.size > 0)
      io.out(`Dead letters in these topics name the new topics and offsets of their originals: ${[...links.changedTopics].join(', ')}`);
    for (const group of queues) io.out(repeatsText(group));
    if ((manifest.doubts ?? []).length > 0) io.out('The backup may not be a consistent cut.');
  };
  await withTransfer(flags, io, write, platform).catch((error: unknown) => {
    throw isUnfinished ? unfinishedError(error) : error;
  });
  // Old ACLs could allow what somebody has forbidden since, so the user decides.
  const acls = join(directory, ACLS_FILE);
  if (files.exists(acls)) io.err(`The ACLs are not restored. To add them: millrace acls --add --file ${acls}`);
}

/** The positions of groups come last, so every failure after the first record can leave whole topics without them. */
function unfinishedError(cause: unknown): ToolError {
  const warning =
    'The restore is incomplete: groups can lack their positions and would repeat finished work, so start no consumer or worker until a run succeeds.';
  return Object.assign(new ToolError(`${oneLine(cause).replace(/\.$/, '')}. ${warning}`), { cause });
}

/** Writes the saved records that the topic of the registry lacks, and compares them. */
async function restoreSchemas(transfer: Transfer, { target, next }: SchemaPlan): Promise<FoundSchemas> {
  await writeRecords(transfer, [target], [next]);
  return compareSchemas(transfer, target);
}

/**
 * Restored topics get new IDs. A cluster with the same cluster ID would therefore treat the remote segments in this topic as those of
 * deleted topics, and delete them from the store. Restoring the topic on its own stays possible, for a cluster that has lost it.
 */
function withoutRemoteMetadata(topics: readonly SavedTopic[], prefix: string, io: ToolIo): readonly SavedTopic[] {
  const others = topics.filter(({ topic }) => prefix + topic !== REMOTE_METADATA_TOPIC);
  if (others.length === 0) return topics;
  if (others.length < topics.length)
    io.err(`${REMOTE_METADATA_TOPIC} is not restored: it lists the remote segments of the original topics.`);
  return others;
}

/** @param isChosen false for a partition that only another run can restore */
function targetOf(
  file: PartitionFile,
  { topic, configs, retention }: SavedTopic,
  { keepOffsets, offsetHeader }: RestoreFlags,
  isChosen: boolean,
): Target {
  const { records, firstOffset, lastOffset, nextOffset } = file.saved;
  const first = records === 0 ? nextOffset : firstOffset;
  const hasGaps =
    (records > 0 && lastOffset - firstOffset >= records) ||
    (first > 0 && { ...retention, ...configs }['cleanup.policy']?.includes('compact') === true);
  if (keepOffsets === true && hasGaps && isChosen)
    throw new ToolError(
      `--keep-offsets: ${file.topic}-${file.partition} has gaps in its offsets, which a producer cannot write. Use --offset-header instead.`,
    );
  const base = keepOffsets === true && !hasGaps ? first : 0;
  const offsets = { base, end: base + records, shifted: (offset: number) => offset };
  return { file, topic, partition: file.partition, ...offsets, offsetHeader: offsetHeader ?? null, rewrite: (record) => record };
}

interface Compared {
  readonly target: Target;
  /** The end offset of the partition now. */
  readonly end: number;
  /** The number of its records. */
  readonly equal: number;
}

/** @throws ToolError if a partition has other records than the backup */
async function compare(transfer: Transfer, targets: readonly Target[]): Promise<Compared[]> {
  const [starts, ends] = [await offsetsAt(transfer, targets, 'earliest'), await offsetsAt(transfer, targets, 'latest')];
  const progress = progressOf(transfer, 'Comparing', sum(ends) - sum(starts));
  const ranges = targets.map((target, index) => {
    const [start, end] = [starts[index]!, ends[index]!];
    if (end > target.end) throw foreignRecord(target, target.end);
    return { target, topic: target.topic, partition: target.partition, start, end, equal: 0 };
  });
  const open = new Map<Target, Contents>();
  for await (const { range, records, next } of readRanges(transfer, ranges)) {
    const contents = open.get(range.target) ?? new Contents(range.target);
    for (const record of records) contents.check(record);
    if (next < range.end) open.set(range.target, contents);
    else open.delete(range.target);
    range.equal += records.length;
    progress(records.length, range);
  }
  return ranges;
}

/** @throws ToolError if no record shows that an earlier restore has used the offsets so far */
function resumeOffset({ target, end, equal }: Compared): number {
  if (end > target.base && equal === 0) throw foreignRecord(target, end - 1);
  return end;
}

async function writeRecords(transfer: Transfer, targets: readonly Target[], starts: readonly number[]): Promise<void> {
  await using writer = new RecordWriter(transfer);
  const progress = progressOf(transfer, 'Restoring', sum(targets.map(({ end }) => end)) - sum(starts));
  const unfinished = targets.flatMap((target, index) => (starts[index] === target.end ? [] : { target, start: starts[index]! }));
  await checkTimestampTypes(
    transfer,
    unfinished.map(({ target }) => target),
  );
  const write = async ({ target, start }: (typeof unfinished)[number]): Promise<void> => {
    const contents = new Contents(target);
    // A batch waits for the one before it, because it would take the offsets of one that has failed.
    for (let offset = start; ;) {
      const count = await writer.writeNext(target, () => contents.batchFrom(offset));
      if (count === 0) return;
      offset += count;
      progress(count, target);
    }
  };
  await mapConcurrently(unfinished, write, { concurrency: PARTITIONS_AT_ONCE });
}

async function deleteFillers({ admin }: Transfer, targets: readonly Target[]): Promise<void> {
  const filled = targets.flatMap(({ topic, partition, base }) => (base === 0 ? [] : [{ topic, partition, beforeOffset: base }]));
  if (filled.length > 0)
    requireAll(await resultsOf(admin.deleteRecords(filled)), ({ topic, partition }) => `move the start of ${topic}-${partition}`);
}

/** Writes a backup to a cluster. It checks the files and the existing records before it writes the first record. */
import { join } from 'node:path';
import { resultsOf } from '@millrace/admin/internal/results-of';
import { partitionKey } from '@millrace/network-client';
import { nodeFiles, type Platform } from '@millrace/platform';
import { mapConcurrently } from '@millrace/platform/map-concurrently';
import { keyValues } from '../../cli/command.js';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { topicPattern } from '../../cli/topic-filter.js';
import type { RestoreFlags } from './backup-tools.js';
import { ACLS_FILE, readCompleteManifest, warningsOf, type Position, type SavedTopic } from './manifest.js';
import { checkFiles, partitionFiles, type PartitionFile } from './partition-file.js';
import { PARTITIONS_AT_ONCE, readRanges } from './read-ranges.js';
import { RecordWriter } from './record-writer.js';
import { Contents, foreignRecord, translateOffsets, type Target } from './restore-partition.js';
import { planTopics } from './restore-plan.js';
import { applyLateSettings, checkTimestampTypes, createTopics } from './restore-topics.js';
import { offsetsAt, PATTERN_ADVICE, progressOf, requireAll, sum, withTransfer, type Transfer } from './transfer.js';

const REMOTE_METADATA_TOPIC = '__remote_log_metadata';

/** @param platform by default that of this machine */
export async function restore(flags: RestoreFlags, io: ToolIo, platform?: Platform): Promise<void> {
  const { directory, include = '.*', prefix = '' } = flags;
  const files = platform?.files ?? nodeFiles();
  const manifest = readCompleteManifest(files, directory);
  const [isTopic, isGroup] = [topicPattern(include), topicPattern(flags.groups)];
  const matching = manifest.topics.filter(({ topic }) => isTopic(topic));
  const chosen = withoutRemoteMetadata(matching, prefix, io);
  if (chosen.length === 0) throw new ToolError(`No topic of the backup matches ${include}: ${PATTERN_ADVICE}`);
  const given = keyValues(flags.config);
  const positions = manifest.positions.filter(({ group }) => isGroup(group));
  const topics = chosen.map((saved) => ({
    ...saved,
    topic: prefix + saved.topic,
    configs: { ...saved.configs, ...given },
  }));
  const targets = chosen.flatMap((saved, index) =>
    partitionFiles(files, directory, [saved]).map((file) => targetOf(file, topics[index]!, flags)),
  );
  try {
    checkFiles(
      targets.map(({ file }) => file),
      io,
    );
  } catch (error) {
    throw error instanceof ToolError ? new ToolError(`${error.message} To restore the other topics, name them with --include.`) : error;
  }
  for (const warning of warningsOf(files, directory, manifest)) io.err(warning);
  const write = async (transfer: Transfer): Promise<void> => {
    await createTopics(transfer, await planTopics(transfer, topics, targets, positions, given), flags.replicationFactor);
    await writeRecords(transfer, targets, (await compare(transfer, targets)).map(resumeOffset));
    await deleteFillers(transfer, targets);
    const equal = sum((await compare(transfer, targets)).map((found) => found.equal));
    await applyLateSettings(transfer, topics);
    const groups = await commitPositions(transfer, targets, positions);
    const records = sum(targets.map(({ file }) => file.saved.records));
    const moved = targets.filter(({ file: { saved }, end }) => saved.records > 0 && saved.lastOffset !== end - 1);
    if (equal < records) io.err(`Retention or compaction has already removed ${records - equal} of the records.`);
    io.out(`Restored and compared. Topics: ${topics.length}, records: ${records}, groups: ${groups}.`);
    io.out(
      moved.length === 0
        ? 'All records have their former offsets.'
        : `Records of these topics have new offsets, and the positions of groups follow them: ${[...new Set(moved.map(({ topic }) => topic))].join(', ')}`,
    );
    if ((manifest.doubts ?? []).length > 0) io.out('The backup may not be a consistent cut.');
  };
  await withTransfer(flags, io, write, platform);
  // Old ACLs could allow what somebody has forbidden since, so the user decides.
  const acls = join(directory, ACLS_FILE);
  if (files.exists(acls)) io.err(`The ACLs are not restored. To add them: millrace acls --add --file ${acls}`);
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

function targetOf(file: PartitionFile, { topic, configs, retention }: SavedTopic, { keepOffsets, offsetHeader }: RestoreFlags): Target {
  const { records, firstOffset, lastOffset, nextOffset } = file.saved;
  const base = keepOffsets !== true ? 0 : records === 0 ? nextOffset : firstOffset;
  const hasGaps =
    (records > 0 && lastOffset - firstOffset >= records) ||
    (base > 0 && { ...retention, ...configs }['cleanup.policy']?.includes('compact') === true);
  if (keepOffsets === true && hasGaps)
    throw new ToolError(
      `--keep-offsets: ${file.topic}-${file.partition} has gaps in its offsets, which a producer cannot write. Use --offset-header instead.`,
    );
  return { file, topic, partition: file.partition, base, end: base + records, offsetHeader: offsetHeader ?? null };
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

/** Returns the number of groups. A group that has read further since an earlier restore keeps its position. */
async function commitPositions({ admin }: Transfer, targets: readonly Target[], saved: readonly Position[]): Promise<number> {
  const positions = targets.flatMap((target) => {
    const own = saved.filter(({ topic, partition }) => partition === target.partition && topic === target.file.topic);
    const offsets = translateOffsets(
      target,
      own.map(({ offset }) => offset),
    );
    return own.map((position) => ({ ...position, topic: target.topic, offset: offsets.get(position.offset)! }));
  });
  const groups = new Set(positions.map(({ group }) => group));
  await mapConcurrently(groups, async (name) => {
    const committed = new Map(
      (await admin.listConsumerGroupOffsets(name)).map((one) => [partitionKey(one.topic, one.partition), one.offset]),
    );
    const newer = positions.filter(
      ({ group, topic, partition, offset }) => group === name && offset > (committed.get(partitionKey(topic, partition)) ?? -1),
    );
    if (newer.length === 0) return;
    await admin.alterConsumerGroupOffsets(name, newer).catch((error: Error) => {
      const isDenied = error.name.endsWith('_AUTHORIZATION_FAILED');
      const advice = isDenied ? 'Allow this user Read for the group and its topics' : 'Stop its members';
      throw new ToolError(
        `The records are restored, but not the positions of group ${name}: ${error.message} ${advice} or leave it out with --groups, and run the command again.`,
      );
    });
  });
  return groups.size;
}

/** Saves what topics contain at a consistent cut. A later run continues where the last one has come, also after a crash. */
import { join } from 'node:path';
import type { TopicListing } from '@millrace/admin';
import { partitionKey } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol/internal';
import { bestEffortFactors } from '@millrace/admin/internal/current-factors';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import { topicPattern } from '../../cli/topic-filter.js';
import { makeDurableDirectory, nodeDisk, requireEmpty, restrictBackup, type Disk } from './backup-directory.js';
import { codecs, type BackupFlags } from './backup-tools.js';
import { CompactionCheck } from './compaction-check.js';
import { MAX_ROUNDS } from './compaction.js';
import { consistentCut, type Cut } from './consistent-cut.js';
import { omissionsOf, progressTopicsOf } from './left-out-topics.js';
import {
  ACLS_FILE,
  emptyPartition,
  readCompleteManifest,
  readManifest,
  readProgress,
  repeatsText,
  warningsOf,
  writeManifest,
  writeProgress,
  type Manifest,
  type SavedTopic,
} from './manifest.js';
import { checkFiles, partitionFiles, separateByCase } from './partition-file.js';
import { neededOffsets } from './purged-topics.js';
import { retentionOf } from './retention.js';
import { saveRecords } from './save-records.js';
import { mergeShareGroups, savedShareGroups } from './save-share-groups.js';
import { newAdmin, ownSettings, PATTERN_ADVICE, requireAll, sum, withTransfer, type Transfer } from './transfer.js';

const LOCK_FILE = 'backup.lock';
/** How often a run starts again because topics or partitions were added while it looked for its cut. */
const MAX_RESTARTS = 3;

/**
 * Returns the exit code. A gap stays in its directory, so only the run that finds it and `--check` fail.
 * @param platform for the clients; by default that of this machine
 */
export async function backup(flags: BackupFlags, io: ToolIo, disk: Disk = nodeDisk(), platform?: Platform): Promise<number> {
  const { directory } = flags;
  const { files } = disk;
  let reported: readonly SavedTopic[] = [];
  if (flags.check !== true)
    await withTransfer(flags, io, async (transfer) => void (reported = await saveLocked(transfer, disk, flags)), platform);
  const manifest = readCompleteManifest(files, directory);
  const { topics, positions, shareGroups = [], completeAsOf, doubts = [] } = manifest;
  const partitions = partitionFiles(files, directory, topics);
  if (flags.check === true) checkFiles(partitions, io);
  for (const warning of warningsOf(files, directory, manifest)) io.err(warning);
  if (flags.requireConsistent === true && manifest.doubts?.length !== 0)
    throw new ToolError(`The backup of ${completeAsOf} may not be a consistent cut.`);
  const [records, bytes] = [sum(partitions.map(({ saved }) => saved.records)), sum(partitions.map(({ saved }) => saved.bytes))];
  const groups = new Set(positions.map(({ group }) => group)).size + shareGroups.length;
  const state = topicsWithGaps(topics, []).length === 0 ? 'is intact' : 'has gaps';
  io.out(`The backup of ${completeAsOf} ${state}. Topics: ${topics.length}, records: ${records}, groups: ${groups}, bytes: ${bytes}.`);
  for (const group of shareGroups) io.out(repeatsText(group));
  if (doubts.length > 0) io.out('It may not be a consistent cut.');
  if (doubts.length > 0 && flags.failIfIncomplete === true)
    throw new ToolError(`--fail-if-incomplete: the backup of ${completeAsOf} may be incomplete.`);
  const incomplete = topicsWithGaps(topics, reported);
  if (incomplete.length === 0) return 0;
  const advice = 'The rest can be restored. Run the backup more often, in a new directory.';
  io.err(`The cluster deleted records or tombstones of ${incomplete.join(', ')} before they were saved. ${advice}`);
  return 1;
}

/** The names of the topics that lack more records or tombstones than they did in `earlier`. */
function topicsWithGaps(topics: readonly SavedTopic[], earlier: readonly SavedTopic[]): string[] {
  const before = new Map(earlier.map(({ topic, partitions }) => [topic, partitions]));
  const hasGaps = ({ topic, partitions }: SavedTopic): boolean =>
    partitions.some(({ lostOffsets = 0, staleKeys = 0 }, index) => {
      const known = before.get(topic)?.[index];
      return lostOffsets > (known?.lostOffsets ?? 0) || staleKeys > (known?.staleKeys ?? 0);
    });
  return topics.filter(hasGaps).map(({ topic }) => topic);
}

/** Returns the topics of the previous complete run. */
async function saveLocked(transfer: Transfer, disk: Disk, flags: BackupFlags): Promise<readonly SavedTopic[]> {
  const { directory } = flags;
  makeDurableDirectory(disk.files, directory);
  const lock = disk.files.lock(join(directory, LOCK_FILE));
  if (lock === null) throw new ToolError(`Another backup is writing to ${directory}.`);
  try {
    const last = readManifest(disk.files, directory);
    await save(transfer, disk, flags, last);
    return last?.topics ?? [];
  } finally {
    lock.release();
  }
}

async function save(transfer: Transfer, disk: Disk, flags: BackupFlags, last: Manifest | null): Promise<void> {
  const { files } = disk;
  const { directory } = flags;
  const unfinished = readProgress(files, directory, last);
  if (last === null && unfinished === null) requireEmpty(files, directory);
  restrictBackup(disk, directory, last?.topics ?? [], transfer.io);
  const began = new Date(transfer.platform.clock.now()).toISOString();
  const compaction = new CompactionCheck(transfer, last);
  for (let round = 1, begun = unfinished ?? []; ; round++) {
    const { topics, cut, doubts } = await topicsAndCut(transfer, last?.topics ?? [], begun, flags);
    const names = new Set(topics.map(({ topic }) => topic));
    const older = last?.topics.filter(({ topic }) => !names.has(topic)) ?? [];
    const all = [...older, ...topics];
    if (files.exists(join(directory, LOCK_FILE.toUpperCase()))) separateByCase(all);
    const partitions = partitionFiles(files, directory, topics);
    const queues = await savedShareGroups(transfer, cut.shareStarts, partitions, cut.ends);
    const needed = neededOffsets(cut.positions);
    const purged = partitions.filter(({ topic, partition }) => needed.has(partitionKey(topic, partition)));
    // An application has processed whatever it deleted before this cut.
    for (const { saved } of purged) delete saved.lostOffsets;
    doubts.push(...older.map(olderTopicDoubt));
    requireNoDoubts([...doubts, ...all.flatMap(lossDoubts)], flags);
    const store = (): void => writeProgress(files, directory, last, topics);
    store();
    await saveRecords(transfer, partitions, cut.ends, needed, last, codecs.indexOf(flags.compression), store);
    begun = topics;
    const listed = await transfer.admin.listTopics();
    try {
      requireSameTopics(listed, topics);
      const overtaken = await compaction.overtakenTopics(partitions);
      const isPurgedPastCut = purged.some(({ saved }) => saved.lostOffsets !== undefined);
      if ((overtaken.length > 0 || isPurgedPastCut) && round < MAX_ROUNDS) continue;
      checkFiles(partitionFiles(files, directory, all), transfer.io);
      doubts.push(...all.flatMap(lossDoubts), ...all.flatMap((topic) => compactionDoubts(topic, overtaken)));
    } catch (error) {
      // The next run must not continue after records that may be wrong.
      if (error instanceof ToolError && error !== transfer.signal.reason) writeProgress(files, directory, last, []);
      throw error;
    }
    requireNoDoubts(doubts, flags);
    await saveAcls(transfer, disk, directory);
    const positions = [...(last?.positions.filter(({ topic }) => !names.has(topic)) ?? []), ...cut.positions];
    const shareGroups = mergeShareGroups(last?.shareGroups ?? [], queues, names);
    const omissions = omissionsOf(
      all,
      shareGroups,
      listed.map(({ topic }) => topic),
    );
    return writeManifest(files, directory, { format: 1, completeAsOf: began, doubts, omissions, topics: all, positions, shareGroups });
  }
}

/** A transaction can also write to a partition that is newer than the list of partitions, so that list is read twice as well. */
async function topicsAndCut(
  transfer: Transfer,
  complete: readonly SavedTopic[],
  unfinished: readonly SavedTopic[],
  { directory, include = '.*', groups, maxWaitMs }: BackupFlags,
): Promise<{ topics: SavedTopic[]; cut: Cut; doubts: string[] }> {
  let topics = await topicsToSave(transfer, complete, unfinished, include);
  const endMs = transfer.platform.clock.monotonic() + maxWaitMs;
  for (let restarts = 0; ; restarts++) {
    const waitMs = Math.max(0, Math.round(endMs - transfer.platform.clock.monotonic()));
    const cut = await consistentCut(transfer, partitionFiles(transfer.platform.files, directory, topics), groups, waitMs);
    const again = await topicsToSave(transfer, complete, unfinished, include);
    const known = new Set(topics.map(shapeOf));
    const added = again.filter((topic) => !known.has(shapeOf(topic)));
    if (added.length === 0 || restarts === MAX_RESTARTS) return { topics, cut, doubts: doubtsOf(cut, added) };
    topics = again;
  }
}

function shapeOf({ topic, topicId, partitions }: SavedTopic): string {
  return `${topic} ${topicId} ${partitions.length}`;
}

function doubtsOf({ moved, open, busy }: Cut, added: readonly SavedTopic[]): string[] {
  const topics = new Set([...open, ...busy].map(({ topic }) => topic));
  return [
    ...moved.map(
      (group) => `Group ${group} went on all the time. After a restore it may repeat records, also with exactly-once processing.`,
    ),
    ...[...topics].map(
      (topic) => `Topic ${topic} had open transactions all the time. The backup may lack records of transactions that were committed.`,
    ),
    ...added.map(({ topic }) => `Topic ${topic} was created or got partitions while the backup began. The backup may lack its records.`),
  ];
}

function olderTopicDoubt({ topic }: SavedTopic): string {
  return `Topic ${topic} is from an earlier run than the others, because it was deleted or left out since.`;
}

function lossDoubts({ topic, partitions }: SavedTopic): string[] {
  const lost = sum(partitions.map(({ lostOffsets = 0 }) => lostOffsets));
  return lost === 0 ? [] : [`Topic ${topic} has gaps: the cluster deleted ${lost} of its offsets before they could be saved.`];
}

function compactionDoubts({ topic, partitions }: SavedTopic, overtaken: readonly string[]): string[] {
  if (overtaken.includes(topic))
    return [`Topic ${topic} was compacted faster than it was saved, so keys may be missing or outdated. Raise its min.compaction.lag.ms.`];
  const stale = sum(partitions.map(({ staleKeys = 0 }) => staleKeys));
  const advice = 'Use a new directory, and save the topic more often than its delete.retention.ms.';
  return stale === 0
    ? []
    : [`A restore may bring back ${stale} deleted keys of topic ${topic}, whose tombstones expired unsaved. ${advice}`];
}

function requireNoDoubts(doubts: readonly string[], { requireConsistent }: BackupFlags): void {
  if (requireConsistent === true && doubts.length > 0)
    throw new ToolError(`--require-consistent: ${doubts.join(' ')} The last complete backup is unchanged.`);
}

/** Records are fetched by the name of their topic, which another topic can have taken meanwhile. */
function requireSameTopics(listed: readonly TopicListing[], topics: readonly SavedTopic[]): void {
  const ids = new Map(listed.map(({ topic, topicId }) => [topic, topicId]));
  const replaced = topics.find(({ topic, topicId }) => ids.get(topic) !== topicId);
  if (replaced !== undefined) throw new ToolError(`Topic ${replaced.topic} was deleted while it was saved. Run the command again.`);
}

/** Needs the same permission as a complete list of the groups, which a cluster shortens without an error. */
async function saveAcls({ admin, io }: Transfer, { files }: Disk, directory: string): Promise<void> {
  try {
    files.replace(join(directory, ACLS_FILE), Buffer.from(`${JSON.stringify(await admin.describeAcls({}), null, 2)}\n`));
  } catch (error) {
    const { code } = error as { readonly code?: unknown };
    if (code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      io.err('This user may not describe the cluster. So the ACLs are not saved, and neither are groups that the user may not describe.');
    // Some managed services do not have the request.
    else if (code !== ErrorCode.SECURITY_DISABLED) io.err(`The ACLs are not saved: ${(error as Error).message}`);
  }
}

/** The topics of this run, each with what is saved of it so far. The entries are copies, so the last manifest stays as it is. */
async function topicsToSave(
  transfer: Transfer,
  complete: readonly SavedTopic[],
  unfinished: readonly SavedTopic[],
  include: string,
): Promise<SavedTopic[]> {
  const { admin, platform, properties } = transfer;
  const all = (await admin.listTopics()).map(({ topic }) => topic);
  const names = all.filter(topicPattern(include));
  if (all.length === 0) throw new ToolError(`No topic matches ${include}: the cluster has none that this user may describe.`);
  if (names.length === 0) throw new ToolError(`No topic matches ${include}: ${PATTERN_ADVICE}`);
  names.push(...(await progressTopicsOf(transfer, names, all)));
  const described = requireAll(await admin.describeTopics(names), ({ topic }) => `describe ${topic}`);
  const settings = await admin.describeConfigs(names.map((name) => ({ type: 'topic', name })));
  const configs = new Map(requireAll(settings, ({ name }) => `read the settings of ${name}`).map((one) => [one.name, one.configs]));
  await using ownAdmin = newAdmin({ platform, properties });
  const factorsOf = await bestEffortFactors(ownAdmin, described, platform.timers);
  const known = new Map(complete.map((saved) => [saved.topic, saved]));
  const begun = new Map(unfinished.map((saved) => [`${saved.topic} ${saved.topicId}`, saved]));
  return described.map(({ topic, topicId, partitions }) => {
    const before = begun.get(`${topic} ${topicId}`) ?? known.get(topic);
    const saved: SavedTopic = structuredClone(before) ?? { topic, topicId, replicationFactor: 1, configs: {}, partitions: [] };
    if (saved.topicId !== topicId)
      throw new ToolError(
        `The backup has another topic with the name ${topic}: its ID is ${saved.topicId}, not ${topicId}. Use a new directory.`,
      );
    saved.configs = ownSettings(configs.get(topic)!);
    saved.retention = retentionOf(configs.get(topic)!);
    saved.replicationFactor = partitions[0] === undefined ? 1 : factorsOf(topic, partitions[0]).current;
    while (saved.partitions.length < partitions.length) saved.partitions.push({ ...emptyPartition });
    return saved;
  });
}

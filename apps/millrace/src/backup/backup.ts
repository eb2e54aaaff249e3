/** Saves what topics contain when the run begins. A later run continues at the offsets in the manifest, also after a crash. */
import { join } from 'node:path';
import { nodeFiles, type Files } from '@millrace/platform';
import { ErrorCode } from '@millrace/protocol';
import type { ToolIo } from '../io.js';
import { ToolError } from '../tool.js';
import { topicPattern } from '../topic-filter.js';
import { codecs, type BackupFlags } from './backup-tools.js';
import { consistentCut } from './consistent-cut.js';
import {
  ACLS_FILE,
  emptyPartition,
  readCompleteManifest,
  readManifest,
  writeManifest,
  type Manifest,
  type SavedTopic,
} from './manifest.js';
import { checkFile, partitionFiles, PartitionWriter, type PartitionFile } from './partition-file.js';
import { offsetsAt, ownSettings, PATTERN_ADVICE, progressOf, readRange, requireAll, sum, withTransfer, type Transfer } from './transfer.js';

const LOCK_FILE = 'backup.lock';

export async function backup(flags: BackupFlags, io: ToolIo): Promise<void> {
  const { directory } = flags;
  const files = nodeFiles();
  if (flags.check !== true) await withTransfer(flags, io, (transfer) => saveLocked(transfer, flags));
  const { topics, positions, completeAsOf } = readCompleteManifest(files, directory);
  const partitions = partitionFiles(files, directory, topics);
  partitions.forEach(checkFile);
  const [records, bytes] = [sum(partitions.map(({ saved }) => saved.records)), sum(partitions.map(({ saved }) => saved.bytes))];
  const groups = new Set(positions.map(({ group }) => group)).size;
  io.out(`The backup of ${completeAsOf} is intact. Topics: ${topics.length}, records: ${records}, groups: ${groups}, bytes: ${bytes}.`);
}

async function saveLocked(transfer: Transfer, flags: BackupFlags): Promise<void> {
  const { files, clock } = transfer.platform;
  const { directory } = flags;
  files.makeDirectory(directory);
  const lock = files.lock(join(directory, LOCK_FILE));
  if (lock === null) throw new ToolError(`Another backup is writing to ${directory}.`);
  try {
    const manifest = readManifest(files, directory) ?? newManifest(files, directory);
    const store = (): void => writeManifest(files, directory, manifest);
    const began = new Date(clock.now()).toISOString();
    const topics = await updateTopics(transfer, manifest, flags.include ?? '.*');
    const names = new Set(topics.map(({ topic }) => topic));
    const partitions = partitionFiles(files, directory, topics);
    const { ends, positions, doubts } = await consistentCut(transfer, partitions, flags.groups, flags.maxWaitMs);
    store();
    await saveRecords(transfer, partitions, ends, codecs.indexOf(flags.compression), store);
    manifest.positions = [...manifest.positions.filter(({ topic }) => !names.has(topic)), ...positions];
    await saveAcls(transfer, directory);
    manifest.completeAsOf = began;
    store();
    for (const doubt of doubts) transfer.io.err(doubt);
  } finally {
    lock.release();
  }
}

/** Needs the same permission as a complete list of the groups, which a cluster shortens without an error. */
async function saveAcls({ admin, io, platform }: Transfer, directory: string): Promise<void> {
  try {
    platform.files.replace(join(directory, ACLS_FILE), Buffer.from(`${JSON.stringify(await admin.describeAcls({}), null, 2)}\n`));
  } catch (error) {
    const { code } = error as { readonly code?: unknown };
    if (code === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      io.err('This user may not describe the cluster. So the ACLs are not saved, and neither are groups that the user may not describe.');
    // Some managed services do not have the request.
    else if (code !== ErrorCode.SECURITY_DISABLED) io.err(`The ACLs are not saved: ${(error as Error).message}`);
  }
}

/** The directory could be a log directory of a broker, whose segments have the same names. */
function newManifest(files: Files, directory: string): Manifest {
  const other = files.list(directory).find((name) => !name.startsWith('backup.') && name !== 'lost+found');
  if (other !== undefined) throw new ToolError(`${directory} contains ${other}, but no backup. Use an empty directory.`);
  return { format: 1, completeAsOf: '', topics: [], positions: [] };
}

/** Adds new topics and partitions to the manifest. Returns the entries of the topics that this run saves. */
async function updateTopics({ admin }: Transfer, manifest: Manifest, include: string): Promise<SavedTopic[]> {
  const all = (await admin.listTopics()).map(({ topic }) => topic);
  const names = all.filter(topicPattern(include));
  if (all.length === 0) throw new ToolError(`No topic matches ${include}: the cluster has none that this user may describe.`);
  if (names.length === 0) throw new ToolError(`No topic matches ${include}: ${PATTERN_ADVICE}`);
  const described = requireAll(await admin.describeTopics(names), ({ topic }) => `describe ${topic}`);
  const settings = await admin.describeConfigs(names.map((name) => ({ type: 'topic', name })));
  const configs = new Map(requireAll(settings, ({ name }) => `read the settings of ${name}`).map((one) => [one.name, one.configs]));
  const known = new Map(manifest.topics.map((saved) => [saved.topic, saved]));
  return described.map(({ topic, topicId, partitions }) => {
    const saved: SavedTopic = known.get(topic) ?? { topic, topicId, replicationFactor: 1, configs: {}, partitions: [] };
    if (saved.topicId !== topicId)
      throw new ToolError(
        `The backup has another topic with the name ${topic}: its ID is ${saved.topicId}, not ${topicId}. Use a new directory.`,
      );
    if (!known.has(topic)) manifest.topics.push(saved);
    saved.configs = ownSettings(configs.get(topic)!);
    saved.replicationFactor = partitions[0]?.replicas.length ?? 1;
    while (saved.partitions.length < partitions.length) saved.partitions.push({ ...emptyPartition });
    return saved;
  });
}

async function saveRecords(
  transfer: Transfer,
  partitions: readonly PartitionFile[],
  ends: readonly number[],
  codec: number,
  store: () => void,
): Promise<void> {
  const firsts = await offsetsAt(transfer, partitions, 'earliest');
  const ranges = partitions.map((file, index) => ({ file, start: Math.max(firsts[index]!, file.saved.nextOffset), end: ends[index]! }));
  const progress = progressOf(transfer, 'Saving', sum(ranges.map(({ start, end }) => end - start)));
  for (const { file, start, end } of ranges) {
    const { topic, partition, saved } = file;
    if (end < saved.nextOffset)
      throw new ToolError(`${topic}-${partition} ends at offset ${end}, but its backup at ${saved.nextOffset}. Use a new directory.`);
    if (saved.nextOffset > 0 && start > saved.nextOffset)
      transfer.io.err(`Offsets ${saved.nextOffset} to ${start - 1} of ${topic}-${partition} were deleted before they could be saved.`);
    saved.nextOffset = start;
    if (start >= end) continue;
    const writer = new PartitionWriter(file, codec);
    try {
      let position = start;
      for await (const { records, next } of readRange(transfer, file, start, end)) {
        for (const record of records) writer.append(record);
        if (progress(next - position, file)) await writer.sync(next).then(store);
        position = next;
      }
      await writer.sync(end);
    } finally {
      writer.close();
    }
  }
}

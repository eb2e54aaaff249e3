/**
 * `backup.json` describes the last complete run, and `backup.progress.json` how far a later one has come. Runs only append to the files of
 * the partitions, so the first stays true whatever happens to a run. Both are replaced atomically, and describe only bytes that are synced.
 */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { Files } from '@millrace/platform';
import { decodeText, parseJsonFile, TextFileError } from '@millrace/text';
import { ToolError } from '../../cli/tool.js';

export interface Manifest {
  readonly format: 1;
  /** When the last run that saved everything began, in ISO 8601. Empty before the first. */
  readonly completeAsOf: string;
  readonly topics: readonly SavedTopic[];
  readonly positions: readonly Position[];
  /** @compat 0.10 Missing in its backups. */
  readonly shareGroups?: readonly SavedShareGroup[];
  /** A sentence for each topic that was left out, although the saved ones need it. @compat 0.10 Missing in its backups. */
  readonly omissions?: readonly string[];
  /** A sentence for each reason why the backup may not be a consistent cut. Missing if its run did not record them. */
  readonly doubts?: readonly string[];
}

export interface SavedTopic {
  readonly topic: string;
  readonly topicId: string;
  replicationFactor: number;
  configs: Record<string, string>;
  /** The effective retention and cleanup policy, also if they came from the brokers. @compat 0.9 Missing in its backups. */
  retention?: Readonly<Record<string, string>>;
  readonly partitions: SavedPartition[];
  /** Tells its directories from those of a topic that differs only by case, on a disk that ignores case. */
  variant?: number;
}

export interface SavedPartition {
  /** Of the first and the last saved record. -1 without records. */
  firstOffset: number;
  lastOffset: number;
  /** Where the next run continues. */
  nextOffset: number;
  records: number;
  bytes: number;
  /** SHA-256 of the checksum so far and the next batch, for each batch. The CRC of a batch does not cover its offset. */
  checksum: string;
  /** How many offsets the cluster deleted between two runs, or during one, before they were saved. */
  lostOffsets?: number;
  /** How many keys have a last saved value that compaction has removed. Missing if no run has checked the partition as a compacted one. */
  staleKeys?: number;
  /** Whether a saved record looks as if it had the ID of a schema. */
  hasSchemaIds?: true;
}

export interface Position {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly metadata: string;
}

export interface SavedShareGroup {
  readonly group: string;
  /** The settings that the group has set itself. Null if the user was not allowed to read them. */
  readonly configs: Readonly<Record<string, string>> | null;
  readonly positions: readonly SharePosition[];
}

export interface SharePosition {
  readonly topic: string;
  readonly partition: number;
  /** All earlier jobs are finished. Or `NOT_STARTED`. */
  readonly offset: number;
  /** At most this many later jobs are finished too, and run again after a restore. */
  readonly finished: number;
}

/** The group has not read the partition yet, so its `share.auto.offset.reset` decides where it starts. */
export const NOT_STARTED = -1;
export const SCHEMAS_TOPIC = '_schemas';

export const emptyPartition: Readonly<SavedPartition> = {
  firstOffset: -1,
  lastOffset: -1,
  nextOffset: 0,
  records: 0,
  bytes: 0,
  checksum: '',
};

/** In the format of `millrace acls --list --json`. Missing if the cluster has no authorizer. */
export const ACLS_FILE = 'backup.acls.json';
const FILE_NAME = 'backup.json';
const PROGRESS_FILE = 'backup.progress.json';
const example: Manifest = {
  format: 1,
  completeAsOf: '',
  topics: [{ topic: '', topicId: '', replicationFactor: 1, configs: {}, partitions: [emptyPartition] }],
  positions: [{ group: '', topic: '', partition: 0, offset: 0, metadata: '' }],
};

const shareExample = { group: '', positions: [{ topic: '', partition: 0, offset: 0, finished: 0 }] };

/** Null if the directory has no backup. @throws ToolError that names the wrong member */
export function readManifest(files: Files, directory: string): Manifest | null {
  return readChecked(files, join(directory, FILE_NAME));
}

/** The topics of an unfinished run, or null without one. None if it started from another manifest, or if its file is damaged. */
export function readProgress(files: Files, directory: string, manifest: Manifest | null): readonly SavedTopic[] | null {
  try {
    const progress: (Manifest & { after?: unknown }) | null = readChecked(files, join(directory, PROGRESS_FILE));
    return progress === null ? null : progress.after === fingerprint(manifest) ? progress.topics : [];
  } catch (error) {
    if (error instanceof ToolError) return [];
    throw error;
  }
}

export function writeProgress(files: Files, directory: string, manifest: Manifest | null, topics: readonly SavedTopic[]): void {
  write(files, join(directory, PROGRESS_FILE), { format: 1, completeAsOf: '', after: fingerprint(manifest), topics, positions: [] });
}

function fingerprint(manifest: Manifest | null): string {
  return createHash('sha256').update(JSON.stringify(manifest)).digest('hex');
}

function readChecked(files: Files, path: string): Manifest | null {
  if (!files.exists(path)) return null;
  const bytes = files.readAll(path);
  try {
    const manifest = parseJsonFile(decodeText(bytes, path), path) as Manifest | null;
    if (manifest?.format !== 1) throw new Error(`format=${String(manifest?.format)}: expected 1`);
    requireShape(manifest, example, '$');
    requireShape(manifest.doubts ?? [], [''], '$.doubts');
    requireShape(manifest.omissions ?? [], [''], '$.omissions');
    requireShape(manifest.shareGroups ?? [], [shareExample], '$.shareGroups');
    for (const { configs } of manifest.shareGroups ?? []) requireShape(Object.values(configs ?? {}), [''], '$.shareGroups[].configs');
    // The names become paths.
    const wrong = manifest.topics.find(({ topic }) => !/^[\w.-]+$/.test(topic));
    if (wrong !== undefined) throw new Error(`${wrong.topic} is not the name of a topic`);
    for (const { variant = 0 } of manifest.topics) requireShape(variant, 0, '$.topics[].variant');
    for (const { retention = {} } of manifest.topics) requireShape(Object.values(retention), [''], '$.topics[].retention');
    return manifest;
  } catch (error) {
    throw new ToolError(error instanceof TextFileError ? error.message : `${path}: ${(error as Error).message}`);
  }
}

/** @throws ToolError unless a run has finished */
export function readCompleteManifest(files: Files, directory: string): Manifest {
  const manifest = readManifest(files, directory);
  if (manifest === null && !hasProgress(files, directory)) throw new ToolError(`${directory} is not a backup: it has no ${FILE_NAME}.`);
  if (manifest === null || manifest.completeAsOf === '')
    throw new ToolError(`The backup in ${directory} is not complete. Run \`millrace backup\` again to finish it.`);
  return manifest;
}

/** What a user must know before relying on the backup. */
export function warningsOf(files: Files, directory: string, manifest: Manifest): readonly string[] {
  const { completeAsOf, doubts, omissions = [], shareGroups } = manifest;
  const unknown = 'This backup does not record whether it is a consistent cut. Run `millrace backup` again to get one that does.';
  const isOutdated = (readProgress(files, directory, manifest) ?? []).length > 0;
  return [
    ...(doubts ?? [unknown]),
    ...omissions,
    ...shareGroupWarnings(shareGroups),
    ...(isOutdated ? [`A later run has not finished. This is the complete backup of ${completeAsOf}.`] : []),
  ];
}

function shareGroupWarnings(groups: readonly SavedShareGroup[] | undefined): string[] {
  if (groups === undefined)
    return [
      'This backup is from release 0.10 or earlier, and lacks the positions and settings of share groups. After a restore, their workers get all saved jobs again. Run `millrace backup` again to add them.',
    ];
  return groups
    .filter(({ configs }) => configs === null)
    .map(
      ({ group }) => `The backup lacks the settings of share group ${group}. To save them, allow its user DescribeConfigs for the group.`,
    );
}

/** How many jobs of the group a restore repeats. */
export function repeatsText({ group, positions }: SavedShareGroup): string {
  const count = positions.reduce((total, { finished }) => total + finished, 0);
  return `Share group ${group}: a restore repeats ${count === 0 ? 'none' : `at most ${count}`} of the jobs that were finished at the backup.`;
}

/** The one step that makes a run count. */
export function writeManifest(files: Files, directory: string, manifest: Manifest): void {
  write(files, join(directory, FILE_NAME), manifest);
  files.removeSync(join(directory, PROGRESS_FILE));
}

function hasProgress(files: Files, directory: string): boolean {
  return files.exists(join(directory, PROGRESS_FILE));
}

function write(files: Files, path: string, content: object): void {
  files.replace(path, Buffer.from(`${JSON.stringify(content, null, 2)}\n`));
}

function requireShape(value: unknown, like: unknown, place: string): void {
  const typeOf = (one: unknown): string => (Array.isArray(one) ? 'array' : one === null ? 'null' : typeof one);
  if (typeOf(value) !== typeOf(like)) throw new Error(`${place}: expected the type ${typeOf(like)}, found ${typeOf(value)}`);
  if (typeof like !== 'object' || like === null) return;
  if (Array.isArray(like)) (value as unknown[]).forEach((item, index) => requireShape(item, like[0], `${place}[${index}]`));
  else
    for (const [name, member] of Object.entries(like)) requireShape((value as Record<string, unknown>)[name], member, `${place}.${name}`);
}

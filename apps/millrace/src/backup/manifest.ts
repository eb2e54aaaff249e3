/** `backup.json` says what a backup contains. It is replaced atomically, and describes only bytes that are synced. */
import { join } from 'node:path';
import type { Files } from '@millrace/platform';
import { ToolError } from '../tool.js';

export interface Manifest {
  readonly format: 1;
  /** When the last run that saved everything began, in ISO 8601. Empty before the first. */
  completeAsOf: string;
  readonly topics: SavedTopic[];
  positions: Position[];
}

export interface SavedTopic {
  readonly topic: string;
  readonly topicId: string;
  replicationFactor: number;
  configs: Record<string, string>;
  readonly partitions: SavedPartition[];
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
}

export interface Position {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly metadata: string;
}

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
const example: Manifest = {
  format: 1,
  completeAsOf: '',
  topics: [{ topic: '', topicId: '', replicationFactor: 1, configs: {}, partitions: [emptyPartition] }],
  positions: [{ group: '', topic: '', partition: 0, offset: 0, metadata: '' }],
};

/** Null if the directory has no backup. @throws ToolError that names the wrong member */
export function readManifest(files: Files, directory: string): Manifest | null {
  const path = join(directory, FILE_NAME);
  if (!files.exists(path)) return null;
  try {
    const manifest = JSON.parse(new TextDecoder().decode(files.readAll(path))) as Manifest | null;
    if (manifest?.format !== 1) throw new Error(`format=${String(manifest?.format)}: expected 1`);
    requireShape(manifest, example, '$');
    // The names become paths.
    const wrong = manifest.topics.find(({ topic }) => !/^[\w.-]+$/.test(topic));
    if (wrong !== undefined) throw new Error(`${wrong.topic} is not the name of a topic`);
    return manifest;
  } catch (error) {
    throw new ToolError(`${path}: ${(error as Error).message}`);
  }
}

/** @throws ToolError unless a run has finished */
export function readCompleteManifest(files: Files, directory: string): Manifest {
  const manifest = readManifest(files, directory);
  if (manifest === null) throw new ToolError(`${directory} is not a backup: it has no ${FILE_NAME}.`);
  if (manifest.completeAsOf === '')
    throw new ToolError(`The backup in ${directory} is not complete. Run \`millrace backup\` again to finish it.`);
  return manifest;
}

export function writeManifest(files: Files, directory: string, manifest: Manifest): void {
  files.replace(join(directory, FILE_NAME), Buffer.from(`${JSON.stringify(manifest, null, 2)}\n`));
}

function requireShape(value: unknown, like: unknown, place: string): void {
  const typeOf = (one: unknown): string => (Array.isArray(one) ? 'array' : one === null ? 'null' : typeof one);
  if (typeOf(value) !== typeOf(like)) throw new Error(`${place}: expected the type ${typeOf(like)}, found ${typeOf(value)}`);
  if (typeof like !== 'object' || like === null) return;
  if (Array.isArray(like)) (value as unknown[]).forEach((item, index) => requireShape(item, like[0], `${place}[${index}]`));
  else
    for (const [name, member] of Object.entries(like)) requireShape((value as Record<string, unknown>)[name], member, `${place}.${name}`);
}

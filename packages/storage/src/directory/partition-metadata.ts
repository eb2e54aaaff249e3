/** `partition.metadata`: the ID of the topic that a log belongs to. */
import type { Files } from '@millrace/platform';
import type { LogEnvironment } from '../log/log-config.js';
import { logSummariesIn } from '../log/log-summary.js';
import { writeFully } from '../segment/held-file.js';
import { readDerived } from '../segment/unreadable.js';
import { StorageError } from '../storage-error.js';

const FILE_NAME = 'partition.metadata';

const START = 'version: 0\ntopic_id: ';
/** Two random IDs never have this many of their 22 characters in common. */
const MIN_COMMON_CHARACTERS = 16;

/**
 * Returns null if the file does not exist or is incomplete: the process was killed or lost its power before the first flush of the log, which
 * has no record to keep then.
 */
export function readTopicId(files: Files, directory: string): string | null {
  const path = `${directory}/${FILE_NAME}`;
  if (!files.exists(path)) return null;
  return parse(files.readAll(path), path);
}

/**
 * The topic ID of a log that is being loaded; '' if nothing has it. The summary of the log repairs a damaged file.
 * An entirely different ID in the file stays, because an operator has given the records to another topic.
 */
export function loadTopicId({ files, logger }: LogEnvironment, directory: string): string {
  const known = logSummariesIn(files.list(directory))[0]?.topicId;
  if (known === undefined) return readTopicId(files, directory) ?? '';
  const path = `${directory}/${FILE_NAME}`;
  const stored = validTopicId(files, path);
  if (stored !== null && (stored === known || commonCharacters(stored, known) < MIN_COMMON_CHARACTERS)) return stored;
  logger.warn('restoring a missing or damaged topic ID', { path, topicId: known });
  files.replace(path, new TextEncoder().encode(`${START}${known}`));
  return known;
}

function validTopicId(files: Files, path: string): string | null {
  try {
    return parse(readDerived(files, path), path);
  } catch (error) {
    if (error instanceof StorageError) return null;
    throw error;
  }
}

function commonCharacters(left: string, right: string): number {
  return left.split('').filter((character, index) => character === right[index]).length;
}

function parse(bytes: Uint8Array, path: string): string | null {
  const text = new TextDecoder().decode(bytes).replace(/\0+$/, '');
  if (START.startsWith(text) || /^version: 0\ntopic_id: [A-Za-z0-9_-]{0,21}$/.test(text)) return null;
  const found = /^version: 0\s*\ntopic_id: ([A-Za-z0-9_-]{22})\s*$/.exec(text);
  if (found !== null) return found[1]!;
  const remedy = "Copy the file from another partition of the topic, or write the ID from 'millrace topics --describe' into it";
  throw new StorageError('corrupt', path, `expected "version: 0" and a topic ID, found ${JSON.stringify(text.slice(0, 80))}. ${remedy}`);
}

/** Writes the file without syncing it: the first flush of the log does that with `syncTopicId`. */
export function writeTopicId(files: Files, directory: string, topicId: string): void {
  const file = files.open(`${directory}/${FILE_NAME}`, 'truncate');
  try {
    const content = new TextEncoder().encode(`${START}${topicId}`);
    writeFully(file, content, content.length, 0);
  } finally {
    file.close();
  }
}

export async function syncTopicId(files: Files, directory: string): Promise<void> {
  const file = files.open(`${directory}/${FILE_NAME}`, 'readWrite');
  try {
    await file.sync();
  } finally {
    file.close();
  }
}

/** Creates the directory of a backup, and keeps other users out of it: topics can contain passwords. */
import { chmodSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { nodeFiles, type Files } from '@millrace/platform';
import type { ToolIo } from '../../cli/io.js';
import { ToolError } from '../../cli/tool.js';
import type { SavedTopic } from './manifest.js';
import { partitionFiles } from './partition-file.js';

/** Where a backup is stored. A simulation replaces it. */
export interface Disk {
  /** New files and directories are only for their owner. */
  readonly files: Files;
  /** Takes all permissions from the group and from others. */
  restrict(path: string): void;
}

export function nodeDisk(): Disk {
  return {
    files: nodeFiles({ isPrivate: true }),
    restrict(path) {
      const mode = statSync(path, { throwIfNoEntry: false })?.mode ?? 0;
      if ((mode & 0o077) !== 0) chmodSync(path, mode & 0o7700);
    },
  };
}

/** Also syncs the new names. Otherwise a power failure could undo the whole directory after a run has reported success. */
export function makeDurableDirectory(files: Files, directory: string): void {
  if (files.exists(directory)) return;
  const parent = dirname(resolve(directory));
  makeDurableDirectory(files, parent);
  files.makeDirectory(directory);
  files.syncDirectory(parent);
}

/** File systems and the Finder of macOS create these in a directory that looks empty. */
const systemEntries: ReadonlySet<string> = new Set(['lost+found', '.DS_Store']);

/** The directory could be a log directory of a broker, whose segments have the same names. */
export function requireEmpty(files: Files, directory: string): void {
  const other = files.list(directory).find((name) => !name.startsWith('backup.') && !systemEntries.has(name));
  if (other !== undefined) throw new ToolError(`${directory} contains ${other}, but no backup. Use an empty directory.`);
}

/** For a directory that existed already, and for the files of earlier runs. */
export function restrictBackup(disk: Disk, directory: string, topics: readonly SavedTopic[], io: ToolIo): void {
  const own = disk.files.list(directory).flatMap((name) => (name.startsWith('backup.') ? [join(directory, name)] : []));
  const partitions = partitionFiles(disk.files, directory, topics).flatMap(({ path }) => [dirname(path), path]);
  let failure: string | null = null;
  for (const path of [directory, ...own, ...partitions]) {
    try {
      disk.restrict(path);
    } catch (error) {
      // A mount point often belongs to another user, and some network file systems have no permissions.
      failure ??= `Other users may be able to read ${path}: ${(error as Error).message}`;
    }
  }
  if (failure !== null) io.err(failure);
}

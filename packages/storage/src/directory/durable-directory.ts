/** Creates a directory that survives a loss of power: syncs its name and the names of all directories above it. */
import { FileError, type Files } from '@millrace/platform';

/** A directory that this process may not read was not created by it, and neither were those above. */
const notOurs: ReadonlySet<string> = new Set(['EACCES', 'EPERM']);

export function makeDurableDirectory(files: Files, path: string): void {
  files.makeDirectory(path);
  for (let at = path; at !== '/' && at !== '.';) {
    at = parentOf(at);
    try {
      files.syncDirectory(at);
    } catch (error) {
      if (error instanceof FileError && notOurs.has(error.code)) return;
      throw error;
    }
  }
}

/** The same with the syncs in the thread pool. */
export async function makeDurableDirectoryAsync(files: Files, path: string): Promise<void> {
  files.makeDirectory(path);
  for (let at = path; at !== '/' && at !== '.';) {
    at = parentOf(at);
    try {
      await files.syncDirectoryAsync(at);
    } catch (error) {
      if (error instanceof FileError && notOurs.has(error.code)) return;
      throw error;
    }
  }
}

function parentOf(path: string): string {
  const trimmed = path.replace(/\/+$/, '');
  const slash = trimmed.lastIndexOf('/');
  if (slash < 0) return '.';
  return slash === 0 ? '/' : trimmed.slice(0, slash);
}

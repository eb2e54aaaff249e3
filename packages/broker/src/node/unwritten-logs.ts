import { FileError } from '@millrace/platform';
import type { Log } from '@millrace/storage';

/** Whether this is what a power failure leaves of a new partition before its first sync: a directory without a topic ID and without records. */
export function isUnwritten({ topicId, logEndOffset, failure, files, directory }: Log): boolean {
  if (topicId !== '' || logEndOffset > 0 || failure !== null) return false;
  try {
    // A segment that was renamed is not a part of the log, but it has records.
    return files.list(directory).every((name) => !name.includes('.log') || files.stat(`${directory}/${name}`)?.size === 0);
  } catch (error) {
    if (error instanceof FileError) return false;
    throw error;
  }
}

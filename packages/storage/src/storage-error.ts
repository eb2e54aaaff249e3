import { FileError } from '@millrace/platform';

/**
 * 'io': a file call failed. 'locked': another broker uses the directory. 'not-formatted': it has no meta.properties.
 * 'inconsistent': it belongs to another cluster or node, or holds something twice. 'corrupt': a file has invalid content.
 */
export type StorageErrorKind = 'io' | 'locked' | 'not-formatted' | 'inconsistent' | 'corrupt';

/** The error that this package throws. Its message begins with the path of the file or directory. */
export class StorageError extends Error {
  override readonly name = 'StorageError';
  readonly kind: StorageErrorKind;
  readonly path: string;

  constructor(kind: StorageErrorKind, path: string, reason: string, cause?: unknown) {
    super(`${path}: ${reason}`, cause === undefined ? undefined : { cause });
    this.kind = kind;
    this.path = path;
  }
}

/** Converts a failed file call. Throws any other error on, because it is a bug or a crash of the simulation. */
export function asStorageError(error: unknown, path: string): StorageError {
  if (error instanceof StorageError) return error;
  if (error instanceof Error && error.name === 'FileError') return new StorageError('io', path, error.message, error);
  throw error;
}

const writingCalls: ReadonlySet<string> = new Set(['open', 'write', 'makeDirectory', 'rename']);

/**
 * Whether a call found no room on the disk or in the quota, and may be repeated. A sync never counts: nobody knows which bytes it has lost,
 * and the next one may succeed without them.
 */
export function isDiskFull(error: unknown): boolean {
  const cause = error instanceof StorageError ? error.cause : error;
  if (!(cause instanceof FileError) || (cause.code !== 'ENOSPC' && cause.code !== 'EDQUOT')) return false;
  // `Files.replace` makes several calls. The error of Node.js names the one that failed.
  const call = cause.operation === 'replace' ? (cause.cause as { syscall?: string } | undefined)?.syscall : cause.operation;
  return writingCalls.has(call ?? '');
}

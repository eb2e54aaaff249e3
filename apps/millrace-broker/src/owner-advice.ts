/** The remedy for a log directory of another user. That is the usual first error with a bind mount, which Docker creates for root. */
import { statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

export interface User {
  readonly uid: number;
  readonly gid: number;
}

/** Null on Windows. */
function thisUser(): User | null {
  return process.getuid === undefined || process.getgid === undefined ? null : { uid: process.getuid(), gid: process.getgid() };
}

/** Returns the message of a failed start, with the remedy if one applies. It takes text, because a supervisor gets only that from its nodes. */
export function withOwnerAdvice(message: string, directories: readonly string[], user: User | null = thisUser()): string {
  if (user === null || !message.includes('(EACCES)')) return message;
  for (const directory of directories.filter((one) => message.includes(one))) {
    // The lock is the first file that a node writes in a directory that is formatted.
    const { path, uid } = nearestOwner(join(resolve(directory), '.lock'));
    if (uid === user.uid) continue;
    return (
      `${message.replace(/\.$/, '')}. The broker runs as user ${user.uid}, but ${path} belongs to user ${uid}. ` +
      `Run \`chown -R ${user.uid}:${user.gid}\` on the log directory, after you have created it. ` +
      'For a container, run it on the directory of the host that you mount.'
    );
  }
  return message;
}

/** The owner of this path, or of the nearest directory above it that exists and can be reached. */
function nearestOwner(path: string): { path: string; uid: number } {
  try {
    return { path, uid: statSync(path).uid };
  } catch (error) {
    if (dirname(path) === path) throw error;
    return nearestOwner(dirname(path));
  }
}

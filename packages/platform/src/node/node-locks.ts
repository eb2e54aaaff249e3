/** File locks that are compatible with Java's FileLock. The system allows one process to lock a file twice, so a table refuses the second lock. */
import path from 'node:path';
import type { FileLock } from '../files.js';
import { lockInDeno } from './deno-lock.js';
import { fileFailure } from './failures.js';
import { fs } from './fs.js';
import { chooseLockMethod, type TryLock } from './lock-methods.js';

const held: Set<string> = new Set();
let tryLock: TryLock | null = null;

export function lockFile(file: string): FileLock | null {
  try {
    const key = path.join(fs.realpathSync(path.dirname(file)), path.basename(file));
    if (held.has(key)) return null;
    const unlock = 'deno' in process.versions ? lockInDeno(file) : lockNatively(file);
    if (unlock === null) return null;
    held.add(key);
    let isMine = true;
    return {
      release: () => {
        if (!isMine) return;
        isMine = false;
        held.delete(key);
        unlock();
      },
    };
  } catch (error) {
    throw fileFailure('lock', file, error);
  }
}

/** Returns a function that releases the lock, or null if another process has it. */
function lockNatively(file: string): (() => void) | null {
  const descriptor = fs.openSync(file, fs.constants.O_RDWR | fs.constants.O_CREAT, 0o640);
  let locked = false;
  try {
    tryLock ??= chooseLockMethod();
    locked = tryLock(descriptor);
  } finally {
    if (!locked) fs.closeSync(descriptor);
  }
  return locked ? () => fs.closeSync(descriptor) : null;
}

/**
 * Ways to lock an open file. With each, the kernel releases the lock when the file is closed or the process dies. A file with a process ID
 * would stay after a crash, and the ID would mean nothing in another container.
 */
import { fs } from './fs.js';
import { loadKoffi, loadNativeModule } from './native-modules.js';

/** Returns false if another process has the lock. */
export type TryLock = (descriptor: number) => boolean;

export const F_OFD_SETLK: number = 37;
const F_WRLCK = 1;
/** `struct flock` on 64-bit Linux starts with the type of the lock. Zeros in the rest select the whole file. */
const FLOCK_BYTES = 32;

export function chooseLockMethod(): TryLock {
  const native = loadNativeModule('fs-native-extensions') as { tryLock: TryLock } | null;
  const tryLock = native?.tryLock ?? fcntlLock();
  return tryLock === null ? flockCommand : (descriptor) => tryLock(descriptor) && !hasOtherLock(descriptor, 'FLOCK');
}

/** The argument of fcntl for an exclusive lock of the whole file. */
export function wholeFileLock(): Uint8Array {
  const lock = Buffer.alloc(FLOCK_BYTES);
  lock.writeInt16LE(F_WRLCK);
  return lock;
}

/** The same lock as that of fs-native-extensions, which has no binary for musl. */
function fcntlLock(): TryLock | null {
  const koffi = loadKoffi();
  if (koffi === null) return null;
  const fcntl = koffi.load(null).func('int fcntl(int descriptor, int command, void *lock)');
  return (descriptor) => {
    if (fcntl(descriptor, F_OFD_SETLK, wholeFileLock()) === 0) return true;
    const number = koffi.errno();
    const code = Object.entries(process.getBuiltinModule('node:os').constants.errno).find(([, one]) => one === number)?.[0];
    if (code === 'EAGAIN' || code === 'EACCES') return false;
    throw Object.assign(new Error(`fcntl failed with errno ${number}`), { code });
  };
}

/** BusyBox and util-linux have this command. Its lock belongs to the open file that it inherits, so the lock outlives the command. */
function flockCommand(descriptor: number): boolean {
  const { error, status, stderr } = process
    .getBuiltinModule('node:child_process')
    .spawnSync('flock', ['-n', '3'], { stdio: ['ignore', 'ignore', 'pipe', descriptor], encoding: 'utf8' });
  if (error !== undefined)
    throw (error as NodeJS.ErrnoException).code === 'ENOENT' ? Object.assign(error, { code: 'MODULE_NOT_FOUND' }) : error;
  if (status === 0) return !hasOtherLock(descriptor, 'POSIX|OFDLCK');
  if (status === 1 && stderr === '') return false;
  throw Object.assign(new Error(`flock failed: ${stderr.trim()}`), { code: 'ENOLCK' });
}

/** On Linux, the locks of flock and fcntl do not exclude each other, but the kernel lists both. Call it with a locked descriptor. */
function hasOtherLock(descriptor: number, kinds: string): boolean {
  const file = /^lock:.* (\w+:\w+:\d+) /m.exec(procText(`/proc/self/fdinfo/${descriptor}`))?.[1];
  return file !== undefined && new RegExp(`(${kinds}) .* ${file} `).test(procText('/proc/locks'));
}

/** Empty on other systems, and in a sandbox that hides the file. */
function procText(path: string): string {
  try {
    return fs.readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

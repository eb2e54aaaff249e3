/**
 * File locks in Deno, which the native module would end, because it lacks a function of libuv. Deno's own lock uses flock. On Linux that does
 * not exclude the fcntl lock of Node.js, Bun and Java, so this file takes both.
 */
import { fs } from './fs.js';
import { F_OFD_SETLK, wholeFileLock } from './lock-methods.js';

interface LibC {
  open(path: Uint8Array, flags: number): number;
  fcntl(descriptor: number, command: number, lock: Uint8Array): number;
  close(descriptor: number): number;
}

interface DenoRuntime {
  openSync(file: string, options: object): { tryLockSync(isExclusive: boolean): boolean; unlockSync(): void; close(): void };
  dlopen(library: string, symbols: object): { readonly symbols: LibC };
  readonly permissions: { querySync(permission: { name: string }): { readonly state: string } };
}

const O_CLOEXEC = 0x80000;
let libC: LibC | undefined;

/** Returns a function that releases the lock, or null if another process has it. */
export function lockInDeno(file: string): (() => void) | null {
  const deno = Reflect.get(globalThis, 'Deno') as DenoRuntime;
  const opened = deno.openSync(file, { read: true, write: true, create: true, mode: 0o640 });
  let unlock: (() => void) | null = null;
  try {
    if (!opened.tryLockSync(true)) return null;
    unlock = lockWithFcntl(deno, file);
    if (unlock === null) {
      // On NFS, flock is an fcntl lock, so the other holder may be this process.
      opened.unlockSync();
      unlock = lockWithFcntl(deno, file);
    }
  } finally {
    if (unlock === null) opened.close();
  }
  if (unlock === null) return null;
  const unlockFcntl = unlock;
  return () => {
    unlockFcntl();
    opened.close();
  };
}

/** A broker has all permissions. A program with fewer keeps Deno's lock alone, which Node.js and Bun look for. */
function lockWithFcntl(deno: DenoRuntime, file: string): (() => void) | null {
  if (process.platform !== 'linux' || deno.permissions.querySync({ name: 'ffi' }).state !== 'granted') return () => {};
  libC ??= deno.dlopen('libc.so.6', {
    open: { parameters: ['buffer', 'i32'], result: 'i32' },
    fcntl: { parameters: ['i32', 'i32', 'buffer'], result: 'i32' },
    close: { parameters: ['i32'], result: 'i32' },
  }).symbols;
  const library = libC;
  const descriptor = library.open(Buffer.from(`${file}\0`), fs.constants.O_RDWR | O_CLOEXEC);
  if (descriptor < 0) throw Object.assign(new Error(`cannot open ${file} for fcntl`), { code: 'ENOLCK' });
  if (library.fcntl(descriptor, F_OFD_SETLK, wholeFileLock()) === 0) return () => void library.close(descriptor);
  library.close(descriptor);
  return null;
}

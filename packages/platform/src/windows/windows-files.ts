/**
 * Keeps the promises of `Files` on Windows, so that no caller has to know its rules.
 *
 * - Windows renames no directory with an open file. So such files give up their handles, and open again at their next use.
 * - It replaces no open file, and may keep the name of a removed one. So such a file gets a hidden name until it is closed.
 * - Virus scanners and indexers hold files for a moment. So a refused call is repeated for some seconds.
 */
import { FileError } from '../file-error.js';
import type { File, FileLock, Files, OpenMode } from '../files.js';
import { directoryOf, replaceByRename, replaceByRenameAsync } from '../memory/replace-by-rename.js';
import { type Handle, MovableFile } from './movable-file.js';

export interface WindowsSystem {
  /** The calls of the system, with its rules. */
  readonly files: Omit<Files, 'open'> & { open(path: string, mode: OpenMode): Handle };
  /** The absolute path, with `/` between its names. */
  resolve(path: string): string;
  /** Stops the whole thread. */
  block(delayMs: number): void;
  /** With 0 it waits for the next turn. */
  sleep(delayMs: number): Promise<void>;
}

const HIDDEN_SUFFIX = '.millrace-removed';
/** About five seconds in all. */
const retryDelaysMs = [1, 2, 5, 10, 20, 50, 100, 200, 400, 800, 1_600, 1_800];
/** What Windows says if another process holds the file. At `open`, EPERM is a matter of permissions. */
const heldCodes: readonly string[] = ['EPERM', 'EBUSY', 'ENOTEMPTY'];

export function windowsFiles(system: WindowsSystem): Files {
  const { files } = system;
  const names = new OpenNames(system);
  const own: Files = {
    ...(files.maxOpenFiles && { maxOpenFiles: files.maxOpenFiles.bind(files) }),
    ...(files.separateQueue && { separateQueue: files.separateQueue.bind(files) }),
    open: (path, mode) => names.open(path, mode),
    exists: (path) => files.exists(path),
    stat: (path) => files.stat(path),
    list: (path) => names.list(path),
    makeDirectory: (path) => files.makeDirectory(path),
    rename: (from, to) => patiently(system, () => names.rename(from, to)),
    renameAsync: (from, to) =>
      patientlyAsync(system, () => {
        names.rename(from, to);
        return system.sleep(0);
      }),
    remove: (path) =>
      patientlyAsync(system, () => {
        names.hideOpenFiles(path);
        return files.remove(path);
      }),
    removeSync: (path) =>
      patiently(system, () => {
        names.hideOpenFiles(path);
        files.removeSync(path);
      }),
    removeDirectory: (path) =>
      patientlyAsync(system, () => {
        names.hideOpenFiles(path);
        return files.removeDirectory(path);
      }),
    readAll: (path) => patiently(system, () => files.readAll(path), ['EBUSY']),
    replace: (path, content) => replaceByRename(own, path, content),
    replaceAsync: (path, content) => replaceByRenameAsync(own, path, content),
    syncDirectory: (path) => files.syncDirectory(path),
    syncDirectoryAsync: (path) => files.syncDirectoryAsync(path),
    freeBytes: (path) => files.freeBytes(path),
    setModified: (path, ms) => patiently(system, () => files.setModified(path, ms), ['EBUSY']),
    lock: (path) => names.lock(path),
  };
  return own;
}

/** Knows where each open file is. */
class OpenNames {
  readonly #system: WindowsSystem;
  readonly #open = new Set<MovableFile>();
  readonly #lockedDirectories = new Set<string>();
  #hiddenCount = 0;

  constructor(system: WindowsSystem) {
    this.#system = system;
  }

  open(path: string, mode: OpenMode): File {
    const system = this.#system;
    const open = (at: string, how: OpenMode): Handle => patiently(system, () => system.files.open(at, how), ['EBUSY']);
    const file = new MovableFile(open(path, mode), system.resolve(path), {
      reopen: (location) => open(location, mode === 'read' ? 'read' : 'readWrite'),
      nextTurn: () => system.sleep(0),
      onClosed: () => {
        this.#open.delete(file);
        if (isHidden(file.location)) this.#removeIfUnused(file.location);
      },
    });
    this.#open.add(file);
    return file;
  }

  /** Removes the hidden files that a crash has left, but only under a lock: elsewhere another process may use them. */
  list(path: string): string[] {
    const directory = this.#system.resolve(path);
    const names = this.#system.files.list(path);
    const isOwn = [...this.#lockedDirectories].some((locked) => isWithin(directory, locked));
    if (isOwn) for (const name of names.filter(isHidden)) this.#removeIfUnused(`${directory}/${name}`);
    return names.filter((name) => !isHidden(name));
  }

  lock(path: string): FileLock | null {
    const lock = this.#system.files.lock(path);
    if (lock === null) return null;
    const directory = directoryOf(this.#system.resolve(path));
    this.#lockedDirectories.add(directory);
    return {
      release: () => {
        this.#lockedDirectories.delete(directory);
        lock.release();
      },
    };
  }

  /** Replacing a file that is open takes two steps. A crash between them leaves only the source. */
  rename(from: string, to: string): void {
    const source = this.#system.resolve(from);
    const target = this.#system.resolve(to);
    const replacesOpenFile = !isWithin(target, source) && this.#within(target).some(({ location }) => location.length === target.length);
    const hidden = replacesOpenFile ? this.#hide(target, directoryOf(target)) : null;
    try {
      this.#move(from, to);
    } catch (error) {
      if (hidden !== null) patiently(this.#system, () => this.#move(hidden, to));
      throw error;
    }
  }

  /** Takes the open files out of a file or directory that is to be removed. */
  hideOpenFiles(path: string): void {
    const removed = this.#system.resolve(path);
    for (const file of this.#within(removed)) {
      // A file that is open twice has moved with its first handle.
      if (isWithin(file.location, removed) && this.#system.files.exists(file.location)) this.#hide(file.location, directoryOf(removed));
    }
  }

  #hide(location: string, directory: string): string {
    const hidden = `${directory}/${++this.#hiddenCount}${HIDDEN_SUFFIX}`;
    this.#move(location, hidden);
    return hidden;
  }

  #move(from: string, to: string): void {
    const source = this.#system.resolve(from);
    const target = this.#system.resolve(to);
    const moved = this.#within(source);
    for (const file of moved) if (file.location.length > source.length) file.suspend();
    this.#system.files.rename(from, to);
    for (const file of moved) file.location = target + file.location.slice(source.length);
  }

  #removeIfUnused(hidden: string): void {
    // If it fails, the next listing tries again.
    if (this.#within(hidden).length === 0) patientlyAsync(this.#system, () => this.#system.files.remove(hidden)).catch(() => {});
  }

  #within(location: string): MovableFile[] {
    return [...this.#open].filter((file) => isWithin(file.location, location));
  }
}

const isHidden = (name: string): boolean => name.endsWith(HIDDEN_SUFFIX);

/** Whether `inner` is `outer` or lies in it. */
function isWithin(inner: string, outer: string): boolean {
  if (inner.length !== outer.length && inner[outer.length] !== '/') return false;
  return inner.slice(0, outer.length).toLowerCase() === outer.toLowerCase();
}

function patiently<T>(system: WindowsSystem, call: () => T, codes: readonly string[] = heldCodes): T {
  for (const delayMs of retryDelaysMs) {
    try {
      return call();
    } catch (error) {
      if (!(error instanceof FileError && codes.includes(error.code))) throw error;
    }
    system.block(delayMs);
  }
  return call();
}

async function patientlyAsync(system: WindowsSystem, call: () => Promise<void>): Promise<void> {
  for (const delayMs of retryDelaysMs) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof FileError && heldCodes.includes(error.code))) throw error;
    }
    await system.sleep(delayMs);
  }
  return call();
}

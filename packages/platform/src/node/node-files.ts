/** The machine's files, through node:fs. */
import path from 'node:path';
// Not the globals: the fake timers of a test would stop an embedded broker.
import { setImmediate, setTimeout } from 'node:timers';
import type { Files, FileStat, OpenMode } from '../files.js';
import { windowsFiles, type WindowsSystem } from '../windows/windows-files.js';
import { descriptors } from './descriptors.js';
import { fileFailure } from './failures.js';
import { fs } from './fs.js';
import { NodeFile } from './node-file.js';
import { lockFile } from './node-locks.js';
import { callInTurn, queueOf, separateQueue } from './thread-pool.js';
import { volumeSize } from './volume-size.js';

const { O_RDONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC } = fs.constants;
const STICKY_BIT = 0o1000;

const openFlags: Record<OpenMode, number> = {
  read: O_RDONLY,
  readWrite: O_RDWR,
  create: O_RDWR | O_CREAT,
  createNew: O_RDWR | O_CREAT | O_EXCL,
  truncate: O_RDWR | O_CREAT | O_TRUNC,
};

function call<T>(operation: string, file: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw fileFailure(operation, file, error);
  }
}

async function callAsync<T>(operation: string, file: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    throw fileFailure(operation, file, error);
  }
}

function statOf(file: string): FileStat | null {
  const stat = fs.statSync(file, { throwIfNoEntry: false });
  if (stat === undefined) return null;
  return { size: stat.size, modifiedMs: Math.round(stat.mtimeMs), isDirectory: stat.isDirectory() };
}

/**
 * Creates the parents too. The recursive `mkdirSync` of Node.js never returns if a parent exists but cannot have directories. That is so
 * in /proc, and in a working directory that was removed.
 */
function makeDirectory(directory: string, mode: number): void {
  try {
    fs.mkdirSync(directory, mode);
  } catch (error) {
    if (isDirectory(directory)) return;
    const parent = path.dirname(directory);
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || fs.existsSync(parent)) throw error;
    makeDirectory(parent, mode);
    makeDirectory(directory, mode);
  }
}

function isDirectory(file: string): boolean {
  try {
    return fs.statSync(file).isDirectory();
  } catch {
    return false;
  }
}

function denyOthers(directory: string): void {
  const stat = fs.statSync(directory, { throwIfNoEntry: false });
  if (stat === undefined || stat.uid !== process.geteuid?.() || (stat.mode & STICKY_BIT) !== 0) return;
  if ((stat.mode & 0o007) !== 0) fs.chmodSync(directory, stat.mode & 0o7770);
}

function syncDirectory(directory: string): void {
  // Windows cannot open directories, and makes names durable by itself.
  if (process.platform === 'win32') return;
  const descriptor = fs.openSync(directory, O_RDONLY);
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

async function syncDirectoryAsync(directory: string): Promise<void> {
  if (process.platform === 'win32') return;
  // Opened at once, because the directory may have another name in the next turn.
  const opened = new NodeFile(directory, O_RDONLY);
  try {
    await opened.sync(fs.fsync);
  } finally {
    opened.close();
  }
}

/** Runs a step that removes or replaces names. */
function changing<T>(names: readonly string[], step: () => T): T {
  const ends: (() => void)[] = [];
  const end = (): void => ends.forEach((one) => one());
  try {
    for (const name of names) ends.push(descriptors.changing(name));
    const result = step();
    if (result instanceof Promise) result.then(end, end);
    else end();
    return result;
  } catch (error) {
    end();
    throw error;
  }
}

function rename(from: string, to: string): void {
  changing([to], () => fs.renameSync(from, to));
  descriptors.renamed(from, to);
}

function renameAsync(from: string, to: string): Promise<void> {
  return changing([from, to], () => fs.promises.rename(from, to));
}

function writeWhole(file: string, content: Uint8Array, mode: number): void {
  const descriptor = fs.openSync(file, openFlags.truncate, mode);
  try {
    let done = 0;
    while (done < content.length) done += fs.writeSync(descriptor, content, done, content.length - done, done);
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

async function writeWholeAsync(file: string, content: Uint8Array, mode: number): Promise<void> {
  const opened = new NodeFile(file, openFlags.truncate, mode);
  try {
    let done = 0;
    while (done < content.length) done += await opened.write(content, done, content.length - done, done);
    await opened.sync(fs.fsync);
  } finally {
    opened.close();
  }
}

/** By default the owner and the group can read new files. The group is for backup agents and the fsGroup of Kubernetes. */
export function nodeFiles({
  isPrivate = false,
  isPublic = false,
}: { readonly isPrivate?: boolean; readonly isPublic?: boolean } = {}): Files {
  const files = systemFiles(isPrivate ? 0o700 : isPublic ? 0o777 : 0o750);
  if (process.platform !== 'win32') return files;
  return windowsFiles({
    files,
    resolve: (file) => path.resolve(file).replaceAll('\\', '/'),
    block: (delayMs) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs),
    sleep: (delayMs) => new Promise((resolve) => (delayMs === 0 ? setImmediate(resolve) : setTimeout(resolve, delayMs))),
  });
}

function systemFiles(directoryMode: number): WindowsSystem['files'] {
  const fileMode = directoryMode & 0o644;
  return {
    open: (file, mode) => call('open', file, () => new NodeFile(file, openFlags[mode], fileMode)),
    maxOpenFiles: () => descriptors.budget,
    exists: (file) => fs.existsSync(file),
    stat: (file) => call('stat', file, () => statOf(file)),
    list: (directory) => call('list', directory, () => fs.readdirSync(directory).toSorted()),
    makeDirectory: (directory) => call('makeDirectory', directory, () => makeDirectory(directory, directoryMode)),
    rename: (from, to) => call('rename', from, () => rename(from, to)),
    renameAsync: (from, to) => callAsync('rename', from, () => renameAsync(from, to)),
    remove: (file) => callAsync('remove', file, () => removeFile(file)),
    removeSync: (file) =>
      call('remove', file, () => {
        if (fs.lstatSync(file, { throwIfNoEntry: false }) !== undefined) changing([file], () => fs.unlinkSync(file));
      }),
    removeDirectory: (directory) => callAsync('removeDirectory', directory, () => changing([directory], () => removeDirectory(directory))),
    readAll: (file) => call('read', file, () => fs.readFileSync(file)),
    replace: (file, content) =>
      call('replace', file, () => {
        writeWhole(`${file}.tmp`, content, fileMode);
        rename(`${file}.tmp`, file);
        syncDirectory(path.dirname(file));
      }),
    replaceAsync: (file, content) =>
      callAsync('replace', file, async () => {
        await writeWholeAsync(`${file}.tmp`, content, fileMode);
        await renameAsync(`${file}.tmp`, file);
        await syncDirectoryAsync(path.dirname(file));
      }),
    syncDirectory: (directory) => call('syncDirectory', directory, () => syncDirectory(directory)),
    syncDirectoryAsync: (directory) => callAsync('syncDirectory', directory, () => syncDirectoryAsync(directory)),
    freeBytes: (directory) => call('freeBytes', directory, () => volumeSize(directory, fs.statfsSync(directory))),
    setModified: (file, ms) => call('setModified', file, () => fs.utimesSync(file, ms / 1000, ms / 1000)),
    denyOthers: (directory) => call('denyOthers', directory, () => denyOthers(directory)),
    lock: lockFile,
    separateQueue,
  };
}

/** `fs.rm` alone would remove all segments of a log at once, and take every thread of the pool. */
async function removeDirectory(directory: string): Promise<void> {
  try {
    if ((await fs.promises.lstat(directory)).isDirectory())
      for (const entry of await fs.promises.readdir(directory, { withFileTypes: true }))
        if (entry.isFile()) await removeFile(path.join(directory, entry.name));
  } catch {
    // `fs.rm` reports the same error, unless the directory is gone.
  }
  await fs.promises.rm(directory, { recursive: true, force: true });
}

async function removeFile(file: string): Promise<void> {
  const queue = queueOf(file);
  const removal = queue.lastRemoval.then(() => changing([file], () => callInTurn(fs.unlink, file, queue)));
  queue.lastRemoval = removal.catch(() => {});
  try {
    await removal;
  } catch (error) {
    if ((error as { code?: unknown }).code !== 'ENOENT') throw error;
  }
}

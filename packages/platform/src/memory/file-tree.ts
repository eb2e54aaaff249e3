/** A directory tree in memory with a capacity. Names change only through `apply`, which takes all changes of one operation. */
import { FileError } from '../file-error.js';
import { DirectoryInode, FileInode, type Inode } from './inode.js';

/** Gives the name to this inode, or removes the name if null. */
export interface NameChange {
  directory: DirectoryInode;
  name: string;
  inode: Inode | null;
}

export interface TreeOptions {
  /** Total size of all files. A write beyond it fails with ENOSPC. */
  capacityBytes?: number;
  now: () => number;
  /** Names keep their case, but match in any case. */
  ignoresCase?: boolean;
  /** Called after names have changed. */
  onNames?: (changes: readonly NameChange[]) => void;
  /** Called for each new file. */
  onFile?: (file: FileInode) => void;
}

export class FileTree {
  readonly root: DirectoryInode = new DirectoryInode();
  capacityBytes: number;
  usedBytes = 0;
  readonly #options: TreeOptions;

  constructor(options: TreeOptions) {
    this.#options = options;
    this.capacityBytes = options.capacityBytes ?? Infinity;
  }

  /** Another tree with the same names and contents. No file of it is open. */
  copy(): FileTree {
    const copied = new FileTree(this.#options);
    copied.#take(this.root, copied.root);
    return copied;
  }

  #take(from: DirectoryInode, to: DirectoryInode): void {
    to.modifiedMs = from.modifiedMs;
    for (const [name, inode] of from.entries) {
      const taken = inode.isDirectory ? new DirectoryInode() : new FileInode(inode.content.copy());
      taken.modifiedMs = inode.modifiedMs;
      to.entries.set(name, taken);
      if (inode.isDirectory) this.#take(inode, taken as DirectoryInode);
      else {
        (taken as FileInode).holders = 1;
        this.usedBytes += inode.content.size;
      }
    }
  }

  now(): number {
    return this.#options.now();
  }

  /** The inode at this path, or undefined. */
  find(operation: string, path: string): Inode | undefined {
    let inode: Inode | undefined = this.root;
    for (const name of namesOf(path)) {
      if (inode === undefined) return undefined;
      if (!inode.isDirectory) throw new FileError('ENOTDIR', operation, path);
      inode = inode.entries.get(this.#storedName(inode, name));
    }
    return inode;
  }

  /** The parent directory of this path and the last part of its name. */
  parentOf(operation: string, path: string): { directory: DirectoryInode; name: string } {
    const names = namesOf(path);
    const name = names.pop();
    if (name === undefined) throw new FileError('EINVAL', operation, path);
    const directory = this.find(operation, names.join('/'));
    if (directory === undefined) throw new FileError('ENOENT', operation, path);
    if (!directory.isDirectory) throw new FileError('ENOTDIR', operation, path);
    return { directory, name: this.#storedName(directory, name) };
  }

  #storedName(directory: DirectoryInode, name: string): string {
    if (this.#options.ignoresCase !== true || directory.entries.has(name)) return name;
    const wanted = name.toLowerCase();
    for (const stored of directory.entries.keys()) if (stored.toLowerCase() === wanted) return stored;
    return name;
  }

  newFile(): FileInode {
    const file = new FileInode();
    file.modifiedMs = this.now();
    this.#options.onFile?.(file);
    return file;
  }

  apply(changes: readonly NameChange[]): void {
    for (const change of changes) {
      const before = change.directory.entries.get(change.name);
      if (change.inode === null) change.directory.entries.delete(change.name);
      else change.directory.entries.set(change.name, change.inode);
      if (change.inode instanceof FileInode) change.inode.holders++;
      if (before instanceof FileInode) this.release(before);
      change.directory.modifiedMs = this.now();
    }
    this.#options.onNames?.(changes);
  }

  /** Called when a name or an open file of this inode is gone. */
  release(file: FileInode): void {
    file.holders--;
    if (file.holders > 0) return;
    this.usedBytes -= file.content.size;
  }

  /** How many of the `wanted` bytes can still be added to the file. */
  roomFor(file: FileInode, wanted: number): number {
    return Math.max(0, Math.min(wanted, this.capacityBytes - this.usedBytes + file.content.size));
  }

  write(file: FileInode, source: Uint8Array, offset: number, length: number, position: number): void {
    const before = file.content.size;
    file.watch?.beforeChange(file.content, position, length);
    file.content.write(source, offset, length, position);
    file.modifiedMs = this.now();
    this.usedBytes += file.content.size - before;
  }

  resize(file: FileInode, size: number): void {
    const before = file.content.size;
    file.watch?.beforeChange(file.content, Math.min(size, before), Math.max(0, before - size));
    file.content.resize(size);
    file.modifiedMs = this.now();
    this.usedBytes += size - before;
  }
}

/** Splits a path at '/' and '\'. Skips '.' and empty parts; '..' goes up. */
function namesOf(path: string): string[] {
  const names: string[] = [];
  for (const name of path.split(/[/\\]/)) {
    if (name === '' || name === '.') continue;
    if (name === '..') names.pop();
    else names.push(name);
  }
  return names;
}

/** The disk of a simulated node, which survives crashes. Knows what a power failure can undo, and injects faults. */
import { FileError } from '../file-error.js';
import { FileTree } from '../memory/file-tree.js';
import { FileInode, type DirectoryInode } from '../memory/inode.js';
import type { Random } from '../random.js';
import { healthyDisk, type DiskFaults, type Faults } from './faults.js';
import { type OperatingSystem, WindowsRules } from './system-rules.js';
import { UnsyncedContent } from './unsynced-content.js';
import { UnsyncedNames } from './unsynced-names.js';

export class SimulatedDisk {
  readonly tree: FileTree;
  readonly names: UnsyncedNames = new UnsyncedNames();
  readonly faults: DiskFaults = healthyDisk();
  /** Null on other systems. */
  readonly windowsRules: WindowsRules | null;
  /** Number of file operations since the start of the simulation. */
  calls = 0;
  readonly #random: Random;
  readonly #counts: Faults;
  #files: Set<FileInode> = new Set();
  readonly #unreadable = new WeakMap<FileInode, { position: number; endPosition: number }[]>();
  #failNext: { operation: string; code: string; matching: string }[] = [];

  constructor(random: Random, counts: Faults, now: () => number, system: OperatingSystem = 'linux') {
    this.#random = random;
    this.#counts = counts;
    this.tree = new FileTree({
      now,
      ignoresCase: system !== 'linux',
      onNames: (changes) => this.names.record(changes),
      onFile: (file) => {
        file.watch = new UnsyncedContent();
        this.#files.add(file);
      },
    });
    this.windowsRules = system === 'windows' ? new WindowsRules(this.tree, random) : null;
  }

  /** Makes the next such operation on a path that contains `matching` fail with this code ('EIO', 'ENOSPC', …). */
  failNext(operation: string, code: string, matching = ''): void {
    this.#failNext.push({ operation, code, matching });
  }

  /** Cancels the failures that `failNext` planned. */
  forgetFailures(): void {
    this.#failNext = [];
  }

  /** Reads of these bytes fail with EIO until they are written again or cut off, as with a bad sector. It follows the file through renames. */
  makeUnreadable(path: string, position: number, length: number): void {
    const inode = this.tree.find('read', path);
    if (inode?.isDirectory !== false) throw new FileError('ENOENT', 'read', path);
    this.#unreadable.set(inode, [...(this.#unreadable.get(inode) ?? []), { position, endPosition: position + length }]);
  }

  isUnreadable(inode: FileInode, position: number, length: number): boolean {
    const end = Math.min(position + length, inode.content.size);
    return this.#unreadable.get(inode)?.some((range) => range.position < end && position < range.endPosition) === true;
  }

  /** Throws if some of these bytes are unreadable. */
  checkRead(inode: FileInode, path: string, position: number, length: number): void {
    if (!this.isUnreadable(inode, position, length)) return;
    this.#counts.fileErrors++;
    throw new FileError('EIO', 'read', path);
  }

  /** A disk replaces a bad sector when it is written. */
  noteWritten(inode: FileInode, position: number, length: number): void {
    const left = this.#unreadable.get(inode)?.filter((range) => range.position < position || range.endPosition > position + length);
    if (left !== undefined) this.#unreadable.set(inode, left);
  }

  /** Throws if this operation must fail. */
  check(operation: string, path: string): void {
    this.tree.capacityBytes = this.faults.capacityBytes;
    const planned = this.#failNext.findIndex((next) => next.operation === operation && path.includes(next.matching));
    if (planned >= 0) {
      this.#counts.fileErrors++;
      throw new FileError(this.#failNext.splice(planned, 1)[0]!.code, operation, path);
    }
    const { errorRates, brokenPath } = this.faults;
    const rate = errorRates[operation] ?? 0;
    if ((brokenPath !== null && path.startsWith(brokenPath)) || (rate > 0 && this.#random.float() < rate)) {
      this.#counts.fileErrors++;
      throw new FileError('EIO', operation, path);
    }
  }

  /** How many of the `length` bytes this write writes. */
  writeLength(length: number): number {
    if (length < 2 || this.#random.float() >= this.faults.shortWriteRate) return length;
    this.#counts.shortWrites++;
    return 1 + this.#random.below(length - 1);
  }

  durationMs(operation: string): number {
    const [least, most] = operation.startsWith('sync') ? this.faults.syncMs : this.faults.callMs;
    return (least + this.#random.float() * (most - least)) * this.faults.slowness;
  }

  /** Undoes a random part of the unsynced names and bytes. */
  losePower(): void {
    this.#counts.lostNames += this.names.crash(this.#random, this.faults.lossRate);
    for (const file of this.#files) {
      this.#counts.lostSectors += (file.watch as UnsyncedContent).crash(file.content, this.#random, this.faults.lossRate);
    }
    this.forgetOpenFiles();
  }

  /** After the process has ended: removes open files that no longer have a name. */
  forgetOpenFiles(): void {
    const named = new Set<FileInode>();
    collect(this.tree.root, named);
    // Keep the order of creation, so that a seed repeats.
    this.#files = new Set([...this.#files].filter((file) => named.has(file)));
    // A loss of power can bring back a file that had no name when an earlier process ended.
    for (const file of named) this.#files.add(file);
    this.tree.usedBytes = 0;
    for (const file of this.#files) {
      file.holders = 1;
      this.tree.usedBytes += file.content.size;
    }
  }
}

function collect(directory: DirectoryInode, into: Set<FileInode>): void {
  for (const inode of directory.entries.values()) {
    if (inode.isDirectory) collect(inode, into);
    else into.add(inode);
  }
}

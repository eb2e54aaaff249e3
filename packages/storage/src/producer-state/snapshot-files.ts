/** The producer snapshot files of a log. */
import type { File, Files } from '@millrace/platform';
import { offsetFileName, offsetOfFileName, SNAPSHOT_SUFFIX } from '../segment/file-names.js';
import { writeFully } from '../segment/held-file.js';
import { readDerived } from '../segment/unreadable.js';
import { isDiskFull } from '../storage-error.js';

export class SnapshotFiles {
  readonly #files: Files;
  #directory: string;
  /** Ascending. */
  #offsets: number[] = [];
  /** Files that were written but not synced yet. */
  #unsynced: File[] = [];
  /** The snapshots that found no room on the disk, by offset. */
  readonly #unwritten: Map<number, Uint8Array> = new Map();

  /** @param names of the files in the directory */
  constructor(files: Files, directory: string, names: readonly string[]) {
    this.#files = files;
    this.#directory = directory;
    for (const name of names) {
      const offset = offsetOfFileName(name, SNAPSHOT_SUFFIX);
      if (offset >= 0) this.#offsets.push(offset);
    }
  }

  get offsets(): readonly number[] {
    return this.#offsets;
  }

  moveTo(directory: string): void {
    this.#directory = directory;
  }

  pathOf(offset: number): string {
    return `${this.#directory}/${offsetFileName(offset, SNAPSHOT_SUFFIX)}`;
  }

  /** The offset of the newest snapshot up to `offset`; -1 if there is none. */
  latestUpTo(offset: number): number {
    return this.#offsets.findLast((candidate) => candidate <= offset) ?? -1;
  }

  /** Throws a `StorageError` of kind 'corrupt' if the file is missing or unreadable. */
  read(offset: number): Uint8Array {
    return this.#unwritten.get(offset) ?? readDerived(this.#files, this.pathOf(offset));
  }

  /** If the disk is full, the snapshot stays in memory until `finishWrites`. So rolling a segment needs no room. */
  write(offset: number, bytes: Uint8Array): void {
    this.#unwritten.set(offset, bytes);
    try {
      this.finishWrites();
    } catch (error) {
      if (!isDiskFull(error)) throw error;
    }
    if (!this.#offsets.includes(offset)) {
      this.#offsets.push(offset);
      this.#offsets.sort((left, right) => left - right);
    }
  }

  /** @internal */
  lacksRoom(offset: number): boolean {
    return this.#unwritten.has(offset);
  }

  /** Writes the snapshots that are only in memory. Throws a `FileError`, also if the disk is full. */
  finishWrites(): void {
    for (const [offset, bytes] of this.#unwritten) {
      const file = this.#files.open(this.pathOf(offset), 'truncate');
      try {
        writeFully(file, bytes, bytes.length, 0);
      } catch (error) {
        file.close();
        throw error;
      }
      this.#unsynced.push(file);
      this.#unwritten.delete(offset);
    }
  }

  /** Returns the unsynced files. The caller must sync and close them. */
  takeUnsynced(): File[] {
    const taken = this.#unsynced;
    this.#unsynced = [];
    return taken;
  }

  /** Blocks until the content of this snapshot is durable. Does nothing if it has no file. */
  syncNow(offset: number): void {
    if (!this.#hasFile(offset)) return;
    const file = this.#files.open(this.pathOf(offset), 'readWrite');
    try {
      file.syncSync();
    } finally {
      file.close();
    }
  }

  /** The same in the thread pool. */
  async sync(offset: number): Promise<void> {
    if (!this.#hasFile(offset)) return;
    const file = this.#files.open(this.pathOf(offset), 'readWrite');
    try {
      await file.sync();
    } finally {
      file.close();
    }
  }

  #hasFile(offset: number): boolean {
    return this.#offsets.includes(offset) && !this.#unwritten.has(offset) && this.#files.exists(this.pathOf(offset));
  }

  remove(offset: number): void {
    this.#offsets = this.#offsets.filter((candidate) => candidate !== offset);
    this.#unwritten.delete(offset);
    this.#files.removeSync(this.pathOf(offset));
  }

  removeWhere(isStray: (offset: number) => boolean): void {
    for (const offset of this.#offsets.filter(isStray)) this.remove(offset);
  }

  /** Keeps the snapshots at the base offset of a segment, and the newest one if it is after all of them. */
  removeStrays(baseOffsets: ReadonlySet<number>): void {
    const lastBase = Math.max(-1, ...baseOffsets);
    const newest = this.#offsets.at(-1) ?? -1;
    this.removeWhere((offset) => !baseOffsets.has(offset) && !(offset === newest && offset > lastBase));
  }
}

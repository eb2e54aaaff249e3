/** An open file on a simulated disk. */
import { FileError } from '../file-error.js';
import type { TreeFile } from '../memory/tree-file.js';
import type { Handle } from '../windows/movable-file.js';
import type { FileCalls } from './file-calls.js';
import type { UnsyncedContent } from './unsynced-content.js';

export class SimulatedFile implements Handle {
  readonly path: string;
  readonly #file: TreeFile;
  readonly #calls: FileCalls;
  #inFlight = 0;
  #closed = false;

  constructor(file: TreeFile, calls: FileCalls) {
    this.path = file.path;
    this.#file = file;
    this.#calls = calls;
  }

  size(): number {
    return this.#now('size', () => this.#file.size());
  }

  readSync(target: Uint8Array, targetOffset: number, length: number, position: number): number {
    return this.#now('read', () => this.#read(target, targetOffset, length, position));
  }

  writeSync(source: Uint8Array, offset: number, length: number, position: number): number {
    return this.#now('write', () => this.#write(source, offset, this.#calls.disk.writeLength(length), position));
  }

  read(target: Uint8Array, targetOffset: number, length: number, position: number): Promise<number> {
    return this.#later('read', () => this.#read(target, targetOffset, length, position));
  }

  write(source: Uint8Array, offset: number, length: number, position: number): Promise<number> {
    return this.#later('write', () => this.#write(source, offset, this.#calls.disk.writeLength(length), position));
  }

  writev(sources: readonly Uint8Array[], position: number): Promise<number> {
    return this.#later('write', () => {
      let room = this.#calls.disk.writeLength(sources.reduce((sum, source) => sum + source.length, 0));
      let done = 0;
      for (const source of sources) {
        const wanted = Math.min(source.length, room);
        if (wanted === 0) continue;
        const count = this.#write(source, 0, wanted, position + done);
        done += count;
        room -= count;
        if (count < source.length) break;
      }
      return done;
    });
  }

  writevSync(sources: readonly Uint8Array[], position: number): number {
    const joined = new Uint8Array(sources.reduce((sum, source) => sum + source.length, 0));
    let length = 0;
    for (const source of sources) {
      joined.set(source, length);
      length += source.length;
    }
    return this.writeSync(joined, 0, length, position);
  }

  sync(): Promise<void> {
    const unsynced = this.#unsynced();
    // The sync covers only what was written before it started.
    const token = unsynced.beginSync();
    return this.#later('sync', () => unsynced.endSync(token));
  }

  syncSync(): void {
    const unsynced = this.#unsynced();
    this.#now('sync', () => unsynced.endSync(unsynced.beginSync()));
  }

  truncate(length: number): void {
    this.#now('truncate', () => this.#file.truncate(length));
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#inFlight === 0 && this.#calls.isAlive) this.#release();
  }

  closeAtOnce(): void {
    this.#closed = true;
    if (this.#calls.isAlive) this.#release();
  }

  #release(): void {
    this.#file.close();
    this.#calls.disk.windowsRules?.noteClosed(this.#file.inode);
  }

  #read(target: Uint8Array, targetOffset: number, length: number, position: number): number {
    this.#calls.disk.checkRead(this.#file.inode, this.path, position, length);
    return this.#file.readSync(target, targetOffset, length, position);
  }

  #write(source: Uint8Array, offset: number, length: number, position: number): number {
    const count = this.#file.writeSync(source, offset, length, position);
    this.#calls.disk.noteWritten(this.#file.inode, position, count);
    return count;
  }

  #unsynced(): UnsyncedContent {
    if (this.#calls.disk.windowsRules !== null && !this.#file.isWritable) throw new FileError('EPERM', 'sync', this.path);
    return this.#file.inode.watch as UnsyncedContent;
  }

  #check(operation: string): void {
    if (this.#closed && this.#calls.isAlive) throw new FileError('EBADF', operation, this.path);
  }

  #now<T>(operation: string, run: () => T): T {
    this.#check(operation);
    return this.#calls.now(operation, this.path, run);
  }

  async #later<T>(operation: string, run: () => T): Promise<T> {
    this.#check(operation);
    this.#inFlight++;
    try {
      return await this.#calls.later(operation, this.path, run);
    } finally {
      this.#inFlight--;
      if (this.#closed && this.#inFlight === 0 && this.#calls.isAlive) this.#release();
    }
  }
}

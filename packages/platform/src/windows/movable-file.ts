/**
 * An open file that can give up its handle at any moment, so that Windows lets its directory be renamed. A handle cannot be closed under a
 * read or write in the thread pool, so these run at once. Only syncs run there.
 */
import { FileError } from '../file-error.js';
import type { File } from '../files.js';

export interface Handle extends File {
  /** Closes without waiting for the syncs in flight. Their results mean nothing then. */
  closeAtOnce(): void;
}

export interface MovableFileHost {
  reopen(location: string): Handle;
  /** Lets other work run, as a call in the thread pool would. */
  nextTurn(): Promise<void>;
  onClosed(file: MovableFile): void;
}

export class MovableFile implements File {
  readonly path: string;
  /** The absolute path that the file has now. */
  location: string;
  readonly #host: MovableFileHost;
  /** Null from a suspension until the next use. */
  #handle: Handle | null;
  #syncs = 0;
  #isClosed = false;

  constructor(handle: Handle, location: string, host: MovableFileHost) {
    this.path = handle.path;
    this.location = location;
    this.#handle = handle;
    this.#host = host;
  }

  /** Closes the handle until the next use. It first does the work of the syncs in flight. */
  suspend(): void {
    if (this.#syncs > 0) this.#handle?.syncSync();
    const handle = this.#handle;
    this.#handle = null;
    handle?.closeAtOnce();
  }

  size(): number {
    return this.#use('size').size();
  }

  readSync(target: Uint8Array, targetOffset: number, length: number, position: number): number {
    return this.#use('read').readSync(target, targetOffset, length, position);
  }

  writeSync(source: Uint8Array, offset: number, length: number, position: number): number {
    return this.#use('write').writeSync(source, offset, length, position);
  }

  writevSync(sources: readonly Uint8Array[], position: number): number {
    return this.#use('write').writevSync(sources, position);
  }

  async read(target: Uint8Array, targetOffset: number, length: number, position: number): Promise<number> {
    const count = this.readSync(target, targetOffset, length, position);
    await this.#host.nextTurn();
    return count;
  }

  async write(source: Uint8Array, offset: number, length: number, position: number): Promise<number> {
    const count = this.writeSync(source, offset, length, position);
    await this.#host.nextTurn();
    return count;
  }

  async writev(sources: readonly Uint8Array[], position: number): Promise<number> {
    const count = this.writevSync(sources, position);
    await this.#host.nextTurn();
    return count;
  }

  async sync(): Promise<void> {
    const handle = this.#use('sync');
    this.#syncs++;
    try {
      await handle.sync();
    } catch (error) {
      if (handle === this.#handle) throw error;
    } finally {
      this.#syncs--;
      if (this.#isClosed && this.#syncs === 0) this.#release();
    }
  }

  syncSync(): void {
    this.#use('sync').syncSync();
  }

  truncate(length: number): void {
    this.#use('truncate').truncate(length);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.#syncs === 0) this.#release();
  }

  #release(): void {
    try {
      this.#handle?.close();
    } finally {
      this.#host.onClosed(this);
    }
  }

  #use(operation: string): Handle {
    if (this.#isClosed) throw new FileError('EBADF', operation, this.path);
    this.#handle ??= this.#host.reopen(this.location);
    return this.#handle;
  }
}

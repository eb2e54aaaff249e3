/**
 * An open file. Closing waits for the operations in flight, because the system may give a closed descriptor to another
 * file while the thread pool still uses it.
 */
import fs from 'node:fs';
import { FileError } from '../file-error.js';
import type { File } from '../files.js';
import { fileFailure } from './failures.js';
import { callInTurn, type Done } from './thread-pool.js';

const SLOW_CLOSE_BYTES = 1_048_576;

/** The last close of a removed file frees its blocks, which is as slow as a removal. */
function closesSlowly(descriptor: number): boolean {
  try {
    const { nlink, size } = fs.fstatSync(descriptor);
    return nlink === 0 && size >= SLOW_CLOSE_BYTES;
  } catch {
    // The descriptor of a file on a failed disk must be closed too.
    return false;
  }
}

const { writeSync, writevSync } = fs;
/** Copying this much takes less time than passing several buffers to the system. */
const joined = new Uint8Array(8192);

/** One write to a file or a socket. Returns the number of bytes written. */
export function writeNow(descriptor: number, sources: readonly Uint8Array[], position?: number): number {
  if (sources.length === 1) return writeSync(descriptor, sources[0]!, 0, sources[0]!.length, position);
  let length = 0;
  for (const source of sources) length += source.length;
  if (length > joined.length) return writevSync(descriptor, sources, position);
  let at = 0;
  for (const source of sources) {
    joined.set(source, at);
    at += source.length;
  }
  return writeSync(descriptor, joined, 0, length, position);
}

export class NodeFile implements File {
  readonly path: string;
  readonly #descriptor: number;
  #inFlight = 0;
  #closed = false;

  constructor(path: string, descriptor: number) {
    this.path = path;
    this.#descriptor = descriptor;
  }

  /** Valid until the next `await`. @throws FileError EBADF if the file is closed */
  get descriptor(): number {
    this.#check('read');
    return this.#descriptor;
  }

  size(): number {
    return this.#now('size', (descriptor) => fs.fstatSync(descriptor).size);
  }

  readSync(target: Uint8Array, targetOffset: number, length: number, position: number): number {
    this.#check('read');
    let done = 0;
    try {
      while (done < length) {
        const count = fs.readSync(this.#descriptor, target, targetOffset + done, length - done, position + done);
        if (count === 0) break;
        done += count;
      }
    } catch (error) {
      throw fileFailure('read', this.path, error);
    }
    return done;
  }

  writeSync(source: Uint8Array, offset: number, length: number, position: number): number {
    this.#check('write');
    try {
      return fs.writeSync(this.#descriptor, source, offset, length, position);
    } catch (error) {
      throw fileFailure('write', this.path, error);
    }
  }

  async read(target: Uint8Array, targetOffset: number, length: number, position: number): Promise<number> {
    let done = 0;
    while (done < length) {
      const at = done;
      const count = await this.#pool('read', (descriptor, callback) => {
        fs.read(descriptor, target, targetOffset + at, length - at, position + at, callback);
      });
      if (count === 0) break;
      done += count;
    }
    return done;
  }

  write(source: Uint8Array, offset: number, length: number, position: number): Promise<number> {
    return this.#pool('write', (descriptor, callback) => {
      fs.write(descriptor, source, offset, length, position, callback);
    });
  }

  writev(sources: readonly Uint8Array[], position: number): Promise<number> {
    return this.#pool('write', (descriptor, callback) => {
      fs.writev(descriptor, sources, position, callback);
    });
  }

  writevSync(sources: readonly Uint8Array[], position: number): number {
    this.#check('write');
    try {
      return writeNow(this.#descriptor, sources, position);
    } catch (error) {
      throw fileFailure('write', this.path, error);
    }
  }

  async sync(): Promise<void> {
    await this.#pool('sync', (descriptor, callback) => void callInTurn(fs.fdatasync, descriptor).then(() => callback(null), callback));
  }

  syncSync(): void {
    this.#now('sync', (descriptor) => fs.fdatasyncSync(descriptor));
  }

  truncate(length: number): void {
    this.#now('truncate', (descriptor) => fs.ftruncateSync(descriptor, length));
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#inFlight === 0) this.#release();
  }

  #release(): void {
    try {
      // A removed file has nothing to lose if its close fails.
      if (closesSlowly(this.#descriptor)) callInTurn(fs.close, this.#descriptor).catch(() => {});
      else fs.closeSync(this.#descriptor);
    } catch (error) {
      throw fileFailure('close', this.path, error);
    }
  }

  #check(operation: string): void {
    if (this.#closed) throw new FileError('EBADF', operation, this.path);
  }

  #now<T>(operation: string, call: (descriptor: number) => T): T {
    this.#check(operation);
    try {
      return call(this.#descriptor);
    } catch (error) {
      throw fileFailure(operation, this.path, error);
    }
  }

  #pool(operation: string, call: (descriptor: number, callback: Done) => void): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#check(operation);
      this.#inFlight++;
      call(this.#descriptor, (error, count) => {
        this.#inFlight--;
        if (this.#closed && this.#inFlight === 0) this.#release();
        if (error !== null) reject(fileFailure(operation, this.path, error));
        else resolve(count ?? 0);
      });
    });
  }
}

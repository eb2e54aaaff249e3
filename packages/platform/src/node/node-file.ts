/**
 * An open file. Closing waits for the operations in flight, because the system may give a closed descriptor to another
 * file while the thread pool still uses it.
 */
import { FileError } from '../file-error.js';
import type { Handle } from '../windows/movable-file.js';
import { descriptors, type Parkable } from './descriptors.js';
import { fileFailure } from './failures.js';
import { fs } from './fs.js';
import { callInTurn, type Done, queueOf } from './thread-pool.js';

const PARKED = -1;
const RELEASED = -2;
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

/** One write. Returns the number of bytes written. */
function writeNow(descriptor: number, sources: readonly Uint8Array[], position: number): number {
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

export class NodeFile implements Handle, Parkable {
  readonly path: string;
  readonly #flags: number;
  /** PARKED while other files need the descriptor. */
  #descriptor: number;
  /** Identifies the file while it is parked. */
  #inode = 0n;
  #isUsed = true;
  /** The calls that wait for their turn or run, and those of them that use the descriptor. */
  #inFlight = 0;
  #running = 0;
  #closed = false;

  constructor(path: string, flags: number, mode?: number) {
    this.path = path;
    this.#flags = flags;
    this.#descriptor = descriptors.take(() => fs.openSync(path, flags, mode));
    descriptors.opened(this);
  }

  takeUse(): boolean {
    const isUsed = this.#isUsed;
    this.#isUsed = false;
    return isUsed;
  }

  park(mayPark: (realPath: string) => boolean): string | null {
    if (this.#running > 0) return null;
    const descriptor = this.#descriptor;
    let realPath: string;
    try {
      const { nlink, ino } = fs.fstatSync(descriptor, { bigint: true });
      realPath = fs.readlinkSync(`/proc/self/fd/${descriptor}`);
      if (nlink === 0n || realPath.endsWith(' (deleted)') || !mayPark(realPath)) return null;
      this.#inode = ino;
    } catch {
      // The next use of a file on a failed disk reports the error.
      return null;
    }
    this.#descriptor = PARKED;
    try {
      fs.closeSync(descriptor);
    } catch {
      // Written bytes may be lost, so the next use must fail.
      this.#inode = -1n;
    }
    return realPath;
  }

  unpark(): void {
    const descriptor = descriptors.take(() => fs.openSync(descriptors.pathOf(this), this.#flags & fs.constants.O_RDWR));
    if (fs.fstatSync(descriptor, { bigint: true }).ino !== this.#inode) {
      fs.closeSync(descriptor);
      throw new FileError('EIO', 'open', this.path);
    }
    this.#descriptor = descriptor;
    descriptors.opened(this);
  }

  /** Valid until the next `await` or use of another file. @throws FileError EBADF if the file is closed */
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

  /** @param call `fs.fsync` for a directory */
  async sync(call: typeof fs.fsync = fs.fdatasync): Promise<void> {
    await this.#pool('sync', call, (start) => void callInTurn((_, done) => start(() => done(null)), null, queueOf(this.path)));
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

  /** A sync in the thread pool may then meet a closed descriptor, or that of another file. Unlike a read or write, it does no harm there. */
  closeAtOnce(): void {
    this.#closed = true;
    try {
      this.#release();
    } finally {
      this.#descriptor = RELEASED;
    }
  }

  #release(): void {
    descriptors.closed(this);
    if (this.#descriptor === PARKED || this.#descriptor === RELEASED) return;
    try {
      // A removed file has nothing to lose if its close fails.
      if (closesSlowly(this.#descriptor)) callInTurn(fs.close, this.#descriptor, queueOf(this.path)).catch(() => {});
      else fs.closeSync(this.#descriptor);
    } catch (error) {
      throw fileFailure('close', this.path, error);
    }
  }

  #check(operation: string): void {
    if (this.#closed) throw new FileError('EBADF', operation, this.path);
    this.#use(operation);
  }

  #use(operation: string): void {
    this.#isUsed = true;
    if (this.#descriptor !== PARKED) return;
    try {
      this.unpark();
    } catch (error) {
      throw fileFailure(operation, this.path, error);
    }
  }

  #now<T>(operation: string, call: (descriptor: number) => T): T {
    this.#check(operation);
    try {
      return call(this.#descriptor);
    } catch (error) {
      throw fileFailure(operation, this.path, error);
    }
  }

  /** A call that waits for its turn needs no descriptor, so any number of files can wait. */
  #pool(operation: string, call: (descriptor: number, callback: Done) => void, inTurn: InTurn = withDescriptor): Promise<number> {
    return new Promise((resolve, reject) => {
      if (this.#closed) throw new FileError('EBADF', operation, this.path);
      this.#inFlight++;
      inTurn((endTurn) => {
        const done: Done = (error, count) => {
          this.#running--;
          endTurn();
          if (--this.#inFlight === 0 && this.#closed) this.#release();
          if (error !== null) reject(fileFailure(operation, this.path, error));
          else resolve(count ?? 0);
        };
        this.#running++;
        try {
          this.#use(operation);
          call(this.#descriptor, done);
        } catch (error) {
          done(error as Error);
        }
      });
    });
  }
}

/** Calls `start` when a call may begin. The call reports its end. */
type InTurn = (start: (endTurn: () => void) => void) => void;

const endCall = (): void => descriptors.callEnded();
const withDescriptor: InTurn = (start) => descriptors.startCall(() => start(endCall));

/**
 * Lets the logs of a log directory share a sync. Small writes are copied to one file, and a sync of that file makes them all durable. The
 * segments are synced later, and the copies are then dropped. A log syncs its own segment whenever the journal does not take a write.
 */
import type { Timer } from '@millrace/platform';
import type { DiskSpace } from '../directory/disk-space.js';
import type { LogEnvironment } from '../log/log-config.js';
import { FLUSH_METRIC } from '../log/log-flusher.js';
import { trySetModified } from '../segment/file-time.js';
import type { PendingWrite } from '../segment/log-segment.js';
import { isDiskFull } from '../storage-error.js';
import { JournalFile } from './journal-file.js';
import { BLOCK_HEADER_BYTES, JOURNAL_FILE, SECTOR_BYTES, sectorsFor } from './journal-format.js';

export const MAX_JOURNAL_BYTES = 33_554_432;
/** Of a small disk. */
const MAX_DISK_SHARE = 1 / 64;
/** The memory for the writes that wait for the next sync. The block that is being synced can take as much again. */
const MAX_BLOCK_BYTES = 4_194_304;
/** A broker that hardly writes is faster without a journal. */
const WRITES_BEFORE_CREATION = 8;
const WRITES_BEFORE_NEXT_ATTEMPT = 1000;
/** After this time, the segments get their sync even if the journal has room. */
const MAX_ENTRY_AGE_MS = 30_000;
/** The journal's own sync needs a thread meanwhile. */
const SEGMENTS_SYNCED_AT_ONCE = 2;

/** The log that a write belongs to. */
export interface JournalUser {
  /** The write is synced in the journal, or else has found no room there. */
  onCommitted(write: JournaledWrite, isSynced: boolean): void;
  /** Resolves when the log needs none of its committed entries. It must not reject. */
  syncSegments(): Promise<void>;
}

export interface JournaledWrite {
  readonly user: JournalUser;
}

export class Journal {
  /** @internal Tests lower it to go round the ring. */
  maxBytes: number = MAX_JOURNAL_BYTES;
  readonly #environment: LogEnvironment;
  readonly #space: DiskSpace;
  readonly #path: string;
  readonly #onFailed: (error: unknown) => void;
  #file: JournalFile | null = null;
  #isReady = false;
  #isClosed = false;
  #writesUntilCreation = WRITES_BEFORE_CREATION;
  /** The next block, and the buffer of the previous one. */
  #block: Buffer = Buffer.alloc(0);
  #spare: Buffer = Buffer.alloc(0);
  #blockBytes = BLOCK_HEADER_BYTES;
  #writes: JournaledWrite[] = [];
  /** The creation of the file, or the loop that commits blocks. */
  #running: Promise<void> | null = null;
  /** The logs with entries since the last release began. */
  #users = new Set<JournalUser>();
  #isReleasing = false;
  #isReleaseDue = false;
  #timer: Timer | null = null;

  constructor(environment: LogEnvironment, space: DiskSpace, onFailed: (error: unknown) => void) {
    this.#environment = environment;
    this.#space = space;
    this.#path = `${space.path}/${JOURNAL_FILE}`;
    this.#onFailed = onFailed;
  }

  /** Call it for a write that the journal could take. Returns whether the file is durable, and creates it when it is worth it. */
  prepare(): boolean {
    if (!this.#isReady && !this.#isClosed && this.#running === null && --this.#writesUntilCreation <= 0) this.#run(() => this.#create());
    return this.#isReady;
  }

  /** Copies the first `count` batches, which have `bytes` bytes. Returns false if too much waits already. */
  add(write: JournaledWrite, header: Uint8Array, batches: readonly PendingWrite[], count: number, bytes: number): boolean {
    if (!this.#isReady || !this.#reserve(this.#blockBytes + header.length + bytes)) return false;
    this.#put(header);
    for (let index = 0; index < count; index++) this.#put(batches[index]!.bytes);
    this.#writes.push(write);
    if (this.#running === null) this.#run(() => this.#commitAll());
    return true;
  }

  #reserve(blockBytes: number): boolean {
    const needed = sectorsFor(blockBytes) * SECTOR_BYTES;
    if (needed <= this.#block.length) return true;
    if (needed > MAX_BLOCK_BYTES) return false;
    const larger = Buffer.allocUnsafeSlow(Math.min(2 * needed, MAX_BLOCK_BYTES));
    this.#block.copy(larger, 0, 0, this.#blockBytes);
    this.#block = larger;
    return true;
  }

  #put(bytes: Uint8Array): void {
    this.#block.set(bytes, this.#blockBytes);
    this.#blockBytes += bytes.length;
  }

  /** The job begins after the current callback, so that all logs that write in it share the first block. It must reset `#running`. */
  #run(job: () => Promise<void>): void {
    this.#running = Promise.resolve().then(job).catch(this.#onFailed);
  }

  async #create(): Promise<void> {
    const { files } = this.#environment;
    this.#writesUntilCreation = WRITES_BEFORE_NEXT_ATTEMPT;
    try {
      if (this.#isClosed) return;
      const { total } = files.freeBytes(this.#space.path);
      const maxBytes = total > 0 ? Math.min(this.maxBytes, total * MAX_DISK_SHARE) : this.maxBytes;
      this.#file ??= new JournalFile(this.#environment, this.#space, this.#path, maxBytes);
      if (!(await this.#file.commit(Buffer.alloc(SECTOR_BYTES), BLOCK_HEADER_BYTES))) return;
      await files.syncDirectoryAsync(this.#space.path);
      this.#isReady = !this.#isClosed;
    } catch (error) {
      if (!isDiskFull(error)) throw error;
    } finally {
      this.#running = null;
    }
  }

  async #commitAll(): Promise<void> {
    const { clock, metrics } = this.#environment;
    const file = this.#file!;
    while (this.#writes.length > 0 && !this.#isClosed) {
      const writes = this.#writes;
      const block = this.#block;
      const blockBytes = this.#blockBytes;
      this.#writes = [];
      this.#block = this.#spare;
      this.#spare = block;
      this.#blockBytes = BLOCK_HEADER_BYTES;
      const begunMs = clock.monotonic();
      let isSynced = false;
      try {
        isSynced = await file.commit(block, blockBytes);
      } catch (error) {
        // A file system that copies on write needs room even for a file that has its size.
        if (!isDiskFull(error) && !this.#isClosed) throw error;
      }
      if (this.#isClosed) break;
      if (isSynced) metrics?.timer(FLUSH_METRIC, 'calls').record(clock.monotonic() - begunMs);
      for (const write of writes) {
        if (isSynced) this.#users.add(write.user);
        write.user.onCommitted(write, isSynced);
      }
      this.#isReleaseDue ||= !isSynced;
      this.#releaseIfDue();
    }
    this.#running = null;
  }

  /** Call it only between two blocks. */
  #releaseIfDue(): void {
    if (this.#isReleasing || this.#isClosed || this.#users.size === 0) return;
    if (this.#isReleaseDue || this.#file!.isHalfFull) return void this.#release().catch(this.#onFailed);
    const onOld = (): void => {
      this.#isReleaseDue = true;
      if (this.#running === null) this.#releaseIfDue();
    };
    this.#timer ??= this.#environment.timers.schedule(MAX_ENTRY_AGE_MS, onOld, { keepAlive: false });
  }

  /** Syncs the segments of all committed entries, and then frees their blocks. */
  async #release(): Promise<void> {
    const prefix = this.#file!.prefix();
    const users = this.#users.values();
    this.#users = new Set();
    this.#isReleasing = true;
    this.#isReleaseDue = false;
    this.#timer?.cancel();
    this.#timer = null;
    const syncNext = async (): Promise<void> => {
      for (const user of users) if (!this.#isClosed) await user.syncSegments();
    };
    await Promise.all(Array.from({ length: SEGMENTS_SYNCED_AT_ONCE }, syncNext));
    // A failed sync of a segment has closed the journal, so no block reports this release.
    this.#file!.release(prefix);
    this.#isReleasing = false;
    if (this.#running === null) this.#releaseIfDue();
  }

  /** Makes the file young, so that a script that deletes old files spares it. */
  renew(): void {
    if (this.#isReady) trySetModified(this.#environment, this.#path, this.#environment.clock.now());
  }

  /** Leaves the file for the next start. Waiting writes get no result, so their logs must have failed or be closed. */
  close(): void {
    this.#isClosed = true;
    this.#isReady = false;
    this.#timer?.cancel();
    this.#file?.close();
  }

  /** Call it when all logs are closed, and therefore synced. */
  async remove(): Promise<void> {
    this.#isReady = false;
    await this.#running;
    if (this.#isClosed) return;
    this.close();
    if (this.#file !== null) await this.#environment.files.remove(this.#path);
  }
}

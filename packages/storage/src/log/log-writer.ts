/**
 * Writes appended batches to their files, in order, when `WriteTurn` says so. It writes synchronously while that is fast. It
 * uses the thread pool for large writes, for some time after a slow write, and while a sync of the file is under way, which a write can wait for.
 */
import type { LogEnvironment } from './log-config.js';
import type { LogSegment, PendingWrite } from '../segment/log-segment.js';
import type { Log } from './log.js';
import { WriteTurn } from './write-turn.js';

/** Batches are combined into one write up to this size. */
const MAX_WRITE_BYTES = 2_097_152;
/** This much is written at once in the thread pool, while the event loop checks the next batches. For less, the round trip costs too much. */
const LARGE_WRITE_BYTES = 524_288;
/** The same while other logs wait to be written: their files can be written on several cores at once. */
const PARALLEL_WRITE_BYTES = 49_152;
/** After a write that took longer, the next writes use the thread pool. The kernel pauses writers while the disk is far behind. */
const SLOW_WRITE_MS = 20;
const POOLED_WRITES_AFTER_SLOW = 64;
/** IOV_MAX is 1024 on Linux and macOS. */
const MAX_BUFFERS_PER_WRITE = 512;
/** About what the objects of a waiting batch take, which is more than the bytes of a small one. */
const BATCH_OVERHEAD_BYTES = 256;

/** A write in the thread pool. */
interface PooledWrite {
  readonly segment: LogSegment;
  /** The segment's truncations when the write began. */
  readonly truncations: number;
  readonly ended: Promise<void>;
}

export class LogWriter {
  readonly #environment: LogEnvironment;
  readonly #log: Log;
  readonly #turn: WriteTurn;
  /** Segments with pending writes, oldest first. */
  #queue: LogSegment[] = [];
  #isPlanned = false;
  #inFlight: PooledWrite | null = null;
  #pooledWritesLeft = 0;
  #backlogBytes = 0;

  constructor(log: Log) {
    this.#log = log;
    this.#environment = log.environment;
    this.#turn = WriteTurn.of(log.environment);
  }

  get isIdle(): boolean {
    return this.#queue.length === 0 && this.#inFlight === null;
  }

  isWriting(segment: LogSegment): boolean {
    return this.#inFlight?.segment === segment;
  }

  /** Waits for a write that began before a truncation. Until it ends, removed bytes can reach the file again. */
  async withoutTruncatedWrite(): Promise<void> {
    const write = this.#inFlight;
    if (write !== null && write.segment.truncations !== write.truncations) await write.ended;
  }

  enqueue(segment: LogSegment): void {
    if (this.#queue.at(-1) !== segment) this.#queue.push(segment);
    this.#countBacklog();
    // The write that is under way goes on with this batch when it ends.
    if (this.#inFlight !== null) return;
    // Only a write in the thread pool may begin before the end of the turn, because `onWritten` must not be called during an append.
    if (this.#queue.length === 1 && segment.pendingBytes >= LARGE_WRITE_BYTES) return this.drain();
    this.#turn.noteBatch();
    this.#plan();
  }

  #plan(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    this.#turn.add(this);
  }

  /** Called at the end of the turn. @param othersWait whether further logs are written in it */
  endTurn(othersWait: boolean): void {
    this.#isPlanned = false;
    this.drain(othersWait ? PARALLEL_WRITE_BYTES : LARGE_WRITE_BYTES);
  }

  /** Removes segments that have nothing left to write after a truncation. */
  forgetEmpty(): void {
    this.#queue = this.#queue.filter((segment) => !segment.isClosed && segment.pending.length > 0);
    this.#countBacklog();
  }

  clear(): void {
    this.#queue = [];
    this.#countBacklog();
  }

  #countBacklog(): void {
    let bytes = 0;
    for (const { pendingBytes, pending } of this.#queue) bytes += pendingBytes + pending.length * BATCH_OVERHEAD_BYTES;
    const { space } = this.#log;
    if (space !== null) space.backlogBytes += bytes - this.#backlogBytes;
    this.#backlogBytes = bytes;
  }

  #noteWritten(segment: LogSegment, batches: number): void {
    const needsFlush = this.#log.durability.takeBatches(segment, batches);
    const endOffset = segment.takeWritten(batches);
    this.#countBacklog();
    this.#log.noteWritten(endOffset, needsFlush);
  }

  /** @param pooledBytes from this size on, a write uses the thread pool */
  drain(pooledBytes: number = LARGE_WRITE_BYTES): void {
    if (this.#inFlight !== null) return;
    for (let segment = this.#queue[0]; segment !== undefined; segment = this.#queue[0]) {
      if (segment.pending.length === 0 || segment.isClosed) {
        this.#queue.shift();
        continue;
      }
      // The flush that the roll started calls `drain` again.
      if (!segment.mayBeWritten) return;
      // So does the barrier after its last step.
      if (this.#log.barrier.isUp) return;
      const needsSync = segment.syncedTruncations !== segment.truncations;
      if (needsSync || segment.syncsInFlight > 0 || segment.pendingBytes >= pooledBytes || this.#pooledWritesLeft > 0) {
        this.#inFlight = { segment, truncations: segment.truncations, ended: this.#writePooled(segment) };
        return;
      }
      // `onWritten` may have called `drain`.
      if (!this.#writeNow(segment) || this.#inFlight !== null) return;
    }
  }

  #writeNow(segment: LogSegment): boolean {
    const before = this.#environment.clock.monotonic();
    const buffers = nextBuffers(segment.pending);
    const total = bytesOf(buffers);
    try {
      const { file } = segment.held;
      let done = 0;
      while (done < total) done += file.writevSync(skipping(buffers, done), segment.writtenSize + done);
    } catch (error) {
      this.#log.noteWriteFailed(error);
      return false;
    }
    this.#noteDiskTime(this.#environment.clock.monotonic() - before);
    this.#noteWritten(segment, buffers.length);
    return true;
  }

  #noteDiskTime(durationMs: number): void {
    if (durationMs > SLOW_WRITE_MS) this.#pooledWritesLeft = POOLED_WRITES_AFTER_SLOW;
  }

  async #writePooled(segment: LogSegment): Promise<void> {
    if (this.#pooledWritesLeft > 0) this.#pooledWritesLeft--;
    const idleBeforeMs = this.#environment.timers.idleMs();
    const truncations = segment.truncations;
    const buffers = nextBuffers(segment.pending);
    const total = bytesOf(buffers);
    segment.held.hold();
    try {
      if (segment.syncedTruncations !== truncations) await syncTruncations(segment);
      // After another truncation, `buffers` may have removed batches. A closed file may belong to another log by now.
      if (segment.truncations === truncations && !segment.isClosed) await writeAll(segment, buffers, total);
    } catch (error) {
      this.#inFlight = null;
      if (segment.isClosed) this.drain();
      else this.#log.noteWriteFailed(error);
      return;
    } finally {
      segment.held.release();
    }
    this.#inFlight = null;
    // The result of a write also waits for a busy event loop. If that counted, the cost of the thread pool would keep the writes there.
    this.#noteDiskTime(this.#environment.timers.idleMs() - idleBeforeMs);
    if (!segment.isClosed) {
      if (segment.truncations === truncations) this.#noteWritten(segment, buffers.length);
      else if (!this.#undo(segment)) return;
    }
    this.drain();
  }

  /** The write may have added bytes that a truncation had removed. */
  #undo(segment: LogSegment): boolean {
    try {
      if (segment.deferredCuts === 0) segment.held.file.truncate(segment.writtenSize);
      segment.isDirty = true;
      return true;
    } catch (error) {
      this.#log.noteWriteFailed(error);
      return false;
    }
  }
}

/** Otherwise a loss of power could leave removed batches behind new ones, or the offset of an old batch on a new one, all with valid CRCs. */
async function syncTruncations(segment: LogSegment): Promise<void> {
  const { truncations } = segment;
  await segment.held.file.sync();
  segment.syncedTruncations = truncations;
}

async function writeAll(segment: LogSegment, buffers: Uint8Array[], total: number): Promise<void> {
  const position = segment.writtenSize;
  let done = 0;
  while (done < total) done += await segment.held.file.writev(skipping(buffers, done), position + done);
}

function skipping(buffers: readonly Uint8Array[], bytes: number): readonly Uint8Array[] {
  if (bytes === 0) return buffers;
  let left = bytes;
  const rest: Uint8Array[] = [];
  for (const buffer of buffers) {
    if (left < buffer.length) rest.push(left > 0 ? buffer.subarray(left) : buffer);
    left = Math.max(0, left - buffer.length);
  }
  return rest;
}

/** The batches of the next write: at least one. */
function nextBuffers(pending: readonly PendingWrite[]): Uint8Array[] {
  // `push` would allocate room for 17.
  if (pending.length === 1) return [pending[0]!.bytes];
  const buffers: Uint8Array[] = [];
  let total = 0;
  for (const { bytes } of pending) {
    buffers.push(bytes);
    total += bytes.length;
    if (total >= MAX_WRITE_BYTES || buffers.length === MAX_BUFFERS_PER_WRITE) break;
  }
  return buffers;
}

function bytesOf(buffers: readonly Uint8Array[]): number {
  return buffers.reduce((sum, buffer) => sum + buffer.length, 0);
}

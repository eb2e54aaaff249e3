/**
 * Sends responses in the order of their requests. A response is a list of pieces: bytes, or ranges of a log. Ranges are read
 * in steps as the socket drains, so a slow client holds one step in memory instead of a whole response. A step is one write, with all
 * pieces that fit: each further write is a system call, and can wake the client once more.
 */
import type { ConnectionTraffic } from '@millrace/network-client';
import type { Clock, Connection } from '@millrace/platform';
import type { ExternalRecords } from '@millrace/protocol';

/** Size of the buffers that ranges are read into. */
export const STEP_BYTES = 262_144;
const MAX_IDLE_BUFFERS = 16;
/** Large fetches are faster in large steps. Only a few connections at a time get such a buffer, because a slow client keeps it. */
const LARGE_STEP_BYTES = 1_048_576;
const MAX_LARGE_BUFFERS = 16;
/** Copying fewer bytes takes less time than the system calls of `sendFile`. */
const MIN_UNCOPIED_BYTES = 32_768;

/** Buffers for reuse by all connections. */
export class BufferPool {
  readonly #idle: Uint8Array[] = [];
  readonly #idleLarge: Uint8Array[] = [];
  #largeInUse = 0;

  /** A buffer for the next step of this many bytes. It must be passed to `give` or `forget`. */
  take(bytes: number): Uint8Array {
    if (bytes <= STEP_BYTES || this.#largeInUse === MAX_LARGE_BUFFERS) return this.#idle.pop() ?? new Uint8Array(STEP_BYTES);
    this.#largeInUse++;
    return this.#idleLarge.pop() ?? new Uint8Array(LARGE_STEP_BYTES);
  }

  give(buffer: Uint8Array): void {
    this.forget(buffer);
    const idle = buffer.length === STEP_BYTES ? this.#idle : this.#idleLarge;
    if (idle.length < MAX_IDLE_BUFFERS) idle.push(buffer);
  }

  /** For a buffer that a socket or a read may still use. */
  forget(buffer: Uint8Array): void {
    if (buffer.length === LARGE_STEP_BYTES) this.#largeInUse--;
  }
}

/** A range of a file that can be read in steps. The file stays readable until `release`. */
export interface ReadableRange extends ExternalRecords {
  readInto(target: Uint8Array, targetOffset: number, from: number, length: number): number | Promise<number>;
  /** As `Connection.sendFile`. */
  sendTo?(connection: Connection, before: readonly Uint8Array[], from: number, length: number): number | null;
  release(): void;
}
export type Piece = Uint8Array | ReadableRange;

/** Observes when a response is sent. The times are monotonic. */
export interface ResponseTimes {
  sending(nowMs: number): void;
  sent(nowMs: number): void;
}

/** The place of one response in the order. If `pieces` is null, no response is sent (acks=0). */
export interface ResponseSlot {
  pieces: readonly Piece[] | null;
  done: boolean;
  bytes: number;
  /** Without the ranges, which take no memory until they are read. */
  memoryBytes: number;
  times: ResponseTimes | null;
}

export class ResponseWriter {
  readonly #socket: Connection;
  readonly #pool: BufferPool;
  readonly #clock: Clock;
  readonly #onSent: () => void;
  readonly #traffic: ConnectionTraffic;
  readonly #slots: ResponseSlot[] = [];
  /** The buffers that the socket may still use. */
  readonly #lent: Uint8Array[] = [];
  /** The bytes of the next write. */
  #collected: Uint8Array[] = [];
  /** The buffer for ranges and the small pieces around them, and how much of it they take. */
  #step: Uint8Array | null = null;
  #stepBytes = 0;
  /** The bytes of the step before this position are in `#collected`. */
  #stepCollected = 0;
  #pieceIndex = 0;
  #rangeOffset = 0;
  #blocked = false;
  #reading = false;
  /** The socket holds back the end of a range until the next write. */
  #owesWrite = false;
  #closed = false;
  #pendingBytes = 0;
  #pendingMemoryBytes = 0;

  constructor(socket: Connection, pool: BufferPool, clock: Clock, traffic: ConnectionTraffic, onSent: () => void) {
    this.#socket = socket;
    this.#pool = pool;
    this.#clock = clock;
    this.#traffic = traffic;
    this.#onSent = onSent;
  }

  /** Responses that were not yet handed to the socket, finished or not. */
  get pendingResponses(): number {
    return this.#slots.length;
  }

  get finishedResponses(): number {
    return this.#slots.reduce((sum, { done }) => sum + Number(done), 0);
  }

  /** Bytes of finished responses that wait for the socket. Ranges count with their full length. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /** The part of `pendingBytes` that is held in memory, without the ranges. */
  get pendingMemoryBytes(): number {
    return this.#pendingMemoryBytes;
  }

  /** True while the socket's buffer is full because the client does not read. */
  get isBlocked(): boolean {
    return this.#blocked;
  }

  /** Reserves the next place in the order of responses. */
  reserve(): ResponseSlot {
    const slot: ResponseSlot = { pieces: null, done: false, bytes: 0, memoryBytes: 0, times: null };
    this.#slots.push(slot);
    return slot;
  }

  complete(slot: ResponseSlot, pieces: readonly Piece[] | null, times: ResponseTimes | null = null): void {
    if (this.#closed) {
      release(pieces);
      return;
    }
    slot.pieces = pieces;
    slot.times = times;
    slot.done = true;
    for (const piece of pieces ?? []) {
      if (piece instanceof Uint8Array) slot.memoryBytes += piece.length;
      else slot.bytes += piece.byteLength;
    }
    slot.bytes += slot.memoryBytes;
    this.#pendingBytes += slot.bytes;
    this.#pendingMemoryBytes += slot.memoryBytes;
  }

  /** Writes finished responses until the socket's buffer is full. Called at the end of a turn and when the socket has drained. */
  flush(): void {
    if (this.#blocked || this.#reading || this.#closed) return;
    if (this.#lent.length > 0 && this.#socket.bufferedBytes === 0) this.#returnBuffers();
    const written: ResponseSlot[] = [];
    const isComplete = this.#writeFinished(written);
    // Only now, so that the client need not wait for the metrics.
    const nowMs = this.#clock.monotonic();
    for (const { times, bytes } of written) {
      times?.sent(nowMs);
      if (bytes > 0) this.#traffic.sent(bytes, nowMs);
    }
    if (isComplete) this.#onSent();
  }

  drained(): void {
    this.#blocked = false;
    this.#returnBuffers();
    this.flush();
  }

  close(): void {
    this.#closed = true;
    for (const slot of this.#slots.splice(0)) release(slot.pieces);
    for (const buffer of this.#lent.splice(0)) this.#pool.forget(buffer);
    if (this.#step !== null) this.#pool.forget(this.#step);
    this.#step = null;
    this.#collected = [];
    this.#pendingBytes = 0;
    this.#pendingMemoryBytes = 0;
  }

  /** Moves slots to `written`. Returns false if it stops within a response. */
  #writeFinished(written: ResponseSlot[]): boolean {
    const nowMs = this.#clock.monotonic();
    for (let slot = this.#slots[0]; slot?.done === true; slot = this.#slots[0]) {
      slot.times?.sending(nowMs);
      if (!this.#writeSlot(slot)) return false;
      this.#slots.shift();
      this.#pendingBytes -= slot.bytes;
      this.#pendingMemoryBytes -= slot.memoryBytes;
      written.push(slot);
    }
    if (this.#collectStep().length > 0 || this.#owesWrite) this.#sendCollected();
    return true;
  }

  /** Returns false if the socket is full or a range is still being read. The slot then continues from `#pieceIndex`. */
  #writeSlot(slot: ResponseSlot): boolean {
    const pieces = slot.pieces ?? [];
    while (this.#pieceIndex < pieces.length) {
      const piece = pieces[this.#pieceIndex]!;
      if (piece instanceof Uint8Array) {
        this.#writeBytes(piece, pieces[this.#pieceIndex + 1]);
        this.#pieceIndex++;
        continue;
      }
      if (!this.#writeRange(piece)) return false;
    }
    this.#pieceIndex = 0;
    return true;
  }

  /** Node.js takes longer for each further buffer of a write than for copying the fields between two ranges. */
  #writeBytes(bytes: Uint8Array, next: Piece | undefined): void {
    if (next !== undefined && !(next instanceof Uint8Array) && next.byteLength < MIN_UNCOPIED_BYTES) this.#step ??= this.#pool.take(0);
    if (this.#step !== null && this.#stepBytes + bytes.length <= this.#step.length) {
      this.#step.set(bytes, this.#stepBytes);
      this.#stepBytes += bytes.length;
    } else this.#collectStep().push(bytes);
  }

  /** Returns all bytes of the next write. */
  #collectStep(): Uint8Array[] {
    if (this.#step !== null && this.#stepBytes > this.#stepCollected)
      this.#collected.push(this.#step.subarray(this.#stepCollected, this.#stepBytes));
    this.#stepCollected = this.#stepBytes;
    return this.#collected;
  }

  #writeRange(range: ReadableRange): boolean {
    while (this.#rangeOffset < range.byteLength) {
      if (this.#stepBytes === this.#step?.length && !this.#sendCollected()) return false;
      const left = range.byteLength - this.#rangeOffset;
      const sent = left < MIN_UNCOPIED_BYTES ? null : this.#sendUncopied(range, Math.min(left, LARGE_STEP_BYTES));
      if (sent !== null && sent > 0) continue;
      // If the socket is full, only a write that waits in it tells when it has room again.
      this.#step ??= this.#pool.take(sent === 0 ? 0 : left);
      const length = Math.min(this.#step.length - this.#stepBytes, left);
      const read = this.#read(range, length);
      if (read === null) return false;
      if (typeof read !== 'number') {
        this.#reading = true;
        this.#continueAfter(read, length);
        return false;
      }
      if (!this.#collect(read, length)) return false;
    }
    this.#finishRange(range);
    return true;
  }

  /** Returns the number of bytes sent, or null if they must be read. */
  #sendUncopied(range: ReadableRange, length: number): number | null {
    let sent: number | null;
    try {
      sent = range.sendTo?.(this.#socket, this.#collectStep(), this.#rangeOffset, length) ?? null;
    } catch {
      // Reading fails for the same reason, and reports it.
      return null;
    }
    if (sent === null) return null;
    this.#lendCollected();
    this.#owesWrite = true;
    this.#rangeOffset += sent;
    return sent;
  }

  /** Returns null if the range can no longer be read (truncated log, failed disk). The response is already begun, so the connection is closed. */
  #read(range: ReadableRange, length: number): number | Promise<number> | null {
    try {
      return range.readInto(this.#step!, this.#stepBytes, this.#rangeOffset, length);
    } catch (error) {
      this.#socket.destroy(error instanceof Error ? error : new Error(String(error)));
      return null;
    }
  }

  #continueAfter(reading: Promise<number>, length: number): void {
    reading.then(
      (read) => {
        this.#reading = false;
        if (this.#closed) return;
        if (this.#collect(read, length)) this.flush();
      },
      (error: unknown) => {
        this.#reading = false;
        this.#socket.destroy(error instanceof Error ? error : new Error(String(error)));
      },
    );
  }

  #collect(read: number, length: number): boolean {
    if (read < length) {
      // The log was truncated after the length of the response was sent.
      this.#socket.destroy(new Error(`read ${read} of ${length} bytes of a log range`));
      return false;
    }
    this.#rangeOffset += read;
    this.#stepBytes += read;
    return true;
  }

  #finishRange(range: ReadableRange): void {
    range.release();
    this.#rangeOffset = 0;
    this.#pieceIndex++;
  }

  #returnBuffers(): void {
    while (this.#lent.length > 0) this.#pool.give(this.#lent.pop()!);
  }

  #sendCollected(): boolean {
    this.#blocked = !this.#socket.writeAll(this.#collectStep());
    this.#owesWrite = false;
    this.#lendCollected();
    return !this.#blocked && !this.#closed;
  }

  /** Call it when the socket has got the collected bytes. */
  #lendCollected(): void {
    this.#collected = [];
    if (this.#step !== null) this.#lent.push(this.#step);
    this.#step = null;
    this.#stepBytes = 0;
    this.#stepCollected = 0;
    // Return the buffers early: the system's socket buffers can hold megabytes, which need not be kept here too.
    if (this.#socket.bufferedBytes === 0) this.#returnBuffers();
  }
}

function release(pieces: readonly Piece[] | null): void {
  for (const piece of pieces ?? []) if (!(piece instanceof Uint8Array)) piece.release();
}

/**
 * Passes large writes to a socket in pieces. Node.js reports only the end of a write, so the progress of a slow upload shows only between
 * pieces. They grow on a fast link, because each costs a system call, and with TLS a turn of the event loop.
 */
import type net from 'node:net';
import { performance } from 'node:perf_hooks';

/** About the smallest send buffer of a system. Smaller pieces would show no more. */
const FIRST_PIECE_BYTES = 65_536;
/** After a whole piece that takes less time, the next ones are twice as large. */
const QUICK_MS = 1_000;

export class PiecewiseWriter {
  /** Bytes that the socket has not got yet. */
  queuedBytes = 0;
  /** Whether the socket has a piece. Other writes must not overtake the rest. */
  isBusy = false;
  readonly #socket: net.Socket;
  readonly #onPiece: () => void;
  readonly #queue: Uint8Array[] = [];
  #pieceBytes = FIRST_PIECE_BYTES;

  /** @param onPiece called when the system has taken a piece */
  constructor(socket: net.Socket, onPiece: () => void) {
    this.#socket = socket;
    this.#onPiece = onPiece;
  }

  /** Returns false if the caller can write these bytes to the socket itself. */
  take(buffers: readonly Uint8Array[], length: number): boolean {
    if (!this.isBusy && length <= FIRST_PIECE_BYTES) return false;
    for (const bytes of buffers) if (bytes.length > 0) this.#queue.push(bytes);
    this.queuedBytes += length;
    if (!this.isBusy) this.#writePiece();
    return true;
  }

  /** Passes all bytes to the socket, which is about to end. */
  flush(): void {
    if (this.#socket.writable) for (const bytes of this.#queue) this.#socket.write(bytes);
    this.#clear();
  }

  #writePiece(): void {
    const socket = this.#socket;
    if (!socket.writable) this.#clear();
    this.isBusy = this.queuedBytes > 0;
    if (!this.isBusy) return;
    const length = Math.min(this.queuedBytes, this.#pieceBytes);
    const begunMs = performance.now();
    const onWritten = (error?: Error | null): void => {
      if (error) return this.#clear();
      if (length === this.#pieceBytes && performance.now() - begunMs < QUICK_MS) this.#pieceBytes *= 2;
      this.#writePiece();
      this.#onPiece();
    };
    this.queuedBytes -= length;
    socket.cork();
    for (let left = length; left > 0;) {
      const bytes = this.#next(left);
      left -= bytes.length;
      socket.write(bytes, left === 0 ? onWritten : undefined);
    }
    socket.uncork();
  }

  #next(maxBytes: number): Uint8Array {
    const head = this.#queue[0]!;
    if (head.length <= maxBytes) return this.#queue.shift()!;
    this.#queue[0] = head.subarray(maxBytes);
    return head.subarray(0, maxBytes);
  }

  #clear(): void {
    this.#queue.length = 0;
    this.queuedBytes = 0;
  }
}

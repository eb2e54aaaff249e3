/**
 * A TCP or TLS connection. Where the runtime allows it, all TCP connections read into one shared buffer; otherwise 'data' events deliver the
 * bytes.
 */
import type net from 'node:net';
import type { File } from '../files.js';
import { NetworkError, WRITE_HIGH_WATER_BYTES, type Connection, type ConnectionHandler } from '../network.js';
import { networkFailure } from './failures.js';
import { NodeFile } from './node-file.js';
import { PiecewiseWriter } from './piecewise-writer.js';
import { loadSendfile } from './sendfile.js';

/** Copying this much takes less time than passing several buffers through the stream. */
const MAX_JOINED_BYTES = 2048;
/** The system would probe after two hours. Load balancers and NAT gateways forget a connection after about four idle minutes. */
const KEEP_ALIVE_MS = 60_000;

/** A socket and how its bytes arrive: `onread` calls `deliver`, or the socket emits 'data'. */
export interface Wire {
  socket: net.Socket;
  /** If false, bytes arrive in 'data' events. */
  reusesBuffer: boolean;
  deliver: (view: Uint8Array) => void;
  /** Can name the memory for the next read. */
  handler?: ConnectionHandler;
  /** See `Connection`. */
  peerCertificate?: Uint8Array;
  /** The likely reason if the peer closes the connection before it has sent anything. */
  silenceReason?: string;
  /** An application has made the socket. It keeps its settings and the codes of its errors, and gets each write as one Buffer. */
  isForeign?: boolean;
}

export class NodeConnection implements Connection {
  readonly remoteHost: string;
  readonly remotePort: number;
  readonly localHost: string;
  readonly localPort: number;
  readonly peerCertificate?: Uint8Array;
  readonly #wire: Wire;
  #handler: ConnectionHandler | null = null;
  #error: Error | null = null;
  #closed = false;
  /** Of a plain TCP socket, where the runtime shows it; otherwise -1. */
  readonly #descriptor: number;
  #isClosedHere = false;
  #isCorked = false;
  /** Only for a handler with `onProgress`. */
  #pieces: PiecewiseWriter | null = null;
  /** With `#pieces`: whether a write has returned false since the last `onDrain`. */
  #isFull = false;

  constructor(wire: Wire) {
    const { socket } = wire;
    this.#wire = wire;
    this.remoteHost = plainAddress(socket.remoteAddress);
    this.remotePort = socket.remotePort ?? 0;
    this.localHost = plainAddress(socket.localAddress);
    this.localPort = socket.localPort ?? 0;
    if (wire.peerCertificate !== undefined) this.peerCertificate = wire.peerCertificate;
    this.#descriptor = wire.reusesBuffer ? ((socket as { _handle?: { fd?: number } | null })._handle?.fd ?? -1) : -1;
    if (wire.isForeign !== true) {
      socket.setNoDelay(true);
      socket.setKeepAlive(true, KEEP_ALIVE_MS);
    }
    socket.on('error', (error: NodeJS.ErrnoException) => {
      this.#error = wire.isForeign === true ? new NetworkError(error.code ?? 'ECONNRESET', error.message, error) : networkFailure(error);
      this.#handler?.onEnd?.();
    });
    socket.on('close', () => {
      this.#closed = true;
      const isCutOff = this.#error === null || (this.#error instanceof NetworkError && /^(ECONNRESET|EPIPE)$/.test(this.#error.code));
      if (wire.silenceReason !== undefined && isCutOff && !this.#isClosedHere && socket.bytesRead === 0)
        this.#error = new NetworkError('ECONNRESET', wire.silenceReason);
      this.#handler?.onClose(this.#error);
    });
  }

  start(handler: ConnectionHandler): void {
    if (this.#handler !== null) throw new Error('start was already called on this connection');
    this.#handler = handler;
    const { socket } = this.#wire;
    if (this.#closed) {
      queueMicrotask(() => handler.onClose(this.#error));
      return;
    }
    if (handler.onProgress === undefined) socket.on('drain', () => handler.onDrain());
    else this.#writeInPieces(handler);
    socket.on('end', () => handler.onEnd?.());
    this.#wire.deliver = (view) => handler.onBytes(view);
    this.#wire.handler = handler;
    if (!this.#wire.reusesBuffer) socket.on('data', (bytes: Uint8Array) => handler.onBytes(bytes));
    socket.resume();
  }

  #writeInPieces(handler: ConnectionHandler): void {
    // The socket drains after each piece, while the rest still waits.
    const drain = (): void => {
      if (!this.#isFull || pieces.isBusy) return;
      this.#isFull = false;
      handler.onDrain();
    };
    const pieces = new PiecewiseWriter(this.#wire.socket, () => {
      handler.onProgress?.();
      drain();
    });
    this.#pieces = pieces;
    this.#wire.socket.on('drain', drain);
  }

  write(bytes: Uint8Array): boolean {
    return this.writeAll([bytes]);
  }

  writeAll(buffers: readonly Uint8Array[]): boolean {
    const hasRoom = this.#write(buffers);
    this.#isFull ||= !hasRoom;
    // The descriptor of a closed socket may belong to another one.
    if (this.#isCorked && !this.#wire.socket.destroyed) loadSendfile()!.cork(this.#descriptor, false);
    this.#isCorked = false;
    return hasRoom;
  }

  sendFile(before: readonly Uint8Array[], file: File, position: number, length: number): number | null {
    const sendfile = file instanceof NodeFile && this.#isIdle() ? loadSendfile() : null;
    if (sendfile === null) return null;
    const { descriptor } = file as NodeFile;
    // Otherwise the bytes before and after the file would each be a packet, and wake the peer.
    if (!this.#isCorked) sendfile.cork(this.#descriptor, true);
    this.#isCorked = true;
    this.#write(before);
    return this.#isIdle() ? sendfile.send(this.#descriptor, descriptor, position, length) : 0;
  }

  /** Whether bytes can go to the system directly, without passing any that wait in the stream. */
  #isIdle(): boolean {
    const { socket } = this.#wire;
    return this.#descriptor >= 0 && socket.writable && this.bufferedBytes === 0;
  }

  #write(buffers: readonly Uint8Array[]): boolean {
    const { socket } = this.#wire;
    // A write to a closing socket is not an error of the caller, who learns about the close in onClose.
    if (!socket.writable || buffers.length === 0) return true;
    let length = 0;
    for (const bytes of buffers) length += bytes.length;
    if (this.#pieces?.take(buffers, length) === true) return this.bufferedBytes < WRITE_HIGH_WATER_BYTES;
    const isJoined = this.#wire.isForeign === true || (buffers.length > 1 && length <= MAX_JOINED_BYTES);
    const pieces = isJoined ? [Buffer.concat(buffers, length)] : buffers;
    if (pieces.length === 1) return socket.write(pieces[0]!);
    let room = true;
    socket.cork();
    for (const bytes of pieces) room = socket.write(bytes);
    socket.uncork();
    return room;
  }

  get bufferedBytes(): number {
    return this.#wire.socket.writableLength + (this.#pieces?.queuedBytes ?? 0);
  }

  pause(): void {
    this.#wire.socket.pause();
  }

  resume(): void {
    this.#wire.socket.resume();
  }

  end(): void {
    this.#isClosedHere = true;
    this.#pieces?.flush();
    this.#wire.socket.end();
  }

  destroy(error?: Error): void {
    this.#isClosedHere = true;
    this.#wire.socket.destroy(error);
  }
}

/** Shows an IPv4 address in its usual form even if the socket accepts IPv6 too. */
export function plainAddress(address: string | undefined): string {
  return address?.replace(/^::ffff:(?=\d+\.)/, '') ?? '';
}

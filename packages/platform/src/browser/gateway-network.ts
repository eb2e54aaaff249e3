/**
 * Connections to brokers through `millrace gateway`, with one WebSocket for each:
 *
 *     client ─► GET <url>?host=<host>&port=<port>     without the query: any broker
 *     client ◄─ the text "connected"                  or a close frame with the reason
 *     client ◄► binary messages                       the bytes of the TCP connection, cut anywhere
 */
import {
  type Connection,
  type ConnectionHandler,
  type ConnectOptions,
  type Network,
  NetworkError,
  WRITE_HIGH_WATER_BYTES,
} from '../network.js';
import type { Timer, Timers } from '../timers.js';

/** The subprotocol of the WebSocket. */
export const GATEWAY_PROTOCOL = 'kafka.millrace.v1';
/** The largest message that a gateway accepts. */
export const GATEWAY_MESSAGE_BYTES = 262_144;
/** The address that lets the gateway choose a broker. No broker has port 0. */
export const GATEWAY_BOOTSTRAP: { readonly host: string; readonly port: number } = { host: 'gateway', port: 0 };

/** A WebSocket has no event for a drained buffer. */
const DRAIN_CHECK_MS = 10;
/** Nor does it have one for the progress of an upload. */
const PROGRESS_CHECK_MS = 250;
const NORMAL_CLOSURE = 1000;

/** The part of the standard WebSocket that is used here. */
interface Socket {
  binaryType: string;
  readonly bufferedAmount: number;
  onmessage: ((event: { readonly data: string | ArrayBuffer }) => void) | null;
  onclose: ((event: { readonly code: number; readonly reason: string }) => void) | null;
  onerror: (() => void) | null;
  send(bytes: Uint8Array): void;
  close(code?: number): void;
}

/**
 * A network that can only connect, and only to the brokers of the gateway at `url` (`ws://…` or `wss://…`).
 * @throws TypeError if the runtime has no WebSocket
 */
export function gatewayNetwork(url: string, timers: Timers): Network {
  const { WebSocket } = globalThis as { WebSocket?: new (url: string, protocol: string) => Socket };
  if (WebSocket === undefined) throw new TypeError('gateway: this runtime has no WebSocket. Use Node.js 22 or later, or bootstrapServers');
  return {
    listen: () => Promise.reject(new NetworkError('ENOTSUP', 'a gateway accepts no connections for its clients')),
    connect: (options) =>
      new Promise((resolve, reject) => {
        const { host, port, timeoutMs, signal } = options;
        const target = new URL(url);
        // The query may have a token for a proxy, which must not get into logs.
        const where = `the gateway ${target.origin}${target.pathname}`;
        if (port !== GATEWAY_BOOTSTRAP.port) {
          target.searchParams.set('host', host);
          target.searchParams.set('port', String(port));
        }
        const socket = new WebSocket(target.href, GATEWAY_PROTOCOL);
        socket.binaryType = 'arraybuffer';
        const abort = (): void => fail('ECONNABORTED', 'the attempt to connect was aborted');
        const stopWaiting = (): void => {
          late?.cancel();
          signal?.removeEventListener('abort', abort);
        };
        const fail = (code: string, reason: string): void => {
          stopWaiting();
          socket.onmessage = socket.onclose = socket.onerror = null;
          socket.close();
          reject(new NetworkError(code, `${where}: ${reason}`));
        };
        const late =
          timeoutMs === undefined ? null : timers.schedule(timeoutMs, () => fail('ETIMEDOUT', `no connection after ${timeoutMs} ms`));
        // Browsers hide why a handshake has failed.
        const unreachable =
          "no connection. Check that it runs, and that --allowed-origin names this page's origin; its log says what it refuses";
        socket.onerror = () => fail('ECONNREFUSED', unreachable);
        socket.onclose = ({ reason }) => fail('ECONNREFUSED', reason === '' ? unreachable : reason);
        socket.onmessage = () => {
          stopWaiting();
          resolve(new GatewayConnection(socket, options, timers));
        };
        if (signal?.aborted === true) abort();
        else signal?.addEventListener('abort', abort);
      }),
  };
}

class GatewayConnection implements Connection {
  readonly remoteHost: string;
  readonly remotePort: number;
  readonly localHost: string = '';
  readonly localPort: number = 0;
  readonly #socket: Socket;
  readonly #timers: Timers;
  /** A WebSocket cannot stop reading, so messages wait here during a pause. A broker sends only the responses to requests in flight. */
  readonly #received: Uint8Array[] = [];
  #handler: ConnectionHandler | null = null;
  #isPaused = false;
  #drainCheck: Timer | null = null;
  #progressCheck: Timer | null = null;
  #closed: { readonly error: Error | null } | null = null;
  #isCloseReported = false;

  constructor(socket: Socket, { host, port }: ConnectOptions, timers: Timers) {
    this.remoteHost = host;
    this.remotePort = port;
    this.#socket = socket;
    this.#timers = timers;
    socket.onerror = null;
    socket.onmessage = ({ data }) => {
      if (typeof data !== 'string') this.#received.push(new Uint8Array(data));
      this.#deliver();
    };
    socket.onclose = ({ code, reason }) => {
      this.#close(
        code === NORMAL_CLOSURE ? null : new NetworkError('ECONNRESET', reason || `the connection to the gateway broke (${code})`),
      );
    };
  }

  start(handler: ConnectionHandler): void {
    if (this.#handler !== null) throw new Error('start was already called on this connection');
    this.#handler = handler;
    queueMicrotask(() => this.#deliver());
  }

  write(bytes: Uint8Array): boolean {
    return this.writeAll([bytes]);
  }

  writeAll(buffers: readonly Uint8Array[]): boolean {
    if (this.#closed !== null) return true;
    const all = new Uint8Array(buffers.reduce((sum, { length }) => sum + length, 0));
    let at = 0;
    for (const bytes of buffers) {
      all.set(bytes, at);
      at += bytes.length;
    }
    for (at = 0; at < all.length; at += GATEWAY_MESSAGE_BYTES) this.#socket.send(all.subarray(at, at + GATEWAY_MESSAGE_BYTES));
    this.#watchProgress();
    if (this.bufferedBytes <= WRITE_HIGH_WATER_BYTES) return true;
    this.#watchDrain();
    return false;
  }

  get bufferedBytes(): number {
    return this.#socket.bufferedAmount;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    queueMicrotask(() => this.#deliver());
  }

  end(): void {
    this.#socket.close(NORMAL_CLOSURE);
  }

  destroy(error?: Error): void {
    this.#received.length = 0;
    this.#socket.close(NORMAL_CLOSURE);
    this.#close(error ?? null);
  }

  #watchDrain(): void {
    this.#drainCheck ??= this.#timers.schedule(DRAIN_CHECK_MS, () => {
      this.#drainCheck = null;
      if (this.bufferedBytes > WRITE_HIGH_WATER_BYTES) this.#watchDrain();
      else this.#handler?.onDrain();
    });
  }

  #watchProgress(): void {
    const onProgress = this.#handler?.onProgress;
    const before = this.bufferedBytes;
    if (onProgress === undefined || before === 0) return;
    const check = (): void => {
      this.#progressCheck = null;
      if (this.bufferedBytes < before) onProgress();
      this.#watchProgress();
    };
    this.#progressCheck ??= this.#timers.schedule(PROGRESS_CHECK_MS, check, { keepAlive: false });
  }

  #close(error: Error | null): void {
    this.#closed ??= { error };
    this.#socket.onmessage = this.#socket.onclose = null;
    this.#drainCheck?.cancel();
    this.#progressCheck?.cancel();
    queueMicrotask(() => this.#deliver());
  }

  #deliver(): void {
    const handler = this.#handler;
    if (handler === null) return;
    while (!this.#isPaused && this.#received.length > 0) handler.onBytes(this.#received.shift()!);
    if (this.#closed === null || this.#received.length > 0 || this.#isCloseReported) return;
    this.#isCloseReported = true;
    handler.onClose(this.#closed.error);
  }
}

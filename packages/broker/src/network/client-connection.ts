/**
 * One client's connection: cuts the received bytes into frames, runs each frame as a request, and sends the responses in
 * the order of the requests. A protocol error closes the connection and is logged in one line.
 */
import type { ConnectionTraffic } from '@millrace/network-client';
import type { Clock, Connection, ConnectionHandler, Logger, Timer, Timers } from '@millrace/platform';
import { ProtocolError } from '@millrace/protocol/internal';
import { addressText } from '@millrace/text/address';
import type { ObservedConnection } from '../metrics/network-metrics.js';
import { FrameAssembler, isProduce } from './frame-assembler.js';
import type { FrameMemory, FramePool } from './frame-pool.js';
import { Gate, ShutReason } from './gate.js';
import { RequestMemory } from './request-memory.js';
import { type BufferPool, type Piece, type ResponseSlot, type ResponseTimes, ResponseWriter } from './response-writer.js';

/** The connection reads no further requests while this many responses are outstanding. */
const MAX_PENDING_RESPONSES = 64;
/** Limit on the bytes of finished responses that wait for a slow client. Ranges of a log count with their full length. */
const MAX_PENDING_BYTES = 16 * 1024 * 1024;
/** A lower limit for response bytes held in memory, because thousands of clients may send requests and not read. */
const MAX_PENDING_MEMORY_BYTES = 256 * 1024;
/** Limit on received bytes kept for later while the gate is open and earlier bytes are still being processed. */
const MAX_UNREAD_BYTES = 256 * 1024;
/** While all connections hold this many request bytes, the rest of a large request is read only after a response to an earlier one. */
const MAX_PIPELINED_BYTES = 32 * 1024 * 1024;
const LARGE_REQUEST_BYTES = 128 * 1024;
const SIZE_PREFIX_BYTES = 4;
const unknownSoftware = { name: 'unknown', version: 'unknown' };
/** The close listener that counts the software. */
const SOFTWARE = 'software';

/** `queueMicrotask` does the same, but costs more in Node.js. */
const resolved = Promise.resolve();

/** The name of clients that have not shown who they are. */
export const ANONYMOUS = 'ANONYMOUS';

/** Orders connections by their last use without reading the clock. */
let useCount = 0;

/** Sends the response as a list of pieces; null sends nothing. */
export type Respond = (pieces: readonly Piece[] | null, times?: ResponseTimes) => void;

/** Decodes and executes request frames. */
export interface RequestRunner {
  /** Called for each new connection, before its first request. It may close the connection. */
  opened?(connection: ClientConnection): void;
  /**
   * Runs the request in `frame`. Calls `respond` exactly once, also if the request fails and the connection is closed.
   * Returns when the connection may start its next request: `at-once`, or only after `respond` was called.
   * @param memory the pooled buffer that contains `frame`, which is reused after the response; null if the frame can be kept
   * @throws if the frame is invalid; the caller then closes the connection
   */
  run(connection: ClientConnection, frame: Uint8Array, respond: Respond, memory: FrameMemory | null): 'at-once' | 'after-response';
}

export interface ClientConnectionOptions {
  listenerName: string;
  /** The name of the client's principal. */
  user: string;
  maxRequestBytes: number;
  /** Negative: idle connections stay open. */
  maxIdleMs: number;
  memory: RequestMemory;
  pool: BufferPool;
  frames: FramePool;
  clock: Clock;
  traffic: ConnectionTraffic;
  /** Counts a connection under this name and version. Returns a function that removes it from the count. */
  countSoftware: (name: string, version: string) => () => void;
  onClosed: (connection: ClientConnection) => void;
}

export class ClientConnection implements ConnectionHandler, ObservedConnection {
  readonly socket: Connection;
  readonly listenerName: string;
  /** The name of the client's principal. A login changes it. */
  user: string;
  /** Whether the client has logged in with a delegation token, and so may not create further ones. */
  isTokenLogin = false;
  /** Until its login, nothing may be kept about a client outside its connection. */
  awaitsLogin = false;
  /** Name and version of the client software, from its ApiVersions request (KIP-511). */
  software: { readonly name: string; readonly version: string } = unknownSoftware;
  /** How long the request that runs now has waited for earlier ones. */
  queuedMs = 0;
  /** The monotonic time at which it began to run. */
  begunMs = 0;
  /** Larger for a connection that has received bytes later. */
  lastUse: number = ++useCount;
  /** Runs when the connection closes, so that a waiting request (Fetch) can release what it holds. */
  whenClosed: (() => void) | null = null;
  /** Called when the connection closes, for example to remove its metrics. A new listener replaces the one with the same name. */
  readonly closeListeners: Map<string, () => void> = new Map();
  readonly #runner: RequestRunner;
  readonly #logger: Logger;
  readonly #timers: Timers;
  readonly #options: ClientConnectionOptions;
  readonly #assembler: FrameAssembler;
  readonly #writer: ResponseWriter;
  readonly #gate: Gate;
  #unread: Uint8Array[] = [];
  #unreadBytes = 0;
  /** Since when bytes are unread. */
  #unreadSinceMs = 0;
  #requestMemory: RequestMemory;
  /** Request memory reserved for the frame that is being received. */
  #reservedBytes = 0;
  #reservedIn: RequestMemory;
  #paused = false;
  #pumping = false;
  #flushScheduled = false;
  #closed = false;
  #idleTimer: Timer | null = null;
  #throttleTimer: Timer | null = null;
  #throttledUntilMs = 0;
  #active = true;

  constructor(socket: Connection, runner: RequestRunner, logger: Logger, timers: Timers, options: ClientConnectionOptions) {
    this.socket = socket;
    this.listenerName = options.listenerName;
    this.user = options.user;
    this.#runner = runner;
    this.#logger = logger;
    this.#timers = timers;
    this.#options = options;
    this.#requestMemory = this.#reservedIn = options.memory;
    this.#assembler = new FrameAssembler(options.maxRequestBytes, {
      reserve: (size, apiKey) => this.#reserveMemory(size, apiKey),
      pool: options.frames,
      onWaiting: (isWaiting) => (isWaiting ? this.#gate.shut(ShutReason.frameMemory) : this.#gate.open(ShutReason.frameMemory)),
    });
    this.#gate = new Gate(() => this.#pump());
    this.#writer = new ResponseWriter(socket, options.pool, options.clock, options.traffic, () => this.#onResponsesSent());
    this.#watchIdle();
  }

  get traffic(): ConnectionTraffic {
    return this.#options.traffic;
  }

  get hasUnread(): boolean {
    return this.#unread.length > 0;
  }

  get finishedResponses(): number {
    return this.#writer.finishedResponses;
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  onBytes(view: Uint8Array): void {
    this.#active = true;
    this.lastUse = ++useCount;
    if (!this.#gate.isOpen || this.#unreadBytes > 0) {
      this.#keep(view.slice());
      return;
    }
    const consumed = this.#consume(view);
    if (consumed < view.length && !this.#closed) this.#keep(view.slice(consumed));
    else if (this.#reservedBytes >= LARGE_REQUEST_BYTES) this.#limitPipelining();
  }

  nextMemory(): Uint8Array | null {
    // Bytes that are kept for later belong in front of the next ones.
    return this.#unreadBytes === 0 ? this.#assembler.unfilled : null;
  }

  /** Stops within a frame, because stopping before it would need a copy of the bytes that are read already. */
  #limitPipelining(): void {
    if (this.#requestMemory.heldBytes < MAX_PIPELINED_BYTES) return;
    // Only a request that still runs can open the gate again.
    if (this.#writer.finishedResponses === this.#writer.pendingResponses) return;
    this.#gate.shut(ShutReason.earlierRequest);
    this.#paused = true;
    this.socket.pause();
  }

  onDrain(): void {
    this.#active = true;
    this.#writer.drained();
  }

  onClose(error: Error | null): void {
    if (this.#closed) return;
    this.#closed = true;
    if (error !== null) this.#logger.debug('connection lost', { remote: this.#remote(), reason: error.message });
    this.#idleTimer?.cancel();
    this.#throttleTimer?.cancel();
    this.#writer.close();
    this.#assembler.close();
    this.#reservedIn.release(this.#reservedBytes);
    this.#reservedBytes = 0;
    this.#unread = [];
    this.#unreadBytes = 0;
    this.#options.traffic.closed();
    this.#options.onClosed(this);
    for (const closed of [this.whenClosed, ...this.closeListeners.values()]) {
      try {
        closed?.();
      } catch (failure) {
        this.#onFailure(failure);
      }
    }
  }

  /** Bad input needs only its reason. Anything else is a bug, which is logged with its stack and costs no more than this connection. */
  #onFailure(error: unknown): void {
    if (!(error instanceof CloseConnection || error instanceof ProtocolError))
      this.#logger.error(`the connection of ${this.#remote()} failed`, { error: error instanceof Error ? error.stack : String(error) });
    this.close(error instanceof Error ? error.message : String(error));
  }

  /** Notes what the client says about itself. */
  identify(name: string, version: string): void {
    if (this.#closed || (name === this.software.name && version === this.software.version)) return;
    this.software = { name, version };
    if (!this.awaitsLogin) this.#countSoftware();
  }

  #countSoftware(): void {
    if (this.#closed || this.software === unknownSoftware) return;
    this.closeListeners.get(SOFTWARE)?.();
    this.closeListeners.set(SOFTWARE, this.#options.countSoftware(this.software.name, this.software.version));
  }

  /** Closes the connection and logs the reason. */
  close(reason: string): void {
    if (this.#closed) return;
    this.#logger.warn(`closing the connection of ${this.#remote()}: ${reason}`, { listener: this.listenerName });
    this.socket.destroy();
    this.onClose(null);
  }

  /** Until the login, frames do not count for queued.max.request.bytes. Otherwise anybody could use it up and stop all clients. */
  awaitLogin(): void {
    this.awaitsLogin = true;
    this.#requestMemory = new RequestMemory(0);
  }

  /** Accepts larger requests after a login. */
  loggedIn(user: string, isTokenLogin: boolean, maxRequestBytes: number): void {
    this.user = user;
    this.isTokenLogin = isTokenLogin;
    this.#requestMemory = this.#options.memory;
    this.#assembler.maxSize = maxRequestBytes;
    this.awaitsLogin = false;
    this.#countSoftware();
  }

  /** Starts no further request before the effect of the current one, whose response may come later. */
  holdUntil(effect: Promise<unknown>): void {
    this.#gate.shut(ShutReason.effect);
    // After an error the connection is closed, so nothing more may start.
    effect.then(
      () => this.#gate.open(ShutReason.effect),
      () => {},
    );
  }

  /** Reads no requests for some time, because the client is above a quota (KIP-219). Responses are still sent. */
  throttle(ms: number, now: number): void {
    if (this.#closed || now + ms <= this.#throttledUntilMs) return;
    this.#throttledUntilMs = now + ms;
    this.#throttleTimer?.cancel();
    this.#gate.shut(ShutReason.throttled);
    this.#throttleTimer = this.#timers.schedule(ms, () => this.#gate.open(ShutReason.throttled), { keepAlive: false });
  }

  /** Sends the finished responses, then ends the connection. Used when the broker stops. */
  end(): void {
    this.#writer.flush();
    this.socket.end();
  }

  #remote(): string {
    return addressText({ host: this.socket.remoteHost, port: this.socket.remotePort });
  }

  #keep(bytes: Uint8Array): void {
    if (this.#unread.length === 0) this.#unreadSinceMs = this.#options.clock.monotonic();
    this.#unread.push(bytes);
    this.#unreadBytes += bytes.length;
    if (!this.#paused && (this.#unreadBytes > MAX_UNREAD_BYTES || !this.#gate.isOpen)) {
      this.#paused = true;
      this.socket.pause();
    }
  }

  /** Runs frames while the gate is open and returns the number of bytes consumed. */
  #consume(view: Uint8Array): number {
    let at = 0;
    try {
      while (this.#gate.isOpen && !this.#closed) {
        if (at >= view.length) break;
        at += this.#assembler.feed(view, at);
        const { memory } = this.#assembler;
        const frame = this.#assembler.takeFrame();
        if (frame !== null) this.#start(frame, memory);
      }
    } catch (error) {
      this.close(error instanceof Error ? error.message : String(error));
    }
    return at;
  }

  #pump(): void {
    if (this.#pumping || this.#closed) return;
    this.#pumping = true;
    try {
      while (this.#gate.isOpen && this.#unread.length > 0 && !this.#closed) {
        const bytes = this.#unread[0]!;
        this.queuedMs = this.#options.clock.monotonic() - this.#unreadSinceMs;
        const consumed = this.#consume(bytes);
        this.queuedMs = 0;
        this.#unreadBytes -= consumed;
        if (consumed === bytes.length) this.#unread.shift();
        else this.#unread[0] = bytes.subarray(consumed);
      }
    } finally {
      this.#pumping = false;
    }
    if (this.#paused && this.#gate.isOpen && this.#unread.length === 0 && !this.#closed) {
      this.#paused = false;
      this.socket.resume();
    }
  }

  #reserveMemory(size: number, apiKey: number): boolean {
    const memory = this.#requestMemory.of(apiKey);
    if (memory.reserve(size)) {
      this.#reservedBytes = size;
      this.#reservedIn = memory;
      return true;
    }
    this.#gate.shut(ShutReason.requestMemory);
    memory.whenAvailable(() => this.#gate.open(ShutReason.requestMemory));
    return false;
  }

  #start(frame: Uint8Array, memory: FrameMemory | null): void {
    this.#reservedBytes = 0;
    this.begunMs = this.#options.clock.monotonic();
    this.#options.traffic.received(frame.length + SIZE_PREFIX_BYTES, this.begunMs);
    const slot = this.#writer.reserve();
    if (this.#writer.pendingResponses >= MAX_PENDING_RESPONSES) this.#gate.shut(ShutReason.pendingResponses);
    const reservedIn = this.#reservedIn;
    const countsUntilResponse = isProduce(frame);
    let responded = false;
    let isSerial = false;
    const respond: Respond = (pieces, times) => {
      if (responded && this.#closed) return;
      if (responded) throw new Error('a request got two responses');
      responded = true;
      if (countsUntilResponse) reservedIn.release(frame.length);
      this.#respond(slot, pieces, times);
      memory?.release();
      this.#gate.open(ShutReason.earlierRequest);
      if (isSerial) this.#gate.open(ShutReason.serialRequest);
    };
    isSerial = this.#run(frame, respond, memory) === 'after-response' && !responded;
    if (isSerial) this.#gate.shut(ShutReason.serialRequest);
    if (!countsUntilResponse) reservedIn.release(frame.length);
  }

  #run(frame: Uint8Array, respond: Respond, memory: FrameMemory | null): 'at-once' | 'after-response' {
    try {
      return this.#runner.run(this, frame, respond, memory);
    } catch (error) {
      this.#onFailure(error);
      respond(null);
      return 'at-once';
    }
  }

  #respond(slot: ResponseSlot, pieces: readonly Piece[] | null, times?: ResponseTimes): void {
    this.#writer.complete(slot, pieces, times);
    if (this.#closed) return;
    this.#active = true;
    if (this.#hasTooManyPendingBytes()) this.#gate.shut(ShutReason.pendingBytes);
    if (this.#flushScheduled) return;
    this.#flushScheduled = true;
    // One write to the log completes several responses. They are sent together, but before the next input is read.
    void resolved.then(this.#flush);
  }

  readonly #flush = (): void => {
    this.#flushScheduled = false;
    try {
      this.#writer.flush();
    } catch (error) {
      this.#onFailure(error);
    }
  };

  #onResponsesSent(): void {
    if (this.#writer.pendingResponses < MAX_PENDING_RESPONSES) this.#gate.open(ShutReason.pendingResponses);
    if (!this.#hasTooManyPendingBytes()) this.#gate.open(ShutReason.pendingBytes);
  }

  #hasTooManyPendingBytes(): boolean {
    return this.#writer.pendingBytes >= MAX_PENDING_BYTES || this.#writer.pendingMemoryBytes >= MAX_PENDING_MEMORY_BYTES;
  }

  /**
   * Enforces connections.max.idle.ms with one timer per connection, which checks for activity since its last run. A client
   * that waits for a response is not idle; a client that does not read its responses is.
   */
  #watchIdle(): void {
    if (this.#options.maxIdleMs < 0) return;
    this.#active = false;
    this.#idleTimer = this.#timers.schedule(
      this.#options.maxIdleMs,
      () => {
        if (this.#closed) return;
        if (!this.#active && (this.#writer.pendingResponses === 0 || this.#writer.isBlocked)) {
          this.socket.destroy();
          this.onClose(null);
        } else this.#watchIdle();
      },
      { keepAlive: false },
    );
  }
}

/** Thrown by a handler that cannot respond: the connection is closed with this reason. */
export class CloseConnection extends Error {
  constructor(reason: string) {
    super(reason);
    this.name = 'CloseConnection';
  }
}

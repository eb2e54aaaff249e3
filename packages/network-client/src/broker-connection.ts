/**
 * One connection to one broker. Several requests may be in flight; the broker responds in the order of the requests.
 * A response that does not come in time ends the connection, because later responses could not be matched to their requests.
 */
import { NetworkError, type Connection, type Platform, type Timer } from '@millrace/platform';
import { decodeResponseHeader, ErrorCode, KafkaError, Reader, type Decoded } from '@millrace/protocol/internal';
import { addressText, type BrokerAddress, type BrokerNode } from './address.js';
import type { Api } from './api.js';
import type { EventEmitter } from './client-events.js';
import { clientWaits } from './client-throttling.js';
import { hooksOf } from './connection-hooks.js';
import { FrameReader } from './frame-reader.js';
import { requestFrame } from './request-frame.js';
import type { SaslOptions } from './sasl-options.js';
import type { SupportedVersions } from './supported-versions.js';
import type { ConnectionTraffic, Traffic } from './traffic.js';
import { LARGE_UPLOAD_BYTES, type Upload, UploadProgress } from './upload-progress.js';

/**
 * What `requestTimeoutMs` limits.
 * - `idle`: the silence of the connection. A large request or response on a slow link takes as long as it needs.
 * - `total`: the whole response. Nodes rely on that to replace a slow peer, and kafkajs promises it.
 */
export type TimeoutPolicy = 'idle' | 'total';

export interface ConnectionSettings {
  platform: Platform;
  /** Sent with every request, unless it is null. */
  clientId: string | null;
  /** The limit for a response, unless the call has a `timeoutMs` of its own. */
  requestTimeoutMs: number;
  /** Default: `total`. */
  timeoutPolicy?: TimeoutPolicy;
  /** @internal Tries an older ApiVersions after a reset, as some managed services require. Nodes connect only to other nodes. */
  triesOlderHandshake?: boolean;
  connectTimeoutMs: number;
  /** A shorter limit for the broker's first signs of life: the handshakes of TCP and TLS, and the response to ApiVersions. */
  firstResponseTimeoutMs?: number;
  /** Further requests wait here until a response comes. */
  maxInFlightRequests: number;
  /** The largest response accepted. */
  maxResponseBytes: number;
  events?: EventEmitter;
  /** How to log in. Undefined or null: the broker must allow anonymous clients. */
  sasl?: SaslOptions | null;
  /** As in `ClientSettings`. It only selects the advice in an error. */
  usesTls?: boolean | null;
  traffic?: Traffic;
  /** Closes the connection after this long without a request. Undefined or -1: never. */
  connectionsMaxIdleMs?: number;
  /** @internal Called when the broker begins to owe a connection or a response. */
  onOwed?: () => void;
}

export interface SendOptions {
  /** How long the whole response may take, counted from now. */
  timeoutMs?: number;
  /** How long the request allows the broker to wait for data, as a fetch does. It is added to `requestTimeoutMs`. */
  maxWaitMs?: number;
  /** How long a large request may take to leave the buffers of the system or a proxy, before `requestTimeoutMs` begins. Default: 0. */
  maxBufferedMs?: number;
  /** Use no version above this one. */
  maxVersion?: number;
  /** Part of a login, so `holdWhile` does not hold it back. */
  isLogin?: boolean;
  /** Returns memory of exactly this size for the response, whose bytes fields are views of it. Default: new memory. */
  memory?: (size: number) => Uint8Array;
}

/** A message, or a function that makes it for the version in use: a field that the version lacks must be left out. */
export type Versioned<Request> = Request | ((version: number) => Request);

/** The limit for requests that wait on one connection. */
const MAX_WAITING_REQUESTS = 10_000;
const API_VERSIONS_KEY = 18;
const SIZE_PREFIX_BYTES = 4;
/** How long `finish` waits for written bytes to leave. */
const LINGER_MS = 1_000;

interface Call extends Upload {
  readonly api: Api<unknown, unknown>;
  readonly version: number;
  readonly message: unknown;
  deadlineMs: number;
  /** Without a timeout of its own, the time behind requests that get their responses does not count. */
  readonly usesRequestTimeout: boolean;
  readonly maxWaitMs: number | undefined;
  /** It would have timed out, but bytes keep arriving or leaving. */
  isOverdue: boolean;
  readonly memory: SendOptions['memory'];
  correlationId: number;
  readonly resolve: (response: unknown) => void;
  readonly reject: (error: Error) => void;
}

export class BrokerConnection {
  readonly address: BrokerAddress;
  /** `host:port`, for messages. */
  readonly where: string;
  /** @internal Runs as soon as the broker's side has ended, which is up to two turns of the event loop before `onClose`. */
  onPeerEnd: (() => void) | null = null;
  readonly #settings: ConnectionSettings;
  readonly #socket: Connection;
  readonly #frames: FrameReader;
  readonly #inFlight: Call[] = [];
  readonly #waiting: Call[] = [];
  readonly #onClose: ((error: Error) => void)[] = [];
  readonly #onDrain: (() => void)[] = [];
  readonly #traffic: ConnectionTraffic | undefined;
  readonly #uploads = new UploadProgress();
  #lastReadMs = -Infinity;
  #roundTripMs = Infinity;
  #supported: SupportedVersions | null = null;
  #correlationId = 0;
  #hasSentOneWay = false;
  #timer: Timer | null = null;
  #timerDueMs = 0;
  #closed: Error | null = null;
  /** The API whose timeout has ended the connection. */
  #lateApi: string | null = null;
  #isServed = false;
  /** The broker reads nothing from this connection until then (KIP-219). */
  #throttledUntilMs = 0;
  /** Runs until then. */
  #throttle: Timer | null = null;
  #lastUsedMs: number;
  #idleTimer: Timer | null = null;
  #maxIdleMs = -1;
  #wasIdle = false;
  /** What waits for the end of a login; null if there is none. */
  #held: (() => void)[] | null = null;
  #renewal: { readonly dueMs: number; readonly start: () => void } | null = null;

  /** Takes a connected socket. Use `openConnection` for a connection that has agreed on versions. */
  constructor(address: BrokerAddress, settings: ConnectionSettings, socket: Connection) {
    this.address = address;
    this.where = addressText(address);
    this.#settings = settings;
    this.#socket = socket;
    this.#traffic = settings.traffic?.open((address as Partial<BrokerNode>).nodeId ?? null);
    this.#frames = new FrameReader(
      settings.maxResponseBytes,
      (frame, borrowed) => this.#receive(frame, borrowed),
      (size) => this.#inFlight[0]?.memory?.(size) ?? new Uint8Array(size),
    );
    this.#lastUsedMs = settings.platform.clock.monotonic();
    this.limitIdleTime(null);
    socket.start({
      onBytes: (view) => this.#onBytes(view),
      nextMemory: () => this.#frames.unfilled,
      onDrain: () => this.#drain(),
      onProgress: settings.timeoutPolicy === 'idle' ? () => this.#onProgress() : undefined,
      onEnd: () => this.onPeerEnd?.(),
      onClose: (error) => this.#end(error ?? new NetworkError('ECONNRESET', `${this.where} closed the connection`)),
    });
  }

  get isOpen(): boolean {
    return this.#closed === null;
  }

  /** Whether the broker has responded to more than ApiVersions, which needs no login. */
  get isServed(): boolean {
    return this.#isServed;
  }

  /** Whether the connection was closed because nobody used it. */
  get wasIdle(): boolean {
    return this.#wasIdle;
  }

  /** How long requests are still held back because of a quota; 0 if they are not. */
  get throttledMs(): number {
    return this.#throttle === null ? 0 : Math.max(1, this.#throttledUntilMs - this.#settings.platform.clock.monotonic());
  }

  /** Requests that were sent and have no response yet. */
  get inFlightCount(): number {
    return this.#inFlight.length;
  }

  /** @internal When the last bytes arrived. */
  get lastReadMs(): number {
    return this.#lastReadMs;
  }

  /** @internal Until when the oldest request in flight made progress in a large upload, or may still do so unseen. */
  get lastUploadMs(): number {
    return this.#uploads.busyUntilMs(this.#inFlight[0], this.#lastReadMs);
  }

  /** @internal How much of the response that is arriving has yet to come; 0 between responses. */
  get missingBytes(): number {
    return this.#frames.unfilled?.length ?? 0;
  }

  /** @internal When the broker could have begun the next response at the latest; Infinity if it owes none. */
  get responseDueMs(): number {
    const [call] = this.#inFlight;
    return call === undefined ? Infinity : Math.max(call.startedMs, this.#lastReadMs, this.#throttledUntilMs) + (call.maxWaitMs ?? 0);
  }

  /** @internal The time of the fastest response, such as that to ApiVersions. */
  get roundTripMs(): number {
    return this.#roundTripMs;
  }

  /** @internal Whether a request has outlasted its timeout, because bytes keep arriving or leaving. Fetches belong to no call, and do not count. */
  get isOverdue(): boolean {
    return this.#inFlight.some((call) => call.isOverdue && call.maxWaitMs === undefined);
  }

  /** The versions that the broker supports; `openConnection` sets them. */
  get supported(): SupportedVersions {
    if (this.#supported === null) throw new Error(`no versions have been agreed on with ${this.where} yet`);
    return this.#supported;
  }

  set supported(supported: SupportedVersions) {
    this.#supported = supported;
  }

  /** @internal Counts the further traffic of a bootstrap connection for this broker. */
  assignTo(nodeId: number): void {
    this.#traffic?.assignTo(nodeId);
  }

  /** Runs `run` once when the connection ends, or now if it has ended. */
  onClose(run: (error: Error) => void): void {
    if (this.#closed !== null) run(this.#closed);
    else this.#onClose.push(run);
  }

  /** Sends in the highest version that both sides support. @throws NetworkError, KafkaError UNSUPPORTED_VERSION, ProtocolError */
  send<Request, Response>(api: Api<Request, Response>, message: Versioned<Request>, options: SendOptions = {}): Promise<Decoded<Response>> {
    try {
      const version = this.supported.pick(api as Api<unknown, unknown>, this.where, options.maxVersion);
      return this.sendVersion(api, versioned(message, version), version, options);
    } catch (error) {
      return Promise.reject(error as Error);
    }
  }

  /** Sends in exactly this version, whether or not the broker supports it. */
  sendVersion<Request, Response>(
    api: Api<Request, Response>,
    message: Request,
    version: number,
    options: SendOptions = {},
  ): Promise<Decoded<Response>> {
    return new Promise<Decoded<Response>>((resolve, reject) => {
      const startedMs = this.#settings.platform.clock.monotonic();
      const call: Call = {
        api: api as Api<unknown, unknown>,
        version,
        message,
        startedMs,
        deadlineMs: startedMs + this.throttledMs + (options.timeoutMs ?? this.#settings.requestTimeoutMs + (options.maxWaitMs ?? 0)),
        usesRequestTimeout: options.timeoutMs === undefined,
        maxWaitMs: options.maxWaitMs,
        maxBufferedMs: options.maxBufferedMs ?? 0,
        isOverdue: false,
        memory: options.memory,
        correlationId: -1,
        bytes: 0,
        endByte: 0,
        resolve: resolve as (response: unknown) => void,
        reject,
      };
      if (this.#closed !== null) reject(this.#failure(call, this.#closed));
      else if (options.isLogin === true || this.#mayWrite()) this.#write(call);
      else if (this.#waiting.length < MAX_WAITING_REQUESTS) {
        this.#waiting.push(call);
        hooksOf(this.#settings)?.onQueue(this, this.#waiting.length);
        this.#watch(call.deadlineMs);
      } else reject(new NetworkError('EAGAIN', `${api.name} to ${this.where}: the queue is full with ${MAX_WAITING_REQUESTS} requests`));
    });
  }

  /**
   * Sends a request that has no response: Produce with acks=0. Resolves when the connection has room for more, or has ended.
   * @throws synchronously where `send` would reject
   */
  sendOneWay<Request>(api: Api<Request, unknown>, message: Versioned<Request>, options: SendOptions = {}): Promise<void> {
    if (this.#closed !== null) throw new NetworkError('ECONNRESET', `${api.name} to ${this.where}: ${this.#closed.message}`, this.#closed);
    this.renewIfDue();
    const held = this.#held;
    if (held !== null) return new Promise<void>((resolve) => held.push(resolve)).then(() => this.sendOneWay(api, message, options));
    const version = this.supported.pick(api as Api<unknown, unknown>, this.where, options.maxVersion);
    const frame = requestFrame(api.request, versioned(message, version), version, this.#nextCorrelationId(), this.#settings.clientId);
    this.#hasSentOneWay = true;
    const bytes = sizeOf(frame);
    const hasRoom = this.#writeFrame(frame, bytes);
    this.#lastUsedMs = this.#settings.platform.clock.monotonic();
    this.#traffic?.sent(bytes);
    return hasRoom ? Promise.resolve() : new Promise((resolve) => this.#onDrain.push(resolve));
  }

  /**
   * Sends no other requests while `logIn` runs, because the broker accepts none between the messages of a login. If it fails, the
   * connection is closed.
   */
  async holdWhile<T>(logIn: () => Promise<T>): Promise<T> {
    const held: (() => void)[] = [];
    this.#held = held;
    try {
      return await logIn();
    } catch (error) {
      this.close(new NetworkError('ECONNRESET', `re-authentication failed: ${(error as Error).message}`, error));
      throw error;
    } finally {
      this.#held = null;
      for (const resume of held) resume();
      this.#writeWaiting();
    }
  }

  /** From `dueMs` on, `start` runs before the next request. A timer alone is late in a busy process, and the broker then closes the connection. */
  renewAt(dueMs: number, start: () => void): void {
    this.#renewal = { dueMs, start };
  }

  renewIfDue(nowMs?: number): void {
    const renewal = this.#renewal;
    if (renewal === null || (nowMs ?? this.#settings.platform.clock.monotonic()) < renewal.dueMs) return;
    this.#renewal = null;
    renewal.start();
  }

  async measureLogin<T>(isRenewal: boolean, logIn: () => Promise<T>): Promise<T> {
    const { clock } = this.#settings.platform;
    const begunMs = clock.monotonic();
    try {
      const result = await logIn();
      this.#traffic?.loggedIn(clock.monotonic() - begunMs, isRenewal);
      return result;
    } catch (error) {
      this.#traffic?.loginFailed(isRenewal);
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Ends the connection. All requests without a response fail. */
  close(reason: Error = new NetworkError('ECONNABORTED', 'the connection was closed by this client')): void {
    if (this.#closed !== null) return;
    this.#end(reason);
    this.#socket.destroy();
  }

  /** Replaces `connectionsMaxIdleMs`. Null restores it. */
  limitIdleTime(maxIdleMs: number | null): void {
    const { connectionsMaxIdleMs = -1, platform } = this.#settings;
    this.#maxIdleMs = maxIdleMs ?? connectionsMaxIdleMs;
    this.#idleTimer?.cancel();
    if (this.#maxIdleMs > 0) this.#idleTimer = platform.timers.schedule(this.#maxIdleMs, () => this.#closeIfIdle(), { keepAlive: false });
  }

  /** As `close`, but first gives written bytes a moment to leave: a Produce with acks=0 may be among them. */
  finish(): void {
    if (this.#closed !== null || this.#socket.bufferedBytes === 0) return this.close();
    this.#end(new NetworkError('ECONNABORTED', 'the connection was closed by this client'));
    this.#socket.end();
    this.#settings.platform.timers.schedule(LINGER_MS, () => this.#socket.destroy());
  }

  #drain(): void {
    for (const resume of this.#onDrain.splice(0)) resume();
  }

  #mayWrite(): boolean {
    this.renewIfDue();
    return this.#held === null && this.#throttle === null && this.#inFlight.length < this.#settings.maxInFlightRequests;
  }

  #nextCorrelationId(): number {
    this.#correlationId = (this.#correlationId + 1) & 0x7fff_ffff;
    return this.#correlationId;
  }

  #write(call: Call): void {
    call.correlationId = this.#nextCorrelationId();
    let frame: Uint8Array[];
    try {
      frame = requestFrame(call.api.request, call.message, call.version, call.correlationId, this.#settings.clientId);
    } catch (error) {
      this.#settle(call, 0, error as Error);
      return;
    }
    this.#inFlight.push(call);
    call.bytes = sizeOf(frame);
    this.#writeFrame(frame, call.bytes);
    call.endByte = this.#uploads.writtenBytes;
    this.#traffic?.sent(call.bytes);
    this.#watch(call.deadlineMs);
    this.#settings.onOwed?.();
    hooksOf(this.#settings)?.onSent(this, call);
  }

  #writeFrame(frame: readonly Uint8Array[], bytes: number): boolean {
    const hasRoom = this.#socket.writeAll(frame);
    this.#uploads.onWritten(bytes, this.#socket.bufferedBytes);
    return hasRoom;
  }

  #onProgress(): void {
    this.#uploads.onProgress(this.#inFlight[0], this.#socket.bufferedBytes, this.#settings.platform.clock.monotonic());
  }

  get #lastTransferMs(): number {
    return Math.max(this.#lastReadMs, this.lastUploadMs);
  }

  /** Loops because a request that cannot be encoded fails without taking a place: the next one must not wait for a response. */
  #writeWaiting(): void {
    while (this.#waiting.length > 0 && this.#mayWrite()) {
      this.#write(this.#extended(this.#waiting.shift()!));
      hooksOf(this.#settings)?.onQueue(this, this.#waiting.length);
    }
  }

  #extended(call: Call): Call {
    const progressMs = this.#settings.timeoutPolicy === 'idle' ? Math.max(this.#lastUsedMs, this.#lastTransferMs) : this.#lastUsedMs;
    if (call.usesRequestTimeout)
      call.deadlineMs = Math.max(call.deadlineMs, Math.max(progressMs, this.#throttledUntilMs) + this.#settings.requestTimeoutMs);
    return call;
  }

  #onBytes(view: Uint8Array): void {
    if (this.#closed !== null) return;
    this.#lastReadMs = this.#settings.platform.clock.monotonic();
    try {
      this.#frames.push(view);
    } catch (error) {
      this.#end(new NetworkError('EPROTO', `${this.where}: ${(error as Error).message}`, error));
      this.#socket.destroy();
    }
  }

  #receive(frame: Uint8Array, borrowed: boolean): void {
    if (this.#hasSentOneWay && this.#isOfOneWay(frame)) return this.#traffic?.received(frame.length + SIZE_PREFIX_BYTES);
    const call = this.#inFlight[0];
    if (call === undefined) throw new RangeError('a response came without a request');
    const reader = new Reader(borrowed && call.api.keepsBytes ? copyOf(frame, call) : frame);
    const correlationId = decodeResponseHeader(reader, call.api.response, call.version);
    if (correlationId !== call.correlationId)
      throw new RangeError(`${call.api.name}: the response has correlation id ${correlationId}, expected ${call.correlationId}`);
    this.#inFlight.shift();
    this.#isServed ||= call.api.key !== API_VERSIONS_KEY;
    this.#traffic?.received(frame.length + SIZE_PREFIX_BYTES);
    let response: unknown;
    let failure: Error | null = null;
    try {
      response = decodeBody(call, reader);
    } catch (error) {
      // The frame was complete, so the responses behind it can still be read.
      const message = `${call.api.name} v${call.version} from ${this.where}: ${(error as Error).message}`;
      failure = new KafkaError(ErrorCode.CORRUPT_MESSAGE, message, { cause: error });
    }
    this.#settle(call, frame.length, failure, response);
    this.#writeWaiting();
  }

  /** Azure Event Hubs responds to a Produce with acks=0 too. Closing the connection for that would lose the records behind it. */
  #isOfOneWay(frame: Uint8Array): boolean {
    const correlationId = new Reader(frame).readInt32();
    return this.#inFlight.every((call) => call.correlationId !== correlationId);
  }

  /** Ends a call with its response or its failure, and reports it to whoever observes requests. */
  #settle(call: Call, responseBytes: number, error: Error | null, response?: unknown): void {
    const { events, platform } = this.#settings;
    const { api, version, startedMs } = call;
    if (events?.isObserved('request') === true) {
      const durationMs = platform.clock.monotonic() - startedMs;
      events.emit('request', { broker: this.where, api: api.name, version, durationMs, responseBytes, error });
    }
    hooksOf(this.#settings)?.onSettled(this, call, responseBytes, error, response);
    if (error !== null) return call.reject(error);
    const { throttleTimeMs = 0 } = response as { throttleTimeMs?: number };
    this.#lastUsedMs = platform.clock.monotonic();
    this.#roundTripMs = Math.min(this.#roundTripMs, this.#lastUsedMs - startedMs);
    this.#uploads.onResponse(call, this.#lastUsedMs);
    this.#traffic?.responded(api.name, this.#lastUsedMs - startedMs, throttleTimeMs);
    if (throttleTimeMs > 0 && clientWaits(api.name, version)) this.#holdBack(this.#lastUsedMs, throttleTimeMs);
    if (throttleTimeMs > 0 && events?.isObserved('throttle') === true)
      events.emit('throttle', { broker: this.where, api: api.name, throttleTimeMs });
    call.resolve(response);
  }

  /** A request that is sent meanwhile would time out, be sent again, and be written twice. The wait does not count against any request. */
  #holdBack(nowMs: number, throttleTimeMs: number): void {
    const addedMs = nowMs + throttleTimeMs - Math.max(nowMs, this.#throttledUntilMs);
    if (addedMs <= 0 || this.#closed !== null) return;
    this.#throttledUntilMs = nowMs + throttleTimeMs;
    for (const call of [...this.#inFlight, ...this.#waiting]) call.deadlineMs += addedMs;
    const resume = (): void => {
      this.#throttle = null;
      this.#writeWaiting();
    };
    this.#throttle?.cancel();
    this.#throttle = this.#settings.platform.timers.schedule(throttleTimeMs, resume, { keepAlive: false });
  }

  /** A load balancer forgets an idle connection without a word, and the next request would wait for its whole time-out. */
  #closeIfIdle(): void {
    const { platform } = this.#settings;
    const maxIdleMs = this.#maxIdleMs;
    const isBusy = this.#inFlight.length + this.#waiting.length + this.#onDrain.length > 0 || this.#held !== null;
    const leftMs = isBusy ? maxIdleMs : Math.max(this.#lastUsedMs, this.#throttledUntilMs) + maxIdleMs - platform.clock.monotonic();
    this.#wasIdle = leftMs < 1;
    if (this.#wasIdle) this.close(new NetworkError('ECONNRESET', `the connection was idle for ${maxIdleMs} ms (connectionsMaxIdleMs)`));
    else this.#idleTimer = platform.timers.schedule(leftMs, () => this.#closeIfIdle(), { keepAlive: false });
  }

  /** Keeps one timer, due at the earliest deadline. A response does not move it: `#checkDeadlines` sets the next one. */
  #watch(deadlineMs: number): void {
    if (this.#timer !== null && this.#timerDueMs <= deadlineMs) return;
    this.#timer?.cancel();
    this.#timerDueMs = deadlineMs;
    const { clock, timers } = this.#settings.platform;
    this.#timer = timers.schedule(deadlineMs - clock.monotonic(), () => this.#checkDeadlines(), { keepAlive: false });
  }

  #checkDeadlines(): void {
    this.#timer = null;
    const nowMs = this.#settings.platform.clock.monotonic();
    let earliestMs = Infinity;
    for (const call of this.#inFlight) {
      // Behind a narrow link, a large request or response would otherwise be cut off and repeated for ever.
      if (call.deadlineMs <= nowMs && call.usesRequestTimeout && this.#settings.timeoutPolicy === 'idle') {
        call.deadlineMs = this.#lastTransferMs + this.#settings.requestTimeoutMs;
        call.isOverdue = true;
      }
      if (call.deadlineMs > nowMs) earliestMs = Math.min(earliestMs, call.deadlineMs);
      else return this.#timeOut(call, nowMs);
    }
    // The broker has not seen these, so they fail without ending the connection.
    for (const call of this.#waiting.filter((one) => this.#extended(one).deadlineMs <= nowMs)) {
      this.#waiting.splice(this.#waiting.indexOf(call), 1);
      const message = `${call.api.name} to ${this.where}: not sent in time, ${this.#inFlight.length} requests are in flight`;
      this.#settle(call, 0, new NetworkError('ETIMEDOUT', message));
    }
    for (const call of this.#waiting) earliestMs = Math.min(earliestMs, call.deadlineMs);
    if (earliestMs !== Infinity) this.#watch(earliestMs);
  }

  #timeOut(late: Call, nowMs: number): void {
    this.#lateApi = late.api.name;
    this.close(new NetworkError('ETIMEDOUT', `no response to ${late.api.name} v${late.version} in time${this.#uploadAdvice(late, nowMs)}`));
  }

  /** Once the system or a proxy has all bytes in its buffers, the client cannot tell a slow upload from a silent broker. */
  #uploadAdvice(late: Call, nowMs: number): string {
    const bytes = this.#inFlight.slice(0, this.#inFlight.indexOf(late) + 1).reduce((sum, call) => sum + call.bytes, 0);
    if (bytes < LARGE_UPLOAD_BYTES) return '';
    const waitedMs = Math.max(1, nowMs - late.startedMs);
    const kilobitsPerSecond = Math.ceil((8 * bytes) / waitedMs);
    const cause = `A slow upload causes this if its ${Math.round(bytes / 1000)} kB get less than ${kilobitsPerSecond} kbit/s`;
    return `. ${cause}: then raise the request timeout above ${Math.round(waitedMs)} ms, or send smaller requests`;
  }

  #end(error: Error): void {
    if (this.#closed !== null) return;
    this.#closed = error;
    this.#traffic?.closed();
    for (const timer of [this.#timer, this.#throttle, this.#idleTimer]) timer?.cancel();
    for (const call of [...this.#inFlight.splice(0), ...this.#waiting.splice(0)]) this.#settle(call, 0, this.#failure(call, error));
    this.#drain();
    for (const run of this.#onClose.splice(0)) run(error);
  }

  #failure(call: Call, error: Error): NetworkError {
    const code = error instanceof NetworkError ? error.code : 'ECONNRESET';
    const isBystander = this.#lateApi !== null && this.#lateApi !== call.api.name;
    const reason = isBystander ? `the connection was closed, because another request on it (${this.#lateApi}) timed out` : error.message;
    return new NetworkError(code, `${call.api.name} to ${this.where}: ${reason}`, error);
  }
}

// Messages are plain objects, so a function always makes one.
function versioned<Request>(message: Versioned<Request>, version: number): Request {
  return typeof message === 'function' ? (message as (version: number) => Request)(version) : message;
}

function copyOf(frame: Uint8Array, { memory }: Call): Uint8Array {
  if (memory === undefined) return frame.slice();
  const copy = memory(frame.length);
  copy.set(frame);
  return copy;
}

function sizeOf(frame: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const piece of frame) bytes += piece.length;
  return bytes;
}

/** Decodes a response after its header. A broker that lacks our version of ApiVersions responds in version 0 (KIP-511). */
function decodeBody(call: Call, reader: Reader): unknown {
  const { response } = call.api;
  if (call.api.key !== API_VERSIONS_KEY) return response.decode(reader, call.version);
  const errorCode = new Reader(reader.buffer, reader.offset).readInt16();
  return response.decode(reader, errorCode === ErrorCode.UNSUPPORTED_VERSION ? 0 : call.version);
}

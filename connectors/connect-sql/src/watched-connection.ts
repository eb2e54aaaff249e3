/**
 * A connection whose waits end if its server is silent, or if its task is cancelled. To give up a statement, it resets the socket, so that
 * the system sends nothing more when the link returns. It also ends the session on the server, which may hold locks or wait for one.
 */
import { Socket } from 'node:net';
import type { Logger, Timer, Timers } from '@millrace/platform';
import { withTimeout } from '@millrace/platform/waiting';
import { AbandonedSessions } from './abandoned-sessions.js';
import type { Connection, Dialect, Login, Result, ServerSession } from './dialect.js';
import { SecondConnection } from './second-connection.js';
import { Silence, TICK_MS } from './silence.js';

/** How long a close waits for the server. */
const CLOSE_TIMEOUT_MS = 2_000;

export interface WatchOptions {
  readonly timers: Timers;
  readonly logger: Logger;
  /** Gives up the statement that waits, with the reason of this signal. */
  readonly cancelSignal?: AbortSignal | undefined;
}

/** Returns the dialect's own connection if that has no socket, because its statements cannot be given up. */
export function connectWatched(dialect: Dialect, login: Login, options: WatchOptions): Promise<Connection> {
  return new Watch(dialect, login, options).connect();
}

class Watch {
  readonly #dialect: Dialect;
  readonly #login: Login;
  readonly #options: WatchOptions;
  readonly #abandoned: AbandonedSessions;
  /** The functions that reject the calls that wait. */
  readonly #waiting = new Set<(error: Error) => void>();
  #socket: Socket | null = null;
  #session: ServerSession | null = null;
  #timer: Timer | null = null;
  #silence = new Silence();
  #check: SecondConnection<Connection> | null = null;
  /** The counters of the socket at the last tick, and at the start of the wait. */
  #bytesRead = 0;
  #bytesWritten = 0;
  #isCommitting = false;
  /** Every later call fails with it. */
  #failure: Error | null = null;
  /** Whether the server may not learn that the connection has ended. */
  #isInterrupted = false;
  #endingSession: Promise<void> | null = null;

  constructor(dialect: Dialect, login: Login, options: WatchOptions) {
    this.#dialect = dialect;
    this.#login = login;
    this.#options = options;
    this.#abandoned = new AbandonedSessions(dialect, login, options.logger);
  }

  async connect(): Promise<Connection> {
    this.#options.cancelSignal?.throwIfAborted();
    this.#options.cancelSignal?.addEventListener('abort', this.#cancel);
    try {
      const inner = await this.#wait(() => this.#dialect.connect({ ...this.#login, createSocket: this.#createSocket }));
      if (this.#socket === null) {
        this.#release();
        return inner;
      }
      const connection = this.#watched(inner);
      this.#session = await this.#wait(async () => (await inner.identify?.()) ?? null);
      await this.#abandoned.endAll(connection);
      return connection;
    } catch (error) {
      this.#release();
      throw error;
    }
  }

  readonly #createSocket = (): Socket => {
    if (this.#failure !== null) throw this.#failure;
    this.#socket?.destroy();
    return (this.#socket = new Socket());
  };

  #watched(inner: Connection): Connection {
    return {
      ...inner,
      canGiveUp: true,
      query: (sql, parameters) =>
        this.#wait(() => {
          this.#isCommitting = sql === 'COMMIT';
          return inner.query(sql, parameters);
        }),
      stream: (...query) => this.#watchedParts(inner.stream(...query)),
      ...(inner.scan !== undefined && { scan: (...query) => this.#watchedParts(inner.scan!(...query)) }),
      ...(inner.describe !== undefined && { describe: (sql) => this.#wait(() => inner.describe!(sql)) }),
      close: () => this.#close(inner),
    };
  }

  /** The time between two parts does not count, because the caller may be paused. */
  async *#watchedParts(parts: AsyncIterable<Result>): AsyncGenerator<Result> {
    const iterator = parts[Symbol.asyncIterator]();
    const next = (): Promise<IteratorResult<Result>> => this.#wait(() => iterator.next());
    try {
      for (let part = await next(); part.done !== true; part = await next()) yield part.value;
    } finally {
      // This would queue behind the call that was given up.
      if (this.#failure === null) await iterator.return?.();
    }
  }

  async #wait<Value>(call: () => Promise<Value>): Promise<Value> {
    if (this.#failure !== null) throw this.#failure;
    if (this.#waiting.size === 0) this.#bytesWritten = this.#socket?.bytesWritten ?? 0;
    this.#scheduleTick();
    let fail!: (error: Error) => void;
    try {
      return await new Promise<Value>((resolve, reject) => {
        this.#waiting.add((fail = reject));
        call().then(resolve, reject);
      });
    } catch (error) {
      this.#isInterrupted ||= this.#dialect.isTemporary(error);
      throw error;
    } finally {
      this.#waiting.delete(fail);
      this.#isCommitting = false;
      this.#endSilence();
    }
  }

  #scheduleTick(): void {
    this.#timer ??= this.#options.timers.schedule(TICK_MS, () => this.#onTick(), { keepAlive: false });
  }

  #onTick(): void {
    this.#timer = null;
    if (this.#waiting.size === 0) return;
    this.#scheduleTick();
    const { bytesRead = 0, bytesWritten = 0, remoteAddress: address } = this.#socket ?? {};
    if (bytesRead !== this.#bytesRead) this.#endSilence();
    this.#bytesRead = bytesRead;
    // The user's connectTimeout limits the wait for the first response.
    if (bytesRead === 0 || address === undefined) return;
    const verdict = this.#silence.onTick(this.#check, bytesWritten - this.#bytesWritten);
    if (verdict === 'silent' || verdict === 'lost') {
      const cause = verdict === 'silent' ? 'and none on a new connection' : 'although the server is not running the statement';
      const message = `no response from ${address} for ${this.#silence.seconds} seconds, ${cause}`;
      return this.#giveUp(Object.assign(new Error(message), { code: 'ETIMEDOUT' }));
    }
    if (verdict === 'check') {
      this.#check?.close();
      this.#check = this.#secondConnection(address);
    }
    this.#check?.check(this.#session);
  }

  #secondConnection(address: string): SecondConnection<Connection> {
    return new SecondConnection((createSocket) => this.#dialect.connect({ ...this.#login, isReadOnly: true, createSocket }), address);
  }

  #endSilence(): void {
    this.#check?.close();
    this.#check = null;
    this.#silence = new Silence();
  }

  readonly #cancel = (): void => {
    const reason = this.#options.cancelSignal!.reason as Error;
    this.#failure ??= reason;
    if (this.#waiting.size === 0 || this.#socket === null) return;
    this.#endingSession = this.#endSession(this.#socket.remoteAddress);
    // A COMMIT cannot be taken back. So it waits until the server has ended it in one way or the other, or is silent.
    if (!this.#isCommitting) this.#giveUp(reason);
  };

  /** A server does not notice a closed connection while its statement waits for a lock. */
  async #endSession(address: string | undefined): Promise<void> {
    const session = this.#session;
    if (session === null || address === undefined) return;
    const second = this.#secondConnection(address);
    const ending = second.run((connection) => session.end(connection));
    await withTimeout(this.#options.timers, CLOSE_TIMEOUT_MS, ending, () => second.close());
  }

  #giveUp(error: Error): void {
    this.#failure ??= error;
    this.#isInterrupted = true;
    // A reset would wait for the end of the TCP handshake.
    if (this.#socket!.connecting || this.#socket!.destroyed) this.#socket!.destroy();
    else this.#socket!.resetAndDestroy();
    for (const fail of this.#waiting) fail(this.#failure);
  }

  async #close(inner: Connection): Promise<void> {
    if (this.#isInterrupted && this.#session !== null) this.#abandoned.add(this.#session);
    this.#session = null;
    await Promise.all([this.#endingSession, withTimeout(this.#options.timers, CLOSE_TIMEOUT_MS, inner.close(), () => {})]);
    this.#release();
  }

  #release(): void {
    this.#options.cancelSignal?.removeEventListener('abort', this.#cancel);
    this.#timer?.cancel();
    this.#socket?.destroy();
  }
}

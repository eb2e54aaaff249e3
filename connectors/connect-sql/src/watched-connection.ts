/**
 * A connection whose waits end if its server is silent, or if its task is cancelled. When it gives up a statement, it also ends the
 * session on the server, which may hold locks or wait for one.
 */
import type { Socket } from 'node:net';
import type { Logger, Timers } from '@millrace/platform';
import { withTimeout } from '@millrace/platform/waiting';
import { AbandonedSessions } from './abandoned-sessions.js';
import type { Connection, Dialect, Login, Result, ServerSession } from './dialect.js';
import { SecondConnection, type LogIn } from './second-connection.js';
import { ServerWatch } from './server-watch.js';

/** How long a close waits for the server. */
const CLOSE_TIMEOUT_MS = 2_000;

export interface WatchOptions {
  readonly timers: Timers;
  readonly logger: Logger;
  /** Gives up the statement that waits, with the reason of this signal. */
  readonly cancelSignal?: AbortSignal | undefined;
}

/** The connection of a dialect, as a task uses it. */
export interface WatchedConnection extends Connection {
  /** Whether a statement can be given up while the server runs it. Outside a transaction, it would commit all the same. */
  readonly canGiveUp: boolean;
  /** Whether the socket has closed, as after a restart of the server. */
  isClosed(): boolean;
  /** A COMMIT cannot be taken back. So a cancelled task waits until the server has ended it in one way or the other, or is silent. */
  commit(): Promise<void>;
}

export function connectWatched(dialect: Dialect, login: Login, options: WatchOptions): Promise<WatchedConnection> {
  return new Calls(dialect, login, options).connect();
}

/** The calls of one connection. */
class Calls {
  readonly #dialect: Dialect;
  readonly #login: Login;
  readonly #options: WatchOptions;
  readonly #abandoned: AbandonedSessions;
  readonly #watch: ServerWatch<Connection>;
  /** The functions that reject the calls that wait. */
  readonly #waiting = new Set<(error: Error) => void>();
  #socket: Socket | null = null;
  #session: ServerSession | null = null;
  /** The counter of the socket at the start of the wait. */
  #bytesWritten = 0;
  #isCommitting = false;
  /** Whether the server may not learn that the connection has ended. */
  #isInterrupted = false;
  #endingSession: Promise<void> | null = null;

  constructor(dialect: Dialect, login: Login, options: WatchOptions) {
    this.#dialect = dialect;
    this.#login = login;
    this.#options = options;
    this.#abandoned = new AbandonedSessions(dialect, login, options.logger);
    this.#watch = new ServerWatch(options.timers, {
      logIn: this.#logInAgain,
      isIdle: async (other) => (await this.#session?.isIdle(other)) === true,
      sentBytes: () => this.#socket!.bytesWritten - this.#bytesWritten,
      onGivenUp: (failure) => {
        this.#isInterrupted = true;
        for (const fail of this.#waiting) fail(failure);
      },
    });
  }

  async connect(): Promise<WatchedConnection> {
    this.#options.cancelSignal?.throwIfAborted();
    this.#options.cancelSignal?.addEventListener('abort', this.#cancel);
    try {
      const inner = await this.#wait(() => this.#dialect.connect({ ...this.#login, createSocket: this.#createSocket }));
      // Without a socket, no statement can be given up.
      if (this.#socket === null) this.#release();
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
    this.#socket?.destroy();
    return (this.#socket = this.#watch.createSocket());
  };

  readonly #logInAgain: LogIn<Connection> = (createSocket) => this.#dialect.connect({ ...this.#login, isReadOnly: true, createSocket });

  #watched(inner: Connection): WatchedConnection {
    return {
      ...inner,
      canGiveUp: this.#socket !== null,
      isClosed: () => this.#socket?.destroyed === true,
      query: (sql, parameters) => this.#wait(() => inner.query(sql, parameters)),
      commit: async () => {
        this.#isCommitting = true;
        await this.#wait(() => inner.query('COMMIT')).finally(() => (this.#isCommitting = false));
      },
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
      if (this.#watch.failure === null) await iterator.return?.();
    }
  }

  async #wait<Value>(call: () => Promise<Value>): Promise<Value> {
    if (this.#watch.failure !== null) throw this.#watch.failure;
    if (this.#waiting.size === 0) this.#bytesWritten = this.#socket?.bytesWritten ?? 0;
    this.#watch.isPaused = false;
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
      this.#watch.isPaused = this.#waiting.size === 0;
    }
  }

  readonly #cancel = (): void => {
    const reason = this.#options.cancelSignal!.reason as Error;
    this.#watch.failure ??= reason;
    if (this.#waiting.size === 0 || this.#socket === null) return;
    this.#endingSession = this.#endSession(this.#socket.remoteAddress);
    if (!this.#isCommitting) this.#watch.giveUp(reason);
  };

  /** A server does not notice a closed connection while its statement waits for a lock. */
  async #endSession(address: string | undefined): Promise<void> {
    const session = this.#session;
    if (session === null || address === undefined) return;
    const second = new SecondConnection(this.#logInAgain, address);
    const ending = second.run((connection) => session.end(connection));
    await withTimeout(this.#options.timers, CLOSE_TIMEOUT_MS, ending, () => second.close());
  }

  async #close(inner: Connection): Promise<void> {
    if (this.#isInterrupted && this.#session !== null) this.#abandoned.add(this.#session);
    this.#session = null;
    await Promise.all([this.#endingSession, withTimeout(this.#options.timers, CLOSE_TIMEOUT_MS, inner.close(), () => {})]);
    this.#release();
  }

  #release(): void {
    this.#options.cancelSignal?.removeEventListener('abort', this.#cancel);
    this.#socket?.destroy();
  }
}

/**
 * Ends the connections to a server from which no response will come. If none of them receives anything, the server may be waiting for a
 * lock, so a second connection finds out whether it is there, and whether it works for them.
 */
import { Socket } from 'node:net';
import type { Timers } from '@millrace/platform';
import { SecondConnection, type Closable, type LogIn } from './second-connection.js';
import { Silence, TICK_MS } from './silence.js';

/** What the owner of the connections knows about them. */
export interface Watched<Other> {
  /** Opens the second connection. */
  readonly logIn: LogIn<Other>;
  /** The ticks of silence before the first check, if the server responds only now and then. */
  readonly quietTicks?: number;
  /** Whether the server says that it is not running a statement for which a connection waits. */
  readonly isIdle?: (other: Other) => Promise<boolean>;
  /** The size of the statements that wait. */
  readonly sentBytes?: () => number;
  readonly onGivenUp?: (failure: Error) => void;
}

export class ServerWatch<Other extends Closable = Closable> {
  /** Why no further connection is opened. If the watch has ended the connections, the drivers report only that they are closed. */
  failure: Error | null = null;
  /** While the owner waits for no response, silence means nothing. */
  isPaused = false;
  readonly #timers: Timers;
  readonly #watched: Watched<Other>;
  /** Each with its count of bytes at the last tick. */
  readonly #sockets = new Map<Socket, number>();
  #isTicking = false;
  #silence: Silence | null = null;
  #check: SecondConnection<Other> | null = null;

  constructor(timers: Timers, watched: Watched<Other>) {
    this.#timers = timers;
    this.#watched = watched;
  }

  readonly createSocket = (): Socket => {
    if (this.failure !== null) throw this.failure;
    const socket = new Socket().on('close', () => this.#sockets.delete(socket));
    this.#sockets.set(socket, 0);
    if (!this.#isTicking) this.#scheduleTick();
    return socket;
  };

  /** Resets the sockets, so that the system sends nothing more when the link returns. */
  giveUp(error: Error): void {
    this.failure ??= error;
    this.#endSilence();
    for (const socket of this.#sockets.keys()) {
      // A reset would wait for the end of the TCP handshake.
      if (socket.connecting || socket.destroyed) socket.destroy();
      else socket.resetAndDestroy();
    }
    this.#watched.onGivenUp?.(this.failure);
  }

  /** A driver that closes a connection in order would wait for a silent server for minutes, so the watch goes on until all have ended. */
  #scheduleTick(): void {
    this.#isTicking = this.#sockets.size > 0;
    if (this.#isTicking) this.#timers.schedule(TICK_MS, () => this.#onTick(), { keepAlive: false });
  }

  #onTick(): void {
    this.#scheduleTick();
    const hasRead = [...this.#sockets].some(([socket, bytesRead]) => socket.bytesRead !== bytesRead);
    for (const socket of this.#sockets.keys()) this.#sockets.set(socket, socket.bytesRead);
    // The timeout for connecting limits the wait for the first response.
    const address = [...this.#sockets.keys()].find(({ bytesRead }) => bytesRead > 0)?.remoteAddress;
    if (hasRead || this.isPaused || address === undefined) return this.#endSilence();
    const { logIn, quietTicks, isIdle, sentBytes } = this.#watched;
    const silence = (this.#silence ??= new Silence(quietTicks));
    const verdict = silence.onTick(this.#check, sentBytes?.() ?? 0);
    if (verdict === 'silent' || verdict === 'lost') {
      const cause = verdict === 'silent' ? 'and none on a new connection' : 'although the server is not running the statement';
      const message = `no response from ${address} for ${silence.seconds} seconds, ${cause}`;
      return this.giveUp(Object.assign(new Error(message), { code: 'ETIMEDOUT' }));
    }
    if (verdict === 'check') {
      this.#check?.close();
      this.#check = new SecondConnection(logIn, address);
    }
    this.#check?.check(isIdle);
  }

  #endSilence(): void {
    this.#check?.close();
    this.#check = null;
    this.#silence = null;
  }
}

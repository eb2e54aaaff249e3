/**
 * Limits the connections of a listener that have not logged in, because anybody can open them. An honest client logs in within milliseconds. Above
 * the limit, the connection that has waited for longest gives way. If none has waited for long, many clients log in at once, and the newest must come back.
 */
import type { Platform, Timer } from '@millrace/platform';
import type { ClientConnection } from './client-connection.js';

const MAX_PENDING = 1000;
const LONG_MS = 2000;
const TIMEOUT_MS = 60_000;

export class PendingLogins {
  readonly #platform: Pick<Platform, 'clock' | 'timers'>;
  /** When each connection was opened or has begun its login, the oldest first. */
  readonly #sinceMs = new Map<ClientConnection, number>();
  #timer: Timer | null = null;

  constructor(platform: Pick<Platform, 'clock' | 'timers'>) {
    this.#platform = platform;
  }

  opened(connection: ClientConnection): void {
    connection.closeListeners.set('login', () => this.remove(connection));
    const now = this.#platform.clock.monotonic();
    const [oldest] = this.#sinceMs;
    if (this.#sinceMs.size >= MAX_PENDING && oldest !== undefined) {
      const [longest, sinceMs] = oldest;
      const hasWaited = now - sinceMs >= LONG_MS;
      (hasWaited ? longest : connection).close(`${MAX_PENDING} connections have not authenticated yet`);
      if (!hasWaited) return;
    }
    this.#sinceMs.set(connection, now);
    this.#watch();
  }

  /** The client has chosen a mechanism. */
  begun(connection: ClientConnection): void {
    if (this.#sinceMs.delete(connection)) this.#sinceMs.set(connection, this.#platform.clock.monotonic());
  }

  /** The connection is logged in, or closed. */
  remove(connection: ClientConnection): void {
    this.#sinceMs.delete(connection);
  }

  #watch(): void {
    if (this.#timer !== null) return;
    const check = (): void => {
      this.#timer = null;
      const latestMs = this.#platform.clock.monotonic() - TIMEOUT_MS;
      for (const [connection, sinceMs] of [...this.#sinceMs]) {
        if (sinceMs > latestMs) break;
        connection.close(`the client has not authenticated for ${TIMEOUT_MS / 1000} seconds`);
      }
      if (this.#sinceMs.size > 0) this.#watch();
    };
    this.#timer = this.#platform.timers.schedule(TIMEOUT_MS / 4, check, { keepAlive: false });
  }
}

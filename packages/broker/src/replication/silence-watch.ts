/**
 * Closes a follower's connection if its leader owes a response and sends nothing. A firewall can leave a connection open on one side only,
 * and writes with acks=all would then wait for the whole replica.socket.timeout.ms.
 */
import type { BrokerConnection } from '@millrace/network-client';
import { NetworkError, type Platform } from '@millrace/platform';

const CHECK_MS = 500;
/** With the default of replica.fetch.wait.max.ms, the follower notices the silence within four seconds. */
const FIRST_LIMIT_MS = 3000;

export class SilenceWatch {
  readonly #platform: Platform;
  /** It doubles with each silent connection, so that a leader with a slow disk still gets the time to respond. */
  #limitMs = FIRST_LIMIT_MS;

  constructor(platform: Platform) {
    this.#platform = platform;
  }

  /** Watches the connection until it closes. */
  watch(connection: BrokerConnection): void {
    const { clock, timers } = this.#platform;
    let dueMs = Infinity;
    // This counts checks and not the time, because a process that was paused has yet to read what has arrived.
    let silentMs = 0;
    const check = (): void => {
      if (!connection.isOpen) return;
      const { responseDueMs } = connection;
      if (responseDueMs === dueMs && dueMs < clock.monotonic()) silentMs += CHECK_MS;
      else if (responseDueMs !== dueMs) silentMs = 0;
      dueMs = responseDueMs;
      if (silentMs < this.#limitMs) return void timers.schedule(CHECK_MS, check, { keepAlive: false });
      this.#limitMs *= 2;
      connection.close(new NetworkError('ETIMEDOUT', `the connection was silent for ${silentMs} ms, so the follower opens a new one`));
    };
    check();
  }

  /** @param lateMs how much longer a response took than the request allowed the leader to wait for records */
  noteResponse(lateMs: number): void {
    this.#limitMs = Math.max(FIRST_LIMIT_MS, Math.min(this.#limitMs, 2 * lateMs));
  }
}

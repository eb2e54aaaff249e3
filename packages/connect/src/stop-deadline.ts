/**
 * The one deadline of a worker that stops. Its requests, tasks and internal topics wait for Kafka in turn, so their own limits would add up.
 * It ends only waits for Kafka: a sink that is still writing may finish, and then gets the time again for its last commit.
 */
import { abortable } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';

/** Added to the time of the tasks, for their last offsets and for leaving the group. With the defaults, `docker stop` leaves enough time. */
export const STOP_MARGIN_MS = 2_000;

export class StopDeadline {
  readonly #platform: Platform;
  readonly #timeoutMs: number;
  readonly #passed = new AbortController();
  #isStopping = false;
  #isTiming = false;
  #waitCount = 0;

  /** @param stopTimeoutMs `task.shutdown.graceful.timeout.ms` */
  constructor(platform: Platform, stopTimeoutMs: number) {
    this.#platform = platform;
    this.#timeoutMs = stopTimeoutMs + STOP_MARGIN_MS;
  }

  /** Aborted when the worker gives up. */
  get signal(): AbortSignal {
    return this.#passed.signal;
  }

  /** Whether the worker is shutting down. */
  get isStopping(): boolean {
    return this.#isStopping;
  }

  begin(): void {
    this.#isStopping = true;
    if (this.#isTiming) return;
    this.#isTiming = true;
    this.#platform.timers.schedule(this.#timeoutMs, () => this.#onTimeout(), { keepAlive: false });
  }

  /** The outcome of a wait for Kafka. It rejects when the worker gives up, and the work itself goes on until its client is closed. */
  limit<Result>(work: Promise<Result>): Promise<Result> {
    if (this.#isStopping) this.begin();
    this.#waitCount++;
    return abortable(this.signal, work).finally(() => this.#waitCount--);
  }

  /** Closes a client. The signal tells it to disconnect at once. */
  async close(close: (signal: AbortSignal) => Promise<unknown>): Promise<void> {
    const { signal } = this;
    await this.limit(close(signal)).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  }

  #onTimeout(): void {
    this.#isTiming = false;
    if (this.#waitCount === 0 || this.signal.aborted) return;
    this.#platform.logger.warn('the worker stops without waiting longer for Kafka, so its connectors may repeat records', {
      waitedMs: this.#timeoutMs,
    });
    this.#passed.abort(new Error('the worker stops, and Kafka has not responded in time'));
  }
}

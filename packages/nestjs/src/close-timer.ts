/**
 * Applies `closeTimeoutMs` to the consumer. The timeout of its `close` includes the wait for the handlers, and would shorten
 * `stopTimeoutMs`. So this time begins when no handler runs, and begins again if the stop starts another one to fill a gap.
 */
import type { Consumer } from '@millrace/client';
import type { Timer, Timers } from '@millrace/platform';

export class CloseTimer {
  readonly #timers: Timers;
  readonly #timeoutMs: number;
  readonly #hurry = new AbortController();
  #runningCalls = 0;
  #isClosing = false;
  #timer: Timer | undefined;

  constructor(timers: Timers, timeoutMs: number) {
    this.#timers = timers;
    this.#timeoutMs = timeoutMs;
  }

  async pauseDuring(call: Promise<void>): Promise<void> {
    this.#runningCalls++;
    this.#timer?.cancel();
    this.#timer = undefined;
    try {
      await call;
    } finally {
      this.#runningCalls--;
      this.#startIfIdle();
    }
  }

  close(consumer: Consumer, stopTimeoutMs: number): Promise<void> {
    this.#isClosing = true;
    this.#startIfIdle();
    // A handler that never returns is abandoned after `stopTimeoutMs`.
    const timeoutMs = Math.min(stopTimeoutMs + this.#timeoutMs, Number.MAX_SAFE_INTEGER);
    return consumer.close({ timeoutMs, signal: this.#hurry.signal });
  }

  #startIfIdle(): void {
    if (!this.#isClosing || this.#runningCalls > 0) return;
    this.#timer ??= this.#timers.schedule(this.#timeoutMs, () => this.#hurry.abort(), { keepAlive: false });
  }
}

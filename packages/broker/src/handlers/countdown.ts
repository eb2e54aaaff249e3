/**
 * Waits for several events or a timeout, then calls `finish` once. With a timeout of 0 and open events it finishes at once, as
 * Kafka does.
 */
import type { Timer, Timers } from '@millrace/platform';

export class Countdown {
  readonly #finish: (timedOut: boolean) => void;
  #outstanding: number;
  #timer: Timer | null = null;
  #finished = false;

  constructor(outstanding: number, finish: (timedOut: boolean) => void) {
    this.#outstanding = outstanding;
    this.#finish = finish;
  }

  /** Call this after the waits were registered. Some may have reported already. Without it there is no timeout. */
  start(timers: Timers, timeoutMs: number): void {
    if (this.#finished) return;
    if (this.#outstanding === 0) this.#end(false);
    else this.#timer = timers.schedule(Math.max(0, timeoutMs), () => this.#end(true), { keepAlive: false });
  }

  report(): void {
    this.#outstanding--;
    if (this.#outstanding === 0 && !this.#finished) this.#end(false);
  }

  #end(timedOut: boolean): void {
    if (this.#finished) return;
    this.#finished = true;
    this.#timer?.cancel();
    this.#finish(timedOut);
  }
}

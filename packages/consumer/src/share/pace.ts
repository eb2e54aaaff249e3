/** Counts the calls that have both begun and ended in about the last second. A worker can expect to begin as many in the next one. */
import type { Clock } from '@millrace/platform';

const PERIOD_MS = 500;

export class Pace {
  readonly #clock: Clock;
  #period = 0;
  #current = 0;
  #previous = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get calls(): number {
    this.#advance();
    return this.#current + this.#previous;
  }

  onEnded(beganMs: number): void {
    this.#advance();
    const period = Math.floor(beganMs / PERIOD_MS);
    if (period === this.#period) this.#current++;
    if (period === this.#period - 1) this.#previous++;
  }

  #advance(): void {
    const period = Math.floor(this.#clock.monotonic() / PERIOD_MS);
    if (period === this.#period) return;
    this.#previous = period === this.#period + 1 ? this.#current : 0;
    this.#current = 0;
    this.#period = period;
  }
}

/** Timers in virtual time. Stepped work advances a random number of steps at a time. */
import type { Random } from '../random.js';
import { DEFAULT_STEP_BUDGET_MS, type Timer, type Timers } from '../timers.js';
import type { EventQueue, Life } from './event-queue.js';

const MAX_STEPS_PER_TURN = 32;

export class SimulatedTimers implements Timers {
  readonly #life: Life;
  readonly #queue: EventQueue;
  readonly #random: Random;

  constructor(life: Life, queue: EventQueue, random: Random) {
    this.#life = life;
    this.#queue = queue;
    this.#random = random;
  }

  schedule(delayMs: number, run: () => void, options?: { keepAlive?: boolean }): Timer {
    if (Number.isNaN(delayMs)) throw new RangeError('schedule: the delay must be a number of milliseconds, not NaN');
    if (!this.#life.alive) return { cancel: () => {} };
    // keepAlive is ignored: there is no process to keep alive, and `run` has its own end conditions.
    const label = options?.keepAlive === false ? 'background timer' : 'timer';
    const event = this.#queue.at(this.#queue.localMs(this.#life) + Math.max(0, delayMs), this.#life, label, run);
    return { cancel: () => this.#queue.cancel(event) };
  }

  soon(run: () => void): void {
    if (this.#life.alive) this.#queue.at(this.#queue.localMs(this.#life), this.#life, 'soon', run);
  }

  runStepped<T>(steps: Generator<void, T, void>, budgetMs: number = DEFAULT_STEP_BUDGET_MS): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const turn = (): void => {
        try {
          const count = budgetMs > 0 ? 1 + this.#random.below(MAX_STEPS_PER_TURN) : 1;
          for (let step = 0; step < count; step++) {
            const result = steps.next();
            if (result.done === true) {
              resolve(result.value);
              return;
            }
          }
          this.schedule(this.#random.float() * budgetMs, turn);
        } catch (error) {
          reject(error as Error);
        }
      };
      this.soon(turn);
    });
  }

  /** Only synchronous file calls and pauses take virtual time. */
  idleMs(): number {
    return this.#queue.localMs(this.#life) - this.#life.busyMs;
  }
}

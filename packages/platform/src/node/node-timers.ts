/** All timers in one heap with a single setTimeout, and stepped work with one shared time budget per turn. */
import { performance } from 'node:perf_hooks';
// Not the globals: the fake timers of a test would stop an embedded broker and its clients.
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import type { Timer, Timers } from '../timers.js';
import { DEFAULT_STEP_BUDGET_MS } from '../timers.js';
import { TimerHeap, type Due } from '../timer-heap.js';

/** setTimeout fires immediately for longer delays, so longer ones are split. */
const LONGEST_SLEEP_MS = 2 ** 31 - 1;

interface Entry extends Due {
  readonly run: () => void;
  readonly keepAlive: boolean;
}

interface SteppedWork {
  /** Runs until the work is done (returns true) or the time is used up. */
  work(untilMs: number): boolean;
  readonly budgetMs: number;
}

class NodeTimers implements Timers {
  readonly #heap = new TimerHeap<Entry>();
  #order = 0;
  #holding = 0;
  #sleep: NodeJS.Timeout | null = null;
  #sleepUntilMs = Infinity;
  readonly #stepped: SteppedWork[] = [];
  #steppingPlanned = false;

  schedule(delayMs: number, run: () => void, options?: { keepAlive?: boolean }): Timer {
    if (Number.isNaN(delayMs)) throw new RangeError('schedule: the delay must be a number of milliseconds, not NaN');
    const dueMs = performance.now() + Math.max(0, delayMs);
    const entry: Entry = { dueMs, order: this.#order++, heapIndex: -1, run, keepAlive: options?.keepAlive !== false };
    this.#heap.add(entry);
    if (entry.keepAlive) this.#holding++;
    if (dueMs < this.#sleepUntilMs) this.#sleepToNext();
    else this.#holdProcess();
    return { cancel: () => this.#cancel(entry) };
  }

  soon(run: () => void): void {
    setImmediate(run);
  }

  runStepped<T>(steps: Generator<void, T, void>, budgetMs: number = DEFAULT_STEP_BUDGET_MS): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const work = (untilMs: number): boolean => {
        try {
          do {
            const step = steps.next();
            if (step.done === true) {
              resolve(step.value);
              return true;
            }
          } while (performance.now() < untilMs);
          return false;
        } catch (error) {
          reject(error as Error);
          return true;
        }
      };
      this.#stepped.push({ work, budgetMs });
      this.#planStepping();
    });
  }

  idleMs(): number {
    return performance.eventLoopUtilization().idle;
  }

  #cancel(entry: Entry): void {
    if (!this.#heap.remove(entry)) return;
    if (entry.keepAlive) this.#holding--;
    // Keep a timeout that is too early: when it fires, it only sets the next one. Without timers, let the process exit.
    if (this.#heap.size === 0) this.#sleepToNext();
    else this.#holdProcess();
  }

  #sleepToNext(): void {
    if (this.#sleep !== null) clearTimeout(this.#sleep);
    const next = this.#heap.peek();
    if (next === undefined) {
      this.#sleep = null;
      this.#sleepUntilMs = Infinity;
      return;
    }
    const delayMs = Math.min(LONGEST_SLEEP_MS, Math.max(0, Math.ceil(next.dueMs - performance.now())));
    this.#sleepUntilMs = next.dueMs;
    this.#sleep = setTimeout(() => this.#runDue(), delayMs);
    this.#holdProcess();
  }

  #holdProcess(): void {
    if (this.#holding > 0) this.#sleep?.ref();
    else this.#sleep?.unref();
  }

  #runDue(): void {
    const nowMs = performance.now();
    // Timers that are scheduled by the running ones wait for the next turn, even if they are due.
    const orderLimit = this.#order;
    this.#sleepUntilMs = -Infinity;
    try {
      for (;;) {
        const entry = this.#heap.peek();
        if (entry === undefined || entry.dueMs > nowMs || entry.order >= orderLimit) break;
        this.#heap.remove(entry);
        if (entry.keepAlive) this.#holding--;
        entry.run();
      }
    } finally {
      this.#sleepToNext();
    }
  }

  #planStepping(): void {
    if (this.#steppingPlanned) return;
    this.#steppingPlanned = true;
    // setImmediate runs after input and output, so requests go first.
    setImmediate(() => {
      this.#steppingPlanned = false;
      const work = this.#stepped.shift();
      if (work === undefined) return;
      if (!work.work(performance.now() + work.budgetMs)) this.#stepped.push(work);
      if (this.#stepped.length > 0) this.#planStepping();
    });
  }
}

export function nodeTimers(): Timers {
  return new NodeTimers();
}

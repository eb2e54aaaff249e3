/**
 * Every file operation of a simulated node goes through here. It is counted, takes virtual time, can fail, and can be the
 * moment at which the node crashes.
 */
import type { Random } from '../random.js';
import type { EventQueue, Life } from './event-queue.js';
import { NodeCrashedError } from './node-crashed-error.js';
import type { SimulatedDisk } from './simulated-disk.js';
import type { Trace } from './trace.js';

export interface FileCallsOptions {
  life: Life;
  queue: EventQueue;
  disk: SimulatedDisk;
  random: Random;
  trace: Trace;
  /** Whether the node must crash in the disk operation with this number. */
  isLast: (call: number) => boolean;
  die: () => void;
}

export class FileCalls {
  readonly disk: SimulatedDisk;
  readonly #options: FileCallsOptions;
  /** Operations in the thread pool, in the order in which they started. */
  readonly #pending: Set<() => void> = new Set();

  constructor(options: FileCallsOptions) {
    this.disk = options.disk;
    this.#options = options;
  }

  get isAlive(): boolean {
    return this.#options.life.alive;
  }

  /** A synchronous operation. The node receives no events until it is over. */
  now<T>(operation: string, path: string, run: () => T): T {
    this.#enter(operation, path, run);
    this.block(this.disk.durationMs(operation));
    this.disk.check(operation, path);
    return run();
  }

  /** An operation in the thread pool. It takes effect at its end. If the node has crashed by then, the promise never settles. */
  later<T>(operation: string, path: string, run: () => T): Promise<T> {
    const { life, queue } = this.#options;
    return new Promise<T>((resolve, reject) => {
      if (!life.alive) return;
      this.#enter(operation, path, run);
      this.#pending.add(run);
      queue.at(queue.localMs(life) + this.disk.durationMs(operation), life, operation, () => {
        this.#pending.delete(run);
        try {
          this.disk.check(operation, path);
          resolve(run());
        } catch (error) {
          reject(error as Error);
        }
      });
    });
  }

  /** The node receives no events for this time. */
  block(durationMs: number): void {
    const { life, queue } = this.#options;
    queue.occupy(life, queue.localMs(life) + durationMs);
  }

  /** After a crash: decides at random which operations in the thread pool still took effect. */
  finishSome(): void {
    for (const run of this.#pending) if (this.#options.random.below(2) === 0) attempt(run);
    this.#pending.clear();
  }

  #enter(operation: string, path: string, run: () => unknown): void {
    const { life, trace, random, isLast, die } = this.#options;
    if (!life.alive) throw new NodeCrashedError(operation, path);
    trace.text(operation);
    trace.text(path);
    this.disk.calls++;
    if (!isLast(this.disk.calls)) return;
    if (random.below(2) === 0) attempt(run);
    die();
    throw new NodeCrashedError(operation, path);
  }
}

/** Ignores errors, because the caller has crashed. */
function attempt(run: () => unknown): void {
  try {
    run();
  } catch {
    // the operation had no effect
  }
}

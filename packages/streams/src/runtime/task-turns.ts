/** Gives the tasks of a worker their turns. A turn is short, so that timers, heartbeats and queries have theirs too. */
import type { Consumer } from '@millrace/consumer';
import type { Clock } from '@millrace/platform';
import type { TaskInstance } from './task-instance.js';
import type { TaskOutput } from './task-output.js';
import type { WorkerOptions } from './worker-options.js';

/** After this time, no further call of the application's functions begins before the event loop had its turn. */
const TURN_MS = 4;
/** The most steps that a task takes before the others have their turn. */
const STEPS_PER_TURN = 500;

/** 'process': tasks take records. 'finish': they only finish those that they have. 'flush': they also empty their caches, for a commit. */
export type TurnMode = 'process' | 'finish' | 'flush';

export class TaskTurns {
  readonly #clock: Clock;
  readonly #output: TaskOutput;
  readonly #consumer: Consumer;
  readonly #limit: WorkerOptions['commitLimit'];
  /** The task that goes first, so that a slow one does not take every turn. */
  #first = 0;
  /** The records that were taken since the last commit. */
  taken = 0;

  constructor(clock: Clock, output: TaskOutput, consumer: Consumer, limit: WorkerOptions['commitLimit']) {
    this.#clock = clock;
    this.#output = output;
    this.#consumer = consumer;
    this.#limit = limit;
  }

  get isAtLimit(): boolean {
    return this.taken >= this.#limit.records;
  }

  /** Any step can call the application, whose writes to other systems must not follow those of the next owner of its task. */
  get isBlocked(): boolean {
    return this.#output.isFull || !this.#consumer.permit.isHeld;
  }

  hasWork(tasks: readonly TaskInstance[], mode: TurnMode): boolean {
    if (this.isBlocked) return false;
    return tasks.some(({ task, input, partitions }) => {
      if (task.canStep) return true;
      if (mode !== 'process') return mode === 'flush' && task.canFlush;
      if (task.isIdle && task.isPunctuationDue) return true;
      return input.check(partitions, this.#consumer) !== 'waiting' && task.canTake;
    });
  }

  /** @throws StreamsError */
  run(tasks: readonly TaskInstance[], mode: TurnMode): void {
    // The begin of a transaction may have waited since `hasWork`.
    if (this.isBlocked) return;
    const endMs = this.#clock.monotonic() + TURN_MS;
    for (let left = tasks.length; left > 0; left--) {
      const instance = tasks[this.#first % tasks.length]!;
      this.#first = (this.#first + 1) % tasks.length;
      if (instance.metrics.process(() => this.#runOne(instance, mode, endMs)) === 0) instance.metrics.countNodes();
      if (this.#clock.monotonic() >= endMs) return;
    }
  }

  /** Returns the number of records that it has begun to process. */
  #runOne({ task, metrics, partitions, input }: TaskInstance, mode: TurnMode, endMs: number): number {
    let count = 0;
    if (mode === 'process' && !this.#output.isFull) task.punctuateSystemTime();
    for (let steps = 0; steps < STEPS_PER_TURN && !this.#output.isFull; steps++) {
      if (!task.step()) {
        if (mode === 'flush' && task.canFlush) task.flushOne();
        else {
          if (mode !== 'process') break;
          task.punctuateStreamTime();
          const readiness = input.check(partitions, this.#consumer);
          if (readiness === 'waiting' || !task.canTake || this.isAtLimit) break;
          if (readiness === 'enforced') metrics.enforced?.record(1);
          if (task.process()?.failure === null) count++;
          this.taken++;
        }
      }
      // A commit must not come between a record and the punctuator that it makes due.
      task.punctuateStreamTime();
      if (this.#clock.monotonic() >= endMs) break;
    }
    return count;
  }
}

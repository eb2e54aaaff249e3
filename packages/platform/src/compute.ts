import type { Timers } from './timers.js';

/** Long computations that cannot be cut into steps. They must not block the event loop, so a platform runs them elsewhere if it can. */
export interface Compute {
  /**
   * Returns what the task returns for `input`, which must not change until then. Rejects if the task throws. An error from
   * another thread has only its message.
   */
  run<I, O>(task: Task<I, O>, input: I): Promise<O>;
}

/** A function of plain data without state. */
export interface Task<I, O> {
  /**
   * The script of a worker thread that serves this task with `serveTasks`. It is called only when a thread starts, because some
   * bundles have no `import.meta.url`.
   */
  readonly script: () => URL;
  /** Unique among the tasks of the script. */
  readonly name: string;
  readonly run: (input: I) => O | Promise<O>;
}

export interface TaskCall {
  readonly task: Task<unknown, unknown>;
  readonly input: unknown;
}

/** Work for `runSteps`. It continues with the result of each task that it calls. */
export type Steps<T> = Generator<TaskCall | undefined, T, unknown>;

/** Calls a task from `Steps`: `const output = yield* callTask(task, input)`. */
export function* callTask<I, O>(task: Task<I, O>, input: I): Steps<O> {
  return (yield { task: task as Task<unknown, unknown>, input }) as O;
}

/** Runs steps like `Timers.runStepped`, and the tasks that they call. Pass the call if the last step of `steps` has made one. */
export async function runSteps<T>(platform: { timers: Timers; compute: Compute }, steps: Steps<T>, call?: TaskCall): Promise<T> {
  let next = call;
  let resume = (): IteratorResult<TaskCall | undefined, T> => steps.next();
  for (;;) {
    if (next === undefined) {
      const reached = await platform.timers.runStepped(untilCall(steps, resume));
      if (reached.done === true) return reached.value;
      next = reached.value;
    }
    try {
      const output = await platform.compute.run(next!.task, next!.input);
      resume = () => steps.next(output);
    } catch (error) {
      // The steps may have something to release.
      resume = () => steps.throw(error);
    }
    next = undefined;
  }
}

function* untilCall<T>(
  steps: Steps<T>,
  resume: () => IteratorResult<TaskCall | undefined, T>,
): Generator<void, IteratorResult<TaskCall | undefined, T>, void> {
  let step = resume();
  for (; step.done !== true && step.value === undefined; step = steps.next()) yield;
  return step;
}

/** Closes the processors of a task, and finds those that a supplier has given to several tasks. */
import { isPromise } from '@millrace/platform/value-kinds';
import { errorOf } from '../failures/failed-record.js';
import { ProgramError } from '../streams-error.js';
import { noRecord } from './frame.js';
import type { NodeRunner } from './node-runner.js';
import { Call } from './pending-calls.js';
import type { RunningNode } from './running-node.js';
import type { TaskOptions } from './task-options.js';

/** The tasks of all instances in this process that have got a processor. */
const owners = new WeakMap<object, readonly ProcessorLifeCycle[]>();

export class ProcessorLifeCycle {
  /** The first error of a `close`. It waits, so that it does not prevent the last commit. */
  failure: Error | null = null;
  /** Ends the wait for the promise of a `close`. Null if the task waits for none. */
  stopAwaiting: (() => void) | null = null;
  readonly #options: TaskOptions;
  readonly #runner: NodeRunner;
  readonly #signal: AbortSignal;
  /** Parents first. */
  readonly #unclosed: RunningNode[] = [];

  constructor(options: TaskOptions, runner: NodeRunner, signal: AbortSignal) {
    this.#options = options;
    this.#runner = runner;
    this.#signal = signal;
  }

  get hasUnclosed(): boolean {
    return this.#unclosed.length > 0;
  }

  /** One object can only keep the context and the stores of one task. @throws ProgramError */
  onStarted(node: RunningNode): void {
    const { name, processor, stores } = node;
    if (processor.close !== undefined) this.#unclosed.push(node);
    if (!node.isCustom) return;
    const others = (owners.get(processor) ?? []).filter((other) => other !== this && !other.#signal.aborted);
    owners.set(processor, [...others, this]);
    if (others.length > 0 && stores.size > 0)
      throw new ProgramError(
        `the supplier of ${name} returned the same processor for two tasks, so it would use the stores of the wrong one: create a new one in each call. The state is kept`,
      );
  }

  /** With `awaits`, a promise becomes a pending call, for which the commit waits. */
  closeNext(awaits: boolean): void {
    const node = this.#unclosed.shift()!;
    let result: unknown;
    this.#runner.run(`close() of ${node.name}`, () => {
      try {
        result = node.processor.close?.();
      } catch (error) {
        this.failure ??= errorOf(error);
      }
    });
    if (!isPromise(result)) return;
    // An unhandled rejection would end the process in the middle of a rebalance.
    const closed = result.then(undefined, (error: unknown) =>
      this.#options.onMistake?.('close() of a processor has failed', { processor: node.name, error: errorOf(error).message }),
    );
    if (awaits) this.#await(node, closed);
  }

  #await(node: RunningNode, closed: PromiseLike<unknown>): void {
    const waited = new Promise<void>((resolve) => {
      const stop = (): void => {
        this.#options.onMistake?.('close() of a processor has not ended in time: its further writes are dropped', { processor: node.name });
        end();
      };
      const end = (): void => {
        if (this.stopAwaiting === stop) this.stopAwaiting = null;
        resolve();
      };
      this.stopAwaiting = stop;
      void closed.then(end);
    });
    this.#runner.calls.adopt(new Call(node, this.#runner.cursor.newFrame(noRecord), () => {}, null), waited);
  }
}

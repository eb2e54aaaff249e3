/**
 * Steps that must be over before a log writes or flushes again, such as the sync of its directory after a truncation. They run in order, and wait
 * for the disk in the thread pool. Appends and reads go on in memory, but no new record counts as written, so none is acknowledged.
 */
import type { Log } from './log.js';

/** It is repeated if the disk is full. It must not wait for a flush or for a write that has not begun. */
type Step = () => Promise<void>;

export class WriteBarrier {
  /** Whether the current step has found the disk full. */
  needsRoom = false;
  readonly #log: Log;
  #last: Promise<void> = Promise.resolve();
  #steps = 0;

  constructor(log: Log) {
    this.#log = log;
  }

  get isUp(): boolean {
    return this.#steps > 0;
  }

  /** An error of the step fails the log. A log that has failed or is closed skips its steps. */
  add(step: Step): void {
    this.#steps++;
    this.#last = this.#last.then(async () => {
      await this.#run(step);
      this.needsRoom = false;
      if (--this.#steps === 0) this.#log.writer.drain();
    });
  }

  /** Resolves when the steps that were added so far are over, also if they have failed. */
  passed(): Promise<void> {
    return this.#last;
  }

  async #run(step: Step): Promise<void> {
    const log = this.#log;
    while (log.failure === null && !log.isClosed) {
      try {
        return await step();
      } catch (error) {
        if (!log.waitForRoom(error)) return void log.fail(error);
      }
      this.needsRoom = true;
      await new Promise<void>((resolve) => log.space!.retryLater(resolve));
    }
  }
}

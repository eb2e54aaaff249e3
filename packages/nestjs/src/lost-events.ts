/** Reports failed events that nobody has subscribed to, as a producer does with records that nobody awaits. */
import type { Platform } from '@millrace/platform';
import { UnwrittenRecordsError } from './millrace.js';
import { nestLogger } from './options.js';

interface Tally {
  count: number;
  cause?: Error;
}

export class LostEvents {
  readonly #platform: Platform;
  readonly #subject: string;
  readonly #pending: Tally = { count: 0 };
  /** Since the last report. */
  #failed: Tally = { count: 0 };
  #endExitCheck: (() => void) | undefined;

  /** @param subject names the events in the log */
  constructor(platform: Platform, subject: string) {
    this.#platform = platform;
    this.#subject = subject;
  }

  /** Returns the function to call when the event gets a subscriber. */
  watch(written: Promise<unknown>): () => void {
    let tally: Tally | null = this.#pending;
    const forget = (): void => {
      if (tally !== null) this.#change(tally, -1);
      tally = null;
    };
    this.#change(tally, 1);
    written.then(forget, (error: Error) => {
      if (tally === null) return;
      forget();
      tally = this.add(1, error);
    });
    return forget;
  }

  add(count: number, cause: Error): Tally {
    if (this.#failed.count === 0) this.#failed.cause = cause;
    this.#change(this.#failed, count);
    return this.#failed;
  }

  /** @throws UnwrittenRecordsError */
  report(): void {
    const { count, cause } = this.#failed;
    this.#change((this.#failed = { count: 0 }), 0);
    if (count > 0) throw new UnwrittenRecordsError(count, cause!);
  }

  #change(tally: Tally, count: number): void {
    tally.count += count;
    if (this.#pending.count + this.#failed.count > 0) {
      this.#endExitCheck ??= this.#platform.exit?.check(() => {
        nestLogger.error(`the process exits, and ${this.#subject} were not written`, {
          events: this.#pending.count + this.#failed.count,
        });
        return true;
      });
    } else {
      this.#endExitCheck?.();
      this.#endExitCheck = undefined;
    }
  }
}

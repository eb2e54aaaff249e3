/** The periodic work of a task. The failure of one chore, topic or group never holds up the others. */
import { KafkaError, NetworkError } from '@millrace/admin';
import type { OptionTable, TaskContext } from '@millrace/connect';
import { logFailure } from '@millrace/platform/log-failure';
import { backoffMs } from '@millrace/platform/waiting';
import { WarningLimit } from '@millrace/platform/warnings';

const FIRST_RETRY_MS = 1_000;
const MAX_RETRY_MS = 60_000;

type Context = Pick<TaskContext<OptionTable>, 'logger' | 'platform' | 'signal' | 'sleep'>;

/** Returns false if a part of the work is left, which is then tried again before the interval is over. */
type Work = () => Promise<boolean | void>;

export class Chores {
  readonly #context: Context;
  readonly #chores: { readonly what: string; readonly work: Work; readonly intervalMs: number; nextMs: number; failures: number }[] = [];
  readonly #warnings: WarningLimit;

  constructor(context: Context) {
    this.#context = context;
    this.#warnings = new WarningLimit(context.platform.clock);
  }

  /** The work is due at once, and then after each interval. */
  add(what: string, intervalSeconds: number, work: Work): void {
    this.#chores.push({ what, work, intervalMs: intervalSeconds * 1_000, nextMs: 0, failures: 0 });
  }

  async runDue(): Promise<void> {
    const { platform, signal } = this.#context;
    for (const chore of this.#chores) {
      if (signal.aborted || platform.clock.monotonic() < chore.nextMs) continue;
      const isDone = await this.attempt(chore.what, chore.work);
      chore.failures = isDone ? 0 : chore.failures + 1;
      const retryMs = isDone ? Infinity : backoffMs(chore.failures, FIRST_RETRY_MS, MAX_RETRY_MS);
      chore.nextMs = platform.clock.monotonic() + Math.min(chore.intervalMs, retryMs);
    }
  }

  /** Returns whether the work is complete. A failure is only logged. */
  async attempt(what: string, work: Work): Promise<boolean> {
    try {
      return (await work()) !== false;
    } catch (error) {
      this.warn(what, error as Error);
      return false;
    }
  }

  /** For work that a task needs before it can start: retries through an outage, until the task stops. Other errors fail the task. */
  async retryOutages(what: string, work: () => Promise<void>): Promise<void> {
    const { signal, sleep } = this.#context;
    while (!signal.aborted) {
      try {
        return await work();
      } catch (error) {
        if (!(error instanceof NetworkError || (error instanceof KafkaError && error.retriable))) throw error;
        this.warn(what, error);
        await sleep(FIRST_RETRY_MS);
      }
    }
  }

  /** Logs the same failure once a minute. */
  warn(what: string, error: Error): void {
    const { logger, signal } = this.#context;
    if (!signal.aborted && this.#warnings.allows(what + error.message)) logFailure(logger, 'warn', `cannot ${what}`, error);
  }
}

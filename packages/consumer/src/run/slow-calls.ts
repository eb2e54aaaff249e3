/**
 * Reports a handler call that outlasts `maxPollIntervalMs`. A run polls by itself, so nothing else would notice a call that hangs. One timer
 * counts how often it finds each call unfinished, so a record costs neither a timer nor a look at the clock.
 */
import { partitionText, type HealthProblem, type TopicPartition } from '@millrace/network-client';
import type { Logger, Timers } from '@millrace/platform';
import { warn } from '@millrace/platform/warnings';

/** The warning is late by at most this much, and by at most a tenth of the limit. */
const LONGEST_INTERVAL_MS = 1_000;
const MIN_CHECKS = 10;

export interface WatchedCall {
  readonly state: TopicPartition;
  /** The first offset that the handler has been given, or -1 while no handler runs. */
  watchedOffset: number;
  /** How often the timer has found this invocation of the handler unfinished. */
  checks: number;
}

export interface SlowCallsParts {
  readonly timers: Timers;
  readonly logger: Pick<Logger, 'warn'>;
  readonly limitMs: number;
  /** The option that has set `limitMs`, and what the user can do. Both default to those of our own API. */
  readonly option?: string;
  readonly advice?: string;
  /** The calls that the run still waits for. */
  calls(): Iterable<WatchedCall>;
}

export class SlowCalls {
  readonly #parts: SlowCallsParts;
  readonly #checksInLimit: number;
  #isScheduled = false;

  constructor(parts: SlowCallsParts) {
    this.#parts = parts;
    this.#checksInLimit = Math.max(MIN_CHECKS, Math.ceil(parts.limitMs / LONGEST_INTERVAL_MS));
  }

  /** One problem for each partition, however many of its calls hang. */
  get problems(): HealthProblem[] {
    const slow = [...this.#parts.calls()].filter((call) => call.watchedOffset >= 0 && call.checks > this.#checksInLimit);
    const byPartition = new Map(slow.toReversed().map((call) => [partitionText(call.state), call]));
    return Array.from(byPartition.values(), (call) => ({ code: 'RECORD_STUCK', text: this.#textOf(call) }));
  }

  begin(call: WatchedCall, offset: number): void {
    call.watchedOffset = offset;
    call.checks = 0;
    this.#schedule();
  }

  /** Needed only if the call goes on to wait for something else, such as a backoff. */
  end(call: WatchedCall): void {
    call.watchedOffset = -1;
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    const { timers, limitMs } = this.#parts;
    this.#isScheduled = true;
    timers.schedule(limitMs / this.#checksInLimit, this.#check, { keepAlive: false });
  }

  readonly #check = (): void => {
    this.#isScheduled = false;
    for (const call of this.#parts.calls()) {
      if (call.watchedOffset < 0 || call.checks > this.#checksInLimit) continue;
      call.checks++;
      // The first check can come right after the call has begun, so it does not count.
      if (call.checks > this.#checksInLimit) this.#report(call);
      else this.#schedule();
    }
  };

  #report(call: WatchedCall): void {
    const { logger, advice = 'Set handlerTimeoutMs of run to limit each call' } = this.#parts;
    const { topic, partition } = call.state;
    warn(logger, 'MLR_SLOW_HANDLER', `${this.#textOf(call)}. ${advice}`, { fields: { topic, partition, offset: call.watchedOffset } });
  }

  #textOf({ state, watchedOffset }: WatchedCall): string {
    const { limitMs, option = 'maxPollIntervalMs' } = this.#parts;
    return `the handler for offset ${watchedOffset} of ${partitionText(state)} is still running after ${option}=${limitMs}, and may hang`;
  }
}

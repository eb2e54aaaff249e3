/** The life of `run` in both APIs: polls for a strategy until the stop, and then commits what that has processed. */
import { abortable, onAbort, waitForFarewell, type HealthProblem } from '@millrace/network-client';
import type { PollSettings } from '../call-options.js';
import type { PolledRecords } from '../consumer-record.js';
import type { PartitionState } from '../partition-state.js';
import type { Poller, PollParts } from '../poller.js';
import type { Runner } from './runner.js';

/** How an API gives records to the runner. */
export interface RunStrategy {
  readonly runner: Runner;
  /** Default: the run ends as soon as the runner has failed. */
  readonly isDone?: boolean;
  onRecords?(records: PolledRecords): void;
  /** For a strategy that takes whole responses from the partitions itself. Returns false to put off the next fetch. */
  readonly onRound?: () => boolean;
  /** The loop goes on after this. Default: the failure of a poll ends the run. */
  readonly onPollFailure?: (error: unknown) => Promise<void>;
  /** Called when the lanes of these partitions, or of all, have ended, and before the partitions are given up. */
  onReleased?(states?: readonly PartitionState[]): Promise<void>;
  /** Called in the turn of a stop or a failure, while the poll still has to return. */
  onEnding?(): void;
  /** Called when the lanes have ended, unless the consumer closes. Default: an automatic commit. */
  onEnded?(): Promise<void>;
  /** Why the run makes no progress, for `health`. */
  problems?(): HealthProblem[];
}

/** How long a run that its signal has ended waits for its last commit. The commit goes on, and `close` waits for it. */
const ABORTED_COMMIT_WAIT_MS = 3_000;

export class RunLoop {
  readonly #parts: PollParts;
  readonly #poller: Poller;
  #strategy: RunStrategy | null = null;
  #running: Promise<void> = Promise.resolve();
  #isStopping = false;
  #hasBegunEnd = false;

  constructor(parts: PollParts, poller: Poller) {
    this.#parts = parts;
    this.#poller = poller;
  }

  /** Null unless `run` is on. */
  get runner(): Runner | null {
    return this.#strategy?.runner ?? null;
  }

  /** Why no records are processed, for `health`. The permit also holds back polls outside of a run. */
  get problems(): HealthProblem[] {
    return [...this.#parts.permit.problems, ...(this.#strategy?.problems?.() ?? [])];
  }

  get isEnding(): boolean {
    return (this.#strategy?.isDone ?? this.runner?.failure !== null) || this.#isStopping || this.#parts.isClosing();
  }

  /** A run waits for its last handlers, or for its last commit. */
  get isStopping(): boolean {
    return this.#strategy !== null && this.isEnding;
  }

  /** @throws the failure of the runner, or of a poll */
  run(strategy: RunStrategy, settings: PollSettings): Promise<void> {
    const { fetcher, changed } = this.#parts;
    const { runner } = strategy;
    this.#strategy = strategy;
    this.#isStopping = false;
    this.#hasBegunEnd = false;
    this.#poller.onRound = strategy.onRound;
    fetcher.memory.runner = runner;
    runner.onProgress = () => (runner.failure === null ? changed.raise() : this.#beginEnd(strategy));
    const forgetSignal = onAbort(settings.signal, () => void this.stop());
    const running = this.#drive(strategy, settings).finally(() => {
      this.#strategy = fetcher.memory.runner = null;
      this.#poller.onRound = undefined;
      forgetSignal();
    });
    this.#running = running.catch(() => {}); // the caller of run gets the error
    return running;
  }

  stop(): Promise<void> {
    if (this.#strategy !== null) {
      this.#isStopping = true;
      this.#beginEnd(this.#strategy);
    }
    return this.#running;
  }

  /** Ends the processing of these partitions, or of all. Their positions move back to the first record that was not processed. */
  async release(states?: readonly PartitionState[]): Promise<void> {
    await this.runner?.release(states);
    await this.#strategy?.onReleased?.(states);
  }

  #beginEnd(strategy: RunStrategy): void {
    this.#poller.wakeup();
    if (this.#hasBegunEnd || strategy !== this.#strategy) return;
    this.#hasBegunEnd = true;
    strategy.onEnding?.();
  }

  async #drive(strategy: RunStrategy, settings: PollSettings): Promise<void> {
    const { runner } = strategy;
    try {
      while (!this.isEnding) {
        await this.#poller.poll(settings, (records) => strategy.onRecords?.(records)).catch(strategy.onPollFailure);
        runner.abandonUnassigned();
      }
    } catch (error) {
      if (settings.signal?.aborted !== true || error !== settings.signal.reason) throw error;
    } finally {
      await this.release();
      // An aborted poll has not waited for this.
      await this.#parts.lookup();
      if (!this.#parts.isClosing()) await this.#commit(strategy, settings.signal);
    }
    if (runner.failure !== null) throw runner.failure.error;
  }

  async #commit(strategy: RunStrategy, signal: AbortSignal | undefined): Promise<void> {
    const { commits, client } = this.#parts;
    const committed = strategy.onEnded?.() ?? commits.autoCommit();
    await abortable(signal, committed).catch(() => waitForFarewell(client.platform.timers, committed, ABORTED_COMMIT_WAIT_MS));
  }
}

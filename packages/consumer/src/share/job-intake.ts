/** Chooses the job for a free slot. Due retries and new jobs alternate, so neither kind holds up the other. */
import type { Clock } from '@millrace/platform';
import { Pace } from './pace.js';
import type { Job, ShareFetcher } from './share-fetcher.js';
import type { WaitingJobs } from './waiting-jobs.js';

export class JobIntake {
  readonly waiting: WaitingJobs;
  readonly #fetcher: ShareFetcher;
  readonly #pace: Pace;
  #isTurnOfRetries = false;

  constructor(clock: Clock, fetcher: ShareFetcher, waiting: WaitingJobs) {
    this.waiting = waiting;
    this.#fetcher = fetcher;
    this.#pace = new Pace(clock);
  }

  /**
   * Returns undefined if there is no job, and also while it looks for a new one whose turn it is: a retry would take that job's slot.
   * @param freeSlots 0 chooses only among the jobs that are here
   * @throws as `ShareFetcher.next` does
   */
  next(freeSlots: number): Job | undefined {
    const { waiting } = this;
    if (!(this.#isTurnOfRetries && waiting.hasDue) && !waiting.isFull) {
      const job = this.#fetcher.next();
      if (job !== undefined) {
        this.#isTurnOfRetries = true;
        return job;
      }
      if (freeSlots > 0 && waiting.hasDue && this.#fetcher.search(Math.ceil(freeSlots / 2) + this.#pace.calls)) return undefined;
    }
    if (!waiting.hasDue) return undefined;
    this.#isTurnOfRetries = false;
    return waiting.takeDue() ?? this.next(freeSlots);
  }

  /** Requests new jobs for these slots, and as many as can begin soon. */
  fetch(freeSlots: number): void {
    // While a retry is due, only `next` fetches. It would take this fetch for one that waits at an empty queue, and give the slot away.
    if (!this.waiting.hasDue) this.#fetcher.fetch(freeSlots, this.#pace.calls);
  }

  /** Call it when an attempt has ended, before a failure is counted. */
  onEnded({ record, failures }: Job, beganMs: number): void {
    // Other brokers count the release of a record that has waited too long, so redelivered records are no reason to fetch ahead.
    if (record.deliveryCount === 1 && failures === 0) this.#pace.onEnded(beganMs);
  }
}

/**
 * The jobs that `poll` or `for await` has returned last, and those that it will return again. The implicit acknowledgement mode settles
 * them by the rule of `open-poll.ts`.
 */
import type { ChangeSignal, TopicPartition } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import type { ConsumerRecord } from '../consumer-record.js';
import { OpenPoll } from '../open-poll.js';
import { JobIntake } from './job-intake.js';
import type { Job, ShareFetcher } from './share-fetcher.js';
import { defaultWaiting } from './share-run-options.js';
import { WaitingJobs } from './waiting-jobs.js';

export type RecordPlace = TopicPartition & { readonly offset: number };

export class LastPoll {
  poll: OpenPoll = new OpenPoll([], { isStrict: false, held: () => [] });
  /** It has the rewound jobs until their backoff ends. */
  readonly intake: JobIntake;
  readonly #fetcher: ShareFetcher;
  /** In the order of the poll. */
  #jobs: readonly Job[] = [];
  /** Those of them that are not rewound, by `nameOf`. It is made at its first use. */
  #byName: Map<string, Job> | null = null;
  /** The jobs that a loop has not reached. Other brokers count a release, so a failing record could have those behind it discarded. */
  #unreached: Job[] = [];

  constructor(platform: Platform, changed: ChangeSignal, fetcher: ShareFetcher) {
    this.#fetcher = fetcher;
    this.intake = new JobIntake(platform.clock, fetcher, new WaitingJobs(platform, changed, defaultWaiting));
  }

  /** Some jobs wait for a later read, and need their locks renewed. */
  get keepsJobs(): boolean {
    return this.#unreached.length > 0 || !this.intake.waiting.isEmpty;
  }

  get unacknowledged(): number {
    return this.#jobs.filter(isOpen).length;
  }

  /** The next jobs: first those that a loop has not reached. @throws as `ShareFetcher.next` does, after the jobs before the failure */
  take(maxRecords: number): Job[] {
    while (this.#unreached.length > 0) {
      const kept = this.#unreached.splice(0, maxRecords).filter(takeAgain);
      if (kept.length > 0) return kept;
    }
    const jobs: Job[] = [];
    try {
      while (jobs.length < maxRecords) {
        const job = this.intake.next(jobs.length === 0 ? maxRecords : 0);
        if (job === undefined) break;
        if (job.failures === 0 || takeAgain(job)) jobs.push(job);
      }
    } catch (error) {
      if (jobs.length === 0) throw error;
      this.#fetcher.failLater(error as Error);
    }
    return jobs;
  }

  /** The jobs whose locks the application has had extended. They must be acknowledged again. */
  takeRenewed(): Job[] {
    return [...this.#names.values()].filter(takeAgain);
  }

  /** With `isStrict`, the application must settle all records before it reads on. */
  handOut(jobs: readonly Job[], isStrict: boolean): void {
    this.#jobs = jobs;
    this.#byName = null;
    const records = jobs.map(({ record }) => record);
    // A record that is delivered again must not count as one of an earlier poll.
    const held = (open: readonly ConsumerRecord[]): ConsumerRecord[] =>
      this.#jobs === jobs ? open.filter((record) => this.#jobsOf([record]).some(isOpen)) : [];
    this.poll = new OpenPoll(records, { isStrict, held });
  }

  /** The application reads on, and has settled the records that it has received. */
  readOn(): void {
    const unreached = this.#jobsOf(this.poll.unreached());
    for (const { record, acquired } of unreached) acquired.putBack(record.offset);
    if (unreached.length > 0) this.#unreached = [...unreached, ...this.#unreached];
    this.#acceptOpen();
  }

  /** Accepts all records that the application has received. Those that a loop has not reached are not among them. */
  accept(): void {
    this.poll.finishReached();
    for (const job of this.#jobs.slice(0, this.poll.reached)) if (isOpen(job)) job.acquired.acknowledge(job.record.offset, 'accept');
  }

  /** The job keeps its lock, and is returned again after a backoff. When it has no retry left, it is released. */
  rewind(place: RecordPlace): void {
    const job = this.#names.get(nameOf(place));
    if (job === undefined) return this.#fetcher.revokeAccept(place);
    if (!job.acquired.putBack(place.offset)) return;
    this.#names.delete(nameOf(place));
    job.failures++;
    if (job.failures <= defaultWaiting.retries) this.intake.waiting.add(job);
    else job.acquired.acknowledge(place.offset, 'release');
  }

  /** The consumer stops reading. Accepts the finished records of the implicit mode, and releases all others. */
  end(isExplicit: boolean): void {
    const unfinished = isExplicit ? this.#jobs.filter(isOpen) : this.#jobsOf(this.poll.open());
    const suspects = new Set(this.#suspects);
    for (const job of [...unfinished, ...this.#unreached.splice(0)]) {
      if (suspects.has(job)) job.acquired.acknowledge(job.record.offset, 'release');
      else job.acquired.giveBack(job.record.offset);
    }
    this.intake.waiting.giveBack();
    this.#acceptOpen();
  }

  /** The jobs that may have caused a failure if they are unfinished. Their release must count, or they would never become dead letters. */
  get #suspects(): readonly Job[] {
    const { isInLoop, hasEndedEarly, reached } = this.poll;
    if (isInLoop) return [];
    return this.#jobs.slice(hasEndedEarly ? reached - 1 : 0, reached);
  }

  #acceptOpen(): void {
    if (this.#jobs.length === 0) return;
    for (const { acquired } of this.#jobs) acquired.acknowledgeAll('accept');
    this.handOut([], false);
  }

  get #names(): Map<string, Job> {
    return (this.#byName ??= new Map(this.#jobs.map((job) => [nameOf(job.record), job])));
  }

  #jobsOf(records: readonly ConsumerRecord[]): Job[] {
    return records.flatMap((record) => this.#names.get(nameOf(record)) ?? []);
  }
}

function isOpen({ acquired, record }: Job): boolean {
  return acquired.isOpen(record.offset);
}

/** Returns false if the consumer has lost the job, or the application has acknowledged it meanwhile. */
function takeAgain({ acquired, record }: Job): boolean {
  return !acquired.isLost && acquired.takeRenewed(record.offset);
}

function nameOf({ topic, partition, offset }: RecordPlace): string {
  return `${offset} ${partition} ${topic}`;
}

/** The failed jobs that wait for their next attempt. Each keeps its lock, so a retry uses up no delivery, and none takes a slot. */
import type { ChangeSignal, HealthProblem } from '@millrace/network-client';
import type { Platform, Timer } from '@millrace/platform';
import { Backoff } from '@millrace/platform/waiting';
import { BATCH_HEADER_BYTES, PlainBatchBuilder } from '@millrace/protocol/internal';
import { heldBytes, type ConsumerRecord } from '../consumer-record.js';
import { FetchedRecords } from '../fetched-records.js';
import type { RetrySettings } from '../run/lane.js';
import type { Job } from './share-fetcher.js';

export interface WaitingSettings extends RetrySettings {
  readonly maxWaitingRecords: number;
  readonly maxWaitingBytes: number;
}

interface Entry {
  readonly bytes: number;
  readonly timer: Timer;
}

/** Where a batch has its first and its largest timestamp. */
const timestampPositions = [27, 35];

export class WaitingJobs {
  readonly #platform: Platform;
  readonly #changed: ChangeSignal;
  readonly #settings: WaitingSettings;
  readonly #backoff: Backoff;
  readonly #entries = new Map<Job, Entry>();
  /** In the order in which their backoffs have ended. */
  readonly #due = new Set<Job>();
  #bytes = 0;

  constructor(platform: Platform, changed: ChangeSignal, settings: WaitingSettings) {
    this.#platform = platform;
    this.#changed = changed;
    this.#settings = settings;
    this.#backoff = new Backoff(platform.random, settings.retryBackoffMs, settings.retryBackoffMaxMs);
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }

  get hasDue(): boolean {
    return this.#due.size > 0;
  }

  /** No new job may begin. Those that have begun can still fail, so the limits are exceeded by at most one job for each slot. */
  get isFull(): boolean {
    return this.#entries.size >= this.#settings.maxWaitingRecords || this.#bytes >= this.#settings.maxWaitingBytes;
  }

  get jobs(): Iterable<Job> {
    return this.#entries.keys();
  }

  get problem(): HealthProblem | null {
    if (!this.isFull) return null;
    const { maxWaitingRecords, maxWaitingBytes } = this.#settings;
    const limit = this.#bytes >= maxWaitingBytes ? `maxWaitingBytes=${maxWaitingBytes}` : `maxWaitingRecords=${maxWaitingRecords}`;
    const text = `the worker begins no new records, because ${this.#entries.size} failed ones wait for a retry (${limit})`;
    return { code: 'RECORD_STUCK', text };
  }

  /** Call it after the failure is counted. */
  add(job: Job): void {
    if (job.failures === 1) job.record = copyOf(job.record);
    const bytes = heldBytes(job.record);
    const onDue = (): void => {
      this.#due.add(job);
      this.#changed.raise();
    };
    const timer = this.#platform.timers.schedule(this.#backoff.afterFailures(job.failures), onDue, { keepAlive: false });
    this.#entries.set(job, { bytes, timer });
    this.#bytes += bytes;
  }

  takeDue(): Job | undefined {
    for (const job of this.#due) {
      this.#remove(job);
      if (keepsLock(job)) return job;
      release(job);
    }
    return undefined;
  }

  /** Call it after each renewal. The next delivery takes over the retries of a job whose lock cannot be kept. */
  releaseUnlocked(): void {
    for (const job of this.#entries.keys()) {
      if (keepsLock(job)) continue;
      this.#remove(job);
      release(job);
    }
  }

  /** Gives all jobs back to the group, because the worker stops. */
  giveBack(): void {
    for (const job of this.#entries.keys()) {
      this.#remove(job);
      job.acquired.giveBack(job.record.offset);
    }
  }

  #remove(job: Job): void {
    const { bytes, timer } = this.#entries.get(job)!;
    timer.cancel();
    this.#bytes -= bytes;
    this.#entries.delete(job);
    this.#due.delete(job);
  }
}

function keepsLock({ acquired }: Job): boolean {
  return !acquired.isLost && acquired.isRenewable;
}

/** This counts as a delivery, or a job in a group without renewals would be retried for ever. */
function release({ acquired, record }: Job): void {
  acquired.acknowledge(record.offset, 'release');
}

/** A record is a view of its fetch response, so a job of a few bytes would keep megabytes in memory. */
function copyOf(record: ConsumerRecord): ConsumerRecord {
  const { topic, partition, offset, leaderEpoch, timestampType, deliveryCount } = record;
  const options = { baseOffset: offset, partitionLeaderEpoch: leaderEpoch, timestampType };
  const builder = new PlainBatchBuilder(options, new Uint8Array(BATCH_HEADER_BYTES));
  builder.append(0, record.key, record.value, record.headers);
  const batch = builder.build(false);
  // The builder takes only timestamps that a double can hold.
  for (const position of timestampPositions) new DataView(batch.buffer).setBigInt64(position, record.exactTimestamp);
  return new FetchedRecords(topic, partition, batch, offset, false, null, { deliver: () => deliveryCount! }).next()!;
}

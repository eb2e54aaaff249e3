/**
 * When a share consumer sends its acknowledgements and renews its locks. Only a read or a run does so, and no timer, so the records of an
 * application that hangs go to other consumers.
 */
import type { Clock } from '@millrace/platform';
import type { ShareFetcher } from './share-fetcher.js';
import type { WaitingJobs } from './waiting-jobs.js';

/** The longest wait inside `poll` and `run`. Each round shows that the consumer still polls. */
export const LONGEST_SLEEP_MS = 1_000;
/** While records are processed one by one, their acknowledgements are sent this often. */
const SEND_INTERVAL_MS = 1_000;
/** `run` renews all its locks after this part of a lock's duration. */
const RUN_RENEWS_AFTER_SHARE = 1 / 4;
/** `poll` and `for await` renew the locks of fetched records after this part, so a returned record has nearly all of its time left. */
const RENEW_AFTER_SHARE = 1 / 30;
/** After this part, they also wait for the response. Work that blocks the event loop for so long would otherwise hold the renewal back. */
const AWAIT_RENEWAL_AFTER_SHARE = 1 / 10;
/** A loop can have thousands of rewound records, so it renews those less often. */
const LOOP_RENEWS_KEPT_AFTER_SHARE = 1 / 10;

export class Upkeep {
  readonly #clock: Clock;
  readonly #fetcher: ShareFetcher;
  #lastSendMs = 0;
  #lastRenewalMs = 0;

  constructor(clock: Clock, fetcher: ShareFetcher) {
    this.#clock = clock;
    this.#fetcher = fetcher;
  }

  /** How long a read or a run may wait without missing a renewal. */
  get sleepMs(): number {
    return Math.min(LONGEST_SLEEP_MS, this.#lockMs * RUN_RENEWS_AFTER_SHARE);
  }

  /** Otherwise the acknowledgements go along with the next fetch. */
  sendSometimes(): void {
    const nowMs = this.#clock.monotonic();
    if (nowMs - this.#lastSendMs < SEND_INTERVAL_MS) return;
    this.#lastSendMs = nowMs;
    void this.#fetcher.send(true);
  }

  /** Renews all locks, also those of the records that wait for a slot or a retry. */
  renewSometimes(reader: 'run' | 'loop', waiting: WaitingJobs): void {
    const nowMs = this.#clock.monotonic();
    if (nowMs - this.#lastRenewalMs < this.#lockMs * (reader === 'run' ? RUN_RENEWS_AFTER_SHARE : LOOP_RENEWS_KEPT_AFTER_SHARE)) return;
    this.#lastRenewalMs = nowMs;
    void this.#fetcher.renewHeld().then(() => waiting.releaseUnlocked());
  }

  /** Renews the locks of the records that a loop has fetched and not returned. Returns true if the read should wait for the renewal. */
  renewUnread(): boolean {
    const nowMs = this.#clock.monotonic();
    const usedShare = Math.min(this.#fetcher.waitedMs, nowMs - this.#lastRenewalMs) / this.#lockMs;
    if (usedShare < RENEW_AFTER_SHARE) return false;
    this.#lastRenewalMs = nowMs;
    this.#fetcher.renewUnread();
    return usedShare >= AWAIT_RENEWAL_AFTER_SHARE;
  }

  get #lockMs(): number {
    return this.#fetcher.lockTimeoutMs ?? Infinity;
  }
}

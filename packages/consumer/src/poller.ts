/** The poll behind every way of reading: takes part in the group, commits when that is due, fetches, and waits for records. */
import type { Committer, NetworkClient } from '@millrace/network-client';
import { abortable, type ChangeSignal, type TimeSlice } from '@millrace/network-client';
import type { PollSettings } from './call-options.js';
import type { Commits } from './commits.js';
import type { PollMetrics } from './consumer-metrics.js';
import type { ConsumerSettings } from './consumer-options.js';
import { PolledRecords } from './consumer-record.js';
import type { Fetcher } from './fetcher.js';
import type { GroupMembership } from './group/group-membership.js';
import type { RebalanceTrace } from './group/rebalance-trace.js';
import type { WorkPermit } from './group/work-permit.js';
import type { HandedOut } from './handed-out.js';
import type { Positions } from './positions.js';
import type { SubscriptionState } from './subscription-state.js';

/** The longest wait inside `poll`. Each round tells the group that the consumer still polls. */
export const LONGEST_SLEEP_MS = 1_000;

/** The parts of a consumer that a poll drives. */
export interface PollParts {
  readonly client: NetworkClient;
  readonly settings: ConsumerSettings;
  readonly subscription: SubscriptionState;
  readonly changed: ChangeSignal;
  readonly commits: Commits;
  readonly fetcher: Fetcher;
  readonly positions: Positions;
  readonly handed: HandedOut;
  readonly polls: PollMetrics;
  readonly rebalanceTrace: RebalanceTrace;
  readonly slice: TimeSlice;
  readonly permit: WorkPermit;
  /** Null without a group, and while the partitions are chosen with `assign`. */
  membership(): GroupMembership | null;
  isClosing(): boolean;
  /** A lookup that can still move the positions. */
  lookup(): Promise<void> | null;
}

export class Poller {
  /** The member that the positions belong to; null before the consumer has joined its group. */
  lastMember: Committer | null = null;
  /** Called in each round of a poll. Returns false to put off the next fetch. */
  onRound: (() => boolean) | undefined;
  readonly #parts: PollParts;
  /** The poll under way. */
  #polling: { readonly signal: AbortSignal | undefined; readonly records: Promise<unknown> } | null = null;
  #stepping: Promise<void> | null = null;
  #isWoken = false;
  #lastPollMs = 0;

  constructor(parts: PollParts) {
    this.#parts = parts;
  }

  get isPolling(): boolean {
    return this.#polling !== null;
  }

  /** No poll is under way that can still return records. */
  get isFree(): boolean {
    return this.#polling === null || this.#polling.signal?.aborted === true;
  }

  /** `onRecords` is called in the same turn in which the positions move: a commit in between must not include the records. */
  async poll(settings: PollSettings, onRecords: (records: PolledRecords) => void): Promise<PolledRecords> {
    const { subscription, polls } = this.#parts;
    // An aborted poll returns nothing more, but may need a moment to end.
    while (this.#polling?.signal?.aborted === true) await this.#polling.records.catch(() => {});
    if (this.#polling !== null) throw new TypeError('poll: the previous poll has not ended; await it first');
    if (subscription.kind === 'none') throw new TypeError('poll: subscribe to topics or assign partitions first');
    polls.begin();
    // Set first, because a rebalance listener can be called before `#poll` returns.
    const polling = { signal: settings.signal, records: Promise.resolve(new PolledRecords()) };
    this.#polling = polling;
    try {
      return await (polling.records = this.#poll(settings, onRecords));
    } finally {
      this.#polling = null;
      polls.end();
      this.#isWoken = false;
    }
  }

  /** Polls for no records while some wait: however slowly they are processed, the member commits and takes part in rebalances. */
  async advance(wantsRecords: boolean, signal: AbortSignal | undefined): Promise<void> {
    const { settings, handed, client, slice, changed, permit } = this.#parts;
    const { maxPollRecords: maxRecords, maxPollIntervalMs } = settings;
    if (wantsRecords && !handed.hasAhead) {
      await this.poll({ timeoutMs: LONGEST_SLEEP_MS, maxRecords, signal }, (records) => handed.load(records));
      return;
    }
    const intervalMs = Math.min(LONGEST_SLEEP_MS, maxPollIntervalMs / 4);
    const dueInMs = (): number => this.#lastPollMs + intervalMs - client.platform.clock.monotonic();
    await (wantsRecords && permit.isHeld ? slice.next() : changed.wait(dueInMs(), signal));
    signal?.throwIfAborted();
    if ((dueInMs() < 1 || (handed.hasAhead && permit.isLost)) && !this.#parts.isClosing())
      await this.poll({ timeoutMs: 0, maxRecords: 0, signal }, () => {});
  }

  /** Changes the membership outside of a poll. It comes after the step under way, and the next poll waits for it. */
  betweenSteps(change: () => Promise<void>): Promise<void> {
    const changing: Promise<void> = Promise.resolve(this.#stepping)
      .catch(() => {}) // the poll that began the step was aborted, and the trace has the error
      .then(change)
      .finally(() => this.#endStep(changing));
    this.#stepping = changing;
    return changing;
  }

  wakeup(): void {
    this.#isWoken = true;
    this.#parts.changed.raise();
  }

  async #poll({ timeoutMs, maxRecords, signal }: PollSettings, onRecords: (records: PolledRecords) => void): Promise<PolledRecords> {
    const { client, slice, commits, subscription, positions, fetcher, changed, permit } = this.#parts;
    const { clock } = client.platform;
    const deadlineMs = clock.monotonic() + timeoutMs;
    const lookup = this.#parts.lookup();
    if (lookup !== null) await abortable(signal, lookup);
    // With a backlog, each poll returns without any I/O.
    if (slice.isOver) await slice.next();
    for (;;) {
      client.checkBootstrap();
      this.#lastPollMs = clock.monotonic();
      const membership = this.#parts.membership();
      if (membership !== null) await abortable(signal, this.#step(membership));
      if (commits.committer.generation >= 0) this.lastMember = commits.committer;
      // `close` commits the positions: they must not move any more.
      if (this.#parts.isClosing()) return new PolledRecords();
      signal?.throwIfAborted();
      commits.autoCommitIfDue();
      subscription.refresher.refreshIfNeeded();
      positions.find();
      permit.review();
      const records = fetcher.collect(permit.isHeld ? maxRecords : 0);
      if (records.length > 0) onRecords(records);
      if (this.onRound?.() !== false) fetcher.fetch();
      const leftMs = deadlineMs - clock.monotonic();
      if (records.length > 0 || leftMs <= 0 || this.#isWoken) return records;
      await changed.wait(Math.min(leftMs, LONGEST_SLEEP_MS), signal);
    }
  }

  /** An aborted poll leaves its step of a rebalance running, and the next poll waits for that. */
  #step(membership: GroupMembership): Promise<void> {
    if (this.#stepping !== null) return this.#stepping;
    const stepping: Promise<void> = membership
      .step()
      .catch((error: unknown) => {
        this.#parts.rebalanceTrace.fail(error);
        throw error;
      })
      .finally(() => this.#endStep(stepping));
    this.#stepping = stepping;
    return stepping;
  }

  #endStep(step: Promise<void>): void {
    if (this.#stepping === step) this.#stepping = null;
    this.#parts.handed.dropUnassigned();
  }
}

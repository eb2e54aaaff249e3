/** The problems that `health` reports for a consumer, besides those of every client. */
import { partitionText, type NetworkClient } from '@millrace/network-client';
import { abortable, type HealthProblem } from '@millrace/network-client';
import type { ConsumerCore } from './consumer-core.js';
import { startsAtEnd, type ConsumerSettings } from './consumer-options.js';
import { hasPendingPartitions } from './group/pending-partitions.js';
import type { ReadGuard } from './loop-errors.js';
import { RUN_HAS_ENDED } from './run/departure.js';

const OPEN_TRANSACTION_MS = 60_000;

export class ConsumerHealth {
  readonly #core: ConsumerCore;
  readonly #client: NetworkClient;
  readonly #settings: ConsumerSettings;
  readonly #guard: ReadGuard;
  /** The subscription for which the consumer has had all its positions. Later rebalances must not take a service out of its load balancer. */
  #startedWith: string | null = null;

  constructor(core: ConsumerCore, client: NetworkClient, settings: ConsumerSettings, guard: ReadGuard) {
    this.#core = core;
    this.#client = client;
    this.#settings = settings;
    this.#guard = guard;
  }

  /** @param late is aborted when the time for the check is over */
  async problems(late: AbortSignal): Promise<HealthProblem[]> {
    const { departure, membership, runs } = this.#core;
    if (departure.state !== 'reading') return [{ code: 'RUN_ENDED', text: RUN_HAS_ENDED }];
    const isOutside = this.#core.groupTopics() !== null && membership!.generation < 0;
    if (isOutside) return [{ code: 'NOT_IN_GROUP', text: `the consumer is not a member of group '${this.#settings.groupId}'` }];
    const unknown = startsAtEnd(this.#settings) ? await this.#unknownStart(late) : null;
    const starts: HealthProblem[] =
      unknown === null ? [] : [{ code: 'NO_POSITION', text: `${unknown}, so it could skip a record that is sent now` }];
    return [...starts, ...this.#guard.problems, ...runs.problems, ...this.#openTransactions()];
  }

  /** Null if a record that is sent now will be read. */
  async #unknownStart(late: AbortSignal): Promise<string | null> {
    const { assigned, subscription } = this.#core;
    const subscribed = JSON.stringify([subscription.kind, subscription.remotePattern, subscription.topics]);
    const hasStarted = subscription.kind !== 'partitions' && subscribed === this.#startedWith;
    if (!hasStarted && (await this.#awaitsPartitions(late))) return 'the consumer is waiting for its partitions';
    for (const state of assigned.withoutPosition) {
      // A topic that does not exist yet is read from its beginning.
      if (subscription.wasMissing(state.topic)) continue;
      if (!hasStarted || state.isStarting) return `the consumer has no position in ${partitionText(state)} yet`;
    }
    this.#startedWith = subscribed;
    return null;
  }

  async #awaitsPartitions(late: AbortSignal): Promise<boolean> {
    const { assigned, membership } = this.#core;
    const topics = this.#core.groupTopics();
    if (topics === null) return false;
    const { groupId, groupProtocol } = this.#settings;
    if (groupProtocol === 'classic' || !membership!.hasAssignment) return !membership!.hasAssignment;
    // With KIP-848, the first assignment can be empty, and only the coordinator knows whether another one follows.
    const member = { groupId: groupId!, memberId: membership!.memberId, isClassic: false, topics, assigned: new Set(assigned.keys()) };
    return abortable(late, hasPendingPartitions(this.#client.withSignal(late), member)).catch(() => true);
  }

  /** `lag` is 0 for such a partition, so nothing else shows that records are waiting. */
  #openTransactions(): HealthProblem[] {
    if (!this.#settings.readCommitted) return [];
    const nowMs = this.#client.platform.clock.monotonic();
    return [...this.#core.assigned.values()].flatMap((state) => {
      const waitedMs = nowMs - (state.unstableSinceMs ?? nowMs);
      // A partition that is not being fetched would not learn of the end of the transaction.
      if (waitedMs < OPEN_TRANSACTION_MS || state.isPaused || state.fetched !== null || state.position < state.lastStableOffset) return [];
      const wait = `has waited for ${Math.floor(waitedMs / 1000)} seconds behind an open transaction at offset ${state.lastStableOffset}`;
      return { code: 'OPEN_TRANSACTION', text: `${partitionText(state)} ${wait}` };
    });
  }
}

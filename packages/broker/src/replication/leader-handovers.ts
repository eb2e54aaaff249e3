/** Prepares the partitions of this broker for the elections that the controller announces, and for its own shutdown or fence. */
import type { Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import type { Tagged } from '@millrace/protocol/internal';
import { type Handover, handoverOf, handoverTag } from '../metadata/handover-tags.js';
import { HANDOVER_HOLD_MS, HANDOVER_SEAL_MS } from './handover-gate.js';
import type { Partitions } from './partitions.js';

const POLL_MS = 10;
/** Longer than the default session of a broker, so that a dead follower leaves the in-sync set in this time. */
const SHUTDOWN_LIMIT_MS = 10_000;
/** A broker that steps aside may not learn that a dead follower has left the in-sync set, so a longer wait would not help. */
const FENCE_LIMIT_MS = 5000;
/** Shorter than a seal, which must last until the controller has moved the leaderships. */
const RESPONSES_LIMIT_MS = 1000;

export class LeaderHandovers {
  readonly #platform: Platform;
  readonly #partitions: Partitions;
  readonly #holdMs: number;
  #requested: Handover | null = null;
  #readyTicket = 0;

  constructor(platform: Platform, partitions: Partitions, heartbeatIntervalMs: number) {
    this.#platform = platform;
    this.#partitions = partitions;
    this.#holdMs = HANDOVER_HOLD_MS + heartbeatIntervalMs;
  }

  /** Whether the controller waits for this broker. */
  get isAwaited(): boolean {
    return this.#requested !== null && this.#requested.ticket !== this.#readyTicket;
  }

  /** The field for the next heartbeat. */
  report(metadataOffset: number): Tagged {
    const ticket = this.#requested?.ticket ?? 0;
    this.#readyTicket = this.#prepare() && metadataOffset >= ticket ? ticket : 0;
    return handoverTag(this.#readyTicket);
  }

  onResponse(response: Tagged): void {
    this.#requested = handoverOf(response);
    this.#prepare();
  }

  /** Closes the gates of all partitions. Returns those whose followers still lack acknowledged records. */
  holdAll(holdMs: number = this.#holdMs): string[] {
    return [...this.#partitions.all()].filter((partition) => !partition.writes.prepareHandover(holdMs)).map(({ name }) => name);
  }

  prepareShutdown(): Promise<void> {
    return this.#prepareAll(Infinity, Infinity, SHUTDOWN_LIMIT_MS, 'stopping');
  }

  /** The gates open by themselves, unless `holdAll` keeps them closed. */
  prepareFence(): Promise<void> {
    return this.#prepareAll(this.#holdMs, HANDOVER_SEAL_MS, FENCE_LIMIT_MS, 'stepping aside');
  }

  async #prepareAll(holdMs: number, sealMs: number, limitMs: number, step: string): Promise<void> {
    const { clock, timers, logger } = this.#platform;
    const endMs = clock.monotonic() + limitMs;
    for (let late = this.holdAll(holdMs); late.length > 0; late = this.holdAll(holdMs)) {
      if (clock.monotonic() >= endMs)
        return logger.warn(`the followers did not catch up within ${limitMs} ms; ${step} anyway, which can lose records with acks=1`, {
          partitions: late.length,
          first: late[0],
        });
      await sleep(timers, POLL_MS);
    }
    const sealAll = (): boolean => [...this.#partitions.all()].filter((partition) => !partition.writes.sealHandover(sealMs)).length === 0;
    const sealEndMs = clock.monotonic() + RESPONSES_LIMIT_MS;
    while (!sealAll() && clock.monotonic() < sealEndMs) await sleep(timers, POLL_MS);
  }

  #prepare(): boolean {
    const isFinal = this.#requested?.isFinal === true;
    const late = this.#requested?.leaderships.filter(({ topicId, partition: index, leaderEpoch }) => {
      const partition = this.#partitions.get(topicId, index);
      if (partition === undefined || partition.isOffline || partition.leaderEpoch > leaderEpoch) return false;
      if (partition.leaderEpoch < leaderEpoch || !partition.writes.prepareHandover(this.#holdMs)) return true;
      return isFinal && !partition.writes.sealHandover(HANDOVER_SEAL_MS);
    });
    return late?.length === 0;
  }
}

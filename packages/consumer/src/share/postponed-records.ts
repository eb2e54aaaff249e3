/**
 * Failed records that wait for the end of an outage. The broker counts each attempt as a delivery and discards a record after a few, so
 * `run` keeps their locks for minutes. They have no slot meanwhile, or one bad record would stop a worker for that long.
 */
import type { Clock } from '@millrace/platform';
import type { AcquiredRecords } from './acquired-records.js';
import { WINDOW, type OpenRecord } from './blocked-partition.js';
import type { Delivery } from './share-fetcher.js';

/** By the number of deliveries that are left. There are two long waits, because a restart of the worker ends one of them. */
const waitsMs: Readonly<Record<number, number>> = { 3: 10_000, 2: 300_000, 1: 300_000 };
const MAX_LEAD = WINDOW / 2;
const LOOKUP_INTERVAL_MS = 5_000;
/** This many new records that fail in a row suggest an outage. */
const OUTAGE_FAILURES = 3;
/** How many records of a full window are taken for bad ones, by whether the worker's new records succeed. */
const MAX_OPEN_IF_HEALTHY = WINDOW / 10;
const MAX_OPEN_IN_DOUBT = 10;

interface Postponed {
  readonly acquired: AcquiredRecords;
  readonly offset: number;
  readonly failedMs: number;
  readonly deliveriesLeft: number;
  nextLookupMs: number;
  isBlocking: boolean;
}

export function longestWaitMs(deliveriesLeft: number): number {
  return waitsMs[deliveriesLeft] ?? 0;
}

export class PostponedRecords {
  readonly #clock: Clock;
  readonly #blocksPartition: (record: OpenRecord) => Promise<boolean>;
  /** Each has spent its backoff in a slot, which limits their number. They hold no keys or values. */
  readonly #records = new Set<Postponed>();
  /** For each partition, the offset of the new record that has ended last, if that one has succeeded. */
  readonly #succeeded = new Map<string, number>();
  #lastSuccessBeganMs = -Infinity;
  /** The new records that have failed since the last success. A worker without any success may have started in an outage. */
  #failuresInRow = Infinity;

  constructor(clock: Clock, blocksPartition: (record: OpenRecord) => Promise<boolean>) {
    this.#clock = clock;
    this.#blocksPartition = blocksPartition;
  }

  add({ acquired, record }: Delivery, failedMs: number, deliveriesLeft: number): void {
    this.#records.add({ acquired, offset: record.offset, failedMs, deliveriesLeft, nextLookupMs: failedMs, isBlocking: false });
  }

  onSuccess({ record, acquired }: Delivery, beganMs: number): void {
    this.#lastSuccessBeganMs = Math.max(this.#lastSuccessBeganMs, beganMs);
    this.#failuresInRow = 0;
    if (record.deliveryCount === 1) this.#succeeded.set(acquired.key, record.offset);
  }

  onFailure({ record, acquired }: Delivery): void {
    if (record.deliveryCount !== 1) return;
    this.#succeeded.delete(acquired.key);
    this.#failuresInRow++;
  }

  releaseDue(): void {
    for (const postponed of this.#records) if (this.#isDue(postponed)) this.#release(postponed);
    for (const postponed of this.#oldest()) if (this.#clock.monotonic() >= postponed.nextLookupMs) void this.#lookUp(postponed);
  }

  releaseAll(): void {
    for (const postponed of this.#records) this.#release(postponed);
  }

  /** Only the oldest record of each partition can block it. */
  #oldest(): Iterable<Postponed> {
    const oldest = new Map<string, Postponed>();
    for (const postponed of this.#records) {
      const { key } = postponed.acquired;
      if (postponed.offset < (oldest.get(key)?.offset ?? Infinity)) oldest.set(key, postponed);
    }
    return oldest.values();
  }

  /** If other workers have taken all later records, this one sees no success that would end the wait. */
  async #lookUp(postponed: Postponed): Promise<void> {
    const { topic, partition } = postponed.acquired;
    const maxOpen = this.#failuresInRow < OUTAGE_FAILURES ? MAX_OPEN_IF_HEALTHY : MAX_OPEN_IN_DOUBT;
    postponed.nextLookupMs = Infinity;
    postponed.isBlocking = await this.#blocksPartition({ topic, partition, offset: postponed.offset, maxOpen });
    postponed.nextLookupMs = this.#clock.monotonic() + LOOKUP_INTERVAL_MS;
  }

  #isDue({ acquired, offset, failedMs, deliveriesLeft, isBlocking }: Postponed): boolean {
    if (isBlocking || acquired.isLost || !acquired.isRenewable) return true;
    // This is no outage, and the record would soon block its partition.
    if ((this.#succeeded.get(acquired.key) ?? 0) - offset >= MAX_LEAD) return true;
    // The outage may be over. The last delivery is not risked on that, because some records may not need the service that is down.
    if (deliveriesLeft > 1 && this.#lastSuccessBeganMs > failedMs) return true;
    return this.#clock.monotonic() - failedMs >= longestWaitMs(deliveriesLeft);
  }

  #release(postponed: Postponed): void {
    this.#records.delete(postponed);
    postponed.acquired.acknowledge(postponed.offset, 'release');
  }
}

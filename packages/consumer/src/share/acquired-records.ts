/**
 * The records of one partition that the broker has locked for this consumer. A byte for each offset says what has become of it: its
 * acknowledgement as the protocol writes it, or one of the negative states below.
 */
import { partitionKey } from '@millrace/network-client';
import type { AcknowledgementDetails, HandlerFailure, OffsetRange } from '@millrace/protocol/internal';
import type { Deliveries } from '../fetched-records.js';

export const acknowledgeTypes = { accept: 1, release: 2, reject: 3, renew: 4 } as const;
export type AcknowledgeType = keyof typeof acknowledgeTypes;

/** An offset without a record, for example of a transaction marker. */
const GAP = 0;
/** Received and not returned by `poll` yet. */
const UNREAD = -1;
/** Returned by `poll`: the application must acknowledge it. */
const DELIVERED = -2;
/** The lock is being extended. */
const RENEWING = -3;
/** The lock was extended, or the record is kept for a later read: `poll` returns the record again. */
const RENEWED = -4;
/** The acknowledgement is sent. */
const DONE = -5;

/** Offsets that were acknowledged in the same way, or one type for each of them. */
export interface AcknowledgementBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly acknowledgeTypes: number[];
}

interface Range {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryCount: number;
  readonly states: Int8Array;
}

export class AcquiredRecords implements Deliveries {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** The `partitionKey` with the topic ID. */
  readonly key: string;
  readonly #ranges: readonly Range[];
  /** The range that `deliver` has reached, and the next offset in it. */
  #at = 0;
  #next: number;
  /** The number of records that the application must acknowledge before the next poll. */
  unacknowledged = 0;
  /** The broker has given the locks to others: its share session has ended. */
  isLost = false;
  /** False after the broker has refused to extend the locks. */
  isRenewable = true;
  /** When the locks have expired at the latest, on the monotonic clock. */
  lockedUntilMs: number = Infinity;
  /** Some acknowledgements wait to be sent, … */
  hasNews = false;
  /** … and among them are renewals. */
  hasRenewals = false;
  /** Every acknowledgement is sent. */
  isDone = false;
  readonly #onNews: (acquired: AcquiredRecords) => void;
  readonly #uncounted: OffsetRange[] = [];
  readonly #failures: HandlerFailure[] = [];

  /** @param onNews is called when the first acknowledgement after `take` waits to be sent */
  constructor(
    topic: string,
    topicId: string,
    partition: number,
    acquired: readonly { firstOffset: number; lastOffset: number; deliveryCount: number }[],
    onNews: (acquired: AcquiredRecords) => void = () => {},
  ) {
    this.#onNews = onNews;
    this.topic = topic;
    this.topicId = topicId;
    this.partition = partition;
    this.key = partitionKey(topicId, partition);
    this.#ranges = acquired.map(({ firstOffset, lastOffset, deliveryCount }) => ({
      firstOffset,
      lastOffset,
      deliveryCount,
      states: new Int8Array(lastOffset - firstOffset + 1).fill(UNREAD),
    }));
    this.#next = this.firstOffset;
  }

  get firstOffset(): number {
    return this.#ranges[0]?.firstOffset ?? 0;
  }

  /** The number of offsets that the broker has locked. */
  get offsetCount(): number {
    return this.#ranges.reduce((sum, { states }) => sum + states.length, 0);
  }

  /** The first offset that is not acknowledged, or Infinity. */
  get firstHeldOffset(): number {
    for (const { firstOffset, states } of this.#ranges) {
      const index = states.findIndex(isHeld);
      if (index >= 0) return firstOffset + index;
    }
    return Infinity;
  }

  /** The highest delivery count of the records that were not returned yet. */
  get unreadDeliveryCount(): number {
    return this.#ranges.reduce((most, range) => (range.lastOffset < this.#next ? most : Math.max(most, range.deliveryCount)), 0);
  }

  /** Call for each record, in order. Offsets that were left out have no record. */
  deliver(offset: number): number {
    this.skipTo(offset, GAP);
    const range = this.#ranges[this.#at];
    if (range === undefined || offset < range.firstOffset) return 0;
    range.states[offset - range.firstOffset] = DELIVERED;
    this.#next = offset + 1;
    this.unacknowledged++;
    return range.deliveryCount;
  }

  /** Acknowledges the unread offsets before this one. Infinity: all that are left. A release is that of `giveBack`. */
  skipTo(offset: number, type: number): void {
    for (let range = this.#ranges[this.#at]; range !== undefined; range = this.#ranges[this.#at]) {
      const from = Math.max(this.#next, range.firstOffset);
      const to = Math.min(offset, range.lastOffset + 1);
      if (to > from) {
        range.states.fill(type, from - range.firstOffset, to - range.firstOffset);
        if (type === acknowledgeTypes.release) this.#uncounted.push({ firstOffset: from, lastOffset: to - 1 });
        this.#noteNews();
      }
      if (offset <= range.lastOffset) break;
      this.#at++;
    }
    this.#next = Math.max(this.#next, offset);
  }

  /** Returns false if the consumer does not hold the record. A later acknowledgement replaces an earlier one that is not sent yet. */
  acknowledge(offset: number, type: AcknowledgeType): boolean {
    const range = this.#rangeOf(offset);
    const state = range?.states[offset - range.firstOffset] ?? DONE;
    if (state === UNREAD || state === DONE || state === GAP) return false;
    if (state === DELIVERED) this.unacknowledged--;
    range!.states[offset - range!.firstOffset] = acknowledgeTypes[type];
    this.#noteNews();
    this.hasRenewals ||= type === 'renew';
    return true;
  }

  /** Releases a record that is not to blame. On a Millrace broker, that uses up no delivery. */
  giveBack(offset: number): void {
    if (this.acknowledge(offset, 'release')) this.#uncounted.push({ firstOffset: offset, lastOffset: offset });
  }

  /** Has the error sent with the next acknowledgements. A Millrace broker adds it to the dead letter. */
  explain(failure: HandlerFailure): void {
    this.#failures.push(failure);
  }

  /** Whether `poll` has returned the record, and it is not acknowledged. */
  isOpen(offset: number): boolean {
    const range = this.#rangeOf(offset);
    return range?.states[offset - range.firstOffset] === DELIVERED;
  }

  /** Keeps a returned record for `takeRenewed`. Returns false if its acknowledgement is sent already. */
  putBack(offset: number): boolean {
    const range = this.#rangeOf(offset)!;
    const state = range.states[offset - range.firstOffset]!;
    if (state !== DELIVERED && state <= GAP) return false;
    if (state === DELIVERED) this.unacknowledged--;
    range.states[offset - range.firstOffset] = RENEWED;
    return true;
  }

  /** Turns an acceptance that is not sent yet into a release. */
  revokeAccept(offset: number): void {
    const range = this.#rangeOf(offset);
    if (range?.states[offset - range.firstOffset] === acknowledgeTypes.accept) this.acknowledge(offset, 'release');
  }

  /** Acknowledges all records that `poll` has returned and that are not acknowledged. */
  acknowledgeAll(type: AcknowledgeType): void {
    if (this.unacknowledged === 0) return;
    for (const { states } of this.#ranges)
      for (let index = 0; index < states.length; index++) if (states[index] === DELIVERED) states[index] = acknowledgeTypes[type];
    this.unacknowledged = 0;
    this.#noteNews();
  }

  /** Releases all records that `poll` has returned, unless their acceptance is sent already. */
  releaseUnsent(): void {
    this.acknowledgeAll('release');
    for (const { states } of this.#ranges)
      for (let index = 0; index < states.length; index++)
        if (states[index] === acknowledgeTypes.accept) states[index] = acknowledgeTypes.release;
  }

  /** Whether a success waits to be sent. */
  get hasAccepts(): boolean {
    return this.#ranges.some(({ states }) => states.includes(acknowledgeTypes.accept));
  }

  /** As `take`, but only the successes. */
  takeAccepts(): AcknowledgementBatch[] {
    const batches: AcknowledgementBatch[] = [];
    for (const { firstOffset, states } of this.#ranges) {
      for (const [index, state] of states.entries()) {
        if (state !== acknowledgeTypes.accept) continue;
        states[index] = DONE;
        batches.push({ firstOffset: firstOffset + index, lastOffset: firstOffset + index, acknowledgeTypes: [state] });
      }
    }
    return batches;
  }

  /** What belongs to the acknowledgements of `take`. */
  takeDetails(): AcknowledgementDetails {
    return { uncounted: this.#uncounted.splice(0), failures: this.#failures.splice(0) };
  }

  /** The acknowledgements to send now. Call `onRenewed` after the response if `hasRenewals` is true before. */
  take(): AcknowledgementBatch[] {
    const batches: AcknowledgementBatch[] = [];
    let isDone = !this.hasRenewals;
    for (const { firstOffset, states } of this.#ranges) {
      for (let index = 0; index < states.length;) {
        if (states[index]! < GAP) {
          isDone &&= states[index] === DONE;
          index++;
          continue;
        }
        const start = index;
        while (index < states.length && states[index]! >= GAP) index++;
        const types = Array.from(states.subarray(start, index));
        batches.push({
          firstOffset: firstOffset + start,
          lastOffset: firstOffset + index - 1,
          acknowledgeTypes: types.every((type) => type === types[0]) ? types.slice(0, 1) : types,
        });
        for (let each = start; each < index; each++) {
          const isRenewal = states[each] === acknowledgeTypes.renew;
          states[each] = isRenewal ? RENEWING : DONE;
        }
      }
    }
    this.hasNews = false;
    this.hasRenewals = false;
    this.isDone = isDone;
    return batches;
  }

  /** The batches that extend the locks of all records held, without changing their states. */
  renewals(): AcknowledgementBatch[] {
    const batches: AcknowledgementBatch[] = [];
    for (const { firstOffset, states } of this.#ranges) {
      for (let index = 0; index < states.length; index++) {
        const start = index;
        while (index < states.length && isHeld(states[index]!)) index++;
        if (index > start)
          batches.push({
            firstOffset: firstOffset + start,
            lastOffset: firstOffset + index - 1,
            acknowledgeTypes: [acknowledgeTypes.renew],
          });
      }
    }
    return batches;
  }

  /** The response to renewals has come. */
  onRenewed(isExtended: boolean): void {
    for (const { states } of this.#ranges)
      for (let index = 0; index < states.length; index++) if (states[index] === RENEWING) states[index] = isExtended ? RENEWED : DONE;
  }

  /** True if the record was renewed: it is delivered again. */
  takeRenewed(offset: number): boolean {
    const range = this.#rangeOf(offset);
    if (range?.states[offset - range.firstOffset] !== RENEWED) return false;
    range.states[offset - range.firstOffset] = DELIVERED;
    this.unacknowledged++;
    return true;
  }

  #noteNews(): void {
    if (this.hasNews) return;
    this.hasNews = true;
    this.#onNews(this);
  }

  #rangeOf(offset: number): Range | undefined {
    return this.#ranges.find(({ firstOffset, lastOffset }) => offset >= firstOffset && offset <= lastOffset);
  }
}

function isHeld(state: number): boolean {
  return state <= UNREAD && state !== DONE;
}

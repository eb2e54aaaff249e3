import type { StateBatch } from '../share-state/state-batches.js';

/** Kafka's numbers, also in the log. ARCHIVING: the records are written to the dead-letter topic, and then archived. */
export const RecordState = { AVAILABLE: 0, ACQUIRED: 1, ACKNOWLEDGED: 2, ARCHIVING: 3, ARCHIVED: 4 } as const;
export type RecordState = (typeof RecordState)[keyof typeof RecordState];

/** A change of states that takes effect when the share coordinator has written it. */
export interface StateChange {
  readonly startOffset: number;
  /** How many records after the start offset are acknowledged or archived. */
  readonly deliveryCompleteCount: number;
  /** The records whose state changes. */
  readonly changed: readonly StateBatch[];
  /** What to write: the changed records, and finished ones that the stored state lacks or has as several ranges. */
  readonly stateBatches: readonly StateBatch[];
}

/** Records that were delivered together for the first time. */
export interface DeliveredBatch {
  readonly size: number;
}

/** Neighbouring records with the same state. */
export interface InFlightRange {
  firstOffset: number;
  /** Inclusive. */
  lastOffset: number;
  /** Only `InFlightRanges.set` may change it, or `next`. */
  state: RecordState;
  deliveryCount: number;
  /** The member that has acquired the records, otherwise null. */
  memberId: string | null;
  lockedUntilMs: number;
  /** Whether the last acknowledgement rejected the records. It is not stored, so after a restart it is false. */
  isRejected: boolean;
  readonly batch: DeliveredBatch;
  /** The state that the records get when `change` is written. Until then nobody else can acquire or acknowledge them. */
  next: { readonly state: RecordState; readonly change: StateChange } | null;
}

export function isTerminal(state: RecordState): boolean {
  return state === RecordState.ACKNOWLEDGED || state === RecordState.ARCHIVED;
}

/**
 * The records between the start offset of a share partition and the first one that was never delivered, as ranges in order, without gaps.
 * Finished neighbours are always one range, which is never split, so the number of ranges depends only on the unfinished records.
 * There can be tens of thousands, so whatever each request needs is counted here, and not searched.
 */
export class InFlightRanges {
  readonly #ranges: InFlightRange[] = [];
  /** The number of records in each state. */
  readonly #counts = [0, 0, 0, 0, 0];
  /** For each state, an offset before which no record has it. */
  readonly #searchFrom = [0, 0, 0, 0, 0];
  /** Finished ranges that the stored state does not have as one range. */
  readonly #unwritten = new Set<InFlightRange>();
  #finishedRanges = 0;
  #completeCount = 0;

  all(): readonly InFlightRange[] {
    return this.#ranges;
  }

  count(state: RecordState): number {
    return this.#counts[state]!;
  }

  get unfinishedCount(): number {
    return this.count(RecordState.AVAILABLE) + this.count(RecordState.ACQUIRED) + this.count(RecordState.ARCHIVING);
  }

  /** The number of records that are finished, or will be when their change is written. */
  get completeCount(): number {
    return this.#completeCount;
  }

  /** The number of ranges if each unfinished record became a range of its own. No acknowledgement raises it. */
  get mostRanges(): number {
    return this.unfinishedCount + this.#finishedRanges;
  }

  /** Returns up to `limit` ranges with this state that no change is being written for, and that have had fewer than `deliveries`. */
  settled(state: RecordState, limit: number, deliveries: number = Infinity): InFlightRange[] {
    const found: InFlightRange[] = [];
    let seen = 0;
    for (let index = this.#indexOf(this.#searchFrom[state]!); seen < this.count(state) && found.length < limit; index++) {
      const range = this.#ranges[index]!;
      if (range.state !== state) continue;
      if (seen === 0) this.#searchFrom[state] = range.firstOffset;
      seen += sizeOf(range);
      if (range.next === null && range.deliveryCount < deliveries) found.push(range);
    }
    return found;
  }

  append(range: InFlightRange): void {
    this.#ranges.push(range);
    this.#tally(range, 1);
  }

  set(range: InFlightRange, state: RecordState, next: InFlightRange['next']): void {
    this.#tally(range, -1);
    range.state = state;
    range.next = next;
    this.#tally(range, 1);
  }

  /** Returns the unfinished ranges from `from` to `to` inclusive, and splits those that reach beyond. */
  cut(from: number, to: number): InFlightRange[] {
    this.#splitBefore(from);
    this.#splitBefore(to + 1);
    return this.overlapping(from, to).filter(({ state }) => !isTerminal(state));
  }

  /** Returns the ranges that have records from `from` to `to` inclusive. */
  overlapping(from: number, to: number): InFlightRange[] {
    return this.#ranges.slice(this.#indexOf(from), this.#indexOf(to + 1, true));
  }

  /** Removes the records before this offset, and the finished ones that follow them. */
  removeBefore(offset: number): void {
    this.#splitBefore(offset);
    let end = this.#indexOf(offset);
    while (end < this.#ranges.length && isTerminal(this.#ranges[end]!.state)) end++;
    for (const range of this.#ranges.splice(0, end)) {
      this.#tally(range, -1);
      this.#unwritten.delete(range);
    }
  }

  /** Joins neighbours that no longer differ, so that records that were acknowledged one by one do not stay as many ranges. */
  join(from: number, to: number): void {
    const start = Math.max(0, this.#indexOf(from) - 1);
    const end = Math.min(this.#ranges.length, this.#indexOf(to + 1, true) + 1);
    let kept = start;
    for (let index = start + 1; index < end; index++) {
      const range = this.#ranges[index]!;
      if (canJoin(this.#ranges[kept]!, range)) this.#extend(this.#ranges[kept]!, range);
      else this.#ranges[++kept] = range;
    }
    if (kept + 1 < end) this.#ranges.splice(kept + 1, end - kept - 1);
  }

  /** The next write must include the finished ranges that have records from `from` to `to`. */
  markUnwritten(from: number, to: number): void {
    for (const range of this.overlapping(from, to)) if (isTerminal(range.state)) this.#unwritten.add(range);
  }

  takeUnwritten(): InFlightRange[] {
    const ranges = [...this.#unwritten];
    this.#unwritten.clear();
    return ranges;
  }

  /** A share coordinator keeps the higher delivery count, and then the higher state, so the joined range replaces its parts there too. */
  #extend(range: InFlightRange, next: InFlightRange): void {
    const isUnwritten = this.#unwritten.delete(next);
    if (isUnwritten || range.state !== next.state || range.deliveryCount !== next.deliveryCount) this.#unwritten.add(range);
    this.#tally(range, -1);
    this.#tally(next, -1);
    range.lastOffset = next.lastOffset;
    range.deliveryCount = Math.max(range.deliveryCount, next.deliveryCount);
    if (next.state > range.state) range.state = next.state;
    this.#tally(range, 1);
  }

  #tally(range: InFlightRange, sign: 1 | -1): void {
    const { firstOffset, state, next } = range;
    this.#counts[state]! += sign * sizeOf(range);
    if (isTerminal(state)) this.#finishedRanges += sign;
    if (isTerminal(next?.state ?? state)) this.#completeCount += sign * sizeOf(range);
    if (sign === 1) this.#searchFrom[state] = Math.min(this.#searchFrom[state]!, firstOffset);
  }

  #splitBefore(offset: number): void {
    const index = this.#indexOf(offset);
    const range = this.#ranges[index];
    if (range === undefined || range.firstOffset >= offset || isTerminal(range.state)) return;
    this.#ranges.splice(index + 1, 0, { ...range, firstOffset: offset });
    range.lastOffset = offset - 1;
  }

  /** Returns the index of the first range that ends at `offset` or later; with `begins`, of the first that begins there or later. */
  #indexOf(offset: number, begins = false): number {
    let low = 0;
    let high = this.#ranges.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const { firstOffset, lastOffset } = this.#ranges[middle]!;
      if ((begins ? firstOffset : lastOffset) < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function sizeOf({ firstOffset, lastOffset }: InFlightRange): number {
  return lastOffset - firstOffset + 1;
}

function canJoin(one: InFlightRange, next: InFlightRange): boolean {
  if (isTerminal(one.state)) return isTerminal(next.state);
  if (one.state !== next.state || one.next !== null || next.next !== null) return false;
  return one.state === RecordState.AVAILABLE && one.deliveryCount === next.deliveryCount && one.batch === next.batch;
}

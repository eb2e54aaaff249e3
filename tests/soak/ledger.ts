/**
 * Checks a flow of records in bounded memory. A flow has lanes, such as partitions, and its writer numbers the records of each lane
 * from 0 on. So a reader only has to remember the number that comes next.
 */

/** The number of the records in transactions that are aborted on purpose. */
export const ABORTED = -1;
/** A reader without order remembers this many records after a missing one, and then gives it up. */
export const MAX_AHEAD = 100_000;

export type Guarantee = 'exactly once' | 'at least once' | 'at least once, in any order';

export interface Arrival {
  readonly lane: number;
  readonly number: number;
  /** After a rebalance a group reads offsets again. Only the same number at a new offset is a duplicate. */
  readonly offset?: number;
  /** The writer sent it again after a commit with an unknown outcome. */
  readonly mayRepeat?: boolean;
}

/** The writer's side: how many records of each lane were sent and acknowledged. */
export class Flow {
  readonly sent: number[];
  readonly acknowledged: number[];

  constructor(lanes: number) {
    this.sent = Array.from({ length: lanes }, () => 0);
    this.acknowledged = [...this.sent];
  }

  /** Returns the numbers of the next records of a lane. */
  take(lane: number, count: number): number[] {
    return Array.from({ length: count }, () => this.sent[lane]!++);
  }

  /** All that was taken for the lane is acknowledged. */
  acknowledge(lane: number): void {
    this.acknowledged[lane] = this.sent[lane]!;
  }
}

/** One reader's side. */
export class Ledger {
  readonly name: string;
  readonly guarantee: Guarantee;
  /** Without the repeated ones. */
  read = 0;
  /** Repetitions that the guarantee allows. */
  repeated = 0;
  readonly #flow: Flow;
  readonly #fail: (problem: string) => void;
  readonly #lanes: { next: number; lastOffset: number; readonly ahead: Set<number> }[];

  constructor(name: string, guarantee: Guarantee, flow: Flow, fail: (problem: string) => void) {
    this.name = name;
    this.guarantee = guarantee;
    this.#flow = flow;
    this.#fail = (problem) => fail(`${name}: ${problem}`);
    this.#lanes = flow.sent.map(() => ({ next: 0, lastOffset: -1, ahead: new Set() }));
  }

  get acknowledged(): number {
    return this.#flow.acknowledged.reduce((sum, count) => sum + count, 0);
  }

  /** The acknowledged records from the first unread one of each lane on. */
  get lag(): number {
    return this.#lanes.reduce((sum, { next }, lane) => sum + Math.max(0, this.#flow.acknowledged[lane]! - next), 0);
  }

  note({ lane, number, offset, mayRepeat = false }: Arrival): void {
    const state = this.#lanes[lane];
    const record = `record ${number} of lane ${lane}${offset === undefined ? '' : ` at offset ${offset}`}`;
    if (number === ABORTED) return this.#fail(`${record} belongs to an aborted transaction`);
    if (state === undefined || !(number >= 0 && number < this.#flow.sent[lane]!)) return this.#fail(`${record} was never sent`);
    if (this.guarantee === 'at least once, in any order') return this.#noteUnordered(lane, number);

    const isReadAgain = offset !== undefined && offset <= state.lastOffset;
    state.lastOffset = Math.max(state.lastOffset, offset ?? -1);
    if (number < state.next) {
      if (isReadAgain || mayRepeat || this.guarantee === 'at least once') this.repeated++;
      else this.#fail(`${record} is doubled or late: expected record ${state.next}`);
      return;
    }
    if (number > state.next) this.#fail(`${record} follows lost or late records: expected record ${state.next}`);
    else if (isReadAgain) this.#fail(`${record} has replaced another record`);
    state.next = number + 1;
    this.read++;
  }

  #noteUnordered(lane: number, number: number): void {
    const state = this.#lanes[lane]!;
    if (number < state.next || state.ahead.has(number)) return void this.repeated++;
    this.read++;
    state.ahead.add(number);
    if (state.ahead.size > MAX_AHEAD) {
      this.#fail(`record ${state.next} of lane ${lane} is lost: ${MAX_AHEAD} later ones have arrived`);
      while (!state.ahead.has(state.next)) state.next++;
    }
    while (state.ahead.delete(state.next)) state.next++;
  }

  /** Call it when the reader has had enough time for the last record. */
  finish(): void {
    for (const [lane, { next }] of this.#lanes.entries()) {
      const acknowledged = this.#flow.acknowledged[lane]!;
      if (next < acknowledged) this.#fail(`record ${next} of lane ${lane} never arrived, but ${acknowledged} were acknowledged`);
    }
  }
}

/** Compares the last value of each key in a compacted topic with what was written. Null and a missing key both mean deleted. */
export function tableDifferences(written: ReadonlyMap<string, string | null>, found: ReadonlyMap<string, string | null>): string[] {
  return [...new Set([...written.keys(), ...found.keys()])].flatMap((key) => {
    const [expected, actual] = [written.get(key) ?? null, found.get(key) ?? null];
    return expected === actual ? [] : [`key ${key} has the value ${actual}: expected ${expected}`];
  });
}

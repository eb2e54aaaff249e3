/**
 * The records of one `poll` until the application has settled them, for consumers and share consumers alike. A record is finished only when
 * the application says so. The position of a loop can only limit that: "all records of this poll" leaves out those that it has not reached.
 */
import { valueText } from '@millrace/config/options';
import { ConsumerRecords, NO_LOOP, type ConsumerRecord, type LoopPosition, type RecordList } from './consumer-record.js';

export interface PollRules {
  /** Whether the application must settle all records before it reads on. Otherwise it must settle only the one at which a loop has ended. */
  readonly isStrict: boolean;
  /** Leaves out the records that are settled in another way, such as by `rewind`, or that the consumer has lost. */
  held(records: readonly ConsumerRecord[]): ConsumerRecord[];
}

/** A record that must be settled before the application reads on. */
export interface Unsettled {
  readonly record: ConsumerRecord;
  /** Whether it is the last record of a loop, or the first of the unsettled records of a poll. */
  readonly of: 'loop' | 'poll';
}

export class OpenPoll {
  /** What `poll` returns. */
  readonly result: ConsumerRecords;
  readonly #source: RecordList;
  readonly #rules: PollRules;
  readonly #loop: LoopPosition = { requested: NO_LOOP, hasEnded: false };
  /** It is kept, because a loop may commit after each of its records. */
  #list: readonly ConsumerRecord[] | null = null;
  /** All records before this index are finished. */
  #finished = 0;
  /** The records that were finished one by one. An offset must not stand for earlier ones, because calls that run concurrently end in any order. */
  #named: Set<string> | null = null;

  constructor(source: RecordList, rules: PollRules) {
    this.#source = source;
    this.#rules = rules;
    this.result = new ConsumerRecords(source, this.#loop);
  }

  get isStrict(): boolean {
    return this.#rules.isStrict;
  }

  /** A loop has ended early, by `break`, `return` or an error. */
  get hasEndedEarly(): boolean {
    return this.#loop.hasEnded;
  }

  get isInLoop(): boolean {
    const { requested, hasEnded } = this.#loop;
    return requested !== NO_LOOP && requested <= this.#source.length && !hasEnded;
  }

  /** Finishes the records that the application has received. */
  finishReached(): void {
    this.#finished = Math.max(this.#finished, this.reached);
  }

  /** Finishes the records before the one that the loop has. */
  finishPassed(): void {
    this.#finished = Math.max(this.#finished, this.#loop.requested - 1);
  }

  /** The result of an earlier poll counts for nothing: its records may have been rewound, and be among these. */
  finish(records: ConsumerRecords | readonly ConsumerRecord[]): void {
    if (records === this.result) return this.finishReached();
    if (records instanceof ConsumerRecords) return;
    this.#named ??= new Set();
    for (const record of records) this.#named.add(nameOf(record));
  }

  /** The records that are neither finished nor settled in another way. */
  open(): ConsumerRecord[] {
    return this.#openBetween(0, this.#source.length);
  }

  /** The open records that a loop has not reached. */
  unreached(): ConsumerRecord[] {
    return this.#openBetween(this.reached, this.#source.length);
  }

  unsettled(): Unsettled | undefined {
    if (!this.isStrict && !this.hasEndedEarly) return undefined;
    const [record] = this.#openBetween(this.isStrict ? 0 : this.reached - 1, this.reached);
    return record === undefined ? undefined : { record, of: this.isStrict ? 'poll' : 'loop' };
  }

  /** The number of records that the application has received. */
  get reached(): number {
    const { requested } = this.#loop;
    return requested === NO_LOOP ? this.#source.length : Math.min(requested, this.#source.length);
  }

  #openBetween(from: number, to: number): ConsumerRecord[] {
    const start = Math.max(from, this.#finished);
    if (start >= to) return [];
    this.#list ??= [...this.#source];
    const named = this.#named;
    const records = this.#list.slice(start, to);
    return this.#rules.held(named === null ? records : records.filter((record) => !named.has(nameOf(record))));
  }
}

/** The argument of `processed`. The result of a poll is not iterated, because that would replace the position of its loop. @throws TypeError */
export function checkedRecords(records: Iterable<ConsumerRecord>): ConsumerRecords | readonly ConsumerRecord[] {
  if (records instanceof ConsumerRecords) return records;
  const expected = 'processed: expected the result of poll or a list of its records';
  if (typeof (records as Partial<Iterable<unknown>> | null)?.[Symbol.iterator] !== 'function')
    throw new TypeError(`${expected}, but got ${valueText(records)}`);
  const list = [...records];
  for (const record of list as (Partial<ConsumerRecord> | null)[])
    if (typeof record?.topic !== 'string' || typeof record.partition !== 'number' || typeof record.offset !== 'number')
      throw new TypeError(`${expected}, but the list has ${valueText(record)}`);
  return list;
}

/** Each loop over a poll makes other objects for its records. */
function nameOf({ topic, partition, offset }: ConsumerRecord): string {
  return `${offset} ${partition} ${topic}`;
}

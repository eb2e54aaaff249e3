/** Holds back the changes of a table: until their window closes, or for some time. Only the last change of a key is passed on. */
import { checkOptionNames, valueText } from '@millrace/config/options';
import type { RecordHeader } from '@millrace/protocol';
import type { Serde } from '@millrace/serialization';
import { checkChoice } from '../arguments.js';
import { sortedByText } from '../state/sorted-map.js';
import type { ProcessorSupplier, RecordContext } from '../processor.js';
import { concat, ints, longs, viewOf, writeStored } from '../serdes.js';
import type { ValueAndTimestamp } from '../state/key-value-store.js';
import { commonParts } from '../state/key-value-store.js';
import {
  keyBytes,
  keyText,
  type StateStore,
  type StoreBuilder,
  type StoreContext,
  type StoreOptions,
  type StoreWrite,
} from '../state/state-store.js';
import { withoutStoredRecord } from '../state/record-cache.js';
import { readStored } from '../state/stored-bytes.js';
import { longText, textLong } from '../state/time-segments.js';
import { ProgramError, StreamsError } from '../streams-error.js';
import { Steps, type Work } from '../task/steps.js';
import type { TaskContext } from '../task/stream-task.js';
import { milliseconds, type Duration, type Windowed } from '../windows.js';
import { passOnChange, withPassingChanges } from './table-reader.js';
import type { Change, TableOperator, TableView } from './table.js';

export interface SuppressOptions extends StoreOptions {
  /** The name of the operator. Its store gets the name with `-store` at the end. */
  name?: string | undefined;
  /** The most keys that are held back. Default: no limit. */
  maxRecords?: number | undefined;
  /** The most memory that they take. Default: no limit. */
  maxBytes?: number | undefined;
}

/** `K` is the type of the keys that it works with. */
// oxlint-disable-next-line no-explicit-any -- without its parameter, the type fits every table
export interface Suppressed<K = any> {
  /** Never set. It lets the compiler refuse `untilWindowCloses` for a table without windows. */
  needsKey?(key: K): void;
  readonly untilWindowCloses: boolean;
  readonly waitMs: number;
  readonly whenFull: 'emit' | 'fail';
  readonly options: SuppressOptions;
}

export const Suppressed: {
  /** One final result for each window. Fails if the limits do not suffice. */
  untilWindowCloses(options?: SuppressOptions): Suppressed<Windowed<never>>;
  /** At most one result for each key in this time. The earliest ones are passed on early if the limits do not suffice. */
  untilTimeLimit(wait: Duration, options?: SuppressOptions & { whenFull?: 'emit' | 'fail' }): Suppressed;
} = {
  untilWindowCloses: (options = {}) => {
    checkSuppressOptions('untilWindowCloses()', options, ['fail']);
    return { untilWindowCloses: true, waitMs: 0, whenFull: 'fail', options };
  },
  untilTimeLimit: (wait, given = {}) => {
    checkSuppressOptions('untilTimeLimit()', given, ['emit', 'fail']);
    const { whenFull = 'emit', ...options } = given;
    return { untilWindowCloses: false, waitMs: milliseconds('wait', wait), whenFull, options };
  },
};

/** With a misspelt limit, the buffer would have none. @throws TypeError or RangeError */
function checkSuppressOptions(caller: string, options: SuppressOptions & { whenFull?: string }, whenFull: readonly string[]): void {
  const names = { name: {}, maxRecords: {}, maxBytes: {}, whenFull: {}, logging: {}, logConfig: {}, caching: {} };
  checkOptionNames<typeof options>(caller, options, names, '{ maxRecords: 1000 }');
  checkChoice(`${caller}: whenFull`, options.whenFull, whenFull);
  for (const limit of ['maxRecords', 'maxBytes'] as const)
    if (!((options[limit] ?? 0) >= 0)) throw new RangeError(`${caller}: ${limit}=${valueText(options[limit])}: expected a number ≥ 0`);
}

type Bytes = Uint8Array | null;

export interface Buffered {
  /** The value that followers have now. */
  readonly prior: Bytes;
  readonly change: { readonly newValue: Bytes; readonly oldValue: Bytes };
  readonly context: RecordContext;
}

/** Changes by the time when they are due. */
export class SuppressBuffer<K, V> implements StateStore {
  readonly name: string;
  readonly #context: StoreContext;
  readonly #key: Serde<K>;
  readonly #value: Serde<V>;
  /** The keys begin with the time. */
  readonly #byTime = sortedByText<Buffered>();
  readonly #times = new Map<string, number>();
  readonly #dirty = new Set<string>();
  bytes = 0;

  constructor(name: string, context: StoreContext, key: Serde<K>, value: Serde<V>) {
    this.name = name;
    this.#context = context;
    this.#key = key;
    this.#value = value;
  }

  get size(): number {
    return this.#times.size;
  }

  /** The time of the first change, or infinity. */
  get earliestMs(): number {
    const first = this.#byTime.minKey();
    return first === undefined ? Infinity : textLong(first, 0);
  }

  /** The times of all changes, in ascending order. */
  *times(): Iterable<number> {
    for (const text of this.#byTime.keys()) yield textLong(text, 0);
  }

  /** A later change of a key keeps the time of the first one. */
  put(time: number, key: K, change: Change<V>, context: RecordContext): void {
    const text = this.#keyText(key);
    const oldValue = this.#write(change.oldValue);
    const present = this.#get(text);
    const prior = present === null ? oldValue : present.prior;
    this.#change(time, text, { prior, change: { newValue: this.#write(change.newValue), oldValue }, context });
  }

  /** The change that is due first. There must be one. */
  first(): { key: K; change: Change<V>; context: RecordContext } {
    const first = this.#byTime.minKey()!;
    const { change, context } = this.#byTime.get(first)!;
    const key = readStored(this.#key, this.#context.changelogTopic, keyBytes(first.slice(8)));
    return { key, change: { newValue: this.#read(change.newValue), oldValue: this.#read(change.oldValue), isLatest: true }, context };
  }

  /** A failure of that change is charged to its row. */
  get firstContext(): RecordContext {
    const first = this.#byTime.minKey()!;
    const { change, context } = this.#byTime.get(first)!;
    return {
      ...context,
      stored: { timestamp: context.timestamp, bytes: () => ({ key: keyBytes(first.slice(8)), value: change.newValue }) },
    };
  }

  removeFirst(): void {
    this.#change(0, this.#byTime.minKey()!.slice(8), null);
  }

  /** What followers have for a key that is held back; undefined if none is. */
  prior(key: K): V | null | undefined {
    const buffered = this.#get(this.#keyText(key));
    return buffered === null ? undefined : this.#read(buffered.prior);
  }

  flush(): void {
    for (const text of this.#dirty) {
      const buffered = this.#get(text);
      const value = buffered === null ? null : encodeBuffered(buffered, this.#times.get(text)!);
      this.#context.log(keyBytes(text), value, -1, buffered === null ? [] : [{ key: 'v', value: Uint8Array.of(3) }]);
    }
    this.#dirty.clear();
  }

  restore(key: Uint8Array, value: Bytes, _timestamp: number, headers: readonly RecordHeader[]): void {
    // A key that was passed on and came back within one commit has a new time, and no deletion in the changelog.
    this.#delete(keyText(key));
    if (value === null) return;
    const version = headers.find((header) => header.key === 'v')?.value?.[0];
    if (version !== 3)
      throw new StreamsError(
        `${this.#context.changelogTopic}: records of Kafka Streams before 2.4 (version ${version ?? 0}) cannot be restored`,
      );
    const { buffered, time } = decodeBuffered(value);
    this.#set(time, keyText(key), buffered);
  }

  #get(text: string): Buffered | null {
    const time = this.#times.get(text);
    return time === undefined ? null : this.#byTime.get(longText(time) + text)!;
  }

  #change(time: number, text: string, buffered: Buffered | null): void {
    const { journal } = this.#context;
    if (journal) return journal.add(this.#tentativeChange(time, text, buffered));
    this.#set(time, text, buffered);
    this.#dirty.add(text);
  }

  #tentativeChange(time: number, text: string, buffered: Buffered | null): StoreWrite {
    return {
      bytes: [buffered, this.#get(text)].reduce((sum, one) => sum + (one === null ? 0 : sizeOf(text, one)), 0),
      apply: () => void this.#dirty.add(text),
      preview: () => {
        const [before, beforeMs = 0] = [this.#get(text), this.#times.get(text)];
        this.#set(time, text, buffered);
        return () => this.#set(beforeMs, text, before);
      },
    };
  }

  #set(time: number, text: string, buffered: Buffered | null): void {
    if (buffered === null) return this.#delete(text);
    const present = this.#get(text);
    if (present === null) this.#times.set(text, time);
    else this.bytes -= sizeOf(text, present);
    this.#byTime.set(longText(this.#times.get(text)!) + text, buffered);
    this.bytes += sizeOf(text, buffered);
  }

  #delete(text: string): void {
    const present = this.#get(text);
    if (present === null) return;
    this.bytes -= sizeOf(text, present);
    this.#byTime.delete(longText(this.#times.get(text)!) + text);
    this.#times.delete(text);
  }

  #keyText(key: K): string {
    return keyText(writeStored(this.#key, this.#context.changelogTopic, key));
  }

  #write(value: V | null): Bytes {
    return writeStored(this.#value, this.#context.changelogTopic, value);
  }

  #read(bytes: Bytes): V | null {
    return readStored(this.#value, this.#context.changelogTopic, bytes);
  }
}

/** An estimate with the same result as Java's. */
function sizeOf(text: string, { prior, change, context }: Buffered): number {
  const { metadata, headers } = context;
  const oldLength = isEqual(prior, change.oldValue) ? 0 : (change.oldValue?.length ?? 0);
  const headerLength = headers.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0);
  return (
    8 + text.length + (prior?.length ?? 0) + oldLength + (change.newValue?.length ?? 0) + 20 + (metadata?.topic.length ?? 0) + headerLength
  );
}

/** The context of the record, the three values, and the time. */
export function encodeBuffered({ prior, change, context }: Buffered, time: number): Buffer {
  const { timestamp, metadata, headers } = context;
  return concat(
    longs(timestamp, metadata?.offset ?? -1),
    sized(Buffer.from(metadata?.topic ?? '')),
    ints(metadata?.partition ?? -1, headers.length),
    ...headers.flatMap(({ key, value }) => [sized(Buffer.from(key)), sized(value)]),
    sized(prior),
    change.oldValue !== null && isEqual(prior, change.oldValue) ? ints(-2) : sized(change.oldValue),
    sized(change.newValue),
    longs(time),
  );
}

export function decodeBuffered(bytes: Uint8Array): { buffered: Buffered; time: number } {
  const view = viewOf(bytes);
  let at = 16;
  const int = (): number => view.getInt32((at += 4) - 4);
  const part = (length = int()): Bytes => (length < 0 ? null : new Uint8Array(bytes.subarray(at, (at += length))));
  const text = (): string => Buffer.from(part()!).toString();
  const topic = text();
  const partition = int();
  const headers = Array.from({ length: Math.max(0, int()) }, () => ({ key: text(), value: part() }));
  const prior = part();
  const oldLength = int();
  const oldValue = oldLength === -2 ? prior : part(oldLength);
  const newValue = part();
  const metadata = { topic, partition, offset: Number(view.getBigInt64(8)) };
  const context = { timestamp: Number(view.getBigInt64(0)), headers, metadata };
  return { buffered: { prior, change: { newValue, oldValue }, context }, time: Number(view.getBigInt64(at)) };
}

function sized(bytes: Bytes): Buffer {
  return bytes === null ? ints(-1) : concat(ints(bytes.length), bytes);
}

function isEqual(left: Bytes, right: Bytes): boolean {
  return left === right || (left !== null && right !== null && Buffer.compare(left, right) === 0);
}

export function suppressBuffer<K, V>(
  name: string,
  key: Serde<K>,
  value: Serde<V>,
  options: SuppressOptions,
): StoreBuilder<SuppressBuffer<K, V>> {
  return {
    ...commonParts({ ...options, key, value }),
    name,
    retentionMs: null,
    mirrorsInput: true,
    build: (context) => new SuppressBuffer(name, context, key, value),
  };
}

export class TableSuppress<K, V> implements TableOperator<K, V> {
  readonly #parent: TableOperator<K, V>;
  readonly #store: string;
  readonly supplier: ProcessorSupplier<K, Change<V>, K, Change<V>>;

  /** `waitMs`: how long after its time, or after the end of its window, a change is held back. */
  constructor(parent: TableOperator<K, V>, store: string, { untilWindowCloses, whenFull, options }: Suppressed, waitMs: number) {
    this.#parent = parent;
    this.#store = store;
    parent.sendOldValues(true);
    const { maxRecords = Infinity, maxBytes = Infinity } = options;
    this.supplier = (given) => {
      const context = given as TaskContext<K, Change<V>>;
      const buffer = context.getStateStore<SuppressBuffer<K, V>>(store);
      const streamTime = context.committedTime(store);
      const isFull = (): boolean => buffer.size > maxRecords || buffer.bytes > maxBytes;
      const limit = context.limitTime({
        store,
        highest: streamTime,
        *dueTimes() {
          for (const time of buffer.times()) yield time + waitMs;
        },
        emit: () => new Steps(null, evict),
      });
      const isDue = (): boolean => buffer.earliestMs <= limit.limited(streamTime.ms) - waitMs;
      // This tells the limit that it holds the operator back, also if no further record comes.
      limit.limited(streamTime.ms);
      const emitFirst = (): void => {
        const { key, change, context: held } = buffer.first();
        // Nobody has seen the window, and so nobody needs to know that it is gone.
        if (change.newValue === null && untilWindowCloses) return;
        passOnChange(context, store, { key, value: change, timestamp: held.timestamp, headers: held.headers });
      };
      function* evict(): Work {
        while (isDue() || (whenFull === 'emit' && isFull())) {
          yield context.detach(buffer.firstContext, emitFirst);
          buffer.removeFirst();
        }
        if (isFull())
          throw new ProgramError(
            `${store} exceeded its max capacity. Currently [${buffer.size}/${maxRecords}] records and [${buffer.bytes}/${maxBytes}] bytes.`,
          );
      }
      return {
        process: ({ key, value, timestamp }) => {
          const time = untilWindowCloses ? (key as Windowed<unknown>).window.end : context.recordContext.timestamp;
          buffer.put(time, key, value, withoutStoredRecord(context.recordContext));
          limit.see(timestamp);
          streamTime.ms = Math.max(streamTime.ms, timestamp);
          return isDue() || isFull() ? new Steps(null, evict) : undefined;
        },
      };
    };
  }

  sendOldValues(force: boolean): boolean {
    return this.#parent.sendOldValues(force);
  }

  view(): TableView<K, V> {
    const parent = this.#parent.view(true);
    return {
      stores: [this.#store, ...parent.stores],
      open: (context) => {
        const get = parent.open(context);
        const buffer = context.getStateStore<SuppressBuffer<K, V>>(this.#store);
        const getPrior = (key: K): ValueAndTimestamp<V> | null => {
          const prior = buffer.prior(key);
          return prior === undefined ? get(key) : prior === null ? null : { value: prior, timestamp: -1 };
        };
        return withPassingChanges(context, this.#store, getPrior, true);
      },
    };
  }
}

/** Aggregates the records of a stream, by key, or by key and window. Each result is a table. */
import type { Processor, ProcessorContext, ProcessorSupplier, StreamRecord } from '../processor.js';
import type { ValueAndTimestamp } from '../state/key-value-store.js';
import type { SessionStore } from '../state/session-store.js';
import type { WindowReaders } from '../state/time-segments.js';
import type { WindowStore } from '../state/window-store.js';
import type { TaskContext, TaskProcessor } from '../task/stream-task.js';
import type { SessionWindows, SlidingWindows, TimeWindows, UnlimitedWindows, Window, Windowed } from '../windows.js';
import { storedContext } from './stored-record.js';
import { passOnChange, withPassingChanges } from './table-reader.js';
import { changeForwarder, openTable, storeView, type Change, type TableOperator, type TableView } from './table.js';
import { WindowWriter, type WindowChange } from './window-writer.js';

/** When windows pass on their results: with each record, or once, when no more records can come (KIP-825). */
export type EmitStrategy = 'onWindowUpdate' | 'onWindowClose';

export interface Aggregation<K, VIn, V> {
  readonly initializer: () => V | null;
  readonly aggregator: (key: K, value: VIn, aggregate: V) => V;
}

export abstract class AggregateOperator<K, VIn, KOut, V> implements TableOperator<KOut, V> {
  protected readonly store: string;
  protected sendsOldValues = false;

  constructor(store: string) {
    this.store = store;
  }

  readonly supplier: ProcessorSupplier<K, VIn, KOut, Change<V>> = (context): TaskProcessor<K, VIn> => ({
    ...this.open(context as TaskContext<KOut, Change<V>>),
    reusesValues: true,
  });

  sendOldValues(): boolean {
    this.sendsOldValues = true;
    return true;
  }

  /** Followers have never got the value with which a new key or window begins, so they must not take it back. */
  protected replacedValue(value: V | null, isNew: boolean): V | null {
    return isNew ? null : value;
  }

  abstract view(readsClosed?: boolean): TableView<KOut, V>;
  protected abstract open(context: TaskContext<KOut, Change<V>>): Processor<K, VIn>;
}

export class StreamAggregate<K, VIn, V> extends AggregateOperator<K, VIn, K, V> {
  readonly #aggregation: Aggregation<K, VIn, V>;

  constructor(store: string, aggregation: Aggregation<K, VIn, V>) {
    super(store);
    this.#aggregation = aggregation;
  }

  override view(): TableView<K, V> {
    return storeView(this.store);
  }

  protected override open(context: TaskContext<K, Change<V>>): Processor<K, VIn> {
    const { initializer, aggregator } = this.#aggregation;
    const table = openTable(context, this.store, this.sendsOldValues);
    return {
      process: (record) => {
        const { key, value } = record;
        if (key === null) return context.incomplete('key');
        if (value === null) return context.incomplete('value');
        const old = table.get(key);
        const oldValue = old === null ? initializer() : old.value;
        const timestamp = old === null ? record.timestamp : Math.max(record.timestamp, old.timestamp);
        // Only a reducer begins with null, and it accepts that.
        const newValue: V | null = aggregator(key, value, oldValue as V);
        table.update(record, newValue, this.sendsOldValues ? this.replacedValue(oldValue, old === null) : null, timestamp);
      },
    };
  }
}

type WindowValues<K, V> = WindowStore<K, ValueAndTimestamp<V>>;

/** What tumbling, hopping and sliding windows have in common. */
abstract class WindowAggregate<K, VIn, V> extends AggregateOperator<K, VIn, Windowed<K>, V> {
  readonly readers: WindowReaders = { readsClosed: false };
  readonly #emitStrategy: EmitStrategy;

  constructor(store: string, emitStrategy: EmitStrategy) {
    super(store);
    this.#emitStrategy = emitStrategy;
  }

  override view(readsClosed = false): TableView<Windowed<K>, V> {
    if (readsClosed || this.#emitStrategy === 'onWindowClose') this.readers.readsClosed = true;
    return {
      stores: [this.store],
      open: (context) => {
        const values = context.getStateStore<WindowValues<K, V>>(this.store);
        return withPassingChanges(context, this.store, ({ key, window }: Windowed<K>) => values.fetchForJoin!(key, window.start));
      },
    };
  }

  /** `lengthMs` is the time from the start of a window to its close. */
  protected output(
    context: TaskContext<Windowed<K>, Change<V>>,
    lengthMs: number,
    graceMs: number,
  ): { values: WindowValues<K, V>; writer: WindowWriter<K, V> } {
    const values = context.getStateStore<WindowValues<K, V>>(this.store);
    const forward =
      this.#emitStrategy === 'onWindowUpdate' ? changeForwarder(context, values, this.sendsOldValues, ({ key }) => key) : null;
    const writer = new WindowWriter<K, V>(context, {
      store: this.store,
      delayMs: graceMs,
      write: ({ key, headers }, { window, newValue, oldValue, timestamp }) => {
        values.put(key, newValue === null ? null : { value: newValue, timestamp }, window.start);
        forward?.({
          key: { key, window },
          value: { newValue, oldValue: this.sendsOldValues ? oldValue : null, isLatest: true },
          timestamp,
          headers,
        });
      },
      final:
        forward !== null
          ? null
          : {
              foundBy: 'start',
              lengthMs,
              fetch: (from, to) => values.scanClosed!(from, to),
              drops: (time, latestTime) => values.drops(time, latestTime),
            },
    });
    return { values, writer };
  }
}

/** Tumbling, hopping and unlimited windows. */
export class TimeWindowAggregate<K, VIn, V> extends WindowAggregate<K, VIn, V> {
  readonly #windows: TimeWindows | UnlimitedWindows;
  readonly #aggregation: Aggregation<K, VIn, V>;

  constructor(store: string, windows: TimeWindows | UnlimitedWindows, aggregation: Aggregation<K, VIn, V>, emitStrategy: EmitStrategy) {
    super(store, emitStrategy);
    this.#windows = windows;
    this.#aggregation = aggregation;
  }

  protected override open(context: TaskContext<Windowed<K>, Change<V>>): Processor<K, VIn> {
    const { initializer, aggregator } = this.#aggregation;
    const { values, writer } = this.output(context, this.#windows.sizeMs, this.#windows.graceMs);
    const changeOf = ({ key, value, timestamp }: StreamRecord<K>, window: Window, closeMs: number): WindowChange<V> => {
      if (window.end <= closeMs) return { window, late: this.#windows.graceMs + closeMs - window.end + 1 };
      // Another stream of a cogroup can have moved the store's time beyond a window that is still open for this one.
      const old = values.fetchForJoin!(key, window.start);
      const oldValue = old === null ? initializer() : old.value;
      const newValue = aggregator(key, value as VIn, oldValue as V);
      const replaced = this.replacedValue(oldValue, old === null);
      return { window, newValue, oldValue: replaced, timestamp: old === null ? timestamp : Math.max(timestamp, old.timestamp) };
    };
    return {
      process: (record) => {
        if (record.key === null) return context.incomplete('key');
        const closeMs = writer.closeMsWith(record.timestamp);
        const windows = this.#windows.windowsFor(record.timestamp);
        if (windows.length === 1) return writer.apply(record, closeMs, [changeOf(record, windows[0]!, closeMs)]);
        return writer.apply(
          record,
          closeMs,
          windows.map((window) => (same) => changeOf(same, window, closeMs)),
        );
      },
    };
  }
}

export class SessionAggregate<K, VIn, V> extends AggregateOperator<K, VIn, Windowed<K>, V> {
  readonly readers: WindowReaders = { readsClosed: false };
  readonly #windows: SessionWindows;
  readonly #aggregation: Aggregation<K, VIn, V>;
  readonly #merge: (key: K, left: V, right: V) => V;
  readonly #emitStrategy: EmitStrategy;

  constructor(
    store: string,
    windows: SessionWindows,
    aggregation: Aggregation<K, VIn, V>,
    merge: (key: K, left: V, right: V) => V,
    emitStrategy: EmitStrategy,
  ) {
    super(store);
    this.#emitStrategy = emitStrategy;
    this.#windows = windows;
    this.#aggregation = aggregation;
    this.#merge = merge;
  }

  override view(readsClosed = false): TableView<Windowed<K>, V> {
    if (readsClosed || this.#emitStrategy === 'onWindowClose') this.readers.readsClosed = true;
    return {
      stores: [this.store],
      open: (context: ProcessorContext) => {
        const sessions = context.getStateStore<SessionStore<K, V>>(this.store);
        return withPassingChanges(context, this.store, ({ key, window }: Windowed<K>) => {
          const value = sessions.fetchForJoin!(key, window);
          return value === null ? null : { value, timestamp: window.end };
        });
      },
    };
  }

  protected override open(context: TaskContext<Windowed<K>, Change<V>>): Processor<K, VIn> {
    const { gapMs, graceMs } = this.#windows;
    const { initializer, aggregator } = this.#aggregation;
    const sessions = context.getStateStore<SessionStore<K, V>>(this.store);
    const pass = (session: Windowed<K>, newValue: V | null, oldValue: V | null, headers: StreamRecord['headers']): void =>
      passOnChange(context, this.store, {
        key: session,
        value: { newValue, oldValue, isLatest: true },
        timestamp: session.window.end,
        headers,
      });
    const passFlushed = (session: Windowed<K>, value: V | null, oldValue: V | null): void => {
      context.recordContext = storedContext(context, { store: this.store, key: session.key, value, timestamp: session.window.end });
      pass(session, value, oldValue, context.recordContext.headers);
    };
    const isCached = sessions.onFlush?.(passFlushed, this.sendsOldValues) ?? false;
    const isFinal = this.#emitStrategy === 'onWindowClose';
    const aggregate = (record: StreamRecord<K, VIn>, closeMs: number): WindowChange<V>[] => {
      const { key, value, timestamp } = record;
      let window: Window = { start: timestamp, end: timestamp };
      let result = initializer() as V;
      const merged = sessions.findSessions(key, Math.max(0, timestamp - gapMs), timestamp + gapMs);
      for (const [session, other] of merged) {
        result = this.#merge(key, result, other);
        window = { start: Math.min(window.start, session.window.start), end: Math.max(window.end, session.window.end) };
      }
      if (window.end < closeMs) return [{ window, late: graceMs + closeMs - window.end }];
      const replaced = window.start === timestamp && window.end === timestamp ? [] : merged;
      // The merger can return one of the old values, and the aggregator can change it, so followers get them from the store again.
      const oldValueOf = (old: Window): V | null => (this.sendsOldValues && !isCached && !isFinal ? sessions.fetchSession(key, old) : null);
      return [
        ...replaced.map(([session]) => ({ window: session.window, newValue: null, oldValue: oldValueOf(session.window), timestamp })),
        { window, newValue: aggregator(key, value, result), oldValue: null, timestamp },
      ];
    };
    function* fetch(from: number, to: number): Iterable<[Windowed<K>, ValueAndTimestamp<V>]> {
      for (const [session, value] of sessions.scanClosed!(from, to)) yield [session, { value, timestamp: session.window.end }];
    }
    const writer = new WindowWriter<K, V>(context, {
      store: this.store,
      delayMs: graceMs + gapMs,
      write: ({ key }, { window, newValue, oldValue }) => {
        sessions.put({ key, window }, newValue);
        if (!isCached && !isFinal) pass({ key, window }, newValue, oldValue, []);
      },
      // A session includes its end, so it closes one millisecond later.
      final: isFinal ? { foundBy: 'end', lengthMs: 1, fetch, drops: (time, latestTime) => sessions.drops(time, latestTime) } : null,
    });
    return {
      process: (record) => {
        if (record.key === null) return context.incomplete('key');
        const closeMs = writer.closeMsWith(record.timestamp);
        return writer.apply(record, closeMs, aggregate(record, closeMs));
      },
    };
  }
}

interface StoredWindow {
  readonly start: number;
  /** Of its latest record. */
  readonly timestamp: number;
}

/**
 * A sliding window exists for each different set of records that are close enough together. A record therefore creates up to two
 * windows: the one that ends at it, and those that begin right after it or after the record before it.
 */
export class SlidingWindowAggregate<K, VIn, V> extends WindowAggregate<K, VIn, V> {
  readonly #windows: SlidingWindows;
  readonly #aggregation: Aggregation<K, VIn, V>;

  constructor(store: string, windows: SlidingWindows, aggregation: Aggregation<K, VIn, V>, emitStrategy: EmitStrategy) {
    super(store, emitStrategy);
    this.#windows = windows;
    this.#aggregation = aggregation;
  }

  protected override open(context: TaskContext<Windowed<K>, Change<V>>): Processor<K, VIn> {
    const { timeDifferenceMs: sizeMs, graceMs } = this.#windows;
    const { initializer, aggregator } = this.#aggregation;
    // These windows include their end.
    const { values, writer } = this.output(context, sizeMs + 1, graceMs);
    let closeMs = -1;
    let changes: WindowChange<V>[] = [];

    const update = (record: StreamRecord<K, VIn>, start: number, old: { value: V | null; timestamp: number; isNew?: true }): void => {
      const { key, value } = record;
      const window = { start, end: start + sizeMs };
      if (window.end < closeMs) {
        changes.push({ window, late: graceMs + closeMs - window.end });
        return;
      }
      const newValue: V | null = aggregator(key, value, old.value as V);
      const timestamp = old.value === null ? record.timestamp : Math.max(record.timestamp, old.timestamp);
      changes.push({ window, newValue, oldValue: this.replacedValue(old.value, old.isNew === true), timestamp });
    };
    const begin = (record: StreamRecord<K, VIn>, start: number): void =>
      update(record, start, { value: initializer(), timestamp: record.timestamp, isNew: true });
    /** The window right after the record has what the latest window around it had from later records. */
    const createRight = (record: StreamRecord<K, VIn>, right: StoredWindow | null): void => {
      if (right === null || right.timestamp <= record.timestamp) return;
      const window = { start: record.timestamp + 1, end: record.timestamp + 1 + sizeMs };
      // The aggregator can have added this record to the object that was read first.
      const [, { value }] = values.fetchRange(record.key, right.start, right.start)[0]!;
      changes.push({ window, newValue: value, oldValue: null, timestamp: right.timestamp });
    };

    /** Before the first `sizeMs` of time, the window from 0 has all records that would have a window with a negative start. */
    const processEarly = (record: StreamRecord<K, VIn>): void => {
      const { key, timestamp } = record;
      const starts = new Set<number>();
      let combined: ValueAndTimestamp<V> | null = null;
      let right: StoredWindow | null = null;
      let hasRight = false;
      let previous: number | null = null;
      for (const [start, found] of values.fetchRange(key, 0, timestamp + 1)) {
        starts.add(start);
        if (start === 0) {
          combined = found;
          if (found.timestamp < timestamp) previous = found.timestamp;
        } else if (start <= timestamp) {
          right = { start, timestamp: found.timestamp };
          update(record, start, found);
        } else hasRight = true;
      }
      if (right === null && combined !== null && combined.timestamp > timestamp) right = { start: 0, timestamp: combined.timestamp };
      if (!hasRight) createRight(record, right);
      if (previous !== null && !starts.has(previous + 1)) begin(record, previous + 1);
      if (combined === null) begin(record, 0);
      else update(record, 0, combined);
    };

    const processLater = (record: StreamRecord<K, VIn>): void => {
      const { key, timestamp } = record;
      const starts = new Set<number>();
      let left: ValueAndTimestamp<V> | null = null;
      let right: StoredWindow | null = null;
      let hasLeft = false;
      let hasRight = false;
      let previous: number | null = null;
      for (const [start, found] of values.fetchRange(key, Math.max(0, timestamp - 2 * sizeMs), timestamp + 1).reverse()) {
        starts.add(start);
        const end = start + sizeMs;
        if (start === timestamp + 1) hasRight = true;
        else if (end > timestamp) {
          right ??= { start, timestamp: found.timestamp };
          update(record, start, found);
        } else if (end === timestamp) {
          hasLeft = true;
          update(record, start, found);
          // The window had a record at this time already, which has created all windows.
          if (found.timestamp >= timestamp) return;
          previous = found.timestamp;
        } else {
          left = found;
          previous = found.timestamp;
          break;
        }
      }
      if (previous !== null && !starts.has(previous + 1) && previous + 1 + sizeMs >= timestamp) begin(record, previous + 1);
      if (!hasLeft) {
        const isNear = previous !== null && timestamp - sizeMs <= previous;
        update(record, timestamp - sizeMs, { value: isNear ? left!.value : initializer(), timestamp, isNew: true });
      }
      if (!hasRight) createRight(record, right);
    };

    return {
      process: (record) => {
        const { key, value, timestamp } = record;
        if (key === null) return context.incomplete('key');
        if (value === null) return context.incomplete('value');
        closeMs = writer.closeMsWith(timestamp);
        if (timestamp + sizeMs < closeMs)
          return context.late(record, { start: timestamp, end: timestamp + sizeMs }, graceMs + closeMs - timestamp);
        changes = [];
        if (timestamp < sizeMs) processEarly(record);
        else processLater(record);
        return writer.apply(record, closeMs, changes);
      },
    };
  }
}

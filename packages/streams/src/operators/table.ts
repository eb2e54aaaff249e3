/**
 * Tables: what computes them, and how others read their current values. A table is only kept in a store if somebody needs that. The
 * others compute a value from the table before them.
 */
import { isDeepStrictEqual } from 'node:util';
import { checkedPair } from '../arguments.js';
import type { Processor, ProcessorContext, ProcessorSupplier, StreamRecord } from '../processor.js';
import type { KeyValueStore, ValueAndTimestamp } from '../state/key-value-store.js';
import type { VersionedKeyValueStore } from '../state/versioned-store.js';
import { StreamsError } from '../streams-error.js';
import type { TaskContext } from '../task/stream-task.js';
import { tableRoles } from '../truncation/table-paths.js';
import { skippingChanges } from './skipped-changes.js';
import { storedContext } from './stored-record.js';
import { passOnChange, withPassingChanges } from './table-reader.js';

/** A new value of a table. The old one is null if nobody needs it. */
export interface Change<V> {
  readonly newValue: V | null;
  readonly oldValue: V | null;
  /** False if a versioned table has a later value of the key already. Joins and aggregations ignore such a change (KIP-914). */
  readonly isLatest: boolean;
  /** True if this operator has skipped the row's previous value. The old value is then the last one that it has used. */
  readonly followsSkipped?: boolean;
}

/** Reads the current values of a table inside a processor. */
export interface TableView<K, V> {
  readonly stores: readonly string[];
  /** A versioned table returns the value of the time `asOf`. Others always return the latest one. */
  open(context: ProcessorContext): (key: K, asOf?: number) => ValueAndTimestamp<V> | null;
}

export interface TableOperator<K, V> {
  /** Returns false if the old values are not there. With `force`, the table gets a store for them. */
  sendOldValues(force: boolean): boolean;
  /** Reading a table can require a store. `readsClosed`: windows are looked up after they have closed. */
  view(readsClosed?: boolean): TableView<K, V>;
}

type TableStore<K, V> = KeyValueStore<K, ValueAndTimestamp<V>> | VersionedKeyValueStore<K, V>;

function isVersioned<K, V>(store: TableStore<K, V>): store is VersionedKeyValueStore<K, V> {
  return 'history' in store;
}

export function storeView<K, V>(name: string): TableView<K, V> {
  return {
    stores: [name],
    open: (context) => {
      const store = context.getStateStore<TableStore<K, V>>(name);
      return withPassingChanges<K, V>(context, name, isVersioned(store) ? (key, asOf) => store.get(key, asOf) : (key) => store.get(key));
    },
  };
}

function change<K, V>(record: StreamRecord<K>, value: Change<V>, timestamp: number): StreamRecord<K, Change<V>> {
  return { key: record.key, value, timestamp, headers: record.headers };
}

/**
 * Passes on the changes of a table with a store: at once or, if the store has a cache, when it is flushed. Call it when the processor is
 * made.
 */
export function changeForwarder<K, V>(
  context: TaskContext<K, Change<V>>,
  store: Pick<KeyValueStore<K, ValueAndTimestamp<V>>, 'name' | 'onFlush'>,
  sendsOldValues: boolean,
  rowKeyOf: (key: K) => unknown = (key) => key,
): (record: StreamRecord<K, Change<V>>) => void {
  const isCached =
    store.onFlush?.((key, newValue, oldValue) => {
      const { timestamp, headers } = context.recordContext;
      const value = { newValue: newValue?.value ?? null, oldValue: oldValue?.value ?? null, isLatest: true };
      const record = { key, value, timestamp: newValue?.timestamp ?? timestamp, headers };
      // The store restores the context after this call.
      context.recordContext = storedContext(context, {
        store: store.name,
        key: rowKeyOf(key),
        value: value.newValue,
        timestamp: record.timestamp,
      });
      passOnChange(context, store.name, record);
    }, sendsOldValues) ?? false;
  return isCached ? () => {} : (record) => passOnChange(context, store.name, record);
}

/** The table that a processor writes. */
export interface OpenTable<K, V> {
  /** The latest value; null if the table is not kept. */
  get(key: K): ValueAndTimestamp<V> | null;
  /**
   * Sets the value of the record's key, and passes the change on. For a versioned table, a record before its history is late.
   * `isLatest` comes from the table before this one.
   */
  update(record: StreamRecord<K>, newValue: V | null, oldValue: V | null, timestamp?: number, isLatest?: boolean): void;
}

/** Without a store, the table is not kept. Call it when the processor is made. */
export function openTable<K, V>(context: TaskContext<K, Change<V>>, name: string | null, sendsOldValues: boolean): OpenTable<K, V> {
  if (name === null)
    return {
      get: () => null,
      update: (record, newValue, oldValue, timestamp = record.timestamp, isLatest = true) =>
        context.forward(change(record, { newValue, oldValue, isLatest }, timestamp)),
    };
  const store = context.getStateStore<TableStore<K, V>>(name);
  if (sendsOldValues) context.logAfterForward(name);
  if (isVersioned(store))
    return {
      get: (key) => store.get(key),
      update: (record, newValue, oldValue, timestamp = record.timestamp) => {
        const validTo = store.put(record.key, newValue, timestamp);
        if (validTo === null)
          context.late({ ...record, value: newValue, timestamp }, { start: timestamp, end: timestamp }, context.streamTimeMs - timestamp);
        else passOnChange(context, name, change(record, { newValue, oldValue, isLatest: validTo === Infinity }, timestamp));
      },
    };
  const forward = changeForwarder(context, store, sendsOldValues);
  return {
    get: (key) => store.get(key),
    update: (record, newValue, oldValue, timestamp = record.timestamp) => {
      store.put(record.key, newValue === null ? null : { value: newValue, timestamp });
      forward(change(record, { newValue, oldValue, isLatest: true }, timestamp));
    },
  };
}

/** Turns records into the values of a table. After a truncate event, the task gives it a deletion for each row. */
export class TableSource<K, V> implements TableOperator<K, V> {
  readonly #store: string;
  isMaterialized: boolean;
  #sendsOldValues = false;

  constructor(store: string, isMaterialized: boolean) {
    this.#store = store;
    this.isMaterialized = isMaterialized;
    tableRoles.set(this.supplier, { kind: 'table', store });
  }

  readonly supplier: ProcessorSupplier<K, V | null, K, Change<V>> = (given) => {
    const context = given as TaskContext<K, Change<V>>;
    const table = openTable(context, this.isMaterialized ? this.#store : null, this.#sendsOldValues);
    const { truncations } = context;
    return {
      // A table follows its topic, whatever happens to its readers.
      keepsWrites: true,
      process: (record) => {
        const { key, value } = record;
        if (truncations?.accept(context) === true) return;
        if (key === null) return context.incomplete('key');
        if (truncations?.isCutOff() === true) return;
        table.update(record, value, this.#sendsOldValues ? (table.get(key)?.value ?? null) : null);
      },
    };
  };

  sendOldValues(force: boolean): boolean {
    if (!force && !this.isMaterialized) return false;
    this.isMaterialized = true;
    this.#sendsOldValues = true;
    return true;
  }

  view(): TableView<K, V> {
    this.isMaterialized = true;
    return storeView(this.#store);
  }
}

/** Makes the function of a task, which computes the value of a key from that of the table before. Null means that there is none. */
export type TableFunction<K, VIn, V> = (context: ProcessorContext) => (key: K, value: VIn | null) => V | null;

export interface TableMapOptions {
  readonly isFilter: boolean;
  readonly isParentVersioned: boolean;
  readonly store: string | null;
  /** The stores that the function uses. */
  readonly otherStores: readonly string[];
}

/** Filters a table, or computes new values. */
export class TableMap<K, VIn, V> implements TableOperator<K, V> {
  readonly #parent: TableOperator<K, VIn>;
  readonly #open: TableFunction<K, VIn, V>;
  readonly #isFilter: boolean;
  readonly #isParentVersioned: boolean;
  /** Null if the table is not kept. */
  readonly #store: string | null;
  readonly #otherStores: readonly string[];
  #sendsOldValues: boolean;
  /** False if only the filter itself uses the old values. */
  #hasReadersOfOldValues = false;

  constructor(parent: TableOperator<K, VIn>, open: TableFunction<K, VIn, V>, options: TableMapOptions) {
    const { isFilter, isParentVersioned, store, otherStores } = options;
    this.#parent = parent;
    this.#open = open;
    this.#isFilter = isFilter;
    this.#isParentVersioned = isParentVersioned;
    this.#store = store;
    this.#otherStores = otherStores;
    tableRoles.set(this.supplier, { kind: 'map', store });
    // With old values, a filter need not pass on that something is still filtered out.
    this.#sendsOldValues = isFilter && parent.sendOldValues(false);
  }

  readonly supplier: ProcessorSupplier<K, Change<VIn>, K, Change<V>> = (context) => {
    const table = openTable(context as TaskContext<K, Change<V>>, this.#store, this.#sendsOldValues);
    const compute = this.#open(context);
    const processor: Processor<K, Change<VIn>> = {
      process: (record) => {
        const { key, value, timestamp } = record;
        const newValue = compute(key, value.newValue);
        let oldValue: V | null = null;
        if (this.#sendsOldValues) oldValue = this.#store === null ? compute(key, value.oldValue) : (table.get(key)?.value ?? null);
        // Nothing has changed for the tables that follow, except for the history of versioned ones.
        if (this.#isFilter && this.#sendsOldValues && !this.#isParentVersioned && oldValue === null && newValue === null) return;
        table.update(record, newValue, oldValue, timestamp, value.isLatest);
      },
    };
    if (!this.#sendsOldValues || this.#store !== null) return processor;
    const withoutOld = (record: StreamRecord<K, Change<VIn>>): void =>
      table.update(record, compute(record.key, record.value.newValue), null);
    return skippingChanges(context, compute, processor, { withoutOld: this.#hasReadersOfOldValues ? undefined : withoutOld });
  };

  sendOldValues(force: boolean): boolean {
    this.#hasReadersOfOldValues = true;
    if (this.#store !== null || this.#parent.sendOldValues(force)) this.#sendsOldValues = true;
    return this.#sendsOldValues;
  }

  view(readsClosed?: boolean): TableView<K, V> {
    if (this.#store !== null) return storeView(this.#store);
    const parent = this.#parent.view(readsClosed);
    return {
      stores: [...parent.stores, ...this.#otherStores],
      open: (context) => {
        const get = parent.open(context);
        const compute = this.#open(context);
        return (key, asOf) => {
          const found = get(key, asOf);
          const value = compute(key, found?.value ?? null);
          return value === null ? null : { value, timestamp: found?.timestamp ?? -1 };
        };
      },
    };
  }
}

/** Groups a table by a new key: passes on what each key loses and gets. */
export function tableRepartition<K, V, KOut, VOut>(
  select: (key: K, value: V) => readonly [KOut, VOut],
): ProcessorSupplier<K, Change<V>, KOut, Change<VOut>> {
  const pairOf = (key: K, row: V | null): readonly [KOut, VOut] | null => {
    const pair = row === null ? null : select(key, row);
    if (pair !== null) checkedPair('groupBy() of a table', pair);
    return pair;
  };
  return (given) => {
    const context = given as TaskContext<KOut, Change<VOut>>;
    return skippingChanges(context, select, {
      process: (record) => {
        const { key, value, timestamp, headers } = record;
        if (key === null) throw new StreamsError('Record key for the grouping KTable should not be null.');
        if (!value.isLatest) return;
        const selected = pairOf(key, value.newValue);
        const next = ifComplete(selected);
        const previous = ifComplete(pairOf(key, value.oldValue));
        const forward = (to: KOut, newValue: VOut | null, oldValue: VOut | null): void =>
          context.forward({ key: to, value: { newValue, oldValue, isLatest: true }, timestamp, headers });
        if (next !== null && previous !== null && isEqualKey(next[0], previous[0])) return forward(next[0], next[1], previous[1]);
        if (previous !== null) forward(previous[0], null, previous[1]);
        if (next !== null) forward(next[0], next[1], null);
        // It is detached, because the row has left its previous group also if this fails.
        else if (value.newValue !== null)
          context.detach(context.recordContext, () =>
            context.incomplete(selected?.[1] === null ? 'value' : 'key', selected?.[0] !== undefined),
          );
      },
    });
  };
}

function ifComplete<K, V>(pair: readonly [K, V] | null): readonly [K, V] | null {
  return pair === null || pair[0] === null || pair[0] === undefined || pair[1] === null ? null : pair;
}

/** Keys that are objects are compared by their content, as Java's `equals` does. */
function isEqualKey(left: unknown, right: unknown): boolean {
  return left === right || (typeof left === 'object' && isDeepStrictEqual(left, right));
}

/** Aggregates a grouped table: subtracts old values and adds new ones. */
export class TableAggregate<K, VIn, V> implements TableOperator<K, V> {
  readonly #store: string;
  #sendsOldValues = false;
  readonly supplier: ProcessorSupplier<K, Change<VIn>, K, Change<V>>;

  constructor(
    store: string,
    initializer: () => V | null,
    add: (key: K, value: VIn, aggregate: V) => V,
    subtract: (key: K, value: VIn, aggregate: V) => V,
  ) {
    this.#store = store;
    this.supplier = (context): Processor<K, Change<VIn>> => {
      const table = openTable(context as TaskContext<K, Change<V>>, store, this.#sendsOldValues);
      const subtractOld = (key: K, old: VIn): unknown => subtract(key, old, (table.get(key)?.value ?? initializer()) as V);
      return skippingChanges(context, subtractOld, {
        // The table is in another task, and no later change would make up for one that is rolled back here.
        keepsWrites: true,
        reusesValues: true,
        process: (record) => {
          const { key, value, timestamp } = record;
          if (key === null) throw new StreamsError(`Record key for KTable aggregate operator with state ${store} should not be null.`);
          const old = table.get(key);
          let aggregate: V | null = old?.value ?? null;
          let newTimestamp = timestamp;
          if (value.oldValue !== null && old !== null) {
            aggregate = subtract(key, value.oldValue, old.value);
            newTimestamp = Math.max(timestamp, old.timestamp);
          }
          if (value.newValue !== null) {
            aggregate = add(key, value.newValue, (aggregate ?? initializer()) as V);
            if (old !== null) newTimestamp = Math.max(timestamp, old.timestamp);
          }
          table.update(record, aggregate, this.#sendsOldValues ? (old?.value ?? null) : null, newTimestamp);
        },
      });
    };
  }

  sendOldValues(): boolean {
    this.#sendsOldValues = true;
    return true;
  }

  view(): TableView<K, V> {
    return storeView(this.#store);
  }
}

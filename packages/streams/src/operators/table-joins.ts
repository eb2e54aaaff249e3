/** Joins with tables: of a stream with a table, and of two tables. */
import type { ProcessorSupplier, StreamRecord } from '../processor.js';
import type { ValueAndTimestamp } from '../state/key-value-store.js';
import { Steps, type Work } from '../task/steps.js';
import type { TaskContext } from '../task/stream-task.js';
import type { JoinBuffer } from './join-buffer.js';
import { skippingChanges } from './skipped-changes.js';
import { openTable, storeView, SUPERSEDED_REASON, type Change, type TableOperator, type TableView } from './table.js';

export interface StreamTableJoinOptions<K, V, KTable, VTable, VOut> {
  readonly isLeft: boolean;
  readonly keyOf: (key: K, value: V) => KTable | null | undefined;
  readonly join: (key: K, value: V, other: VTable | null, tableKey: KTable | null) => VOut;
  /** The store that holds back the records of the stream. */
  readonly buffer?: string | undefined;
}

/** Looks up each record of a stream in a table. Changes of the table produce nothing. */
export function streamTableJoin<K, V, KTable, VTable, VOut>(
  table: TableView<KTable, VTable>,
  { isLeft, keyOf, join, buffer }: StreamTableJoinOptions<K, V, KTable, VTable, VOut>,
): ProcessorSupplier<K, V, K, VOut> {
  return (given) => {
    const context = given as TaskContext<K, VOut>;
    const get = table.open(context);
    const held = buffer === undefined ? null : context.getStateStore<JoinBuffer<K, V>>(buffer);
    const joinWith = (tableKey: KTable | null, record: StreamRecord<K, V>): void => {
      const found = tableKey === null ? null : (get(tableKey, record.timestamp)?.value ?? null);
      if (isLeft || found !== null) context.forward({ ...record, value: join(record.key, record.value, found, tableKey) });
    };
    function* joinDue(): Work {
      for (const [recordContext, read] of held!.take())
        yield context.detach(recordContext, () => {
          const due = read();
          joinWith(keyOf(due.key, due.value) ?? null, due);
        });
    }
    return {
      process: (record) => {
        const { key, value } = record;
        const tableKey = value === null ? null : (keyOf(key, value) ?? null);
        if (value === null || (tableKey === null && !isLeft)) return context.drop('it has no key or no value, and cannot be joined');
        // A record without a key has nothing to wait for.
        if (held === null || key === null || !held.put(record)) return joinWith(tableKey, record);
        return new Steps(null, joinDue);
      },
    };
  };
}

/** One side of a join of tables: reacts to changes of its own table, and looks up the other one. */
export class TableJoinSide<K, V, VOther, VOut> implements TableOperator<K, VOut> {
  readonly #own: TableOperator<K, V>;
  readonly #other: TableOperator<K, VOther>;
  readonly #views: { readonly own: TableView<K, V>; readonly other: TableView<K, VOther> };
  readonly #join: (value: V | null, other: VOther | null) => VOut;
  /** Whether there are results without a value on this side, or on the other one. */
  readonly #accepts: { readonly noValue: boolean; readonly noOther: boolean };
  #sendsOldValues = false;
  #sendsExactOldValues = false;

  constructor(
    own: TableOperator<K, V>,
    other: TableOperator<K, VOther>,
    join: (value: V | null, other: VOther | null) => VOut,
    accepts: { noValue: boolean; noOther: boolean },
  ) {
    this.#own = own;
    this.#other = other;
    this.#views = { own: own.view(), other: other.view() };
    this.#join = join;
    this.#accepts = accepts;
  }

  readonly supplier: ProcessorSupplier<K, Change<V>, K, Change<VOut>> = (given) => {
    const context = given as TaskContext<K, Change<VOut>>;
    const getLatest = this.#views.other.open(context);
    const getFlushed: typeof getLatest = (key) => context.asFlushed(() => getLatest(key));
    // If both caches have a change of the key, the latest rows would make each side report the same new result.
    const getOther = this.#sendsExactOldValues ? getFlushed : getLatest;
    const isInner = !this.#accepts.noValue && !this.#accepts.noOther;
    return skippingChanges(context, (key, old) => this.#joined(old, getOther(key)?.value ?? null), {
      // The row of the other table can be the cause of a failure, and its correction needs this one.
      keepsWrites: true,
      process: (record) => {
        const { key, value, timestamp } = record;
        if (key === null) return context.drop('it has no key, and cannot be joined');
        if (!value.isLatest) return context.drop(SUPERSEDED_REASON);
        let found = getOther(key);
        // If both caches have a deletion of the key, neither side would find a partner and delete the result.
        if (found === null && isInner && value.newValue === null) found = getFlushed(key);
        const other = found?.value ?? null;
        if (other === null && (!this.#accepts.noOther || (value.newValue === null && value.oldValue === null))) return;
        const newValue = this.#joined(value.newValue, other);
        const oldValue = this.#sendsOldValues ? this.#joined(value.oldValue, other) : null;
        const joined = { newValue, oldValue, isLatest: true };
        context.forward({ key, value: joined, timestamp: Math.max(timestamp, found?.timestamp ?? -1), headers: record.headers });
      },
    });
  };

  sendOldValues(): boolean {
    this.#own.sendOldValues(true);
    this.#other.sendOldValues(true);
    this.#sendsOldValues = true;
    return true;
  }

  sendExactOldValues(): void {
    this.#own.sendExactOldValues?.();
    this.#sendsExactOldValues = true;
  }

  view(): TableView<K, VOut> {
    const { own, other } = this.#views;
    return {
      stores: [...own.stores, ...other.stores],
      open: (context) => {
        const getOwn = own.open(context);
        const getOther = other.open(context);
        return (key): ValueAndTimestamp<VOut> | null => {
          const left = getOwn(key);
          const right = getOther(key);
          const value = right === null && !this.#accepts.noOther ? null : this.#joined(left?.value ?? null, right?.value ?? null);
          return value === null ? null : { value, timestamp: Math.max(left?.timestamp ?? -1, right?.timestamp ?? -1) };
        };
      },
    };
  }

  #joined(value: V | null, other: VOther | null): VOut | null {
    if (value === null && (!this.#accepts.noValue || other === null)) return null;
    return this.#join(value, other);
  }
}

/** Brings the results of both sides together, and keeps them if the table has a store. */
export class TableJoinMerge<K, V> implements TableOperator<K, V> {
  readonly #sides: readonly [TableOperator<K, V>, TableOperator<K, V>];
  readonly #store: string | null;
  readonly #isCached: boolean;
  #sendsOldValues = false;

  constructor(sides: readonly [TableOperator<K, V>, TableOperator<K, V>], store: string | null, isCached: boolean) {
    this.#sides = sides;
    this.#store = store;
    this.#isCached = isCached;
  }

  readonly supplier: ProcessorSupplier<K, Change<V>, K, Change<V>> = (context) => {
    const table = openTable(context as TaskContext<K, Change<V>>, this.#store, this.#sendsOldValues);
    return {
      process: (record) => {
        const { newValue, oldValue } = record.value;
        table.update(record, newValue, this.#sendsOldValues ? oldValue : null);
      },
    };
  };

  sendOldValues(): boolean {
    for (const side of this.#sides) side.sendOldValues(true);
    this.#sendsOldValues = true;
    return true;
  }

  sendExactOldValues(): void {
    // A cache passes on old values of its own.
    if (this.#isCached) return;
    for (const side of this.#sides) side.sendExactOldValues?.();
  }

  view(): TableView<K, V> {
    if (this.#store !== null) return storeView(this.#store);
    const [left, right] = this.#sides;
    return { stores: [...new Set([...left.view().stores, ...right.view().stores])], open: (context) => left.view().open(context) };
  }
}

/** Joins with tables: of a stream with a table, and of two tables. */
import type { ProcessorContext, ProcessorSupplier, StreamRecord } from '../processor.js';
import { Steps, type Work } from '../task/steps.js';
import type { TaskContext } from '../task/stream-task.js';
import type { JoinBuffer } from './join-buffer.js';
import { JoinedPairs, type Pair, type Side } from './joined-pairs.js';
import { skippingChanges } from './skipped-changes.js';
import { passOnChange, TableReader, withPassingChanges } from './table-reader.js';
import { openTable, storeView, type Change, type TableOperator, type TableView } from './table.js';

export interface StreamTableJoinOptions<K, V, KTable, VTable, VOut> {
  readonly isLeft: boolean;
  /** Whether `keyOf` is a function of the application. */
  readonly selectsKey?: boolean;
  readonly keyOf: (key: K, value: V) => KTable | null | undefined;
  readonly join: (key: K, value: V, other: VTable | null, tableKey: KTable | null) => VOut;
  /** The store that holds back the records of the stream. */
  readonly buffer?: string | undefined;
}

/** Looks up each record of a stream in a table. Changes of the table produce nothing. */
export function streamTableJoin<K, V, KTable, VTable, VOut>(
  table: TableView<KTable, VTable>,
  { isLeft, selectsKey = false, keyOf, join, buffer }: StreamTableJoinOptions<K, V, KTable, VTable, VOut>,
): ProcessorSupplier<K, V, K, VOut> {
  return (given) => {
    const context = given as TaskContext<K, VOut>;
    const get = table.open(context);
    const held = buffer === undefined ? null : context.getStateStore<JoinBuffer<K, V>>(buffer);
    const highest = held === null ? { ms: -1 } : context.localTime(held.name, held.latestMs);
    const emit = (): Steps => new Steps(null, joinDue);
    const time = context.limitTime(
      held === null ? undefined : { store: held.name, highest, dueTimes: (untilMs) => held.dueTimes(untilMs), emit },
    );
    // This tells the limit that it holds the operator back, also if no further record comes.
    if (held !== null) time.limited(highest.ms);
    const joinWith = (tableKey: KTable | null, record: StreamRecord<K, V>): void => {
      const found = tableKey === null ? null : (get(tableKey, record.timestamp)?.value ?? null);
      if (isLeft || found !== null) context.forward({ ...record, value: join(record.key, record.value, found, tableKey) });
    };
    function* joinDue(): Work {
      for (const [recordContext, read] of held!.take(time.limited(highest.ms)))
        yield context.detach(recordContext, () => {
          const due = read();
          joinWith(keyOf(due.key, due.value) ?? null, due);
        });
    }
    return {
      process: (record) => {
        const { key, value } = record;
        if (value === null) return context.incomplete('value');
        const selected = keyOf(key, value);
        const tableKey = selected ?? null;
        if (tableKey === null && !isLeft) return context.incomplete('key', selectsKey ? selected === null : undefined);
        // A record without a key has nothing to wait for.
        if (held === null || key === null || !held.put(record, time)) return joinWith(tableKey, record);
        highest.ms = Math.max(highest.ms, record.timestamp);
        return emit();
      },
    };
  };
}

const otherSide = { left: 'right', right: 'left' } as const;
const noChange: Change<never> = { newValue: null, oldValue: null, isLatest: true };

export interface TableJoinOptions<VLeft, VRight, VOut> {
  readonly join: (left: VLeft | null, right: VRight | null) => VOut;
  /** Whether a row of this side has a result without a partner. */
  readonly isOuter: Readonly<Record<Side, boolean>>;
  /** Null if the results are not kept. */
  readonly store: string | null;
}

/** A join of two tables. Each side reacts to changes of its own table and looks up the other one. `supplier` merges their results. */
export class TableJoin<K, VLeft, VRight, VOut> implements TableOperator<K, VOut> {
  readonly views: Readonly<Record<Side, TableView<K, unknown>>>;
  readonly #tables: readonly TableOperator<K, unknown>[];
  readonly #options: TableJoinOptions<VLeft, VRight, VOut>;
  readonly #pairsByTask = new WeakMap<object, JoinedPairs>();
  #sendsOldValues = false;

  constructor(left: TableOperator<K, VLeft>, right: TableOperator<K, VRight>, options: TableJoinOptions<VLeft, VRight, VOut>) {
    this.views = { left: left.view(), right: right.view() };
    this.#tables = [left, right];
    this.#options = options;
  }

  sideSupplier(side: Side): ProcessorSupplier<K, Change<unknown>, K, Change<VOut>> {
    const opposite = otherSide[side];
    const { isOuter } = this.#options;
    const isInner = !isOuter.left && !isOuter.right;
    const pairOf = (own: unknown, other: unknown): Pair => (side === 'left' ? { left: own, right: other } : { left: other, right: own });
    return (given) => {
      const context = given as TaskContext<K, Change<VOut>>;
      const pairs = this.#pairsOf(context);
      const reader: TableReader<K, unknown> = new TableReader(context, this.views[opposite], (key) => {
        if (pairs.awaits(key, opposite) && !willBeTold(key, reader.latest(key).found !== null)) pairs.cancel[opposite]!(key);
      });
      // A table that has not passed on a row need not pass on that it is absent.
      const willBeTold = (key: K, hasRow: boolean): boolean => hasRow || (this.#sendsOldValues && reader.passedOn(key) !== null);
      const process = ({ key, value, timestamp, headers }: StreamRecord<K, Change<unknown>>): void => {
        if (key === null) return context.incomplete('key');
        if (!value.isLatest) return;
        const { found, isCached, isPassing } = reader.latest(key);
        const isEarly = isCached || (isPassing && !pairs.isTold(key, opposite));
        const other = found?.value ?? null;
        const pair = pairOf(value.newValue, other);
        let last = pairs.last(key);
        if (this.#sendsOldValues) last ??= pairOf(value.oldValue, isEarly ? reader.passedOn(key) : other);
        // If both tables delete the key at once, neither side finds a partner.
        const mayHaveResult = last === undefined ? isInner && isEarly && value.newValue === null : this.#hasResult(last);
        const isIgnored = other === null && (!isOuter[side] || (value.newValue === null && value.oldValue === null)) && !mayHaveResult;
        if (isIgnored && last === undefined) return;
        const newValue = isIgnored ? null : this.#joined(pair);
        const oldValue = this.#sendsOldValues ? this.#joined(last!) : null;
        pairs.set(key, side, pair, isEarly && willBeTold(key, other !== null) ? opposite : null);
        if (isIgnored) return;
        const joined = { newValue, oldValue, isLatest: true };
        context.forward({ key, value: joined, timestamp: Math.max(timestamp, found?.timestamp ?? -1), headers });
      };
      pairs.cancel[side] = (key) => {
        const { timestamp, headers } = context.recordContext;
        process({ key: key as K, value: noChange, timestamp, headers });
      };
      const useOld = (key: K, old: unknown): unknown => this.#joined(pairs.last(key) ?? pairOf(old, reader.passedOn(key)));
      // The row of the other table can be the cause of a failure, and its correction needs this one.
      return skippingChanges(context, useOld, { keepsWrites: true, process }, { usesOldValues: this.#sendsOldValues });
    };
  }

  readonly supplier: ProcessorSupplier<K, Change<VOut>, K, Change<VOut>> = (given) => {
    const context = given as TaskContext<K, Change<VOut>>;
    const { store } = this.#options;
    if (store === null) return { process: (record) => passOnChange(context, this, record) };
    const table = openTable(context, store, this.#sendsOldValues);
    return { process: (record) => table.update(record, record.value.newValue, record.value.oldValue) };
  };

  sendOldValues(): boolean {
    for (const table of this.#tables) table.sendOldValues(true);
    this.#sendsOldValues = true;
    return true;
  }

  view(): TableView<K, VOut> {
    if (this.#options.store !== null) return storeView(this.#options.store);
    const { left, right } = this.views;
    return {
      stores: [...new Set([...left.stores, ...right.stores])],
      open: (context) => {
        const { cache } = context as TaskContext;
        const getLeft = left.open(context);
        const getRight = right.open(context);
        return withPassingChanges(context, this, (key: K) => {
          const rows = { left: getLeft(key), right: getRight(key) };
          const last = cache.lookup === 'passed on' ? this.#pairsOf(context).last(key) : undefined;
          const value = this.#joined(last ?? { left: rows.left?.value ?? null, right: rows.right?.value ?? null });
          return value === null ? null : { value, timestamp: Math.max(rows.left?.timestamp ?? -1, rows.right?.timestamp ?? -1) };
        });
      },
    };
  }

  #pairsOf(given: ProcessorContext<never, never>): JoinedPairs {
    const context = given as TaskContext;
    if (!this.#pairsByTask.has(context.task)) this.#pairsByTask.set(context.task, new JoinedPairs(context));
    return this.#pairsByTask.get(context.task)!;
  }

  #hasResult({ left, right }: Pair): boolean {
    const { isOuter } = this.#options;
    return left === null ? right !== null && isOuter.right : right !== null || isOuter.left;
  }

  #joined(pair: Pair): VOut | null {
    return this.#hasResult(pair) ? this.#options.join(pair.left as VLeft | null, pair.right as VRight | null) : null;
  }
}

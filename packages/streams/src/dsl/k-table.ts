/** A table: the latest value of each key. */
import { checkChoice } from '../arguments.js';
import { Suppressed, suppressBuffer, TableSuppress } from '../operators/suppress.js';
import { TableJoin } from '../operators/table-joins.js';
import { TableMap, tableRepartition, type Change, type TableFunction, type TableOperator } from '../operators/table.js';
import type { ProcessorContext } from '../processor.js';
import { immediate, synchronous, type NoPromise } from '../promises.js';
import { TopologyError } from '../streams-error.js';
import { milliseconds } from '../windows.js';
import { custom } from '../topology/suppliers.js';
import { addProcessor, copartition, type Flow } from './flow.js';
import { joinByForeignKey } from './foreign-key-join.js';
import { KGroupedTable } from './k-grouped-table.js';
import type { KStream } from './k-stream.js';
import { isMaterialized, tableStore, tableStoreOptions, type Grouped, type Materialized, type Named, type TableJoined } from './options.js';
import { GraphNode } from './topology-graph.js';

export class KTable<K, V> {
  readonly flow: Flow<K, V>;
  readonly operator: TableOperator<K, V>;
  /** The name of the store that can be read; null if the table has none. */
  readonly queryableStoreName: string | null;
  /** How long a versioned table keeps earlier values, also one that is computed from it; null for others. */
  readonly historyMs: number | null;

  /** Call `builder.table()` instead. */
  constructor(
    flow: Flow<K, V>,
    operator: TableOperator<K, V>,
    { store, historyRetention }: Pick<Materialized<K, V>, 'store' | 'historyRetention'>,
    inheritedHistoryMs: number | null = null,
  ) {
    if (historyRetention !== undefined && store === undefined)
      throw new TypeError(`historyRetention=${historyRetention}: a versioned table needs the name of its store too, as the option store`);
    this.flow = flow;
    this.operator = operator;
    this.queryableStoreName = store ?? null;
    this.historyMs = historyRetention === undefined ? inheritedHistoryMs : milliseconds('historyRetention', historyRetention);
  }

  /** Keeps the keys whose values fit. The others are deleted from the result. */
  filter(predicate: (key: K, value: V) => boolean, options: Materialized<K, V> = {}): KTable<K, V> {
    const checked = synchronous('filter() of a table: the predicate', predicate);
    return this.#map('KTABLE-FILTER-', (key, value) => (checked(key, value) ? value : null), options, true);
  }

  filterNot(predicate: (key: K, value: V) => boolean, options: Materialized<K, V> = {}): KTable<K, V> {
    const checked = synchronous('filterNot() of a table: the predicate', predicate);
    return this.#map('KTABLE-FILTER-', (key, value) => (checked(key, value) ? null : value), options, true);
  }

  /** `mapper` does not get deletions. If it returns null, the key is deleted from the result. */
  mapValues<VOut>(mapper: ((value: V, key: K) => VOut | null) & NoPromise<VOut>, options: Materialized<K, VOut> = {}): KTable<K, VOut> {
    const checked = synchronous('mapValues() of a table: the mapper', mapper);
    return this.#map<VOut>('KTABLE-MAPVALUES-', (key, value) => checked(value, key), options, false);
  }

  /**
   * As `mapValues`, with a function that can use state stores. `stores` are their names. The function also gets the null of a deleted key.
   * It is made for each task, and again for each join with this table, unless the table has a store.
   */
  transformValues<VOut>(
    supplier: (context: Omit<ProcessorContext, 'forward'>) => ((value: V | null, key: K) => VOut | null) & NoPromise<VOut>,
    { stores = [], ...options }: Materialized<K, VOut> & { stores?: readonly string[] | undefined } = {},
  ): KTable<K, VOut> {
    const open: TableFunction<K, V, VOut> = (context) => {
      const transform = immediate('transformValues(): the supplier', supplier(context));
      return (key, value) => immediate('transformValues(): the function', transform(value, key));
    };
    return this.#compute('KTABLE-TRANSFORMVALUES-', open, options, { isFilter: false, stores });
  }

  /** The changes of the table. A deletion is a record with the value null, and the type says so. */
  toStream(options: Named & { tombstones: 'keep' }): KStream<K, V | null>;
  /** With `tombstones: 'drop'`, deletions are left out. Without the option, they are records with the value null, which the type does not show. */
  toStream(options?: Named & { tombstones?: 'drop' }): KStream<K, V>;
  toStream(options: Named & { tombstones?: 'keep' | 'drop' } = {}): KStream<K, V> | KStream<K, V | null> {
    if (typeof options === 'function') throw new TypeError('toStream(): expected options. For another key, use toStream().selectKey()');
    const { tombstones = 'keep', ...named } = options;
    checkChoice('toStream(): tombstones', tombstones, ['keep', 'drop']);
    this.flow.graph.optionUses.add('toStream()', 'named', named);
    const added = this.flow.graph.nameOr(named.name, 'KTABLE-TOSTREAM-');
    const node = addProcessor<K, Change<V>, K, V>(
      this.flow,
      added,
      (context) => ({
        process: ({ key, value, timestamp, headers }) => {
          // A stream has null where its type does not say so, as in Java.
          if (value.newValue !== null || tombstones === 'keep') context.forward({ key, value: value.newValue as V, timestamp, headers });
        },
      }),
      { changesValue: true },
    );
    return new this.flow.graph.classes.KStream({ ...this.flow, name: added, node }, false);
  }

  /** Holds back changes, until their window closes or for some time. */
  suppress(suppressed: Suppressed<K>): KTable<K, V> {
    if (this.historyMs !== null)
      throw new TopologyError(
        'suppress() is only supported for non-versioned KTables (note that version semantics might be inherited from upstream)',
      );
    const { graph, node } = this.flow;
    const { key = graph.topology.defaultSerdes.key, value = graph.topology.defaultSerdes.value } = this.flow;
    const { options, untilWindowCloses, waitMs } = suppressed;
    const name = options.name ?? graph.processorName('KTABLE-SUPPRESS-');
    const store = options.name === undefined ? graph.storeName('KTABLE-SUPPRESS-') : `${options.name}-store`;
    const operator = new TableSuppress(this.operator, store, suppressed, untilWindowCloses ? graceOf(node, '') : waitMs);
    const buffer = suppressBuffer(store, key, value, options);
    const added = addProcessor(this.flow, name, operator.supplier, {}, [buffer]);
    return new KTable({ ...this.flow, name, node: added, sources: new Set([this.flow.name]) }, operator, {});
  }

  /** Groups the table by a new key, to aggregate it. */
  groupBy<KOut, VOut>(selector: (key: K, value: V) => readonly [KOut, VOut], options: Grouped<KOut, VOut> = {}): KGroupedTable<KOut, VOut> {
    this.flow.graph.optionUses.add('groupBy()', 'grouped', options);
    const { graph, sources } = this.flow;
    const name = graph.nameOr(options.name, 'KTABLE-SELECT-');
    const node = addProcessor(this.flow, name, tableRepartition(synchronous('groupBy() of a table: the selector', selector)));
    this.operator.sendOldValues(true);
    return new KGroupedTable({ graph, name, node, key: options.key, value: options.value, sources }, options.name);
  }

  /** The keys that both tables have. */
  join<VOther, VOut>(
    other: KTable<K, VOther>,
    joiner: ((left: V, right: NoInfer<VOther>) => VOut) & NoPromise<VOut>,
    options?: Materialized<K, VOut>,
  ): KTable<K, VOut>;
  /** Looks up each row in a table with other keys. `foreignKeyOf` returns the key; rows with null are left out. */
  join<KOther, VOther, VOut>(
    other: KTable<KOther, VOther>,
    foreignKeyOf: (value: V, key: K) => NoInfer<KOther> | null | undefined,
    joiner: ((left: V, right: NoInfer<VOther>) => VOut) & NoPromise<VOut>,
    options?: Materialized<K, VOut> & TableJoined<K, KOther>,
  ): KTable<K, VOut>;
  join(other: unknown, ...rest: unknown[]): KTable<K, unknown> {
    return this.#joinEither(other, rest, false);
  }

  /** The keys of this table, with null if the other one does not have them. */
  leftJoin<VOther, VOut>(
    other: KTable<K, VOther>,
    joiner: ((left: V, right: NoInfer<VOther> | null) => VOut) & NoPromise<VOut>,
    options?: Materialized<K, VOut>,
  ): KTable<K, VOut>;
  leftJoin<KOther, VOther, VOut>(
    other: KTable<KOther, VOther>,
    foreignKeyOf: (value: V, key: K) => NoInfer<KOther> | null | undefined,
    joiner: ((left: V, right: NoInfer<VOther> | null) => VOut) & NoPromise<VOut>,
    options?: Materialized<K, VOut> & TableJoined<K, KOther>,
  ): KTable<K, VOut>;
  leftJoin(other: unknown, ...rest: unknown[]): KTable<K, unknown> {
    return this.#joinEither(other, rest, true);
  }

  /** The keys of either table, with null where one does not have them. */
  outerJoin<VOther, VOut>(
    other: KTable<K, VOther>,
    joiner: ((left: V | null, right: NoInfer<VOther> | null) => VOut) & NoPromise<VOut>,
    options: Materialized<K, VOut> = {},
  ): KTable<K, VOut> {
    return this.#join<VOther, VOut>(other, synchronous('outerJoin(): the joiner', joiner), options, { left: true, right: true });
  }

  #joinEither(other: unknown, rest: unknown[], isLeft: boolean): KTable<K, unknown> {
    type Joiner = (left: V | null, right: unknown) => unknown;
    const operator = isLeft ? 'leftJoin()' : 'join()';
    if (!(other instanceof KTable)) throw new TypeError(`${operator} of a table: expected another table`);
    // The overloads have checked the arguments.
    if (typeof rest[1] === 'function') {
      const [foreignKeyOf, join, options] = rest as [(value: V, key: K) => unknown, Joiner, Materialized<K, unknown>?];
      const functions = {
        foreignKeyOf: synchronous(`${operator}: the function that selects the foreign key`, foreignKeyOf),
        join: synchronous(`${operator}: the joiner`, join),
      };
      return joinByForeignKey(this, other as KTable<unknown, unknown>, { ...functions, isLeft }, options ?? {});
    }
    const [joiner, options] = rest as [Joiner, Materialized<K, unknown>?];
    return this.#join(other as KTable<K, unknown>, synchronous(`${operator}: the joiner`, joiner), options ?? {}, {
      left: isLeft,
      right: false,
    });
  }

  #map<VOut>(
    prefix: string,
    compute: (key: K, value: V) => VOut | null,
    options: Materialized<K, VOut>,
    isFilter: boolean,
  ): KTable<K, VOut> {
    // Kafka Streams uses up a number for the store, although there is none without a name.
    if (isMaterialized(options) && options.store === undefined) this.flow.graph.storeName(prefix);
    return this.#compute(prefix, () => (key, value) => (value === null ? null : compute(key, value)), options, { isFilter, stores: [] });
  }

  #compute<VOut>(
    prefix: string,
    open: TableFunction<K, V, VOut>,
    options: Materialized<K, VOut>,
    { isFilter, stores }: { isFilter: boolean; stores: readonly string[] },
  ): KTable<K, VOut> {
    this.flow.graph.optionUses.add('the options of a table', 'materialized', options);
    const { graph, sources } = this.flow;
    const name = graph.nameOr(options.name, prefix);
    const key = options.key ?? this.flow.key;
    // Only a filter leaves the type of the values as it is.
    const value = options.value ?? (isFilter ? (this.flow.value as Materialized<K, VOut>['value']) : undefined);
    const operator = new TableMap<K, V, VOut>(this.operator, open, {
      isFilter,
      isParentVersioned: this.historyMs !== null,
      store: options.store ?? null,
      otherStores: stores,
    });
    const own = options.store === undefined ? [] : [tableStore(tableStoreOptions(graph, prefix, options, { key, value }))];
    const node = addProcessor(this.flow, name, stores.length > 0 ? custom(operator.supplier) : operator.supplier, { buffers: false }, [
      ...stores,
      ...own,
    ]);
    const inheritedHistoryMs = options.store === undefined ? this.historyMs : null;
    return new KTable<K, VOut>({ graph, name, node, key, value, sources }, operator, options, inheritedHistoryMs);
  }

  #join<VOther, VOut>(
    other: KTable<K, VOther>,
    joiner: (left: V | null, right: VOther | null) => VOut,
    options: Materialized<K, VOut>,
    isOuter: { left: boolean; right: boolean },
  ): KTable<K, VOut> {
    const { graph, key } = this.flow;
    const store = isMaterialized(options) ? tableStoreOptions(graph, 'KTABLE-MERGE-', options, { key }) : null;
    const name = graph.nameOr(options.name, 'KTABLE-MERGE-');
    const sources = copartition(this.flow, other.flow);
    if (isOuter.left) this.operator.sendOldValues(true);
    if (isOuter.right) other.operator.sendOldValues(true);
    const leftName = graph.nameOr(options.name, 'KTABLE-JOINTHIS-', '-join-this');
    const rightName = graph.nameOr(options.name, 'KTABLE-JOINOTHER-', '-join-other');
    const operator = new TableJoin(this.operator, other.operator, { join: joiner, isOuter, store: store?.name ?? null });
    const node = new GraphNode(name, (topology) => {
      topology.addProcessor(leftName, operator.sideSupplier('left'), this.flow.name);
      topology.addProcessor(rightName, operator.sideSupplier('right'), other.flow.name);
      topology.addProcessor(name, operator.supplier, leftName, rightName);
      topology.connectProcessorAndStateStores(leftName, ...operator.views.right.stores);
      topology.connectProcessorAndStateStores(rightName, ...operator.views.left.stores);
      if (store !== null) topology.addStateStore(tableStore(store), name);
    });
    graph.add([this.flow.node, other.flow.node], node);
    const flow = { graph, name, node, key: store?.key ?? key, value: store?.value, sources };
    return new KTable<K, VOut>(flow, operator, { ...options, store: store?.name });
  }
}

/** How long after its end a window of this table is still open. With several aggregations before it, the longest time counts. */
function graceOf(node: GraphNode, chain: string): number {
  if (node.traits.graceMs !== undefined) return node.traits.graceMs;
  const path = chain === '' ? node.name : `${node.name}->${chain}`;
  if (node.parents.size === 0) throw new TopologyError(`Window close time is only defined for windowed computations. Got [${path}].`);
  return Math.max(...[...node.parents].map((parent) => graceOf(parent, path)));
}

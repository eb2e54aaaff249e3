/** What all aggregations of streams have in common: their nodes, stores and repartition topics. */
import { valueText } from '@millrace/config/options';
import type { Serde } from '@millrace/serialization';
import {
  type EmitStrategy,
  SessionAggregate,
  SlidingWindowAggregate,
  StreamAggregate,
  TimeWindowAggregate,
  type Aggregation,
} from '../operators/aggregate.js';
import type { Change, TableOperator } from '../operators/table.js';
import type { ProcessorSupplier } from '../processor.js';
import { synchronous } from '../promises.js';
import { long, sessionWindowed, timeWindowed } from '../serdes.js';
import { sessionTableStore } from '../state/session-store.js';
import type { StoreBuilder } from '../state/state-store.js';
import { windowTableStore } from '../state/window-store.js';
import { milliseconds, type SessionWindows, SlidingWindows, type FixedWindows, type Windowed } from '../windows.js';
import { addProcessor, type Flow } from './flow.js';
import { KTable } from './k-table.js';
import {
  defined,
  isMaterialized,
  refuseOptions,
  tableStore,
  tableStoreOptions,
  type Materialized,
  type TableStoreOptions,
} from './options.js';
import { erased, repartition } from './repartition.js';
import type { GraphNode, NodeTraits } from './topology-graph.js';

/** What differs between aggregations with and without windows. */
export interface AggregateParts<K, V, KOut, VOut> {
  readonly operator: TableOperator<KOut, VOut> & { readonly supplier: ProcessorSupplier<K, V, KOut, Change<VOut>> };
  readonly store: StoreBuilder;
  readonly key: Serde<KOut>;
  readonly traits?: NodeTraits;
}

/** Makes the parts from the options of the store, which have a name by then. */
export type MakeParts<K, V, KOut, VOut> = (
  store: TableStoreOptions<K, VOut>,
  aggregation: Aggregation<K, V, VOut>,
  options: Materialized<K, VOut>,
) => AggregateParts<K, V, KOut, VOut>;

/** Adds an aggregation and, if keys have changed, a repartition topic before it. */
export class Aggregator<K, V> {
  readonly #flow: Flow<K, V>;
  readonly #options: { readonly needsRepartition: boolean; readonly repartitionName: string | undefined };
  #repartition: GraphNode | null = null;

  constructor(flow: Flow<K, V>, options: { needsRepartition: boolean; repartitionName: string | undefined }) {
    this.#flow = flow;
    this.#options = options;
  }

  count<KOut>(make: MakeParts<K, V, KOut, number>, options: Materialized<K, number>): KTable<KOut, number> {
    // Kafka Streams uses up a number here.
    if (isMaterialized(options) && options.store === undefined) this.#flow.graph.storeName('KSTREAM-AGGREGATE-');
    const aggregation = { initializer: () => 0, aggregator: (_key: K, _value: V, count: number) => count + 1 };
    return this.add('count', make, aggregation, { value: long(), ...defined(options) });
  }

  reduce<KOut>(make: MakeParts<K, V, KOut, V>, reducer: (aggregate: V, value: V) => V, options: Materialized<K, V>): KTable<KOut, V> {
    return this.add('reduce', make, reduction(reducer), { value: this.#flow.value, ...defined(options) });
  }

  add<KOut, VOut>(
    method: string,
    make: MakeParts<K, V, KOut, VOut>,
    aggregation: Aggregation<K, V, VOut>,
    options: Materialized<K, VOut>,
  ): KTable<KOut, VOut> {
    const { graph, key, value } = this.#flow;
    const prefix = method === 'reduce' ? 'KSTREAM-REDUCE-' : 'KSTREAM-AGGREGATE-';
    const store = tableStoreOptions(graph, prefix, options, { key });
    graph.optionUses.add('an aggregation', 'windowed', options);
    const name = graph.nameOr(options.name, prefix);
    let { node, sources } = this.#flow;
    if (this.#options.needsRepartition) {
      const { repartitionName } = this.#options;
      const created = repartition(graph, repartitionName ?? store.name, { ...erased({ key, value }), canMerge: true });
      if (this.#repartition === null || repartitionName === undefined) this.#repartition = created;
      node = graph.add(node, this.#repartition);
      sources = new Set([created.name]);
    }
    const parts = make(store, aggregation, options);
    const added = addProcessor({ ...this.#flow, node }, name, parts.operator.supplier, parts.traits, [{ ...parts.store, method }]);
    return new KTable({ graph, name, node: added, key: parts.key, value: store.value, sources }, parts.operator, options);
  }
}

/** The functions of `aggregate()`, with checks of their results. */
export function checkedAggregation<K, V, VOut>(
  initializer: () => VOut,
  aggregator: (key: K, value: V, aggregate: VOut) => VOut,
): Aggregation<K, V, VOut> {
  return {
    initializer: synchronous('aggregate(): the initializer', initializer),
    aggregator: synchronous('aggregate(): the aggregator', aggregator),
  };
}

/** The first value is the aggregate of a new group. */
export function reduction<K, V>(reducer: (aggregate: V, value: V) => V): Aggregation<K, V, V> {
  const reduce = synchronous('reduce(): the reducer', reducer);
  return {
    initializer: () => null,
    aggregator: (_key, value, aggregate) => ((aggregate as V | null) === null ? value : reduce(aggregate, value)),
  };
}

export function byKey<K, V, VOut>(
  store: TableStoreOptions<K, VOut>,
  aggregation: Aggregation<K, V, VOut>,
  options: Materialized<K, VOut>,
): AggregateParts<K, V, K, VOut> {
  refuseOptions(`store ${store.name}`, options, { retention: 'only windows expire' });
  return {
    operator: new StreamAggregate(store.name, aggregation),
    store: { ...tableStore(store), mirrorsInput: false, isTable: false },
    key: store.key,
  };
}

export function timeWindowParts<K, V, VOut>(
  windows: FixedWindows,
  emitStrategy: EmitStrategy = 'onWindowUpdate',
): MakeParts<K, V, Windowed<K>, VOut> {
  const isSliding = windows instanceof SlidingWindows;
  if (!isSliding && typeof windows?.windowsFor !== 'function')
    throw new TypeError(`windowedBy(): expected windows such as TimeWindows.ofSize('5m').withGrace('1m'), got ${valueText(windows)}`);
  const { graceMs } = windows;
  const windowSizeMs = isSliding ? windows.timeDifferenceMs : windows.sizeMs;
  const neededMs = (isSliding ? 2 : 1) * windowSizeMs + graceMs;
  const isFinal = emitStrategy === 'onWindowClose';
  return (store, aggregation, options) => {
    // As in Java, the store for final results keeps windows for one millisecond more, and has no cache for sliding windows.
    const retentionMs = retentionOf(store.name, options, neededMs) + (isFinal ? 1 : 0);
    const caching = isFinal && isSliding ? false : store.caching;
    const operator = isSliding
      ? new SlidingWindowAggregate(store.name, windows, aggregation, emitStrategy)
      : new TimeWindowAggregate(store.name, windows, aggregation, emitStrategy);
    return {
      operator,
      store: { ...windowTableStore({ ...store, caching, windowSizeMs, retentionMs }, operator.readers), isFinal },
      key: timeWindowed(store.key, windowSizeMs),
      traits: { graceMs, lacksGrace: windows.givenGraceMs === undefined },
    };
  };
}

export function sessionParts<K, V, VOut>(
  windows: SessionWindows,
  merger: (key: K, left: VOut, right: VOut) => VOut,
  emitStrategy: EmitStrategy = 'onWindowUpdate',
): MakeParts<K, V, Windowed<K>, VOut> {
  const { gapMs, graceMs } = windows;
  const isFinal = emitStrategy === 'onWindowClose';
  return (store, aggregation, options) => {
    const retentionMs = retentionOf(store.name, options, gapMs + graceMs);
    const caching = isFinal ? false : store.caching;
    const operator = new SessionAggregate(store.name, windows, aggregation, synchronous('aggregate(): the merger', merger), emitStrategy);
    return {
      operator,
      store: { ...sessionTableStore({ ...store, caching, retentionMs }, operator.readers), isFinal },
      key: sessionWindowed(store.key),
      traits: { graceMs: gapMs + graceMs, lacksGrace: windows.givenGraceMs === undefined },
    };
  };
}

function retentionOf(
  store: string,
  { retention, historyRetention }: Pick<Materialized<unknown, unknown>, 'retention' | 'historyRetention'>,
  neededMs: number,
): number {
  if (historyRetention !== undefined)
    throw new TypeError(
      `historyRetention=${historyRetention} for store ${store}: windows have no versions; use retention to keep them longer`,
    );
  const retentionMs = retention === undefined ? neededMs : milliseconds('retention', retention);
  if (retentionMs < neededMs)
    throw new RangeError(
      `retention=${retention} for store ${store}: expected at least ${neededMs} ms, because windows can be open that long`,
    );
  return retentionMs;
}

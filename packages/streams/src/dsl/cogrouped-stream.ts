/** Streams with the same keys that are aggregated into one table. */
import type { ProcessorSupplier } from '../processor.js';
import type { NoPromise } from '../promises.js';
import { type Change, type TableOperator, type TableView } from '../operators/table.js';
import { type FixedWindows, SessionWindows, type Windowed } from '../windows.js';
import { byKey, checkedAggregation, sessionParts, timeWindowParts, type MakeParts } from './aggregator.js';
import { addProcessor, copartition } from './flow.js';
import type { KGroupedStream } from './k-grouped-stream.js';
import { KTable } from './k-table.js';
import { tableStoreOptions, type Materialized } from './options.js';
import { erased, repartition } from './repartition.js';
import { GraphNode, type TopologyGraph } from './topology-graph.js';

type Aggregate<K, VOut> = (key: K, value: unknown, aggregate: VOut) => VOut;

/** The table that all aggregations write. */
class CogroupedTable<K, V> implements TableOperator<K, V> {
  readonly #parts: readonly TableOperator<K, V>[];

  constructor(parts: readonly TableOperator<K, V>[]) {
    this.#parts = parts;
  }

  readonly supplier: ProcessorSupplier<K, Change<V>, K, Change<V>> = (context) => ({ process: (record) => context.forward(record) });

  sendOldValues(): boolean {
    for (const part of this.#parts) part.sendOldValues(true);
    return true;
  }

  view(readsClosed?: boolean): TableView<K, V> {
    return this.#parts[0]!.view(readsClosed);
  }
}

export class CogroupedKStream<K, VOut> {
  readonly #graph: TopologyGraph;
  readonly #groups = new Map<KGroupedStream<K, unknown>, Aggregate<K, VOut>>();

  /** Call `grouped.cogroup()` instead. */
  constructor(graph: TopologyGraph) {
    this.#graph = graph;
  }

  /** Adds a stream, with the function that adds its values to the aggregate. */
  cogroup<V>(grouped: KGroupedStream<K, V>, aggregator: (key: K, value: V, aggregate: VOut) => VOut): this {
    this.#groups.set(grouped as unknown as KGroupedStream<K, unknown>, aggregator as Aggregate<K, VOut>);
    return this;
  }

  aggregate(initializer: (() => VOut) & NoPromise<VOut>, options: Materialized<K, VOut> = {}): KTable<K, VOut> {
    return this.#aggregate<K>(byKey, initializer, options);
  }

  windowedBy(windows: FixedWindows): {
    aggregate(initializer: (() => VOut) & NoPromise<VOut>, options?: Materialized<K, VOut>): KTable<Windowed<K>, VOut>;
  };
  windowedBy(windows: SessionWindows): {
    aggregate(
      initializer: () => VOut,
      merger: (key: K, left: VOut, right: VOut) => VOut,
      options?: Materialized<K, VOut>,
    ): KTable<Windowed<K>, VOut>;
  };
  windowedBy(windows: FixedWindows | SessionWindows): unknown {
    if (windows instanceof SessionWindows)
      return {
        aggregate: (initializer: () => VOut, merger: (key: K, left: VOut, right: VOut) => VOut, options: Materialized<K, VOut> = {}) =>
          this.#aggregate(sessionParts(windows, merger), initializer, options),
      };
    return {
      aggregate: (initializer: () => VOut, options: Materialized<K, VOut> = {}) =>
        this.#aggregate(timeWindowParts(windows), initializer, options),
    };
  }

  #aggregate<KOut>(make: MakeParts<K, unknown, KOut, VOut>, initializer: () => VOut, options: Materialized<K, VOut>): KTable<KOut, VOut> {
    const graph = this.#graph;
    const [first, ...others] = [...this.#groups.keys()];
    const store = tableStoreOptions(graph, 'COGROUPKSTREAM-AGGREGATE-', options, { key: first!.flow.key });
    graph.optionUses.add('an aggregation', 'windowed', options);
    const parents = [...this.#groups.keys()].map(({ flow, grouping }) =>
      grouping.needsRepartition
        ? graph.add(flow.node, repartition(graph, grouping.repartitionName ?? store.name, { ...erased(flow), canMerge: true }))
        : flow.node,
    );
    copartition(first!.flow, { graph, sources: new Set(others.flatMap(({ flow }) => [...flow.sources])) });
    const parts = [...this.#groups.values()].map((aggregator) => make(store, checkedAggregation(initializer, aggregator), options));
    const nodes = [...this.#groups.keys()].map(({ flow }, index) => {
      const name = graph.nameOr(options.name, 'COGROUPKSTREAM-AGGREGATE-', `-cogroup-agg-${index}`);
      const { operator, store: built, traits } = parts[index]!;
      return addProcessor({ ...flow, node: parents[index]! }, name, operator.supplier, traits, [index === 0 ? built : store.name]);
    });
    const name = graph.nameOr(options.name, 'COGROUPKSTREAM-MERGE-', '-cogroup-merge');
    const operator = new CogroupedTable(parts.map((part) => part.operator));
    const node = new GraphNode(name, (topology, before) => void topology.addProcessor(name, operator.supplier, ...before));
    graph.add(nodes, node);
    const flow = { graph, name, node, key: parts[0]!.key, value: store.value, sources: new Set([name]) };
    return new KTable(flow, operator, options);
  }
}

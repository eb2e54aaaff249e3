/** Builds a topology from streams and tables. */
import { valueText } from '@millrace/config/options';
import { isRegExp } from '@millrace/platform/value-kinds';
import { storeView, TableSource } from '../operators/table.js';
import type { ProcessorSupplier } from '../processor.js';
import type { StoreBuilder } from '../state/state-store.js';
import { TopologyError } from '../streams-error.js';
import type { TopicPattern, Topology, TopologyOptions } from '../topology/topology.js';
import { custom } from '../topology/suppliers.js';
import { GlobalKTable } from './global-k-table.js';
import { withInputSubject } from './input-subject.js';
import { KStream } from './k-stream.js';
import { KTable } from './k-table.js';
import { tableStore, tableStoreOptions, type Consumed, type Materialized } from './options.js';
import { repartition } from './repartition.js';
import { GraphNode, TopologyGraph, type BuildOptions } from './topology-graph.js';

export class StreamsBuilder {
  readonly #graph: TopologyGraph;

  constructor(options: TopologyOptions = {}) {
    this.#graph = new TopologyGraph(options);
    this.#graph.classes = { KStream, KTable };
  }

  /** Reads topics. Without serdes, keys are text and values JSON. */
  stream<K = string, V = unknown>(topics: string | readonly string[] | TopicPattern, options: Consumed<K, V> = {}): KStream<K, V> {
    this.#graph.optionUses.add('stream()', 'consumed', options);
    if (isRegExp(topics) || (typeof topics !== 'string' && Object(topics) !== topics))
      throw new TypeError(`stream(): expected a topic, a list of topics or { pattern }, got ${valueText(topics)}`);
    const graph = this.#graph;
    const read = typeof topics === 'string' ? [topics] : 'pattern' in topics ? topics : [...topics];
    const streamOf = 'pattern' in read ? [String(read.pattern)] : read;
    const name = graph.nameOr(options.name, 'KSTREAM-SOURCE-');
    const node = new GraphNode(name, (topology) => void topology.addSource(name, read, options), { streamOf });
    graph.add(graph.root, node);
    return new KStream({ graph, name, node, key: options.key, value: options.value, sources: new Set([name]) }, false);
  }

  /** Reads a topic as a table: the latest value of each key. */
  table<K = string, V = unknown>(topic: string, options: Consumed<K, V> & Materialized<K, V> = {}): KTable<K, V> {
    const graph = this.#graph;
    const store = this.#storeOf(topic, options);
    graph.optionUses.add('the options of a table', 'consumed', options);
    const source = graph.nameOr(options.name, 'KSTREAM-SOURCE-', '-source');
    const name = graph.nameOr(options.name, 'KTABLE-SOURCE-');
    const operator = new TableSource<K, V>(store.name, options.store !== undefined);
    const tableSource = { restoresFromSource: false };
    const write: ConstructorParameters<typeof GraphNode>[1] = (topology) => {
      topology.addSource(source, topic, options);
      topology.addProcessor(name, operator.supplier, source);
      if (!operator.isMaterialized) return;
      const { restoresFromSource } = tableSource;
      topology.addStateStore(tableStore(restoresFromSource ? { ...store, logging: false } : store), name);
      if (restoresFromSource) topology.sourceChangelogs.set(store.name, topic);
    };
    const node = graph.add(graph.root, new GraphNode(name, write, { tableSource }));
    const flow = { graph, name, node, key: options.key && store.key, value: options.value && store.value, sources: new Set([source]) };
    return new KTable(flow, operator, options);
  }

  /** Reads a whole topic as a table into every instance of the application. */
  globalTable<K = string, V = unknown>(topic: string, options: Consumed<K, V> & Materialized<K, V> = {}): GlobalKTable<K, V> {
    if (options.historyRetention !== undefined) throw new TopologyError('GlobalTables cannot be versioned.');
    const graph = this.#graph;
    const store = this.#storeOf(topic, options);
    graph.optionUses.add('the options of a table', 'consumed', options);
    const source = graph.nameOr(options.name, 'KSTREAM-SOURCE-', '-source');
    const processor = graph.nameOr(options.name, 'KTABLE-SOURCE-');
    const { supplier } = new TableSource<K, V>(store.name, true);
    const names = { source, processor };
    const write: ConstructorParameters<typeof GraphNode>[1] = (topology) =>
      void topology.addGlobalStore(tableStore({ ...store, caching: false }), names, topic, supplier, options);
    graph.add(graph.root, new GraphNode(processor, write));
    return new GlobalKTable({ ...storeView<K, V>(store.name), stores: [] });
  }

  /** Adds a store for processors, which name it in the option `stores`. */
  addStateStore(store: StoreBuilder): this {
    const write: ConstructorParameters<typeof GraphNode>[1] = (topology) => void topology.addStateStore(store);
    this.#graph.add(this.#graph.root, new GraphNode(store.name, write));
    return this;
  }

  /** Adds a store that every instance fills with a whole topic. `supplier` writes the records into it. */
  addGlobalStore<K = string, V = unknown>(
    store: StoreBuilder,
    topic: string,
    supplier: ProcessorSupplier<K, V, never, never>,
    options: Consumed<K, V> = {},
  ): this {
    const graph = this.#graph;
    graph.optionUses.add('addGlobalStore()', 'consumed', options);
    const source = graph.nameOr(options.name, 'KSTREAM-SOURCE-', '-source');
    const processor = graph.nameOr(options.name, 'KTABLE-SOURCE-');
    const write: ConstructorParameters<typeof GraphNode>[1] = (topology) =>
      void topology.addGlobalStore(store, { source, processor }, topic, custom(supplier), options);
    graph.add(graph.root, new GraphNode(processor, write));
    return this;
  }

  build(options: BuildOptions = {}): Topology {
    return this.#graph.build(options, (topic, key, value) => repartition(this.#graph, topic, { key, value, canMerge: true }));
  }

  #storeOf<K, V>(topic: string, options: Materialized<K, V>): ReturnType<typeof tableStoreOptions<K, V>> {
    const store = tableStoreOptions(this.#graph, `${topic}-`, options, {});
    return { ...store, key: withInputSubject(store.key, topic), value: withInputSubject(store.value, topic) };
  }
}

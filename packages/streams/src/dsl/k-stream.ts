/** A stream of records. Each operator returns a new stream or table, and adds a node to the topology. */
import { valueText } from '@millrace/config/options';
import { isPromise } from '@millrace/platform/value-kinds';
import type { Serde } from '@millrace/serialization';
import { checkedList, checkedPair } from '../arguments.js';
import { joinBuffer } from '../operators/join-buffer.js';
import { selfJoin, StreamJoin, unjoinedKey, unjoinedValues } from '../operators/stream-join.js';
import { calling, collected, forwardEach, withCallOptions, type CallingOptions, type Many } from '../operators/stateless.js';
import { streamTableJoin } from '../operators/table-joins.js';
import { TableSource, type TableView } from '../operators/table.js';
import type { ProcessorSupplier, StreamRecord } from '../processor.js';
import { synchronous, UnexpectedPromise, type CallOptions, type NoPromise, type MaybePromise } from '../promises.js';
import { windowedPartitioner, wrapping } from '../serdes.js';
import { keyValueStore } from '../state/key-value-store.js';
import { windowStore } from '../state/window-store.js';
import { withSelectedKey } from '../task/forwarded-record.js';
import { custom } from '../topology/suppliers.js';
import type { TopicNameExtractor } from '../topology/topology.js';
import type { JoinWindows } from '../windows.js';
import { BranchedKStream } from './branched-k-stream.js';
import { addProcessor, copartition, passOn, type Flow } from './flow.js';
import { GlobalKTable } from './global-k-table.js';
import { KGroupedStream } from './k-grouped-stream.js';
import { KTable } from './k-table.js';
import {
  checkConcurrent,
  refuseOptions,
  tableStore,
  tableStoreOptions,
  type Concurrent,
  type Grouped,
  type Joined,
  type Materialized,
  type Named,
  type Processed,
  type Produced,
  type Repartitioned,
  type StreamJoined,
} from './options.js';
import { erased, repartition } from './repartition.js';
import { GraphNode, type NodeTraits } from './topology-graph.js';

/** A function whose result is `K` fits this type if `K` can be text. See `NoPromise` for the form. */
type TextKey<K> = {
  readonly [kind: string]: unknown;
  readonly other: 'this key needs { key: serde }, or {} for the default serde of the builder';
}[unknown extends K ? string : [K] extends [string | null | undefined] ? string : 'other'];

export class KStream<K, V> {
  readonly flow: Flow<K, V>;
  /** The key has changed since the records were read, so that equal keys can be in different partitions. */
  readonly #needsRepartition: boolean;
  #repartitioned: GraphNode | null = null;

  /** Call `builder.stream()` instead. */
  constructor(flow: Flow<K, V>, needsRepartition: boolean) {
    this.flow = flow;
    this.#needsRepartition = needsRepartition;
  }

  /** Keeps the records for which the predicate is true. It may return a promise, as in `map`, `flatMap`, `foreach` and `peek`. */
  filter(predicate: (key: K, value: V, options: CallOptions) => MaybePromise<boolean>, options: Concurrent = {}): KStream<K, V> {
    return this.#filter('filter()', predicate, true, options);
  }

  filterNot(predicate: (key: K, value: V, options: CallOptions) => MaybePromise<boolean>, options: Concurrent = {}): KStream<K, V> {
    return this.#filter('filterNot()', predicate, false, options);
  }

  /** A key that is undefined becomes null. */
  selectKey<KOut>(mapper: ((key: K, value: V) => KOut) & NoPromise<KOut>, options: Named = {}): KStream<KOut, V> {
    this.flow.graph.optionUses.add('selectKey()', 'named', options);
    const { graph, value, sources } = this.flow;
    const added = graph.nameOr(options.name, 'KSTREAM-KEY-SELECT-');
    const node = addProcessor(this.flow, added, keySelector('selectKey()', mapper), { changesKey: true });
    return new KStream<KOut, V>({ graph, name: added, node, key: undefined, value, sources }, true);
  }

  /** Returns a new key and value for each record. If only the value changes, use `mapValues`. */
  map<KOut, VOut>(
    mapper: (key: K, value: V, options: CallOptions) => MaybePromise<readonly [KOut, VOut]>,
    options: Concurrent = {},
  ): KStream<KOut, VOut> {
    return this.#then<readonly [KOut, VOut], KOut, VOut>('map()', 'KSTREAM-MAP-', options, {
      call: withCallOptions('map()', mapper, options.concurrency),
      emit: (context, record, pair) => context.forward(withPair('map()', record, pair)),
    });
  }

  mapValues<VOut>(mapper: (value: V, key: K, options: CallOptions) => MaybePromise<VOut>, options: Concurrent = {}): KStream<K, VOut> {
    const call = withCallOptions('mapValues()', mapper, options.concurrency);
    return this.#thenValues<VOut, VOut>('mapValues()', 'KSTREAM-MAPVALUES-', options, {
      wraps: mapper,
      call: (key, value, given) => call(value, key, given),
      emit: (context, { key, timestamp, headers }, value) => context.forward({ key, value, timestamp, headers }),
    });
  }

  /** Returns any number of keys and values for each record. */
  flatMap<KOut, VOut>(
    mapper: (key: K, value: V, options: CallOptions) => Many<readonly [KOut, VOut]>,
    options: Concurrent = {},
  ): KStream<KOut, VOut> {
    const call = withCallOptions('flatMap()', mapper, options.concurrency);
    return this.#then<Iterable<readonly [KOut, VOut]>, KOut, VOut>('flatMap()', 'KSTREAM-FLATMAP-', options, {
      wraps: mapper,
      call: (key, value, given) => collected(call(key, value, given)),
      emit: (context, record, pairs) =>
        forwardEach(checkedList('flatMap()', pairs), record, (pair, from) => context.forward(withPair('flatMap()', from, pair))),
    });
  }

  flatMapValues<VOut>(mapper: (value: V, key: K, options: CallOptions) => Many<VOut>, options: Concurrent = {}): KStream<K, VOut> {
    const call = withCallOptions('flatMapValues()', mapper, options.concurrency);
    return this.#thenValues<Iterable<VOut>, VOut>('flatMapValues()', 'KSTREAM-FLATMAPVALUES-', options, {
      wraps: mapper,
      call: (key, value, given) => collected(call(value, key, given)),
      emit: (context, record, values) =>
        forwardEach(checkedList('flatMapValues()', values), record, (value, { key, timestamp, headers }) =>
          context.forward({ key, value: awaited('flatMapValues()', value), timestamp, headers }),
        ),
    });
  }

  foreach(action: (key: K, value: V, options: CallOptions) => unknown, options: Concurrent = {}): void {
    this.#calling('foreach()', 'KSTREAM-FOREACH-', options, {
      call: withCallOptions('foreach()', action, options.concurrency),
      emit: () => {},
    });
  }

  /** Prints each record as `[label]: key, value`, for debugging. The default label is the name of the previous operator. */
  print(options: Named & { label?: string } = {}): void {
    const { label = this.flow.name, ...named } = options;
    this.flow.graph.optionUses.add('print()', 'named', named);
    addProcessor<K, V, never, never>(this.flow, this.flow.graph.nameOr(named.name, 'KSTREAM-PRINTER-'), () => ({
      process: ({ key, value }) => console.log('[%s]: %s,', label, key, value),
    }));
  }

  /** Calls `action` for each record and passes the record on. */
  peek(action: (key: K, value: V, options: CallOptions) => unknown, options: Concurrent = {}): KStream<K, V> {
    const added = this.#calling<unknown, K, V>('peek()', 'KSTREAM-PEEK-', options, {
      call: withCallOptions('peek()', action, options.concurrency),
      emit: (context, record) => context.forward(record),
    });
    return new KStream({ ...this.flow, ...added }, this.#needsRepartition);
  }

  /** Splits the stream: each record goes to the first branch whose predicate is true. */
  split(options: Named = {}): BranchedKStream<K, V> {
    this.flow.graph.optionUses.add('split()', 'named', options);
    return new BranchedKStream(this, this.#needsRepartition, this.flow.graph.nameOr(options.name, 'KSTREAM-BRANCH-'));
  }

  merge(other: KStream<K, V>, options: Named = {}): KStream<K, V> {
    this.flow.graph.optionUses.add('merge()', 'named', options);
    const { graph, node, sources } = this.flow;
    const merged = graph.nameOr(options.name, 'KSTREAM-MERGE-');
    const write = new GraphNode(merged, (topology, parents) => void topology.addProcessor(merged, passOn, ...parents), { isMerge: true });
    graph.add([node, other.flow.node], write);
    const flow = {
      graph,
      name: merged,
      node: write,
      key: undefined,
      value: undefined,
      sources: new Set([...sources, ...other.flow.sources]),
    };
    return new KStream<K, V>(flow, this.#needsRepartition || other.#needsRepartition);
  }

  /** Writes the records to a topic and reads them again, so that equal keys are in the same partition. */
  repartition(given: Repartitioned<K, V> = {}): KStream<K, V> {
    this.flow.graph.optionUses.add('repartition()', 'repartitioned', given);
    const { name, key, value, partitions, partitioner } = given;
    const { graph, node } = this.flow;
    const serdes = { key: key ?? this.flow.key, value: value ?? this.flow.value };
    const options = {
      ...erased(serdes),
      partitions,
      partitioner: partitioner as Repartitioned<unknown, unknown>['partitioner'],
      canMerge: false,
    };
    const added = graph.add(node, repartition(graph, name ?? graph.processorName('KSTREAM-REPARTITION-'), options));
    return new KStream({ graph, name: added.name, node: added, ...serdes, sources: new Set([added.name]) }, false);
  }

  /** Writes the records to a topic, or to the one that the function returns for each record. */
  to(topic: string | TopicNameExtractor<K, V>, given: Produced<K, V> = {}): void {
    this.flow.graph.optionUses.add('to()', 'produced', given);
    refuseOptions('to()', given, { partitions: 'create the topic with this number of partitions' });
    const { name, key, value, partitioner } = given;
    const { graph, node, key: keySerde, value: valueSerde } = this.flow;
    const sink = graph.nameOr(name, 'KSTREAM-SINK-');
    const serdes = { key: key ?? keySerde, value: value ?? valueSerde };
    const chosen = partitioner ?? (windowedPartitioner(serdes.key as Serde<unknown> | undefined) as Produced<K, V>['partitioner']);
    const options = { ...serdes, partitioner: chosen };
    graph.add(node, new GraphNode(sink, (topology, parents) => void topology.addSink(sink, topic, options, ...parents)));
  }

  /** The latest value of each key. */
  toTable(options: Materialized<K, V> = {}): KTable<K, V> {
    const { graph } = this.flow;
    const name = graph.nameOr(options.name, 'KSTREAM-TOTABLE-');
    const store = tableStoreOptions(graph, 'KSTREAM-TOTABLE-', options, this.flow);
    const serdes = { key: store.key, value: store.value };
    let { node, sources } = this.flow;
    if (this.#needsRepartition) {
      node = graph.add(node, repartition(graph, name, { ...erased(serdes), canMerge: true }));
      sources = new Set([node.name]);
    }
    const operator = new TableSource<K, V>(store.name, options.store !== undefined);
    const added = new GraphNode(name, (topology, parents) => {
      topology.addProcessor(name, operator.supplier, ...parents);
      if (operator.isMaterialized) topology.addStateStore(tableStore(store), name);
    });
    graph.add(node, added);
    return new KTable({ graph, name, node: added, ...serdes, sources }, operator, options);
  }

  /** Groups the records by a new key. A record is skipped if its key is null, and fails if it is undefined. */
  groupBy<KOut>(mapper: ((key: K, value: V) => KOut | undefined) & TextKey<KOut>): KGroupedStream<KOut, V>;
  groupBy<KOut>(
    mapper: ((key: K, value: V) => KOut | undefined) & NoPromise<KOut>,
    options: Grouped<KOut, V> | undefined,
  ): KGroupedStream<KOut, V>;
  groupBy<KOut>(mapper: (key: K, value: V) => KOut | undefined, options: Grouped<KOut, V> = {}): KGroupedStream<KOut, V> {
    this.flow.graph.optionUses.add('groupBy()', 'grouped', options);
    const { graph, sources } = this.flow;
    const name = graph.nameOr(options.name, 'KSTREAM-KEY-SELECT-');
    const node = addProcessor(this.flow, name, keySelector('groupBy()', mapper), { changesKey: true });
    const flow = { graph, name, node, key: options.key, value: options.value ?? this.flow.value, sources };
    return new KGroupedStream(flow, { needsRepartition: true, repartitionName: options.name });
  }

  groupByKey(options: Grouped<K, V> = {}): KGroupedStream<K, V> {
    this.flow.graph.optionUses.add('groupByKey()', 'grouped', options);
    const flow = { ...this.flow, key: options.key ?? this.flow.key, value: options.value ?? this.flow.value };
    return new KGroupedStream(flow, { needsRepartition: this.#needsRepartition, repartitionName: options.name });
  }

  /** Joins records with the same key whose times are close enough. */
  join<VOther, VOut>(
    other: KStream<K, VOther>,
    joiner: ((left: V, right: NoInfer<VOther>, key: K) => VOut) & NoPromise<VOut>,
    windows: JoinWindows,
    options?: StreamJoined<K, V, VOther>,
  ): KStream<K, VOut>;
  /** Adds the current value of a table to each record, if there is one. */
  join<VOther, VOut>(
    other: KTable<K, VOther>,
    joiner: ((left: V, right: NoInfer<VOther>, key: K) => VOut) & NoPromise<VOut>,
    options?: Joined<K, V>,
  ): KStream<K, VOut>;
  /** Looks up the key that `selector` returns in a global table. The joiner also gets that key. */
  join<KOther, VOther, VOut>(
    other: GlobalKTable<KOther, VOther>,
    selector: ((key: K, value: V) => KOther | null | undefined) & NoPromise<KOther>,
    joiner: ((left: V, right: NoInfer<VOther>, key: K, otherKey: NoInfer<KOther>) => VOut) & NoPromise<VOut>,
    options?: Named,
  ): KStream<K, VOut>;
  join(other: KStream<K, unknown> | KTable<K, unknown> | GlobalKTable<unknown, unknown>, ...rest: unknown[]): KStream<K, unknown> {
    return this.#join(other, rest, { left: false, right: false });
  }

  /** As `join`, and also returns records without a partner, with null in its place. */
  leftJoin<VOther, VOut>(
    other: KStream<K, VOther>,
    joiner: ((left: V, right: NoInfer<VOther> | null, key: K) => VOut) & NoPromise<VOut>,
    windows: JoinWindows,
    options?: StreamJoined<K, V, VOther>,
  ): KStream<K, VOut>;
  leftJoin<VOther, VOut>(
    other: KTable<K, VOther>,
    joiner: ((left: V, right: NoInfer<VOther> | null, key: K) => VOut) & NoPromise<VOut>,
    options?: Joined<K, V>,
  ): KStream<K, VOut>;
  leftJoin<KOther, VOther, VOut>(
    other: GlobalKTable<KOther, VOther>,
    selector: ((key: K, value: V) => KOther | null | undefined) & NoPromise<KOther>,
    joiner: ((left: V, right: NoInfer<VOther> | null, key: K, otherKey: NoInfer<KOther> | null) => VOut) & NoPromise<VOut>,
    options?: Named,
  ): KStream<K, VOut>;
  leftJoin(other: KStream<K, unknown> | KTable<K, unknown> | GlobalKTable<unknown, unknown>, ...rest: unknown[]): KStream<K, unknown> {
    return this.#join(other, rest, { left: true, right: false });
  }

  /** As `join`, and also returns the records of both streams that have no partner. */
  outerJoin<VOther, VOut>(
    other: KStream<K, VOther>,
    joiner: ((left: V | null, right: NoInfer<VOther> | null, key: K) => VOut) & NoPromise<VOut>,
    windows: JoinWindows,
    options: StreamJoined<K, V, VOther> = {},
  ): KStream<K, VOut> {
    if (!(other instanceof KStream)) throw new TypeError('outerJoin() of a stream: expected another stream. For a table, use leftJoin()');
    return this.#joinStream<VOther, VOut>(other, synchronous('outerJoin(): the joiner', joiner), windows, options, {
      left: true,
      right: true,
    });
  }

  /** Processes the records with the Processor API. */
  process<KOut, VOut>(supplier: ProcessorSupplier<K, V, KOut, VOut>, options: Processed = {}): KStream<KOut, VOut> {
    const { graph, sources } = this.flow;
    checkConcurrent('process()', options, { stores: {}, buffers: {} });
    const name = options.name ?? graph.processorName('KSTREAM-PROCESSOR-');
    const node = addProcessor(
      this.flow,
      name,
      custom(supplier),
      { concurrency: options.concurrency, buffers: options.buffers },
      options.stores,
    );
    return new KStream<KOut, VOut>({ graph, name, node, key: undefined, value: undefined, sources }, true);
  }

  /** As `process`, but the processor must not change the key. Then no repartition is needed afterwards. */
  processValues<VOut>(supplier: ProcessorSupplier<K, V, K, VOut>, options: Processed = {}): KStream<K, VOut> {
    const { graph, key, sources } = this.flow;
    checkConcurrent('processValues()', options, { stores: {}, buffers: {} });
    const name = options.name ?? graph.processorName('KSTREAM-PROCESSVALUES-');
    const node = addProcessor(
      this.flow,
      name,
      custom(supplier),
      { concurrency: options.concurrency, buffers: options.buffers },
      options.stores,
    );
    return new KStream<K, VOut>({ graph, name, node, key, value: undefined, sources }, this.#needsRepartition);
  }

  #filter(
    operator: string,
    predicate: (key: K, value: V, options: CallOptions) => unknown,
    kept: boolean,
    options: Concurrent,
  ): KStream<K, V> {
    const added = this.#calling<unknown, K, V>(operator, 'KSTREAM-FILTER-', options, {
      call: withCallOptions(operator, predicate, options.concurrency),
      emit: (context, record, result) => {
        if (Boolean(result) === kept) context.forward(record);
      },
    });
    return new KStream({ ...this.flow, ...added }, this.#needsRepartition);
  }

  #thenValues<Result, VOut>(
    operator: string,
    prefix: string,
    options: Concurrent,
    parts: CallingOptions<K, V, Result, K, VOut>,
  ): KStream<K, VOut> {
    const added = this.#calling(operator, prefix, options, parts, { changesValue: true });
    return new KStream<K, VOut>({ ...this.flow, ...added, value: undefined }, this.#needsRepartition);
  }

  #then<Result, KOut, VOut>(
    operator: string,
    prefix: string,
    options: Concurrent,
    parts: CallingOptions<K, V, Result, KOut, VOut>,
  ): KStream<KOut, VOut> {
    const added = this.#calling(operator, prefix, options, parts, { changesKey: true });
    return new KStream<KOut, VOut>({ ...this.flow, ...added, key: undefined, value: undefined }, true);
  }

  #calling<Result, KOut, VOut>(
    operator: string,
    prefix: string,
    options: Concurrent,
    parts: CallingOptions<K, V, Result, KOut, VOut>,
    traits: NodeTraits = {},
  ): { name: string; node: GraphNode } {
    checkConcurrent(operator, options);
    const name = this.flow.graph.nameOr(options.name, prefix);
    return { name, node: addProcessor(this.flow, name, calling(parts), { ...traits, concurrency: options.concurrency }) };
  }

  #join(
    other: KStream<K, unknown> | KTable<K, unknown> | GlobalKTable<unknown, unknown>,
    rest: unknown[],
    isOuter: { left: boolean; right: boolean },
  ): KStream<K, unknown> {
    type Joiner = (left: V | null, right: unknown, key: K, otherKey?: unknown) => unknown;
    const operator = isOuter.left ? 'leftJoin()' : 'join()';
    const checked = (joiner: Joiner): Joiner => synchronous(`${operator}: the joiner`, joiner);
    // The overloads have checked the arguments.
    if (other instanceof KStream) {
      const [joiner, windows, options] = rest as [Joiner, JoinWindows, StreamJoined<K, V, unknown>?];
      return this.#joinStream(other, checked(joiner), windows, options ?? {}, isOuter);
    }
    if (other instanceof KTable) {
      const [joiner, options] = rest as [Joiner, Joined<K, V>?];
      return this.#joinTable(other, checked(joiner), options ?? {}, isOuter.left);
    }
    if (!(other instanceof GlobalKTable))
      throw new TypeError(`${operator}: expected a stream, a table or a global table, got ${valueText(other)}`);
    const [selector, joiner, options] = rest as [(key: K, value: V) => unknown, Joiner, Named?];
    this.flow.graph.optionUses.add(`${operator} with a global table`, 'named', options ?? {});
    const { graph, key, sources } = this.flow;
    const name = graph.nameOr(options?.name, 'KSTREAM-LEFTJOIN-');
    const join = checked(joiner);
    const supplier = streamTableJoin<K, V, unknown, unknown, unknown>(other.view, {
      isLeft: isOuter.left,
      selectsKey: true,
      keyOf: synchronous(`${operator}: the function that selects the key`, selector),
      join: (own, left: V, right, otherKey) => join(left, right, own, otherKey),
    });
    const node = addProcessor(this.flow, name, supplier, { acceptsNullKeys: isOuter.left });
    return new KStream<K, unknown>({ graph, name, node, key, value: undefined, sources }, this.#needsRepartition);
  }

  #joinTable<VOther, VOut>(
    table: KTable<K, VOther>,
    joiner: (left: V, right: NoInfer<VOther> | null, key: K) => VOut,
    options: Joined<K, V>,
    isLeft: boolean,
  ): KStream<K, VOut> {
    this.flow.graph.optionUses.add('the options of a join', 'joined', options);
    if (this.#needsRepartition)
      return this.#repartitionForJoin(options.name ?? this.flow.name, options).#joinTable(table, joiner, options, isLeft);
    const { graph } = this.flow;
    const key = options.key ?? this.flow.key;
    const sources = copartition(this.flow, table.flow);
    const name = graph.nameOr(options.name, isLeft ? 'KSTREAM-LEFTJOIN-' : 'KSTREAM-JOIN-');
    const view: TableView<K, VOther> = table.operator.view();
    const { gracePeriod } = options;
    const serdes = {
      key: key ?? (graph.topology.defaultSerdes.key as Serde<K>),
      value: options.value ?? this.flow.value ?? (graph.topology.defaultSerdes.value as Serde<V>),
    };
    const buffer = gracePeriod === undefined ? null : joinBuffer(`${name}-Buffer`, { ...serdes, gracePeriod, historyMs: table.historyMs });
    const supplier = streamTableJoin(view, {
      isLeft,
      keyOf: (own: K) => own,
      join: (own, left: V, right) => joiner(left, right, own),
      buffer: buffer?.name,
    });
    const stores = buffer === null ? view.stores : [...view.stores, buffer];
    const node = addProcessor(this.flow, name, supplier, { acceptsNullKeys: isLeft }, stores);
    graph.topology.tableJoins.push({ name, table: table.flow.name, stores: view.stores });
    return new KStream<K, VOut>({ graph, name, node, key, value: undefined, sources }, false);
  }

  #joinStream<VOther, VOut>(
    other: KStream<K, VOther>,
    joiner: (left: V, right: NoInfer<VOther>, key: K) => VOut,
    windows: JoinWindows,
    options: StreamJoined<K, V, VOther>,
    isOuter: { left: boolean; right: boolean },
  ): KStream<K, VOut> {
    this.flow.graph.optionUses.add('the options of a join', 'streamJoined', options);
    if (typeof windows?.beforeMs !== 'number')
      throw new TypeError(
        `a join of two streams: expected windows such as JoinWindows.ofTimeDifference('5m').withGrace('1m'), got ${valueText(windows)}`,
      );
    refuseOptions('a join of two streams', options, {
      gracePeriod: 'use withGrace() of the windows',
      retention: 'the windows decide that',
    });
    const { name, key, value, otherValue } = options;
    const left = this.#needsRepartition
      ? this.#repartitionForJoin(name === undefined ? this.flow.name : `${name}-left`, { key, value })
      : this;
    const right = other.#needsRepartition
      ? other.#repartitionForJoin(name === undefined ? other.flow.name : `${name}-right`, { key, value: otherValue })
      : other;
    const sources = copartition(left.flow, right.flow);
    const { graph } = this.flow;
    const keySerde = key ?? left.flow.key ?? right.flow.key ?? (graph.topology.defaultSerdes.key as Serde<K>);
    const leftSerde = value ?? left.flow.value ?? (graph.topology.defaultSerdes.value as Serde<V>);
    const rightSerde = otherValue ?? right.flow.value ?? (graph.topology.defaultSerdes.value as Serde<VOther>);

    const suffixes = { this: isOuter.right ? '-outer-this-join' : '-this-join', other: isOuter.left ? '-outer-other-join' : '-other-join' };
    const leftWindowed = graph.nameOr(name, 'KSTREAM-WINDOWED-', '-this-windowed');
    const rightWindowed = graph.nameOr(name, 'KSTREAM-WINDOWED-', '-other-windowed');
    const thisGenerated = graph.processorName(isOuter.right ? 'KSTREAM-OUTERTHIS-' : 'KSTREAM-JOINTHIS-');
    const otherGenerated = graph.processorName(isOuter.left ? 'KSTREAM-OUTEROTHER-' : 'KSTREAM-JOINOTHER-');
    const leftName = name === undefined ? thisGenerated : `${name}${suffixes.this}`;
    const rightName = name === undefined ? otherGenerated : `${name}${suffixes.other}`;
    const merged = graph.nameOr(name, 'KSTREAM-MERGE-', '-merge');

    const { store, logging, logConfig } = options;
    const retentionMs = windows.sizeMs + windows.graceMs;
    const uncompacted = { 'cleanup.policy': 'delete', ...logConfig }; // no key occurs twice
    const common = { key: keySerde, retentionMs, windowSizeMs: windows.sizeMs, retainDuplicates: true, logging, logConfig: uncompacted };
    const leftStore = windowStore({
      ...common,
      name: `${store === undefined ? thisGenerated : `${store}${suffixes.this}`}-store`,
      value: leftSerde,
    });
    const rightStore = windowStore({
      ...common,
      name: `${store === undefined ? otherGenerated : `${store}${suffixes.other}`}-store`,
      value: rightSerde,
    });
    const shared = isOuter.right ? '-outer-shared-join' : '-left-shared-join';
    const unjoined = isOuter.left
      ? keyValueStore({
          name: `${store === undefined ? `KSTREAM-OUTERSHARED-${thisGenerated.slice(-10)}` : `${store}${shared}`}-store`,
          key: wrapping(unjoinedKey(keySerde), { serde: keySerde }),
          value: unjoinedValues(leftSerde, isOuter.right ? rightSerde : null),
          logging,
          logConfig,
        })
      : null;
    const join = new StreamJoin<K, V, VOther, VOut>({
      windows,
      join: (own, ownValue, otherSide) => joiner(ownValue as V, otherSide as VOther, own),
      isOuter,
      stores: { left: leftStore.name, right: rightStore.name, unjoined: unjoined?.name ?? null },
    });

    // In Java these two nodes write the stores. Here the joins do, so that joining and storing a record is one unit of work.
    addProcessor(left.flow, leftWindowed, passOn);
    const rightWindow = addProcessor(right.flow, rightWindowed, passOn);
    const streamJoin = { rightWindow, isSelfJoin: false };
    const node = new GraphNode(
      merged,
      (topology) => {
        if (streamJoin.isSelfJoin) {
          // Both streams are the same, and so are their values.
          const supplier = selfJoin<K, V, VOut>(leftStore.name, windows, (own, one, other) => joiner(one, other as unknown as VOther, own));
          topology.addProcessor(merged, supplier, leftWindowed);
          topology.addStateStore(leftStore, leftWindowed, merged);
          return;
        }
        topology.addProcessor(leftName, join.left, leftWindowed);
        topology.addProcessor(rightName, join.right, rightWindowed);
        topology.addProcessor(merged, passOn, leftName, rightName);
        topology.addStateStore(leftStore, leftWindowed, rightName);
        topology.addStateStore(rightStore, rightWindowed, leftName);
        if (unjoined !== null) topology.addStateStore(unjoined, leftName, rightName);
      },
      { acceptsNullKeys: isOuter.left || isOuter.right, streamJoin, lacksGrace: windows.givenGraceMs === undefined },
    );
    graph.add([left.flow.node, right.flow.node], node);
    return new KStream<K, VOut>({ graph, name: merged, node, key: keySerde, value: undefined, sources }, false);
  }

  #repartitionForJoin(prefix: string, { key, value }: Joined<K, V>): KStream<K, V> {
    const { graph, node, name } = this.flow;
    const serdes = { key: key ?? this.flow.key, value: value ?? this.flow.value };
    const created = repartition(graph, prefix, { ...erased(serdes), canMerge: true });
    // Several joins of the same stream share the topic, unless they have names.
    if (this.#repartitioned === null || name !== prefix) this.#repartitioned = graph.add(node, created);
    const flow = { graph, name: created.name, node: this.#repartitioned, ...serdes, sources: new Set([created.name]) };
    return new KStream(flow, false);
  }
}

function keySelector<K, V, KOut>(operator: string, mapper: (key: K, value: V) => KOut): ProcessorSupplier<K, V, KOut | null, V> {
  const select = synchronous(`${operator}: the function that selects the key`, mapper);
  return (context) => ({
    process: (record) => context.forward(withSelectedKey(select(record.key, record.value), record.value, record)),
  });
}

function withPair<K, V>(operator: string, record: StreamRecord, pair: readonly [K, V]): StreamRecord<K, V> {
  const [key, value] = checkedPair(operator, awaited(operator, pair));
  return withSelectedKey(awaited(operator, key), awaited(operator, value), record);
}

/** Only the whole result of a mapper is awaited. @throws UnexpectedPromise */
function awaited<T>(operator: string, part: T): T {
  if (!isPromise(part)) return part;
  part.then(undefined, () => {}); // the error below says what to do
  throw new UnexpectedPromise(
    `${operator}: a part of what the mapper returned is a promise. Await it inside the mapper, or use Promise.all`,
  );
}

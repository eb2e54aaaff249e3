/** A table that is grouped by a new key. Aggregations also take back the values that a group has lost. */
import { checkFunction } from '../arguments.js';
import { TableAggregate, type Change } from '../operators/table.js';
import { synchronous, type NoPromise } from '../promises.js';
import { long, serdeOf, whenRead, wrapping, writeStored } from '../serdes.js';
import { addProcessor, type Flow } from './flow.js';
import type { KTable } from './k-table.js';
import { checkedNumbers } from './numeric-aggregates.js';
import { defined, tableStore, tableStoreOptions, type Materialized } from './options.js';
import { GraphNode } from './topology-graph.js';
import { json, type Serde } from '@millrace/serialization';

export class KGroupedTable<K, V> {
  readonly #flow: Flow<K, V>;
  readonly #repartitionName: string | undefined;
  #repartition: GraphNode | null = null;

  /** Call `table.groupBy()` instead. */
  constructor(flow: Flow<K, V>, repartitionName: string | undefined) {
    this.#flow = flow;
    this.#repartitionName = repartitionName;
  }

  count(options: Materialized<K, number> = {}): KTable<K, number> {
    return this.#aggregate(
      'count',
      { value: long(), ...defined(options) },
      {
        initializer: () => 0,
        add: (_key, _value, count) => count + 1,
        subtract: (_key, _value, count) => count - 1,
      },
    );
  }

  reduce(adder: (aggregate: V, value: V) => V, subtractor: (aggregate: V, value: V) => V, options: Materialized<K, V> = {}): KTable<K, V> {
    checkFunction('reduce() of a table: the adder', adder);
    checkFunction('reduce() of a table: the subtractor', subtractor);
    return this.#aggregate(
      'reduce',
      { value: this.#flow.value, ...defined(options) },
      {
        initializer: () => null,
        // The first value of a group is its aggregate.
        add: (_key, value, aggregate) => ((aggregate as V | null) === null ? value : adder(aggregate, value)),
        subtract: (_key, value, aggregate) => subtractor(aggregate, value),
      },
    );
  }

  aggregate<VOut>(
    initializer: (() => VOut) & NoPromise<VOut>,
    adder: (key: K, value: V, aggregate: VOut) => VOut,
    subtractor: (key: K, value: V, aggregate: VOut) => VOut,
    options: Materialized<K, VOut> = {},
  ): KTable<K, VOut> {
    return this.#aggregate<VOut>('aggregate', options, { initializer, add: adder, subtract: subtractor });
  }

  /** Adds up a number of each row. There is no minimum or maximum, because a row cannot be taken back from them. */
  sum(numberOf: (value: V, key: K) => number, options: Materialized<K, number> = {}): KTable<K, number> {
    const checked = checkedNumbers('sum()', numberOf);
    return this.#aggregate(
      'sum',
      { value: json<number>(), ...defined(options) },
      {
        initializer: () => 0,
        add: (key, value, sum) => sum + checked(value, key),
        subtract: (key, value, sum) => sum - checked(value, key),
      },
    );
  }

  #aggregate<VOut>(
    method: string,
    options: Materialized<K, VOut>,
    functions: {
      initializer: () => VOut | null;
      add: (key: K, value: V, aggregate: VOut) => VOut;
      subtract: (key: K, value: V, aggregate: VOut) => VOut;
    },
  ): KTable<K, VOut> {
    const { graph, node, key } = this.#flow;
    const store = tableStoreOptions(graph, 'KTABLE-AGGREGATE-', options, { key });
    const sink = graph.nameOr(options.name, 'KSTREAM-SINK-', '-sink');
    const source = graph.nameOr(options.name, 'KSTREAM-SOURCE-', '-source');
    const name = graph.nameOr(options.name, method === 'reduce' ? 'KTABLE-REDUCE-' : 'KTABLE-AGGREGATE-');
    if (this.#repartition === null || this.#repartitionName === undefined)
      this.#repartition = this.#repartitionNode(`${this.#repartitionName ?? store.name}-repartition`, sink, source);
    graph.add(node, this.#repartition);
    const what = method === 'reduce' ? 'reduce() of a table' : 'aggregate() of a table';
    const operator = new TableAggregate<K, V, VOut>(
      store.name,
      synchronous(`${what}: the initializer`, functions.initializer),
      synchronous(`${what}: the adder`, functions.add),
      synchronous(`${what}: the subtractor`, functions.subtract),
    );
    const added = addProcessor({ ...this.#flow, node: this.#repartition }, name, operator.supplier, {}, [
      { ...tableStore(store), mirrorsInput: false, method },
    ]);
    const flow = { graph, name, node: added, key: store.key, value: store.value, sources: new Set([source]) };
    return new graph.classes.KTable<K, VOut>(flow, operator, options);
  }

  #repartitionNode(topic: string, sink: string, source: string): GraphNode {
    const { key, value } = this.#flow;
    const serde = value ?? (this.#flow.graph.topology.defaultSerdes.value as Serde<V>);
    const changes = wrapping(changeSerde(serde), { serde });
    const write: ConstructorParameters<typeof GraphNode>[1] = (topology, parents) => {
      topology.internalTopics.set(topic, undefined);
      topology.addSink(sink, topic, { key, value: changes }, ...parents);
      topology.addSource(source, topic, { key, value: changes });
    };
    const repartition = { topic, key: undefined, value: undefined, canMerge: false, dropsNullKeys: false };
    return new GraphNode(source, write, { repartition });
  }
}

/** Java's format for changes: the last byte says which values there are. With both, the length of the new one comes first. */
function changeSerde<V>(inner: Serde<V>): Serde<Change<V>> {
  return serdeOf<Change<V>>(
    (topic, { newValue, oldValue }) => {
      const write = (value: V | null): Uint8Array => writeStored(inner, topic, value) ?? new Uint8Array();
      const parts = [write(newValue), write(oldValue)] as const;
      const flag = Uint8Array.of(newValue === null ? 0 : oldValue === null ? 1 : 2);
      return Buffer.concat(flag[0] === 2 ? [varint(parts[0].length), ...parts, flag] : [...parts, flag]);
    },
    (topic, bytes) => {
      const read = (part: Uint8Array): V | Promise<V> => inner.deserializer.deserialize(topic, part);
      const change = (newValue: V | null, oldValue: V | null): Change<V> => ({ newValue, oldValue, isLatest: true });
      const flag = bytes.at(-1);
      if (flag === 0) return whenRead(read(bytes.subarray(0, -1)), (oldValue) => change(null, oldValue));
      if (flag === 1) return whenRead(read(bytes.subarray(0, -1)), (newValue) => change(newValue, null));
      if (flag !== 2) throw new TypeError(`expected a change with the flag 0, 1 or 2, got ${String(flag)}`);
      let at = 0;
      let length = 0;
      for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
        byte = bytes[at++]!;
        length |= (byte & 0x7f) << shift;
      }
      // Kafka's varints alternate between positive and negative numbers.
      length >>>= 1;
      return whenRead(read(bytes.subarray(at, at + length)), (newValue) =>
        whenRead(read(bytes.subarray(at + length, -1)), (oldValue) => change(newValue, oldValue)),
      );
    },
  );
}

function varint(value: number): Uint8Array {
  const bytes: number[] = [];
  let rest = value * 2;
  for (; rest >= 0x80; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 0x80);
  return Uint8Array.from([...bytes, rest]);
}

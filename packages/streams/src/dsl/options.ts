/** The options of the operators. All are optional. */
import { checkOptionNames } from '@millrace/config/options';
import type { Serde } from '@millrace/serialization';
import { timestampedKeyValueStore } from '../state/key-value-store.js';
import type { StoreBuilder, StoreOptions } from '../state/state-store.js';
import { versionedKeyValueStore } from '../state/versioned-store.js';
import type { SinkOptions, SourceOptions, StreamPartitioner } from '../topology/topology.js';
import { milliseconds, type Duration } from '../windows.js';
import type { TopologyGraph } from './topology-graph.js';

export interface Named {
  /** The name of the operator in the topology. Default: a generated one with a number, which changes when operators are added before it. */
  name?: string | undefined;
}

/** For operators whose function may return a promise. */
export interface Concurrent extends Named {
  /**
   * How many records of a task the function may work on at once. Those with the same key come one after the other, and the results keep the
   * order of the records. Default 1.
   */
  concurrency?: number | undefined;
}

/** For `process()` and `processValues()`. */
export interface Processed extends Concurrent {
  /** The names of the state stores that the processor uses. */
  stores?: readonly string[];
  /** Whether it forwards values of earlier records. If it does, a record that has reached it is never rolled back. */
  buffers?: boolean | undefined;
}

export interface Consumed<K, V> extends SourceOptions<K, V>, Named {}

export interface Produced<K, V> extends SinkOptions<K, V>, Named {}

/** `name` is the name of the repartition topic, if one is needed. */
export interface Grouped<K, V> extends Named {
  key?: Serde<K> | undefined;
  value?: Serde<V> | undefined;
}

/** The state store of a table. */
export interface Materialized<K, V> extends StoreOptions, Named {
  /** The name of the store, by which it can be read. Its changelog is `<application ID>-<store>-changelog`. */
  store?: string | undefined;
  key?: Serde<K> | undefined;
  value?: Serde<V> | undefined;
  /** How long windows are kept. Default: their size and grace. */
  retention?: Duration | undefined;
  /**
   * Makes the table versioned: it keeps the earlier values of its keys for this long. A stream that is joined with it gets the value that was
   * valid at the time of each record. `store` is required, and there is no cache.
   */
  historyRetention?: Duration | undefined;
}

export const Materialized: { as(store: string): { store: string } } = { as: (store) => ({ store }) };

export interface Repartitioned<K, V> extends SinkOptions<K, V>, Named {
  /** Default: the largest number of partitions of the topics that are read. */
  partitions?: number | undefined;
}

/** `name` is also the name of the repartition topic, if one is needed. */
export interface Joined<K, V> extends Named {
  key?: Serde<K> | undefined;
  value?: Serde<V> | undefined;
  /** Holds back the records of the stream for this long, until a versioned table has its late changes too. Default: none. */
  gracePeriod?: Duration | undefined;
}

/** For joins by foreign key, if rows are not in the partition that Kafka gives their key. */
export interface TableJoined<K, KOther> {
  /** Of the table. */
  partitioner?: StreamPartitioner<K, null> | undefined;
  /** Of the other table, which has the foreign keys. */
  otherPartitioner?: StreamPartitioner<KOther, null> | undefined;
}

export interface StreamJoined<K, V, VOther> extends StoreOptions, Named {
  key?: Serde<K> | undefined;
  value?: Serde<V> | undefined;
  otherValue?: Serde<VOther> | undefined;
  /** The beginning of the names of the stores. */
  store?: string | undefined;
}

/** The options of all operators, with Java's names for suggestions. Operators pass their options on to each other, so they share one list. */
const optionNames = {
  name: {},
  key: { kafka: 'keySerde' },
  value: { kafka: 'valueSerde' },
  otherValue: { kafka: 'otherValueSerde' },
  store: { kafka: 'storeName' },
  stores: {},
  timestampExtractor: {},
  offsetReset: { kafka: 'autoOffsetReset' },
  partitioner: {},
  otherPartitioner: {},
  partitions: { kafka: 'numberOfPartitions' },
  retention: {},
  historyRetention: {},
  gracePeriod: {},
  logging: {},
  logConfig: {},
  caching: {},
};

/** A misspelt option would silently give a topic another format, or a store another name. @throws TypeError */
export function checkOperatorOptions(operator: string, options: unknown): void {
  checkOptionNames<typeof optionNames>(operator, options, optionNames, '{ key, value }');
}

/** @throws TypeError */
export function checkConcurrent(operator: string, options: Concurrent, others: Record<string, object> = {}): void {
  checkOptionNames<Concurrent>(operator, options, { name: {}, concurrency: {}, ...others }, '{ concurrency: 100 }');
}

/** An operator that would ignore one of these options refuses it. @throws TypeError */
export function refuseOptions(operator: string, options: object, reasons: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(options))
    if (value !== undefined && reasons[name] !== undefined)
      throw new TypeError(`${operator}: ${name} has no effect here: ${reasons[name]}`);
}

/** Options that are undefined must not replace defaults. */
export function defined<Options extends object>(options: Options): Options {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as Options;
}

/** Whether the caller wants a store. `name` alone only names the operator. */
export function isMaterialized<K, V>({ name: _name, ...options }: Materialized<K, V>): boolean {
  return Object.values(options).some((option) => option !== undefined);
}

/** What the store of a table is made of, with a generated name if there is none. */
export interface TableStoreOptions<K, V> extends StoreOptions {
  readonly name: string;
  readonly key: Serde<K>;
  readonly value: Serde<V>;
  readonly historyRetention: Duration | undefined;
}

export function tableStoreOptions<K, V>(
  graph: TopologyGraph,
  prefix: string,
  options: Materialized<K, V>,
  inherited: { key?: Serde<K> | undefined; value?: Serde<V> | undefined },
): TableStoreOptions<K, V> {
  graph.optionUses.add('the options of a table', 'materialized', options);
  const { store, key, value, historyRetention, logging, logConfig, caching = true } = options;
  return {
    name: store ?? graph.storeName(prefix),
    key: key ?? inherited.key ?? (graph.topology.defaultSerdes.key as Serde<K>),
    value: value ?? inherited.value ?? (graph.topology.defaultSerdes.value as Serde<V>),
    historyRetention,
    logging,
    logConfig,
    caching,
  };
}

/** The store of a table without windows. */
export function tableStore<K, V>({ historyRetention, ...options }: TableStoreOptions<K, V>): StoreBuilder {
  if (historyRetention === undefined) return { ...timestampedKeyValueStore(options), mirrorsInput: true, isTable: true };
  const historyRetentionMs = milliseconds('historyRetention', historyRetention);
  return { ...versionedKeyValueStore({ ...options, historyRetentionMs }), mirrorsInput: true, isTable: true };
}

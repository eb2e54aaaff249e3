/**
 * The nodes of a program: sources that read topics, processors with their state stores, and sinks that write topics. `StreamsBuilder`
 * makes one from the DSL; with the Processor API, add the nodes here.
 */
import { checkedNumber, checkOptionNames, valueText } from '@millrace/config/options';
import type { AutoOffsetReset } from '@millrace/consumer';
import { isRegExp } from '@millrace/platform/value-kinds';
import type { Serde } from '@millrace/serialization';
import { checkFunction } from '../arguments.js';
import type { ProcessorSupplier, StreamRecord } from '../processor.js';
import { checkSerdes, defaultSerdes, type DefaultSerdes } from '../serdes.js';
import type { StoreBuilder } from '../state/state-store.js';
import { TopologyError } from '../streams-error.js';
import { describeTopology, type TopologyDescription } from './topology-description.js';

/**
 * Returns the time of a record. A fraction of a millisecond is cut off, and -1 skips the record. `partitionTime` is the
 * latest time so far, or -1.
 */
export type TimestampExtractor<K = unknown, V = unknown> = (record: StreamRecord<K, V>, partitionTime: number) => number;

/** An extractor that may return a Date too. As a method, it also fits options whose values can be null. */
type TimeOf<K, V> = { extract(record: StreamRecord<K, V>, partitionTime: number): number | Date }['extract'];

/** Returns the partition for a record. Undefined: by the key. A list writes it to each of these partitions; an empty one to none. */
export type StreamPartitioner<K = unknown, V = unknown> = (
  topic: string,
  key: K,
  value: V,
  partitionCount: number,
) => number | readonly number[] | undefined;

/** Chooses the topic for a record. */
export type TopicNameExtractor<K = unknown, V = unknown> = (record: StreamRecord<K, V>) => string;

export interface SourceOptions<K = unknown, V = unknown> {
  key?: Serde<K> | undefined;
  value?: Serde<V> | undefined;
  timestampExtractor?: TimeOf<NoInfer<K>, NoInfer<V>> | undefined;
  /**
   * Where to begin without a committed offset. Any value but `'none'` also skips records that were deleted before they were read.
   * Default: the option `autoOffsetReset` of the application.
   */
  offsetReset?: AutoOffsetReset | undefined;
}

export interface SinkOptions<K = unknown, V = unknown> {
  key?: Serde<K> | undefined;
  value?: Serde<V> | undefined;
  partitioner?: StreamPartitioner<K, V> | undefined;
}

/** All topics whose whole name matches, also those that are created later. */
export interface TopicPattern {
  readonly pattern: RegExp;
}

export interface SourceNode {
  readonly kind: 'source';
  readonly name: string;
  /** With a pattern: those that match it, after `withTopics`. */
  readonly topics: readonly string[];
  readonly pattern: RegExp | null;
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
  readonly timestampExtractor: TimestampExtractor | undefined;
  readonly offsetReset: AutoOffsetReset | undefined;
}

export interface ProcessorNode {
  readonly kind: 'processor';
  readonly name: string;
  readonly parents: readonly string[];
  readonly stores: Set<string>;
  readonly supplier: ProcessorSupplier;
  /** How many records of a task it may work on at once. Default 1. */
  readonly concurrency?: number;
  /** Whether it forwards values of earlier records. Undefined if it has not declared that. */
  readonly buffers?: boolean;
}

export interface SinkNode {
  readonly kind: 'sink';
  readonly name: string;
  readonly parents: readonly string[];
  readonly topic: string | TopicNameExtractor;
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
  readonly partitioner: StreamPartitioner | undefined;
}

export type TopologyNode = SourceNode | ProcessorNode | SinkNode;

/** Nodes that are connected by records or by a state store. Its tasks run independently of those of other subtopologies. */
export interface Subtopology {
  readonly id: number;
  readonly nodes: readonly TopologyNode[];
  /** Every instance of the application reads all partitions of the topic into the store. */
  readonly isGlobal: boolean;
}

/** @throws TypeError naming the option */
export function checkOffsetReset(option: string, reset: AutoOffsetReset): void {
  const isKnown = typeof reset === 'string' ? ['earliest', 'latest', 'none'].includes(reset) : reset?.byDurationMs >= 0;
  if (!isKnown) throw new TypeError(`${option}=${valueText(reset)}: expected 'earliest', 'latest', 'none' or { byDurationMs }`);
}

function matches(pattern: RegExp | null, topic: string): boolean {
  return pattern !== null && new RegExp(`^(?:${pattern.source})$`, pattern.flags.replace(/[gy]/g, '')).test(topic);
}

export interface TopologyOptions {
  /** For keys without a serde. Default: `text()`. */
  defaultKeySerde?: Serde<unknown> | undefined;
  /** For values without a serde. Default: `json()`. */
  defaultValueSerde?: Serde<unknown> | undefined;
}

export class Topology {
  readonly nodes: Map<string, TopologyNode> = new Map();
  readonly stores: Map<string, StoreBuilder> = new Map();
  /** The topics that only this application uses, without the prefix of its ID. The value is the number of partitions, if it is given. */
  readonly internalTopics: Map<string, number | undefined> = new Map();
  /** Sources whose topics must have the same number of partitions. */
  readonly copartitioned: (readonly string[])[] = [];
  /** Tables that are restored from their input topic, and not from a changelog: store and topic. */
  readonly sourceChangelogs: Map<string, string> = new Map();
  readonly globalStores: Set<string> = new Set();
  /** @internal The names that the DSL has chosen for stores and operators. A program can also pass a name of that form. */
  readonly generatedNames: Set<string> = new Set();
  /** @internal The processors that join a stream with a table, each with the last node of its table and the stores that it reads. */
  readonly tableJoins: { readonly name: string; readonly table: string; readonly stores: readonly string[] }[] = [];
  /** @internal The subscription topics of joins by foreign key, each with the last node of its foreign table. */
  readonly foreignTables: Map<string, string> = new Map();
  readonly defaultSerdes: DefaultSerdes;

  constructor(options: TopologyOptions = {}) {
    const names = { defaultKeySerde: { kafka: 'default.key.serde' }, defaultValueSerde: { kafka: 'default.value.serde' } };
    checkOptionNames<TopologyOptions>('the options of a topology', options, names, '{ defaultValueSerde: text() }');
    const { defaultKeySerde: key = defaultSerdes.key, defaultValueSerde: value = defaultSerdes.value } = options;
    checkSerdes('the default serdes', { key, value });
    this.defaultSerdes = { key, value };
  }

  addSource<K, V>(name: string, topics: string | readonly string[] | TopicPattern, options: SourceOptions<K, V> = {}): this {
    const pattern = typeof topics === 'object' && 'pattern' in topics ? topics.pattern : null;
    if (pattern !== null && !isRegExp(pattern))
      throw new TypeError(`source ${name}: pattern=${valueText(pattern)}: expected a regular expression, such as /orders-.*/`);
    const names = typeof topics === 'string' ? [topics] : 'pattern' in topics ? [] : topics;
    if (names.length === 0 && pattern === null) throw new TopologyError('You must provide at least one topic');
    this.#ensureNew(name);
    for (const source of this.sources()) {
      const known = names.find((topic) => source.topics.includes(topic));
      if (known !== undefined) throw new TopologyError(`Topic ${known} has already been registered by another source.`);
      const matched = names.find((topic) => matches(source.pattern, topic));
      if (matched !== undefined) throw new TopologyError(`Topic ${matched} matches a Pattern already registered by another source.`);
      if (source.topics.some((topic) => matches(pattern, topic)))
        throw new TopologyError(`Pattern ${pattern?.source} will match a topic that has already been registered by another source.`);
    }
    const { key = this.defaultSerdes.key, value = this.defaultSerdes.value, timestampExtractor, offsetReset } = options;
    checkSerdes(`source ${name} (${pattern?.source ?? names.join(', ')})`, options);
    if (timestampExtractor !== undefined) checkFunction(`source ${name}: timestampExtractor`, timestampExtractor);
    if (offsetReset !== undefined) checkOffsetReset(`source ${name}: offsetReset`, offsetReset);
    const node = {
      kind: 'source',
      name,
      topics: names,
      pattern,
      timestampExtractor: timestampExtractor as TimestampExtractor | undefined,
      offsetReset,
    } as const;
    this.nodes.set(name, { ...node, key: key as Serde<unknown>, value: value as Serde<unknown> });
    return this;
  }

  addProcessor<KIn, VIn, KOut, VOut>(name: string, supplier: ProcessorSupplier<KIn, VIn, KOut, VOut>, ...parents: string[]): this {
    this.#ensureNew(name);
    this.#ensureParents('Processor', name, parents);
    checkFunction(`the supplier of ${name}`, supplier);
    this.nodes.set(name, { kind: 'processor', name, parents, stores: new Set(), supplier: supplier as ProcessorSupplier });
    return this;
  }

  /** Lets an async processor work on this many records of a task at once. Those with the same key still come one after the other. */
  setConcurrency(processor: string, concurrency: number): this {
    const node = this.nodes.get(processor);
    if (node?.kind !== 'processor') throw new TopologyError(`Processor ${processor} is not added yet.`);
    this.nodes.set(processor, { ...node, concurrency: checkedNumber(`${processor}: concurrency`, concurrency, 1) });
    return this;
  }

  /** Declares whether a processor forwards values of earlier records. If it does, a record that has reached it is never rolled back. */
  setBuffers(processor: string, buffers: boolean): this {
    const node = this.nodes.get(processor);
    if (node?.kind !== 'processor') throw new TopologyError(`Processor ${processor} is not added yet.`);
    if (typeof buffers !== 'boolean') throw new TypeError(`${processor}: buffers=${valueText(buffers)}: expected true or false`);
    this.nodes.set(processor, { ...node, buffers });
    return this;
  }

  addSink<K, V>(name: string, topic: string | TopicNameExtractor<K, V>, options: SinkOptions<K, V>, ...parents: string[]): this {
    this.#ensureNew(name);
    this.#ensureParents('Sink', name, parents);
    checkSerdes(typeof topic === 'string' ? `sink ${name} (${topic})` : `sink ${name}`, options);
    const { key = this.defaultSerdes.key, value = this.defaultSerdes.value, partitioner } = options;
    if (typeof topic !== 'string' && typeof topic !== 'function')
      throw new TypeError(`sink ${name}: expected a topic, or a function that returns one, got ${valueText(topic)}`);
    if (partitioner !== undefined) checkFunction(`sink ${name}: partitioner`, partitioner);
    const node = { kind: 'sink', name, parents, topic: topic as string | TopicNameExtractor } as const;
    const serdes = { key: key as Serde<unknown>, value: value as Serde<unknown> };
    this.nodes.set(name, { ...node, ...serdes, partitioner: partitioner as StreamPartitioner | undefined });
    return this;
  }

  addStateStore(store: StoreBuilder, ...processors: string[]): this {
    checkSerdes(`store ${store.name}`, store);
    const present = this.stores.get(store.name);
    if (present !== undefined && present !== store)
      throw new TopologyError(`A different StateStore has already been added with the name ${store.name}`);
    this.stores.set(store.name, store);
    for (const processor of processors) this.connectProcessorAndStateStores(processor, store.name);
    return this;
  }

  connectProcessorAndStateStores(processor: string, ...stores: string[]): this {
    const node = this.nodes.get(processor);
    if (node === undefined) throw new TopologyError(`Processor ${processor} is not added yet.`);
    for (const store of stores) {
      if (this.globalStores.has(store))
        throw new TopologyError(
          `Global StateStore ${store} can be used by a Processor without being specified; it should not be explicitly passed.`,
        );
      if (!this.stores.has(store)) throw new TopologyError(`StateStore ${store} is not added yet.`);
      if (node.kind !== 'processor') throw new TopologyError(`cannot connect a state store ${store} to a source node or a sink node.`);
      node.stores.add(store);
    }
    return this;
  }

  /**
   * A store that each task fills with its partitions of a topic, which is also the changelog. `supplier` writes the records into it as they are.
   * Other processors can read it when they are connected to it.
   */
  addReadOnlyStateStore<K, V>(
    store: StoreBuilder,
    names: { readonly source: string; readonly processor: string },
    topic: string,
    supplier: ProcessorSupplier<K, V, never, never>,
    options: Omit<SourceOptions<K, V>, 'offsetReset'> = {},
  ): this {
    this.addSource(names.source, topic, { ...options, offsetReset: 'earliest' });
    this.addProcessor(names.processor, supplier, names.source);
    this.addStateStore({ ...store, logging: false }, names.processor);
    this.sourceChangelogs.set(store.name, topic);
    return this;
  }

  /** A store that every instance fills with the whole topic. `supplier` writes the records into it. */
  addGlobalStore<K, V>(
    store: StoreBuilder,
    names: { readonly source: string; readonly processor: string },
    topic: string,
    supplier: ProcessorSupplier<K, V, never, never>,
    options: SourceOptions<K, V> = {},
  ): this {
    if (this.stores.has(store.name)) throw new TopologyError(`A different StateStore has already been added with the name ${store.name}`);
    this.addSource(names.source, topic, options);
    this.addProcessor(names.processor, supplier, names.source);
    this.addStateStore({ ...store, logging: false }, names.processor);
    this.globalStores.add(store.name);
    return this;
  }

  /**
   * The same topology, whose patterns match these topics. `KafkaStreams` looks for the topics itself; for `TopologyTestDriver`, name them here.
   * @throws TopologyError if two patterns match the same topic
   */
  withTopics(topics: readonly string[]): Topology {
    const patternOf = new Map<string, RegExp>();
    const nodes = [...this.nodes.values()].map((node) => {
      if (node.kind !== 'source' || node.pattern === null) return node;
      const { pattern } = node;
      const matched = topics.filter((topic) => matches(pattern, topic)).toSorted();
      for (const topic of matched) {
        const other = patternOf.get(topic);
        if (other !== undefined)
          throw new TopologyError(
            `Topic ${topic} is already matched for another regex pattern ${other.source} and hence cannot be matched to this regex pattern ${pattern.source} any more.`,
          );
        patternOf.set(topic, pattern);
      }
      return { ...node, topics: matched };
    });
    return Object.assign(new Topology(), this, { nodes: new Map(nodes.map((node) => [node.name, node])) });
  }

  get hasPatterns(): boolean {
    return this.sources().some(({ pattern }) => pattern !== null);
  }

  sources(): SourceNode[] {
    return [...this.nodes.values()].filter((node) => node.kind === 'source');
  }

  /** The groups of connected nodes, numbered as Kafka Streams does. */
  subtopologies(): Subtopology[] {
    const groupOf = new Map<string, TopologyNode[]>();
    const users = new Map<string, TopologyNode[]>();
    const unite = (left: TopologyNode[], right: TopologyNode[]): TopologyNode[] => {
      if (left === right) return left;
      for (const node of right) groupOf.set(node.name, left);
      left.push(...right);
      return left;
    };
    for (const node of this.nodes.values()) {
      let group = [node];
      groupOf.set(node.name, group);
      if (node.kind !== 'source') for (const parent of node.parents) group = unite(groupOf.get(parent)!, group);
      if (node.kind !== 'processor') continue;
      for (const store of node.stores) {
        const others = users.get(store);
        if (others !== undefined) group = unite(groupOf.get(others[0]!.name)!, group);
        users.set(store, [...(others ?? []), node]);
      }
    }
    const inOrder = [...this.nodes.values()];
    return [...new Set(inOrder.map(({ name }) => groupOf.get(name)!))].map((group, id) => {
      const members = new Set(group);
      const isGlobal = group.some((node) => node.kind === 'processor' && [...node.stores].some((store) => this.globalStores.has(store)));
      return { id, nodes: inOrder.filter((node) => members.has(node)), isGlobal };
    });
  }

  /** What `toString` of the result prints is the text that Kafka Streams prints for the same program. */
  describe(): TopologyDescription {
    return describeTopology(this);
  }

  #ensureNew(name: string): void {
    if (this.nodes.has(name)) throw new TopologyError(`Processor ${name} is already added.`);
  }

  #ensureParents(kind: string, name: string, parents: readonly string[]): void {
    if (parents.length === 0) throw new TopologyError(`${kind} ${name} must have at least one parent`);
    for (const parent of parents) {
      if (parent === name) throw new TopologyError(`Processor ${name} cannot be a predecessor of itself.`);
      const node = this.nodes.get(parent);
      if (node === undefined) throw new TopologyError(`Predecessor processor ${parent} is not added yet for ${name}`);
      if (node.kind === 'sink') throw new TopologyError(`Sink ${parent} cannot be used a parent.`);
    }
  }
}

/** The names of the stores that these nodes use, each once. */
export function storesOf(nodes: readonly TopologyNode[]): string[] {
  return [...new Set(nodes.flatMap((node) => (node.kind === 'processor' ? [...node.stores] : [])))];
}

/**
 * The nodes that the calls of the DSL have added. Their names, numbers and order are those of Kafka Streams: changelogs and repartition
 * topics have these names, so that a program finds its state again, also the state that a Java program has written.
 */
import { checkOptionNames } from '@millrace/config/options';
import type { Serde } from '@millrace/serialization';
import { checkChoice } from '../arguments.js';
import { StreamsError, TopologyError } from '../streams-error.js';
import { checkDecryptedValues } from '../topology/decrypted-values.js';
import { addedByDsl } from '../topology/suppliers.js';
import { Topology, type TopologyOptions } from '../topology/topology.js';
import type { KStream } from './k-stream.js';
import type { KTable } from './k-table.js';
import { OptionUses } from './option-uses.js';

/** What the optimizer and `suppress` need to know about a node. */
export interface NodeTraits {
  readonly changesKey?: boolean;
  readonly changesValue?: boolean;
  readonly isMerge?: boolean;
  readonly concurrency?: number | undefined;
  readonly buffers?: boolean | undefined;
  /** A stream of these topics, or of this pattern as text. Two of the same topics become one. */
  readonly streamOf?: readonly string[];
  readonly repartition?: Repartition;
  /** A left or outer join, which accepts records without a key. */
  readonly acceptsNullKeys?: boolean;
  /** A join of streams. If both are the same, one store is enough: `rightWindow` is the node that fills the other one. */
  readonly streamJoin?: { readonly rightWindow: GraphNode; isSelfJoin: boolean };
  /** Tables that can be restored from their input topic. */
  readonly tableSource?: { restoresFromSource: boolean };
  /** For windowed aggregations: how long after its end a window is still open. */
  readonly graceMs?: number;
  /** Its windows have no `withGrace`. */
  readonly lacksGrace?: boolean;
}

export interface Repartition {
  readonly topic: string;
  readonly key: Serde<unknown> | undefined;
  readonly value: Serde<unknown> | undefined;
  /** Whether the optimizer may replace it by another one of the same key. */
  readonly canMerge: boolean;
  dropsNullKeys: boolean;
}

export class GraphNode {
  readonly name: string;
  readonly traits: NodeTraits;
  readonly parents: Set<GraphNode> = new Set();
  readonly children: Set<GraphNode> = new Set();
  readonly #write: (topology: Topology, parents: string[]) => void;
  buildPriority = 0;
  isWritten = false;

  constructor(name: string, write: (topology: Topology, parents: string[]) => void, traits: NodeTraits = {}) {
    this.name = name;
    this.#write = write;
    this.traits = traits;
  }

  addChild(child: GraphNode): void {
    this.children.add(child);
    child.parents.add(this);
  }

  removeChild(child: GraphNode): void {
    this.children.delete(child);
    child.parents.delete(this);
  }

  write(topology: Topology): void {
    this.#write(
      topology,
      [...this.parents].map(({ name }) => name),
    );
    this.isWritten = true;
  }
}

export interface BuildOptions {
  /** 'all' saves internal topics: it merges repartition topics, and restores tables from their input topics. Default 'none'. */
  topologyOptimization?: 'none' | 'all' | undefined;
}

export class TopologyGraph {
  readonly root: GraphNode = new GraphNode('root', () => {});
  readonly topology: Topology;
  readonly optionUses: OptionUses = new OptionUses();
  /** Streams and tables return each other. The builder puts their classes here, so that their files form no circle of imports. */
  classes!: { readonly KStream: typeof KStream; readonly KTable: typeof KTable };
  #index = 0;
  #priority = 0;
  /** Nodes that change the key, with the repartitions of their results. */
  readonly #repartitions = new Map<GraphNode, Set<GraphNode>>();
  readonly #merges = new Set<GraphNode>();
  readonly #tableSources: GraphNode[] = [];
  #withoutGrace: GraphNode | null = null;

  constructor(options: TopologyOptions = {}) {
    this.topology = new Topology(options);
  }

  processorName(prefix: string): string {
    return `${prefix}${String(this.#index++).padStart(10, '0')}`;
  }

  storeName(prefix: string): string {
    return this.nameOr(undefined, `${prefix}STATE-STORE-`);
  }

  /** The given name, or a new one. Both use up a number. */
  nameOr(name: string | undefined, prefix: string, suffix = ''): string {
    const generated = this.processorName(prefix);
    if (name === undefined) this.topology.generatedNames.add(generated);
    return name === undefined ? generated : checkedName(`${name}${suffix}`);
  }

  add(parents: GraphNode | readonly GraphNode[], node: GraphNode): GraphNode {
    if (node.traits.lacksGrace === true) this.#withoutGrace ??= node;
    for (const parent of parents instanceof GraphNode ? [parents] : parents) {
      parent.addChild(node);
      node.buildPriority = this.#priority++;
      const { changesKey, repartition, isMerge, tableSource } = node.traits;
      if (changesKey === true) this.#repartitions.set(node, new Set());
      else if (repartition?.canMerge === true) {
        const changer = keyChangerOf(node);
        if (changer !== null) this.#repartitions.get(changer)!.add(node);
      } else if (isMerge === true) this.#merges.add(node);
      else if (tableSource !== undefined) this.#tableSources.push(node);
    }
    return node;
  }

  /** `createRepartition` makes the node that replaces others. */
  build(
    options: BuildOptions,
    createRepartition: (topic: string, key: Serde<unknown> | undefined, value: Serde<unknown> | undefined) => GraphNode,
  ): Topology {
    checkOptionNames<BuildOptions>('build()', options, { topologyOptimization: {} }, "{ topologyOptimization: 'all' }");
    checkChoice('build(): topologyOptimization', options.topologyOptimization, ['none', 'all']);
    this.optionUses.check();
    if (this.#withoutGrace !== null)
      throw new TopologyError(
        `the windows of ${this.#withoutGrace.name} have no grace period, so records that are out of order would be dropped. Add withGrace() with the longest delay that you expect, such as withGrace('1m'), or withGrace(0) to accept none. The state is kept`,
      );
    this.#mergeSources();
    if (options.topologyOptimization === 'all') {
      for (const { traits } of this.#tableSources) traits.tableSource!.restoresFromSource = true;
      this.#mergeRepartitions(createRepartition);
      mergeSelfJoins(this.root, new Set());
    }
    this.#dropNullKeys();
    const known = new Set(this.topology.nodes.values());
    const queue = [this.root];
    for (let node = queue.shift(); node !== undefined; node = queue.shift()) {
      if (node.isWritten || ![...node.parents].every((parent) => parent.isWritten)) continue;
      node.write(this.topology);
      queue.push(...node.children);
      queue.sort((left, right) => left.buildPriority - right.buildPriority);
    }
    for (const node of this.topology.nodes.values()) if (node.kind === 'processor' && !known.has(node)) addedByDsl(node.supplier);
    checkDecryptedValues(this.topology);
    return this.topology;
  }

  /** Streams of the same topics become one source. */
  #mergeSources(): void {
    const byTopic = new Map<string, GraphNode>();
    for (const node of [...this.root.children]) {
      const topics = node.traits.streamOf;
      if (topics === undefined) continue;
      for (const topic of topics) {
        const first = byTopic.get(topic);
        if (first === undefined) byTopic.set(topic, node);
        else if (first !== node) {
          if (first.traits.streamOf!.toSorted().join('\n') !== topics.toSorted().join('\n'))
            throw new TopologyError('Two source nodes are subscribed to overlapping but not equal input topics');
          for (const child of [...node.children]) {
            node.removeChild(child);
            first.addChild(child);
          }
          this.root.removeChild(node);
        }
      }
    }
  }

  /** Records without a key can only be joined by left and outer joins. Others lose them before they are written. */
  #dropNullKeys(): void {
    const isNeeded = new Map<GraphNode, boolean>();
    const visit = (node: GraphNode): boolean => {
      const known = isNeeded.get(node);
      if (known !== undefined) return known;
      let needs = false;
      for (const child of node.children) if (visit(child) || child.traits.acceptsNullKeys === true) needs = true;
      isNeeded.set(node, needs);
      if (node.traits.repartition !== undefined) node.traits.repartition.dropsNullKeys = !needs;
      return needs;
    };
    visit(this.root);
  }

  /** All that is grouped or joined after the same change of keys can read the same topic. */
  #mergeRepartitions(create: Parameters<TopologyGraph['build']>[1]): void {
    this.#assignMerges();
    for (const [changer, replaced] of this.#repartitions) {
      const specs = [...replaced].map(({ traits }) => traits.repartition!);
      if (specs.length === 0) continue;
      const key = specs.find((spec) => spec.key !== undefined)?.key;
      const value = specs.find((spec) => spec.value !== undefined)?.value;
      const single = create(specs[0]!.topic, key, value);
      single.buildPriority = changer.buildPriority;
      for (const node of replaced) {
        const child = ancestorOf(node, (found) => found.parents.has(changer));
        if (child === null) throw new StreamsError(`${node.name} does not follow ${changer.name}`);
        single.addChild(child);
        changer.removeChild(child);
        for (const parent of [...node.parents]) {
          for (const next of node.children) parent.addChild(next);
          parent.removeChild(node);
        }
        for (const next of [...node.children]) node.removeChild(next);
        for (const [index, group] of this.topology.copartitioned.entries())
          if (group.includes(node.name)) this.topology.copartitioned[index] = [...group.filter((name) => name !== node.name), single.name];
      }
      changer.addChild(single);
    }
  }

  /** After a merge of streams with changed keys, the merge counts as the change. */
  #assignMerges(): void {
    const changersOf = new Map<GraphNode, GraphNode[]>();
    for (const merge of this.#merges) {
      const changers = [...this.#repartitions].filter(
        ([changer, repartitions]) =>
          [...repartitions].every((node) => ancestorOf(node, (found) => found.parents.has(merge)) !== null) &&
          ancestorOf(merge, (found) => found.parents.has(changer)) !== null,
      );
      changersOf.set(
        merge,
        changers.map(([changer]) => changer),
      );
    }
    for (const [merge, changers] of changersOf)
      this.#repartitions.set(merge, new Set(changers.flatMap((changer) => [...(this.#repartitions.get(changer) ?? [])])));
    for (const changers of changersOf.values()) for (const changer of changers) this.#repartitions.delete(changer);
  }
}

/** Joins of a stream with itself need only one window store. */
function mergeSelfJoins(node: GraphNode, visited: Set<GraphNode>): void {
  visited.add(node);
  const { streamJoin } = node.traits;
  const [parent] = node.parents;
  if (streamJoin !== undefined && node.parents.size === 1) {
    parent!.removeChild(streamJoin.rightWindow);
    streamJoin.isSelfJoin = true;
  }
  for (const child of node.children) if (!visited.has(child)) mergeSelfJoins(child, visited);
}

/** The node that changed the key, unless another one has changed the value since then. */
function keyChangerOf(node: GraphNode): GraphNode | null {
  const changer = ancestorOf(node, ({ traits }) => traits.changesKey === true);
  return ancestorOf(node, ({ traits }) => traits.changesKey === true || traits.changesValue === true) === changer ? changer : null;
}

/**
 * The node itself or the ancestor that matches. Of several parents, the last one decides. Kafka 4.4 takes the first match, but that would
 * take repartition topics away from running applications, with their unread records.
 */
function ancestorOf(node: GraphNode, matches: (node: GraphNode) => boolean): GraphNode | null {
  if (matches(node)) return node;
  let found: GraphNode | null = null;
  for (const parent of node.parents) {
    if (matches(parent)) return parent;
    found = ancestorOf(parent, matches);
  }
  return found;
}

function checkedName(name: string): string {
  if (!/^[a-zA-Z0-9._-]{1,249}$/.test(name) || name === '.' || name === '..')
    throw new TopologyError(`name='${name}': expected at most 249 of these characters: letters, digits, '.', '_' and '-'`);
  return name;
}

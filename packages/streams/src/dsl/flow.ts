/** The place of a stream or table in the topology, and the steps that all operators of the DSL share. */
import type { Serde } from '@millrace/serialization';
import type { ProcessorSupplier } from '../processor.js';
import type { StoreBuilder } from '../state/state-store.js';
import { GraphNode, type NodeTraits, type TopologyGraph } from './topology-graph.js';

/** Where a stream or table is in the topology. */
export interface Flow<K, V> {
  readonly graph: TopologyGraph;
  readonly name: string;
  readonly node: GraphNode;
  /** Undefined if it is not known: the default serde is used. */
  readonly key: Serde<K> | undefined;
  readonly value: Serde<V> | undefined;
  /** The sources of its subtopology, as far as they must have the same number of partitions in a join. */
  readonly sources: ReadonlySet<string>;
}

/** Adds a node with one processor. */
export function addProcessor<KIn, VIn, KOut, VOut>(
  { graph, node }: Flow<KIn, unknown>,
  name: string,
  supplier: ProcessorSupplier<KIn, VIn, KOut, VOut>,
  traits: NodeTraits = {},
  stores: readonly (string | StoreBuilder)[] = [],
): GraphNode {
  const added = new GraphNode(
    name,
    (topology, parents) => {
      topology.addProcessor(name, supplier, ...parents);
      if (traits.concurrency !== undefined) topology.setConcurrency(name, traits.concurrency);
      if (traits.buffers !== undefined) topology.setBuffers(name, traits.buffers);
      for (const store of stores) {
        if (typeof store === 'string') topology.connectProcessorAndStateStores(name, store);
        else topology.addStateStore(store, name);
      }
    },
    traits,
  );
  return graph.add(node, added);
}

type Place = Pick<Flow<unknown, unknown>, 'graph' | 'sources'>;

/** Both sides of a join need the same number of partitions. */
export function copartition({ graph, sources: own }: Place, other: Place): Set<string> {
  const sources = new Set([...own, ...other.sources]);
  graph.topology.copartitioned.push([...sources]);
  return sources;
}

export const passOn: ProcessorSupplier = (context) => ({ process: (record) => context.forward(record) });

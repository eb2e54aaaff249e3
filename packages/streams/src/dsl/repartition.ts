/** Repartition topics: they bring records with the same new key to the same task. */
import type { Serde } from '@millrace/serialization';
import type { ProcessorSupplier } from '../processor.js';
import type { TaskContext } from '../task/stream-task.js';
import type { StreamPartitioner } from '../topology/topology.js';
import { GraphNode, type Repartition, type TopologyGraph } from './topology-graph.js';

export interface RepartitionOptions {
  readonly key: Serde<unknown> | undefined;
  readonly value: Serde<unknown> | undefined;
  readonly partitioner?: StreamPartitioner | undefined;
  readonly partitions?: number | undefined;
  /** Whether the optimizer may merge it with others. */
  readonly canMerge: boolean;
}

/** `prefix` is the name of the operator or store that needs the topic. The node has the name of the source that reads it. */
export function repartition(graph: TopologyGraph, prefix: string, options: RepartitionOptions): GraphNode {
  const { key, value, partitioner, partitions, canMerge } = options;
  const topic = prefix.endsWith('-repartition') ? prefix : `${prefix}-repartition`;
  const generated = {
    sink: graph.processorName('KSTREAM-SINK-'),
    filter: graph.processorName('KSTREAM-FILTER-'),
    source: graph.processorName('KSTREAM-SOURCE-'),
  };
  const isGenerated = /^KSTREAM.*-[0-9]{10}$/.test(prefix);
  const names = isGenerated ? generated : { sink: `${topic}-sink`, filter: `${topic}-filter`, source: `${topic}-source` };
  const spec: Repartition = { topic, key, value, canMerge, dropsNullKeys: false };
  return new GraphNode(
    names.source,
    (topology, parents) => {
      topology.internalTopics.set(topic, partitions);
      topology.addProcessor(names.filter, filter(spec.dropsNullKeys), ...parents);
      topology.addSink(names.sink, topic, { key, value, partitioner }, names.filter);
      topology.addSource(names.source, topic, { key, value });
    },
    { repartition: spec },
  );
}

/** If a table follows, the topic also gets truncate events. */
function filter(dropsNullKeys: boolean): ProcessorSupplier {
  return (given) => {
    const context = given as TaskContext;
    const { truncations } = context;
    return {
      process: (record) => {
        const carried = truncations?.carried(record) ?? null;
        if (carried === null && record.key === null && dropsNullKeys) context.incomplete('key');
        else context.forward(carried ?? record);
      },
    };
  };
}

/** Serdes as nodes keep them. */
export function erased<K, V>({
  key,
  value,
}: {
  key: Serde<K> | undefined;
  value: Serde<V> | undefined;
}): {
  key: Serde<unknown> | undefined;
  value: Serde<unknown> | undefined;
} {
  return { key: key as Serde<unknown> | undefined, value: value as Serde<unknown> | undefined };
}

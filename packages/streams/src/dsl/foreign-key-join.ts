/** The nodes and topics of a join by foreign key; see `operators/foreign-key.ts`. */
import { bytes, type Serde } from '@millrace/serialization';
import {
  publish,
  receive,
  resolve,
  respond,
  responseSerde,
  subscribe,
  subscriptionSerde,
  type ForeignKeyOptions,
} from '../operators/foreign-key.js';
import { TableSource } from '../operators/table.js';
import { wrapping } from '../serdes.js';
import { subscriptionStore } from '../state/key-value-store.js';
import type { StreamPartitioner } from '../topology/topology.js';
import { addProcessor, copartition, type Flow } from './flow.js';
import type { KTable } from './k-table.js';
import { tableStore, tableStoreOptions, type Materialized, type TableJoined } from './options.js';
import { GraphNode } from './topology-graph.js';

export function joinByForeignKey<K, V, KForeign, VForeign, VOut>(
  table: KTable<K, V>,
  other: KTable<KForeign, VForeign>,
  functions: Pick<ForeignKeyOptions<K, V, KForeign, VForeign, VOut>, 'foreignKeyOf' | 'join' | 'isLeft'>,
  options: Materialized<K, VOut> & TableJoined<K, KForeign>,
): KTable<K, VOut> {
  const { graph } = table.flow;
  graph.optionUses.add('a join by foreign key', 'tableJoined', options);
  other.operator.sendOldValues(true);
  table.operator.sendOldValues(true);
  const nameOf = (prefix: string, suffix: string): string => graph.nameOr(options.name, prefix, suffix);
  const sources = new Set<string>();
  /** Sends records through a topic of their own. */
  const through = <KTopic, VTopic>(
    parents: readonly GraphNode[],
    names: { topic: string; sink: string; source: string },
    serdes: { key: Serde<KTopic>; value: Serde<VTopic> },
    partitioner?: StreamPartitioner<KTopic, VTopic>,
  ): GraphNode => {
    graph.topology.internalTopics.set(names.topic, undefined);
    const sink = new GraphNode(
      names.sink,
      (topology, before) => void topology.addSink(names.sink, names.topic, { ...serdes, partitioner }, ...before),
    );
    graph.add(parents, sink);
    return graph.add(sink, new GraphNode(names.source, (topology) => void topology.addSource(names.source, names.topic, serdes)));
  };

  const subscriptionTopic = `${nameOf('KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-', '-subscription-registration')}-topic`;
  const key = table.flow.key ?? (graph.topology.defaultSerdes.key as Serde<K>);
  const value = table.flow.value ?? (graph.topology.defaultSerdes.value as Serde<V>);
  const foreignKey = other.flow.key ?? (graph.topology.defaultSerdes.key as Serde<KForeign>);
  const foreignValue = other.flow.value ?? (graph.topology.defaultSerdes.value as Serde<VForeign>);
  const send = nameOf('KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-', '-subscription-registration-processor');
  const subscriptionSink = nameOf('KTABLE-SINK-', '-subscription-registration-sink');
  const subscriptionSource = nameOf('KTABLE-SOURCE-', '-subscription-registration-source');
  const store = nameOf('KTABLE-FK-JOIN-SUBSCRIPTION-STATE-STORE-', '-subscription-store');
  // The serde is called for the topic and for the changelog of the store. Both names begin with the ID of the application.
  const named = (suffix: string) => (topic: string) => {
    const own = topic.endsWith(subscriptionTopic) ? subscriptionTopic : `${store}-changelog`;
    return `${topic.slice(0, -own.length)}${subscriptionTopic}${suffix}`;
  };
  const subscription = wrapping(
    subscriptionSerde(key, named('-pk')),
    { serde: key, topicOf: named('-pk') },
    { serde: foreignKey, topicOf: named('-fk') },
    { serde: value, topicOf: named('-vh') },
  );
  const received = nameOf('KTABLE-FK-JOIN-SUBSCRIPTION-PROCESSOR-', '-subscription-receive');
  const responded = nameOf('KTABLE-FK-JOIN-SUBSCRIPTION-PROCESSOR-', '-subscription-join-foreign');
  const published = nameOf('KTABLE-FK-JOIN-SUBSCRIPTION-PROCESSOR-', '-foreign-join-subscription');
  const responseTopic = `${nameOf('KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-', '-subscription-response')}-topic`;
  const responseSink = nameOf('KTABLE-SINK-', '-subscription-response-sink');
  const responseSource = nameOf('KTABLE-SOURCE-', '-subscription-response-source');
  const resolved = nameOf('KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-RESOLVER-PROCESSOR-', '-subscription-response-resolver');
  const result = nameOf('KTABLE-FK-JOIN-OUTPUT-', '-result');
  const resultStore = tableStoreOptions(graph, 'KTABLE-FK-JOIN-OUTPUT-', options, { key });

  const views = { table: table.operator.view(), foreignTable: other.operator.view() };
  const join = { ...functions, ...views, key, value, foreignKey, store, topic: subscriptionTopic, tasks: new WeakMap() };
  const at = <KNode>(flow: Flow<KNode, unknown>, node: GraphNode): Flow<KNode, unknown> => ({ ...flow, node });

  const sendNode = addProcessor(table.flow, send, subscribe(join));
  const subscriptionNode = through(
    [sendNode],
    { topic: subscriptionTopic, sink: subscriptionSink, source: subscriptionSource },
    { key: foreignKey, value: subscription },
    byKey(options.otherPartitioner),
  );
  copartition({ graph, sources: new Set([subscriptionSource]) }, other.flow);
  graph.topology.foreignTables.set(subscriptionTopic, other.flow.name);
  const subscriptions = { ...subscriptionStore({ name: store, key: bytes(), value: subscription }), mirrorsInput: true, isTable: true };
  graph.add(graph.root, new GraphNode(store, (topology) => void topology.addStateStore(subscriptions)));
  const receiveNode = addProcessor(at(other.flow, subscriptionNode), received, receive(join), {}, [store]);
  const respondNode = addProcessor(at(other.flow, receiveNode), responded, respond(join), {}, views.foreignTable.stores);
  const publishNode = addProcessor(other.flow, published, publish(join), {}, [store]);
  const responseNode = through(
    [respondNode, publishNode],
    { topic: responseTopic, sink: responseSink, source: responseSource },
    { key, value: wrapping(responseSerde(foreignValue), { serde: foreignValue }) },
    byKey(options.partitioner) ?? ((_topic, _key, { primaryPartition }) => primaryPartition),
  );
  for (const source of copartition(table.flow, { graph, sources: new Set([responseSource]) })) sources.add(source);
  const resolveNode = addProcessor(at(table.flow, responseNode), resolved, resolve(join), {}, views.table.stores);

  const operator = new TableSource<K, VOut>(resultStore.name, options.store !== undefined);
  const node = new GraphNode(result, (topology, parents) => {
    topology.addProcessor(result, operator.supplier, ...parents);
    if (operator.isMaterialized) topology.addStateStore(tableStore(resultStore), result);
  });
  graph.add(resolveNode, node);
  return new graph.classes.KTable<K, VOut>({ graph, name: result, node, key, value: resultStore.value, sources }, operator, options);
}

/** The topics of the join have other values than the tables. */
function byKey<K>(partitioner: StreamPartitioner<K, null> | undefined): StreamPartitioner<K> | undefined {
  return partitioner === undefined ? undefined : (topic, key, _value, count) => partitioner(topic, key, null, count);
}

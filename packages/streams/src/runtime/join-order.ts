/**
 * A join of a stream with a table depends on the order of its records, which a repartition loses. So its stage merges the records of all
 * upstream partitions by their timestamps, as if it read those partitions itself. Everything here is pure.
 */
import { topicName } from '../task/topic-names.js';
import { storesOf, type Topology, type TopologyNode } from '../topology/topology.js';
import { mixedTopics, stagesOf, upstreamOf } from './watermark-rule.js';

export interface JoinOrder {
  /** By the ID of each stage that keeps the order: the topics for which it waits. */
  readonly stages: ReadonlyMap<number, readonly string[]>;
  /** The topics from which the tables of those joins get their rows. */
  readonly tableTopics: ReadonlySet<string>;
  /** The stores before those tables. A cache would replace a row by a later one before a record between them is joined. */
  readonly uncachedStores: ReadonlySet<string>;
}

/** The next record of one input partition, or of one upstream partition in a repartition topic. */
export interface Head {
  readonly topic: string;
  readonly offset: number;
  readonly timeMs: number;
  readonly isRow: boolean;
}

/** Both have an offset for each topic of a task. */
export interface Barrier {
  /** The task knew of the records below these offsets when the barrier began. */
  readonly covered: ReadonlyMap<string, number>;
  /** All that was readable in the application's input then has arrived below these offsets. */
  readonly ends: ReadonlyMap<string, number>;
}

export const noJoinOrder: JoinOrder = { stages: new Map(), tableTopics: new Set(), uncachedStores: new Set() };

export function joinOrderOf(topology: Topology, applicationId: string): JoinOrder {
  const all = stagesOf(topology, applicationId);
  const topicsOf = (nodes: readonly TopologyNode[]): string[] =>
    nodes.flatMap((node) => (node.kind === 'source' ? node.topics.map((topic) => topicName(topology, applicationId, topic)) : []));
  const order = { stages: new Map<number, string[]>(), tableTopics: new Set<string>(), uncachedStores: new Set<string>() };
  for (const { name, table, stores } of topology.tableJoins) {
    const tableTopics = topicsOf(nodesBefore(topology, table, false));
    const topics = [...topicsOf(nodesBefore(topology, name, false)), ...tableTopics];
    const stage = all.find(({ reads }) => reads.some((topic) => topics.includes(topic)));
    const mixed = stage === undefined ? [] : mixedTopics(all, stage).filter((topic) => topics.includes(topic));
    if (mixed.length === 0) continue;
    // A stage in between must keep the order too, or its own output would be out of order.
    for (const one of [stage!, ...upstreamOf(all, mixed)]) {
      const awaited = mixedTopics(all, one);
      if (awaited.length > 0) order.stages.set(one.id, awaited);
    }
    for (const topic of tableTopics) order.tableTopics.add(topic);
    const passed = storesOf(nodesBefore(topology, table, true));
    for (const store of passed) if (!stores.includes(store)) order.uncachedStores.add(store);
  }
  return order;
}

/**
 * By subscription topic: the stores of the foreign table, whose caches are emptied before a subscription is taken. Otherwise a row would
 * get its result a second time from the cache, with the older timestamp of the foreign row.
 */
export function flushedStoresOf(topology: Topology, applicationId: string): Map<string, string[]> {
  const flushed = new Map<string, string[]>();
  for (const [topic, table] of topology.foreignTables)
    flushed.set(topicName(topology, applicationId, topic), storesOf(nodesBefore(topology, table, false)));
  return flushed;
}

/** The node and all whose records reach it. */
function nodesBefore({ nodes }: Topology, name: string, crossesTopics: boolean): TopologyNode[] {
  const found = new Set([nodes.get(name)!]);
  for (const node of found) {
    if (node.kind !== 'source') for (const parent of node.parents) found.add(nodes.get(parent)!);
    else if (crossesTopics)
      for (const sink of nodes.values()) if (sink.kind === 'sink' && node.topics.some((topic) => topic === sink.topic)) found.add(sink);
  }
  return [...found];
}

/** `barriers` are in the order in which they began. */
export function barrierOf({ topic, offset }: Head, barriers: readonly Barrier[]): Barrier | undefined {
  return barriers.find(({ covered }) => offset < (covered.get(topic) ?? 0));
}

/**
 * The record that a task takes next, or undefined if it must wait. A record waits for the earlier ones that were readable when the task
 * learned of it. It does not wait for those that came later, or steady traffic with older timestamps would hold it back for ever.
 * @param unread for each topic in which a head can be missing, the offset from which it must be looked for
 */
export function nextHead<H extends Head>(
  heads: readonly H[],
  unread: readonly Pick<Head, 'topic' | 'offset'>[],
  barriers: readonly Barrier[],
): H | undefined {
  const isFree = (head: Head): boolean => {
    const ends = barrierOf(head, barriers)?.ends;
    if (ends === undefined) return false;
    const wasReadable = ({ topic, offset }: Pick<Head, 'topic' | 'offset'>): boolean => offset < (ends.get(topic) ?? 0);
    return !unread.some(wasReadable) && !heads.some((other) => precedes(other, head) && wasReadable(other));
  };
  const first = earliest(heads);
  return first === undefined || isFree(first) ? first : earliest(heads.filter(isFree));
}

function earliest<H extends Head>(heads: readonly H[]): H | undefined {
  let first = heads[0];
  for (const head of heads) if (precedes(head, first!)) first = head;
  return first;
}

function precedes(one: Head, other: Head): boolean {
  if (one.timeMs !== other.timeMs) return one.timeMs < other.timeMs;
  return one.isRow === other.isRow ? one.offset < other.offset : one.isRow;
}

/** Finds the tables that a truncate event of a source can reach, and the repartitions that lead to one. Everything here is pure. */
import type { ProcessorNode, SourceNode, Topology, TopologyNode } from '../topology/topology.js';

/** 'table': it turns records into rows. 'map': it computes each row from the row with the same key of the table before it. */
interface TableRole {
  readonly kind: 'table' | 'map';
  readonly store: string | null;
}

/** By supplier. */
export const tableRoles: WeakMap<object, TableRole> = new WeakMap();

export interface EventTarget {
  readonly node: string;
  /** The stores that have the keys of a table's rows. Null for the node that writes a repartition topic. */
  readonly stores: readonly string[] | null;
  /** Why the node can take no truncate event, or null. */
  readonly obstacle: 'several topics' | 'state' | 'no store' | null;
}

export function targetsOf(topology: Topology, source: SourceNode): EventTarget[] {
  const targets: EventTarget[] = [];
  const reached = new Set(childrenOf(topology, source));
  for (const node of reached) {
    if (node.kind !== 'processor') continue;
    const children = childrenOf(topology, node);
    if (isTable(node)) {
      const stores = keyStoresOf(topology, node);
      const obstacle = obstacleBefore(topology, node) ?? (stores.includes(null) ? 'no store' : null);
      targets.push({ node: node.name, stores: stores.filter((store) => store !== null), obstacle });
    } else if (children.some((child) => child.kind === 'sink' && leadsToTable(topology, child)))
      targets.push({ node: node.name, stores: null, obstacle: obstacleBefore(topology, node) });
    else for (const child of children) reached.add(child);
  }
  return targets;
}

function isTable(node: ProcessorNode): boolean {
  return tableRoles.get(node.supplier)?.kind === 'table';
}

/** A table without a store has its keys in the first store of each branch after it. Null stands for a branch without one. */
function keyStoresOf(topology: Topology, node: TopologyNode): (string | null)[] {
  const role = node.kind === 'processor' ? tableRoles.get(node.supplier) : undefined;
  if (node.kind !== 'processor' || role === undefined) return [null];
  if (role.store !== null && node.stores.has(role.store)) return [role.store];
  return childrenOf(topology, node).flatMap((child) => keyStoresOf(topology, child));
}

/** An operator with state can hold rows back, so the event could overtake them. */
function obstacleBefore(topology: Topology, node: ProcessorNode): EventTarget['obstacle'] {
  const names = new Set(node.parents);
  let topics = 0;
  for (const name of names) {
    const before = topology.nodes.get(name)!;
    if (before.kind === 'processor' && holdsRecords(before)) return 'state';
    if (before.kind === 'source') topics += before.topics.length;
    else for (const parent of before.parents) names.add(parent);
  }
  return topics > 1 ? 'several topics' : null;
}

function leadsToTable(topology: Topology, sink: TopologyNode): boolean {
  const reached = new Set([sink]);
  for (const node of reached) {
    if (node.kind === 'processor' && isTable(node)) return true;
    if (node.kind === 'processor' && holdsRecords(node)) continue;
    for (const next of node.kind === 'sink' ? readersOf(topology, node.topic) : childrenOf(topology, node)) reached.add(next);
  }
  return false;
}

function holdsRecords({ stores, buffers }: ProcessorNode): boolean {
  return stores.size > 0 || buffers === true;
}

function readersOf(topology: Topology, topic: unknown): TopologyNode[] {
  if (typeof topic !== 'string' || !topology.internalTopics.has(topic)) return [];
  return topology.sources().filter(({ topics }) => topics.includes(topic));
}

function childrenOf({ nodes }: Topology, { name }: TopologyNode): TopologyNode[] {
  return [...nodes.values()].filter((node) => node.kind !== 'source' && node.parents.includes(name));
}

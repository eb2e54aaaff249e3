/** Which nodes of a task must see records in the same order. */
import type { TopologyNode } from '../topology/topology.js';

/** The names of the nodes from which a record can still reach this node, one of its stores or its topic. */
export function nodesBefore(nodes: readonly TopologyNode[], name: string): Set<string> {
  const node = nodes.find((one) => one.name === name);
  const before = new Set(nodes.flatMap((other) => (node !== undefined && (other === node || areRelated(node, other)) ? [other.name] : [])));
  // Parents come before their children.
  for (const other of nodes.toReversed())
    if (other.kind !== 'source' && before.has(other.name)) for (const parent of other.parents) before.add(parent);
  return before;
}

function areRelated(one: TopologyNode, other: TopologyNode): boolean {
  if (one.kind === 'processor' && other.kind === 'processor') return [...one.stores].some((store) => other.stores.has(store));
  if (one.kind !== 'sink' || other.kind !== 'sink') return false;
  return one.topic === other.topic || typeof one.topic !== 'string' || typeof other.topic !== 'string';
}

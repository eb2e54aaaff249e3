/**
 * A store's role tells it apart from others whose generated names have the same form. It has two hashes: the origin covers the operator and
 * the input topics, and the path covers the steps and topics before and after it. Functions are left out, because a bundler rewrites them.
 */
import { createHash } from 'node:crypto';
import type { Topology, TopologyNode } from '../topology/topology.js';
import { shortName } from './short-name.js';
import { storeKind } from './store-views.js';

const HASH_BYTES = 3;
const HASH_RANGE = 256 ** HASH_BYTES;

/** Later releases compare their roles with committed ones, so the texts of the origin must not change. */
export function roleOf(topology: Topology, store: string): number {
  const builder = topology.stores.get(store)!;
  const before = connectedNodes(topology, store, 'before');
  const after = connectedNodes(topology, store, 'after');
  const inputs = before.flatMap((node) => inputsOf(topology, node));
  const steps = [...before, ...after].map((node) => (node.kind === 'sink' && typeof node.topic === 'string' ? node.topic : node.name));
  // The numbers of steps change when the store moves.
  const path = steps.map((step) => step.replaceAll(/\d{10}/g, ''));
  return hashOf([storeKind(builder), builder.method ?? '', ...inputs]) * HASH_RANGE + hashOf(path);
}

export function roleMark(store: string): string {
  return shortName(`${store} role`);
}

/** Whether the store has another origin than in the commits, or the role that another of `peers` has left. Other changes keep its meaning. */
export function hasOtherRole(
  topology: Topology,
  store: string,
  peers: readonly string[],
  commits: readonly ReadonlyMap<string, number>[],
): boolean {
  const committedOf = (one: string): number[] => commits.flatMap((marks) => marks.get(roleMark(one)) ?? []);
  const [role, committed] = [roleOf(topology, store), committedOf(store)];
  // One commit is enough, because an idle partition keeps that of an older topology.
  if (committed.length === 0 || committed.includes(role)) return false;
  if (!committed.some((one) => Math.floor(one / HASH_RANGE) === Math.floor(role / HASH_RANGE))) return true;
  return peers.some((peer) => committedOf(peer).includes(role) && roleOf(topology, peer) !== role);
}

/** The first node that uses the store, and those on one side of it, also beyond repartitions. Later users, such as joins, usually only read it. */
export function connectedNodes(topology: Topology, store: string, side: 'before' | 'after'): TopologyNode[] {
  const nodes = [...topology.nodes.values()];
  const feeds = (from: TopologyNode, to: TopologyNode): boolean =>
    to.kind === 'source'
      ? from.kind === 'sink' && from.topic === to.topics[0] && topology.internalTopics.has(to.topics[0]!)
      : to.parents.includes(from.name);
  const reached = new Set<TopologyNode>(nodes.filter((node) => node.kind === 'processor' && node.stores.has(store)).slice(0, 1));
  for (const node of reached)
    for (const other of nodes) if (side === 'before' ? feeds(other, node) : feeds(node, other)) reached.add(other);
  return [...reached];
}

/** The topics from which the records of a store come, without internal ones. */
export function inputTopicsOf(topology: Topology, store: string): string[] {
  const topics = connectedNodes(topology, store, 'before').flatMap((node) => (node.kind === 'source' ? node.topics : []));
  return topics.filter((topic) => !topology.internalTopics.has(topic));
}

function inputsOf(topology: Topology, node: TopologyNode): string[] {
  if (node.kind !== 'source') return [];
  if (node.pattern !== null) return [node.pattern.source];
  return node.topics.filter((topic) => !topology.internalTopics.has(topic));
}

function hashOf(texts: readonly string[]): number {
  return createHash('sha256').update(texts.toSorted().join('\n')).digest().readUIntBE(0, HASH_BYTES);
}

/**
 * What instances must agree on to share tasks: which subtopology reads which topics, has which stores, and writes which repartition topics.
 * Functions, output topics and the settings of stores can differ.
 */
import { createHash } from 'node:crypto';
import { topicName } from '../task/stream-task.js';
import { storesOf, type Subtopology, type Topology } from '../topology/topology.js';
import { sourceTopics } from './internal-topics.js';
import { joinOrderOf } from './join-order.js';
import type { StreamsSettings } from './streams-options.js';

/** What the tasks of a subtopology read. */
export interface TaskGroup {
  readonly id: number;
  readonly topics: readonly string[];
  readonly hasState: boolean;
}

export interface TaskLayout {
  /** With the topics that patterns match now. */
  readonly groups: readonly TaskGroup[];
  /** Sorted phrases, such as 'input orders in subtopology 0'. Releases compare them with each other, so their words must not change. */
  readonly parts: readonly string[];
}

const NAMED_PARTS = 4;

export function taskLayout(topology: Topology, { applicationId, isExactlyOnce, isDefaultGuarantee }: StreamsSettings): TaskLayout {
  const subtopologies = topology.subtopologies().filter(({ isGlobal }) => !isGlobal);
  const groups = subtopologies.map((subtopology): TaskGroup => {
    return {
      id: subtopology.id,
      topics: sourceTopics(topology, applicationId, subtopology),
      hasState: storesOf(subtopology.nodes).length > 0,
    };
  });
  const parts = subtopologies.flatMap((subtopology) => partsOf(topology, applicationId, subtopology));
  // @compat 0.10: its instances have this part, and a rolling deployment shares tasks only between equal layouts.
  if (isExactlyOnce && isDefaultGuarantee) parts.push('exactly-once as the default');
  // An instance of 0.10 ignores the marks of lanes, and would process those records again if it got such a task.
  if (joinOrderOf(topology, applicationId).stages.size > 0) parts.push('joins that wait for a repartition');
  return { groups, parts: [...new Set(parts)].toSorted() };
}

/** Equal for instances that can share tasks. */
export function layoutId({ parts }: TaskLayout): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('base64url').slice(0, 16);
}

/** Says for a log line how the topology of this instance differs from the running one. Empty if it does not. */
export function differenceText(own: readonly string[], running: readonly string[]): string {
  const added = own.filter((part) => !running.includes(part));
  const removed = running.filter((part) => !own.includes(part));
  const clauses: string[] = [];
  if (added.length > 0) clauses.push(`this topology adds ${listText(added)}`);
  if (removed.length > 0) clauses.push(`this topology lacks ${listText(removed)}`);
  return clauses.join('; ');
}

function partsOf(topology: Topology, applicationId: string, subtopology: Subtopology): string[] {
  const parts = storesOf(subtopology.nodes).map((store) => `store ${store}`);
  for (const node of subtopology.nodes) {
    if (node.kind === 'source' && node.pattern !== null) parts.push(`input ${String(node.pattern)}`);
    else if (node.kind === 'source') parts.push(...node.topics.map((topic) => `input ${topicName(topology, applicationId, topic)}`));
    else if (node.kind === 'sink' && typeof node.topic === 'string' && topology.internalTopics.has(node.topic))
      parts.push(`output ${topicName(topology, applicationId, node.topic)}`);
  }
  return parts.map((part) => `${part} in subtopology ${subtopology.id}`);
}

function listText(parts: readonly string[]): string {
  const named = parts.slice(0, NAMED_PARTS).join(', ');
  return parts.length > NAMED_PARTS ? `${named} and ${parts.length - NAMED_PARTS} more` : named;
}

/** A store holds what its inputs had before their committed offsets. If only one of the two is deleted, results are wrong without an error. */
import { partitionKey } from '@millrace/network-client';
import { warn } from '@millrace/platform/warnings';
import { changelogName } from '../task/stream-task.js';
import type { Topology, TopologyNode } from '../topology/topology.js';
import { recordCounts, recordsLeft, type TopicCheck } from './topic-warnings.js';

const EMPTY_STORE = 'a store begins empty although its input has committed offsets, so results lack the earlier records';
const STATE_WITHOUT_OFFSETS = 'a store has state although its input is read from the beginning, so records can count twice';

/** `created` are the internal topics that this start has created. */
export async function warnOfPartedState(check: TopicCheck, created: readonly string[], advice: string): Promise<void> {
  const { admin, topology, applicationId, logger } = check;
  const stores = [...topology.stores.values()]
    .filter(({ logging }) => logging)
    .map(({ name }) => ({ store: name, topic: changelogName(topology, applicationId, name), inputs: inputsOf(topology, name) }));
  if (stores.length === 0) return;
  const { read, unread } = await progressOf(check, [...new Set(stores.flatMap(({ inputs }) => inputs))]);
  for (const { store, topic, inputs } of stores) {
    const isRead = inputs.some((input) => read.has(input));
    const fields = { store, topic, inputs: inputs.join() };
    if (isRead && created.includes(topic)) warn(logger, 'MLR_EMPTY_STORE', `${EMPTY_STORE}. ${advice}`, { fields });
    if (isRead || created.includes(topic) || !inputs.some((input) => unread.has(input))) continue;
    const hasState = (await recordsLeft(admin, [topic], new Map())).size > 0;
    // A running instance writes its changelogs before its first commit.
    if (hasState && !(await hasMembers(check)))
      warn(logger, 'MLR_STATE_WITHOUT_OFFSETS', `${STATE_WITHOUT_OFFSETS}. ${advice}`, { fields });
  }
}

/** An input without records can be in neither set. */
async function progressOf(
  { admin, applicationId }: TopicCheck,
  inputs: readonly string[],
): Promise<Record<'read' | 'unread', Set<string>>> {
  const offsets = await admin.listConsumerGroupOffsets(applicationId);
  // A task commits metadata, and a tool that resets offsets does not.
  const read = new Set(offsets.filter(({ offset, metadata }) => offset > 0 && Boolean(metadata)).map(({ topic }) => topic));
  const unread = new Set<string>();
  const others = inputs.filter((topic) => !read.has(topic));
  const committed = new Map(offsets.map(({ topic, partition, offset }) => [partitionKey(topic, partition), offset]));
  for (const [topic, { all, left }] of await recordCounts(admin, others, committed)) {
    if (left < all) read.add(topic);
    else if (all > 0) unread.add(topic);
  }
  return { read, unread };
}

async function hasMembers({ admin, applicationId }: TopicCheck): Promise<boolean> {
  return (await admin.listGroups()).some(({ groupId, state }) => groupId === applicationId && state !== 'Empty');
}

/** The input topics before the first node that uses the store. Later ones, such as joins, usually only read it. */
function inputsOf(topology: Topology, store: string): string[] {
  const nodes = [...topology.nodes.values()];
  const reached = new Set<TopologyNode>(nodes.filter((node) => node.kind === 'processor' && node.stores.has(store)).slice(0, 1));
  const inputs: string[] = [];
  for (const node of reached) {
    if (node.kind !== 'source') for (const parent of node.parents) reached.add(topology.nodes.get(parent)!);
    else if (!topology.internalTopics.has(node.topics[0]!)) inputs.push(...node.topics);
    else for (const sink of nodes) if (sink.kind === 'sink' && sink.topic === node.topics[0]) reached.add(sink);
  }
  return inputs;
}

/** The text of `topology.describe()`, in the order in which Java prints it. */
import { javaHash } from '@millrace/protocol/internal';
import { mermaidText } from './mermaid.js';
import type { Subtopology, Topology, TopologyNode } from './topology.js';

export interface TopologyDescription {
  readonly subtopologies: readonly Subtopology[];
  toString(): string;
  /** A picture for Mermaid. */
  toMermaid(): string;
}

export function describeTopology(topology: Topology): TopologyDescription {
  const subtopologies = topology.subtopologies();
  const texts = subtopologies.map((subtopology) => (subtopology.isGlobal ? globalText(subtopology) : subtopologyText(subtopology)));
  return {
    subtopologies,
    toString: () => `Topologies:\n ${texts.map((text) => `  ${text}`).join('')}`,
    toMermaid: () => mermaidText(subtopologies),
  };
}

interface Described {
  readonly node: TopologyNode;
  readonly predecessors: Tree;
  readonly successors: Tree;
  /** The number of nodes on all paths from here. */
  size: number;
}

function subtopologyText({ id, nodes }: Subtopology): string {
  const byName = new Map<string, Described>();
  const hashed = inHashOrder(nodes.map(({ name }) => name));
  const nodeOf = new Map(nodes.map((node) => [node.name, node]));
  for (const name of hashed) byName.set(name, { node: nodeOf.get(name)!, predecessors: new Tree(), successors: new Tree(), size: 1 });
  const grow = (described: Described, by: number): void => {
    described.size += by;
    for (const predecessor of described.predecessors) grow(predecessor, by);
  };
  for (const described of byName.values()) {
    if (described.node.kind === 'source') continue;
    for (const parent of described.node.parents) {
      const predecessor = byName.get(parent)!;
      described.predecessors.add(predecessor);
      predecessor.successors.add(described);
      grow(predecessor, described.size);
    }
  }
  const lines = [...byName.values()].sort(compare).map((described) => `    ${nodeText(described)}\n`);
  return `Sub-topology: ${id}\n${lines.join('')}\n`;
}

function nodeText({ node, predecessors, successors }: Described): string {
  const next = `\n      --> ${namesOf(successors)}`;
  const previous = `\n      <-- ${namesOf(predecessors)}`;
  switch (node.kind) {
    case 'source':
      return `Source: ${node.name} (topics: ${node.pattern?.source ?? `[${inHashOrder(node.topics).join(', ')}]`})${next}`;
    case 'processor':
      return `Processor: ${node.name} (stores: [${inHashOrder([...node.stores]).join(', ')}])${next}${previous}`;
    case 'sink':
      return `Sink: ${node.name} (${typeof node.topic === 'string' ? `topic: ${node.topic}` : 'extractor class: TopicNameExtractor'})${previous}`;
  }
}

function globalText({ id, nodes }: Subtopology): string {
  const source = nodes.find((node) => node.kind === 'source')!;
  const processor = nodes.find((node) => node.kind === 'processor')!;
  return (
    `Sub-topology: ${id} for global store (will not generate tasks)\n` +
    `    Source: ${source.name} (topics: [${source.topics[0]}])\n      --> ${processor.name}\n` +
    `    Processor: ${processor.name} (stores: [${[...processor.stores][0]}])\n      --> none\n      <-- ${source.name}\n`
  );
}

function namesOf(nodes: Iterable<Described>): string {
  const names = [...nodes].map(({ node }) => node.name);
  return names.length === 0 ? 'none' : names.join(', ');
}

function compare(left: Described, right: Described): number {
  if (left.size !== right.size) return right.size - left.size;
  return left.node.name < right.node.name ? -1 : left.node.name > right.node.name ? 1 : 0;
}

/**
 * Nodes in the order of `compare` when each was added. The sizes grow afterwards, as in Java's TreeSet, and so the order
 * depends on the comparisons on the way down the tree.
 */
class Tree {
  #root: Branch | null = null;

  add(value: Described): void {
    const added: Branch = { value, left: null, right: null };
    let at = this.#root;
    if (at === null) this.#root = added;
    while (at !== null) {
      const order = compare(value, at.value);
      if (order === 0) return;
      const side = order < 0 ? 'left' : 'right';
      if (at[side] === null) {
        at[side] = added;
        return;
      }
      at = at[side];
    }
  }

  *[Symbol.iterator](): IterableIterator<Described> {
    yield* inOrder(this.#root);
  }
}

interface Branch {
  readonly value: Described;
  left: Branch | null;
  right: Branch | null;
}

function* inOrder(branch: Branch | null): IterableIterator<Described> {
  if (branch === null) return;
  yield* inOrder(branch.left);
  yield branch.value;
  yield* inOrder(branch.right);
}

/** The order in which Java's HashSet returns these texts. */
function inHashOrder(texts: readonly string[]): string[] {
  let capacity = 16;
  while (texts.length > capacity * 0.75) capacity *= 2;
  const bucket = (text: string): number => {
    const hash = javaHash(text);
    return (hash ^ (hash >>> 16)) & (capacity - 1);
  };
  return texts
    .map((text) => ({ text, bucket: bucket(text) }))
    .toSorted((left, right) => left.bucket - right.bucket)
    .map(({ text }) => text);
}

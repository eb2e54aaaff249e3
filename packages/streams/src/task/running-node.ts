/** A node of a task, and how it depends on the others. */
import type { FailedRecord } from '../failures/failed-record.js';
import { allKeys } from '../failures/unit-of-work.js';
import { isOperator } from '../topology/suppliers.js';
import type { Topology, TopologyNode } from '../topology/topology.js';
import type { CallTrace } from './call-trace.js';
import { identityOf, NodeCalls } from './pending-calls.js';
import type { NodeObserver, TaskProcessor } from './task-options.js';

/** Serializers with rules return a promise for each record. */
const SINK_CONCURRENCY = 128;

export class RunningNode extends NodeCalls {
  /** Null for the handler of late records. */
  readonly definition: TopologyNode | null;
  readonly phase: FailedRecord['phase'];
  /** Whether it has the option `concurrency`. */
  readonly isConcurrent: boolean;
  /** Whether the application has written it with the Processor API. */
  readonly isCustom: boolean;
  /** Whether it has the option `buffers: true`. */
  readonly buffers: boolean;
  readonly stores: Set<string>;
  readonly parents: RunningNode[] = [];
  readonly children: RunningNode[] = [];
  processor: TaskProcessor = { process: () => {} };
  observer: NodeObserver | undefined = undefined;
  /** Finds the call of a processor after an `await`. */
  trace: CallTrace | null = null;
  /** Whether its calls begin in a step of their own, when the function that has forwarded the record is done with it. */
  isAsync: boolean;
  /** Whether it may change the objects that it has forwarded: a processor of the application, or an aggregate. */
  reusesValues: boolean;
  /** Whether its results can reach an async function. If it reuses values, it then forwards copies. */
  hasAsyncFollower = false;
  /** Whether a later branch can get the objects that this node gets. */
  hasLaterBranch = false;
  /** Whether a follower looks up a table that comes before this node, as in a join of a table with one that is derived from it. */
  rejoinsEarlierTable = false;
  /** The names of this node and of those before it, if none of them has state or writes a repartition topic. Otherwise null. */
  statelessPath: ReadonlySet<string> | null = null;
  /** Its calls wait for the writes to these stores that can still be rolled back. */
  lockedStores: readonly string[] = [];
  /** Whether calls with different keys are independent. */
  isKeyed = false;
  lastHeldValue: unknown = null;
  /** Whether `lastHeldValue` is the node's first object, or has come twice. A copy of every value would slow down all programs. */
  mayGetSameValue = false;

  constructor(name: string, definition: TopologyNode | null) {
    const processor = definition?.kind === 'processor' ? definition : null;
    const concurrency = processor?.concurrency ?? 1;
    super(name, definition?.kind === 'sink' ? SINK_CONCURRENCY : concurrency);
    this.definition = definition;
    this.phase = definition?.kind === 'sink' ? 'production' : 'processing';
    this.isConcurrent = concurrency > 1;
    this.isAsync = this.isConcurrent;
    this.isCustom = processor !== null && !isOperator(processor.supplier);
    this.reusesValues = this.isCustom;
    this.buffers = processor?.buffers === true;
    this.stores = new Set(processor?.stores);
  }

  /** Call it if the node's function is declared `async`, or has returned a promise. */
  markAsync(): void {
    for (const parent of this.parents) {
      if (parent.hasAsyncFollower) continue;
      parent.hasAsyncFollower = true;
      if (!parent.reusesValues) parent.markAsync();
    }
  }

  /** Objects that differ can be the same key for a serde, so the DSL's operators only tell simple keys apart. */
  lockKeyOf(key: unknown): unknown {
    if (this.stores.size === 0) return null;
    if (this.isConcurrent) return identityOf(key);
    if (!this.isKeyed) return allKeys;
    return typeof key === 'object' && key !== null ? allKeys : key;
  }
}

/** Finds out which nodes must see records in the same order. Parents come before their children. */
export function relateNodes(nodes: readonly RunningNode[], { stores: builders, internalTopics }: Topology): void {
  const hasState = ({ isCustom, stores, definition }: RunningNode): boolean =>
    isCustom ||
    stores.size > 0 ||
    (definition?.kind === 'sink' && typeof definition.topic === 'string' && internalTopics.has(definition.topic));
  // Windows, versions and buffers have a time that all keys share, and a processor can use any key.
  const isPlainTable = (store: string): boolean =>
    builders.get(store)?.hasTimestamps === true &&
    builders.get(store)?.retentionMs === null &&
    !nodes.some((user) => user.isCustom && user.stores.has(store));
  const read = new Set(nodes.flatMap(({ definition }) => (definition?.kind === 'source' ? definition.topics : [])));
  for (const node of nodes) {
    node.before = reached(
      nodes.filter((other) => other === node || sharesStore(node, other) || sharesTopic(node, other, read)),
      'parents',
    );
    const path = [...reached([node], 'parents')];
    node.maxLockedCalls = Math.max(...path.map(({ concurrency }) => concurrency));
    node.statelessPath = path.some(hasState) ? null : new Set(path.map(({ name }) => name));
    if (node.isAsync) node.markAsync();
    node.hasLaterBranch = node.parents.some((parent) => !parent.reusesValues && (parent.hasLaterBranch || parent.children.at(-1) !== node));
    const followers = [...reached(node.children, 'children')];
    node.sharesStoresWithFollowers = node.isCustom && followers.some((other) => sharesStore(node, other));
    node.rejoinsEarlierTable = path.some((earlier) => earlier !== node && followers.some((other) => sharesStore(earlier, other)));
    node.isKeyed = node.isConcurrent || [...node.stores].every(isPlainTable);
    // A processor that shares a store with a follower relies on that follower not having to wait.
    const together = node.sharesStoresWithFollowers ? [...reached([node], 'children')] : [node];
    node.lockedStores = [...new Set(together.flatMap(({ stores }) => [...stores]))];
  }
}

/** Whether the locks of this processor keep a later node from using its `concurrency`. */
export function limitsConcurrency(node: RunningNode): boolean {
  return node.isCustom && !node.isKeyed && [...reached(node.children, 'children')].some(({ isConcurrent }) => isConcurrent);
}

function reached(first: readonly RunningNode[], direction: 'parents' | 'children'): Set<RunningNode> {
  const all = new Set(first);
  for (const node of all) for (const next of node[direction]) all.add(next);
  return all;
}

function sharesStore(one: RunningNode, other: RunningNode): boolean {
  for (const store of one.stores) if (other.stores.has(store)) return true;
  return false;
}

/** The test driver has one task, which reads its own topics in the order in which it has written them. */
function sharesTopic({ definition: one }: RunningNode, { definition: other }: RunningNode, read: ReadonlySet<string>): boolean {
  if (one?.kind !== 'sink' || other?.kind !== 'sink') return false;
  if (typeof one.topic !== 'string' || typeof other.topic !== 'string') return true;
  return one.topic === other.topic || (read.has(one.topic) && read.has(other.topic));
}

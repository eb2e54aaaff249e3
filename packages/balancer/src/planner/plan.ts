/** The result of the planner: the difference between the cluster and its working copy. */
import { type ReplicaDirectory, sameIds, type TopicPartition } from './cluster.js';
import { type Assignment, type Layout, originalPlace } from './layout.js';

export interface Move extends TopicPartition {
  readonly from: readonly number[];
  /** The preferred leader is the first. It equals `from` if only the actual leader or a log directory changes. */
  readonly to: readonly number[];
  /** The directories of the replicas that are copied, on brokers that have several. */
  readonly directories: readonly ReplicaDirectory[];
  /** The bytes that are copied. */
  readonly bytes: number;
}

export interface BrokerLoad {
  readonly replicas: number;
  readonly leaders: number;
  readonly bytes: number;
  readonly bytesPerSecond: number;
}

export interface Plan {
  readonly moves: readonly Move[];
  /** The bytes that all moves copy. */
  readonly bytes: number;
  readonly brokers: readonly { readonly id: number; readonly before: BrokerLoad; readonly after: BrokerLoad }[];
  /** Why the moves do not reach the goal. Empty if they do. */
  readonly problems: readonly string[];
  /** Partitions that should move, but have no leader to copy from. */
  readonly leaderless: readonly string[];
  readonly warnings: readonly string[];
}

export function* differences(layout: Layout): Generator<void, Pick<Plan, 'moves' | 'bytes' | 'brokers'>, void> {
  const empty = { replicas: 0, leaders: 0, bytes: 0, bytesPerSecond: 0 };
  const brokers = new Map(Array.from(layout.nodes.keys(), (id) => [id, { id, before: { ...empty }, after: { ...empty } }]));
  const count = (when: 'before' | 'after', { bytes, traffic }: Assignment, ids: readonly number[], leader: number | null): void => {
    for (const id of ids) {
      const load = brokers.get(id)![when];
      load.replicas++;
      load.leaders += Number(id === leader);
      load.bytes += bytes;
      load.bytesPerSecond += traffic;
    }
  };
  const moves: Move[] = [];
  for (const assignment of layout.assignments) {
    const { replicas } = assignment.source;
    const leader = leaderOf(assignment);
    const move = moveOf(assignment);
    if (move !== null) moves.push(move);
    count('before', assignment, replicas, leader);
    count('after', assignment, move?.to ?? replicas, move?.to[0] ?? leader);
    yield;
  }
  return { moves, bytes: moves.reduce((sum, { bytes }) => sum + bytes, 0), brokers: [...brokers.values()].sort((a, b) => a.id - b.id) };
}

/** A leader that a running reassignment removes counts as replaced already. */
function leaderOf({ source: { leader, replicas } }: Assignment): number | null {
  return leader === null || replicas.includes(leader) ? leader : replicas[0]!;
}

function moveOf(assignment: Assignment): Move | null {
  const { topic, partition, replicas: from, inSyncReplicas } = assignment.source;
  const places = assignment.replicas.map(({ place }) => place);
  const ids = places.map(({ node }) => node.id);
  // The order of the followers is not worth a reassignment.
  const to = ids[0] === from[0] && ids.length === from.length && ids.every((id) => from.includes(id)) ? from : ids;
  const copied = places.filter((place) => !from.includes(place.node.id) || place !== (originalPlace(assignment, place.node) ?? place));
  const needsElection = !assignment.isPinned && leaderOf(assignment) !== to[0] && inSyncReplicas.includes(to[0]!);
  if (sameIds(from, to) && copied.length === 0 && !needsElection) return null;
  const directories = copied.flatMap(({ node, path }) => (node.places.length > 1 && path !== null ? [{ brokerId: node.id, path }] : []));
  return { topic, partition, from, to, directories, bytes: copied.length * assignment.bytes };
}

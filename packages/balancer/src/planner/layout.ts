/** The planner's working copy of a cluster. It keeps the sums of each broker and disk current while replicas are tried in other places. */
import type { Broker, Cluster, Partition } from './cluster.js';

/** Shares of a disk. The distance between the first two keeps a replica from moving back and forth. */
export const DiskShare = {
  /** Balancing fills a disk up to here, and a full one is relieved down to here. */
  COMFORTABLE: 0.8,
  FULL: 0.85,
  /** Replicas that have no other place fill a disk up to here. */
  LIMIT: 0.95,
} as const;

/** A shared rack counts more than any number of shared hosts. */
const RACK_CROWDING = 1_000;
/** A machine with one process cannot have two replicas at all, so that counts most. */
const MACHINE_CROWDING = 1_000_000;

/** The free space at which a broker refuses records, as in `disk-space.ts` of @millrace/storage. */
export function reserveOf(totalBytes: number): number {
  return Math.min(64 * 1024 * 1024, totalBytes / 16);
}

/** No copy fills a disk beyond this. */
export function capacityOf(totalBytes: number): number {
  return totalBytes - 1.25 * reserveOf(totalBytes);
}

export interface Disk {
  readonly totalBytes: number;
  usedBytes: number;
}

export interface Place {
  readonly node: Node;
  /** Null if the directory is unknown. */
  readonly path: string | null;
  readonly disk: Disk;
  readonly isCordoned: boolean;
}

export interface Node {
  readonly id: number;
  readonly index: number;
  readonly rack: number;
  readonly host: number;
  readonly machine: number;
  readonly isUp: boolean;
  /** Whether it may get new replicas: it is registered and not cordoned. */
  readonly isAssignable: boolean;
  /** Whether the controller accepts an assignment in which it keeps a replica. */
  readonly mayKeep: boolean;
  readonly places: Place[];
  readonly replicas: Replica[];
  readonly replicasByTopic: Map<string, number>;
  bytes: number;
  traffic: number;
  /** The index at which the next search through `replicas` starts. */
  cursor: number;
}

export interface Assignment {
  readonly index: number;
  readonly source: Partition;
  readonly bytes: number;
  readonly traffic: number;
  /** The preferred leader is the first. */
  readonly replicas: Replica[];
  isPinned: boolean;
}

export interface Replica {
  readonly assignment: Assignment;
  place: Place;
  /** Its index in the replicas of its node. */
  slot: number;
}

export class Layout {
  readonly nodes: Map<number, Node> = new Map();
  /** The nodes that may get replicas. */
  readonly targets: readonly Node[];
  readonly assignments: Assignment[] = [];
  readonly countsAddedReplicas: boolean;
  /** Rises with each change. */
  changes = 0;
  readonly #disks = new Map<string, Disk>();
  readonly #rackCrowding: number;
  readonly #hostCrowding: number;

  constructor(brokers: readonly Broker[], mayReceive: (id: number) => boolean, joining: readonly number[]) {
    const racks = [...new Set(brokers.map(({ rack }) => rack))];
    const hosts = [...new Set(brokers.map(({ host }) => host))];
    this.countsAddedReplicas = brokers.some(({ countsAddedReplicas }) => countsAddedReplicas === true);
    this.#rackCrowding = racks.length > 1 ? RACK_CROWDING : 0;
    this.#hostCrowding = hosts.length > 1 ? 1 : 0;
    for (const broker of brokers.toSorted((a, b) => a.id - b.id))
      this.#addBroker(broker, racks.indexOf(broker.rack), hosts.indexOf(broker.host), joining.includes(broker.id));
    this.targets = [...this.nodes.values()].filter(({ id, isUp, isAssignable }) => isUp && isAssignable && mayReceive(id));
  }

  *load({ partitions }: Cluster): Generator<void, void, void> {
    for (const [index, source] of partitions.entries()) {
      // Sums of whole numbers do not depend on the order of the moves.
      const [bytes, traffic] = [Math.round(source.bytes), Math.round(source.bytesPerSecond ?? 0)];
      const assignment: Assignment = { index, source, bytes, traffic, replicas: [], isPinned: false };
      this.assignments.push(assignment);
      for (const id of source.replicas) {
        const node =
          this.nodes.get(id) ?? this.#addNode({ id, rack: -1, host: -1, machine: id, isUp: false, isAssignable: false, mayKeep: false });
        const place = originalPlace(assignment, node) ?? unknownPlace(node);
        this.add(assignment, place);
        // The free space that the broker has reported already lacks this replica.
        place.disk.usedBytes -= bytes;
      }
      yield;
    }
  }

  add(assignment: Assignment, place: Place): void {
    const replica: Replica = { assignment, place, slot: -1 };
    assignment.replicas.push(replica);
    this.#attach(replica, place);
  }

  remove(replica: Replica): void {
    const { replicas } = replica.assignment;
    replicas.splice(replicas.indexOf(replica), 1);
    this.#detach(replica);
  }

  move(replica: Replica, place: Place): void {
    this.#detach(replica);
    this.#attach(replica, place);
  }

  /** Counts the other replicas of a partition in the rack, on the host and on the machine of a node. Infinity if the node itself has one. */
  crowding({ replicas }: Assignment, node: Node, without: Replica | null): number {
    let crowding = 0;
    for (const replica of replicas) {
      if (replica === without) continue;
      const other = replica.place.node;
      if (other === node) return Infinity;
      if (other.machine === node.machine) crowding += MACHINE_CROWDING;
      if (other.rack === node.rack) crowding += this.#rackCrowding;
      if (other.host === node.host) crowding += this.#hostCrowding;
    }
    return crowding;
  }

  /** The place on another node for a move that is optional; null if a rule forbids the move. */
  optionalPlace(replica: Replica, node: Node): Place | null {
    const { assignment, place } = replica;
    if (assignment.isPinned || this.crowding(assignment, node, replica) > this.crowding(assignment, place.node, replica)) return null;
    return placeOn(node, assignment, DiskShare.COMFORTABLE, place.disk);
  }

  #addBroker(
    { id, machineId: machine = id, hasStrictCordon = false, isUp, directories }: Broker,
    rack: number,
    host: number,
    isJoining: boolean,
  ): void {
    const isClosed = directories.length > 0 && directories.every(({ isCordoned }) => isCordoned === true);
    const isReopened = isClosed && isJoining;
    const isAssignable = !isClosed || isReopened;
    const node = this.#addNode({ id, rack, host, machine, isUp, isAssignable, mayKeep: isAssignable || !hasStrictCordon });
    for (const { path, totalBytes, usableBytes, isCordoned = false, disk: key = `${id} ${path}` } of directories) {
      const disk = this.#disks.get(key) ?? (totalBytes > 0 ? { totalBytes, usedBytes: totalBytes - usableBytes } : endlessDisk());
      this.#disks.set(key, disk);
      node.places.push({ node, path, disk, isCordoned: isCordoned && !isReopened });
    }
    if (directories.length === 0) node.places.push(unknownPlace(node));
  }

  #addNode({
    id,
    rack,
    host,
    machine,
    isUp,
    isAssignable,
    mayKeep,
  }: Pick<Node, 'id' | 'rack' | 'host' | 'machine' | 'isUp' | 'isAssignable' | 'mayKeep'>): Node {
    const index = this.nodes.size;
    const node: Node = {
      id,
      index,
      rack,
      host,
      machine,
      isUp,
      isAssignable,
      mayKeep,
      places: [],
      replicas: [],
      replicasByTopic: new Map(),
      bytes: 0,
      traffic: 0,
      cursor: 0,
    };
    this.nodes.set(id, node);
    return node;
  }

  #attach(replica: Replica, place: Place): void {
    replica.place = place;
    replica.slot = place.node.replicas.push(replica) - 1;
    this.#count(replica, 1);
  }

  #detach(replica: Replica): void {
    const { replicas } = replica.place.node;
    const last = replicas.pop()!;
    if (last !== replica) {
      last.slot = replica.slot;
      replicas[last.slot] = last;
    }
    this.#count(replica, -1);
  }

  #count({ assignment, place: { node, disk } }: Replica, sign: 1 | -1): void {
    node.bytes += sign * assignment.bytes;
    node.traffic += sign * assignment.traffic;
    node.replicasByTopic.set(assignment.source.topic, replicasOfTopic(node, assignment) + sign);
    disk.usedBytes += sign * assignment.bytes;
    this.changes++;
  }
}

/**
 * The emptiest directory of a node that stays within `share` of its disk; null if there is none.
 * @param freed the disk that the replica leaves. It needs room only while the replica is copied, and half of it stays for producers.
 */
export function placeOn(node: Node, assignment: Assignment, share: number, freed: Disk | null): Place | null {
  let best: Place | null = null;
  for (const place of node.places) {
    const { disk } = place;
    const capacity = capacityOf(disk.totalBytes);
    const limit = disk === freed ? capacity - assignment.bytes : Math.min(capacity, disk.totalBytes * share);
    if (place.isCordoned || disk.usedBytes + assignment.bytes > limit) continue;
    if (place === originalPlace(assignment, node)) return place;
    if (best === null || usedShare(disk) < usedShare(best.disk)) best = place;
  }
  return best;
}

/** The directory in which the node has the partition, or would have it if it has only one. */
export function originalPlace({ source }: Assignment, { id, places }: Node): Place | undefined {
  if (places.length === 1) return places[0];
  const path = source.logs?.find(({ brokerId }) => brokerId === id)?.path;
  return places.find((place) => place.path === path);
}

/** The bytes that a move adds to the plan: none if the replica moves anyway, and fewer than none if it returns. */
export function addedCopy({ assignment: { source, bytes }, place }: Replica, to: Node): number {
  return bytes * (Number(source.replicas.includes(place.node.id)) - Number(source.replicas.includes(to.id)));
}

/** The number of different machines, hosts or racks. */
export function spreadOf(nodes: readonly Node[], kind: 'machine' | 'host' | 'rack'): number {
  return new Set(nodes.map((node) => node[kind])).size;
}

export function replicasOfTopic(node: Node, { source }: Assignment): number {
  return node.replicasByTopic.get(source.topic) ?? 0;
}

export function usedShare({ usedBytes, totalBytes }: Disk): number {
  return usedBytes / totalBytes;
}

export function meanOf(nodes: readonly Node[], valueOf: (node: Node) => number): number {
  return nodes.reduce((sum, node) => sum + valueOf(node), 0) / Math.max(1, nodes.length);
}

function unknownPlace(node: Node): Place {
  return { node, path: null, disk: endlessDisk(), isCordoned: false };
}

function endlessDisk(): Disk {
  return { totalBytes: Infinity, usedBytes: 0 };
}

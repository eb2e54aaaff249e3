/** Evens out the preferred leaders and their traffic. That only reorders replicas, and copies nothing. */
import { evenPairs } from './even-replicas.js';
import type { Assignment, Layout, Node } from './layout.js';

/** An exchange of leaderships looks at this many of the busiest and of the quietest partitions. */
const SAMPLE = 64;

interface Leadership {
  count: number;
  traffic: number;
  /** The partitions that this node leads, by the follower that could lead instead. */
  readonly offers: Map<Node, Set<Assignment>>;
}

export class LeaderEvener {
  readonly #layout: Layout;
  readonly #leaderships: Leadership[];

  constructor(layout: Layout) {
    this.#layout = layout;
    this.#leaderships = Array.from(layout.nodes, () => ({ count: 0, traffic: 0, offers: new Map() }));
  }

  *run(countTolerance: number, trafficTolerance: number): Generator<void, void, void> {
    const layout = this.#layout;
    for (const assignment of layout.assignments) yield this.#count(assignment, 1);
    for (let changes = -1; changes !== layout.changes;) {
      changes = layout.changes;
      yield* evenPairs(
        layout,
        (node) => this.#of(node).count,
        countTolerance,
        (from, to) => this.#handOver(from, to),
      );
      yield* evenPairs(
        layout,
        (node) => this.#of(node).traffic,
        trafficTolerance,
        (from, to) => this.#exchange(from, to),
      );
    }
  }

  /** Two brokers may share no partition. Then each broker on the shortest path between them takes one leadership and gives one. */
  #handOver(from: Node, to: Node): boolean {
    const previous = new Map([[from, from]]);
    for (const node of previous.keys()) {
      const { offers } = this.#of(node);
      if (offers.has(to)) {
        previous.set(to, node);
        break;
      }
      for (const next of offers.keys()) if (!previous.has(next)) previous.set(next, node);
    }
    if (!previous.has(to)) return false;
    for (let node = to; node !== from; node = previous.get(node)!) {
      const [assignment] = this.#of(previous.get(node)!).offers.get(node)!;
      this.#lead(assignment!, node);
    }
    return true;
  }

  #exchange(from: Node, to: Node): boolean {
    const gap = this.#of(from).traffic - this.#of(to).traffic;
    const offered = (by: Node, other: Node): Assignment[] =>
      [...(this.#of(by).offers.get(other) ?? [])].sort((a, b) => a.traffic - b.traffic);
    const quietest = offered(to, from).slice(0, SAMPLE);
    for (const busy of offered(from, to).slice(-SAMPLE).reverse()) {
      // The exchange must shift much of its traffic, so that the noise of a measurement changes no leader.
      const quiet = quietest.find(({ traffic }) => Math.min(busy.traffic - traffic, gap - busy.traffic + traffic) > busy.traffic / 4);
      if (quiet === undefined) continue;
      this.#lead(busy, to);
      this.#lead(quiet, from);
      return true;
    }
    return false;
  }

  #lead(assignment: Assignment, node: Node): void {
    const { replicas } = assignment;
    const index = replicas.findIndex(({ place }) => place.node === node);
    this.#count(assignment, -1);
    replicas.unshift(...replicas.splice(index, 1));
    this.#count(assignment, 1);
    this.#layout.changes++;
  }

  #count(assignment: Assignment, sign: 1 | -1): void {
    const [leader, ...followers] = assignment.replicas.map(({ place }) => place.node);
    const leadership = this.#of(leader!);
    leadership.count += sign;
    leadership.traffic += sign * assignment.traffic;
    if (assignment.isPinned) return;
    for (const follower of followers.filter(({ isUp }) => isUp)) {
      const offered = leadership.offers.get(follower) ?? new Set();
      if (sign > 0) leadership.offers.set(follower, offered.add(assignment));
      else if (offered.delete(assignment) && offered.size === 0) leadership.offers.delete(follower);
    }
  }

  #of({ index }: Node): Leadership {
    return this.#leaderships[index]!;
  }
}

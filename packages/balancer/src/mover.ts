/**
 * Carries out the moves of one plan, a few for each broker at a time. The caller reads the cluster and calls `advance` until it is done.
 * A move that no longer fits the cluster is skipped, and the next plan makes up for it.
 */
import { ErrorCode } from '@millrace/protocol/internal';
import type { ClusterPort, Refusal } from './cluster-port.js';
import { type BrokerState, type ClusterState, formerReplicas, isMoving, type PartitionState } from './cluster-state.js';
import { DiskRoom, receivers } from './disk-room.js';
import { nameOf, sameIds } from './planner/cluster.js';
import type { Move } from './planner/plan.js';
import { marksOf, type Throttles } from './throttles.js';

export interface Progress {
  readonly moves: number;
  readonly finishedMoves: number;
  readonly bytes: number;
  readonly copiedBytes: number;
  /** Brokers that are down, and that running moves wait for. */
  readonly waitingFor: readonly number[];
}

interface Running {
  readonly move: Move;
  /** Moves of other programs are waited for, and otherwise left alone. */
  readonly isOwn: boolean;
  /** Since when the partition neither moves nor has arrived. */
  doubtedSinceMs: number | null;
}

/** A broker takes part in this many moves, or in up to `MAX_SMALL_MOVES` while they have less than `SMALL_BYTES` together. */
const MOVES_PER_BROKER = 4;
const MAX_SMALL_MOVES = 50;
const SMALL_BYTES = 256 * 1024 * 1024;
/** Keeps requests small, and a topic's list of throttled replicas below the 32,767 bytes of a setting. */
const MAX_RUNNING = 400;
/** The metadata of a broker lags behind the controller, so a move counts as cancelled only after this time. */
const DOUBT_MS = 10_000;
/** The default of log.segment.delete.delay.ms. */
const DELETE_DELAY_MS = 60_000;
const DELETION_MS = 2_000;

/** The cluster has changed since the plan. Other errors, such as a missing permission, would only repeat. */
const outdatedCodes: readonly number[] = [
  ErrorCode.INVALID_REPLICA_ASSIGNMENT,
  ErrorCode.INVALID_REPLICATION_FACTOR,
  ErrorCode.LOG_DIR_NOT_FOUND,
];

export class Mover {
  /** Why the last move was skipped; null if none was. */
  skipped: string | null = null;
  /** A partition whose move somebody else has cancelled or replaced. No further move starts then. */
  cancelled: string | null = null;
  readonly #port: ClusterPort;
  readonly #throttles: Throttles;
  readonly #room: DiskRoom;
  readonly #running = new Map<string, Running>();
  readonly #all: { readonly moves: number; readonly bytes: number };
  readonly #finished = { moves: 0, bytes: 0 };
  #pending: readonly Move[];

  /** Takes over the moves that run already. */
  constructor(
    port: ClusterPort,
    throttles: Throttles,
    state: ClusterState,
    moves: readonly Move[],
    deleteDelayMs: number = DELETE_DELAY_MS,
  ) {
    this.#room = new DiskRoom(state, moves, deleteDelayMs + DELETION_MS);
    this.#port = port;
    this.#throttles = throttles;
    this.#pending = moves;
    const { owners } = marksOf(state);
    const ongoing = state.partitions.filter(isMoving).map(ongoingMove);
    for (const move of ongoing) this.#running.set(nameOf(move), { move, isOwn: owners.has(nameOf(move)), doubtedSinceMs: null });
    this.#all = { moves: ongoing.length + moves.length, bytes: [...ongoing, ...moves].reduce((sum, { bytes }) => sum + bytes, 0) };
  }

  get isDone(): boolean {
    return this.#running.size + this.#pending.length === 0;
  }

  /** Starts no further move. */
  dropPending(reason: string): void {
    if (this.#pending.length > 0) this.skipped = reason;
    this.#pending = [];
  }

  /** Returns the moves that it has started. */
  async advance(state: ClusterState, nowMs: number, bytesPerSecond: number): Promise<Move[]> {
    this.#room.update(state, nowMs);
    await this.#collect(state, nowMs);
    const own = [...this.#running.values()].filter(({ isOwn }) => isOwn);
    // After a cancellation from another terminal, nothing may start or be throttled again.
    if (own.some(({ doubtedSinceMs }) => doubtedSinceMs !== null)) return [];
    const next = this.#takeNext(state);
    await this.#throttles.cover(state, [...own.map(({ move }) => move), ...next], bytesPerSecond);
    const started = await this.#start(next);
    for (const move of started) this.#running.set(nameOf(move), { move, isOwn: true, doubtedSinceMs: null });
    return started;
  }

  progress({ byName, brokers }: ClusterState): Progress {
    const up = new Set(brokers.filter(({ isUp }) => isUp).map(({ id }) => id));
    const waitingFor = new Set<number>();
    let copiedBytes = this.#finished.bytes;
    for (const [name, { move }] of this.#running) {
      const { logs = [], futureLogs = [], leader = null } = byName.get(name) ?? {};
      const copies = [...logs.filter(({ brokerId }) => !move.from.includes(brokerId)), ...futureLogs];
      copiedBytes += Math.min(
        move.bytes,
        copies.reduce((sum, { bytes }) => sum + bytes, 0),
      );
      for (const id of leader === null ? move.from : move.to) if (!up.has(id)) waitingFor.add(id);
    }
    return { ...this.#all, finishedMoves: this.#finished.moves, copiedBytes, waitingFor: [...waitingFor] };
  }

  async #collect(state: ClusterState, nowMs: number): Promise<void> {
    const elections: Move[] = [];
    for (const [name, running] of this.#running) {
      const { move, isOwn } = running;
      const partition = state.byName.get(name);
      if (partition !== undefined && isMoving(partition)) running.doubtedSinceMs = null;
      else if (partition === undefined || hasArrived(partition, move)) {
        this.#running.delete(name);
        this.#room.finish(move);
        this.#finished.moves++;
        this.#finished.bytes += move.bytes;
        if (isOwn && partition !== undefined && partition.leader !== move.to[0]) elections.push(move);
      } else if (move.directories.some(({ brokerId }) => !state.brokers.some(({ id, isUp }) => isUp && id === brokerId))) {
        // A broker that is down shows neither the log nor its copy, and that must not count as a cancellation.
        this.#running.delete(name);
        this.skipped = `${name} cannot move to a log directory of a broker that is down`;
      } else if (nowMs - (running.doubtedSinceMs ??= nowMs) >= DOUBT_MS) {
        this.#running.delete(name);
        this.skipped = `the move of ${name} was cancelled`;
        if (!isOwn) continue;
        this.cancelled = name;
        this.#pending = [];
      }
    }
    if (elections.length === 0) return;
    const refusals = await this.#port.electPreferredLeaders(elections.map(({ topic, partition }) => ({ topic, partition })));
    this.#skip(refusals, ErrorCode.ELECTION_NOT_NEEDED);
  }

  #takeNext(state: ClusterState): Move[] {
    const brokers = new Map(state.brokers.map((broker) => [broker.id, broker]));
    const loads = new Map<number, { moves: number; bytes: number }>();
    const loadOf = (id: number): { moves: number; bytes: number } => loads.get(id) ?? { moves: 0, bytes: 0 };
    const occupy = (move: Move): void => {
      this.#room.occupy(move);
      for (const id of copyingBrokers(move, state)) loads.set(id, { moves: loadOf(id).moves + 1, bytes: loadOf(id).bytes + move.bytes });
    };
    const hasTurn = (move: Move): boolean =>
      copyingBrokers(move, state)
        .map(loadOf)
        .every(({ moves, bytes }) => moves < MOVES_PER_BROKER || (moves < MAX_SMALL_MOVES && bytes + move.bytes < SMALL_BYTES));
    // A move that waits for a dead broker copies nothing, and must not keep others from their turn.
    for (const { move } of this.#running.values()) if (receivers(move).every((id) => brokers.get(id)?.isUp === true)) occupy(move);
    const next: Move[] = [];
    const waiting: Move[] = [];
    for (const move of this.#pending) {
      const mustWait = this.#running.size + next.length >= MAX_RUNNING || this.#running.has(nameOf(move)) || !hasTurn(move);
      const obstacle = mustWait ? null : obstacleOf(move, state.byName.get(nameOf(move)), brokers);
      if (obstacle !== null) this.skipped = `${nameOf(move)} ${obstacle}`;
      else if (mustWait || !this.#room.fits(move)) waiting.push(move);
      else {
        occupy(move);
        next.push(move);
      }
    }
    this.#pending = waiting;
    // The plan counts on space that other moves free, so a move may have to wait for them.
    if (this.#running.size + next.length === 0 && !waiting.some((move) => this.#room.isWorthWaiting(move)))
      this.dropPending('the disks have no room for the remaining moves');
    return next;
  }

  async #start(moves: readonly Move[]): Promise<Move[]> {
    const directories = moves.flatMap(({ topic, partition, directories: own }) =>
      own.map((directory) => ({ topic, partition, ...directory })),
    );
    // A broker that does not have the replica yet refuses, and remembers the directory for it (KIP-113).
    const refused = new Set(
      directories.length === 0 ? [] : this.#skip(await this.#port.moveDirectories(directories), ErrorCode.REPLICA_NOT_AVAILABLE),
    );
    // Outdated metadata can show the old and new replicas of a finished move together. The guard keeps that from becoming the factor.
    for (const resizes of [false, true]) {
      const reassignments = moves
        .filter((move) => !refused.has(nameOf(move)) && !sameIds(move.from, move.to) && resizes === (move.from.length !== move.to.length))
        .map(({ topic, partition, to }) => ({ topic, partition, replicas: to }));
      if (reassignments.length > 0) for (const name of this.#skip(await this.#port.reassign(reassignments, resizes))) refused.add(name);
    }
    return moves.filter((move) => !refused.has(nameOf(move)));
  }

  #skip(refusals: readonly Refusal[], harmlessCode?: number): string[] {
    const failed = refusals.filter(({ error }) => error.code !== harmlessCode);
    for (const { error } of failed) {
      if (!error.retriable && !outdatedCodes.includes(error.code)) throw error;
      this.skipped = error.message;
    }
    return failed.map(nameOf);
  }
}

export function ongoingMove(state: PartitionState): Move {
  const { topic, partition, replicas, addingReplicas, futureLogs, bytes } = state;
  return {
    topic,
    partition,
    from: formerReplicas(state),
    to: replicas,
    directories: futureLogs,
    bytes: bytes * (addingReplicas.length + futureLogs.length),
  };
}

function hasArrived({ replicas, logs }: PartitionState, { from, to, directories }: Move): boolean {
  const withinBroker = directories.filter(({ brokerId }) => from.includes(brokerId));
  return (
    sameIds(replicas, to) && withinBroker.every(({ brokerId, path }) => logs.some((log) => log.brokerId === brokerId && log.path === path))
  );
}

function obstacleOf(move: Move, partition: PartitionState | undefined, brokers: ReadonlyMap<number, BrokerState>): string | null {
  if (partition === undefined || isMoving(partition) || !sameIds(partition.replicas, move.from)) return 'has changed since the plan';
  if (partition.leader === null) return 'has no leader';
  const down = receivers(move).find((id) => brokers.get(id)?.isUp !== true);
  return down === undefined ? null : `cannot move to broker ${down}, which is down`;
}

function copyingBrokers(move: Move, { byName }: ClusterState): number[] {
  const ids = receivers(move);
  const leader = byName.get(nameOf(move))?.leader ?? null;
  return ids.length === 0 || leader === null || ids.includes(leader) ? ids : [...ids, leader];
}

/** Plans, reaches or cancels a goal through the admin API. Nothing is stored outside the cluster, so any machine can continue a run. */
import { nodePlatform, type Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { adminPort, type BalanceAdmin } from './admin-port.js';
import { canRevert, movesTowards, revert } from './cancel.js';
import { crammedBrokers } from './cluster-health.js';
import { BalanceError, type ClusterPort } from './cluster-port.js';
import { type ClusterState, formerReplicas, isMoving, type PartitionState } from './cluster-state.js';
import { cordon, operatorCordon, reopen, restoreCordon } from './cordons.js';
import { brokersOfNodes, machineOf } from './machines.js';
import { Mover, ongoingMove, type Progress } from './mover.js';
import { type Cluster, listed, nameOf } from './planner/cluster.js';
import { type Goal, planInSteps, type PlanOptions } from './planner/plan-moves.js';
import type { Move, Plan } from './planner/plan.js';
import { DEFAULT_THROTTLE_BYTES_PER_SECOND, foreignRates, marksOf, Throttles, throttlesAllReplicas } from './throttles.js';
import { TrafficMeter } from './traffic-meter.js';

export interface MoveOptions extends PlanOptions {
  readonly platform?: Pick<Platform, 'clock' | 'timers'>;
  /** The limit of each broker for sending and for receiving copies. Default 50 MiB. */
  readonly throttleBytesPerSecond?: number;
  /** How long to measure the traffic of partitions before planning. Default 0: traffic does not count. */
  readonly trafficSampleMs?: number;
  /** @internal Plans as if the topics had this `min.insync.replicas`, for a caller that changes both the setting and the replication factor. */
  readonly minInSyncReplicas?: number;
  /** Rejects with its reason. The moves that have started go on with their throttles, until the next call continues or cancels them. */
  readonly signal?: AbortSignal;
  /** Called with the first plan, and with each later one that has moves. */
  readonly onPlan?: (plan: ClusterPlan) => void;
  readonly onProgress?: (progress: Progress) => void;
}

export interface ClusterPlan extends Plan {
  /** The moves that run already. The plan takes them for finished. */
  readonly running: readonly Move[];
}

export interface MoveResult {
  readonly moves: number;
  readonly bytes: number;
}

const POLL_MS = 250;
const RETRY_MS = 1_000;
/** The controller learns of a lifted cordon only from a heartbeat of the broker, and refuses the moves until then. */
const MAX_FRUITLESS_PLANS = 30;
/** For the same reason it puts new partitions on a cordoned broker for a moment. Heartbeats are 2 seconds apart by default. */
const CORDON_DELAY_MS = 3_000;
const MAX_SETTLE_POLLS = 40;
/** A broker may report the logs of a deleted topic for a moment longer than the metadata does. */
const MAX_DELETION_POLLS = 12;

/** Reads the cluster and returns the plan for a goal. Changes nothing. */
export async function describePlan(admin: BalanceAdmin, goal: Goal, options: MoveOptions = {}): Promise<ClusterPlan> {
  return (await Run.begin(admin, goal, options)).plan();
}

/**
 * Moves replicas until the goal is reached, and removes the throttles. A drain also cordons its brokers, so that they stay empty.
 * @throws BalanceError if the goal cannot be reached, and the errors of the admin client
 */
export async function moveReplicas(admin: BalanceAdmin, goal: Goal, options: MoveOptions = {}): Promise<MoveResult> {
  return (await Run.begin(admin, goal, options)).reach();
}

/** Takes back the running moves of a goal, with their throttles and the cordon of a drain, and returns their number. Finished moves stay. */
export async function cancelMoves(
  admin: BalanceAdmin,
  goal: Goal,
  options: Pick<MoveOptions, 'platform' | 'signal'> = {},
): Promise<number> {
  return (await Run.begin(admin, goal, options)).cancel();
}

/** The ID of a machine stands for all its processes, except in a goal that names single brokers with `within`. */
function forWholeMachines(goal: Goal, { machines }: ClusterState): Goal {
  if (!('brokerIds' in goal) || goal.brokerIds === undefined || goal.within !== undefined) return goal;
  // A process inherits the cordon of its machine, so it cannot return alone.
  const nodeIds = goal.type === 'drain' ? goal.brokerIds : goal.brokerIds.map((id) => machineOf(machines, id)?.id ?? id);
  // The first process may be unregistered and still have replicas.
  return { ...goal, brokerIds: [...new Set([...goal.brokerIds, ...brokersOfNodes(machines, nodeIds)])] };
}

class Run {
  readonly #port: ClusterPort;
  readonly #goal: Goal;
  readonly #options: MoveOptions;
  readonly #platform: Pick<Platform, 'clock' | 'timers'>;
  readonly #throttles: Throttles;
  readonly #foreignRates: string | null;
  #state: ClusterState;
  #readMs = 0;
  #readStartMs = -Infinity;
  #cordonHoldsMs = -Infinity;

  static async begin(admin: BalanceAdmin, goal: Goal, options: MoveOptions): Promise<Run> {
    const { platform = nodePlatform(), throttleBytesPerSecond = 1, trafficSampleMs = 0 } = options;
    if (!Number.isSafeInteger(throttleBytesPerSecond) || throttleBytesPerSecond < 1)
      throw new RangeError(`throttleBytesPerSecond=${throttleBytesPerSecond}: expected a whole number ≥ 1`);
    if (!Number.isSafeInteger(trafficSampleMs) || trafficSampleMs < 0)
      throw new RangeError(`trafficSampleMs=${trafficSampleMs}: expected a whole number ≥ 0`);
    const port = adminPort(admin, platform.timers);
    return new Run(port, goal, options, platform, await port.read());
  }

  constructor(port: ClusterPort, goal: Goal, options: MoveOptions, platform: Pick<Platform, 'clock' | 'timers'>, state: ClusterState) {
    this.#port = port;
    this.#goal = forWholeMachines(goal, state);
    this.#options = options;
    this.#platform = platform;
    this.#state = state;
    this.#throttles = new Throttles(port, 'command', state);
    this.#foreignRates = foreignRates(state);
  }

  async plan(): Promise<ClusterPlan> {
    const { minInSyncReplicas } = this.#options;
    const cluster = await this.#withTraffic();
    const partitions =
      minInSyncReplicas === undefined ? cluster.partitions : cluster.partitions.map((one) => ({ ...one, minInSyncReplicas }));
    const plan = await this.#platform.timers.runStepped(planInSteps({ ...cluster, partitions }, this.#goal, this.#options));
    const [problems, warnings] = [[...plan.problems], [...plan.warnings]];
    for (const { id, failure } of this.#state.brokers) if (failure !== null) warnings.push(`Broker ${id} counts as down: ${failure}.`);
    for (const { id, hasStrictCordon } of this.#state.brokers) {
      const paths = operatorCordon(this.#state, id);
      if (hasStrictCordon === true && paths.length > 0 && this.#goal.type === 'drain' && this.#goal.brokerIds.includes(id))
        warnings.push(
          `The drain replaces cordoned.log.dirs=${paths.join()} of broker ${id}, because Apache Kafka accepts * only alone. If you keep the broker, set that again with \`millrace configs\`.`,
        );
    }
    const unlisted = this.#unlistedTopics();
    if (unlisted.length > 0)
      warnings.push(`The plan leaves out topic ${listed(unlisted)}: this user may not describe it, or it is being deleted.`);
    const unmarked = [...new Set(plan.moves.map(({ topic }) => topic))].filter((topic) => throttlesAllReplicas(this.#state, topic));
    if (unmarked.length > 0)
      warnings.push(
        `Topic ${listed(unmarked)} throttles all replicas with *, so --cancel cannot find its moves, and the rates can stay behind after an interruption.`,
      );
    const running = this.#state.partitions.filter(isMoving).map(ongoingMove);
    const { owners } = marksOf(this.#state);
    if (this.#foreignRates !== null && (plan.moves.length > 0 || running.some((move) => owners.has(nameOf(move))))) {
      const text = `The cluster has rates that stay in force: ${this.#foreignRates}.`;
      if (this.#options.throttleBytesPerSecond === undefined) warnings.push(text);
      else problems.push(`${text} Delete them with \`millrace configs\`, or give no throttle.`);
    }
    return { ...plan, problems, warnings, running };
  }

  async reach(): Promise<MoveResult> {
    try {
      const result = await this.#planAndMove();
      await this.#removeThrottles();
      return result;
    } catch (error) {
      // The first error is the one to report. If this fails too, the next run finds the marks.
      await this.#removeIdleThrottles().catch(() => {});
      throw error;
    }
  }

  async cancel(): Promise<number> {
    const goal = this.#goal;
    const { owners } = marksOf(this.#state);
    if (goal.type === 'drain') this.#requireKnown(goal.brokerIds);
    const moving = this.#state.partitions.filter(isMoving);
    const own = moving.filter((partition) => owners.has(nameOf(partition)));
    const isWanted = ({ topic, removingReplicas }: PartitionState): boolean => {
      if (goal.type === 'drain') return removingReplicas.some((id) => goal.brokerIds.includes(id));
      return goal.type !== 'replication-factor' || goal.topics.includes(topic);
    };
    const wanted = own.filter(isWanted);
    await revert(this.#port, wanted.filter(canRevert));
    if (goal.type === 'drain') await restoreCordon(this.#port, this.#state, goal.brokerIds);
    const kept = wanted.filter((partition) => !canRevert(partition)).map(nameOf);
    if (kept.length > 0)
      throw new BalanceError(
        `The moves of ${listed(kept)} go on, because too few of their former replicas are in sync. Cancel again when those are back.`,
      );
    const unmarked = moving.filter((partition) => isWanted(partition) && throttlesAllReplicas(this.#state, partition.topic)).map(nameOf);
    if (unmarked.length > 0)
      throw new BalanceError(
        `The moves of ${listed(unmarked)} go on: their topic throttles all replicas with *, so they may be somebody else's. Use \`millrace reassign-partitions --cancel\`.`,
      );
    if (wanted.length === own.length) await this.#removeThrottles();
    return wanted.length;
  }

  #requireKnown(brokerIds: readonly number[]): void {
    const { brokers, partitions } = this.#state;
    const known = new Set([...brokers.map(({ id }) => id), ...partitions.flatMap(formerReplicas)]);
    const unknown = brokerIds.filter((id) => !known.has(id));
    if (unknown.length > 0) throw new BalanceError(`The cluster has no broker ${listed(unknown)}. It has ${listed([...known])}.`);
  }

  async #planAndMove(): Promise<MoveResult> {
    const goal = this.#goal;
    const result = { moves: 0, bytes: 0 };
    let plan = await this.#checkedPlan();
    this.#options.signal?.throwIfAborted();
    if (goal.type === 'balance') await reopen(this.#port, this.#state, goal.brokerIds ?? []);
    if (goal.type === 'drain') {
      // The cordon of a first process would also close those that stay.
      const leavesWhole = (id: number): boolean => brokersOfNodes(this.#state.machines, [id]).every((one) => goal.brokerIds.includes(one));
      await cordon(this.#port, this.#state, goal.brokerIds.filter(leavesWhole));
      if (this.#state.brokers.some(({ id, isUp }) => isUp && goal.brokerIds.includes(id)))
        this.#cordonHoldsMs = this.#platform.clock.monotonic() + CORDON_DELAY_MS;
      if (await this.#revertMovesTowards(goal.brokerIds)) plan = await this.#checkedPlan();
      plan = await this.#confirmed(plan);
    }
    this.#options.onPlan?.(plan);
    for (let fruitless = 0; plan.moves.length + plan.running.length > 0;) {
      const mover = await this.#carryOut(plan);
      const { finishedMoves, copiedBytes } = mover.progress(this.#state);
      result.moves += finishedMoves;
      result.bytes += copiedBytes;
      // Sizes change under load, so a balance could find new moves for ever. The other goals must also cover new partitions.
      if (mover.skipped === null && (goal.type === 'balance' || goal.type === 'relieve-disks')) break;
      fruitless = copiedBytes > 0 ? 0 : fruitless + 1;
      if (fruitless >= MAX_FRUITLESS_PLANS)
        throw new BalanceError(`The moves make no progress: ${mover.skipped ?? 'the cluster keeps changing'}`);
      if (mover.skipped !== null) await this.#readAfter(RETRY_MS);
      plan = await this.#confirmed(await this.#checkedPlan());
      if (finishedMoves > 0 && plan.moves.length > 0) this.#options.onPlan?.(plan);
    }
    if (plan.leaderless.length > 0)
      throw new BalanceError(
        `Everything has moved except ${listed(plan.leaderless)}: there is no leader to copy from. Start a broker that has the records, or delete the topic.`,
      );
    if (goal.type === 'drain') await this.#requireAllListed();
    return result;
  }

  /** The metadata leaves out the topics that the user may not describe. Calling the broker empty would then lose their replicas. */
  async #requireAllListed(): Promise<void> {
    for (let polls = 0; this.#unlistedTopics().length > 0; polls++) {
      if (polls >= MAX_DELETION_POLLS)
        throw new BalanceError(
          `Everything has moved except topic ${listed(this.#unlistedTopics())}, which this user may not describe. Allow Describe on all topics, and drain again.`,
        );
      await this.#readAfter(POLL_MS);
    }
  }

  /** A leaving broker that is down may have a replica of any topic that the others have. */
  #unlistedTopics(): string[] {
    const { brokers } = this.#state;
    const ids = this.#goal.type === 'drain' ? this.#goal.brokerIds : null;
    const leaving = brokers.filter(({ id, isUp }) => isUp && ids?.includes(id) === true);
    if (this.#goal.type === 'replication-factor') return [];
    return [...new Set((leaving.length === ids?.length ? leaving : brokers).flatMap(({ unlistedTopics }) => unlistedTopics))];
  }

  async #checkedPlan(): Promise<ClusterPlan> {
    let plan = await this.plan();
    // Just after a move, outdated metadata can show its old and new replicas together, which look like a higher replication factor.
    // It can also have a min.insync.replicas that was just lowered for the new replication factor.
    if (plan.problems.length > 0 && (marksOf(this.#state).owners.size > 0 || this.#goal.type === 'replication-factor')) {
      await this.#readAfter(RETRY_MS);
      plan = await this.plan();
    }
    if (plan.problems.length > 0) throw new BalanceError(plan.problems.join(' '));
    return plan;
  }

  /** An empty plan proves that a broker stays empty only if the cluster was read after the cordon took effect. */
  async #confirmed(plan: ClusterPlan): Promise<ClusterPlan> {
    if (plan.moves.length + plan.running.length > 0 || this.#readStartMs >= this.#cordonHoldsMs) return plan;
    await this.#readAfter(Math.max(0, Math.ceil(this.#cordonHoldsMs - this.#platform.clock.monotonic())));
    return this.#checkedPlan();
  }

  async #carryOut({ moves }: Plan): Promise<Mover> {
    const { throttleBytesPerSecond = DEFAULT_THROTTLE_BYTES_PER_SECOND, onProgress } = this.#options;
    const mover = new Mover(this.#port, this.#throttles, this.#state, moves);
    for (;;) {
      await this.#giveUpOnFullDisks();
      await mover.advance(this.#state, this.#platform.clock.monotonic(), throttleBytesPerSecond);
      if (mover.cancelled !== null)
        throw new BalanceError(`Somebody has cancelled or replaced the move of ${mover.cancelled}, so no further move starts.`);
      onProgress?.(mover.progress(this.#state));
      if (mover.isDone) return mover;
      // Reading a large cluster may take a quarter of the time at most.
      await this.#readAfter(Math.max(POLL_MS, Math.min(10 * RETRY_MS, 3 * this.#readMs)));
    }
  }

  /** Producers can fill a disk during a copy. That copy would never end, and its space is what they lack. */
  async #giveUpOnFullDisks(): Promise<void> {
    const crammed = crammedBrokers(this.#state, 1);
    const { owners } = marksOf(this.#state);
    const stuck = movesTowards(this.#state, crammed).filter((partition) => owners.has(nameOf(partition)));
    if (stuck.length === 0) return;
    await revert(this.#port, stuck);
    await this.#readAfter(RETRY_MS);
    throw new BalanceError(
      `The disks of broker ${listed(crammed)} are full, so the moves of ${listed(stuck.map(nameOf))} were cancelled. Free some space, and try again.`,
    );
  }

  async #revertMovesTowards(brokerIds: readonly number[]): Promise<boolean> {
    const partitions = movesTowards(this.#state, brokerIds);
    if (partitions.length === 0) return false;
    await revert(this.#port, partitions);
    await this.#readAfter(RETRY_MS);
    return true;
  }

  async #withTraffic(): Promise<Cluster> {
    const { trafficSampleMs = 0 } = this.#options;
    if (trafficSampleMs === 0) return this.#state;
    const { clock, timers } = this.#platform;
    const meter = new TrafficMeter();
    const endMs = clock.monotonic() + trafficSampleMs;
    for (;;) {
      const nowMs = clock.monotonic();
      const cluster = await timers.runStepped(meter.measure(this.#state, nowMs, 0));
      if (nowMs >= endMs) return cluster;
      await this.#readAfter(Math.min(10 * RETRY_MS, trafficSampleMs / 4));
    }
  }

  /** Waits until the brokers show it, so that the next command does not take our rates for somebody else's. */
  async #removeThrottles(): Promise<void> {
    if (!(await this.#throttles.remove(this.#state))) return;
    for (let polls = 0; polls < MAX_SETTLE_POLLS; polls++) {
      await this.#readAfter(POLL_MS);
      if (![...marksOf(this.#state).owners.values()].includes('command')) return;
    }
  }

  async #removeIdleThrottles(): Promise<void> {
    const state = await this.#port.read();
    if (!state.partitions.some(isMoving)) await this.#throttles.remove(state);
  }

  async #readAfter(pauseMs: number): Promise<void> {
    const { clock, timers } = this.#platform;
    const { signal } = this.#options;
    await sleep(timers, pauseMs, signal && { signal });
    signal?.throwIfAborted();
    this.#readStartMs = clock.monotonic();
    this.#state = await this.#port.read();
    this.#readMs = clock.monotonic() - this.#readStartMs;
    signal?.throwIfAborted();
  }
}

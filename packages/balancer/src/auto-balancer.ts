/**
 * The policy of a controller that balances by itself. One instance lives for one term of the controller, and takes over the moves of its
 * predecessor by their marks. The driver calls `look`, and again after the time that it returns.
 */
import type { Platform } from '@millrace/platform';
import { movesTowards, revert } from './cancel.js';
import type { ClusterPort } from './cluster-port.js';
import { type ClusterState, isMoving } from './cluster-state.js';
import { Mover } from './mover.js';
import { type Cluster, listed, nameOf } from './planner/cluster.js';
import { DiskShare } from './planner/layout.js';
import { type Goal, planInSteps, type PlanOptions } from './planner/plan-moves.js';
import type { Plan } from './planner/plan.js';
import { foreignRates, marksOf, Throttles } from './throttles.js';
import { TrafficMeter } from './traffic-meter.js';

export interface AutoBalanceSettings {
  readonly isEnabled: boolean;
  readonly intervalMs: number;
  readonly deadBrokerMs: number;
  readonly throttleBytesPerSecond: number;
}

interface Work {
  readonly goal: Goal | null;
  readonly mover: Mover;
  readonly throttles: Throttles;
}

/** A balance starts at twice the differences at which it ends, so that a cluster near the limit does not move all the time. */
const startLimits: PlanOptions = { tolerance: 0.2, ignoredBytes: 128 * 1024 * 1024, ignoredBytesPerSecond: 2 * 1024 * 1024 };
const endLimits: PlanOptions = { tolerance: 0.1, ignoredBytes: 64 * 1024 * 1024, ignoredBytesPerSecond: 1024 * 1024 };
const countsOnly: PlanOptions = { ...startLimits, ignoredBytes: Infinity, ignoredBytesPerSecond: Infinity };
/** The cluster must be healthy for this many intervals, so that a rolling restart starts nothing. */
const HEALTHY_INTERVALS = 2;
/** Sizes and rates swing by themselves. They must be uneven for this many intervals, and that doubles with each balance that they cause. */
const UNEVEN_INTERVALS = 10;
/** The doubling is forgotten after the load has been even for this many times the current wait. */
const FORGET_FACTOR = 100;
const POLL_MS = 1_000;

export class AutoBalancer {
  readonly #platform: Pick<Platform, 'clock' | 'timers' | 'logger'>;
  readonly #port: ClusterPort;
  readonly #traffic = new TrafficMeter();
  #downSinceMs = new Map<number, number>();
  #healthySinceMs: number | null = null;
  #unevenLooks = 0;
  #evenLooks = 0;
  #patience = UNEVEN_INTERVALS;
  #work: Work | null = null;
  #lastStatus = '';

  constructor(platform: Pick<Platform, 'clock' | 'timers' | 'logger'>, port: ClusterPort) {
    this.#platform = platform;
    this.#port = port;
  }

  /** Whether it has moves to finish or throttles to remove, which it also does after it was turned off. */
  get isBusy(): boolean {
    return this.#work !== null;
  }

  /** Never rejects. Returns the time until the next look. */
  async look(settings: AutoBalanceSettings): Promise<number> {
    const { clock } = this.#platform;
    const startMs = clock.monotonic();
    try {
      await this.#decide(await this.#port.read(), settings);
    } catch (error) {
      this.#status('warn', `failed, and tries again: ${(error as Error).message}`);
      this.#work?.mover.dropPending('a step failed');
    }
    return this.isBusy ? Math.min(settings.intervalMs, Math.max(POLL_MS, 3 * (clock.monotonic() - startMs))) : settings.intervalMs;
  }

  async #decide(state: ClusterState, settings: AutoBalanceSettings): Promise<void> {
    const { clock, timers } = this.#platform;
    const nowMs = clock.monotonic();
    const cluster = await timers.runStepped(this.#traffic.measure(state, nowMs, HEALTHY_INTERVALS * settings.intervalMs));
    const { down, trouble, isDueToFullDisks } = await timers.runStepped(healthOf(state));
    this.#downSinceMs = new Map(down.map((id) => [id, this.#downSinceMs.get(id) ?? nowMs]));
    const dead = settings.isEnabled ? down.filter((id) => nowMs - this.#downSinceMs.get(id)! >= settings.deadBrokerMs) : [];
    const { owners } = marksOf(state);
    const foreign = state.partitions.find((partition) => isMoving(partition) && owners.get(nameOf(partition)) !== 'controller');
    this.#healthySinceMs = trouble === null && foreign === undefined ? (this.#healthySinceMs ?? nowMs) : null;

    if (dead.length > 0 && (await this.#replace(state, cluster, dead))) return;
    if (foreign !== undefined && owners.has(nameOf(foreign)) && dead.length === 0) this.#work = null;
    else if (this.#work === null && [...owners.values()].includes('controller')) this.#takeOver(state);
    if (this.#work !== null) return this.#continue(this.#work, state, settings, trouble);
    if (dead.length > 0 || !settings.isEnabled) return;
    if (foreign !== undefined) return this.#status('info', 'waits: somebody else moves replicas');
    if ((trouble === null || isDueToFullDisks) && (await this.#relieve(state, cluster))) return;
    if (trouble !== null) return this.#status('info', `waits: ${trouble}`);
    if (nowMs - this.#healthySinceMs! < HEALTHY_INTERVALS * settings.intervalMs) return;
    // These are the throttles of a command that was interrupted.
    if (owners.size > 0) return this.#takeOver(state);
    await this.#balance(state, cluster);
  }

  /** Returns whether it has decided something. A replacement goes before any other work. */
  async #replace(state: ClusterState, cluster: Cluster, dead: readonly number[]): Promise<boolean> {
    const current = this.#work?.goal;
    const stuck = movesTowards(state, dead);
    if (stuck.length > 0) {
      await revert(this.#port, stuck);
      this.#status('info', `cancels the moves of ${listed(stuck.map(nameOf))} to dead broker ${listed(dead)}`);
      this.#work = null;
      return true;
    }
    if (current?.type === 'drain' && dead.every((id) => current.brokerIds.includes(id))) return false;
    // Then the network is a more likely cause, and the few others could not take everything.
    if (this.#downSinceMs.size > state.brokers.filter(({ isUp }) => isUp).length) {
      this.#status('warn', `does not replace broker ${listed(dead)}: most brokers are down or do not describe their log directories`);
      return false;
    }
    const goal: Goal = { type: 'drain', brokerIds: dead };
    const plan = await this.#plan(cluster, goal, endLimits);
    const reasons = [...plan.problems, ...(plan.leaderless.length > 0 ? [`${listed(plan.leaderless)} has no leader.`] : [])];
    if (reasons.length > 0) this.#status('warn', `cannot replace all replicas of broker ${listed(dead)}. ${reasons.join(' ')}`);
    return this.#begin(state, goal, plan, `replaces dead broker ${listed(dead)}`);
  }

  async #relieve(state: ClusterState, cluster: Cluster): Promise<boolean> {
    const full = fullBrokers(state);
    const goal: Goal = { type: 'relieve-disks' };
    return (
      full.length > 0 && this.#begin(state, goal, await this.#plan(cluster, goal, endLimits), `relieves a disk of broker ${listed(full)}`)
    );
  }

  async #balance(state: ClusterState, cluster: Cluster): Promise<void> {
    const goal: Goal = { type: 'balance' };
    const { moves, warnings } = await this.#plan(cluster, goal, startLimits);
    if (moves.length === 0) {
      this.#unevenLooks = 0;
      if (++this.#evenLooks >= FORGET_FACTOR * this.#patience) this.#patience = UNEVEN_INTERVALS;
      return this.#status(warnings.length > 0 ? 'warn' : 'info', ['finds nothing to move.', ...warnings].join(' '));
    }
    this.#evenLooks = 0;
    const isOnlyLoad = (await this.#plan(cluster, goal, countsOnly)).moves.length === 0;
    if (isOnlyLoad && ++this.#unevenLooks < this.#patience)
      return this.#status('info', `waits ${this.#patience} intervals to see whether bytes or traffic stay uneven`);
    if (isOnlyLoad) this.#patience *= 2;
    this.#unevenLooks = 0;
    this.#begin(
      state,
      goal,
      await this.#plan(cluster, goal, endLimits),
      `evens out ${isOnlyLoad ? 'bytes and traffic' : 'replicas and leaders'}`,
    );
  }

  async #plan(cluster: Cluster, goal: Goal, options: PlanOptions): Promise<Plan> {
    const plan = await this.#platform.timers.runStepped(planInSteps(cluster, goal, options));
    // Whether a preferred leader returns is up to auto.leader.rebalance.enable.
    return { ...plan, moves: plan.moves.filter(({ from, to, directories }) => from !== to || directories.length > 0) };
  }

  #begin(state: ClusterState, goal: Goal, { moves, bytes }: Plan, decision: string): boolean {
    if (moves.length === 0) return false;
    const throttles = this.#work?.throttles ?? new Throttles(this.#port, 'controller', state);
    this.#work = { goal, throttles, mover: new Mover(this.#port, throttles, state, moves) };
    const rates = foreignRates(state);
    this.#status('info', `${decision}: ${moves.length} partitions, ${bytes} bytes${rates === null ? '' : `, limited by ${rates}`}`);
    return true;
  }

  #takeOver(state: ClusterState): void {
    const throttles = new Throttles(this.#port, 'controller', state);
    this.#work = { goal: null, throttles, mover: new Mover(this.#port, throttles, state, []) };
    this.#status('info', 'takes over earlier moves and their throttles');
  }

  async #continue(
    { goal, mover, throttles }: Work,
    state: ClusterState,
    settings: AutoBalanceSettings,
    trouble: string | null,
  ): Promise<void> {
    const { clock, logger } = this.#platform;
    if (!settings.isEnabled) mover.dropPending('it was turned off');
    if (goal?.type === 'balance' && trouble !== null) mover.dropPending(trouble);
    if (goal?.type === 'drain' && state.brokers.some(({ id, isUp }) => isUp && goal.brokerIds.includes(id)))
      mover.dropPending('the broker is back');
    for (const move of await mover.advance(state, clock.monotonic(), settings.throttleBytesPerSecond)) {
      const directories = move.directories.map(({ brokerId, path }) => `${brokerId}:${path}`).join();
      logger.info('the balancer moves a partition', {
        partition: nameOf(move),
        from: move.from.join(),
        to: move.to.join(),
        bytes: move.bytes,
        ...(directories !== '' && { directories }),
      });
    }
    if (!mover.isDone) return;
    await throttles.remove(state);
    this.#work = null;
    this.#healthySinceMs = null;
    const { finishedMoves, moves } = mover.progress(state);
    this.#status('info', `has finished ${finishedMoves} of ${moves} moves${mover.skipped === null ? '' : `: ${mover.skipped}`}`);
  }

  #status(level: 'info' | 'warn', text: string): void {
    if (text !== this.#lastStatus) this.#platform.logger[level](`the balancer ${text}`);
    this.#lastStatus = text;
  }
}

interface Health {
  /** The brokers that have replicas and are fenced or not registered. */
  readonly down: readonly number[];
  readonly trouble: string | null;
  /** A follower with a full disk stays out of sync until it is relieved, so waiting would not help. */
  readonly isDueToFullDisks: boolean;
}

function* healthOf(state: ClusterState): Generator<void, Health, void> {
  const unfenced = new Set(state.brokers.filter(({ isFenced }) => !isFenced).map(({ id }) => id));
  const down = new Set<number>();
  const behind = new Set<number>();
  for (const { replicas, addingReplicas, inSyncReplicas, leader } of state.partitions) {
    for (const id of replicas) {
      if (!unfenced.has(id)) down.add(id);
      else if (leader === null || !(inSyncReplicas.includes(id) || addingReplicas.includes(id))) behind.add(id);
    }
    yield;
  }
  if (down.size > 0) return { down: [...down], trouble: `broker ${listed([...down])} is down`, isDueToFullDisks: false };
  const silent = state.brokers.find(({ isFenced, isUp }) => !isFenced && !isUp);
  if (silent !== undefined)
    return {
      down: [],
      trouble: `broker ${silent.id} does not describe its log directories: ${silent.failure ?? 'none works'}`,
      isDueToFullDisks: false,
    };
  const full = fullBrokers(state);
  const trouble = behind.size === 0 ? null : `replicas on broker ${listed([...behind])} are not in sync`;
  return { down: [], trouble, isDueToFullDisks: [...behind].every((id) => full.includes(id)) };
}

function fullBrokers({ brokers }: ClusterState): number[] {
  return brokers
    .filter(({ directories }) =>
      directories.some(({ totalBytes, usableBytes }) => totalBytes > 0 && 1 - usableBytes / totalBytes > DiskShare.FULL),
    )
    .map(({ id }) => id);
}

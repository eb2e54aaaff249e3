/**
 * The policy of a controller that balances by itself. One instance lives for one term of the controller, and takes over the moves of its
 * predecessor by their marks. The driver calls `look`, and again after the time that it returns.
 */
import type { Platform } from '@millrace/platform';
import { logFailure } from '@millrace/platform/log-failure';
import { movesTowards, revert } from './cancel.js';
import type { ClusterPort } from './cluster-port.js';
import { canFinish, crammedBrokers, fullBrokers, healthOf } from './cluster-health.js';
import { type ClusterState, isMoving } from './cluster-state.js';
import { machineOf } from './machines.js';
import { Mover } from './mover.js';
import { type Cluster, listed, nameOf } from './planner/cluster.js';
import { type Goal, planInSteps, type PlanOptions } from './planner/plan-moves.js';
import type { Move, Plan } from './planner/plan.js';
import { foreignRates, marksOf, Throttles } from './throttles.js';
import { TrafficMeter } from './traffic-meter.js';

export interface AutoBalanceSettings {
  readonly isEnabled: boolean;
  readonly intervalMs: number;
  readonly deadBrokerMs: number;
  readonly throttleBytesPerSecond: number;
  /** How long the files of a replica that has moved away stay on the disk. */
  readonly deleteDelayMs: number;
}

interface Work {
  readonly goal: Goal | null;
  readonly mover: Mover;
  readonly throttles: Throttles;
  /** The brokers whose disks were full when it was planned. */
  readonly full: readonly number[];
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
/** Work that takes longer logs its progress after this many intervals, so that a move that stands still is noticed. */
const PROGRESS_INTERVALS = 20;

export class AutoBalancer {
  readonly #platform: Pick<Platform, 'clock' | 'timers' | 'logger'>;
  readonly #port: ClusterPort;
  readonly #term: AbortSignal | undefined;
  readonly #traffic = new TrafficMeter();
  #downSinceMs = new Map<number, number>();
  #healthySinceMs: number | null = null;
  #unevenLooks = 0;
  #evenLooks = 0;
  #patience = UNEVEN_INTERVALS;
  #work: Work | null = null;
  /** The mover may not know all moves that run, so the next look takes them from the cluster. */
  #isWorkOutdated = false;
  /** When a replica was last seen moving. The predecessor may have moved one just now. */
  #movedMs: number;
  #deleteDelayMs = 0;
  #lastStatus = '';
  #lastStatusMs = 0;

  /** @param term is aborted when the controller resigns. A look then fails, and that is not worth a line in the log. */
  constructor(platform: Pick<Platform, 'clock' | 'timers' | 'logger'>, port: ClusterPort, term?: AbortSignal) {
    this.#term = term;
    this.#platform = platform;
    this.#port = port;
    this.#movedMs = platform.clock.monotonic();
  }

  /** Whether it has moves to finish or throttles to remove, which it also does after it was turned off. */
  get isBusy(): boolean {
    return this.#work !== null;
  }

  /** Never rejects. Returns the time until the next look. */
  async look(settings: AutoBalanceSettings): Promise<number> {
    const { clock } = this.#platform;
    const startMs = clock.monotonic();
    this.#deleteDelayMs = settings.deleteDelayMs;
    try {
      await this.#decide(await this.#port.read(), settings);
    } catch (error) {
      logFailure(this.#platform.logger, 'silent', 'the balancer failed', error);
      this.#status('warn', `failed, and tries again: ${(error as Error).message}`);
      this.#isWorkOutdated = true;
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
    if (this.#work !== null || foreign !== undefined) this.#movedMs = nowMs;
    if (this.#isWorkOutdated && this.#work !== null) this.#takeOver(state);
    this.#isWorkOutdated = false;

    if (await this.#cancelStuck(state, dead)) return;
    // A command and the controller would overwrite each other's throttles.
    if (state.partitions.some((partition) => owners.get(nameOf(partition)) === 'command' && canFinish(partition, down))) {
      this.#work = null;
      return this.#status('info', 'waits: somebody else moves replicas');
    }
    if (dead.length > 0 && (await this.#replace(state, cluster, dead))) return;
    if (this.#work === null && [...owners.values()].includes('controller')) this.#takeOver(state);
    if (this.#work !== null) return this.#continue(this.#work, state, settings, trouble);
    if (dead.length > 0 || !settings.isEnabled) return;
    if (foreign !== undefined) return this.#status('info', 'waits: somebody else moves replicas');
    // Until the moved replicas are deleted, their disks look fuller than they are, and would be relieved twice.
    const isSettled = nowMs - this.#movedMs >= settings.deleteDelayMs + settings.intervalMs;
    if (isSettled && (trouble === null || isDueToFullDisks) && (await this.#relieve(state, cluster))) return;
    if (trouble !== null) return this.#status('info', `waits: ${trouble}`);
    if (!isSettled || nowMs - this.#healthySinceMs! < HEALTHY_INTERVALS * settings.intervalMs) return;
    // These are the throttles of a command that was interrupted.
    if (owners.size > 0) return this.#takeOver(state);
    await this.#balance(state, cluster);
  }

  /** A move to a dead broker or onto a disk without room never ends, and would keep all other work waiting. */
  async #cancelStuck(state: ClusterState, dead: readonly number[]): Promise<boolean> {
    const { owners } = marksOf(state);
    const crammed = crammedBrokers(state);
    const toDead = movesTowards(state, dead);
    const stuck = toDead.length > 0 ? toDead : movesTowards(state, crammed).filter((one) => owners.get(nameOf(one)) === 'controller');
    if (stuck.length === 0) return false;
    await revert(this.#port, stuck);
    const cause = toDead.length > 0 ? `dead broker ${listed(dead)}` : `broker ${listed(crammed)}, whose disks are full`;
    this.#status('info', `cancels the moves of ${listed(stuck.map(nameOf))} to ${cause}`);
    this.#isWorkOutdated = true;
    return true;
  }

  /** Returns whether it has decided something. A replacement goes before any other work. */
  async #replace(state: ClusterState, cluster: Cluster, dead: readonly number[]): Promise<boolean> {
    const current = this.#work?.goal;
    if (current?.type === 'drain' && dead.every((id) => current.brokerIds.includes(id))) return false;
    const machinesOf = (ids: readonly number[]): number => new Set(ids.map((id) => machineOf(state.machines, id)?.id ?? id)).size;
    // Then the network is a more likely cause, and the few others could not take everything.
    if (machinesOf([...this.#downSinceMs.keys()]) > machinesOf(state.brokers.filter(({ isUp }) => isUp).map(({ id }) => id))) {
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
    this.#setWork(state, goal, moves);
    const rates = foreignRates(state);
    this.#status('info', `${decision}: ${moves.length} partitions, ${bytes} bytes${rates === null ? '' : `, limited by ${rates}`}`);
    return true;
  }

  #takeOver(state: ClusterState): void {
    this.#setWork(state, null, []);
    this.#status('info', 'takes over earlier moves and their throttles');
  }

  #setWork(state: ClusterState, goal: Goal | null, moves: readonly Move[]): void {
    const throttles = this.#work?.throttles ?? new Throttles(this.#port, 'controller', state);
    this.#work = { goal, throttles, mover: new Mover(this.#port, throttles, state, moves, this.#deleteDelayMs), full: fullBrokers(state) };
  }

  async #continue(
    { goal, mover, throttles, full }: Work,
    state: ClusterState,
    settings: AutoBalanceSettings,
    trouble: string | null,
  ): Promise<void> {
    const { clock, logger } = this.#platform;
    if (!settings.isEnabled) mover.dropPending('it was turned off');
    if (goal?.type === 'balance' && trouble !== null) mover.dropPending(trouble);
    if (goal?.type === 'balance' && fullBrokers(state).some((id) => !full.includes(id))) mover.dropPending('a disk has become full');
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
    const { finishedMoves, moves, copiedBytes, bytes } = mover.progress(state);
    if (!mover.isDone) {
      if (clock.monotonic() - this.#lastStatusMs < PROGRESS_INTERVALS * settings.intervalMs) return;
      this.#lastStatus = '';
      return this.#status('info', `is still moving: ${finishedMoves} of ${moves} partitions, ${copiedBytes} of ${bytes} bytes`);
    }
    await throttles.remove(state);
    this.#work = null;
    this.#healthySinceMs = null;
    this.#status('info', `has finished ${finishedMoves} of ${moves} moves${mover.skipped === null ? '' : `: ${mover.skipped}`}`);
  }

  #status(level: 'info' | 'warn', text: string): void {
    if (text === this.#lastStatus || this.#term?.aborted === true) return;
    this.#platform.logger[level](`the balancer ${text}`);
    this.#lastStatus = text;
    this.#lastStatusMs = this.#platform.clock.monotonic();
  }
}

/**
 * Dispatches the tasks of all lanes within the limit of concurrency, and ends lanes at a stop, a seek and a rebalance. Polls go on
 * meanwhile, so the member stays in its group however long the handlers take.
 */
import { ChangeSignal } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import type { MemoryUser } from '../fetch-memory.js';
import type { Place } from '../handed-out.js';
import type { PartitionState } from '../partition-state.js';
import type { HeldMemory } from './key-queue.js';
import type { Lane, Task } from './lane.js';

export class Runner implements MemoryUser {
  /** The first error that processing failed with after its last retry. It ends the run; the others are in the log. */
  failure: { readonly error: unknown } | null = null;
  heldByKey: HeldMemory | null = null;
  /** Called when a partition takes records again, memory is free, or the run has failed. */
  onProgress: () => void = () => {};
  /**
   * It is replaced whenever it is empty. A long-lived Map gets its tables in the old generation of V8's heap, where the dropped ones keep
   * finished lanes and their records alive until the next full collection.
   */
  lanes: Map<PartitionState, Lane> = new Map();
  /** Raised when a lane stops or is over, and when the consumer's permit to work is back. */
  readonly stopped: ChangeSignal;
  /** The number of tasks in progress. */
  running = 0;
  readonly #platform: Platform;
  readonly #concurrency: number;
  readonly #stopTimeoutMs: number;
  /** The lanes that may have a task to begin. They take turns. */
  #offering = new Set<Lane>();

  constructor(platform: Platform, concurrency: number, stopTimeoutMs: number) {
    this.#platform = platform;
    this.#concurrency = concurrency;
    this.#stopTimeoutMs = stopTimeoutMs;
    this.stopped = new ChangeSignal(platform.timers);
  }

  get hasCapacity(): boolean {
    return this.running < this.#concurrency;
  }

  /** Takes a lane that has got records. Polls return no others of its partition until it ends or admits them. Call `start` next. */
  add(lane: Lane): void {
    lane.state.isProcessing = true;
    lane.state.hasLane = true;
    this.lanes.set(lane.state, lane);
    this.#offering.add(lane);
  }

  /** Begins as many tasks as are allowed. */
  start(): void {
    // The loop also visits the lanes that it adds again.
    for (const lane of this.#offering) {
      if (!this.hasCapacity) return;
      this.#offering.delete(lane);
      const task = lane.isStopping ? null : lane.nextTask();
      if (task === null) this.#endIfDone(lane);
      else void this.#work(lane, task);
    }
  }

  /** For lanes that take whole responses themselves: makes one for each of these partitions that can begin at once. */
  dispatch(waiting: Iterable<PartitionState>, laneOf: (state: PartitionState) => Lane): void {
    for (const state of waiting) {
      if (!this.hasCapacity) return;
      if (!state.isPaused) this.add(laneOf(state));
      this.start();
    }
  }

  /** Begins a task that is a part of a running one, and so needs no capacity. */
  join(lane: Lane, task: Task): void {
    void this.#work(lane, task);
  }

  /** The partition may have a task again. */
  offer(state: PartitionState): void {
    const lane = this.lanes.get(state);
    if (lane !== undefined) this.#offering.add(lane);
    this.start();
  }

  /** Other lanes run in the place of this one meanwhile. */
  postpone(lane: Lane, delayMs: number): void {
    lane.delay = this.#platform.timers.schedule(delayMs, () => {
      lane.delay = null;
      this.offer(lane.state);
    });
  }

  /** The first record of a partition that is taken and not processed: commits must not go beyond it. */
  unprocessed(state: PartitionState): Place | undefined {
    const lane = this.lanes.get(state);
    return lane?.isMoved === false ? lane.firstUnprocessed : undefined;
  }

  onSeek(state: PartitionState): void {
    state.seeks++;
    this.lanes.get(state)?.onSeek();
  }

  /** No record of the lane begins from this offset on. */
  stop(lane: Lane, offset: number): void {
    if (lane.isOver) return;
    lane.stopOffset = Math.min(lane.stopOffset, offset);
    lane.state.isProcessing = true;
    this.stopped.raise();
    this.#endIfDone(lane);
  }

  /**
   * Ends the lanes of these partitions, or all, and abandons their calls after `stopTimeoutMs`. In the first half of that time, the records
   * before those that have begun still begin: the commit ends at the first gap, and only another run by key skips what is behind it.
   */
  async release(states: Iterable<PartitionState> = this.lanes.keys()): Promise<void> {
    const lanes = [...states].flatMap((state) => this.lanes.get(state) ?? []);
    const areOver = (): boolean => lanes.every((lane) => lane.isOver);
    for (const fillsGaps of [true, false]) {
      for (const lane of lanes) this.stop(lane, fillsGaps ? lane.highestBegun : 0);
      if (areOver()) return;
      await this.stopped.until(areOver, this.#stopTimeoutMs / 2);
    }
    this.#abandon(lanes);
  }

  /** It does not wait, because these partitions may belong to another consumer already. */
  abandonUnassigned(): void {
    this.#abandon([...this.lanes.values()].filter(({ state }) => !state.isAssigned));
  }

  dropDelayed(): void {
    const { clock, timers } = this.#platform;
    for (const lane of this.lanes.values()) {
      const idleMs = lane.running === 0 ? (lane.idleMs?.() ?? null) : null;
      if (idleMs === null) continue;
      lane.state.notBeforeMs = clock.monotonic() + idleMs;
      timers.schedule(idleMs, () => this.onProgress(), { keepAlive: false });
      this.#end(lane);
    }
  }

  async #work(lane: Lane, task: Task): Promise<void> {
    this.#offering.add(lane);
    lane.running++;
    this.running++;
    // The application must not be called inside its own `resume`, nor change the lanes inside `start`.
    await Promise.resolve();
    try {
      await task();
    } catch (error) {
      if (!lane.isOver) this.failure ??= { error };
      this.stop(lane, lane.highestBegun);
      this.onProgress();
    }
    if (lane.isOver) return;
    lane.running--;
    this.running--;
    this.#endIfDone(lane);
    this.start();
    // A postponed lane does not end, but leaves its place to another one.
    if (lane.delay !== null) this.onProgress();
  }

  #abandon(lanes: readonly Lane[]): void {
    for (const lane of lanes) {
      if (lane.isOver) continue;
      const { topic, partition } = lane.state;
      this.#platform.logger.warn('gave up a partition while a record was being processed', { topic, partition });
      lane.isAbandoned = true;
      this.#end(lane);
    }
    this.start();
  }

  #endIfDone(lane: Lane): void {
    if (lane.running === 0 && (lane.isStopping || lane.isDone)) this.#end(lane);
  }

  #end(lane: Lane): void {
    const { needsPoll } = lane;
    lane.isOver = true;
    lane.stopOffset = 0;
    lane.delay?.cancel();
    this.lanes.delete(lane.state);
    this.#offering.delete(lane);
    if (this.lanes.size === 0) {
      this.lanes = new Map();
      this.#offering = new Set();
    }
    this.running -= lane.running;
    lane.onEnd();
    lane.state.hasLane = false;
    lane.state.isProcessing = false;
    this.stopped.raise();
    // Another broker's fetch may wait for the memory of the response.
    if (needsPoll || this.lanes.size === 0) this.onProgress();
  }
}

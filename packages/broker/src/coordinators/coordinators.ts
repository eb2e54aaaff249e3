/** The coordinators of one type on this node: one for each partition of their internal topic that this node leads. */
import type { CoordinatorCore, CoordinatorDecision, RequestMeans } from '@millrace/coordinator';
import type { Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { ErrorCode, partitionForGroup } from '@millrace/protocol/internal';
import type { CoordinatorMetrics } from '../metrics/coordinator-metrics.js';
import { count } from '../metrics/sums.js';
import type { Partition } from '../replication/partition.js';
import { CoordinatorRuntime, type CoordinatorType } from './coordinator-runtime.js';

const REPAIR_CHECK_MS = 100;

export class Coordinators<Core extends CoordinatorCore<Record, Event, Effect>, Record, Event, Effect = never> {
  readonly #platform: Platform;
  readonly #type: CoordinatorType<Core, Record, Event, Effect>;
  readonly #runtimes = new Map<number, CoordinatorRuntime<Core, Record, Event, Effect>>();
  #partitionCount: number;
  #lastReplay: Promise<unknown> = Promise.resolve();

  /** @param partitionsWhenNew the number of partitions that the topic will have, used until it exists */
  constructor(platform: Platform, type: CoordinatorType<Core, Record, Event, Effect>, partitionsWhenNew: number) {
    this.#platform = platform;
    this.#type = type;
    this.#partitionCount = partitionsWhenNew;
  }

  /** Returns the partition of the internal topic that holds a group or a transactional ID. */
  partitionFor(key: string): number {
    return partitionForGroup(key, this.#partitionCount);
  }

  setPartitionCount(count: number): void {
    this.#partitionCount = count;
  }

  /** Starts the coordinator of a partition. Resolves when its log is replayed. */
  async open(partition: Partition): Promise<void> {
    const runtime = new CoordinatorRuntime(this.#platform, partition, this.#type);
    this.#runtimes.set(partition.index, runtime);
    await this.#load(partition, runtime);
  }

  async #load(partition: Partition, runtime: CoordinatorRuntime<Core, Record, Event, Effect>): Promise<void> {
    try {
      await runtime.load((steps) => this.#replayInTurn(steps));
    } catch (error) {
      if (partition.log.damage.needsRepair) {
        // Clients get COORDINATOR_LOAD_IN_PROGRESS until the log is repaired or another replica leads.
        while (partition.log.damage.needsRepair && runtime.state === 'loading')
          await sleep(this.#platform.timers, REPAIR_CHECK_MS, { keepAlive: false });
        return runtime.state === 'loading' ? this.#load(partition, runtime) : undefined;
      }
      this.#platform.logger.error(`cannot load ${partition.name}: its coordinator is not available`, { error: String(error) });
      runtime.close();
    }
  }

  /**
   * Coordinators read their logs concurrently, but replay one read at a time. Stepped work shares the event loop equally, so 50 loads would
   * otherwise leave almost nothing for the rest of a failover, such as the changes of leaders.
   */
  #replayInTurn<T>(steps: Generator<void, T, void>): Promise<T> {
    const replay = this.#lastReplay.then(() => this.#platform.timers.runStepped(steps));
    // The load that it belongs to handles the error.
    this.#lastReplay = replay.catch(() => {});
    return replay;
  }

  get metrics(): CoordinatorMetrics {
    return this.#type.metrics;
  }

  /** The number of coordinators whose log is being read, that work, or that failed. */
  countIn(state: 'loading' | 'active' | 'closed'): number {
    return count(this.#runtimes.values(), (runtime) => runtime.state === state);
  }

  /** Whether this node has the coordinator of a partition. */
  has(index: number): boolean {
    return this.#runtimes.has(index);
  }

  closePartition(index: number): void {
    this.#runtimes.get(index)?.close();
    this.#runtimes.delete(index);
  }

  /** The coordinators whose logs are loaded, to read their state. */
  *active(): Generator<Core, void, void> {
    for (const { core } of this.#runtimes.values()) if (core !== null) yield core;
  }

  protected runtimeOf(key: string): CoordinatorRuntime<Core, Record, Event, Effect> | undefined {
    return this.#runtimes.get(this.partitionFor(key));
  }

  /** Sends a request to the coordinator of the key. `failure` builds the response if the coordinator cannot respond. */
  handle<Res>(
    key: string,
    decide: (core: Core, means: RequestMeans) => CoordinatorDecision<Record, Event, Effect>,
    failure: (errorCode: number) => Res,
  ): Promise<Res> {
    const runtime = this.runtimeOf(key);
    if (runtime === undefined) return Promise.resolve(failure(ErrorCode.NOT_COORDINATOR));
    return handleIn(runtime, decide, failure);
  }

  /** Sends a request to every coordinator of this node. */
  handleInAll<Res>(
    decide: (core: Core, means: RequestMeans) => CoordinatorDecision<Record, Event, Effect>,
    failure: (errorCode: number) => Res,
  ): Promise<Res[]> {
    return Promise.all([...this.#runtimes.values()].map((runtime) => handleIn(runtime, decide, failure)));
  }

  /** Carries out a decision in every coordinator, after its log is loaded. */
  decideInAll(
    decide: (core: Core, now: number) => CoordinatorDecision<Record, Event, Effect>,
    options: { onlyActive?: boolean } = {},
  ): void {
    for (const runtime of this.#runtimes.values()) if (options.onlyActive !== true || runtime.isActive) runtime.decide(decide);
  }

  /** Carries out a decision in each loaded coordinator, one in each step. A scan of the state of all takes too long for one turn. */
  decideInSteps(decide: (core: Core, now: number) => CoordinatorDecision<Record, Event, Effect>): void {
    const runtimes = [...this.#runtimes.values()].filter(({ isActive }) => isActive);
    function* steps(): Generator<void, void, void> {
      for (const runtime of runtimes) {
        runtime.decide(decide);
        yield;
      }
    }
    const { timers, logger } = this.#platform;
    if (runtimes.length === 0) return;
    timers.runStepped(steps()).catch((error: unknown) => logger.error('periodic work of the coordinators failed', { error }));
  }

  /** Call this when a transaction marker was appended to a partition of the internal topic. */
  onTransactionEnded(index: number, producerId: number, committed: boolean): void {
    this.#runtimes.get(index)?.endTransaction(producerId, committed);
  }

  close(): void {
    for (const index of [...this.#runtimes.keys()]) this.closePartition(index);
  }
}

function handleIn<Core extends CoordinatorCore<Record, Event, Effect>, Record, Event, Effect, Res>(
  runtime: CoordinatorRuntime<Core, Record, Event, Effect>,
  decide: (core: Core, means: RequestMeans) => CoordinatorDecision<Record, Event, Effect>,
  failure: (errorCode: number) => Res,
): Promise<Res> {
  return new Promise((resolve) => {
    // The coordinator builds the response of the API whose request it got, so the body has the type that the handler returns.
    runtime.handle({ respond: (body) => resolve(body as Res), fail: (errorCode) => resolve(failure(errorCode)) }, decide);
  });
}

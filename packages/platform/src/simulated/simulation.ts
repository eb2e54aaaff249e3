/**
 * Simulates nodes and a network in virtual time. One event runs at a time, and all promises settle before the next. The
 * same seed and the same test always give the same `traceHash`.
 */
import type { Random } from '../random.js';
import { EventQueue, type SimulatedEvent } from './event-queue.js';
import { noFaults, type Faults } from './faults.js';
import { ModuleLoads } from './module-loads.js';
import { isOfCrashedNode } from './node-crashed-error.js';
import { watchRejections, type Rejections } from './rejections.js';
import { seededRandom } from './seeded-random.js';
import { SimulatedNetwork } from './simulated-network.js';
import { SimulatedNode, type SimulatedNodeOptions } from './simulated-node.js';
import { Trace } from './trace.js';

export interface RunOptions {
  /** Ends the run when it returns true. Called before each event. */
  until?: () => boolean;
  /** Maximum number of events. Default: 10 million. */
  maxEvents?: number;
  /** Maximum duration in virtual milliseconds. Default: no limit. */
  maxTimeMs?: number;
}

export interface RunResult {
  /** Why the run ended. `idle`: no events are left. */
  reason: 'until' | 'idle' | 'events' | 'time';
  events: number;
  timeMs: number;
}

export class SimulationError extends Error {
  override readonly name = 'SimulationError';
  readonly seed: number;

  constructor(seed: number, where: string, cause: unknown) {
    super(`seed ${seed}, ${where}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
    this.seed = seed;
  }
}

export class Simulation {
  readonly seed: number;
  readonly network: SimulatedNetwork;
  readonly faults: Faults = noFaults();
  /** Randomness for the test itself. Separate from the simulation's, so that one more use does not change everything else. */
  readonly random: Random;
  readonly #world: Random;
  readonly #queue = new EventQueue();
  readonly #trace = new Trace();
  readonly #loads = new ModuleLoads();
  readonly #nodes: Map<string, SimulatedNode> = new Map();
  readonly #checks: ((node: string | null) => void)[] = [];
  #events = 0;
  #running = false;

  constructor(seed: number) {
    this.seed = seed;
    this.#world = seededRandom(seed);
    this.random = seededRandom(this.#world.uint32());
    this.network = new SimulatedNetwork(this.#queue, this.#world, this.#trace, this.faults);
  }

  /** Returns the node with this name, and starts it if it is new. */
  node(name: string, options: SimulatedNodeOptions = {}): SimulatedNode {
    let node = this.#nodes.get(name);
    if (node === undefined) {
      const world = {
        queue: this.#queue,
        network: this.network,
        random: this.#world,
        trace: this.#trace,
        faults: this.faults,
        loads: this.#loads,
      };
      node = new SimulatedNode(name, world, options);
      this.#nodes.set(name, node);
    }
    return node;
  }

  /** Virtual milliseconds since the start. */
  get timeMs(): number {
    return this.#queue.nowMs;
  }

  get events(): number {
    return this.#events;
  }

  get traceHash(): string {
    return this.#trace.hash;
  }

  /** Schedules an event that belongs to no node. */
  after(delayMs: number, run: () => void): void {
    this.#queue.at(this.#queue.nowMs + delayMs, null, 'world', run);
  }

  /**
   * Adds a check that runs after every event. It gets the name of the node whose event it was, as no other node has changed, or null if
   * the event belongs to no node. An error that it throws ends the run and names the seed.
   */
  afterEvent(check: (node: string | null) => void): void {
    this.#checks.push(check);
  }

  /** Runs events. Rejects with a `SimulationError` if a node, a check or an unhandled promise fails. */
  async run(options: RunOptions = {}): Promise<RunResult> {
    if (this.#running) throw new Error('the simulation is already running');
    this.#running = true;
    const rejections = watchRejections();
    try {
      await promisesRunDry();
      if (!this.#loads.isEmpty) await this.#deliverModules();
      return await this.#pump(options, rejections);
    } finally {
      rejections.stop();
      this.#running = false;
    }
  }

  /** Runs until the promise of `story` settles, and returns its result. Rejects if the events run out before that. */
  async complete<T>(story: Promise<T>, options: Omit<RunOptions, 'until'> = {}): Promise<T> {
    let told = false;
    const finish = (): void => {
      told = true;
    };
    story.then(finish, finish);
    const { reason } = await this.run({ ...options, until: () => told });
    if (told) return story;
    throw new SimulationError(this.seed, this.#where(), new Error(`the run ended before the story did: ${reason}`));
  }

  async #pump(options: RunOptions, rejections: Rejections): Promise<RunResult> {
    const startedMs = this.#queue.nowMs;
    const endMs = startedMs + (options.maxTimeMs ?? Infinity);
    const maxEvents = options.maxEvents ?? 10_000_000;
    let events = 0;
    const result = (reason: RunResult['reason']): RunResult => ({ reason, events, timeMs: this.#queue.nowMs - startedMs });
    for (;;) {
      if (rejections.found !== null) throw new SimulationError(this.seed, `${this.#where()}, unhandled`, rejections.found.reason);
      if (options.until?.() === true) return result('until');
      if (events >= maxEvents) return result('events');
      const event = this.#queue.next(endMs);
      if (event === undefined) {
        if (this.#queue.size === 0) return result('idle');
        this.#queue.nowMs = endMs;
        return result('time');
      }
      events++;
      this.#happen(event);
      await promisesRunDry();
      if (!this.#loads.isEmpty) await this.#deliverModules();
      this.#check(event.life?.name ?? null);
    }
  }

  /** Loading a module belongs to the event that has asked for it. */
  async #deliverModules(): Promise<void> {
    while (!this.#loads.isEmpty) {
      await this.#loads.deliverNext();
      await promisesRunDry();
    }
  }

  #happen(event: SimulatedEvent): void {
    this.#events++;
    this.#trace.number(event.dueMs);
    this.#trace.text(event.label);
    if (event.life !== null) this.#trace.text(event.life.name);
    try {
      event.run();
    } catch (error) {
      const isDead = event.life !== null && !event.life.alive;
      if (!isDead && !isOfCrashedNode(error)) throw new SimulationError(this.seed, `${this.#where()}, ${event.label}`, error);
    }
  }

  #check(node: string | null): void {
    try {
      for (const check of this.#checks) check(node);
    } catch (error) {
      throw new SimulationError(this.seed, `${this.#where()}, check`, error);
    }
  }

  #where(): string {
    return `event ${this.#events} at ${this.#queue.nowMs.toFixed(3)} ms`;
  }
}

/** Waits for one turn of the real event loop. By then all promises have settled and unhandled rejections were reported. */
function promisesRunDry(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/** A simulated machine. Its disk survives crashes; each start creates a new platform for its process. */
import type { Task } from '../compute.js';
import type { Files } from '../files.js';
import { memoryLogger, type MemoryLogger } from '../memory/memory-logger.js';
import { publishingErrors } from '../node/published-errors.js';
import { metricsRegistry } from '../metrics-registry.js';
import type { Platform } from '../platform.js';
import type { Random } from '../random.js';
import type { Timers } from '../timers.js';
import { sleep } from '../waiting.js';
import { windowsFiles } from '../windows/windows-files.js';
import type { EventQueue, Life } from './event-queue.js';
import type { Faults } from './faults.js';
import { FileCalls } from './file-calls.js';
import type { ModuleLoads } from './module-loads.js';
import { seededRandom } from './seeded-random.js';
import { SimulatedDisk } from './simulated-disk.js';
import { SimulatedFiles } from './simulated-files.js';
import type { SimulatedNetwork } from './simulated-network.js';
import { SimulatedTimers } from './simulated-timers.js';
import type { OperatingSystem } from './system-rules.js';
import type { Trace } from './trace.js';

/** What all nodes of a simulation share. */
export interface World {
  readonly queue: EventQueue;
  readonly network: SimulatedNetwork;
  readonly random: Random;
  readonly trace: Trace;
  readonly faults: Faults;
  readonly loads: ModuleLoads;
}

export interface SimulatedNodeOptions {
  /** How far this node's clock is off. */
  clockOffsetMs?: number;
  /** Whose rules the disk follows. Default: 'linux'. */
  system?: OperatingSystem;
}

/** Virtual time starts at 2026-01-01T00:00:00Z. */
const EPOCH_MS = 1_767_225_600_000;
const LONGEST_TASK_MS = 20;

export class SimulatedNode {
  /** Also the node's host name. */
  readonly name: string;
  readonly disk: SimulatedDisk;
  readonly logger: MemoryLogger;
  clockOffsetMs: number;
  /** Called after a crash, outside the node. Tests use it to restart the node. */
  onCrash: (() => void) | null = null;
  readonly #world: World;
  #life: Life;
  #calls!: FileCalls;
  #platform: Platform;
  #lastCall = Infinity;
  #lastCallLosesPower = true;

  constructor(name: string, world: World, options: SimulatedNodeOptions = {}) {
    this.name = name;
    this.#world = world;
    this.clockOffsetMs = options.clockOffsetMs ?? 0;
    this.#life = { name, number: 0, alive: false, busyUntilMs: 0, busyMs: 0 };
    const clock = { now: () => this.#nowMs(), monotonic: () => world.queue.localMs(this.#life) };
    this.disk = new SimulatedDisk(world.random, world.faults, clock.now, options.system);
    this.logger = memoryLogger(clock);
    this.#platform = this.#begin();
  }

  /** The platform of the running process. */
  get platform(): Platform {
    return this.#platform;
  }

  get crashed(): boolean {
    return !this.#life.alive;
  }

  /**
   * Ends the process with all its timers and connections. By default the power fails too, and the disk loses some of what
   * was not synced.
   */
  crash(options: { powerLost?: boolean } = {}): void {
    if (!this.#life.alive) return;
    const powerLost = options.powerLost ?? true;
    this.#world.faults.crashes++;
    this.#world.trace.text(`crash ${this.name}`);
    this.#lastCall = Infinity;
    this.#calls.finishSome();
    this.#life.alive = false;
    if (powerLost) this.disk.losePower();
    else this.disk.forgetOpenFiles();
    this.#world.network.stopHost(this.name, powerLost);
    const onCrash = this.onCrash;
    if (onCrash !== null) this.#world.queue.at(this.#world.queue.nowMs, null, 'crashed', onCrash);
  }

  /** Crashes the node in its nth file operation from now (1 is the next). That operation may or may not take effect. */
  crashAtFileCall(nth: number, options: { powerLost?: boolean } = {}): void {
    this.#lastCall = this.disk.calls + nth;
    this.#lastCallLosesPower = options.powerLost ?? true;
  }

  /** Stops the process for a while, as SIGSTOP does. Its timers and everything that arrives meanwhile run afterwards. */
  pause(durationMs: number): void {
    this.#world.trace.text(`pause ${this.name}`);
    this.#world.queue.occupy(this.#life, this.#world.queue.nowMs + durationMs);
  }

  /** Starts a new process on the same disk. */
  restart(): Platform {
    if (this.#life.alive) throw new Error(`${this.name} is running`);
    this.#platform = this.#begin();
    return this.#platform;
  }

  #nowMs(): number {
    return EPOCH_MS + Math.floor(this.#world.queue.localMs(this.#life)) + this.clockOffsetMs;
  }

  #begin(): Platform {
    const { queue, network, trace, random, loads } = this.#world;
    const life: Life = { name: this.name, number: this.#life.number + 1, alive: true, busyUntilMs: queue.nowMs, busyMs: 0 };
    this.#life = life;
    const own = seededRandom(random.uint32());
    const clock = { now: () => this.#nowMs(), monotonic: () => queue.localMs(life) };
    const timers = new SimulatedTimers(life, queue, random);
    this.#calls = new FileCalls({
      life,
      queue,
      random,
      trace,
      disk: this.disk,
      isLast: (call) => call === this.#lastCall,
      die: () => this.crash({ powerLost: this.#lastCallLosesPower }),
    });
    network.startHost(this.name, life);
    return {
      clock,
      timers,
      random: own,
      files: filesOf(this.#calls, timers),
      network: network.networkOf(this.name, life),
      compute: {
        run: <I, O>(task: Task<I, O>, input: I): Promise<O> =>
          new Promise<O>((resolve, reject) => {
            timers.schedule(random.float() * LONGEST_TASK_MS, () => {
              new Promise<O>((done) => done(task.run(input))).then(resolve, reject);
            });
          }),
      },
      logger: { ...this.logger, ...publishingErrors(this.logger) },
      metrics: metricsRegistry(clock),
      awaitModule: (loading) => loads.add(loading),
    };
  }
}

/** On Windows, a node gets the same layer as a real one. */
function filesOf(calls: FileCalls, timers: Timers): Files {
  const files = new SimulatedFiles(calls);
  if (calls.disk.windowsRules === null) return files;
  return windowsFiles({
    files,
    resolve: (path) => path,
    block: (delayMs) => calls.block(delayMs),
    sleep: (delayMs) => sleep(timers, delayMs),
  });
}

/** The real machine, through Node.js. */
// The global of this name is a getter, which doubles the time of reading the clock.
import { performance } from 'node:perf_hooks';
import type { Clock } from '../clock.js';
import type { Metrics } from '../metrics.js';
import { metricsRegistry } from '../metrics-registry.js';
import type { Platform } from '../platform.js';
import { randomFrom } from '../random-source.js';
import type { Random } from '../random.js';
import { nodeCompute } from './node-compute.js';
import { nodeExit } from './node-exit.js';
import { nodeFiles } from './node-files.js';
import { nodeHeap } from './node-heap.js';
import { nodeLogger, type NodeLoggerOptions } from './node-logger.js';
import { nodeNetwork } from './node-network.js';
import { nodeTimers } from './node-timers.js';

export interface NodePlatformOptions {
  log?: NodeLoggerOptions;
}

/** Shared through the global object, because bundles and applications can contain this file more than once. */
const shared = Symbol.for('millrace.metrics');
const registry = globalThis as { [shared]?: Metrics };

/** From now on all clients and nodes of this process share one registry, as MBeans do in a JVM. */
export function shareMetrics(): Metrics {
  return (registry[shared] ??= metricsRegistry(nodeClock()));
}

/** Replace single parts like this: `{ ...nodePlatform(), files: memoryFiles() }`. */
export function nodePlatform(options: NodePlatformOptions = {}): Platform {
  const clock = nodeClock();
  const timers = nodeTimers();
  const logger = nodeLogger(clock, options.log);
  return {
    clock,
    timers,
    random: nodeRandom(),
    files: nodeFiles(),
    network: nodeNetwork(timers),
    compute: nodeCompute(logger),
    logger,
    metrics: registry[shared] ?? metricsRegistry(clock),
    heap: nodeHeap(),
    exit: nodeExit,
  };
}

export function nodeClock(): Clock {
  return { now: () => Date.now(), monotonic: () => performance.now() };
}

/** Fetches random numbers in blocks, because a system call for each would be slow. */
export function nodeRandom(): Random {
  const block = new Uint32Array(256);
  let used = block.length;
  const random = randomFrom(() => {
    if (used === block.length) {
      // An import would slow down the start of clients that need no random number.
      process.getBuiltinModule('node:crypto').randomFillSync(block);
      used = 0;
    }
    return block[used++]!;
  });
  // Choosing the only broker or partition needs no random number.
  return { ...random, below: (limit) => (limit === 1 ? 0 : random.below(limit)) };
}

/** Everything that a node needs from the outside world. Combine implementations like this: `{ ...nodePlatform(), files: memoryFiles() }`. */
import type { Clock } from './clock.js';
import type { Compute } from './compute.js';
import type { Exit } from './exit.js';
import type { Files } from './files.js';
import type { Heap } from './heap.js';
import type { Logger } from './logger.js';
import type { Metrics } from './metrics.js';
import type { Network } from './network.js';
import type { Random } from './random.js';
import type { Timers } from './timers.js';

export interface Platform {
  clock: Clock;
  timers: Timers;
  random: Random;
  files: Files;
  network: Network;
  compute: Compute;
  logger: Logger;
  metrics: Metrics;
  /** Absent or null if the runtime does not report its heap. */
  heap?: Heap | null;
  /** Absent or null if the runtime has no exit code. */
  exit?: Exit | null;
  /** Resolves like `loading`, and stops a virtual time until then. Absent if time is real. Call it through `loadOnDemand`. */
  awaitModule?<T>(loading: Promise<T>): Promise<T>;
}

/** Runs `load`, which imports a module. A bare `import()` would let a simulation go on for as long as the real disk takes. */
export function loadOnDemand<T>(platform: Pick<Platform, 'awaitModule'>, load: () => Promise<T>): Promise<T> {
  return platform.awaitModule?.(load()) ?? load();
}

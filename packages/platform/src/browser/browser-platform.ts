/** What clients need of a platform, in a page or a web worker. Connections come from `gatewayNetwork`. */
import type { Clock } from '../clock.js';
import type { Files } from '../files.js';
import { lineLogger } from '../line-logger.js';
import type { Logger, LogLevel } from '../logger.js';
import { metricsRegistry } from '../metrics-registry.js';
import { NetworkError } from '../network.js';
import type { Platform } from '../platform.js';
import { randomFrom } from '../random-source.js';
import { DEFAULT_STEP_BUDGET_MS, type Timers } from '../timers.js';

/** setTimeout fires immediately for longer delays. */
const LONGEST_SLEEP_MS = 2 ** 31 - 1;

/** Its `files` throw and its `network` rejects, because a browser has neither files nor TCP. */
export function browserPlatform(): Platform {
  const clock: Clock = { now: () => Date.now(), monotonic: () => performance.now() };
  const word = new Uint32Array(1);
  const noTcp = (): Promise<never> => Promise.reject(new NetworkError('ECONNABORTED', 'a browser cannot open TCP connections'));
  return {
    clock,
    timers: browserTimers(clock),
    random: randomFrom(() => crypto.getRandomValues(word)[0]!),
    // Every member of Files is a method.
    files: new Proxy({} as Files, { get: () => noFiles }),
    network: { listen: noTcp, connect: noTcp },
    compute: { run: async (task, input) => await task.run(input) },
    logger: browserLogger(clock, 'info'),
    metrics: metricsRegistry(clock),
  };
}

/** Writes lines of at least `level` to the console. */
export function browserLogger(clock: Clock, level: LogLevel): Logger {
  // oxlint-disable-next-line no-console
  return lineLogger(clock, level, (line) => console.log(line));
}

function noFiles(path: string): never {
  throw new TypeError(`${path}: a browser has no files`);
}

function browserTimers(clock: Clock): Timers {
  return {
    schedule(delayMs, run) {
      if (Number.isNaN(delayMs)) throw new RangeError('schedule: the delay must be a number of milliseconds, not NaN');
      const dueMs = clock.monotonic() + delayMs;
      const sleep = (leftMs: number): ReturnType<typeof setTimeout> => setTimeout(wake, Math.min(LONGEST_SLEEP_MS, Math.ceil(leftMs)));
      const wake = (): void => {
        const leftMs = dueMs - clock.monotonic();
        if (leftMs > 0) timeout = sleep(leftMs);
        else run();
      };
      let timeout = sleep(Math.max(0, delayMs));
      return { cancel: () => clearTimeout(timeout) };
    },
    soon,
    async runStepped(steps, budgetMs = DEFAULT_STEP_BUDGET_MS) {
      for (;;) {
        await new Promise<void>(soon);
        const untilMs = clock.monotonic() + budgetMs;
        do {
          const step = steps.next();
          if (step.done === true) return step.value;
        } while (clock.monotonic() < untilMs);
      }
    },
    idleMs: () => 0,
  };
}

const waiting: (() => void)[] = [];

/** Uses a message, because browsers delay nested timeouts by 4 ms, and those of hidden pages by a second or more. */
function soon(run: () => void): void {
  if (waiting.push(run) > 1) return;
  const { port1, port2 } = new MessageChannel();
  // The types of Node.js lack `onmessage`.
  Object.assign(port1, {
    onmessage: () => {
      port1.close();
      // As microtasks, so that one that throws does not drop the others.
      for (const each of waiting.splice(0)) queueMicrotask(each);
    },
  });
  port2.postMessage(null);
}

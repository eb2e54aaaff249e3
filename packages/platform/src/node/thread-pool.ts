/**
 * Shares the thread pool of Node.js. A sync, the removal of a large file or a name lookup can take seconds. If they took every thread, reads,
 * writes and logins would wait too.
 */

export type Done = (error: NodeJS.ErrnoException | null, count?: number) => void;

const threadCount = Number(process.env['UV_THREADPOOL_SIZE']) || 4;
/** Node.js gives lookups at most half of the threads. */
const maxLookupThreads = Math.ceil(threadCount / 2);
const waitingCalls: (() => void)[] = [];
let runningCalls = 0;
let runningLookups = 0;

/** Makes a slow call such as `fs.fsync` or `fs.unlink` as soon as it leaves a thread for other work. */
export async function callInTurn<T>(call: (target: T, done: Done) => void, target: T): Promise<void> {
  if (hasRoom()) runningCalls++;
  else await new Promise<void>((resolve) => waitingCalls.push(resolve));
  try {
    await new Promise<void>((resolve, reject) => call(target, (error) => (error === null ? resolve() : reject(error))));
  } finally {
    runningCalls--;
    startWaiting();
  }
}

/** Starts a name lookup at once, because a busy disk must not delay connections. Slow calls leave its thread alone. */
export async function withLookupThread<T>(lookUp: () => Promise<T>): Promise<T> {
  runningLookups++;
  try {
    return await lookUp();
  } finally {
    runningLookups--;
    startWaiting();
  }
}

function hasRoom(): boolean {
  return runningCalls < Math.max(1, threadCount - 1 - Math.min(runningLookups, maxLookupThreads));
}

function startWaiting(): void {
  while (waitingCalls.length > 0 && hasRoom()) {
    runningCalls++;
    waitingCalls.shift()!();
  }
}

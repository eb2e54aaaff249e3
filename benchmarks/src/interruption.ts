/** Turns Ctrl-C into an error, so that `finally` blocks remove what the run has created. */
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const controller = new AbortController();
const cleanups: (() => void)[] = [];

export const interruption: AbortSignal = controller.signal;

export async function interruptibly<T>(work: () => Promise<T>): Promise<T> {
  ignoreOutputErrors();
  for (const signal of signals) process.on(signal, interrupt);
  try {
    return await work();
  } finally {
    if (!interruption.aborted) for (const signal of signals) process.off(signal, interrupt);
  }
}

/** Ctrl-C also ends a `tee` that reads the output, and a terminal can close. A failed write must not end the cleanup. */
export function ignoreOutputErrors(): void {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});
}

/** Outside of `interruptibly`, a signal ends the process at once and skips `finally` blocks. `cleanup` runs before that, the newest first. */
export function beforeExitBySignal(cleanup: () => void): void {
  if (cleanups.length === 0) for (const signal of signals) process.on(signal, exitUnlessInterruptible);
  cleanups.push(cleanup);
}

/** Stops waiting for the promise at Ctrl-C. */
export function unlessInterrupted<T>(promise: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(interruption.reason);
    if (interruption.aborted) onAbort();
    interruption.addEventListener('abort', onAbort);
    void promise.then(resolve, reject).finally(() => interruption.removeEventListener('abort', onAbort));
  });
}

function exitUnlessInterruptible(): void {
  if (process.listeners('SIGINT').includes(interrupt)) return;
  for (const cleanup of cleanups.toReversed()) cleanup();
  process.exit(130);
}

/** A second signal must not end the cleanup: npm passes Ctrl-C on, so one key press arrives several times. */
function interrupt(): void {
  if (interruption.aborted) return;
  controller.abort(new Error('interrupted'));
  console.error('\nInterrupted. Cleaning up …');
}

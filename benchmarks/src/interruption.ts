/** Turns Ctrl-C into an error, so that `finally` blocks remove what the run has created. */
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const controller = new AbortController();

export const interruption: AbortSignal = controller.signal;

export async function interruptibly<T>(work: () => Promise<T>): Promise<T> {
  for (const signal of signals) process.on(signal, interrupt);
  try {
    return await work();
  } finally {
    if (!interruption.aborted) for (const signal of signals) process.off(signal, interrupt);
  }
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

/** A second signal must not end the cleanup: npm passes Ctrl-C on, so one key press arrives several times. */
function interrupt(): void {
  if (interruption.aborted) return;
  controller.abort(new Error('interrupted'));
  console.error('\nInterrupted. Cleaning up …');
}

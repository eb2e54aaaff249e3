/** Calls that wait take an AbortSignal, and reject with its reason when it is aborted. */
import { checkOptionNames, valueText } from '@millrace/config/options';

export interface SignalOptions {
  /** Ends the wait: the call rejects with the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
}

/** One listener for each signal: Node.js warns of more than ten, and thousands of records can share a signal. */
const waiters = new WeakMap<AbortSignal, Set<() => void>>();

/** @throws TypeError */
export function checkSignal(caller: string, signal: unknown): AbortSignal | undefined {
  // Jest runs tests with classes of their own, so `instanceof` would fail.
  if (signal === undefined || typeof (signal as Partial<AbortSignal> | null)?.throwIfAborted === 'function') return signal as AbortSignal;
  throw new TypeError(`${caller}: signal: expected an AbortSignal, but got ${valueText(signal)}`);
}

/** The signal of a call that has no other option. @throws TypeError, and the reason of a signal that is aborted already */
export function signalOf(caller: string, options: SignalOptions | undefined): AbortSignal | undefined {
  // Methods are passed to `map`, `then` and `process.on`, which call them with an index or a name.
  if (typeof options !== 'object' || options === null) return undefined;
  checkOptionNames<SignalOptions>(caller, options, { signal: {} }, '{ signal }');
  checkSignal(caller, options.signal)?.throwIfAborted();
  return options.signal;
}

/** Calls `run` when the signal is aborted, or at once if it is already. Returns a function that ends the watch. */
export function onAbort(signal: AbortSignal | undefined, run: () => void): () => void {
  if (signal?.aborted === true) run();
  if (signal === undefined || signal.aborted) return () => {};
  const all = waiters.get(signal) ?? new Set();
  if (all.size === 0) signal.addEventListener('abort', runWaiters);
  waiters.set(signal, all.add(run));
  return () => {
    all.delete(run);
    if (all.size === 0) signal.removeEventListener('abort', runWaiters);
  };
}

/** The outcome of `work`, or the reason of the signal if that comes first. The work itself goes on. */
export function abortable<T>(signal: AbortSignal | undefined, work: Promise<T>): Promise<T> {
  if (signal === undefined) return work;
  return new Promise((resolve, reject) => {
    const forget = onAbort(signal, () => reject(signal.reason));
    work.then(resolve, reject).finally(forget);
  });
}

function runWaiters(this: AbortSignal): void {
  for (const run of waiters.get(this)!) run();
}

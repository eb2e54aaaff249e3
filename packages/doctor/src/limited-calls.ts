/** Calls of the admin client that give up on a dead broker sooner than the client would. */
import type { Admin } from '@millrace/admin';
import { NetworkError, type Timers } from '@millrace/platform';
import { type Address, addressText } from '@millrace/text/address';

type Call<T> = (signal: AbortSignal) => Promise<T>;

/** Rejects after `limitMs`, and aborts the signal, so that the call stops its retries. */
export async function within<T>(timers: Timers, limitMs: number, call: Call<T>, outer?: AbortSignal): Promise<T> {
  const stop = new AbortController();
  const { signal } = stop;
  const timer = timers.schedule(limitMs, () => stop.abort(new Error(`no response within ${limitMs} ms`)));
  const aborted = new Promise<never>((_, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error)));
  outer?.addEventListener('abort', () => stop.abort(outer.reason));
  try {
    return await Promise.race([call(signal), aborted]);
  } finally {
    timer.cancel();
  }
}

/** Aborts the call when this broker refuses a connection. For somebody who wants to know the present state, that needs no retries. */
export async function unlessRefused<T>(admin: Admin, broker: Address, call: Call<T>): Promise<T> {
  const refusal = new AbortController();
  const stopListening = admin.on('connectFailed', ({ broker: address, error }) => {
    if (address === addressText(broker) && error instanceof NetworkError && error.code === 'ECONNREFUSED') refusal.abort(error);
  });
  try {
    return await call(refusal.signal);
  } finally {
    stopListening();
  }
}

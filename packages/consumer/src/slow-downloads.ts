/**
 * A fetch that has grown on a fast connection can take minutes once the bandwidth has dropped, and none of its records is usable before its
 * last byte. So the consumer gives such a response up, and limits the next ones until they arrive quickly again.
 */
import type { Timers } from '@millrace/platform';

const CHECK_INTERVAL_MS = 1_000;
/** A new connection and the bytes that are still on their way cost time too, so a smaller response must save this many intervals. */
const SAVED_INTERVALS = 2;
/** A response of twice the size then still arrives in two seconds. */
const QUICK_TRANSFER_MS = 1_000;

/** Whether a response of `smallBytes` would arrive clearly sooner. The other arguments are the missing bytes at two checks in a row. */
export function isTooSlow(missingBefore: number, missingNow: number, smallBytes: number): boolean {
  // The broker may hold a fetch, so only an interval in which the response had begun shows the bandwidth.
  if (missingBefore === 0) return false;
  return missingNow > smallBytes + SAVED_INTERVALS * (missingBefore - missingNow);
}

/** The limit for the next response of a broker. It covers all partitions, whose first sizes together can be too much too. */
export function responseLimitAfter(limitBytes: number, transferMs: number, fetchMaxBytes: number): number {
  if (transferMs >= QUICK_TRANSFER_MS) return limitBytes;
  return 2 * limitBytes >= fetchMaxBytes ? Infinity : 2 * limitBytes;
}

/** Watches the next response of the connection. Returns a function that ends the watch. */
export function watchDownload(
  timers: Timers,
  connection: { readonly missingBytes: number },
  smallBytes: number,
  onTooSlow: () => void,
): () => void {
  let missingBefore = 0;
  const check = (): void => {
    const { missingBytes } = connection;
    if (isTooSlow(missingBefore, missingBytes, smallBytes)) return onTooSlow();
    missingBefore = missingBytes;
    timer = timers.schedule(CHECK_INTERVAL_MS, check, { keepAlive: false });
  };
  let timer = timers.schedule(CHECK_INTERVAL_MS, check, { keepAlive: false });
  return () => timer.cancel();
}

/** Work on many records must leave time for other requests, whatever one record costs. */
import { setImmediate } from 'node:timers/promises';
import type { Clock } from '@millrace/platform';

const TURN_MS = 10;

/** Await the returned function before each item. */
export function turns(clock: Clock): () => Promise<void> {
  let endMs = clock.monotonic() + TURN_MS;
  return async () => {
    if (clock.monotonic() < endMs) return;
    await setImmediate();
    endMs = clock.monotonic() + TURN_MS;
  };
}

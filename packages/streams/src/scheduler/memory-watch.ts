/** Pending records are in buffers, so the limit of the heap does not cover them, and the system ends the process without a message. */
import type { Platform } from '@millrace/platform';
import { sleep } from '@millrace/platform/waiting';
import { warn } from '@millrace/platform/warnings';

/** A restoration adds records much faster than producers do, so the checks are frequent, and the warning comes early. */
const CHECK_INTERVAL_MS = 500;
const WARNING_SHARE = 0.5;
const MEBIBYTE = 1_048_576;

/** Warns once. It measures the process, which also covers an instance that restores the records or stands by. */
export async function watchMemory({ heap, timers, logger }: Platform, topic: string, signal: AbortSignal): Promise<void> {
  if (heap === undefined || heap === null) return;
  const limitBytes = heap.memoryBytes();
  while (heap.residentBytes() < WARNING_SHARE * limitBytes) {
    await sleep(timers, CHECK_INTERVAL_MS, { signal, keepAlive: false });
    if (signal.aborted) return;
  }
  const fields = { topic, usedMiB: Math.round(heap.residentBytes() / MEBIBYTE), limitMiB: Math.round(limitBytes / MEBIBYTE) };
  const message =
    'the process uses over half of the memory, and its scheduler keeps all pending records there. Set stateDir to keep them on disk';
  warn(logger, 'MLR_SCHEDULER_MEMORY', message, { fields });
}

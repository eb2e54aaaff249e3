/** Warns before a full heap crashes the node. Groups, transactional IDs and partitions fill it, and the node cannot forget those. */
import type { Heap, LogFields, Platform, Timer } from '@millrace/platform';
import { WarningLimit } from '@millrace/platform/warnings';

const CHECK_INTERVAL_MS = 2000;
/**
 * V8 collects garbage at the latest halfway between the live objects and the limit, so this share means that at least half is live.
 * A higher one would come too late: above it, a small heap already spends most of its time on collections.
 */
const FULL_SHARE = 0.75;
const MIN_FULL_CHECKS = 5;
/** A node also needs memory outside the heap. With a larger heap, the kernel would kill it. */
const MAX_HEAP_SHARE = 0.5;
/** A smaller step would not end the warning. */
const MIN_GROWTH = 1.25;
const MEBIBYTE = 1_048_576;

type Parts = Pick<Platform, 'clock' | 'timers' | 'logger'>;

/**
 * @param contents counts what the node holds, for the warning
 * @param processes returns how many nodes share the memory
 */
export function watchHeap({ clock, timers, logger }: Parts, heap: Heap, contents: () => LogFields, processes: () => number): Timer {
  const warnings = new WarningLimit(clock);
  const limitBytes = heap.limitBytes();
  const limitMiB = Math.round(limitBytes / MEBIBYTE);
  let fullChecks = 0;
  const check = (): void => {
    const usedBytes = heap.usedBytes();
    fullChecks = usedBytes >= FULL_SHARE * limitBytes ? fullChecks + 1 : 0;
    if (fullChecks >= MIN_FULL_CHECKS && warnings.allows())
      logger.warn(
        `the heap is almost full: ${Math.round(usedBytes / MEBIBYTE)} of ${limitMiB} MiB are in use, and the node crashes at the limit. ` +
          `Delete unused groups and topics, or ${remedy(limitMiB, Math.round(heap.memoryBytes() / MEBIBYTE), processes())}`,
        contents(),
      );
    timer = timers.schedule(CHECK_INTERVAL_MS, check, { keepAlive: false });
  };
  let timer = timers.schedule(CHECK_INTERVAL_MS, check, { keepAlive: false });
  return { cancel: () => timer.cancel() };
}

function remedy(limitMiB: number, memoryMiB: number, processes: number): string {
  const advisedMiB = Math.min(2 * limitMiB, Math.floor((MAX_HEAP_SHARE * memoryMiB) / processes));
  if (advisedMiB >= MIN_GROWTH * limitMiB) return `raise the limit, for example with NODE_OPTIONS=--max-old-space-size=${advisedMiB}`;
  return `give the container or machine more memory: it has ${memoryMiB} MiB, and heaps should take at most half of that`;
}

/** What the broker needs to find and repair damage. It is not part of the public interface. */
export { topicsWithReserve } from './directory/disk-space.js';
export { DAMAGE_FOUND_METRIC } from './log/log-damage.js';
export { JobAborted } from './log/log-removals.js';
export { LogScrubber } from './repair/log-scrubber.js';
export type { ReplicaRead, RepairSource } from './repair/other-replica.js';
export type { OffsetRange } from './repair/patch-log.js';
export { REMOTE_STORAGE_ID, repairLog, type RepairResult } from './repair/repair-log.js';
export { withoutLastAfterGap } from './segment/checked-batches.js';
export { directorySyncedMs } from './log/log-flusher.js';

/**
 * What a broker rightly logs when a test injects a fault of storage. Pass a list to `expectLoggedErrors` or `allowLoggedErrors`.
 * None covers a request that throws.
 */

const followerCannotAppend = /records of broker \d+ cannot be appended: KAFKA_STORAGE_ERROR/;

export const ofFailedDisks: readonly RegExp[] = [
  /^(log failed|log directory is offline|stopping:|cannot |\S+ is offline: its log cannot be opened).*\((EIO|EACCES|ENOSPC|EROFS)\)/,
  /is offline: its log cannot be opened .*no log directory is online/,
  /(is not assigned to this node and cannot be moved|the metadata log refused a batch).*\(EIO\)/,
  // A sync or a read that fails is never retried, so it fails the log even if the cause is a lack of space.
  /the metadata log refused a batch: .*: (sync|read) .*\(ENOSPC\)/,
  /^cannot append to \S+: KAFKA_STORAGE_ERROR/,
  /^cannot load \S+: its coordinator is not available .*failed with error 56/,
  followerCannotAppend,
];

/** The code of a simulated node runs on for a moment after its crash. A log that fails for another reason also logs that reason. */
export const ofCrashesInFileCalls: readonly RegExp[] = [
  /^cannot append to \S+: KAFKA_STORAGE_ERROR .*The log directory is offline/,
  followerCannotAppend,
];

export const ofFullDisks: readonly RegExp[] = [/^the disk of .* is full/, /^no room for quorum-state/, followerCannotAppend];

/** A crash right after a short write can leave half a sector of the journal. A real system writes whole pages. */
export const ofShortWrites: readonly RegExp[] = [/^the sync journal is damaged.* is invalid or missing/];

export const ofDamagedLogs: readonly RegExp[] = [
  /^found damaged records/,
  /^a segment is missing/,
  /^no replica has an intact copy/,
  /^the oldest segments are missing on all replicas/,
  /^\S+ has a damaged batch/,
  /records of broker \d+ cannot be appended: CORRUPT_MESSAGE/,
];

/** Names of the files of a log: an offset with twenty digits, and a suffix for the kind of file. */
export const LOG_SUFFIX = '.log';
export const INDEX_SUFFIX = '.index';
export const TIME_INDEX_SUFFIX = '.timeindex';
export const TRANSACTION_INDEX_SUFFIX = '.txnindex';
export const SNAPSHOT_SUFFIX = '.snapshot';
export const DELETED_SUFFIX = '.deleted';
export const CLEANED_SUFFIX = '.cleaned';
export const SWAP_SUFFIX = '.swap';
/** See `LogSegment.mark`. With this ending Apache Kafka removes the file when it starts, so no mark outlives its changes to the log. */
export const MARK_SUFFIX = '.unsynced.deleted';
/** See `LogCopies`. Apache Kafka removes this file too, which matters because its cleaner would not update it. */
export const PURGED_SUFFIX = '.purged.deleted';
/** See `SegmentSummary`. Apache Kafka and earlier releases remove this file too, because they would not update it. */
export const SUMMARY_SUFFIX = '.summary.deleted';
/** See `LeaderEpochs.checksumName`. */
export const EPOCHS_SUFFIX = '.epochs.deleted';
/** See `LogJournal`. Apache Kafka and earlier releases remove this file too, so no replay follows their changes to the segment. */
const TAG_SUFFIX = '.journal.deleted';
/** See `LogDamage`. */
export const DAMAGED_SUFFIX = '.damaged';
/** Damaged bytes that a repair has replaced. */
export const ASIDE_SUFFIX = '.aside';
/** A segment that recovery has set aside, because it does not fit the earlier ones after a copy. */
export const LEFTOVER_SUFFIX = '.leftover';

/** The suffixes of the files of one segment. */
export const segmentSuffixes: readonly string[] = [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX];

export function offsetFileName(offset: number, suffix: string): string {
  return String(offset).padStart(20, '0') + suffix;
}

/** The offset in a name such as `00000000000000000042.log`, or -1 for other names. */
export function offsetOfFileName(name: string, suffix: string): number {
  if (name.length !== 20 + suffix.length || !name.endsWith(suffix)) return -1;
  const digits = name.slice(0, 20);
  const offset = Number(digits);
  return /^\d{20}$/.test(digits) && Number.isSafeInteger(offset) ? offset : -1;
}

export function tagName(baseOffset: number, tag: number): string {
  return offsetFileName(baseOffset, `.${tag.toString(16).padStart(12, '0')}${TAG_SUFFIX}`);
}

/** Returns null for other names. */
export function parseTagName(name: string): { baseOffset: number; tag: number } | null {
  const found = name.endsWith(TAG_SUFFIX) ? /^(\d{20})\.([0-9a-f]{12})$/.exec(name.slice(0, -TAG_SUFFIX.length)) : null;
  return found === null ? null : { baseOffset: Number(found[1]), tag: Number.parseInt(found[2]!, 16) };
}

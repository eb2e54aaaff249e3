/** The warnings about records that no handler gets. */
const NO_TIME =
  'skipped a record for which the timestampExtractor returned no valid time. Set deadLetterTopic or onFailedRecord to get such records';

export const NO_KEY =
  'skipped a record without a key, which the operator needs. Filter such records out, or set requireKeyAndTime to treat them as failed';

const BACKLOG =
  'a record is late after a repartition, which mixes partitions that can be as far apart in time as the backlog is long. Set a grace period that covers the longest backlog';

const OUT_OF_ORDER =
  'a record is late, because records with later timestamps came first. Raise the grace period, or the historyRetention of a versioned table';

export function timeWarning(timestamp: number): string {
  return Number.isNaN(timestamp) ? NO_TIME : 'skipped a record with a negative timestamp';
}

export function lateWarning(isRepartitioned: boolean): string {
  return `${isRepartitioned ? BACKLOG : OUT_OF_ORDER}. Results lack the record, which onLateRecord would get`;
}

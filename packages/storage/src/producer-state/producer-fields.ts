/**
 * The layout of a producer's row. A row has room for all retained batches, so every producer has the same size.
 * An int64 takes two fields: the high half, then the low one.
 */
import { RETAINED_BATCHES } from './producer-entry.js';

/** The fields of the hash table and its queues. */
export const PRODUCER_ID = 0;
export const NEXT_IN_BUCKET = 2;
export const QUEUE = 3;
export const OLDER = 4;
export const NEWER = 5;

/** What the log knows about the producer. */
export const EPOCH = 6;
export const COORDINATOR_EPOCH = 7;
export const LAST_TIMESTAMP = 8;
/** The first offset of the open transaction. */
export const TRANSACTION_OFFSET = 10;
/** The time of the last append. */
export const APPENDED_MS = 12;
export const BATCH_COUNT = 14;
/** The batches follow, oldest first. */
export const BATCHES = 15;

/** The fields of a batch, from `batchField` on. */
export const LAST_SEQUENCE = 0;
export const LAST_OFFSET = 1;
export const OFFSET_DELTA = 3;
export const TIMESTAMP = 4;
export const BATCH_FIELDS = 6;

export function batchField(index: number): number {
  return BATCHES + index * BATCH_FIELDS;
}

export const ROW_FIELDS: number = batchField(RETAINED_BATCHES);

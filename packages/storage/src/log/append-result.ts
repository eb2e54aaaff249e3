/** The options and the result of an append. */
import type { CheckedBatch } from './batch-checks.js';

export interface AppendOptions {
  leaderEpoch: number;
  /** 'client' runs all checks of Produce. The other origins may also append control batches. */
  origin: 'client' | 'coordinator' | 'replication' | 'raft';
  /** Milliseconds since the epoch. */
  now: number;
  /** Whether followers are about to fetch the batch. A small one then stays in memory for them. */
  isReplicated?: boolean;
  /** What `Log.checkAhead` returned for this batch. */
  checked?: CheckedBatch | undefined;
  /**
   * Runs when the batch is in the file and its bytes may change. It does not run if the append is refused or a duplicate, or if the batch is
   * removed before.
   */
  onStored?: (() => void) | undefined;
}

export interface RecordError {
  batchIndex: number;
  message: string | null;
}

export interface AppendResult {
  /** 0, or Kafka's error code if nothing was appended. */
  errorCode: number;
  errorMessage: string | null;
  /** The offset of this batch, or of the earlier one that it duplicates; -1 after an error. */
  baseOffset: number;
  lastOffset: number;
  /** -1 unless the topic uses LogAppendTime. */
  logAppendTimeMs: number;
  duplicate: boolean;
  /** The records that caused the error. */
  recordErrors: readonly RecordError[];
}

const noRecordErrors: readonly RecordError[] = [];

export function appended(baseOffset: number, lastOffset: number, logAppendTimeMs: number, duplicate: boolean): AppendResult {
  return { errorCode: 0, errorMessage: null, baseOffset, lastOffset, logAppendTimeMs, duplicate, recordErrors: noRecordErrors };
}

export function refused(errorCode: number, errorMessage: string, recordErrors: readonly RecordError[] = noRecordErrors): AppendResult {
  return { errorCode, errorMessage, baseOffset: -1, lastOffset: -1, logAppendTimeMs: -1, duplicate: false, recordErrors };
}

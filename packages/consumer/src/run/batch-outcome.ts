/**
 * Decides which records count as processed when `eachBatch` returns, for both APIs. A call that pauses can mean "I did nothing" or
 * "I did everything, slow down". The first reading can repeat a batch for ever and the second can lose it, so the program has to say which.
 */
import { partitionText, type TopicPartition } from '@millrace/network-client';

export interface BatchReturn {
  readonly api: 'millrace' | 'kafkajs';
  /** The option `eachBatchAutoResolve`; undefined if the program has left it out. */
  readonly autoResolve: boolean | undefined;
  /** `part`: the call has used `resolveOffset`, but not for its last record. */
  readonly resolved: 'nothing' | 'part' | 'all';
  /** The call itself has paused its partition. A pause from elsewhere says nothing about how far the call got. */
  readonly hasPaused: boolean;
  /** During the call, the program has itself committed an offset after the last record. */
  readonly isCommitted: boolean;
}

export type BatchOutcome = 'whole batch' | 'resolved records' | 'in doubt';

export function batchOutcome({ api, autoResolve, resolved, hasPaused, isCommitted }: BatchReturn): BatchOutcome {
  if (autoResolve === false) return 'resolved records';
  if (resolved === 'all' || isCommitted) return 'whole batch';
  if (hasPaused) return autoResolve === true && resolved === 'nothing' ? 'whole batch' : 'in doubt';
  // In kafkajs the option defaults to true, and its programs resolve a part only to commit it early.
  return resolved === 'part' && autoResolve === undefined && api === 'millrace' ? 'in doubt' : 'whole batch';
}

/** Ends the run. A retry would not help, because the handler would return in the same way. */
export function batchInDoubt(partition: TopicPartition, lastOffset: number, { autoResolve, resolved, hasPaused }: BatchReturn): TypeError {
  const deed = hasPaused ? 'paused its partition' : 'resolved a part of its batch';
  const isOptionEnough = autoResolve === undefined && !(hasPaused && resolved === 'part');
  return new TypeError(
    `run: eachBatch for ${partitionText(partition)} ${deed}, and returned without resolving its last offset, ${lastOffset}. ` +
      'The consumer cannot tell whether the unresolved records were processed, and has not counted them. ' +
      'If the handler can return early, call resolveOffset for each processed record, and pass eachBatchAutoResolve: false to run. ' +
      'If it always processes the whole batch, call resolveOffset with the last offset before it returns' +
      (isOptionEnough ? ', or pass eachBatchAutoResolve: true' : ''),
  );
}

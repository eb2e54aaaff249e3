/** An input topic that serves as a changelog still has the unreadable records that were skipped. They must not enter the store. */
import { isPassing, isSkippable, type FailedRecord, type FailurePolicy } from '../failures/failed-record.js';
import { originOfInput } from '../failures/failure-handling.js';
import { readInput, type RawRecord } from '../task/record-queues.js';
import type { SourceNode } from '../topology/topology.js';
import type { RecordFailures } from './record-failures.js';

export type SkipCheck = (raw: RawRecord, signal: AbortSignal) => Promise<boolean>;

/** The policy decides again, because the serde can have changed. Null if the application skips nothing. */
export function skipCheck(taskId: string, source: SourceNode, failures: RecordFailures, onSkipped: () => void): SkipCheck | null {
  const policy = failures.policy(onSkipped);
  if (policy === null) return null;
  return async (raw, signal) => {
    for (let attempts = 0; !signal.aborted; attempts++) {
      const { failure } = await readInput(source, raw);
      if (failure === null) return false;
      if (isPassing(failure.error)) {
        await failures.backOff(failure.error, attempts, signal);
        continue;
      }
      const failed: FailedRecord = { ...failure, processor: null, ...originOfInput(taskId, raw) };
      const response = responseTo(failed, attempts + 1, policy);
      if (response === 'continue') policy.onSkipped({ ...failed, isReplayable: false });
      if (response !== 'retry') return response === 'continue';
      await policy.backOff(failure.error, attempts, signal);
    }
    return false;
  };
}

/** 'fail' does not stop the restoration, because a later record can replace the row before anybody reads it. */
function responseTo(failed: FailedRecord, attempts: number, policy: FailurePolicy): ReturnType<FailurePolicy['decide']> {
  try {
    return isSkippable(failed.error) ? policy.decide({ ...failed, attempts, canRetry: true }) : 'fail';
  } catch {
    return 'fail';
  }
}

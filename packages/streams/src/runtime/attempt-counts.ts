/** Counts the attempts of a call across restarts of its task. A transaction that times out during a backoff causes such a restart. */
import type { FailedAttempt } from '../failures/failed-record.js';

/** With the start of their keys, these take about 1 MiB. */
const MAX_CALLS = 2_000;
const MAX_KEY_BYTES = 100;

interface Count {
  /** Stands for the run of the task in which the call has last failed. */
  readonly run: symbol;
  readonly inEarlierRuns: number;
  readonly total: number;
}

export class AttemptCounts {
  /** The call that has failed last comes last. */
  readonly #counts = new Map<string, Count>();

  /** The attempts that the call has made before this run of its task. */
  inEarlierRuns(run: symbol, failed: FailedAttempt): number {
    const count = this.#counts.size === 0 ? undefined : this.#counts.get(placeOf(failed));
    if (count === undefined) return 0;
    return count.run === run ? count.inEarlierRuns : count.total;
  }

  /** `failed` has the attempts of this run. */
  onRetry(run: symbol, failed: FailedAttempt): void {
    const place = placeOf(failed);
    const inEarlierRuns = this.inEarlierRuns(run, failed);
    this.#counts.delete(place);
    this.#counts.set(place, { run, inEarlierRuns, total: inEarlierRuns + failed.attempts });
    if (this.#counts.size > MAX_CALLS) this.#counts.delete(this.#counts.keys().next().value!);
  }
}

/** A row from a store has no offset, so its time and key tell it from others. */
function placeOf({ taskId, processor, topic, offset, timestamp, key }: FailedAttempt): string {
  const keyStart = Buffer.from(key?.subarray(0, MAX_KEY_BYTES) ?? []).toString('latin1');
  return [taskId, processor, topic, offset, timestamp, keyStart].join(' ');
}

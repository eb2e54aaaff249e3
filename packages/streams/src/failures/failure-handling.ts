/** Decides what happens after a call has failed: it is retried, its record is rolled back, only the call is skipped, or the task stops. */
import { ProgramError } from '../streams-error.js';
import { isTaskError, placeOf, type Cursor, type Frame } from '../task/frame.js';
import type { RawRecord } from '../task/record-queues.js';
import { errorOf, isSkippable, type FailedRecord, type FailurePolicy, type Origin, type Retry } from './failed-record.js';
import type { Rollback } from './rollback.js';

export interface Attempt {
  readonly processor: string | null;
  readonly phase: FailedRecord['phase'];
  /** Including the one that has failed. */
  readonly attempts: number;
  readonly canRetry: boolean;
}

/** 'retry': `wait` resolves when it is time. 'end': `act` skips the record or throws, and is called in the turn of the record. */
export type Verdict = { readonly kind: 'retry'; readonly wait: Promise<void> } | { readonly kind: 'end'; readonly act: () => void };

export interface FailureHandlingOptions {
  readonly taskId: string;
  readonly cursor: Cursor;
  readonly policy: FailurePolicy | null;
  readonly rollback: Rollback | null;
  readonly backOff: (...failure: Parameters<Retry>) => Promise<void>;
}

export class FailureHandling {
  readonly #options: FailureHandlingOptions;

  constructor(options: FailureHandlingOptions) {
    this.#options = options;
  }

  /** Asks the application about an error of the current record, or of `origin`. It never throws, so a promise's callback can call it. */
  decide(thrown: unknown, attempt: Attempt, origin: Origin | null = null): Verdict {
    const { policy, cursor, backOff } = this.#options;
    if (policy === null || isTaskError(thrown) || !isSkippable(thrown)) return this.#stop(placeOf(cursor.frame.record.metadata), thrown);
    const { processor, phase, attempts, canRetry } = attempt;
    const error = errorOf(thrown);
    const failed: FailedRecord = { phase, error, processor, ...(origin ?? this.originOf(cursor.frame)) };
    try {
      const response = policy.decide({ ...failed, attempts, canRetry });
      if (response === 'continue') return { kind: 'end', act: () => this.#skip(failed) };
      if (response !== 'retry') return this.#stop(placeOf(failed), error);
      if (canRetry) return { kind: 'retry', wait: backOff(error, attempts - 1) };
      const cause = 'part of its work is done, or it has buffers: true';
      const reason = `onFailedRecord returned 'retry', but ${processor} cannot be called again for this record, because ${cause}`;
      return this.#stop(placeOf(failed), new ProgramError(`${reason}: check canRetry. It failed with: ${error.message}`, { cause: error }));
    } catch (ofHandler) {
      return this.#stop(placeOf(failed), ofHandler);
    }
  }

  /** As `decide` and its action, for work that cannot be retried. @throws StreamsError */
  skip(thrown: unknown, { name, phase }: { readonly name: string; readonly phase: FailedRecord['phase'] }): void {
    const verdict = this.decide(thrown, { processor: name, phase, attempts: 1, canRetry: false });
    if (verdict.kind === 'end') verdict.act();
  }

  /** The record to which a failure in this frame is charged. */
  originOf({ record, taken }: Pick<Frame, 'record' | 'taken'>): Origin {
    const { metadata, timestamp, headers, stored } = record;
    const { topic = null, partition = -1, offset = -1 } = (stored === undefined || stored.isInput === true ? metadata : null) ?? {};
    const place = { taskId: this.#options.taskId, topic, partition, offset };
    if (stored !== undefined) return { ...place, timestamp: stored.timestamp, headers: stored.headers ?? [], ...stored.bytes() };
    const raw = rawInputOf({ record, taken });
    return { ...place, timestamp, headers: raw?.headers ?? headers, key: raw?.key ?? null, value: raw?.value ?? null };
  }

  #skip(failed: FailedRecord): void {
    const { rollback, policy } = this.#options;
    if (rollback === null) policy!.onSkipped({ ...failed, isReplayable: false });
    else rollback.fail(failed);
  }

  #stop(place: string, error: unknown): Verdict {
    const { policy, cursor } = this.#options;
    const act = (): never => {
      // In a task that skips nothing, a processor may catch the errors of the nodes after it.
      throw policy === null ? error : cursor.stop(place, error);
    };
    return { kind: 'end', act };
  }
}

export function originOfInput(taskId: string, { topic, partition, offset, key, value, timestamp, headers }: RawRecord): Origin {
  return { taskId, topic, partition, offset, key, value, timestamp, headers };
}

/** Null if the record of the frame was held back, and does not come from the input that is being processed. */
export function rawInputOf({ record: { metadata }, taken }: Pick<Frame, 'record' | 'taken'>): RawRecord | null {
  const raw = taken?.input.raw;
  return raw !== undefined && metadata?.offset === raw.offset && metadata.topic === raw.topic ? raw : null;
}

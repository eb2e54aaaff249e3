/** Records that cannot be processed, and what happens to them. */
import { isRetriableFailure } from '@millrace/network-client';
import type { RecordHeader } from '@millrace/protocol';
import { SerdeError } from '@millrace/serialization';
import type { RecordMetadata, StreamRecord } from '../processor.js';
import { unreadableChangelogOf } from '../state/stored-bytes.js';
import { ProgramError } from '../streams-error.js';
import type { Window } from '../windows.js';

export interface FailedRecord {
  /** Reading the record with the serdes of its source, a processor, or writing a result. */
  readonly phase: 'deserialization' | 'processing' | 'production';
  readonly error: Error;
  readonly taskId: string;
  /** Null if the record could not be read. */
  readonly processor: string | null;
  /** Where the record was read. Null for a row from a store, and for a result of a punctuator or of a processor that buffers. */
  readonly topic: string | null;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
  /** As they were read, or as their store has them. A result of a punctuator or of a processor that buffers is written as JSON. */
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
}

/** The record to which a failure is charged. */
export type Origin = Omit<FailedRecord, 'phase' | 'error' | 'processor'>;

export interface FailedAttempt extends FailedRecord {
  /** How often this call has failed on this instance, also before a restart of its task. */
  readonly attempts: number;
  /**
   * False if the call has written to a store or has forwarded a result, and for a processor with `buffers: true`. Then 'retry' stops the
   * application.
   */
  readonly canRetry: boolean;
}

export interface SkippedRecord extends FailedRecord {
  /** Whether it was rolled back whole, so that it can be written to its topic again. */
  readonly isReplayable: boolean;
}

/** 'continue' skips the record. 'fail' stops the application. */
export type FailedRecordResponse = 'continue' | 'fail';
export type FailedRecordHandler = (failed: FailedRecord) => FailedRecordResponse;
/** 'retry' repeats the call after a backoff. As a method, it can also be tested with a plain `FailedRecord`. */
export type FailedAttemptHandler = { handle(failed: FailedAttempt): FailedRecordResponse | 'retry' }['handle'];

/** What an application does about its failed records. */
export interface FailurePolicy {
  /** Whether input records are rolled back, because their dead letters can be replayed. */
  readonly rollsBack: boolean;
  readonly decide: FailedAttemptHandler;
  readonly onSkipped: (skipped: SkippedRecord) => void;
  /** Resolves when it is time for the next attempt, or after the abort. */
  readonly backOff: (error: Error, attempts: number, signal: AbortSignal) => Promise<void>;
}

/** A record that came after its window had closed. With overlapping windows, it can still be in others. */
export interface LateRecord extends StreamRecord {
  readonly window: Window;
  readonly taskId: string;
  /** The name of the aggregation, the join or the versioned table. */
  readonly processor: string;
  /** Where the record was read. Null if it comes from a punctuator. */
  readonly metadata: RecordMetadata | null;
  readonly streamTimeMs: number;
}

/** It may return a promise. */
export type LateRecordHandler = (late: LateRecord) => unknown;

/** Resolves when it is time for another attempt. Returns null if there is none. */
export type Retry = (error: Error, attempts: number) => Promise<void> | null;

/** A request to the cluster has failed while a record was processed. That says nothing about the record. */
export class ClusterFailure extends Error {
  constructor(cause: Error) {
    super(cause.message, { cause });
  }
}

export type RecordPart = 'key' | 'value' | 'time';

const remedies: Readonly<Record<RecordPart, string>> = {
  key: '. To skip such records, let the key selector return null, as in `order.city ?? null`, or filter them out',
  value: '',
  time: ': expected milliseconds since the epoch. Check the timestampExtractor, which can return -1 to skip a record',
};

export class IncompleteRecordError extends TypeError {
  override readonly name: string = 'IncompleteRecordError';

  constructor(node: string, missing: RecordPart, remedy: string = remedies[missing]) {
    super(`${node} needs a ${missing}, and the record has none${remedy}`);
  }
}

/** Anything can be thrown. */
export function errorOf(thrown: unknown): Error {
  const isError = typeof (thrown as Partial<Error> | null | undefined)?.message === 'string';
  return isError ? (thrown as Error) : new Error(String(thrown), { cause: thrown });
}

const networkCodes = /^(ECONN|EHOST|ENET|ENOTFOUND|EAI_AGAIN|EPIPE|ETIMEDOUT|UND_ERR)/;

/** An application's own serde can ask a service too. A failed connection is not caused by the record. */
export function serdeFailure(thrown: unknown, topic: string): Error {
  const error = errorOf(thrown);
  if (error instanceof SerdeError || error instanceof ClusterFailure || statusIn(error) !== 0) return error;
  return new SerdeError('REGISTRY', error.message, { topic }, error);
}

/** The HTTP status behind a failure of a registry or a key service. 0: no response. Null: no request has failed. */
function statusOf(error: unknown): number | null {
  if (!(error instanceof SerdeError) || error.isBadRecord) return null;
  return statusIn(error.cause) ?? (error.reason === 'REGISTRY' && error.retriable ? 0 : null);
}

function statusIn(error: unknown): number | null {
  type Cause = { readonly status?: unknown; readonly code?: unknown; readonly name?: unknown; readonly cause?: unknown } | null | undefined;
  for (let [cause, depth] = [error as Cause, 0]; cause !== undefined && cause !== null && depth < 8; depth++) {
    if (typeof cause.status === 'number') return cause.status;
    if (cause.name === 'TimeoutError' || (typeof cause.code === 'string' && networkCodes.test(cause.code))) return 0;
    cause = cause.cause as Cause;
  }
  return null;
}

/** Whether the cluster or a service behind a serde is away or overloaded, so that the same call can succeed later. */
export function isPassing(error: unknown): boolean {
  if (error instanceof ClusterFailure) return isRetriableFailure(error.cause);
  const status = statusOf(error);
  return status !== null && (status === 0 || status === 408 || status === 429 || status >= 500);
}

/** False for errors that any record would get. Skipping them would lose good records. */
export function isSkippable(error: unknown): boolean {
  if (unreadableChangelogOf(error) !== undefined) return false;
  if (error instanceof SerdeError) return error.isBadRecord;
  return !(error instanceof ProgramError || error instanceof ClusterFailure);
}

/** Records that cannot be processed, and what happens to them. */
import { isRetriableFailure } from '@millrace/network-client';
import type { RecordHeader } from '@millrace/protocol';
import { SerdeError } from '@millrace/serialization';
import type { RecordMetadata, StreamRecord } from '../processor.js';
import type { Window } from '../windows.js';

export interface FailedRecord {
  /** Reading the record with the serdes of its source, a processor, or writing a result. */
  readonly phase: 'deserialization' | 'processing' | 'production';
  readonly error: Error;
  readonly taskId: string;
  /** Null if the record could not be read. */
  readonly processor: string | null;
  /** Where the record was read. Null in a punctuator. */
  readonly topic: string | null;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly headers: readonly RecordHeader[];
  /** As they were read. Null for what was held back, such as changes in a cache, because they can come from several records. */
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
}

/** 'continue' skips the record. 'fail' stops the application. */
export type FailedRecordResponse = 'continue' | 'fail';
export type FailedRecordHandler = (failed: FailedRecord) => FailedRecordResponse;

/** A record that came after its window had closed. With overlapping windows, it can still be in others. */
export interface LateRecord extends StreamRecord {
  readonly window: Window;
  readonly taskId: string;
  /** The name of the aggregation. */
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

/** Anything can be thrown. */
export function errorOf(thrown: unknown): Error {
  const isError = typeof (thrown as Partial<Error> | null | undefined)?.message === 'string';
  return isError ? (thrown as Error) : new Error(String(thrown), { cause: thrown });
}

const networkCodes = /^(ECONN|EHOST|ENET|ENOTFOUND|EAI_AGAIN|EPIPE|ETIMEDOUT|UND_ERR)/;

/** The HTTP status behind a failure of a registry or a key service. 0: no response. Null: no request has failed. */
function statusOf(error: unknown): number | null {
  if (!(error instanceof SerdeError) || (error.reason !== 'REGISTRY' && error.reason !== 'RULE')) return null;
  type Cause = { readonly status?: unknown; readonly code?: unknown; readonly name?: unknown; readonly cause?: unknown } | null | undefined;
  for (let [cause, depth] = [error.cause as Cause, 0]; cause !== undefined && cause !== null && depth < 8; depth++) {
    if (typeof cause.status === 'number') return cause.status;
    if (cause.name === 'TimeoutError' || (typeof cause.code === 'string' && networkCodes.test(cause.code))) return 0;
    cause = cause.cause as Cause;
  }
  return error.reason === 'REGISTRY' && error.retriable ? 0 : null;
}

/** Whether the cluster or a service behind a serde is away or overloaded, so that the same call can succeed later. */
export function isPassing(error: unknown): boolean {
  if (error instanceof ClusterFailure) return isRetriableFailure(error.cause);
  const status = statusOf(error);
  return status !== null && (status === 0 || status === 408 || status === 429 || status >= 500);
}

/** Whether such a service refuses this application. That says nothing about the record either. */
export function isDenied(error: unknown): boolean {
  const status = statusOf(error);
  return error instanceof ClusterFailure || status === 401 || status === 403;
}

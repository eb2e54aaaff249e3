/** Turns the errors of our clients into those that programs for kafkajs expect. */
import { NetworkError } from '@millrace/platform';
import { ErrorCode, errorMessage, errorName, isRetriable, KafkaError } from '@millrace/protocol/internal';
import { KafkaJSConnectionError, KafkaJSNonRetriableError, KafkaJSProtocolError } from './errors.js';

/** Kafka has renamed these since kafkajs took its names. */
const olderNames: ReadonlyMap<number, string> = new Map([
  [ErrorCode.UNKNOWN_SERVER_ERROR, 'UNKNOWN'],
  [ErrorCode.NOT_LEADER_OR_FOLLOWER, 'NOT_LEADER_FOR_PARTITION'],
  [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, 'GROUP_LOAD_IN_PROGRESS'],
  [ErrorCode.COORDINATOR_NOT_AVAILABLE, 'GROUP_COORDINATOR_NOT_AVAILABLE'],
  [ErrorCode.NOT_COORDINATOR, 'NOT_COORDINATOR_FOR_GROUP'],
]);

/** Brokers send the second code in place of the first to the old versions of requests that kafkajs uses. */
const olderCodes: ReadonlyMap<number, number> = new Map([
  [ErrorCode.PRODUCER_FENCED, ErrorCode.INVALID_PRODUCER_EPOCH],
  [ErrorCode.UNKNOWN_TOPIC_ID, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
]);

const MAX_CAUSES = 16;

/** Errors of our clients for which a more exact error is known where they arise. */
const replacements = new WeakMap<object, Error>();

/** `translateError` returns `replacement` for this error, and for each error of our clients that it causes. */
export function translateAs<T extends Error>(error: T, replacement: Error): T {
  replacements.set(error, replacement);
  return error;
}

/** Returns errors of the application, and those that are translated already, as they are. */
export function translateError(error: unknown): Error {
  if (!(error instanceof KafkaError || error instanceof NetworkError)) return error as Error;
  for (const cause of causesOf(error)) if (replacements.has(cause)) return replacements.get(cause)!;
  return error instanceof KafkaError
    ? errorOfCode(error.code, error.message)
    : new KafkaJSConnectionError(error.message, { code: error.code });
}

/** The error, its cause, the cause of that, and so on. */
export function causesOf(error: unknown): Error[] {
  const causes: Error[] = [];
  for (let next = error; typeof next === 'object' && next !== null && causes.length < MAX_CAUSES; next = (next as Error).cause)
    causes.push(next as Error);
  return causes;
}

/** `detail` is the broker's own message. */
export function protocolError(code: number, what: string, detail?: string | null): KafkaJSProtocolError {
  return errorOfCode(code, `${what}: ${detail || errorMessage(code)}`);
}

export function throwIfRefused(code: number, what: string, detail?: string | null): void {
  if (code !== ErrorCode.NONE) throw protocolError(code, what, detail);
}

/** Returns the results of an admin call. @throws the error of the first item that has one */
export function allDone<T extends { readonly error: Error | null }>(results: readonly T[]): readonly T[] {
  for (const { error } of results) if (error !== null) throw translateError(error);
  return results;
}

/** The form in which a retry loop reports an error that it does not retry. */
export function notRetried(error: Error): KafkaJSNonRetriableError {
  return new KafkaJSNonRetriableError(error, { cause: (error?.cause as Error | undefined) ?? error });
}

function errorOfCode(given: number, message: string): KafkaJSProtocolError {
  const code = olderCodes.get(given) ?? given;
  const type = olderNames.get(code) ?? errorName(code);
  return new KafkaJSProtocolError(Object.assign(new Error(message), { type, code, retriable: isRetriable(code) }));
}

/** Which failures are worth a retry. */
import { NetworkError, TLS_FAILED } from '@millrace/platform';
import { isRetriable, KafkaError } from '@millrace/protocol';

/** True for a broken or refused connection, unless TLS refused it, and for the errors that Kafka calls retriable. */
export function isRetriableFailure(error: unknown): boolean {
  if (error instanceof NetworkError) return error.code !== 'ECONNABORTED' && error.code !== TLS_FAILED;
  return error instanceof KafkaError && isRetriable(error.code);
}

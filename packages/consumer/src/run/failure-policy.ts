/** What the error of a handler says about its record, for `run` of consumers and of share consumers. */
import { KafkaError } from '@millrace/protocol';
import { isTooLarge } from '../send-what-fits.js';

/**
 * - `retry`: the record may be fine, and gets another attempt after a backoff.
 * - `bad record`: no attempt can succeed.
 * - `fatal`: the handler's producer has ended, so every record would fail. The run ends, and the record stays unprocessed.
 */
export type Verdict = 'retry' | 'bad record' | 'fatal';

interface DeclaredError {
  readonly name?: unknown;
  readonly retriable?: unknown;
  readonly isFatal?: unknown;
  readonly isBadRecord?: unknown;
}

/** Do not call it while the run stops or after the partition is lost: the error may then come from the shutdown itself. */
export function verdictOn(error: unknown): Verdict {
  const { name, retriable, isFatal, isBadRecord } = Object(error) as DeclaredError;
  if (retriable !== false) return 'retry';
  if (error instanceof KafkaError && isFatal === true) return 'fatal';
  // In the errors of a Kafka client, `retriable` is about the request: a missing permission or a closed producer fails good records too.
  if (error instanceof KafkaError || isOfKafkajs(name)) return isTooLarge(error) ? 'bad record' : 'retry';
  // A SerdeError knows whether the record or the schema is at fault.
  return isBadRecord === false ? 'retry' : 'bad record';
}

/** Applications throw `KafkaJSNonRetriableError` themselves, to mark a record. */
function isOfKafkajs(name: unknown): boolean {
  return typeof name === 'string' && name.startsWith('KafkaJS') && name !== 'KafkaJSNonRetriableError';
}

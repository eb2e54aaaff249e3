/** Records that could not be processed, as they are written to a retry topic or a dead-letter topic. */
import { isError } from '@millrace/platform';
import type { RecordHeader } from '@millrace/protocol';
import type { ConsumerRecord } from '../consumer-record.js';
import { textOf, type Letter } from '../send-what-fits.js';

/** A record for `producer.send`: key, value and headers of the original, followed by headers that say what happened. */
export interface DeadLetterRecord {
  readonly topic: string;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: RecordHeader[];
  readonly timestamp: number;
}

export interface DeadLetterOptions {
  readonly topic: string;
  /** A `Producer`, or a function that writes the record. The original is committed when the promise resolves. */
  readonly producer: { send(record: DeadLetterRecord): Promise<unknown> } | ((record: DeadLetterRecord) => Promise<unknown>);
}

/** A topic in which failed records wait for their next attempt. */
export interface RetryTopic {
  readonly topic: string;
  /** A record is processed again no earlier than this many milliseconds after its failure. */
  readonly delayMs: number;
}

/** Where a record was read first. */
export interface RecordOrigin {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Milliseconds since the epoch. */
  readonly timestamp: number;
}

/** What happened to a record before it was read from its topic. */
export interface RecordHistory {
  readonly origin: RecordOrigin;
  /** That of the origin, with all its digits. */
  readonly timestamp: bigint;
  /** The number of calls that have failed. */
  readonly attempts: number;
  /** The headers that the record had at its origin. */
  readonly headers: readonly RecordHeader[];
}

/** The names follow those of Kafka Connect (`__connect.errors.topic`) and Kafka Streams. */
export const HEADER_PREFIX = '__consumer.errors.';
const decoder = new TextDecoder();

/** The history of a record in a retry topic. A record that another program wrote there, without the headers, is its own origin. */
export function historyOf(record: ConsumerRecord): RecordHistory {
  const { headers } = record;
  const text = (name: string): string => decoder.decode(headers.findLast(({ key }) => key === HEADER_PREFIX + name)?.value ?? undefined);
  const number = (name: string, form = /^-?\d{1,15}$/): number => (form.test(text(name)) ? Number(text(name)) : Number.NaN);
  // Some producers write microseconds or nanoseconds.
  const timestamp = number('timestamp', /^-?\d{1,19}$/);
  const origin = { topic: text('topic'), partition: number('partition'), offset: number('offset'), timestamp };
  const attempts = number('attempts');
  const own = headers.filter(({ key }) => !key.startsWith(HEADER_PREFIX));
  const isComplete = origin.topic !== '' && !Number.isNaN(origin.partition + origin.offset + origin.timestamp + attempts);
  // A record that was too large for the other headers has kept this one.
  const hasOnlyAttempts = origin.topic === '' && attempts > 0;
  return isComplete
    ? { origin, timestamp: BigInt(text('timestamp')), attempts, headers: own }
    : { origin: record, timestamp: record.exactTimestamp, attempts: hasOnlyAttempts ? attempts : 0, headers: own };
}

/** The texts of the headers that say what happened. */
export function failureContext(
  { origin, timestamp, attempts }: RecordHistory,
  groupId: string | null,
  error: unknown,
): Pick<Letter, 'origin' | 'reason'> {
  const { topic, partition, offset } = origin;
  return {
    origin: { topic, partition, offset, timestamp: String(timestamp), attempts },
    reason: {
      ...(groupId === null ? {} : { group: groupId }),
      exception: isError(error) ? error.name : typeof error,
      message: errorText(error),
      ...(isError(error) && error.stack !== undefined ? { stacktrace: error.stack } : {}),
    },
  };
}

export function errorText(error: unknown): string {
  return textOf(isError(error) ? error.message : error);
}

/** Records that could not be processed, as they are written to a retry topic or a dead-letter topic. */
import { valueText } from '@millrace/config/options';
import { isError, type LogFields, type Logger, type Platform } from '@millrace/platform';
import { warn } from '@millrace/platform/warnings';
import type { RecordHeader } from '@millrace/protocol';
import { withoutFailureHeaders } from '@millrace/protocol/internal';
import { DAY_MS } from '@millrace/text/time-units';
import type { ConsumerRecord } from '../consumer-record.js';
import type { FailureMetrics } from '../consumer-metrics.js';
import type { ProcessSpans } from '../process-spans.js';
import { sendWhatFits, textOf, type Letter, type LetterParts } from '../send-what-fits.js';

/** A record for `producer.send`: key, value and headers of the original, followed by headers that say what happened. */
export interface DeadLetterRecord {
  readonly topic: string;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: RecordHeader[];
  readonly timestamp: number;
}

export interface DeadLetterOptions {
  /** The topic that gets a record after its last retry. */
  readonly topic: string;
  /** A `Producer`, or a function that writes the record. The original counts as processed when the promise resolves. */
  readonly producer: { send(record: DeadLetterRecord): Promise<unknown> } | ((record: DeadLetterRecord) => Promise<unknown>);
}

/** A topic in which failed records wait for their next attempt. */
export interface RetryTopic {
  /** The topic in which the records wait. */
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

/** A copy, because a logger would print the whole record, and a spread would lack its getters. */
export function originOf({ topic, partition, offset, timestamp }: ConsumerRecord): RecordOrigin {
  return { topic, partition, offset, timestamp };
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

export interface FailedRecord {
  readonly record: ConsumerRecord;
  readonly error: unknown;
  readonly failures: number;
  /** Only a record of a retry topic has one. */
  readonly history?: RecordHistory | undefined;
}

/** Where a failed record goes, and how. */
export interface FailureRoute {
  readonly platform: Platform;
  readonly spans: ProcessSpans;
  readonly failureMetrics: FailureMetrics;
  readonly groupId: string | null;
  readonly deadLetter: DeadLetterOptions | undefined;
  readonly retry?: RetryTopic | undefined;
  write(copy: DeadLetterRecord): Promise<unknown>;
}

/** The part of a `Producer` that creates topics. The consumer does not depend on that package. */
interface FailureTopics {
  createAhead(topic: string, configs: Readonly<Record<string, string>>, signal: AbortSignal): Promise<string | null>;
  createBeforeWrite(topic: string, configs: Readonly<Record<string, string>>): Promise<void>;
}

/** A dead letter outlives its original, so no default of the cluster may delete it. */
export const deadLetterConfigs: Readonly<Record<string, string>> = {
  'cleanup.policy': 'delete',
  'retention.ms': '-1',
  'retention.bytes': '-1',
};
/** Kafka's default. A retry topic with a delay of days needs this much after the delay, or its records could expire while they wait. */
const USUAL_RETENTION_MS = 7 * DAY_MS;
/** The names follow those of Kafka Connect (`__connect.errors.topic`) and Kafka Streams. */
const HEADER_PREFIX = '__consumer.errors.';
const BROKER_HEADER_PREFIX = '__dlq.errors.';
const decoder = new TextDecoder();
/** The topic that was last checked for each consumer, so that a program with many short runs does not connect again for each. */
const checkedTopics = new WeakMap<object, string>();

/** @throws TypeError */
export function checkDeadLetter(deadLetter: DeadLetterOptions): void {
  if (typeof deadLetter !== 'object' || deadLetter === null || typeof deadLetter.topic !== 'string' || deadLetter.topic === '')
    throw new TypeError('run: deadLetter: expected { topic, producer }');
  if (typeof deadLetter.producer !== 'function' && typeof deadLetter.producer?.send !== 'function')
    throw new TypeError(`run: deadLetter.producer: expected a Producer or a function, got ${valueText(deadLetter.producer)}`);
}

/** Creates a missing topic in the background, and warns if the cluster refuses. Returns a function that ends the attempt. */
export function prepareDeadLetterTopic(consumer: object, deadLetter: DeadLetterOptions | undefined, logger: Logger): () => void {
  const topics = deadLetter === undefined ? undefined : failureTopicsOf(deadLetter);
  if (deadLetter === undefined || topics === undefined || checkedTopics.get(consumer) === deadLetter.topic) return () => {};
  const { topic } = deadLetter;
  const abort = new AbortController();
  const onResult = (refusal: string | null): void => {
    checkedTopics.set(consumer, topic);
    if (refusal === null) return;
    const message =
      'the dead-letter topic is missing, and the cluster refuses to create it. The first dead letter may end the run. Create the topic with retention.ms=-1';
    warn(logger, 'MLR_DEAD_LETTER_MISSING', message, { fields: { topic, error: refusal } });
  };
  // After a failure, the first dead letter makes another attempt.
  topics.createAhead(topic, deadLetterConfigs, abort.signal).then(onResult, () => {});
  return () => abort.abort();
}

/** Only a `Producer` shows which cluster gets the dead letters. A mock of one has its methods too, and they return nothing. */
function failureTopicsOf({ producer }: DeadLetterOptions): FailureTopics | undefined {
  return (producer as { failureTopics?(): FailureTopics | undefined }).failureTopics?.();
}

/** Writes the record to the retry topic, or else to the dead-letter topic. @throws the record's error if it has nowhere to go, or that of the write */
export async function moveFailedRecord(route: FailureRoute, failed: FailedRecord): Promise<void> {
  const { deadLetter, retry } = route;
  const { logger, clock } = route.platform;
  const { record, error, failures } = failed;
  const fields = failureFields(record, error, failures);
  // A dead letter that is written to its own topic would come back without end.
  if (deadLetter === undefined || deadLetter.topic === record.topic) {
    logger.error('a record could not be processed', fields);
    throw error;
  }
  const history = failed.history ?? { origin: record, timestamp: record.exactTimestamp, attempts: 0, headers: record.headers };
  const context = failureContext({ ...history, attempts: history.attempts + failures }, route.groupId, error);
  // A record that a program has copied from a dead-letter topic still has the headers of its earlier failure.
  const headers = withoutFailureHeaders(history.headers, [HEADER_PREFIX, BROKER_HEADER_PREFIX], history.origin.topic);
  const letter = { key: record.key, value: record.value, headers, prefix: HEADER_PREFIX, ...context };
  const sendTo = (topic: string) => (parts: LetterParts) => {
    // The delay of a retry and the retention count from now. With the time of its original, an old record would be deleted at once.
    const copy = { topic, ...parts, timestamp: clock.now() };
    return route.spans.resume(record, () => route.write(copy));
  };
  if (retry !== undefined) {
    const where = { ...fields, retryTopic: retry.topic };
    logger.warn('processing a record failed, writing it to a retry topic', where);
    if (retry.delayMs > DAY_MS) {
      const retentionMs = Math.min(Math.ceil(retry.delayMs) + USUAL_RETENTION_MS, Number.MAX_SAFE_INTEGER);
      await failureTopicsOf(deadLetter)?.createBeforeWrite(retry.topic, { ...deadLetterConfigs, 'retention.ms': String(retentionMs) });
    }
    // A retry needs the whole record.
    const omitted = await sendWhatFits({ ...letter, essential: { attempts: context.origin['attempts'] } }, sendTo(retry.topic), true);
    if (omitted !== null) route.failureMetrics.retries++;
    if (omitted === '') return;
    if (omitted !== null) return logger.warn('a record was too large for its retry topic, and lacks headers', { ...where, omitted });
  }
  const where = { ...fields, deadLetterTopic: deadLetter.topic };
  logger.error('a record could not be processed, writing it to the dead-letter topic', where);
  await failureTopicsOf(deadLetter)?.createBeforeWrite(deadLetter.topic, deadLetterConfigs);
  const omitted = await sendWhatFits(letter, sendTo(deadLetter.topic));
  route.failureMetrics.deadLetters++;
  if (omitted !== '') logger.error('a dead letter was too large, and is written in part', { ...where, omitted });
}

export function sendLetter({ producer }: DeadLetterOptions, copy: DeadLetterRecord): Promise<unknown> {
  return typeof producer === 'function' ? producer(copy) : producer.send(copy);
}

export function failureFields({ topic, partition, offset }: ConsumerRecord, error: unknown, failures: number): LogFields {
  return { topic, partition, offset, failures, error: errorText(error) };
}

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
    : { origin: originOf(record), timestamp: record.exactTimestamp, attempts: hasOnlyAttempts ? attempts : 0, headers: own };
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

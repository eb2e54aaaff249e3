/** Decides about records that cannot be read, processed or written, and keeps the skipped ones in the dead-letter topic. */
import { ErrorCode } from '@millrace/consumer';
import type { LogFields, Platform } from '@millrace/platform';
import { backoffMs, sleep } from '@millrace/platform/waiting';
import { WarningLimit } from '@millrace/platform/warnings';
import { BATCH_HEADER_BYTES, encodeRecordSize, type RecordHeader } from '@millrace/protocol/internal';
import { immediate } from '../promises.js';
import { ProgramError } from '../streams-error.js';
import {
  IncompleteRecordError,
  isPassing,
  type FailedAttemptHandler,
  type FailurePolicy,
  type SkippedRecord,
} from '../failures/failed-record.js';
import type { OutputRecord, RecordCollector } from '../task/stream-task.js';
import { AttemptCounts } from './attempt-counts.js';
import type { StreamsSettings } from './streams-options.js';

/** Errors that a record always gets. */
export const recordCodes: ReadonlySet<number> = new Set([
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
]);

const HEADER_PREFIX = '__streams.errors.';
/** A message can contain the whole record. */
const MAX_ERROR_CHARACTERS = 4_000;
const SHORT_ERROR_CHARACTERS = 200;
const FIRST_BACKOFF_MS = 250;
const MAX_BACKOFF_MS = 5_000;

/** A dead letter has the bytes of its record, so one that cannot be read from its own topic would come back for ever. */
function refusingLoops(decide: FailedAttemptHandler, deadLetterTopic: string | null): FailedAttemptHandler {
  if (deadLetterTopic === null) return decide;
  return (failed) => {
    const response = decide(failed);
    if (response !== 'continue' || failed.phase !== 'deserialization' || failed.topic !== deadLetterTopic) return response;
    throw new ProgramError(
      `a record of the deadLetterTopic ${deadLetterTopic} cannot be read, and its dead letter would come back for ever. Choose a deadLetterTopic that is no input, or read it with bytes(). It failed with: ${failed.error.message}`,
      { cause: failed.error },
    );
  };
}

export class RecordFailures {
  readonly #settings: StreamsSettings;
  readonly #platform: Platform;
  readonly #send: RecordCollector['send'];
  readonly #attempts = new AttemptCounts();
  readonly #waitWarnings: WarningLimit;

  constructor(settings: StreamsSettings, platform: Platform, send: RecordCollector['send']) {
    this.#settings = settings;
    this.#platform = platform;
    this.#send = send;
    this.#waitWarnings = new WarningLimit(platform.clock, MAX_BACKOFF_MS);
  }

  /** For one run of a task. Null if the first failure ends the application. */
  policy(onSkipped: () => void): FailurePolicy | null {
    const { onFailedRecord, deadLetterTopic } = this.#settings;
    if (onFailedRecord === null && deadLetterTopic === null) return null;
    return {
      rollsBack: deadLetterTopic !== null,
      decide: this.#countingAttempts(refusingLoops(decisionOf(onFailedRecord), deadLetterTopic)),
      backOff: (_error, attempts, signal) => this.#sleep(attempts, signal),
      onSkipped: (skipped) => {
        const { phase, taskId, processor, topic, partition, offset, error } = skipped;
        const fields = { phase, taskId, processor, topic, partition, offset, error: error.message };
        this.#platform.logger.warn('skipped a record that cannot be processed', fields);
        if (deadLetterTopic !== null && !wouldLoop(skipped, deadLetterTopic)) this.#sendDeadLetter(deadLetterTopic, skipped);
        onSkipped();
      },
    };
  }

  /** Waits before a serde is tried again, or until the abort. */
  backOff(error: Error, attempts: number, signal: AbortSignal): Promise<void> {
    this.#warnOfWait('a registry or a broker has failed', { error: error.message });
    return this.#sleep(attempts, signal);
  }

  /** Repeats `work` after passing failures, until the abort. */
  async retrying(work: () => Promise<void>, signal: AbortSignal): Promise<void> {
    for (let attempts = 0; !signal.aborted; attempts++) {
      try {
        return await work();
      } catch (error) {
        if (!isPassing(error)) throw error;
        await this.backOff(error as Error, attempts, signal);
      }
    }
  }

  #countingAttempts(decide: FailedAttemptHandler): FailedAttemptHandler {
    const run = Symbol('run of a task');
    return (failed) => {
      const attempts = this.#attempts.inEarlierRuns(run, failed) + failed.attempts;
      const response = decide({ ...failed, attempts });
      if (response !== 'retry' || !failed.canRetry) return response;
      this.#attempts.onRetry(run, failed);
      const { taskId, processor, topic, partition, offset, error } = failed;
      this.#warnOfWait("onFailedRecord has returned 'retry'", {
        taskId,
        processor,
        topic,
        partition,
        offset,
        attempts,
        error: error.message,
      });
      return response;
    };
  }

  #warnOfWait(cause: string, fields: LogFields): void {
    if (this.#waitWarnings.allows()) this.#platform.logger.warn(`a record waits, because ${cause}`, fields);
  }

  #sleep(attempts: number, signal: AbortSignal): Promise<void> {
    return sleep(this.#platform.timers, backoffMs(attempts + 1, FIRST_BACKOFF_MS, MAX_BACKOFF_MS), { signal });
  }

  /** A dead letter that is too large goes without its content. Its headers still say where the record is. */
  #sendDeadLetter(topic: string, failed: SkippedRecord): void {
    // With the time of an old record, retention would delete it at once.
    const place = { topic, partition: undefined, timestamp: this.#platform.clock.now() };
    const { key } = failed;
    const whole: OutputRecord = { ...place, ...deadLetterOf(failed) };
    const sendShort = (): boolean => {
      const headers = [...errorHeaders({ ...failed, isReplayable: false }, SHORT_ERROR_CHARACTERS), header('omitted', 'true')];
      this.#send({ ...place, key: key !== null && key.length <= SHORT_ERROR_CHARACTERS ? key : null, value: null, headers });
      return true;
    };
    if (recordBytes(whole) > this.#settings.maxRecordBytes) sendShort();
    else this.#send(whole, sendShort);
  }
}

/** An incomplete record that was read from the dead-letter topic is kept there already, and would come back for ever. */
export function wouldLoop({ error, topic }: SkippedRecord, deadLetterTopic: string): boolean {
  return topic === deadLetterTopic && error instanceof IncompleteRecordError;
}

export function decisionOf(handler: FailedAttemptHandler | null | undefined): FailedAttemptHandler {
  return (failed) => immediate('onFailedRecord', handler?.(failed)) ?? 'continue';
}

export function deadLetterOf(failed: SkippedRecord): Pick<OutputRecord, 'key' | 'value' | 'headers'> {
  // A replayed record can fail again, and the headers of its last dead letter would contradict the new ones.
  const headers = failed.headers.filter(({ key }) => !key.startsWith(HEADER_PREFIX));
  return { key: failed.key, value: failed.value, headers: [...headers, ...errorHeaders(failed, MAX_ERROR_CHARACTERS)] };
}

/** The size of a batch with only this record. */
export function recordBytes({ key, value, headers }: OutputRecord): number {
  return BATCH_HEADER_BYTES + encodeRecordSize(key, value, headers);
}

/** Those of Kafka Streams (KIP-1034), the time of the record, and whether it can be replayed. */
function errorHeaders({ error, topic, partition, offset, timestamp, isReplayable }: SkippedRecord, maxCharacters: number): RecordHeader[] {
  const texts = { exception: error.name, message: error.message, stacktrace: error.stack ?? '' };
  return [
    ...Object.entries(texts).map(([name, text]) => header(name, String(text).slice(0, maxCharacters))),
    ...Object.entries({ topic: topic ?? '', partition, offset, timestamp, replayable: isReplayable }).map(([name, part]) =>
      header(name, String(part)),
    ),
  ];
}

function header(name: string, text: string): RecordHeader {
  return { key: HEADER_PREFIX + name, value: Buffer.from(text) };
}

/** Decides about records that cannot be read, processed or written, and keeps the skipped ones in the dead-letter topic. */
import { ErrorCode } from '@millrace/consumer';
import type { Platform } from '@millrace/platform';
import { backoffMs, sleep } from '@millrace/platform/internal/waiting';
import { BATCH_HEADER_BYTES, encodeRecordSize, type RecordHeader } from '@millrace/protocol';
import { immediate } from '../promises.js';
import { isPassing, type FailedRecord, type FailedRecordHandler } from '../task/failed-record.js';
import type { OutputRecord, RecordCollector } from '../task/stream-task.js';
import type { StreamsSettings } from './streams-options.js';

/** Errors that a record always gets. */
export const recordCodes: ReadonlySet<number> = new Set([
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
]);

/** A message can contain the whole record. */
const MAX_ERROR_CHARACTERS = 4_000;
const SHORT_ERROR_CHARACTERS = 200;
const FIRST_BACKOFF_MS = 250;
const MAX_BACKOFF_MS = 5_000;

export class RecordFailures {
  /** Whether a record can be skipped. Otherwise the first failure ends the application. */
  readonly canSkip: boolean;
  readonly #settings: StreamsSettings;
  readonly #platform: Platform;
  readonly #send: RecordCollector['send'];
  #warnedAtMs = -Infinity;

  constructor(settings: StreamsSettings, platform: Platform, send: RecordCollector['send']) {
    this.canSkip = settings.onFailedRecord !== null || settings.deadLetterTopic !== null;
    this.#settings = settings;
    this.#platform = platform;
    this.#send = send;
  }

  isSkipped(failed: FailedRecord): boolean {
    const { onFailedRecord, deadLetterTopic } = this.#settings;
    if (!this.canSkip || !continuesAfter(failed, onFailedRecord)) return false;
    const { phase, taskId, processor, topic, partition, offset, error } = failed;
    const fields = { phase, taskId, processor, topic, partition, offset, error: error.message };
    this.#platform.logger.warn('skipped a record that cannot be processed', fields);
    if (deadLetterTopic !== null) this.#sendDeadLetter(deadLetterTopic, failed);
    return true;
  }

  /** Waits before a serde tries again, or until the abort. */
  backOff(error: Error, attempts: number, signal: AbortSignal): Promise<void> {
    const { clock, logger, timers } = this.#platform;
    if (clock.monotonic() - this.#warnedAtMs >= MAX_BACKOFF_MS) {
      this.#warnedAtMs = clock.monotonic();
      logger.warn('a record waits, because a registry or a broker has failed', { error: error.message });
    }
    return sleep(timers, backoffMs(attempts + 1, FIRST_BACKOFF_MS, MAX_BACKOFF_MS), { signal });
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

  /** A dead letter that is too large goes without its content. Its headers still say where the record is. */
  #sendDeadLetter(topic: string, failed: FailedRecord): void {
    // With the time of an old record, retention would delete it at once.
    const place = { topic, partition: undefined, timestamp: this.#platform.clock.now() };
    const { key } = failed;
    const whole: OutputRecord = { ...place, ...deadLetterOf(failed) };
    const sendShort = (): boolean => {
      const headers = [...errorHeaders(failed, SHORT_ERROR_CHARACTERS), header('omitted', 'true')];
      this.#send({ ...place, key: key !== null && key.length <= SHORT_ERROR_CHARACTERS ? key : null, value: null, headers });
      return true;
    };
    if (recordBytes(whole) > this.#settings.maxRecordBytes) sendShort();
    else this.#send(whole, sendShort);
  }
}

export function continuesAfter(failed: FailedRecord, handler: FailedRecordHandler | null | undefined): boolean {
  return (immediate('onFailedRecord', handler?.(failed)) ?? 'continue') === 'continue';
}

export function deadLetterOf(failed: FailedRecord): Pick<OutputRecord, 'key' | 'value' | 'headers'> {
  return { key: failed.key, value: failed.value, headers: [...failed.headers, ...errorHeaders(failed, MAX_ERROR_CHARACTERS)] };
}

/** The size of a batch with only this record. */
export function recordBytes({ key, value, headers }: OutputRecord): number {
  return BATCH_HEADER_BYTES + encodeRecordSize(key, value, headers);
}

/** Those of Kafka Streams (KIP-1034), and the time of the record. */
function errorHeaders({ error, topic, partition, offset, timestamp }: FailedRecord, maxCharacters: number): RecordHeader[] {
  const texts = { exception: error.name, message: error.message, stacktrace: error.stack ?? '' };
  return [
    ...Object.entries(texts).map(([name, text]) => header(name, String(text).slice(0, maxCharacters))),
    ...Object.entries({ topic: topic ?? '', partition, offset, timestamp }).map(([name, part]) => header(name, String(part))),
  ];
}

function header(name: string, text: string): RecordHeader {
  return { key: `__streams.errors.${name}`, value: Buffer.from(text) };
}

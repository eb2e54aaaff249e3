/** Decides about records that cannot be read, processed or written, and keeps the skipped ones in the dead-letter topic. */
import { ErrorCode, KafkaError, NetworkError, type ConsumerRecord } from '@millrace/consumer';
import type { Logger } from '@millrace/platform';
import type { FailedRecords } from '@millrace/producer';
import { StreamsError } from '../streams-error.js';
import { deadLetterRecord, type FailedRecord } from '../task/failed-record.js';
import type { OutputRecord } from '../task/stream-task.js';
import type { StreamsSettings } from './streams-options.js';

/** Errors that a record always gets. */
export const recordCodes: ReadonlySet<number> = new Set([
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
]);

export class RecordFailures {
  /** Whether a record can be skipped. Otherwise the first failure ends the application. */
  readonly canSkip: boolean;
  readonly #settings: StreamsSettings;
  readonly #logger: Logger;
  readonly #send: (record: OutputRecord) => void;

  constructor(settings: StreamsSettings, logger: Logger, send: (record: OutputRecord) => void) {
    this.canSkip = settings.onFailedRecord !== null || settings.deadLetterTopic !== null;
    this.#settings = settings;
    this.#logger = logger;
    this.#send = send;
  }

  isSkipped(failed: FailedRecord): boolean {
    const { onFailedRecord, deadLetterTopic } = this.#settings;
    if (!this.canSkip || (onFailedRecord?.(failed) ?? 'continue') !== 'continue') return false;
    const { phase, taskId, processor, topic, partition, offset, error } = failed;
    const fields = { phase, taskId, processor, topic, partition, offset, error: error.message };
    this.#logger.warn('skipped a record that cannot be processed', fields);
    if (deadLetterTopic !== null) this.#send(deadLetterRecord(deadLetterTopic, failed));
    return true;
  }

  /** @throws StreamsError if the record is not skipped */
  skipUnreadable(taskId: string, record: ConsumerRecord, error: Error): void {
    const { topic, partition, offset, timestamp, headers, key, value } = record;
    const place = { taskId, processor: null, topic, partition, offset, timestamp };
    if (this.isSkipped({ phase: 'deserialization', error, ...place, headers, key, value })) return;
    throw new StreamsError(`task ${taskId}, topic ${topic}, partition ${partition}, offset ${offset}: ${error.message}`, { cause: error });
  }

  /** Without a transaction, results can be skipped that no broker accepts. Without a record of a changelog, the state would be wrong. */
  areUnwrittenSkipped(error: Error, { topic, partition, records }: FailedRecords): boolean {
    const isOfRecord = error instanceof KafkaError ? recordCodes.has(error.code) : !(error instanceof NetworkError);
    if (!isOfRecord || topic.endsWith('-changelog') || topic === this.#settings.deadLetterTopic) return false;
    const place = { taskId: '', processor: null, topic, partition: partition ?? -1, offset: -1, headers: [] };
    return records.every(({ key = null, value, timestamp = -1 }) => {
      // The sinks have serialized already.
      const bytes = { key: key as Uint8Array | null, value: value as Uint8Array | null };
      return this.isSkipped({ phase: 'production', error, ...place, timestamp, ...bytes });
    });
  }
}

/** Reads and writes the topic on a Kafka cluster. */
import { Admin } from '@millrace/admin';
import { Consumer, type ConsumerRecord } from '@millrace/consumer';
import { followTopic } from '@millrace/consumer/internal';
import type { ClientOptions } from '@millrace/network-client';
import { NetworkError, type Platform } from '@millrace/platform';
import { Producer, type RecordMetadata } from '@millrace/producer';
import { ErrorCode, KafkaError } from '@millrace/protocol/internal';
import { WRITER_HEADER } from '../core/leader-claims.js';
import type { EncodedRecord, LogEntry } from '../records/log-entry.js';
import { LogTimeoutError, RecordTooLargeError, type LogReader, type SchemaLog, type WrittenRecord } from './schema-log.js';

export interface KafkaSchemaLogOptions {
  readonly client: ClientOptions & { readonly platform: Platform };
  readonly topic: string;
  /** `kafkastore.max.request.size` */
  readonly maxRequestSize: number;
}

const DEFAULT_BUFFER_MEMORY = 33_554_432;
const CLOSE_TIMEOUT_MS = 1_000;
const RECORDS_OF_A_POLL = 5_000;

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });

export class KafkaSchemaLog implements SchemaLog {
  readonly #options: KafkaSchemaLogOptions;
  readonly #admin: Admin;
  readonly #consumer: Consumer;
  #producer: Producer | null = null;
  #stopReading: (() => Promise<void>) | null = null;

  constructor(options: KafkaSchemaLogOptions) {
    this.#options = options;
    this.#admin = new Admin(options.client);
    this.#consumer = new Consumer({
      ...options.client,
      autoOffsetReset: 'none',
      isolationLevel: 'read_uncommitted',
      allowAutoCreateTopics: true,
      enableAutoCommit: false,
    });
  }

  read(reader: LogReader): void {
    this.#stopReading = followTopic(this.#consumer, [{ topic: this.#options.topic, partition: 0 }], {
      platform: this.#options.client.platform,
      maxRecords: RECORDS_OF_A_POLL,
      onPoll: (records) => {
        if (records.length > 0) reader.onEntries(records.map(entryOf), records.at(-1)!.offset + 1);
      },
      onRestart: () => reader.onRestart(),
    });
  }

  async endOffset(): Promise<number> {
    const [end] = await this.#admin.listOffsets([{ topic: this.#options.topic, partition: 0, at: 'latest' }]);
    return end?.offset ?? 0;
  }

  async append(records: readonly EncodedRecord[], timeoutMs: number): Promise<WrittenRecord[]> {
    const producer = (this.#producer ??= this.#newProducer());
    const { topic } = this.#options;
    try {
      const sent = records.map(({ key, value, writer }) =>
        producer.send({ topic, partition: 0, key, value, headers: [[WRITER_HEADER, writer]] }),
      );
      const written = await this.#inTime(Promise.all(sent), timeoutMs);
      return written.map(({ offset, timestamp }) => ({ offset, timestampMs: timestamp }));
    } catch (error) {
      if (error instanceof KafkaError && (error.code === ErrorCode.MESSAGE_TOO_LARGE || error.code === ErrorCode.RECORD_LIST_TOO_LARGE))
        throw new RecordTooLargeError(error.message);
      // Close the producer, because records that it still holds must not be written after later ones.
      this.#producer = null;
      void producer.close({ timeoutMs: 0 });
      throw error;
    }
  }

  async close(): Promise<void> {
    await this.#stopReading?.();
    await Promise.all([
      this.#consumer.close({ timeoutMs: CLOSE_TIMEOUT_MS }),
      this.#admin.close(),
      this.#producer?.close({ timeoutMs: CLOSE_TIMEOUT_MS }),
    ]);
  }

  #newProducer(): Producer {
    const { client, maxRequestSize } = this.#options;
    return new Producer({
      ...client,
      // Only the caller of a write learns its outcome, and the program around the registry cannot close this producer.
      platform: { ...client.platform, exit: null },
      acks: 'all',
      enableIdempotence: true,
      lingerMs: 0,
      maxRequestSize,
      // All records of a write must fit into one batch, so that either all of them are stored or none.
      batchSize: maxRequestSize,
      bufferMemory: Math.max(DEFAULT_BUFFER_MEMORY, 2 * maxRequestSize),
    });
  }

  /** Limits the time of a write. The producer itself would retry for longer. */
  #inTime(delivery: Promise<RecordMetadata[]>, timeoutMs: number): Promise<RecordMetadata[]> {
    return new Promise((resolve, reject) => {
      const timer = this.#options.client.platform.timers.schedule(timeoutMs, () =>
        reject(new LogTimeoutError(`no response to a write within ${timeoutMs} ms`)),
      );
      delivery
        .then(resolve, (error: Error) => reject(isTimeout(error) ? new LogTimeoutError(error.message) : error))
        .finally(() => timer.cancel());
    });
  }
}

function isTimeout(error: Error): boolean {
  return error instanceof KafkaError
    ? error.code === ErrorCode.REQUEST_TIMED_OUT
    : error instanceof NetworkError && error.code === 'ETIMEDOUT';
}

function entryOf(record: ConsumerRecord): LogEntry {
  const writer = record.headers.find((header) => header.key === WRITER_HEADER)?.value ?? null;
  return {
    offset: record.offset,
    timestampMs: record.timestamp,
    key: record.keyText,
    value: record.valueText,
    writer: writer === null ? null : utf8.decode(writer),
  };
}

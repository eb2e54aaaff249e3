/** Writes the records of a source together with their offsets in transactions, which end where `transaction.boundary` says (KIP-618). */
import type { Timer } from '@millrace/platform';
import type { Producer, ProducerRecord, RecordMetadata, Transaction } from '@millrace/producer';
import { jsonText } from '@millrace/text';
import type { SourceRecord } from '../connector.js';
import type { Config } from '../options/option.js';
import type { ConnectorOffsets } from '../store/connector-offsets.js';
import { producerRecordOf } from '../store/kafka-log.js';
import type { SourceOffset } from '../store/source-offsets.js';
import type { RecordPositions } from './record-positions.js';
import type { TaskServices } from './task.js';

export interface Boundary {
  readonly kind: 'poll' | 'interval' | 'connector';
  /** 0 for the other kinds. */
  readonly intervalMs: number;
}

/** A record of the source, and what becomes of it: null if it is dropped or skipped. */
export type Converted = readonly [SourceRecord, ProducerRecord | null];

export interface SourceTransactionsOptions {
  readonly boundary: Boundary;
  readonly producer: Producer;
  readonly offsets: ConnectorOffsets;
  readonly offsetsTopic: string;
  readonly positions: RecordPositions;
  readonly services: TaskServices;
  /** Whether `onDone` is called for the record. Only these records stay in memory until their transaction ends. */
  isWatched(record: SourceRecord): boolean;
  /** The offset is null if the record was not written. */
  onDone(record: SourceRecord, offset: number | null): void;
  readonly onCommit: () => void;
  /** A commit at the end of an interval has failed. */
  onFailure(error: Error): void;
}

/** The config must be valid. */
export function boundaryOf(config: Config, flushIntervalMs: number): Boundary {
  const kind = (config['transaction.boundary']?.trim().toLowerCase() ?? 'poll') as Boundary['kind'];
  return { kind, intervalMs: kind === 'interval' ? Number(config['transaction.boundary.interval.ms'] ?? flushIntervalMs) : 0 };
}

export class SourceTransactions {
  /** The number of records in the open transaction. */
  size = 0;
  readonly #options: SourceTransactionsOptions;
  readonly #offsets = new Map<string, SourceOffset>();
  readonly #watched: (readonly [SourceRecord, Promise<RecordMetadata> | null])[] = [];
  /** The offsets at the last commit, as JSON by partition. The worker's store cannot tell them, because it reads them back later. */
  #committed = new Map<string, string>();
  #open: Transaction | null = null;
  #timer: Timer | null = null;
  /** Batches and the commits of the timer take turns. After a failure nothing runs any more, so no later offset is committed. */
  #turn: Promise<void> = Promise.resolve();

  constructor(options: SourceTransactionsOptions) {
    this.#options = options;
  }

  write(batch: readonly Converted[]): Promise<void> {
    return this.#inTurn(() => this.#write(batch));
  }

  /** Writes the start of a batch, and leaves the transaction open for its rest. */
  writeStart(records: readonly Converted[]): Promise<void> {
    return this.#inTurn(async () => {
      await this.#send(records);
      await this.#options.producer.flush();
    });
  }

  /** Commits an interval early. Aborts a transaction that the source has not ended, so that consumers do not wait for it. */
  async close(): Promise<void> {
    this.#timer?.cancel();
    try {
      if (this.#options.boundary.kind === 'interval') await this.#inTurn(() => this.#end('commit'));
    } finally {
      if (this.#open?.isOpen === true) await this.#open.abort();
    }
  }

  #inTurn(run: () => Promise<void>): Promise<void> {
    return (this.#turn = this.#turn.then(run));
  }

  async #send(batch: readonly Converted[]): Promise<void> {
    const { boundary, producer, positions, isWatched } = this.#options;
    for (const [record, written] of batch) {
      const { endsTransaction } = record;
      const { partition, offset } = positions.of(record);
      this.#open ??= await producer.beginTransaction();
      const sent = written === null ? null : this.#open.send(written);
      if (sent !== null) this.size++;
      if (isWatched(record)) this.#watched.push([record, sent]);
      if (partition !== null) this.#offsets.set(jsonText(partition), { partition, offset });
      if (boundary.kind === 'connector' && endsTransaction !== undefined) await this.#end(endsTransaction);
    }
  }

  async #write(batch: readonly Converted[]): Promise<void> {
    const { boundary, producer, services, onFailure } = this.#options;
    await this.#send(batch);
    if (boundary.kind === 'poll' || (boundary.kind === 'interval' && batch.at(-1)?.[0].flushesOffsets === true)) return this.#end('commit');
    if (boundary.kind === 'interval')
      this.#timer ??= services.platform.timers.schedule(
        boundary.intervalMs,
        () => void this.#inTurn(() => this.#end('commit')).catch(onFailure),
      );
    // The source must not be faster than Kafka.
    await producer.flush();
  }

  /** As in Kafka, the offsets of aborted records are committed, or the source would read them again after a restart. */
  async #end(outcome: 'commit' | 'abort'): Promise<void> {
    const { producer, offsets, offsetsTopic, services, onDone, onCommit } = this.#options;
    this.#timer?.cancel();
    this.#timer = null;
    if (this.#open === null) return;
    if (outcome === 'abort') {
      await producer.flush();
      await this.#open.abort();
      this.#open = await producer.beginTransaction();
    }
    const open = this.#open;
    const texts = new Map(Array.from(this.#offsets, ([key, { offset }]) => [key, jsonText(offset)]));
    const changed = [...this.#offsets].filter(([key]) => texts.get(key) !== this.#committed.get(key)).map(([, offset]) => offset);
    await services.metrics.commit(() =>
      offsets.store(changed, (records) => {
        for (const record of records) void open.send(producerRecordOf(offsetsTopic, record));
        return open.commit();
      }),
    );
    if (outcome === 'commit') services.metrics.transactionSize.record(this.size);
    onCommit();
    this.#open = null;
    this.#committed = texts;
    this.#offsets.clear();
    this.size = 0;
    for (const [record, sent] of this.#watched.splice(0)) onDone(record, sent === null || outcome === 'abort' ? null : (await sent).offset);
  }
}

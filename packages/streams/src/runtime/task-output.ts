/** Writes the output of tasks, and commits it together with the offsets of their input. */
import type { Admin } from '@millrace/admin';
import type { Consumer } from '@millrace/consumer';
import { ErrorCode, KafkaError, type ClientOptions, type OffsetToCommit } from '@millrace/network-client';
import type { Platform } from '@millrace/platform';
import { Producer, type Transaction } from '@millrace/producer';
import { sizeOf } from '../failures/held-bytes.js';
import { StreamsError } from '../streams-error.js';
import type { OutputRecord } from '../task/stream-task.js';
import type { Topology } from '../topology/topology.js';
import { HeldOutput, type Sent } from './held-output.js';
import { recordCodes } from './record-failures.js';
import type { StreamsSettings } from './streams-options.js';
import { TopicRules } from './topic-rules.js';

const batchCodes: ReadonlySet<number> = new Set([ErrorCode.INVALID_RECORD, ErrorCode.INVALID_TIMESTAMP]);

/** More unwritten output would only make a commit wait longer. */
const MAX_UNWRITTEN_BYTES = 8 * 1024 * 1024;
/** An estimate of what a waiting record takes apart from its key, value and headers. */
const RECORD_OVERHEAD_BYTES = 64;

export interface OutputOptions {
  readonly client: ClientOptions;
  readonly settings: StreamsSettings;
  readonly topology: Topology;
  readonly admin: Admin;
  /** Null for at-least-once processing. */
  readonly transactionalId: string | null;
  readonly platform: Platform;
  /** Called when there is room again, and after a failure. */
  readonly onChange: () => void;
}

export class TaskOutput {
  readonly rules: TopicRules;
  /** How long the last commit of a transaction has waited for its output. */
  flushMs = 0;
  readonly #producer: Producer;
  readonly #options: OutputOptions;
  readonly #maxUnwrittenBytes: number;
  #transaction: Transaction | null = null;
  /** When the transaction got its first record, from which on the broker counts its time. */
  #firstSentMs: number | null = null;
  /** The first record that could not be written. Without a transaction, nothing else would stop the commit. */
  #failure: Error | null = null;
  #refusals = 0;
  /** By topic, how many records the broker has rejected in this turn. */
  readonly #rejected = new Map<string, number>();
  /** Since the last flush began, and in flushes that have not ended. */
  #unflushedBytes = 0;
  #flushingBytes = 0;
  readonly #held = new HeldOutput();
  /** Whether the tasks make async calls. A function shows that only when it returns a promise, so the first output is held too. */
  #calls: 'unknown' | 'sync' | 'async' = 'unknown';
  #hasOverflowed = false;

  constructor(options: OutputOptions) {
    const { client, settings, transactionalId } = options;
    const { producer, transactionTimeoutMs, bufferMemory } = settings;
    this.#options = options;
    this.rules = new TopicRules(options);
    this.#maxUnwrittenBytes = Math.min(bufferMemory, MAX_UNWRITTEN_BYTES);
    this.#producer = new Producer({
      lingerMs: 100,
      ...client,
      ...producer,
      // Output that is not written at the exit is no loss, because its input is not committed.
      platform: { ...(producer.platform ?? options.platform), exit: null },
      onError: (error, records) => {
        this.#fail(error);
        return producer.onError?.(error, records);
      },
      ...(transactionalId === null ? {} : { transactionalId, transactionTimeoutMs }),
    });
  }

  /** While this is true, tasks must wait: the producer would keep any number of records in memory. */
  get isFull(): boolean {
    return this.#unflushedBytes + this.#flushingBytes >= this.#maxUnwrittenBytes;
  }

  get failure(): Error | null {
    return this.#failure;
  }

  get hasRecordsInTransaction(): boolean {
    return this.#firstSentMs !== null || this.#held.bytes > 0;
  }

  /** 0 while the broker has no open transaction. */
  get transactionAgeMs(): number {
    return this.#firstSentMs === null ? 0 : this.#options.platform.clock.monotonic() - this.#firstSentMs;
  }

  /** Whether the output since the last commit was too large to be held, so that the transaction is open during calls. */
  get hasOverflowed(): boolean {
    return this.#hasOverflowed;
  }

  /** The other half of the room is for the records that are in progress. */
  get isCommitDue(): boolean {
    return this.#calls === 'async' && (this.#hasOverflowed || 2 * this.#held.bytes >= this.#maxUnwrittenBytes);
  }

  /** Must be awaited before tasks run. */
  async begin(signal?: AbortSignal): Promise<void> {
    await this.rules.refresh();
    if (this.#options.transactionalId !== null) this.#transaction ??= await this.#producer.beginTransaction({ signal });
  }

  /** Call it after each turn. Without async calls, output is written while the tasks go on, which is faster. */
  endTurn(hasAsyncCalls: () => boolean): void {
    if (this.#transaction === null || this.#calls === 'async') return;
    if (hasAsyncCalls()) this.#calls = 'async';
    else if (this.#held.bytes > 0) {
      this.#calls = 'sync';
      this.#release();
    }
  }

  /** A failure prevents the commit, unless `onRefused` returns true. */
  send(record: OutputRecord, onRefused?: (error: Error) => boolean): Sent {
    if (this.#calls === 'sync' || this.#transaction === null || this.#firstSentMs !== null) return this.#write(record, onRefused);
    const held = this.#held.add(record, RECORD_OVERHEAD_BYTES + sizeOf(record));
    this.#hasOverflowed = this.#held.bytes >= this.#maxUnwrittenBytes;
    if (this.#hasOverflowed) this.#release();
    return held;
  }

  #release(): void {
    this.#held.release((record) => this.#write(record));
  }

  #write(record: OutputRecord, onRefused?: (error: Error) => boolean): Sent {
    const { topic, partition, key, value, timestamp, headers } = record;
    if (this.#transaction !== null) this.#firstSentMs ??= this.#options.platform.clock.monotonic();
    const written = { topic, partition, key, value, headers, timestamp: timestamp < 0 ? undefined : timestamp };
    const sent = (this.#transaction ?? this.#producer).send(written);
    // A transaction cannot go on without one of its records.
    if (onRefused !== undefined && this.#transaction === null) sent.catch((error: Error) => this.#onRejected(topic, error, onRefused));
    this.#unflushedBytes += RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
    for (const header of headers) this.#unflushedBytes += header.key.length + (header.value?.length ?? 0);
    if (2 * this.#unflushedBytes >= this.#maxUnwrittenBytes) void this.#flush();
    return sent;
  }

  /** @throws the error of a record, of the transaction or of the commit */
  async commit(consumer: Consumer, offsets: readonly OffsetToCommit[]): Promise<void> {
    if (this.#transaction !== null) {
      // All changes of state must be in the changelogs before the offsets are: another instance that reads the offsets restores up to here.
      const { clock } = this.#options.platform;
      const startMs = clock.monotonic();
      this.#release();
      await this.#flush();
      this.flushMs = clock.monotonic() - startMs;
      await this.#transaction.sendOffsets(consumer, offsets);
      await this.#transaction.commit();
      return this.#endTransaction();
    }
    const { timers } = this.#options.platform;
    // A record that is refused leads to a dead letter, which must be written before the offsets too.
    for (let refusals = -1; refusals !== this.#refusals;) {
      refusals = this.#refusals;
      await this.#flush();
      // Failures are reported at the end of the turn after a flush.
      await new Promise<void>((resolve) => timers.soon(() => timers.soon(resolve)));
    }
    if (this.#failure !== null) throw this.#failure;
    if (offsets.length > 0) await consumer.commit(offsets);
  }

  /** Takes back the output since the last commit, if it is in a transaction. @throws TransactionError */
  async abort(): Promise<void> {
    await this.#transaction?.abort();
    this.#endTransaction();
  }

  #endTransaction(): void {
    this.#transaction = null;
    this.#firstSentMs = null;
    this.#hasOverflowed = false;
    this.#held.clear();
  }

  /** Aborts an open transaction. */
  close(timeoutMs: number): Promise<void> {
    return this.#producer.close({ timeoutMs });
  }

  async #flush(): Promise<void> {
    const bytes = this.#unflushedBytes;
    this.#unflushedBytes = 0;
    this.#flushingBytes += bytes;
    await this.#producer.flush();
    const wasFull = this.isFull;
    this.#flushingBytes -= bytes;
    if (wasFull) this.#options.onChange();
  }

  /** The broker rejects a batch for one invalid record. The others cannot be sent again, because later batches may have overtaken them. */
  #onRejected(topic: string, error: Error, onRefused: (error: Error) => boolean): void {
    this.#refusals++;
    if (!(error instanceof KafkaError && batchCodes.has(error.code))) return this.#onFailed(error, onRefused);
    const count = this.#rejected.get(topic) ?? 0;
    this.#rejected.set(topic, count + 1);
    if (count > 0) return;
    // The records of a batch fail in the same turn.
    this.#options.platform.timers.soon(() => {
      if (this.#rejected.get(topic) === 1) this.#onFailed(error, onRefused);
      else
        this.#fail(new StreamsError(`${error.message} Skipping the batch would lose good records, so none is skipped`, { cause: error }));
      this.#rejected.delete(topic);
    });
  }

  #onFailed(error: Error, onRefused: (error: Error) => boolean): void {
    const isOfRecord =
      error instanceof KafkaError ? recordCodes.has(error.code) : error instanceof TypeError || error instanceof RangeError;
    try {
      if (!isOfRecord || !onRefused(error)) this.#fail(error);
    } catch (ofHandler) {
      this.#fail(ofHandler as Error);
    }
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#options.onChange();
  }
}

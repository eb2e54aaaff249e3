/** The producer: takes records, and resolves when brokers have acknowledged them. */
import { checkedNumber, checkOptionNames, valueText } from '@millrace/config/options';
import {
  ClientMetrics,
  clientSettings,
  NetworkClient,
  type ClientEvent,
  type ClientEvents,
  type Health,
  type HealthOptions,
  type SignalOptions,
  type TracedRecord,
} from '@millrace/network-client';
import { abortable, checkHealth, checkSignal, onAbort, serialized, signalOf } from '@millrace/network-client';
import { warn } from '@millrace/platform/warnings';
import { BATCH_HEADER_BYTES, codecNames, encodeRecordSize, ErrorCode, KafkaError, partitionForKey } from '@millrace/protocol/internal';
import type { BlockedRecords } from './blocked-records.js';
import { FailureTopics } from './failure-topics.js';
import type { OpenTransaction } from './open-transaction.js';
import type { Partitioner } from './partitioner.js';
import type { Bulk, ProducerBatch } from './producer-batch.js';
import { ProducerCore } from './producer-core.js';
import { ProducerMetrics } from './producer-metrics.js';
import { compressionLevelWarning, producerSettings, type ProducerOptions, type ProducerSettings } from './producer-options.js';
import { ensureBatch, ensureRecord, type Data, type ProducerRecord, type RecordMetadata, type TopicRecord } from './producer-record.js';
import type { RecordAccumulator, TopicQueues } from './record-accumulator.js';
import { PendingRecord, PromiseOnDemand, WaitingRecord, type Appended } from './record-promise.js';
import { captured, RecordSerializer } from './record-serializer.js';
import { RequestSerializer } from './request-serializer.js';
import { checkedId, requestOf, scheduledOf, type ScheduledRecord, type ScheduleOptions } from './schedule-requests.js';
import { isScheduleTopic } from '@millrace/config/schedule-topics';
import { isTraced, traceSend, withTraceHeaders } from './send-trace.js';
import type { Sender } from './sender.js';
import { SentRecords, type Taken } from './sent-records.js';
import { encodingCount, headersOf, keyBytes, valueBytes } from './text-bytes.js';
import { TransactionQueue } from './transaction-queue.js';
import { Transaction } from './transaction.js';
import { UnawaitedFailures } from './unawaited-failures.js';

/** An upper limit for the bytes that a batch with one record takes besides the record's key and value. */
const RECORD_OVERHEAD_BYTES = 128;
/** A platform such as Kubernetes kills the process long before `deliveryTimeoutMs`, and this warning is then the only trace of the records. */
const SLOW_CLOSE_MS = 10_000;
const SLOW_CLOSE =
  'close still waits for the cluster. Unwritten records are lost if the process is killed now: use close({ timeoutMs }) to have them reported in time';

/** Writes records to topics. `K` and `V` are the types that the serializers take; without serializers, strings and bytes. */
export class Producer<K = Data, V = Data> {
  readonly #client: NetworkClient;
  readonly #settings: ProducerSettings;
  readonly #accumulator: RecordAccumulator;
  readonly #sender: Sender;
  readonly #metrics: ProducerMetrics;
  readonly #blocked: BlockedRecords;
  readonly #failures: UnawaitedFailures;
  readonly #serializer: RecordSerializer;
  readonly #requests: RequestSerializer;
  readonly #partitioner: Partitioner | undefined;
  readonly #core: ProducerCore;
  readonly #transactions: TransactionQueue;
  #failureTopics: FailureTopics | undefined;
  /** Aborted when `close` must stop waiting. */
  readonly #hurry = new AbortController();
  #closing: Promise<void> | null = null;

  /** Connects on first use. @throws TypeError or RangeError naming the option that is wrong */
  constructor(options: ProducerOptions<K, V>) {
    this.#settings = producerSettings(options);
    const codec = codecNames.indexOf(this.#settings.compression);
    if (codec < 0) throw new TypeError(`compression='${String(this.#settings.compression)}': expected none, gzip, snappy, lz4 or zstd`);
    this.#serializer = new RecordSerializer(options.keySerializer, options.valueSerializer);
    this.#client = new NetworkClient(clientSettings(options, 'millrace-producer'), this.#settings.maxInFlightRequests);
    const { platform, metadata } = this.#client;
    const warning = compressionLevelWarning(this.#settings);
    if (warning !== null) warn(platform.logger, 'MLR_COMPRESSION_LEVEL', warning);
    this.#metrics = new ProducerMetrics(this.#client, new ClientMetrics(this.#client, 'producer'), {
      bufferMemory: this.#settings.bufferMemory,
      usedBytes: () => this.#accumulator.usedBytes,
      requestsInFlight: () => this.#sender.requestsInFlight,
      blockedRecords: () => this.#blocked.waitingForMemory,
      transactionMs: (step) => this.#core.requests?.spentMs[step] ?? 0,
    });
    this.#failures = new UnawaitedFailures(platform, options.onError, () => this.#accumulator);
    this.#core = new ProducerCore(this.#client, this.#settings, {
      codec,
      metrics: this.#metrics,
      hasPartitioner: options.partitioner !== undefined,
      flush: () => this.#flush(),
      onBatchFailed: (batch, error) => this.#failures.batchFailed(batch, error),
      onIdle: () => this.#failures.updateExitCheck(),
    });
    ({ accumulator: this.#accumulator, sender: this.#sender, blocked: this.#blocked } = this.#core);
    this.#requests = new RequestSerializer(this.#client, this.#core, this.#serializer, this.#settings.maxBlockMs);
    this.#partitioner = options.partitioner;
    this.#transactions = new TransactionQueue(platform, this.#settings.maxBlockMs);
    metadata.allowAutoTopicCreation = true;
    metadata.createOnly((topic) => this.#core.hasRecords(topic) && !isScheduleTopic(topic));
    metadata.isUnused = (topic) => {
      const isUnused = this.#core.isUnused(topic);
      if (isUnused) this.#metrics.forget(topic);
      if (isUnused) this.#requests.checks.delete(topic);
      return isUnused;
    };
  }

  /**
   * Sends a record. Resolves with its partition and offset when the broker has acknowledged it.
   *
   * Records of a partition are written in the order of the calls. Awaiting each record is slow; instead await them together, or call `flush`
   * at the end. A record that nobody awaits when it fails goes to `onError`, or else makes the next `flush` or `close` reject.
   *
   * A signal ends the wait. A record that still waits for metadata or memory is then never sent; one that is in a batch may be written.
   *
   * @throws (as a rejection) TypeError or RangeError for a wrong record, before anything is sent; KafkaError with the broker's reason, or
   * REQUEST_TIMED_OUT after `deliveryTimeoutMs`
   */
  send(record: ProducerRecord<K, V>, options?: SignalOptions): Promise<RecordMetadata> {
    return this.#core.requests === null ? this.#send(record, null, options) : this.#refuse(record, this.#needsTransaction('send'), null);
  }

  /**
   * Sends several records of one topic. Resolves with their metadata, in the same order, when all are acknowledged, and rejects with the
   * first failure. If an argument is wrong, none of the records is sent.
   */
  sendBatch(topic: string, records: readonly TopicRecord<K, V>[], options?: SignalOptions): Promise<RecordMetadata[]> {
    return this.#core.requests === null
      ? this.#sendBatch(topic, records, null, options)
      : this.#refuseBatch(topic, this.#needsTransaction('sendBatch'), null);
  }

  /**
   * Schedules a record. A `Scheduler` of `@millrace/streams` writes it to its topic when it is due. Resolves when the broker has
   * acknowledged the request. Failures are reported as for `send`.
   */
  schedule(record: ProducerRecord<K, V>, options: ScheduleOptions): Promise<ScheduledRecord> {
    return this.#schedule(record, null, options);
  }

  /** Cancels the scheduled record of this topic that has this ID. It has no effect if none is pending. */
  cancelScheduled(topic: string, id: string, options?: SignalOptions): Promise<void> {
    return this.#cancelScheduled(topic, id, null, options);
  }

  /**
   * Runs `work` in a transaction, and commits when it returns. If it throws or the commit fails, the transaction is aborted and the error
   * goes on to the caller. Requires the option `transactionalId`. A signal aborts the transaction, unless its commit has begun.
   * Concurrent calls take turns, and wait at most `maxBlockMs` for theirs.
   * @throws what `work` throws; TransactionError, after which this producer can only be closed if `isFatal` is true
   */
  async transaction<Result>(work: (transaction: Transaction<K, V>) => Promise<Result> | Result, options?: SignalOptions): Promise<Result> {
    if (typeof work !== 'function')
      throw new TypeError(
        `transaction: expected a function such as async (txn) => { await txn.send(record); }, but got ${valueText(work)}; beginTransaction returns a transaction`,
      );
    const signal = signalOf('transaction', options);
    return this.#transactions.run(signal, () => this.#transact(work, signal));
  }

  async #transact<Result>(
    work: (transaction: Transaction<K, V>) => Promise<Result> | Result,
    signal: AbortSignal | undefined,
  ): Promise<Result> {
    const transaction = await this.beginTransaction({ signal });
    try {
      const result = await abortable(signal, Promise.resolve(work(transaction)));
      // A record that nobody awaits may have ended the producer. The commit then rejects with that error.
      if (transaction.isOpen || this.#core.transaction?.isFatal === true) await transaction.commit({ signal });
      return result;
    } finally {
      this.#core.leftOver = transaction[Symbol.asyncDispose]();
      // The outcome is decided: a signal must not turn a commit into a rejection.
      await abortable(signal, this.#core.leftOver).catch(() => {});
    }
  }

  /**
   * Begins a transaction. Only one can be open at a time. End it with `commit` or `abort`; `await using` aborts it if that was forgotten.
   * The first one fences earlier producers with the same `transactionalId`.
   * @throws TransactionError if this producer can only be closed; KafkaError or NetworkError if the coordinator does not respond
   */
  async beginTransaction(options?: SignalOptions): Promise<Transaction<K, V>> {
    const open = await this.#core.begin(signalOf('beginTransaction', options));
    return new Transaction<K, V>(open, {
      send: (record, given) => this.#send(record, open, given),
      sendBatch: (topic, records, given) => this.#sendBatch(topic, records, open, given),
      schedule: (record, given) => this.#schedule(record, open, given),
      cancelScheduled: (topic, id, given) => this.#cancelScheduled(topic, id, open, given),
    });
  }

  /** Bytes of `bufferMemory` in use. */
  get bufferedBytes(): number {
    return this.#accumulator.usedBytes;
  }

  /**
   * Calls `listener` at each event of this name, such as 'connect' or 'request'. Returns a function that removes the listener.
   * @throws TypeError for an unknown name
   */
  on<Name extends keyof ClientEvents>(name: Name, listener: (event: ClientEvent<ClientEvents, Name>) => void): () => void {
    return this.#client.events.on(name, listener);
  }

  /**
   * Sends waiting records without regard to `lingerMs`. Resolves when all records sent before it are written, or have failed and `onError`
   * has finished with them.
   * @throws UnwrittenRecordsError if there is no `onError`, and records that nobody awaits have failed since the last such error
   */
  async flush(options?: SignalOptions): Promise<void> {
    const signal = signalOf('flush', options);
    return this.#failures.afterFlush(this.#flush(), signal);
  }

  /**
   * Flushes, then closes the connections. Records without an outcome after `timeoutMs` or the signal fail. Default: they have until
   * their `deliveryTimeoutMs`. An open transaction is aborted. Resolves when `onError` has finished with all failures.
   * @throws UnwrittenRecordsError as `flush` does, after everything is closed
   */
  close(options: { timeoutMs?: number; signal?: AbortSignal | undefined } = {}): Promise<void> {
    checkOptionNames<typeof options>('close', options, { timeoutMs: {}, signal: {} }, '{ timeoutMs: 5000 }');
    if (options.timeoutMs !== undefined) checkedNumber('close: timeoutMs', options.timeoutMs, 0);
    const signal = checkSignal('close', options.signal);
    this.#closing ??= this.#close(options.timeoutMs);
    void this.#closing.finally(onAbort(signal, () => this.#hurry.abort()));
    return this.#failures.afterClose(this.#closing);
  }

  /** Whether a broker responds, and no fatal error of a transaction has ended this producer. Resolves also if not. */
  health(options: HealthOptions = {}): Promise<Health> {
    return checkHealth(this.#client, options, () =>
      this.#core.transaction?.isFatal === true ? [{ code: 'PRODUCER_FAILED', text: this.#core.transaction.obstacle.message }] : [],
    );
  }

  /** @internal For the retry and dead-letter topics of a consumer. */
  failureTopics(): FailureTopics {
    return (this.#failureTopics ??= new FailureTopics(this.#client, this.#settings.deliveryTimeoutMs));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #flush(): Promise<void> {
    return this.#metrics.flushing(() => this.#core.flush());
  }

  async #close(timeoutMs: number | undefined): Promise<void> {
    const { timers, logger } = this.#client.platform;
    this.#core.isClosing = true;
    const flushed = this.#core.transaction === null ? this.#flush() : this.#core.transaction.abandon();
    const timer = timeoutMs === undefined ? null : timers.schedule(timeoutMs, () => this.#hurry.abort());
    const slow =
      timeoutMs === undefined
        ? timers.schedule(SLOW_CLOSE_MS, () => warn(logger, 'MLR_SLOW_CLOSE', SLOW_CLOSE), { keepAlive: false })
        : null;
    await abortable(this.#hurry.signal, flushed).catch(() => {}); // only the end of the wait rejects
    slow?.cancel();
    const failure = new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'the producer was closed before the record was acknowledged');
    this.#blocked.drop(failure);
    this.#sender.stop(failure);
    if (!this.#hurry.signal.aborted) await abortable(this.#hurry.signal, this.#metrics.finish()).catch(() => {});
    timer?.cancel();
    this.#client.close();
    this.#metrics.close();
  }

  #needsTransaction(caller: string): Error {
    // The caller may be inside that transaction, where another one would wait for it.
    const hint = this.#core.transaction === null ? '' : `; a transaction is open, so use its ${caller} if the record belongs to it`;
    const example = `producer.transaction((txn) => txn.${caller}(…))`;
    return new TypeError(`${caller}: this producer has a transactionalId, so records need a transaction: ${example}${hint}`);
  }

  #send(record: ProducerRecord<K, V>, transaction: OpenTransaction | null, options: SignalOptions | undefined): Promise<RecordMetadata> {
    let signal: AbortSignal | undefined;
    try {
      ensureRecord(record);
      signal = signalOf('send', options);
    } catch (error) {
      return this.#refuse(record, error, transaction);
    }
    const taken = this.#take(record, transaction, signal);
    if (signal !== undefined) return abortableOutcome(signal, taken);
    if (taken instanceof WaitingRecord) return taken;
    if (this.#accumulator.collectsPromises) return taken.nativePromise(taken.recordCount - 1, taken.lastTimestamp);
    return PendingRecord.lastOf(taken);
  }

  #sendBatch(
    topic: string,
    records: readonly TopicRecord<K, V>[],
    transaction: OpenTransaction | null,
    options: SignalOptions | undefined,
  ): Promise<RecordMetadata[]> {
    let signal: AbortSignal | undefined;
    try {
      ensureBatch(topic, records);
      signal = signalOf('sendBatch', options);
    } catch (error) {
      return this.#refuseBatch(topic, error, transaction);
    }
    const now = this.#client.platform.clock.now();
    const { length } = records;
    const sent = new SentRecords(length, now);
    const bulk: Bulk = { records: length };
    // One object serves all records. Whatever keeps a record copies it, except for a tracer.
    const reused: ProducerRecord<K, V> = { topic, partition: undefined, key: undefined, value: null, headers: undefined, timestamp: now };
    for (let at = 0; at < length; at++) {
      const { partition, key, value, headers, timestamp } = records[at]!;
      reused.partition = partition;
      reused.key = key;
      reused.value = value;
      reused.headers = headers;
      reused.timestamp = timestamp ?? now;
      sent.add(this.#take(isTraced(this.#client.settings) ? { ...reused } : reused, transaction, signal, bulk));
    }
    // If nobody awaits the result, nobody awaits the records either, and each failure is reported.
    return new PromiseOnDemand(() => abortable(signal, sent.outcome()));
  }

  #schedule(record: ProducerRecord<K, V>, transaction: OpenTransaction | null, options: ScheduleOptions): Promise<ScheduledRecord> {
    const { clock, random } = this.#client.platform;
    try {
      const scheduled = scheduledOf(record, options, clock.now(), random);
      const { topic, partition } = record;
      if (partition === undefined && this.#partitioner !== undefined)
        throw new TypeError("schedule: the scheduler cannot call this producer's partitioner. Set the partition of the record");
      const request = requestOf(topic, { type: 'schedule', ...scheduled, partition }, record);
      return this.#request('schedule', request, transaction, { signal: options.signal }, scheduled);
    } catch (error) {
      return this.#refuse(record, error, transaction) as Promise<unknown> as Promise<never>;
    }
  }

  #cancelScheduled(topic: string, id: string, transaction: OpenTransaction | null, options: SignalOptions | undefined): Promise<void> {
    try {
      const request = requestOf(topic, { type: 'cancel', id: checkedId('cancelScheduled', id) });
      return this.#request('cancelScheduled', request, transaction, options, undefined);
    } catch (error) {
      return this.#refuse({ topic, value: null }, error, transaction) as Promise<unknown> as Promise<never>;
    }
  }

  /** A request takes the way of any record, so it keeps its order, and `flush` and `commit` wait for it. */
  #request<Result>(
    caller: string,
    request: ProducerRecord<unknown, unknown>,
    transaction: OpenTransaction | null,
    options: SignalOptions | undefined,
    result: Result,
  ): Promise<Result> {
    if (transaction === null && this.#core.requests !== null) throw this.#needsTransaction(caller);
    const signal = signalOf(caller, options);
    const sent = abortableOutcome(signal, this.#take(request, transaction, signal, null, this.#requests));
    return new PromiseOnDemand(() => sent.then(() => result));
  }

  #refuse(record: ProducerRecord<unknown, unknown>, error: unknown, transaction: OpenTransaction | null): WaitingRecord {
    // What is reported must have the form of a record, even if nothing like one was given.
    let given = typeof record === 'object' && record !== null ? record : { topic: '', value: record };
    try {
      if (!ArrayBuffer.isView(given) && !Array.isArray(given)) given = captured(given);
    } catch {
      // A getter of the record throws. `send` must still reject instead of throwing, so the original is reported.
    }
    return this.#watch(given as ProducerRecord, Promise.reject(error as Error), transaction);
  }

  #refuseBatch(topic: string, error: unknown, transaction: OpenTransaction | null): Promise<RecordMetadata[]> {
    const refused = this.#refuse({ topic, value: null }, error, transaction);
    return new PromiseOnDemand(() => refused.then(() => []));
  }

  /** The outcome of a record that is not in a batch yet. In a transaction, `commit` reports a failure that nobody awaits. */
  #watch(record: ProducerRecord, appended: Promise<Appended>, transaction: OpenTransaction | null): WaitingRecord {
    if (transaction === null) return this.#failures.watch(record, appended, true);
    if (transaction.hasEnded) return this.#failures.watch(record, appended, transaction.isCommitted);
    appended.catch((error: Error) => transaction.fail(error));
    return new WaitingRecord(appended);
  }

  /** Adds a record to its batch, or to those that must wait. */
  #take(
    record: ProducerRecord<unknown, unknown>,
    transaction: OpenTransaction | null,
    signal: AbortSignal | undefined,
    bulk: Bulk | null = null,
    serializer: Pick<RecordSerializer, 'serialize'> = this.#serializer,
  ): Taken {
    const traced = traceSend(record, this.#client.settings);
    if (traced === null || traced.headers.length === 0) return this.#takeTraced(record, transaction, traced, signal, bulk, serializer);
    const headers = withTraceHeaders(record.headers ?? [], traced);
    // A spread would lose the key and value of a consumed record, which are getters.
    const { topic, partition, key, value, timestamp } = record;
    const copy = { topic, partition, key, value, headers, timestamp, ...(serialized in record && { [serialized]: true }) };
    return this.#takeTraced(copy, transaction, traced, signal, bulk, serializer);
  }

  #takeTraced(
    record: ProducerRecord<unknown, unknown>,
    transaction: OpenTransaction | null,
    traced: TracedRecord | null,
    signal: AbortSignal | undefined,
    bulk: Bulk | null,
    serializer: Pick<RecordSerializer, 'serialize'>,
  ): Taken {
    const refusal =
      this.#closing === null ? (transaction?.refusal ?? null) : new KafkaError(ErrorCode.INVALID_REQUEST, 'send: the producer is closed');
    if (refusal !== null) {
      traced?.end(null, refusal);
      return this.#refuse(record, refusal, transaction);
    }
    try {
      // A tracer may have added headers.
      if (traced !== null) ensureRecord(record);
      const written = serializer.serialize(record);
      const batch = written instanceof Promise || this.#blocked.hasBefore(written) ? null : this.#append(written, bulk);
      if (batch === null) return this.#block(record, written, transaction, traced, signal, bulk);
      if (traced !== null) PendingRecord.lastOf(batch).observe(traced);
      return batch;
    } catch (error) {
      traced?.end(null, error as Error);
      return this.#refuse(record, error, transaction);
    }
  }

  /** It is a method of its own, because V8 allocates what a closure captures at every call of the function around it. */
  #block(
    record: ProducerRecord<unknown, unknown>,
    written: ProducerRecord | Promise<ProducerRecord>,
    transaction: OpenTransaction | null,
    traced: TracedRecord | null,
    signal: AbortSignal | undefined,
    bulk: Bulk | null,
  ): WaitingRecord {
    const sent = captured(record);
    const kept = written instanceof Promise ? written : written === record ? sent : captured(written);
    this.#core.identity?.requestAhead();
    const appended = this.#blocked.add(record, kept, (one) => this.#append(one, bulk), signal);
    if (traced !== null) {
      appended.then(
        (place) => PendingRecord.at(place).observe(traced),
        (error: Error) => traced.end(null, error),
      );
    }
    return this.#watch(sent, appended, transaction);
  }

  /**
   * Returns the batch of the record, or null while the topic or partition is not known, or memory is short.
   * @throws KafkaError for a record that is too large
   */
  #append(record: ProducerRecord, bulk: Bulk | null): ProducerBatch | null {
    const topic = this.#core.topicQueues(record.topic);
    if (topic === undefined || (record.partition !== undefined && record.partition >= topic.partitionCount)) return null;
    const { clock } = this.#client.platform;
    const key = keyBytes(record.key);
    const value = valueBytes(record.value);
    const headers = headersOf(record.headers);
    const size = (key?.length ?? 0) + (value?.length ?? 0);
    // Measuring exactly takes time, so do it only near the limit, or with headers, whose size is unknown.
    if (size > this.#settings.maxRequestSize - RECORD_OVERHEAD_BYTES || headers.length > 0)
      this.#checkSize(record.topic, BATCH_HEADER_BYTES + encodeRecordSize(key, value, headers));
    const encodings = encodingCount();
    const partition = record.partition ?? this.#partitionOf(topic, key, value, size);
    const queue = partition < topic.partitionCount ? topic.queues[partition] : undefined;
    if (queue === undefined) {
      throw new RangeError(
        `partitioner: it returned ${valueText(partition)} for topic '${topic.name}', expected a whole number from 0 to ${topic.partitionCount - 1}`,
      );
    }
    // A partitioner that sends a record itself, such as a line of a log, has overwritten the bytes of this one.
    if (encodingCount() !== encodings) return this.#append({ ...captured(record), partition }, bulk);
    const batches = queue.waiting.length;
    const nowMs = clock.now();
    this.#accumulator.lastRecordMs = nowMs;
    const batch = this.#accumulator.append(queue, record.timestamp ?? nowMs, key, value, headers, bulk);
    if (batch === null) this.#sender.wake();
    else if (queue.waiting.length !== batches) {
      topic.lastUsedMs = clock.monotonic();
      this.#failures.updateExitCheck();
      // The record opened a batch. A batch before it is complete now and can be sent; otherwise this one may wait for more records.
      if (batches > 0) this.#sender.wake();
      else this.#sender.wakeAfterLinger();
    }
    return batch;
  }

  #checkSize(topic: string, size: number): void {
    const { maxRequestSize } = this.#settings;
    if (size <= maxRequestSize) return;
    throw new KafkaError(
      ErrorCode.MESSAGE_TOO_LARGE,
      `a record of ${size} bytes for topic '${topic}' exceeds maxRequestSize=${maxRequestSize}`,
    );
  }

  #partitionOf(topic: TopicQueues, key: Uint8Array | null, value: Uint8Array | null, size: number): number {
    const count = topic.partitionCount;
    if (this.#partitioner !== undefined) return this.#partitioner(topic.name, key, value, count);
    if (key !== null && !this.#settings.ignoresKeys) return partitionForKey(key, count);
    if (topic.sticky.mustSwitch(count))
      topic.sticky.switch(count, this.#availablePartitions(topic), this.#settings.isAdaptive ? topic.queues : []);
    return topic.sticky.add(size);
  }

  #availablePartitions({ name, queues }: TopicQueues): number[] {
    const led = this.#partitionsWithLeader(name);
    const { isAdaptive, availabilityTimeoutMs, lingerMs } = this.#settings;
    if (!isAdaptive || availabilityTimeoutMs === 0) return led;
    const oldestMs = this.#client.platform.clock.monotonic() - lingerMs - availabilityTimeoutMs;
    const moving = led.filter((partition) => (queues[partition]?.waiting[0]?.createdMs ?? Infinity) >= oldestMs);
    return moving.length > 0 ? moving : led;
  }

  #partitionsWithLeader(topic: string): number[] {
    const partitions = this.#client.metadata.view.topics.get(topic)?.partitions ?? [];
    return partitions.filter((partition) => partition.leaderId >= 0).map((partition) => partition.partition);
  }
}

function abortableOutcome(signal: AbortSignal | undefined, taken: Taken): Promise<RecordMetadata> {
  const outcome = taken instanceof WaitingRecord ? taken : PendingRecord.lastOf(taken);
  return new PromiseOnDemand(() => abortable(signal, outcome));
}

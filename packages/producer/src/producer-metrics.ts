/** What Kafka's metrics of a producer show: for the whole producer, and for each topic. Kafka counts durations in nanoseconds. */
import type { ClientMetrics, NetworkClient } from '@millrace/network-client';
import { type Clock, countOf, Measurement, sizeOf, sumOf } from '@millrace/platform';
import type { ProducerBatch } from './producer-batch.js';
import { type TransactionStep, transactionSteps } from './transaction-requests.js';

class Records {
  readonly sent: Measurement;
  readonly failed: Measurement;
  readonly retried: Measurement;
  readonly bytes: Measurement;
  /** Bytes after compression for each byte before. */
  readonly compression: Measurement;

  constructor(clock: Clock) {
    this.sent = new Measurement(clock);
    this.failed = new Measurement(clock);
    this.retried = new Measurement(clock);
    this.bytes = new Measurement(clock);
    this.compression = new Measurement(clock);
  }

  get readings() {
    return { ...sumOf('record-send', this.sent), ...sumOf('record-error', this.failed), ...sumOf('record-retry', this.retried) };
  }
}

/** The state of the producer that is read in a scrape. */
export interface ProducerState {
  readonly bufferMemory: number;
  readonly usedBytes: () => number;
  readonly requestsInFlight: () => number;
  /** Records that wait for memory. */
  readonly blockedRecords: () => number;
  /** How long the steps of transactions took, all together. */
  readonly transactionMs: (step: TransactionStep) => number;
}

export class ProducerMetrics {
  readonly #clock: Clock;
  readonly #metrics: ClientMetrics;
  readonly #all: Records;
  readonly #byTopic = new Map<string, Records>();
  readonly #splits: Measurement;
  readonly #queueMs: Measurement;
  readonly #recordBytes: Measurement;
  readonly #recordsPerRequest: Measurement;
  readonly #bufferWaitMs: Measurement;
  readonly #bufferExhausted: Measurement;
  #metadataWaitMs = 0;
  #flushMs = 0;

  constructor(client: NetworkClient, metrics: ClientMetrics, state: ProducerState) {
    const { clock } = client.platform;
    const { traffic } = client;
    this.#clock = clock;
    this.#metrics = metrics;
    this.#all = new Records(clock);
    this.#splits = new Measurement(clock);
    this.#queueMs = new Measurement(clock);
    this.#recordBytes = new Measurement(clock);
    this.#recordsPerRequest = new Measurement(clock);
    this.#bufferWaitMs = new Measurement(clock);
    this.#bufferExhausted = new Measurement(clock);
    const produced = traffic.watch('Produce');
    const nanoseconds = (ms: () => number) => (): number => Math.round(ms() * 1e6);
    metrics.add('producer-metrics', {
      ...traffic.readings,
      ...this.#all.readings,
      ...sizeOf('batch-size', this.#all.bytes),
      ...countOf('batch-split', this.#splits),
      ...sizeOf('record-queue-time', this.#queueMs),
      ...sizeOf('record-size', this.#recordBytes),
      ...sizeOf('request-latency', produced.latencyMs),
      ...sizeOf('produce-throttle-time', produced.throttleMs),
      'compression-rate-avg': () => this.#all.compression.average,
      'records-per-request-avg': () => this.#recordsPerRequest.average,
      'requests-in-flight': state.requestsInFlight,
      'metadata-age': () => client.metadata.ageMs / 1000,
      'metadata-wait-time-ns-total': nanoseconds(() => this.#metadataWaitMs),
      'buffer-total-bytes': () => state.bufferMemory,
      'buffer-available-bytes': () => Math.max(0, state.bufferMemory - state.usedBytes()),
      ...countOf('buffer-exhausted', this.#bufferExhausted),
      'bufferpool-wait-ratio': () => this.#bufferWaitMs.rate / 1000,
      'bufferpool-wait-time-ns-total': nanoseconds(() => this.#bufferWaitMs.total),
      'waiting-threads': state.blockedRecords,
      'flush-time-ns-total': nanoseconds(() => this.#flushMs),
      ...Object.fromEntries(transactionSteps.map((step) => [`txn-${step}-time-ns-total`, nanoseconds(() => state.transactionMs(step))])),
    });
  }

  /** A batch goes into a request. */
  sent(topic: string, batch: ProducerBatch, bytes: number): void {
    const nowMs = this.#clock.monotonic();
    const compression = bytes / batch.sizeInBytes;
    for (const records of [this.#all, this.#topic(topic)]) {
      if (batch.attempts === 0) records.sent.record(batch.recordCount, nowMs);
      else records.retried.record(batch.recordCount, nowMs);
      records.bytes.record(bytes, nowMs);
      records.compression.record(compression, nowMs);
    }
    this.#recordBytes.record(batch.largestRecordBytes, nowMs);
    if (batch.attempts === 0) this.#queueMs.record(nowMs - batch.createdMs, nowMs);
  }

  requested(records: number): void {
    this.#recordsPerRequest.record(records);
  }

  failed(topic: string, records: number): void {
    this.#all.failed.record(records);
    this.#topic(topic).failed.record(records);
  }

  /** Removes the metrics of a topic that is no longer used. */
  forget(topic: string): void {
    if (this.#byTopic.delete(topic)) this.#metrics.remove('producer-topic-metrics', { topic });
  }

  split(): void {
    this.#splits.record(1);
  }

  /** A record waited for memory, in vain if `isExhausted`. */
  waitedForMemory(ms: number, isExhausted: boolean): void {
    this.#bufferWaitMs.record(ms);
    if (isExhausted) this.#bufferExhausted.record(1);
  }

  waitedForMetadata(ms: number): void {
    this.#metadataWaitMs += ms;
  }

  async flushing<T>(work: () => Promise<T>): Promise<T> {
    const begunMs = this.#clock.monotonic();
    try {
      return await work();
    } finally {
      this.#flushMs += this.#clock.monotonic() - begunMs;
    }
  }

  finish(): Promise<void> {
    return this.#metrics.finish();
  }

  close(): void {
    this.#metrics.close();
  }

  #topic(topic: string): Records {
    let records = this.#byTopic.get(topic);
    if (records === undefined) {
      records = new Records(this.#clock);
      this.#byTopic.set(topic, records);
      const { compression, bytes, readings } = records;
      this.#metrics.add(
        'producer-topic-metrics',
        { ...readings, ...sumOf('byte', bytes), 'compression-rate': () => compression.average },
        { topic },
      );
    }
    return records;
  }
}

/**
 * Shows the processing of records to the option `instrumentation` and to the tracing channel. `run` calls the application inside a span.
 * The other ways of reading only hand records out, so their spans stay open until the application shows that it is done.
 */
import type { Instrumentation, NetworkClient, ProcessingClient } from '@millrace/network-client';
import { TraceChannel } from '@millrace/network-client';
import { byPartition, heldBytes, type ConsumerRecord } from './consumer-record.js';

/** A pipeline may never mark its records, and a span keeps its record. Above these limits the oldest span ends. */
const MAX_STREAMED_SPANS = 4_096;
const MAX_STREAMED_BYTES = 16 * 1024 * 1024;

const channel = new TraceChannel('process');

interface OpenSpan {
  readonly first: ConsumerRecord;
  readonly bytes: number;
  end(error: Error | null): void;
}

export class ProcessSpans {
  readonly #client: NetworkClient;
  readonly #instrumentation: Instrumentation | null;
  readonly #consumer: ProcessingClient;
  readonly #open = new Set<OpenSpan>();
  #streamedBytes = 0;

  constructor(client: NetworkClient, groupId: string | null) {
    this.#client = client;
    this.#instrumentation = client.settings.instrumentation;
    this.#consumer = { clientId: client.settings.clientId, groupId, platform: client.platform };
  }

  get isOn(): boolean {
    return this.#instrumentation !== null || channel.isObserved;
  }

  /** Returns what `run` returns, or a promise of it. */
  around(records: readonly ConsumerRecord[], run: () => unknown): unknown {
    return this.isOn ? this.#trace(records, async () => await run()) : run();
  }

  resume<T>(record: ConsumerRecord, run: () => T): T {
    return this.#instrumentation?.resume === undefined ? run() : this.#instrumentation.resume(record, run);
  }

  /** Opens a span for each partition of a poll. */
  polled(records: readonly ConsumerRecord[]): void {
    if (this.isOn) for (const list of byPartition(records)) this.#begin(list, 0);
  }

  /** Opens the span for the body of a loop. */
  yielded(record: ConsumerRecord): void {
    if (this.isOn) this.#begin([record], 0);
  }

  /** Opens the span of a record that enters a pipeline, and calls `inside` in it. */
  streamed(record: ConsumerRecord, inside: (record: ConsumerRecord) => void): void {
    if (!this.isOn) return;
    for (const oldest of this.#open) {
      if (this.#open.size < MAX_STREAMED_SPANS && this.#streamedBytes < MAX_STREAMED_BYTES) break;
      this.#end(oldest, null);
    }
    this.#begin([record], heldBytes(record), inside);
  }

  /** Ends the spans of this record and of those before it in its partition. */
  endUpTo(record: ConsumerRecord): void {
    if (this.#open.size === 0) return;
    for (const span of this.#open) {
      const { first } = span;
      if (first.partition === record.partition && first.topic === record.topic && first.offset <= record.offset) this.#end(span, null);
      if (first === record) return;
    }
  }

  endAll(error: Error | null = null): void {
    if (this.#open.size > 0) for (const span of this.#open) this.#end(span, error);
  }

  #begin(records: readonly ConsumerRecord[], bytes: number, inside?: (record: ConsumerRecord) => void): void {
    let failure: Error | null = null;
    const ended = new Promise<Error | null>((end) => void this.#open.add({ first: records[0]!, bytes, end }));
    this.#streamedBytes += bytes;
    this.#trace(records, async () => {
      inside?.(records[0]!);
      failure = await ended;
      if (failure !== null) throw failure;
    }).catch((error: unknown) => {
      if (error !== failure) this.#client.platform.logger.error('instrumentation.process failed', { error });
    });
  }

  #end(span: OpenSpan, error: Error | null): void {
    this.#open.delete(span);
    this.#streamedBytes -= span.bytes;
    span.end(error);
  }

  #trace(records: readonly ConsumerRecord[], run: () => Promise<unknown>): Promise<unknown> {
    const instrumentation = this.#instrumentation;
    const work = instrumentation === null ? run : async (): Promise<unknown> => instrumentation.process(records, this.#consumer, run);
    const { clientId, groupId } = this.#consumer;
    return channel.isObserved ? channel.around({ clientId, groupId, records }, work) : work();
  }
}

/** Turns the records of a sink into bytes, with their partition and the headers that their serializers add. */
import { valueText } from '@millrace/config/options';
import { isPromise } from '@millrace/platform/value-kinds';
import type { RecordHeader } from '@millrace/protocol';
import type { InputSerializer, KeySerializer } from '@millrace/serialization';
import { serdeFailure, type Retry } from '../failures/failed-record.js';
import type { StreamRecord } from '../processor.js';
import { immediate } from '../promises.js';
import { innerUses, refuseDate } from '../serdes.js';
import type { SinkNode } from '../topology/topology.js';
import { isCopyHeader } from '../truncation/event-copies.js';
import type { RawRecord } from './record-queues.js';
import type { OutputRecord, RecordCollector } from './stream-task.js';

type Bytes = Uint8Array | null;
export type HeaderPairs = [string, Uint8Array | string | null][];

/** A list: the partitioner has chosen any number of partitions. */
export type Written = OutputRecord | OutputRecord[];

export interface SinkWriterOptions {
  readonly nameOnBrokers: (topic: string) => string;
  /** Whether only this application reads the topic. */
  readonly isInternal: boolean;
  readonly collector: RecordCollector;
  readonly retry: Retry;
  /** Returns a record that can wait. */
  readonly keep: (record: StreamRecord) => StreamRecord;
}

const schemaIdHeaders = { key: '__key_schema_id', value: '__value_schema_id' } as const;
/** A function can choose any number of topics. */
const MAX_PREPARED_TOPICS = 10_000;

export class SinkWriter {
  readonly #sink: SinkNode;
  readonly #options: SinkWriterOptions;
  readonly #topic: string | null;
  /** The topics for which serdes inside of others have their schemas. Null if none needs that, or if `start` has done it. */
  readonly #prepared: Set<string> | null;

  constructor(sink: SinkNode, options: SinkWriterOptions) {
    this.#sink = sink;
    this.#options = options;
    this.#topic = typeof sink.topic === 'string' ? options.nameOnBrokers(sink.topic) : null;
    const hasSchemas = this.#innerUses('').some(({ serde }) => serde.serializer.prepare !== undefined);
    this.#prepared = this.#topic === null && hasSchemas ? new Set() : null;
  }

  /** `input` is the record that has led to this one. Returns a promise only if a registry or a broker must be asked. */
  write(record: StreamRecord, input: RawRecord | null): Written | Promise<Written> {
    const topic = this.#topic ?? this.#chooseTopic(record);
    const written = this.#writeTo(topic, record, input);
    if (!(written instanceof Promise)) return written;
    const kept = this.#options.keep(record);
    return this.#retried(topic, written, () => this.#writeTo(topic, kept, input));
  }

  #chooseTopic(record: StreamRecord): string {
    const choose = this.#sink.topic as Exclude<SinkNode['topic'], string>;
    const topic = choose(record);
    if (typeof topic === 'string') return this.#options.nameOnBrokers(topic);
    const what = `to(): the function that chooses the topic of ${this.#sink.name}`;
    throw new TypeError(`${what} returned ${valueText(immediate(what, topic))}: expected the name of a topic`);
  }

  async #retried(topic: string, first: Promise<Written>, again: () => Written | Promise<Written>): Promise<Written> {
    for (let attempts = 0; ; attempts++) {
      try {
        return await (attempts === 0 ? first : again());
      } catch (thrown) {
        const error = serdeFailure(thrown, topic);
        const waited = this.#options.retry(error, attempts);
        if (waited === null) throw error;
        await waited;
      }
    }
  }

  #writeTo(topic: string, record: StreamRecord, input: RawRecord | null): Written | Promise<Written> {
    if (this.#prepared?.has(topic) === false) return this.#after(this.#prepare(topic), record, (kept) => this.#writeTo(topic, kept, input));
    const count = this.#sink.partitioner === undefined && !this.#isForAll(record) ? 0 : this.#options.collector.partitionCount(topic);
    if (typeof count === 'number') return this.#serialize(topic, count, record, input);
    return this.#after(count, record, (kept, known) => this.#serialize(topic, known, kept, input));
  }

  #serialize(topic: string, partitionCount: number, record: StreamRecord, input: RawRecord | null): Written | Promise<Written> {
    const sink = this.#sink;
    const chosen = this.#isForAll(record)
      ? Array.from({ length: partitionCount }, (_, partition) => partition)
      : sink.partitioner?.(topic, record.key, record.value, partitionCount);
    if (typeof chosen === 'object') immediate(`the partitioner of ${sink.name}`, chosen);
    // The ID of a schema describes the bytes of the input, and would make other bytes unreadable.
    const pairs: HeaderPairs = [];
    for (const header of record.headers) if (!isSchemaId(header)) pairs.push([header.key, header.value]);
    const { timestamp } = record;
    const keptCount = pairs.length;
    const complete = (key: Bytes, value: Bytes): Written => {
      if (this.#options.isInternal) {
        refuseDate(sink.key, topic, key);
        refuseDate(sink.value, topic, value);
      }
      const isUnchanged = record.headers.length === 0 && pairs.length === 0;
      const headers = isUnchanged ? record.headers : pairs.map(headerOf);
      if (keptCount < record.headers.length && input !== null)
        this.#keepSchemaIds(headers as RecordHeader[], record, input, { key, value });
      if (typeof chosen !== 'object' || chosen === null) return { topic, partition: chosen ?? undefined, key, value, timestamp, headers };
      return chosen.map((partition) => ({ topic, partition, key, value, timestamp, headers }));
    };
    const keys: KeySerializer<unknown> = sink.key.serializer;
    keys.checkKey?.(topic, record.key);
    const key = keys.serialize(topic, record.key, pairs);
    if (isPromise(key))
      return this.#after<Bytes>(key, record, async (kept, bytes) => complete(bytes, await this.#valueBytes(topic, kept.value, pairs)));
    const value = this.#valueBytes(topic, record.value, pairs);
    return isPromise(value) ? Promise.resolve(value).then((bytes) => complete(key, bytes)) : complete(key, value);
  }

  /** A truncate event goes to every partition of a repartition topic. */
  #isForAll({ key, headers }: StreamRecord): boolean {
    return key === null && this.#options.isInternal && headers.some(isCopyHeader);
  }

  #valueBytes(topic: string, value: unknown, headers: HeaderPairs): Bytes | Promise<Bytes> {
    const serializer: InputSerializer<unknown> = this.#sink.value.serializer;
    if (this.#options.isInternal && serializer.serializeInput !== undefined) return serializer.serializeInput(topic, value, headers);
    return serializer.serialize(topic, value, headers);
  }

  /** Bytes that are copied as they are still have their schema. */
  #keepSchemaIds(headers: RecordHeader[], record: StreamRecord, input: RawRecord, written: Pick<RawRecord, 'key' | 'value'>): void {
    for (const header of record.headers.filter(isSchemaId)) {
      const part = header.key === schemaIdHeaders.key ? 'key' : 'value';
      const [before, after] = [input[part], written[part]];
      const isCopy = before !== null && after !== null && Buffer.compare(before, after) === 0;
      // A processor that adds the header itself knows its bytes.
      const isOwn = !input.headers.some(({ key }) => key === header.key) && this.#sink[part].serializer.prepare === undefined;
      if ((isCopy || isOwn) && !headers.some(({ key }) => key === header.key)) headers.push(header);
    }
  }

  async #after<T>(
    promise: PromiseLike<T>,
    record: StreamRecord,
    write: (kept: StreamRecord, result: T) => Written | Promise<Written>,
  ): Promise<Written> {
    const kept = this.#options.keep(record);
    return write(kept, await promise);
  }

  #innerUses(topic: string): ReturnType<typeof innerUses> {
    return [this.#sink.key, this.#sink.value].flatMap((serde) => innerUses(serde, topic));
  }

  async #prepare(topic: string): Promise<void> {
    for (const use of this.#innerUses(topic)) await use.serde.serializer.prepare?.(use.topic);
    if (this.#prepared!.size >= MAX_PREPARED_TOPICS) this.#prepared!.clear();
    this.#prepared!.add(topic);
  }
}

function isSchemaId({ key }: RecordHeader): boolean {
  return key === schemaIdHeaders.value || key === schemaIdHeaders.key;
}

export function headerOf([key, value]: HeaderPairs[number]): RecordHeader {
  return { key, value: typeof value === 'string' ? Buffer.from(value) : value };
}

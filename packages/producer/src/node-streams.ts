/** A producer as a stream of Node.js. This is an entry of its own, so that the package still runs in browsers. */
import { AsyncResource } from 'node:async_hooks';
import { Writable, type WritableOptions } from 'node:stream';
import { checkedNumber, checkOptionNames, valueText } from '@millrace/config/options';
import { checkSignal, type RecordOutputs, recordOutputs, recordScopes, TimeSlice } from '@millrace/network-client';
import { nodeClock, nodeTimers } from '@millrace/platform';
import { memberProblem } from '@millrace/serialization';
import type { ProducerRecord, RecordMetadata } from './producer-record.js';

export interface ProducerStreamOptions<Chunk> {
  /** The topic of chunks that name none: strings, bytes, `{ key, value }`, and the records of a consumer. */
  readonly topic?: string;
  /** Called in the order of the chunks, when a chunk and all before it are acknowledged. A promise is awaited. */
  readonly onWritten?: (chunk: Chunk, metadata: RecordMetadata) => unknown;
  /** The number of chunks that may wait for the broker. Default 1000. */
  readonly highWaterMark?: number;
  /** Destroys the stream with an AbortError. */
  readonly signal?: AbortSignal | undefined;
}

/** A producer or a transaction. */
export interface RecordSender {
  send(record: never): Promise<RecordMetadata>;
}

/**
 * Sends each chunk as a record. A write succeeds when the broker has acknowledged it, so `pipeline` resolves after all records are
 * written, and rejects with the first failure. The stream does not close the producer.
 */
// oxlint-disable-next-line typescript/no-explicit-any -- the chunks of Node.js have no type, so none can be inferred
export function producerStream<Chunk = any>(producer: RecordSender, options: ProducerStreamOptions<Chunk> = {}): Writable {
  if (typeof (producer as Partial<RecordSender> | null)?.send !== 'function')
    throw new TypeError(`producerStream: expected a Producer or a transaction, but got ${valueText(producer)}`);
  const names = { topic: {}, onWritten: {}, highWaterMark: {}, signal: {} };
  checkOptionNames<ProducerStreamOptions<Chunk>>('producerStream', options, names, "{ topic: 'orders' }");
  const { topic, onWritten = () => {} } = options;
  if (typeof onWritten !== 'function')
    throw new TypeError(`producerStream: onWritten: expected a function, but got ${valueText(onWritten)}`);
  const slice = new TimeSlice({ clock: nodeClock(), timers: nodeTimers() });
  const send = async (chunks: readonly Chunk[], origins: readonly Origin[]): Promise<void> => {
    const records = chunks.map((chunk) => recordOf(chunk, topic));
    // Serializers and `onWritten` are users' code, and a consumer in the same pipeline must go on with its heartbeats.
    const sent: Promise<PromiseSettledResult<RecordMetadata>[]>[] = [];
    for (const [index, record] of records.entries()) {
      if (slice.isOver) await slice.next();
      sent.push(Promise.allSettled([origins[index]!.scope.runInAsyncScope(() => producer.send(record as never))]));
    }
    for (const [index, outcome] of (await Promise.all(sent)).flat().entries()) {
      if (outcome.status === 'rejected') throw outcome.reason;
      if (slice.isOver) await slice.next();
      const { outputs } = origins[index]!;
      if (outputs !== null) outputs.unwritten--;
      await onWritten(chunks[index]!, outcome.value);
    }
  };
  const stream: ChunkStream = new ChunkStream({
    objectMode: true,
    highWaterMark: checkedNumber('producerStream: highWaterMark', options.highWaterMark ?? 1_000, 1),
    signal: checkSignal('producerStream', options.signal),
    writev: (chunks, done) =>
      void send(
        chunks.map(({ chunk }) => chunk as Chunk),
        stream.origins.splice(0, chunks.length),
      ).then(() => done(), done),
  });
  return stream;
}

interface Origin {
  readonly scope: NonNullable<ReturnType<typeof recordScopes.get>>;
  readonly outputs: RecordOutputs | null;
}

/** Notes where each chunk comes from when it is written. Later it leaves the buffer in the trace context of another chunk. */
class ChunkStream extends Writable {
  /** Those of the buffered chunks. */
  readonly origins: Origin[] = [];
  readonly #stages: object[] = [];
  #last: RecordOutputs | null = null;

  constructor(options: WritableOptions) {
    super(options);
    this.on('pipe', (stage) => this.#stages.push(stage));
    this.on(
      'unpipe',
      (stage) => stage.readableEnded && this.#stages.includes(stage) && this.#stages.splice(this.#stages.indexOf(stage), 1),
    );
    this.on('finish', () => this.#last !== null && (this.#last.isComplete = true));
  }

  override write(chunk: unknown, ...rest: unknown[]): boolean {
    if (chunk !== null) this.#note(chunk);
    return super.write(chunk, ...(rest as []));
  }

  override end(chunk?: unknown, ...rest: unknown[]): this {
    if (chunk !== null && chunk !== undefined && typeof chunk !== 'function') this.#note(chunk);
    return super.end(chunk, ...(rest as []));
  }

  #note(chunk: unknown): void {
    if (!this.writable) return;
    const record = typeof chunk !== 'object' || ArrayBuffer.isView(chunk) ? undefined : [chunk, ...Object.values(chunk!)].find(isConsumed);
    let outputs: RecordOutputs | null = null;
    if (record !== undefined && record !== chunk) {
      outputs = recordOutputs.get(record) ?? { unwritten: 0, isComplete: false, stages: this.#stages };
      if (this.#last !== null && this.#last !== outputs) this.#last.isComplete = true;
      recordOutputs.set(record, (this.#last = outputs));
      outputs.unwritten++;
    }
    this.origins.push({ outputs, scope: (record && recordScopes.get(record)) ?? new AsyncResource('millrace.chunk') });
  }
}

function isConsumed(value: unknown): value is object {
  return typeof value === 'object' && value !== null && 'leaderEpoch' in value;
}

/** @throws TypeError */
function recordOf(chunk: unknown, topic: string | undefined): ProducerRecord<unknown, unknown> {
  const given = (typeof chunk !== 'object' || ArrayBuffer.isView(chunk) ? { value: chunk } : chunk) as Partial<
    ProducerRecord<unknown, unknown>
  >;
  if (!('value' in given || 'leaderEpoch' in given))
    throw new TypeError(`producerStream: expected a string, bytes or { key, value }, but got ${valueText(chunk)}`);
  const problem = memberProblem(given);
  if (problem !== null) throw new TypeError(`producerStream: ${problem}`);
  const { partition, key, value, headers, timestamp } = given;
  // The topic, partition and time of a record that was read belong to its original.
  const isRead = 'leaderEpoch' in given;
  const target = isRead ? topic : (given.topic ?? topic);
  if (target === undefined) throw new TypeError('producerStream: a chunk names no topic to write to; pass the option topic');
  return isRead ? { topic: target, key, value, headers } : { topic: target, partition, key, value, headers, timestamp };
}

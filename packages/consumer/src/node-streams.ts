/** A consumer as a stream of Node.js. This is an entry of its own, so that the package still runs in browsers. */
import { AsyncResource } from 'node:async_hooks';
import { type Duplex, Readable, type Writable } from 'node:stream';
import { checkOptionNames, valueText } from '@millrace/config/options';
import { checkSignal, recordOutputs, recordScopes } from '@millrace/network-client';
import { warn } from '@millrace/platform/warnings';
import type { ConsumerRecord } from './consumer-record.js';
import type { Consumer } from './consumer.js';
import { feeds, type RecordFeed } from './record-feed.js';

export interface ConsumerStreamOptions {
  /** Only `processed` marks records, also if a writable follows directly. For one that reports success before it has stored a record. */
  readonly explicit?: boolean;
  /** Destroys the stream with an AbortError. */
  readonly signal?: AbortSignal | undefined;
}

/** A pipeline that has marked nothing for this long probably never will. */
const UNMARKED_WARNING_MS = 30_000;

/**
 * The records of a consumer that has a subscription or partitions. Only processed records are committed: those that a writable directly
 * behind this stream has written, and those passed to `processed`. The stream does not close the consumer.
 */
export function consumerStream(consumer: Consumer, options: ConsumerStreamOptions = {}): ConsumerStream {
  return new ConsumerStream(consumer, options);
}

export class ConsumerStream extends Readable {
  readonly #feed: RecordFeed;
  readonly #isExplicit: boolean;
  #isWanted = false;
  #isStopping = false;
  #isPumping = false;
  /** Aborted when the stream gives the consumer back. */
  readonly #released = new AbortController();
  /** When to warn that no record was marked; null before the first record. */
  #warningMs: number | null = null;
  #sink: { readonly destination: Writable; detach(): void } | null = null;
  /** The streams that follow this one through `pipe`. */
  readonly #stages = new Set<Duplex>();
  /** The number of `for await` loops over these streams that have a chunk, and may still make others of it. */
  #busyLoops = 0;
  /** The record of the loop over this stream itself. */
  #inLoop: unknown = null;
  #lastMarked: ConsumerRecord | null = null;
  /** A marked record is not processed before all its chunks are written. */
  readonly #held = new Set<ConsumerRecord>();

  /** Call `consumerStream` instead. */
  constructor(consumer: Consumer, options: ConsumerStreamOptions) {
    const feed = feeds.get(consumer);
    if (feed === undefined) throw new TypeError(`consumerStream: expected a Consumer, but got ${valueText(consumer)}`);
    checkOptionNames<ConsumerStreamOptions>('consumerStream', options, { explicit: {}, signal: {} }, '{ signal }');
    const { explicit = false } = options;
    if (typeof explicit !== 'boolean') throw new TypeError(`consumerStream: explicit=${valueText(explicit)}: expected true or false`);
    const signal = checkSignal('consumerStream', options.signal);
    signal?.throwIfAborted();
    feed.begin('consumerStream');
    // The consumer has the buffer. Node.js would pass on all records of another one without a turn of the event loop.
    super({ objectMode: true, highWaterMark: 1, signal });
    this.#feed = feed;
    this.#isExplicit = explicit;
    feed.handed.isStreaming = true;
    feed.handed.settleStream = () => this.#settle();
    watchLoops(this, (record) => (this.#inLoop = record));
  }

  /** Lets the consumer commit this record and those before it in its partition. Call it in the last stage of a pipeline only. */
  processed(record: ConsumerRecord): void {
    if (typeof (record as Partial<ConsumerRecord> | null)?.offset !== 'number')
      throw new TypeError(`processed: expected a record of this stream, but got ${valueText(record)}`);
    this.#warningMs = Infinity;
    // Settling the record at its own last chunk would make this call look like a second mark.
    if (record !== this.#lastMarked) this.#settle();
    const hasOutputs = recordOutputs.has(record);
    if (record === this.#lastMarked && !this.#held.has(record)) {
      warn(
        this.#feed.platform.logger,
        'MLR_PROCESSED_TWICE',
        'processed was called twice for a record. If a stage splits records, call it only for the last chunk, or a failure loses the others',
        { oncePer: this },
      );
    }
    this.#lastMarked = record;
    if (hasOutputs) this.#held.add(record);
    this.#feed.handed.processed(record, hasOutputs ? record.offset - 1 : record.offset);
    this.#feed.spans.endUpTo(record);
  }

  /** Node.js has no event for the next stage of a stream, nor for a loop that asks for its next chunk. */
  #follow(stage: Duplex): void {
    if (this.#stages.has(stage) || !(Symbol.asyncIterator in stage)) return;
    this.#stages.add(stage);
    const pipe = stage.pipe.bind(stage);
    stage.pipe = (next, options) => {
      if ('read' in next) this.#follow(next as unknown as Duplex);
      return pipe(next, options);
    };
    watchLoops(stage, (chunk) => (this.#busyLoops += chunk === null ? -1 : 1));
  }

  /** Marks the held records of which no further chunk can come. */
  #settle(): void {
    for (const record of this.#held) {
      const { unwritten, isComplete, stages } = recordOutputs.get(record)!;
      if (unwritten > 0 || (!isComplete && (this.#inLoop === record || this.#busyLoops > 0 || [...this.#stages, ...stages].some(isBusy))))
        continue;
      this.#held.delete(record);
      this.#feed.handed.processed(record);
    }
  }

  /** Ends the stream in order: the pipeline finishes the records that it has. Close the consumer afterwards, which commits them. */
  stop(): void {
    this.#isStopping = true;
    if (!this.#released.signal.aborted) this._read();
  }

  /** The callbacks of a writable tell which records are processed. Those of a transform only tell that the records have moved on. */
  override pipe<T extends NodeJS.WritableStream>(destination: T, options?: { end?: boolean | undefined }): T {
    if (this.#sink !== null)
      throw new TypeError('pipe: commits can follow only one writable; pass explicit: true to consumerStream, and call processed');
    if ('read' in destination) this.#follow(destination as unknown as Duplex);
    if (this.#isExplicit || 'read' in destination) return super.pipe(destination, options);
    this.#writeTo(destination as unknown as Writable, options?.end !== false);
    return destination;
  }

  override unpipe(destination?: NodeJS.WritableStream): this {
    if (destination === undefined || destination === this.#sink?.destination) this.#sink?.detach();
    return super.unpipe(destination);
  }

  override _read(): void {
    this.#isWanted = true;
    if (this.#isPumping) return this.#feed.wake();
    this.#isPumping = true;
    void this.#pump();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (error !== null && !this.#released.signal.aborted) this.#feed.spans.endAll(error);
    this.#release();
    done(error);
  }

  /** In the same turn, because `pipeline` rejects without waiting for this stream, and the application may read again at once. */
  #release(): void {
    if (this.#released.signal.aborted) return;
    this.#released.abort();
    this.#feed.handed.putBackAhead();
    this.#feed.handed.isStreaming = false;
  }

  #writeTo(destination: Writable, ends: boolean): void {
    const write = (record: ConsumerRecord): void => {
      const hasRoom = destination.write(record, (error) => {
        if (error === undefined || error === null) this.processed(record);
      });
      if (!hasRoom) this.pause();
    };
    const resume = (): void => void this.resume();
    const end = (): void => void (ends && destination.end());
    const detach = (): void => {
      this.#sink = null;
      this.pause().off('data', write).off('end', end);
      destination.off('drain', resume).off('close', detach).emit('unpipe', this);
    };
    this.#sink = { destination, detach };
    destination.on('drain', resume).on('close', detach).emit('pipe', this);
    this.on('data', write).on('end', end).resume();
  }

  /** Goes on while the pipeline is full, so that the consumer stays in its group and commits. */
  async #pump(): Promise<void> {
    const feed = this.#feed;
    try {
      while (!this.destroyed && !this.#isStopping && feed.closing() === null) {
        const record = this.#isWanted ? feed.take() : undefined;
        if (record === undefined) {
          await feed.advance(this.#isWanted, this.#released.signal);
          this.#warnOfUnmarked();
          continue;
        }
        feed.handed.streamed(record);
        feed.spans.streamed(record, keepScope);
        this.#warningMs ??= feed.platform.clock.monotonic() + UNMARKED_WARNING_MS;
        this.#isWanted = false;
        if (this.push(record)) this.#isWanted = true;
      }
      this.#release();
      if (!this.destroyed) this.push(null);
    } catch (error) {
      this.destroy(error as Error);
    }
  }

  #warnOfUnmarked(): void {
    const { clock, logger } = this.#feed.platform;
    if (clock.monotonic() < (this.#warningMs ?? Infinity)) return;
    this.#warningMs = Infinity;
    warn(
      logger,
      'MLR_NEVER_PROCESSED',
      'no record of a stream is marked as processed, so none is committed. Call stream.processed(record) in the last stage',
    );
  }
}

/** Reports each chunk that a loop gets, and null when it asks for the next. A loop that fails keeps its chunk. */
function watchLoops(stream: Readable, onChunk: (chunk: unknown) => void): void {
  const iterate = stream[Symbol.asyncIterator].bind(stream);
  stream[Symbol.asyncIterator] = async function* () {
    for await (const chunk of iterate()) {
      onChunk(chunk);
      yield chunk;
      onChunk(null);
    }
    return undefined;
  };
}

/** A stream that was destroyed before its end may have dropped chunks. */
function isBusy({ readableLength = 0, writableLength = 0, destroyed = false, readableEnded = false }: Partial<Duplex>): boolean {
  return (destroyed && !readableEnded) || readableLength + writableLength > 0;
}

function keepScope(record: ConsumerRecord): void {
  recordScopes.set(record, new AsyncResource('millrace.record'));
}

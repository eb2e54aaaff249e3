/**
 * The promises that `send` and `sendBatch` return. They do nothing until somebody looks at them: a native promise per record would make
 * sending three times slower, and a failure would end the process as an unhandled rejection. A failure that nobody awaits is reported by
 * `UnawaitedFailures` instead.
 */
import type { TracedRecord } from '@millrace/network-client';
import type { ProducerBatch } from './producer-batch.js';
import type { RecordMetadata } from './producer-record.js';

abstract class LazyPromise<T> implements Promise<T> {
  get [Symbol.toStringTag](): string {
    return 'Promise';
  }

  // oxlint-disable-next-line unicorn/no-thenable -- it implements all of a promise
  abstract then<A = T, B = never>(
    onFulfilled?: ((value: T) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B>;

  catch<B = never>(onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null): Promise<T | B> {
    return this.then(null, onRejected);
  }

  finally(onFinally?: (() => void) | null): Promise<T> {
    return this.then().finally(onFinally);
  }
}

/** Where a record is, after it had to wait. */
export interface Appended {
  readonly batch: ProducerBatch;
  readonly index: number;
  readonly timestamp: number;
}

/** The outcome of a record that is in a batch. */
export class PendingRecord extends LazyPromise<RecordMetadata> {
  readonly #batch: ProducerBatch;
  readonly #index: number;
  readonly #timestamp: number;

  constructor(batch: ProducerBatch, index: number, timestamp: number) {
    super();
    this.#batch = batch;
    this.#index = index;
    this.#timestamp = timestamp;
  }

  static lastOf(batch: ProducerBatch): PendingRecord {
    return new PendingRecord(batch, batch.recordCount - 1, batch.lastTimestamp);
  }

  static at({ batch, index, timestamp }: Appended): PendingRecord {
    return new PendingRecord(batch, index, timestamp);
  }

  /** @param isCollected whether this look counts as a sign that the application collects its promises */
  outcome(isCollected: boolean): Promise<RecordMetadata> {
    return this.#follow(isCollected);
  }

  /** Ends the trace with the outcome. The record still counts as one that nobody awaits. */
  observe(traced: TracedRecord): void {
    void this.#batch.done.then(() => {
      const failure = this.#batch.failureOf(this.#index);
      traced.end(failure === null ? this.#batch.metadataOf(this.#index, this.#timestamp) : null, failure);
    });
  }

  // oxlint-disable-next-line unicorn/no-thenable -- it implements all of a promise
  then<A = RecordMetadata, B = never>(
    onFulfilled?: ((metadata: RecordMetadata) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    return this.#follow(this.#index < this.#batch.recordCount - 1, onFulfilled, onRejected);
  }

  #follow<A = RecordMetadata, B = never>(
    isCollected: boolean,
    onFulfilled?: ((metadata: RecordMetadata) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.#batch.markAwaited(this.#index);
    if (isCollected) this.#batch.collectedPromises++;
    // Both callbacks belong to one step: an error thrown by `onFulfilled` must not reach `onRejected`.
    return this.#batch.done.then((): A | B | PromiseLike<A | B> => {
      const failure = this.#batch.failureOf(this.#index);
      if (failure !== null) {
        if (typeof onRejected === 'function') return onRejected(failure);
        throw failure;
      }
      const metadata = this.#batch.metadataOf(this.#index, this.#timestamp);
      return typeof onFulfilled === 'function' ? onFulfilled(metadata) : (metadata as A);
    });
  }
}

/** The outcome of a record that was not put into a batch at once: it waits, or was refused. */
export class WaitingRecord extends LazyPromise<RecordMetadata> {
  static #count = 0;
  readonly #number = ++WaitingRecord.#count;
  readonly #appended: Promise<Appended>;
  #outcome: Promise<RecordMetadata> | null = null;
  #isAwaited = false;
  /** Set while its failure counts as one that the program has not seen. */
  onAwaited: (() => void) | null = null;

  constructor(appended: Promise<Appended>) {
    super();
    this.#appended = appended;
  }

  get isAwaited(): boolean {
    return this.#isAwaited;
  }

  /** The caller handles a failure from now on, and must mark the record as awaited in its batch. */
  claim(): Promise<Appended> {
    if (!this.#isAwaited) this.onAwaited?.();
    this.#isAwaited = true;
    return this.#appended;
  }

  // oxlint-disable-next-line unicorn/no-thenable -- it implements all of a promise
  then<A = RecordMetadata, B = never>(
    onFulfilled?: ((metadata: RecordMetadata) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    const isCollected = this.#number < WaitingRecord.#count;
    this.#outcome ??= this.claim().then((appended) => PendingRecord.at(appended).outcome(isCollected));
    return this.#outcome.then(onFulfilled, onRejected);
  }
}

/** A promise that is made when somebody first looks at it. */
export class PromiseOnDemand<T> extends LazyPromise<T> {
  readonly #make: () => Promise<T>;
  #promise: Promise<T> | null = null;

  constructor(make: () => Promise<T>) {
    super();
    this.#make = make;
  }

  // oxlint-disable-next-line unicorn/no-thenable -- it implements all of a promise
  then<A = T, B = never>(
    onFulfilled?: ((value: T) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.#promise ??= this.#make();
    return this.#promise.then(onFulfilled, onRejected);
  }
}

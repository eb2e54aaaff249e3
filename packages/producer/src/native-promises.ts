/**
 * Native promises for the records of one batch. `Promise.all` wraps every lazy promise in a native one, which takes a third of the CPU time
 * of a program that collects its promises. These need no wrapper and share one callback. Like lazy ones, they know whether they are awaited.
 */
import type { RecordMetadata } from './producer-record.js';

export interface BatchOutcome {
  readonly done: Promise<void>;
  failureOf(index: number): Error | null;
  metadataOf(index: number, timestamp: number): RecordMetadata;
  markAwaited(index: number): void;
}

const ignored = Symbol('ignored');
const onLook = Symbol('onLook');
type Watched = Promise<RecordMetadata> & { [ignored]?: boolean; [onLook]?: () => void };

const MAX_UNMARKED = 65_536;

/**
 * Knows which promises nobody has looked at. A mark on each promise costs a twentieth of the CPU time, and `Promise.all` looks at them in the
 * order of their creation. So new promises stand in a list with a cursor, and only those that it has not passed get a mark.
 */
class Looks {
  readonly #unmarked: (Watched | undefined)[] = [];
  #count = 0;
  #cursor = 0;

  add(promise: Watched): void {
    if (this.#count === MAX_UNMARKED) this.markIgnored();
    this.#unmarked[this.#count++] = promise;
  }

  lookAt(promise: Watched): void {
    if (this.#cursor < this.#count && this.#unmarked[this.#cursor] === promise) {
      this.#cursor++;
      return;
    }
    // `Promise.all` looks twice.
    if (this.#cursor > 0 && this.#unmarked[this.#cursor - 1] === promise) return;
    if (!this.isIgnored(promise)) return;
    promise[ignored] = false;
    promise[onLook]?.();
  }

  isIgnored(promise: Watched): boolean {
    this.markIgnored();
    return promise[ignored] === true;
  }

  /** Empties the list. */
  markIgnored(): void {
    if (this.#count === 0) return;
    for (let at = this.#cursor; at < this.#count; at++) this.#unmarked[at]![ignored] = true;
    void this.#unmarked.fill(undefined, 0, this.#count);
    this.#count = 0;
    this.#cursor = 0;
  }
}

const looks = new Looks();

/** An application can replace the global one later. */
const BasePromise = Promise;

/** ECMAScript has `await`, `then` and the methods of `Promise` read `constructor`, and wrap only a promise that has another one. */
const watchedPrototype: object = Object.create(BasePromise.prototype, {
  constructor: {
    get(this: Watched): PromiseConstructor {
      looks.lookAt(this);
      return BasePromise;
    },
  },
}) as object;

export class NativePromises {
  readonly #batch: BatchOutcome;
  readonly #done: Promise<void>;
  /** Both are by the index of the record, and have gaps for records with a lazy promise. */
  readonly #promises: (Watched | undefined)[] = [];
  readonly #timestamps: number[] = [];
  #nextIndex = 0;

  constructor(batch: BatchOutcome) {
    this.#batch = batch;
    this.#done = BasePromise.resolve(batch.done);
  }

  /** Indexes must increase, because callbacks run in the order in which they were added. */
  add(index: number, timestamp: number): Promise<RecordMetadata> {
    const promise = Object.setPrototypeOf(this.#done.then(this.#settleNext), watchedPrototype) as Watched;
    looks.add(promise);
    this.#promises[index] = promise;
    this.#timestamps[index] = timestamp;
    return promise;
  }

  isAwaited(index: number): boolean {
    const promise = this.#promises[index];
    return promise !== undefined && !looks.isIgnored(promise);
  }

  readonly #settleNext = (): RecordMetadata => {
    // The list must not keep settled promises in memory.
    looks.markIgnored();
    while (this.#promises[this.#nextIndex] === undefined) this.#nextIndex++;
    const index = this.#nextIndex++;
    const failure = this.#batch.failureOf(index);
    if (failure === null) {
      // A batch that has reached the old generation would keep its promises and their results until the next full collection.
      this.#promises[index] = undefined;
      return this.#batch.metadataOf(index, this.#timestamps[index]!);
    }
    // A failure that nobody awaits goes to `onError`, and must not end the process as an unhandled rejection.
    const promise = this.#promises[index]!;
    const isIgnored = looks.isIgnored(promise);
    promise.catch(() => {});
    promise[ignored] = isIgnored;
    if (isIgnored) promise[onLook] = () => this.#batch.markAwaited(index);
    else this.#batch.markAwaited(index);
    throw failure;
  };
}

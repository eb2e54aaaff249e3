/** Controller requests that wait until their records are committed, and those of clients until their changes are carried out on this node. */
import { ErrorCode } from '@millrace/protocol/internal';

/**
 * A client waits until the topics that it has created accept records. A broker does not: its heartbeats would come too late while this
 * node creates many partitions, and it would be fenced.
 */
export type WaitUntil = 'committed' | 'applied';

/**
 * Clients wait for the changes of this many records. Carrying out thousands of new partitions takes longer than a client waits for a
 * response, and Kafka does not wait for them at all.
 */
const MOST_AWAITED_RECORDS = 500;

interface Waiter {
  readonly offset: number;
  readonly until: WaitUntil;
  readonly done: (errorCode: number) => void;
}

export class CommitWaiters {
  readonly #onFailed: (error: unknown) => void;
  #waiters: Waiter[] = [];
  /** The changes that are being carried out; null if there are none. */
  #publishing: Promise<void> | null = null;
  /** The changes of all records before this offset are carried out. */
  #appliedOffset = 0;

  constructor(onFailed: (error: unknown) => void) {
    this.#onFailed = onFailed;
  }

  /** Call this in ascending order of offsets. */
  add(offset: number, until: WaitUntil, done: (errorCode: number) => void): void {
    this.#waiters.push({ offset, until, done });
  }

  /** Everything below `highWatermark` is committed. `publishing` resolves when its changes are carried out; null if they already are. */
  committed(highWatermark: number, publishing: Promise<void> | null): void {
    if (publishing !== null) this.#publish(publishing, highWatermark);
    else if (this.#publishing === null) this.#appliedOffset = highWatermark;
    const count = this.#waiters.findIndex((waiter) => waiter.offset >= highWatermark);
    for (const { offset, until, done } of this.#waiters.splice(0, count < 0 ? this.#waiters.length : count)) {
      const isLong = offset - this.#appliedOffset >= MOST_AWAITED_RECORDS;
      if (until === 'committed' || this.#publishing === null || isLong) done(ErrorCode.NONE);
      else
        this.#publishing.then(
          () => done(ErrorCode.NONE),
          () => done(ErrorCode.UNKNOWN_SERVER_ERROR),
        );
    }
  }

  #publish(publishing: Promise<void>, endOffset: number): void {
    this.#publishing = publishing;
    const settle = (): void => {
      if (this.#publishing !== publishing) return;
      this.#publishing = null;
      this.#appliedOffset = endOffset;
    };
    publishing.then(settle, this.#onFailed);
  }

  fail(errorCode: number): void {
    for (const waiter of this.#waiters.splice(0)) waiter.done(errorCode);
  }
}

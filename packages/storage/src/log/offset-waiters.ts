/** Callbacks for the moment at which a log reaches an offset. Their `Outcome` says that it has, or why it never will. */
interface Waiter<Outcome> {
  readonly offset: number;
  readonly run: (outcome: Outcome) => void;
}

export class OffsetWaiters<Outcome> {
  readonly #success: Outcome;
  /** Sorted by offset: a retried batch may wait for a lower offset than newer batches. */
  readonly #waiters: Waiter<Outcome>[] = [];

  constructor(success: Outcome) {
    this.#success = success;
  }

  get isEmpty(): boolean {
    return this.#waiters.length === 0;
  }

  /** Calls `run` once: when the log reaches the offset, or never will. */
  add(offset: number, run: (outcome: Outcome) => void): void {
    const waiters = this.#waiters;
    let at = waiters.length;
    while (at > 0 && waiters[at - 1]!.offset > offset) at--;
    if (at === waiters.length) waiters.push({ offset, run });
    else waiters.splice(at, 0, { offset, run });
  }

  /** Forgets a callback that has not been called. */
  remove(run: (outcome: Outcome) => void): void {
    const at = this.#waiters.findLastIndex((waiter) => waiter.run === run);
    if (at >= 0) this.#waiters.splice(at, 1);
  }

  /** The log has everything before `offset`. */
  reached(offset: number): void {
    let count = 0;
    while (count < this.#waiters.length && this.#waiters[count]!.offset <= offset) count++;
    if (count === 0) return;
    if (count === 1) return this.#waiters.shift()!.run(this.#success);
    for (const waiter of this.#waiters.splice(0, count)) waiter.run(this.#success);
  }

  /** Fails the callbacks for offsets after `beyond`; -1 fails all. */
  fail(beyond: number, failure: Outcome): void {
    let keep = this.#waiters.length;
    while (keep > 0 && this.#waiters[keep - 1]!.offset > beyond) keep--;
    for (const waiter of this.#waiters.splice(keep)) waiter.run(failure);
  }
}

export function whenReached(waiters: OffsetWaiters<Error | null>, offset: number): Promise<void> {
  return new Promise((resolve, reject) => {
    waiters.add(offset, (failure) => (failure === null ? resolve() : reject(failure)));
  });
}

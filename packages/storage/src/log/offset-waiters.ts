/**
 * Callbacks for the moment at which a log reaches an offset. Their `Outcome` says that it has, or why it never will. They are linked, because
 * each write looks at several of these lists, most of them empty, and an array would cost it a cache miss for each.
 */
interface Waiter<Outcome> {
  readonly offset: number;
  readonly run: (outcome: Outcome) => void;
  previous: Waiter<Outcome> | null;
  next: Waiter<Outcome> | null;
}

export class OffsetWaiters<Outcome> {
  readonly #success: Outcome;
  /** Sorted by offset: a retried batch may wait for a lower offset than newer batches. */
  #first: Waiter<Outcome> | null = null;
  #last: Waiter<Outcome> | null = null;

  constructor(success: Outcome) {
    this.#success = success;
  }

  get isEmpty(): boolean {
    return this.#first === null;
  }

  /** Calls `run` once: when the log reaches the offset, or never will. */
  add(offset: number, run: (outcome: Outcome) => void): void {
    const previous = this.#lastUpTo(offset);
    const next = this.#after(previous);
    const waiter = { offset, run, previous, next };
    this.#join(previous, waiter);
    this.#join(waiter, next);
  }

  /** Forgets a callback that has not been called. */
  remove(run: (outcome: Outcome) => void): void {
    let waiter = this.#last;
    while (waiter !== null && waiter.run !== run) waiter = waiter.previous;
    if (waiter !== null) this.#join(waiter.previous, waiter.next);
  }

  /** The log has everything before `offset`. */
  reached(offset: number): void {
    const first = this.#first;
    if (first === null || first.offset > offset) return;
    let last = first;
    while (last.next !== null && last.next.offset <= offset) last = last.next;
    this.#join(null, last.next);
    last.next = null;
    runAll(first, this.#success);
  }

  /** Fails the callbacks for offsets after `beyond`; -1 fails all. */
  fail(beyond: number, failure: Outcome): void {
    const kept = this.#lastUpTo(beyond);
    const first = this.#after(kept);
    this.#join(kept, null);
    runAll(first, failure);
  }

  #lastUpTo(offset: number): Waiter<Outcome> | null {
    let waiter = this.#last;
    while (waiter !== null && waiter.offset > offset) waiter = waiter.previous;
    return waiter;
  }

  #after(waiter: Waiter<Outcome> | null): Waiter<Outcome> | null {
    return waiter === null ? this.#first : waiter.next;
  }

  /** Makes two waiters neighbours. Null stands for that end of the list. */
  #join(previous: Waiter<Outcome> | null, next: Waiter<Outcome> | null): void {
    if (previous === null) this.#first = next;
    else previous.next = next;
    if (next === null) this.#last = previous;
    else next.previous = previous;
  }
}

/** These waiters must have left their list, because a callback may change it. */
function runAll<Outcome>(first: Waiter<Outcome> | null, outcome: Outcome): void {
  for (let waiter = first; waiter !== null; waiter = waiter.next) waiter.run(outcome);
}

export function whenReached(waiters: OffsetWaiters<Error | null>, offset: number): Promise<void> {
  return new Promise((resolve, reject) => {
    waiters.add(offset, (failure) => (failure === null ? resolve() : reject(failure)));
  });
}

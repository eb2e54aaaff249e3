/** Counts the failed records that the program has not seen, until `flush` or `close` rejects with them. */

/** `flush` and `close` reject with it if records failed while nobody awaited them, and the producer has no `onError`. */
export class UnwrittenRecordsError extends Error {
  override readonly name: string = 'UnwrittenRecordsError';
  /** The number of records since the last such error. */
  readonly count: number;
  /** Why the first of them failed. */
  declare readonly cause: Error;

  constructor(count: number, cause: Error) {
    const what =
      count === 1 ? '1 record was not written, and nobody awaited it' : `${count} records were not written, and nobody awaited them`;
    super(`${what}. The first failure: ${String(cause?.message ?? cause)}`, { cause });
    this.count = count;
  }
}

interface Loss {
  readonly error: Error;
  count: number;
}

/** A server may never call `flush`. Further failures are counted under the last cause. */
const MAX_CAUSES = 100;

export class LostRecords {
  #losses = new Set<Loss>();
  #last: Loss | null = null;

  get isEmpty(): boolean {
    return this.#losses.size === 0;
  }

  /** Returns a function that takes back one of the records, for a program that awaits it after all. */
  add(error: Error, count: number): () => void {
    const losses = this.#losses;
    const loss = losses.size >= MAX_CAUSES && this.#last !== null ? this.#last : { error, count: 0 };
    loss.count += count;
    losses.add((this.#last = loss));
    return () => {
      if (--loss.count === 0) losses.delete(loss);
    };
  }

  /** Returns the error for all records since the last call, or null if there are none. */
  take(): UnwrittenRecordsError | null {
    if (this.isEmpty) return null;
    const losses = [...this.#losses];
    this.#losses = new Set();
    return new UnwrittenRecordsError(
      losses.reduce((sum, { count }) => sum + count, 0),
      losses[0]!.error,
    );
  }
}

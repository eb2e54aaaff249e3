/** Work on many items side by side, so that they do not cost a round trip each. */

/** Enough to hide the distance to a server, and few enough to be no burden on it. */
const DEFAULT_CONCURRENCY = 16;

export interface ConcurrencyOptions<T, R> {
  /** How many calls of `work` may run at once. The default is 16. */
  readonly concurrency?: number | undefined;
  /** Gets each result in the order of the items, as soon as those before it were handled. Use it for output, and for changes whose order matters. */
  readonly onResult?: (result: R, item: T) => unknown;
}

/**
 * Calls `work` for each item, and returns the results in the order of the items.
 *
 * It fails as a loop would: with the error of the first failing item, after `onResult` got the results before it. No call starts after a
 * failure, and those that have started end first, so the caller can close what they use.
 */
export async function mapConcurrently<T, R>(
  items: Iterable<T>,
  work: (item: T, index: number) => Promise<R>,
  { concurrency = DEFAULT_CONCURRENCY, onResult }: ConcurrencyOptions<T, R> = {},
): Promise<R[]> {
  if (!(concurrency >= 1)) throw new RangeError(`concurrency=${concurrency}: expected a number ≥ 1`);
  const waiting = [...items].entries();
  const started: { readonly item: T; readonly result: Promise<R> }[] = [];
  let hasFailed = false;
  const stop = (): void => {
    hasFailed = true;
  };
  const startNext = (): boolean => {
    const next = hasFailed ? undefined : waiting.next().value;
    if (next === undefined) return false;
    const [index, item] = next;
    const result = new Promise<R>((resolve) => resolve(work(item, index)));
    started.push({ item, result });
    // This handler runs before the loop below resumes, so the loop never overtakes the list that it reads.
    result.then(startNext, stop);
    return true;
  };
  while (started.length < concurrency && startNext());

  const results: R[] = [];
  try {
    for (const { item, result } of started) {
      const value = await result;
      await onResult?.(value, item);
      results.push(value);
    }
    return results;
  } catch (error) {
    stop();
    await Promise.allSettled(started.map(({ result }) => result));
    throw error;
  }
}

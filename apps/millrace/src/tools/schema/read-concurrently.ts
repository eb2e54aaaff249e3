/** Reads of a registry side by side, so that a tool does not need a round trip for each subject or version. */
import { mapConcurrently, type ConcurrencyOptions } from '@millrace/platform/map-concurrently';
import { RegistryError } from '@millrace/serde/registry';

const TOO_MANY_REQUESTS = 429;

/** For reads within another concurrent read, where the two limits multiply. */
export const nested: { readonly concurrency: number } = { concurrency: 4 };

export interface ReadOptions<Item, Result> extends ConcurrencyOptions<Item, Result> {
  /** Turns the failure of an item into its result, or throws. */
  readonly onError?: (error: unknown, item: Item) => Result;
}

/**
 * Like `mapConcurrently`. Hosted registries limit the rate of requests, so after the first such refusal the items are read one at a time.
 * `read` is then repeated, and must neither print nor change anything.
 */
export function readConcurrently<Item, Result>(
  items: Iterable<Item>,
  read: (item: Item) => Promise<Result>,
  { onError, ...options }: ReadOptions<Item, Result> = {},
): Promise<Result[]> {
  let queue: Promise<unknown> | undefined;
  const inTurn = (item: Item): Promise<Result> => {
    const result = Promise.resolve(queue).then(() => read(item));
    queue = result.catch(() => {});
    return result;
  };
  const atOnce = (item: Item): Promise<Result> =>
    read(item).catch((error: unknown) => {
      if (error instanceof RegistryError && error.status === TOO_MANY_REQUESTS) return inTurn(item);
      throw error;
    });
  return mapConcurrently(
    items,
    (item) => (queue === undefined ? atOnce(item) : inTurn(item)).catch(onError && ((error: unknown) => onError(error, item))),
    options,
  );
}

/** Splits items into layers that need only earlier layers. `items` must list what is needed first. */
export function inLayers<Item>(items: readonly Item[], keyOf: (item: Item) => string, needs: (item: Item) => Iterable<string>): Item[][] {
  const depths = new Map<string, number>();
  const layers: Item[][] = [];
  for (const item of items) {
    const depth = Math.max(-1, ...Array.from(needs(item), (key) => depths.get(key) ?? -1)) + 1;
    depths.set(keyOf(item), depth);
    (layers[depth] ??= []).push(item);
  }
  return layers;
}

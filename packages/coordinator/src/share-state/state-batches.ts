/** The delivery state of a range of records, as logs and requests have it. */
export interface StateBatch {
  readonly firstOffset: number;
  /** Inclusive. */
  readonly lastOffset: number;
  /** 0 available, 2 acknowledged, 3 on the way to the dead-letter topic, 4 archived. */
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

/** With more ranges than this, one pass over all of them is cheaper than a splice for each. */
const MAX_LOCAL_BATCHES = 1_000;

/**
 * Returns ranges that do not overlap, from `startOffset` on. Where the given ones overlap, the one with the higher delivery count wins,
 * and then the one with the higher state. Neighbours with the same state become one range.
 */
export function combineStateBatches(batches: readonly StateBatch[], startOffset: number): StateBatch[] {
  const waiting = batches
    .filter(({ firstOffset, lastOffset }) => lastOffset >= Math.max(firstOffset, startOffset))
    .toSorted((one, other) => other.firstOffset - one.firstOffset);
  const combined: StateBatch[] = [];
  let open: StateBatch[] = [];
  let from = startOffset;
  while (open.length > 0 || waiting.length > 0) {
    if (open.length === 0) from = Math.max(from, waiting.at(-1)!.firstOffset);
    while (waiting.length > 0 && waiting.at(-1)!.firstOffset <= from) open.push(waiting.pop()!);
    const { deliveryState, deliveryCount } = open.reduce((best, one) => (isLater(one, best) ? one : best));
    const end = open.reduce((least, { lastOffset }) => Math.min(least, lastOffset), (waiting.at(-1)?.firstOffset ?? Infinity) - 1);
    append(combined, { firstOffset: from, lastOffset: end, deliveryState, deliveryCount });
    from = end + 1;
    open = open.filter(({ lastOffset }) => lastOffset >= from);
  }
  return combined;
}

/** The same for `stored` ranges that are combined already. It looks only at those near the changes, because there can be tens of thousands. */
export function applyStateBatches(stored: readonly StateBatch[], changes: readonly StateBatch[], startOffset: number): StateBatch[] {
  const batches = stored.slice(indexOf(stored, startOffset));
  if (batches.length > 0 && batches[0]!.firstOffset < startOffset) batches[0] = { ...batches[0]!, firstOffset: startOffset };
  if (changes.length > MAX_LOCAL_BATCHES) return combineStateBatches([...batches, ...changes], startOffset);
  for (const change of combineStateBatches(changes, startOffset)) {
    const from = indexOf(batches, change.firstOffset - 1);
    const near = batches.slice(from, indexOf(batches, change.lastOffset + 1) + 1);
    if (near.length > MAX_LOCAL_BATCHES) return combineStateBatches([...batches, ...changes], startOffset);
    batches.splice(from, near.length, ...combineStateBatches([...near, change], startOffset));
  }
  return batches;
}

/** Returns the index of the first batch that ends at `offset` or later. */
function indexOf(batches: readonly StateBatch[], offset: number): number {
  let low = 0;
  let high = batches.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (batches[middle]!.lastOffset < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

function isLater(one: StateBatch, other: StateBatch): boolean {
  if (one.deliveryCount !== other.deliveryCount) return one.deliveryCount > other.deliveryCount;
  return one.deliveryState > other.deliveryState;
}

function append(batches: StateBatch[], next: StateBatch): void {
  const last = batches.at(-1);
  const continues =
    last?.lastOffset === next.firstOffset - 1 && last.deliveryState === next.deliveryState && last.deliveryCount === next.deliveryCount;
  if (continues) batches[batches.length - 1] = { ...last, lastOffset: next.lastOffset };
  else batches.push(next);
}

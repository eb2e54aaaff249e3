/** A test file that imports this starts its programs with the small heap itself, so `small-heap.long.test.ts` does not run it again. */
export const SMALL_HEAP = '--max-old-space-size=256';

/** For `runBy` of a broker. */
export const withSmallHeap: readonly string[] = ['env', `NODE_OPTIONS=${SMALL_HEAP}`];

export const times = <T>(length: number, one: (index: number) => T): T[] => Array.from({ length }, (_, index) => one(index));

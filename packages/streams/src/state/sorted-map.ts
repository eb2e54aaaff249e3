import sortedBTree from 'sorted-btree';

type BTree = typeof sortedBTree.default;

/** Node.js imports the CommonJS module, and bundlers its default export. */
export const SortedMap: BTree = 'default' in sortedBTree ? sortedBTree.default : (sortedBTree as unknown as BTree);
export type SortedMap<K, V> = InstanceType<typeof sortedBTree.default<K, V>>;

/** The default comparison of the library first looks at the types of both keys. */
export function sortedByText<V>(): SortedMap<string, V> {
  return new SortedMap<string, V>(undefined, compareTexts);
}

function compareTexts(left: string, right: string): number {
  return left < right ? -1 : left === right ? 0 : 1;
}

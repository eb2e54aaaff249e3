import { expect, test } from 'vitest';
import { MemoryEntries } from '../src/state/entries.js';
import { RecordCache, StoreCache } from '../src/state/record-cache.js';

const context = { timestamp: 0, headers: [], metadata: null };
const entry = { bytes: new Uint8Array(4), timestamp: 0 };
const ENTRY_BYTES = 50;

function storeOf(shared: RecordCache) {
  const flushed: string[] = [];
  const cache = new StoreCache(shared, new MemoryEntries(), 0, ({ key }) => flushed.push(key));
  const put = (keys: string) => keys.split('').forEach((key) => cache.put(key, entry, context));
  return { cache, flushed, put };
}

test('a closed store gives its bytes to the others', () => {
  const shared = new RecordCache(3 * ENTRY_BYTES);
  const [first, second] = [storeOf(shared), storeOf(shared)];
  first.put('abc');
  first.cache.close();
  second.put('xyzxyz');
  expect([second.flushed, shared.bytes]).toEqual([[], 3 * ENTRY_BYTES]);
});

test('evicts the least recently used entry, with a limited number of other changes', () => {
  const { cache, flushed, put } = storeOf(new RecordCache(4 * ENTRY_BYTES, 1));
  put('abcdae');
  expect(flushed).toEqual(['b', 'c']);
  cache.flush(2);
  expect([flushed.join(''), cache.hasChanges]).toEqual(['bcda', true]);
  cache.flush();
  expect([flushed.join(''), cache.hasChanges]).toEqual(['bcdae', false]);
});

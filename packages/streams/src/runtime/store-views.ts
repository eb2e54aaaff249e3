/** Stores as queries see them: all partitions that are on this instance as one, and tables without the timestamps of their values. */
import type { ReadOnlyKeyValueStore, ValueAndTimestamp } from '../state/key-value-store.js';
import type { ReadOnlySessionStore } from '../state/session-store.js';
import type { StoreBuilder } from '../state/state-store.js';
import type { ReadOnlyVersionedKeyValueStore } from '../state/versioned-store.js';
import type { ReadOnlyWindowStore } from '../state/window-store.js';
import type { Windowed } from '../windows.js';

/** Where a view finds the stores. */
export interface ViewedStore<Store> {
  readonly name: string;
  readonly hasTimestamps: boolean;
  /** Returns what `read` finds in the partition that has the key. @throws StreamsError if this instance cannot know that there is nothing */
  find<Found>(key: unknown, read: (store: Store) => Found, isEmpty?: (found: Found) => boolean): Found;
  /** @throws StreamsError while a part is missing */
  all(): readonly Store[];
}

/** The methods of `KafkaStreams` that return stores. */
export type StoreKind = 'keyValueStore' | 'versionedKeyValueStore' | 'windowStore' | 'sessionStore';

export function storeKind({ retentionMs, historyRetentionMs, isSession }: StoreBuilder): StoreKind {
  if (historyRetentionMs !== undefined) return 'versionedKeyValueStore';
  if (retentionMs === null) return 'keyValueStore';
  return isSession === true ? 'sessionStore' : 'windowStore';
}

const isEmpty = (found: readonly unknown[]): boolean => found.length === 0;

function valueOf<V>({ hasTimestamps }: ViewedStore<unknown>, value: V | null): V | null {
  return hasTimestamps && value !== null ? (value as unknown as ValueAndTimestamp<V>).value : value;
}

export function keyValueView<K, V>(viewed: ViewedStore<ReadOnlyKeyValueStore<K, V>>): ReadOnlyKeyValueStore<K, V> {
  function* entries(
    stores: readonly ReadOnlyKeyValueStore<K, V>[],
    read: (store: ReadOnlyKeyValueStore<K, V>) => IterableIterator<[K, V]>,
  ): IterableIterator<[K, V]> {
    for (const store of stores) for (const [key, value] of read(store)) yield [key, valueOf(viewed, value)!];
  }
  return {
    name: viewed.name,
    get: (key) =>
      valueOf(
        viewed,
        viewed.find(key, (store) => store.get(key)),
      ),
    all: () => entries(viewed.all(), (store) => store.all()),
    range: (from, to) => entries(viewed.all(), (store) => store.range(from, to)),
    get size() {
      return viewed.all().reduce((sum, { size }) => sum + size, 0);
    },
  };
}

export function versionedView<K, V>(viewed: ViewedStore<ReadOnlyVersionedKeyValueStore<K, V>>): ReadOnlyVersionedKeyValueStore<K, V> {
  return {
    name: viewed.name,
    get: (key, asOf) => viewed.find(key, (store) => store.get(key, asOf)),
    history: (key, from, to) => viewed.find(key, (store) => store.history(key, from, to), isEmpty),
  };
}

export function windowView<K, V>(viewed: ViewedStore<ReadOnlyWindowStore<K, V>>): ReadOnlyWindowStore<K, V> {
  return {
    name: viewed.name,
    fetch: (key, start) =>
      valueOf(
        viewed,
        viewed.find(key, (store) => store.fetch(key, start)),
      ),
    fetchRange: (key, from, to) =>
      viewed
        .find(key, (store) => store.fetchRange(key, from, to), isEmpty)
        .map(([start, value]): [number, V] => [start, valueOf(viewed, value)!]),
    all: (from, to) =>
      viewed.all().flatMap((store) => store.all(from, to).map(([key, value]): [Windowed<K>, V] => [key, valueOf(viewed, value)!])),
  };
}

export function sessionView<K, V>(viewed: ViewedStore<ReadOnlySessionStore<K, V>>): ReadOnlySessionStore<K, V> {
  return {
    name: viewed.name,
    fetchSession: (key, window) => viewed.find(key, (store) => store.fetchSession(key, window)),
    findSessions: (key, earliestEnd, latestStart) =>
      viewed.find(key, (store) => store.findSessions(key, earliestEnd, latestStart), isEmpty),
    all: (earliestEnd, latestEnd) => viewed.all().flatMap((store) => store.all(earliestEnd, latestEnd)),
  };
}

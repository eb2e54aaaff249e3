/** Finds keys in the partitions of a store that this instance has, and says so if it cannot know that a key is missing. */
import { partitionForKey } from '@millrace/protocol/internal';
import type { ReadOnlyKeyValueStore } from '../state/key-value-store.js';
import type { StateStore, StoreBuilder } from '../state/state-store.js';
import { StreamsError } from '../streams-error.js';
import { storeKind, type ViewedStore } from './store-views.js';

/** What the instance has of a store at one moment. */
export interface StorePartitions {
  readonly readable: ReadonlyMap<number, StateStore>;
  readonly restoring: readonly number[];
  /** Of the whole application. */
  readonly count: number;
  /** Whether a record was seen in another partition than Kafka gives its key. */
  readonly isOtherwisePartitioned: boolean;
}

export interface LocalStoreOptions {
  readonly builder: StoreBuilder;
  readonly keyBytes: (key: unknown) => Uint8Array;
  /** @throws StreamsError if the application has no tasks now */
  readonly partitions: () => StorePartitions;
  /** The instance that has this key, if it is where Kafka puts it. */
  readonly ownerOf: (key: unknown) => string | null;
}

/** A store's partition shows with this many keys whether its producers use another partitioner. */
const SAMPLED_KEYS = 8;

export class LocalStore<Store> implements ViewedStore<Store> {
  readonly name: string;
  readonly hasTimestamps: boolean;
  readonly #options: LocalStoreOptions;

  constructor(options: LocalStoreOptions) {
    this.name = options.builder.name;
    this.hasTimestamps = options.builder.hasTimestamps ?? false;
    this.#options = options;
  }

  find<Found>(key: unknown, read: (store: Store) => Found, isEmpty: (found: Found) => boolean = (found) => found === null): Found {
    const partitions = this.#options.partitions();
    const { readable, restoring, count } = partitions;
    const partition = partitionForKey(this.#options.keyBytes(key), count);
    const expected = readable.get(partition);
    let found: Found | null = null;
    // Producers with another partitioner, such as librdkafka's, put the key anywhere.
    for (const store of new Set(expected === undefined ? readable.values() : [expected, ...readable.values()])) {
      // The caller names the type, as the store's builder has it.
      found = read(store as Store);
      if (!isEmpty(found)) return found;
    }
    if (restoring.length > 0 && (restoring.includes(partition) || this.#isOtherwisePartitioned(partitions)))
      throw this.#restoring(restoring);
    if (expected === undefined) {
      const owner = this.#options.ownerOf(key) ?? 'one without applicationServer';
      throw new KeyElsewhere(`store ${this.name}: partition ${partition} is not on this instance, but on ${owner}`);
    }
    if (readable.size < count && this.#isOtherwisePartitioned(partitions))
      throw new KeyElsewhere(
        `store ${this.name}: the key is not on this instance, but can be on another one, because the input was written with another partitioner than Kafka's. Query all instances, as serveQueries does, or repartition() the stream`,
      );
    return found as Found;
  }

  all(): Store[] {
    const { readable, restoring } = this.#options.partitions();
    if (restoring.length > 0) throw this.#restoring(restoring);
    return [...readable.values()] as Store[];
  }

  #restoring(partitions: readonly number[]): StreamsError {
    return new StreamsError(
      `store ${this.name}: partition ${partitions.join(', ')} is being restored. Try again when the state is RUNNING`,
    );
  }

  #isOtherwisePartitioned({ readable, count, isOtherwisePartitioned }: StorePartitions): boolean {
    if (isOtherwisePartitioned || storeKind(this.#options.builder) !== 'keyValueStore') return isOtherwisePartitioned;
    for (const [partition, store] of readable) {
      let left = SAMPLED_KEYS;
      for (const [key] of (store as unknown as ReadOnlyKeyValueStore<unknown, unknown>).all()) {
        if (partitionForKey(this.#options.keyBytes(key), count) !== partition) return true;
        if (--left === 0) break;
      }
    }
    return false;
  }
}

/** This instance does not have the key, but another one may. */
export class KeyElsewhere extends StreamsError {}

/**
 * Keeps what a serializer or deserializer has prepared for a schema, and refreshes it if it follows the latest version. A registry that
 * is slow or unavailable does not stop records whose schema is known.
 */
import { BoundedMap } from './bounded-map.js';
import { isOutage } from './registry/registry-error.js';
import { messageOf } from './serde-error.js';
import type { SerdeSettings } from './serde-options.js';

/** After this time records go on with the known version, and the refresh continues in the background. */
const MAX_REFRESH_WAIT_MS = 1_000;

interface Entry<V> {
  readonly value: V;
  goodUntilMs: number;
  /** A warning was given for this outage. */
  isStale: boolean;
}

export class PreparedSchemas<K, V extends { readonly subject: string; readonly bytes: number }> {
  readonly #settings: SerdeSettings;
  readonly #ttlMs: number;
  readonly #entries: BoundedMap<K, Entry<V>>;
  readonly #loading = new Map<K, Promise<V>>();

  constructor(settings: SerdeSettings, followsLatest: boolean) {
    this.#settings = settings;
    this.#ttlMs = (followsLatest ? settings.registry.latestTtlMs : undefined) ?? Infinity;
    this.#entries = new BoundedMap(settings.cacheSize);
  }

  get bytes(): number {
    return this.#entries.bytes;
  }

  /** Undefined if the value must be loaded first. */
  current(key: K): V | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    return entry.goodUntilMs === Infinity || this.#settings.clock.monotonic() < entry.goodUntilMs ? entry.value : undefined;
  }

  /** Concurrent calls for a key share one load. */
  get(key: K, load: (before: V | undefined) => Promise<V>): Promise<V> {
    const ready = this.current(key) ?? this.#loading.get(key);
    if (ready !== undefined) return Promise.resolve(ready);
    const known = this.#entries.get(key);
    const loaded = load(known?.value).then((value) => {
      this.#entries.set(key, { value, goodUntilMs: this.#settings.clock.monotonic() + this.#ttlMs, isStale: false }, value.bytes);
      return value;
    });
    const result = (known === undefined ? loaded : this.#refreshed(key, known, loaded)).finally(() => this.#loading.delete(key));
    this.#loading.set(key, result);
    return result;
  }

  async #refreshed(key: K, known: Entry<V>, loaded: Promise<V>): Promise<V> {
    const { clock, timers, warn } = this.#settings;
    const outcome = await new Promise<V | string>((resolve, reject) => {
      const timer = timers.schedule(MAX_REFRESH_WAIT_MS, () => {
        known.goodUntilMs = Infinity;
        resolve(`no response within ${MAX_REFRESH_WAIT_MS} ms`);
      });
      const fail = (error: unknown): void => {
        known.goodUntilMs = clock.monotonic() + this.#ttlMs;
        if (isOutage(error)) return resolve(messageOf(error));
        // Nobody may be waiting any more. Without the entry, the next record loads the schema again and gets the error.
        this.#entries.delete(key);
        reject(error);
      };
      loaded.finally(() => timer.cancel()).then(resolve, fail);
    });
    if (typeof outcome !== 'string') return outcome;
    if (!known.isStale)
      warn('MLR_STALE_SUBJECT', `cannot refresh subject ${known.value.subject}, so its known version stays in use: ${outcome}`);
    known.isStale = true;
    return known.value;
  }
}

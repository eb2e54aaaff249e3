/**
 * Caches response bytes by URL for requests that depend only on the registry's state. Most requests repeat earlier ones. Every
 * change of the state empties the cache.
 */
import type { RegistryState } from '../core/registry-state.js';

/** The limit for URLs and responses together. */
const MAX_BYTES = 32 * 1_048_576;
const BYTES_PER_ENTRY = 300;

export class ResponseCache {
  readonly #responses = new Map<string, Buffer>();
  #bytes = 0;
  #state: RegistryState | null = null;
  #revision = 0;

  get(url: string, state: RegistryState): Buffer | undefined {
    if (state !== this.#state || state.revision !== this.#revision) this.#empty(state);
    return this.#responses.get(url);
  }

  /** Adds a response that was made from the state of the last `get`. */
  set(url: string, response: Buffer): void {
    this.#bytes += BYTES_PER_ENTRY + url.length + response.length;
    if (this.#bytes > MAX_BYTES) return;
    // A small buffer is a part of a shared one, and would keep all of that in memory.
    const bytes = Buffer.alloc(response.length);
    bytes.set(response);
    this.#responses.set(url, bytes);
  }

  #empty(state: RegistryState): void {
    this.#responses.clear();
    this.#bytes = 0;
    this.#state = state;
    this.#revision = state.revision;
  }
}

/** Parsed schemas by their text, with limits on their number and their size. The least recently used one is dropped first. */
import type { AnySchema } from '@millrace/schema';
import { schemaPartsOf } from '@millrace/text';
import type { RegistryState } from './registry-state.js';

const MAX_BYTES = 64 * 1_048_576;
/** The text is kept as it came, as the key, and in its canonical form. */
const BYTES_PER_CHARACTER = 4;
/** Measured with JSON Schemas of empty objects, which take the most. */
const BYTES_PER_PART = 300;
/** V8 hashes a longer text by its length alone, so a map would compare it with all others of that length. */
const MAX_KEY_LENGTH = 16_383;

export class SchemaCache {
  readonly #state: Pick<RegistryState, 'guidOf'>;
  readonly #maxCount: number;
  readonly #entries = new Map<string, { readonly text: string; readonly parsed: AnySchema; readonly bytes: number }>();
  #bytes = 0;

  constructor(state: Pick<RegistryState, 'guidOf'>, maxCount: number) {
    this.#state = state;
    this.#maxCount = maxCount;
  }

  get(text: string, parse: () => AnySchema): AnySchema {
    const key = text.length > MAX_KEY_LENGTH ? this.#state.guidOf({ schema: text }) : text;
    const known = this.#entries.get(key);
    // Two texts with the same MD5 can be constructed.
    const entry = known?.text === text ? known : { text, parsed: parse(), bytes: bytesOf(text) };
    if (entry.bytes > MAX_BYTES / 2) return entry.parsed;
    this.#remove(key);
    this.#entries.set(key, entry);
    this.#bytes += entry.bytes;
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size <= this.#maxCount && this.#bytes <= MAX_BYTES) break;
      this.#remove(oldest);
    }
    return entry.parsed;
  }

  #remove(key: string): void {
    this.#bytes -= this.#entries.get(key)?.bytes ?? 0;
    this.#entries.delete(key);
  }
}

function bytesOf(text: string): number {
  return BYTES_PER_CHARACTER * text.length + BYTES_PER_PART * schemaPartsOf(text);
}

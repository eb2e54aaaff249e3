/** Parsed schemas by their text, with limits on their number and their size. The least recently used one is dropped first. */
import type { AnySchema } from '@millrace/schema';
import type { RegistryState } from './registry-state.js';

/** A parsed schema takes up to 40 bytes for each character of its text. */
const MAX_CHARACTERS = 3 * 1_048_576;
/** V8 hashes a longer text by its length alone, so a map would compare it with all others of that length. */
const MAX_KEY_LENGTH = 16_383;

export class SchemaCache {
  readonly #state: Pick<RegistryState, 'guidOf'>;
  readonly #maxCount: number;
  readonly #entries = new Map<string, { readonly text: string; readonly parsed: AnySchema }>();
  #characters = 0;

  constructor(state: Pick<RegistryState, 'guidOf'>, maxCount: number) {
    this.#state = state;
    this.#maxCount = maxCount;
  }

  get(text: string, parse: () => AnySchema): AnySchema {
    if (text.length > MAX_CHARACTERS / 2) return parse();
    const key = text.length > MAX_KEY_LENGTH ? this.#state.guidOf({ schema: text }) : text;
    const known = this.#entries.get(key);
    // Two texts with the same MD5 can be constructed.
    const entry = known?.text === text ? known : { text, parsed: parse() };
    this.#remove(key);
    this.#entries.set(key, entry);
    this.#characters += text.length;
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size <= this.#maxCount && this.#characters <= MAX_CHARACTERS) break;
      this.#remove(oldest);
    }
    return entry.parsed;
  }

  #remove(key: string): void {
    this.#characters -= this.#entries.get(key)?.text.length ?? 0;
    this.#entries.delete(key);
  }
}

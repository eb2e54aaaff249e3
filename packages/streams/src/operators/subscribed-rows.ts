/**
 * The rows of a join by foreign key that have subscribed since their task began. The hash in any other subscription can come from another
 * schema or mapper, and would then never match its row again.
 */
import { textOf } from '../failures/held-bytes.js';

/** For each of the two sets. A row that is forgotten can subscribe once more, which only repeats its result. */
const MAX_BYTES = 4 * 1024 * 1024;
const ENTRY_BYTES = 48;

export class SubscribedRows {
  readonly #subscribed = new KeySet();
  /** These stay until their response comes. Otherwise many rows with a random field would subscribe for ever. */
  readonly #renewing = new KeySet();

  /** Returns its undo. */
  add(key: unknown): () => void {
    const text = textOf(key);
    if (this.#subscribed.bytes >= MAX_BYTES) this.#subscribed.clear();
    const isNew = this.#subscribed.add(text);
    return () => {
      if (isNew) this.#subscribed.delete(text);
    };
  }

  /** Returns false if the row has subscribed already. */
  beginRenewal(key: unknown): boolean {
    const text = textOf(key);
    if (this.#subscribed.has(text)) return false;
    if (this.#renewing.bytes < MAX_BYTES) this.#renewing.add(text);
    return true;
  }

  onResponse(key: unknown): void {
    if (this.#renewing.bytes > 0 && this.#renewing.delete(textOf(key))) this.add(key);
  }
}

class KeySet {
  bytes = 0;
  readonly #texts = new Set<string>();

  has(text: string): boolean {
    return this.#texts.has(text);
  }

  add(text: string): boolean {
    if (this.#texts.has(text)) return false;
    this.#texts.add(text);
    this.bytes += ENTRY_BYTES + text.length;
    return true;
  }

  delete(text: string): boolean {
    if (!this.#texts.delete(text)) return false;
    this.bytes -= ENTRY_BYTES + text.length;
    return true;
  }

  clear(): void {
    this.#texts.clear();
    this.bytes = 0;
  }
}

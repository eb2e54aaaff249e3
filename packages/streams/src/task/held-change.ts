/**
 * Keeps the last change of a table from its changelog until the nodes after it have got that change. Without a transaction, a row that
 * stops the task would otherwise be restored. The next attempt would take it for the old value, and subtract what was never added.
 */
import { copyOf } from '../failures/held-bytes.js';
import type { OutputRecord } from './task-options.js';

export class HeldChange {
  readonly #send: (record: OutputRecord) => void;
  #record: OutputRecord | null = null;

  constructor(send: (record: OutputRecord) => void) {
    this.#send = send;
  }

  hold(record: OutputRecord): void {
    this.release();
    // A serializer can reuse its buffer.
    this.#record = copyOf(record);
  }

  release(): void {
    const record = this.#record;
    this.#record = null;
    if (record !== null) this.#send(record);
  }
}

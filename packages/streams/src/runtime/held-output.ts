/** Output that waits in memory for its commit. The broker's timeout runs from a transaction's first record, so a slow call would use it up. */
import { copyOf } from '../failures/held-bytes.js';
import type { OutputRecord } from '../task/stream-task.js';

/** Resolves with the offset of a record. */
export type Sent = PromiseLike<{ readonly offset: number }>;

/** Stands in for the result of the send. A task awaits that only after the commit, and a promise for each record would cost time. */
class HeldRecord implements Sent {
  readonly record: OutputRecord;
  sent: Sent | null = null;

  constructor(record: OutputRecord) {
    // A serializer can reuse its buffer.
    this.record = copyOf(record);
  }

  // oxlint-disable-next-line unicorn/no-thenable -- it is meant to be awaited
  then<Result, Recovery>(
    onWritten?: ((written: Awaited<Sent>) => Result | PromiseLike<Result>) | null,
    onFailed?: ((error: unknown) => Recovery | PromiseLike<Recovery>) | null,
  ): PromiseLike<Result | Recovery> {
    return this.sent!.then(onWritten, onFailed);
  }
}

export class HeldOutput {
  bytes = 0;
  #records: HeldRecord[] = [];

  add(record: OutputRecord, bytes: number): Sent {
    const held = new HeldRecord(record);
    this.#records.push(held);
    this.bytes += bytes;
    return held;
  }

  /** Sends the records in their order. */
  release(send: (record: OutputRecord) => Sent): void {
    const records = this.#records;
    this.clear();
    for (const held of records) held.sent = send(held.record);
  }

  clear(): void {
    this.#records = [];
    this.bytes = 0;
  }
}

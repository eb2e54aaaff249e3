/** The errors of handlers, from the rejection of a record until its dead letter is written. They are not stored, so a new leader lacks them. */
import { RecordState, type StateChange } from '@millrace/coordinator';
import type { HandlerFailure, OffsetRange } from '@millrace/protocol/internal';

export const MAX_FAILURE_BYTES: number = 32 * 1024 * 1024;
/** An object with its strings, and an entry of a map. */
const ENTRY_BYTES = 200;

/** Shared by all partitions of a broker. */
export interface FailureRoom {
  freeBytes: number;
}

export class HandlerFailures {
  readonly #room: FailureRoom;
  readonly #byOffset = new Map<number, HandlerFailure>();

  constructor(room: FailureRoom) {
    this.#room = room;
  }

  get(offset: number): HandlerFailure | undefined {
    return this.#byOffset.get(offset);
  }

  /** Keeps the failures of the records that this change has made dead letters, as far as there is room. */
  keep(failures: readonly HandlerFailure[], { changed }: StateChange): void {
    let index = 0;
    for (const failure of failures.toSorted((one, other) => one.offset - other.offset)) {
      while (index < changed.length && changed[index]!.lastOffset < failure.offset) index++;
      const batch = changed[index];
      if (batch?.deliveryState !== RecordState.ARCHIVING || batch.firstOffset > failure.offset) continue;
      if (this.#byOffset.has(failure.offset) || bytesOf(failure) > this.#room.freeBytes) continue;
      this.#room.freeBytes -= bytesOf(failure);
      this.#byOffset.set(failure.offset, failure);
    }
  }

  forget(ranges: readonly OffsetRange[]): void {
    for (const { firstOffset, lastOffset } of ranges)
      for (let offset = firstOffset; offset <= lastOffset && this.#byOffset.size > 0; offset++) this.#delete(offset);
  }

  clear(): void {
    for (const offset of this.#byOffset.keys()) this.#delete(offset);
  }

  #delete(offset: number): void {
    const failure = this.#byOffset.get(offset);
    if (failure === undefined) return;
    this.#byOffset.delete(offset);
    this.#room.freeBytes += bytesOf(failure);
  }
}

function bytesOf({ exception, message, stack }: HandlerFailure): number {
  return ENTRY_BYTES + 2 * (exception.length + message.length + stack.length);
}

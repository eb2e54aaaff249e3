/** The times by which operators close windows. They are committed with the offsets, so that a restart reopens nothing. */
import { createHash } from 'node:crypto';

/** No name of a store begins with it. Java keeps the entries that it does not know, and commits them again. */
export const OPERATOR_TIME_PREFIX = '~';

/** Of the highest timestamps that the tasks of a subtopology share. No hash in the name of another time begins with its last character. */
export const SHARED_TIME_PREFIX: string = `${OPERATOR_TIME_PREFIX}=`;

/** The metadata of an offset has little room, and names are long. */
export function entryName(prefix: string, text: string): string {
  return prefix + createHash('sha256').update(text).digest('base64url').slice(0, 7);
}

export interface OperatorTime {
  /** -1 before the first record. */
  ms: number;
}

/** A view of the time whose changes go through `change`, which can undo them. */
export function revertible(time: OperatorTime, change: (change: () => () => void) => void): OperatorTime {
  return {
    get ms() {
      return time.ms;
    },
    set ms(ms) {
      if (ms === time.ms) return;
      change(() => {
        const before = time.ms;
        time.ms = ms;
        return () => void (time.ms = before);
      });
    },
  };
}

export class OperatorTimes {
  /** The stores that have times. */
  readonly stores: Set<string> = new Set();
  readonly #forgotten = new Set<string>();
  readonly #committed = new Map<string, number>();
  readonly #times = new Map<string, OperatorTime>();

  /** Fill it with the committed entries before the first `open`. */
  get entries(): Map<string, number> {
    for (const [key, { ms }] of this.#times) {
      if (ms >= 0 && ms < Infinity) this.#committed.set(key, ms);
      else this.#committed.delete(key);
    }
    return this.#committed;
  }

  /** Lets the operators of this store begin at their next record. Call it before `open`. */
  forget(store: string): void {
    this.#forgotten.add(store);
    this.#committed.delete(store);
  }

  /** Returns the next time of this store. Stores keep their names when a program changes, and operators need not. */
  open(store: string, kind = ''): OperatorTime {
    this.stores.add(store);
    for (let index = 0; ; index++) {
      const key = entryName(OPERATOR_TIME_PREFIX, `${store} ${index}${kind}`);
      if (this.#times.has(key)) continue;
      if (this.#forgotten.has(store)) this.#committed.delete(key);
      const time = { ms: this.#committed.get(key) ?? -1 };
      this.#times.set(key, time);
      return time;
    }
  }
}

/**
 * The memory that one fetcher reads its responses into. With new memory for each, V8 collects the whole heap several times a second, which
 * took two thirds of a follower's processor time.
 */
import type { Clock } from '@millrace/platform';

/** Memory is given up if no response has needed more than a quarter of it for this long. */
const SHRINK_MS = 10_000;

interface Held {
  readonly bytes: Uint8Array;
  /** Appends whose batches are not in their files yet. */
  holders: number;
  neededMs: number;
  readonly release: () => void;
}

export class ResponseMemory {
  readonly #clock: Clock;
  #current: Held | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns memory of exactly this size. It is that of the previous response, unless somebody still holds it. */
  readonly take = (size: number): Uint8Array => {
    const nowMs = this.#clock.monotonic();
    let held = this.#current;
    if (held !== null && size > held.bytes.length / 4) held.neededMs = nowMs;
    if (held === null || held.holders > 0 || size > held.bytes.length || nowMs - held.neededMs >= SHRINK_MS)
      held = this.#current = newMemory(2 * size, nowMs);
    return held.bytes.subarray(0, size);
  };

  /** Keeps the last response unchanged until the result is called. If that never happens, the garbage collector frees it. */
  hold(): () => void {
    const held = this.#current!;
    held.holders++;
    return held.release;
  }

  /** Call it while no responses are expected. */
  free(): void {
    this.#current = null;
  }
}

function newMemory(size: number, neededMs: number): Held {
  const release = (): void => {
    held.holders--;
  };
  const held: Held = { bytes: new Uint8Array(size), holders: 0, neededMs, release };
  return held;
}

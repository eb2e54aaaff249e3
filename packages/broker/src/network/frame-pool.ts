/**
 * Memory for the frames of Produce requests, which is used again. Large buffers are expensive to make and to free: without this, that is
 * half of the processor time of large requests.
 */
import type { Timer, Timers } from '@millrace/platform';
import { ARENA_BYTES, FrameArena } from './frame-arena.js';

const SMALLEST_BITS = 9;
const LARGEST_BITS = 21;
/** Frames of these sizes get a buffer of their size class, and larger ones a range of the arena. */
export const minPooledBytes: number = 2 ** SMALLEST_BITS;
export const maxPooledBytes: number = 2 ** LARGEST_BITS;
/** There are four sizes for each power of two, because a batch of a round size makes a frame that is just above it. */
const STEP_BITS = 2;
const CLASSES = ((LARGEST_BITS - SMALLEST_BITS) << STEP_BITS) + 1;
const MAX_BYTES = 128 * 1024 * 1024;
/** One is in use, and the other may wait for the garbage collector. */
const MAX_ARENAS = 2;
/** Buffers that were not needed for this long are left to the garbage collector. */
const TRIM_MS = 10_000;
/** A full arena usually has room again much sooner. Otherwise slow clients hold it, and others must not depend on them. */
const MAX_WAIT_MS = 500;

interface Waiter {
  readonly size: number;
  readonly deadline: Timer;
  readonly onEnd: (memory: FrameMemory | null) => void;
}

/** The memory of one frame. It goes back to the pool when nobody holds it any more, and to the garbage collector if a holder forgets it. */
export class FrameMemory {
  /** It can be longer than the frame. */
  readonly bytes: Uint8Array;
  readonly #onFree: (memory: FrameMemory) => void;
  /** The request holds it until its response, and each of its batches until it is written. */
  #holders = 0;

  constructor(bytes: Uint8Array, onFree: (memory: FrameMemory) => void) {
    this.bytes = bytes;
    this.#onFree = onFree;
  }

  hold(): void {
    this.#holders++;
  }

  /** Call it once for each holder. */
  readonly release = (): void => {
    if (--this.#holders === 0) this.#onFree(this);
  };
}

export class FramePool {
  readonly #timers: Timers;
  /** Unused buffers by size class. */
  readonly #idle: FrameMemory[][] = Array.from({ length: CLASSES }, () => []);
  /** The fewest unused buffers of each class since the last trim. */
  readonly #fewest: number[] = this.#idle.map(() => 0);
  #willTrim = false;
  /** Of all buffers that exist. */
  #bytes = 0;
  readonly #collected = new FinalizationRegistry<number>((bytes) => {
    this.#bytes -= bytes;
  });
  #arena: FrameArena | null = null;
  #arenas = 0;
  readonly #collectedArenas = new FinalizationRegistry<null>(() => {
    this.#arenas--;
  });
  /** At most one for each connection, the oldest first. */
  readonly #waiters = new Set<Waiter>();
  /** After a wait in vain, no frame waits until the next trim. */
  #isWaitingUseless = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Memory for a frame of this size; null if the pool is used up. */
  take(size: number): FrameMemory | null {
    const memory = size > maxPooledBytes ? this.#takeRange(size) : this.#takeBuffer(classOf(size));
    memory?.hold();
    return memory;
  }

  /**
   * Waits for room in the arena after `take` has returned null. Memory outside of it is slower than the wait, and has no limit. `onEnd` gets null
   * if the wait takes too long. Returns a function that cancels the wait, or null if there is nothing to wait for.
   */
  waitForRoom(size: number, onEnd: Waiter['onEnd']): (() => void) | null {
    if (this.#arena === null || this.#isWaitingUseless || size <= maxPooledBytes || size > ARENA_BYTES) return null;
    const giveUp = (): void => {
      this.#isWaitingUseless = true;
      this.#trimLater();
      this.#remove(waiter);
      onEnd(null);
    };
    const waiter: Waiter = { size, onEnd, deadline: this.#timers.schedule(MAX_WAIT_MS, giveUp, { keepAlive: false }) };
    this.#waiters.add(waiter);
    return () => this.#remove(waiter);
  }

  #remove(waiter: Waiter): void {
    waiter.deadline.cancel();
    this.#waiters.delete(waiter);
  }

  readonly #serveWaiters = (): void => {
    for (const waiter of this.#waiters) {
      const memory = this.take(waiter.size);
      if (memory === null) continue;
      this.#remove(waiter);
      waiter.onEnd(memory);
    }
  };

  #takeBuffer(index: number): FrameMemory | null {
    const idle = this.#idle[index]!;
    const memory = idle.pop() ?? this.#make(index);
    this.#fewest[index] = Math.min(this.#fewest[index]!, idle.length);
    return memory;
  }

  #takeRange(size: number): FrameMemory | null {
    if (size > ARENA_BYTES) return null;
    if (this.#arena === null) {
      if (this.#arenas === MAX_ARENAS) return null;
      this.#arena = new FrameArena();
      this.#arenas++;
      this.#collectedArenas.register(this.#arena.buffer, null);
      this.#trimLater();
    }
    const arena = this.#arena;
    const range = arena.take(size);
    if (range === null) return null;
    return new FrameMemory(range, () => {
      arena.give(range);
      // A waiter may run its request at once, which must not happen in the middle of a write.
      if (this.#waiters.size > 0) this.#timers.soon(this.#serveWaiters);
    });
  }

  #make(index: number): FrameMemory | null {
    const length = sizeOf(index);
    if (this.#bytes + length > MAX_BYTES) return null;
    const memory = new FrameMemory(new Uint8Array(length), (free) => {
      this.#idle[index]!.push(free);
      this.#trimLater();
    });
    this.#bytes += length;
    this.#collected.register(memory.bytes.buffer, length);
    return memory;
  }

  #trimLater(): void {
    if (this.#willTrim) return;
    this.#willTrim = true;
    this.#timers.schedule(TRIM_MS, () => this.#trim(), { keepAlive: false });
  }

  #trim(): void {
    this.#willTrim = false;
    this.#isWaitingUseless = false;
    if (this.#arena?.review() === false) this.#arena = null;
    let isEmpty = this.#arena === null;
    for (const [index, idle] of this.#idle.entries()) {
      idle.splice(0, this.#fewest[index]);
      this.#fewest[index] = idle.length;
      isEmpty &&= idle.length === 0;
    }
    if (!isEmpty) this.#trimLater();
  }
}

function sizeOf(index: number): number {
  const steps = 1 << STEP_BITS;
  return (steps + (index % steps)) << (SMALLEST_BITS - STEP_BITS + (index >> STEP_BITS));
}

/** The smallest class that has this size or more. */
function classOf(size: number): number {
  const power = 31 - Math.clz32(size - 1);
  const step = ((size - 1) >> (power - STEP_BITS)) - (1 << STEP_BITS);
  return Math.max(0, ((power - SMALLEST_BITS) << STEP_BITS) + step + 1);
}

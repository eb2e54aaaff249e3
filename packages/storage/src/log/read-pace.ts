/**
 * Decides where the bytes of old records are read. A read in the thread pool never blocks the event loop, but costs a round trip. If one was
 * so quick that the page cache must have had the bytes, the next reads are made at once, until one is slow. With many readers, large reads stay
 * in the thread pool, where another processor copies the bytes.
 */
import type { Clock } from '@millrace/platform';
import type { LogEnvironment } from './log-config.js';

const QUICK_MS = 0.7;
const SLOW_MS = 1;
const READS_AFTER_QUICK = 256;
const FEW_READERS = 4;
const SMALL_BYTES = 131_072;

const paces = new WeakMap<LogEnvironment, ReadPace>();

export class ReadPace {
  readonly #clock: Clock;
  #left = 0;
  /** Ranges that are being read. */
  readers = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** One for all logs of a node. */
  static of(environment: LogEnvironment): ReadPace {
    let pace = paces.get(environment);
    if (pace === undefined) paces.set(environment, (pace = new ReadPace(environment.clock)));
    return pace;
  }

  /** Whether the next read of this many bytes may block the event loop. */
  isQuick(length: number): boolean {
    return this.#left > 0 && (length <= SMALL_BYTES || this.readers <= FEW_READERS);
  }

  /** Runs a read that blocks the event loop. It returns null if it has read nothing. */
  readNow<Count>(read: () => Count): Count {
    const begunMs = this.#clock.monotonic();
    const count = read();
    if (count !== null) this.#left = this.#clock.monotonic() - begunMs > SLOW_MS ? 0 : this.#left - 1;
    return count;
  }

  /** Waits for a read in the thread pool. */
  async readInPool(reading: Promise<number>): Promise<number> {
    const begunMs = this.#clock.monotonic();
    const count = await reading;
    this.#left = this.#clock.monotonic() - begunMs < QUICK_MS ? READS_AFTER_QUICK : 0;
    return count;
  }
}

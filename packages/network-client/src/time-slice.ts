/**
 * Shares the event loop between a loop over users' code and everything else. Awaiting a resolved promise lets no timer and no socket run,
 * so handlers without I/O would hold up heartbeats until the group removes the member.
 *
 *     if (slice.isOver) await slice.next();
 */
import type { Platform } from '@millrace/platform';

const SLICE_MS = 5;

export class TimeSlice {
  readonly #platform: Pick<Platform, 'clock' | 'timers'>;
  /** Null until the first look. */
  #untilMs: number | null = null;
  #next: Promise<void> | null = null;

  constructor(platform: Pick<Platform, 'clock' | 'timers'>) {
    this.#platform = platform;
  }

  get isOver(): boolean {
    return this.isOverAt(this.#platform.clock.monotonic());
  }

  /** For a caller that has read the monotonic clock already. */
  isOverAt(nowMs: number): boolean {
    return nowMs >= (this.#untilMs ??= nowMs + SLICE_MS);
  }

  /** Resolves in a later turn of the event loop. Loops that share a slice must look at `isOver` again: another one may have used it up. */
  next(): Promise<void> {
    this.#next ??= new Promise((resolve) => {
      this.#platform.timers.soon(() => {
        this.#untilMs = this.#platform.clock.monotonic() + SLICE_MS;
        this.#next = null;
        resolve();
      });
    });
    return this.#next;
  }
}

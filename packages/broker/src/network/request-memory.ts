/**
 * Request bytes held by all connections together, limited by queued.max.request.bytes (0 or less: unlimited). A frame counts
 * from its first byte until its response is ready.
 */
export class RequestMemory {
  /** Infinity without a limit. */
  readonly limitBytes: number;
  heldBytes = 0;
  #waiters: (() => void)[] = [];

  constructor(maxBytes: number) {
    this.limitBytes = maxBytes > 0 ? maxBytes : Number.POSITIVE_INFINITY;
  }

  /** Returns false, and reserves nothing, if the limit would be passed. */
  reserve(bytes: number): boolean {
    // One request is always admitted: a request larger than the limit would otherwise wait for ever.
    if (this.heldBytes > 0 && this.heldBytes + bytes > this.limitBytes) return false;
    this.heldBytes += bytes;
    return true;
  }

  release(bytes: number): void {
    this.heldBytes -= bytes;
    if (this.#waiters.length === 0 || this.heldBytes >= this.limitBytes) return;
    const woken = this.#waiters;
    this.#waiters = [];
    for (const wake of woken) wake();
  }

  /** Calls `run` once, when memory is available again. */
  whenAvailable(run: () => void): void {
    this.#waiters.push(run);
  }
}

/**
 * The gate of a client connection. While any reason keeps it shut, no frame is decoded or run, and the socket is not read.
 * Each reason is a bit.
 */
export const ShutReason = {
  /** A request must be responded to before the next one may start. */
  serialRequest: 1,
  /** A quota throttles the client. */
  throttled: 2,
  /** Too many responses are outstanding. */
  pendingResponses: 4,
  /** Too many response bytes wait for the client to read. */
  pendingBytes: 8,
  /** queued.max.request.bytes is used up. */
  requestMemory: 16,
  /** A request has not had its effect yet. */
  effect: 32,
  /** The broker has many request bytes, so a large request waits for an earlier one. */
  earlierRequest: 64,
  /** A large request waits for room in the arena. */
  frameMemory: 128,
} as const;

export class Gate {
  #reasons = 0;
  readonly #onOpen: () => void;

  constructor(onOpen: () => void) {
    this.#onOpen = onOpen;
  }

  get isOpen(): boolean {
    return this.#reasons === 0;
  }

  shut(reason: number): void {
    this.#reasons |= reason;
  }

  /** Removes one reason. */
  open(reason: number): void {
    if ((this.#reasons & reason) === 0) return;
    this.#reasons &= ~reason;
    if (this.#reasons === 0) this.#onOpen();
  }
}

/**
 * Cuts a stream of bytes into frames: an int32 size, followed by that number of bytes. A frame that is complete in the read
 * buffer is passed on as a view of it. A frame that comes in parts is assembled in memory of its own.
 */

/** If `borrowed` is true, the bytes are valid only until the function returns. */
export type OnFrame = (frame: Uint8Array, borrowed: boolean) => void;

export class FrameReader {
  readonly #maxFrameBytes: number;
  readonly #onFrame: OnFrame;
  readonly #memory: (size: number) => Uint8Array;
  /** The size, from the first `#sizeBytes` of its four bytes. */
  #size = 0;
  #sizeBytes = 0;
  #frame: Uint8Array | null = null;
  #filled = 0;

  /** @param memory returns the memory for a frame that comes in parts */
  constructor(maxFrameBytes: number, onFrame: OnFrame, memory: (size: number) => Uint8Array = (size) => new Uint8Array(size)) {
    this.#maxFrameBytes = maxFrameBytes;
    this.#onFrame = onFrame;
    this.#memory = memory;
  }

  /** The rest of the frame that is being assembled, or null. Bytes that were read into it are not copied by `push`. */
  get unfilled(): Uint8Array | null {
    return this.#frame?.subarray(this.#filled) ?? null;
  }

  /** @throws RangeError for a frame with a negative size or above the limit */
  push(view: Uint8Array): void {
    let at = 0;
    while (at < view.length) {
      if (this.#frame !== null) {
        at += this.#fill(this.#frame, view, at);
        continue;
      }
      while (this.#sizeBytes < 4 && at < view.length) {
        this.#size = (this.#size << 8) | view[at++]!;
        this.#sizeBytes++;
      }
      if (this.#sizeBytes < 4) return;
      at = this.#begin(view, at);
    }
  }

  #begin(view: Uint8Array, at: number): number {
    const size = this.#size;
    if (size < 0 || size > this.#maxFrameBytes) {
      throw new RangeError(`the frame has ${size} bytes, but the limit is ${this.#maxFrameBytes}`);
    }
    this.#size = 0;
    this.#sizeBytes = 0;
    if (view.length - at >= size) {
      this.#onFrame(view.subarray(at, at + size), true);
      return at + size;
    }
    this.#frame = this.#memory(size);
    this.#filled = 0;
    return at;
  }

  #fill(frame: Uint8Array, view: Uint8Array, at: number): number {
    const count = Math.min(frame.length - this.#filled, view.length - at);
    if (view.buffer !== frame.buffer) frame.set(view.subarray(at, at + count), this.#filled);
    this.#filled += count;
    if (this.#filled === frame.length) {
      this.#frame = null;
      this.#onFrame(frame, false);
    }
    return count;
  }
}

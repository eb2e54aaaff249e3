/**
 * Tells until when a connection was busy with the upload of its oldest request. A client sees only how the system takes its bytes. The
 * buffers of the system or of a proxy can take a whole request at once, and then pass it on slowly. That time can only be estimated.
 */

/** Any usable link carries fewer bytes within a request timeout. */
export const LARGE_UPLOAD_BYTES = 65_536;
/** 64 kbit/s, which is assumed until a large request has shown the speed of the link. */
const SLOW_LINK_MS_PER_BYTE = 1 / 8;

export interface Upload {
  readonly startedMs: number;
  /** The size of the request; 0 until it is written. */
  bytes: number;
  /** Where the request ends among all bytes that the connection has written. */
  endByte: number;
  /** As in `SendOptions`. */
  readonly maxBufferedMs: number;
}

export class UploadProgress {
  #writtenBytes = 0;
  /** How many of the written bytes the system had taken at the last look. */
  #passedBytes = 0;
  #progressMs = -Infinity;
  #msPerByte = SLOW_LINK_MS_PER_BYTE;

  get writtenBytes(): number {
    return this.#writtenBytes;
  }

  /** @param waitingBytes those that the system has not taken */
  onWritten(bytes: number, waitingBytes: number): void {
    this.#writtenBytes += bytes;
    this.#passedBytes = this.#writtenBytes - waitingBytes;
  }

  /** Only the oldest request counts. The system also takes the bytes of later ones while the broker is unreachable, until its buffer is full. */
  onProgress(oldest: Upload | undefined, waitingBytes: number, nowMs: number): void {
    if (this.#passedBytes < (oldest?.endByte ?? 0)) this.#progressMs = nowMs;
    this.#passedBytes = this.#writtenBytes - waitingBytes;
  }

  onResponse({ bytes, startedMs }: Upload, nowMs: number): void {
    if (bytes >= LARGE_UPLOAD_BYTES) this.#msPerByte = (nowMs - startedMs) / bytes;
  }

  /** The result can lie ahead. @param lastReadMs an upload can have waited for those before it until their responses came */
  busyUntilMs(oldest: Upload | undefined, lastReadMs: number): number {
    if (oldest === undefined || oldest.maxBufferedMs === 0) return this.#progressMs;
    const takenBytes = oldest.bytes - Math.max(0, oldest.endByte - this.#passedBytes);
    if (takenBytes < LARGE_UPLOAD_BYTES) return this.#progressMs;
    const bufferedMs = Math.min(takenBytes * this.#msPerByte, oldest.maxBufferedMs);
    return Math.max(this.#progressMs, Math.max(oldest.startedMs, lastReadMs) + bufferedMs);
  }
}

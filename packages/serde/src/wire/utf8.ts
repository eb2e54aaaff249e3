/** Converts the text of a whole record to UTF-8 and back. */
import { asBuffer } from './as-buffer.js';

/** A unit of UTF-16 takes at most this many bytes. */
const MAX_UNIT_BYTES = 3;
const SCRATCH_BYTES = 256 * 1024;
let scratch: Buffer | undefined;

/**
 * Returns the text after `room` bytes that the caller fills in. Counting the bytes takes about as long as writing them, so a text of
 * usual size is written first and then copied.
 */
export function utf8Bytes(text: string, room: number): Buffer {
  if (room + MAX_UNIT_BYTES * text.length > SCRATCH_BYTES) {
    const bytes = Buffer.allocUnsafe(room + Buffer.byteLength(text));
    bytes.write(text, room);
    return bytes;
  }
  scratch ??= Buffer.allocUnsafeSlow(SCRATCH_BYTES);
  const length = scratch.write(text);
  const bytes = Buffer.allocUnsafe(room + length);
  scratch.copy(bytes, room, 0, length);
  return bytes;
}

const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: false });

/** Drops a byte order mark. @throws TypeError for bytes that are not UTF-8 */
export function utf8Text(bytes: Uint8Array, start: number): string {
  // This is faster than the decoder, but keeps the mark, and turns damaged bytes into U+FFFD.
  const text = asBuffer(bytes).toString('utf8', start);
  return text.startsWith('\ufeff') || text.includes('\ufffd') ? strictDecoder.decode(bytes.subarray(start)) : text;
}

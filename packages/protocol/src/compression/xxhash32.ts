/** xxHash32 with seed 0, the checksum of the LZ4 frame format. */

const PRIME1 = 0x9e3779b1;
const PRIME2 = 0x85ebca77;
const PRIME3 = 0xc2b2ae3d;
const PRIME4 = 0x27d4eb2f;
const PRIME5 = 0x165667b1;

/** Returns the unsigned hash of `bytes[start, end)`. */
export function xxhash32(bytes: Uint8Array, start = 0, end: number = bytes.length): number {
  const striped = (end - start) & ~15;
  let at = start + striped;
  let hash = striped === 0 ? PRIME5 : hashStripes(new DataView(bytes.buffer, bytes.byteOffset + start, striped), striped);
  hash = (hash + end - start) | 0;
  for (; at + 4 <= end; at += 4) hash = Math.imul(rotate((hash + Math.imul(word32(bytes, at), PRIME3)) | 0, 17), PRIME4);
  for (; at < end; at++) hash = Math.imul(rotate((hash + Math.imul(bytes[at]!, PRIME5)) | 0, 11), PRIME1);
  hash = Math.imul(hash ^ (hash >>> 15), PRIME2);
  hash = Math.imul(hash ^ (hash >>> 13), PRIME3);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/** Go's clients add the checksum of all records. In a bundle, constants and functions of a module are variables, so the loop uses none. */
function hashStripes(view: DataView, length: number): number {
  const prime1 = PRIME1 | 0;
  const prime2 = PRIME2 | 0;
  let a = (prime1 + prime2) | 0;
  let b = prime2;
  let c = 0;
  let d = -prime1 | 0;
  for (let at = 0; at < length; at += 16) {
    a = (a + Math.imul(view.getInt32(at, true), prime2)) | 0;
    b = (b + Math.imul(view.getInt32(at + 4, true), prime2)) | 0;
    c = (c + Math.imul(view.getInt32(at + 8, true), prime2)) | 0;
    d = (d + Math.imul(view.getInt32(at + 12, true), prime2)) | 0;
    a = Math.imul((a << 13) | (a >>> 19), prime1);
    b = Math.imul((b << 13) | (b >>> 19), prime1);
    c = Math.imul((c << 13) | (c >>> 19), prime1);
    d = Math.imul((d << 13) | (d >>> 19), prime1);
  }
  return rotate(a, 1) + rotate(b, 7) + rotate(c, 12) + rotate(d, 18);
}

function rotate(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}

function word32(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
}

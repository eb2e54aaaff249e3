/** UUIDs are sent as 16 bytes and used as text with 22 characters: URL-safe base64 without padding. */

const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

/** Means no UUID. Also the directory ID of a replica from before directories had IDs. */
export const ZERO_UUID = 'AAAAAAAAAAAAAAAAAAAAAA';
/** The topic ID of `__cluster_metadata`. */
export const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
/** Reserved directory IDs (KIP-858): the directory is not known yet, or it has failed. */
export const DirectoryId = {
  MIGRATING: 'AAAAAAAAAAAAAAAAAAAAAA',
  UNASSIGNED: 'AAAAAAAAAAAAAAAAAAAAAQ',
  LOST: 'AAAAAAAAAAAAAAAAAAAAAg',
} as const;

const codes = Uint8Array.from(ALPHABET, (character) => character.charCodeAt(0));
const values = new Int8Array(128).fill(-1);
codes.forEach((code, value) => (values[code] = value));

/** UUIDs that were read lately, by their last byte. Each request repeats its topic IDs, and maps already know the hash of such a text. */
const recentTexts: string[] = Array.from({ length: 256 }, () => ZERO_UUID);
const recentBytes = new Uint8Array(16 * recentTexts.length);

/** Returns the text of the UUID whose 16 bytes start at `offset`. */
export function uuidFromBytes(bytes: Uint8Array, offset = 0): string {
  const slot = at(bytes, offset + 15);
  let same = 0;
  while (same < 16 && recentBytes[16 * slot + same] === at(bytes, offset + same)) same++;
  if (same === 16) return recentTexts[slot]!;
  const text: number[] = [];
  for (let i = 0; i < 15; i += 3) {
    const bits = (at(bytes, offset + i) << 16) | (at(bytes, offset + i + 1) << 8) | at(bytes, offset + i + 2);
    text.push(at(codes, bits >> 18), at(codes, (bits >> 12) & 63), at(codes, (bits >> 6) & 63), at(codes, bits & 63));
  }
  text.push(at(codes, slot >> 2), at(codes, (slot & 3) << 4));
  for (let i = 0; i < 16; i++) recentBytes[16 * slot + i] = at(bytes, offset + i);
  return (recentTexts[slot] = String.fromCharCode(...text));
}

/** Writes the 16 bytes of a UUID at `offset`. Returns false if the text is not a UUID. Ignores the unused bits of the last character. */
export function uuidIntoBytes(text: string, bytes: Uint8Array, offset: number): boolean {
  if (text.length !== 22) return false;
  let invalid = 0;
  for (let i = 0, to = offset; i < 20; i += 4, to += 3) {
    const a = valueAt(text, i);
    const b = valueAt(text, i + 1);
    const c = valueAt(text, i + 2);
    const d = valueAt(text, i + 3);
    invalid |= a | b | c | d;
    bytes[to] = (a << 2) | (b >> 4);
    bytes[to + 1] = (b << 4) | (c >> 2);
    bytes[to + 2] = (c << 6) | d;
  }
  const y = valueAt(text, 20);
  const z = valueAt(text, 21);
  bytes[offset + 15] = (y << 2) | (z >> 4);
  return (invalid | y | z) >= 0;
}

/** Returns the 16 bytes of a UUID. @throws RangeError if the text is not a UUID. */
export function uuidToBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(16);
  if (!uuidIntoBytes(text, bytes, 0)) throw new RangeError(`${JSON.stringify(text)} is not a UUID: expected 22 base64url characters`);
  return bytes;
}

/** Whether Kafka reserves this UUID. The first hundred values are never used for topics or directories. */
export function isReservedUuid(text: string): boolean {
  const bytes = uuidToBytes(text);
  for (let i = 0; i < 15; i++) if (bytes[i] !== 0) return false;
  return at(bytes, 15) < 100;
}

function at(bytes: Uint8Array, index: number): number {
  return bytes[index] ?? 0;
}

function valueAt(text: string, index: number): number {
  return values[text.charCodeAt(index)] ?? -1;
}

/** MessagePack, read and written by its reference library. */
import { Decoder, Encoder, ExtData, ExtensionCodec } from '@msgpack/msgpack';
import { type Json, JsonNumber, readJson } from '@millrace/text';
import { membersOf, TypedLeaf } from './trees.js';

const decoder = new Decoder({ useBigInt64: true, extensionCodec: ExtensionCodec.defaultCodec, mapKeyConverter: String });
const encoder = new Encoder({ useBigInt64: true });

/** @throws RangeError, or an error of the library */
export function readMessagePack(bytes: Uint8Array): unknown {
  checkCounts(bytes);
  return tree(decoder.decode(bytes));
}

/** @throws SyntaxError, or RangeError for a number that MessagePack does not have */
export function writeMessagePack(text: string): Uint8Array {
  return encoder.encode(plain(readJson(text)));
}

function tree(value: unknown): unknown {
  if (typeof value === 'bigint') return new JsonNumber(String(value));
  if (value instanceof Date && Number.isNaN(value.getTime())) return new TypedLeaf('a time beyond the year 275760', null);
  if (value instanceof ExtData) return { extension: value.type, data: value.data };
  if (Array.isArray(value)) return value.map(tree);
  const members = membersOf(value);
  return members === null ? value : new Map(Array.from(members, ([name, member]) => [name, tree(member)]));
}

function plain(json: Json): unknown {
  if (json instanceof Map) return Object.fromEntries(Array.from(json, ([name, member]) => [name, plain(member)]));
  if (!(json instanceof JsonNumber)) return Array.isArray(json) ? json.map(plain) : json;
  if (!json.isInteger && json.fitsDouble) return Number(json.text);
  const whole = json.isInteger ? BigInt(json.text) : null;
  if (whole === null || whole < -(2n ** 63n) || whole >= 2n ** 64n)
    throw new RangeError(`MessagePack cannot keep all digits of ${json.text}`);
  // With 64-bit integers as bigint, the library writes a number beyond 32 bits as a float.
  return whole >= -(2n ** 31n) && whole < 2n ** 32n ? Number(whole) : whole;
}

/** For the first bytes from 0xc4 to 0xdb: how many bytes hold a length, and how many others follow. */
const lengthBytes = [1, 2, 4, 1, 2, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2, 4];
const otherBytes = [0, 0, 0, 1, 1, 1, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17, 0, 0, 0];

/** The library allocates each array by the count in its header, so some kilobytes of other data could take gigabytes. */
function checkCounts(bytes: Uint8Array): void {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  let at = 0;
  const count = (size: number): number => (size === 0 || (at += size) > buffer.length ? 0 : buffer.readUIntBE(at - size, size));
  for (let awaited = 1; awaited > 0; awaited--) {
    if (awaited > buffer.length - at) throw new RangeError('the bytes end too early');
    const first = buffer[at++]!;
    if (first >= 0x80 && first <= 0x9f) awaited += (first & 0x0f) * (first < 0x90 ? 2 : 1);
    else if (first >= 0xa0 && first <= 0xbf) at += first & 0x1f;
    else if (first >= 0xdc && first <= 0xdf) awaited += count(first % 2 === 0 ? 2 : 4) * (first < 0xde ? 1 : 2);
    else if (first >= 0xc4 && first <= 0xdb) {
      const length = count(lengthBytes[first - 0xc4]!);
      at += length + otherBytes[first - 0xc4]!;
    }
  }
}

/** The ways in which a person can write the bytes of a key, a value or a header as text, and the way back. */
import { formatJson, JsonNumber } from '@millrace/text';
import type { Encoding } from '../api.js';
import { readMessagePack, writeMessagePack } from './message-pack.js';
import { shownText, textOf, utf8Of } from './trees.js';

export type PlainEncoding = Exclude<Encoding, 'schema'>;

interface Codec {
  /** @throws an error that says what was expected */
  readonly read: (bytes: Buffer) => string;
  /** @throws an error that says what was expected */
  readonly write: (text: string) => Uint8Array;
}

const uuidPattern = /^([\da-f]{8})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{12})$/i;

/** Numbers are big-endian, as Kafka's serializers write them. */
export const codecs: Readonly<Record<PlainEncoding, Codec>> = {
  text: { read: (bytes) => utf8Of(bytes) ?? fail('expected UTF-8'), write: utf8Bytes },
  escaped: {
    read: (bytes) =>
      JSON.stringify(codecs.text.read(bytes))
        .slice(1, -1)
        .replaceAll(/\\(.)/g, (escape, character) => (character === '"' ? '"' : escape)),
    write: (text) => utf8Bytes(text.replaceAll(/\\(?:u[\da-f]{4}|[^]?)/gi, unescaped)),
  },
  hex: {
    read: (bytes) => bytes.toString('hex'),
    write: (text) => {
      const digits = text.replaceAll(/\s/g, '').replace(/^0x/, '');
      return digits.length % 2 === 0 && !/[^\da-f]/i.test(digits)
        ? Buffer.from(digits, 'hex')
        : fail('expected pairs of hexadecimal digits');
    },
  },
  int32: { read: (bytes) => String(sized(bytes, 4).readInt32BE()), write: (text) => integerBytes(text, 32) },
  int64: { read: (bytes) => String(sized(bytes, 8).readBigInt64BE()), write: (text) => integerBytes(text, 64) },
  double: {
    read: (bytes) => {
      const number = sized(bytes, 8).readDoubleBE();
      return Object.is(number, -0) ? '-0' : String(number);
    },
    write: (text) => {
      const number = text.trim();
      if (!/^(NaN|-?Infinity)$/.test(number) && !Number.isFinite(Number(new JsonNumber(number).text)))
        fail(`${number} is too large for a double`);
      const bytes = Buffer.alloc(8);
      bytes.writeDoubleBE(Number(number));
      return bytes;
    },
  },
  uuid: {
    read: (bytes) => sized(bytes, 16).toString('hex').replace(uuidPattern, '$1-$2-$3-$4-$5'),
    write: (text) => (uuidPattern.test(text.trim()) ? codecs.hex.write(text.replaceAll('-', '')) : fail('expected a UUID')),
  },
  msgpack: { read: (bytes) => formatJson(shownText(readMessagePack(bytes))), write: writeMessagePack },
};

/**
 * Returns a text from which the same bytes are written again. Browsers change line breaks in their fields: a field of one line drops
 * them, and others drop carriage returns.
 */
export function editableText(bytes: Buffer, wanted: string, isOneLine: boolean): { encoding: PlainEncoding; text: string } {
  if (['hex', 'int32', 'int64', 'double', 'uuid', 'msgpack'].includes(wanted)) {
    const encoding = wanted as PlainEncoding;
    const text = exactText(codecs[encoding], bytes);
    if (text !== null) return { encoding, text: isOneLine && encoding === 'msgpack' ? formatJson(text, 0) : text };
  }
  const text = textOf(bytes);
  const encoding = text === null ? 'hex' : (isOneLine ? /[\r\n]/ : /\r/).test(text) ? 'escaped' : 'text';
  return { encoding, text: codecs[encoding].read(bytes) };
}

function exactText({ read, write }: Codec, bytes: Buffer): string | null {
  try {
    const text = read(bytes);
    return bytes.equals(write(text)) ? text : null;
  } catch {
    return null;
  }
}

function utf8Bytes(text: string): Uint8Array {
  return /\p{Surrogate}/u.test(text) ? fail('the text has half of a surrogate pair, which UTF-8 cannot hold') : Buffer.from(text);
}

function unescaped(escape: string): string {
  if (!/^\\(?:u[\da-fA-F]{4}|["\\/bfnrt])$/.test(escape))
    fail(`${escape} is not an escape: expected \\n, \\r, \\t, \\\\ or \\u and four digits`);
  return JSON.parse(`"${escape}"`) as string;
}

function integerBytes(text: string, bits: 32 | 64): Uint8Array {
  const number = /^\s*-?\d{1,30}\s*$/.test(text) ? BigInt(text) : null;
  if (number === null || BigInt.asIntN(bits, number) !== number) return fail(`expected a whole number of ${bits} bits`);
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(number);
  return bytes.subarray(8 - bits / 8);
}

function sized(bytes: Buffer, size: number): Buffer {
  return bytes.length === size ? bytes : fail(`expected ${size} bytes, but there are ${bytes.length}`);
}

function fail(message: string): never {
  throw new RangeError(message);
}

export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** `Buffer.from` skips what is not base64. @throws RangeError */
export function base64Bytes(text: unknown): Buffer {
  const bytes = Buffer.from(String(text), 'base64');
  return bytes.toString('base64').replace(/=+$/, '') === String(text).replace(/={1,2}$/, '') ? bytes : fail('expected base64');
}

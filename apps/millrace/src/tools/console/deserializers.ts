/** Kafka's deserializers by class name. They turn stored bytes into text in UTF-8. */
import type { DecodedText } from '@millrace/serde/internal';
import { doubleText, floatText } from '@millrace/text/java-numbers';
import { ToolError } from '../../cli/tool.js';
import type { ConsumedRecord } from './ports.js';

export interface Deserializer {
  (bytes: Uint8Array, record: ConsumedRecord): Uint8Array | Promise<Uint8Array>;
  /** Whether the text is JSON. Default: it is not. */
  readonly writesJson?: boolean;
  /** The text together with its schema. Null if the bytes were written without one. */
  readonly withSchema?: (bytes: Uint8Array, record: ConsumedRecord) => Promise<DecodedText> | null;
}

export interface Deserializers {
  key: Deserializer;
  value: Deserializer;
  headers: Deserializer;
}

const utf8 = new TextEncoder();

const numbers: Readonly<Record<string, { size: number; text: (view: DataView) => string }>> = {
  ShortDeserializer: { size: 2, text: (view) => String(view.getInt16(0)) },
  IntegerDeserializer: { size: 4, text: (view) => String(view.getInt32(0)) },
  LongDeserializer: { size: 8, text: (view) => view.getBigInt64(0).toString() },
  FloatDeserializer: { size: 4, text: (view) => floatText(view.getFloat32(0)) },
  DoubleDeserializer: { size: 8, text: (view) => numberText(view.getFloat64(0)) },
  BooleanDeserializer: { size: 1, text: (view) => String(view.getUint8(0) !== 0) },
};

/** Short names for `--value-format` and `--key-format`. */
export const plainFormats: Readonly<Record<string, string>> = {
  string: 'StringDeserializer',
  bytes: 'BytesDeserializer',
  short: 'ShortDeserializer',
  integer: 'IntegerDeserializer',
  long: 'LongDeserializer',
  float: 'FloatDeserializer',
  double: 'DoubleDeserializer',
  boolean: 'BooleanDeserializer',
  uuid: 'UUIDDeserializer',
};

/**
 * Without a class, bytes are printed unchanged, like strings and byte arrays.
 * @param encoding of strings
 */
export function deserializer(className: string | undefined, encoding: string = 'UTF-8'): Deserializer {
  const name = className?.slice(className.lastIndexOf('.') + 1) ?? 'ByteArrayDeserializer';
  if (name === 'StringDeserializer' && !/^utf-?8$/i.test(encoding)) return textOf(encoding);
  if (name === 'UUIDDeserializer') return uuid;
  if (name === 'BytesDeserializer') return (bytes) => utf8.encode(escaped(bytes));
  if (['StringDeserializer', 'ByteArrayDeserializer', 'ByteBufferDeserializer'].includes(name)) return (bytes) => bytes;
  const number = numbers[name];
  if (number === undefined)
    throw new ToolError(
      `deserializer ${className}: expected one of ${['String', 'ByteArray', 'Bytes', 'UUID', ...Object.keys(numbers).map((key) => key.replace('Deserializer', ''))].join(', ')}`,
    );
  const read = (bytes: Uint8Array): Uint8Array => {
    if (bytes.length !== number.size) throw new ToolError(`Size of data received by ${name} is not ${number.size}`);
    return utf8.encode(number.text(new DataView(bytes.buffer, bytes.byteOffset, bytes.length)));
  };
  return Object.assign(read, { writesJson: true });
}

function textOf(encoding: string): Deserializer {
  // TextDecoder reads ISO-8859-1 as windows-1252, and UTF-16 as little-endian, unlike Java.
  if (/^(iso-?8859-?1|latin-?1)$/i.test(encoding)) return (bytes) => utf8.encode(Buffer.from(bytes).toString('latin1'));
  const name = /^utf-?16$/i.test(encoding) ? 'utf-16be' : encoding;
  try {
    const decoder = new TextDecoder(name);
    return (bytes) => utf8.encode(decoder.decode(bytes));
  } catch {
    throw new ToolError(`deserializer.encoding=${encoding}: unknown encoding`);
  }
}

/** Kafka's serializer writes a UUID as text. */
function uuid(bytes: Uint8Array): Uint8Array {
  const text = new TextDecoder().decode(bytes);
  if (!/^[\da-f]{1,8}(-[\da-f]{1,4}){3}-[\da-f]{1,12}$/i.test(text))
    throw new ToolError(`UUIDDeserializer: expected a UUID as text, got ${bytes.length} other bytes`);
  return bytes;
}

/** Like Kafka's `Bytes.toString`: bytes that are not printable ASCII become `\xFF`. */
function escaped(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) =>
    byte >= 0x20 && byte <= 0x7e && byte !== 0x5c ? String.fromCharCode(byte) : `\\x${byte.toString(16).toUpperCase().padStart(2, '0')}`,
  ).join('');
}

function numberText(value: number): string {
  return doubleText(value);
}

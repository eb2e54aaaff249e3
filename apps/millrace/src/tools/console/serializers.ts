/** The plain formats of `--key-format` and `--value-format`: the bytes for the text that deserializers.ts prints. */
import { doubleOf } from '@millrace/text/java-numbers';
import { ToolError } from '../../cli/tool.js';

export const plainSerializers: Readonly<Record<string, (text: string) => Uint8Array>> = {
  bytes: unescaped,
  short: (text) => integer(text, 'short', 2),
  integer: (text) => integer(text, 'integer', 4),
  long: (text) => integer(text, 'long', 8),
  float: (text) => floating(text, 'float'),
  double: (text) => floating(text, 'double'),
  boolean: (text) => Uint8Array.of(Number(matching(text, /^(true|false)$/, 'true or false') === 'true')),
  uuid: (text) => Buffer.from(matching(text, /^[\da-f]{1,8}(-[\da-f]{1,4}){3}-[\da-f]{1,12}$/i, 'a UUID')),
};

function matching(text: string, pattern: RegExp, expected: string): string {
  if (!pattern.test(text.trim())) throw new ToolError(`expected ${expected}, got '${text}'`);
  return text.trim();
}

function integer(text: string, format: string, size: number): Uint8Array {
  const value = BigInt(matching(text, /^[+-]?\d+$/, 'a whole number'));
  if (BigInt.asIntN(size * 8, value) !== value) throw new ToolError(`${value} does not fit the ${size * 8} bits of the format ${format}`);
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(value);
  return bytes.subarray(8 - size);
}

function floating(text: string, format: 'float' | 'double'): Uint8Array {
  const isNamed = /^(NaN|-?Infinity)$/.test(text.trim());
  const value = isNamed ? Number(text) : doubleOf(text.trim());
  if (value === null) throw new ToolError(`expected a number, got '${text}'`);
  if (!isNamed && !Number.isFinite(format === 'float' ? Math.fround(value) : value))
    throw new ToolError(`${text} is outside the range of a ${format}`);
  const bytes = Buffer.alloc(format === 'float' ? 4 : 8);
  if (format === 'float') bytes.writeFloatBE(value);
  else bytes.writeDoubleBE(value);
  return bytes;
}

/** `\xFF` is one byte. */
function unescaped(text: string): Uint8Array {
  const parts = text.split(/\\x([\da-fA-F]{2})/);
  return Buffer.concat(parts.map((part, index) => Buffer.from(part, index % 2 === 1 ? 'hex' : 'utf8')));
}

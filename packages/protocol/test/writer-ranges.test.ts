import { expect, test } from 'vitest';
import { Writer } from '../src/index.js';

function hex(write: (writer: Writer) => void): string {
  const writer = new Writer();
  write(writer);
  return Buffer.from(writer.finish()).toString('hex');
}

test.each([
  ['writeInt8', -128, '80', 127, '7f'],
  ['writeInt16', -32_768, '8000', 32_767, '7fff'],
  ['writeUint16', 0, '0000', 65_535, 'ffff'],
  ['writeInt32', -(2 ** 31), '80000000', 2 ** 31 - 1, '7fffffff'],
  ['writeUint32', 0, '00000000', 2 ** 32 - 1, 'ffffffff'],
  ['writeUnsignedVarint', 0, '00', 2 ** 32 - 1, 'ffffffff0f'],
] as const)('%s writes both ends of its range, and refuses what lies beyond', (method, least, leastBytes, most, mostBytes) => {
  expect(hex((writer) => writer[method](least))).toBe(leastBytes);
  expect(hex((writer) => writer[method](most))).toBe(mostBytes);
  for (const value of [least - 1, most + 1]) expect(() => new Writer()[method](value)).toThrow(`${value} does not fit`);
});

test('refuses an int64 beyond its range, as a number and as a bigint', () => {
  expect(hex((writer) => writer.writeInt64Exact(-(2n ** 63n)))).toBe('8000000000000000');
  expect(() => new Writer().writeInt64Exact(2n ** 63n)).toThrow('does not fit int64');
  expect(() => new Writer().writeInt64(-(2 ** 64))).toThrow('does not fit int64');
});

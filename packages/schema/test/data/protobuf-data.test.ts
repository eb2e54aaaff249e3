import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { dataCheck, parseSchema, protobufDataCheck, registryOf } from '@millrace/schema';
import { readMessageIndexes, writtenMessageIndexes } from '@millrace/schema/internal';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { EDITION, PROTO2, PROTO3 } from '../protobuf/samples.js';

const schema = parseSchema('PROTOBUF', { schema: PROTO3, isNew: true });
const registry = registryOf(schema);
const order = registry.getMessage('shop.v1.Order')!;
const bytes = toBinary(
  order,
  create(order, { id: 'é', customer: 1n, lines: [{ sku: 'a' }, { sku: 'b' }], byName: { x: { sku: 'c' } }, states: { 1: 0 }, packedOff: [1, 2], d: 1.5, f32: 7, sf64: -1n, raw: Uint8Array.of(255) }),
);

test('accepts what @bufbuild/protobuf writes', () => {
  expect(protobufDataCheck(schema, 'shop.v1.Order')(bytes)).toBeUndefined();
  expect(dataCheck(schema)(Uint8Array.of(0, ...bytes))).toBeUndefined();
  expect(dataCheck(schema, { messageIndexes: [0] })(bytes)).toBeUndefined();
});

test('finds a nested message by its indexes', () => {
  expect(dataCheck(schema)(Uint8Array.of(4, 0, 0, 0x0a, 1, 0x61))).toBeUndefined();
  expect(dataCheck(schema)(Uint8Array.of(2, 18))).toEqual({ detail: 'the schema has no message with the indexes [9]', place: '$' });
  expect(dataCheck(schema)(Uint8Array.of())).toEqual({ detail: 'the data does not begin with message indexes', place: '$' });
});

/** Invalid bytes of an Order, and the detail and place of the problem. */
test.each<[string, number[], string, string]>([
  ['a text that is none', [0x0a, 1, 0xff], 'the text is not UTF-8', '$.id'],
  ['a length beyond the end', [0x0a, 5, 0x61], 'the length is 5, but 1 bytes are left', '$.id'],
  ['another wire type', [0x08, 1], 'expected the wire type length-delimited, got varint', '$.id'],
  ['a number inside a message', [0x1a, 2, 0x15, 1], 'expected the wire type varint, got 32-bit', '$.lines.count'],
  ['field number zero', [0x02, 0], '0 is not a valid field number', '$'],
  ['a group that does not begin', [0x0c], 'group 1 ends but did not begin', '$'],
  ['wire type 6', [0x96, 6], 'unknown wire type 6', '$.98'],
  ['an unknown field that ends early', [0xf2, 0x07, 3, 0], 'the length is 3, but 1 bytes are left', '$.126'],
  ['a packed field that ends early', [0x5a, 1, 0x80], 'the data ends too early', '$.packed_off'],
])('%s', (_, wrong, detail, place) => {
  expect(protobufDataCheck(schema, 'shop.v1.Order')(Uint8Array.from(wrong))).toEqual({ detail, place });
});

test('accepts packed and unpacked numbers, and unknown fields', () => {
  const check = protobufDataCheck(schema, 'shop.v1.Order');
  expect(check(Uint8Array.of(0x58, 1, 0x58, 2))).toBeUndefined();
  expect(check(Uint8Array.of(0x5a, 2, 1, 2))).toBeUndefined();
  expect(check(Uint8Array.of(0xf0, 0x07, 1, 0xf3, 0x07, 0x08, 1, 0xf4, 0x07))).toBeUndefined();
});

test('checks required fields and groups in proto2, but not UTF-8', () => {
  const check = protobufDataCheck(parseSchema('PROTOBUF', { schema: PROTO2, isNew: true }), 'legacy.Item');
  expect(check(Uint8Array.of())).toEqual({ detail: 'the required field name is missing', place: '$' });
  expect(check(Uint8Array.of(0x0a, 1, 0xff))).toBeUndefined();
  expect(check(Uint8Array.of(0x0a, 0, 0x4b, 0x50, 1, 0x4c))).toBeUndefined();
  expect(check(Uint8Array.of(0x0a, 0, 0x4b, 0x4c))).toEqual({ detail: 'the required field number is missing', place: '$.part' });
  expect(check(Uint8Array.of(0x0a, 0, 0x4b, 0x50, 1))).toEqual({ detail: 'the data ends too early', place: '$.part' });
});

test('supports the features of editions for required fields and delimited messages', () => {
  const check = protobufDataCheck(parseSchema('PROTOBUF', { schema: EDITION, isNew: true }), 'modern.Person');
  expect(check(Uint8Array.of(0x18, 1))).toBeUndefined();
  expect(check(Uint8Array.of())?.detail).toBe('the required field id is missing');
  expect(check(Uint8Array.of(0x18, 1, 0x2b, 0x18, 2, 0x2c))).toBeUndefined();
});

test('refuses messages that are nested too deep', () => {
  const previous: number[] = [];
  for (let depth = 0; depth < 200; depth++) previous.unshift(0xc2, 0x01, ...lengthBytes(previous.length));
  expect(protobufDataCheck(schema, 'shop.v1.Order')(Uint8Array.from(previous))?.detail).toBe('messages are nested more than 100 deep');
});

function lengthBytes(length: number): number[] {
  return length < 128 ? [length] : [(length & 127) | 128, length >> 7];
}

test('accepts garbled bytes only if they can be decoded', () => {
  const check = protobufDataCheck(schema, 'shop.v1.Order');
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(bytes.length - 1), fc.nat(255)), { minLength: 1, maxLength: 3 }), (changes) => {
      const garbled = Uint8Array.from(bytes);
      for (const [index, byte] of changes) garbled[index] = byte;
      if (check(garbled) === undefined) expect(() => fromBinary(order, garbled)).not.toThrow();
    }),
    { numRuns: 1_000 },
  );
});

test('reads and writes message indexes', () => {
  expect(writtenMessageIndexes([0])).toEqual(Uint8Array.of(0));
  expect(writtenMessageIndexes([1, 0, 100])).toEqual(Uint8Array.of(6, 2, 0, 200, 1));
  fc.assert(
    fc.property(fc.array(fc.nat(100_000), { minLength: 1, maxLength: 5 }), (indexes) => {
      const written = writtenMessageIndexes(indexes);
      expect(readMessageIndexes(Uint8Array.of(9, ...written, 9), 1)).toEqual({ indexes, end: written.length + 1 });
    }),
  );
});

test.each([[[]], [[1]], [[2]], [[2, 1]], [[6, 0]], [[0xff, 0xff, 3]], [[0xfe, 0xff, 3]], [[0x90, 0x90, 0x90, 0x90, 0x90, 1]]])(
  'refuses the message indexes %j',
  (bytes) => expect(readMessageIndexes(Uint8Array.from(bytes))).toBeUndefined(),
);

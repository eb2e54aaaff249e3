/** Headers come from any producer, and the messages of the group from any member. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseText } from '../src/data/parse-text.js';
import { decodeAssignment, decodeState } from '../src/group/connect-protocol.js';

test('any text of a header has a value', () => {
  const piece = fc.constantFrom(
    '[',
    ']',
    '{',
    '}',
    ',',
    ':',
    '"',
    '\\',
    '1',
    '-1.5',
    'e999999',
    'null',
    'true',
    'a',
    ' ',
    '2024-13-01',
    '25:00:00.000Z',
  );
  const text = fc.oneof(
    fc.array(piece, { maxLength: 14 }).map((pieces) => pieces.join('')),
    piece.map((one) => one.repeat(20_000)),
  );
  fc.assert(
    fc.property(text, (one) => void expect(parseText(one)).toHaveProperty('value')),
    { numRuns: 300 },
  );
});

test.each([decodeState, decodeAssignment])('any message of the group is read, or refused as cut off', (decode) => {
  const bytes = fc.array(fc.constantFrom(0, 0, 0, 0, 1, 2, 0x7f, 0xff), { maxLength: 60, size: 'max' });
  const property = fc.property(bytes, (message) => {
    try {
      decode(Uint8Array.from(message));
    } catch (error) {
      expect(error).toBeInstanceOf(RangeError);
    }
  });
  fc.assert(property, { numRuns: 500 });
});

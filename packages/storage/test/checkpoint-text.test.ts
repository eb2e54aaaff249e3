import fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkpointNumber, parseCheckpoint } from '../src/directory/checkpoint-text.js';
import { decodeTransactionIndex } from '../src/index/transaction-index.js';
import { decodeLeaderEpochs } from '../src/log/leader-epochs.js';
import { StorageError } from '../src/storage-error.js';

const word = fc.constantFrom('0\n', '0\n', '1\n', '2\n', '3 7\n', '-1', ' ', '\n', '\0\0', 'x', '99999999999999999999');
const damaged = fc.oneof(
  fc.array(word).map((words) => new TextEncoder().encode(words.join(''))),
  fc.uint8Array({ maxLength: 70, size: 'max' }),
);

test.each([(bytes: Uint8Array, path: string) => parseCheckpoint(bytes, path, 2), decodeLeaderEpochs, decodeTransactionIndex])(
  'any file is read, or refused with a StorageError (%#)',
  (read) => {
    const property = fc.property(damaged, (bytes) => {
      try {
        read(bytes, '/file');
      } catch (error) {
        expect(error).toBeInstanceOf(StorageError);
      }
    });
    fc.assert(property, { numRuns: 500 });
  },
);

test.each([
  ['1\n0\n', 'line 1 is "1", expected version 0'],
  ['0\n', 'line 2 is "", expected a count'],
  ['0\nx\n', 'line 2 is "x", expected a count'],
  ['0\n-1\n', 'line 2 is "-1", expected a count'],
  ['0\n2\n3 7\n', 'line 4 is "", expected 2 words'],
  ['0\n1\n3 7 9\n', 'line 3 is "3 7 9", expected 2 words'],
  ['0\n1\n3 7\n4 8\n', 'line 4 is "4 8", expected the end after 1 entries'],
])('refuses the checkpoint %j: %s', (text, message) => {
  expect(() => parseCheckpoint(new TextEncoder().encode(text), '/file', 2)).toThrow(message);
});

test.each(['1e3', '0x10', '1.5', '9007199254740993'])('refuses %s as a number in a checkpoint', (text) => {
  expect(() => checkpointNumber(text, '/file')).toThrow(`"${text}": expected a whole number`);
});

test('refuses a transaction index with a negative version', () => {
  expect(() => decodeTransactionIndex(new Uint8Array(68).fill(0xff, 34), '/file')).toThrow('version -1 at byte 34, expected 0');
});

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseCheckpoint } from '../src/directory/checkpoint-text.js';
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

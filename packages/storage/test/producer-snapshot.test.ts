import { crc32c } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { decodeProducerSnapshot } from '../src/producer-state/producer-snapshot.js';

/** A file in Kafka's layout. Each entry is a producer ID, its epoch, and the last offset of a batch. */
function snapshot(entries: [bigint, number, number][], { version = 1, count = entries.length } = {}): Buffer {
  const bytes = Buffer.alloc(10 + 46 * entries.length);
  bytes.writeInt16BE(version);
  bytes.writeInt32BE(count, 6);
  for (const [index, [producerId, epoch, lastOffset]] of entries.entries()) {
    bytes.writeBigInt64BE(producerId, 10 + 46 * index);
    bytes.writeInt16BE(epoch, 18 + 46 * index);
    bytes.writeBigInt64BE(BigInt(lastOffset), 24 + 46 * index);
  }
  bytes.writeUInt32BE(crc32c(bytes, 6), 2);
  return bytes;
}

test.each<[string, [bigint, number], number[][]]>([
  ['the same epoch adds a batch', [1n, 0], [[5, 9]]],
  ['a new epoch replaces the batches', [1n, 1], [[9]]],
  ['another producer stands alone', [2n ** 32n + 1n, 0], [[5], [9]]],
])('an entry with %s', (_, [producerId, epoch], lastOffsets) => {
  const bytes = snapshot([
    [1n, 0, 5],
    [producerId, epoch, 9],
  ]);
  expect(decodeProducerSnapshot(bytes, 'file').map(({ batches }) => batches.map(({ lastOffset }) => lastOffset))).toEqual(lastOffsets);
});

test.each([
  ['9 bytes, expected at least 10', snapshot([]).subarray(0, 9)],
  ['version 2, expected 1', snapshot([], { version: 2 })],
  ['the stored checksum is', snapshot([[1n, 0, 5]]).fill(1, 20, 21)],
  ['56 bytes for 2 entries, expected 102', snapshot([[1n, 0, 5]], { count: 2 })],
])('refuses a file with: %s', (message, bytes) => {
  expect(() => decodeProducerSnapshot(bytes, 'file')).toThrow(message);
});

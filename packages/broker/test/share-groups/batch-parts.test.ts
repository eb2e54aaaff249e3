import { codecByName, RecordReader, setBaseOffset, updateCrc } from '@millrace/protocol/internal';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { BatchParts, MAX_CACHE_BYTES, MAX_OPENED_BYTES } from '../../src/share-groups/batch-parts.js';
import { batch, joined } from '../story.js';

const range = (firstOffset: number, lastOffset = firstOffset) => ({ firstOffset, lastOffset });

/** Its values compress to about half. */
function batchAt(baseOffset: number, count: number, codec = 'none', padding = ''): Uint8Array {
  const records = Array.from({ length: count }, (_, index) => ({
    key: String(baseOffset + index),
    value: [1, 2, 3, 4, 5, 6].map((factor) => Math.sin(factor * 1_000 + index)).join() + padding,
    timestamp: 1_000_000 - 7 * index,
  }));
  const bytes = batch(records, { codec: codecByName(codec)!.id }).slice();
  setBaseOffset(bytes, 0, baseOffset);
  return bytes;
}

function recordsIn(bytes: Uint8Array): Map<number, string> {
  const found = new Map<number, string>();
  const reader = new RecordReader(bytes);
  while (reader.nextBatch())
    for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord())
      found.set(record.offset, `${record.timestamp} ${Buffer.from(record.key!).toString()} ${Buffer.from(record.value!).toString()}`);
  return found;
}

test.each(['none', 'gzip', 'snappy', 'lz4', 'zstd'])('sends only the acquired records of a batch with the codec %s', (codec) => {
  const parts = new BatchParts();
  const whole = batchAt(100, 200, codec);
  for (const offsets of [[100], [150, 151, 170], [299]]) {
    const cut = parts.cut(
      't-0',
      whole,
      offsets.map((offset) => range(offset)),
    );
    expect([...recordsIn(cut)]).toEqual([...recordsIn(whole)].filter(([offset]) => offsets.includes(offset)));
  }
});

test('keeps every acquired record as it is, and never sends more bytes', () => {
  const log = joined(batchAt(0, 40), batchAt(40, 2), batchAt(42, 60, 'gzip'), batchAt(110, 30, 'lz4'), batchAt(140, 20));
  const all = recordsIn(log);
  const parts = new BatchParts();
  const bounds = fc.uniqueArray(fc.nat(159), { minLength: 2, maxLength: 8 }).map((list) => list.toSorted((one, other) => one - other));
  const check = (list: number[]): void => {
    const ranges = list.flatMap((first, index) => (index % 2 === 0 ? range(first, (list[index + 1] ?? first + 1) - 1) : []));
    const isAcquired = ([offset]: [number, string]) => ranges.some((one) => one.firstOffset <= offset && offset <= one.lastOffset);
    const cut = parts.cut('t-0', log, ranges);
    expect([...recordsIn(cut)].filter(isAcquired)).toEqual([...all].filter(isAcquired));
    expect(cut.length).toBeLessThanOrEqual(log.length);
  };
  fc.assert(fc.property(bounds, check), { numRuns: 60 });
});

test('does not copy a batch whose records are mostly acquired', () => {
  const whole = batchAt(0, 100);
  expect(new BatchParts().cut('t-0', whole, [range(10, 70)])).toBe(whole);
});

test.each([
  ['checksum', 'none'],
  ['checksum', 'gzip'],
  ['record', 'none'],
  ['record', 'gzip'],
])('sends a batch with a damaged %s whole, with the codec %s', (damage, codec) => {
  const whole = batchAt(0, 100, codec);
  whole[damage === 'record' ? 61 : whole.length - 9]! ^= 0x7f;
  if (damage === 'record') updateCrc(whole, 0);
  expect(new BatchParts().cut('t-0', whole, [range(3)])).toBe(whole);
});

test('does not take a cached batch for another one at its offset', () => {
  const parts = new BatchParts();
  parts.cut('t-0', batchAt(0, 100, 'gzip'), [range(3)]);
  expect(recordsIn(parts.cut('t-0', batchAt(0, 100, 'gzip', 'new'), [range(3)])).get(3)).toMatch(/new$/);
});

test('limits the decompressed bytes of a batch, and of all cached ones', () => {
  const parts = new BatchParts();
  const padding = ' '.repeat(MAX_OPENED_BYTES / 400);
  const tooLarge = batchAt(0, 400, 'lz4', padding);
  expect(parts.cut('t-0', tooLarge, [range(3)])).toBe(tooLarge);
  const large = batchAt(0, 380, 'lz4', padding);
  for (let partition = 0; partition < 10; partition++) expect(recordsIn(parts.cut(`t-${partition}`, large, [range(3)])).size).toBe(1);
  expect(parts.cachedBytes).toBeGreaterThan(MAX_CACHE_BYTES - MAX_OPENED_BYTES);
  expect(parts.cachedBytes).toBeLessThanOrEqual(MAX_CACHE_BYTES);
});

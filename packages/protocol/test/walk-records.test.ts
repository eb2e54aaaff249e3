/** Where a quick walk says that all is well, the cursor must say the same. */
import { byForm } from '@millrace/tests/settings/seeds.js';
import { expect, test } from 'vitest';
import { CHUNK_BYTES, LOOK_AHEAD_BYTES } from '../src/crc/crc32c-wasm-memory.js';
import { Crc32cWasm } from '../src/crc/crc32c-wasm.js';
import { BATCH_HEADER_BYTES, RecordBatchBuilder } from '../src/internal.js';
import { RecordCursor } from '../src/records/record-cursor.js';
import { RecordWalk, walkRecords } from '../src/records/walk-records.js';

const NOW_MS = 1_760_000_000_000;

let seed = 7;
const below = (limit: number): number => {
  seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0;
  return Math.floor((seed / 2 ** 32) * limit);
};

/** The result of a walk by `RecordCursor`; null if the records are damaged. */
function walkSlowly(records: Uint8Array, count: number): RecordWalk | null {
  const cursor = new RecordCursor();
  cursor.reset(records, 0, records.length);
  const result = { least: Infinity, greatest: -Infinity, greatestAt: 0, isContiguous: true, hasAllKeys: true };
  for (let index = 0; index < count; index++) {
    if (!cursor.next()) return null;
    result.isContiguous &&= cursor.offsetDelta === index;
    result.hasAllKeys &&= cursor.keyLength >= 0;
    result.least = Math.min(result.least, cursor.timestampDelta);
    if (cursor.timestampDelta > result.greatest) Object.assign(result, { greatest: cursor.timestampDelta, greatestAt: index });
  }
  return { ...result, end: cursor.position, lastOffsetDelta: cursor.offsetDelta };
}

const wasm = Crc32cWasm.load()!;

function walkInWasm(bytes: Uint8Array, position: number, limit: number, count: number, result: RecordWalk): boolean {
  wasm.advance(-1, bytes, 0, limit, position);
  return wasm.takeWalk(count, result);
}

const walks = [
  ['JavaScript', walkRecords],
  ['WebAssembly', walkInWasm],
] as const;

test.each(walks)('the walk in %s accepts only what the cursor accepts, with the same timestamps', (_, walk) => {
  const bytes = (most: number): Uint8Array => Uint8Array.from({ length: below(most) }, () => below(256));
  const seen = { quick: 0, slow: 0, damaged: 0 };
  for (let round = 0; round < byForm({ short: 6_000, full: 30_000 }); round++) {
    const builder = new RecordBatchBuilder();
    const count = 1 + below(4);
    for (let index = 0; index < count; index++) {
      const headers = Array.from({ length: below(3) }, () => ({
        key: 'h',
        value: below(4) === 0 ? null : bytes(below(9) === 0 ? 200 : 4),
      }));
      const key = below(3) === 0 ? null : bytes(5);
      builder.append(
        NOW_MS + below(below(9) === 0 ? 2 ** below(40) : 300) - 150,
        key,
        bytes(below(200) === 0 ? 20_000 : 10 + 80 * below(2)),
        headers,
      );
    }
    const records = builder.build().slice(BATCH_HEADER_BYTES);
    for (let changes = below(3); changes > 0; changes--) records[below(Math.min(40, records.length))] = below(below(2) === 0 ? 256 : 8);
    const result = new RecordWalk();
    const expected = walkSlowly(records, count);
    if (walk(records, 0, records.length, count, result)) {
      expect(result).toEqual(expected);
      seen.quick++;
    } else if (expected === null) seen.damaged++;
    else seen.slow++;
  }
  expect(Math.min(...Object.values(seen)), JSON.stringify(seen)).toBeGreaterThan(200);
});

test.each(walks)('the walk in %s does not take the first byte of a longer header count for the whole count', (_, walk) => {
  // The count 0x80 0x00 says that there are no headers. Its first byte alone would make 64 empty headers of the zeros.
  const body = [0, 0, 0, 1, 1, 0x80, ...new Uint8Array(128)];
  const records = Uint8Array.of(((2 * body.length) & 0x7f) | 0x80, (2 * body.length) >> 7, ...body);
  expect(walkSlowly(records, 1)).toBeNull();
  expect(walk(records, 0, records.length, 1, new RecordWalk())).toBe(false);
});

test.each(walks)('ordinary batches take the quick way in %s', (_, walk) => {
  const builder = new RecordBatchBuilder();
  for (let index = 0; index < 1_000; index++)
    builder.append(
      NOW_MS + index,
      index % 2 === 0 ? null : new Uint8Array(9),
      new Uint8Array(index),
      index % 3 === 0 ? [{ key: 'h', value: new Uint8Array(index) }] : [],
    );
  const records = builder.build().slice(BATCH_HEADER_BYTES);
  const result = new RecordWalk();
  expect(walk(records, 0, records.length, 1_000, result)).toBe(true);
  expect(result).toEqual({
    end: records.length,
    least: 0,
    greatest: 999,
    greatestAt: 999,
    lastOffsetDelta: 999,
    isContiguous: true,
    hasAllKeys: false,
  });
});

test('the walk in WebAssembly finds damage wherever a record lies in its chunks', () => {
  const seen = { quick: 0, damaged: 0 };
  for (let round = 0; round < byForm({ short: 15, full: 40 }); round++) {
    const builder = new RecordBatchBuilder();
    const count = 3_000;
    for (let index = 0; index < count; index++)
      builder.append(NOW_MS + below(1000), new Uint8Array(below(3)), new Uint8Array(below(6)), [{ key: 'h', value: null }]);
    const batch = builder.build();
    for (let changes = 0; changes < 100; changes++) {
      const damaged = batch.slice();
      damaged[(1 + below(2)) * CHUNK_BYTES + below(2) * LOOK_AHEAD_BYTES + below(40) - 20] = below(256);
      const expected = walkSlowly(damaged.subarray(BATCH_HEADER_BYTES), count);
      const result = new RecordWalk();
      if (walkInWasm(damaged, BATCH_HEADER_BYTES, damaged.length, count, result)) {
        expect({ ...result, end: result.end - BATCH_HEADER_BYTES }).toEqual(expected);
        seen.quick++;
      } else if (expected === null) seen.damaged++;
    }
  }
  expect(Math.min(...Object.values(seen)), JSON.stringify(seen)).toBeGreaterThan(200);
});

test('the walk in WebAssembly refuses another number of records, and bytes after them', () => {
  const builder = new RecordBatchBuilder();
  for (let index = 0; index < 3; index++) builder.append(NOW_MS, null, new Uint8Array(9), []);
  const records = Uint8Array.of(...builder.build().subarray(BATCH_HEADER_BYTES), 0);
  const accepts = (end: number, count: number): boolean => walkInWasm(records, 0, records.length + end, count, new RecordWalk());
  expect([accepts(-1, 3), accepts(-1, 2), accepts(-1, 4), accepts(0, 3), accepts(-2, 3)]).toEqual([true, false, false, false, false]);
});

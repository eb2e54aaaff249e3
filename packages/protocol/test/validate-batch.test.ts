/** What a broker accepts from a producer, as Kafka's LogValidator decides it. */
import { expect, test } from 'vitest';
import {
  BATCH_HEADER_BYTES,
  type BatchRules,
  BatchValidation,
  errorName,
  RecordBatchBuilder,
  type RecordBatchOptions,
  updateCrc,
  validateBatch,
  validateProduceRecords,
} from '../src/internal.js';
import { legacyMessage } from './legacy-message.js';

const key = Uint8Array.of(1);
const GZIP = 1;
const SNAPPY = 2;
const LZ4 = 3;

function batch(options: RecordBatchOptions = {}, timestamps = [1_000, 1_001], offsetDeltas: number[] = []): Uint8Array {
  const builder = new RecordBatchBuilder(options);
  for (const [index, timestamp] of timestamps.entries()) builder.append(timestamp, key, key, [], offsetDeltas[index]);
  return builder.build().slice();
}

function edited(bytes: Uint8Array, edit: (view: DataView) => void, withCrc = true): Uint8Array {
  edit(new DataView(bytes.buffer));
  if (withCrc) updateCrc(bytes, 0);
  return bytes;
}

function verdict(bytes: Uint8Array, rules: BatchRules = {}): string {
  const result = new BatchValidation();
  return validateProduceRecords(bytes, rules, result) ? 'accepted' : `${errorName(result.errorCode)}: ${result.message}`;
}

const withZstdBits = (): Uint8Array => edited(batch(), (view) => view.setInt16(21, 4));
const withCount = (count: number): Uint8Array =>
  edited(batch(), (view) => {
    view.setInt32(23, count - 1);
    view.setInt32(57, count);
  });
const hour = { nowMs: 10_000, timestampBeforeMaxMs: 100, timestampAfterMaxMs: 50 };

test.each<[string, Uint8Array, BatchRules, string]>([
  ['no bytes', new Uint8Array(0), {}, 'INVALID_RECORD: records have no whole batch'],
  ['a cut batch', batch().slice(0, -1), {}, 'INVALID_RECORD: records have no whole batch'],
  ['two batches', Uint8Array.from([...batch(), ...batch()]), {}, 'INVALID_RECORD: records have more than one batch'],
  ['an old format', legacyMessage({ magic: 1 }), {}, 'INVALID_RECORD: record batch has magic 1, only 2 can be produced'],
  ['a future format', edited(batch(), (view) => view.setInt8(16, 3)), {}, 'CORRUPT_MESSAGE: '],
  ['a negative format', edited(batch(), (view) => view.setInt8(16, -1)), {}, 'unknown record batch magic -1'],
  ['a length of 13', edited(batch(), (view) => view.setInt32(8, 13), false), {}, 'invalid record batch length 13'],
  ['a length of 2 GiB', edited(batch(), (view) => view.setInt32(8, 2 ** 31 - 1), false), {}, 'invalid record batch length 2147483647'],
  ['half a header', edited(batch().slice(0, 40), (view) => view.setInt32(8, 28), false), {}, 'is smaller than its header of 61'],
  ['a wrong checksum', edited(batch(), (view) => view.setInt8(27, 1), false), {}, 'CORRUPT_MESSAGE: record batch has crc'],
  ['zstd in an old request', withZstdBits(), { zstdAllowed: false }, 'UNSUPPORTED_COMPRESSION_TYPE: zstd needs version 7'],
  ['damaged zstd in a new request', withZstdBits(), {}, 'INVALID_RECORD: '],
  ['gzip in an old request', batch({ codec: GZIP }), { zstdAllowed: false }, 'accepted'],
  ['no records', batch({}, []), {}, 'INVALID_RECORD: record batch says 0 records'],
  ['a false last offset', batch({ lastOffsetDelta: 2 }), {}, 'INVALID_RECORD: record batch of 2 records has last offset delta 2'],
  ['fewer records than declared', withCount(3), {}, 'INVALID_RECORD: record is incomplete'],
  ['more records than declared', withCount(1), {}, 'INVALID_RECORD: record batch has bytes after its 1 records'],
  ['a base offset from a client', batch({ baseOffset: 5 }), {}, 'INVALID_RECORD: record batch of a client has base offset 5'],
  ['a base offset from a broker', batch({ baseOffset: 5 }), { fromClient: false }, 'accepted'],
  ['a control batch from a client', batch({ control: true }), {}, 'INVALID_RECORD: clients may not write control batches'],
  ['a control batch from a broker', batch({ control: true }), { fromClient: false }, 'accepted'],
  ['a producer ID without a sequence', batch({ producerId: 0 }), {}, 'INVALID_RECORD: record batch with producer id 0 has no sequence'],
  ['a producer ID with a sequence', batch({ producerId: 0, baseSequence: 0 }), {}, 'accepted'],
  ['equal offsets', batch({ lastOffsetDelta: 1 }, [1, 2], [0, 0]), {}, 'accepted'],
  ['equal offsets under strict rules', batch({ lastOffsetDelta: 1 }, [1, 2], [0, 0]), { strictOffsets: true }, 'offset delta 0'],
  ['equal offsets with compression', batch({ lastOffsetDelta: 1, codec: GZIP }, [1, 2], [0, 0]), {}, 'record has offset delta 0'],
  ['timestamps at both limits', batch({}, [9_900, 10_050]), hour, 'accepted'],
  ['a timestamp that is too old', batch({}, [9_899, 10_050]), hour, 'record 0: timestamp 9899 is not between 9900 and 10050'],
  ['a timestamp that is too new', batch({}, [9_900, 10_051]), hour, 'INVALID_TIMESTAMP: 1 of 2 records are invalid; record 1'],
  ['no timestamp', batch({}, [-1]), hour, 'accepted'],
  ['any timestamp if the broker sets them', batch({}, [1]), { ...hour, timestampType: 'LogAppendTime' }, 'accepted'],
  ['an append time from a client', batch({ timestampType: 'LogAppendTime' }), { timestampType: 'LogAppendTime' }, 'only the broker may'],
  ['keys in a compacted topic', batch({}, [-1, -1]), { compacted: true }, 'accepted'],
])('decides on %s', (_, bytes, rules, expected) => {
  expect(verdict(bytes, rules)).toContain(expected);
});

test('checks the decompressed records, even if the compressed bytes look like valid records', () => {
  // These records are also a snappy block of 200 bytes, the size of the batch. The key starts a literal, and two copies end the last value.
  const builder = new RecordBatchBuilder({});
  builder.append(1_000, Uint8Array.of(0xf0, 124), new Uint8Array(91), []);
  builder.append(1_000, null, Uint8Array.of(...new Uint8Array(25), 0xfe, 1, 0, 0x22, 1), []);
  const bytes = builder.build().slice();
  expect([bytes.length, verdict(bytes)]).toEqual([200, 'accepted']);
  expect(verdict(edited(bytes, (view) => view.setInt16(21, SNAPPY)))).toMatch(/^INVALID_RECORD: record /);
});

test('keeps no message of an old format', () => {
  const result = new BatchValidation();
  expect(validateBatch(legacyMessage({ magic: 0 }), 0, {}, result)).toBe(false);
  expect(result.message).toBe('record batch has magic 0, only 2 is kept');
});

test.each<[string, Uint8Array, number, number]>([
  ['the first of equal timestamps', batch({}, [5, 9, 9, 7]), 9, 1],
  ['timestamps that are far apart', batch({}, [5, 2 ** 40, 7]), 2 ** 40, 1],
  ['compressed records', batch({ codec: GZIP }, [5, 7, 9]), 9, 2],
  ['the append time', batch({ timestampType: 'LogAppendTime', maxTimestamp: 70 }, [5, 9]), 70, 0],
  ['no timestamps', batch({}, [-1, -1]), -1, -1],
])('finds the largest timestamp and its offset among %s', (_, bytes, maxTimestamp, maxTimestampOffsetDelta) => {
  const result = new BatchValidation();
  expect(validateProduceRecords(bytes, {}, result)).toBe(true);
  expect(result).toMatchObject({ maxTimestamp, maxTimestampOffsetDelta });
});

test.each([
  ['independent', [0x60, 0x40, 0x82], false],
  ['linked', [0x40, 0x40, 0xc0], true],
])('accepts %s lz4 blocks, and reports whether Java consumers cannot read them', (_, descriptor, isUnreadableInJava) => {
  const bytes = edited(batch({ codec: LZ4 }), (view) => new Uint8Array(view.buffer).set(descriptor, BATCH_HEADER_BYTES + 4));
  const result = new BatchValidation();
  expect([validateProduceRecords(bytes, {}, result), result.isUnreadableInJava]).toEqual([true, isUnreadableInJava]);
});

/** What a consumer reads from old formats, and from a broker that sends damaged batches. */
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { codecById, decompressBatch, RecordBatchBuilder, RecordReader, type RecordReaderOptions } from '../src/internal.js';
import { legacyMessage, type LegacyFields } from './legacy-message.js';

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array | null): string => (bytes === null ? '-' : new TextDecoder().decode(bytes));
const GZIP = 1;
const LZ4 = 3;
const APPEND_TIME = 8;

function read(bytes: Uint8Array, options: RecordReaderOptions = {}): string[] {
  const reader = new RecordReader(bytes, options);
  const records: string[] = [];
  while (reader.nextBatch())
    for (let record = reader.nextRecord(); record !== undefined; record = reader.nextRecord())
      records.push(`${record.offset} at ${record.timestamp}: ${textOf(record.key)}=${textOf(record.value)}`);
  return records;
}

const wrapped = (outer: LegacyFields, ...inner: Uint8Array[]): Uint8Array =>
  legacyMessage({ attributes: GZIP, ...outer, value: gzipSync(Buffer.concat(inner)) });
const inner = (magic: 0 | 1, offset: number): Uint8Array => legacyMessage({ magic, offset, timestamp: 100 + offset, value: utf8('v') });

test.each<[string, Uint8Array, string[]]>([
  ['magic 0', legacyMessage({ magic: 0, offset: 7, key: utf8('k'), value: utf8('v') }), ['7 at -1: k=v']],
  ['magic 1', legacyMessage({ magic: 1, offset: 7, timestamp: 50, key: utf8('k') }), ['7 at 50: k=-']],
  ['absolute offsets inside magic 0', wrapped({ magic: 0, offset: 99 }, inner(0, 5), inner(0, 9)), ['5 at -1: -=v', '9 at -1: -=v']],
  ['relative offsets inside magic 1', wrapped({ magic: 1, offset: 9 }, inner(1, 0), inner(1, 2)), ['7 at 100: -=v', '9 at 102: -=v']],
  [
    'the append time of the wrapper',
    wrapped({ magic: 1, offset: 1, timestamp: 500, attributes: GZIP | APPEND_TIME }, inner(1, 0), inner(1, 1)),
    ['0 at 500: -=v', '1 at 500: -=v'],
  ],
])('reads %s', (_, bytes, expected) => {
  expect(read(bytes)).toEqual(expected);
});

test('accepts the wrong header checksum of lz4 only in magic 0, whose producers wrote it', () => {
  const withWrongChecksum = (magic: 0 | 1): Uint8Array => {
    const value = codecById(LZ4).compress(inner(magic, 0)).slice();
    value[6]! ^= 1;
    return legacyMessage({ magic, attributes: LZ4, value });
  };
  expect(read(withWrongChecksum(0))).toEqual(['0 at -1: -=v']);
  expect(() => read(withWrongChecksum(1))).toThrow('checksum');
});

function withInt32(bytes: Uint8Array, at: number, value: number): Uint8Array {
  new DataView(bytes.buffer).setInt32(at, value);
  return bytes;
}

test.each<[string, Uint8Array]>([
  ['message has crc', withInt32(inner(1, 0), 18, 1)],
  ['message with magic 1 has 30 bytes, expected at least 34', withInt32(inner(1, 0).slice(0, 30), 8, 18)],
  ['compressed message has no value', legacyMessage({ magic: 1, attributes: GZIP })],
  ['compressed message contains no messages', wrapped({ magic: 1 })],
  ['contains one with magic 0 and codec 0', wrapped({ magic: 1 }, inner(0, 0))],
  ['contains one with magic 1 and codec 1', wrapped({ magic: 1 }, wrapped({ magic: 1 }, inner(1, 0)))],
  ['message is cut', wrapped({ magic: 1 }, inner(1, 0).slice(0, -1))],
  ['message is cut', wrapped({ magic: 1 }, withInt32(inner(1, 0), 8, 4))],
  ['2 bytes do not fit into the rest of the message', wrapped({ magic: 1 }, withInt32(inner(1, 0), 30, 2))],
  ['gzip', legacyMessage({ magic: 1, attributes: GZIP, value: utf8('plain') })],
])('refuses an old message: %s', (message, bytes) => {
  expect(() => read(bytes)).toThrow(message);
});

/** A batch whose records are these bytes. Lengths are in zigzag form, so 2 means 1 and 1 means null. */
function batchOf(records: number[], count = 1): Uint8Array {
  const bytes = Uint8Array.from([...new RecordBatchBuilder().build(), ...records]);
  return withInt32(withInt32(bytes, 8, bytes.length - 12), 57, count);
}

const record = (...fields: number[]): number[] => [2 * (fields.length + 1), 0, ...fields];
const valid = record(0, 0, 1, 1, 0);

test.each<[string, Uint8Array]>([
  ['invalid record count of -1', batchOf([], -1)],
  ['record is incomplete', batchOf(valid, 2)],
  ['record batch has bytes after its records', batchOf([...valid, 0])],
  ['record has -1 bytes', batchOf([1, 0, 0, 0, 1, 1, 0])],
  ['record has 7 bytes, but only 6 are left', batchOf([14, 0, 0, 0, 1, 1, 0])],
  ['record declares 7 bytes but has 6', batchOf(record(0, 0, 1, 1, 0, 0))],
  ['varint is too long', batchOf(record(0, 128, 128, 128, 128, 128, 0, 1, 1, 0))],
  ['varlong is too long', batchOf(record(...Array<number>(10).fill(128), 0, 0, 1, 1, 0))],
  ['9 bytes do not fit into the rest of the record', batchOf(record(0, 0, 18, 1, 0))],
  ['record cannot have -1 headers', batchOf(record(0, 0, 1, 1, 1))],
  ['record cannot have 3 headers', batchOf(record(0, 0, 1, 1, 6, 0, 0))],
  ['header key is null', batchOf(record(0, 0, 1, 1, 2, 1, 1))],
])('refuses a batch even without checking its checksum: %s', (message, bytes) => {
  expect(() => read(bytes, { checkCrcs: false })).toThrow(message);
  const inRuns = (): void => {
    const reader = new RecordReader(bytes, { checkCrcs: false });
    reader.nextBatch();
    while (reader.nextRun(10) !== undefined);
  };
  expect(inRuns).toThrow(message);
});

test('checks checksums unless checkCrcs is false, and the size of the header in any case', () => {
  expect(() => read(batchOf(valid))).toThrow('record batch has crc');
  expect(read(batchOf(valid), { checkCrcs: false })).toEqual(['0 at -1: -=-']);
  expect(() => read(withInt32(batchOf([]).slice(0, 40), 8, 28), { checkCrcs: false })).toThrow('smaller than its header');
});

test('has no records before the first batch, and names the index of a damaged one', () => {
  expect(new RecordReader(batchOf(valid)).nextRecord()).toBeUndefined();
  expect(() => read(batchOf([...valid, ...valid], 3), { checkCrcs: false })).toThrow('records[2]');
});

test('decompressBatch refuses a batch that is cut, or shorter than its header', () => {
  expect(() => decompressBatch(batchOf(valid).slice(0, -1), 0)).toThrow('record batch is incomplete');
  expect(() => decompressBatch(withInt32(batchOf(valid), 8, 20), 0)).toThrow('record batch is incomplete');
  expect([...decompressBatch(batchOf(valid), 0)]).toEqual(valid);
});

test.each([
  ['CreateTime', [5, 7, 2 ** 40]],
  ['LogAppendTime', [99, 99, 99]],
] as const)('runs of a batch with %s have the parts of each record', (timestampType, timestamps) => {
  const builder = new RecordBatchBuilder({ baseOffset: 10, timestampType, maxTimestamp: 99 });
  builder.append(5, null, utf8('v'));
  builder.append(7, utf8('k'), null, [
    { key: 'empty', value: null },
    { key: 'h', value: utf8('x') },
  ]);
  builder.append(2 ** 40, utf8('k'.repeat(200)), utf8('v'.repeat(20_000)));
  const reader = new RecordReader(builder.build());
  reader.nextBatch();
  const records: unknown[] = [];
  for (let run = reader.nextRun(2); run !== undefined; run = reader.nextRun(2))
    for (let at = run.start, left = run.count; left > 0; left--, at = run.after(at)) {
      const headers = run.headersAt(at).map(({ key, value }) => `${key}=${textOf(value)}`);
      records.push([run.count, run.offsetAt(at), run.timestampAt(at), textOf(run.keyAt(at)), textOf(run.valueAt(at)), headers]);
    }
  expect(records).toEqual([
    [2, 10, timestamps[0], '-', 'v', []],
    [2, 11, timestamps[1], 'k', '-', ['empty=-', 'h=x']],
    [1, 12, timestamps[2], 'k'.repeat(200), 'v'.repeat(20_000), []],
  ]);
});

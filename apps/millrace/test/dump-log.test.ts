import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { Reader, RecordBatchBuilder } from '@millrace/protocol';
import { afterAll, expect, test } from 'vitest';
import { internalFormatters } from '../src/tools/console/internal-formatters.js';
import type { ConsumedRecord } from '../src/tools/console/ports.js';
import { layouts } from '../src/generated/record-layouts.js';
import { runTool } from '../src/run-tool.js';
import { readMessage, storedJson } from '../src/tools/stored-records.js';
import { fakeIo } from './fake-io.js';

const root = mkdtempSync(join(tmpdir(), 'millrace-dump-'));
afterAll(() => rmSync(root, { recursive: true }));

const BASE = '00000000000000000010';

interface Vector {
  message: string;
  version: number;
  case: string;
  prefixLength: number;
  json: unknown;
  hex: string;
}

/** Bytes that Apache Kafka 4.4.0 wrote, with what it reads from them. */
function vectors<Line>(name: string): Line[] {
  const text = gunzipSync(readFileSync(new URL(`../../../packages/protocol/test/vectors/${name}.jsonl.gz`, import.meta.url))).toString();
  return text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Line);
}

const messages = vectors<Vector>('messages').filter(({ message }) => layouts.some(({ name }) => name === message));
const example = (name: string): Vector => messages.find((one) => one.message === name && one.case === 'full-1')!;
const bytesOf = ({ hex }: { hex: string }): Buffer => Buffer.from(hex, 'hex');

function batch(baseOffset: number, timestamp: number, key: Uint8Array | null, value: Uint8Array | null): Uint8Array {
  const builder = new RecordBatchBuilder({ baseOffset });
  builder.append(timestamp, key, value, [], 0);
  return builder.build();
}

/** Writes files of a segment by their suffix, and dumps the first. */
async function dump(files: Record<string, Uint8Array>, ...flags: string[]): Promise<{ code: number; out: string; err: string }> {
  for (const [suffix, bytes] of Object.entries(files)) writeFileSync(join(root, `${BASE}.${suffix}`), bytes);
  const io = fakeIo();
  const code = await runTool(['dump-log', '--files', join(root, `${BASE}.${Object.keys(files)[0]}`), ...flags], io);
  return { code, out: io.printed(), err: io.complaints.join('\n') };
}

const first = batch(10, 1000, Buffer.from('k'), Buffer.from('one'));
const log = Buffer.concat([first, batch(12, 2000, null, Buffer.from('two'))]);
const int32s = (...values: number[]): Uint8Array => Buffer.from(Int32Array.from(values).buffer).swap32();

test("prints every type and version of stored records as Kafka's JSON", () => {
  expect(new Set(messages.map(({ message }) => message)).size).toBe(layouts.length);
  for (const vector of messages) {
    const { data } = readMessage(vector.message, new Reader(bytesOf(vector), vector.prefixLength), vector.version);
    expect(JSON.stringify(JSON.parse(storedJson(data))), `${vector.message} ${vector.case}`).toBe(JSON.stringify(vector.json));
  }
});

test('keeps all digits of an int64, and the point of a double', () => {
  const hash = readMessage('ShareGroupMetadataValue', new Reader(Buffer.from('000000017fffffffffffffff00', 'hex')), 0);
  expect(storedJson(hash.data)).toBe('{"epoch":1,"metadataHash":9223372036854775807}');
  const quota = readMessage('ClientQuotaRecord', new Reader(Buffer.from('01021f3ff00000000000000000', 'hex')), 0);
  expect(storedJson(quota.data)).toBe('{"entity":[],"key":"\\u001F","value":1.0,"remove":false}');
});

test.each([
  ['ShareGroupMessageFormatter', 'ShareGroupMetadata', 11],
  ['ShareGroupStateMessageFormatter', 'ShareUpdate', 1],
])('the console consumer prints records with %s', (formatter, name, type) => {
  const [key, value] = [example(`${name}Key`), example(`${name}Value`)];
  const printed = internalFormatters[formatter]!({ key: bytesOf(key), value: bytesOf(value) } as unknown as ConsumedRecord);
  expect(JSON.parse(Buffer.from(printed).toString())).toEqual({ key: { type, data: key.json }, value: { version: 0, data: value.json } });
});

test('prints batches and records, a gap, and the bytes of an incomplete batch', async () => {
  const { code, out, err } = await dump({ log: Buffer.concat([log, first.subarray(0, 30)]) }, '--print-data-log');
  expect(out.split('\n').slice(1)).toEqual([
    'Log starting offset: 10',
    expect.stringMatching(/^baseOffset: 10 lastOffset: 10 count: 1 .* position: 0 CreateTime: 1000 size: 72 magic: 2 .* isvalid: true$/),
    '| offset: 10 CreateTime: 1000 keySize: 1 valueSize: 3 sequence: -1 headerKeys: [] key: k payload: one',
    expect.stringContaining('position: 72 '),
    '| offset: 12 CreateTime: 2000 keySize: -1 valueSize: 3 sequence: -1 headerKeys: [] payload: two',
    `Found 30 invalid bytes at the end of ${BASE}.log`,
    '',
  ]);
  expect([code, err]).toEqual([0, expect.stringMatching(/^Non-consecutive offsets in .*\n {2}10 is followed by 12$/)]);
});

test('prints every record of all formats and codecs, and ends with one line for every damaged batch that it cannot read', async () => {
  for (const vector of vectors<{ case: string; kind: string; hex: string; batches?: { records: unknown[] }[] }>('batches')) {
    const { code, out, err } = await dump({ log: bytesOf(vector) }, '--print-data-log');
    if (vector.kind === 'bad') expect(code === 0 ? 'read' : err, vector.case).toMatch(/^read$|^Cannot dump \S+: at position \d+: .*$/m);
    else
      expect([code, out.match(/^\| offset/gm)?.length ?? 0], `${vector.case} ${err}`).toEqual([
        0,
        vector.batches!.flatMap(({ records }) => records).length,
      ]);
  }
});

test('compares indexes with their segment, and stops at the zeros of an active one', async () => {
  const index = int32s(0, 0, 1, first.length, 0, 0);
  const offsets = await dump({ index, log });
  expect(offsets.out).toMatch(/\noffset: 10 position: 0\noffset: 11 position: 72\n$/);
  expect(offsets.err).toMatch(/^Mismatches in :.*\n {2}Index offset: 11, log offset: 12$/);
  const times = await dump({ timeindex: int32s(0, 1000, 0, 0, 900, 2, 0, 3000, 5), index, log }, '--verify-index-only');
  expect(times.err.split('\n').filter((line) => !line.includes(root))).toEqual([
    '  Index timestamp: 900, log timestamp: 2000',
    '  Index timestamp: 900, Previously indexed timestamp: 1000',
    'Indexed offset: 15, found log offset: -1',
  ]);
});

test('goes on after records that a decoder does not know', async () => {
  const odd = Buffer.concat([batch(10, 0, Buffer.from([0, 99]), null), batch(11, 0, Buffer.from([0, 1, 9]), null)]);
  expect((await dump({ log: odd }, '--offsets-decoder')).out).toMatch(/Unknown record type 99 at offset 10.*Error at offset 11, skipping/s);
  expect((await dump({ log }, '--cluster-metadata-decoder')).out).toMatch(/Error at 10, skipping.*Error at 12, skipping/s);
  const remote = batch(10, 0, null, bytesOf(example('RemotePartitionDeleteMetadataRecord')));
  expect((await dump({ log: remote }, '--remote-log-metadata-decoder')).out).toContain('{"type":"REMOTE_PARTITION_DELETE_METADATA_RECORD"');
});

test.each([
  [{ log: Buffer.concat([log, Buffer.alloc(100)]) }, [], 1, 'at position 143: RecordBatch.batchLength'],
  [{ log }, ['--offsets-decoder'], 1, 'the record at offset 12 has no key'],
  [{ log }, ['--key-decoder-class', 'com.acme.Decoder'], 1, 'expected StringDecoder, IntegerDecoder'],
  [{ log }, ['--value-decoder-class', 'LongDecoder'], 1, 'the record at offset 10 does not fit the decoder'],
  [{ log }, ['--max-bytes', '-1'], 1, 'Expected a whole number ≥ 0'],
  [{ index: int32s(1, 9999), log }, [], 1, 'offset 11 has position 9999, where the segment has no batch'],
  [{ index: int32s(1, 0, 2), log }, ['--index-sanity-check'], 1, '12 bytes are not a multiple of 8'],
  [{ txnindex: Buffer.alloc(34, 1) }, [], 1, 'has version 257: expected 0'],
  [{ checkpoint: log }, [], 1, 'expected a name with an offset and an epoch'],
  [{ snapshot: Buffer.from('00010000000000000000', 'hex') }, [], 0, 'Stored crc: 0'],
  [{ txt: log }, [], 0, 'Ignoring unknown file'],
])('names what is wrong with a file or flag (%#)', async (files, flags, code, message) => {
  expect(await dump(files, ...flags)).toMatchObject({ code, err: expect.stringContaining(message) });
});

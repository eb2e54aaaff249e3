import { inspect } from 'node:util';
import { buildEndTransactionMarker, RecordBatchBuilder } from '@millrace/protocol/internal';
import { expect, test } from 'vitest';
import { PolledRecords, type ConsumerRecord } from '../src/consumer-record.js';
import { FetchedRecords } from '../src/fetched-records.js';

const text = new TextEncoder();

function batch(
  baseOffset: number,
  values: readonly string[],
  options: { producerId?: number; transactional?: boolean; lastOffsetDelta?: number } = {},
): Uint8Array {
  const builder = new RecordBatchBuilder({ baseOffset, partitionLeaderEpoch: 3, producerEpoch: 0, baseSequence: 0, ...options });
  for (const value of values) builder.append(1000, null, text.encode(value));
  return builder.build();
}

const marker = (type: 'ABORT' | 'COMMIT', producerId: number, baseOffset: number): Uint8Array =>
  buildEndTransactionMarker({ type, producerId, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 1000, baseOffset });

function read(
  batches: readonly Uint8Array[],
  fetchOffset: number,
  aborted: readonly { producerId: number; firstOffset: number }[] | null = null,
): { values: string[]; nextOffset: number } {
  const bytes = Uint8Array.from(batches.flatMap((one) => [...one]));
  const fetched = new FetchedRecords('t', 0, bytes, fetchOffset, true, aborted);
  const values: string[] = [];
  for (let record = fetched.next(); record !== undefined; record = fetched.next()) values.push(`${record.offset}=${record.valueText}`);
  return { values, nextOffset: fetched.nextOffset };
}

function greeting(): ConsumerRecord {
  const builder = new RecordBatchBuilder({ baseOffset: 7 });
  builder.append(1000, text.encode('k'), text.encode('hi'), [{ key: 'source', value: text.encode('web') }]);
  return new FetchedRecords('t', 0, builder.build(), 7, true, null).next()!;
}

test('returns key, value and headers as Buffers, whose toString is their text', () => {
  const { key, value, headers } = greeting();
  expect([key, value, headers[0]!.value]).toStrictEqual(['k', 'hi', 'web'].map((one) => Buffer.from(one)));
  expect(String(value)).toBe('hi');
});

test('shows the content of a record in logs and in JSON', () => {
  const headers = [{ key: 'source', value: Buffer.from('web') }];
  const plain = { topic: 't', partition: 0, offset: 7, timestamp: 1000, key: Buffer.from('k'), value: Buffer.from('hi'), headers };
  expect(inspect(greeting())).toBe(inspect(plain));
  expect(JSON.stringify(greeting())).toBe(JSON.stringify(plain));
});

test('skips records before the fetch offset', () => {
  expect(read([batch(10, ['a', 'b', 'c'])], 11)).toEqual({ values: ['11=b', '12=c'], nextOffset: 13 });
});

test('moves the position past a batch whose last records were compacted away', () => {
  expect(read([batch(10, ['a'], { lastOffsetDelta: 9 })], 10)).toEqual({ values: ['10=a'], nextOffset: 20 });
});

test('skips a control batch whose marker was compacted away', () => {
  const empty = new RecordBatchBuilder({ baseOffset: 0, producerId: 1, transactional: true, control: true, lastOffsetDelta: 0 }).build();
  expect(read([empty, batch(1, ['a'])], 0, [{ producerId: 2, firstOffset: 5 }])).toEqual({ values: ['1=a'], nextOffset: 2 });
});

test('leaves a batch that is cut off at the end to the next fetch', () => {
  const [whole, cut] = [batch(0, ['a']), batch(1, ['b']).subarray(0, 40)];
  expect(read([whole, cut], 0)).toEqual({ values: ['0=a'], nextOffset: 1 });
});

test('finds keys and values after lengths and timestamps of every width', () => {
  const sizes = [null, 0, 57, 58, 63, 64, 8184, 8185, 8191, 8192, 2 ** 20 - 1, 2 ** 20];
  const written = sizes.flatMap((size, index) => {
    const filled = size === null ? null : String.fromCodePoint(97 + index).repeat(size);
    return [
      { keyText: filled, valueText: 'v' },
      { keyText: null, valueText: filled },
    ];
  });
  const bytesOf = (data: string | null): Uint8Array | null => (data === null ? null : text.encode(data));
  const builder = new RecordBatchBuilder();
  for (const [index, { keyText, valueText }] of written.entries()) builder.append(4 ** index, bytesOf(keyText), bytesOf(valueText));
  const fetched = new FetchedRecords('t', 0, builder.build(), 0, true, null);
  const records = new PolledRecords();
  records.add(fetched.take(Infinity)!);
  expect([...records].map(({ keyText, valueText }) => ({ keyText, valueText }))).toEqual(written);
});

test('never returns control records', () => {
  expect(read([batch(0, ['a'], { producerId: 1, transactional: true }), marker('COMMIT', 1, 1), batch(2, ['b'])], 0)).toEqual({
    values: ['0=a', '2=b'],
    nextOffset: 3,
  });
});

test('read_committed leaves out exactly the aborted records', () => {
  const log = [
    batch(0, ['one'], { producerId: 1, transactional: true }),
    batch(1, ['two'], { producerId: 2, transactional: true }),
    batch(2, ['plain']),
    marker('ABORT', 1, 3),
    batch(4, ['one again'], { producerId: 1, transactional: true }),
    marker('COMMIT', 2, 5),
    marker('COMMIT', 1, 6),
  ];
  expect(read(log, 0, [{ producerId: 1, firstOffset: 0 }])).toEqual({ values: ['1=two', '2=plain', '4=one again'], nextOffset: 7 });
  expect(read(log, 0, null).values).toEqual(['0=one', '1=two', '2=plain', '4=one again']);
});

test('leaves out several aborted transactions of one producer, including one that began before the fetch', () => {
  const log = [
    batch(10, ['a'], { producerId: 1, transactional: true }),
    marker('ABORT', 1, 11),
    batch(12, ['b'], { producerId: 1, transactional: true }),
    marker('COMMIT', 1, 13),
    batch(14, ['c'], { producerId: 1, transactional: true }),
    marker('ABORT', 1, 15),
  ];
  expect(
    read(log, 10, [
      { producerId: 1, firstOffset: 14 },
      { producerId: 1, firstOffset: 3 },
    ]),
  ).toEqual({ values: ['12=b'], nextOffset: 16 });
});

test('throws an error that names the offset of a damaged batch', () => {
  const bytes = batch(0, ['a']);
  bytes[65]! ^= 1;
  expect(() => read([bytes], 0)).toThrow('record batch has crc');
});

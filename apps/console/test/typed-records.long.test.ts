/** Writing with schemas, decoders, and searches on typed values. */
import { avroDeserializer, SchemaRegistryClient } from '@millrace/serde';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Draft, RecordRow, TopicSchemas } from '../src/api.js';
import { type Fixture, orderSchemas, startFixture } from './record-fixture.js';

let fixture: Fixture;

const produce = (topic: string, text: string, more: object = {}): Promise<unknown> =>
  fixture.json(`${topic}/records`, { body: { key: null, value: { encoding: 'schema', text, ...more } } });
const avroOrder = (changes: object): string =>
  JSON.stringify({ id: 1, amount: '1', ratio: 1, at: '2026-01-01T00:00:00Z', note: null, raw: '', ...changes });

beforeAll(async () => {
  fixture = await startFixture();
  for (const [type, schema] of Object.entries(orderSchemas)) await fixture.register(`${await fixture.create(type)}-value`, type, schema);
  await produce('AVRO', avroOrder({ id: '1541815603606036481', amount: '123.45', at: '2026-03-01T12:00:00.000001+01:00', note: 'a' }));
  await produce('AVRO', avroOrder({ id: '1541815603606036482', amount: '12345678901234567890.10', ratio: 'NaN' }));
  await produce('PROTOBUF', '{"id":1541815603606036481,"at":"2026-03-01T11:00:00Z"}');
  await produce('PROTOBUF', '{"order_id":18446744073709551615}', { messageName: 'Refund' });
  await produce('JSON', '{"id":1541815603606036481,"amount":10.10}');
  await fixture.producer.sendBatch(await fixture.create('plain'), [
    { value: '{"id":1541815603606036481,"n":3,"price":0.10000000000000000001,"constructor":1}' },
    { value: '{"id":1541815603606036482,"n":4.5,"price":0.1}' },
    { value: '{"id":"7","n":null}' },
    { value: 'words' },
  ]);
});
afterAll(() => fixture.stop());

describe('producing with a schema', () => {
  test('writes what a deserializer reads, and offers it for editing', async () => {
    const [record] = await fixture.stored('AVRO');
    const registry = new SchemaRegistryClient({ urls: fixture.registryUrl });
    expect(await avroDeserializer({ registry, long: 'bigint' }).deserialize('AVRO', record!.value!, [])).toMatchObject({
      id: 1541815603606036481n,
      amount: '123.45',
      at: BigInt(Date.parse('2026-03-01T11:00:00Z')) * 1_000n + 1n,
      note: 'a',
    });
    const { value } = await fixture.json<Draft>('AVRO/records/0/0/draft');
    expect(value?.text).toContain(
      '"id": 1541815603606036481,\n  "amount": "123.45",\n  "ratio": 1.0,\n  "at": "2026-03-01T11:00:00.000001Z"',
    );
    expect((await fixture.search('AVRO')).rows[1]?.value.text).toContain('"ratio":"NaN"');
    expect((await fixture.search('JSON')).rows[0]?.value.text).toBe('{"id":1541815603606036481,"amount":10.10}');
  });

  test.each([
    ['AVRO', avroOrder({ amount: '1.234' }), 'amount'],
    ['AVRO', avroOrder({ at: '2026-02-30T00:00:00Z' }), 'no such day at $.at'],
    ['AVRO', avroOrder({ other: 1 }), 'other'],
    ['AVRO', 'null', 'without a value'],
    ['PROTOBUF', '{"id":1.5}', 'id'],
    ['JSON', '{"amount":1}', 'id'],
    ['plain', '{}', 'plain-value'],
  ])('refuses for %s: %s', async (topic, text, message) => {
    expect(await produce(topic, text)).toEqual({ code: 'WRONG_RECORD', message: expect.stringContaining(message) });
  });

  const logical = (type: string, logicalType: string) => ({
    name: logicalType.replaceAll('-', '_'),
    type: ['null', { type, logicalType }],
  });
  test.each(
    [
      ...Object.entries(orderSchemas),
      [
        'AVRO',
        {
          type: 'record',
          name: 'Node',
          fields: [
            { name: 'next', type: ['Node', 'null'] },
            { name: 'children', type: { type: 'array', items: ['Node', 'int'] } },
            { name: 'byName', type: { type: 'map', values: { type: 'enum', name: 'Kind', symbols: ['A'] } } },
            { name: 'hash', type: { type: 'fixed', name: 'Hash', size: 4 } },
            { name: 'uid', type: { type: 'fixed', name: 'Uid', size: 16, logicalType: 'uuid' } },
            ...['date', 'time-millis'].map((name) => logical('int', name)),
            ...['time-micros', 'timestamp-millis', 'timestamp-nanos', 'local-timestamp-micros'].map((name) => logical('long', name)),
            logical('string', 'uuid'),
            logical('bytes', 'big-decimal'),
          ],
        },
      ],
      [
        'PROTOBUF',
        `syntax = "proto3"; import "google/protobuf/wrappers.proto"; import "google/protobuf/struct.proto"; import "google/protobuf/any.proto";
      message Node { enum Kind { A = 0; } Node next = 1; map<int32, Kind> kinds = 2; oneof one { string a = 3; bool b = 4; }
      repeated google.protobuf.Int64Value counts = 5; google.protobuf.Struct free = 6; google.protobuf.Any any = 7; }`,
      ],
      [
        'JSON',
        {
          allOf: [{ $ref: '#/definitions/base' }, { properties: { next: { $ref: '#' }, kind: { enum: ['a'] } }, required: ['kind'] }],
          definitions: {
            base: {
              properties: {
                count: { type: 'integer', exclusiveMinimum: 4 },
                at: { type: 'string', format: 'date-time' },
                tags: { type: 'array', minItems: 2, items: { oneOf: [{ type: 'null' }, { type: 'string', minLength: 2 }] } },
              },
              required: ['count', 'at', 'tags'],
            },
          },
        },
      ],
    ].map(([type, schema], index) => [type as string, index, schema as object] as const),
  )('accepts its own sample (%s, %d)', async (type, index, schema) => {
    const topic = await fixture.create(`sample-${index}`);
    await Promise.all(['key', 'value'].map((part) => fixture.register(`${topic}-${part}`, type, schema)));
    const { key, value } = await fixture.json<TopicSchemas>(`${topic}/schemas`);
    expect(await fixture.json(`${topic}/records`, { body: { key: key?.samples[0], value: value?.samples[0] } })).toEqual({
      partition: 0,
      offset: 0,
    });
    const read = { problem: null, schemaId: value?.samples[0]?.schemaId };
    expect(await fixture.json(`${topic}/records/0/0`)).toMatchObject({ key: read, value: read });
  });

  test('refuses a field that must be encrypted, because the console has no keys', async () => {
    const schema = { type: 'record', name: 'Person', fields: [{ name: 'ssn', type: 'string', 'confluent:tags': ['PII'] }] };
    const params = { 'encrypt.kek.name': 'main', 'encrypt.kms.type': 'local-kms', 'encrypt.kms.key.id': 'main' };
    const rule = { name: 'hide', kind: 'TRANSFORM', mode: 'WRITEREAD', type: 'ENCRYPT', tags: ['PII'], params };
    await fixture.register(`${await fixture.create('people')}-value`, 'AVRO', schema, { ruleSet: { domainRules: [rule] } });
    expect(await produce('people', '{"ssn":"123"}')).toMatchObject({ code: 'WRONG_RECORD' });
  });
});

describe('a search', () => {
  test.each([
    ['AVRO', 'value.amount > 100', [0, 1]],
    ['AVRO', 'value.amount == 123.45 && double(value.amount) > 100.0', [0]],
    ['AVRO', 'value.amount == 12345678901234567890.1', [1]],
    ['AVRO', 'value.amount > 12345678901234567890.11', []],
    ['AVRO', 'value.amount * 10 in [123456789012345678901]', [1]],
    ['AVRO', 'value.id == 1541815603606036481', [0]],
    ['AVRO', 'value.at > timestamp("2026-02-01T00:00:00Z")', [0]],
    ['AVRO', 'value.note != null && value.note.startsWith("a")', [0]],
    ['PROTOBUF', 'value.id == 1541815603606036481 && value.at == timestamp("2026-03-01T11:00:00Z")', [0]],
    ['PROTOBUF', 'value.orderId == 18446744073709551615', [1]],
    ['JSON', 'value.id > 1541815603606036480 && value.amount == 10.1', [0]],
    ['plain', 'offset < 2 && value.id == 1541815603606036481', [0]],
    ['plain', 'offset < 2 && value.id in [1541815603606036480]', []],
    ['plain', 'value.price > 0.1', [0]],
    ['plain', 'value.n * 2 == 9 || value.n % 2 == 1', [0, 1]],
    ['plain', 'has(value.constructor)', [0]],
  ])('in %s for %s', async (topic, expression, offsets) => {
    const found = await fixture.search(topic, { expression });
    expect([found.failure, found.offsets, found.progress?.misfits?.mistyped.first]).toEqual([undefined, offsets, null]);
  });

  test.each([
    ['value.id > 5', 1, 'there is no operation string > int (partition 0, offset 2)'],
    ['value.id == "7"', 2, 'a string is compared with a number (partition 0, offset 0)'],
    ['value.id', 3, 'the result is neither true nor false (partition 0, offset 0)'],
  ])('says where %s does not fit', async (expression, count, first) => {
    expect((await fixture.search('plain', { expression })).progress?.misfits).toEqual({
      mistyped: { count, first },
      missing: { count: 1, first: 'No such key: id (partition 0, offset 3)' },
    });
  });

  test('gives no empty file for an expression that does not fit', async () => {
    expect(await fixture.json(`AVRO/export?${new URLSearchParams({ expression: 'value.amount > "100"' })}`)).toMatchObject({
      code: 'WRONG_FILTER',
      message: expect.stringContaining('does not fit 2 of them'),
    });
  });

  test('lets other requests and searches through while it runs', async () => {
    await fixture.producer.sendBatch(
      await fixture.create('slow'),
      Array.from({ length: 20_000 }, () => ({ value: 'a' })),
    );
    const expression = `!${'[1,2,3,4,5,6,7,8,9].all(x, '.repeat(5)}true${')'.repeat(5)}`;
    const leaving = new AbortController();
    const slow = Array.from({ length: 5 }, () =>
      fixture.request(`slow/export?${new URLSearchParams({ expression })}`, { signal: leaving.signal }),
    );
    const other = fixture.search('plain', { expression: 'offset == 1' }).then(({ offsets }) => offsets);
    expect(await Promise.race([...slow, other])).toEqual([1]);
    leaving.abort();
    await Promise.allSettled(slow);
  });

  test('survives an expression that takes all memory', async () => {
    const expression = `cel.bind(s, "12345678", ${'cel.bind(s, s + s, '.repeat(25)}s.split("").size() < 0${')'.repeat(26)}`;
    expect((await fixture.search('plain', { expression })).failure).toMatchObject({ code: 'WRONG_FILTER' });
    expect((await fixture.search('plain', { text: 'WORDS' })).offsets).toEqual([3]);
  });
});

describe('a chosen decoder', () => {
  const start = '0000019b76daa800';
  test.each([
    ['int64', '0000000000001267', '4711', 'key == 4711'],
    ['int64', '7fffffffffffffff', '9223372036854775807', 'key > 9223372036854775806'],
    ['int32', 'fffffffe', '-2', 'key < 0'],
    ['double', '3ff8000000000000', '1.5', 'key == 1.5'],
    ['uuid', 'f81d4fae7dec11d0a76500a0c91e6bf6', 'f81d4fae-7dec-11d0-a765-00a0c91e6bf6', 'key.startsWith("f81d4fae-")'],
    ['text', '610162', 'a\x01b', 'key.size() == 3'],
    ['json', '31302e3130', '10.10', 'key > 10'],
    ['hex', '6162', '6162', 'key == "6162"'],
    ['time-window', `6162${start}`, '{"key":"ab","start":"2026-01-01T00:00:00.000Z"}', 'key.start < timestamp("2026-01-02T00:00:00Z")'],
    [
      'session-window',
      `61620000019b76daa801${start}`,
      '{"key":"ab","start":"2026-01-01T00:00:00.000Z","end":"2026-01-01T00:00:00.001Z"}',
      'key.end > key.start',
    ],
    [
      'msgpack',
      '82a26964cfffffffffffffffffa16c93c3c401ffcb7ff8000000000000',
      '{"id":18446744073709551615,"l":[true,"0xff","NaN"]}',
      'key.id == 18446744073709551615',
    ],
  ])('%s reads %s', async (keyAs, hex, text, expression) => {
    const { offset } = await fixture.producer.send({ topic: await fixture.create('decoded'), key: Buffer.from(hex, 'hex'), value: null });
    const { rows } = await fixture.search('decoded', { keyAs, expression: `offset == ${offset} && ${expression}` });
    expect(rows.map(({ key }) => [key.text, key.problem])).toEqual([[text, null]]);
  });

  test.each([
    ['int64', '616263', 'expected 8 bytes, but there are 3'],
    ['msgpack', 'dcffff'.repeat(30_000), 'the bytes end too early'],
    ['time-window', '6162636465666768', 'expected 8 bytes at the end with the time of a window'],
  ])('%s says why it does not fit', async (keyAs, hex, problem) => {
    const { offset } = await fixture.producer.send({ topic: await fixture.create('decoded'), key: Buffer.from(hex, 'hex'), value: null });
    expect((await fixture.json<RecordRow>(`decoded/records/0/${offset}?keyAs=${keyAs}`)).key.problem).toBe(problem);
  });
});

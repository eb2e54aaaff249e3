/** Avro's logical types through the console tools. avsc and Date say which bytes each typed value must have. */
import { startBroker } from '@millrace/broker';
import { startRegistry } from '@millrace/schema-registry';
import { seeds } from '@millrace/tests/settings/seeds.js';
import avsc from 'avsc';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';

let broker, registry;
let topics = 0;
beforeAll(async () => {
  broker = await startBroker({ logLevel: 'silent' });
  registry = await startRegistry({
    bootstrapServers: broker.bootstrapServers,
    properties: { 'kafkastore.timeout.ms': 60_000, 'millrace.log.level': 'silent' },
  });
});
afterAll(() => registry.stop().then(() => broker.stop()));

async function tool(args, options = {}) {
  const io = fakeIo({ ...options, environment: { MILLRACE_BOOTSTRAP_SERVERS: broker.bootstrapServers } });
  return { code: await runTool(args, io), lines: io.printed().split('\n').slice(0, -1), complaints: io.complaints };
}

async function produce(schema, lines, ...flags) {
  const topic = `t${topics++}`;
  const args = ['--topic', topic, '--schema-registry', registry.url, '--value-schema', 's.avsc', '--request-timeout-ms', '30000', ...flags];
  const { code, complaints } = await tool(['console-producer', ...args], {
    files: { 's.avsc': JSON.stringify(schema) },
    input: [lines.join('\n')],
  });
  const print = async (...more) =>
    (
      await tool([
        'console-consumer',
        '--topic',
        topic,
        '--partition',
        '0',
        '--from-beginning',
        '--max-messages',
        `${lines.length}`,
        '--command-property',
        'fetch.max.wait.ms=10',
        ...more,
      ])
    ).lines;
  const values = code === 0 ? (await print('--json')).map((line) => JSON.parse(line).value) : [];
  const stored = values.map((value) => (value.base64 ? Buffer.from(value.base64, 'base64') : Buffer.from(value)).toString('hex', 5));
  return { complaints, stored: code === 0 ? stored : complaints, print: (...more) => print('--schema-registry', registry.url, ...more) };
}

function unscaled(number, size = 1) {
  while (BigInt.asIntN(8 * size, BigInt(number)) !== BigInt(number)) size++;
  return Buffer.from(
    BigInt.asUintN(8 * size, BigInt(number))
      .toString(16)
      .padStart(2 * size, '0'),
    'hex',
  );
}

const iso = (ms) => new Date(ms).toISOString();
const of = (type, logicalType, more = {}) => ({ type, logicalType, ...more });
const price = of('bytes', 'decimal', { precision: 18, scale: 2 });
const ms = fc.integer({ min: -4e12, max: 4e12 });
const ofDay = fc.nat(86_399_999);
const cents = (bytes) =>
  fc
    .tuple(fc.integer({ min: -99_999_999, max: 99_999_999 }), fc.boolean())
    .map(([n, isQuoted]) => [isQuoted ? (n / 100).toFixed(2) : n / 100, bytes(n)]);
const lookalike = (minLength, maxLength) =>
  fc.string({ unit: fc.constantFrom(...'1122334455..,-e$"\\'.split('')), minLength, maxLength }).map((text) => Buffer.from(text));
const long = fc.integer({ min: -4e15, max: 4e15 });
const bytes = (size) => fc.uint8Array({ minLength: size, maxLength: size }).map((array) => Buffer.from(array));

/** A type, pairs of a typed and a stored value, and any stored values, valid or not. */
const kinds = [
  [price, cents(unscaled), lookalike(1, 3)],
  [{ ...price, precision: 9 }, cents(unscaled), lookalike(3, 6)],
  [{ ...price, type: 'fixed', name: 'Price', size: 4, precision: 9 }, cents((n) => unscaled(n, 4)), lookalike(4, 4)],
  [
    of('bytes', 'big-decimal'),
    fc.integer().map((n) => [(n / 100).toFixed(2), Buffer.from([2 * unscaled(n).length, ...unscaled(n), 4])]),
    lookalike(1, 5),
  ],
  [of('fixed', 'uuid', { name: 'Id', size: 16 }), fc.uuid().map((id) => [id, Buffer.from(id.replaceAll('-', ''), 'hex')]), bytes(16)],
  [
    of('fixed', 'duration', { name: 'Span', size: 12 }),
    bytes(12).map((b) => [{ months: b.readUInt32LE(0), days: b.readUInt32LE(4), milliseconds: b.readUInt32LE(8) }, b]),
    bytes(12),
  ],
  [of('int', 'date'), ms.map((at) => [iso(at).slice(0, 10), Math.floor(at / 86_400_000)]), fc.integer()],
  [of('int', 'time-millis'), ofDay.map((at) => [iso(at).slice(11, 23), at]), fc.integer()],
  [of('long', 'time-micros'), ofDay.map((at) => [`${iso(at).slice(11, 23)}007`, at * 1000 + 7]), long],
  [of('long', 'timestamp-millis'), ms.map((at) => [iso(at), at]), long],
  [of('long', 'timestamp-micros'), ms.map((at) => [iso(at - 12_600_000).replace('Z', '5-03:30'), at * 1000 + 500]), long],
  [of('long', 'timestamp-nanos'), ofDay.map((at) => [iso(at).replace('Z', '000001Z'), at * 1e6 + 1]), long],
  [of('long', 'local-timestamp-millis'), ms.map((at) => [iso(at).slice(0, 23), at]), long],
  [of('long', 'local-timestamp-micros'), ms.map((at) => [iso(at).slice(0, 23), at * 1000]), long],
  [of('long', 'local-timestamp-nanos'), ofDay.map((at) => [iso(at).slice(0, 23), at * 1e6]), long],
];

/** Each gives a type around another one, and wraps a typed and a stored value for it. */
const named = (type) => (value) => ({ [type.name ?? type.type]: value });
const places = [
  (type) => [type, (value) => value, (value) => value],
  (type) => [['null', type], (value) => value, named(type)],
  (type) => [['null', 'boolean', type], (value) => value, named(type)],
  (type) => [['string', type], named(type), named(type)],
  (type) => [{ type: 'array', items: type }, (value) => [value], (value) => [value]],
  (type) => [{ type: 'map', values: ['null', type] }, (k) => ({ k }), (value) => ({ k: named(type)(value) })],
];

test.each(seeds({ short: 2, full: 100 }))(
  'stores what was typed, and reads back what was printed (seed %i)',
  async (seed) => {
    const placed = fc.sample(fc.constantFrom(...places), { seed, numRuns: kinds.length }).map((place, index) => place(kinds[index][0]));
    const schema = { type: 'record', name: 'R', fields: placed.map(([type], index) => ({ name: `f${index}`, type })) };
    const oracle = avsc.Type.forSchema(schema, { wrapUnions: true });
    const record = (row, wrapper) => Object.fromEntries(row.map((value, index) => [`f${index}`, placed[index][wrapper](value)]));
    const hex = (value) => oracle.toBuffer(value).toString('hex');
    const rows = (column) => fc.sample(fc.tuple(...kinds.map((kind) => kind[column])), { seed, numRuns: 40 });

    const typed = rows(1).map((row) =>
      JSON.stringify(
        record(
          row.map(([text]) => text),
          1,
        ),
      ),
    );
    const meant = rows(1).map((row) =>
      record(
        row.map(([, value]) => value),
        2,
      ),
    );
    expect((await produce(schema, typed, '--logical-types', 'text')).stored).toEqual(meant.map(hex));

    // Without a flag, all types but a decimal in quotes are read in both forms.
    const unquoted = typed.map((line) => line.replaceAll(/"(-?\d+\.\d\d)"/g, '$1'));
    expect((await produce(schema, unquoted)).stored).toEqual(meant.map(hex));

    const values = [...meant, ...rows(2).map((row) => record(row, 2))];
    const source = await produce(
      schema,
      values.map((value) => oracle.toString(value)),
      '--logical-types',
      'avro',
    );
    expect(source.stored).toEqual(values.map(hex));
    expect((await source.print()).map((line) => hex(oracle.fromString(line)))).toEqual(source.stored);
    for (const flags of [[], ['--json'], ['--logical-types', 'text'], ['--json', '--logical-types', 'text']])
      expect(await produce(schema, await source.print(...flags), ...flags)).toMatchObject({ complaints: [], stored: source.stored });
  },
  120_000,
);

test('reads numbers without a flag, and prints decimals as text on request', async () => {
  const { complaints, print } = await produce(price, ['12.30', '1.5', '1e3', '"9999999999999999.99"']);
  expect(complaints).toEqual([]);
  expect(await print('--logical-types', 'text')).toEqual(['"12.30"', '"1.50"', '"1000.00"', '"9999999999999999.99"']);
});

test("reads digits as bytes with Confluent's reader", async () => {
  expect((await produce(price, ['"1"'], '--line-reader', 'AvroMessageReader')).stored).toEqual(['31']);
});

test.each([
  ['alone', ['"1.5"'], [], ['312e35'], ['0096']],
  ['after an escaped one', ['"\\u0001"', '"1.5"'], [], ['01', '312e35'], ['01', '0096']],
  ["in a consumer's JSON line", ['{"value":"1.5","valueSchemaId":1}'], ['--json'], ['312e35'], ['0096']],
])('does not guess what a decimal in quotes means %s', async (_where, lines, flags, asBytes, asText) => {
  const stored = async (...more) => (await produce(price, lines, ...flags, ...more)).stored;
  expect(await stored()).toEqual([expect.stringMatching(`^line ${lines.length}: .*could be a number, or the bytes of 32230.93`)]);
  expect(await stored('--logical-types', 'avro')).toEqual(asBytes);
  expect(await stored('--logical-types', 'text')).toEqual(asText);
});

test.each([
  [price, '"12"', 'could be a number, or the bytes of 125.94'],
  [price, '"12,30"', 'could be a number'],
  [price, '"$12.30"', 'could be a number'],
  [price, '"twelve dollars"', 'expected a decimal such as 12.30'],
  [price, '12.345', 'more than 2 digits after the decimal point'],
  [of('int', 'date'), '"01/02/2026"', 'expected a date such as'],
  [of('long', 'timestamp-millis'), '"2026-01-01T10:00:00"', 'expected a time with a zone'],
  [of('long', 'timestamp-nanos'), '"3000-01-01T10:00:00Z"', 'does not fit into 64 bits'],
])('rejects for %j the value %s', async (schema, line, message) => {
  expect((await produce(schema, [line])).stored).toEqual([expect.stringContaining(message)]);
});

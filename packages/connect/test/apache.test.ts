/** The same input to Apache's converters and transformations and to ours gives the same output. `npm run apache` records Apache's results. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import type { ConnectRecord } from '../src/connector.js';
import { jsonConverter } from '../src/converters/json-converter.js';
import type { SchemaAndValue } from '../src/data/schema.js';
import { Plugins } from '../src/plugins.js';
import { cases, type Case, type Envelope, type RecordCase } from './apache/cases.js';

const plugins = new Plugins();
/** Apache's default. Ours keeps nulls, which null-defaults.test.ts covers. */
const replacesNull = { 'replace.null.with.default': 'true' };
/** Carries data with its schema into the cases and out of them. */
const envelopes = jsonConverter.create(replacesNull);

/** Apache's classes get it too, and ignore it. */
const TOPIC = 'topic';
const dataOf = (envelope: Envelope): SchemaAndValue => envelopes.fromBytes(Buffer.from(JSON.stringify(envelope)), TOPIC);
const envelopeOf = ({ schema, value }: SchemaAndValue): unknown => {
  const bytes = envelopes.toBytes(schema, value, TOPIC);
  return bytes === null ? { schema: null, payload: null } : JSON.parse(Buffer.from(bytes).toString());
};

function recordOf({ topic, partition, offset, timestamp, key, value, headers }: RecordCase): ConnectRecord {
  const [keyData, valueData] = [dataOf(key), dataOf(value)];
  return {
    topic,
    partition,
    offset,
    timestamp,
    keySchema: keyData.schema,
    key: keyData.value,
    valueSchema: valueData.schema,
    value: valueData.value,
    headers: headers.map((header) => ({ key: header.key, ...dataOf(header.data) })),
  };
}

function run(one: Case): unknown {
  if (one.kind === 'transform') {
    const record = plugins.transformations.find(one.class)!.create({ ...replacesNull, ...one.config })(recordOf(one.record));
    if (record === null) return { record: null };
    const { topic, partition, timestamp, keySchema, key, valueSchema, value, headers } = record;
    return {
      record: {
        topic,
        partition,
        timestamp,
        key: envelopeOf({ schema: keySchema, value: key }),
        value: envelopeOf({ schema: valueSchema, value }),
        headers: headers.map((header) => ({ key: header.key, data: envelopeOf(header) })),
      },
    };
  }
  const converter = plugins.converters.find(one.class)!.create({ ...replacesNull, ...one.config });
  if (one.kind === 'decode')
    return { data: envelopeOf(converter.fromBytes(one.bytes === null ? null : Buffer.from(one.bytes, 'base64'), TOPIC)) };
  const { schema, value } = dataOf(one.data);
  const bytes = converter.toBytes(schema, value, TOPIC);
  return { bytes: bytes === null ? null : Buffer.from(bytes).toString('base64') };
}

/** JSON may be spelled in different ways, such as 1.0 and 1. */
function comparable(one: Case, result: object): unknown {
  if (one.kind !== 'encode' || !one.class.endsWith('JsonConverter') || !('bytes' in result) || typeof result.bytes !== 'string')
    return result;
  return JSON.parse(Buffer.from(result.bytes, 'base64').toString());
}

/** Apache's own transformation fails here, because it asks every schema for its fields. */
const onlyApacheFails = (one: Case): boolean =>
  one.kind === 'transform' && one.class.includes('SetSchemaMetadata') && typeof one.record.value.payload === 'string';

const recorded = JSON.parse(gunzipSync(readFileSync(new URL('apache/results.json.gz', import.meta.url))).toString()) as ({
  readonly error?: string;
} & Record<string, unknown>)[];

test('there is a recorded result for each case', () => {
  expect(recorded.length).toBe(cases.length);
});

test.each(
  cases.map((one, index) => [`${index} ${one.class.split('.').at(-1)} ${JSON.stringify(one.config)}`, one, recorded[index]] as const),
)('%s', (_title, one, apache) => {
  let ours: unknown;
  try {
    ours = comparable(one, run(one) as object);
  } catch (error) {
    ours = { error: (error as Error).message };
  }
  if (onlyApacheFails(one))
    expect([apache, ours]).toEqual([
      { error: 'Cannot list fields on non-struct type' },
      expect.objectContaining({ record: expect.anything() }),
    ]);
  // What fails there fails here, with words of our own.
  else if (apache?.error !== undefined) expect(ours).toHaveProperty('error');
  else expect(ours).toEqual(comparable(one, apache ?? {}));
});

import type { SchemaToRegister } from '@millrace/serde';
import { JsonTextDecoder, jsonTextEncoder } from '@millrace/serde/internal';
import { expect, test } from 'vitest';
import { FakeRegistry } from './fake-registry.js';

const ID = '1541815603606036481';
const avro = (type: unknown) => ({ schema: JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'a', type }] }) });
const proto = (type: string) => ({
  schemaType: 'PROTOBUF' as const,
  schema: `syntax = "proto3"; import "google/protobuf/struct.proto"; import "google/protobuf/wrappers.proto"; message R { ${type} a = 1; }`,
});
const json = { schemaType: 'JSON' as const, schema: '{"type":"object","properties":{"a":{"type":"number"}}}' };
const ruled = (rule: object) => ({ ...json, ruleSet: { domainRules: [{ name: 'r', mode: 'WRITEREAD', ...rule }] } }) as SchemaToRegister;

async function writtenAndRead(schema: SchemaToRegister, member: string): Promise<string | undefined> {
  const options = { registry: new FakeRegistry().client(), part: 'value' } as const;
  const encode = await jsonTextEncoder(options, 't', await options.registry.register('t-value', schema));
  const decoded = await new JsonTextDecoder(options).decode('t', (await encode(`{"a":${member}}`))!, []);
  return decoded?.text.slice('{"a":'.length, -1);
}

test.each([
  [avro('long'), ID, ID],
  [avro('long'), '1.541815603606036481e18', ID],
  [avro('double'), '-0.0', '-0.0'],
  [avro(['int', 'long']), ID, `{"long":${ID}}`],
  [avro(['double', 'long']), ID, `{"long":${ID}}`],
  [avro(['long', 'float', 'double']), '1.0', '{"double":1.0}'],
  [avro(['null', 'double']), '"NaN"', '{"double":"NaN"}'],
  [proto('int64'), ID, `"${ID}"`],
  [proto('google.protobuf.UInt64Value'), ID, `"${ID}"`],
  [proto('map<string, sfixed64>'), `{"k":${ID}}`, `{"k":"${ID}"}`],
  [proto('repeated int64'), `[${ID}]`, `["${ID}"]`],
  [json, `1.10,"2":${ID},"1":1e400`, `1.10,"2":${ID},"1":1e400`],
  [ruled({ kind: 'CONDITION', type: 'CEL', expr: 'true' }), `1.10,"2":${ID}`, `1.10,"2":${ID}`],
])('keeps the value (%#)', async (schema, written, read) => {
  expect(await writtenAndRead(schema, written)).toBe(read);
});

test.each([
  [avro('long'), '9223372036854775808', 'expected long, got 9223372036854775808 at $.a'],
  [avro('int'), '1.0000000000000000001', 'expected int, got 1.0000000000000000001 at $.a'],
  [avro('double'), ID, `a double cannot hold ${ID}`],
  [avro('float'), '1e39', '1e39 is outside the range of a float at $.a'],
  [avro('bytes'), '"€"', 'expected bytes as characters from \\u0000 to \\u00FF, got "€" at $.a'],
  [proto('int32'), '1.0000000000000000001', 'expected an integer, got 1.0000000000000000001 at $.a'],
  [proto('google.protobuf.Struct'), `{"id":${ID}}`, `a double cannot hold ${ID}`],
  [json, '"1"', 'at $.a'],
  [ruled({ kind: 'CONDITION', type: 'CEL', expr: 'false' }), '1', 'rule'],
])('refuses a value that does not fit (%#)', async (schema, written, message) => {
  await expect(writtenAndRead(schema, written)).rejects.toThrow(message);
});

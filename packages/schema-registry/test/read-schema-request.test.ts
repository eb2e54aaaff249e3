import { afterAll, beforeAll, expect, test } from 'vitest';
import { TestServer } from './test-server.js';

let registry: TestServer;
beforeAll(async () => {
  registry = await TestServer.start();
});
afterAll(() => registry.stop());

test('a rule without a name is refused by a registration and not found by a lookup', async () => {
  await registry.request('POST', '/subjects/s/versions', { schema: '"int"' });
  const nameless = { schema: '"int"', ruleSet: { domainRules: [{ type: 'CEL' }] } };
  expect((await registry.request('POST', '/subjects/s/versions', nameless)).json).toEqual({
    error_code: 42210,
    message: 'Missing rule name',
  });
  expect((await registry.request('POST', '/subjects/s', nameless)).json).toEqual({ error_code: 40403, message: 'Schema not found' });
});

test('IDs and versions must be 32-bit integers', async () => {
  await registry.request('PUT', '/mode/imported?force=true', { mode: 'IMPORT' });
  expect((await registry.request('POST', '/subjects/imported/versions', { schema: '"int"', id: 2 ** 31, version: 1 })).json).toEqual({
    error_code: 400,
    message: 'id is not a 32-bit integer',
  });
  expect((await registry.request('POST', '/subjects/imported/versions', { schema: '"int"', id: 1, version: 2 ** 31 })).json).toEqual({
    error_code: 400,
    message: 'version is not a 32-bit integer',
  });
});

test('no ID is assigned after the largest 32-bit integer', async () => {
  await registry.request('PUT', '/mode/:.full:last?force=true', { mode: 'IMPORT' });
  expect((await registry.request('POST', '/subjects/:.full:last/versions', { schema: '"int"', id: 2 ** 31 - 1, version: 1 })).status).toBe(
    200,
  );
  expect((await registry.request('POST', '/subjects/:.full:next/versions', { schema: '"long"' })).json).toEqual({
    error_code: 50001,
    message: 'No schema ID is left in context :.full:',
  });
});

test("enableAt accepts only the values that Confluent's registry can read", async () => {
  const enabled = (enableAt: string) =>
    registry.request('POST', '/subjects/enabled/versions', {
      schema: '"int"',
      ruleSet: { domainRules: [{ name: 'r', type: 'CEL' }], enableAt },
    });
  expect((await enabled('LATER')).json).toEqual({
    error_code: 400,
    message: "ruleSet.enableAt: 'LATER' is not one of NONE, ALL, SERVER, GATEWAY, CLIENT",
  });
  expect((await enabled('CLIENT')).json).toMatchObject({ ruleSet: { enableAt: 'CLIENT' } });
});

test.each([
  [{ schema: 'syntax = "proto3"; message A {}' }, 42201, '"schemaType": "PROTOBUF"'],
  [{ schema: '// An order\nmessage A {}' }, 42201, '"schemaType": "PROTOBUF"'],
  [{ schema: '{"type":"object"}' }, 42201, '"schemaType": "JSON"'],
  [{ schema: '{"type":"record","name":"A","fields":[]}', schemaType: 'PROTOBUF' }, 42201, '"schemaType": "AVRO"'],
  [{ schema: '{}', schemaType: 'json-schema' }, 42201, '"schemaType": "JSON"'],
  [{ schema: { type: 'string' } }, 400, 'jq -Rs'],
  ['{"schema":"{"type":"string"}"}', 400, 'jq -Rs'],
  [{ schema: '\uFEFF{"type":"int"}' }, 42201, 'byte order mark'],
  [{ schema: '\uFEFF{"type":"object"}', schemaType: 'JSON' }, 42201, 'byte order mark'],
  [{ schema: JSON.stringify('{"type":"int"}') }, 42201, 'encoded twice'],
  [{ schema: JSON.stringify('{"type":"object"}'), schemaType: 'JSON' }, 42201, 'encoded twice'],
  [{ schema: '{\\"type\\":\\"int\\"}' }, 42201, 'encoded twice'],
  [{ schema: 'namespace shop; record A { int id; }' }, 42201, 'Avro IDL'],
  [{ schema: '@namespace("shop")\nprotocol Shop {\n enum E { A }\n}' }, 42201, 'Avro IDL'],
  ['{"schema":"{\r\n  \\"type\\": \\"int\\"\r\n}"}', 400, 'raw line breaks'],
  ['body.json', 400, '@body.json'],
  ["'{schema:int}'", 400, '@body.json'],
])('gives a hint for the body %j', async (body, code, hint) => {
  for (const path of ['/subjects/hints/versions', '/compatibility/subjects/hints/versions'])
    expect((await registry.request('POST', path, body)).json).toEqual({ error_code: code, message: expect.stringContaining(hint) });
});

test.each([
  ['curl/8.5.0', expect.stringMatching(/^Subject 'typo' not found\..*add \/versions/)],
  ['node', "Subject 'typo' not found."],
])('explains a lookup that finds nothing only to curl: %s', async (agent, message) => {
  const request = { method: 'POST', url: '/subjects/typo', headers: { 'user-agent': agent }, payload: { schema: '"int"' } };
  expect((await registry.server.inject(request)).json()).toEqual({ error_code: 40401, message });
});

test('takes numbers and booleans as strings', async () => {
  await registry.request('POST', '/subjects/hash/versions', { schema: '{"type":"fixed","name":"Hash","size":4}' });
  const body = { schema: '["Hash"]', references: [{ name: 'Hash', subject: 'hash', version: '1' }] };
  expect((await registry.request('POST', '/subjects/hashes/versions', body)).json).toMatchObject({ references: [{ version: 1 }] });
  expect((await registry.request('PUT', '/config/hashes', { normalize: 'false' })).json).toEqual({ normalize: false });
});

test('reads a body with a byte order mark in UTF-8 or UTF-16, and refuses other encodings', async () => {
  const body = { schemaType: 'JSON', schema: '{"default":"Zürich"}' };
  const text = JSON.stringify(body);
  const post = async (payload) => (await registry.server.inject({ method: 'POST', url: '/subjects/city/versions', payload })).json();
  const marked = `\uFEFF${text}`;
  for (const bytes of [Buffer.from(text), Buffer.from(marked), Buffer.from(marked, 'utf16le'), Buffer.from(marked, 'utf16le').swap16()])
    expect(await post(bytes)).toMatchObject(body);
  for (const bytes of [Buffer.from(text, 'latin1'), Buffer.from(text, 'utf16le')])
    expect(await post(bytes)).toEqual({ error_code: 400, message: expect.stringContaining('Save the file as UTF-8') });
});

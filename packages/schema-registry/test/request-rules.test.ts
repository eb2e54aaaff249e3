/** Exact responses of one registry. No case changes what another one reads. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseGrant } from '../src/auth/permissions.js';
import { TestServer, type TestResponse } from './test-server.js';

const KEKS = '/dek-registry/v1/keks';
const int = { schema: '"int"' };
const part = { schema: '{"type":"fixed","name":"Part","size":1}' };
const whole = { schema: '{"type":"array","items":"Part"}', references: [{ name: 'Part', subject: 'part', version: 1 }] };
const kek = { kmsType: 'local', kmsKeyId: 'k' };
const dek = { encryptedKeyMaterial: 'AA==' };
const topic = { resourceName: 'orders', resourceNamespace: 'n', resourceId: 'id' };
let registry: TestServer;

function request(line: string, body?: unknown, headers: Record<string, string> = {}): Promise<TestResponse> {
  const [method, url] = line.split(' ');
  return registry.request(method as never, url!, body, { authorization: 'Bearer admin', ...headers });
}

beforeAll(async () => {
  const grants = ['admin:admin', 'team:write:a'].map(parseGrant);
  registry = await TestServer.start({ authenticator: { tokens: async (token) => new Set([token]), grants } });
  const steps: [string, unknown?][] = [
    ['POST /subjects/a/versions', int],
    ['POST /subjects/a/versions', { schema: '"long"' }],
    ['POST /subjects/b/versions', int],
    ['POST /subjects/gone/versions', { schema: '"string"' }],
    ['DELETE /subjects/gone'],
    ['POST /subjects/part/versions', part],
    ['POST /subjects/:.c:part/versions', part],
    ['POST /subjects/:.c:whole/versions', whole],
    ['POST /subjects/:.b:other/versions', int],
    ['PUT /config/a', { compatibility: 'BACKWARD' }],
    ['PUT /config/alias', { alias: 'a' }],
    ['PUT /config/b', { alias: '' }],
    ['PUT /config/nickname', { alias: 'part' }],
    ['PUT /mode/imported', { mode: 'IMPORT' }],
    [`POST ${KEKS}`, { ...kek, name: 'own' }],
    [`POST ${KEKS}`, { ...kek, name: 'shared', shared: true }],
    [`POST ${KEKS}/shared/deks/imported`, dek],
    ['POST /associations', { ...topic, associations: [{ subject: 'b' }] }],
  ];
  for (const [line, body] of steps) expect((await request(line, body)).status, line).toBe(200);
});
afterAll(() => registry.stop());

test.each<[string, number, string, unknown?]>([
  ['GET /subjects/none/metadata?key=k&value=v', 40401, 'none'],
  ['GET /subjects/a/metadata?key=k&value=v', 40403, 'not found'],
  ['GET /subjects/gone/versions?deletedAsNegative=true', 40401, 'gone'],
  ['GET /subjects/a/versions/2147483648', 42202, '2147483648'],
  ['GET /schemas/ids/2147483647', 40403, 'not found'],
  ['GET /schemas/ids/2147483648', 404, 'Not Found'],
  ['GET /schemas/ids/-2147483649', 404, 'Not Found'],
  ['GET /schemas/ids/3?subject=:.c:', 40403, 'not found'],
  ['GET /schemas/ids/99/versions', 40403, 'not found'],
  ['GET /schemas?lifecycle=weak', 404, 'Not Found'],
  ['POST /subjects/gone', 40401, 'gone', int],
  ['POST /subjects/gone?deleted=true', 40403, 'not found', int],
  ['POST /compatibility/subjects/a/versions/1', 42201, 'Empty schema', { schema: ' ' }],
  ['POST /compatibility/subjects/gone/versions/1', 40402, 'not found', int],
  ['POST /subjects/imported/versions', 42201, 'Empty schema', { id: 9, version: 1 }],
  ['POST /subjects/imported/versions', 42205, 'Overwrite new schema with id 2', { ...int, id: 2, version: 1 }],
  ['POST /subjects/imported/versions', 42205, 'Overwrite new schema with id 1', { ...part, id: '1', version: '1' }],
  ['POST /subjects/a/versions', 422, 'must not be null', 'null'],
  ['POST /subjects/a/versions', 400, 'is not an object', []],
  ['PUT /config/a', 400, "'LAX' is not one of", { compatibilityPolicy: 'LAX' }],
  ['PUT /mode', 42205, 'found existing subjects', { mode: 'IMPORT' }],
  ['PUT /mode/:.__GLOBAL:', 42205, 'found existing subjects', { mode: 'IMPORT' }],
  ['DELETE /contexts/a:b', 400, "'a:b' cannot contain a colon"],
  [`PUT ${KEKS}/own?testSharing=true`, 50070, 'no access to a KMS', { shared: true }],
  [`GET ${KEKS}/shared/deks/imported`, 50070, 'no access to a KMS'],
  [`POST ${KEKS}/shared/deks/imported?rewrap=true`, 40971, 'already exists', dek],
  [`GET ${KEKS}/own/deks/a?algorithm=DES`, 404, 'Not Found'],
  ['GET /associations/subjects/b?lifecycle=MEDIUM', 404, 'Not Found'],
  ['POST /exporters', 40951, 'schema.registry.url is missing', { name: 'e', config: {} }],
  ['POST /associations:batchGet', 42212, 'more than 10000', { requests: Array.from({ length: 10_001 }, () => ({})) }],
])('%s is refused with %i: %s', async (line, code, message, body) => {
  expect((await request(line, body)).json).toEqual({ error_code: code, message: expect.stringContaining(message) });
});

test.each<[string, object, unknown?]>([
  ['GET /subjects?offset=-1&limit=2', [':.b:other', ':.c:part']],
  ['GET /subjects/gone/versions?deletedAsNegative=true&deleted=true', [-1]],
  ['GET /schemas/ids/1?subject=b&fetchMaxId=true', { subject: 'b', version: 1, maxId: 4 }],
  ['GET /subjects/:.c:whole/versions/1', whole],
  ['GET /subjects/:.c:whole/versions/1?referenceFormat=qualified', { references: [{ subject: ':.c:part' }] }],
  ['GET /subjects/:.c:whole/versions/1/schema?format=resolved', { items: { name: 'Part', size: 1 } }],
  ['POST /subjects/:.c:whole/versions?format=resolved', { id: 2, schema: `{"type":"array","items":${part.schema}}` }, whole],
  ['POST /subjects/whole', { subject: ':.c:whole', id: 2 }, whole],
  ['GET /contexts/c/schemas/ids/1', part],
  ['GET /contexts/c/schemas', [{ subject: ':.c:part' }, { subject: ':.c:whole' }]],
  ['GET /schemas?subjectPrefix=a&aliases=true&latestOnly=true', [{ subject: 'a', version: 2, aliases: ['alias'] }]],
  ['GET /schemas?associationType=value', [{ subject: 'b', associations: [topic] }]],
  ['GET /associations/subjects/b?lifecycle=WEAK', [topic]],
  ['GET /associations/subjects/b?lifecycle=STRONG', []],
  ['POST /compatibility/subjects/a/versions/1', { is_compatible: true }, int],
  ['POST /compatibility/subjects/a/versions/latest', { is_compatible: false }, int],
  [`PUT ${KEKS}/own?testSharing=true`, { shared: false }, {}],
  [`POST ${KEKS}?testSharing=true`, { name: 'unshared', shared: false }, { ...kek, name: 'unshared' }],
  [`PUT ${KEKS}/shared`, { shared: true }, {}],
])('%s returns %j', async (line, json, body) => {
  expect(await request(line, body)).toMatchObject({ status: 200, json });
});

test.each<[string, number, unknown?]>([
  ['GET /subjects', 200],
  ['GET /config', 200],
  ['GET /schemas/ids/1?subject=b', 200],
  ['GET /schemas/ids/4', 403],
  ['POST /associations', 403, topic],
  ['DELETE /associations/resources/id', 403],
  [`POST ${KEKS}/own/deks`, 403, { ...dek, subject: 'b' }],
])('%s gives a team that owns the prefix a the status %i', async (line, status, body) => {
  expect((await request(line, body, { authorization: 'Bearer team' })).status).toBe(status);
});

test.each([
  [' ', 'application/vnd.schemaregistry.v1+json'],
  ['application/json, application/vnd.schemaregistry+json;q=0.1', 'application/json'],
  ['application/json;q=9, application/vnd.schemaregistry+json', 'application/vnd.schemaregistry+json'],
])('Accept: %j selects %s', async (accept, type) => {
  expect(await request('GET /subjects', undefined, { accept })).toMatchObject({ status: 200, type });
});

test('refuses a body by its Content-Length, before the bytes arrive', async () => {
  expect((await request('POST /subjects/a', int, { 'content-length': '1048577' })).status).toBe(413);
});

import { once } from 'node:events';
import { request as httpRequest } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { Users } from '../src/auth/users.js';
import { RegistryError } from '../src/core/registry-error.js';
import { LogTimeoutError, RecordTooLargeError } from '../src/store/schema-log.js';
import { MemoryLog } from './memory-log.js';
import { avroRecord } from './registry-story.js';
import { TestServer } from './test-server.js';

const first = avroRecord('R', ['a']);
const second = avroRecord('R', ['a'], ['b']);
const V1 = 'application/vnd.schemaregistry.v1+json';

describe('a registry', () => {
  let registry: TestServer;
  beforeAll(async () => {
    registry = await TestServer.start();
  });
  afterAll(() => registry.stop());

  test('registers a schema and returns it from all read requests', async () => {
    const registered = await registry.request('POST', '/subjects/s/versions', { schema: first });
    expect(registered).toMatchObject({ status: 200, type: V1 });
    expect(registered.json).toEqual({ id: 1, version: 1, guid: expect.any(String), schemaType: 'AVRO', schema: first });
    const { guid } = registered.json as { guid: string };
    expect((await registry.request('GET', '/subjects')).json).toEqual(['s']);
    expect((await registry.request('GET', '/subjects/s/versions')).json).toEqual([1]);
    const version = (await registry.request('GET', '/subjects/s/versions/latest')).json;
    expect(version).toEqual({
      subject: 's',
      version: 1,
      id: 1,
      guid,
      schemaType: 'AVRO',
      schema: first,
      ts: expect.any(Number),
      deleted: false,
    });
    expect((await registry.request('GET', '/subjects/s/versions/-1')).json).toEqual(version);
    expect((await registry.request('POST', '/subjects/s', { schema: first })).json).toEqual(version);
    expect((await registry.request('GET', '/schemas')).json).toEqual([version]);
    expect((await registry.request('GET', '/schemas/ids/1')).json).toEqual({
      guid,
      schemaType: 'AVRO',
      schema: first,
      ts: expect.any(Number),
      deleted: false,
    });
    expect((await registry.request('GET', '/schemas/ids/1?subject=s&fetchMaxId=true')).json).toMatchObject({
      subject: 's',
      version: 1,
      maxId: 1,
    });
    expect((await registry.request('GET', '/schemas/ids/1/subjects')).json).toEqual(['s']);
    expect((await registry.request('GET', '/schemas/ids/1/versions')).json).toEqual([{ subject: 's', version: 1 }]);
    expect((await registry.request('GET', `/schemas/guids/${guid}`)).json).toMatchObject({ schema: first });
    expect((await registry.request('GET', `/schemas/guids/${guid}/ids`)).json).toEqual([{ context: '.', id: 1 }]);
    expect(await registry.request('GET', '/schemas/ids/1/schema')).toMatchObject({ text: first, type: V1 });
    expect(await registry.request('GET', '/subjects/s/versions/1/schema')).toMatchObject({ text: first });
    expect((await registry.request('GET', '/subjects/s/versions/1/referencedby')).json).toEqual([]);
  });

  test('subjects can be long and contain a slash', async () => {
    const long = 'x'.repeat(3_000);
    expect((await registry.request('POST', '/subjects/a%2Fb/versions', { schema: '"int"' })).status).toBe(200);
    expect((await registry.request('GET', '/subjects/a%2Fb/versions')).json).toEqual([1]);
    expect((await registry.request('POST', `/subjects/${long}/versions`, { schema: '"int"' })).status).toBe(200);
    expect((await registry.request('DELETE', `/subjects/${long}`)).json).toEqual([1]);
    expect((await registry.request('GET', '/subjects?deleted=false&subjectPrefix=a')).json).toEqual(['a/b']);
  });

  test.each([
    ['//subjects', '/subjects'],
    ['/contexts/c/subjects/t/versions/1', '/subjects/:.c:t/versions/1'],
    ['/contexts/.c/subjects/t/versions/1', '/subjects/%3A.c%3At/versions/1'],
    ['/contexts/:.c:/subjects/t/versions/1', '/subjects/:.c:t/versions/1'],
    ['/contexts/c/subjects/subjects/versions/1', '/subjects/:.c:subjects/versions/1'],
    ['/contexts/c/subjects', '/subjects?subjectPrefix=:.c:'],
    ['/contexts/c/schemas/ids/1', '/schemas/ids/1?subject=:.c:'],
    ['/contexts/c/schemas', '/schemas?subjectPrefix=:.c:'],
    ['/contexts/c/config?defaultToGlobal=true', '/config/:.c:?defaultToGlobal=true'],
    ['/contexts/c/mode?defaultToGlobal=true', '/mode/:.c:?defaultToGlobal=true'],
    ['/contexts/c/subjects/t/metadata?key=a&value=b', '/subjects/:.c:t/metadata?key=a&value=b'],
  ])('%s and %s have the same response', async (withContext, plain) => {
    await registry.request('POST', '/contexts/c/subjects/t/versions', { schema: '"int"' });
    const found = await registry.request('GET', withContext);
    expect(found.status).toBe((await registry.request('GET', plain)).status);
    expect(found.text).toBe((await registry.request('GET', plain)).text);
  });

  test('contexts are listed, and can be deleted if they are empty', async () => {
    expect((await registry.request('GET', '/contexts')).json).toEqual(['.', '.c']);
    expect((await registry.request('DELETE', '/contexts/c')).json).toEqual({
      error_code: 42211,
      message: "The specified context ':.c:' is not empty.",
    });
    await registry.request('DELETE', '/contexts/c/subjects/t');
    await registry.request('DELETE', '/contexts/c/subjects/t?permanent=true');
    expect(await registry.request('DELETE', '/contexts/c')).toMatchObject({ status: 204, text: '' });
    expect((await registry.request('GET', '/contexts')).json).toEqual(['.']);
    expect(await registry.request('GET', '/contexts/a:b/subjects')).toMatchObject({ status: 400 });
  });

  test('GET config returns compatibilityLevel, PUT returns compatibility', async () => {
    expect((await registry.request('GET', '/config')).json).toEqual({ compatibilityLevel: 'BACKWARD' });
    expect((await registry.request('PUT', '/config/k', { compatibility: 'full', alias: 's' })).json).toEqual({
      alias: 's',
      compatibility: 'FULL',
    });
    expect((await registry.request('GET', '/config/k')).json).toEqual({ alias: 's', compatibilityLevel: 'FULL' });
    // An alias applies to subjects, but not to config and mode.
    expect((await registry.request('GET', '/subjects/k/versions/1')).json).toMatchObject({ subject: 's' });
    expect((await registry.request('PUT', '/config/k', { alias: null })).json).toEqual({ compatibility: 'FULL' });
    expect((await registry.request('PUT', '/config/k', { compatibilityLevel: 'NONE' })).json).toEqual({ compatibility: 'NONE' });
    expect((await registry.request('PUT', '/config/k', { compatibility: 'FULL', compatibilityLevel: 'NONE' })).json).toEqual({
      compatibility: 'FULL',
    });
    expect((await registry.request('DELETE', '/config/k')).json).toEqual({ compatibilityLevel: 'FULL' });
    // Clients read the level from every config.
    await registry.request('PUT', '/config/k', { normalize: true });
    expect((await registry.request('GET', '/config/k')).json).toEqual({ normalize: true, compatibilityLevel: 'BACKWARD' });
    expect((await registry.request('DELETE', '/config/k')).json).toEqual({ normalize: true, compatibilityLevel: 'BACKWARD' });
    expect((await registry.request('GET', '/config/k')).json).toEqual({
      error_code: 40408,
      message: "Subject 'k' does not have subject-level compatibility configured",
    });
    expect((await registry.request('GET', '/config/:.:')).json).toEqual({ compatibilityLevel: 'BACKWARD' });
  });

  test('modes', async () => {
    expect((await registry.request('GET', '/mode')).json).toEqual({ mode: 'READWRITE' });
    expect((await registry.request('PUT', '/mode/k', { mode: 'readonly' })).json).toEqual({ mode: 'READONLY' });
    expect(await registry.request('POST', '/subjects/k/versions', { schema: '"int"' })).toMatchObject({
      status: 422,
      json: { error_code: 42205 },
    });
    expect((await registry.request('DELETE', '/mode/k')).json).toEqual({ mode: 'READONLY' });
    expect(await registry.request('PUT', '/mode/k', { mode: 'sideways' })).toMatchObject({
      status: 422,
      json: { error_code: 42204, message: 'Invalid mode. Valid values are READWRITE, READONLY, IMPORT and FORWARD.' },
    });
  });

  test('a compatibility test returns reasons only with verbose, also for an invalid schema', async () => {
    const path = '/compatibility/subjects/s/versions';
    expect((await registry.request('POST', `${path}/latest`, { schema: second })).json).toEqual({ is_compatible: true });
    expect((await registry.request('POST', `${path}?verbose=true`, { schema: second })).json).toEqual({
      is_compatible: true,
      messages: [],
    });
    expect((await registry.request('POST', `${path}/1?verbose=TRUE`, { schema: '"int"' })).json).toMatchObject({
      is_compatible: false,
      messages: expect.any(Array),
    });
    expect(await registry.request('POST', `${path}/latest`, { schema: '{' })).toMatchObject({ status: 422 });
    expect(await registry.request('POST', `${path}/latest?verbose=true`, { schema: '{' })).toMatchObject({
      status: 200,
      json: { is_compatible: false },
    });
    expect((await registry.request('POST', '/compatibility/subjects/gone/versions/latest', { schema: '"int"' })).json).toEqual({
      is_compatible: true,
    });
    expect((await registry.request('POST', '/compatibility/subjects/gone/versions/1', { schema: '"int"' })).json).toEqual({
      error_code: 40402,
      message: 'Version 1 not found.',
    });
  });

  test.each([
    ['GET', '/nothing', 404, 'HTTP 404 Not Found'],
    ['GET', '/schemas/ids/x', 404, 'HTTP 404 Not Found'],
    ['GET', '/subjects?offset=x', 404, 'HTTP 404 Not Found'],
    ['POST', '/config', 405, 'HTTP 405 Method Not Allowed'],
    ['PATCH', '/subjects/s', 405, 'HTTP 405 Method Not Allowed'],
    ['GET', '/subjects/%zz', 400, 'HTTP 400 Bad Request'],
    ['GET', '/schemas/ids/77', 40403, 'Schema 77 not found'],
    ['GET', '/schemas/ids/77/subjects', 40403, 'Schema not found'],
    ['GET', '/subjects/gone/versions', 40401, "Subject 'gone' not found."],
    ['GET', '/subjects/s/versions/9', 40402, 'Version 9 not found.'],
    [
      'GET',
      '/subjects/s/versions/0',
      42202,
      'The specified version \'0\' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"',
    ],
  ] as const)('%s %s responds with %i', async (method, url, code, message) => {
    const response = await registry.request(method, url);
    expect(response.json).toEqual({ error_code: code, message });
    expect(response.status).toBe(code < 1000 ? code : Math.floor(code / 100));
    expect(response.type).toBe(V1);
  });

  test.each([
    ['no body', undefined, {}, 422, 422],
    ['a body that is null', 'null', {}, 422, 422],
    ['a body that is not JSON', '{', {}, 400, 400],
    ['a body that is an array', '[]', {}, 400, 400],
    ['a member of a wrong type', { schema: 7 }, {}, 400, 400],
    ['a reference without a subject', { schema: '"int"', references: [{ name: 'a', version: 1 }] }, {}, 422, 42201],
    ['a reference without a version', { schema: '"int"', references: [{ name: 'a', subject: 's' }] }, {}, 422, 42201],
    ['a rule of an unknown mode', { schema: '"int"', ruleSet: { domainRules: [{ name: 'a', mode: 'SIDEWAYS' }] } }, {}, 400, 400],
    ['an unsupported content type', { schema: '"int"' }, { 'content-type': 'text/plain' }, 415, 415],
    ['an unsupported Accept header', { schema: '"int"' }, { accept: 'text/html' }, 406, 406],
    ['a body that is too large', { schema: 'x'.repeat(2_000_000) }, {}, 413, 413],
    ['a schema of an unknown type', { schema: 'x', schemaType: 'XML' }, {}, 422, 42201],
    ['deep nesting', { schema: `${'{"type":"array","items":'.repeat(5_000)}"int"${'}'.repeat(5_000)}` }, {}, 422, 42201],
  ])('%s gets an error response', async (_, body, headers, status, code) => {
    const response = await registry.request('POST', '/subjects/bad/versions', body, headers);
    expect([response.status, (response.json as { error_code: number }).error_code]).toEqual([status, code]);
    expect(Object.keys(response.json as object)).toEqual(['error_code', 'message']);
  });

  test.each(['*', 'text/plain, *;q=0.5'])('Accept: %s stands for any type', async (accept) => {
    const { status, type } = await registry.request('GET', '/schemas/types', undefined, { accept });
    expect([status, type]).toEqual([200, 'application/vnd.schemaregistry.v1+json']);
  });

  test('unknown members are ignored', async () => {
    expect((await registry.request('POST', '/subjects/tolerant/versions', { schema: '"long"', unknown: { deep: [1] } })).status).toBe(200);
  });

  test('the content type follows the Accept header', async () => {
    const types = async (accept: string): Promise<string> => (await registry.request('GET', '/subjects', undefined, { accept })).type;
    expect(await types('*/*')).toBe(V1);
    expect(await types('application/json')).toBe('application/json');
    expect(await types('application/vnd.schemaregistry+json, application/json')).toBe('application/vnd.schemaregistry+json');
    expect(await types('application/vnd.schemaregistry.v1+json, application/vnd.schemaregistry+json, application/json')).toBe(V1);
    expect(await types('application/json;q=0.9, application/vnd.schemaregistry.v1+json;q=0.1')).toBe('application/json');
    expect(
      (
        await registry.request('POST', '/subjects/octets/versions', '{"schema":"\\"int\\""}', {
          'content-type': 'application/octet-stream',
        })
      ).status,
    ).toBe(200);
  });

  test('a response has the request ID of the caller or a new one', async () => {
    expect((await registry.request('GET', '/subjects', undefined, { 'x-request-id': 'mine-7' })).headers['x-request-id']).toBe('mine-7');
    expect((await registry.request('GET', '/nothing')).headers['x-request-id']).toMatch(/^[0-9a-f-]{36}$/);
  });

  test('lists can be read in pages', async () => {
    await Promise.all(
      Array.from({ length: 7 }, (_, index) => registry.request('POST', `/subjects/page-${index}/versions`, { schema: '"int"' })),
    );
    expect((await registry.request('GET', '/subjects?subjectPrefix=page-&offset=2&limit=3')).json).toEqual(['page-2', 'page-3', 'page-4']);
    expect((await registry.request('GET', '/subjects?subjectPrefix=page-&limit=0')).json).toHaveLength(7);
  });

  test('deletedAsNegative lists soft-deleted versions as negative numbers', async () => {
    await registry.request('POST', '/subjects/signed/versions', { schema: first });
    await registry.request('POST', '/subjects/signed/versions', { schema: second });
    expect((await registry.request('DELETE', '/subjects/signed/versions/1')).json).toBe(1);
    expect((await registry.request('GET', '/subjects/signed/versions?deletedAsNegative=true')).json).toEqual([-1, 2]);
    expect((await registry.request('GET', '/subjects/signed/versions?deletedOnly=true')).json).toEqual([1]);
    await registry.request('DELETE', '/subjects/signed');
    expect((await registry.request('GET', '/subjects/signed/versions?deletedAsNegative=true')).json).toMatchObject({ error_code: 40401 });
    expect((await registry.request('GET', '/subjects/signed/versions?deletedAsNegative=true&deleted=true')).json).toEqual([-1, -2]);
  });

  test('schemas are listed in the default context unless a prefix names others', async () => {
    await registry.request('POST', '/subjects/:.listed:only/versions', { schema: '"int"' });
    const subjects = async (query: string): Promise<string[]> =>
      ((await registry.request('GET', `/schemas${query}`)).json as { subject: string }[]).map(({ subject }) => subject);
    expect(await subjects('')).not.toContain(':.listed:only');
    expect(await subjects('?subjectPrefix=:*:')).toContain(':.listed:only');
  });

  test('the registry describes itself', async () => {
    expect((await registry.request('GET', '/')).json).toEqual({});
    expect((await registry.request('GET', '/schemas/types')).json).toEqual(['JSON', 'PROTOBUF', 'AVRO']);
    expect((await registry.request('GET', '/v1/metadata/id')).json).toEqual({
      scope: { path: [], clusters: { 'kafka-cluster': 'cluster', 'schema-registry-cluster': 'schema-registry' } },
    });
    expect((await registry.request('GET', '/v1/metadata/version')).json).toMatchObject({ version: '8.2.0' });
    expect(await registry.request('GET', '/health')).toMatchObject({ status: 200, json: { status: 'UP' } });
    expect(await registry.request('GET', '/ready')).toMatchObject({ status: 200, json: { status: 'UP', leader: 'self' } });
    expect((await registry.request('GET', '/metrics')).text).toMatch(/schema_registry_leader 1\n/);
    expect((await registry.request('GET', '/openapi.json')).json).toMatchObject({
      openapi: '3.1.0',
      paths: { '/subjects/{subject}/versions': { post: { summary: expect.any(String) } } },
    });
    expect((await registry.request('GET', '/docs/')).status).toBe(200);
  });
});

describe('settings for older clients', () => {
  test('select code 409 instead of 40901, and responses like those of 7.x', async () => {
    const registry = await TestServer.start({ rules: { incompatibleCode: 409 }, service: { style: { isLegacy: true } } });
    expect((await registry.request('POST', '/subjects/s/versions', { schema: first })).json).toEqual({ id: 1 });
    expect((await registry.request('GET', '/subjects/s/versions/1')).json).toEqual({ subject: 's', version: 1, id: 1, schema: first });
    expect((await registry.request('GET', '/schemas/ids/1')).json).toEqual({ schema: first });
    expect(await registry.request('POST', '/subjects/s/versions', { schema: '"int"' })).toMatchObject({
      status: 409,
      json: { error_code: 409 },
    });
    await registry.stop();
  });
});

describe('a log that fails', () => {
  test('a write that times out gets 50002, and the schema is not lost', async () => {
    const log = new MemoryLog();
    const registry = await TestServer.start({ log });
    await registry.request('POST', '/subjects/s/versions', { schema: '"int"' });
    log.failNext = { error: new LogTimeoutError('late'), isWritten: true };
    expect(await registry.request('POST', '/subjects/s/versions', { schema: '"long"' })).toMatchObject({
      status: 500,
      json: { error_code: 50002, message: 'Register operation timed out' },
    });
    expect((await registry.request('POST', '/subjects/s/versions', { schema: '"long"' })).json).toMatchObject({ id: 2, version: 2 });
    await registry.stop();
  });

  test('a failed write gets 50001, one that is too large 42209, and later writes succeed', async () => {
    const log = new MemoryLog();
    const registry = await TestServer.start({ log });
    await registry.request('POST', '/subjects/s/versions', { schema: '"int"' });
    log.failNext = { error: new Error('the broker is away'), isWritten: false };
    expect(await registry.request('DELETE', '/subjects/s/versions/1')).toMatchObject({
      status: 500,
      json: { error_code: 50001, message: 'Delete Schema Version operation failed while writing to the Kafka store' },
    });
    log.failNext = { error: new RecordTooLargeError('1 MB'), isWritten: false };
    expect((await registry.request('POST', '/subjects/s/versions', { schema: '"long"' })).json).toEqual({
      error_code: 42209,
      message: expect.stringMatching(/^Register operation failed because schema is too large \(1 MB\).*kafkastore.max.request.size/),
    });
    expect((await registry.request('POST', '/subjects/s/versions', { schema: '"long"' })).json).toMatchObject({ id: 2, version: 2 });
    await registry.stop();
  });

  test('without a leader, reads succeed and writes get 50004', async () => {
    const registry = await TestServer.start({
      election: { start: (listener) => listener.onFollowing(null), stop: () => Promise.resolve() },
    });
    expect((await registry.request('POST', '/subjects/s/versions', { schema: '"int"' })).json).toEqual({
      error_code: 50004,
      message: 'Leader not known.',
    });
    expect((await registry.request('PUT', '/config', { compatibility: 'FULL' })).json).toEqual({
      error_code: 50004,
      message: 'Failed to update compatibility level',
    });
    expect((await registry.request('DELETE', '/mode/s')).json).toEqual({ error_code: 50004, message: 'Failed to delete mode' });
    expect((await registry.request('GET', '/subjects')).json).toEqual([]);
    expect((await registry.request('GET', '/ready')).status).toBe(503);
    await registry.stop();
  });

  test('a write during an election waits for the leader', async () => {
    let onElected = (): void => {};
    const registry = await TestServer.start({
      service: { leaderTimeoutMs: 60_000 },
      election: {
        start: (listener) => {
          onElected = () => listener.onElected();
        },
        stop: () => Promise.resolve(),
      },
    });
    const registered = registry.request('POST', '/subjects/s/versions', { schema: '"int"' });
    // The write is being handled by the time a later request of the same kind has its response.
    await registry.request('POST', '/subjects/s', { schema: '"int"' });
    onElected();
    expect((await registered).json).toMatchObject({ id: 1 });
    await registry.stop();
  });

  test('an unreachable leader gets 50003', async () => {
    const registry = await TestServer.start({
      election: {
        start: (listener) => listener.onFollowing({ host: '127.0.0.1', port: 1, scheme: 'http', isEligible: true, isLeader: true }),
        stop: () => Promise.resolve(),
      },
    });
    expect(await registry.request('POST', '/subjects/s/versions', { schema: '"int"' })).toMatchObject({
      status: 500,
      json: { error_code: 50003, message: 'Error while forwarding register schema request to the leader' },
    });
    await registry.stop();
  });
});

test('a request that arrives while the server closes gets a 503 with an error code', async () => {
  const registry = await TestServer.start();
  await registry.server.listen({ host: '127.0.0.1', port: 0 });
  const { port } = registry.server.server.address() as AddressInfo;
  // The server stays open while it waits for the body of this request.
  const socket = connect(port, '127.0.0.1');
  socket.write(
    'POST /subjects/s HTTP/1.1\r\nhost: a\r\ncontent-type: application/json\r\ncontent-length: 2\r\nexpect: 100-continue\r\n\r\n',
  );
  await once(socket, 'data');
  const closed = registry.server.close();
  const response = await fetch(`http://127.0.0.1:${port}/subjects`);
  expect([response.status, await response.json()]).toEqual([503, { error_code: 503, message: 'HTTP 503 Service Unavailable' }]);
  socket.destroy();
  await closed;
  await registry.stop();
});

test('the HTTP status is part of the error code', () =>
  expect([new RegistryError(40901, '').httpStatus, new RegistryError(409, '').httpStatus, new RegistryError(50002, '').httpStatus]).toEqual(
    [409, 409, 500],
  ));

const page = { host: 'page.example:8081', 'user-agent': 'Mozilla/5.0' };

test.each([
  ['a browser with a foreign host name', {}, page, 403],
  ['a browser with localhost', {}, { ...page, host: 'localhost:8081' }, 200],
  ['a program with any host name', {}, { host: 'host.docker.internal:8081' }, 200],
  ['a browser with host.name', { server: { hosts: { listenerHost: '127.0.0.1', allowedHosts: ['page.example'] } } }, page, 200],
  ['a browser with an allowed origin', { server: { cors: { origin: 'null, https://page.example', methods: 'GET' } } }, page, 200],
  ['a browser if all origins are allowed', { server: { cors: { origin: '*', methods: 'GET' } } }, page, 200],
  ['a browser if a password is needed', { authenticator: { users: Users.parse('ci: secret') } }, page, 401],
])('a loopback listener checks the host of %s', async (_, options, headers, status) => {
  const registry = await TestServer.start(options);
  onTestFinished(() => registry.stop());
  const url = await registry.server.listen({ host: '127.0.0.1', port: 0 });
  const [response] = await once(httpRequest(`${url}/subjects`, { headers, agent: false }).end(), 'response');
  expect(response.resume().statusCode).toBe(status);
});

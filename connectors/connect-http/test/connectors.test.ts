import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import {
  decimalSchema,
  jsonText,
  schemaOf,
  type SinkRecord,
  type SourcePosition,
  type SourceRecord,
  structOf,
  timestampSchema,
} from '@millrace/connect';
import { enforceRules, readOptions } from '@millrace/connect/internal';
import { nodePlatform } from '@millrace/platform';
import { Simulation } from '@millrace/platform/simulated';
import { seeds } from '@millrace/tests/settings/seeds.js';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { httpSink, httpSource } from '../src/index.js';

interface Received {
  readonly line: string;
  readonly headers: IncomingMessage['headers'];
  readonly body: string;
}
type Reply = { readonly status?: number; readonly body?: string; readonly headers?: Record<string, string> };

let server: Server;
let url: string;
let received: Received[];
/** The next responses. After them, every request succeeds. */
let replies: Reply[];

beforeEach(async () => {
  received = [];
  replies = [];
  server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      received.push({ line: `${request.method} ${request.url}`, headers: request.headers, body: Buffer.concat(chunks).toString() });
      const { status = 200, body = '', headers = {} } = replies.shift() ?? {};
      response.writeHead(status, headers).end(body);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterEach(() => {
  server.closeAllConnections();
  server.close();
});

const platform = nodePlatform();
function contextOf(table: Parameters<typeof readOptions>[0], config: Record<string, string>) {
  const waits: number[] = [];
  const stop = new AbortController();
  const common = { options: readOptions(table, config), config, signal: stop.signal, platform, logger: platform.logger };
  return { ...common, stop, waits, sleep: async (ms: number) => void waits.push(ms) };
}

let offset = 0;
const record = (value: SinkRecord['value'], more: Partial<SinkRecord> = {}): SinkRecord => {
  const plain = { topic: 'orders', partition: 0, keySchema: null, key: null, valueSchema: null, timestamp: null, headers: [] };
  return { ...plain, offset: offset++, value, ...more };
};

async function open(config: Record<string, string>) {
  const skipped: string[] = [];
  const context = contextOf(httpSink.options, { 'http.url': url, ...config });
  enforceRules(httpSink, context.config);
  const skip = async (_record: SinkRecord, error: Error) => void skipped.push(error.message);
  return { sink: await httpSink.open({ ...context, skip }), skipped, waits: context.waits };
}

test('the sink sends each record as JSON', async () => {
  const { sink } = await open({
    'http.headers.additional': 'x-shop:north',
    'http.authorization.type': 'static',
    'http.headers.authorization': 'Bearer a',
  });
  const schema = structOf({ at: timestampSchema(), id: schemaOf('int64') });
  await sink.put([record({ at: new Date(5), id: 9_007_199_254_740_993n }, { valueSchema: schema }), record('plain text'), record(null)]);
  expect(received.map(({ line, body }) => [line, body])).toEqual([
    ['POST /', '{"at":5,"id":9007199254740993}'],
    ['POST /', 'plain text'],
  ]);
  expect(received[0]!.headers).toMatchObject({ 'content-type': 'application/json', 'x-shop': 'north', authorization: 'Bearer a' });
});

test('http.timeout ends a request without a response, also after a garbage collection', async () => {
  setFlagsFromString('--expose-gc');
  server.removeAllListeners('request').on('request', () => void runInNewContext('gc()'));
  const { sink } = await open({ 'http.timeout': '1' });
  await expect(sink.put([record('lost')])).rejects.toThrow('no response within http.timeout=1 seconds');
});

test('the sink sends batches', async () => {
  const { sink } = await open({
    'batching.enabled': 'true',
    'batch.max.size': '2',
    'batch.prefix': '[',
    'batch.separator': ',',
    'batch.suffix': ']\\n',
  });
  await sink.put([record(1), record(2), record(3), record(4, { topic: 'other' })]);
  expect(received.map(({ body }) => body)).toEqual(['[1,2]\n', '[3]\n', '[4]\n']);
});

test('the sink puts and deletes by key', async () => {
  const { sink } = await open({ 'http.url': `${url}/\${topic}/\${key}`, 'http.method': 'PUT', 'behavior.on.null.values': 'delete' });
  await sink.put([record({ n: 1 }, { key: 'a/b' }), record(null, { key: 7 })]);
  expect(received.map(({ line }) => line)).toEqual(['PUT /orders/a%2Fb', 'DELETE /orders/7']);
});

test('the sink refuses keys that would name another resource', async () => {
  const { sink, skipped } = await open({ 'http.url': `${url}/shop/items/\${key}`, 'behavior.on.null.values': 'delete' });
  await sink.put(['', '.', '..', '\ud800', '...'].map((key) => record(null, { key })));
  expect([received.map(({ line }) => line), skipped.length]).toEqual([['DELETE /shop/items/...'], 4]);
});

test('the sink blames no record for a redirect or a wrong header, and does not show the header', async () => {
  const { sink, skipped } = await open({});
  replies.push({ status: 301, headers: { location: '/moved' } });
  await expect(async () => sink.put([record(1)])).rejects.toThrow('Redirects are not followed');
  expect(skipped).toEqual([]);
  const wrong = open({ 'http.authorization.type': 'static', 'http.headers.authorization': 'Bearer a\nb' });
  await expect(wrong).rejects.toThrow(/^The header authorization has a character that HTTP does not allow$/);
});

test('records that were sent before a failure are not sent again', async () => {
  const { sink, waits } = await open({});
  const records = [record(1), record(2)];
  replies.push({}, { status: 429, headers: { 'retry-after': '7' } });
  await expect(async () => sink.put(records)).rejects.toMatchObject({ name: 'RetriableError' });
  await sink.put([...records, record(3)]);
  expect(received.map(({ body }) => body)).toEqual(['1', '2', '2', '3']);
  expect(waits).toEqual([7_000]);
});

test('the sink skips what the target refuses, and fails if it refuses the login', async () => {
  const { sink, skipped } = await open({ 'behavior.on.null.values': 'fail' });
  replies.push({ status: 422, body: 'no such product' });
  await sink.put([record(1), record(2), record(null)]);
  expect(skipped).toEqual([
    `POST ${url} returned 422: no such product`,
    'The record has no value. Set behavior.on.null.values to delete or ignore',
  ]);
  replies.push({ status: 401 });
  await expect(async () => sink.put([record(3)])).rejects.toThrow('returned 401');
  expect(skipped).toHaveLength(2);
});

test('a token is used until the target refuses it', async () => {
  const config = { 'oauth2.access.token.url': `${url}/token`, 'oauth2.client.id': 'me', 'oauth2.client.secret': 'secret' };
  const { sink } = await open({ 'http.authorization.type': 'oauth2', ...config });
  const token = (name: string) => ({ body: JSON.stringify({ access_token: name, expires_in: 3_600 }) });
  replies.push(token('first'), {}, {}, { status: 401 }, token('second'));
  await sink.put([record(1), record(2), record(3)]);
  expect(received.map(({ line, headers }) => `${line} ${headers.authorization}`)).toEqual([
    `POST /token Basic ${Buffer.from('me:secret').toString('base64')}`,
    'POST / Bearer first',
    'POST / Bearer first',
    'POST / Bearer first',
    'POST /token Basic bWU6c2VjcmV0',
    'POST / Bearer second',
  ]);
});

test('the request for a token has the audience', async () => {
  const config = { 'oauth2.access.token.url': `${url}/token`, 'oauth2.client.id': 'me', 'oauth2.client.secret': 'secret' };
  const { sink } = await open({ 'http.authorization.type': 'oauth2', 'oauth2.client.audience': 'urn:a&b', ...config });
  replies.push({ body: '{"access_token": "a"}' });
  await sink.put([record(1)]);
  expect(received[0].body).toBe('grant_type=client_credentials&audience=urn%3Aa%26b');
});

test.each([
  [{ 'retry-after': '1' }, 'RetriableError', [1_000]],
  [{ 'x-ratelimit-remaining': '0' }, 'RetriableError', [60_000]],
  [{ 'x-ratelimit-remaining': '9' }, 'Error', []],
])('status 403 with %j gives %s', async (headers, name, expected) => {
  const { sink, waits } = await open({});
  replies.push({ status: 403, headers });
  await expect(sink.put([record(1)])).rejects.toMatchObject({ name });
  expect(waits).toEqual(expected);
});

test('the task ends if the server of tokens refuses its secret, and skips no record', async () => {
  const config = { 'oauth2.access.token.url': `${url}/token`, 'oauth2.client.id': 'me', 'oauth2.client.secret': 'wrong' };
  const { sink, skipped } = await open({ 'http.authorization.type': 'oauth2', ...config });
  replies.push({ status: 400, body: 'invalid_client' }, { body: '<html>' });
  await expect(async () => sink.put([record(1)])).rejects.toThrow('/token returned 400: invalid_client');
  await expect(async () => sink.put([record(1)])).rejects.toThrow('/token returned no access_token');
  expect(skipped).toEqual([]);
});

test('the README names options that exist', () => {
  const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
  const configs = Array.from(readme.matchAll(/-d '(\{[^']+\})'/g), ([, json]) => JSON.parse(json!) as Record<string, string>);
  expect(configs).toHaveLength(2);
  for (const { 'connector.class': name, topics: _topics, ...config } of configs) {
    const { options } = [httpSink, httpSource].find((connector) => connector.name.endsWith(`.${name}Connector`))!;
    expect(Object.keys(config).filter((option) => !(option in options))).toEqual([]);
    expect(readOptions(options, config)['http.url']).toMatch(/^https:/);
  }
});

test.each([
  [{ 'http.ssl.trust.all.certs': 'true' }, 'http.ssl.trust.all.certs is not supported'],
  [{ 'http.headers.authorization': 'a' }, 'would not send them'],
  [{ 'http.url': 'shop' }, 'http.url'],
  [{ 'http.url': 'https://me:secret@shop' }, 'expected a URL without credentials'],
  [{ 'oauth2.access.token.url': 'shop/token' }, 'oauth2.access.token.url'],
  [{ 'http.authorization.type': 'static' }, 'http.headers.authorization is not set'],
  [{ 'http.headers.additional': 'x-key:a,b' }, 'http.headers.additional: item 2 is not name:value. A value cannot contain a comma'],
  [{ 'http.url': 'http://shop/${key}', 'batching.enabled': 'true' }, 'batching.enabled must be false'],
])('wrong options are named: %j', async (config, message) => {
  await expect(open(config)).rejects.toThrow(message);
});

/** Reads the batches that come from these responses. */
async function read(
  config: Record<string, string>,
  responses: readonly Reply[],
  stored: SourcePosition | null = null,
): Promise<SourceRecord[][]> {
  replies.push(...responses);
  const context = contextOf(httpSource.options, { 'http.url': url, topic: 'items', ...config });
  const sleep = async (ms: number): Promise<void> => {
    context.waits.push(ms);
    if (replies.length === 0) context.stop.abort();
  };
  const batches: SourceRecord[][] = [];
  for await (const batch of httpSource.read({ ...context, sleep, offsetOf: () => stored, onWritten: () => {} })) batches.push([...batch]);
  return batches;
}

test('the source goes on after the last record, and waits for a target that is away', async () => {
  const config = {
    'http.url': `${url}/?after=\${offset}`,
    'records.pointer': '/data/items',
    'offset.pointer': '/id',
    'offset.initial': '0',
    'key.pointer': '/id',
  };
  const page = (...ids: number[]): Reply => ({ body: JSON.stringify({ data: { items: ids.map((id) => ({ id })) } }) });
  const batches = await read(config, [page(2, 1), { status: 503 }, page(), page(10, 2)]);
  expect(batches.map((batch) => batch.map(({ key, value, sourceOffset }) => [key, value, sourceOffset]))).toMatchObject([
    [
      [1, { id: 1 }, { offset: 1 }],
      [2, { id: 2 }, { offset: 2 }],
    ],
    [[10, { id: 10 }, { offset: 10 }]],
  ]);
  // The query can have a secret.
  expect(batches[0]![0]!.sourcePartition).toEqual({ url: `${url}/` });
  expect(received.map(({ line }) => line)).toEqual(['GET /?after=0', 'GET /?after=2', 'GET /?after=2', 'GET /?after=2']);
});

const pageOf = (...ids: number[]): Reply => ({ body: JSON.stringify(ids.map((id) => ({ id }))) });

test('warns of each page in descending order that does not reach the last offset, however short it is', async () => {
  using warn = vi.spyOn(platform.logger, 'warn');
  await read({ 'offset.pointer': '/id' }, [pageOf(1, 2, 3), pageOf(5, 4, 3), pageOf(9, 8), pageOf(14, 13, 12)]);
  expect(warn.mock.calls).toEqual([
    [expect.stringContaining('ascending order'), { after: 5, before: 8 }],
    [expect.stringContaining('ascending order'), { after: 9, before: 12 }],
  ]);
});

const linked = (reply: Reply, link: string): Reply => ({ ...reply, headers: { link } });
const idsOf = (batches) => batches.flat().map(({ value }) => value.id);

test('the source reads all pages of an API that returns the newest records first', async () => {
  using warn = vi.spyOn(platform.logger, 'warn');
  const first = linked(pageOf(6, 5), `<${url}/?page=9,0>; rel="last", <${url}/?page=2>; title="a, b"; rel="next"`);
  const replies = [first, { status: 503 }, linked(pageOf(4, 3), '</?page=3>; rel=next'), linked(pageOf(2, 1), '</?page=4>; rel=next')];
  expect(idsOf(await read({ 'offset.pointer': '/id' }, replies, { offset: 2 }))).toEqual([3, 4, 5, 6]);
  expect(received.map(({ line }) => line)).toEqual(['GET /', 'GET /?page=2', 'GET /?page=2', 'GET /?page=3']);
  expect(warn.mock.calls).toEqual([['cannot read from a URL, trying again', expect.anything()]]);
});

test('the source follows no link of an ascending page, or without offsets', async () => {
  await read({ 'offset.pointer': '/id' }, [linked(pageOf(1, 2), '</?page=2>; rel=next')]);
  await read({}, [linked(pageOf(2, 1), '</?page=2>; rel=next')]);
  expect(received.map(({ line }) => line)).toEqual(['GET /', 'GET /']);
});

test.each([
  ['is on another server', {}, () => `${url.replace('http:', 'https:')}/?page=2`],
  ['http.max.response.bytes', { 'http.max.response.bytes': '19' }, () => '/?page=2'],
])('warns of a next page that it does not read: %s', async (reason, config, next) => {
  using warn = vi.spyOn(platform.logger, 'warn');
  expect(idsOf(await read({ 'offset.pointer': '/id', ...config }, [linked(pageOf(4, 3), `<${next()}>; rel=next`)]))).toEqual([3, 4]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining(reason), { after: null, before: 3 }]]);
});

test.each(seeds({ short: 10, full: 500 }))('writes each record once while new ones shift the pages, seed %i', async (seed) => {
  const { random } = new Simulation(seed).node('api').platform;
  const pageSize = 1 + random.below(4);
  const all = [];
  const add = () => {
    for (let count = random.below(7); count > 0 && all.length < 20; count--)
      all.unshift({ id: all.length, at: (all[0]?.at ?? 0) + random.below(2) });
  };
  let isComplete = false;
  server.removeAllListeners('request').on('request', (request, response) => {
    const start = Number(request.url.slice('/?start='.length));
    if (start === 0 || random.below(4) === 0) add();
    if (start === 0) isComplete = all.length === 20;
    const end = start + pageSize;
    response.writeHead(200, end < all.length ? { link: `</?start=${end}>; rel="next"` } : {}).end(JSON.stringify(all.slice(start, end)));
  });
  const context = contextOf(httpSource.options, { 'http.url': url, topic: 'items', 'offset.pointer': '/at', 'key.pointer': '/id' });
  const sleep = async () => void (isComplete && context.stop.abort());
  const batches = [];
  for await (const batch of httpSource.read({ ...context, sleep, offsetOf: () => null })) batches.push(batch);
  expect(idsOf(batches).toSorted((left, right) => left - right)).toEqual([...all.keys()]);
});

test('an offset is stored only with the last record that has it', async () => {
  const [batch] = await read({ 'offset.pointer': '/at' }, [{ body: '[{"at":"b"},{"at":"a"},{"at":"b"}]' }], { offset: '' });
  expect(batch!.map(({ sourceOffset }) => sourceOffset)).toMatchObject([{ offset: 'a' }, { offset: 'a' }, { offset: 'b' }]);
});

test('writes a later record with the last offset once, also after a restart', async () => {
  const page = (...items: object[]): Reply => ({ body: JSON.stringify(items) });
  const [a, b, c] = ['a', 'b', 'c'].map((name) => ({ at: 5, name }));
  const config = { 'offset.pointer': '/at' };
  const first = (await read(config, [page(a!), page(b!, a!), page(a!, b!)])).flat();
  const second = (await read(config, [page(a!, b!, c!, c!), page(c!)], first.at(-1)!.sourceOffset)).flat();
  expect([...first, ...second].map(({ value }) => value)).toEqual([a, b, c, c]);
  // An offset that has no hashes covers the records of the first response.
  expect((await read(config, [page(a!), page(a!, b!)], { offset: 5 })).flat().map(({ value }) => value)).toEqual([b]);
  const changing = [1, 2].map((views) => page({ ...a, views }));
  expect((await read({ ...config, 'key.pointer': '/name' }, changing)).flat()).toHaveLength(1);
});

test('the source uses the offset of another query only if it may keep it', async () => {
  const configOf = (state: string, more = {}) => ({ 'http.url': `${url}/?state=${state}`, 'offset.pointer': '/id', ...more });
  const offsetOf = (batches) => batches.flat().at(-1).sourceOffset;
  const stored = offsetOf(await read(configOf('open'), [pageOf(2)]));
  expect(JSON.stringify(stored)).not.toContain('open');
  await expect(read(configOf('all'), [], stored)).rejects.toThrow('query.change.keeps.offset=true');
  expect(idsOf(await read(configOf('open'), [pageOf(2, 3)], stored))).toEqual([3]);
  for (const [more, offset] of [
    [{ 'query.change.keeps.offset': 'true' }, stored],
    [{}, { offset: 2 }],
  ]) {
    const kept = await read(configOf('all', more), [pageOf(1, 2, 3)], offset);
    expect(idsOf(kept)).toEqual([3]);
    expect(idsOf(await read(configOf('all'), [pageOf(3, 4)], offsetOf(kept)))).toEqual([4]);
    await expect(read(configOf('open'), [], offsetOf(kept))).rejects.toThrow('delete its offsets');
  }
});

test.each([
  ['offset.pointer', '/seq'],
  ['records.pointer', '/closed'],
])('the source uses the offset of another %s only if it may keep it', async (option, pointer) => {
  const page = (...ids: number[]): Reply => {
    const items = ids.map((id) => ({ id, seq: id }));
    return { body: JSON.stringify({ open: items, closed: items }) };
  };
  const earlier = { 'offset.pointer': '/id', 'records.pointer': '/open' };
  const later = { ...earlier, [option]: pointer };
  const stored = (await read(earlier, [page(2)])).flat().at(-1)!.sourceOffset;
  await expect(read(later, [page(1, 2, 3)], stored)).rejects.toThrow(`${option} has changed`);
  expect(idsOf(await read(later, [page(1, 2, 3)]))).toEqual([1, 2, 3]);
  expect(idsOf(await read(later, [page(1, 2, 3)], { offset: 2 }))).toEqual([3]);
  const kept = await read({ ...later, 'query.change.keeps.offset': 'true' }, [page(1, 3)], stored);
  expect(idsOf(kept)).toEqual([3]);
  expect(idsOf(await read(later, [page(3, 4)], kept.flat().at(-1)!.sourceOffset))).toEqual([4]);
});

test('without offsets, the source writes each response', async () => {
  const batches = await read({}, [{ body: '{"load":0.5}' }, { body: '{"load":0.5}' }]);
  expect(batches.flat().map(({ value, sourcePartition }) => [value, sourcePartition])).toEqual([
    [{ load: 0.5 }, null],
    [{ load: 0.5 }, null],
  ]);
});

test('errors do not have the query of the URL', async () => {
  await expect(read({ 'http.url': `${url}/items?key=secret` }, [{ status: 404 }])).rejects.toThrow(`GET ${url}/items returned 404`);
});

test.each([
  [{}, { body: '<html>' }, 'The response is not JSON: <html>'],
  [{ 'records.pointer': '/items' }, { body: '{"data":{"items":[1]}}' }, 'nothing there, but a list at "/data/items"'],
  [{ 'http.max.response.bytes': '2' }, { body: '123' }, 'larger than http.max.response.bytes'],
  [{}, { body: Buffer.from('"ä"', 'latin1') }, 'not text in the charset utf-8'],
  [{}, { status: 404, body: 'gone' }, 'returned 404: gone'],
  [{ 'offset.pointer': '/id' }, { body: '{"name":"a"}' }, 'offset.pointer=/id: expected a number or text in {"name":"a"}'],
])('the source fails with the reason: %j %j', async (config, response, message) => {
  await expect(read(config, [response])).rejects.toThrow(message);
});

test.each([
  ['"2026-01-01T10:00:00Z"', '"2026-01-01T10:00:00.000000001Z"'],
  ['"2026-10-25T02:30:00+02:00"', '"2026-10-25 02:10:00+01"'],
  ['"Thu, 01 Jan 2026 10:00:00 GMT"', '"Fri, 02 Jan 2026 10:00:00 GMT"'],
  ['1700000000.123456788', '1700000000.123456789'],
  ['99999999999999999999e1', '10000000000000000001e2'],
  ['"9.5"', '"10.25"'],
  ['"-2"', '"-1"'],
  ['"12e4"', '"1300"'],
])('the offset %s comes before %s', async (...offsets) => {
  const [first, second] = offsets.map((at) => `{"at":${at}}`);
  const batches = await read({ 'offset.pointer': '/at', 'records.format': 'string' }, [{ body: first }, { body: `[${second},${first}]` }]);
  expect(batches.flat().map(({ value }) => value)).toEqual([first, second]);
});

test('the source keeps the digits that a double would change, and gives other fractions as numbers', async () => {
  const [batch] = await read({}, [{ body: '[{"a":0.30000000000000004,"b":1e300,"c":1.50},{"b":[1.00000000000000000001]}]' }]);
  expect(batch![0]!.value).toEqual({ a: 0.30000000000000004, b: 1e300, c: 1.5 });
  expect(jsonText(batch![1]!.value)).toBe('{"b":[1.00000000000000000001]}');
});

test('the source finds no member inside a long number', async () => {
  const [batch] = await read({ 'key.pointer': '/a/text' }, [{ body: '{"a":1.00000000000000000001}' }]);
  expect(batch![0]!.key).toBeNull();
});

test('the source goes on after responses without records, and obeys the charset', async () => {
  const latin = { body: Buffer.from('{"items":["ä"]}', 'latin1'), headers: { 'content-type': 'application/json; charset=ISO-8859-1' } };
  const batches = await read({ 'records.pointer': '/items' }, [
    { status: 204 },
    { status: 304 },
    {},
    { body: '{}' },
    latin,
    { body: '{"links":[1]}' },
  ]);
  expect(batches.flat().map(({ value }) => value)).toEqual(['ä']);
});

test('the sink accepts 404 for a DELETE, and blames no record for a wrong URL or method', async () => {
  const { sink, skipped } = await open({ 'behavior.on.null.values': 'delete' });
  for (const status of [404, 405]) {
    replies.push({ status: 404 }, { status });
    await expect(sink.put([record(null), record(1)])).rejects.toThrow(`POST ${url} returned ${status}: Check http.url`);
  }
  expect(skipped).toEqual([]);
});

test('the sink skips only the bad record of a batch, and keeps all digits', async () => {
  const { sink, skipped } = await open({ 'batching.enabled': 'true' });
  replies.push({ status: 422 }, { status: 422 });
  await sink.put([record('bad'), record('1234.567890123456789012', { valueSchema: decimalSchema(18) }), record([NaN])]);
  expect([received.at(-1).body, skipped.length]).toEqual(['1234.567890123456789012\n["NaN"]\n', 1]);
});

test.each([
  [{}, ['The record has no value. Set behavior.on.null.values to delete or ignore']],
  [{ 'behavior.on.null.values': 'ignore' }, []],
])('with ${key} in the URL and %j, a tombstone gives the errors %j', async (more, expected) => {
  const { sink, skipped } = await open({ 'http.url': `${url}/\${key}`, ...more });
  await sink.put([record(null, { key: 7 })]);
  expect(skipped).toEqual(expected);
});

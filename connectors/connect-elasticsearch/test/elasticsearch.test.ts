/** What the server of elasticsearch.long.test.ts cannot show: TLS, logins, and failures of chosen actions. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer as createPlainServer } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Config } from '@millrace/connect';
import { elasticsearchSink } from '../src/index.js';
import { describe, expect, onTestFinished, test } from 'vitest';
import { titled } from '@millrace/tests/compatibility/foreign-programs.js';
import { Certificates, hasOpenssl } from '@millrace/tests/end-to-end/certificates.js';
import { openSink, recordsOf } from '@millrace/tests/connect/opened-sink.js';

const records = recordsOf('t', [{ n: 0 }, { n: 1 }, { n: 2 }], () => ({ key: 'a' }));

/** @param script the statuses of the actions of each bulk request. An empty list is half a response. Later requests get no response. */
async function open(script: number[][], config: Config = {}) {
  const certificates = new Certificates();
  const own = certificates.make('node', { names: ['IP:127.0.0.1'] });
  const pem = readFileSync(own.pem);
  const sent: string[] = [];
  const server = createServer({ key: pem, cert: pem, ca: readFileSync(own.certificate), requestCert: true }, (request, response) => {
    let body = '';
    request.setEncoding('utf8').on('data', (chunk: string) => (body += chunk));
    request.on('end', () => {
      if (![`Basic ${btoa('ada:secret')}`, `ApiKey ${btoa('id:key')}`].includes(request.headers.authorization))
        return response.writeHead(401).end();
      if (request.method === 'HEAD') return response.end();
      sent.push(body.match(/(?<="n":)\d/g)!.join(''));
      const items = script.shift()?.map((status) => ({ update: { status, ...(status >= 400 && { error: { type: 'refused' } }) } }));
      response.setHeader('content-type', 'application/json');
      return items?.length === 0 ? response.write('{') : items && response.end(JSON.stringify({ items }));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.close();
    certificates.remove();
  });
  const sink = await openSink(elasticsearchSink, {
    'connection.url': `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    'connection.username': 'ada',
    'connection.password': 'secret',
    'elastic.https.ssl.truststore.type': 'PEM',
    'elastic.https.ssl.truststore.location': own.certificate,
    'elastic.https.ssl.keystore.type': 'PEM',
    'elastic.https.ssl.keystore.location': own.pem,
    'write.method': 'upsert',
    ...config,
  });
  return { ...sink, sent };
}

describe.skipIf(!hasOpenssl)(titled('a server with TLS', hasOpenssl ? null : 'missing: openssl'), () => {
  test.each([409, 429, 503])('gets the updates again in order from the one with status %i', async (status) => {
    const { task, sent } = await open([
      [200, status, 200],
      [200, 200],
    ]);
    await expect(task.put(records)).rejects.toMatchObject({ name: 'RetriableError' });
    await task.put(records);
    expect(sent).toEqual(['012', '12']);
  });

  test.each<Config>([{ 'batch.size': '2' }, { 'bulk.size.bytes': '100' }])('gets several requests with %j', async (config) => {
    const { task, sent } = await open([[200, 200], [200]], config);
    await task.put(records);
    expect(sent).toEqual(['01', '2']);
  });

  test.each<[Config, string]>([
    [{ 'connection.password': 'wrong' }, 'status 401. Check connection.username'],
    [{ 'elastic.https.ssl.truststore.location': '' }, 'certificate'],
    [{ 'errors.tolerance': 'all' }, 'status 403'],
  ])('fails the task with %j: %s', async (config, message) => {
    const { task } = await open([[403, 403, 403]], config);
    await expect(task.put(records)).rejects.toMatchObject({ name: 'Error', message: expect.stringContaining(message) });
  });

  test.each(['id:key', btoa('id:key')])('accepts the API key %s', async (key) => {
    const { task, sent } = await open([[200, 200, 200]], { 'connection.username': '', 'connection.api.key': key });
    await task.put(records);
    expect(sent).toEqual(['012']);
  });

  test('cannot delay the stop of the task', async () => {
    const { task, sent, stopping } = await open([], { 'read.timeout.ms': '2000000000' });
    const put = task.put(records);
    await expect.poll(() => sent).toHaveLength(1);
    stopping.abort();
    await expect(put).rejects.toMatchObject({ name: 'RetriableError' });
  });

  test('is tried again if its response stops halfway', async () => {
    const { task } = await open([[]], { 'read.timeout.ms': '150' });
    await expect(task.put(records)).rejects.toMatchObject({ name: 'RetriableError' });
  });
});

test.each<[Config, string]>([
  [{ 'connection.url': 'localhost:9200' }, 'expected http://host:port'],
  [{ 'connection.url': 'http://127.0.0.1', 'elastic.security.protocol': 'SSL' }, 'needs https'],
  [{ 'connection.api.key': 'a', 'connection.username': 'b' }, 'Set either'],
  [{ 'topic.index.map': 'a' }, 'topic.index.map has a: expected topic:name'],
  [{ 'topic.index.map': 'a:b', 'topic.to.external.resource.mapping': 'a:c' }, 'Set only one of'],
  [{ 'topic.to.external.resource.mapping': 'a:b' }, 'Set both external.resource.usage'],
  [{ 'topic.to.external.resource.mapping': 'a:b', 'external.resource.usage': 'index', topics: 'a, c' }, 'lacks c'],
  [{ 'data.stream.type': 'logs' }, 'Set both data.stream.type and data.stream.dataset'],
  [{ 'data.stream.type': 'logs', 'data.stream.dataset': 'a', 'write.method': 'upsert' }, 'only appends'],
  [{ 'elastic.https.ssl.truststore.location': '/missing' }, 'elastic.https.ssl.truststore.location=/missing'],
])('names the wrong option of %j', async (config, message) => {
  await expect(openSink(elasticsearchSink, { 'connection.url': 'https://127.0.0.1', ...config })).rejects.toThrow(message);
});

/** The server has this outcome for each action, and keeps the field `text` out of `_source`. */
async function openWith(outcome: object, config: Config) {
  const bodies = {
    '/_bulk': { items: [{ index: outcome }] },
    '/t/_mget': { docs: [{ _source: { n: 0 } }] },
    '/t/_mapping': { t: { mappings: { _source: { excludes: ['text'] } } } },
  };
  const server = createPlainServer((request, response) => {
    request.resume();
    response.setHeader('content-type', 'application/json').end(JSON.stringify(bodies[request.url]));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const reports: string[] = [];
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const context = { reportDamage: async (subject) => void reports.push(subject) };
  return { ...(await openSink(elasticsearchSink, { 'connection.url': url, ...config }, Infinity, new Map(), context)), reports };
}

test.each([
  ['text/plain', '403 Request throttled due to too many requests /_bulk', 'RetriableError', 'Request throttled'],
  ['application/json', '{"message":"Request throttled due to too many requests"}', 'RetriableError', 'Request throttled'],
  ['text/html', `<h1>Blocked\n  by policy</h1>${'x'.repeat(9_000)}`, 'Error', /status 403: <h1>Blocked by policy<.h1>x{1,500}$/],
])('keeps the text of a 403 of type %s, and retries only throttling', async (type, body, name, message) => {
  const server = createPlainServer((request, response) => {
    request.resume();
    if (request.url === '/_bulk') response.writeHead(403, { 'content-type': type }).end(body);
    else response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { task } = await openSink(elasticsearchSink, { 'connection.url': `http://127.0.0.1:${(server.address() as AddressInfo).port}` });
  await expect(task.put(records)).rejects.toMatchObject({ name, message: expect.stringMatching(message) });
});

test.each([
  ['none', 0],
  ['all', 1],
])('reports a document in the failure store with errors.tolerance=%s', async (tolerance, deadLetters) => {
  const { task, skipped, warnings } = await openWith(
    { status: 201, result: 'created', failure_store: 'used' },
    { 'errors.tolerance': tolerance },
  );
  await task.put(records.slice(0, 1));
  expect([skipped.length, warnings]).toEqual([deadLetters, [expect.stringContaining('failure store')]]);
});

test.each(['insert', 'upsert'])('reports an unchanged value that _source lacks with write.method=%s', async (method) => {
  const { task, reports } = await openWith({ status: 200, result: 'updated' }, { 'write.method': method });
  await task.put([{ ...records[0], value: { n: 1, text: '__debezium_unavailable_value' } }]);
  expect(reports).toEqual(['large values in t']);
});

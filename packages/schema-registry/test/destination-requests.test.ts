/** What an exporter sends to another registry, and what it makes of the responses. */
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { nodeTimers } from '@millrace/platform';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Destination, openDestination } from '../src/exporters/destination.js';

let responses: [status: number, body: unknown][] = [];
let requests: string[] = [];
let authorization: string | undefined;
const server = http.createServer((request, response) => {
  const [status, body] = responses.shift() ?? [200, {}];
  requests.push(`${request.method} ${request.url}`);
  authorization = request.headers.authorization;
  response.writeHead(status).end(JSON.stringify(body));
});

beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
afterAll(() => new Promise((resolve) => server.close(resolve).closeAllConnections()));

/** It has two URLs. */
function destination(planned: typeof responses, config: Record<string, string> = {}): Destination {
  responses = [...planned];
  requests = [];
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const opened = openDestination({ 'schema.registry.url': `${origin}/a,${origin}/b`, ...config }, nodeTimers());
  onTestFinished(() => opened.close());
  return opened;
}

const copy = { subject: 's', version: 1, id: 1, deleted: false };

test.each([
  [40401, true, true],
  [40402, true, true],
  [40406, false, true],
  [40406, true, false],
  [42206, false, false],
])('a deletion that gets the error %i, permanent: %s, counts as done: %s', async (code, permanent, isDone) => {
  const deleted = destination([[404, { error_code: code }]]).delete(copy, permanent);
  expect(
    await deleted.then(
      () => true,
      () => false,
    ),
  ).toBe(isDone);
  expect(requests).toEqual([`DELETE /a/subjects/s/versions/1${permanent ? '?permanent=true' : ''}`]);
});

test.each([503, 408, 429])('tries the next URL after the status %i', async (status) => {
  await destination([[status, {}]]).delete(copy, false);
  expect(requests).toEqual(['DELETE /a/subjects/s/versions/1', 'DELETE /b/subjects/s/versions/1']);
});

test.each([
  ['IMPORT', []],
  ['READWRITE', ['PUT /a/mode/s']],
])('a scope in the mode %s gets the changes %j', async (mode, changes) => {
  await destination([[200, { mode }]]).importInto('s');
  expect(requests.slice(1)).toEqual(changes);
});

test('lists only the copies of one context, and refuses a response that is no list', async () => {
  const page = [copy, { ...copy, subject: ':.other:s' }];
  expect([
    ...(
      await destination([
        [200, page],
        [200, []],
      ]).list('.')
    ).values(),
  ]).toEqual([copy]);
  await expect(destination([[200, {}]]).list('.')).rejects.toThrow('the list of schemas is not a JSON array');
});

test.each([
  ['/mode/s', [], 'mode is not an object', (opened: Destination) => opened.importInto('s')],
  ['/schemas', [7], 'schema is not an object', (opened: Destination) => opened.list('.')],
])('blames the destination for a response to %s that no registry gives', async (path, body, reason, call) => {
  await expect(call(destination([[200, body]]))).rejects.toMatchObject({
    name: 'DestinationError',
    message: `schema.registry.url does not respond to GET ${path} as a schema registry does: ${reason}`,
    isPassing: false,
  });
});

test.each([
  [{}, undefined],
  [{ 'basic.auth.credentials.source': 'USER_INFO', 'basic.auth.user.info': 'a:b' }, 'Basic YTpi'],
  [{ 'bearer.auth.credentials.source': 'STATIC_TOKEN', 'bearer.auth.token': 't' }, 'Bearer t'],
])('with %j the header authorization is %s', async (config, expected) => {
  await destination([], config).delete(copy, false);
  expect(authorization).toBe(expected);
});

test.each([
  [{ 'bearer.auth.credentials.source': 'OAUTHBEARER' }, 'OAUTHBEARER is not supported; use STATIC_TOKEN'],
  [{ 'bearer.auth.credentials.source': 'STATIC_TOKEN' }, 'STATIC_TOKEN needs bearer.auth.token'],
  [{ 'schema.registry.ssl.unknown': 'x' }, 'schema.registry.ssl.unknown is not supported'],
])('refuses the config %j', (config, message) => {
  expect(() => destination([], config)).toThrow(message);
});

import { nodePlatform } from '@millrace/platform';
import { describe, expect, test, vi } from 'vitest';
import { InstanceKeys } from '../src/auth/instance-keys.js';
import { parseGrant } from '../src/auth/permissions.js';
import { listItems, parseRoles } from '../src/auth/role-lists.js';
import { Users } from '../src/auth/users.js';
import { authenticationOf } from '../src/settings/authentication.js';
import { listenersOf } from '../src/settings/listeners.js';
import { interInstance } from '../src/settings/inter-instance.js';
import { loadSettings, parseListener } from '../src/settings/load-settings.js';
import { clientAuthentication } from '../src/settings/tls-files.js';
import { ensureCompactionLag } from '../src/store/compaction-lag.js';
import { RegistryStory, refusal } from './registry-story.js';
import { TestServer } from './test-server.js';

const load = (properties) => loadSettings({ properties: { 'kafkastore.bootstrap.servers': '127.0.0.1:1', ...properties } });

describe('a quoted role', () => {
  test('can be any text, in grants, in authentication.roles and in the users file', () => {
    const pieces = ['a', ':', ',', '"', ' ', ':write', '\\'];
    for (const role of pieces.flatMap((a) => pieces.flatMap((b) => pieces.map((c) => a + b + c)))) {
      const quoted = `"${role.replaceAll('"', '""')}"`;
      const { roleLists } = load({ 'millrace.authorization.grants': `x:read, ${quoted}:write::.c:p* ,${quoted}:admin` });
      expect(listItems(roleLists.grants).map(parseGrant)).toEqual([
        { role: 'x', operation: 'read', prefix: '' },
        { role, operation: 'write', prefix: ':.c:p' },
        { role, operation: 'admin', prefix: '' },
      ]);
      expect(parseRoles(`x, ${quoted} , y`)).toEqual(['x', role, 'y']);
      expect([...Users.parse(`ada: se"cret, ${quoted.replaceAll('\\', '\\\\')}, y`).rolesOf('ada')]).toEqual([role, 'y']);
    }
  });

  test('does not give other quotes a meaning', () => expect(parseRoles('a"b, "c, d')).toEqual(['a"b', '"c', 'd']));
});

test.each([
  [{}, 'NONE'],
  [{ 'ssl.client.auth': 'true' }, 'REQUIRED'],
  [{ 'ssl.client.auth': 'true', 'ssl.client.authentication': 'REQUESTED' }, 'REQUESTED'],
])('with %j, client certificates are %s', (properties, expected) => {
  expect(clientAuthentication(load(properties).settings)).toBe(expected);
});

const tokens = {
  'oauthbearer.jwks.endpoint.url': 'http://127.0.0.1:1',
  'oauthbearer.expected.issuer': 'i',
  'oauthbearer.expected.audience': 'a',
};
const IDENTITY = 'millrace.authentication.certificate.identity';

test.each([
  [{ ...tokens, 'ssl.client.authentication': 'REQUIRED' }, 'needs no password or token'],
  [{ ...tokens, 'ssl.client.authentication': 'REQUESTED', 'authentication.method': 'BEARER' }, null],
  [{ ...tokens, 'ssl.client.authentication': 'REQUIRED', 'authentication.method': 'BEARER' }, null],
  [{ ...tokens, 'ssl.client.authentication': 'REQUIRED', [IDENTITY]: true }, null],
  [{ ...tokens, 'ssl.client.authentication': 'REQUIRED', [IDENTITY]: false }, null],
  [{ 'oauthbearer.jwks.endpoint.url': 'http://127.0.0.1:1', 'ssl.client.authentication': 'REQUIRED' }, 'Bearer tokens are not accepted'],
  [{ ...tokens, 'oauthbearer.ssl.truststore.location': '/not/there' }, 'ssl.truststore.location=/not/there'],
  [{ 'ssl.client.authentication': 'REQUIRED', 'authentication.roles': 'admins' }, 'authentication.roles has no effect'],
  [{ 'millrace.authorization.grants': 'schemas:write:write' }, 'write "schemas:write":write.'],
  [{ 'millrace.authorization.grants': '"schemas":write:write,a:read:readings' }, null],
])('%j warns: %s', async (properties, warning) => {
  const platform = nodePlatform({ log: { level: 'silent' } });
  const warn = vi.spyOn(platform.logger, 'warn');
  await authenticationOf(load(properties), [parseListener('https://a:1')], platform);
  expect(warn.mock.calls.map(([message]) => message)).toEqual(warning === null ? [] : [expect.stringContaining(warning)]);
});

test.each([
  [{ 'millrace.authorization.grants': ',' }, 'must have the form'],
  [{ 'millrace.authorization.grants': '@system:serviceaccount:shop:write' }, 'in double quotes'],
  [{ 'oauthbearer.jwks.endpoint.url': 'http://127.0.0.1:1', 'ssl.client.authentication': 'REQUIRED', [IDENTITY]: false }, 'oauthbearer'],
])('%j prevents the start', async (properties, message) => {
  await expect(authenticationOf(load(properties), [parseListener('https://a:1')], nodePlatform())).rejects.toThrow(message);
});

test('a signed caller counts only from a member of the group, and only for the same name and request', () => {
  const follower = new InstanceKeys();
  const leader = new InstanceKeys();
  const request = { method: 'PUT', originalUrl: '/config/a', raw: {}, headers: {} };
  const header = follower.callerHeader(request as never);
  const callerOf = (text: string, change = {}) =>
    leader.forwardedCaller({ ...request, ...change, headers: { 'millrace-caller': text } } as never);
  leader.trust([leader.publicKey, 'unreadable']);
  expect(callerOf(header)).toBeNull();
  leader.trust([leader.publicKey, follower.publicKey]);
  expect(callerOf(header)).toEqual({ name: undefined });
  expect(callerOf(header.replace('name=', 'name=admins'))).toBeNull();
  expect(callerOf(header, { originalUrl: '/config' })).toBeNull();
  expect(callerOf(header, { method: 'DELETE' })).toBeNull();
  expect(callerOf('name=admins')).toBeNull();
});

test.each([
  ['http://a:1,https://a:2,https://a:3', { 'inter.instance.protocol': 'https' }, 'https 2', false],
  ['http://a:1,https://a:2', { 'schema.registry.inter.instance.protocol': 'https' }, 'https 2', false],
  ['http://a:1,https://a:2', { 'schema.registry.inter.instance.protocol': 'http', 'inter.instance.protocol': 'https' }, 'https 2', false],
  ['https://a:1,http://a:2', {}, 'http 2', false],
  ['https://a:1', {}, 'https 1', false],
  ['https://a:1', { 'inter.instance.protocol': 'http' }, 'https 1', true],
  ['http://a:1', { 'inter.instance.protocol': 'https' }, 'https 1', true],
  ['http://a:1', { 'schema.registry.inter.instance.protocol': 'https' }, 'http 1', true],
])('with %s and %j, other instances use %s', (listeners, properties, expected, warns) => {
  const { listener, scheme, warning } = interInstance(load(properties).settings, listeners.split(',').map(parseListener));
  expect([`${scheme} ${listener.port}`, warning !== null]).toEqual([expected, warns]);
});

test('sensitive metadata is refused also if it comes from the config of the subject', () => {
  const story = new RegistryStory({ rejectsSensitiveMetadata: true });
  const defaultMetadata = { sensitive: ['key'] };
  story.apply({ records: [{ keytype: 'CONFIG', subject: 'a', value: { defaultMetadata } }], response: null });
  expect(story.register('a', { schema: '"int"', metadata: { properties: { owner: 'me' } } })).toEqual({ id: 1, version: 1 });
  expect(refusal(() => story.register('a', { schema: '"int"', metadata: { properties: { key: 'secret' } } }))).toEqual([
    42205,
    expect.stringContaining("property 'key' would be stored in clear text"),
  ]);
});

test('warns if the registry may not set the compaction lag', async () => {
  const admin = {
    describeConfigs: async () => [{ error: null, configs: [{ name: 'min.compaction.lag.ms', value: '0', source: 'DEFAULT_CONFIG' }] }],
    alterConfigs: async () => [{ error: new Error('not authorized') }],
  };
  const warn = vi.fn();
  await ensureCompactionLag(admin as never, { topic: 't', configs: {} }, { warn } as never);
  expect(warn.mock.calls).toEqual([
    [expect.stringContaining('Set min.compaction.lag.ms=2592000000'), { topic: 't', reason: 'not authorized' }],
  ]);
});

test('warns about a users file with the method NONE, and about quotes in it', async () => {
  const platform = nodePlatform({ log: { level: 'silent' } });
  const warn = vi.spyOn(platform.logger, 'warn');
  const loaded = load({ 'millrace.authentication.users.file': 'users', 'authentication.method': 'NONE', 'authentication.roles': '**' });
  expect(loaded.errors).toEqual([]);
  await authenticationOf(loaded, [], platform);
  Users.parse('ci: "secret, admins"\nops: secret, "a,b"', (message) => platform.logger.warn(message));
  expect(warn.mock.calls).toEqual([
    [expect.stringContaining('Set authentication.method=BASIC')],
    [expect.stringContaining('line 1: user ci: quotes')],
  ]);
});

test('the role ** accepts every valid password', async () => {
  const registry = await TestServer.start({ authenticator: { users: Users.parse('ci: secret'), roles: ['**'] } });
  const statusOf = async (login) =>
    (await registry.request('GET', '/subjects', undefined, { authorization: `Basic ${btoa(login)}` })).status;
  expect([await statusOf('ci:secret'), await statusOf('ci:wrong')]).toEqual([200, 401]);
  await registry.stop();
});

test.each([
  [{}, {}, '127.0.0.1'],
  [{ 'authentication.method': 'NONE', 'ssl.client.authentication': 'REQUIRED' }, {}, '127.0.0.1'],
  [{ listeners: 'http://0.0.0.0:8081' }, {}, '0.0.0.0'],
  [{ 'host.name': 'registry' }, {}, '0.0.0.0'],
  [{ 'authentication.method': 'BASIC' }, {}, '0.0.0.0'],
  [{ 'oauthbearer.jwks.endpoint.url': 'file:///keys' }, {}, '0.0.0.0'],
  [{}, { MILLRACE_IN_IMAGE: 'true' }, '0.0.0.0'],
])('with %j and the environment %j, listens on %s', (properties, environment, host) => {
  expect(listenersOf(load(properties).settings, environment)).toEqual([{ scheme: 'http', host, port: 8081 }]);
});

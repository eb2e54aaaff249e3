/** Confluent's JavaScript client gets tokens from a provider on this machine, and uses them with the registry. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SchemaRegistryClient } from '@confluentinc/schemaregistry';
import { startBroker } from '@millrace/broker';
import { startRegistry } from '@millrace/schema-registry';
import { exportJWK, generateKeyPair, SignJWT, UnsecuredJWT } from 'jose';
import { afterAll, beforeAll, expect, test } from 'vitest';

const [keys, otherKeys] = [await generateKeyPair('ES256'), await generateKeyPair('ES256')];
const now = Math.floor(Date.now() / 1000);
const claims = (more) => ({
  iss: 'provider',
  aud: 'registry',
  sub: 'billing',
  groups: ['orders-team'],
  iat: now,
  exp: now + 3600,
  ...more,
});
const signed = (more = {}, key = keys.privateKey, alg = 'ES256') => new SignJWT(claims(more)).setProtectedHeader({ alg }).sign(key);
const responses = {
  '/keys': { keys: [await exportJWK(keys.publicKey)] },
  '/token': { access_token: await signed(), token_type: 'Bearer', expires_in: 3600 },
};
const provider = createServer(({ url }, response) =>
  response.writeHead(url in responses ? 200 : 500, { 'content-type': 'application/json' }).end(JSON.stringify(responses[url])),
);
const directory = mkdtempSync(join(tmpdir(), 'millrace-'));
const registries = [];
let broker, origin, leader;

async function start(more = {}) {
  const properties = {
    'kafkastore.timeout.ms': 60_000,
    'millrace.log.level': 'silent',
    'host.name': '127.0.0.1',
    'leader.eligibility': registries.length === 0,
    'rest.servlet.initializor.classes': 'io.confluent.common.security.jetty.initializer.AuthenticationHandler',
    'oauthbearer.jwks.endpoint.url': `${origin}/keys`,
    'oauthbearer.expected.issuer': 'provider',
    'oauthbearer.expected.audience': 'registry',
    'millrace.authorization.grants': 'orders-team:write:orders-,@ci:admin',
    ...more,
  };
  registries.push(await startRegistry({ bootstrapServers: broker.bootstrapServers, properties }));
  return registries.at(-1).url;
}

const alone = (name, more) => start({ 'kafkastore.topic': name, 'schema.registry.group.id': name, 'leader.eligibility': true, ...more });
const confluent = (url, credentials) =>
  new SchemaRegistryClient({
    baseURLs: [url],
    createAxiosDefaults: { proxy: false },
    bearerAuthCredentials: { logicalCluster: 'c', identityPoolId: 'p', ...credentials },
  });
const register = (url, token, subject) =>
  confluent(url, { credentialsSource: 'STATIC_TOKEN', token }).register(subject, { schema: '"int"' });
const get = (url, authorization) => fetch(`${url}/subjects`, { headers: authorization === undefined ? {} : { authorization } });

beforeAll(async () => {
  await once(provider.listen(0, '127.0.0.1'), 'listening');
  origin = `http://127.0.0.1:${provider.address().port}`;
  broker = await startBroker({ logLevel: 'silent' });
  leader = await start();
});
afterAll(async () => {
  for (const registry of registries) await registry.stop();
  await broker.stop();
  provider.close();
  rmSync(directory, { recursive: true });
});

test('a client with client credentials gets the grants of its groups, also through a follower', async () => {
  const client = confluent(await start(), {
    credentialsSource: 'OAUTHBEARER',
    issuerEndpointUrl: `${origin}/token`,
    clientId: 'billing',
    clientSecret: 's',
    scope: 'registry',
  });
  expect(await client.register('orders-value', { schema: '"int"' })).toBe(1);
  await expect(client.register('payments-value', { schema: '"int"' })).rejects.toMatchObject({ status: 403 });
}, 60_000);

test('principals and groups do not stand for each other', async () => {
  expect(await register(leader, await signed({ sub: 'ci', groups: undefined }), 'any')).toBe(1);
  for (const more of [{ sub: 'orders-team', groups: [] }, { groups: ['@ci', 'ci'] }, { groups: 'former orders-team' }])
    await expect(register(leader, await signed(more), 'orders-key')).rejects.toMatchObject({ status: 403 });
});

test.each([
  ['has expired', () => signed({ exp: now - 600 }), 'expired'],
  ['never expires', () => signed({ exp: undefined }), '"exp"'],
  ['is not valid yet', () => signed({ nbf: now + 3000 }), 'not valid for another'],
  ['is unsigned', async () => new UnsecuredJWT(claims({})).encode(), '"alg"'],
  ['has a symmetric signature', () => signed({}, Buffer.alloc(32), 'HS256'), '"alg"'],
  ['has another key', () => signed({}, otherKeys.privateKey), 'signature'],
  ['has another audience', () => signed({ aud: 'kafka' }), '"aud"'],
  ['has another issuer', () => signed({ iss: 'other' }), '"iss"'],
])('rejects a token that %s', async (_, token, reason) => {
  await expect(register(leader, await token(), 'orders-key')).rejects.toMatchObject({
    status: 401,
    message: expect.stringContaining(reason),
  });
});

test('requires a token without grants too, and responds 503 while the keys are unavailable', async () => {
  const url = await alone('no-keys', { 'oauthbearer.jwks.endpoint.url': `${origin}/down`, 'millrace.authorization.grants': '' });
  for (const authorization of [undefined, 'Bearer', `Basic ${btoa('a:b')}`]) {
    const { status, headers } = await get(url, authorization);
    expect([status, headers.get('www-authenticate')]).toEqual([401, 'Bearer realm="SchemaRegistry"']);
  }
  expect((await get(url, `Bearer ${await signed()}`)).status).toBe(503);
});

test('accepts passwords beside tokens, and finds the required roles in a nested claim', async () => {
  writeFileSync(join(directory, 'users'), 'ada: pw, staff');
  const url = await alone('both', {
    'authentication.method': 'BASIC',
    'millrace.authentication.users.file': join(directory, 'users'),
    'authentication.roles': 'staff',
    'oauthbearer.groups.claim.name': 'realm_access.roles',
  });
  const headers = [
    `Basic ${btoa('ada:pw')}`,
    `bearer ${await signed({ realm_access: { roles: ['staff'] } })}`,
    `Bearer ${await signed()}`,
    undefined,
  ];
  expect(await Promise.all(headers.map(async (header) => (await get(url, header)).status))).toEqual([200, 200, 403, 401]);
});

test.each(['oauthbearer.jwks.endpoint.url', 'oauthbearer.expected.audience', 'oauthbearer.expected.issuer'])(
  'fails at startup without %s',
  async (name) => {
    await expect(start({ [name]: '' })).rejects.toThrow(name);
  },
);

test('accepts only passwords if the settings for tokens are incomplete', async () => {
  writeFileSync(join(directory, 'users'), 'ada: pw, staff');
  const url = await alone('leftover', {
    'authentication.method': 'BASIC',
    'millrace.authentication.users.file': join(directory, 'users'),
    'oauthbearer.expected.audience': '',
  });
  const headers = [`Basic ${btoa('ada:pw')}`, `Bearer ${await signed()}`, undefined];
  expect(await Promise.all(headers.map(async (header) => (await get(url, header)).status))).toEqual([200, 401, 401]);
});

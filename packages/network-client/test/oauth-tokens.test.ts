import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { nodePlatform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { decodeJwt, decodeProtectedHeader, jwtVerify, UnsecuredJWT } from 'jose';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type OAuthLogin, TokenSource } from '../src/oauth-tokens.js';

const start = Date.UTC(2027, 0, 1);
const clock = { nowMs: start };
const files = memoryFiles();
const platform = {
  ...nodePlatform(),
  files,
  clock: { now: () => clock.nowMs, monotonic: () => clock.nowMs },
  timers: {
    ...nodePlatform().timers,
    schedule: (ms: number, run: () => void) => ((clock.nowMs += ms), queueMicrotask(run), { cancel: () => {} }),
  },
};
const login: OAuthLogin = { mechanism: 'OAUTHBEARER', tokenEndpointUrl: 'https://login/token', clientId: 'me', clientSecret: 'a+b' };

const requests: { authorization: string | null; body: URLSearchParams }[] = [];
let respond: () => Response;
const token = (lifetimeSeconds: number): Response => {
  const exp = clock.nowMs / 1000 + lifetimeSeconds;
  return Response.json({ access_token: new UnsecuredJWT({ exp, jti: String(requests.length) }).encode() });
};

beforeEach(() => {
  clock.nowMs = start;
  requests.length = 0;
  vi.stubGlobal('fetch', async (_url: string, init: RequestInit) => {
    requests.push({ authorization: new Headers(init.headers).get('authorization'), body: init.body as URLSearchParams });
    return respond();
  });
});
afterEach(() => {
  vi.unstubAllGlobals();
});

test('fetches a token with client ID and secret, and renews it after 80 % of its lifetime', async () => {
  respond = () => token(100);
  const source = new TokenSource({ ...login, scope: 'kafka read' }, platform);
  const [first, same] = await Promise.all([source.token(), source.token()]);
  clock.nowMs += 79_000;
  expect([same, await source.token()]).toEqual([first, first]);
  expect(requests.map(({ authorization, body }) => [authorization, body.toString()])).toEqual([
    [`Basic ${Buffer.from('me:a+b').toString('base64')}`, 'grant_type=client_credentials&scope=kafka+read'],
  ]);
  clock.nowMs += 1000;
  // The old token is still valid while the provider is down.
  respond = () => new Response('', { status: 401 });
  expect(await source.token()).toEqual(first);
  respond = () => token(100);
  expect(await source.token()).not.toEqual(first);
});

test.each([
  [100, 1],
  ['100', 1],
  [undefined, 2],
  ['soon', 2],
])('keeps an opaque token with expires_in=%j for 80 %% of that time', async (lifetime, count) => {
  respond = () => Response.json({ access_token: 'opaque', expires_in: lifetime });
  const source = new TokenSource(login, platform);
  await source.token();
  clock.nowMs += 79_000;
  await source.token();
  expect(requests).toHaveLength(count);
  clock.nowMs += 1000;
  await source.token();
  expect(requests).toHaveLength(count + 1);
});

test('repeats requests that can succeed later', async () => {
  const responses = [() => new Response('busy', { status: 503 }), () => Promise.reject(new TypeError('fetch failed')), () => token(100)];
  respond = () => responses.shift()!() as Response;
  await new TokenSource(login, platform).token();
  expect([requests.length, clock.nowMs - start]).toEqual([3, 300]);
  respond = () => new Response('busy', { status: 503 });
  const failed = new TokenSource(login, platform).token();
  await expect(failed).rejects.toMatchObject({ name: 'NetworkError', message: 'no token from https://login/token: status 503 busy' });
});

test('reports a refusal without a second request', async () => {
  respond = () => Response.json({ error: 'invalid_scope' }, { status: 400 });
  const refused = new TokenSource(login, platform).token();
  await expect(refused).rejects.toMatchObject({
    name: 'SaslError',
    message: 'no token from https://login/token: status 400 invalid_scope',
  });
  expect(requests).toHaveLength(1);
  respond = () => Response.json({});
  await expect(new TokenSource(login, platform).token()).rejects.toThrow('the response has no access_token');
});

test.each(['RS256', 'ES256'] as const)('signs assertions with %s', async (algorithm) => {
  const options = {
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' },
  } as const;
  const pair =
    algorithm === 'RS256'
      ? generateKeyPairSync('rsa', { modulusLength: 2048, ...options })
      : generateKeyPairSync('ec', { namedCurve: 'P-256', ...options });
  files.replace('/key.pem', Buffer.from(pair.privateKey));
  files.replace('/template.json', Buffer.from('{"header":{"kid":"7"},"payload":{"sub":"me"}}'));
  const assertion = {
    privateKeyFile: '/key.pem',
    privateKeyPassphrase: 'x',
    algorithm,
    templateFile: '/template.json',
    claims: { iss: 'app', aud: 'login' },
  };
  respond = () => token(100);
  await new TokenSource({ ...login, assertion }, platform).token();
  await new TokenSource({ ...login, assertion: { ...assertion, jtiInclude: true }, grantType: 'jwt-bearer' }, platform).token();
  const [byClient, byBearer] = requests.map(({ body }) => Object.fromEntries(body));
  const [first, second] = [String(byClient!['client_assertion']), String(byBearer!['assertion'])];
  expect(byClient).toMatchObject({
    grant_type: 'client_credentials',
    client_id: 'me',
    client_assertion_type: 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer',
  });
  expect(byBearer).toMatchObject({ grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer' });
  expect(requests.map(({ authorization }) => authorization)).toEqual([null, null]);
  const now = start / 1000;
  const { payload, protectedHeader } = await jwtVerify(first, createPublicKey(pair.publicKey), { currentDate: new Date(start) });
  expect(protectedHeader).toEqual({ alg: algorithm, typ: 'JWT', kid: '7' });
  expect(payload).toEqual({ iss: 'app', aud: 'login', sub: 'me', iat: now, exp: now + 300, nbf: now - 60 });
  expect(decodeJwt(second).jti).toMatch(/.{10}/);
});

test.each(['client_credentials', 'jwt-bearer'] as const)('signs a new assertion for each attempt of %s', async (grantType) => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  files.replace('/key.pem', Buffer.from(privateKey.export({ type: 'pkcs8', format: 'pem' })));
  const assertion = { privateKeyFile: '/key.pem', algorithm: 'ES256', jtiInclude: true } as const;
  respond = () => (requests.length < 3 ? new Response('', { status: 504 }) : token(100));
  await new TokenSource({ ...login, assertion, grantType }, platform).token();
  const ids = requests.map(({ body }) => decodeJwt(body.get('client_assertion') ?? body.get('assertion')!).jti);
  expect(new Set(ids).size).toBe(3);
});

test('requests a token for an audience', async () => {
  respond = () => token(100);
  await new TokenSource({ ...login, audience: 'urn:kafka' }, platform).token();
  expect(requests.map(({ body }) => body.toString())).toEqual(['grant_type=client_credentials&audience=urn%3Akafka']);
});

test('reads tokens and assertions from files', async () => {
  files.replace('/token', Buffer.from('a.b.c\n'));
  expect(await new TokenSource({ ...login, tokenEndpointUrl: 'file:///token' }, platform).token()).toEqual({
    value: 'a.b.c',
    extensions: {},
  });
  respond = () => token(100);
  await new TokenSource({ ...login, assertion: { file: '/token' } }, platform).token();
  expect(requests[0]!.body.get('client_assertion')).toBe('a.b.c');
});

test('reads a token file in UTF-16, and names a binary one', async () => {
  files.replace('/token', Buffer.from('\uFEFFa.b.c\n', 'utf16le'));
  expect(await new TokenSource({ ...login, tokenEndpointUrl: 'file:///token' }, platform).token()).toMatchObject({ value: 'a.b.c' });
  files.replace('/token', Buffer.from('a.b\0c'));
  await expect(new TokenSource({ ...login, tokenEndpointUrl: 'file:///token' }, platform).token()).rejects.toThrow(
    '/token, line 1: expected text, but found a zero byte',
  );
});

test('makes unsigned tokens', async () => {
  const { value } = await new TokenSource(
    { mechanism: 'OAUTHBEARER', unsecuredClaims: { sub: 'alice' }, lifetimeSeconds: 5 },
    platform,
  ).token();
  expect([decodeProtectedHeader(value), decodeJwt(value)]).toEqual([
    { alg: 'none' },
    { sub: 'alice', iat: start / 1000, exp: start / 1000 + 5 },
  ]);
});

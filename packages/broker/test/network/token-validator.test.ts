import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { SignedTokenRules } from '@millrace/config';
import { openConnection, type SaslOptions } from '@millrace/network-client';
import { nodePlatform, type Platform } from '@millrace/platform';
import { memoryFiles } from '@millrace/platform/memory';
import { TokenRefused } from '@millrace/protocol/internal/sasl';
import fc from 'fast-check';
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT, UnsecuredJWT } from 'jose';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startBroker } from '../../src/index.js';
import { tokenValidator } from '@millrace/network-client/token-validator';
import { metadata } from '../apis.js';

const NOW = 1_800_000_000;
const keys = { first: await generateKeyPair('RS256', { extractable: true }), second: await generateKeyPair('ES256') };
const jwks = async (...names: (keyof typeof keys)[]) =>
  JSON.stringify({ keys: await Promise.all(names.map(async (kid) => ({ ...(await exportJWK(keys[kid].publicKey)), kid }))) });

const claims: JWTPayload = { sub: 'alice', iss: 'https://login', aud: 'kafka', iat: NOW, exp: NOW + 600 };
const signed = (
  changes: Readonly<Record<string, unknown>> = {},
  kid: keyof typeof keys = 'first',
  alg: string = kid === 'first' ? 'RS256' : 'ES256',
) => new SignJWT({ ...claims, ...changes }).setProtectedHeader({ alg, kid }).sign(keys[kid].privateKey);

const rules: SignedTokenRules = {
  kind: 'signed',
  jwksUrl: 'file:///keys.json',
  refreshMs: 60_000,
  retryBackoffMs: 100,
  retryBackoffMaxMs: 1000,
  audience: ['kafka', 'events'],
  issuer: 'https://login',
  clockSkewSeconds: 30,
  subClaimName: 'sub',
};

const files = memoryFiles();
const clock = { monotonicMs: 0 };
const platform: Platform = {
  ...nodePlatform({ log: { level: 'silent' } }),
  files,
  clock: { now: () => NOW * 1000, monotonic: () => clock.monotonicMs },
};
const write = async (...names: (keyof typeof keys)[]) => files.replace('/keys.json', new TextEncoder().encode(await jwks(...names)));

describe('signed tokens', () => {
  test('gives the user and the end of a valid token', async () => {
    await write('first');
    const validate = tokenValidator(platform, rules);
    expect(await validate(await signed())).toEqual({ principal: 'alice', expiresAtMs: (NOW + 600) * 1000 });
    expect(await validate(await signed({ aud: ['other', 'events'], exp: NOW - 20 }))).toMatchObject({ principal: 'alice' });
    expect(
      await tokenValidator(platform, { ...rules, audience: [], issuer: null, subClaimName: 'client' })(await signed({ client: 'bob' })),
    ).toMatchObject({ principal: 'bob' });
  });

  test('follows a changed file of keys', async () => {
    await write('first');
    const validate = tokenValidator(platform, rules);
    await expect(validate(await signed({}, 'second'))).rejects.toThrow('no applicable key found');
    await write('second');
    expect(await validate(await signed({}, 'second'))).toMatchObject({ principal: 'alice' });
    await expect(validate(await signed())).rejects.toThrow('no applicable key found');
  });

  const forged = async (): Promise<string> => {
    const [, payload = ''] = (await signed({ sub: 'admin' })).split('.');
    const [header, , signature] = (await signed()).split('.');
    return [header, payload, signature].join('.');
  };
  /** The public key as the secret of an HMAC. */
  const confused = async (): Promise<string> => {
    const secret = new TextEncoder().encode(await jwks('first'));
    return new SignJWT(claims).setProtectedHeader({ alg: 'HS256', kid: 'first' }).sign(secret);
  };
  test.each<[string, () => Promise<string> | string, string]>([
    ['an expired token', () => signed({ exp: NOW - 31 }), 'expired 31 seconds ago by the clock of this node, which shows 2027-01-15T08:00'],
    ['a token of the future', () => signed({ nbf: NOW + 31 }), 'is not valid for another 31 seconds by the clock'],
    ['a token without an end', () => signed({ exp: undefined }), 'missing required "exp" claim'],
    ['a token without a beginning', () => signed({ iat: undefined }), 'missing required "iat" claim'],
    ['a token for another service', () => signed({ aud: 'mail' }), 'unexpected "aud" claim value'],
    ['a token of another issuer', () => signed({ iss: 'https://other' }), 'unexpected "iss" claim value'],
    ['a token without a user', () => signed({ sub: ' ' }), 'the claim "sub" is missing'],
    ['a changed token', forged, 'signature verification failed'],
    ['an unsigned token', () => new UnsecuredJWT(claims).encode(), 'Unsupported "alg" value'],
    ['a token signed with the public key', confused, 'Unsupported "alg" value'],
    ['a token of an unknown key', () => signed({}, 'second'), 'no applicable key found'],
    ['another text', () => 'secret', 'Invalid Compact JWS'],
  ])('refuses %s', async (_, token, reason) => {
    await write('first');
    await expect(tokenValidator(platform, rules)(await token())).rejects.toMatchObject({
      name: 'TokenRefused',
      message: expect.stringContaining(reason) as string,
    });
  });
});

test('unsigned tokens need a name, a valid time and the required scope', async () => {
  const options = { principalClaimName: 'sub', scopeClaimName: 'scope', requiredScope: ['read', 'write'], clockSkewMs: 0 };
  const validate = tokenValidator(platform, { kind: 'unsecured', ...options });
  const token = (changes: Readonly<Record<string, unknown>>) =>
    new UnsecuredJWT({ ...claims, scope: ['write', 'read'], ...changes }).encode();
  expect(await validate(token({}))).toEqual({ principal: 'alice', expiresAtMs: (NOW + 600) * 1000 });
  await expect(validate(token({ scope: 'read' }))).rejects.toMatchObject({ requiredScope: ['read', 'write'] });
  for (const changes of [{ exp: NOW }, { exp: undefined }, { iat: NOW + 1 }, { sub: undefined }, { sub: 7 }]) {
    await expect(validate(token(changes))).rejects.toMatchObject({ name: 'TokenRefused', requiredScope: null });
  }
  await expect(validate(await signed())).rejects.toThrow('Invalid Unsecured JWT');
});

describe('with a provider', () => {
  /** What the provider got, and what it does. */
  const provider = { keys: ['first'] as (keyof typeof keys)[], requests: [] as string[], isDown: false };
  let server: Server;
  let url = '';

  beforeAll(async () => {
    server = createServer((request, response) => {
      let body = '';
      request.on('data', (part: Buffer) => (body += part.toString()));
      request.on('end', () => {
        provider.requests.push(`${request.url} ${body}`.trim());
        void respond(request.headers.authorization, request.url ?? '', body).then(([status, text]) => response.writeHead(status).end(text));
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });

  afterAll(() => {
    server.close();
  });

  const respond = async (authorization: string | undefined, path: string, body: string): Promise<[number, string]> => {
    if (provider.isDown) return [503, 'maintenance'];
    if (path === '/keys') return [200, await jwks(...provider.keys)];
    const isKnown = authorization === `Basic ${Buffer.from('alice:secret').toString('base64')}` || body.includes('assertion=');
    if (!isKnown) return [401, '{"error":"invalid_client","error_description":"unknown client"}'];
    const now = Math.floor(Date.now() / 1000);
    return [200, JSON.stringify({ access_token: await signed({ iat: now, exp: now + 600 }, provider.keys[0]) })];
  };

  test('keeps the keys for some time, fetches new ones for a new key ID, and survives that the provider is down', async () => {
    provider.requests = [];
    const validate = tokenValidator(platform, { ...rules, jwksUrl: `${url}/keys` });
    for (let count = 0; count < 3; count++) await validate(await signed());
    expect(provider.requests).toEqual(['/keys']);
    provider.keys = ['second', 'first'];
    // Invented key IDs must not cause a request each.
    await expect(validate(await signed({}, 'second'))).rejects.toThrow('no applicable key found');
    clock.monotonicMs += 1000;
    expect(await validate(await signed({}, 'second'))).toMatchObject({ principal: 'alice' });
    expect(provider.requests).toHaveLength(2);
    provider.isDown = true;
    clock.monotonicMs += 60_000;
    expect(await validate(await signed())).toMatchObject({ principal: 'alice' });
    expect(await validate(await signed())).toMatchObject({ principal: 'alice' });
    provider.isDown = false;
    provider.keys = ['first'];
  });

  test('nodes and clients log in with tokens that they fetch', async () => {
    const name = 'org.apache.kafka.common.security.oauthbearer.';
    const listener = 'listener.name.plaintext.oauthbearer.sasl.';
    const broker = await startBroker({
      logLevel: 'silent',
      properties: {
        'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        'sasl.enabled.mechanisms': 'OAUTHBEARER',
        'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
        [`${listener}jaas.config`]: `${name}OAuthBearerLoginModule required clientId="alice" clientSecret="secret";`,
        [`${listener}server.callback.handler.class`]: `${name}OAuthBearerValidatorCallbackHandler`,
        [`${listener}login.callback.handler.class`]: `${name}OAuthBearerLoginCallbackHandler`,
        'sasl.oauthbearer.token.endpoint.url': `${url}/token`,
        'sasl.oauthbearer.jwks.endpoint.url': `${url}/keys`,
        'sasl.oauthbearer.expected.audience': 'kafka',
        'sasl.oauthbearer.expected.issuer': 'https://login',
      },
    });
    const settings = { platform: nodePlatform({ log: { level: 'silent' } }), clientId: 'test', requestTimeoutMs: 60_000 };
    const limits = { connectTimeoutMs: 60_000, maxInFlightRequests: 5, maxResponseBytes: 1 << 20 };
    const logIn = (sasl: SaslOptions) => openConnection(broker, { ...settings, ...limits, sasl });
    const credentials = { mechanism: 'OAUTHBEARER', tokenEndpointUrl: `${url}/token`, clientId: 'alice', clientSecret: 'secret' } as const;
    provider.requests = [];
    for (let count = 0; count < 2; count++) {
      const connection = await logIn(credentials);
      expect((await connection.send(metadata, { topics: null })).brokers).toHaveLength(1);
      connection.close();
    }
    expect(provider.requests).toEqual(['/token grant_type=client_credentials']);
    await expect(logIn({ ...credentials, clientSecret: 'wrong' })).rejects.toThrow('status 401 invalid_client: unknown client');
    const foreign = await signed({ aud: 'mail' });
    await expect(logIn({ mechanism: 'OAUTHBEARER', oauthBearerProvider: async () => ({ value: foreign }) })).rejects.toThrow(
      'invalid_token',
    );
    await expect(logIn({ mechanism: 'OAUTHBEARER', unsecuredClaims: { sub: 'alice' } })).rejects.toThrow('invalid_token');
    await broker.stop();
  });
});

test('any header and claims of a token are accepted with a name and a time, or refused', async () => {
  const unsecured = { kind: 'unsecured', clockSkewMs: 0, principalClaimName: 'sub', scopeClaimName: 'scope', requiredScope: [] } as const;
  const validators = [tokenValidator(platform, unsecured), tokenValidator(platform, rules)];
  const members = (valid: object, names: string[]) =>
    fc.dictionary(fc.constantFrom(...names), fc.jsonValue({ maxDepth: 1 }), { maxKeys: 2 }).map((changes) => ({ ...valid, ...changes }));
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  const parts = fc.tuple(members({ alg: 'none' }, ['alg', 'kid', 'crit']), members(claims, ['sub', 'exp', 'iat', 'nbf', 'aud', 'scope']));
  const tokens = fc.oneof(
    fc.string(),
    parts.map(([header, payload]) => `${part(header)}.${part(payload)}.`),
  );
  const property = fc.asyncProperty(fc.constantFrom(...validators), tokens, (validate, token) =>
    validate(token).then(
      ({ principal, expiresAtMs }) => void expect([typeof principal, Number.isNaN(expiresAtMs)]).toEqual(['string', false]),
      (error: unknown) => void expect(error).toBeInstanceOf(TokenRefused),
    ),
  );
  await fc.assert(property, { numRuns: 400 });
});

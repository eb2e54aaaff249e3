import { describe, expect, test } from 'vitest';
import {
  adminTable,
  clientLogin,
  givenRecord,
  interNodeLogin,
  listenerSasl,
  loadBrokerConfig,
  problemText,
  readSettings,
} from '../src/index.js';

const node = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.bootstrap.servers': 'localhost:9093',
  listeners: 'CLIENTS://localhost:9092,CONTROLLER://localhost:9093',
  'listener.security.protocol.map': 'CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'CLIENTS',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-256',
  'listener.name.clients.scram-sha-256.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="node-secret";',
};
const PLAIN_USERS = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="a" user_bob="b";';
const load = (more: Readonly<Record<string, string>>) => loadBrokerConfig({ properties: { ...node, ...more } });
const errorsOf = (more: Readonly<Record<string, string>>) => load(more).errors.map(problemText);

describe('a listener with SASL', () => {
  test('has mechanisms, users and limits of its own', () => {
    const { config, errors, warnings } = load({
      'listener.name.clients.sasl.enabled.mechanisms': 'PLAIN, SCRAM-SHA-256',
      'listener.name.clients.plain.sasl.jaas.config': PLAIN_USERS,
      'listener.name.clients.plain.connections.max.reauth.ms': '5000',
      'connections.max.reauth.ms': '9000',
    });
    expect([errors, warnings]).toEqual([[], []]);
    expect(listenerSasl(config, 'CLIENTS')).toEqual({
      mechanisms: ['PLAIN', 'SCRAM-SHA-256'],
      passwords: new Map([
        ['alice', 'a'],
        ['bob', 'b'],
      ]),
      tokens: null,
      maxSessionMs: new Map([
        ['PLAIN', 5000],
        ['SCRAM-SHA-256', 9000],
      ]),
    });
    expect(listenerSasl(config, 'CONTROLLER')).toBeNull();
    const login = { mechanism: 'SCRAM-SHA-256', username: 'node', password: 'node-secret', tokenAuth: false };
    expect([interNodeLogin(config, 'CLIENTS'), interNodeLogin(config, 'CONTROLLER')]).toEqual([login, null]);
  });

  test('has one limit for the sessions of all its mechanisms', () => {
    const { config } = load({ 'listener.name.clients.connections.max.reauth.ms': '5000' });
    expect(listenerSasl(config, 'CLIENTS')?.maxSessionMs).toEqual(new Map([['SCRAM-SHA-256', 5000]]));
  });

  test.each([
    [{ 'listener.name.clients.connections.max.reauth.ms': '1h' }, 'listener.name.clients.connections.max.reauth.ms=1h: expected a whole'],
    [
      { 'listener.name.CLIENTS.ssl.client.auth': 'required' },
      'listener.name.CLIENTS.ssl.client.auth would have no effect: write it as listener.name.clients.',
    ],
    [{ 'sasl.enabled.mechanisms': 'GSSAPI' }, 'sasl.enabled.mechanisms=GSSAPI: GSSAPI is not supported yet. Expected PLAIN,'],
    [{ 'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256' }, 'listener.name.clients.plain.sasl.jaas.config: missing. Expected for example'],
    [
      { 'sasl.mechanism.inter.broker.protocol': 'PLAIN' },
      'sasl.mechanism.inter.broker.protocol=PLAIN: expected one of sasl.enabled.mechanisms',
    ],
    [
      { 'listener.name.clients.scram-sha-256.sasl.jaas.config': 'a.ScramLoginModule required username="node" password=tuna;fish' },
      'listener.name.clients.scram-sha-256.sasl.jaas.config=[hidden]: Login module control flag not specified in JAAS config',
    ],
    [
      { 'listener.name.clients.scram-sha-256.sasl.jaas.config': 'a.ScramLoginModule required;' },
      'listener.name.clients.scram-sha-256.sasl.jaas.config=[hidden]: expected username="…" and password="…"',
    ],
    [
      { 'listener.name.clients.scram-sha-256.connections.max.reauth.ms': 'soon' },
      'connections.max.reauth.ms=soon: expected a whole number ≥ 0',
    ],
  ])('stops the start with %j', (more, message) => {
    const errors = errorsOf(more).join('\n');
    expect(errors).toContain(message);
    expect(errors).not.toContain('fish');
  });
});

test('reads the login of a client', () => {
  const settings = (properties: Record<string, string>) => readSettings(adminTable, givenRecord(properties)).settings;
  const sasl = { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'SCRAM-SHA-512' };
  const jaas = 'a.ScramLoginModule required username="alice" password="secret" tokenauth="true";';
  const login = { mechanism: 'SCRAM-SHA-512', username: 'alice', password: 'secret', tokenAuth: true };
  expect(clientLogin(settings({ ...sasl, 'sasl.jaas.config': jaas }))).toEqual(login);
  expect(clientLogin(settings({ 'sasl.jaas.config': jaas }))).toBeNull();
  expect(() => clientLogin(settings(sasl))).toThrow('sasl.jaas.config: missing');
  expect(() => clientLogin(settings({ 'security.protocol': 'SASL_PLAINTEXT' }))).toThrow('sasl.mechanism: missing. Expected PLAIN');
  expect(() => clientLogin(settings({ ...sasl, 'sasl.mechanism': '' }))).toThrow('sasl.mechanism: the value is empty');
  for (const name of ['scram-sha-512', 'SCRAM_SHA_512', '"SCRAM-SHA-512"', 'SCRAM-SHA-512 # as in production'])
    expect(() => clientLogin(settings({ ...sasl, 'sasl.mechanism': name }))).toThrow(
      'sasl.mechanism: expected exactly SCRAM-SHA-512, in upper case',
    );
  expect(() => clientLogin(settings({ ...sasl, 'sasl.mechanism': 'GSSAPI' }))).toThrow('sasl.mechanism: GSSAPI is not supported yet');
});

const OAUTH = 'org.apache.kafka.common.security.oauthbearer.';
const bearer = {
  'listener.name.clients.sasl.enabled.mechanisms': 'SCRAM-SHA-256,OAUTHBEARER',
  'listener.name.clients.oauthbearer.sasl.jaas.config': `${OAUTH}OAuthBearerLoginModule required unsecuredValidatorRequiredScope="read write";`,
};
const signed = {
  ...bearer,
  'listener.name.clients.oauthbearer.sasl.server.callback.handler.class': `${OAUTH}OAuthBearerValidatorCallbackHandler`,
  'listener.name.clients.sasl.oauthbearer.jwks.endpoint.url': 'https://login.example.com/keys',
};
const audience = { 'sasl.oauthbearer.expected.audience': 'kafka, events' };
const issuer = { 'sasl.oauthbearer.expected.issuer': 'https://login.example.com' };

describe('a listener with OAUTHBEARER', () => {
  test('verifies the tokens of a provider', () => {
    const { config, errors, warnings } = load({ ...signed, ...audience, ...issuer, 'sasl.oauthbearer.clock.skew.seconds': '5' });
    expect([errors, warnings]).toEqual([[], []]);
    expect(listenerSasl(config, 'CLIENTS')!.tokens).toEqual({
      kind: 'signed',
      jwksUrl: 'https://login.example.com/keys',
      refreshMs: 3_600_000,
      retryBackoffMs: 100,
      retryBackoffMaxMs: 10_000,
      audience: ['kafka', 'events'],
      issuer: 'https://login.example.com',
      clockSkewSeconds: 5,
      subClaimName: 'sub',
    });
    const unlimited = { 'sasl.oauthbearer.allow.unverified.audience': 'true', 'sasl.oauthbearer.allow.unverified.issuer': 'true' };
    expect(listenerSasl(load({ ...signed, ...unlimited }).config, 'CLIENTS')!.tokens).toMatchObject({ audience: [], issuer: null });
  });

  test('accepts tokens without a signature if an option of the login module is for them', () => {
    const { config, errors } = load(bearer);
    expect(errors).toEqual([]);
    const claims = { principalClaimName: 'sub', scopeClaimName: 'scope', requiredScope: ['read', 'write'], clockSkewMs: 0 };
    expect(listenerSasl(config, 'CLIENTS')!.tokens).toEqual({ kind: 'unsecured', ...claims });
  });

  const withoutOptions = { ...bearer, 'listener.name.clients.oauthbearer.sasl.jaas.config': `${OAUTH}OAuthBearerLoginModule required;` };

  test('accepts tokens without a signature if the handler for them is named', () => {
    const handler = `${OAUTH}internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`;
    const { config, errors } = load({ ...withoutOptions, 'listener.name.clients.oauthbearer.sasl.server.callback.handler.class': handler });
    expect(errors).toEqual([]);
    expect(listenerSasl(config, 'CLIENTS')!.tokens).toMatchObject({ kind: 'unsecured' });
  });

  test.each([
    [withoutOptions, 'To accept unsigned tokens in a test, add the option unsecuredLoginStringClaim_sub'],
    [{ ...withoutOptions, ...audience, ...issuer }, 'expected sasl.oauthbearer.jwks.endpoint.url, to verify'],
    [
      { ...signed, ...audience },
      'expected sasl.oauthbearer.expected.issuer. To accept tokens of every issuer, set sasl.oauthbearer.allow.unv',
    ],
    [{ ...signed, ...issuer }, 'expected sasl.oauthbearer.expected.audience. To accept tokens of every audience'],
    [
      { ...signed, 'listener.name.clients.sasl.oauthbearer.jwks.endpoint.url': '' },
      'expected sasl.oauthbearer.jwks.endpoint.url, to verify',
    ],
    [
      { ...signed, 'listener.name.clients.sasl.oauthbearer.jwks.endpoint.url': 'keys.json' },
      'url=keys.json: expected a URL that begins with',
    ],
    [{ ...bearer, 'sasl.oauthbearer.jwks.endpoint.url': 'https://a:b@login' }, 'endpoint.url: expected a URL without a user'],
    [{ ...bearer, 'listener.name.clients.oauthbearer.sasl.server.callback.handler.class': 'com.example.Own' }, 'not supported yet'],
    [{ 'sasl.enabled.mechanisms': 'SCRAM-SHA-256,OAUTHBEARER' }, "oauthbearer.OAuthBearerLoginModule required;'"],
  ])('stops the start with %j', (more, message) => {
    expect(errorsOf(more).join('\n')).toContain(message);
  });
});

describe('the login of a client with OAUTHBEARER', () => {
  const login = (properties: Record<string, string>, options = '') =>
    clientLogin(
      readSettings(
        adminTable,
        givenRecord({
          'security.protocol': 'SASL_SSL',
          'sasl.mechanism': 'OAUTHBEARER',
          'sasl.jaas.config': `${OAUTH}OAuthBearerLoginModule required ${options};`,
          ...properties,
        }),
      ).settings,
    );
  const endpoint = { 'sasl.oauthbearer.token.endpoint.url': 'https://login.example.com/token' };

  test('takes client ID and secret from the settings or the login module', () => {
    const expected = {
      tokenEndpointUrl: 'https://login.example.com/token',
      grantType: 'client_credentials',
      clientId: 'a',
      clientSecret: 'b',
    };
    const settings = { 'sasl.oauthbearer.client.credentials.client.id': 'a', 'sasl.oauthbearer.client.credentials.client.secret': 'b' };
    expect(login({ ...endpoint, ...settings })).toMatchObject(expected);
    const options = 'clientId="a" clientSecret="b" scope="kafka" audience="urn:kafka" extension_tenant="x"';
    expect(login(endpoint, options)).toMatchObject({ ...expected, scope: 'kafka', audience: 'urn:kafka', extensions: { tenant: 'x' } });
  });

  test('takes an assertion instead of a secret', () => {
    const prefix = 'sasl.oauthbearer.assertion.';
    const key = { [`${prefix}private.key.file`]: 'key.pem', [`${prefix}algorithm`]: 'es256' };
    const assertion = { privateKeyFile: 'key.pem', algorithm: 'ES256', expSeconds: 300, nbfSeconds: 60, jtiInclude: false };
    expect(login({ ...endpoint, ...key, [`${prefix}claim.iss`]: 'me' })).toMatchObject({
      grantType: 'client_credentials',
      assertion: { ...assertion, claims: { iss: 'me' } },
    });
    const retriever = { 'sasl.oauthbearer.jwt.retriever.class': `${OAUTH}JwtBearerJwtRetriever` };
    expect(login({ ...endpoint, ...retriever, ...key })).toMatchObject({ grantType: 'jwt-bearer', assertion });
  });

  test('makes an unsigned token for tests', () => {
    const options = 'unsecuredLoginStringClaim_sub="alice" unsecuredLoginNumberClaim_age="5" unsecuredLoginListClaim_scope="|a|b"';
    expect(login({}, options)).toMatchObject({ unsecuredClaims: { sub: 'alice', age: 5, scope: ['a', 'b'] }, lifetimeSeconds: 3600 });
  });

  test('needs a provider or a name', () => {
    expect(() => login({})).toThrow('expected sasl.oauthbearer.token.endpoint.url, or for tests');
    expect(() => login(endpoint)).toThrow('expected sasl.oauthbearer.client.credentials.client.id and');
  });
});

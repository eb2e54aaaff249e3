import { expect, test } from 'vitest';
import { checkOptions, clientOptionTable, clientSettings, type ClientOptions } from '../src/index.js';

const check = (options: unknown): void => checkOptions('new Client()', options, clientOptionTable);

test.each([undefined, null, 'localhost:9092', ['localhost:9092']])('refuses %j in place of options', (options) => {
  expect(() => check(options)).toThrow(
    /^new Client\(\): expected an object of options such as \{ bootstrapServers: 'localhost:9092' \}, got/,
  );
  expect(() => clientSettings(options as ClientOptions, 'x')).toThrow(TypeError);
});

test.each([
  ['bootstrapServer', 'bootstrapServers'],
  ['bootstrap.servers', 'bootstrapServers'],
  ['clientID', 'clientId'],
  ['requestTimeout', 'requestTimeoutMs'],
  ['socket.connection.setup.timeout.ms', 'connectTimeoutMs'],
])('suggests an option for the misspelt %s', (given, meant) => {
  expect(() => check({ [given]: 1 })).toThrow(`new Client(): unknown option '${given}'. Did you mean '${meant}'?`);
});

test('lists the known options for a name that resembles none', () => {
  expect(() => check({ colour: 'red' })).toThrow(
    /unknown option 'colour'\. Known options: addressMap, bootstrapServers, bootstrapTimeoutMs, brokers/,
  );
});

test.each([
  ['sasl.jaas.config', 'x'],
  ['authenticationTimeout', 1],
])('refuses %s rather than ignore it', (name, value) => {
  const message = `option '${name}' is not supported yet`;
  expect(() => check({ bootstrapServers: 'a:1', [name]: value })).toThrow(message);
  expect(() => clientSettings({ bootstrapServers: 'a:1', [name]: value }, 'x')).toThrow(message);
});

// Each of these would otherwise connect in clear text.
test.each([
  [{ ssl: true }, "ssl needs securityProtocol: 'SSL'"],
  [{ ssl: { truststoreLocation: 'ca.pem' } }, "ssl needs securityProtocol: 'SSL'"],
  [{ ssl: {}, securityProtocol: 'PLAINTEXT' }, "ssl needs securityProtocol: 'SSL'"],
  [{ ssl: 'on', securityProtocol: 'SSL' }, "ssl: expected an object of options such as { truststoreLocation: 'ca.pem' }, got 'on'"],
  [{ ssl: { ca: 'x' }, securityProtocol: 'SSL' }, "ssl: unknown option 'ca'"],
  [{ ssl: { 'ssl.truststore.location': 'x' }, securityProtocol: 'SSL' }, "Did you mean 'truststoreLocation'?"],
  [
    { sasl: { mechanism: 'OAUTHBEARER', tokenEndpointUrl: 'https://a:b@login' } },
    'sasl.tokenEndpointUrl: expected a URL without a password. Use clientSecret',
  ],
  [{ ssl: { keyPassword: 7 }, securityProtocol: 'SSL' }, 'ssl.keyPassword=[hidden]: expected a string'],
  [{ securityProtocol: 'SASL_SSL' }, "securityProtocol: 'SASL_SSL' needs the option sasl"],
  [{ securityProtocol: 'SSL', sasl: {} }, "sasl needs securityProtocol: 'SASL_SSL' or 'SASL_PLAINTEXT'"],
  [{ ssl: {}, sasl: { mechanism: 'PLAIN', username: 'a', password: 'b' } }, "ssl needs securityProtocol: 'SSL' or 'SASL_SSL'"],
  [{ securityProtocol: 'ssl' }, "securityProtocol='ssl': expected PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL"],
])('refuses %j', (options, message) => {
  expect(() => clientSettings({ bootstrapServers: 'a:1', ...(options as object) }, 'x')).toThrow(message);
});

test('suggests the option for the name of a setting', () => {
  const message = "Did you mean 'securityProtocol'?";
  expect(() => checkOptions('new Kafka()', { 'security.protocol': 'SSL' }, clientOptionTable)).toThrow(message);
});

test('accepts what asks for a connection in clear text, and undefined', () => {
  check({ sasl: undefined, colour: undefined });
  clientSettings({ bootstrapServers: 'a:1', ssl: false, securityProtocol: 'PLAINTEXT' } as object, 'x');
});

test('names a number that is out of range, and what was expected', () => {
  const settings = (options: object) => () => clientSettings({ brokers: 'a:1', ...options }, 'x');
  expect(settings({ requestTimeoutMs: 0 })).toThrow('requestTimeoutMs=0: expected a whole number of at least 1');
  expect(settings({ retryBackoffMs: '5s' })).toThrow("retryBackoffMs='5s': expected a whole number of at least 0");
  expect(settings({ clientId: 7 })).toThrow('clientId=7: expected a string');
  expect(settings({ logLevel: 'warning' })).toThrow("logLevel='warning': expected one of debug, info, warn, error, silent");
  expect(settings({ logger: { info() {} } })).toThrow('debug is missing');
});

test.each([
  [{}, 'sasl.mechanism=undefined: expected PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER'],
  [{ mechanism: 'GSSAPI' }, "sasl.mechanism='GSSAPI': expected PLAIN"],
  [{ mechanism: 'plain', password: 'open sesame' }, 'sasl.username: expected a name'],
  [{ mechanism: 'plain', username: 'alice' }, 'sasl.password: expected a password'],
  [{ mechanism: 'plain', username: 'alice', password: 'x', tokenAuth: true }, 'sasl.tokenAuth: delegation tokens need a SCRAM mechanism'],
  [
    { mechanism: 'oauthbearer', token: 'x' },
    'sasl: OAUTHBEARER needs tokenEndpointUrl with clientId and clientSecret, or oauthBearerProvider',
  ],
  [{ mechanism: 'oauthbearer', oauthBearerProvider: 'x' }, 'sasl.oauthBearerProvider: expected a function'],
  [{ mechanism: 'oauthbearer', tokenEndpointUrl: 'login' }, "sasl.tokenEndpointUrl='login': expected a URL"],
  [{ mechanism: 'oauthbearer', tokenEndpointUrl: 'https://login', clientId: 'me' }, 'sasl.clientSecret: expected a string'],
])('checks the login %j', (sasl, message) => {
  expect(() => clientSettings({ brokers: 'a:1', sasl: sasl as never }, 'x')).toThrow(message);
});

test('accepts a mechanism in small letters', () => {
  const { sasl } = clientSettings({ brokers: 'a:1', sasl: { mechanism: 'scram-sha-256', username: 'alice', password: 'x' } as never }, 'x');
  expect(sasl).toMatchObject({ mechanism: 'SCRAM-SHA-256', username: 'alice' });
});

test.each<[ClientOptions, string]>([
  [{ gateway: 'localhost:9080' }, "expected a URL such as 'ws://localhost:9080'"],
  [{ gateway: 'https://shop.example' }, "expected a URL such as 'ws://localhost:9080'"],
  [{ gateway: 'ws://shop.example', bootstrapServers: 'kafka:9092' }, 'give either gateway or bootstrapServers'],
  [{ gateway: 'wss://shop.example', ssl: {} }, 'the option ssl has no effect'],
  [{ gateway: 'ws://shop.example', securityProtocol: 'SSL' }, "securityProtocol 'SSL' needs a URL with wss://"],
])('refuses the gateway of %j', (options, message) => {
  expect(() => clientSettings(options, 'test')).toThrow(message);
});

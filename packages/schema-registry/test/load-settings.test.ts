import { describe, expect, test } from 'vitest';
import { connectionOptions } from '../src/settings/connection-options.js';
import { parseListener, loadSettings, settingOfEnvironmentName } from '../src/settings/load-settings.js';
import { startRegistry } from '../src/start-registry.js';

const bootstrap = { 'kafkastore.bootstrap.servers': '127.0.0.1:1' };

describe('settings', () => {
  test('take values from config providers, and refuse a secret whose variable stays', () => {
    const properties = {
      ...bootstrap,
      'config.providers': 'env',
      'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
      'password.encoder.secret': '${env:ENCODER}',
    };
    const { settings, warnings, errors } = loadSettings({ properties, environment: { ENCODER: 'weir' } });
    expect([settings.string('password.encoder.secret'), warnings, errors]).toEqual(['weir', [], []]);
    expect(loadSettings({ properties, environment: {} }).errors).toMatchObject([
      { reason: 'password.encoder.secret: ${env:ENCODER} has no value' },
    ]);
    expect(loadSettings({ properties: { ...properties, 'config.providers': '' } }).errors).toMatchObject([
      { reason: 'password.encoder.secret: a variable was not replaced: add its provider to config.providers' },
    ]);
  });

  test('report only the broken line of a file that cannot be parsed', () => {
    const { errors } = loadSettings({ text: 'ssl.keystore.location=C:\\users\\a.p12\n', properties: { 'kafkastore.timeout.ms': 'x' } });
    expect(errors).toMatchObject([{ origin: 'properties:1', reason: expect.stringMatching(/^expected four hexadecimal/) }]);
  });

  test('come from file, environment and command line; later sources win', () => {
    const { settings, topicConfigs, warnings, errors } = loadSettings({
      text: 'kafkastore.bootstrap.servers=PLAINTEXT://one:9092\nkafkastore.topic=a\navro.compatibility.level=full\nkafkastore.topic.config.min.insync.replicas=2\nmaster.eligibility=false\nstrange=1\n',
      environment: {
        SCHEMA_REGISTRY_KAFKASTORE_TOPIC: 'b',
        SCHEMA_REGISTRY_HOST_NAME: 'here',
        SCHEMA_REGISTRY_HEAP_OPTS: '-Xmx1g',
        OTHER: 'x',
      },
      overrides: ['host.name=there'],
    });
    expect(errors).toEqual([]);
    expect(settings.string('kafkastore.topic')).toBe('b');
    expect(settings.string('host.name')).toBe('there');
    expect(settings.string('schema.compatibility.level')).toBe('full');
    expect(settings.boolean('leader.eligibility')).toBe(false);
    expect(topicConfigs).toEqual({ 'min.insync.replicas': '2' });
    expect(warnings).toEqual(['Unknown settings, ignored: strange']);
    expect(settingOfEnvironmentName('SCHEMA_REGISTRY_A__B___C_D')).toBe('a_b-c.d');
  });

  test.each([
    [{}, 'kafkastore.bootstrap.servers'],
    [{ ...bootstrap, 'schema.compatibility.level': 'sideways' }, 'schema.compatibility.level'],
    [{ ...bootstrap, 'kafkastore.timeout.ms': 'soon' }, 'kafkastore.timeout.ms'],
    [{ ...bootstrap, 'kafkastore.security.protocol': 'SASL_SSL' }, 'kafkastore.sasl.mechanism: missing'],
    [
      { ...bootstrap, 'kafkastore.security.protocol': 'SASL_SSL', 'kafkastore.sasl.mechanism': 'PLAIN' },
      'kafkastore.sasl.jaas.config: missing',
    ],
    [{ 'kafkastore.bootstrap.servers': 'SASL_SSL://localhost:1' }, 'kafkastore.security.protocol=PLAINTEXT: expected SASL_SSL'],
    [{ ...bootstrap, 'kafkastore.sasl.login.class': 'x' }, 'does not start without the protection it stands for'],
    [{ ...bootstrap, 'kafkastore.ssl.provider': 'x' }, 'does not start without the protection it stands for'],
    [{ ...bootstrap, 'kafkastore.ssl.engine.factory.class': 'x' }, 'does not start without the protection it stands for'],
    [{ ...bootstrap, 'authentication.method': 'BASIC' }, 'millrace.authentication.users.file'],
    [{ ...bootstrap, 'millrace.authentication.users.file': 'users' }, 'expected authentication.method=BASIC'],
    [{ ...bootstrap, listeners: 'ftp://here' }, 'must have the form http://host:port'],
    [{ ...bootstrap, listeners: 'https://127.0.0.1:0' }, 'an https listener needs ssl.keystore.location'],
    [{ ...bootstrap, 'ssl.keystore.location': '/does/not/exist' }, 'ssl.keystore.location'],
    [{ ...bootstrap, 'confluent.schema.registry.auth.mechanism': 'SSL' }, 'does not start without the protection it stands for'],
    [
      {
        ...bootstrap,
        'schema.registry.resource.extension.class': 'io.confluent.kafka.schemaregistry.security.SchemaRegistrySecurityResourceExtension',
      },
      'does not start without the protection it stands for',
    ],
    [{ ...bootstrap, 'ssl.keystore.type': 'BKS' }, 'ssl.keystore.type'],
    [{ ...bootstrap, 'millrace.authorization.grants': 'x' }, 'role:read|write|admin:prefix'],
  ])('%j prevents the start', async (properties, message) => {
    await expect(startRegistry({ properties })).rejects.toThrow(message);
  });

  test('may be numbers and booleans in properties', () => {
    const { settings, errors } = loadSettings({ properties: { ...bootstrap, 'kafkastore.timeout.ms': 7, 'leader.eligibility': false } });
    expect(errors).toEqual([]);
    expect([settings.int('kafkastore.timeout.ms'), settings.boolean('leader.eligibility')]).toEqual([7, false]);
  });

  test.each([
    ['http://0.0.0.0:8081', { scheme: 'http', host: '0.0.0.0', port: 8081 }],
    ['https://[::1]:0', { scheme: 'https', host: '::1', port: 0 }],
    ['HTTP://:8081/', { scheme: 'http', host: '0.0.0.0', port: 8081 }],
  ])('%s', (text, listener) => expect(parseListener(text)).toEqual(listener));
  test.each(['http://a', 'http://a:70000', 'a:1', ''])('%j is not a valid listener', (text) =>
    expect(() => parseListener(text)).toThrow('must have the form'),
  );
});

test.each([
  [undefined, "startRegistry(): expected an object of options such as { bootstrapServers: 'localhost:9092' }, got undefined"],
  [{ bootstrapServer: '127.0.0.1:1' }, "startRegistry(): unknown option 'bootstrapServer'. Did you mean 'bootstrapServers'?"],
  [{ properties: { ...bootstrap, listeners: null } }, 'listeners=null in properties: expected a string, a number or a boolean'],
])('startRegistry(%j) names what is wrong', async (options, message) => {
  await expect(startRegistry(options as object)).rejects.toThrow(message);
});

test.each([
  ['connections.max.idle.ms', '7', { connectionsMaxIdleMs: 7 }],
  ['connections.max.idle.ms', '-1', { connectionsMaxIdleMs: -1 }],
  ['connections.max.idle.ms', '9223372036854775807', { connectionsMaxIdleMs: 2 ** 31 - 1 }],
  ['request.timeout.ms', '7', { requestTimeoutMs: 7 }],
  ['socket.connection.setup.timeout.ms', '7', { connectTimeoutMs: 7 }],
  ['socket.connection.setup.timeout.max.ms', '7', { connectTimeoutMaxMs: 7 }],
  ['retry.backoff.ms', '7', { retryBackoffMs: 7 }],
  ['retry.backoff.max.ms', '7', { retryBackoffMaxMs: 7 }],
  ['reconnect.backoff.ms', '7', { reconnectBackoffMs: 7 }],
  ['reconnect.backoff.max.ms', '7', { reconnectBackoffMaxMs: 7 }],
  ['metadata.max.age.ms', '0', { metadataMaxAgeMs: 1 }],
  ['enable.metrics.push', 'false', { enableMetricsPush: false }],
])('kafkastore.%s=%s is an option of the clients, and a setting without one is named', (name, text, options) => {
  const { settings, warnings } = loadSettings({
    properties: { ...bootstrap, [`kafkastore.${name}`]: text, 'kafkastore.send.buffer.bytes': 1 },
  });
  expect(connectionOptions(settings)).toMatchObject(options);
  expect(warnings).toEqual(['Unknown settings, ignored: kafkastore.send.buffer.bytes']);
});

test('warns of a path that loses its backslashes', () => {
  const { warnings } = loadSettings({ text: 'ssl.keystore.location=C:\\keys\\a.p12', file: 'a.properties' });
  expect(warnings).toEqual([expect.stringContaining('a.properties:1: ssl.keystore.location loses a backslash')]);
});

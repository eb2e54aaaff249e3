/** Each part that calls a service over HTTP takes the same settings for TLS, a proxy and timeouts, and addresses of IPv6. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@millrace/admin';
import { startBroker } from '@millrace/broker';
import { adminTable, brokerTable, readSettings } from '@millrace/config';
import { startWorker } from '@millrace/connect';
import { elasticsearchSink } from '@millrace/connect-elasticsearch';
import { httpSink, httpSource } from '@millrace/connect-http';
import { s3Sink } from '@millrace/connect-s3';
import { avroConverter } from '@millrace/connect-schema-registry';
import { startConsole } from '@millrace/console';
import { httpSettings, readHttpSettings } from '@millrace/key-stores/http-settings';
import { securityOptions } from '@millrace/network-client/properties';
import { nodePlatform } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { StoreSettings } from '@millrace/remote-storage';
import { createRemoteStore } from '@millrace/remote-storage-s3';
import { startRegistry } from '@millrace/schema-registry';
import { SchemaRegistryClient } from '@millrace/serde';
import { bracketed } from '@millrace/text/address';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
// @boundaries-ignore The broker is a program, and exports nothing.
import { recordValidation } from '../../apps/millrace-broker/src/run-broker.js';
// @boundaries-ignore The tools are a program, and export nothing.
import { runTool } from '../../apps/millrace/src/run-tool.js';
// @boundaries-ignore The tools are a program, and export nothing.
import { fakeIo } from '../../apps/millrace/test/fake-io.js';
// @boundaries-ignore Only a listener uses it.
import { tokenRules } from '../../packages/config/src/oauth-settings.js';
// @boundaries-ignore Only a connection uses it.
import { TokenSource } from '../../packages/network-client/src/oauth-tokens.js';
// @boundaries-ignore Only a listener uses it.
import { tokenValidator } from '../../packages/network-client/src/token-validator.js';
import { request } from '../connect/requests.js';
import { workerProperties } from '../connect/worker-properties.js';
import { BrokerProcess } from '../processes/broker-program.js';
import { freePort } from '../processes/free-port.js';
import { bundleProgram } from '../processes/program.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { givesUp, host, privateAuthority, SHORT_TIMEOUT_MS, startFullServer, startProxy, startSilentServer } from './http-peers.js';

const { directory, tlsSettings, startService, remove } = privateAuthority();
const listeners = `http://${bracketed(host)}:0`;
const platform = nodePlatform({ log: { level: 'silent' } });
const withSchemaId = Uint8Array.of(0, 0, 0, 0, 1, 0);
let broker, worker;
let lastId = 0;

beforeAll(async () => {
  // The services respond to each request with an empty list, which these two sinks reject.
  allowLoggedErrors('A bulk request to connection.url returned no results', 'Cannot upload s3://bucket/');
  broker = await startBroker({ host, properties: { 'group.initial.rebalance.delay.ms': 0 } });
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await producer.send({ topic: 'json', value: '{"a":1}' });
  await producer.send({ topic: 'avro', value: withSchemaId });
  worker = await startWorker({
    connectors: [httpSink, httpSource, s3Sink, elasticsearchSink],
    properties: { ...workerProperties(broker.bootstrapServers), listeners },
  });
});
afterAll(async () => {
  await worker.stop();
  await broker.stop();
  remove();
});

const prefixed = (prefix, settings) => Object.fromEntries(Object.entries(settings).map(([name, value]) => [prefix + name, value]));
const optionsOf = (settings) => readHttpSettings((name) => settings[name] ?? null, readFileSync, Date.now());
const ignore = () => {};

function propertiesText(properties) {
  return Object.entries(properties)
    .map(([name, value]) => `${name}=${JSON.stringify(value).slice(1, -1)}`)
    .join('\n');
}

function oauthModule(options) {
  const pairs = Object.entries(options).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ${pairs.join(' ')};`;
}

function oauthProperties(url, settings) {
  return {
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'OAUTHBEARER',
    'sasl.oauthbearer.token.endpoint.url': `${url}/token`,
    'sasl.login.retry.backoff.max.ms': '0',
    'sasl.jaas.config': oauthModule({ clientId: 'a', clientSecret: 'b', ...settings }),
  };
}

function securityOptionsOf(properties) {
  const given = new Map(Object.entries(properties).map(([name, text]) => [name, { text, origin: null }]));
  return securityOptions(readSettings(adminTable, given).settings);
}

async function runConnector(connector, config) {
  const path = `/connectors/c${++lastId}`;
  const json = { 'value.converter': 'JsonConverter', 'value.converter.schemas.enable': 'false' };
  const response = await request(worker, 'PUT', `${path}/config`, { 'connector.class': connector.name, ...json, ...config });
  expect(response).not.toContain('error_code');
  onTestFinished(() => request(worker, 'DELETE', path));
  return path;
}

/** The prefix `http.` is not doubled. */
function ofHttpConnector(url, settings) {
  const entries = Object.entries(settings).map(([name, value]) => [name.startsWith('http.') ? name : `http.${name}`, value]);
  return { 'http.url': url, ...Object.fromEntries(entries) };
}

const ofElasticsearch = (url) => ({ topics: 'json', 'connection.url': url, 'key.ignore': 'true' });

async function runRegistry(properties) {
  const own = { listeners, 'host.name': host, 'kafkastore.topic': `schemas${++lastId}`, 'schema.registry.group.id': `group${lastId}` };
  const registry = await startRegistry({ bootstrapServers: broker.bootstrapServers, properties: { ...own, ...properties } });
  onTestFinished(() => registry.stop());
  return registry;
}

async function askConsole(path, options) {
  const running = await startConsole({ bootstrapServers: broker.bootstrapServers, host, port: 0, ...options });
  const leaving = new AbortController();
  onTestFinished(async () => {
    leaving.abort();
    await running[Symbol.asyncDispose]();
  });
  fetch(running.url + path, { redirect: 'manual', signal: leaving.signal }).catch(ignore);
}

function tool(args, url, settings, input = []) {
  const files = { 'http.properties': propertiesText(settings), 's.avsc': '"int"' };
  const environment = { MILLRACE_BOOTSTRAP_SERVERS: broker.bootstrapServers, SCHEMA_REGISTRY_URL: url };
  const io = fakeIo({ files, input, environment, nowMs: Date.now });
  onTestFinished(() => io.interrupt());
  return { io, code: runTool(args, io) };
}

function runsTool(args, url, settings, input) {
  const { io, code } = tool(args, url, settings, input);
  // A refused flag fails the test at once.
  void code.then(() => expect(io.complaints.join()).not.toMatch(/unknown option|Ignored/i));
}

function toolProperties(flag, settings) {
  return Object.entries(prefixed('schema.registry.', settings)).flatMap(([name, value]) => [flag, `${name}=${String(value)}`]);
}

/** Each makes a caller send a request to `url`, and does not wait for the response. */
const callers = {
  'the HTTP sink': (url, settings) => runConnector(httpSink, { topics: 'json', ...ofHttpConnector(url, settings) }),
  'the HTTP source': (url, settings) => runConnector(httpSource, { topic: 'polled', ...ofHttpConnector(url, settings) }),
  'the Elasticsearch sink': (url, settings) =>
    runConnector(elasticsearchSink, { ...ofElasticsearch(url), ...prefixed('elastic.https.', settings) }),
  'the S3 sink'(url, settings) {
    const bucket = { 'store.url': url, 's3.bucket.name': 'bucket', 'aws.access.key.id': 'a', 'aws.secret.access.key': 'b' };
    return runConnector(s3Sink, { topics: 'json', 'flush.size': '1', ...bucket, ...prefixed('s3.', settings) });
  },
  'a converter'(url, settings) {
    const converter = avroConverter.create({ 'max.retries': '0', ...prefixed('schema.registry.', { url, ...settings }) });
    Promise.resolve()
      .then(() => converter.toBytes({ type: 'string', optional: false }, 'a', 'c'))
      .catch((error) => error.loading)
      .catch(ignore);
  },
  'tiered storage in S3'(url, settings) {
    const s3 = prefixed('s3.', { 'bucket.name': 'bucket', 'endpoint.url': url, ...settings });
    const given = prefixed('rsm.storage.', { ...s3, 'aws.access.key.id': 'a', 'aws.secret.access.key': 'b' });
    const storeSettings = new StoreSettings(new Map(Object.entries(given)), 'rsm.');
    const store = createRemoteStore(storeSettings);
    onTestFinished(() => store.close());
    expect(storeSettings.unused).toEqual([]);
    store.delete('a').catch(ignore);
  },
  async "a broker's schema validation"(url, settings) {
    const given = prefixed('confluent.', { 'schema.registry.url': url, ...settings });
    const { recordValidator } = await recordValidation(platform, { text: (name) => given[name] ?? null });
    recordValidator.check('a', 'value', withSchemaId, []);
  },
  "a broker's OAuth keys"(url, settings) {
    const given = prefixed('sasl.oauthbearer.', {
      'jwks.endpoint.url': url,
      'jwks.endpoint.retry.backoff.max.ms': '0',
      'expected.issuer': 'a',
      'expected.audience': 'b',
    });
    tokenValidator(
      platform,
      tokenRules((name) => given[name] ?? null, new Map(Object.entries(settings))),
    );
  },
  'the OAuth token of a tool, node or worker'(url, settings) {
    new TokenSource(securityOptionsOf(oauthProperties(url, settings)).sasl, platform).token().catch(ignore);
  },
  'the OAuth token of a client'(url, settings) {
    const login = { mechanism: 'OAUTHBEARER', tokenEndpointUrl: url, clientId: 'a', clientSecret: 'b', retryBackoffMaxMs: 0 };
    new TokenSource({ ...login, ...optionsOf(settings) }, platform).token().catch(ignore);
  },
  SchemaRegistryClient(url, settings) {
    new SchemaRegistryClient({ urls: url, maxRetries: 0, ...optionsOf(settings) }).subjects().catch(ignore);
  },
  "the registry's OAuth keys": (url, settings) =>
    runRegistry(prefixed('oauthbearer.', { 'jwks.endpoint.url': url, 'expected.issuer': 'a', 'expected.audience': 'b', ...settings })),
  async "the registry's exporters"(url, settings) {
    const registry = await runRegistry({ 'password.encoder.secret': 'secret' });
    await request(registry, 'POST', '/subjects/a/versions', { schema: '"int"' });
    const config = prefixed('schema.registry.', { url, ...settings });
    expect(await request(registry, 'POST', '/exporters', { name: 'a', config })).toBe('{"name":"a"}');
  },
  "the console's Connect": (url, settings) => askConsole('/api/connectors', { connectUrl: url, http: optionsOf(settings) }),
  "the console's registry": (url, settings) => askConsole('/api/subjects', { schemaRegistryUrl: url, http: optionsOf(settings) }),
  "the console's metrics": (url, settings) => askConsole('/api/metrics', { metricsUrls: [url], http: optionsOf(settings) }),
  "the console's Streams": (url, settings) => askConsole('/api/streams', { streamsUrls: [url], http: optionsOf(settings) }),
  "the console's OpenID provider": (url, settings) =>
    askConsole('/api/login/openid', { openId: propertiesText({ issuer: url, 'client.id': 'a', 'role.admin': '*', ...settings }) }),
  'millrace schema': (url, settings) => runsTool(['schema', 'list', '--http-config', 'http.properties'], url, settings),
  'millrace apply': (url, settings) => runsTool(['apply', '--export', '--http-config', 'http.properties'], url, settings),
  'the console producer'(url, settings) {
    const args = ['console-producer', '--topic', 'out', '--value-schema', 's.avsc', ...toolProperties('--reader-property', settings)];
    runsTool(args, url, {}, ['1\n']);
  },
  'the console consumer'(url, settings) {
    const args = ['console-consumer', '--topic', 'avro', '--exit-at-end', '--schema-registry', url];
    runsTool([...args, ...toolProperties('--formatter-property', settings)], url, {});
  },
};

describe.each(Object.entries(callers))('%s', (_name, call) => {
  test('trusts a private CA, and shows its certificate', async () => {
    const { url, calls } = await startService();
    await call(url, tlsSettings);
    await expect.poll(() => calls[0]).toMatch(/^client /);
  });

  test('uses a proxy', async () => {
    const { url, calls } = await startService();
    const proxy = await startProxy();
    await call(url, { ...tlsSettings, ...proxy.settings });
    await expect.poll(() => calls[0]).toMatch(/^client /);
    expect(proxy.tunnels).toContain(new URL(url).host);
  });

  test('leaves a silent server after the read timeout', async () => {
    const url = await startSilentServer();
    expect(await givesUp(url, () => call(url, { 'http.read.timeout.ms': String(SHORT_TIMEOUT_MS) }))).toBe(true);
  });

  // Other systems refuse a connection that the server has no room for.
  if (process.platform === 'linux')
    test('stops connecting after the connect timeout', async () => {
      const url = await startFullServer();
      expect(await givesUp(url, () => call(url, { 'http.connect.timeout.ms': String(SHORT_TIMEOUT_MS) }))).toBe(true);
    });
});

test.each(Object.keys(callers))("%s and the environment's proxy", async (name) => {
  const { url, calls } = await startService();
  const proxy = await startProxy();
  onTestFinished(() => vi.unstubAllEnvs());
  vi.stubEnv('NODE_USE_ENV_PROXY', '1');
  vi.stubEnv('https_proxy', proxy.url);
  vi.stubEnv('no_proxy', '');
  await callers[name](url, tlsSettings);
  await expect.poll(() => calls[0]).toMatch(/^client /);
  expect(proxy.tunnels.includes(new URL(url).host)).toBe(!/S3|Elasticsearch/.test(name));
});

test('a worker has an ID with its address', async () => {
  const path = await callers['the HTTP sink']((await startService()).url, tlsSettings);
  const status = async () => JSON.parse(await request(worker, 'GET', `${path}/status`));
  await expect.poll(status).toMatchObject({ connector: { worker_id: new URL(worker.url).host } });
});

test("an exporter may not use key files of the registry's machine, and hides its key", async () => {
  const registry = await runRegistry({ 'password.encoder.secret': 'secret' });
  const config = prefixed('schema.registry.', { url: (await startService()).url, ...tlsSettings });
  const withFile = { ...config, 'schema.registry.ssl.keystore.location': 'server.pem' };
  expect(await request(registry, 'POST', '/exporters', { name: 'a', config: withFile })).toContain('keystore.location is not supported');
  expect(await request(registry, 'POST', '/exporters', { name: 'a', config })).toBe('{"name":"a"}');
  expect(await request(registry, 'GET', '/exporters/a/config')).not.toContain('PRIVATE KEY');
});

test("the Elasticsearch sink takes Confluent's names too, unless they differ from the common ones", async () => {
  const { url, calls } = await startService();
  const proxy = await startProxy();
  const config = { ...ofElasticsearch(url), ...prefixed('elastic.https.', tlsSettings), ...proxy.settings };
  await runConnector(elasticsearchSink, config);
  await expect.poll(() => calls[0]).toMatch(/^client /);
  expect(proxy.tunnels).toContain(new URL(url).host);
  const both = { ...config, 'read.timeout.ms': '5', 'elastic.https.http.read.timeout.ms': '6' };
  expect(await request(worker, 'PUT', '/connectors/both/config', { 'connector.class': elasticsearchSink.name, ...both })).toContain(
    'read.timeout.ms is another name of elastic.https.http.read.timeout.ms',
  );
});

test('a converter runs with a connect timeout that stands for no limit', () => {
  expect(() => avroConverter.create({ 'schema.registry.url': 'http://localhost:1', 'http.connect.timeout.ms': '0' })).not.toThrow();
});

test.each([
  [['--ca', 'ca.pem'], tlsSettings, 'http.properties has ssl.* settings, so --ca, --cert and --key cannot be used'],
  [[], { 'proxy.url': 'a' }, 'http.properties: unknown setting proxy.url'],
  [[], { 'proxy.host': 'a' }, 'http.properties: a proxy needs both proxy.host and proxy.port'],
])('millrace schema refuses a wrong file: %#', async (flags, settings, message) => {
  const { io, code } = tool(['schema', 'list', '--http-config', 'http.properties', ...flags], 'https://localhost:1', settings);
  expect(await code).toBe(1);
  expect(io.complaints.join()).toContain(message);
});

test('the bundled broker and a client that connects to it use the settings', async () => {
  const { url: serviceUrl, calls } = await startService();
  const proxy = await startProxy();
  const settings = { ...tlsSettings, ...proxy.settings };
  const expectCall = (path) => expect.poll(() => calls).toContain(`client ${path}`);
  expect(httpSettings.filter((name) => !brokerTable.has(`confluent.${name}`))).toEqual([]);
  const program = bundleProgram('millrace-broker');
  onTestFinished(() => program.remove());
  const bootstrapServers = `127.0.0.1:${await freePort()}`;
  const oauthServers = `127.0.0.1:${await freePort()}`;
  const advertised = `PLAINTEXT://${bootstrapServers},SASL_PLAINTEXT://${oauthServers}`;
  const node = await BrokerProcess.launch(program, {
    directory: join(directory, 'data'),
    properties: {
      listeners: `${advertised},CONTROLLER://127.0.0.1:0`,
      'advertised.listeners': advertised,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config': oauthModule(settings),
      'sasl.oauthbearer.jwks.endpoint.url': `${serviceUrl}/keys`,
      'sasl.oauthbearer.expected.issuer': 'a',
      'sasl.oauthbearer.expected.audience': 'b',
      'confluent.schema.registry.url': serviceUrl,
      ...prefixed('confluent.', settings),
    },
  });
  onTestFinished(() => node.kill());
  await using admin = new Admin({ bootstrapServers, logLevel: 'silent' });
  await admin.ensureTopics([{ topic: 'checked', configs: { 'confluent.value.schema.validation': 'true' } }]);
  await expectCall('/keys');

  const producer = new Producer({ bootstrapServers, logLevel: 'silent' });
  const sending = producer.send({ topic: 'checked', value: Uint8Array.of(0, 0, 0, 0, 1, 0) }).catch(() => {});
  await expectCall('/schemas/ids/1');
  await Promise.all([producer.close({ timeoutMs: 1 }), sending]);

  await using tool = new Admin({
    bootstrapServers: oauthServers,
    logLevel: 'silent',
    ...securityOptionsOf(oauthProperties(serviceUrl, settings)),
  });
  await expect(tool.listTopics()).rejects.toThrow('access_token');
  expect(calls).toContain('client /token');
  expect(proxy.tunnels.length).toBeGreaterThanOrEqual(3);
});

test.each([
  [{ 'proxy.host': 'proxy' }, 'a proxy needs both proxy.host and proxy.port'],
  [{ 'proxy.host': 'http://proxy', 'proxy.port': '1' }, 'proxy.host: expected a host name or an IP address'],
  [{ 'http.read.timeout.ms': '8s' }, 'http.read.timeout.ms=8s: expected a whole number from 1'],
])('refuses %j', (given, message) => {
  expect(() => readHttpSettings((name) => given[name] ?? null, readFileSync, 0)).toThrow(message);
});

test('the default limit for a whole request grows by the timeouts, and a given one stays', () => {
  const properties = oauthProperties('https://provider', { 'http.connect.timeout.ms': '1000', 'http.read.timeout.ms': '90000' });
  expect(securityOptionsOf(properties).sasl.timeoutMs).toBe(111_000);
  const given = { 'sasl.login.connect.timeout.ms': '1', 'sasl.login.read.timeout.ms': '2' };
  expect(securityOptionsOf({ ...properties, ...given }).sasl.timeoutMs).toBe(3);
});

test.each([
  [{ readTimeoutMs: 0 }, 'readTimeoutMs'],
  [{ connectTimeoutMs: '5' }, 'connectTimeoutMs'],
  [{ tls: { ca: 'ca.pem' } }, 'tls.ca: expected PEM text'],
  [{ proxy: 'ftp://proxy' }, 'proxy: expected a URL'],
])('clients refuse the options %j', (options, message) => {
  const sasl = { mechanism: 'OAUTHBEARER', tokenEndpointUrl: 'https://localhost:1', clientId: 'a', clientSecret: 'b', ...options };
  expect(() => new SchemaRegistryClient({ urls: 'https://localhost:1', ...options })).toThrow(message);
  expect(() => new Admin({ bootstrapServers: 'localhost:1', securityProtocol: 'SASL_PLAINTEXT', sasl })).toThrow(message);
});

/** The settings that protect a worker: the login, policies for clients, disabled connectors, headers and signatures. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startBroker } from '@millrace/broker';
import { defineSink, defineSource, startWorker } from '@millrace/connect';
import { Consumer } from '@millrace/consumer';
import { nodePlatform } from '@millrace/platform';
import { Producer } from '@millrace/producer';
import { hashPassword } from '@millrace/schema-registry/internal/users';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { request } from './requests.js';
import { workerProperties } from './worker-properties.js';
import { allowLoggedErrors } from '../settings/logged-errors.js';

const directory = mkdtempSync(join(tmpdir(), 'millrace-protection-'));
const connectors = [defineSink({ name: 'Drain', version: '1', options: {}, open: () => ({ put() {} }) })];
const POLICY = 'connector.client.config.override.policy';
const EXTENSION = 'org.apache.kafka.connect.rest.basic.auth.extension';
const ALLOWED = 'org.apache.kafka.sasl.oauthbearer.allowed';
const sink = { name: 'a', 'connector.class': 'Drain', topics: 'in' };

let broker;
beforeAll(async () => void (broker = await startBroker()));
afterAll(async () => {
  await broker.stop();
  rmSync(directory, { recursive: true });
});

function file(name, text) {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

function standalone(properties, options = {}) {
  const { 'group.id': _group, ...common } = workerProperties(broker.bootstrapServers);
  return startWorker({
    connectors,
    properties: { ...common, 'offset.storage.file.filename': join(directory, 'offsets'), ...properties },
    ...options,
  });
}

function distributed(group, properties, options = {}) {
  const own = {
    'group.id': group,
    'config.storage.topic': `${group}-configs`,
    'status.storage.topic': `${group}-status`,
    'heartbeat.interval.ms': 200,
  };
  return startWorker({ connectors, properties: { ...workerProperties(broker.bootstrapServers), ...own, ...properties }, ...options });
}

/** The names of the settings that validation refuses. */
async function refused(worker, more) {
  const config = { ...sink, ...more };
  const { configs } = JSON.parse(await request(worker, 'PUT', `/connector-plugins/${config['connector.class']}/config/validate`, config));
  return configs.flatMap(({ value }) => (value.errors.length > 0 ? [value.name] : []));
}

test.each([
  ['All', []],
  ['None', ['group.id', 'sasl.mechanism', 'max.poll.records']],
  ['org.apache.kafka.connect.connector.policy.PrincipalConnectorClientConfigOverridePolicy', ['group.id', 'max.poll.records']],
  ['Allowlist', ['group.id', 'sasl.mechanism']],
])('the policy %s refuses %j', async (policy, names) => {
  await using worker = await standalone({ [POLICY]: policy, 'connector.client.config.override.allowlist': 'acks, max.poll.records' });
  const overrides = {
    'consumer.override.group.id': 'g',
    'consumer.override.sasl.mechanism': 'PLAIN',
    'consumer.override.max.poll.records': '5',
  };
  expect(await refused(worker, overrides)).toEqual(names.map((name) => `consumer.override.${name}`));
});

test('shows the offsets of an overridden group, and fails the stored connector under a stricter policy', async () => {
  allowLoggedErrors("The 'None' policy does not allow 'group.id'");
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await producer.send({ topic: 'in', value: 'one' });
  await using first = await distributed('policy', {}, { start: [{ ...sink, 'consumer.override.group.id': 'own' }] });
  await expect.poll(() => request(first, 'GET', '/connectors/a/offsets')).toContain('"kafka_offset":1');
  await first.stop();
  await using second = await distributed('policy', { [POLICY]: 'None' });
  await expect.poll(() => request(second, 'GET', '/connectors/a/status')).toContain("The 'None' policy does not allow 'group.id'");
});

test.each(['consumer.override.', 'source.cluster.', 'target.admin.'])(
  'OAuth files and URLs after %s need an allow-list',
  async (prefix) => {
    const [url, path] = [`http://${broker.bootstrapServers}/token`, file('assertion', 'text')];
    const values = {
      'token.endpoint.url': url,
      'assertion.file': path,
      'assertion.private.key.file': path,
      'assertion.template.file': path,
    };
    const oauth = Object.fromEntries(Object.entries(values).map(([name, value]) => [`${prefix}sasl.oauthbearer.${name}`, value]));
    const [urlName, ...fileNames] = Object.keys(oauth);
    const refusedBy = async (properties, options) => {
      await using worker = await standalone(properties, options);
      return await refused(worker, oauth);
    };
    expect(await refusedBy({})).toEqual([urlName, ...fileNames]);
    expect(await refusedBy({ [`${ALLOWED}.files`]: path, [`${ALLOWED}.urls`]: `${url}s` })).toEqual([urlName]);
    expect(await refusedBy({}, { environment: { KAFKA_OPTS: `-Xmx1g -D${ALLOWED}.urls=${url}s,${url}` } })).toEqual(fileNames);
    const start = [{ ...sink, ...oauth }];
    expect(await refusedBy({}, { start })).toEqual([]);
    await expect(standalone({ [`${ALLOWED}.urls`]: '' }, { start })).rejects.toThrow(`Add it to ${ALLOWED}.urls`);
  },
);

test("does not give the worker's password to other brokers", async () => {
  allowLoggedErrors('do not get the credentials of the worker');
  await using other = await startBroker();
  const login = {
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b";',
  };
  const elsewhere = {
    'consumer.override.bootstrap.servers': other.bootstrapServers,
    'consumer.override.security.protocol': 'SASL_PLAINTEXT',
  };
  await using worker = await standalone(login, { start: [{ ...sink, ...elsewhere }] });
  await expect.poll(() => request(worker, 'GET', '/connectors/a/status')).toContain('do not get the credentials of the worker');
});

test("workers with Apache's login forward requests, and sign their own with keys that they replace", async () => {
  const users = file('users.properties', 'ann: pä:ss\n');
  const jaas = file('jaas.conf', `KafkaConnect { ${EXTENSION}.PropertyFileLoginModule required file=${JSON.stringify(users)}; };`);
  const options = { environment: { KAFKA_OPTS: `-Djava.security.auth.login.config=${jaas}` } };
  const common = {
    'inter.worker.signature.algorithm': 'HmacSHA512',
    'inter.worker.verification.algorithms': 'HmacSHA512',
    'inter.worker.key.size': 384,
    'inter.worker.key.ttl.ms': 2_000,
    'client.id': 'worker',
    'request.timeout.ms': 300_000,
  };
  await using leader = await distributed(
    'login',
    { ...common, 'rest.extension.classes': `${EXTENSION}.BasicAuthSecurityRestExtension` },
    options,
  );
  const call = ({ url }, method, path, login, body, headers) =>
    fetch(url + path, {
      method,
      ...(body && { body: JSON.stringify(body) }),
      headers: { ...headers, ...(login && { authorization: `Basic ${Buffer.from(login).toString('base64')}` }) },
    });
  expect((await call(leader, 'PUT', '/connectors/a/config', 'ann:pä:ss', sink)).status).toBe(201);
  await using follower = await distributed('login', { ...common, 'rest.basic.auth.file': users });
  for (const login of [null, 'ann:wrong', 'bob:pä:ss', ':'])
    for (const path of ['/', '/connectors/a/tasks', '/admin/loggers', '/missing'])
      for (const worker of [leader, follower]) expect((await call(worker, 'GET', path, login)).status).toBe(401);
  const status = async (name) => (await call(leader, 'GET', `/connectors/${name}/status`, 'ann:pä:ss')).json();
  await expect.poll(async () => (await call(follower, 'PUT', '/connectors/b/config', 'ann:pä:ss', { ...sink, name: 'b' })).ok).toBe(true);
  await expect
    .poll(() => status('b'))
    .toMatchObject({ connector: { worker_id: new URL(follower.url).host }, tasks: [{ state: 'RUNNING' }] });

  const signed = async (algorithm) =>
    (
      await call(
        leader,
        'POST',
        '/connectors/a/tasks',
        null,
        [],
        algorithm && { 'x-connect-authorization': 'AAAA', 'x-connect-request-signature-algorithm': algorithm },
      )
    ).status;
  expect([await signed(null), await signed('HmacSHA256'), await signed('HmacSHA512')]).toEqual([400, 400, 403]);
  await using consumer = new Consumer({ bootstrapServers: broker.bootstrapServers, autoOffsetReset: 'earliest' });
  consumer.assign([{ topic: 'login-configs', partition: 0 }]);
  const keys = new Set();
  while (keys.size < 2)
    for (const { keyText, valueText } of await consumer.poll()) if (keyText === 'session-key') keys.add(JSON.parse(valueText).key);
  for (const key of keys) expect(Buffer.from(key, 'base64')).toHaveLength(48);
});

test('takes a hashed password, and anything else as plain text', async () => {
  const hash = await hashPassword('secret', new Uint8Array([1, 2]));
  const warnings = [];
  const logger = { level: 'warn', debug() {}, info() {}, error() {}, warn: (message) => warnings.push(message) };
  const users = file('hashed.properties', `ann=${hash}\nbob=SCRYPT:x,y\ncy=MD5:00\ndee=plain`);
  await using worker = await standalone({ 'rest.basic.auth.file': users }, { platform: { ...nodePlatform(), logger } });
  expect(warnings.filter((message) => message.includes(users))).toEqual([
    `${users}:2: this is no complete SCRYPT hash, so the text itself is the password of bob`,
    `${users}:3: this is no complete SCRYPT hash, so the text itself is the password of cy`,
  ]);
  const statusOf = async (login) => (await fetch(worker.url, { headers: { authorization: `Basic ${btoa(login)}` } })).status;
  expect(await Promise.all(['ann:secret', `ann:${hash}`, 'ann:other', 'bob:SCRYPT:x,y'].map(statusOf))).toEqual([200, 401, 401, 200]);
});

test('turns the file connectors off under all their names', async () => {
  await using worker = await standalone({ 'connectors.disabled': 'FileStreamSource, FileStreamSinkConnector' });
  expect(await request(worker, 'GET', '/connector-plugins')).not.toContain('FileStream');
  for (const name of ['FileStreamSink', 'org.apache.kafka.connect.file.FileStreamSourceConnector'])
    expect(await request(worker, 'PUT', '/connectors/a/config', { ...sink, 'connector.class': name })).toContain('turned off');
});

test('sets headers on all responses, and admits the listed origins', async () => {
  await using worker = await standalone({
    'response.http.headers.config': 'set X-Frame-Options: DENY, "add Cache-Control: no-cache, no-store", setDate Expires: 86400000',
    'access.control.allow.origin': 'https://*.example.com',
    'access.control.allow.methods': 'GET,PUT',
    'rest.basic.auth.file': file('one.properties', 'a=b'),
  });
  for (const path of ['/', '/connectors/%zz']) {
    const { headers } = await fetch(worker.url + path);
    expect([headers.get('x-frame-options'), headers.get('cache-control')]).toEqual(['DENY', 'no-cache, no-store']);
    expect(Date.parse(headers.get('expires'))).toBeGreaterThan(Date.now());
  }
  const ask = async (origin, method) => {
    const { status, headers } = await fetch(`${worker.url}/connectors`, {
      method: 'OPTIONS',
      headers: { origin, 'access-control-request-method': method },
    });
    return [status, headers.get('access-control-allow-origin')];
  };
  expect(await ask('https://ui.example.com', 'PUT')).toEqual([204, 'https://ui.example.com']);
  expect(await ask('https://ui.example.com', 'DELETE')).toEqual([401, null]);
  expect(await ask('https://example.org', 'PUT')).toEqual([401, null]);
});

test.each([
  [POLICY, 'example.Policy'],
  ['rest.extension.classes', 'example.Extension'],
  ['rest.extension.classes', 'BasicAuthSecurityRestExtension'],
  ['rest.basic.auth.file', file('empty.properties', '# nobody')],
  ['connectors.disabled', 'FileSource'],
  ['connector.disabled', 'Drain'],
  ['rest.basic.auth.fle', 'users.properties'],
  ['response.http.headers.config', 'X-Frame-Options: DENY'],
  ['inter.worker.signature.algorithm', 'HmacSHA512'],
  ['inter.worker.key.generation.algorithm', 'DES'],
  ['producer.partitioner.class', 'example.Partitioner'],
  ['consumer.interceptor.classes', 'example.Decrypt'],
  ['internal.topics.automatic.creation.enable', 'false'],
])('does not start with a value of %s that it cannot obey', async (name, value) => {
  await expect(distributed('refused', { [name]: value })).rejects.toThrow(name);
});

test('pauses a source when 64 MiB wait for Kafka', async () => {
  const counts = { read: 0, written: 0, waiting: 0 };
  const record = {
    topic: 'wide',
    value: Buffer.alloc(512 << 10),
    sourcePartition: null,
    sourceOffset: null,
    onDone: () => counts.written++,
  };
  async function* read() {
    while (counts.read < 200) {
      counts.waiting = Math.max(counts.waiting, counts.read++ - counts.written);
      yield [record];
    }
  }
  await using worker = await standalone(
    { 'value.converter': 'ByteArrayConverter' },
    { connectors: [defineSource({ name: 'Wide', version: '1', options: {}, read })] },
  );
  await request(worker, 'PUT', '/connectors/wide/config', { 'connector.class': 'Wide' });
  await expect.poll(() => counts.written).toBe(200);
  expect(counts.waiting).toBeLessThanOrEqual(128);
});

test('logs unknown settings, and only the ID of a task', async () => {
  allowLoggedErrors('a dead letter was too large, and is written in part (connector=large ');
  const lines = [];
  await using producer = new Producer({ bootstrapServers: broker.bootstrapServers });
  await producer.send({ topic: 'large', value: 'x'.repeat(5_000) });
  const letters = {
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': 'letters',
    'errors.deadletterqueue.topic.replication.factor': '1',
  };
  await using worker = await standalone(
    { 'rest.port': '1', 'producer.max.request.size': 2_000, 'value.converter': 'JsonConverter' },
    {
      start: [{ ...sink, ...letters, name: 'large', topics: 'large' }],
      platform: nodePlatform({ log: { write: (line) => void lines.push(line) } }),
    },
  );
  expect(lines.filter((line) => line.includes('is unknown'))).toEqual([expect.stringContaining('rest.port')]);
  await expect.poll(() => lines.join()).toContain('written in part (connector=large task=0 topic=large ');
  expect(await request(worker, 'GET', '/connectors/large/status')).not.toContain('FAILED');
});

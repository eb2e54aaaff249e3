/** The API on a real broker in memory, called as the pages call it. */
import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { createCertificate } from '@millrace/key-stores';
import { serveHttp } from '@millrace/platform';
import { request as httpRequest } from 'node:http';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { GroupDetails, ListedTopic, Overview, RecordRow, TopicDetails, TopicRow } from '../src/api.js';
import { type ConsoleOptions, type RunningConsole, startConsole } from '../src/index.js';
import { segmentOf } from '../src/segments.js';
import { type ApiBroker, startApiBroker } from './api-broker.js';

let broker: ApiBroker;
let kafka: Kafka;
let console: RunningConsole;
const others: RunningConsole[] = [];

beforeAll(async () => {
  broker = await startApiBroker();
  kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, logLevel: 'silent' });
  console = await startConsole({ bootstrapServers: broker.bootstrapServers, port: 0 });
});
afterAll(async () => {
  await Promise.all([console, ...others].map((one) => one.stop()));
  await broker.stop();
});

async function another(options: Partial<ConsoleOptions>): Promise<RunningConsole> {
  const started = await startConsole({ bootstrapServers: broker.bootstrapServers, port: 0, ...options });
  others.push(started);
  return started;
}

async function call<T>(method: string, path: string, body?: unknown, on: RunningConsole = console): Promise<{ status: number; body: T }> {
  const response = await fetch(`${on.url}${path}`, {
    method,
    ...(body !== undefined && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
  });
  return { status: response.status, body: (await response.json()) as T };
}

/** Everything that a stream sends until it ends, or until there are `enough` records. */
async function stream(path: string, enough: number = Infinity): Promise<{ rows: RecordRow[]; last: string }> {
  const leaving = new AbortController();
  const response = await fetch(`${console.url}${path}`, { signal: leaving.signal });
  const rows: RecordRow[] = [];
  let text = '';
  let last = '';
  for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    const events = text.split('\n\n');
    text = events.pop() ?? '';
    for (const event of events) {
      last = event;
      const [, name, data] = /^event: (\w+)\ndata: (.*)$/.exec(event) ?? [];
      if (name === 'records') rows.push(...(JSON.parse(data ?? '') as RecordRow[]));
    }
    if (rows.length >= enough) {
      leaving.abort();
      break;
    }
  }
  return { rows, last };
}

async function write(topic: string, count: number, partitions: number = 1): Promise<void> {
  await kafka.admin().createTopics([{ topic, partitions }]);
  const producer = kafka.producer();
  const records = Array.from({ length: count }, (_, index) => ({
    key: `key-${index}`,
    value: JSON.stringify({ number: index, shop: index % 2 === 0 ? 'Oslo' : 'Rome' }),
    headers: { trace: `t${index}` },
    partition: index % partitions,
    timestamp: 1_700_000_000_000 + index,
  }));
  await producer.sendBatch(topic, records);
  await producer.close();
}

describe('topics', () => {
  test('are created, changed and deleted', async () => {
    expect(await call('POST', '/api/topics', { name: 'invoices', partitions: 2, configs: { 'cleanup.policy': 'compact' } })).toMatchObject({
      status: 200,
    });
    expect(await call('POST', '/api/topics', { name: 'invoices' })).toMatchObject({ status: 409, body: { code: 'TOPIC_ALREADY_EXISTS' } });
    expect((await call<TopicRow[]>('GET', '/api/topics')).body).toContainEqual(
      expect.objectContaining({ name: 'invoices', partitions: 2, records: 0 }),
    );

    await call('POST', '/api/topics/invoices/partitions', { count: 5 });
    await call('PATCH', '/api/topics/invoices/configs', { name: 'retention.ms', value: '1000' });
    await call('PATCH', '/api/topics/invoices/configs', { name: 'cleanup.policy', value: null });
    const { body: topic } = await call<TopicDetails>('GET', '/api/topics/invoices');
    expect(topic.partitionRows).toHaveLength(5);
    const config = (name: string): unknown => topic.configs.find((one) => one.name === name);
    expect(config('retention.ms')).toMatchObject({ value: '1000', isDefault: false });
    expect(config('cleanup.policy')).toMatchObject({ value: 'delete', isDefault: true });

    await call('DELETE', '/api/topics/invoices');
    expect(await call('GET', '/api/topics/invoices')).toMatchObject({ status: 404, body: { code: 'UNKNOWN_TOPIC_OR_PARTITION' } });
  });

  test('are listed with their retention, and those of a registry and of Connect as internal', async () => {
    const names = ['_schemas', 'connect-configs', 'connect-events', 'docker-connect-status'];
    for (const name of names) await call('POST', '/api/topics', { name, configs: { 'cleanup.policy': 'compact,delete' } });
    await call('GET', '/api/topics');
    await call('PATCH', '/api/topics/_schemas/configs', { name: 'retention.ms', value: '5000' });
    const listed = (await call<ListedTopic[]>('GET', '/api/topics')).body.filter(({ name }) => names.includes(name));
    expect(listed.map(({ isInternal }) => isInternal)).toEqual([true, true, false, true]);
    expect(listed[0]?.retention).toEqual({ policy: 'compact,delete', ms: 5000, bytes: -1 });
  });

  test('name a wrong value as the broker does', async () => {
    await call('POST', '/api/topics', { name: 'wrong' });
    expect(await call('PATCH', '/api/topics/wrong/configs', { name: 'retention.ms', value: 'abc' })).toMatchObject({
      status: 400,
      body: { code: 'INVALID_CONFIG', message: expect.stringContaining('retention.ms') },
    });
  });
});

describe('records', () => {
  beforeAll(() => write('orders', 3_000, 3));

  test('come newest first, from all partitions', async () => {
    const { rows, last } = await stream('/api/topics/orders/records?limit=30');
    expect(rows.map(({ offset }) => offset).toSorted((left, right) => left - right)).toEqual(
      Array.from({ length: 30 }, (_, index) => 990 + Math.floor(index / 3)),
    );
    expect(last).toContain('"isAtLimit":true');
  });

  test.each([
    ['from=oldest&partition=1&limit=2', ['key-1', 'key-4']],
    ['from=offset&at=998&partition=0', ['key-2994', 'key-2997']],
    ['from=time&at=1700000002998', ['key-2998', 'key-2999']],
  ])('begin at a place: %s', async (query, keys) => {
    const { rows } = await stream(`/api/topics/orders/records?${query}`);
    expect(rows.map(({ key }) => key.text).toSorted()).toEqual(keys);
  });

  test.each([
    ['text=ROME&key=key-2999', 1],
    ['text=no such text', 0],
    ['header=trace=t17', 111],
    [`expression=${encodeURIComponent('value.number >= 2990 && value.shop == "Oslo"')}`, 5],
    [`expression=${encodeURIComponent('key.regex("^key-1.$") && partition == 1')}`, 4],
    [`expression=${encodeURIComponent('value.missing > 1')}`, 0],
  ])('are searched through the whole topic: %s', async (filter, count) => {
    const { rows, last } = await stream(`/api/topics/orders/records?limit=5000&${filter}`);
    expect([rows.length, last]).toEqual([count, expect.stringContaining('event: end')]);
  });

  test.each([
    ['value.', 'WRONG_FILTER'],
    ['1 + 1', 'WRONG_FILTER'],
    ['key.matches("(a+)+$")', 'WRONG_FILTER'],
    [`${'[1,2,3,4,5,6,7,8,9].all(x, '.repeat(12)}true${')'.repeat(12)}`, 'WRONG_FILTER'],
  ])('refuse the expression %s', async (expression, code) => {
    const { last } = await stream(`/api/topics/orders/records?expression=${encodeURIComponent(expression)}`);
    expect(last).toContain(`event: failure\ndata: {"code":"${code}"`);
  });

  test('are searched with a loop', async () => {
    const expression = encodeURIComponent('[0, 1].exists(n, n == offset)');
    expect((await stream(`/api/topics/orders/records?from=oldest&partition=0&limit=2&expression=${expression}`)).rows).toHaveLength(2);
  });

  test('are exported whole, also beyond the limit of the list', async () => {
    await write('exported', 12_000, 2);
    const producer = kafka.producer();
    const value = Buffer.alloc(100_000, 0xff);
    await producer.send({ topic: 'exported', key: 'photo', value, partition: 0, timestamp: 5, headers: { kind: 'raw' } });
    await producer.close();
    const lines = async (query: string): Promise<unknown[]> =>
      (await (await fetch(`${console.url}/api/topics/exported/export?${query}`)).text())
        .split('\n')
        .slice(0, -1)
        .map((line) => JSON.parse(line));
    expect(await lines('text=Oslo')).toHaveLength(6_000);
    expect(await lines('key=photo')).toEqual([
      { partition: 0, offset: 6_000, timestamp: 5, key: 'photo', value: { base64: value.toString('base64') }, headers: [['kind', 'raw']] },
    ]);
    expect(await call('GET', '/api/topics/missing/export')).toMatchObject({ status: 404 });
    expect((await call('GET', '/api/topics/exported/export?partition=2')).body).toMatchObject({
      message: 'partition=2: the last partition of exported is 1',
    });
  });

  test('are followed live', async () => {
    await write('live', 1);
    const following = stream('/api/topics/live/records?live=true', 2);
    await expect.poll(async () => (await call('POST', '/api/topics/live/records', { key: 'k', value: 'new' })).status).toBe(200);
    const { rows } = await following;
    expect(rows.map(({ value }) => value.text)).toContain('new');
  });

  test('are written, read one by one, and copied byte for byte', async () => {
    await write('sources', 0);
    await write('copies', 0);
    const value = new Uint8Array([0xff, 0, 1]);
    const producer = kafka.producer();
    await producer.send({ topic: 'sources', key: 'k', value, headers: { h: 'v' } });
    await producer.close();
    expect((await call<RecordRow>('GET', '/api/topics/sources/records/0/0')).body).toMatchObject({
      key: { format: 'text', text: 'k' },
      value: { format: 'binary', text: 'ff0001', bytes: 3 },
      headers: [['h', { text: 'v' }]],
    });
    await call('POST', '/api/topics/sources/records/0/0/copies', { topic: 'copies' });
    const copy = await fetch(`${console.url}/api/topics/copies/records/0/0/value`);
    expect(new Uint8Array(await copy.arrayBuffer())).toEqual(value);
    expect(await call('GET', '/api/topics/sources/records/0/7')).toMatchObject({ status: 404, body: { code: 'NO_RECORD' } });
  });

  test('writes a record with its timestamp, and refuses what it would ignore', async () => {
    await write('stamped', 0);
    const records = '/api/topics/stamped/records';
    for (const [path, body, message] of [
      [records, { value: 'v', timestamp: '2026-01-01' }, 'timestamp: expected milliseconds'],
      [records, { value: 'v', Key: 'k' }, "'Key' is unknown"],
      [records, { value: { encoding: 'hex', text: '00', schemaID: 1 } }, "'schemaID' is unknown"],
      [`${records}/0/0/copies`, { topic: 'stamped', partition: 1 }, "'partition' is unknown"],
    ] as const)
      expect(await call('POST', path, body)).toMatchObject({ status: 400, body: { message: expect.stringContaining(message) } });
    const timestamp = Date.now() - 60_000;
    await call('POST', records, { value: 'v', partition: 0, timestamp });
    expect((await call('GET', `${records}/0/0`)).body).toMatchObject({ timestamp });
  });

  test('show the beginning of a large value', async () => {
    await kafka.admin().createTopics([{ topic: 'large', partitions: 1, configs: { 'max.message.bytes': '30000000' } }]);
    const producer = kafka.producer({ maxRequestSize: 30_000_000 });
    await producer.send({ topic: 'large', value: 'x'.repeat(20_000_000) });
    await producer.close();
    const [row] = (await stream('/api/topics/large/records')).rows;
    expect(row?.value).toMatchObject({ bytes: 20_000_000, isCut: true });
    expect(row?.value.text.length).toBeLessThan(5_000);
  });
});

describe('groups', () => {
  test('are opened and deleted whatever their name is', async () => {
    await write('dots', 1);
    const names = ['..', '.', '=..', '%2e%2e'];
    const admin = kafka.admin();
    for (const name of names) await admin.alterConsumerGroupOffsets(name, [{ topic: 'dots', partition: 0, offset: 0 }]);
    await admin.close();
    for (const name of names) {
      await expect.poll(async () => (await call<GroupDetails>('GET', `/api/groups/${segmentOf(name)}`)).body.groupId).toBe(name);
      expect((await call('DELETE', `/api/groups/${segmentOf(name)}`)).status).toBe(200);
    }
    expect(await call('DELETE', `/api/connectors/${segmentOf('..')}`)).toMatchObject({ status: 400 });
  });

  test('have their lag, and new offsets after a preview', async () => {
    await write('jobs', 10);
    const consumer = kafka.consumer({ groupId: 'a/b %', autoOffsetReset: 'earliest', enableAutoCommit: false });
    consumer.subscribe('jobs');
    await expect.poll(async () => (await consumer.poll()).count).toBeGreaterThan(0);
    await consumer.commit([{ topic: 'jobs', partition: 0, offset: 7 }]);
    const path = `/api/groups/${encodeURIComponent('a/b %')}`;
    await expect
      .poll(async () => (await call<GroupDetails>('GET', path)).body)
      .toMatchObject({ lag: 3, state: 'Stable', members: [{ partitions: 1 }] });
    expect((await call<TopicDetails>('GET', '/api/topics/jobs')).body.lags).toEqual({ 0: { groupId: 'a/b %', lag: 3 } });

    const change = { topic: 'jobs', to: 'shift', value: -5 };
    expect((await call('POST', `${path}/preview`, change)).body).toEqual([
      { topic: 'jobs', partition: 0, from: 7, to: 2, skipped: 0, repeated: 5, isExact: true },
    ]);
    expect(await call('POST', `${path}/offsets`, change)).toMatchObject({ status: 409, body: { code: 'NON_EMPTY_GROUP' } });
    await consumer.close();
    await expect.poll(async () => (await call('POST', `${path}/offsets`, change)).status).toBe(200);
    await expect.poll(async () => (await call<GroupDetails>('GET', path)).body.lag).toBe(8);
  });
});

test('the overview lists a group with a member that is far behind', async () => {
  await write('backlog', 11_000);
  const consumer = kafka.consumer({ groupId: 'slow', autoOffsetReset: 'earliest', enableAutoCommit: false });
  consumer.subscribe('backlog');
  await expect.poll(async () => (await consumer.poll()).count).toBeGreaterThan(0);
  await consumer.commit([{ topic: 'backlog', partition: 0, offset: 1 }]);
  await expect
    .poll(async () => (await call<Overview>('GET', '/api/overview')).body.problems)
    .toContainEqual({
      severity: 'warning',
      title: 'slow',
      detail: expect.stringContaining('behind: 10,999 records wait'),
      link: '/groups/slow',
    });
  await consumer.close();
});

test('the overview has the broker, the quorum and the busiest topics', async () => {
  const { body } = await call<Overview>('GET', '/api/overview');
  expect(body).toMatchObject({
    brokers: [{ problems: [] }],
    quorum: { replicas: [{ role: 'leader', lag: 0 }] },
    clusterId: broker.clusterId,
  });
});

describe('protection', () => {
  /** `fetch` does not send these headers as given. */
  function statusOf(headers: Record<string, string>, method: string = 'GET'): Promise<number | undefined> {
    return new Promise((resolve, reject) => {
      httpRequest(`${console.url}/api/topics/orders`, { method, headers }, (response) => {
        response.resume();
        resolve(response.statusCode);
      })
        .on('error', reject)
        .end();
    });
  }
  const host = 'localhost:1';

  test.each([
    ['a name that another site points to this machine', { host: 'evil.example' }, 'GET'],
    ['a request from another site', { host, origin: 'https://evil.example' }, 'DELETE'],
    ['a request from another port of this machine', { host, origin: 'http://localhost:3000' }, 'DELETE'],
    ['a request from a sandboxed page', { host, origin: 'null' }, 'DELETE'],
    ['an image of another site', { host, 'sec-fetch-site': 'cross-site' }, 'GET'],
  ])('refuses %s', async (_, headers, method) => expect(await statusOf(headers, method)).toBe(403));

  test('accepts its own pages', async () =>
    expect(await statusOf({ host, origin: `http://${host}`, 'sec-fetch-site': 'same-origin' })).toBe(200));

  test('refuses forms, which other sites can send without asking', async () => {
    const response = await fetch(`${console.url}/api/topics`, {
      method: 'POST',
      body: '{"name":"x"}',
      headers: { 'content-type': 'text/plain' },
    });
    expect(response.status).toBe(415);
  });

  test('hides the secrets of Connect and the registry from a viewer, whatever their topic is called', async () => {
    const secrets = [
      ['connector-shop', '{"properties":{"database.password":"hunter2"}}'],
      ['task-shop-0', '{"properties":{"database.password":"hunter2"}}'],
      ['status-task-shop-0', '{"state":"FAILED","trace":"no driver for jdbc:mysql://db?password=hunter2"}'],
      ['session-key', '{"key":"hunter2","algorithm":"HmacSHA256"}'],
      ['millrace:{"keytype":"MILLRACE_EXPORTER","name":"away","magic":0}', '{"config":{"basic.auth.user.info":"ada:hunter2"}}'],
      ['millrace:{"keytype":"MILLRACE_KEK","name":"main","magic":0}', '{"kmsProps":{"secret":"hunter2"}}'],
      ['{"keytype":"SCHEMA","subject":"a","version":1,"magic":1}', '{"metadata":{"properties":{"a":"hunter2"},"sensitive":["a"]}}'],
      ['{"keytype":"CONFIG","magic":0}', '{"defaultRuleSet":{"domainRules":[{"params":{"secret":"hunter2"}}]}}'],
    ];
    const harmless = [
      ['task-17', '{"title":"water the plants"}'],
      ['{"keytype":"SCHEMA","subject":"b","version":1,"magic":1}', '{"schema":"\\"plants\\""}'],
    ];
    const producer = kafka.producer();
    await producer.sendBatch(
      'old.configs',
      [...secrets, ...harmless].map(([key, value]) => ({ key: key!, value: value! })),
    );
    await producer.send({ topic: '_dek_registry_keys', value: 'hunter2' });
    await producer.close();
    const { url } = await another({ users: 'vera: pw, viewer\nedith: pw, editor' });
    const read = async (user: string, path: string): Promise<string> => {
      const response = await fetch(`${url}/api/topics/${path}`, { headers: { authorization: `Basic ${btoa(`${user}:pw`)}` } });
      return response.text();
    };
    const paths = ['records', 'export', 'records/0/0', 'records/0/0/value'];
    for (const path of [...paths.map((one) => `old.configs/${one}`), '_dek_registry_keys/export']) {
      expect(await read('edith', path)).toContain('hunter2');
      const shown = await read('vera', path);
      expect(shown).toContain('It needs the role editor');
      expect(shown).not.toContain('hunter2');
    }
    expect((await read('vera', 'old.configs/export')).match(/plants/g)).toHaveLength(2);
    expect(await read('edith', 'old.configs/export?text=hunter')).toContain('connector-shop');
    expect(await read('vera', 'old.configs/export?text=hunter')).toBe('');
  });

  test('changes nothing in read-only mode', async () => {
    const careful = await another({ isReadOnly: true });
    expect(await call('DELETE', '/api/topics/orders', undefined, careful)).toMatchObject({ status: 403, body: { code: 'READ_ONLY' } });
    expect(await call('POST', '/api/groups/none/preview', { topic: 'orders', to: 'latest' }, careful)).toMatchObject({ status: 404 });
    expect((await call<TopicRow[]>('GET', '/api/topics', undefined, careful)).body.length).toBeGreaterThan(0);
  });
});

test('says that the cluster does not respond, and that there is no registry', async () => {
  const lost = await another({ bootstrapServers: '127.0.0.1:1' });
  expect(await call('GET', '/api/topics', undefined, lost)).toMatchObject({
    status: 503,
    body: { code: 'UNREACHABLE', message: expect.stringContaining('127.0.0.1:1') },
  });
  expect(await call('GET', '/api/subjects', undefined, lost)).toMatchObject({ status: 404, body: { code: 'NO_REGISTRY' } });
});

test('tells a registry that is down from a subject that is missing', async () => {
  const lost = await another({ schemaRegistryUrl: 'http://127.0.0.1:2', connectUrl: console.url });
  expect(await call('GET', '/api/subjects/orders', undefined, lost)).toMatchObject({ status: 503, body: { code: 'UNREACHABLE_REGISTRY' } });
  expect((await call('GET', '/api/connectors', undefined, lost)).body).toMatchObject({
    message: expect.stringContaining('Is this the address of a Connect worker?'),
  });
});

test('does not call a failing registry again for each record', async () => {
  let requests = 0;
  const failing = await serveHttp({ host: '127.0.0.1', port: 0 }, (_, response) => {
    requests++;
    response.writeHead(500).end();
  });
  const producer = kafka.producer();
  await producer.sendBatch(
    'framed',
    Array.from({ length: 100 }, () => ({ value: Uint8Array.of(0, 0, 0, 0, 7, 2) })),
  );
  await producer.close();
  const { url } = await another({ schemaRegistryUrl: `http://127.0.0.1:${failing.port}` });
  expect(await (await fetch(`${url}/api/topics/framed/records`)).text()).toContain('"scanned":100');
  expect(requests).toBeLessThan(100);
  await failing.close();
});

test.each([
  [{ schemaRegistryUrl: 'localhost:8081' }, "'localhost:8081' of the schema registry"],
  [{ connectUrl: 'ada:secret@localhost:8083' }, "'localhost:8083' of the Connect worker"],
  [{ metricsUrls: ['9404'] }, "'9404' of metrics"],
])('does not start with the address in %j', (options, text) => expect(another(options)).rejects.toThrow(`${text}: expected a URL`));

test('uses a cluster that requires TLS and a login', async () => {
  const validity = { validFromMs: Date.now() - 60_000, validForDays: 1 };
  const authority = createCertificate({ commonName: 'authority', issuer: null, ...validity });
  const { key, cert } = createCertificate({ commonName: 'broker', issuer: authority, hosts: ['127.0.0.1'], ...validity });
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret" user_admin="secret";';
  const guarded = await startBroker({
    logLevel: 'silent',
    properties: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': key,
      'ssl.keystore.certificate.chain': cert,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': authority.cert,
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': login,
    },
  });
  const client = {
    securityProtocol: 'SASL_SSL',
    ssl: { truststoreCertificates: authority.cert },
    sasl: { mechanism: 'PLAIN', username: 'admin', password: 'secret' },
  } as const;
  const known = await startConsole({ bootstrapServers: guarded.bootstrapServers, port: 0, client });
  try {
    await call('POST', '/api/topics', { name: 'secrets', partitions: 1 }, known);
    await call('POST', '/api/topics/secrets/records', { key: null, value: 'hidden' }, known);
    expect((await call('GET', '/api/topics/secrets/records/0/0', undefined, known)).body).toMatchObject({ value: { text: 'hidden' } });
    expect((await call('GET', '/api/settings', undefined, known)).body).toMatchObject({ isSecured: true });
  } finally {
    await known.stop();
    await guarded.stop();
  }
});

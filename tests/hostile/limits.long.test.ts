/** Tries the limits of docs/reference/limits.md against the programs, each in its own process with a small heap. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Admin } from '@millrace/admin';
import { apiTable } from '@millrace/broker';
import { Consumer } from '@millrace/client';
import { encodeMetrics } from '@millrace/network-client';
import {
  decodeResponseHeader,
  encodeRequestFrame,
  ensureCodec,
  ErrorCode,
  Reader,
  RecordBatchBuilder,
  ZERO_UUID,
} from '@millrace/protocol';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { workerProperties } from '../connect/worker-properties.js';
import { BrokerProcess } from '../processes/broker-program.js';
import { freePort } from '../processes/free-port.js';
import { bundleProgram, type Program } from '../processes/program.js';
import { RegistryProcess } from '../processes/registry-program.js';
import { MEBIBYTE } from './process-memory.js';
import { RawClient } from './raw-client.js';

const SMALL_HEAP = '--max-old-space-size=256';
const directory = mkdtempSync(join(tmpdir(), 'millrace-limits-'));
const programs: Program[] = [];
const children: ChildProcess[] = [];
const opened: RawClient[] = [];
let broker: BrokerProcess;
let admin: Admin;
let ports: { plain: number; sasl: number; metrics: number };

const times = <T>(length: number, one: (index: number) => T): T[] => Array.from({ length }, (_, index) => one(index));
const bundled = (name: Parameters<typeof bundleProgram>[0]): Program => programs[programs.push(bundleProgram(name)) - 1]!;

beforeAll(async () => {
  ports = { plain: await freePort(), sasl: await freePort(), metrics: await freePort() };
  const endpoints = `PLAINTEXT://127.0.0.1:${ports.plain},SASL_PLAINTEXT://127.0.0.1:${ports.sasl}`;
  const properties = {
    listeners: `${endpoints},CONTROLLER://127.0.0.1:0`,
    'advertised.listeners': endpoints,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
    'auto.create.topics.enable': 'false',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'metrics.port': String(ports.metrics),
    'metrics.host': '127.0.0.1',
  };
  const runBy = ['env', `NODE_OPTIONS=${SMALL_HEAP}`];
  broker = await BrokerProcess.start(bundled('millrace-broker'), { directory: join(directory, 'data'), properties, runBy });
  admin = new Admin({ bootstrapServers: `127.0.0.1:${ports.plain}` });
  await admin.createTopics([{ topic: 't', partitions: 1 }]);
  await admin.alterConsumerGroupOffsets('g', [{ topic: 't', partition: 0, offset: 1 }]);
});

afterEach(async () => {
  for (const client of opened.splice(0)) client.destroy();
  expect(await admin.listTopics()).not.toEqual([]);
  expect(broker.errors).toEqual([]);
});

afterAll(async () => {
  for (const child of children) if (child.kill('SIGKILL')) await once(child, 'exit');
  await admin?.close();
  await broker?.stop();
  for (const program of programs) program.remove();
  rmSync(directory, { recursive: true, force: true });
});

/** The result sends a request, and returns its response or null if the broker closes the connection. */
async function connect(port = ports.plain) {
  const client = await RawClient.connect(port);
  opened.push(client);
  // eslint-disable-next-line typescript/no-explicit-any -- the type depends on the name of the API
  return async (name: string, apiVersion: number, message: object, clientId = 'limits'): Promise<any> => {
    const api = apiTable.find((row) => row.name === name)!;
    const { request, response } = await api.load();
    const header = { apiKey: api.key, apiVersion, correlationId: 1, clientId };
    client.send(Buffer.concat(encodeRequestFrame(header, request, message as never) as Uint8Array[]));
    const frame = await client.frame();
    if (frame === null) return null;
    const reader = new Reader(frame);
    decodeResponseHeader(reader, response, apiVersion);
    return response.decode(reader, apiVersion);
  };
}

const send = async (name: string, version: number, message: object, clientId?: string) =>
  (await connect())(name, version, message, clientId);

async function scrape(): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${ports.metrics}/metrics`);
  expect(response.status).toBe(200);
  return response.text();
}

describe('the broker', () => {
  test('limits names', async () => {
    const heartbeat = async (length: number) =>
      (await send('Heartbeat', 4, { groupId: 'g'.repeat(length), generationId: 1, memberId: 'm' })).errorCode;
    expect([await heartbeat(4096), await heartbeat(4097)]).toEqual([ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.INVALID_REQUEST]);
    expect((await send('ApiVersions', 0, {}, 'c'.repeat(4097))).errorCode).toBe(ErrorCode.INVALID_REQUEST);
    const software = { clientSoftwareName: 's'.repeat(257), clientSoftwareVersion: '1' };
    expect((await send('ApiVersions', 3, software)).errorCode).toBe(ErrorCode.INVALID_REQUEST);
    await admin.fenceProducer('p'.repeat(16_000));
    const init = { transactionalId: 'p'.repeat(16_001), transactionTimeoutMs: 1000 };
    expect((await send('InitProducerId', 4, init)).errorCode).toBe(ErrorCode.INVALID_REQUEST);
    const leave = { groupId: 'g', members: [{ memberId: 'm', reason: 'r'.repeat(MEBIBYTE + 1) }] };
    expect((await send('LeaveGroup', 5, leave)).errorCode).toBe(ErrorCode.INVALID_REQUEST);
    const topics = times(2000, (index) => ({ name: String(index).padStart(17_000, 'x') }));
    expect(await send('Metadata', 9, { topics, allowAutoTopicCreation: false })).toBeNull();
    await expect.poll(() => broker.output).toContain('MetadataRequest: name has 17000 characters, but the limit is 4096');
  });

  test('limits lists', async () => {
    const describe = (topic: string, count: number) =>
      send('DescribeLogDirs', 4, { topics: [{ topic, partitions: times(count, Number) }] });
    expect((await describe('t', 249_999)).errorCode).toBe(ErrorCode.NONE);
    expect(await describe('t', 250_000)).toBeNull();
    expect((await describe('t'.repeat(4000), 16_000)).errorCode).toBe(ErrorCode.INVALID_REQUEST);
    const unknownTags = times(10_001, (index) => ({ tag: 100 + index, data: new Uint8Array(0) }));
    expect(await send('ListGroups', 4, { statesFilter: [], unknownTags })).toBeNull();
    const filter = {
      resourceTypeFilter: 1,
      resourceNameFilter: null,
      principalFilter: null,
      hostFilter: null,
      operation: 1,
      permissionType: 1,
    };
    expect(await send('DeleteAcls', 3, { filters: times(10_001, () => filter) })).toBeNull();
    expect(
      (await send('DescribeDelegationToken', 3, { owners: times(1001, () => ({ principalType: 'User', principalName: 'a' })) })).errorCode,
    ).toBe(ErrorCode.INVALID_REQUEST);
    const protocols = times(101, (index) => ({ name: String(index), metadata: new Uint8Array(0) }));
    const joining = { groupId: 'j', sessionTimeoutMs: 30_000, memberId: '', protocolType: 'consumer', protocols };
    expect((await send('JoinGroup', 7, joining)).errorCode).toBe(ErrorCode.INVALID_REQUEST);
    const groups = (count: number, nameOf: (index: number) => string) => ({
      resources: times(count, (index) => ({ resourceType: 32, resourceName: nameOf(index), configurationKeys: null })),
      includeDocumentation: true,
    });
    expect(await send('DescribeConfigs', 4, groups(10_001, String))).toBeNull();
    expect(
      await send(
        'DescribeConfigs',
        4,
        groups(101, () => 'g'),
      ),
    ).toBeNull();
    expect(
      (
        await send(
          'DescribeConfigs',
          4,
          groups(100, () => 'g'),
        )
      ).results,
    ).toHaveLength(100);
    const topics = [{ name: 'many', numPartitions: 10_001, replicationFactor: 1, assignments: [], configs: [] }];
    expect((await send('CreateTopics', 7, { topics, timeoutMs: 1000 })).topics[0].errorCode).toBe(ErrorCode.POLICY_VIOLATION);
  });

  test('gives an item at most three results', async () => {
    const all = await send('OffsetFetch', 8, { groups: times(1000, () => ({ groupId: 'g', topics: null })) });
    expect(all.groups).toHaveLength(3);
    const named = await send('OffsetFetch', 7, { groupId: 'g', topics: [{ name: 't', partitionIndexes: times(1000, () => 0) }] });
    expect(named.topics[0].partitions).toHaveLength(3);
    expect((await send('DescribeGroups', 5, { groups: times(1000, () => 'g') })).groups).toHaveLength(3);
    const [{ topicId }] = (await send('Metadata', 12, { topics: [{ name: 't' }] })).topics;
    expect((await send('Metadata', 12, { topics: times(1000, (index) => ({ topicId, name: String(index) })) })).topics).toHaveLength(1);
  });

  test('limits patterns', async () => {
    await admin.fenceProducer('p'.repeat(16_000));
    const list = async (transactionalIdPattern: string) =>
      (await send('ListTransactions', 2, { stateFilters: [], producerIdFilters: [], transactionalIdPattern })).errorCode;
    expect(await list('p.*')).toBe(ErrorCode.NONE);
    for (const pattern of ['.{0,999}'.repeat(600), 'p'.repeat(32_768), '.{0,999}'])
      expect(await list(pattern)).toBe(ErrorCode.INVALID_REGULAR_EXPRESSION);
  });

  test('keeps nothing about a client before its login, and little afterwards', async () => {
    await admin.alterClientQuotas([{ entity: { 'client-id': null }, quotas: { request_percentage: 1e6 } }]);
    const [stranger, known] = [await connect(ports.sasl), await connect()];
    await stranger('ApiVersions', 3, { clientSoftwareName: 'stranger', clientSoftwareVersion: '1' }, 'stranger');
    await known('ApiVersions', 3, { clientSoftwareName: 'known', clientSoftwareVersion: '1' }, 'known'.padEnd(4096, 'x'));
    const metrics = await scrape();
    expect(metrics.match(/.*stranger.*/g)).toBeNull();
    expect(/client_id="(knownx+-[\da-f]+)"/.exec(metrics)?.[1]?.length).toBeLessThanOrEqual(256);
    await admin.alterClientQuotas([{ entity: { 'client-id': null }, quotas: { request_percentage: null } }]);
  });

  test('limits the name of a new topic', async () => {
    const topics = [249, 250].map((length) => ({
      name: 'n'.repeat(length),
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    }));
    const create = async (topic: object) => (await send('CreateTopics', 7, { topics: [topic], timeoutMs: 60_000 })).topics[0].errorCode;
    expect(await Promise.all(topics.map(create))).toEqual([ErrorCode.NONE, ErrorCode.INVALID_TOPIC_EXCEPTION]);
  });

  test('forgets the oldest of 10,001 clients with a quota', async () => {
    await admin.alterClientQuotas([{ entity: { 'client-id': null }, quotas: { request_percentage: 1e6 } }]);
    const call = await connect();
    for (let index = 0; index <= 10_000; index++) await call('ListGroups', 0, {}, `quota-${index}-`.padEnd(4096, 'x'));
    const metrics = await scrape();
    expect([0, 10, 10_000].map((index) => metrics.includes(`"quota-${index}-`))).toEqual([false, true, true]);
    await admin.alterClientQuotas([{ entity: { 'client-id': null }, quotas: { request_percentage: null } }]);
  });

  test('limits the metrics that clients push, and forgets them', async () => {
    await admin.alterConfigs([{ type: 'client-metrics', name: 'all', changes: [{ name: 'metrics', value: '*' }] }]);
    const call = await connect();
    const push = async (metrics: Uint8Array): Promise<number> => {
      const { clientInstanceId, subscriptionId } = await call('GetTelemetrySubscriptions', 0, { clientInstanceId: ZERO_UUID });
      const request = { clientInstanceId, subscriptionId, terminating: false, compressionType: 1, metrics: gzipSync(metrics) };
      return (await call('PushTelemetry', 0, request)).errorCode;
    };
    const point = (name: string, value: number, a = '') =>
      encodeMetrics([{ name: `org.apache.kafka.producer.${name}`, attributes: { a }, value, kind: 'gauge' }], 0, 1);
    const large = point('large', 1, 'x'.repeat(9e6));
    for (let count = 0; count < 30; count++) expect(await push(large)).toBe(ErrorCode.NONE);
    expect(await push(Buffer.alloc(10_000_000, Uint8Array.of(0x0a, 0)))).toBe(ErrorCode.INVALID_RECORD);
    expect(await push(point('balance.total', -1))).toBe(ErrorCode.NONE);
    expect((await scrape()).match(/^kafka_producer_large\{/gm)).toHaveLength(6);
    opened.pop()!.destroy();
    await expect.poll(async () => (await scrape()).includes('kafka_producer_large')).toBe(false);
  });

  test('limits the bytes of fetch sessions', async () => {
    const call = await connect();
    const sessions: number[] = [];
    for (let count = 0; count < 3; count++) {
      const partitions = times(7000, (partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1 }));
      const topics = [{ topic: 'x'.repeat(4000), partitions }];
      sessions.push((await call('Fetch', 12, { maxWaitMs: 0, minBytes: 0, sessionEpoch: 0, topics })).sessionId);
    }
    expect(sessions.map((id) => id !== 0)).toEqual([true, true, false]);
    for (const sessionId of sessions) await call('Fetch', 12, { maxWaitMs: 0, minBytes: 0, sessionId, sessionEpoch: -1, topics: [] });
  });

  test('limits a batch after decompression, and the refused records that it lists', async () => {
    await ensureCodec(4);
    const configs = { 'max.decompressed.message.bytes': '150000000' };
    await admin.createTopics([
      { topic: 'large', configs },
      { topic: 'compacted', configs: { 'cleanup.policy': 'compact' } },
    ]);
    const produce = async (name: string, count: number, bytes: number) => {
      const builder = new RecordBatchBuilder({ codec: 4, maxBytes: 2e9 });
      for (let index = 0; index < count; index++) builder.append(1_760_000_000_000, null, new Uint8Array(bytes));
      const topicData = [{ name, partitionData: [{ index: 0, records: builder.build() }] }];
      return (await send('Produce', 9, { acks: 1, timeoutMs: 60_000, topicData })).responses[0].partitionResponses[0];
    };
    expect((await produce('t', 135, 1e6)).errorCode).toBe(ErrorCode.INVALID_RECORD);
    expect((await produce('large', 135, 1e6)).errorCode).toBe(ErrorCode.NONE);
    const consumer = new Consumer({ bootstrapServers: `127.0.0.1:${ports.plain}`, autoOffsetReset: 'earliest' });
    onTestFinished(() => consumer.close());
    consumer.assign([{ topic: 'large', partition: 0 }]);
    await expect(consumer.poll({ timeoutMs: 60_000 })).rejects.toThrow(String(128 * MEBIBYTE));
    const topics = [{ name: 'large', partitions: [{ partitionIndex: 0, timestamp: 1 }] }];
    expect((await send('ListOffsets', 7, { replicaId: -1, topics })).topics[0].partitions[0]).toMatchObject({ errorCode: 0, offset: 0 });
    expect((await produce('compacted', 20_000, 1)).recordErrors).toHaveLength(10_000);
  });
});

async function status(url: string, body: unknown, headers: Record<string, string> = {}): Promise<number> {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const response = await fetch(url, { method: 'POST', body: text, headers: { 'content-type': 'application/json', ...headers } });
  await response.arrayBuffer();
  return response.status;
}

/** Only claims the size: a server that closes the connection during an upload can cut off its own response. */
async function statusOfSize(url: string, bytes: number, sentBytes = 0): Promise<string> {
  const { hostname, port, host, pathname } = new URL(url);
  const socket = createConnection({ host: hostname, port: Number(port) }).on('error', () => {});
  onTestFinished(() => void socket.destroy());
  socket.write(
    `POST ${pathname} HTTP/1.1\r\nhost: ${host}\r\norigin: http://${host}\r\ncontent-type: application/json\r\ncontent-length: ${bytes}\r\n\r\n`,
  );
  socket.write(Buffer.alloc(sentBytes, ' '));
  return new Promise((resolve) =>
    socket.once('data', (data) => resolve(String(data).split(' ')[1]!)).once('close', () => resolve('closed')),
  );
}

describe('the registry', () => {
  let registry: RegistryProcess;
  let url: string;
  const check = (schema: unknown, more = {}) =>
    status(`${url}/compatibility/subjects/a/versions`, { schema: JSON.stringify(schema), ...more });

  beforeAll(async () => {
    const environment = {
      NODE_OPTIONS: SMALL_HEAP,
      SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: `127.0.0.1:${ports.plain}`,
      SCHEMA_REGISTRY_LISTENERS: 'http://127.0.0.1:0',
      SCHEMA_REGISTRY_HOST_NAME: '127.0.0.1',
    };
    registry = new RegistryProcess(bundled('millrace-schema-registry'), [], environment);
    url = await registry.url;
  });

  afterAll(async () => {
    registry.signal('SIGTERM');
    expect(await registry.ended).toBe(0);
  });

  test('limits the parsed schemas that it keeps', async () => {
    for (let index = 0; index < 50; index++)
      expect(await check({ type: 'record', name: `A${index}`, doc: 'x'.repeat(index < 20 ? 4e6 : 1e6), fields: [] })).toBe(200);
    for (let index = 0; index < 12; index++)
      expect(await check({ title: `A${index}`, anyOf: times(40_000, () => ({})) }, { schemaType: 'JSON' })).toBe(200);
  });

  test('limits schemas', async () => {
    expect(await check({ anyOf: times(2_000_000, () => ({})) }, { schemaType: 'JSON' })).toBe(422);
    expect(await check({ anyOf: times(199_000, () => ({})) }, { schemaType: 'JSON' })).toBe(200);
    expect(await check({ type: 'int', doc: 'x'.repeat(8 * MEBIBYTE) })).toBe(422);
    expect(await check(times(501, Number).reduce<unknown>((items) => ({ type: 'array', items }), 'int'))).toBe(422);
    const patternProperties = Object.fromEntries(times(3, (index) => [`${'.{0,999}'.repeat(9)}${index}`, {}]));
    expect(
      await status(`${url}/subjects/p/versions`, { schemaType: 'JSON', schema: JSON.stringify({ type: 'object', patternProperties }) }),
    ).toBe(200);
    const schema = JSON.stringify({ type: 'object', properties: { a: {} } });
    expect(await status(`${url}/compatibility/subjects/p/versions`, { schemaType: 'JSON', schema })).toBe(422);
  });

  test('limits requests', async () => {
    expect(await statusOfSize(`${url}/subjects/a`, 16 * MEBIBYTE + 1)).toBe('413');
    expect(await status(`${url}/subjects/a`, `[${'{},'.repeat(5e6)}{}]`)).toBe(400);
    expect(await status(`${url}/subjects/${'s'.repeat(10_001)}`, {})).toBe(414);
    expect(await status(`${url}/associations:batchGet`, { requests: times(10_001, () => ({})) })).toBe(422);
    const unfinished = times(5, () => statusOfSize(`${url}/subjects/a`, 16 * MEBIBYTE, 15 * MEBIBYTE));
    expect(['503', 'closed']).toContain(await Promise.race(unfinished));
    expect(await check('int')).toBe(200);
  });

  test('takes large requests again when the clients of earlier ones have left', async () => {
    await expect.poll(() => check('int', { padding: 'x'.repeat(15 * MEBIBYTE) }).catch(() => 0)).toBe(200);
  });
});

/** Starts a program, and resolves when it responds on the port. */
async function serve(args: readonly string[], port: number): Promise<string> {
  children.push(spawn(process.execPath, [SMALL_HEAP, ...args], { stdio: ['ignore', 'ignore', 'inherit'] }));
  const url = `http://127.0.0.1:${port}`;
  await expect
    .poll(() =>
      fetch(url, { headers: { connection: 'close' } }).then(
        () => true,
        () => false,
      ),
    )
    .toBe(true);
  return url;
}

test('Connect limits the body of a request', async () => {
  const port = await freePort();
  const properties = { ...workerProperties(`127.0.0.1:${ports.plain}`), listeners: `http://127.0.0.1:${port}` };
  const file = join(directory, 'worker.properties');
  writeFileSync(
    file,
    Object.entries(properties)
      .map((pair) => pair.join('='))
      .join('\n'),
  );
  const url = await serve([bundled('millrace-connect').path, file], port);
  expect(await statusOfSize(`${url}/connectors`, 16 * MEBIBYTE + 1)).toBe('413');
});

test('the gateway limits the connections of an address', async () => {
  const port = await freePort();
  const flags = ['--bootstrap-server', `127.0.0.1:${ports.plain}`, '--allowed-origin', 'http://localhost', '--port', String(port)];
  await serve([bundled('millrace').path, 'gateway', ...flags], port);
  for (let count = 0; count < 101; count++) opened.push(await RawClient.connect(port));
  await opened.at(-1)!.closed;
  expect(opened[0]!.isClosed).toBe(false);
});

test('the console limits bodies and wrong passwords', async () => {
  const port = await freePort();
  const options = { bootstrapServers: `127.0.0.1:${ports.plain}`, port, users: 'ada: secret, admin' };
  const script = `import { startConsole } from '@millrace/console'; await startConsole(${JSON.stringify(options)});`;
  const url = await serve(['--conditions=@millrace/source', '--import=tsx', '--input-type=module', '--eval', script], port);
  expect(await statusOfSize(`${url}/api/login`, 4097)).toBe('400');
  const statuses: number[] = [];
  for (let count = 0; count < 11; count++) statuses.push(await status(`${url}/api/login`, { name: 'ada', password: 'wrong' }));
  expect(statuses).toEqual([...times(10, () => 401), 429]);
});

/** Tries the limits of docs/reference/cluster.md against a broker in its own process with a small heap. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Admin } from '@millrace/admin';
import { apiTable } from '@millrace/broker/internal';
import { encodeMetrics } from '@millrace/network-client';
import {
  decodeResponseHeader,
  encodeRequestFrame,
  ensureCodec,
  ErrorCode,
  Reader,
  RecordBatchBuilder,
  Writer,
  ZERO_UUID,
} from '@millrace/protocol/internal';
import { consumerProtocolSubscription } from '@millrace/protocol/messages/consumer-protocol-subscription';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { BrokerProcess } from '../processes/broker-program.js';
import { freePort } from '../processes/free-port.js';
import { bundleProgram, type Program } from '../processes/program.js';
import { MEBIBYTE } from './process-memory.js';
import { RawClient } from './raw-client.js';
import { apiVersionsFrame, framed } from './requests.js';
import { times, withSmallHeap } from './small-heap.js';

const directory = mkdtempSync(join(tmpdir(), 'millrace-limits-'));
const opened: RawClient[] = [];
let broker: BrokerProcess;
let admin: Admin;
let program: Program;
let ports: { plain: number; sasl: number; tls: number; metrics: number };

beforeAll(async () => {
  ports = { plain: await freePort(), sasl: await freePort(), tls: await freePort(), metrics: await freePort() };
  const endpoints = `PLAINTEXT://127.0.0.1:${ports.plain},SASL_PLAINTEXT://127.0.0.1:${ports.sasl},SSL://127.0.0.1:${ports.tls}`;
  const properties = {
    listeners: `${endpoints},CONTROLLER://127.0.0.1:0`,
    'advertised.listeners': endpoints,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
    'ssl.keystore.location': join(import.meta.dirname, '../../packages/key-stores/test/stores/server.pem'),
    'ssl.keystore.type': 'PEM',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'auto.create.topics.enable': 'false',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'metrics.port': String(ports.metrics),
    'metrics.host': '127.0.0.1',
  };
  program = bundleProgram('millrace-broker');
  broker = await BrokerProcess.start(program, { directory, properties, runBy: withSmallHeap });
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
  await admin?.close();
  await broker?.stop();
  program?.remove();
  rmSync(directory, { recursive: true, force: true });
});

const open = async (port: number): Promise<RawClient> => opened[opened.push(await RawClient.connect(port)) - 1]!;

/** The result sends a request, and returns its response or null if the broker closes the connection. */
async function connect(port = ports.plain) {
  const client = await open(port);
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

/** The error codes of a request at a limit and of one just above it, with 'closed' for a closed connection. */
async function around(limit: number, request: (size: number) => Promise<{ errorCode?: number } | null>) {
  const outcome = (response: { errorCode?: number } | null) => (response === null ? 'closed' : (response.errorCode ?? NONE));
  return [outcome(await request(limit)), outcome(await request(limit + 1))];
}

const { NONE, INVALID_REQUEST, INVALID_REGULAR_EXPRESSION, POLICY_VIOLATION } = ErrorCode;
const joining = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000, memberId: '', protocolType: 'consumer' };

describe('the broker', () => {
  test.each([
    ['plain', 100 * MEBIBYTE],
    ['sasl', 512 * 1024],
  ])('limits the bytes of a request on its %s listener', async (listener, limit) => {
    const padded = async (bytes: number) => {
      const [client, request] = [await open(ports[listener]), Buffer.alloc(bytes)];
      request.set(apiVersionsFrame().subarray(4));
      client.send(framed(request));
      return (await client.frame()) && {};
    };
    expect(await around(limit, padded)).toEqual([NONE, 'closed']);
  });

  test.each(['sasl', 'tls'])('closes the oldest of more than 1,000 strangers on its %s listener', async (listener) => {
    for (let count = 0; count < 1000; count++) await open(ports[listener]);
    const first = [...opened];
    await admin.listTopics();
    expect(first.filter(({ isClosed }) => isClosed)).toEqual([]);
    // Before a login, newer connections are closed until the oldest has waited for two seconds.
    while (!first[0]!.isClosed) await Promise.race([(await open(ports[listener])).closed, first[0]!.closed]);
    expect(first.filter(({ isClosed }) => isClosed)).toHaveLength(1);
  });

  test('limits names', async () => {
    const heartbeat = (length: number) => send('Heartbeat', 4, { groupId: 'g'.repeat(length), generationId: 1, memberId: 'm' });
    expect(await around(4096, heartbeat)).toEqual([ErrorCode.UNKNOWN_MEMBER_ID, INVALID_REQUEST]);
    expect(await around(4096, (length) => send('ApiVersions', 0, {}, 'c'.repeat(length)))).toEqual([NONE, INVALID_REQUEST]);
    const software = (length: number) => send('ApiVersions', 3, { clientSoftwareName: 's'.repeat(length), clientSoftwareVersion: '1' });
    expect(await around(256, software)).toEqual([NONE, INVALID_REQUEST]);
    await admin.fenceProducer('p'.repeat(16_000));
    const init = { transactionalId: 'p'.repeat(16_001), transactionTimeoutMs: 1000 };
    expect((await send('InitProducerId', 4, init)).errorCode).toBe(INVALID_REQUEST);
    const leave = (length: number) => send('LeaveGroup', 5, { groupId: 'g', members: [{ memberId: 'm', reason: 'r'.repeat(length) }] });
    expect(await around(MEBIBYTE, leave)).toEqual([NONE, INVALID_REQUEST]);
    const topics = times(2000, (index) => ({ name: String(index).padStart(17_000, 'x') }));
    expect(await send('Metadata', 9, { topics, allowAutoTopicCreation: false })).toBeNull();
    await expect.poll(() => broker.output).toContain('MetadataRequest: name has 17000 characters, but the limit is 4096');
  });

  test('limits lists', async () => {
    const logDirs = (topic: string) => (count: number) =>
      send('DescribeLogDirs', 4, { topics: [{ topic, partitions: times(count - 1, Number) }] });
    expect(await around(250_000, logDirs('t'))).toEqual([NONE, 'closed']);
    expect(await around(16_000, logDirs('t'.repeat(4000)))).toEqual([NONE, INVALID_REQUEST]);
    const tag = (index: number) => ({ tag: 100 + index, data: new Uint8Array(0) });
    const tags = (count: number) => send('ListGroups', 4, { statesFilter: [], unknownTags: times(count, tag) });
    expect(await around(10_000, tags)).toEqual([NONE, 'closed']);
    const filter = {
      resourceTypeFilter: 1,
      resourceNameFilter: null,
      principalFilter: null,
      hostFilter: null,
      operation: 1,
      permissionType: 1,
    };
    expect(await around(10_000, (count) => send('DeleteAcls', 3, { filters: times(count, () => filter) }))).toEqual([NONE, 'closed']);
    const owner = { principalType: 'User', principalName: 'a' };
    const tokens = (count: number) => send('DescribeDelegationToken', 3, { owners: times(count, () => owner) });
    expect(await around(1000, tokens)).toEqual([ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, INVALID_REQUEST]);
    const protocol = (index: number) => ({ name: String(index), metadata: new Uint8Array(0) });
    const protocols = (count: number) => send('JoinGroup', 3, { ...joining, groupId: 'j', protocols: times(count, protocol) });
    expect(await around(100, protocols)).toEqual([NONE, INVALID_REQUEST]);
    const groups = (nameOf: (index: number) => string) => (count: number) =>
      send('DescribeConfigs', 4, {
        resources: times(count, (index) => ({ resourceType: 32, resourceName: nameOf(index), configurationKeys: null })),
        includeDocumentation: true,
      });
    expect(await around(10_000, groups(String))).toEqual([NONE, 'closed']);
    expect(
      await around(
        100,
        groups(() => 'g'),
      ),
    ).toEqual([NONE, 'closed']);
  });

  test('limits the new partitions and ACLs of a request', async () => {
    const topic = { name: 'many', replicationFactor: 1, assignments: [], configs: [] };
    const create = async (numPartitions: number) =>
      (await send('CreateTopics', 7, { topics: [{ ...topic, numPartitions }], timeoutMs: 60_000, validateOnly: true })).topics[0];
    // With a low limit of open files, that one applies first.
    expect((await create(9999)).errorMessage ?? 'accepted').toMatch(/^accepted$|limit of open files/);
    expect((await create(10_000)).errorCode).toBe(POLICY_VIOLATION);
    expect((await create(10_001)).errorMessage).toContain('partitions per request');
    const acl = { resourceType: 2, resourcePatternType: 3, principal: 'User:a', host: '*', operation: 3, permissionType: 3 };
    const { results } = await send('CreateAcls', 3, { creations: times(10_001, (index) => ({ ...acl, resourceName: `t${index}` })) });
    expect(results.map(({ errorCode }) => errorCode)).toEqual([...times(10_000, () => NONE), POLICY_VIOLATION]);
  });

  test('does not read a subscription of more than 250,000 topics', async () => {
    const deleteOffset = async (count: number) => {
      const [groupId, writer] = [`wide-${count}`, new Writer()];
      await admin.alterConsumerGroupOffsets(groupId, [{ topic: 't', partition: 0, offset: 1 }]);
      writer.writeInt16(0);
      consumerProtocolSubscription.encode(writer, { topics: times(count, (index) => index.toString(36).padStart(2, '-')) }, 0);
      const protocols = [{ name: 'range', metadata: writer.finish() }];
      expect((await send('JoinGroup', 3, { ...joining, groupId, protocols })).errorCode).toBe(NONE);
      const { topics } = await send('OffsetDelete', 0, { groupId, topics: [{ name: 't', partitions: [{ partitionIndex: 0 }] }] });
      return topics[0].partitions[0];
    };
    expect(await around(250_000, deleteOffset)).toEqual([NONE, ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC]);
  });

  test('limits the topology of a streams group', async () => {
    const none = {
      sourceTopicRegex: [],
      stateChangelogTopics: [],
      repartitionSinkTopics: [],
      repartitionSourceTopics: [],
      copartitionGroups: [],
    };
    const member = {
      memberId: 'm',
      memberEpoch: 0,
      endpointInformationEpoch: -1,
      rebalanceTimeoutMs: 60_000,
      processId: 'p',
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
    };
    const heartbeat = (size: number) => {
      const subtopologies = [{ ...none, subtopologyId: '0', sourceTopics: times(size - 1, (index) => `in${index}`) }];
      return send('StreamsGroupHeartbeat', 0, { ...member, groupId: `streams-${size}`, topology: { epoch: 0, subtopologies } });
    };
    expect(await around(5000, heartbeat)).toEqual([NONE, ErrorCode.STREAMS_INVALID_TOPOLOGY]);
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
    expect([await list('p.*'), await list('p'.repeat(300)), await list('p'.repeat(320))]).toEqual([NONE, NONE, INVALID_REGULAR_EXPRESSION]);
    for (const pattern of ['.{0,999}'.repeat(600), 'p'.repeat(32_768), '.{0,999}'])
      expect(await list(pattern)).toBe(ErrorCode.INVALID_REGULAR_EXPRESSION);
  });

  test('limits the patterns of subscriptions, and how many it keeps compiled', async () => {
    const member = { groupId: 'patterns', memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 60_000, topicPartitions: [] };
    const subscribe = (subscribedTopicRegex: string) => send('ConsumerGroupHeartbeat', 1, { ...member, subscribedTopicRegex });
    expect(await around(32_767, (length) => subscribe(`[${'a'.repeat(length - 2)}]`))).toEqual([NONE, INVALID_REGULAR_EXPRESSION]);
    expect((await subscribe('a{1000}'.repeat(21))).errorCode).toBe(INVALID_REGULAR_EXPRESSION);
    for (let index = 0; index < 60; index++) expect((await subscribe('a{1000}'.repeat(19) + index)).errorCode).toBe(NONE);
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
    const configs = { 'max.decompressed.message.bytes': '150000000', 'retention.ms': '-1' };
    await admin.createTopics([
      { topic: 'large', configs },
      { topic: 'compacted', configs: { 'cleanup.policy': 'compact' } },
    ]);
    const produce = async (name: string, count: number, bytes: number) => {
      const builder = new RecordBatchBuilder({ codec: 4, maxBytes: 2e9 });
      for (let index = 0; index < count; index++) builder.append(1_760_000_000_000, null, new Uint8Array(bytes));
      const topicData = [{ name, partitionData: [{ index: 0, records: builder.build() }] }];
      return (await send('Produce', 9, { acks: -1, timeoutMs: 60_000, topicData })).responses[0].partitionResponses[0];
    };
    expect((await produce('t', 134, 1e6)).errorCode).toBe(ErrorCode.NONE);
    expect((await produce('t', 135, 1e6)).errorCode).toBe(ErrorCode.INVALID_RECORD);
    expect((await produce('large', 135, 1e6)).errorCode).toBe(ErrorCode.NONE);
    const topics = [{ name: 'large', partitions: [{ partitionIndex: 0, timestamp: 1 }] }];
    expect((await send('ListOffsets', 7, { replicaId: -1, topics })).topics[0].partitions[0]).toMatchObject({ errorCode: 0, offset: 0 });
    expect((await produce('compacted', 20_000, 1)).recordErrors).toHaveLength(10_000);
  });
});

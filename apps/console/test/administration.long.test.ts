/** Access, settings, replicas, transactions and connectors, on a cluster of two brokers in memory. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RunningCluster, startCluster } from '@millrace/broker';
import { Kafka, type Producer } from '@millrace/client';
import { type RunningWorker, startWorker } from '@millrace/connect';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type {
  AclRow,
  BrokerDetails,
  ConnectorDetails,
  ConnectorSetting,
  MoveRow,
  QuotaRow,
  TopicDetails,
  TransactionRow,
  UserRow,
} from '../src/api.js';
import { type RunningConsole, startConsole } from '../src/index.js';
import { clusterProperties } from './demo.js';

let cluster: RunningCluster;
let kafka: Kafka;
let worker: RunningWorker;
let console: RunningConsole;
let producer: Producer;
const directory = mkdtempSync(join(tmpdir(), 'millrace-console-'));
const workerWithLogin = () => worker.url.replace('//', '//console:p%40ss@');

beforeAll(async () => {
  cluster = await startCluster({
    nodes: 2,
    properties: clusterProperties,
  });
  const { bootstrapServers } = cluster;
  kafka = new Kafka({ bootstrapServers, logLevel: 'silent' });
  producer = kafka.producer({ transactionalId: 'invoices' });
  const oneReplica = Object.fromEntries(['config', 'offset', 'status'].map((name) => [`${name}.storage.replication.factor`, '1']));
  const topics = Object.fromEntries(['config', 'offset', 'status'].map((name) => [`${name}.storage.topic`, `connect-${name}`]));
  const converter = 'org.apache.kafka.connect.storage.StringConverter';
  writeFileSync(join(directory, 'users'), 'console=p@ss');
  worker = await startWorker({
    properties: {
      'rest.basic.auth.file': join(directory, 'users'),
      ...oneReplica,
      ...topics,
      'bootstrap.servers': bootstrapServers,
      'group.id': 'connect',
      'key.converter': converter,
      'value.converter': converter,
      listeners: 'http://127.0.0.1:0',
    },
  });
  console = await startConsole({ bootstrapServers, connectUrl: workerWithLogin(), port: 0 });
});
afterAll(async () => {
  await console?.stop();
  await producer?.close({ timeoutMs: 0 });
  await worker?.stop();
  await cluster?.stop();
  rmSync(directory, { recursive: true });
});

async function call<T>(method: string, path: string, body?: unknown): Promise<T> {
  const response = await fetch(`${console.url}/api/${path}`, {
    method,
    ...(body !== undefined && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
  });
  return (await response.json()) as T;
}

describe('access', () => {
  test('ACLs are added and removed one by one', async () => {
    const acl: AclRow = {
      principal: 'User:alice',
      permission: 'allow',
      operation: 'read',
      resourceType: 'topic',
      resourceName: 'orders',
      patternType: 'prefixed',
      host: '*',
    };
    const other = { ...acl, operation: 'describe' };
    await call('POST', 'acls', [acl, other]);
    // The broker that is asked can learn of a change a little later.
    await expect.poll(() => call('GET', 'acls')).toEqual(expect.arrayContaining([acl, other]));
    await call('DELETE', 'acls', acl);
    await expect.poll(() => call('GET', 'acls')).toEqual([other]);
    expect(JSON.stringify(await call('POST', 'acls', [{ ...acl, host: 'app.example' }]))).toContain('matches only as an IP address');
    expect(await call('POST', 'acls', [{ ...acl, operation: 'fly' }])).toMatchObject({
      code: 'WRONG_REQUEST',
      message: expect.stringContaining('fly'),
    });
  });

  test('quotas are set and removed', async () => {
    const entity = { user: 'alice', 'client-id': null };
    await call('PATCH', 'quotas', { entity, quotas: { producer_byte_rate: 1024, consumer_byte_rate: 2048 } });
    await expect
      .poll(() => call<QuotaRow[]>('GET', 'quotas'))
      .toEqual([{ entity, quotas: { producer_byte_rate: 1024, consumer_byte_rate: 2048 } }]);
    await call('PATCH', 'quotas', { entity, quotas: { producer_byte_rate: null } });
    await expect.poll(() => call<QuotaRow[]>('GET', 'quotas')).toEqual([{ entity, quotas: { consumer_byte_rate: 2048 } }]);
  });

  test('users get and lose passwords', async () => {
    await call('PUT', 'users/a%2Fb/SCRAM-SHA-256', { password: 'secret', iterations: 8192 });
    await expect
      .poll(() => call<UserRow[]>('GET', 'users'))
      .toEqual([{ user: 'a/b', credentials: [{ mechanism: 'SCRAM-SHA-256', iterations: 8192 }] }]);
    await call('DELETE', 'users/a%2Fb/SCRAM-SHA-256');
    await expect.poll(() => call<UserRow[]>('GET', 'users')).toEqual([]);
  });
});

test('settings of brokers say where they are set', async () => {
  const maxConnections = async (): Promise<readonly string[]> => {
    const { configs } = await call<BrokerDetails>('GET', 'brokers/1');
    return configs.find(({ name }) => name === 'max.connections')?.synonyms.map(({ value, source }) => `${source}=${value}`) ?? [];
  };
  await call('PATCH', 'brokers/1/configs', { name: 'max.connections', value: '500' });
  await call('PATCH', 'brokers/1/configs', { name: 'max.connections', value: '600', isForAll: true });
  await expect
    .poll(maxConnections)
    .toEqual(['DYNAMIC_BROKER_CONFIG=500', 'DYNAMIC_DEFAULT_BROKER_CONFIG=600', expect.stringMatching(/^DEFAULT_CONFIG=/)]);
  await call('PATCH', 'brokers/1/configs', { name: 'max.connections', value: null });
  await expect.poll(maxConnections).toHaveLength(2);
  expect(await call('GET', 'brokers/7')).toMatchObject({ code: 'BROKER_ID_NOT_REGISTERED' });
});

test('replicas move, and a preferred leader is elected', async () => {
  const admin = kafka.admin();
  await admin.createTopics([{ topic: 'orders', assignments: [[1, 2]] }]);
  await admin.close();
  const partition = async (): Promise<unknown> => {
    const { partitionRows } = await call<TopicDetails>('GET', 'topics/orders');
    return { leader: partitionRows?.[0]?.leader, replicas: partitionRows?.[0]?.replicas };
  };
  await expect.poll(partition).toEqual({ leader: 1, replicas: [1, 2] });
  // Another preferred leader, which does not lead yet.
  await call('POST', 'reassignments', [{ topic: 'orders', partition: 0, replicas: [2, 1] }]);
  await expect.poll(partition).toEqual({ leader: 1, replicas: [2, 1] });
  await call('POST', 'elections', { type: 'preferred', partitions: [{ topic: 'orders', partition: 0 }] });
  await expect.poll(partition).toEqual({ leader: 2, replicas: [2, 1] });
  await call('POST', 'reassignments', [{ topic: 'orders', partition: 0, replicas: [1] }]);
  await expect.poll(partition).toEqual({ leader: 1, replicas: [1] });
  await expect.poll(() => call<MoveRow[]>('GET', 'reassignments')).toEqual([]);
  expect(await call('POST', 'reassignments', [{ topic: 'orders', partition: 0, replicas: [9] }])).toMatchObject({
    code: 'INVALID_REPLICA_ASSIGNMENT',
  });
});

test('an open transaction is shown and ended', async () => {
  await call('POST', 'topics', { name: 'invoices', partitions: 1 });
  const open = await producer.beginTransaction();
  await open.send({ topic: 'invoices', value: 'one' });
  const transaction = async (): Promise<TransactionRow | undefined> => (await call<TransactionRow[]>('GET', 'transactions'))[0];
  await expect.poll(transaction).toMatchObject({ transactionalId: 'invoices', state: 'Ongoing', partitions: ['invoices-0'] });
  await call('DELETE', 'transactions/invoices');
  await expect.poll(transaction).toMatchObject({ state: 'Empty', partitions: null });
  await expect(open.commit()).rejects.toThrow();
});

describe('connectors', () => {
  const plugin = 'org.apache.kafka.connect.file.FileStreamSourceConnector';

  test('have settings that the worker describes and checks', async () => {
    const settings = await call<ConnectorSetting[]>('POST', `connector-plugins/${plugin}/validation`, {
      name: 'n',
      'connector.class': plugin,
      'tasks.max': 'x',
    });
    expect(settings.find(({ name }) => name === 'topic')).toMatchObject({ isRequired: true, errors: [expect.stringContaining('topic')] });
    expect(settings.find(({ name }) => name === 'tasks.max')?.errors).toContainEqual(expect.stringContaining('x'));
  });

  test('show viewers no passwords, also not in URLs and headers', async () => {
    const secrets = {
      'connection.url': 'jdbc:postgresql://ann:hush@db/shop?password=hush',
      'redis.uri': 'redis://:hush@cache',
      'http.headers.authorization': 'Bearer hush',
      'value.converter.basic.auth.user.info': 'ann:hush',
      'producer.ssl.keystore.key': 'hush',
      'azblob.account.key': 'hush',
      'db.pwd': 'hush',
      'oracle.url': 'jdbc:oracle:thin:ann/hush@db:1521/shop',
      'storage.connection': 'AccountName=ann;AccountKey=hush',
      dsn: 'host=db password=hush',
    };
    await call('PUT', 'connectors/secret', { 'connector.class': plugin, topic: 'secret', file: join(directory, 'none'), ...secrets });
    const viewer = await startConsole({
      bootstrapServers: cluster.bootstrapServers,
      connectUrl: workerWithLogin(),
      port: 0,
      isReadOnly: true,
    });
    const shown = async (): Promise<string> => (await fetch(`${viewer.url}/api/connectors/secret`)).text();
    await expect.poll(shown).toContain('@db/shop');
    expect(await shown()).not.toContain('hush');
    await Promise.all([viewer.stop(), call('DELETE', 'connectors/secret')]);
  });

  test('show viewers no passwords in the trace of a failure, or in a note', async () => {
    const trace = 'SQLException: No suitable driver found for jdbc:mysql://db/shop?password=hush\n\tat connect';
    const failed = { state: 'FAILED', worker_id: 'w', trace };
    const status = { type: 'source', connector: failed, tasks: [{ id: 0, ...failed }] };
    const notes = [{ id: 'a1', subject: 'rows of orders', reason: trace }];
    const other = createServer(({ url = '' }, response) => {
      const body = url.includes('expand')
        ? { shop: { status, info: { config: {} } } }
        : ({ status, notes: { notes } }[url.split('/').at(-1)] ?? {});
      response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
    });
    await once(other.listen(0, '127.0.0.1'), 'listening');
    const connectUrl = `http://127.0.0.1:${(other.address() as AddressInfo).port}`;
    const viewer = await startConsole({ bootstrapServers: cluster.bootstrapServers, connectUrl, port: 0, isReadOnly: true });
    onTestFinished(async () => {
      await viewer.stop();
      other.close().closeAllConnections();
    });
    for (const path of ['connectors', 'connectors/shop', 'overview']) {
      const shown = await (await fetch(`${viewer.url}/api/${path}`)).text();
      expect(shown).toContain('jdbc:mysql://db/shop');
      expect(shown.includes('rows of orders')).toBe(path === 'connectors/shop');
      expect(shown).not.toContain('hush');
    }
  });

  test('are created, paused, restarted and deleted', async () => {
    writeFileSync(join(directory, 'in'), 'one\n');
    const config = { 'connector.class': plugin, topic: 'lines', file: join(directory, 'in') };
    expect(await call('PUT', 'connectors/lines', { ...config, topic: '' })).toMatchObject({
      code: 'CONNECT',
      message: expect.stringContaining('topic'),
    });
    await call('PUT', 'connectors/lines', config);
    const state = async (): Promise<unknown> => {
      const details = await call<ConnectorDetails>('GET', 'connectors/lines');
      return [details.state, details.tasks?.map((task) => task.state)];
    };
    await expect.poll(state).toEqual(['RUNNING', ['RUNNING']]);
    await call('POST', 'connectors/lines/actions', { action: 'pause' });
    await expect.poll(state).toEqual(['PAUSED', ['PAUSED']]);
    await call('POST', 'connectors/lines/actions', { action: 'resume' });
    await expect.poll(state).toEqual(['RUNNING', ['RUNNING']]);
    expect(await call('POST', 'connectors/lines/actions', { action: 'restart', task: 0 })).toEqual({});
    const elsewhere = { task: '0/../../../../connectors/lines/tasks/0' };
    expect(await call('POST', 'connectors/lines/actions', elsewhere)).toMatchObject({ code: 'WRONG_REQUEST' });
    await call('DELETE', 'connectors/lines');
    await expect.poll(() => call('GET', 'connectors/lines')).toMatchObject({ code: 'CONNECTOR_NOT_FOUND' });
  });
});

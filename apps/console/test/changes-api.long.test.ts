/** What the API says before a change, and the changes that it refuses. */
import { Kafka } from '@millrace/client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type RunningConsole, startConsole } from '../src/index.js';
import { type ApiBroker, startApiBroker } from './api-broker.js';

const HOUR_MS = 3_600_000;
const days = (count: number): string => String(count * 24 * HOUR_MS);
let broker: ApiBroker;
let kafka: Kafka;
let console: RunningConsole;

beforeAll(async () => {
  broker = await startApiBroker();
  kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, logLevel: 'silent' });
  console = await startConsole({ bootstrapServers: broker.bootstrapServers, port: 0 });
});
afterAll(async () => {
  await console?.stop();
  await broker?.stop();
});

async function call(method: string, path: string, body?: unknown) {
  const response = await fetch(`${console.url}/api/${path}`, {
    method,
    ...(body !== undefined && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
  });
  return response.json();
}

/** Writes ten records of each age, in hours, to the first of two partitions, and one new record to the second. */
async function fill(topic: string, configs: Record<string, string>, ages: readonly number[]): Promise<void> {
  await call('POST', 'topics', { name: topic, partitions: 2, configs });
  await using producer = kafka.producer();
  const record = (age: number) => ({ key: 'k', value: 'v'.repeat(100), partition: 0, timestamp: Date.now() - age * HOUR_MS });
  await producer.sendBatch(topic, [...ages.flatMap((age) => Array(10).fill(record(age))), { key: 'k', value: 'v', partition: 1 }]);
}

describe('the loss by a setting', () => {
  beforeAll(async () => {
    await fill('month', { 'retention.ms': days(30) }, [480, 48, 1]);
    await fill('compacted', { 'cleanup.policy': 'compact' }, [480, 48, 1]);
    await fill('plain', {}, [48, 1]);
  });

  test.each([
    ['month', 'retention.ms', String(12 * HOUR_MS), [20]],
    ['month', 'retention.ms', '0', [31]],
    ['month', 'retention.ms', days(25), [0]],
    ['month', 'retention.ms', null, [10]],
    ['month', 'retention.ms', days(31), []],
    ['month', 'retention.ms', '-1', []],
    ['month', 'retention.bytes', '150', [30]],
    ['month', 'retention.bytes', '1000000', [0]],
    ['month', 'cleanup.policy', 'compact', [31]],
    ['month', 'unclean.leader.election.enable', 'true', [null]],
    ['month', 'max.compaction.lag.ms', '1000', []],
    ['month', 'segment.ms', '60000', []],
    ['compacted', 'cleanup.policy', null, [10]],
    ['compacted', 'cleanup.policy', 'compact,delete', [10]],
    ['compacted', 'retention.ms', '7', []],
  ])('of %s with %s=%s is %j records', async (topic, name, value, records) => {
    expect(await call('POST', 'losses', { topics: [topic], name, value })).toMatchObject(records.map((one) => ({ topic, records: one })));
  });

  test('of a broker has the topics that inherit the setting', async () => {
    expect(await call('POST', 'losses', { broker: 1, name: 'log.retention.ms', value: days(1) })).toEqual([
      { topic: 'plain', consequence: 'older records are deleted', records: 10 },
    ]);
  });

  test('is based on the default that a reset restores', async () => {
    expect(await call('GET', 'topics/month/configs/retention.ms/default')).toEqual({ value: days(7) });
    expect(await call('GET', 'topics/compacted/configs/cleanup.policy/default')).toEqual({ value: 'delete' });
  });
});

test('adding a user or a quota does not replace one', async () => {
  const quota = { entity: { user: 'ann', 'client-id': null }, quotas: { producer_byte_rate: 1024 } };
  await call('POST', 'users/ann/SCRAM-SHA-512', { password: 'first' });
  await call('POST', 'quotas', quota);
  await expect.poll(() => call('GET', 'quotas')).toEqual([quota]);
  expect(await call('POST', 'users/ann/SCRAM-SHA-512', { password: 'second' })).toMatchObject({ code: 'ALREADY_EXISTS' });
  expect(await call('POST', 'quotas', { ...quota, quotas: { producer_byte_rate: 1 } })).toMatchObject({ code: 'ALREADY_EXISTS' });
  expect(await call('POST', 'users/ann/SCRAM-SHA-256', { password: 'second' })).toEqual({});
  expect(await call('POST', 'quotas', { ...quota, entity: { user: 'ann' } })).toEqual({});
});

const acl = { principal: 'User:ann', permission: 'allow', operation: 'read', resourceType: 'topic', patternType: 'literal', host: '*' };

test.each([
  ['users/ann%20/SCRAM-SHA-512', { password: 'secret' }],
  ['quotas', { entity: { user: ' ann' }, quotas: { producer_byte_rate: 1 } }],
  ['acls', [{ ...acl, resourceName: 'orders ' }]],
  ['acls', [{ ...acl, resourceName: 'orders', principal: 'User: ann' }]],
  ['subjects/orders-value%20', { schema: '"int"' }],
])('refuses a name with a stray space in %s %j', async (path, body) => {
  expect((await call('POST', path, body)).message).toContain('begins or ends with a space');
});

test('refuses an ACL for a host that is not an address', async () => {
  expect((await call('POST', 'acls', [{ ...acl, resourceName: 'orders', host: 'not a host' }])).message).toContain('only as an IP address');
});

test('aborts only the transaction that was shown', async () => {
  await fill('invoices', {}, []);
  await using producer = kafka.producer({ transactionalId: 'invoices' });
  const begin = async () => {
    const open = await producer.beginTransaction();
    await open.send({ topic: 'invoices', value: 'one' });
    const [{ startTimeMs }] = await call('GET', 'transactions');
    return { open, abort: () => call('DELETE', `transactions/invoices?startTimeMs=${startTimeMs}`) };
  };
  const first = await begin();
  await first.open.commit();
  expect((await first.abort()).message).toBe('Nothing was aborted: this transaction of invoices has committed.');
  const second = await begin();
  expect(await first.abort()).toMatchObject({ code: 'TRANSACTION_ENDED' });
  await second.open.commit();
  const third = await begin();
  expect(await third.abort()).toEqual({});
  await expect(third.open.commit()).rejects.toThrow();
});

test('the reset of a share group starts at the end if all jobs are done, although Apache Kafka reports an earlier offset', async () => {
  await fill('jobs', {}, [1, 1, 1]);
  await using admin = kafka.admin();
  await admin.alterConfigs([
    {
      type: 'group',
      name: 'workers',
      changes: [
        { name: 'share.auto.offset.reset', value: 'earliest' },
        { name: 'share.isolation.level', value: 'read_committed' },
      ],
    },
  ]);
  const worker = kafka.shareConsumer({ groupId: 'workers', assumedConfigs: { 'errors.deadletterqueue.topic.name': '' } });
  worker.subscribe('jobs');
  for (let done = 0; done < 31;) {
    done += (await worker.poll({ timeoutMs: 500 })).count;
    await worker.commit();
  }
  await worker.close();
  await expect.poll(() => call('GET', 'groups/workers')).toMatchObject({ lag: 0 });
  expect(await call('POST', 'groups/workers/preview', { topic: 'jobs', to: 'offset', value: 20 })).toMatchObject([
    { partition: 0, from: 30, to: 20 },
    { partition: 1, from: 1, to: 1 },
  ]);
});

test('a shift leaves partitions without a commit alone, and a time before 1970 is refused', async () => {
  await fill('mails', {}, [1]);
  await using admin = kafka.admin();
  await admin.alterConsumerGroupOffsets('mailer', [{ topic: 'mails', partition: 0, offset: 5 }]);
  await expect
    .poll(() => call('POST', 'groups/mailer/preview', { topic: 'mails', to: 'shift', value: -2 }))
    .toEqual([{ topic: 'mails', partition: 0, from: 5, to: 3, skipped: 0, repeated: 2, isExact: true }]);
  expect((await call('POST', 'groups/mailer/preview', { topic: 'mails', to: 'time', value: -5 })).message).toContain('before 1970');
});

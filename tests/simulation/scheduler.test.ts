/** Scheduled records, from `producer.schedule` to the reader of their topic. */
import type { Acl } from '@millrace/admin';
import { Consumer } from '@millrace/consumer';
import { Producer, UnwrittenRecordsError } from '@millrace/producer';
import { Scheduler } from '@millrace/streams';
import { expect, test } from 'vitest';
import { allowLoggedErrors } from '../settings/logged-errors.js';
import { BROKER_HOST } from './broker-host.js';
import { SCHEDULE, ScheduleScene, TARGET as topic } from './schedule-scene.js';

const DAY_MS = 86_400_000;
const withAcls = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
};

/** Allows everything on the topic but this operation. */
function denying(operation: Acl['operation'], resourceName: string): Acl[] {
  const resource = { resourceType: 'topic', resourceName, patternType: 'literal', principal: 'User:ANONYMOUS', host: '*' } as const;
  return [
    { ...resource, operation: 'all', permission: 'allow' },
    { ...resource, operation, permission: 'deny' },
  ];
}

async function reading(properties?: Record<string, string>, configs: Record<string, string> = {}): Promise<ScheduleScene> {
  const scene = await ScheduleScene.create(properties);
  await scene.done(scene.admin.createTopics([{ topic, partitions: 1, configs }]));
  void scene.read();
  return scene;
}

test('delivers records in the order of their times, within a second, with the time of delivery', async () => {
  const scene = await reading();
  const scheduler = await scene.started();
  const { producer, nowMs } = scene;
  const scheduled = await scene.done(
    Promise.all([
      producer.schedule({ topic, value: 'past' }, { at: Date.UTC(2000, 0) }),
      producer.schedule({ topic, value: 'third' }, { delayMs: 4_999.5 }),
      producer.schedule({ topic, value: 'first' }, { at: new Date(nowMs + 3_000) }),
      producer.schedule({ topic, value: 'second' }, { at: nowMs + 3_000 }),
    ]),
  );
  const times = [0, 3_000, 3_000, 5_000].map((ms) => nowMs + ms);
  expect(scheduled.map(({ at }) => at).toSorted((left, right) => left - right)).toEqual(times);
  await scene.wait(2_000);
  expect(scene.metrics()).toEqual({ 'pending-records': 3, 'refused-records': 0, 'overdue-seconds': 0 });
  await scene.wait(5_000);
  expect(scene.values).toEqual(['past', 'first', 'second', 'third']);
  for (const [index, { record, atMs }] of scene.received.entries()) {
    expect(record.timestamp).toBeGreaterThanOrEqual(times[index]!);
    expect(atMs - times[index]!).toBeLessThan(1_000);
  }
  expect((await scene.done(scheduler.health())).problems).toEqual([]);
  await scene.done(scheduler.close());
  expect((await scene.done(scheduler.health())).problemCodes).toEqual(['CLIENT_CLOSED']);
  expect(scene.metrics()).toEqual({});
  expect(scene.simulation.node('scheduler').logger.lines.filter((line) => /\b(warn|error)\b/i.test(line))).toEqual([]);
});

test('keeps keys, values, headers and tombstones byte for byte', async () => {
  const scene = await reading();
  const binary = Uint8Array.of(0, 255, 0xc3);
  const headers = [
    ['__value_schema_id', binary],
    ['twice', null],
    ['twice', new Uint8Array(0)],
    ['millrace.schedule', binary],
    ['größe', binary],
  ] as const;
  const records = [
    { key: binary, value: null, headers },
    { key: null, value: new Uint8Array(0), headers: [] },
    { key: new Uint8Array(0), value: new Uint8Array(999_000).fill(7), headers },
  ];
  await scene.done(Promise.all(records.map((record) => scene.producer.schedule({ topic, ...record }, { delayMs: 5_000 }))));
  // The second scheduler has the records from the changelog.
  const first = await scene.started('first');
  await scene.wait(1_000);
  await scene.done(first.close());
  await scene.started();
  await scene.wait(6_000);
  const hex = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString('hex');
  expect(
    scene.received.map(({ record }) => [hex(record.key), hex(record.value), record.headers.map((one) => [one.key, hex(one.value)])]),
  ).toEqual(records.map((record) => [hex(record.key), hex(record.value), record.headers.map(([name, value]) => [name, hex(value)])]));
});

test('serializes for the target topic, and keeps the order of calls that nobody awaits', async () => {
  const scene = await reading();
  const serialize = async (name: string, value: number): Promise<Uint8Array> => Buffer.from(`${name} ${value}`);
  const producer = new Producer<string, number>({ ...scene.client, valueSerializer: { serialize } });
  void producer.schedule({ topic, value: 1 }, { id: 'cancelled', delayMs: 0 });
  void producer.cancelScheduled(topic, 'cancelled');
  void producer.cancelScheduled(topic, 'unknown');
  void producer.schedule({ topic, value: 2 }, { id: 'replaced', delayMs: 0 });
  void producer.schedule({ topic, value: 3 }, { id: 'replaced', delayMs: 1_000 });
  await scene.done(producer.close());
  await scene.started();
  await scene.wait(3_000);
  expect(scene.values).toEqual(['mails 3']);
});

test('schedules and cancels only if the transaction commits', async () => {
  const scene = await reading();
  await scene.started();
  const producer = new Producer({ ...scene.client, transactionalId: 'shop' });
  await scene.done(producer.transaction((txn) => void txn.schedule({ topic, value: 'committed' }, { id: 'a', delayMs: 3_000 })));
  const aborted = producer.transaction(async (txn) => {
    await txn.cancelScheduled(topic, 'a');
    await txn.schedule({ topic, value: 'aborted' }, { delayMs: 0 });
    throw new Error('changed its mind');
  });
  await expect(scene.done(aborted)).rejects.toThrow('changed its mind');
  await expect(producer.schedule({ topic, value: 'outside' }, { delayMs: 0 })).rejects.toThrow('need a transaction');
  await scene.wait(4_000);
  expect(scene.values).toEqual(['committed']);
});

test('schedules and cancels in the transaction of a handler', async () => {
  const scene = await reading();
  await scene.done(scene.producer.schedule({ topic, value: 'please pay' }, { id: 'order-1', delayMs: 5_000 }));
  await scene.done(scene.producer.send({ topic: 'payments', value: 'order-1' }));
  await scene.started();
  const consumer = new Consumer({ ...scene.client, groupId: 'billing' });
  consumer.subscribe('payments');
  void consumer.run({
    transaction: new Producer({ ...scene.client, transactionalId: 'billing' }),
    eachMessage: async ({ message, transaction }) => {
      await transaction.cancelScheduled(topic, message.valueText!);
      await transaction.schedule({ topic, value: 'thank you' }, { delayMs: 1_000 });
    },
  });
  await scene.wait(6_000);
  expect(scene.values).toEqual(['thank you']);
});

test('reads a cancellation behind a backlog before it delivers the record', async () => {
  const scene = await reading();
  const { producer } = scene;
  void producer.schedule({ topic, value: 'cancelled' }, { id: 'a', delayMs: 20_000 });
  for (let index = 0; index < 300; index++) void producer.schedule({ topic, value: new Uint8Array(30_000) }, { delayMs: DAY_MS });
  await scene.done(producer.cancelScheduled(topic, 'a'));
  await scene.done(producer.schedule({ topic, value: 'kept' }, { delayMs: 0 }));
  await scene.wait(20_000);
  scene.simulation.network.setDistance('scheduler', BROKER_HOST, 30);
  await scene.started();
  await scene.wait(30_000);
  expect(scene.values).toEqual(['kept']);
});

test.each([
  { story: 'is missing', exists: false },
  { story: 'has the default retention', exists: true },
])('keeps requests for a year without a scheduler, if the schedule topic $story', async ({ exists }) => {
  const scene = await reading({ 'log.retention.check.interval.ms': '1000', 'log.retention.bytes': '1' });
  if (exists) await scene.done(scene.admin.createTopics([{ topic: SCHEDULE, partitions: 3 }]));
  await scene.done(scene.producer.schedule({ topic, value: 'renew' }, { delayMs: 365 * DAY_MS }));
  for (const name of [BROKER_HOST, 'shop', 'scheduler']) scene.simulation.node(name).clockOffsetMs = 365 * DAY_MS;
  await scene.done(scene.admin.alterConfigs([{ type: 'topic', name: topic, changes: [{ name: 'retention.bytes', value: '-1' }] }]));
  await scene.wait(40_000);
  await scene.started();
  await scene.wait(1_000);
  expect(scene.values).toEqual(['renew']);
});

test.each([
  { story: 'after its requests were deleted', runMs: 35_000, startOffset: expect.toSatisfy((offset) => offset > 0) },
  { story: 'while its requests are still there', runMs: 1_000, startOffset: 0 },
])('delivers nothing twice if the group is deleted $story', async ({ runMs, startOffset }) => {
  const scene = await reading();
  const { admin, producer } = scene;
  void producer.schedule({ topic, value: 'first' }, { delayMs: 0 });
  await scene.done(producer.schedule({ topic, value: 'second' }, { delayMs: runMs + 5_000 }));
  const scheduler = await scene.started();
  await scene.wait(runMs);
  await scene.done(scheduler.close());
  expect(await scene.done(admin.listOffsets([{ topic: SCHEDULE, partition: 0, at: 'earliest' }]))).toMatchObject([{ offset: startOffset }]);
  await scene.done(admin.deleteConsumerGroups([SCHEDULE]));
  await scene.started();
  await scene.wait(6_000);
  expect(scene.values).toEqual(['first', 'second']);
});

test('keeps its records and takes new ones after the schedule topic is deleted', async () => {
  allowLoggedErrors('closed without a last commit');
  const scene = await reading();
  const at = scene.nowMs + 100_000;
  await scene.done(scene.producer.schedule({ topic, value: 'before' }, { at }));
  await scene.started();
  await scene.wait(1_000);
  await scene.done(scene.admin.deleteTopics([SCHEDULE]));
  await scene.done(new Producer(scene.client).schedule({ topic, value: 'after' }, { at }));
  await scene.wait(100_000);
  expect(scene.values).toEqual(['before', 'after']);
});

test('replaces, cancels and places records after partitions are added to both topics', async () => {
  const scene = await reading();
  const { admin, producer } = scene;
  const ids = Array.from({ length: 12 }, (_, index) => `id-${index}`);
  const client = { ...scene.client, metadataMaxAgeMs: 1_000 };
  const scheduler = new Scheduler({ ...client, platform: scene.simulation.node('scheduler').platform, topic });
  await scene.done(scheduler.start());
  await scene.done(Promise.all(ids.map((id) => producer.schedule({ topic, key: id, value: 'old' }, { id, delayMs: 10_000 }))));
  await scene.done(admin.createPartitions([topic, SCHEDULE].map((name) => ({ topic: name, totalCount: 4 }))));
  const later = new Producer(scene.client);
  for (const id of ids.slice(0, 6)) void later.cancelScheduled(topic, id);
  for (const id of ids.slice(6)) void later.schedule({ topic, key: id, value: 'new' }, { id, delayMs: 10_000 });
  void later.schedule({ topic, key: 'id-6', value: 'placed', partition: 3 }, { delayMs: 10_000 });
  await scene.wait(12_000);
  expect(scene.values.map(String).toSorted()).toEqual([...Array(6).fill('new'), 'placed']);
  expect(scene.received.find(({ record }) => record.valueText === 'placed')!.record.partition).toBe(3);
  for (const { record } of scene.received.filter((one) => one.record.valueText === 'new'))
    expect(await scene.done(later.send({ topic, key: record.key, value: 'sent' }))).toMatchObject({ partition: record.partition });
  await scene.done(later.schedule({ topic, value: 'after a restart' }, { delayMs: 40_000 }));
  await scene.done(scheduler.close());
  await scene.started();
  await scene.wait(41_000);
  expect(scene.values.at(-1)).toBe('after a restart');
});

test('lets the broker create the target, as send does', async () => {
  const scene = await ScheduleScene.create();
  void scene.read();
  await scene.started();
  await scene.done(scene.producer.schedule({ topic, value: 'hello' }, { delayMs: 0 }));
  await scene.wait(5_000);
  expect(scene.values).toEqual(['hello']);
});

test('keeps values on both sides of the length that fits into one byte of the store', async () => {
  const scene = await reading();
  await scene.started();
  const values = [0, 253, 254, 255, 256, 70_000].map((length) => 'x'.repeat(length));
  for (const value of values) await scene.done(scene.producer.schedule({ topic, value, headers: { last: 'yes' } }, { delayMs: 1_000 }));
  await scene.wait(3_000);
  expect(scene.values).toEqual(values);
});

test('reports requests that wait behind an open transaction', async () => {
  const scene = await reading();
  const scheduler = await scene.started();
  const producer = new Producer({ ...scene.client, transactionalId: 'slow', transactionTimeoutMs: 600_000 });
  const transaction = await scene.done(producer.beginTransaction());
  await scene.done(transaction.schedule({ topic, value: 'first' }, { delayMs: 0 }));
  await scene.done(scene.producer.schedule({ topic, value: 'second' }, { delayMs: 0 }));
  await scene.wait(120_000);
  expect(await scene.done(scheduler.health())).toMatchObject({
    isHealthy: false,
    problemCodes: ['OPEN_TRANSACTION'],
    problems: [expect.stringContaining(SCHEDULE)],
  });
  await scene.done(transaction.commit());
  await scene.wait(2_000);
  expect(scene.values).toEqual(['first', 'second']);
  expect((await scene.done(scheduler.health())).problems).toEqual([]);
});

test('reports overdue records while the target is missing, and delivers them when it exists', async () => {
  const scene = await ScheduleScene.create({ 'auto.create.topics.enable': 'false' });
  const scheduler = await scene.started();
  await scene.done(scene.producer.schedule({ topic, value: 'hello' }, { delayMs: 0 }));
  await scene.wait(20_000);
  expect(await scene.done(scheduler.health())).toMatchObject({
    problemCodes: ['RECORDS_OVERDUE'],
    problems: [expect.stringMatching(/20 s overdue.*topic 'mails' is missing/)],
  });
  expect(scene.metrics()['overdue-seconds']).toBeGreaterThanOrEqual(20);
  await scene.done(scene.admin.createTopics([{ topic }]));
  void scene.read();
  await scene.wait(3_000);
  expect(scene.values).toEqual(['hello']);
  expect((await scene.done(scheduler.health())).problems).toEqual([]);
});

test.each([
  { story: 'that the settings forbid', isHidden: false, limitMs: 1_000 },
  { story: 'that only the broker can judge', isHidden: true, limitMs: 15_000 },
])('delivers the other records, and keeps those $story until the topic takes them', async ({ isHidden, limitMs }) => {
  allowLoggedErrors('a topic refuses a scheduled record', 'closed without a last commit');
  const scene = await reading(withAcls, { 'cleanup.policy': 'compact', 'max.message.bytes': '2000' });
  const { admin, producer } = scene;
  if (isHidden) await scene.done(admin.createAcls(denying('describe-configs', topic)));
  const scheduler = await scene.started();
  const good = Array.from({ length: 60 }, (_, index) => String(index).padEnd(100));
  const at = scene.nowMs + 1_000;
  for (const [index, value] of good.entries()) {
    void producer.schedule({ topic, key: value, value }, { at });
    if (index === 3) void producer.schedule({ topic, value: 'no key' }, { at, id: 'no key' });
    if (index === 7) void producer.schedule({ topic, key: 'a', value: 'large'.padEnd(3_000) }, { at, id: 'large' });
    if (index === 9) void producer.schedule({ topic, key: 'b', value: 'nowhere', partition: 5 }, { at, id: 'nowhere' });
  }
  await scene.wait(1_000 + limitMs);
  expect(scene.values).toEqual(good);
  expect(scene.metrics()).toEqual({ 'pending-records': 3, 'refused-records': 3, 'overdue-seconds': 0 });
  expect((await scene.done(scheduler.health())).problems).toEqual([expect.stringMatching(/refuses 3 of.*the ID "/)]);
  await scene.done(producer.cancelScheduled(topic, 'nowhere'));
  await scene.done(producer.schedule({ topic, key: 'c', value: 'with a key' }, { delayMs: 0, id: 'no key' }));
  await scene.done(admin.alterConfigs([{ type: 'topic', name: topic, changes: [{ name: 'max.message.bytes', value: '5000' }] }]));
  await scene.wait(62_000);
  expect(scene.values.slice(good.length).map((value) => value!.trim())).toEqual(['with a key', 'large']);
  expect((await scene.done(scheduler.health())).problems).toEqual([]);
});

test('waits while it may not write to the target', async () => {
  allowLoggedErrors('closed without a last commit');
  const scene = await reading(withAcls);
  await scene.done(scene.admin.createAcls(denying('write', topic)));
  const scheduler = await scene.started();
  await scene.done(scene.producer.schedule({ topic, value: 'hello' }, { delayMs: 0 }));
  await scene.wait(15_000);
  expect((await scene.done(scheduler.health())).problems).toEqual([expect.stringMatching(/overdue.*authoriz/i)]);
  await scene.done(scene.admin.deleteAcls([{ permission: 'deny' }]));
  await scene.wait(2_000);
  expect(scene.values).toEqual(['hello']);
});

test('needs only the permissions that the guide lists', async () => {
  const scene = await reading(withAcls);
  const allowing = (resourceType: Acl['resourceType'], resourceName: string, ...operations: Acl['operation'][]): Acl[] => {
    const patternType = resourceName === SCHEDULE ? 'prefixed' : 'literal';
    return operations.map((operation) => ({ ...denying(operation, resourceName)[0]!, resourceType, patternType, operation }));
  };
  const acls = [
    ...allowing('topic', SCHEDULE, 'create', 'describe-configs', 'read', 'write', 'delete'),
    ...allowing('group', SCHEDULE, 'read'),
    ...allowing('transactional-id', SCHEDULE, 'write'),
    // The reader of this test needs Read.
    ...allowing('topic', topic, 'write', 'describe-configs', 'read'),
  ];
  await scene.done(scene.admin.createAcls(acls));
  await scene.done(scene.producer.schedule({ topic, value: 'hello' }, { delayMs: 0 }));
  await scene.started();
  await scene.wait(35_000);
  expect(scene.values).toEqual(['hello']);
  expect(scene.simulation.node('scheduler').logger.lines.filter((line) => /\b(warn|error)\b/i.test(line))).toEqual([]);
});

test('skips records that are not requests', async () => {
  allowLoggedErrors('not a request to the scheduler');
  const scene = await reading();
  await scene.started();
  const commands = [
    'null',
    '{',
    '{"type":"schedule","id":"a"}',
    '{"type":"schedule","id":"a","at":1,"partition":1e10}',
    '{"type":"cancel"}',
  ];
  const junk = [{ value: 'junk' }, ...commands.map((command) => ({ value: 'junk', headers: { 'millrace.schedule': command } }))];
  await scene.done(scene.producer.sendBatch(SCHEDULE, junk));
  await scene.done(scene.producer.schedule({ topic, value: 'hello' }, { delayMs: 0 }));
  await scene.wait(1_000);
  expect(scene.values).toEqual(['hello']);
  expect(scene.simulation.node('scheduler').logger.lines.filter((line) => line.includes('not a request'))).toHaveLength(junk.length);
});

test('writes no request to a topic that would let it expire, and names the remedy', async () => {
  allowLoggedErrors(SCHEDULE);
  const scene = await ScheduleScene.create(withAcls);
  const { admin, producer } = scene;
  await scene.done(admin.createTopics([{ topic: SCHEDULE }]));
  await scene.done(admin.createAcls(denying('alter-configs', SCHEDULE)));
  const remedy = /cannot change the settings of the schedule topic.*retention.ms=-1/;
  await expect(scene.done(producer.schedule({ topic, value: 'a' }, { delayMs: 0 }))).rejects.toThrow(remedy);
  void producer.schedule({ topic, value: 'not awaited' }, { delayMs: 0 });
  await expect(scene.done(producer.flush())).rejects.toThrow(UnwrittenRecordsError);
  await expect(scene.started()).rejects.toThrow(remedy);
  expect(await scene.done(admin.listOffsets([{ topic: SCHEDULE, partition: 0, at: 'latest' }]))).toMatchObject([{ offset: 0 }]);
});

test('rejects wrong arguments', async () => {
  const scene = await ScheduleScene.create();
  const { producer, client } = scene;
  const record = { topic, value: 'a' };
  const cases: [record: object, options: unknown, message: string][] = [
    [record, undefined, 'delayMs: 60_000'],
    [record, {}, 'exactly one of the options delayMs and at'],
    [record, { delayMs: 1, at: 1 }, 'exactly one of'],
    [record, { delay: 1 }, 'delayMs'],
    [record, { delayMs: '5s' }, 'expected a number of milliseconds'],
    [record, { delayMs: Infinity }, 'delayMs=Infinity'],
    [record, { at: new Date(Number.NaN) }, 'expected a valid Date'],
    [record, { at: 1_800_000_000 }, 'at=1800000000 is 1970-01-21T20:00:00.000Z: expected a time from the year 2000 on'],
    [record, { at: new Date(Date.UTC(2000, 0) - 1) }, 'Multiply seconds by 1000, or use delayMs'],
    [record, { at: null }, 'expected a valid Date'],
    [record, { delayMs: 1, id: 7 }, 'id=7: expected a string'],
    [record, { delayMs: 1, id: 'x'.repeat(1_001) }, '1 to 1000 characters'],
    [{ ...record, timestamp: 5 }, { delayMs: 1 }, 'use the option at'],
    [{ topic }, { delayMs: 1 }, "schedule: the record has no 'value'"],
    [{ ...record, topic: 'x'.repeat(214) }, { delayMs: 1 }, 'at most 213'],
    [{ topic, value: new Uint8Array(1_000_000) }, { delayMs: 1 }, 'exceeds the limit of 1000000 bytes'],
  ];
  for (const [given, options, message] of cases) await expect(producer.schedule(given as never, options as never)).rejects.toThrow(message);
  await expect(producer.cancelScheduled(topic, '')).rejects.toThrow('cancelScheduled: id=');
  await expect(new Producer({ ...client, partitioner: () => 0 }).schedule(record, { delayMs: 1 })).rejects.toThrow('Set the partition');
  expect(() => new Scheduler(client as never)).toThrow('topic=undefined');
  expect(() => new Scheduler({ ...client, topics: [topic] } as never)).toThrow("'topics'");
});

test('commits the offset after the markers of transactions, which the alert for unread requests needs', async () => {
  const scene = await reading();
  await scene.started();
  const producer = new Producer({ ...scene.client, transactionalId: 'shop' });
  for (const end of ['commit', 'abort'] as const) {
    const transaction = await scene.done(producer.beginTransaction());
    await scene.done(transaction.schedule({ topic, value: end }, { delayMs: DAY_MS }));
    await scene.done(transaction[end]());
    await scene.wait(60_000);
    const [{ offset }] = await scene.done(scene.admin.listOffsets([{ topic: SCHEDULE, partition: 0, at: 'latest' }]));
    expect(await scene.done(scene.admin.listConsumerGroupOffsets(SCHEDULE))).toMatchObject([{ offset }]);
  }
});

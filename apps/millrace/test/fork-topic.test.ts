import { createHash } from 'node:crypto';
import { Admin } from '@millrace/admin';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { Consumer } from '@millrace/consumer';
import { Producer } from '@millrace/producer';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runTool } from '../src/run-tool.js';
import { fakeIo } from './fake-io.js';

let broker: RunningBroker;
let admin: Admin;
let producer: Producer;

beforeAll(async () => {
  broker = await startBroker();
  admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  producer = new Producer({ bootstrapServers: broker.bootstrapServers });
});
afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await broker.stop();
});

/** Returns the exit code and all output. The fork is named `<topic>-fork`. */
async function fork(topic: string, more: string[] = [], io = fakeIo()): Promise<string> {
  const flags = ['--bootstrap-server', broker.bootstrapServers, '--fork', '--topic', topic, '--to', `${topic}-fork`];
  const code = await runTool(['topics', ...flags, ...more], io);
  return `${code} ${[...io.complaints, io.printed()].join('\n').trim()}`;
}

async function read(topic: string, partition = 0) {
  await using consumer = new Consumer({ bootstrapServers: broker.bootstrapServers, autoOffsetReset: 'earliest' });
  consumer.assign([{ topic, partition }]);
  const [end] = await consumer.endOffsets([{ topic, partition }]);
  const found = [];
  while ((await consumer.position({ topic, partition })) < end!.offset)
    for (const { timestamp, keyText, valueText, headers } of await consumer.poll())
      found.push([timestamp, keyText, valueText, ...headers.map(({ key, value }) => `${key}=${value && Buffer.from(value).toString()}`)]);
  return found;
}

async function ownSettings(topic: string): Promise<Record<string, string | null>> {
  const [{ configs } = { configs: [] }] = await admin.describeConfigs([{ type: 'topic', name: topic }]);
  return Object.fromEntries(configs.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG').map(({ name, value }) => [name, value]));
}

const exists = async (topic: string): Promise<boolean> => (await admin.listTopics()).some((listed) => listed.topic === topic);

test('copies partitions, settings, and the records up to a time, also those behind a later one', async () => {
  const configs = { 'retention.ms': '-1', 'max.message.bytes': '5000' };
  await admin.createTopics([{ topic: 'orders', partitions: 3, configs }]);
  await producer.sendBatch('orders', [
    {
      partition: 0,
      timestamp: 1000,
      key: 'a',
      value: 'one',
      headers: [
        ['h', '1'],
        ['h', null],
      ],
    },
    { partition: 0, timestamp: 2001, key: 'b', value: 'too late' },
    { partition: 0, timestamp: 2000, key: 'a', value: null },
    { partition: 2, timestamp: 1500, key: null, value: '' },
  ]);
  expect(await fork('orders', ['--at', '1970-01-01T00:00:02Z'])).toBe(
    '0 Forked topic orders at 1970-01-01T00:00:02.000Z to orders-fork. Partitions: 3, records: 3.',
  );
  expect(await Promise.all([0, 1, 2].map((partition) => read('orders-fork', partition)))).toEqual([
    [
      [1000, 'a', 'one', 'h=1', 'h=null'],
      [2000, 'a', null],
    ],
    [],
    [[1500, null, '']],
  ]);
  expect(await ownSettings('orders-fork')).toEqual(configs);
  expect(await fork('orders')).toMatch(/^1 Cannot create orders-fork: .*already exists/);
  expect(await fork('orders', ['--if-not-exists'])).toBe('0 ');
  expect(await read('orders-fork')).toHaveLength(2);
});

test('keeps the order of many records, in batches that fit the topic', async () => {
  await admin.createTopics([{ topic: 'many' }]);
  await producer.sendBatch(
    'many',
    Array.from({ length: 12_000 }, (_, index) => ({ value: String(index) })),
  );
  expect(await fork('many', ['--config', 'max.message.bytes=3000'])).toContain('records: 12000.');
  expect(await read('many-fork')).toEqual(await read('many'));
});

test('leaves out aborted and open transactions, and says so', async () => {
  await admin.createTopics([{ topic: 'payments' }]);
  await using payer = new Producer({ bootstrapServers: broker.bootstrapServers, transactionalId: 'payer', transactionTimeoutMs: 600_000 });
  for (const value of ['abort', 'commit', 'open'] as const) {
    const transaction = await payer.beginTransaction();
    await transaction.send({ topic: 'payments', value });
    if (value !== 'open') await transaction[value]();
  }
  expect(await fork('payments')).toMatch(/^0 payments-0 has an open transaction. The records from offset 4 on are left out.\nForked/);
  expect((await read('payments-fork')).map(([, , value]) => value)).toEqual(['commit']);
});

test('warns if a time may split a transaction', async () => {
  await admin.createTopics([{ topic: 'split', configs: { 'retention.ms': '-1' } }]);
  await using payer = new Producer({ bootstrapServers: broker.bootstrapServers, transactionalId: 'splitter' });
  const transaction = await payer.beginTransaction();
  for (const timestamp of [1000, 2000]) await transaction.send({ topic: 'split', value: 'half', timestamp });
  await transaction.commit();
  expect(await fork('split', ['--at', '1500'])).toMatch(/^0 split seems to have transactions, and --at may have split one/);
  await admin.deleteTopics(['split-fork']);
  expect(await fork('split', ['--at', '2000'])).toMatch(/^0 Forked/);
});

const noise = (bytes: number): Buffer => createHash('shake256', { outputLength: bytes }).update(String(bytes)).digest();

// Hexadecimal digits shrink to half with gzip and zstd, and hardly with lz4. Only zstd finds a repetition beyond 64 KiB. Noise grows.
test.each([
  ['gzip', 6_000, noise(4_000).toString('hex')],
  ['zstd', 110_000, Buffer.concat([noise(100_000), noise(100_000)])],
  ['none', 6_000, noise(5_930)],
])('copies a record that fits its topic with %s but not with lz4, and keeps the order', async (compression, limit, value) => {
  const topic = `dense-${compression}`;
  await admin.createTopics([{ topic, configs: { 'max.message.bytes': String(limit) } }]);
  await using writer = new Producer({ bootstrapServers: broker.bootstrapServers, compression });
  for (const each of ['first', value, 'between', value, value, 'last']) await writer.send({ topic, value: each });
  expect(await fork(topic)).toMatch(/^0 Forked/);
  expect(await read(`${topic}-fork`)).toEqual(await read(topic));
});

test('names the remedy for a record that does not fit, and uses only the codec that the user has chosen', async () => {
  await admin.createTopics([{ topic: 'tight' }]);
  await producer.send({ topic: 'tight', value: noise(4_000).toString('hex') });
  const failure = /^1 Cannot write to tight-fork-0: .*Raise max.message.bytes/;
  expect(await fork('tight', ['--config', 'max.message.bytes=3000'])).toMatch(failure);
  const io = fakeIo({ files: { lz4: 'compression.type=lz4' } });
  expect(await fork('tight', ['--config', 'max.message.bytes=6000', '--command-config', 'lz4'], io)).toMatch(failure);
});

test('keeps timestamps that the settings of the topic would replace or refuse', async () => {
  await admin.createTopics([{ topic: 'stamped', configs: { 'message.timestamp.after.max.ms': '9000000000000' } }]);
  await producer.send({ topic: 'stamped', value: 'future', timestamp: 5_000_000_000_000 });
  await admin.alterConfigs([{ type: 'topic', name: 'stamped', changes: [{ name: 'message.timestamp.type', value: 'LogAppendTime' }] }]);
  await producer.send({ topic: 'stamped', value: 'now' });
  expect(await fork('stamped')).toMatch(/^0 Forked/);
  expect(await read('stamped-fork')).toEqual(await read('stamped'));
  expect(await ownSettings('stamped-fork')).toEqual(await ownSettings('stamped'));
});

test('warns about compaction, and about expired records that the original does not keep either', async () => {
  await admin.createTopics([{ topic: 'users', configs: { 'cleanup.policy': 'compact,delete' } }]);
  for (const timestamp of [5, Date.now()]) await producer.send({ topic: 'users', key: 'a', value: 'v', timestamp });
  expect(await fork('users', ['--at', String(Date.now())])).toMatch(/^0 users is compacted.*\n.*retention.ms=-1.\nForked/);
});

test.each([
  ['ancient', 'delete', ['--at', '5'], 'all its records'],
  ['table', 'compact', ['--config', 'cleanup.policy=delete'], 'records that table keeps'],
])('fails if retention would empty the fork or delete more than in the original: %s', async (topic, policy, flags, reason) => {
  await admin.createTopics([{ topic, configs: { 'cleanup.policy': policy } }]);
  for (const timestamp of [5, Date.now()]) await producer.send({ topic, key: String(timestamp), value: 'v', timestamp });
  const refusal = await fork(topic, flags);
  expect(refusal).toMatch(`1 ${topic}-fork has retention.ms=604800000, which would delete ${reason}. `);
  for (const [setting] of refusal.matchAll(/retention.ms=-?\d+/g)) {
    expect(await exists(`${topic}-fork`)).toBe(false);
    expect(await fork(topic, [...flags, '--config', setting])).toMatch(/^0 /);
    await admin.deleteTopics([`${topic}-fork`]);
  }
});

test('fails if retention.bytes applies only to the fork, and names every limit that deletes records', async () => {
  await admin.createTopics([{ topic: 'sized', partitions: 2, configs: { 'cleanup.policy': 'compact', 'retention.bytes': '1000' } }]);
  const send = (partition, timestamp) => producer.send({ topic: 'sized', partition, key: 'k', value: 'v'.repeat(600), timestamp });
  const attempt = async (...settings) => {
    const output = await fork(
      'sized',
      settings.flatMap((setting) => ['--config', setting]),
    );
    expect(await exists('sized-fork')).toBe(output.startsWith('0 '));
    if (output.startsWith('0 ')) await admin.deleteTopics(['sized-fork']);
    return output;
  };
  const policy = 'cleanup.policy=delete';
  for (const partition of [0, 1]) await send(partition);
  expect(await attempt(policy)).toMatch(/^0 Forked/);
  await send(1);
  expect(await attempt()).toMatch(/^0 Forked/);
  expect(await attempt(policy)).toMatch('1 sized-fork has retention.bytes=1000, which could delete records that sized keeps. ');
  expect(await attempt(policy, 'retention.bytes=1000')).toMatch(/^0 sized-fork has retention.bytes=1000.*\nForked/);
  await send(0, 5);
  expect(await attempt(policy)).toMatch('fork with --config retention.ms=-1 --config retention.bytes=-1.');
  expect(await attempt(policy, 'retention.ms=-1', 'retention.bytes=-1')).toMatch(/^0 Forked/);
});

test('copies a topic that has reached its retention.bytes, with a warning', async () => {
  await admin.createTopics([{ topic: 'full', configs: { 'retention.bytes': '1000' } }]);
  await producer.sendBatch('full', [{ value: 'a'.repeat(600) }, { value: 'b'.repeat(600) }]);
  expect(await fork('full')).toMatch(/^0 full-fork has retention.bytes=1000.*retention.bytes=-1.\nForked/);
  expect(await read('full-fork')).toEqual(await read('full'));
});

test('deletes the new topic after a failure and after Ctrl-C', async () => {
  await admin.createTopics([{ topic: 'keyless' }]);
  await producer.send({ topic: 'keyless', value: 'x' });
  expect(await fork('keyless', ['--config', 'cleanup.policy=compact'])).toMatch(
    /^1 Cannot write to keyless-fork-0: .* The incomplete topic keyless-fork was deleted.$/,
  );
  expect(await exists('keyless-fork')).toBe(false);
  let nowMs = 0;
  const io = fakeIo({ nowMs: () => (nowMs += 60_000) });
  expect(await fork('keyless', [], { ...io, err: (line) => (io.err(line), io.interrupt()) })).toMatch(
    /^1 Forking.*\nInterrupted. The incomplete/,
  );
  expect(await exists('keyless-fork')).toBe(false);
});

test.each([
  ['--fork --topic nope --to b', 'Cannot fork nope: '],
  ['--fork --topic a', '--fork needs --to'],
  ['--fork --topic a --to b --at yesterday', 'yesterday is not a time'],
  ['--fork --topic a --to b --partitions 2', "--partitions can't be used with option --fork"],
  ['--create --topic a --at 5', "--at can't be used with option --create"],
])('refuses %s', async (flags, message) => {
  const io = fakeIo();
  expect(await runTool(['topics', '--bootstrap-server', broker.bootstrapServers, ...flags.split(' ')], io)).toBe(1);
  expect(io.complaints).toEqual([expect.stringContaining(message)]);
});

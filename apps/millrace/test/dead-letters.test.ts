import { startBroker } from '@millrace/broker';
import { Kafka } from '@millrace/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { deadLettersTool } from '../src/tools/dead-letters.js';
import { fakeIo } from './fake-io.js';

let broker, kafka, admin, producer;

beforeAll(async () => {
  const properties = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
  };
  broker = await startBroker({ logLevel: 'silent', properties });
  kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, logLevel: 'silent', retryBackoffMs: 5 });
  admin = kafka.admin();
  producer = kafka.producer();
});
afterAll(() => Promise.all([admin.close(), producer.close()]).then(() => broker.stop()));

const text = (bytes) => (bytes === null ? null : Buffer.from(bytes).toString('latin1'));
const headersOf = (prefix, texts) => Object.entries(texts).map(([name, value]) => ({ key: prefix + name, value: String(value) }));

async function create(topic, configs = {}) {
  await admin.createTopics([
    { topic, partitions: 2, configs },
    { topic: `${topic}.dead`, partitions: 1 },
  ]);
}

/** Lets the group fail every record that it has not read yet. */
async function fail(topic, groupId = topic, message = 'broken') {
  await using consumer = kafka.consumer({ groupId, fetchMaxWaitMs: 20 });
  consumer.subscribe(topic);
  const eachMessage = () => Promise.reject(new Error(message));
  await consumer.run({ stopAtEnd: true, retries: 0, deadLetter: { topic: `${topic}.dead`, producer }, eachMessage });
}

async function recordsOf(topic) {
  await using consumer = kafka.consumer({ autoOffsetReset: 'earliest', fetchMaxWaitMs: 20 });
  consumer.assign(await consumer.partitionsFor(topic));
  const found = [];
  const eachMessage = ({ message: { partition, key, value, headers } }) =>
    void found.push([partition, text(key), text(value), ...headers.map((header) => `${header.key}=${text(header.value)}`)]);
  await consumer.run({ stopAtEnd: true, eachMessage });
  return found;
}

async function listed(topic, options) {
  const letters = [];
  for await (const letter of kafka.listDeadLetters(topic, options)) letters.push(letter);
  return letters;
}

test('replays each dead letter once, with its bytes, headers and partition', async () => {
  await create('mails');
  const value = Uint8Array.of(0, 255, 10);
  await producer.send({ topic: 'mails', partition: 1, key: 'k', value, headers: { trace: 't' } });
  await producer.send({ topic: 'mails', partition: 1, key: 'gone', value: null });
  await fail('mails');
  const originals = await recordsOf('mails');
  const origin = { topic: 'mails', partition: 1, offset: 0 };
  expect(await listed('mails.dead')).toMatchObject([{ origin, groupId: 'mails', error: 'broken', headers: [{ key: 'trace' }] }, {}]);
  expect(await kafka.replayDeadLetters('mails.dead')).toEqual({ replayed: 2, skipped: 0 });
  expect(await kafka.replayDeadLetters('mails.dead')).toEqual({ replayed: 0, skipped: 0 });
  expect(await recordsOf('mails')).toEqual([...originals, ...originals]);
  await fail('mails', 'mails', 'still broken');
  expect((await listed('mails.dead')).map(({ offset, error }) => `${offset} ${error}`)).toEqual(['2 still broken', '3 still broken']);
});

test('a new failure replaces the error headers of an earlier one', async () => {
  await create('copied');
  const headers = [...headersOf('__consumer.errors.', { message: 'old' }), ...headersOf('__dlq.errors.', { message: 'old' })];
  await producer.send({ topic: 'copied', value: 'v', headers });
  await fail('copied');
  expect((await recordsOf('copied.dead'))[0].filter((part) => /\.message=/.test(part))).toEqual(['__consumer.errors.message=broken']);
});

test('concurrent replays send no record twice', async () => {
  await create('race');
  await producer.sendBatch('race', [{ value: 'a' }, { value: 'b' }]);
  await fail('race');
  await Promise.allSettled([1, 2, 3].map(() => kafka.replayDeadLetters('race.dead')));
  await kafka.replayDeadLetters('race.dead');
  expect((await recordsOf('race')).map((record) => String(record[2])).sort()).toEqual(['a', 'a', 'b', 'b']);
});

test('gives another group a record again only if the user says so', async () => {
  await create('orders');
  await admin.createTopics([{ topic: 'billing.retry', partitions: 1 }]);
  await producer.send({ topic: 'orders', partition: 0, value: 'a', timestamp: Date.now() });
  await fail('orders', 'billing');
  await fail('orders', 'shipping');
  await expect(kafka.replayDeadLetters('orders.dead')).rejects.toThrow(
    'Other groups read orders, and would get the records twice: shipping.',
  );
  await expect(kafka.replayDeadLetters('orders.dead', { group: 'billing' })).rejects.toThrow("unknown option 'group'");
  expect(await kafka.replayDeadLetters('orders.dead', { groupId: 'billing', to: 'billing.retry' })).toMatchObject({ replayed: 1 });
  expect((await recordsOf('billing.retry'))[0]).toEqual(expect.arrayContaining(['a', '__consumer.errors.topic=orders']));
  expect(await recordsOf('orders')).toHaveLength(1);
  expect((await listed('orders.dead')).map(({ groupId }) => groupId)).toEqual(['shipping']);
  expect(await kafka.replayDeadLetters('orders.dead', { allowOtherGroups: true })).toMatchObject({ replayed: 1 });
  expect(await recordsOf('orders')).toHaveLength(2);
});

test('replaces a newer value of a compacted topic only if the user names that topic', async () => {
  await create('prices', { 'cleanup.policy': 'compact' });
  await producer.send({ topic: 'prices', key: 'k', value: '1' });
  await fail('prices');
  await expect(kafka.replayDeadLetters('prices.dead')).rejects.toThrow('prices is compacted');
  expect(await kafka.replayDeadLetters('prices.dead', { to: 'prices' })).toMatchObject({ replayed: 1 });
});

test("takes what a broker's dead letter lacks from the original, and stops if that is deleted", async () => {
  await create('jobs');
  for (const value of ['a', 'b', 'c', 'd']) await producer.send({ topic: 'jobs', partition: 0, value, headers: { own: value } });
  await admin.deleteRecords([{ topic: 'jobs', partition: 0, beforeOffset: 2 }]);
  const letter = (offset, value, more = {}) => ({
    value,
    headers: headersOf('__dlq.errors.', { topic: 'jobs', partition: 0, offset, group: 'workers', ...more }),
  });
  const letters = [letter(2, null), letter(0, null), letter(3, 'd'), letter(1, 'b', { copy: 'whole' }), letter(3, 'of another topic')];
  await producer.sendBatch('jobs.dead', letters);
  await expect(kafka.replayDeadLetters('jobs.dead')).rejects.toThrow(/0:1 of jobs.dead may lack parts.*--skip 0:1.* 1 dead letters were/);
  await expect(kafka.replayDeadLetters('jobs.dead', { skip: [{ partition: 0, offset: 1 }] })).rejects.toThrow('--skip 0:4');
  expect((await recordsOf('jobs')).slice(2)).toEqual([
    [0, null, 'c', 'own=c'],
    [0, null, 'd', 'own=d'],
    [0, null, 'b'],
  ]);
});

test('the command lists and replays, and sends no empty record', async () => {
  await create('tasks');
  await producer.send({ topic: 'tasks', partition: 0, value: 'a' });
  await fail('tasks');
  await producer.send({ topic: 'tasks.dead', value: null });
  const run = async (...args) => {
    const io = fakeIo();
    await deadLettersTool.run([...args, '--bootstrap-server', broker.bootstrapServers], io);
    expect(io.complaints).toEqual([]);
    return { out: io.printed() };
  };
  expect((await run('list', 'tasks.dead')).out).toMatch(/^0:0 .* from tasks 0:0, group tasks\n {2}error: "broken"\n.*"a"\n[^]*replay: 2$/m);
  expect(JSON.parse((await run('list', 'tasks.dead', '--json', '--group', 'tasks')).out)).toMatchObject({ key: null, value: 'a' });
  await expect(run('replay', 'tasks.dead')).rejects.toThrow('does not name the topic of its original');
  await expect(run('replay', 'tasks.dead', '--to', 'tasks', '--allow-other-groups')).rejects.toThrow('0:1 of tasks.dead is empty');
  expect((await run('replay', 'tasks.dead', '--skip', '0:1')).out).toContain('Replayed: 0. Skipped: 1.');
  await expect(run('list', 'taks.dead')).rejects.toThrow('The topic taks.dead does not exist.');
});

test('replays a job that a share worker has rejected, although its original is deleted', async () => {
  await create('queue');
  await producer.send({ topic: 'queue', partition: 0, value: 'a' });
  await using worker = kafka.shareConsumer({ groupId: 'workers', fetchMaxWaitMs: 20 });
  worker.subscribe('queue');
  const seen = [];
  void worker.run({ eachMessage: ({ message }) => (seen.push(message.valueText) === 1 ? 'reject' : undefined) });
  await expect.poll(() => listed('dlq.workers').catch(() => [])).toHaveLength(1);
  await admin.deleteRecords([{ topic: 'queue', partition: 0, beforeOffset: 1 }]);
  expect(await kafka.replayDeadLetters('dlq.workers')).toEqual({ replayed: 1, skipped: 0 });
  await expect.poll(() => seen).toEqual(['a', 'a']);
});

import { createHash } from 'node:crypto';
import { startBroker } from '@millrace/broker';
import { ErrorCode, Kafka } from '@millrace/client';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { deadLettersTool } from '../src/tools/dead-letters.js';
import { fakeIo } from './fake-io.js';

let broker, kafka, admin, producer;

beforeAll(async () => {
  const properties = {
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'share.coordinator.state.topic.num.partitions': 1,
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

test('names the first topic of a record in its copies, until it is back in that topic', async () => {
  await create('first');
  await create('second');
  await producer.send({ topic: 'first', partition: 0, value: 'a', headers: { own: 'b' } });
  await fail('first');
  await kafka.replayDeadLetters('first.dead', { to: 'second' });
  await fail('second');
  await kafka.replayDeadLetters('second.dead');
  // A copy without a key goes to any partition of another topic.
  expect((await recordsOf('second')).at(-1).slice(1)).toEqual([null, 'a', 'own=b', 'millrace.origin=first']);
  await fail('second');
  await kafka.replayDeadLetters('second.dead', { to: 'first', allowOtherGroups: true });
  const origins = (await recordsOf('first')).flat().filter((part) => String(part).startsWith('millrace.origin'));
  expect(origins).toEqual(['millrace.origin=second']);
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

/** Runs a worker that rejects each job at its first delivery. Returns the values that it gets. */
function rejectOnce(topic, groupId) {
  const worker = kafka.shareConsumer({ groupId, fetchMaxWaitMs: 20 });
  onTestFinished(() => worker.close());
  worker.subscribe(topic);
  const seen = [];
  const eachMessage = ({ message: { valueText } }) => {
    seen.push(valueText);
    return seen.indexOf(valueText) === seen.length - 1 ? 'reject' : undefined;
  };
  void worker.run({ eachMessage });
  return seen;
}

test.each([
  ['push_worker', null],
  ['with-own-topic', 'dlq.chosen'],
])('lists and replays the dead letters of the share group %s by its name', async (groupId, ownTopic) => {
  const topic = `${groupId}-jobs`;
  await create(topic);
  await admin.alterShareGroupOffsets(groupId, [{ topic, partition: 0, offset: 0 }]);
  const changes = [{ name: 'errors.deadletterqueue.topic.name', value: ownTopic }];
  if (ownTopic !== null) await admin.alterConfigs([{ type: 'group', name: groupId, changes }]);
  expect(await listed({ groupId })).toEqual([]);
  expect(await kafka.replayDeadLetters({ groupId })).toEqual({ replayed: 0, skipped: 0 });

  await producer.send({ topic, partition: 0, value: 'a' });
  const seen = rejectOnce(topic, groupId);
  await expect.poll(() => listed({ groupId })).toMatchObject([{ groupId, origin: { topic } }]);
  const io = fakeIo();
  for (const action of ['list', 'replay', 'list'])
    await deadLettersTool.run([action, '--group', groupId, '--bootstrap-server', broker.bootstrapServers], io);
  expect(io.printed()).toMatch(/replay: 1\nReplayed: 1. Skipped: 0.\n.*replay: 0/);
  await expect.poll(() => seen).toEqual(['a', 'a']);
});

test("finds a group's topic with the prefix of the brokers", async () => {
  const setPrefix = (value) =>
    admin.alterConfigs([{ type: 'broker', name: '', changes: [{ name: 'errors.deadletterqueue.topic.name.prefix', value }] }]);
  await setPrefix('dead-');
  onTestFinished(() => setPrefix('dlq.'));
  await producer.send({ topic: 'prefixed', value: 'a' });
  rejectOnce('prefixed', 'prefixed');
  await expect.poll(() => listed({ groupId: 'prefixed' }).catch(() => [])).toHaveLength(1);
  expect(await listed('dead-prefixed')).toHaveLength(1);
});

test('takes neither a topic for a group, nor a group for a topic', async () => {
  await create('named');
  await admin.alterShareGroupOffsets('sharers', [{ topic: 'named', partition: 0, offset: 0 }]);
  await admin.alterConsumerGroupOffsets('consumers', [{ topic: 'named', partition: 0, offset: 0 }]);
  await expect(listed('sharers')).rejects.toMatchObject({
    code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    message: expect.stringContaining('--group'),
  });
  for (const groupId of ['named.dead', 'consumers'])
    await expect(listed({ groupId })).rejects.toMatchObject({ code: ErrorCode.GROUP_ID_NOT_FOUND });
  await admin.alterConfigs([{ type: 'group', name: 'sharers', changes: [{ name: 'errors.deadletterqueue.topic.name', value: '' }] }]);
  await expect(listed({ groupId: 'sharers' })).rejects.toThrow('the brokers write no dead letters for it');
  await expect(kafka.replayDeadLetters({ groupId: 'sharers' }, { to: 'named' })).rejects.toThrow('expected a dead-letter topic, or one');
  await expect(deadLettersTool.run(['list'], fakeIo())).rejects.toThrow('Name a dead-letter topic, or a share group with --group.');
});

test('compresses the records that need it, and names one that is still too large', async () => {
  await create('large', { 'max.message.bytes': '60000' });
  const noise = (outputLength) => createHash('shake256', { outputLength }).update('seed').digest();
  // The window of gzip is too small to find the repetition in the third value.
  const values = [Buffer.from('a'), Buffer.alloc(200_000), Buffer.concat([noise(40_000), noise(40_000)]), noise(70_000), Buffer.from('z')];
  const headers = headersOf('__consumer.errors.', { topic: 'large', partition: 0, offset: 0 });
  for (const value of values) await producer.send({ topic: 'large.dead', value, headers });
  await expect(kafka.replayDeadLetters('large.dead')).rejects.toThrow(
    /0:3 of large.dead is too large for large.*--skip 0:3.* 3 dead letters/,
  );
  await admin.alterConfigs([{ type: 'topic', name: 'large', changes: [{ name: 'max.message.bytes', value: '80000' }] }]);
  expect(await kafka.replayDeadLetters('large.dead')).toEqual({ replayed: 2, skipped: 0 });
  expect((await recordsOf('large')).map((record) => record[2])).toEqual(values.map(text));
});

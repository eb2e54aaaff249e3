/** Masks follow a record into the topics to which Millrace itself copies it. */
import { Kafka } from '@millrace/client';
import { json, KafkaStreams, Scheduler, StreamsBuilder } from '@millrace/streams';
import { knownBug } from '@millrace/tests/settings/known-bug.js';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { HIDDEN } from '../src/api.js';
import { type Fixture, startFixture } from './record-fixture.js';

const masks = JSON.stringify([
  { topics: ['*.cards'], fields: ['value.card'] },
  { topics: ['listed-*'], fields: ['value.card'] },
  { topics: ['by-key'], fields: ['key'] },
  { topics: ['by-header'], fields: ['headers.token'] },
]);
const VALUE = '{"card":"hunter2"}';
/** As text, and as base64 at each alignment. */
const secret = /hunter|aHVudGVy|h1bnRlc|odW50ZX/;

let fixture: Fixture;
let kafka: Kafka;

beforeAll(async () => {
  fixture = await startFixture({ users: 'vera: pw, viewer\nada: pw, admin', masks });
  kafka = new Kafka({ bootstrapServers: fixture.bootstrapServers, logLevel: 'silent' });
});
afterAll(() => fixture.stop());

const exported = async (topic: string, user: string): Promise<string> => (await fixture.request(`${topic}/export`, { user })).text();

/** Waits until this many records of the topic have the secret. */
async function expectMasked(topic: string, count: number): Promise<void> {
  await expect.poll(async () => (await exported(topic, 'ada')).split('\n').filter((line) => secret.test(line))).toHaveLength(count);
  const shown = await exported(topic, 'vera');
  expect(shown, topic).toContain(HIDDEN);
  expect(shown, topic).not.toMatch(secret);
}

/** Rejects all records of a topic, with an error that quotes them. Its dead letters go to `dlq.<groupId>`. */
function startFailing(type: 'share' | 'consumer', groupId: string, topic: string): void {
  const eachMessage = (): never => {
    throw Object.assign(new Error(`cannot handle ${VALUE}`), { retriable: false });
  };
  if (type === 'share') {
    const worker = kafka.shareConsumer({ groupId, fetchMaxWaitMs: 20 });
    worker.subscribe(topic);
    void worker.run({ eachMessage });
    return onTestFinished(() => worker.close());
  }
  const consumer = kafka.consumer({ groupId, fetchMaxWaitMs: 20 });
  consumer.subscribe(topic);
  void consumer.run({ eachMessage, deadLetter: { topic: `dlq.${groupId}`, producer: fixture.producer } });
  onTestFinished(() => consumer.close());
}

test.each([
  ['share', 'share'],
  ['share', 'consumer'],
  ['consumer', 'share'],
  ['consumer', 'consumer'],
] as const)('a dead letter of a %s group keeps its masks through the failures and replays of a %s group', async (first, second) => {
  const name = `${first}-${second}`;
  const topic = await fixture.create(`${name}.cards`);
  const slow = await fixture.create(`${name}.slow`);
  await fixture.producer.send({ topic, value: VALUE });
  startFailing(first, name, topic);
  startFailing(second, `${name}-slow`, slow);
  await expectMasked(`dlq.${name}`, 1);

  startFailing(second, `${name}-alerts`, `dlq.${name}`);
  await expectMasked(`dlq.${name}-alerts`, 1);

  await kafka.replayDeadLetters(`dlq.${name}`, { to: slow, allowOtherGroups: true });
  await expectMasked(`dlq.${name}-slow`, 1);
  await kafka.replayDeadLetters(`dlq.${name}-slow`);
  await expectMasked(slow, 2);
  await expectMasked(`dlq.${name}-slow`, 2);
});

test.each([
  ['later.cards', { value: VALUE }],
  ['by-key', { key: 'hunter2', value: 'a' }],
  ['by-header', { value: 'a', headers: { token: 'hunter2' } }],
])('a record that is scheduled for %s has the masks of that topic while it waits', async (topic, record) => {
  await fixture.create(topic);
  await fixture.producer.schedule({ topic, ...record }, { delayMs: 3_600_000 });
  await expectMasked(`${topic}-millrace-schedule`, 1);
  await using scheduler = new Scheduler({ topic, bootstrapServers: fixture.bootstrapServers, logLevel: 'silent' });
  await scheduler.start();
  await expectMasked(`${topic}-millrace-schedule-pending-changelog`, 1);
});

test('a dead letter of a sink connector has the masks of the topic in its header', async () => {
  const topic = await fixture.create('dlq.sink');
  await fixture.producer.send({ topic, value: VALUE, headers: { '__connect.errors.topic': 'sink.cards' } });
  await expectMasked(topic, 1);
});

test.each([
  ['listed', true],
  ['unlisted', false],
])('the Streams application %s has masks in its dead letters, and in its internal topics: %s', async (applicationId, isMasked) => {
  const topic = await fixture.create(`${applicationId}.cards`);
  const deadLetterTopic = await fixture.create(`dlq.${applicationId}`);
  await fixture.producer.sendBatch(
    topic,
    [VALUE, VALUE.slice(0, -1)].map((value) => ({ key: 'a', value })),
  );
  const builder = new StreamsBuilder();
  builder.stream(topic, { value: json() }).repartition({ name: 'moved' }).toTable({ store: 'kept' });
  const options = { applicationId, deadLetterTopic, bootstrapServers: fixture.bootstrapServers, logLevel: 'silent' } as const;
  await using application = new KafkaStreams(builder.build(), options);
  await application.start();
  await expectMasked(deadLetterTopic, 1);
  for (const internal of [`${applicationId}-moved-repartition`, `${applicationId}-kept-changelog`]) {
    await expect.poll(() => exported(internal, 'ada')).toMatch(secret);
    expect(secret.test(await exported(internal, 'vera')), internal).toBe(!isMasked);
  }
});

knownBug('a dead letter without room for its origin has the masks of its topic', 'dlq.tight: expected', async () => {
  const topic = await fixture.create('tight.cards');
  await using admin = kafka.admin();
  await admin.createTopics([{ topic: 'dlq.tight', configs: { 'max.message.bytes': '100' } }]);
  await fixture.producer.send({ topic, value: VALUE });
  startFailing('consumer', 'tight', topic);
  await expectMasked('dlq.tight', 1);
});

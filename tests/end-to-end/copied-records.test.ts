/** Each way to forward a consumed record writes its key, value and headers, or is rejected with a remedy that does. */
import { pipeline } from 'node:stream/promises';
import { startBroker } from '@millrace/broker';
import { bytes, Kafka, text } from '@millrace/client';
import { producerStream } from '@millrace/client/node-streams';
import { defineTopic } from '@millrace/serde';
import { afterAll, beforeAll, expect, test } from 'vitest';

let broker;
let producer;
const messages = {};
let topics = 0;

beforeAll(async () => {
  const properties = { 'offsets.topic.num.partitions': 1, 'share.coordinator.state.topic.num.partitions': 1 };
  broker = await startBroker({ logLevel: 'silent', properties });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  producer = kafka.producer();
  await producer.send({ topic: 'sales', key: 'ann', value: 'lamp', headers: { tenant: 'north' } });
  await using admin = kafka.admin();
  await admin.alterConfigs([{ type: 'group', name: 'share', changes: [{ name: 'share.auto.offset.reset', value: 'earliest' }] }]);
  const consumers = {
    consumer: kafka.consumer({ groupId: 'g', autoOffsetReset: 'earliest' }),
    share: kafka.shareConsumer({ groupId: 'share' }),
  };
  for (const [kind, consumer] of Object.entries(consumers)) {
    consumer.subscribe('sales');
    while (messages[kind] === undefined) for (const message of await consumer.poll({ timeoutMs: 1_000 })) messages[kind] = message;
    await consumer.close();
  }
});
afterAll(async () => {
  await producer.close();
  await broker.stop();
});

const writers = {
  send: (topic, record) => producer.send({ ...record, topic }),
  sendBatch: (topic, record) => producer.sendBatch(topic, [record]),
  producerStream: (topic, record) => pipeline([{ ...record, topic }], producerStream(producer, { topic })),
  encode: async (topic, record) => producer.send(await defineTopic(topic, { key: bytes(), value: bytes() }).encode(record)),
};
const cases = ['consumer', 'share'].flatMap((kind) => Object.keys(writers).map((writer) => [kind, writer]));

async function expectCopy(write) {
  const topic = `copy-${topics++}`;
  await write(topic);
  const copies = await broker.readRecords({ topic });
  expect(copies.map(({ keyText, valueText, headers }) => [keyText, valueText, headers.map(({ key }) => key)])).toEqual([
    ['ann', 'lamp', ['tenant']],
  ]);
}

test.each(cases)('a record of a %s keeps its parts in %s', async (kind, writer) => {
  const message = messages[kind];
  const { key, value, headers } = message;
  for (const copy of [{ ...message }, { ...message, value }, { ...message, key, value }, structuredClone(message)])
    await expect(writers[writer]('never', copy)).rejects.toThrow(
      '{ topic, key: message.key, value: message.value, headers: message.headers }',
    );
  for (const copy of [{ key, value, headers }, { ...message, key, value, headers }, message.toJSON()])
    await expectCopy((topic) => writers[writer](topic, copy));
});

test('the result of decode is encoded and sent with its headers', async () => {
  const decoded = await defineTopic('sales', { value: text() }).decode(messages.consumer);
  await expectCopy(async (topic) => producer.send(await defineTopic(topic, { value: text() }).encode(decoded)));
});

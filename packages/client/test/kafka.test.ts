import { FakeBroker } from '@millrace/network-client/fake-broker';
import { memoryLogger } from '@millrace/platform/memory';
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { Admin, Consumer, ErrorCode, json, Kafka, KafkaError, Producer } from '../src/index.js';

test('makes clients with the shared options, which their own options replace', async () => {
  const simulation = new Simulation(1);
  const broker = new FakeBroker(simulation.node('broker').platform, 'broker');
  const { platform } = simulation.node('client');
  const logger = memoryLogger(platform.clock);
  const kafka = new Kafka({ brokers: ['broker:9092'], clientId: 'shop', logger, logLevel: 'warn', platform });
  const admin = kafka.admin();
  const clientIds: string[] = [];
  admin.on('connect', ({ clientId }) => void clientIds.push(clientId));
  const producer = kafka.producer({ clientId: 'shop-orders', valueSerializer: json<{ id: string }>(), maxBlockMs: 1_000 });
  producer.on('connect', ({ clientId }) => void clientIds.push(clientId));
  await simulation.complete(
    broker.listen().then(async () => {
      expect(await admin.listTopics()).toEqual([]);
      await expect(producer.send({ topic: 'nope', value: { id: 'a7' } })).rejects.toMatchObject({
        code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      });
      await Promise.all([admin.close(), producer.close()]);
    }),
  );
  expect(new Set(clientIds)).toEqual(new Set(['shop', 'shop-orders']));
  expect(logger.lines.join('\n')).toContain("send waits for metadata of topic 'nope'");
  expect([admin, producer, kafka.consumer({ groupId: 'g' })].map(({ constructor }) => constructor)).toEqual([Admin, Producer, Consumer]);
});

test.each<[(kafka: Kafka) => unknown, string]>([
  [() => new (Kafka as unknown as new () => Kafka)(), 'new Kafka(): expected an object of options'],
  [() => new Kafka({}), 'bootstrapServers'],
  [() => new Kafka({ brokers: 'broker' }), 'broker'],
  [() => new Kafka({ brokers: 'broker:9092', lingerMs: 5 } as object), "new Kafka(): unknown option 'lingerMs'"],
  [() => new Kafka({ brokers: 'broker:9092', ssl: true } as object), "ssl needs securityProtocol: 'SSL'"],
  [
    () => new Kafka({ brokers: 'broker:9092', connectionTimeout: 5 } as object),
    "new Kafka(): unknown option 'connectionTimeout'. Coming from kafkajs, use connectTimeoutMs; see docs/porting-from-kafkajs.md",
  ],
  [
    (kafka) => kafka.producer({ idempotent: true } as object),
    "producer(): unknown option 'idempotent'. Coming from kafkajs, use enableIdempotence",
  ],
  [
    (kafka) => kafka.consumer({ sessionTimeout: 5 } as object),
    "consumer(): unknown option 'sessionTimeout'. Coming from kafkajs, use sessionTimeoutMs",
  ],
  [(kafka) => kafka.admin({ retry: {} } as object), "admin(): unknown option 'retry'. Coming from kafkajs, use retryBackoffMs"],
  [() => new Kafka({ brokers: () => [] } as object), "bootstrapServers: expected an address such as 'localhost:9092', but got a function"],
  [
    () => new Kafka({ brokers: [undefined] } as object),
    "bootstrapServers: expected an address such as 'localhost:9092', but got undefined",
  ],
  [
    (kafka) => kafka.admin({ securityProtocol: 'SSL', ssl: { ca: ['text'] } } as object),
    "ssl: unknown option 'ca'. Coming from kafkajs, use truststoreCertificates",
  ],
  [
    (kafka) => kafka.consumer({ groupId: 'g' }).subscribe({ topics: ['orders'], fromBeginning: true } as never),
    'subscribe: { topics, fromBeginning } is not a topic, a list of topics or { pattern }. Coming from kafkajs, pass all names in one list',
  ],
  [(kafka) => kafka.consumer({ groupId: 'g' }).subscribe(/orders.*/ as never), 'use { pattern: /orders.*/ }'],
  [(kafka) => kafka.consumer().seek({ topic: 'orders', partition: 0 }, '7' as never), "seek: offset='7': expected a whole number"],
])('refuses wrong options by name: %s', (make, message) => {
  expect(() => make(new Kafka({ brokers: 'broker:9092' }))).toThrow(message);
});

test('takes ssl: true, and several addresses in one item of a list', () => {
  expect(() => new Kafka({ brokers: ['a:9092,b:9092'], securityProtocol: 'SSL', ssl: true } as object)).not.toThrow();
});

test('names the replacement of an option that run has in kafkajs', async () => {
  const consumer = new Kafka({ brokers: 'broker:9092' }).consumer({ groupId: 'g' });
  await expect(consumer.run({ autoCommit: false } as object)).rejects.toThrow('Coming from kafkajs, use enableAutoCommit of the consumer');
});

test('an error of any client is a KafkaError', () => {
  expect(new KafkaError(ErrorCode.TOPIC_ALREADY_EXISTS, 'x')).toMatchObject({ name: 'TOPIC_ALREADY_EXISTS', retriable: false });
});

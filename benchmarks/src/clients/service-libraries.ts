/** Each client library as a service uses it: acks=all, and its defaults apart from idempotence. A library is loaded when it is first used. */
import type * as ourKafkajs from '@millrace/kafkajs';
import { fromBeginning } from '../consumer-options.js';
import type { Library } from './client-process.js';

export interface TextRecord {
  readonly key: string;
  readonly value: string;
}

export type Send = (records: readonly TextRecord[]) => Promise<unknown>;
export type Handler = (value: string) => Promise<void>;

export interface ServiceLibrary {
  /** `@millrace` ignores `idempotent` and keeps its default, which is on. In the other libraries, it is off by default. */
  producer(broker: string, topic: string, idempotent: boolean): Promise<Send>;
  /** Calls the handler for each record sequentially, from the start of the topic. */
  consume(broker: string, topic: string, handler: Handler): Promise<void>;
}

const groupId = `bench-${process.pid}-${Date.now()}`;

const millrace: ServiceLibrary = {
  async producer(broker, topic) {
    const { Producer } = await import('@millrace/producer');
    const producer = new Producer({ bootstrapServers: broker });
    return (records) => (records.length === 1 ? producer.send({ topic, ...records[0]! }) : producer.sendBatch(topic, records));
  },
  async consume(broker, topic, handler) {
    const { Consumer } = await import('@millrace/consumer');
    const consumer = new Consumer({ bootstrapServers: broker, groupId, ...fromBeginning });
    consumer.subscribe(topic);
    await consumer.run({ eachMessage: ({ message }) => handler(message.valueText!) });
  },
};

const platformatic: ServiceLibrary = {
  async producer(broker, topic, idempotent) {
    const { Producer, stringSerializers: serializers } = await loadPlatformatic();
    const producer = new Producer({ clientId: 'bench', bootstrapBrokers: [broker], idempotent, acks: -1, serializers });
    return (records) => producer.send({ messages: records.map(({ key, value }) => ({ topic, key, value })) });
  },
  async consume(broker, topic, handler) {
    const { Consumer } = await loadPlatformatic();
    const consumer = new Consumer({ clientId: 'bench', groupId, bootstrapBrokers: [broker] });
    const stream = await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: 5_000 });
    for await (const { value } of stream) await handler(value.toString());
  },
};

async function loadPlatformatic(): Promise<typeof import('@platformatic/kafka')> {
  await import('./node-22.js');
  return import('@platformatic/kafka');
}

interface KafkajsModule {
  readonly Kafka: new (config: { brokers: string[]; logLevel: number }) => ourKafkajs.Kafka;
}

function likeKafkajs(load: () => Promise<KafkajsModule>): ServiceLibrary {
  const open = async (broker: string): Promise<ourKafkajs.Kafka> => new (await load()).Kafka({ brokers: [broker], logLevel: 0 });
  return {
    async producer(broker, topic, idempotent) {
      const producer = (await open(broker)).producer({ idempotent });
      await producer.connect();
      return (records) => producer.send({ topic, messages: [...records] });
    },
    async consume(broker, topic, handler) {
      const consumer = (await open(broker)).consumer({ groupId });
      await consumer.connect();
      await consumer.subscribe({ topic, fromBeginning: true });
      await consumer.run({ eachMessage: ({ message }) => handler(message.value!.toString()) });
    },
  };
}

export const serviceLibraries: Record<Library, ServiceLibrary> = {
  '@millrace': millrace,
  '@platformatic/kafka': platformatic,
  kafkajs: likeKafkajs(() => import('kafkajs')),
  '@millrace/kafkajs': likeKafkajs(() => import('@millrace/kafkajs')),
};

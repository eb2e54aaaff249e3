/** A typed topic with our clients, and with kafkajs and its registry client. A process loads only the library that it measures. */
import type { Serde } from '@millrace/serde';
import { fromBeginning } from '../consumer-options.js';
import type { Field } from './fields.js';

export const formats = ['Avro', 'JSON Schema', 'zod'] as const;
export type Format = (typeof formats)[number];

export interface TopicPlace {
  readonly broker: string;
  readonly registry: string;
  readonly topic: string;
  /** `@millrace` registers the schema here, and kafkajs uses it, so both validate against the same text. */
  readonly subject: string;
  readonly format: Format;
}

export interface TypedRecord {
  readonly key: string;
  readonly value: unknown;
}

export type Send = (records: readonly TypedRecord[]) => Promise<unknown>;
type Open = (place: TopicPlace, field: Field, handler: (key: string, value: unknown) => void) => Promise<Send>;

/** All options are the defaults. */
const millrace: Open = async ({ broker, registry: urls, topic, format }, field, handler) => {
  const { Producer } = await import('@millrace/producer');
  const { Consumer } = await import('@millrace/consumer');
  const { avroDeserializer, avroSerializer, defineTopic, jsonDeserializer, jsonSerializer, SchemaRegistryClient } =
    await import('@millrace/serde');
  const registry = new SchemaRegistryClient({ urls });
  const avro = { registry, schema: JSON.stringify(field.avro) };
  const json = { registry, schema: format === 'zod' ? field.zod : JSON.stringify(field.json) };
  const serde: Serde<unknown> =
    format === 'Avro'
      ? { serializer: avroSerializer(avro), deserializer: avroDeserializer(avro) }
      : { serializer: jsonSerializer(json), deserializer: jsonDeserializer(json) };
  const typed = defineTopic(topic, { value: serde });
  const producer = new Producer({ bootstrapServers: broker });
  const consumer = new Consumer({ bootstrapServers: broker, groupId: topic, ...fromBeginning });
  consumer.subscribe(topic);
  // A failure of the run is an unhandled rejection, which ends the process and fails the row.
  void consumer.run({
    eachMessage: async ({ message }) => {
      const { key, value } = await typed.decode(message);
      handler(key!, value);
    },
  });
  return async (records) => {
    if (records.length === 1) return producer.send(await typed.encode(records[0]!));
    const encoded = [];
    for (const record of records) encoded.push(await typed.encode(record));
    return producer.sendBatch(topic, encoded);
  };
};

/** Its fastest form: a known schema ID, no idempotence, `eachBatch` and no commits. */
const kafkajs: Open = async ({ broker, registry: host, topic, subject, format }, field, handler) => {
  const { Kafka } = await import('kafkajs');
  const { SchemaRegistry, SchemaType } = await import('@kafkajs/confluent-schema-registry');
  const { Ajv2020 } = await import('ajv/dist/2020.js');
  // A schema of zod is registered in draft 2020-12, in which a format is only an annotation.
  const options = format === 'zod' ? { [SchemaType.JSON]: { ajvInstance: new Ajv2020({ validateFormats: false }) } } : {};
  const registry = new SchemaRegistry({ host }, options);
  const id = await registry.getLatestSchemaId(subject);
  const parsed = format === 'zod' ? (value: unknown): unknown => field.zod.parse(value) : (value: unknown): unknown => value;
  const kafka = new Kafka({ brokers: [broker], logLevel: 0 });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: topic });
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    autoCommit: false,
    eachBatch: async ({ batch }) => {
      for (const { key, value } of batch.messages) handler(key!.toString(), parsed(await registry.decode(value!)));
    },
  });
  return async (records) => {
    const messages = [];
    for (const { key, value } of records) messages.push({ key, value: await registry.encode(id, parsed(value)) });
    return producer.send({ topic, messages });
  };
};

export const topicLibraries = { '@millrace': millrace, kafkajs } satisfies Record<string, Open>;
export type TopicLibrary = keyof typeof topicLibraries;

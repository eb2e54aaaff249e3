// Our serializers and those of Confluent and kafkajs read each other's records, using our registry.
import { create, createFileRegistry, createRegistry, fromBinary, type DescMessage } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { createRequire } from 'node:module';
import type * as Confluent from '@confluentinc/schemaregistry';
import { SchemaRegistry as KafkajsRegistry } from '@kafkajs/confluent-schema-registry';
import { startBroker, type RunningBroker } from '@millrace/broker';
import { parseSchema, type RuleSet } from '@millrace/schema';
import { startRegistry, type RunningRegistry } from '@millrace/schema-registry';
import {
  avroDeserializer,
  avroSerializer,
  fieldEncryption,
  jsonDeserializer,
  jsonSerializer,
  localKms,
  protobufDeserializer,
  protobufSerializer,
  SchemaRegistryClient,
} from '@millrace/serde';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

// Its packages also contain files for bundlers, which Node.js cannot load as modules.
const confluent = createRequire(import.meta.url)('@confluentinc/schemaregistry') as typeof Confluent;

let broker: RunningBroker;
let registry: RunningRegistry;
let url: string;
let ours: SchemaRegistryClient;
let theirs: Confluent.SchemaRegistryClient;

beforeAll(async () => {
  broker = await startBroker();
  const properties = {
    'kafkastore.bootstrap.servers': broker.bootstrapServers,
    'kafkastore.timeout.ms': '30000',
    'kafkastore.topic.replication.factor': '1',
    listeners: 'http://127.0.0.1:0',
    'millrace.log.level': 'error',
  };
  registry = await startRegistry({ properties });
  url = registry.url;
  ours = new SchemaRegistryClient({ urls: url });
  theirs = new confluent.SchemaRegistryClient({ baseURLs: [url] });
  confluent.CelExecutor.register();
  confluent.CelFieldExecutor.register();
  confluent.FieldEncryptionExecutor.register();
  confluent.LocalKmsDriver.register();
});

afterAll(async () => {
  await registry.stop();
  await broker.stop();
});

const valueType = confluent.SerdeType.VALUE;
const latest = { useLatestVersion: true, autoRegisterSchemas: false };

const avro = JSON.stringify({
  type: 'record',
  name: 'com.acme.Order',
  fields: [
    { name: 'id', type: 'string', 'confluent:tags': ['PII'] },
    { name: 'total', type: 'int' },
    { name: 'note', type: ['null', 'string'], default: null },
    { name: 'token', type: 'bytes', default: '', 'confluent:tags': ['PII'] },
  ],
});
const order = { id: 'order-4711', total: 42, note: 'hi', token: Buffer.of(1, 2, 3) };

describe('Avro', () => {
  test('is compatible with Confluent in both directions', async () => {
    const topic = 'avro-confluent';
    const bytes = await avroSerializer<unknown>({ registry: ours, schema: avro }).serialize(topic, order);
    const reader = new confluent.AvroDeserializer(theirs, valueType, {});
    expect(await reader.deserialize(topic, Buffer.from(bytes))).toEqual(order);
    const written = await new confluent.AvroSerializer(theirs, valueType, latest).serialize(topic, order);
    expect(written).toEqual(Buffer.from(bytes));
    expect(await avroDeserializer({ registry: ours }).deserialize(topic, written)).toEqual(order);
  });

  test('is compatible with kafkajs in both directions', async () => {
    const kafkajs = new KafkajsRegistry({ host: url });
    const bytes = await avroSerializer<unknown>({ registry: ours, schema: avro }).serialize('avro-kafkajs', order);
    expect(await kafkajs.decode(Buffer.from(bytes))).toEqual(order);
    const id = await kafkajs.getLatestSchemaId('avro-kafkajs-value');
    const written = await kafkajs.encode(id, order);
    expect(written).toEqual(Buffer.from(bytes));
    expect(await avroDeserializer({ registry: ours }).deserialize('avro-kafkajs', written)).toEqual(order);
  });

  test('supports the GUID header in both directions', async () => {
    const topic = 'avro-guid';
    const headers: Record<string, Buffer> = {};
    const bytes = await avroSerializer<unknown>({ registry: ours, schema: avro, idIn: 'header' }).serialize(topic, order, headers);
    expect(await new confluent.AvroDeserializer(theirs, valueType, {}).deserialize(topic, Buffer.from(bytes), headers)).toEqual(order);
    const back: Record<string, Buffer> = {};
    const written = await new confluent.AvroSerializer(theirs, valueType, {
      ...latest,
      schemaIdSerializer: confluent.HeaderSchemaIdSerializer,
    }).serialize(topic, order, back);
    expect(back).toEqual(headers);
    expect(await avroDeserializer({ registry: ours }).deserialize(topic, written, back)).toEqual(order);
  });
});

describe('JSON', () => {
  const schema = JSON.stringify({
    type: 'object',
    title: 'Order',
    properties: { id: { type: 'string' }, total: { type: 'integer' } },
    required: ['id'],
  });
  const value = { id: 'a7', total: 42 };

  test('is compatible with Confluent in both directions', async () => {
    const bytes = await jsonSerializer<unknown>({ registry: ours, schema }).serialize('json-confluent', value);
    expect(
      await new confluent.JsonDeserializer(theirs, valueType, { validate: true }).deserialize('json-confluent', Buffer.from(bytes)),
    ).toEqual(value);
    const written = await new confluent.JsonSerializer(theirs, valueType, latest).serialize('json-confluent', value);
    expect(await jsonDeserializer({ registry: ours }).deserialize('json-confluent', written)).toEqual(value);
  });

  test('is compatible with kafkajs in both directions', async () => {
    const kafkajs = new KafkajsRegistry({ host: url });
    const bytes = await jsonSerializer<unknown>({ registry: ours, schema }).serialize('json-kafkajs', value);
    expect(await kafkajs.decode(Buffer.from(bytes))).toEqual(value);
    const written = await kafkajs.encode(await kafkajs.getLatestSchemaId('json-kafkajs-value'), value);
    expect(await jsonDeserializer({ registry: ours }).deserialize('json-kafkajs', written)).toEqual(value);
  });
});

describe('Protobuf', () => {
  const common = 'syntax = "proto3"; package acme; message Money { int64 units = 1; }';
  const text =
    'syntax = "proto3"; package acme; import "acme/money.proto"; message Other {} message Order { string id = 1; Money total = 2; }';

  /** The form that generated code has. */
  function messages(): DescMessage[] {
    const file = (name: string, source: string, imported: string[] = []) => {
      const schema = parseSchema('PROTOBUF', {
        schema: source,
        references: imported.map((one) => ({ name: one, subject: one, version: 1 })),
        resolve: () => ({ schema: common }),
      });
      return { ...fromBinary(FileDescriptorProtoSchema, Buffer.from(schema.formattedString('serialized'), 'base64')), name };
    };
    const registry = createFileRegistry(
      create(FileDescriptorSetSchema, { file: [file('acme/money.proto', common), file('acme/order.proto', text, ['acme/money.proto'])] }),
    );
    const desc = registry.getMessage('acme.Order');
    return desc === undefined ? expect.fail('no acme.Order') : [desc];
  }

  test('is compatible with Confluent in both directions, with an import and a message index', async () => {
    const [desc] = messages();
    if (desc === undefined) return;
    const generated = createRegistry(desc);
    const value = create(desc, { id: 'a7', total: { units: 5n } });
    const bytes = await protobufSerializer({ registry: ours, messages: [desc] }).serialize('proto', value);
    const written = await new confluent.ProtobufSerializer(theirs, valueType, {
      registry: generated as never,
      autoRegisterSchemas: true,
    }).serialize('proto', value);
    // The same schema as text and as descriptor has the same ID.
    expect(written).toEqual(Buffer.from(bytes));
    expect(await new confluent.ProtobufDeserializer(theirs, valueType, {}).deserialize('proto', Buffer.from(bytes))).toMatchObject({
      id: 'a7',
      total: { units: 5n },
    });
    expect(await protobufDeserializer({ registry: ours, messages: [desc] }).deserialize('proto', written)).toEqual(value);
  });
});

describe('data contracts', () => {
  const encrypt = (algorithm: string, days: string): RuleSet => ({
    domainRules: [
      { name: 'grown', kind: 'CONDITION', type: 'CEL', mode: 'WRITE', expr: 'message.note == "hi"' },
      { name: 'mark', kind: 'TRANSFORM', type: 'CEL_FIELD', mode: 'WRITE', tags: ['PII'], expr: 'typeName == "STRING" ; value + "!"' },
      {
        name: 'hide',
        kind: 'TRANSFORM',
        type: 'ENCRYPT',
        mode: 'WRITEREAD',
        tags: ['PII'],
        params: {
          'encrypt.kek.name': `kek-${algorithm}-${days}`,
          'encrypt.kms.type': 'local-kms',
          'encrypt.kms.key.id': 'main',
          'encrypt.dek.algorithm': algorithm,
          'encrypt.dek.expiry.days': days,
        },
      },
    ],
  });

  test.each([
    ['AES256_GCM', '0'],
    ['AES128_GCM', '0'],
    ['AES256_SIV', '0'],
    ['AES256_GCM', '1'],
  ])('are kept by both: CEL, and encryption by %s with keys for %s days', async (algorithm, days) => {
    const topic = `contract-${algorithm}-${days}`;
    const rules = { executors: fieldEncryption({ registry: ours.deks, kms: [localKms({ secret: 's3cret' })] }) };
    const conf = { ruleConfig: { secret: 's3cret' } };
    const writer = avroSerializer<unknown>({ registry: ours, schema: avro, ruleSet: encrypt(algorithm, days), rules });
    const reader = avroDeserializer({ registry: ours, rules });
    const bytes = await writer.serialize(topic, order);
    expect(Buffer.from(bytes).includes('order-4711')).toBe(false);
    const expected = { ...order, id: 'order-4711!' };
    expect(await reader.deserialize(topic, bytes)).toEqual(expected);
    expect(await new confluent.AvroDeserializer(theirs, valueType, conf).deserialize(topic, Buffer.from(bytes))).toEqual(expected);
    const written = await new confluent.AvroSerializer(theirs, valueType, { ...latest, ...conf }).serialize(topic, { ...order });
    expect(written.includes('order-4711')).toBe(false);
    expect(await reader.deserialize(topic, written)).toEqual(expected);
    await expect(writer.serialize(topic, { ...order, note: 'no' })).rejects.toMatchObject({ reason: 'RULE' });
  });
});

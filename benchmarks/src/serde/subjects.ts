/** The subjects of the comparison: the libraries alone, our serializers, and the registry client of kafkajs. All use the same value. */
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { SchemaRegistry as KafkajsRegistry, SchemaType } from '@kafkajs/confluent-schema-registry';
import kafkajsJson from '@kafkajs/confluent-schema-registry/dist/JsonSchema.js';
import kafkajsProtobuf from '@kafkajs/confluent-schema-registry/dist/ProtoSchema.js';
import { parseSchema, registryOf } from '@millrace/schema';
import {
  avroDeserializer,
  avroSerializer,
  jsonDeserializer,
  jsonSerializer,
  protobufDeserializer,
  protobufSerializer,
  RegistryError,
  type Deserializer,
  type Serializer,
  type RegisteredSchema,
  type SchemaRegistry,
  type SubjectVersion,
} from '@millrace/serde';
import { Ajv } from 'ajv';
import avsc from 'avsc';
import { z } from 'zod';
import { avroSchema, avroText, jsonText, order, PROTO_TEXT, type Order } from './order.js';

export interface Subject {
  readonly name: string;
  /** The row to compare with. */
  readonly of: string | null;
  /** Created in its own process, so that other subjects do not influence the compiler. */
  readonly make: () => Promise<Work>;
}

/** Runs the function `times` times. */
export interface Work {
  readonly encode: (times: number) => void | Promise<void>;
  readonly decode: (times: number) => void | Promise<void>;
}

const TOPIC = 'orders';

/** The default makes the output differ from the input, so the serializer has to check that a reader gets the output back. */
const zodOrder = z.object({
  id: z.string(),
  customer: z.string(),
  placedAt: z.int(),
  paid: z.boolean(),
  note: z.string().nullable(),
  currency: z.string().default('EUR'),
  lines: z.array(z.object({ product: z.string(), quantity: z.int(), price: z.number() })),
});

export const subjects: readonly Subject[] = [
  { name: 'avsc alone', of: null, make: bareAvsc },
  {
    name: 'millrace Avro',
    of: 'avsc alone',
    make: () => atOnce(avroSerializer<Order>({ registry, schema: avroText }), avroDeserializer<Order>({ registry })),
  },
  {
    name: 'millrace Avro, awaited',
    of: 'avsc alone',
    make: () => awaited(avroSerializer<Order>({ registry, schema: avroText }), avroDeserializer<Order>({ registry })),
  },
  { name: 'kafkajs Avro, awaited', of: 'avsc alone', make: () => kafkajs(SchemaType.AVRO, avsc.Type.forSchema(avroSchema)) },
  { name: 'ajv and JSON alone', of: null, make: bareJson },
  {
    name: 'millrace JSON Schema',
    of: 'ajv and JSON alone',
    make: () => atOnce(jsonSerializer<Order>({ registry, schema: jsonText }), jsonDeserializer<Order>({ registry })),
  },
  {
    name: 'kafkajs JSON Schema, awaited',
    of: 'ajv and JSON alone',
    make: () => kafkajs(SchemaType.JSON, new kafkajsJson.default({ type: SchemaType.JSON, schema: jsonText })),
  },
  { name: 'zod and JSON alone', of: null, make: bareZod },
  {
    name: 'millrace zod, default options',
    of: 'zod and JSON alone',
    make: () => atOnce(jsonSerializer({ registry, schema: zodOrder }), jsonDeserializer({ registry, schema: zodOrder })),
  },
  { name: '@bufbuild/protobuf alone', of: null, make: bareProtobuf },
  {
    name: 'millrace Protobuf',
    of: '@bufbuild/protobuf alone',
    make: () => atOnce(protobufSerializer<object>({ registry, schema: PROTO_TEXT }), protobufDeserializer({ registry })),
  },
  {
    name: 'kafkajs Protobuf, awaited',
    of: '@bufbuild/protobuf alone',
    make: () => kafkajs(SchemaType.PROTOBUF, new kafkajsProtobuf.default({ type: SchemaType.PROTOBUF, schema: PROTO_TEXT })),
  },
];

const registry = memoryRegistry();

async function bareAvsc(): Promise<Work> {
  const type = avsc.Type.forSchema(avroSchema);
  return repeated(
    () => type.toBuffer(order),
    (bytes) => type.fromBuffer(bytes),
  );
}

async function bareJson(): Promise<Work> {
  const validate = new Ajv().compile(JSON.parse(jsonText) as object);
  const valid = (value: unknown): unknown => {
    if (!validate(value)) throw new Error('not valid');
    return value;
  };
  return repeated(
    () => Buffer.from(JSON.stringify(valid(order))),
    (bytes) => valid(JSON.parse(bytes.toString())),
  );
}

async function bareZod(): Promise<Work> {
  return repeated(
    () => Buffer.from(JSON.stringify(zodOrder.parse(order))),
    (bytes) => zodOrder.parse(JSON.parse(bytes.toString())),
  );
}

/** As our serializer is given a plain object, that becomes a message here too. */
async function bareProtobuf(): Promise<Work> {
  const desc = registryOf(parseSchema('PROTOBUF', { schema: PROTO_TEXT, references: [], resolve: () => undefined })).getMessage('Order');
  if (desc === undefined) throw new Error('the schema has no message Order');
  return repeated(
    () => toBinary(desc, create(desc, { ...order })),
    (bytes) => fromBinary(desc, bytes),
  );
}

function repeated<B extends Uint8Array>(encode: () => B, decode: (bytes: B) => unknown): Work {
  const bytes = encode();
  return {
    encode: (times) => {
      for (let i = 0; i < times; i++) encode();
    },
    decode: (times) => {
      for (let i = 0; i < times; i++) decode(bytes);
    },
  };
}

async function atOnce<T>(serializer: Serializer<T>, deserializer: Deserializer<unknown>): Promise<Work> {
  const value = order as T;
  const bytes = await serializer.serialize(TOPIC, value);
  await deserializer.deserialize(TOPIC, bytes);
  return {
    encode: (times) => {
      for (let i = 0; i < times; i++)
        if (serializer.serialize(TOPIC, value) instanceof Promise) throw new Error('expected a synchronous result');
    },
    decode: (times) => {
      for (let i = 0; i < times; i++)
        if (deserializer.deserialize(TOPIC, bytes) instanceof Promise) throw new Error('expected a synchronous result');
    },
  };
}

function awaited<T>(serializer: Serializer<T>, deserializer: Deserializer<unknown>): Promise<Work> {
  return eachAwaited(
    async () => serializer.serialize(TOPIC, order as T),
    async (bytes) => deserializer.deserialize(TOPIC, bytes),
  );
}

/** Requests to the registry are served from the cache. */
function kafkajs(type: SchemaType, schema: object): Promise<Work> {
  const client = new KafkajsRegistry({ host: 'http://127.0.0.1:9' });
  client.cache.setSchema(1, type, schema as never);
  return eachAwaited(
    () => client.encode(1, order),
    (bytes) => client.decode(bytes),
  );
}

async function eachAwaited<B extends Uint8Array>(encode: () => Promise<B>, decode: (bytes: B) => Promise<unknown>): Promise<Work> {
  const bytes = await encode();
  await decode(bytes);
  return {
    encode: async (times) => {
      for (let i = 0; i < times; i++) await encode();
    },
    decode: async (times) => {
      for (let i = 0; i < times; i++) await decode(bytes);
    },
  };
}

export function memoryRegistry(): SchemaRegistry {
  const stored: SubjectVersion[] = [];
  const need = (found: SubjectVersion | undefined): Promise<SubjectVersion> =>
    found === undefined
      ? Promise.reject(new RegistryError('not registered', { status: 404, errorCode: 40403, url: '' }))
      : Promise.resolve(found);
  return {
    latestTtlMs: undefined,
    register: (subject, schema): Promise<RegisteredSchema> => {
      const version = { schemaType: 'AVRO' as const, ...schema, subject, version: 1, id: stored.length + 1 };
      stored.push(version);
      return Promise.resolve(version);
    },
    lookup: (subject) => need(stored.find((version) => version.subject === subject)),
    schemaById: (id) => need(stored[id - 1]),
    schemaByGuid: () => need(undefined),
    latestVersion: (subject) => need(stored.findLast((version) => version.subject === subject)),
    latestWithMetadata: () => need(undefined),
    version: (subject, version) => need(stored.find((one) => one.subject === subject && one.version === version)),
  };
}

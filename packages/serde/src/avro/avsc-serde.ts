/**
 * Serializers for a `Type` of avsc. avsc converts between the application's values and the bytes of the type's schema. Our codec does
 * the rest on Avro's underlying values: it checks untrusted bytes, resolves other versions, and runs rules.
 */
import { parseSchema, type AnySchema, type AvroSchema } from '@millrace/schema';
import type { Deserializer, Serializer } from '@millrace/serialization';
import type { Codec, Decode } from '../codec.js';
import { RegistryDeserializer } from '../deserializer.js';
import { mappedSerializer } from '../mapped-serde.js';
import { ownText } from '../own-schema.js';
import type { Conversion } from '../reader-schema.js';
import { messageOf, ValueError } from '../serde-error.js';
import type { DeserializerOptions, SchemaContract, SerializerOptions } from '../serde-options.js';
import { RegistrySerializer } from '../serializer.js';
import { asBuffer } from '../wire/as-buffer.js';
import { AvroInput } from './avro-bytes.js';
import { AvroCodec, avroFormat, withLength } from './avro-codec.js';
import { avroTypeOptions } from './avro-options.js';
import { avscEncoder, hasOwnValues, LOWEST_EXACT_LONG, schemaTextOf, type AvscType } from './avsc-type.js';

const underlying = { logicalTypes: 'none', long: 'auto' } as const;

export function avscSerializer(type: AvscType, options: SerializerOptions & SchemaContract): Serializer<unknown> {
  const { text, schema, codec } = compiled(type);
  const own = ownText('AVRO', text, options);
  const serializer = new RegistrySerializer(options, avroFormat(underlying), {
    ...own,
    schemaFor: async (kind, topic) => {
      const found = await own.schemaFor(kind, topic);
      return found && { ...found, isPrinted: true, isSameAs: (registered) => isSourceOf(schema, registered) };
    },
    encoded: {
      fits: (parsed) => isPartOf(resolved(schema), resolved(parsed)),
      decode: (bytes) => codec.decode(bytes, 0),
    },
  });
  const encode = avscEncoder(type);
  // Confluent's serializers write a top-level `bytes` without its length.
  const toPayload = schema.type.kind === 'bytes' ? (value: unknown) => withoutLength(encode(value)) : encode;
  const plain = plainCodec(type, schema);
  return mappedSerializer(serializer, options.part ?? 'value', (value) => {
    try {
      return toPayload(value);
    } catch (error) {
      if (plain === undefined) throw error;
      return plain.encode(value, 0);
    }
  });
}

export function avscDeserializer(type: AvscType, options: DeserializerOptions): Deserializer<unknown> {
  const { text, schema, codec } = compiled(type);
  const plain = plainCodec(type, schema);
  const fromPayload = (payload: Uint8Array, checked: unknown): unknown => {
    try {
      const value = type.fromBuffer((schema.type.kind === 'bytes' ? withLength(payload, 0) : asBuffer(payload)) as never);
      if (mayBeMisread(checked) && Buffer.compare(type.toBuffer(value), codec.encode(checked, 0)) !== 0)
        throw new RangeError('it would change a long below -2^52 or drop the key __proto__');
      return value;
    } catch (error) {
      if (plain !== undefined) return plain.decode(payload, 0);
      throw new ValueError([], `avsc cannot read the value: ${messageOf(error)}`, error);
    }
  };
  // Our codec always reads first, because avsc allocates memory for any length that the bytes claim.
  const readerOf = (writer: Codec<unknown>): Decode<unknown> => {
    if (codec.hasSchemaOf(writer)) return (bytes, start) => fromPayload(bytes.subarray(start), codec.decode(bytes, start));
    const read = codec.readerOf(writer);
    return (bytes, start, indexes) => {
      const checked = read(bytes, start, indexes);
      return fromPayload(codec.encode(checked, 0), checked);
    };
  };
  const conversion: Conversion<unknown> = {
    readerOf,
    from: (registered) => {
      const read = readerOf(registered);
      return (value) => read(registered.encode(value, 0), 0, []);
    },
  };
  return new RegistryDeserializer(options, avroFormat(underlying), { text, references: [], compile: () => conversion });
}

/** If the type means no more than its schema, our codec handles the values that avsc cannot, such as a Uint8Array for bytes. */
function plainCodec(type: AvscType, schema: AvroSchema): AvroCodec | undefined {
  return hasOwnValues(type) ? undefined : new AvroCodec(schema, avroTypeOptions({}));
}

function compiled(type: AvscType): { text: string; schema: AvroSchema; codec: AvroCodec } {
  const text = schemaTextOf(type);
  if (text.includes('"logicalType":"decimal"}'))
    throw new TypeError(
      "schema: the avsc type has a decimal without precision and scale, so readers could take 12.30 for 1230. Implement the logical type's _export, which adds them to the schema",
    );
  const schema = parseSchema('AVRO', { schema: text });
  return { text, schema, codec: new AvroCodec(schema, avroTypeOptions(underlying)) };
}

/** Whether avsc makes the type of `own` from the registered schema. It forgets tags, and logical types that it has no class for. */
async function isSourceOf(own: AvroSchema, registered: AnySchema): Promise<boolean> {
  if (!isPartOf(resolved(own), resolved(registered))) return false;
  const { Type } = (await import('avsc')).default;
  const printed = (schema: AnySchema): string => schemaTextOf(Type.forSchema(resolved(schema) as never));
  try {
    return printed(own) === printed(registered);
  } catch {
    // avsc rejects some schemas that a registry accepts.
    return false;
  }
}

function resolved(schema: AnySchema): unknown {
  return JSON.parse(schema.formattedString('resolved'));
}

/** Whether `whole` is the schema `part` with at most some more attributes, so that both have the same encoding. */
function isPartOf(part: unknown, whole: unknown): boolean {
  if (typeof whole !== 'object' || whole === null) return part === whole;
  if (typeof part !== 'object' || part === null) return part === Reflect.get(whole, 'type');
  if (Array.isArray(whole) && !(Array.isArray(part) && part.length === whole.length)) return false;
  return Object.entries(part).every(([name, member]) => isPartOf(member, Reflect.get(whole, name)));
}

function mayBeMisread(value: unknown): boolean {
  if (typeof value === 'number') return value < LOWEST_EXACT_LONG && Number.isSafeInteger(value);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false;
  return Object.hasOwn(value, '__proto__') || Object.values(value).some(mayBeMisread);
}

function withoutLength(bytes: Uint8Array): Uint8Array {
  const input = new AvroInput(asBuffer(bytes), 0);
  return input.view(input.long());
}

/** Avro, with Connect's schemas as Confluent's converter writes them: what Avro does not have is in properties such as `connect.name`. */
import { jsonText, type ConverterPlugin } from '@millrace/connect';
import { parseJson } from '@millrace/connect/internal';
import { avroDeserializer, avroSerializer, type RegisteredSchema } from '@millrace/serde';
import { parseRegistered } from '@millrace/serde/internal';
import { readerOf } from './avro-reader.js';
import type { AvroJson } from './avro-schema.js';
import { writerOf } from './avro-writer.js';
import { avroRules } from './confluent-options.js';
import { registryConverter } from './registry-converter.js';

const valueOptions = { long: 'auto', logicalTypes: 'none', unions: 'named' } as const;

export const avroConverter: ConverterPlugin = registryConverter({
  name: 'io.confluent.connect.avro.AvroConverter',
  schemaType: 'AVRO',
  options: {
    'connect.meta.data': { type: 'BOOLEAN', default: true, doc: 'Whether written schemas have properties such as `connect.name`.' },
    'enhanced.avro.schema.support': {
      type: 'BOOLEAN',
      default: false,
      doc: 'Whether enums keep their symbols, and the fields of unions have full names.',
    },
    'scrub.invalid.names': {
      type: 'BOOLEAN',
      default: false,
      doc: 'Names that Avro forbids are always changed. With `true`, sinks do not get the original names of fields back.',
    },
  },
  unsupported: avroRules,
  create(options, given, keepsNull) {
    const { registry, part = 'value' } = options;
    const deserializer = avroDeserializer({ registry, part, idIn: 'prefix', ...valueOptions });
    const parse = async (registered: RegisteredSchema): Promise<ReturnType<typeof readerOf>> => {
      const hasReferences = (registered.references?.length ?? 0) > 0;
      const text = hasReferences ? (await parseRegistered(registry, registered)).formattedString('resolved') : registered.schema;
      return readerOf((/^\s*["[{]/.test(text) ? parseJson(text) : text) as AvroJson, given['enhanced.avro.schema.support']);
    };
    return {
      writerOf(schema) {
        const writer = writerOf(schema, {
          hasMetadata: given['connect.meta.data'],
          keepsNull,
          scrubsNames: given['scrub.invalid.names'],
        });
        const serializer = avroSerializer({ ...options, ...valueOptions, schema: jsonText(writer.avro) });
        return (topic, value) => serializer.serialize(topic, writer.write(value));
      },
      schemaOf: async (registered) => (await parse(registered)).schema,
      async readerOf(registered) {
        const { schema, read } = await parse(registered);
        return (topic, bytes) => {
          const value = deserializer.deserialize(topic, bytes);
          return value instanceof Promise ? value : { schema, value: read(value) };
        };
      },
    };
  },
});

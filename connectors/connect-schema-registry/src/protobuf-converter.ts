/**
 * Protobuf, with Connect's schemas as Confluent's converter writes them: dates, times and decimals are messages of `google.type` and
 * `confluent.type`, and a key or value that is not a struct is a message of `google/protobuf/wrappers.proto`.
 */
import {
  getOption,
  hasOption,
  ScalarType,
  type DescField,
  type DescMessage,
  type DescOneof,
  type FileRegistry,
  type Message,
} from '@bufbuild/protobuf';
import { reflect, type ReflectMessage } from '@bufbuild/protobuf/reflect';
import {
  BoolValueSchema,
  BytesValueSchema,
  DoubleValueSchema,
  FeatureSet_FieldPresence as Presence,
  FloatValueSchema,
  Int32ValueSchema,
  Int64ValueSchema,
  StringValueSchema,
} from '@bufbuild/protobuf/wkt';
import {
  type ConverterPlugin,
  type Data,
  DataError,
  dateSchema,
  decimalSchema,
  type Schema,
  type SchemaAndValue,
  schemaOf,
  type SchemaType,
  timeSchema,
  timestampSchema,
} from '@millrace/connect';
import { logicalOf, primitiveOf } from '@millrace/connect/internal';
import { parseSchema, registryOf } from '@millrace/schema';
import { protobufDeserializer, protobufSerializer } from '@millrace/serde';
import { fetchReferences } from '@millrace/serde/internal';
import { protobufRules } from './confluent-options.js';
import { messageWriter, scalarOf } from './protobuf-writer.js';
import { registryConverter } from './registry-converter.js';

export const protobufConverter: ConverterPlugin = registryConverter({
  name: 'io.confluent.connect.protobuf.ProtobufConverter',
  schemaType: 'PROTOBUF',
  options: {
    'optional.for.nullables': {
      type: 'BOOLEAN',
      default: null,
      hasAuto: true,
      importance: 'MEDIUM',
      doc: 'Whether fields that can be null are `optional`. Otherwise a null number is read as 0. With `auto`, they are in written values. With `true`, also in keys, and a sink gets all other fields as required.',
    },
    'enhanced.protobuf.schema.support': {
      type: 'BOOLEAN',
      default: false,
      importance: 'MEDIUM',
      doc: 'Whether the names of schemas contain the package of their message.',
    },
  },
  unsupported: protobufRules,
  create(serializerOptions, options, keepsNull) {
    const { registry, part = 'value' } = serializerOptions;
    // Another schema would give a key another ID, and so another partition.
    const marksOptional = options['optional.for.nullables'] ?? part === 'value';
    const deserializer = protobufDeserializer<Message>({ registry, part, idIn: 'prefix' });
    return {
      writerOf(schema) {
        if (schema.type === 'struct') {
          const message = messageWriter(schema, marksOptional, keepsNull);
          const serializer = protobufSerializer({ ...serializerOptions, schema: message.text, messageName: message.name });
          return (topic, value) => serializer.serialize(topic, message.write(value));
        }
        const wrapper = wrappers[schema.type];
        if (wrapper === undefined) throw new DataError(`A Protobuf message cannot be ${schema.type === 'map' ? 'a map' : 'an array'}`);
        const serializer = protobufSerializer<object>({ ...serializerOptions, messages: [wrapper] });
        return (topic, value) => serializer.serialize(topic, { value: scalarOf(schema, primitiveOf(schema, value)?.value ?? value) });
      },
      async readerOf(registered) {
        const { schema, references } = registered;
        const resolve = await fetchReferences(registry, registered);
        const types = registryOf(parseSchema('PROTOBUF', { schema, references, resolve }));
        const messages = new Messages(types, options['optional.for.nullables'] === true, options['enhanced.protobuf.schema.support']);
        return (topic, bytes) => {
          const message = deserializer.deserialize(topic, bytes);
          return message instanceof Promise ? message : messages.read(message);
        };
      },
    };
  },
});

const wrappers: Partial<Record<SchemaType, DescMessage>> = {
  boolean: BoolValueSchema,
  bytes: BytesValueSchema,
  float32: FloatValueSchema,
  float64: DoubleValueSchema,
  int8: Int32ValueSchema,
  int16: Int32ValueSchema,
  int32: Int32ValueSchema,
  int64: Int64ValueSchema,
  string: StringValueSchema,
};

/** Reads what `reflect` returns for a field or a message. */
interface Reader {
  readonly schema: Schema;
  read(value: unknown): Data;
}

interface Member {
  readonly name: string;
  readonly schema: Schema;
  read(message: ReflectMessage): Data;
}

/** The messages of one registered file as structs of Connect. */
class Messages {
  readonly #types: FileRegistry;
  readonly #keepsNull: boolean;
  readonly #hasPackages: boolean;
  /** By full name. */
  readonly #known = new Map<string, { readonly desc: DescMessage; readonly reader: Reader }>();
  /** The messages that are being read. */
  readonly #open = new Set<string>();

  constructor(types: FileRegistry, keepsNull: boolean, hasPackages: boolean) {
    this.#types = types;
    this.#keepsNull = keepsNull;
    this.#hasPackages = hasPackages;
  }

  read(message: Message): SchemaAndValue {
    const { desc, reader } = this.#known.get(message.$typeName) ?? this.#add(message.$typeName);
    return { schema: reader.schema, value: reader.read(reflect(desc, message)) };
  }

  #add(name: string): { readonly desc: DescMessage; readonly reader: Reader } {
    const desc = this.#types.getMessage(name)!;
    const [field] = desc.fields;
    const isWrapper = field?.fieldKind === 'scalar' && /^google\.protobuf\.\w+Value$/.test(name);
    const added = { desc, reader: isWrapper ? this.#wrapped(field) : this.#struct(desc) };
    this.#known.set(name, added);
    return added;
  }

  #wrapped(field: DescField): Reader {
    const { schema, read } = this.#element(field);
    return { schema, read: (value) => read((value as ReflectMessage).get(field)) };
  }

  #struct(desc: DescMessage): Reader {
    const { typeName } = desc;
    if (this.#open.has(typeName)) throw new DataError(`The Protobuf message ${typeName} contains itself, which Connect does not support`);
    this.#open.add(typeName);
    const members: readonly Member[] = [
      ...desc.oneofs.map((oneof, index) => this.#oneof(oneof, index)),
      ...desc.fields.filter(({ oneof }) => oneof === undefined).map((field) => this.#field(field)),
    ];
    this.#open.delete(typeName);
    return {
      schema: schemaOf('struct', {
        name: this.#hasPackages ? typeName : desc.name,
        fields: members.map(({ name, schema }) => ({ name, schema })),
      }),
      read: (value) => Object.fromEntries(members.map((member) => [member.name, member.read(value as ReflectMessage)])),
    };
  }

  /** A struct with one field for each choice, of which one is set. */
  #oneof(oneof: DescOneof, index: number): Member {
    const choices = oneof.fields.map((field) => ({ field, ...this.#element(field) }));
    const fields = choices.map(({ field, schema }) => ({ name: field.name, schema: { ...schema, isOptional: true } }));
    return {
      name: `${oneof.name}_${index}`,
      schema: schemaOf('struct', { name: `io.confluent.connect.protobuf.Union.${oneof.name}`, fields, isOptional: true }),
      read: (message) => {
        const chosen = message.oneofCase(oneof);
        if (chosen === undefined) return null;
        return Object.fromEntries(choices.map(({ field, read }) => [field.name, field === chosen ? read(message.get(field)) : null]));
      },
    };
  }

  #field(field: DescField): Member {
    const { name } = field;
    const element = this.#element(field);
    if (field.fieldKind === 'list') {
      const valueSchema = { ...element.schema, isOptional: true };
      return {
        name,
        schema: schemaOf('array', { valueSchema, isOptional: true }),
        read: (message) => Array.from(message.get(field) as Iterable<unknown>, element.read),
      };
    }
    if (field.fieldKind === 'map') {
      const keys = scalarReader(field.mapKey);
      return {
        name,
        schema: schemaOf('map', { keySchema: keys.schema, valueSchema: element.schema, isOptional: !this.#keepsNull }),
        read: (message) => {
          const entries = Array.from(message.get(field) as Iterable<[unknown, unknown]>, ([key, value]): [Data, Data] => [
            keys.read(key),
            element.read(value),
          ]);
          return keys.schema.type === 'string' ? Object.fromEntries(entries as [string, Data][]) : new Map(entries);
        },
      };
    }
    const canBeMissing = field.presence === Presence.EXPLICIT;
    return {
      name,
      schema: { ...element.schema, isOptional: canBeMissing || !this.#keepsNull },
      read: (message) => (canBeMissing && !message.isSet(field) ? null : element.read(message.get(field))),
    };
  }

  /** A single value of the field, which may be a list or a map. */
  #element(field: DescField): Reader {
    if (field.enum !== undefined) {
      const values = field.enum.value;
      return {
        schema: schemaOf('string', { name: this.#hasPackages ? field.enum.typeName : field.enum.name }),
        read: (value) => values[value as number]?.name ?? String(value),
      };
    }
    if (field.message !== undefined) return this.#logical(field, field.message) ?? this.#struct(field.message);
    const own = this.#param(field, 'connect.type');
    return own === 'int8' || own === 'int16' ? { schema: schemaOf(own), read: (value) => value as number } : scalarReader(field.scalar!);
  }

  #logical(field: DescField, { typeName }: DescMessage): Reader | null {
    const reader = <Content>(schema: Schema, read: (content: Content) => Data): Reader => ({
      schema,
      read: (value) => read((value as ReflectMessage).message as Content),
    });
    switch (typeName) {
      case 'confluent.type.Decimal': {
        const schema = decimalSchema(Number(this.#param(field, 'scale') ?? 0));
        return reader<{ value: Uint8Array; scale: number }>(schema, ({ value, scale }) => logicalOf(decimalSchema(scale), value)!.value);
      }
      case 'google.type.Date':
        return reader<{ year: number; month: number; day: number }>(
          dateSchema(),
          ({ year, month, day }) => new Date(new Date(0).setUTCFullYear(year, month - 1, day)),
        );
      case 'google.type.TimeOfDay':
        return reader<{ hours: number; minutes: number; seconds: number; nanos: number }>(
          timeSchema(),
          ({ hours, minutes, seconds, nanos }) => new Date(((hours * 60 + minutes) * 60 + seconds) * 1_000 + Math.floor(nanos / 1_000_000)),
        );
      case 'google.protobuf.Timestamp':
        return reader<{ seconds: bigint; nanos: number }>(
          timestampSchema(),
          ({ seconds, nanos }) => new Date(Number(seconds) * 1_000 + Math.floor(nanos / 1_000_000)),
        );
      default:
        return null;
    }
  }

  /** What Protobuf does not have is in the option `confluent.field_meta`. */
  #param(field: DescField, name: string): string | undefined {
    const extension = this.#types.getExtension('confluent.field_meta');
    if (extension === undefined || !hasOption(field, extension)) return undefined;
    return (getOption(field, extension) as { readonly params?: Readonly<Record<string, string>> }).params?.[name];
  }
}

function scalarReader(scalar: ScalarType): Reader {
  const type = scalarTypes[scalar] ?? 'int64';
  const read = (value: unknown): Data =>
    typeof value === 'bigint' && Number.isSafeInteger(Number(value)) ? Number(value) : (value as Data);
  return { schema: schemaOf(type), read };
}

/** All others are int64, because Connect has no unsigned numbers. */
const scalarTypes: Partial<Record<ScalarType, SchemaType>> = {
  [ScalarType.BOOL]: 'boolean',
  [ScalarType.BYTES]: 'bytes',
  [ScalarType.DOUBLE]: 'float64',
  [ScalarType.FLOAT]: 'float32',
  [ScalarType.INT32]: 'int32',
  [ScalarType.SFIXED32]: 'int32',
  [ScalarType.SINT32]: 'int32',
  [ScalarType.STRING]: 'string',
};

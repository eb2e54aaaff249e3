/** Connect's structs as Protobuf messages: the text of a `.proto` file, and its values as plain objects. */
import { isDeepStrictEqual } from 'node:util';
import { DataError, type Data, type Field, type Schema, type SchemaType } from '@millrace/connect';
import { isDataObject, memberOf, primitiveOf } from '@millrace/connect/internal';
import { validFieldNames, validFullName } from './names.js';

export interface MessageWriter {
  readonly text: string;
  /** The full name of the message. */
  readonly name: string;
  write(value: Data): object;
}

interface FieldWriter {
  readonly type: string;
  readonly isRepeated?: boolean;
  /** What Protobuf does not have, for the option `confluent.field_meta`. */
  readonly params?: Readonly<Record<string, string>>;
  write(value: Data): unknown;
}

interface Nested {
  readonly fields: readonly Field[];
  readonly text: string;
  write(value: Data): object;
}

const scalars: Partial<Record<SchemaType, string>> = {
  boolean: 'bool',
  bytes: 'bytes',
  float32: 'float',
  float64: 'double',
  int8: 'int32',
  int16: 'int32',
  int32: 'int32',
  int64: 'int64',
  string: 'string',
};
const keyTypes: ReadonlySet<string> = new Set(['boolean', 'int8', 'int16', 'int32', 'int64', 'string']);

/** @param keepsNull whether fields that can be null are `optional` */
export function messageWriter(schema: Schema, keepsNull: boolean, ignoresDefaults: boolean): MessageWriter {
  return new FileWriter(keepsNull, ignoresDefaults).file(schema);
}

export function scalarOf(schema: Schema, value: Data): unknown {
  return schema.type === 'int64' ? BigInt(value as number | bigint) : value;
}

class FileWriter {
  readonly #keepsNull: boolean;
  readonly #ignoresDefaults: boolean;
  readonly #imports = new Set<string>();
  #unnamed = 0;

  constructor(keepsNull: boolean, ignoresDefaults: boolean) {
    this.#ignoresDefaults = ignoresDefaults;
    this.#keepsNull = keepsNull;
  }

  file(schema: Schema): MessageWriter {
    const name = this.#nameOf(schema);
    const { text, write } = this.#message(schema, shortName(name));
    const isInPackage = name.includes('.');
    const head = ['syntax = "proto3";', ...(isInPackage ? [`package ${name.slice(0, name.lastIndexOf('.'))};`] : [])];
    const imports = Array.from(this.#imports, (file) => `import "${file}";`);
    return { text: [...head, ...imports, text].join('\n'), name, write };
  }

  #message(schema: Schema, name: string): Nested {
    const nested = new Map<string, Nested>();
    const names = validFieldNames(schema.fields);
    const fields = schema.fields.map((field, index) => ({
      name: names[index]!,
      original: field.name,
      schema: field.schema,
      writer: this.#field(field.schema, names[index]!, nested),
    }));
    const lines = fields.map(({ name: fieldName, schema: own, writer }, index) => {
      const isOptional = this.#keepsNull && own.isOptional && writer.isRepeated !== true;
      const label = isOptional ? 'optional ' : writer.isRepeated === true && !writer.type.startsWith('map<') ? 'repeated ' : '';
      return `${label}${writer.type} ${fieldName} = ${index + 1}${this.#options(writer.params)};`;
    });
    const write = (value: Data): object => {
      if (!isDataObject(value)) throw new DataError(`Expected a struct for message ${name}`);
      return Object.fromEntries(
        fields.flatMap(({ name: fieldName, original, schema: own, writer }) => {
          const member = memberOf(value, original) ?? (this.#ignoresDefaults && own.isOptional ? null : own.defaultValue);
          if (member !== null) return [[fieldName, writer.write(member)]];
          if (own.isOptional) return [];
          throw new DataError(`Invalid null value for the required field ${fieldName}`);
        }),
      );
    };
    const messages = Array.from(nested.values(), ({ text }) => text);
    return { fields: schema.fields, text: `message ${name} {\n${[...messages, ...lines].join('\n')}\n}`, write };
  }

  #field(schema: Schema, fieldName: string, nested: Map<string, Nested>): FieldWriter {
    const logical = this.#logical(schema);
    if (logical !== null) return logical;
    const { type, valueSchema, keySchema } = schema;
    if (type === 'struct') return this.#struct(schema, fieldName, nested);
    if (type !== 'array' && type !== 'map')
      return {
        type: scalars[type]!,
        ...((type === 'int8' || type === 'int16') && { params: { 'connect.type': type } }),
        write: (value) => scalarOf(schema, value),
      };
    if (valueSchema === null) throw new DataError(`The elements of ${fieldName} need a schema to be Protobuf`);
    const element = this.#field(valueSchema, fieldName, nested);
    if (element.isRepeated === true) throw new DataError(`${fieldName}: Protobuf has no arrays or maps whose elements are arrays or maps`);
    if (type === 'array')
      return { ...element, isRepeated: true, write: (value) => (value as readonly Data[]).map((item) => element.write(item)) };
    if (keySchema === null || !keyTypes.has(keySchema.type))
      throw new DataError(`${fieldName}: the keys of a map must be strings, whole numbers or booleans to be Protobuf`);
    const write = (value: Data): unknown => {
      const entries: Iterable<readonly [unknown, Data]> =
        value instanceof Map ? (value as ReadonlyMap<Data, Data>) : Object.entries(value as object);
      return Object.fromEntries(Array.from(entries, ([key, member]) => [String(key), element.write(member)]));
    };
    return { type: `map<${scalars[keySchema.type]}, ${element.type}>`, isRepeated: true, write };
  }

  #struct(schema: Schema, fieldName: string, nested: Map<string, Nested>): FieldWriter {
    const own = shortName(this.#nameOf(schema));
    // Protobuf does not allow a message and a field with the same name.
    const name = own === fieldName ? `${own}Message` : own;
    const known = nested.get(name);
    if (known !== undefined && !isDeepStrictEqual(known.fields, schema.fields))
      throw new DataError(`Two structs with different fields have the name ${name}`);
    const message = known ?? this.#message(schema, name);
    nested.set(name, message);
    return { type: name, write: (value) => message.write(value) };
  }

  /** Null if the schema has no logical type. */
  #logical(schema: Schema): FieldWriter | null {
    const checked = (value: Data): Date => {
      primitiveOf(schema, value);
      return value as Date;
    };
    switch (schema.name) {
      case 'org.apache.kafka.connect.data.Decimal': {
        this.#imports.add('confluent/type/decimal.proto');
        const scale = schema.parameters?.['scale'] ?? '0';
        const write = (value: Data): object => {
          const unscaled = primitiveOf(schema, value)!.value;
          const digits = (value as string).replace(/\D/g, '').replace(/^0+/, '');
          return { value: unscaled, precision: digits.length || 1, scale: Number(scale) };
        };
        return { type: 'confluent.type.Decimal', params: { scale }, write };
      }
      case 'org.apache.kafka.connect.data.Date': {
        this.#imports.add('google/type/date.proto');
        const write = (value: Data): object => {
          const date = checked(value);
          return { year: date.getUTCFullYear(), month: date.getUTCMonth() + 1, day: date.getUTCDate() };
        };
        return { type: 'google.type.Date', write };
      }
      case 'org.apache.kafka.connect.data.Time': {
        this.#imports.add('google/type/timeofday.proto');
        const write = (value: Data): object => {
          const time = checked(value);
          return {
            hours: time.getUTCHours(),
            minutes: time.getUTCMinutes(),
            seconds: time.getUTCSeconds(),
            nanos: time.getUTCMilliseconds() * 1_000_000,
          };
        };
        return { type: 'google.type.TimeOfDay', write };
      }
      case 'org.apache.kafka.connect.data.Timestamp':
        this.#imports.add('google/protobuf/timestamp.proto');
        return { type: 'google.protobuf.Timestamp', write: checked };
      default:
        return null;
    }
  }

  #options(params: Readonly<Record<string, string>> | undefined): string {
    if (params === undefined) return '';
    this.#imports.add('confluent/meta.proto');
    const entries = Object.entries(params).map(([key, value]) => `{ key: "${key}", value: "${value}" }`);
    return ` [(confluent.field_meta) = { params: [${entries.join(', ')}] }]`;
  }

  #nameOf({ name }: Schema): string {
    return validFullName(name ?? `ConnectDefault${++this.#unnamed}`);
  }
}

function shortName(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1);
}

/** Avro's schemas and values as those of Connect. */
import { type Data, DataError, type DataObject, type Schema, schemaOf, type SchemaType, structOf } from '@millrace/connect';
import { logicalOf } from '@millrace/connect/internal';
import {
  DEFAULT_NAME,
  ENUM,
  FIELD_NAME,
  logicalTypes,
  MAP_ENTRY,
  OWN_NAMESPACE,
  PRECISION,
  type AvroJson,
  type AvroObject,
} from './avro-schema.js';

/** Reads values of one Avro schema. */
export interface Reader {
  readonly schema: Schema;
  read(value: unknown): Data;
}

interface AvroField {
  readonly name: string;
  readonly type: AvroJson;
  readonly doc?: string;
  readonly default?: unknown;
  readonly [FIELD_NAME]?: string;
}

const types: Readonly<Record<string, SchemaType>> = {
  int: 'int32',
  long: 'int64',
  float: 'float32',
  double: 'float64',
  boolean: 'boolean',
  string: 'string',
  bytes: 'bytes',
  fixed: 'bytes',
  enum: 'string',
};

/** @param isEnhanced whether enums keep their symbols, and the fields of unions their namespaces */
export function readerOf(avro: AvroJson, isEnhanced: boolean): Reader {
  return new Readers(isEnhanced).of(avro, '');
}

class Readers {
  /** Null while the record is being read. */
  readonly #named = new Map<string, Reader | null>();
  readonly #isEnhanced: boolean;

  constructor(isEnhanced: boolean) {
    this.#isEnhanced = isEnhanced;
  }

  of(avro: AvroJson, namespace: string): Reader {
    if (typeof avro === 'string') return types[avro] === undefined ? this.#reference(avro, namespace) : this.#primitive({ type: avro });
    if (Array.isArray(avro)) return this.#union(avro as readonly AvroJson[], namespace);
    const object = avro as AvroObject;
    switch (object.type) {
      case 'record':
        return this.#record(object, namespace);
      case 'array': {
        const items = this.of(object['items'] as AvroJson, namespace);
        if (items.schema.name === MAP_ENTRY || (object['items'] as AvroObject)['connect.internal.type'] === 'MapEntry')
          return entriesReader(object, items);
        return {
          schema: schemaOf('array', { ...own(object), valueSchema: items.schema }),
          read: (value) => (value as unknown[]).map(items.read),
        };
      }
      case 'map': {
        const values = this.of(object['values'] as AvroJson, namespace);
        return {
          schema: schemaOf('map', { ...own(object), keySchema: schemaOf('string'), valueSchema: values.schema }),
          read: (value) => Object.fromEntries(Object.entries(value as object).map(([key, member]) => [key, values.read(member)])),
        };
      }
      default: {
        if (typeof object.type !== 'string') return this.of(object.type, namespace);
        const described = object.type === 'enum' && this.#isEnhanced ? withSymbols(object, fullName(object, namespace)) : object;
        const reader = types[object.type] === undefined ? this.#reference(object.type, namespace) : this.#primitive(described);
        if (object.type === 'enum' || object.type === 'fixed') this.#named.set(fullName(object, namespace), reader);
        return reader;
      }
    }
  }

  #reference(name: string, namespace: string): Reader {
    const full = this.#named.has(name) || namespace === '' ? name : `${namespace}.${name}`;
    const found = this.#named.get(full);
    if (found === null) throw new DataError(`The Avro schema ${full} contains itself, which Connect does not support`);
    if (found === undefined)
      throw new DataError(`The Avro schema refers to ${name}, which is in another subject: this is not supported yet`);
    return found;
  }

  #primitive(avro: AvroObject): Reader {
    const type = (avro['connect.type'] as SchemaType | undefined) ?? types[avro.type as string]!;
    const { precision } = avro;
    const logical = logicalTypes[String(avro['logicalType'])];
    const schema = schemaOf(type, {
      ...(logical !== undefined && { name: logical, version: 1 }),
      ...(avro['logicalType'] === 'decimal' && {
        parameters: {
          scale: String((avro['scale'] as number | undefined) ?? 0),
          ...(typeof precision === 'number' && precision !== 64 && { [PRECISION]: String(precision) }),
        },
      }),
      ...own(avro),
    });
    return { schema, read: (value) => logicalOf(schema, value as Data)?.value ?? (value as Data) };
  }

  #record(avro: AvroObject, outer: string): Reader {
    const full = fullName(avro, outer);
    const namespace = full.includes('.') ? full.slice(0, full.lastIndexOf('.')) : '';
    this.#named.set(full, null);
    const fields = (avro['fields'] as AvroField[]).map((field) => {
      const { schema, read } = this.of(field.type, namespace);
      const described = { ...schema, doc: field.doc ?? schema.doc, defaultValue: defaultOf(schema, field.default) };
      return { name: field[FIELD_NAME] ?? field.name, stored: field.name, read, schema: described };
    });
    const name = full.startsWith(`${OWN_NAMESPACE}.${DEFAULT_NAME}`) ? null : full;
    const schema = schemaOf('struct', { fields: fields.map((field) => ({ name: field.name, schema: field.schema })), name, ...own(avro) });
    const reader: Reader = {
      schema,
      read: (value) =>
        Object.fromEntries(fields.map((field) => [field.name, field.read((value as Record<string, unknown>)[field.stored])])),
    };
    this.#named.set(full, reader);
    return reader;
  }

  /** With one type and null, the value is optional. With more types it is a struct with one field for each. */
  #union(branches: readonly AvroJson[], namespace: string): Reader {
    const isOptional = branches.includes('null');
    const readers = branches.filter((branch) => branch !== 'null').map((branch) => ({ branch, reader: this.of(branch, namespace) }));
    const [only] = readers;
    if (only !== undefined && readers.length === 1) {
      const { schema, read } = only.reader;
      return { schema: { ...schema, isOptional }, read: (value) => (value === null ? null : read(Object.values(value as object)[0])) };
    }
    const names = readers.map(({ branch }) => branchName(branch, namespace));
    const short = names.map((name) => name.slice(name.lastIndexOf('.') + 1));
    const shown = this.#isEnhanced || new Set(short).size < short.length ? names : short;
    const fields = readers.map(({ reader }, index) => ({ name: shown[index]!, reader }));
    return {
      schema: structOf(Object.fromEntries(fields.map(({ name, reader }) => [name, { ...reader.schema, isOptional: true }])), {
        name: `${OWN_NAMESPACE}.Union`,
        isOptional,
      }),
      read: (value) => {
        if (value === null) return null;
        const [chosen = '', member] = Object.entries(value as object)[0] ?? [];
        return Object.fromEntries(fields.map(({ name, reader }, index) => [name, names[index] === chosen ? reader.read(member) : null]));
      },
    };
  }
}

function branchName(avro: AvroJson, namespace: string): string {
  if (typeof avro === 'string') return Object.hasOwn(types, avro) ? avro : fullName({ type: avro, name: avro }, namespace);
  const object = avro as AvroObject;
  if (object.type === 'array' || object.type === 'map') return object.type;
  return object.type === 'record' || object.type === 'enum' || object.type === 'fixed'
    ? fullName(object, namespace)
    : branchName(object.type, namespace);
}

function entriesReader(array: AvroObject, entry: Reader): Reader {
  const [keySchema = null, valueSchema = null] = entry.schema.fields.map(({ schema }) => schema);
  return {
    schema: schemaOf('map', { ...own(array), keySchema, valueSchema }),
    read(items) {
      const entries = (items as unknown[]).map((item) => Object.values(entry.read(item) as DataObject) as [string, Data]);
      return keySchema?.type === 'string' ? Object.fromEntries(entries) : new Map(entries);
    },
  };
}

function withSymbols(avro: AvroObject, name: string): AvroObject {
  const symbols = (avro['symbols'] as string[]).map((symbol) => [`${ENUM}.${symbol}`, symbol]);
  return { 'connect.name': name, 'connect.parameters': Object.fromEntries([[ENUM, name], ...symbols]), ...avro };
}

/** The default of a primitive type. Registries accept defaults of the wrong type, which are left out. */
function defaultOf(schema: Schema, json: unknown): Data {
  const isWhole = typeof json === 'bigint' || Number.isInteger(json);
  const expected = schema.type === 'bytes' ? 'string' : schema.type.replace(/^float.*/, 'number');
  if (schema.type.startsWith('int') ? !isWhole : typeof json !== expected) return null;
  const value = schema.type === 'bytes' ? Uint8Array.from(Buffer.from(json as string, 'latin1')) : (json as Data);
  return logicalOf(schema, value)?.value ?? value;
}

function fullName(avro: AvroObject, outer: string): string {
  const name = String(avro['name']);
  const namespace = (avro['namespace'] as string | undefined) ?? outer;
  return name.includes('.') || namespace === '' ? name : `${namespace}.${name}`;
}

/** The properties that only Connect knows. */
function own(avro: AvroObject): Partial<Omit<Schema, 'type'>> {
  return {
    ...(avro['connect.name'] !== undefined && { name: avro['connect.name'] as string }),
    ...(avro['connect.version'] !== undefined && { version: Number(avro['connect.version']) }),
    ...(avro['connect.doc'] !== undefined && { doc: avro['connect.doc'] as string }),
    ...(avro['connect.parameters'] !== undefined && { parameters: avro['connect.parameters'] as Record<string, string> }),
  };
}

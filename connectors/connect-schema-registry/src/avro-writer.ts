/** Connect's schemas and values as those of Avro. */
import { isDeepStrictEqual } from 'node:util';
import { type Data, DataError, type DataObject, type Field, type Schema, type SchemaType, structOf } from '@millrace/connect';
import { memberOf, primitiveOf } from '@millrace/connect/internal';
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
import { claimName, validFieldNames, validFullName } from './names.js';

/** Writes the data of one Connect schema. */
export interface Writer {
  readonly avro: AvroJson;
  /** The name of the type in a union. */
  readonly branch: string;
  write(value: Data): unknown;
}

export interface WriterOptions {
  /** Whether schemas get properties such as `connect.name`. Default: true. */
  readonly hasMetadata?: boolean;
  /** Whether null stays null where a schema is optional and has a default. */
  readonly keepsNull?: boolean;
  /** Whether readers get the changed names of fields, and not the original ones. */
  readonly scrubsNames?: boolean;
}

const primitives: Partial<Record<SchemaType, string>> = {
  int8: 'int',
  int16: 'int',
  int32: 'int',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  string: 'string',
  bytes: 'bytes',
};

export function writerOf(schema: Schema, options: WriterOptions = {}): Writer {
  return new Writers(options).of(schema);
}

class Writers {
  /** Avro defines each record once. After that, its name stands for it. */
  readonly #records: { readonly name: string | null; readonly fields: readonly Field[]; readonly writer: Writer }[] = [];
  readonly #names = new Set<string>();
  #namespace = '';
  readonly #options: WriterOptions;

  constructor(options: WriterOptions) {
    this.#options = options;
  }

  of(schema: Schema): Writer {
    const required = this.#required(schema);
    const fallback = schema.isOptional && this.#options.keepsNull === true ? null : schema.defaultValue;
    const write = (given: Data): unknown => {
      const value = given ?? fallback;
      if (schema.isOptional) return value === null ? null : { [required.branch]: required.write(value) };
      if (value === null) throw new DataError(`Invalid null value for required ${schema.type.toUpperCase()} field`);
      return required.write(value);
    };
    if (!schema.isOptional) return { ...required, write };
    // The default of a union has the type of its first branch.
    return { avro: defaultOf(schema) === null ? ['null', required.avro] : [required.avro, 'null'], branch: required.branch, write };
  }

  #required(schema: Schema): Writer {
    const { type } = schema;
    if (type === 'struct') return this.#record(schema);
    if (type === 'array') {
      const items = this.of(element(schema.valueSchema, 'array'));
      return {
        avro: this.#annotated({ type: 'array', items: items.avro }, schema),
        branch: 'array',
        write: (value) => (value as readonly Data[]).map((item) => items.write(item)),
      };
    }
    if (type === 'map') return this.#map(schema);
    if (type === 'string' && schema.parameters?.[ENUM] !== undefined) return this.#enum(schema.parameters[ENUM], schema.parameters);
    const name = primitives[type]!;
    const logical = Object.entries(logicalTypes).find(([, connect]) => connect === schema.name)?.[0];
    const properties = {
      ...(logical !== undefined && { logicalType: logical }),
      ...(logical === 'decimal' && {
        precision: Number(schema.parameters?.[PRECISION] ?? 64),
        scale: Number(schema.parameters?.['scale'] ?? 0),
      }),
    };
    const avro = this.#annotated({ type: name, ...properties }, schema);
    return {
      avro: Object.keys(avro).length === 1 ? name : avro,
      branch: name,
      write: (value) => primitiveOf(schema, value)?.value ?? value,
    };
  }

  #enum(name: string, parameters: Readonly<Record<string, string>>): Writer {
    const symbols = Object.keys(parameters).flatMap((key) => (key.startsWith(`${ENUM}.`) ? [key.slice(ENUM.length + 1)] : []));
    const avro = this.#names.has(name) ? name : { type: 'enum', name: claimName(name, this.#names), symbols };
    return { avro, branch: name, write: (value) => value };
  }

  /** The maps of Avro have only strings as keys. Others are arrays of entries. */
  #entries(schema: Schema, keys: Schema, values: Schema): Writer {
    const entry = this.#record(structOf({ key: keys, value: values }, { name: MAP_ENTRY }));
    const write = (map: Data): unknown =>
      (map instanceof Map ? [...(map as ReadonlyMap<Data, Data>)] : Object.entries(map as DataObject)).map(([key, value]) =>
        entry.write({ key, value }),
      );
    return { avro: this.#annotated({ type: 'array', items: entry.avro }, schema), branch: 'array', write };
  }

  #map(schema: Schema): Writer {
    const keys = element(schema.keySchema, 'map');
    if (keys.type !== 'string' || keys.isOptional) return this.#entries(schema, keys, element(schema.valueSchema, 'map'));
    const values = this.of(element(schema.valueSchema, 'map'));
    return {
      avro: this.#annotated({ type: 'map', values: values.avro }, schema),
      branch: 'map',
      write: (value) => Object.fromEntries(Object.entries(value as DataObject).map(([key, member]) => [key, values.write(member)])),
    };
  }

  #record(schema: Schema): Writer {
    const known = this.#records.find(
      ({ name, fields }) => name !== null && name === schema.name && isDeepStrictEqual(fields, schema.fields),
    );
    if (known !== undefined) return { ...known.writer, avro: known.writer.branch };
    const unnamed = `${OWN_NAMESPACE}.${DEFAULT_NAME}${this.#records.length === 0 ? '' : this.#records.length + 1}`;
    const [valid, outer] = [validFullName(schema.name ?? unnamed), this.#namespace];
    // In Avro, a name without a namespace gets that of the record around it.
    const full = claimName(valid.includes('.') ? valid : outer + valid, this.#names);
    this.#namespace = full.slice(0, full.lastIndexOf('.') + 1);
    const names = validFieldNames(schema.fields);
    const fields = schema.fields.map((field, index) => ({
      name: names[index]!,
      original: field.name,
      schema: field.schema,
      writer: this.of(field.schema),
    }));
    this.#namespace = outer;
    const namespace = full.includes('.') ? { namespace: full.slice(0, full.lastIndexOf('.')) } : {};
    const avro = {
      type: 'record',
      name: full.slice(full.lastIndexOf('.') + 1),
      ...namespace,
      fields: fields.map(({ name, original, schema: own, writer }) => ({
        name,
        type: writer.avro,
        ...(own.doc !== null && { doc: own.doc }),
        ...((own.isOptional || defaultOf(own) !== null) && { default: defaultOf(own) }),
        ...(name !== original && this.#options.scrubsNames !== true && { [FIELD_NAME]: original }),
      })),
    };
    const write = (value: Data): unknown =>
      Object.fromEntries(fields.map(({ name, original, writer }) => [name, writer.write(memberOf(value as DataObject, original))]));
    const writer: Writer = { avro: this.#annotated(avro, schema), branch: full, write };
    this.#records.push({ name: schema.name, fields: schema.fields, writer });
    return writer;
  }

  /** Adds what only Connect knows. */
  #annotated(avro: AvroObject, schema: Schema): AvroObject {
    if (this.#options.hasMetadata === false) return avro;
    const { name, version, doc, parameters, type } = schema;
    return {
      ...avro,
      ...((type === 'int8' || type === 'int16') && { 'connect.type': type }),
      ...(doc !== null && type !== 'struct' && { 'connect.doc': doc }),
      ...(version !== null && { 'connect.version': version }),
      ...(parameters !== null && { 'connect.parameters': parameters }),
      ...(defaultOf(schema) !== null && { 'connect.default': defaultOf(schema) }),
      ...(name !== null && { 'connect.name': name }),
    };
  }
}

/** The default of a primitive type in Avro's JSON, or null. */
function defaultOf(schema: Schema): Data {
  if (schema.defaultValue === null || primitives[schema.type] === undefined) return null;
  const value = primitiveOf(schema, schema.defaultValue)?.value ?? schema.defaultValue;
  if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1');
  return typeof value === 'number' && !Number.isFinite(value) ? null : value;
}

function element(schema: Schema | null, owner: string): Schema {
  if (schema === null) throw new DataError(`The elements of an ${owner} need a schema to be Avro`);
  return schema;
}

/** `output.schema.key` and `output.schema.value`. Unlike in Avro, a name may be a path with dots, and logical types have no effect. */
import { type Field, type Schema, schemaOf, type SchemaType, structOf } from '@millrace/connect';
import { asArray, asDocument, asString, type Document, type Value } from '../bson/values.js';
import { documentIn } from '../option-values.js';
import { dataOf } from './data-of.js';

const primitives = new Map(
  Object.entries<SchemaType>({
    string: 'string',
    bytes: 'bytes',
    int: 'int32',
    long: 'int64',
    float: 'float32',
    double: 'float64',
    boolean: 'boolean',
  }),
);
/** Named records can use each other, so a short text could describe a schema that fills the memory when a converter writes it. */
const MAX_TYPES = 10_000;

const text = schemaOf('string');
const optionalText = schemaOf('string', { isOptional: true });
const optionalLong = schemaOf('int64', { isOptional: true });

export const defaultKeySchema: Schema = structOf({ _id: text }, { name: 'keySchema' });

export const defaultValueSchema: Schema = structOf(
  {
    _id: text,
    operationType: optionalText,
    fullDocumentBeforeChange: optionalText,
    fullDocument: optionalText,
    ns: structOf({ db: text, coll: optionalText }, { name: 'ns', isOptional: true }),
    to: structOf({ db: text, coll: optionalText }, { name: 'to', isOptional: true }),
    documentKey: optionalText,
    updateDescription: structOf(
      {
        updatedFields: optionalText,
        removedFields: schemaOf('array', { valueSchema: text, isOptional: true }),
        truncatedArrays: schemaOf('array', {
          valueSchema: structOf({ field: text, newSize: schemaOf('int32') }, { name: 'truncatedArray' }),
          isOptional: true,
        }),
        disambiguatedPaths: optionalText,
      },
      { name: 'updateDescription', isOptional: true },
    ),
    clusterTime: optionalText,
    txnNumber: optionalLong,
    lsid: structOf({ id: text, uid: text }, { name: 'lsid', isOptional: true }),
  },
  { name: 'ChangeStream' },
);

/** @throws Error */
export function readAvroSchema(json: string): Schema {
  const schema = new SchemaReader().type(documentIn(json), '');
  if (schema.type !== 'struct') throw new Error('expected a schema of the type record');
  return schema;
}

class SchemaReader {
  readonly #records = new Map<string, { readonly schema: Schema; readonly types: number }>();
  #types = 0;

  type(avro: Value | undefined, namespace: string): Schema {
    if (++this.#types > MAX_TYPES) throw new Error(`the schema has more than ${MAX_TYPES} types`);
    if (typeof avro === 'string') return this.#named(avro, namespace);
    if (Array.isArray(avro)) {
      if (avro.length !== 2 || !avro.includes('null')) throw new Error('a union must consist of "null" and one other type');
      return {
        ...this.type(
          avro.find((one) => one !== 'null'),
          namespace,
        ),
        isOptional: true,
      };
    }
    const definition = asDocument(avro, 'type');
    const type = definition.get('type');
    if (type === 'array') return schemaOf('array', { valueSchema: this.type(definition.get('items'), namespace) });
    if (type === 'map') return schemaOf('map', { keySchema: text, valueSchema: this.type(definition.get('values'), namespace) });
    return type === 'record' ? this.#record(definition, namespace) : this.type(type, namespace);
  }

  #named(name: string, namespace: string): Schema {
    const primitive = primitives.get(name);
    if (primitive !== undefined) return schemaOf(primitive);
    const record = this.#records.get(`${namespace}.${name}`) ?? this.#records.get(name);
    if (record === undefined) throw new Error(`the type ${name} is unknown, recursive or not supported. Use string, which takes any value`);
    this.#types += record.types;
    return record.schema;
  }

  #record(definition: Document, outer: string): Schema {
    const given = asString(definition.get('name'), 'the name of a record');
    const namespace = asString(definition.get('namespace') ?? outer, 'namespace');
    const name = given.includes('.') || namespace === '' ? given : `${namespace}.${given}`;
    const inner = name.split('.').slice(0, -1).join('.');
    const before = this.#types;
    const fields = asArray(definition.get('fields'), `the fields of ${name}`).map((field) =>
      this.#field(asDocument(field, `a field of ${name}`), inner),
    );
    const schema = schemaOf('struct', { name, fields });
    this.#records.set(name, { schema, types: this.#types - before });
    return schema;
  }

  #field(definition: Document, namespace: string): Field {
    const name = asString(definition.get('name'), 'the name of a field');
    const schema = this.type(definition.get('type'), namespace);
    const given = definition.get('default') ?? null;
    // The Java connector gives an optional field no default either.
    return {
      name,
      schema: given === null || schema.isOptional ? schema : { ...schema, defaultValue: dataOf(schema, given, 'DefaultJson', name) },
    };
  }
}
